import type { Sign } from './compare.ts'

/** Weight of each sign, in logits. */
export type Weights = Readonly<Partial<Record<Sign, number>>>

/** Factor for a solution that is meant for another value: a possible match at most. */
export const ELSEWHERE_SHARE = 0.8

/** Weights of signs that few reports show, set by hand. */
export const RARE = {
  exact: 1.8,
  whole: 4,
  code: 0.9,
  meaning: 0.5,
  conflict: -2,
  codeConflict: -6,
  commandConflict: -12,
} as const satisfies Weights

/** Weights for items that show an error, fitted to errors that several people met. `npm run train` fits them to more. */
export const SHOWN = {
  bias: -1.04,
  lead: 5.09,
  title: 5.04,
  ownTitle: -2.63,
  missing: -0.25,
  ...RARE,
} as const satisfies Weights

/** The same for items whose title only repeats their error, as that of a captured fix: it says nothing of the cause. */
export const UNTITLED = {
  bias: -2.2,
  lead: 3.7,
  title: 1.3,
  missing: -0.3,
  around: 2,
  same: 0.7,
  ...RARE,
} as const satisfies Weights

/** Weights for items that describe an error, and for errors that others reported: neither has a text to compare. */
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
