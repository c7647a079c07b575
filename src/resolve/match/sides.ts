import { lazily, remembering } from '../../common/index.ts'
import { sampleHash } from '../search/confirmed-sample.ts'
import { type Meta, type Sample, unpackMeta } from '../search/meta.ts'
import type { Detail } from '../understand.ts'
import { checksumsOf, haveSameMessage, sparseKeyIn, sparseKeyOf } from './checksums.ts'
import { decidingNames, namesChecksum, subjectsOf } from './names.ts'
import { areSameTemplate, templateWords, unpackWords } from './words.ts'

/* The two sides of a comparison: the asked error, and a stored item. */

/** An item with its words unpacked. Cached, because items that resemble many errors are candidates again and again. */
export const unpacked = remembering(
  (text) => {
    const meta = unpackMeta(text)
    const { around = '', details = '', libraries = '', message, topics = '' } = meta.sample ?? {}
    return {
      meta,
      words: new Set(unpackWords(meta.words)),
      title: unpackWords(meta.title ?? ''),
      message: message === undefined ? undefined : unpackWords(message),
      around: unpackWords(around),
      details: unpackWords(details),
      libraries: unpackWords(libraries),
      topics: unpackWords(topics),
      subjects: meta.sample?.builtIn ? [] : subjectsOf(meta.variants[0].params),
    }
  },
  { charsMax: 16_000, totalMax: 600_000 },
)
export type StoredSide = ReturnType<typeof unpacked>

/** Prepares the facts of an error that are the same for all candidates. `projects`: the keys of the asker's. */
export function questionOf(detail: Detail, projects: readonly string[]) {
  const { params = [], template = '' } = detail.primary ?? {}
  const names = namesChecksum(params)
  return {
    detail,
    projects,
    template,
    templateWords: templateWords(template),
    names,
    deciding: detail.primary ? decidingNames(detail.primary) : [],
    subjects: subjectsOf(params),
    libraries: new Set(detail.libraries),
    hash: sampleHash({ template, names }),
    nameless: sampleHash({ template }),
    checksum: lazily(() => ({ value: checksumsOf(detail) })),
    /** The output and the command, in lower case. */
    text: `${detail.program.name}\n${detail.primary?.message}\n${detail.excerpt}`.toLowerCase(),
  }
}
export type AskedSide = ReturnType<typeof questionOf>

/** Returns whether the checksums of a shape are those of the asked message. */
export function isShapeOf({ checksum, detail: { primary } }: AskedSide, { checksum: own = '' }: Sample): boolean {
  const key = sparseKeyIn(own)
  return key === undefined ? haveSameMessage(own, checksum().value) : primary !== null && key === sparseKeyOf(primary)
}

const isFromProject = ({ projects }: AskedSide, { project = '' }: Sample): boolean => projects.includes(project)

/** Returns whether an item is a shape from another project, whose error had other lines around it. */
export const isFromElsewhere = (question: AskedSide, sample: Sample | undefined): boolean =>
  sample?.checksum !== undefined &&
  !isFromProject(question, sample) &&
  !sample.checksum.startsWith(question.checksum().value)

/**
 * Returns an item with the asked values in its message, if it stands for that error: a built-in fix holds for any
 * values, and a shape has a checksum of its own.
 */
export function withAskedValues(question: AskedSide, item: StoredSide): StoredSide {
  const { checksum, deciding, detail, subjects, template } = question
  const { sample, variants } = item.meta
  if (!sample || !detail.primary) return item
  const fits = sample.checksum
    ? isShapeOf(question, sample) && (item.message ?? []).every((word) => detail.vocabulary.has(word))
    : sample.builtIn && areSameTemplate(template, variants[0].template)
  if (!fits) return item
  const { library, place, primary, test } = detail
  // Project and program stand for the surroundings of a sparse shape.
  const isSameRun = sample.program === detail.program.name && isFromProject(question, sample)
  const isWhole = isSameRun || sample.checksum?.startsWith(checksum().value)
  const meta: Meta = {
    ...item.meta,
    variants: [
      {
        ...variants[0],
        params: primary.params,
        template,
        ...(sample.checksum && { type: primary.type, code: primary.code }),
      },
    ],
    sample: { ...sample, names: deciding, ...(isWhole && { library, place, test }) },
  }
  const words = item.words.union(new Set(isWhole ? detail.words : detail.message))
  const message = sparseKeyIn(sample.checksum) ? detail.message : item.message
  return { ...item, meta, message, subjects, words, around: isWhole ? detail.around : item.around }
}
