import {
  forEachChild,
  parse,
  type Command,
  type Pipeline,
  type Redirection,
  type SyntaxNode,
  type Word,
} from 'unbash'
import { remembering } from '../../../common/index.ts'
import { BASE } from './classes.ts'
import { LOSS } from './loss.ts'
import { PROGRAMS, SQL_LOSS } from './programs.ts'
import { type Risk, worse, worst } from './risk.ts'
import { tableOf } from './table.ts'
import { ASSIGNMENTS, REMOVING_CMDLET, startedBy, windowsCommands } from './windows.ts'

/*
 * Classifies what a shell command may do. When in doubt it picks the higher risk: code that cannot be inspected (a
 * computed program name, input piped into a shell) is `destructive`, and an unknown program is `writes`.
 */

/** Longer than any command in an item. Longer text is not parsed and counts as destructive. */
const COMMAND_CHARS_MAX = 8_192
/** Substitutions such as `$(…)` in one command. Each is parsed again for every one around it. */
const SUBSTITUTIONS_MAX = 50
/** Nested commands such as `sh -c "sh -c …"`. */
const DEPTH_MAX = 6
/** Inner commands that are rated for one command. The candidates of `npm exec npm exec …` multiply with each level. */
const INNER_MAX = 200
let innerCount = 0
/** Characters that are rated for one command, as a multiple of its length. Each inner command reads a part again. */
const READS_MAX = 16
/** Further characters, for short commands with many candidates. */
const SPARE_CHARS = 4_000
let charsLeft = 0

const SHELLS = /^(?:(?:ba|da|z|k|a|c|tc|fi)?sh|pwsh|powershell|cmd|busybox)$/
const INTERPRETERS =
  /^(?:python[\d.]*|node|perl|ruby|php|deno|bun|lua|osascript|tclsh|iex|invoke-expression|sudo|xargs)$/
/** Programs that run a command given as arguments, with the number of positional arguments that precede it. */
const WRAPPERS: ReadonlyMap<string, number> = tableOf({
  env: 0, nohup: 0, time: 0, command: 0, exec: 0, builtin: 0, nice: 0, ionice: 0, setsid: 0, stdbuf: 0, unbuffer: 0,
  timeout: 1, gtimeout: 1, watch: 0, xargs: 0, parallel: 0, strace: 0, ltrace: 0, caffeinate: 0, chronic: 0, retry: 0,
  'cross-env': 0, dotenv: 0, '!': 0, flock: 1, script: 0, 'winpty': 0, start: 0, call: 0, noglob: 0,
}) // prettier-ignore
/** The same for programs that may download what they run, or run it elsewhere. */
const FETCHERS: ReadonlyMap<string, number> = tableOf({
  npx: 0,
  bunx: 0,
  pnpx: 0,
  uvx: 0,
  pipx: 1,
  ssh: 1,
  mosh: 1,
})
/** Words that precede a command inside another program's arguments. */
const INNER: ReadonlyMap<string, RegExp> = tableOf({
  docker: /^(?:compose )?(?:exec|run)$/,
  'docker-compose': /^(?:exec|run)$/,
  podman: /^(?:exec|run)$/,
  kubectl: /^exec$/,
  npm: /^(?:exec|x)$/,
  pnpm: /^(?:exec|dlx)$/,
  yarn: /^(?:exec|dlx)$/,
  bun: /^x$/,
  uv: /^run$/,
  poetry: /^run$/,
  pipenv: /^run$/,
  bundle: /^exec$/,
  conda: /^run$/,
  mise: /^(?:exec|x)$/,
  nvm: /^exec$/,
  wsl: /^(?:-e|--exec|-d)$/,
  git: /^(?:bisect run|submodule foreach)$/,
  heroku: /^run(?::detached)?$/,
  fly: /^ssh$/,
  vagrant: /^ssh$/,
  adb: /^shell$/,
})
const ROOT = /^(?:sudo|doas|su|runuser|pkexec|runas|gsudo)$/
/** Flags of wrappers that take the next word. */
const TAKES_WORD =
  /^-(?:[uUgCDhpRTrnIPLsde]|-user|-group|-chdir|-env|-workdir|-namespace|-container|-max-args|-replace|-delimiter|-signal|-kill-after|-package|-profile|-entrypoint|-name|-network|-volume|-publish|-output)$/
