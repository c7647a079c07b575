import { type Filter, VALUE } from './filter.ts'
import { consistsOf, isUsualArgument } from './words.ts'

/* Reduces a shell line to its programs, subcommands, names of options, packages, and what the project has anyway. */

/** A redirection, a word with its quotes and placeholders, or an operator. */
const TOKEN = /\d?>&\d|(?:<[a-z-]+>|'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\s;&|()<>])+|\S/gs
const ENDS_COMMAND = /^[;&|(]$/
/** The start of a command after which another program follows. */
const RUNNER =
  /^(?:sudo|env|time|export|xargs|npx|bunx|pnpx|uvx|then|do|\w+ (?:exec|dlx)|(?:uv|poetry|pdm|pipenv) run|python\S* -m)$/
const SHELL = /^(?:ba|da|z)?sh$/
const INSTALLER =
  /^(?:npm|pnpm|yarn|bun|pip[\d.]*|pipx|uv|poetry|pdm|pipenv|conda|(?:micro)?mamba|apt(?:-get)?|dnf|yum|apk|brew|choco|winget|cargo|rustup|gem|bundle|go|composer|dotnet|nvm|fnm|asdf|mise)$/
const INSTALLS = /^(?:(?:re|un)?install|add|i|get|require|remove|update|upgrade|rebuild)$/
/** A package of a registry with its extras and version. An address or a path is none. */
const PACKAGE =
  /^((?:@[\w.-]+\/)?[A-Za-z][\w.+-]*)(?:\[[\w,-]+\])?(?:[@:=<>~^!]+(?:[\d.,*<>=^~x]+(?:-?[a-z]+[.\d]*)?|latest|next))?$/
/** Options of installers that take no value. After any other, a word is its value. */
const SWITCH = /^(?:-[DEPSUgqy]+|--(?:save\S*|dev|global|yes|user|upgrade|quiet|force|locked|no-\S+|\S+=.*))$/
/** Values that say nothing about anyone: symbols, a switch, a mode or a version. */
const NEUTRAL = /^(?:\W*|\d|true|false|[augo]?[+-][rwx]+|v?\d{1,2}(?:\.\d{1,3}){1,2}|<[a-z-]+>)$/
/** The name of an option or variable before its value. Short options may be joined, or have their value attached. */
const NAMED = /^(--[\w-]+(?:=|$)|-?[\w.-]+=|-[A-Za-z]{1,3}$|-[A-Za-z])(.*)$/s
/** A value that is the name of a variable or of an option. */
const NAME = /^(?:\$\{?\w+\}?|--[a-z-]+)$/
const SUBCOMMAND = /^[a-z]+(?:[:-][a-z]+)*$/
const SUBCOMMANDS_MAX = 2

/** One command of a line, as far as it was read. */
interface Command {
  /** Empty until the program was read. */
  program: string
  readonly words: string[]
}

const unquoted = (word: string): string => word.replaceAll(/^(["'])(.*)\1$/gs, '$2')

/** Returns the names of the packages that a line installs. They are dependencies from then on. */
export function packagesInstalledBy(line: string): readonly string[] {
  const names: string[] = []
  rewriteWords(line, (token, command) => {
    if (isPackage(unquoted(token), command)) names.push(PACKAGE.exec(unquoted(token))?.[1] ?? '')
    return token
  })
  return names
}

export function shapeOfCommand(line: string, filter: Filter): string {
  // The lines after the first may be the text of a file.
  const [first = '', ...more] = line.split('\n')
  const shape = rewriteWords(first, (token, command) => shapeOfWord(token, command, filter))
  return more.length === 0 ? shape : `${shape} ${filter.remove(more.join('\n'))}`
}

function rewriteWords(line: string, rewrite: (token: string, command: Command) => string): string {
  let command: Command = { program: '', words: [] }
  return line.replace(/\n.*/s, '').replaceAll(TOKEN, (token) => {
    if (ENDS_COMMAND.test(token) || RUNNER.test([command.program, ...command.words, token].join(' ').trim())) {
      command = { program: '', words: [] }
      return token
    }
    if (/^(?:\d?>&\d|[<>)])$/.test(token)) return token
    const word = rewrite(token, command)
    if (command.program !== '') command.words.push(token)
    else if (!NAMED.test(token)) command = { program: unquoted(token).replace(/.*\//, ''), words: [] }
    return word
  })
}

function shapeOfWord(token: string, command: Command, filter: Filter): string {
  const { program, words } = command
  if (isPackage(unquoted(token), command) || isSubcommand(token, command)) return token
  if (SHELL.test(program) && /^-\w*c$/.test(words.at(-1) ?? '') && unquoted(token) !== token)
    return token.charAt(0) + shapeOfCommand(unquoted(token), filter) + token.charAt(0)
  const [, name, value = ''] = NAMED.exec(token) ?? []
  if (name === undefined && program === '') return filter.path(token) ?? programIn(token, filter)
  if (name === undefined) return shapeOfValue(token, program, filter)
  // An option of one dash may be a word: `-classpath`, `-DskipTests`.
  const word = /^-(?:[DWX]([a-zA-Z-]+)|([a-z-]{4,}))$/.exec(token)?.slice(1).join('')
  if (word && consistsOf(word)) return token
  const shown = name.replace(/(?<=^--|^-D|^)\w[\w.-]*/, (one) => filter.name(one, 'text'))
  return shown + shapeOfValue(value, program, filter)
}

/** Returns the name of a program without its folder, which may be the user's. */
function programIn(word: string, filter: Filter): string {
  const name = /^(?:\.\/)?[\w.+@-]+$|^@[\w./@-]+$/.test(word) ? word : /\/([\w.+-]+)$/.exec(word)?.[1]
  const shown = name !== undefined && filter.allows(name.replace('./', ''), 'text') ? name : VALUE
  return shown === word ? word : filter.remove(word, shown)
}

function shapeOfValue(word: string, program: string, filter: Filter): string {
  const value = unquoted(word)
  if (NEUTRAL.test(value) || isUsualArgument(program, value)) return word
  if (NAME.test(value) && filter.allows(value.replaceAll(/^\W+|\}$/g, ''), 'text')) return word
  const unversioned = value.replace(/@(?:latest|v\d{1,2}(?:\.\d{1,3}){0,2})$/, '')
  const isTracked = filter.tracks(unversioned.replace(/^(?:\.\.?\/)+/, '').replace(/\/$/, ''))
  return isTracked ? word : filter.remove(value)
}

function isPackage(word: string, { program, words }: Command): boolean {
  const last = words.at(-1) ?? ''
  if (INSTALLER.test(program) && /^\d\d$/.test(word) && !last.startsWith('-')) return true
  const isInstalling = INSTALLER.test(program) && words.some((one) => INSTALLS.test(one))
  return isInstalling && PACKAGE.test(word) && (!last.startsWith('-') || SWITCH.test(last))
}

/** The subcommands of a project's own script are in its file, so only those of other programs need this rule. */
const isSubcommand = (word: string, { program, words }: Command): boolean =>
  /^[\w-]+$/.test(program) &&
  words.length < SUBCOMMANDS_MAX &&
  [...words, word].every((one) => SUBCOMMAND.test(one) && consistsOf(one))
