import { firstChars, joinLines } from '../../common/index.ts'
import { withoutClient } from '../clients.ts'
import { normalCode } from '../codes.ts'
import { type Fingerprinted, fingerprints, type Level, levelOf } from '../fingerprint.ts'
import { mask } from '../mask.ts'
import { namesChecksum } from '../match/names.ts'
import { hashOf, isDistinctive } from '../match/words.ts'
import { EXAMPLES } from '../tables/mask-rules.ts'
import type { Variant } from './meta.ts'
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

/** Maximum length of a template. */
const TEMPLATE_CHARS_MAX = 600
/** Levels that contain nothing specific to one machine. */
const SAMPLE_LEVELS: readonly Level[] = ['template', 'message', 'code']

/** Returns the anonymous form of a problem; undefined without an error, and for a vague one that says little. */
export function sampleOf(problem: Problem): ConfirmedSample | undefined {
  const { primary } = problem.detail
  if (primary === null || primary.template === '' || problem.detail.lacksError) return undefined
  if (isVague(primary) && !(isRecognised(problem) && isDistinctive(primary.template))) return undefined
  const { code, language, operation, params, template, tool, type } = primary
  const names = namesChecksum(params)
  return {
    tool,
    ...(language === undefined ? {} : { language }),
    ...(type === undefined ? {} : { type }),
    ...(code === undefined ? {} : { code }),
    ...(operation === undefined ? {} : { operation }),
    template: firstChars(template, TEMPLATE_CHARS_MAX),
    fingerprints: anonymousPrints(primary),
    ...(names === undefined ? {} : { names }),
  }
}

const anonymousPrints = (error: Fingerprinted): readonly string[] =>
  [...fingerprints(error)].flatMap(([level, print]) => (SAMPLE_LEVELS.includes(level) ? [print] : []))

/**
 * Returns a stored sample as this release would have made it. The message is gone, so the template is filled with
 * examples and masked again. The stored fingerprints stay, since that is only a reconstruction.
 */
export function updated(sample: ConfirmedSample): ConfirmedSample {
  const message = sample.template.replaceAll(/<([a-z]+)>/g, (placeholder, kind) => EXAMPLES.get(kind) ?? placeholder)
  const again = mask(withoutClient(message), sample.tool).template
  // An example may be masked as another kind of value than the one that it stands for, or not at all.
  const isReworded = again !== '' && !again.includes("'x'") && lettersOf(again) !== lettersOf(sample.template)
  const template = isReworded ? again : sample.template
  const prints = anonymousPrints({ ...variantOf(sample), template, message: '' })
  return { ...sample, template, fingerprints: [...new Set([...prints, ...sample.fingerprints])] }
}

const lettersOf = (template: string): string => template.replaceAll(/<[a-z]+>|\P{L}/gu, '')

/** Returns a hash of a message's template and names. */
export const sampleHash = ({ names = '', template }: Pick<ConfirmedSample, 'names' | 'template'>): number =>
  hashOf(`${firstChars(template, TEMPLATE_CHARS_MAX).trim()}\n${names}`)

/** Returns the fingerprints that have the current version. */
export const currentFingerprints = (sample: ConfirmedSample): readonly string[] =>
  sample.fingerprints.filter((one) => levelOf(one) !== undefined)

export const textOf = ({ code, template, type }: ConfirmedSample): string => joinLines(code, type, template)

export const variantOf = ({ code, operation, template, tool, type }: ConfirmedSample): Variant => ({
  template,
  type,
  operation,
  ...normalCode(code, tool),
  tool,
  params: [],
})
