import type { LocalisedPersonality } from './voice.ts'

/** The kind of an answer; a personality has a phrase for each. */
export type Occasion = keyof LocalisedPersonality['phrases']

type Result = { readonly band: string; readonly doubt?: unknown; readonly pitfall?: unknown }

/** Classifies an answer by its best result. The phrase for a hit says that something helped, which a pitfall did not. */
export const occasionOf = (best: Result | null | undefined): Occasion =>
  !best ? 'miss' : best.band === 'known' && !best.doubt && !best.pitfall ? 'hit' : 'unsure'

/** Tokens reserved for the phrase. Equal for all personalities, so that the choice never changes which facts fit. */
export const MESSAGE_TOKENS = 48
/** Answers with a smaller token budget get no phrase. */
export const MESSAGE_BUDGET_MIN = 200

/** Returns the personality's phrase for an answer; the answer itself is not examined. */
export const messageFor = ({ phrases }: LocalisedPersonality, occasion: Occasion): string => phrases[occasion]

/** Tokens left for the facts; undefined when the answer is too small for a phrase. */
export const budgetBeside = (tokensMax: number): number | undefined =>
  tokensMax < MESSAGE_BUDGET_MIN ? undefined : tokensMax - MESSAGE_TOKENS
