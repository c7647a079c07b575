import { rememberingWeakly, sha256 } from '../common/index.ts'
import type { Occurrence } from './occurrence.ts'

/** Version of the fingerprint scheme. It changes with the way of hashing, not with the rules that make a template. */
export const FINGERPRINT_VERSION = 'f2'

export const LEVELS = ['exact', 'param', 'template', 'message', 'code'] as const
export type Level = (typeof LEVELS)[number]

const FINGERPRINT = new RegExp(`^${FINGERPRINT_VERSION}:([a-z]+):[0-9a-f]{16}$`)

/** Minimum number of letters outside placeholders. */
const CONTENT_LETTERS_MIN = 4
/** Shorter types, such as `Error` and `panic`, identify no problem alone. */
const TYPE_CHARS_MIN = 10

const hashed = (level: Level, parts: readonly string[]): string =>
  `${FINGERPRINT_VERSION}:${level}:${sha256(parts.join('\u0000')).slice(0, 16)}`

const normalised = (text: string): string => text.toLowerCase().replaceAll(/\s+/g, ' ').trim()

/** Returns the level of a fingerprint of this version; undefined for other versions. */
export function levelOf(fingerprint: string): Level | undefined {
  const level = FINGERPRINT.exec(fingerprint)?.[1]
  return LEVELS.find((known) => known === level)
}

/** Returns whether a template has text besides its placeholders. */
export const hasContent = (template: string): boolean =>
  template.replaceAll(/<[a-z]+>|[^\p{L}]/gu, '').length >= CONTENT_LETTERS_MIN

/** The fields of an error that its fingerprints depend on. */
export type Fingerprinted = Pick<Occurrence, 'code' | 'message' | 'operation' | 'params' | 'template' | 'type'> & {
  readonly strong?: boolean | undefined
}

export const fingerprints = rememberingWeakly(computeFingerprints)

function computeFingerprints(occurrence: Fingerprinted): ReadonlyMap<Level, string> {
  const { type = '', code = '', template, message, params } = occurrence
  const out = new Map<Level, string>()
  const kind = normalised(`${type}|${code}`)
  const wording = normalised(template)
  // Some errors have only a type: `StackOverflowError`.
  if (template === '' && type.length >= TYPE_CHARS_MIN) out.set('template', hashed('template', [kind, '']))
  if (message !== '') out.set('exact', hashed('exact', [kind, normalised(message).slice(0, 4096)]))
  if (hasContent(template)) {
    out.set('template', hashed('template', [kind, wording]))
    out.set('message', hashed('message', [wording]))
    const salient = params.filter(({ kind }) => kind === 'name' || kind === 'package' || kind === 'port')
    if (salient.length > 0) {
      const values = salient.slice(0, 4).map(({ value }) => normalised(value))
      out.set('param', hashed('param', [kind, wording, ...values]))
    }
  }
  const codeKey = codeKeyOf(occurrence)
  if (codeKey !== undefined) out.set('code', hashed('code', [normalised(codeKey)]))
  return out
}

/** Returns a strong code alone, a weak one with its failing call, and undefined for a weak one without a call. */
export function codeKeyOf({
  code,
  strong,
  operation,
}: Pick<Fingerprinted, 'code' | 'operation' | 'strong'>): string | undefined {
  if (code === undefined) return undefined
  if (strong) return code
  return operation === undefined ? undefined : `${code}:${operation}`
}
