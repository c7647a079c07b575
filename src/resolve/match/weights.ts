import type { Feature } from './compare.ts'

/** Weight of each feature in the logistic model, in logits. */
export type Weights = Readonly<Partial<Record<Feature, number>>>

/** Confidence factor for a look-alike, which makes it a possible match at most. */
export const LOOK_ALIKE_FACTOR = 0.8

/** Weights of features that are too rare in the training data to be fitted; set by hand. */
export const RARE = {
  exact: 1.8,
  whole: 4,
  code: 0.9,
  meaning: 0.5,
  conflict: -2,
  codeConflict: -4,
  commandConflict: -12,
} as const satisfies Weights

/**
 * Weights for items with a sample, fitted to errors that several people reported. `npm run train` fits them again.
 */
export const SHOWN = {
  bias: -1.04,
  lead: 5.09,
  title: 5.04,
  ownTitle: -2.63,
  missing: -0.25,
  uncovered: -3,
  ...RARE,
} as const satisfies Weights

/** Weights for items whose title only repeats their error and says nothing about the cause, as in a captured fix. */
export const UNTITLED = {
  bias: -2.2,
  lead: 3.7,
  title: 1.3,
  missing: -0.3,
  uncovered: -3,
  around: 2,
  same: 0.7,
  ...RARE,
} as const satisfies Weights

/** Weights for items that only describe an error, and for errors that others reported: neither has a sample. */
export const DESCRIBED = {
  bias: -9,
  rank: 6,
  alike: 2.3,
  template: 4.3,
  around: 3.9,
  strongCode: 10,
  meaning: 0.5,
  codeConflict: -6,
  commandConflict: -16,
} as const satisfies Weights
