import { z } from 'zod'
import type { DeepReadonly } from '../../answer/schemas/index.ts'

/* What is kept of one run of tests or of another check. Other machines send it too, so every field has a limit. */

/** Failures that are kept of one run, and changed files. */
export const FAILED_MAX = 100
export const WORK_MAX = 100
/** Runs and environments in what one machine shares about one project. */
export const SHARED_MAX = { runs: 200, failures: 1_500, environments: 8 } as const

export const hash = z.string().regex(/^\w{0,64}$/)

const version = z.string().regex(/^[\w.+-]{1,60}$/)
/** What `why` has proven: the commit and the packages that began a failure, or how often a flaky test failed and passed. */
export const Proof = z.object({
  commit: hash.optional(),
  packages: z
    .array(z.object({ name: z.string().regex(/^[@\w./-]{1,200}$/), from: version, to: version }))
    .max(10)
    .optional(),
  failed: z.int().min(1).max(1_000).optional(),
  passed: z.int().min(1).max(1_000).optional(),
})
export type Proof = DeepReadonly<z.output<typeof Proof>>

export const CheckRun = z.object({
  /** Its end, milliseconds since 1970, and its duration. */
  at: z.number(),
  ms: z.number().min(0),
  /** Hash of its project, folder and command. */
  key: hash,
  runner: z.string().regex(/^[\w:,]{0,60}$/),
  /** Tests that passed or failed; 0 if that is not known. */
  ran: z.int().min(0),
  /** `whole`: the tests that are not among its failures have passed. `cut`: nothing is known of them. */
  end: z.enum(['passed', 'whole', 'cut']),
  failed: z
    .array(z.object({ id: hash, error: hash, name: z.string().max(400), isRetried: z.literal(true).optional() }))
    .max(FAILED_MAX),
  /** The commit, and a hash of the uncommitted edits: empty without any, and missing if they are not known. */
  head: hash,
  edits: hash.optional(),
  /** The newest commit of the default branch that it has, and hashes of the files that differ from that. */
  base: hash.optional(),
  work: z.array(hash).max(WORK_MAX).optional(),
  /** Hash of the facts of its environment. */
  environment: hash,
  /** Equal for runs of one command with no step between them. */
  streak: z.number(),
  /** Set if it stands for all runs of an experiment. */
  proof: Proof.optional(),
})
export type CheckRun = DeepReadonly<z.output<typeof CheckRun>>

/** The facts that are compared with another machine. Agents read them, so they must not be sentences. */
export const SharedFacts = z
  .record(z.string().regex(/^(?:system|runtime|variable) [\w.+-]{1,80}$/), z.string().regex(/^[\w.+<> /-]{0,60}$/))
  .refine((all) => Object.keys(all).length <= 300)

/** All that one machine shares about one project. A newer summary replaces the older. */
export const Summary = z.object({
  project: hash,
  machine: z.string().max(200),
  by: z.string().max(100),
  at: z.number(),
  runs: z.array(CheckRun).max(SHARED_MAX.runs),
  environments: z.record(hash, SharedFacts),
})
export type Summary = DeepReadonly<z.output<typeof Summary>>

/** The runs of one machine in a project, the oldest first. Its own node knows their sessions. */
export interface MachineRuns extends Pick<Summary, 'by' | 'environments' | 'machine'> {
  readonly runs: readonly (CheckRun & { readonly session?: string | undefined })[]
}

/** Returns a text that is equal for runs of one command on the same code and environment, with no step between them. */
export const seriesOf = ({ edits, environment, head, key, streak, at }: CheckRun): string =>
  [key, head, edits ?? at, environment, streak].join()

/** Returns whether a run shows that a test passes, given that its command runs that test. */
export const showsPass = ({ end, failed, runner }: CheckRun, id: string, ownRunner: string): boolean =>
  (end === 'passed' || (end === 'whole' && runner === ownRunner)) && !failed.some((one) => one.id === id)
