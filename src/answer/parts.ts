import type { Ways } from '../capture/index.ts'
import type { RunHistory } from '../capture/checks/index.ts'
import type { Comparison } from '../capture/comparison/index.ts'
import type { Proofs } from '../capture/proofs/index.ts'
import type { CommandPlace, PackageUpgrade } from '../capture/runs/index.ts'
import type { CloneOf } from '../repository/origin/index.ts'
import type { ItemOf } from '../repository/pages/index.ts'
import type { Precedents } from '../repository/precedents/index.ts'
import type { Problem } from '../resolve/index.ts'
import type { Answer, GuideAnswer, GuideInput, ResolveInput } from './schemas/index.ts'

export type Needed = NonNullable<Answer['upgrade']>['needed']

/** What the team knows: from the node of this machine, from another one, or nothing. See `team/`. */
export interface TeamKnowledge {
  /** Ranks the team's items and the built-in ones for an error, or for a goal. */
  resolve(input: ResolveInput): Promise<Answer>
  guide(input: GuideInput): Promise<GuideAnswer>
  readonly item?: ItemOf
  /** Returns the team's notes about a goal. */
  notes?(input: GuideInput): Promise<Answer['fixes']>
  /** Returns the fixes that others needed after an upgrade. */
  needed?(upgrade: PackageUpgrade, project: string | undefined): Promise<Needed>
  /** Returns the team's known fix for one more error of an output. */
  readonly known?: (input: ResolveInput) => Promise<Answer>
  /** Returns the runs of a project's checks so far. `watched`: the command, if it is recorded as a run of its own. */
  history?(project: Promise<string>, watched?: CommandPlace): Promise<RunHistory | undefined>
  /** Returns who else has met an error. */
  peers?(answer: Answer, origin: string | undefined): Promise<Pick<Answer, 'elsewhere' | 'lease'>>
}

/** All that the sources read, besides the asker's checkout. */
export interface AnswerParts {
  readonly team: TeamKnowledge
  /** Finds the errors of an output. A second call for the same output does not read it again. */
  readonly readErrors: (input: ResolveInput) => Promise<Problem>
  readonly precedents: Pick<Precedents, 'elsewhere' | 'facts' | 'here'>
  /** The readers of the log of commands, which only a node has. */
  readonly comparison?: Pick<Comparison, 'changed'>
  readonly proofs?: Pick<Proofs, 'lastPass'>
  readonly ways?: Pick<Ways, 'after'>
  /** The user's other projects: their keys, and the clone for a key. */
  readonly clones?: { readonly keys: () => readonly string[]; readonly find: CloneOf }
  readonly warn: (text: string) => void
}
