/* Fits the weights of `src/resolve/match/model.ts`: a logistic regression in which the candidates of a question compete. */
import type { ErrorComparison, Kind } from '../src/resolve/match/compare.ts'
import { inputsOf, type ModelInput, type Weights } from '../src/resolve/match/model.ts'

export interface Observation {
  readonly comparisons: readonly ErrorComparison[]
  readonly right: readonly string[]
  /** How much it counts. */
  readonly share: number
}

const ROUNDS = 250
/** Step and decay rates of the Adam method. */
const ADAM = { step: 0.15, first: 0.9, second: 0.99 }
/** Strength of the L2 penalty, relative to an observation with the share 1. */
const PENALTY = 3
/** Inputs that speak against an item, and those that may do either. All others speak for it; no weight may say the opposite. */
const AGAINST = /^(?:veto |other|lost|new|missing|uncovered|generic|length|rarity|ownTitle)/
const EITHER = /^(?:bias|builtIn)$/

export function fit(observations: readonly Observation[]): Weights {
  const places = new Map<`${Kind}/${ModelInput}`, number>()
  const questions = observations.map(({ comparisons, right, share }) => ({
    share,
    rows: comparisons.map((one) => ({
      isRight: right.includes(one.candidate.item),
      places: Uint16Array.from(inputsOf(one), ([name]) => places.getOrInsert(`${one.kind}/${name}`, places.size)),
      values: Float64Array.from(inputsOf(one), ([, value]) => value),
    })),
  }))
  const names = [...places.keys()].map((key) => key.split('/') as [Kind, ModelInput])
  const weights = new Float64Array(places.size)
  const moments = names.map(() => ({ first: 0, second: 0 }))
  for (let round = 1; round <= ROUNDS; round++) {
    const slope = weights.map((weight) => PENALTY * weight)
    for (const { rows, share } of questions) addSlope(slope, weights, rows, share)
    for (const [at, moment] of moments.entries()) {
      const [value = 0, name = ''] = [slope[at], names[at]?.[1]]
      moment.first += (1 - ADAM.first) * (value - moment.first)
      moment.second += (1 - ADAM.second) * (value ** 2 - moment.second)
      const scale = Math.sqrt(moment.second / (1 - ADAM.second ** round)) + Number.EPSILON
      const next = (weights[at] ?? 0) - (ADAM.step * moment.first) / (1 - ADAM.first ** round) / scale
      weights[at] = EITHER.test(name) ? next : AGAINST.test(name) ? Math.min(0, next) : Math.max(0, next)
    }
  }
  const of = (kind: Kind): Weights[Kind] =>
    Object.fromEntries(
      names
        .map(([own, name], at) => [name, own === kind ? Number(weights[at]?.toFixed(2)) : 0] as const)
        .filter(([, weight]) => weight !== 0)
        .toSorted((a, b) => b[1] - a[1]),
    )
  return { sample: of('sample'), page: of('page'), typed: of('typed') }
}

interface Row {
  readonly isRight: boolean
  readonly places: Uint16Array
  readonly values: Float64Array
}

/** Adds the gradient of -log P(a right candidate is chosen), or of -log P(none is) if none is right. */
function addSlope(slope: Float64Array, weights: Float64Array, rows: readonly Row[], share: number): void {
  const odds = rows.map(({ places, values }) => {
    let score = 0
    for (let at = 0; at < places.length; at++) score += (values[at] ?? 0) * (weights[places[at] ?? 0] ?? 0)
    return Math.exp(score)
  })
  const all = odds.reduce((sum, one) => sum + one, 1)
  const right = odds.reduce((sum, one, at) => sum + (rows[at]?.isRight ? one : 0), 0)
  for (const [row, { isRight, places, values }] of rows.entries()) {
    const error = share * (odds[row] ?? 0) * (1 / all - (isRight ? 1 / right : 0))
    for (let at = 0; at < places.length; at++)
      slope[places[at] ?? 0] = (slope[places[at] ?? 0] ?? 0) + error * (values[at] ?? 0)
  }
}
