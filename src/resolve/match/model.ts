import type { ErrorComparison, Kind } from './compare.ts'
import type { Feature } from './features.ts'
import { areSameTemplate } from './words.ts'

/*
 * The candidates of a question compete with each other and with "none of them", which scores 0:
 *   confidence(i) = exp(score(i)) / (1 + exp(score(i)) + sum of exp(score(j)) over the rivals j of i)
 */

/** The weight of each feature and veto, in logits. */
export type Weights = Readonly<Record<Kind, Readonly<Partial<Record<ModelInput, number>>>>>
export type ModelInput = Feature | `veto ${NonNullable<ErrorComparison['veto']>['is']}`

/** Returns the values that the weights are multiplied by. */
export const inputsOf = ({ features, veto }: ErrorComparison): readonly (readonly [ModelInput, number])[] => [
  ...(Object.entries(features) as [Feature, number][]).filter(([, value]) => value !== 0),
  ...(veto ? [[`veto ${veto.is}`, 1] as const] : []),
]

export const scoreOf = (one: ErrorComparison, weights: Weights): number =>
  inputsOf(one).reduce((sum, [name, value]) => sum + value * (weights[one.kind][name] ?? 0), 0)

/** Returns whether two candidates cannot both be right. Team fixes for one message can, and so can a fix and a page about it. */
export function areRivals(a: ErrorComparison, b: ErrorComparison): boolean {
  if (a.candidate.item === b.candidate.item || !a.meta.sample !== !b.meta.sample) return false
  const isSame = areSameTemplate(a.variant.template, b.variant.template) && a.features.exact === b.features.exact
  return !isSame || (a.features.builtIn === 1 && b.veto === undefined)
}

/** Returns the confidence of each candidate. */
export function confidencesOf(all: readonly ErrorComparison[], weights: Weights): readonly number[] {
  const odds = all.map((one) => Math.exp(scoreOf(one, weights)))
  return all.map((one, at) => {
    const against = all.reduce((sum, other, place) => sum + (areRivals(one, other) ? (odds[place] ?? 0) : 0), 1)
    return 1 / (1 + against / (odds[at] ?? 0))
  })
}
