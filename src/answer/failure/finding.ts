import type { Way } from '../../capture/index.ts'
import type { JudgedTest } from '../../capture/checks/index.ts'
import type { CommandPlace } from '../../capture/runs/index.ts'
import type { Problem, TestReport } from '../../resolve/index.ts'
import type { Finding, Source } from '../findings.ts'
import type { AnswerParts } from '../parts.ts'
import type { Answer, Fix, ResolveInput } from '../schemas/index.ts'

/** A failure, as any entrance reports it. `folder` is the one in which the command ran. */
export interface FailureQuestion extends ResolveInput {
  /** The command with its environment, by which the log of commands knows it. */
  readonly place?: CommandPlace | undefined
  /** The asker's environment, also without a command. */
  readonly shell?: CommandPlace | undefined
  /** Set if the command is recorded as it ends: its session, and when that began. */
  readonly ran?: { readonly session?: string | undefined; readonly since?: number | undefined } | undefined
}

/** The tests of a command, or of one job of a build. */
export interface TestedPart {
  readonly report: TestReport
  readonly job?: { readonly name: string; readonly output: string }
}

/** What each source gets. The output is read once, and the stored items are ranked once. */
export interface AskedFailure extends AnswerParts {
  readonly question: FailureQuestion
  readonly problem: Promise<Problem>
  readonly ranked: Promise<Answer>
  readonly tested: readonly TestedPart[]
}

export interface FailureFinding extends Finding {
  /** A fix, with the answer of its source for the same error. */
  readonly fix?: Fix
  readonly from?: Pick<Answer, 'fixes' | 'more' | 'problem' | 'receipt'>
  /** One line for any reader. */
  readonly text?: string
  /** Its fields of the answer. */
  readonly fields?: Partial<Answer>
  /** Something else explains the failure as well, so it is not sent unasked. */
  readonly isDoubtful?: boolean | undefined
  readonly tests?: readonly JudgedTest[]
  /** For a way: itself, and whether it has ended this very error before. */
  readonly way?: Way
  readonly isSameError?: boolean | undefined
}

export type FailureSource = Source<AskedFailure, FailureFinding>

/** Returns the fixes of an answer as findings, with those for its other errors. */
export const fixesIn = (answer: Answer, kindOf: (fix: Fix) => string | undefined): readonly FailureFinding[] =>
  [answer, ...(answer.also ?? [])].flatMap((from, at) =>
    from.fixes.flatMap((fix) => {
      const kind = kindOf(fix)
      return kind === undefined
        ? []
        : { kind, fix, from, item: fix.id, error: at > 0 ? from.problem?.message : undefined }
    }),
  )
