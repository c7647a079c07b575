import { remembering } from '../../common/index.ts'
import { codeKeyOf, type Level } from '../fingerprint.ts'
import type { Occurrence } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { sampleHash } from '../search/confirmed-sample.ts'
import { type Face, unpackMeta } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import { differ, isTelling, lookAlikeTest } from './look-alike.ts'
import { hasNames, namesChecksum, namesDiffer } from './names.ts'
import { unreachedService } from './numbers.ts'
import { quoteTest } from './quote.ts'
import { alike, hashesOf, massOf, shareIn, templateWords, unpackWords } from './words.ts'

/** How a face of an item compares with a problem. */
export interface Comparison {
  readonly face: Face
  /** The face is the error as the item shows it. */
  readonly isShown: boolean
  /** The title of the item only repeats its error. */
  readonly isUntitled: boolean
  /** Levels at which a fingerprint of the problem's primary meets the item, and those of its other errors. */
  readonly levels: ReadonlySet<Level>
  readonly beside: ReadonlySet<Level>
  readonly isSameTemplate: boolean
  /** Another type of error of the same tool, with no word of the message in common. */
  readonly isUnlike: boolean
  /** The item helped against this message with these names, or with many. */
  readonly isConfirmed: boolean
  /** The item did not help against this message with these names. */
  readonly hasFailed: boolean
  /** The fix may be for another problem: see `look-alike.ts`. */
  readonly isElsewhere: boolean
  /** The message stands in what the item shows: one line of several, say. */
  readonly isPart: boolean
  /** The message repeats that of the item, with other text around it: see `quote.ts`. */
  readonly isQuoted: boolean
  /** The item has words of the text around the error, and few of its message. */
  readonly isAround: boolean
  /** Share of the libraries in the problem's text that the item names. */
  readonly libraries: number
  /** What each weight is multiplied with, see `weights.ts`. */
  readonly signs: Readonly<Record<Sign, number>>
}

export type Sign =
  | 'bias'
  | 'lead'
  | 'rank'
  | 'title'
  | 'ownTitle'
  | 'missing'
  | 'around'
  | 'same'
  | 'exact'
  | 'whole'
  | 'template'
  | 'alike'
  | 'code'
  | 'strongCode'
  | 'meaning'
  | 'conflict'
  | 'codeConflict'
  | 'commandConflict'

/** Compares a problem with each candidate; of each candidate one comparison per face. */
export function compared(problem: Problem, candidates: readonly Candidate[]): readonly (readonly Comparison[])[] {
  const best = Math.max(...candidates.map(({ score }) => score), 1e-9)
  const ahead = leads(problem, candidates, best)
  const { detail } = problem
  const { primary, program, said } = detail
  const template = templateWords(primary?.template ?? '')
  const own = hashesOf(detail.message)
  const key = primary === null ? undefined : codeKeyOf(primary)
  const params = primary?.params ?? []
  const isLookAlike = lookAlikeTest(detail)
  const repeats = quoteTest(detail)
  const names = namesChecksum(params)
  const hash = sampleHash({ template: primary?.template ?? '', names })
  const saysMuch = isTelling(primary?.template ?? '')
  // A name, a message of enough words, or the port of one service says which problem it is.
  const service = primary === null ? undefined : unreachedService(primary)
  const isSpecific = hasNames(params) || saysMuch || (service !== undefined && service !== 'web')
  // With its names, and without them. Of a longer text the other words tell more.
  const asked = [own, template].filter((words) => massOf(words) >= Math.max(PART_MASS, massOf(detail.hashes) / 2))
  return candidates.map((candidate, at) => {
    const { message, meta, title, words } = unpacked(candidate.meta)
    const { shown } = meta
    const isUntitled = shown?.isUntitled === true
    const hasFailed = meta.failed?.includes(hash) === true
    const hits = hitLevels(problem, candidate)
    const { levels } = hits
    const around = shareIn(detail.hashes, words)
    const libraries = shareIn(detail.libraries, words)
    const isPart = asked.some((said) => shareIn(said, words) >= PART_MIN)
    const isAround = massOf(own.filter((word) => words.has(word))) < Math.min(SHARED_MASS, massOf(template) / 2)
    return meta.faces.map((face, nth): Comparison => {
      const isShown = nth === 0 && shown !== undefined
      const isSameTemplate = face.template !== '' && face.template === primary?.template
      const theirKey = codeKeyOf(face)
      const likeness = alike(template, templateWords(face.template))
      const isExact = levels.has('exact')
      const { confirmed = [], isForAnyName = false } = face
      const isConfirmed = isSameTemplate && (isForAnyName || confirmed.some((one) => one === names))
      const isElsewhere =
        hasFailed ||
        (shown !== undefined && isLookAlike({ face, own: meta.faces[0], shown, words, around, isExact, isConfirmed }))
      const isSame =
        isExact ||
        (isSameTemplate && !isElsewhere && (isConfirmed || (isSpecific && !namesDiffer(params, face.params))))
      const stated = isSame ? 1 : shareIn(message, said)
      // Of few items one is always the best. An error that the item solved too counts only if it resembles this one.
      const isOther = shown !== undefined && nth > 0 && likeness === 0 && !isSameTemplate
      const lead = ahead[at] ?? 0
      return {
        ...hits,
        face,
        isShown,
        isUntitled,
        isSameTemplate,
        isUnlike: likeness === 0 && differ(primary?.type, face.type) && face.tool === primary?.tool,
        isConfirmed,
        hasFailed,
        isElsewhere,
        isPart: isPart && isShown,
        isQuoted: isShown && repeats(face.template),
        isAround,
        libraries,
        signs: {
          bias: 1,
          // To be far ahead of the others says little of an item that has little to do with the text.
          lead: lead > 0 ? lead * stated : lead,
          rank: isOther ? 0 : candidate.score / best,
          title: shareIn(title, said),
          ownTitle: shown?.titled ?? 0,
          missing: isSame ? 0 : Math.log(1 + massOf(message.filter((word) => !said.has(word)))),
          around,
          same: Number(isSame),
          // Clients of one service wrap its message in types of their own.
          exact: Number(isExact || (isSame && (isConfirmed || params.length === 0))),
          whole: Number(isExact && around > WHOLE_MIN),
          template: Number(isSameTemplate || levels.has('template') || levels.has('message')),
          alike: likeness,
          code: Number(key !== undefined && key === theirKey),
          strongCode: Number(key !== undefined && key === theirKey && primary?.strong === true),
          meaning: candidate.meaning ?? 0,
          conflict: Number(isShown && conflicts(primary, face)),
          codeConflict: Number(
            differ(primary?.code, face.code) || (differ(key, theirKey) && !(isSameTemplate && saysMuch)),
          ),
          commandConflict: Number(
            program.isStandalone && face.tool !== '' && !related(program.name, toolName(face.tool)),
          ),
        },
      }
    })
  })
}

