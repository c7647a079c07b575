import { stripVTControlCharacters } from 'node:util'
import { firstChars, lastChars } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import { redactOutput } from '../../privacy/safety/index.ts'
import { findRoot } from '../../repository/index.ts'
import { locatePaths, packageOfPath, withoutMajor } from '../../repository/packages/index.ts'

/* Reads what a failure says about its cause, so that changes can be linked to it. */

export interface Clues {
  /** Type and message of the error, without secrets. */
  readonly message: string
  /** The packages in which it arose, the innermost first. Those that only called the project's code are `tools`. */
  readonly stack: readonly string[]
  /** The words of the command and of the scripts that it ran, and the calling packages. */
  readonly tools: readonly string[]
  /** The project's files that the output names, from its root. */
  readonly files: readonly string[]
  /** The member of a workspace in which it arose, from the root. */
  readonly member?: string | undefined
}

export interface Failed {
  readonly command: string
  readonly cwd: string
  readonly problem: { readonly type: string | null; readonly message: string }
  readonly output: string
}

/** Part of an output that is read: from its error on, or else its end. Characters. */
const READ_CHARS = 16 * 1024
/** A stack may stand before its message. Characters. */
const BEFORE_CHARS = 8 * 1024
const MESSAGE_CHARS = 600
const NAMES_MAX = 20
const FILES_MAX = 5

/** A script as npm, pnpm and Yarn print it. */
const SCRIPT = /^[>$] (?!\S+@\d)(.+)$/gm
/** Python prints the innermost frame last. */
const INNERMOST_LAST = /^Traceback \(most recent call last\)|^E {2,}\w/m

export async function readClues({ command, cwd, output, problem: { message, type } }: Failed): Promise<Clues> {
  const at = output.indexOf(message.split('\n', 1)[0] ?? '')
  const part =
    at === -1 ? lastChars(output, READ_CHARS) : firstChars(output.slice(Math.max(0, at - BEFORE_CHARS)), READ_CHARS)
  const text = stripVTControlCharacters(part)
  const { frames: located, member } = await locatePaths(cwd, text)
  const frames = INNERMOST_LAST.test(text) ? located.toReversed() : located
  const own = frames.findIndex(({ file }) => file !== undefined)
  const namesIn = (some: typeof frames): readonly string[] => some.flatMap(({ name }) => name ?? [])
  const scripts = [
    command,
    ...firstChars(output, READ_CHARS)
      .matchAll(SCRIPT)
      .map(([, line = '']) => line),
  ]
  const words = redactOutput(scripts.join(' ')).text.match(/(?<![\w@=/.-])[a-z@][\w@/-]*/g) ?? []
  return {
    message: firstChars(redactOutput(`${type ?? ''} ${message}`).text.trim(), MESSAGE_CHARS),
    stack: first(namesIn(own === -1 ? frames : frames.slice(0, own)), NAMES_MAX),
    tools: first([...words, ...namesIn(own === -1 ? [] : frames.slice(own))], 2 * NAMES_MAX),
    files: first(
      frames.flatMap(({ file }) => file ?? []),
      FILES_MAX,
    ),
    member: member && relativePath(findRoot(cwd), member),
  }
}

const first = (all: readonly string[], max: number): readonly string[] => [...new Set(all)].slice(0, max)

/** Errors about the world around a program: a service, a port, a file, a permission or a variable. */
const OUTSIDE =
  /\bE(?:CONN\w+|ADDRINUSE|NOTFOUND|AI_AGAIN|TIMEDOUT|ACCES|PERM|NOSPC|NOENT)\b|connection (?:refused|reset)|(?:could not|failed to|unable to) connect|fetch failed|already in use|timed out|permission denied|no such file|no space left/i
const ABOUT_VARIABLE = /\b[A-Z][A-Z\d]+(?:_[A-Z\d]+)+\b/
const IS_UNSET = /missing|not set|unset|required|must be set|KeyError|environment/i

/** Returns whether no version of a package is a likely cause. A missing file of a package may be one. */
export const isOutside = ({ message }: Clues): boolean =>
  (OUTSIDE.test(message) && !message.split(/[\s'"]/).some(packageOfPath)) ||
  (ABOUT_VARIABLE.test(message) && IS_UNSET.test(message))

/** Returns whether a test has found a wrong result, which any edit may cause. */
export const isAssertion = ({ message }: Clues): boolean => /\bassert|^expect/i.test(message)

/** Python imports `Flask-Login` as `flask_login`, a Maven package is known by its second half, and a Go module without its version. */
export const plainName = (name: string): string =>
  withoutMajor(name.split(':').at(-1) ?? name)
    .toLowerCase()
    .replaceAll('_', '-')

/** Returns whether a text names a package or a file: as a word, or else in quotes or a path. */
export function names(message: string, name: string, isWord = true): boolean {
  const quoted = RegExp.escape(plainName(name))
  // Many indirect packages are named like ordinary words, such as `type` and `send`.
  const pattern = isWord ? String.raw`(?<![\w-])${quoted}(?!\w|-\D)` : String.raw`['"\x60/]${quoted}['"\x60/]`
  return new RegExp(pattern).test(message.toLowerCase().replaceAll('_', '-'))
}
