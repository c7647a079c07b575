import { z } from 'zod'
import { count, type DeepReadonly, list } from '../../answer/schemas/index.ts'
import { counted } from '../../common/index.ts'
import { type Difference, differencesBetween, type Facts, type Run } from '../runs/index.ts'

/* The answer of `compare`: how the machines on which a command fails differ from those on which it passes. */

/** Machines on one side of a difference. */
const Side = z.object({ values: z.array(z.string().nullable()), count, of: count })

export const comparedShape = {
  fails: count.describe('Machines on which it failed last, in the same way.'),
  passes: count,
  recorded: z.boolean().describe('False for commands such as ls and git, whose runs are not recorded.'),
  differences: list({ kind: z.string(), name: z.string(), text: z.string(), fails: Side, passes: Side }).describe(
    'Those with a link to the error, or that separate all failures from all successes.',
  ),
  missing: z.array(z.string()).describe('Nodes that did not answer.'),
}

/**
 * The number of machines on which the command failed in the same way and on which it passed, and what differs between
 * them. `recorded` is false for commands such as ls or git, whose runs are not recorded. `missing`: nodes that did not
 * answer.
 */
export type Compared = DeepReadonly<z.output<z.ZodObject<typeof comparedShape>>>

/** A run on any machine. */
export type MachineRun = Omit<Run, 'at'> & Partial<Pick<Run, 'at'>>

/** Machines that each side needs before a difference counts without a link to the error. */
const MACHINES_MIN = 2
/** If more differences than this separate the sides, any of them may do so by chance. */
const SEPARATING_MAX = 2

const valueIn = (facts: Facts, { kind, name }: Difference): string | null => facts[`${kind} ${name}`] ?? null

/** Returns the differences that all failures have, and no success. */
export function separating(fails: readonly MachineRun[], passes: readonly MachineRun[]): readonly Difference[] {
  const [failed, passed] = [fails[0], passes[0]]
  if (!failed || !passed || Math.min(fails.length, passes.length) < MACHINES_MIN) return []
  const found = differencesBetween(passed.facts, failed.facts).filter((one) => {
    const [bad, good] = [fails, passes].map((runs) => new Set(runs.map(({ facts }) => valueIn(facts, one))))
    return bad?.isDisjointFrom(good ?? bad)
  })
  return found.length <= SEPARATING_MAX ? found : []
}

/** Describes a difference by the machines on its two sides. `why`: its link to the error. */
export function differenceOf(
  difference: Difference & { readonly why?: string },
  fails: readonly MachineRun[],
  passes: readonly MachineRun[],
): Compared['differences'][number] {
  const { from = null, kind, name, to = null, why } = difference
  const sideOf = (value: string | null, runs: readonly MachineRun[]) => {
    const having = (some: readonly MachineRun[]): number =>
      some.filter(({ facts }) => valueIn(facts, difference) === value).length
    const state =
      value === null
        ? `without ${name}`
        : value === 'set'
          ? `with ${name}`
          : kind === 'file'
            ? `with ${value === to ? 'one' : 'another'} ${name}`
            : `with ${name} ${value}`
    const side = { values: [value], count: having(runs), of: having([...fails, ...passes]) }
    return { side, text: `${counted(side.count, 'machine')} ${state}` }
  }
  const [bad, good] = [sideOf(to, fails), sideOf(from, passes)]
  const text = `fails on ${bad.text}, passes on ${good.text}${why ? ` (${why})` : ''}`
  return { kind, name, text, fails: bad.side, passes: good.side }
}
