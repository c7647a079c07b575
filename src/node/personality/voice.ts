import { z } from 'zod'
import { JOINERS, tokenBound } from '../../common/index.ts'

/*
 * A personality: the style of an answer, never its content. Its phrases must not be mistaken for part of the answer,
 * so they contain nothing that could be a fact: no number, no address, no code.
 */

export const PERSONALITY_NAME = /^[a-z][a-z0-9-]{0,31}$/
export const LANGUAGE = /^[a-z]{2,3}(?:-[A-Za-z0-9]{2,8}){0,2}$/
export const RULES_MAX = 10
export const TRANSLATIONS_MAX = 4
/** Length of a phrase, which precedes every answer. */
export const PHRASE_CHARS_MAX = 120
export const PHRASE_TOKENS_MAX = 40

/** Control characters, and those that change the reading direction. */
// oxlint-disable-next-line no-control-regex -- they are what is refused
const INVISIBLE = /[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/
/** Text that looks like a fact. */
const FACT = /[\d`$<>{}[\]\\|]|:\/\/|\bwww\./

const words = (max: number): z.ZodString =>
  z
    .string()
    .trim()
    .min(1)
    .max(max)
    .refine(
      (text) => !INVISIBLE.test(text.replaceAll(new RegExp(JOINERS, 'gu'), '')),
      'it contains invisible characters or a line break',
    )

const phrase = words(PHRASE_CHARS_MAX)
  .refine(
    (text) => !FACT.test(text),
    'it contains a digit, code or an address: facts belong in the answer, not in its wording',
  )
  .refine((text) => tokenBound(text) <= PHRASE_TOKENS_MAX, `it has more than ${PHRASE_TOKENS_MAX} tokens`)

const Phrases = z.strictObject({
  hit: phrase.describe('Before an answer that is known to help.'),
  miss: phrase.describe('When nothing is known.'),
  unsure: phrase.describe('Before an answer that may not fit, or is not confirmed.'),
  done: phrase.describe('After saving or reporting something.'),
})

const rules = z.array(words(160)).max(RULES_MAX)
const degree = z.number().min(0).max(1)
const language = z.string().regex(LANGUAGE, 'is not a language: en, de, pt-BR')

const Translation = z.strictObject({
  description: words(240).optional(),
  rules: rules.optional(),
  on_error: words(160).optional(),
  phrases: Phrases.partial().optional(),
})

/** The fields of a personality. Omitted ones default to a calm, plain style. */
export const Shape = z.strictObject({
  name: z
    .string()
    .regex(PERSONALITY_NAME, 'is not a valid name: up to 32 characters of a-z, 0-9 and -, starting with a letter'),
  description: words(240).describe('Description of the speaker, in one sentence.'),
  tone: z
    .strictObject({
      formality: degree.default(0.5),
      warmth: degree.default(0.5),
      brevity: degree.default(0.5),
      humor: degree.default(0),
    })
    .prefault({})
    .describe('Each from 0 to 1.'),
  language: language.default('en'),
  voice: z
    .strictObject({
      person: z.enum(['first', 'second', 'third']).default('second'),
      emoji: z.boolean().default(false),
    })
    .prefault({}),
  rules: rules.default([]).describe('Up to ten, one sentence each; all must fit the prompt.'),
  phrases: Phrases,
  on_error: words(160).default('calm, cause first'),
  translations: z
    .record(language, Translation)
    .refine((all) => Object.keys(all).length <= TRANSLATIONS_MAX, `at most ${TRANSLATIONS_MAX} languages`)
    .optional()
    .describe('Other languages: only the differences.'),
})

/** The personality in one language, named by `language`. */
export type LocalisedPersonality = Omit<z.output<typeof Shape>, 'translations'>

/** Returns the requested language, its base language (`pt` for `pt-BR`), or the personality's own. */
export function localise(personality: z.output<typeof Shape>, lang?: string): LocalisedPersonality {
  const { translations = {}, ...own } = personality
  const wanted = lang?.toLowerCase()
  const main = wanted?.split('-')[0]
  if (wanted === undefined || own.language.toLowerCase() === wanted) return own
  const known = Object.keys(translations)
  const found =
    known.find((one) => one.toLowerCase() === wanted) ??
    (own.language.toLowerCase().split('-')[0] === main ? undefined : known.find((one) => one.toLowerCase() === main))
  const translation = found === undefined ? undefined : translations[found]
  if (found === undefined || translation === undefined) return own
  const { description, on_error: onError, phrases = {}, rules: translatedRules } = translation
  return {
    ...own,
    language: found,
    description: description ?? own.description,
    rules: translatedRules ?? own.rules,
    on_error: onError ?? own.on_error,
    phrases: {
      hit: phrases.hit ?? own.phrases.hit,
      miss: phrases.miss ?? own.phrases.miss,
      unsure: phrases.unsure ?? own.phrases.unsure,
      done: phrases.done ?? own.phrases.done,
    },
  }
}
