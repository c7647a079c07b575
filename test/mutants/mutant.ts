/**
 * A deliberate fault in the Raft core, coordination, admission or replication, kept as data: a patch of one place in
 * one file. The simulation must notice it. A fault that passes shows a gap in the checks.
 */
export interface Mutant {
  readonly name: string
  /** The real fault that it represents. */
  readonly why: string
  /** Folder in `src`, `raft` by default. It selects the random runs and scenarios that must notice the fault. */
  readonly module?: 'swarm/leadership' | 'swarm/admission' | 'knowledge'
  /** File in that folder. */
  readonly file: string
  /** Text to replace; it occurs exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** Random runs that must be enough to catch it; 0 when they cannot, or would take too long. */
  readonly seedsMax: number
  /** Scenario of `directed.ts`, or of the swarm, that must catch it: alone, or in addition to the random runs. */
  readonly directed?: string
}

export function mutate(text: string, { find, name, replace }: Mutant): string {
  const count = text.split(find).length - 1
  if (count !== 1) throw new Error(`mutant '${name}' matches ${count} times, not once`)
  return text.replace(find, () => replace)
}
