import { normalCode } from '../codes.ts'
import { fingerprints, type Level, levelOf } from '../fingerprint.ts'
import { namesChecksum } from '../match/names.ts'
import { isTelling } from '../match/look-alike.ts'
import { hashOf } from '../match/words.ts'
import type { Face } from './meta.ts'
import { isRecognised, isVague, type Problem } from '../understand.ts'

/**
 * The anonymous form of an error: no names, paths, numbers or text beside the message. An outcome carries it to
 * other nodes.
 */
export interface ConfirmedSample {
  readonly tool: string
  readonly language?: string | undefined
  readonly type?: string | undefined
  readonly code?: string | undefined
  readonly operation?: string | undefined
  readonly template: string
  readonly fingerprints: readonly string[]
  /** See `namesChecksum`. Missing without names, and in outcomes of earlier releases. */
  readonly names?: string | undefined
}

/** Characters kept of a template. */
const TEMPLATE_CHARS_MAX = 600
/** Levels that hold nothing of one machine. */
const SAMPLE_LEVELS: readonly Level[] = ['template', 'message', 'code']

/** Returns the anonymous form of a problem; undefined without an error, and for a vague one that says little. */
export function sampleOf(problem: Problem): ConfirmedSample | undefined {
  const { primary } = problem.detail
  if (primary === null || primary.template === '') return undefined
  if (isVague(primary) && !(isRecognised(problem) && isTelling(primary.template))) return undefined
  const { code, language, operation, params, template, tool, type } = primary
  const names = namesChecksum(params)
  return {
    tool,
    ...(language === undefined ? {} : { language }),
    ...(type === undefined ? {} : { type }),
    ...(code === undefined ? {} : { code }),
    ...(operation === undefined ? {} : { operation }),
    template: template.slice(0, TEMPLATE_CHARS_MAX),
    fingerprints: [...fingerprints(primary)].flatMap(([level, print]) =>
      SAMPLE_LEVELS.includes(level) ? [print] : [],
    ),
    ...(names === undefined ? {} : { names }),
  }
}

/** Returns a number that equal messages with equal names share. */
export const sampleHash = ({ names = '', template }: Pick<ConfirmedSample, 'names' | 'template'>): number =>
  hashOf(`${template.slice(0, TEMPLATE_CHARS_MAX).trim()}\n${names}`)

/** Returns the fingerprints of this version. */
export const printsOf = (met: ConfirmedSample): readonly string[] =>
  met.fingerprints.filter((one) => levelOf(one) !== undefined)

export const textOf = ({ code, template, type }: ConfirmedSample): string =>
  [code, type, template].filter(Boolean).join('\n')

export const faceOf = ({ code, operation, template, tool, type }: ConfirmedSample): Face => ({
  template,
  type,
  operation,
  ...normalCode(code, tool),
  tool,
  params: [],
})
