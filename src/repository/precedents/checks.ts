import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { counted, fields, firstChars } from '../../common/index.ts'
import type { Chore } from '../../resolve/concepts/index.ts'
import { listEntries, readManifest, readProjectFile } from '../files.ts'
import { type Found, screened } from './facts.ts'

/* Chooses among the commands that have passed in a clone, and among its scripts. */

const SHOWN_MAX = 2
const LISTED_MAX = 4
const COMMAND_CHARS_MAX = 100
/** A command that tests or checks a project, and no more. Redaction leaves a `<` in one that had a secret. */
const CHECK =
  /^(?!.*[;|&<>`$\n])(?!.*\b(?:install|add|watch|deploy|help)\b).*\b(?:\w*test\w*|spec|lint|check|typecheck|tsc|vet|clippy|jest|mocha|rspec|mypy|ruff|eslint)\b/

/** A command that passed, with its folder from the project's root and the commit that was checked out. */
export interface PassedCommand {
  readonly command?: string | undefined
  readonly folder?: string | undefined
  readonly head?: string | undefined
}

const checksIn = (passed: readonly PassedCommand[]) =>
  passed.flatMap(({ command: line = '', folder, head = '' }) => {
    // Agents cut the output of most commands.
    const command = line.replace(/ 2>&1.*| \| (?:tail|head|grep)\b.*/, '')
    const run = folder ? `(cd ${folder} && ${command})` : command
    return run.length <= COMMAND_CHARS_MAX && CHECK.test(command) ? { run, head } : []
  })

/**
 * Returns the checks that passed on the way to one of some commits, else the one that passes on most commits.
 * `passed`: the newest first. `before`: the ids of those commits and of their parents.
 */
export function checksAmong(
  passed: readonly PassedCommand[],
  before: readonly string[],
): readonly { readonly run: string; readonly why: string }[] {
  const checks = checksIn(passed)
  const then = new Set(checks.flatMap(({ head, run }) => (before.includes(head) ? run : [])))
  if (then.size > 0) return [...then].slice(0, SHOWN_MAX).map((run) => ({ run, why: 'passed before that commit' }))
  const [usual] = [...Map.groupBy(checks, ({ run }) => run)]
    .map(([run, all]) => ({ run, commits: new Set(all.map(({ head }) => head)).size }))
    .toSorted((a, b) => b.commits - a.commits || a.run.length - b.run.length)
  return usual ? [{ run: usual.run, why: 'has passed here' }] : []
}

/** A question for one test, and a command that selects some. */
const [ONE, SELECTS] = [
  /\b(?:one|single|specific|individual|only)\b/i,
  /\w\.[a-z]{2,3}\b|::|\w\.\w+\.\w| (?:-[tkg]|-run|--grep|--filter|--test-name\S*)[ =]/,
]
const RUNNERS = { 'pnpm-lock.yaml': 'pnpm', 'yarn.lock': 'yarn', 'bun.lock': 'bun run', 'package.json': 'npm run' }
const TARGETS = { Makefile: 'make', justfile: 'just' }

function listScripts(root: string) {
  const [, runner] = Object.entries(RUNNERS).find(([file]) => existsSync(join(root, file))) ?? []
  return [
    ...Object.entries(TARGETS).flatMap(([file, program]) =>
      Array.from(
        readProjectFile(join(root, file)).matchAll(/^([a-z][\w-]*):(?!=).*(?:\n\s+@?(?<=\t@?|  @?)(.+))?/gm),
        ([, name = '', note = '']) => ({ name, what: `${program} ${name}`, note }),
      ),
    ),
    ...Object.entries(fields(readManifest(root)['scripts'])).map(([name, note]) => ({
      name,
      what: `${runner} ${name}`,
      note: String(note),
    })),
    ...['scripts', 'script'].flatMap((folder) =>
      listEntries(join(root, folder)).flatMap(({ name }) =>
        /^[\w-]+(?:\.sh)?$/.test(name) ? { name, what: `./${folder}/${name}`, note: '' } : [],
      ),
    ),
  ]
}

/** Returns the commands for a chore that have passed in a clone, or else its scripts. */
export function commandsFor(
  root: string,
  question: string,
  chore: Chore,
  passed: readonly PassedCommand[],
): Found | undefined {
  const fitting = checksIn(passed).filter(
    ({ run }) => chore.commands.test(run) && SELECTS.test(run) === ONE.test(question),
  )
  const runs = [...Map.groupBy(fitting, ({ run }) => run)].sort(([, a], [, b]) => b.length - a.length)
  const rows = runs.slice(0, LISTED_MAX).map(([what, { length }]) => ({ what, note: counted(length, 'time') }))
  if (rows.length > 0) return { kind: 'commands', title: 'Commands that have passed here', rows }
  const isAsked = (name: string): number =>
    Number(name.split(/\W/).some((part) => !chore.commands.test(part) && question.includes(part)))
  const scripts = listScripts(root)
    .filter(({ name }) => chore.commands.test(name) && /^[\w:.-]+$/.test(name) && !/^(?:pre|post)/.test(name))
    .sort((a, b) => isAsked(b.name) - isAsked(a.name) || a.name.length - b.name.length)
    .map(({ note, what }) => ({ what, note: screened(firstChars(note, COMMAND_CHARS_MAX)) }))
  return scripts.length > 0
    ? { kind: 'scripts', title: 'Scripts of this project', rows: scripts.slice(0, LISTED_MAX) }
    : undefined
}