/** Data of the items that were last compared: those that many errors resemble are candidates again and again. */
const unpacked = remembering(
  (text) => {
    const meta = unpackMeta(text)
    const { shown, words } = meta
    return {
      meta,
      message: shown ? unpackWords(shown.message) : [],
      title: shown ? unpackWords(shown.title) : [],
      words: new Set(unpackWords(words)),
    }
  },
  { charsMax: 10_000, totalMax: 300_000 },
)

/** Returns `gradlew` for `./gradlew`. */
const toolName = (tool: string): string => tool.split(/[/\\]/).at(-1) ?? tool

/** Least weight of a message, and share of its words, by which it counts as a part of the item's output. */
const PART_MASS = 15
const PART_MIN = 0.9
/** Least weight of the message's words in an item that is about it: two rare ones. */
const SHARED_MASS = 10
/** Share of the text's words from which an item with the same message shows the same output. */
const WHOLE_MIN = 0.99

/** Largest lead: with few items, nearly each is far ahead of the others. */
const LEAD_MAX = 0.6
const SAME: ReadonlySet<Level> = new Set(['exact', 'template', 'message'])

/** Returns how far each candidate is ahead by BM25; fixes of the same message are no rivals. */
function leads({ detail: { prints } }: Problem, candidates: readonly Candidate[], best: number): readonly number[] {
  const isSame = candidates.map(({ fingerprints }) =>
    fingerprints.some((print) => SAME.has(prints.get(print)?.level ?? 'code')),
  )
  const others = Math.max(0, ...candidates.flatMap(({ score }, at) => (isSame[at] ? [] : [score])))
  return candidates.map(({ item, score }, at) => {
    const rivals = isSame[at] ? [others] : candidates.flatMap((one) => (one.item === item ? [] : [one.score]))
    return Math.min(LEAD_MAX, (score - Math.max(0, ...rivals)) / best)
  })
}

function hitLevels(
  { detail: { prints } }: Problem,
  { fingerprints }: Candidate,
): Pick<Comparison, 'levels' | 'beside'> {
  const levels = new Set<Level>()
  const beside = new Set<Level>()
  for (const print of fingerprints) {
    const hit = prints.get(print)
    if (hit) (hit.at === 0 ? levels : beside).add(hit.level)
  }
  return { levels, beside }
}

/**
 * Returns whether two messages contradict each other: another word that identifies the problem (`'self'`,
 * `NoneType`), or a package where the other has a path.
 */
function conflicts(primary: Occurrence | null, { template: theirs }: Face): boolean {
  const ours = primary?.template ?? ''
  if (ours === '' || theirs === '' || numbered(ours) === numbered(theirs)) return false
  return quoted(ours) !== quoted(theirs) || bare(ours) === bare(theirs)
}
/** A version of two parts, `8.0`, is read as a number. */
const numbered = (template: string): string => template.replaceAll('<version>', '<n>')
/** Returns quoted words that identify the problem, in order. */
const quoted = (template: string): string => (template.match(/'\w+'/g) ?? []).join(' ')
const bare = (template: string): string => template.replaceAll(/<[a-z]+>/g, '').toLowerCase()
