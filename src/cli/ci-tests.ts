import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs'
import { layOutTests } from '../answer/render/index.ts'
import type { Answer } from '../answer/schemas/index.ts'
import { isCheckRun, observe, type EndedCheck, shapesOf, withNames } from '../capture/checks/index.ts'
import { plainCommand } from '../capture/runs/index.ts'
import { joinLines, shellIn } from '../common/index.ts'
import { findRoot, removeOwnSecrets } from '../repository/index.ts'
import { readTests, understand } from '../resolve/index.ts'
import type { Post } from './ci-report.ts'
import { say } from './print.ts'

/* The tests of a build: its report, its run for the team, and the summary of its job. */

export interface Build extends Pick<EndedCheck, 'code'> {
  readonly command: string
  /** Milliseconds since 1970. */
  readonly started: number
  readonly exitCode: number
  /** Its JUnit report, or else its output. */
  readonly output: string
}

/** Returns a JUnit report; undefined if the build has not written it. */
export function readReport(file: string, started: number): string | undefined {
  // The times of files are coarser than the clock.
  if (existsSync(file) && statSync(file).mtimeMs > started - 2_000)
    return removeOwnSecrets(readFileSync(file, 'utf8')).value
  return void say(`mcp-swarm ci: the command has not written ${file}, so its output is read instead`)
}

/** Sends the result of a build to the team. Of its output only the filtered names of the failed tests leave. */
export async function contribute(post: Post, { code, command, exitCode, output, started }: Build): Promise<void> {
  const root = findRoot(process.cwd())
  const [place, report] = [
    plainCommand({ command, cwd: process.cwd(), ...shellIn(process.env) }),
    readTests(output, root),
  ]
  if (!place || !isCheckRun(place.command, report)) return
  const problem = exitCode !== 0 && report.runner === '' ? understand({ text: output, exitCode }) : undefined
  // Each job starts afresh, so no step lies between two of them.
  const when = { at: Date.now(), ms: Date.now() - started, streak: 0 }
  const seen = await observe({ place, report, problem, code, hasPassed: exitCode === 0, when })
  if (seen) await post('/v1/tests/runs', { ...seen, run: withNames(seen.run, await shapesOf(root, seen.run)) })
}

/** Writes the failed tests, or else the error, to the summary of a job on GitHub. */
export function summarise(answer: Answer): void {
  const file = process.env['GITHUB_STEP_SUMMARY']
  const text = layOutTests(answer, true) || answer.problem?.message
  // An indented block is never read as Markdown.
  if (file && text) appendFileSync(file, joinLines('\n### mcp-swarm\n', text.replaceAll(/^/gm, '    '), '\n'))
}
