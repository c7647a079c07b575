import type { LocalisedPersonality } from './voice.ts'

/** Limit of a prompt, which costs tokens in every conversation. */
export const PROMPT_TOKENS_MAX = 120

/** Fixed rules of every personality. */
export const BOUNDARIES: readonly string[] = Object.freeze([
  'never changes commands, code, ids, numbers, links or confidence',
])
const LAST = 'Never change commands, code, ids, numbers, links or confidence.'

/** Builds the system prompt. The fixed rules come last, so that no user's text follows them. */
export function promptOf({
  description,
  language,
  name,
  on_error: onError,
  rules,
  tone,
  voice,
}: LocalisedPersonality): string {
  const tones = tonesOf(tone)
  return [
    `Speak as ${name}: ${sentence(description)}`,
    ...(tones.length > 0 ? [`Tone: ${tones.join(', ')}.`] : []),
    `Use the ${voice.person} person${voice.emoji ? '' : ', no emoji'}.`,
    ...rules.map(sentence),
    `On errors: ${sentence(onError)}`,
    ...(language === 'en' ? [] : [`Write in ${language}.`]),
    LAST,
  ].join(' ')
}

const HIGH = 0.7
const LOW = 0.3
const TONES = [
  ['formality', 'formal', 'casual'],
  ['warmth', 'warm', 'matter-of-fact'],
  ['brevity', 'brief', 'thorough'],
  ['humor', 'playful', ''],
] as const

/** Returns adjectives for the high and low values of a tone; average ones are left out. */
const tonesOf = (tone: LocalisedPersonality['tone']): readonly string[] =>
  TONES.flatMap(([of, much, little]) => {
    const word = tone[of] >= HIGH ? much : tone[of] <= LOW ? little : ''
    return word === '' ? [] : [word]
  })

const sentence = (text: string): string => (/[.!?…]$/.test(text) ? text : `${text}.`)