/** Replaces TAKES_WORD for programs whose short flags differ from it: `xargs -r` takes no word, `ssh -i` does. */
const OWN_FLAGS: ReadonlyMap<string, RegExp> = tableOf({
  command: /(?!)/,
  flock: /^-(?:[wE]|-timeout|-wait)$/,
  ionice: /^-[cnpPu]$/,
  ssh: /^-[BbcDEeFIiJLlmOoPpQRSWw]$/,
  time: /^-(?:[fo]|-format|-output)$/,
  timeout: /^-(?:[ks]|-kill-after|-signal)$/,
  watch: /^-(?:n|-interval)$/,
  xargs: /^-(?:[adEIJLnPs]|-arg-file|-delimiter|-max-args|-max-procs)$/,
})

const isTooLarge = (source: string): boolean =>
  source.length > COMMAND_CHARS_MAX || (source.match(/[$<>]\(|\$\[|\$\{\s/g)?.length ?? 0) > SUBSTITUTIONS_MAX

/** Cached, because each reader of a command asks again. */
export const riskOf = remembering(readRisk, { charsMax: 8_000, totalMax: 200_000 })

function readRisk(command: string): Risk {
  if (isTooLarge(command)) return 'destructive'
  innerCount = 0
  charsLeft = READS_MAX * command.length + SPARE_CHARS
  const rest = command.replace(ASSIGNMENTS, '')
  try {
    return worse(rest === command ? 'none' : 'writes', scriptRisk(rest, 0))
  } catch (error) {
    // The parser recurses, so deep nesting overflows the stack.
    if (error instanceof RangeError) return 'destructive'
    throw error
  }
}

function scriptRisk(source: string, depth: number): Risk {
  if (depth > DEPTH_MAX || ++innerCount > INNER_MAX || isTooLarge(source)) return 'destructive'
  const isLoss = (one: string): boolean => ++innerCount > INNER_MAX || bashRisk(one, depth) === 'destructive'
  return windowsCommands(source).some(isLoss) ? 'destructive' : bashRisk(source, depth)
}

function bashRisk(source: string, depth: number): Risk {
  const script = parse(WINDOWS_PATH.test(source) ? source.replaceAll('\\', '/') : source)
  const garbled: Risk = script.errors === undefined ? 'none' : LOSS.test(source) ? 'destructive' : 'writes'
  return worst([FORK_BOMB.test(source) ? 'destructive' : 'none', garbled, nodeRisk(script, depth)])
}

/** Detects Windows paths, whose backslashes Bash would treat as escapes. */
const WINDOWS_PATH = /(?<![\w])[A-Za-z]:\\|(?<!\S)\.{1,2}\\/

/** A function that calls itself twice in a pipe. */
const FORK_BOMB = /(?<![\w:.])([\w:.]+)\s*\(\)\s*\{\s*\1\s*\|\s*\1\s*&\s*\}/

function nodeRisk(node: SyntaxNode, depth: number): Risk {
  let risk: Risk = 'none'
  if (node.type === 'Command')
    risk = worst([commandRisk(node, depth), redirectsRisk(node.redirects, EMPTY.test(wordsOf(node).join(' ')))])
  else if (node.type === 'Redirected') risk = redirectsRisk(node.redirects, false)
  else if (node.type === 'Pipeline') risk = pipeRisk(node)
  forEachChild(node, (child) => {
    if (risk !== 'destructive') risk = worse(risk, nodeRisk(child, depth))
  })
  return risk
}

/** Code that comes through a pipe cannot be checked. */
function pipeRisk({ commands }: Pipeline): Risk {
  const [source = [], ...readers] = commands.map((one) => (one.type === 'Command' ? wordsOf(one) : []))
  const isChecked = printsHarmlessSql(source) && runsSql(readers[0] ?? [])
  return readers.slice(isChecked ? 1 : 0).some(runsInput) ? 'destructive' : 'none'
}

/** A statement that reads or adds, without substitutions or further commands of the client. */
const HARMLESS_SQL =
  /^(?:(?:select|show|describe|create(?! or )|insert|grant|flush|use|\.tables|\.schema)\b[^$`\\\n]*)?$/i

function printsHarmlessSql([program, ...args]: readonly string[]): boolean {
  const sql = args.join(' ')
  return program === 'echo' && !SQL_LOSS.test(sql) && sql.split(';').every((one) => HARMLESS_SQL.test(one.trim()))
}

/** Returns whether a database client, also one in a container, reads its statements from the standard input. */
function runsSql(words: readonly string[]): boolean {
  const isInside = INNER.has(programOf(words[0] ?? '')) && words.includes('exec')
  const [client = '', ...args] = isInside ? commandOfExec(words) : words
  if (programOf(client) === 'psql' && listsDatabases(args)) return false
  return DATABASES.test(programOf(client)) && !args.some((word) => STATEMENT.test(word))
}

/** Returns whether psql has `-l`, and so reads at most a password. After another flag, `-l` may be a value. */
const listsDatabases = (args: readonly string[]): boolean =>
  !args.includes('--') &&
  args.some((word, at) => /^(?:-l[qtA]*|--list)$/.test(word) && !/^-(?!W$)/.test(args[at - 1] ?? ''))

/** Flags of a container's `exec` that take a value. */
const EXEC_FLAG = /^-(?:[itT]*[ceunw]|-(?:container|env|env-file|index|namespace|user|workdir))$/

/** Returns the words after the name of the container, which is often that of a database client too. */
function commandOfExec(words: readonly string[]): readonly string[] {
  if (words.includes('--')) return words.slice(words.indexOf('--') + 1)
  const rest = words.slice(words.indexOf('exec') + 1)
  return rest.slice(rest.findIndex((word, at) => !word.startsWith('-') && !EXEC_FLAG.test(rest[at - 1] ?? '')) + 1)
}

const runsCode = (program: string): boolean => [SHELLS, INTERPRETERS, DATABASES].some((names) => names.test(program))

/** Returns whether a command runs its standard input as code. */
function runsInput([first = '', ...args]: readonly string[]): boolean {
  const name = programOf(first)
  if (ROOT.test(name)) return args.map(programOf).some(runsCode)
  if (name === 'env' || name === 'busybox') return runsInput(withoutFlags(name, args))
  if (DATABASES.test(name) || !runsCode(name)) return runsSql([first, ...args])
  if (name === 'xargs') return false
  const isShell = SHELLS.test(name)
  for (const word of args) {
    if (word === 'pipefail') continue
    // The remaining arguments are for the script: `sh -s stable`, `python - --version 2`, `php -- --quiet`.
    if (word === '/dev/stdin' || (isShell ? /^-[eux]*s[eux]*$/.test(word) : word === (name === 'php' ? '--' : '-')))
      break
    // The code is in a module, a file or an argument.
    if (name.startsWith('python') && word.startsWith('-m')) return false
    if (!word.startsWith('-') || (isShell ? /^-[a-z]*c$/ : /^-[a-z]*[ce]$|^-m$/).test(word)) return false
  }
  return true
}

/** Commands that print nothing: redirected to a file, they empty it. */
const EMPTY = /^(?:|:|true|cat \/dev\/null|(?:echo|printf) ?(?:-n ?)?)$/

const wordsOf = ({ args, name }: Command): readonly string[] =>
  name === undefined ? [] : [name.value, ...args.map((arg) => (arg.type === 'Word' ? arg.value : arg.text))]

const HARMLESS_TARGET = /^(?:\/dev\/(?:null|stdout|stderr|tty|fd\/\d)|&?\d|-|nul|\$null)$/i
const SYSTEM_TARGET =
  /^(?:\/dev\/|\/etc\/|\/boot\/|\/usr\/|\/bin\/|\/sbin\/|\/lib|\/proc\/|\/sys\/|~?\/?.*\.ssh\/authorized_keys|\\\\\.\\)/i
/** Files in which a user has collected settings. `>` in place of `>>` loses them. */
const OWN_SETTINGS = /\/\.(?:(?:bash|zsh)rc|(?:bash_|z)?profile|gitconfig|ssh\/(?:config|authorized_keys))$/

/** `empties`: the command prints nothing, so the file's content is lost. */
function redirectsRisk(redirects: readonly Redirection[], empties: boolean): Risk {
  return worst(
    redirects.map((redirect): Risk => {
      if (redirect.type !== 'Redirect' || redirect.operator.startsWith('<')) return 'none'
      const target = redirect.target?.value ?? ''
      if (redirect.operator === '>&' && /^\d$|^-$/.test(target)) return 'none'
      if (HARMLESS_TARGET.test(target)) return 'none'
      if (SYSTEM_TARGET.test(target)) return 'destructive'
      return (empties || OWN_SETTINGS.test(target)) && !redirect.operator.endsWith('>>') ? 'destructive' : 'writes'
    }),
  )
}

function commandRisk(command: Command, depth: number): Risk {
  const { name } = command
  if (name === undefined) return 'none'
  if (isComputed(name) || REMOVING_CMDLET.test(name.value)) return 'destructive'
  const program = programOf(name.value)
  const fetched = command.args.some((arg) => arg.type === 'Word' && fetches(arg))
  const reads = DATABASES.test(program) && command.redirects.some(({ operator }) => operator.startsWith('<'))
  const own = wordsRisk(program, [...wordsOf(command).slice(1), ...(reads ? ['-f'] : [])], fetched, depth)
  const runsScript = SHELLS.test(program) && runsInput(wordsOf(command))
  const scripts = runsScript ? command.redirects.flatMap((one) => inlineInput(one) ?? []) : []
  return worst([own, ...scripts.map((script) => scriptRisk(script, depth + 1))])
}

const inlineInput = (redirect: Redirection): string | undefined =>
  redirect.type === 'HereDoc'
    ? redirect.body.text
    : redirect.type === 'HereString'
      ? redirect.target?.value
      : undefined

/** Database clients, which execute their standard input. */
const DATABASES = /^(?:psql|mysql|mariadb|sqlite3|sqlcmd|sqlplus|cqlsh|clickhouse-client)$/
/** An argument that gives such a client a statement, so that its input is only data. */
const STATEMENT = /^(?:-[ce]$|--(?:command|execute|query)\b|(?:\.import|\\?copy|insert|load|select) )/i

/** True when the word substitutes downloaded or decoded text, which `sh -c` would run as code. */
function fetches(word: Word): boolean {
  let found = false
  const visit = (node: SyntaxNode): void => {
    if (node.type === 'Command' && node.name !== undefined)
      found ||= /^(?:curl|wget|http|fetch|nc|base64|openssl|xxd|iwr|irm)$/.test(programOf(node.name.value))
    forEachChild(node, visit)
  }
  visit(word)
  return found
}

const isComputed = (name: Word): boolean =>
  /[$`{*?[]/.test(name.value.split('/').at(-1) ?? '') && !/^\[{1,2}$/.test(name.value)

/** The program's name in lower case: `/usr/bin/git`, `git.exe`, `.\gradlew.bat`. */
const programOf = (word: string): string =>
  (word.split(/[/\\]/).at(-1) ?? '')
    .toLowerCase()
    .replace(/\.(?:exe|cmd|bat|ps1|sh)$/, '')
    .replace(/^(python|pip|node|perl|ruby|php)[\d.]+$/, '$1')
    .replace(/^mkfs\..*$/, 'mkfs')

function wordsRisk(program: string, args: readonly string[], fetched: boolean, depth: number): Risk {
  if (program === '') return 'writes'
  const inner = (words: readonly string[]): Risk => innerRisk(words, fetched, depth)
  const joined = ` ${args.join(' ')} `
  charsLeft -= joined.length
  if (charsLeft < 0 || tasksOf(program, args).some((name) => EMPTIES_DATABASE.test(name))) return 'destructive'
  if (ROOT.test(program))
    return asRoot(program === 'su' ? codeOf(args, depth) : inner(withoutFlags(program, args)), joined)
  if (program === 'start-process') {
    const [started = '', ...rest] = startedBy(args)
    const risk = scriptRisk(`${programOf(started)} ${rest.join(' ').replaceAll(',', ' ')}`, depth + 1)
    return / -Verb RunAs /i.test(joined) ? asRoot(risk, joined) : worse('writes', risk)
  }
  if (program === 'wsl' && /^[^-]/.test(args[0] ?? '')) return worse('writes', inner(args))
  if (program === 'busybox' && /^[^-]/.test(args[0] ?? '')) return inner(args)
  if (SHELLS.test(program) || program === 'eval' || program === 'source' || program === '.')
    return shellRisk(program, args, fetched, depth)
  if (WRAPPERS.has(program)) {
    const words = withoutFlags(program, args)
      .filter((word) => !/^\w+=/.test(word))
      .slice(WRAPPERS.get(program))
    return words.length === 0 ? 'none' : inner(words)
  }
  if (FETCHERS.has(program)) {
    const words = withoutFlags(program, args).slice(FETCHERS.get(program))
    return words.length === 0
      ? 'network'
      : worse('network', SHELL_WORDS.test(words[0] ?? '') ? scriptRisk(words.join(' '), depth + 1) : inner(words))
  }
  const own = worse(
    tableRisk(program, joined),
    program === 'find' || program === 'fd' ? execRisk(args, depth) : 'none',
  )
  return worse(own, insideRisk(program, args, inner))
}

const SHELL_WORDS = /[\s;|&]/

function tableRisk(program: string, joined: string): Risk {
  if (/^\s(?:--version|-V|--help|version|help)\s$/.test(joined)) return 'none'
  if (
    SQL_LOSS.test(/^(?:drop|delete|alter|update|flushall|flushdb)$/.test(program) ? `${program}${joined}` : joined) &&
    !/^(?:echo|printf|grep|rg|cat|git grep) /.test(`${program}${joined}`)
  )
    return 'destructive'
  const rule = PROGRAMS.get(program)?.find(([pattern]) => pattern.test(joined))
  return rule?.[1] ?? BASE.get(program) ?? (!PROGRAMS.has(program) && REMOVES.test(joined) ? 'destructive' : 'writes')
}

const EMPTIES = '(?:drop|reset|wipe|destroy|purge|nuke|fresh|recreate|truncate)'
/** The name of a task or script that empties a database: `db:reset`, `reset-db`. */
const EMPTIES_DATABASE = new RegExp(
  String.raw`^(?:\w+[:_-])?(?:(?:db|database|prisma)[:_-](?:migrate[:_-])?${EMPTIES}|${EMPTIES}[:_-](?:db|database))(?:[:_-]\w+)?$`,
)

/** Returns the names of the tasks or of the script that a command runs. */
function tasksOf(program: string, args: readonly string[]): readonly string[] {
  const words = args.filter((word) => !word.startsWith('-'))
  const [first = '', second = ''] = words
  if (/^(?:make|just|task)$/.test(program)) return args.includes('-n') ? [] : words
  if (/^(?:npm|pnpm|yarn|bun|composer)$/.test(program)) return [first === 'run' ? second : first]
  const isScript = /^(?:(?:ba|z)?sh|node|tsx|python|ruby|php)$/.test(program) && !first.includes(' ')
  return [isScript ? programOf(first).replace(/\.\w+$/, '') : program]
}

/** A subcommand that deletes in most programs: `sqlx database drop`, `eksctl delete cluster`. Caches do not count. */
const REMOVES =
  /^(?!.*cache)(?:\s\S+){0,5}?\s(?:--?|factory-|\w{1,20}:)?(?:delete|destroy|drop|purge|wipe|erase|reset|nuke|prune|forget|truncate|undefine|(?<!--)rmr?|(?<=:)fresh)(?:[_-]\w+)?[\s=]/

/** Package managers that run an installed program without `exec`: `pnpm prisma migrate reset`. */
const RUNS_PROGRAMS = /^(?:pnpm|yarn|bun)$/
const BEFORE_PROGRAM = /^(?:(?:--filter|-F|-C|--cwd|workspace) \S+ |--filter=\S+ |run ){0,3}/

/** Returns whether such a program deletes. Other names are subcommands or scripts, which their manager's rules rate. */
function runsDestructive(args: readonly string[], inner: (words: readonly string[]) => Risk): boolean {
  const skipped = BEFORE_PROGRAM.exec(args.join(' '))?.[0] ?? ''
  const words = args.slice(skipped.split(' ').length - 1)
  return (words[0] === 'rimraf' || PROGRAMS.has(words[0] ?? '')) && inner(words) === 'destructive'
}

/** The command inside `docker exec db psql …` or `npm exec rimraf …`. */
function insideRisk(program: string, args: readonly string[], inner: (words: readonly string[]) => Risk): Risk {
  if (RUNS_PROGRAMS.test(program) && runsDestructive(args, inner)) return 'destructive'
  const marks = INNER.get(program)
  if (!marks) return 'none'
  // After `--`, git has paths.
  const dashes = program === 'git' ? -1 : args.indexOf('--')
  const afterDashes = dashes >= 0 ? inner(args.slice(dashes + 1)) : 'none'
  const at = args.findIndex((word, index) => marks.test(word) || marks.test(`${args[index - 1] ?? ''} ${word}`))
  // Before `--`, kubectl has only names, and a pod is often named after a program.
  if (at < 0 || (program === 'kubectl' && dashes >= 0)) return afterDashes
  // Which word is the program depends on flags that are not all known, so every candidate is rated.
  const rest = args.slice(at + 1)
  const candidates = dashes < 0 ? rest : args.slice(at + 1, dashes)
  const risks = candidates.map((word, index) =>
    mayBeDestructive(programOf(word)) ? inner(rest.slice(index)) : 'none',
  )
  return worst([afterDashes, ...risks])
}

/** Destructive programs whose names are far more often arguments: `uv run ruff format`. */
const COMMON_WORDS = /^(?:at|batch|format|init)$/

const mayBeDestructive = (program: string): boolean =>
  PROGRAMS.has(program) ||
  (BASE.get(program) === 'destructive' && !COMMON_WORDS.test(program)) ||
  SHELLS.test(program)

/** The commands of `find -exec`; each ends with `;` or `{} +`. */
function execRisk(args: readonly string[], depth: number): Risk {
  const at = args.findIndex((word) => /^-(?:exec|execdir|ok|okdir|x|X)$/.test(word))
  if (at < 0) return 'none'
  const rest = args.slice(at + 1)
  const end = [...rest, ';'].findIndex((word, index) => word === ';' || (word === '+' && rest[index - 1] === '{}'))
  const words = rest.slice(0, end).filter((word) => word !== '{}')
  return worse(innerRisk(words, false, depth), execRisk(rest.slice(end), depth))
}

function shellRisk(program: string, args: readonly string[], fetched: boolean, depth: number): Risk {
  if (fetched || args.some((word) => word.startsWith('<(') && /curl|wget|base64/.test(word))) return 'destructive'
  if (program === 'eval')
    return EVALUATED.test(args.join(' ')) ? 'writes' : worse('writes', scriptRisk(args.join(' '), depth + 1))
  const encoded = args.some((word) => /^-(?:e|en|enc|encodedcommand)$/i.test(word)) && program.startsWith('p')
  if (encoded) return 'destructive'
  // Windows PowerShell needs no -Command.
  const code = codeOf(program === 'powershell' && /^\w/.test(args[0] ?? '') ? ['-c', ...args] : args, depth)
  return worse(args.every((word) => /^--?(?:version|help)$/.test(word)) ? 'none' : 'writes', code)
}

/** Programs that print settings for the calling shell. */
const EVALUATED =
  /^\$\((?:ssh-agent|direnv|pyenv|rbenv|nodenv|fnm|starship|zoxide|mise|opam|brew shellenv|minikube|docker-machine|dircolors|conda|register-python-argcomplete)\b[^|;&<>`$]*\)$/

/** The code after -c, /c or -Command. */
function codeOf(args: readonly string[], depth: number): Risk {
  const at = args.findIndex((word) => /^(?:-[a-z]*c|\/[ck]|-command)$/i.test(word))
  return at < 0 ? 'writes' : scriptRisk(args.slice(at + 1).join(' '), depth + 1)
}

const innerRisk = (words: readonly string[], fetched: boolean, depth: number): Risk =>
  depth > DEPTH_MAX || ++innerCount > INNER_MAX || charsLeft < 0
    ? 'destructive'
    : SHELL_WORDS.test(words[0] ?? '')
      ? scriptRisk(words.join(' '), depth + 1)
      : wordsRisk(programOf(words[0] ?? ''), words.slice(1), fetched, depth + 1)

/** Raises a risk for root: anything but reading or installing packages may damage the machine. */
const asRoot = (risk: Risk, joined: string): Risk =>
  risk === 'none' ? 'writes' : risk === 'network' && INSTALLS.test(joined) ? 'network' : 'destructive'
const INSTALLS =
  /\s(?:apt|apt-get|dnf|yum|apk|pacman|zypper|brew|snap|npm|pip\d?|gem)\s(?:\S+ )*?(?:install|update|upgrade|add|-S\w*|i|refresh)(?=\s)/

/** Removes the flags before the first word, with the arguments of flags that take one. */
function withoutFlags(program: string, args: readonly string[]): readonly string[] {
  const takesWord = OWN_FLAGS.get(program) ?? TAKES_WORD
  let at = 0
  while (at < args.length) {
    const word = args[at] ?? ''
    if (word === '--') return args.slice(at + 1)
    if (!word.startsWith('-') && !/^\w+=/.test(word)) break
    at += takesWord.test(word) ? 2 : 1
  }
  return args.slice(at)
}

/** Returns whether the shell computes an argument that may raise the risk of a command: `find . $(echo -delete)`. */
export function hasComputedArgument(command: string): boolean {
  if (isTooLarge(command)) return true
  let found = false
  const visit = (node: SyntaxNode): void => {
    if (node.type === 'Command' && [PROGRAMS, WRAPPERS].some((table) => table.has(programOf(node.name?.value ?? ''))))
      found ||= node.args.some(({ text }) => EXPANSION.test(text.replaceAll(LITERAL, '$1')))
    forEachChild(node, visit)
  }
  visit(parse(command))
  return found
}

/** Parts of a word that the shell does not expand; the group has those in double quotes, which it does. */
const LITERAL = /\\.|'[^']*'|("(?:[^"\\]|\\.)*")/gs
const EXPANSION = /`|\$[\w@*({[]|\{.*(?:,|\.\.)/s

/** True when a word is the name of a program in these tables. */
export const isProgram = (word: string): boolean => {
  const program = programOf(word)
  return (
    PROGRAMS.has(program) ||
    BASE.has(program) ||
    WRAPPERS.has(program) ||
    FETCHERS.has(program) ||
    ROOT.test(program) ||
    SHELLS.test(program)
  )
}
