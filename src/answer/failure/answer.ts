import { readEnvironment } from '../../repository/packages/index.ts'
import { type Deadline, gather, inPrecedence, type Precedence } from '../findings.ts'
import { verdictOf } from '../items/index.ts'
import type { AnswerParts } from '../parts.ts'
import type { Answer } from '../schemas/index.ts'
import { experiment, isExplanation } from './experiment.ts'
import type { FailureFinding, FailureQuestion } from './finding.ts'
import { builtInFixes, changes, pageFixes, peers, teamFixes, ways } from './sources.ts'
import { fieldsOfTests, testedParts, testFixes, verdicts } from './tests.ts'

const SOURCES = [verdicts, changes, ways, teamFixes, testFixes, pageFixes, builtInFixes, peers, experiment]

/** `flaky`: all failed tests are. `team`: a known fix of the team. `match`: a possible or unconfirmed one. `outdated`: an item whose page was edited. */
const PRECEDENCE: Precedence<string> = [
  { kinds: ['flaky'], hides: ['change', 'peers'] },
  { kinds: ['tests', 'job'] },
  { kinds: ['change'] },
  { kinds: ['way'], hides: ['built-in'] },
  { kinds: ['outdated'], hides: ['team', 'match'] },
  { kinds: ['edited-page'], hides: ['match', 'built-in', 'peers'] },
  { kinds: ['team'], hides: ['page', 'peers'] },
  { kinds: ['page'], hides: ['match', 'built-in', 'peers'] },
  { kinds: ['match', 'built-in'] },
  { kinds: ['peers', 'experiment'] },
]

/** The deadline for a person or a tool that has asked. Milliseconds. */
const ASKED_MS = 3_000

export interface FailureAnswer {
  readonly findings: readonly FailureFinding[]
  /** The same in the form of the API. */
  readonly answer: Answer
}

/** Returns what is known about a failure. Every entrance calls it, and only filters and words its findings. */
export async function answerFailure(
  given: FailureQuestion,
  parts: AnswerParts,
  deadline: Deadline<FailureFinding> = { ms: ASKED_MS },
): Promise<FailureAnswer> {
  const question = await withEnvironment(given)
  const { place: _place, ran: _ran, shell: _shell, ...input } = question
  const ranked = parts.team.resolve({
    ...input,
    clones: input.folder === undefined ? undefined : parts.clones?.keys(),
  })
  const problem = parts.readErrors(input)
  // The search fails for the same reason.
  problem.catch(() => {})
  const tested = testedParts(question)
  const plan = { sources: SOURCES, order: inOrder, deadline, warn: parts.warn }
  const findings = await gather({ ...parts, question, problem, ranked, tested }, plan)
  return { findings, answer: answerWith(findings, { ...(await ranked), ...fieldsOfTests(tested) }) }
}

/** Adds the packages that are installed in the question's folder, unless it lists them. */
export async function withEnvironment(question: FailureQuestion): Promise<FailureQuestion> {
  const { env, folder, text = '' } = question
  if (folder === undefined || env?.packages !== undefined) return question
  return { ...question, env: { ...(await readEnvironment(folder, text)), ...env } }
}

/** Possible matches and built-in fixes were ranked together, and keep that order. */
function inOrder(all: readonly FailureFinding[]): readonly FailureFinding[] {
  const rankOf = ({ fix, from }: FailureFinding): number => from?.fixes.findIndex((one) => one === fix) ?? 0
  const wanted = all.some(isExplanation) ? all.filter(({ kind }) => kind !== 'experiment') : all
  return inPrecedence(
    wanted.toSorted((a, b) => rankOf(a) - rankOf(b)),
    PRECEDENCE,
  )
}

function answerWith(findings: readonly FailureFinding[], ranked: Answer): Answer {
  const { also: _also, avoid: failing = [], ...rest } = ranked
  const byError = Map.groupBy(
    findings.filter(({ fix }) => fix),
    ({ error }) => error,
  )
  const main = fixesFor(byError.get(undefined) ?? [], ranked)
  const isNew = ({ item }: FailureFinding): boolean =>
    !main.fixes.some(({ band, id }) => id === item && band === 'known')
  const also = [...byError].flatMap(([error, some]) =>
    error !== undefined && some[0]?.from && some.some(isNew) ? fixesFor(some, some[0].from) : [],
  )
  const avoid = failing.filter((one) => !findings.some(({ item, kind }) => kind === 'outdated' && item === one.item))
  const notes = findings.flatMap(({ item, kind, text }) =>
    text === undefined || main.fixes.some(({ id }) => id === item) ? [] : { kind, text },
  )
  const lists = Object.entries({ also, avoid, notes }).filter(([, list]) => list.length > 0)
  return Object.assign({ ...rest, ...main }, Object.fromEntries(lists), ...findings.map(({ fields }) => fields))
}

/** Returns the answer for one error. `ranked`: the stored items for it. */
function fixesFor(findings: readonly FailureFinding[], ranked: NonNullable<FailureFinding['from']>) {
  const fixes = findings.flatMap(({ fix }) => fix ?? [])
  const hidden = ranked.fixes.filter(({ id }) => !fixes.some((fix) => fix.id === id))
  // An outcome of a page would count for the text of an item.
  const hasReceipt = !fixes[0]?.file && hidden.every(({ starter }) => starter)
  return {
    verdict: verdictOf(fixes),
    match: fixes[0]?.match ?? 'none',
    problem: ranked.problem ?? findings[0]?.from?.problem ?? null,
    fixes,
    more: hidden.length > 0 || fixes[0]?.file ? 0 : ranked.more,
    receipt: hasReceipt ? ranked.receipt : null,
  } as const
}
