import { firstChars, joinLines } from '../../common/index.ts'
import { withoutClient } from '../clients.ts'
import { normalCode } from '../codes.ts'
import { fingerprints, type Level, levelOf } from '../fingerprint.ts'
import { mask } from '../mask.ts'
import { OTHER_VERSIONS } from '../other-versions.ts'
import { namesChecksum } from '../match/names.ts'
import { hashOf, isDistinctive } from '../match/words.ts'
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
    fingerprints: [...fingerprints(primary)].flatMap(([level, print]) =>
      SAMPLE_LEVELS.includes(level) ? [print] : [],
    ),
    ...(names === undefined ? {} : { names }),
  }
}

/** Returns a sample of an earlier release with the template that its error has in this one. */
export const updated = (sample: ConfirmedSample): ConfirmedSample => ({
  ...sample,
  template: inUsualWording(withoutClient(sample.template))
    .replace(/^failed to build: failed to solve: /, '')
    .replace(RUBY_ADDRESS, '$1 - connect(<n>) for <host>')
    .replaceAll(SPLIT_URL, '<url>')
    .replaceAll(SPLIT_VERSION, '<version>')
    .replace(/\(from versions: (?!none).*/, '(from other versions)')
    .replace(/^(<q>|<path>): (?:command )?not found$/, sample.tool === 'bash' ? 'command not found: $1' : '$&')
    .replace(/\.$/, ''),
})
/** A version after a hyphen, of which only the start was masked: `rails-<n>.4`. */
const SPLIT_VERSION = /(?<=-)<n>(?:\.\d+)+(?:[-+](?:<n>|[\w.]){1,40})?/g
/** An address that was masked in pieces, because a part of it was redacted, or with its angle brackets. */
const SPLIT_URL = /(?:\b[a-z][a-z0-9+.-]{1,20}:\/\/|<url>)<[^\s'"()]{1,800}|<<url>>/g
const RUBY_ADDRESS = /^(?:Failed to open TCP connection to \S+ \()?(.{1,60}) - connect\(<n>\) for .*/

/** Rewords a template as `OTHER_VERSIONS` does a message, with examples for its placeholders. */
function inUsualWording(template: string): string {
  const message = template.replaceAll('<q>', "'x'").replaceAll('<path>', "'/x'").replaceAll('<n>', '1')
  return OTHER_VERSIONS.some(([pattern]) => pattern.test(message)) ? mask(message).template : template
}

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
