import type { Answer } from '../../answer/schemas/index.ts'
import { type Problem, type TestReport, understand } from '../../resolve/index.ts'

interface Failure {
  readonly output: string
  readonly problem: Problem
  readonly answer: Answer
}

/** Returns a failure without its flaky tests, which no step mends and no change has broken; undefined if all are. */
export function withoutFlaky(failure: Failure, { failed }: TestReport): Failure | undefined {
  const { answer } = failure
  const flaky = new Set(answer.tests?.flatMap(({ name, verdict }) => (verdict === 'flaky' ? name : [])))
  if (flaky.size === 0) return failure
  const steady = failed.filter(({ name }) => !flaky.has(name))
  if (steady.length === 0) return undefined
  const output = steady.map(({ text }) => text).join('\n')
  const problem = understand({ text: output, exitCode: 1 })
  const { code = null, message, tool = null, type = null } = problem.primary ?? {}
  if (message === answer.problem?.message) return failure
  const own = answer.also?.find((one) => one.problem?.message === message)
  const view = message === undefined ? null : { tool, type, code, message }
  return { output, problem, answer: { ...answer, fixes: [], receipt: null, ...own, problem: view } }
}
