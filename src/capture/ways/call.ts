import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { basename } from 'node:path/posix'
import { type Command as Simple, parse, type SyntaxNode } from 'unbash'
import { anyOf } from '../../common/index.ts'
import { listAncestors, relativePath } from '../../common/files/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'
import { findRoot, readProjectFile } from '../../repository/index.ts'
import { isTrivial } from '../shell-line.ts'
import { type Command, inAnyClone } from '../steps.ts'

/* Reads a shell line as one call of a tool: where and how it is started, and what it works on. */

export interface ProgramCall {
  /** Relative to the project's root. Undefined for a form that does not depend on it. */
  readonly folder: string | undefined
  readonly variables: ReadonlyMap<string, string>
  /** The words that start the tool: `pnpm exec`, `python3 -m`. */
  readonly launcher: readonly string[]
  /** A program, a module, a script file, or a script of the project. */
  readonly tool: string
  readonly args: readonly string[]
}

const MANIFEST_BYTES_MAX = 1024 * 1024
const OPTIONS = String.raw`(?: -\S+)*`
/** Chooses one package of a workspace. */
const PACKAGE = /(?<= )(?:--(?:filter|dir|prefix|cwd|workspace)|-[CF]|workspace)[ =](\S+)/
const LAUNCHER = anyOf([
  // pnpm --filter api exec
  new RegExp(String.raw`^(?:npm|pnpm|yarn|bun|make|just)(?: ${PACKAGE.source}| -\S+)*(?: (?:exec|run|dlx))?(?= )`),
  // npx -y; uv run
  new RegExp(
    String.raw`^(?:npx|bunx|uvx|xvfb-run|(?:uv|poetry|pipenv|pdm|hatch|pixi) run|bundle exec)${OPTIONS}(?= )`,
  ),
  // docker compose exec -T api; conda run -n tools
  new RegExp(
    String.raw`^(?:(?:docker|podman)(?:[ -]compose)?|conda|nvm|mise) (?:exec|run)${OPTIONS} \S+(?: --)?(?= )`,
  ),
  // .venv/bin/python -m
  /^(?:\S*\/)?(?:python[\d.]*|node|tsx|ts-node|ruby|php|perl|(?:ba|z)?sh)(?: --\S+)*(?: -m)?(?= )/,
  /^uv(?= pip )/,
])
/** Commands that prepare the shell for the next one. */
const PRELUDE = /^(?:source|\.|nvm|fnm|conda)$/
const ASSIGNMENT = /^(\w+)=(.*)$/s

/** Options that only change what is printed. */
const PRESENTS =
  /^-(?:[qsvx]+\d?$|-$|-(?:no-)?(?:verbos|quiet|silent|report|format|colou?r|debug|trace|tb|log|progress|pretty|coverage))/

/** Returns the commands of a line, without the filters of their output; undefined for loops and the like. */
export function commandsIn(node: SyntaxNode): readonly (Simple | undefined)[] {
  if (node.type === 'Command') return [node]
  if (node.type === 'Statement') return commandsIn(node.command)
  if (node.type === 'Pipeline') return node.commands.slice(0, 1).flatMap(commandsIn)
  return node.type === 'Script' || node.type === 'AndOr' ? node.commands.flatMap(commandsIn) : [undefined]
}

/** Returns undefined unless the line runs exactly one tool, because its result would not say which one failed. */
export function callOf(line: string, from?: string): ProgramCall | undefined {
  const variables = new Map<string, string>()
  const prelude: string[] = []
  const calls: (readonly string[])[] = []
  let folder = from
  for (const command of commandsIn(parse(line))) {
    if (!command) return undefined
    const words = [...command.prefix, command.name, ...command.args].flatMap((one) =>
      one?.type === 'Word' || one?.type === 'Assignment' ? [one.text] : [],
    )
    const start = words.findIndex(
      (word) => !ASSIGNMENT.test(word) && !/^(?:export|env|time|timeout|\d+s?)$/.test(word),
    )
    const [program, ...args] = start === -1 ? [] : words.slice(start)
    if (calls.length === 0)
      for (const [, name, value = ''] of words.slice(0, start === -1 ? undefined : start).map(assignmentIn))
        if (name) variables.set(name, value)
    if (program === undefined) continue
    if (program === 'cd' && calls.length === 0) folder = args[0]
    else if (PRELUDE.test(program) && !/^(?:exec|run|install)$/.test(args[0] ?? ''))
      prelude.push(program, ...args, '&&')
    else if (!isTrivial(program)) calls.push([program, ...args.filter((word) => !PRESENTS.test(word))])
  }
  const [words] = calls
  if (!words || calls.length > 1) return undefined
  const length = launcherLength(words)
  const [tool = '', ...args] = words.slice(length)
  return { folder, variables, launcher: [...prelude, ...words.slice(0, length)], tool, args }
}

/** Returns the call of a command, without secrets and with paths that hold in any clone. */
export function callIn(ran: Command): ProgramCall | undefined {
  const root = findRoot(ran.cwd)
  return callOf(withoutKeys(inAnyClone(ran, root)), relativePath(root, ran.cwd))
}

const assignmentIn = (word: string): readonly string[] => ASSIGNMENT.exec(word) ?? []

function launcherLength(words: readonly string[]): number {
  const length = LAUNCHER.exec(words.join(' '))?.[0].split(' ').length ?? 0
  return length === 0 || length >= words.length ? 0 : length + launcherLength(words.slice(length))
}

export const isOption = (word: string): boolean => word.startsWith('-')
export const nameOfOption = (word: string): string => word.replace(/[= ].*/s, '')

/** Returns the package or folder in which a call works; empty for the whole project. */
export const placeOf = ({ folder = '', launcher }: ProgramCall): string =>
  basename(PACKAGE.exec(launcher.join(' '))?.[1]?.replaceAll(/["']/g, '') ?? folder)

/** Returns the name that all installations of a program share: `python` for `/usr/bin/python3.12`. */
export const familyOf = (program: string): string =>
  program.replace(/^(?:[/~]\S*\/|\.\/)/, '').replace(/(?<=[a-z])-?\d[\d.]*$/, '')

/** Launchers that download a tool if it is not installed. */
const FETCHES = /^(?:npx|bunx|uvx|dlx)$/

/** Returns whether a call may have downloaded its tool, because the project neither has nor names it. */
export function fetchesTool({ launcher, tool }: ProgramCall, cwd: string): boolean {
  if (!launcher.some((word) => FETCHES.test(word))) return false
  const name = new RegExp(String.raw`(?<![\w-])${RegExp.escape(tool.replace(/(?<=.)@.*/, ''))}(?![\w-])`)
  const isNamedIn = (folder: string): boolean =>
    existsSync(join(folder, 'node_modules/.bin', tool)) ||
    ['package.json', 'pyproject.toml'].some((file) =>
      name.test(readProjectFile(join(folder, file), MANIFEST_BYTES_MAX)),
    )
  return !listAncestors(cwd, '.git').some(isNamedIn)
}
