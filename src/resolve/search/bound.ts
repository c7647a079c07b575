import { matchesIn } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { MIGRATION } from '../mask-rules.ts'
import { ENV_VARIABLE, NAMING } from '../match/names.ts'
import { highestVersion, namesVersion, raisedLimit, serviceAt, unreachedPort } from '../match/numbers.ts'
import { isLocalLookup } from '../match/peer.ts'
import { hasWord } from '../match/words.ts'
import type { Param } from '../occurrence.ts'
import { basename, isSettings, languageOf } from '../parse/place.ts'
import type { Detail } from '../understand.ts'
import type { Shown } from './meta.ts'
import { destructiveIn, riskOf } from '../../safety/index.ts'
import { hasWhole, instructionsOf } from '../mentions.ts'

/** Shorter values occur in any sentence. */
const VALUE_CHARS_MIN = 3
/** Messages about something missing: the fix depends on its name. */
const MISSING =
  /not found|cannot find|can't find|could not find|no module|no such|missing|unresolved|not installed|unknown command/i
/** An install command of a package manager. */
export const INSTALL = String.raw`\b(?:npm|pnpm|yarn|bun|pip3?|pipx|uv|poetry|conda|apt|apt-get|dnf|yum|apk|brew|pacman|port|snap|nix-env|choco|winget|cargo|gem|go|composer)\s+(?:pip\s+)?(?:install|add|i|get|require|-S)\s+(?:-\S+\s+)*`
/** An install command with a package name. */
const INSTALLS = new RegExp(
  String.raw`${INSTALL}(?!\S*<|(?:again|and|or|to|in|on|with|from|the|then|for|first|once)\b)[\w@]`,
  'i',
)

/** The name of a file, without folder, extension and a library's version. */
const STEM = /(?:^|[/\\])(?!package\.|index\.|main\.)([\w-]{4,80})(?:\.\w{1,8}(?:\.\d{1,6}){0,4})?$/
const PACKAGE_FOLDER = /(?<=node_modules[/\\])(?:@[\w.-]{1,80}[/\\])?\w[\w.-]{2,80}/g
/** A name in code: `aws_db_instance`, and `Order.items` of `com.shop.Order.items`. */
const IDENTIFIER = /\b(?!node_modules)[a-z]{2,20}(?:_[a-z\d]{2,20}){1,6}\b/g
const MEMBER = /(?<=\.)[A-Z]\w{1,80}\.\w{1,80}$/
/** A file that an error is about, unlike its location: `src/cart.ts:12`. */
const FILE_IN_FOLDER = /(?<![\w./-])[\w./-]{1,200}\/[\w-]{1,80}\.\w{1,8}\b(?![:(]\d|", line)/g
/** The last part of a URL's path, such as a package in a registry. */
const RESOURCE = /^\w+:\/\/[^/]+.*(?:\/|%2f)([a-z][\w-]{3,80})$/i
const MIGRATIONS = new RegExp(String.raw`\b${MIGRATION}`, 'g')
const GIT_HOST = /(?<=\bgit@)[a-z]\w{2,40}/g
/** Messages that say that something is missing, but leave its name to the lines around them. */
const UNNAMED = /\b(?:cannot|can't|could not) (?:find|open)\b|not found/i
const QUOTED_NAME = /(?<=['"])[\w@][\w@./-]{2,80}(?=['"])/g
/** Maximum number of such names: an item's meta in the index is limited. */
const PARTS_MAX = 8

/** The status or the first words of the reason in a JSON object, which a template masks as a whole. */
const JSON_REASON = /[{,] ?"(?:why|reason|cause|code|status)": ?"?([a-z][a-z_ -]{1,80}[a-z]|\d{3,6})\b/g
const REASONS_MAX = 2

/** Packages in conflict, which npm, pnpm, pip, rpm and apt name below a message that is the same for all. */
const CONFLICT =
  /\bpeer(?:Optional| dependency:)? (@?[\w./-]{1,214})@(?:"[^"\n]{0,200}" from (?!the root)(@?[\w./-]{1,214})@)?|^\s{1,8}([\w.+-]{1,214})\S{0,80}(?: [<>=]{1,2} \S{1,40})? is needed by |\bDepends: ([\w.+-]{1,214})|^ {2,8}[\w.-]{1,214} \d\S{0,40} depends on ([\w.-]{1,214})/gm
const CONFLICTS_MAX = 2
/** A solution for any conflict. */
const ANY_CONFLICT = /peer-dep|install-peers|--force|--nodeps|overrides|resolutions|fix-broken|--skip-broken/
/** A solution for the IPv6 address of localhost. */
const USES_IPV4 = /127\.0\.0\.1|ipv[46]/
/** A solution for the network, which holds for any client. */
const FOR_ANY_CLIENT = /\b(?:vpn|dns|resolv\.conf|(?:https?|all|no)_proxy)\b/
/** A command that starts one service by its name, unlike `docker compose up -d` for all. */
const STARTS_SERVICE =
  /\b(?:compose up|(?:compose|docker|podman|systemctl|services) (?:re)?start)(?: -[\w-]{1,20}){0,4} (?!(?:again|and|or|to|in|on|with|from|the|then|for|first|once|before)\b)[a-z]/

type Bounds = Pick<Shown, 'bound' | 'limit' | 'peer' | 'version'>

/** Returns the values of an error that its solution is specific to. */
export function boundTo(detail: Detail, solution: Item['solution']): Bounds {
  const { message = '', params = [] } = detail.primary ?? {}
  const fixText = instructionsOf(solution).toLowerCase()
  const files = [...valuesOf(params, 'path'), ...(detail.context.match(LISTED_FILE) ?? [])]
  const reasons = matchesIn(message.toLowerCase(), JSON_REASON).map(([, reason = '']) => reason)
  const isIpv6 = params.some(({ value }) => /^\[?::1\b/.test(value)) && USES_IPV4.test(fixText)
  const bound = new Set([
    ...namedValues(detail, fixText),
    ...namedParts(detail, fixText),
    ...editedSources(detail, fixText),
    ...reasons.slice(0, REASONS_MAX),
    ...targetsOf(detail, solution),
    ...(DELETES.test(fixText) ? signsOfGenerated(files) : []),
    ...conflictingPackages(detail, fixText),
    ...(isIpv6 ? ['::1'] : []),
    ...(STARTS_SERVICE.test(fixText) ? addressOfService(detail) : []),
  ])
  return {
    bound: [...bound],
    version: namesVersion(fixText) ? highestVersion(detail) : undefined,
    limit: raisedLimit(detail, fixText),
    peer: FOR_ANY_CLIENT.test(fixText) ? undefined : detail.peer,
  }
}

const valuesOf = (params: readonly Param[], kind: Param['kind']): readonly string[] =>
  params.flatMap((param) => (param.kind === kind ? param.value : []))

/** Returns the parameters that a fix names, and all names if it installs something missing. */
function namedValues({ excerpt, primary }: Detail, fixText: string): readonly string[] {
  const { message = '', params = [] } = primary ?? {}
  const installs = MISSING.test(message) && INSTALLS.test(fixText)
  const isTaken = /already (?:in use|allocated)/i.test(message)
  const isNamed = ({ kind, value }: Param): boolean =>
    kind === 'port'
      ? hasWord(fixText, value) || (isTaken && namesService(fixText, value))
      : value.length >= VALUE_CHARS_MIN &&
        (fixText.includes(value.toLowerCase()) || namesPhrase(fixText, value.toLowerCase()))
  const named = params.filter((param) => (installs && NAMING.has(param.kind)) || isNamed(param))
  const text = `${message}\n${excerpt}`.toLowerCase()
  // A value is looked for as a word, and the `1.24` of `go1.24` is none.
  return named.map(({ value }) => value.toLowerCase()).filter((value) => hasWord(text, value))
}

const VARIABLE = new RegExp(String.raw`\b${ENV_VARIABLE}\b`, 'g')

/** Returns the parts of parameters, and the names around the error, that a fix has too. */
function namedParts({ context, primary }: Detail, fixText: string): readonly string[] {
  const { message = '', params = [] } = primary ?? {}
  const names = [
    ...valuesOf(params, 'path').flatMap((path) => STEM.exec(path)?.[1] ?? []),
    ...[PACKAGE_FOLDER, GIT_HOST, IDENTIFIER, MIGRATIONS].flatMap((pattern) => context.match(pattern) ?? []),
    ...(MISSING.test(message) ? (message.match(VARIABLE) ?? []) : []),
    ...(INSTALLS.test(fixText) ? valuesOf(params, 'url').flatMap((url) => RESOURCE.exec(url)?.[1] ?? []) : []),
    // Docker prints the name of a container as `/web`.
    ...valuesOf(params, 'path').flatMap((path) => /^\/([\w.-]+)$/.exec(path)?.[1] ?? []),
    ...(context.match(FILE_IN_FOLDER) ?? []).filter((path) => fixText.includes(path.toLowerCase())).map(basename),
    ...valuesOf(params, 'name').flatMap((name) => MEMBER.exec(name) ?? []),
    ...(params.length === 0 && UNNAMED.test(message) ? (context.match(QUOTED_NAME) ?? []) : []),
  ].map((name) => name.toLowerCase())
  return [...new Set(names)].filter((name) => hasWord(fixText, name)).slice(0, PARTS_MAX)
}

/** A file before its line number: `cart.ts:12`, `cart.ts(12,3)`, `cart.py", line 12`. */
const LOCATED_FILE = /(?<![\w.-])\w[\w.-]{0,80}\.\w{1,6}(?=:\[?\d|:line \d|\(\d|", line \d| (?:on )?line \d)/g

/** A file as the place of a change: "in src/cart.ts", "cart.ts:12", unlike "run cart.py again". */
const EDITED_FILE =
  /\b(?:in|into|inside|of|to|at|from|edit(?:ed)?|changed?|fix(?:ed)?|updated?) (?:the (?:file )?)?[`'"]?(?:[\w.@[\]()-]{0,80}[/\\]){0,12}([\w.-]{1,80}\.\w{1,6})\b|(?<![\w.-])([\w.-]{1,80}\.\w{1,6})`?(?::|,? line )/g

/**
 * Returns the source files in an error's location or stack that a fix changes. A missing module or file is the same
 * problem in any of them.
 */
function editedSources({ excerpt, primary }: Detail, fixText: string): readonly string[] {
  const edited = new Set(matchesIn(fixText, EDITED_FILE).map(([, after, before]) => after ?? before))
  if (edited.size === 0 || !primary || (MISSING.test(primary.message) && primary.params.length > 0)) return []
  return [basename(primary.file ?? ''), ...(excerpt.match(LOCATED_FILE) ?? [])]
    .filter((file) => edited.has(file.toLowerCase()) && languageOf(file) !== undefined && !isSettings(file))
    .map((file) => file.toLowerCase())
    .slice(0, TARGETS_MAX)
}

/** Returns the name of a container that was not found, or a port that could not be reached. Standard ports have their own rule. */
function addressOfService({ primary }: Detail): readonly string[] {
  if (!primary) return []
  const address = isLocalLookup(primary) ? primary.params[0]?.value.toLowerCase() : unreachedPort(primary)
  return address === undefined || serviceAt(address) ? [] : [address]
}

/** Returns the packages in conflict, unless a fix resolves any conflict and names none of them. */
function conflictingPackages({ context }: Detail, fixText: string): readonly string[] {
  const packages = matchesIn(context, CONFLICT)
    .flatMap(([, ...names]) => names.flatMap((name: string | undefined) => name?.toLowerCase() ?? []))
    .slice(0, CONFLICTS_MAX)
  return !ANY_CONFLICT.test(fixText) || packages.some((name) => hasWord(fixText, name)) ? packages : []
}

/** Returns whether a fix names the service that usually has a port: stopping PostgreSQL frees only 5432. */
function namesService(fixText: string, port: string): boolean {
  const service = serviceAt(port)
  return service !== undefined && service !== 'web' && new RegExp(String.raw`\b${service}(?:ql|d)?\b`).test(fixText)
}

/** Returns whether a fix has each word of a phrase with a qualified name: `opens java.io`. */
const namesPhrase = (fixText: string, phrase: string): boolean =>
  /[a-z]\.[a-z]/.test(phrase) && phrase.split(' ').every((word) => hasWord(fixText, word))

/** An argument of a command, without its quotes. */
const ARGUMENT = /(?<=[ ='"])[\w./][\w./@:-]{1,100}(?=$|[ '";])/g
/** A name with a number in it, unlike a program or a version: `preview-12`, but not `python3` or `20.1`. */
const ID = /^(?=.*[a-z])(?![a-z]+\d[\d.]*$).*\d/i
/** Commands that discard all changes. They were harmless for the files that their own error lists. */
const DISCARDS_ALL = /\bgit (?:reset --hard|clean|(?:checkout|restore) (?:--\w* )?\.(?: |$))/
const LISTED_FILE = /(?<=^\s|Merge conflict in )[\w./-]{2,100}$/gm
const ARGUMENTS_MAX = 16
/** An item's meta in the index is limited. */
const TARGETS_MAX = 3

/**
 * Returns what a solution's commands take from the text of its error, in lower case: the arguments of a destructive
 * command (`helm rollback shop`), and ids in any command (`--rolled-back 20240101_add_users`).
 */
function targetsOf(detail: Detail, solution: Item['solution']): readonly string[] {
  const { action = '', commands = [] } = solution ?? {}
  const runs = commands.length > 0 ? commands.map(({ run }) => run) : destructiveIn(action)
  const all = runs.flatMap((run) => targetsOfCommand(detail, run)).map((value) => value.toLowerCase())
  return [...new Set(all)].slice(0, TARGETS_MAX)
}

function targetsOfCommand({ context, excerpt }: Detail, run: string): readonly string[] {
  if (DISCARDS_ALL.test(run)) return context.match(LISTED_FILE) ?? []
  const values = [...new Set(run.match(ARGUMENT))].slice(0, ARGUMENTS_MAX)
  const ids = values.filter((value) => ID.test(value) && hasWord(excerpt, value))
  // The excerpt includes the command line above the error. That often has the same first argument, a subcommand.
  const shown = values.filter((value, at) => hasWhole(at === 0 ? context : excerpt, value))
  return shown.length > 0 && riskOf(run) === 'destructive' ? [...ids, ...shown] : ids
}

/** Words that throw a file away, unlike "remove the comma" or the choice to "stash or discard". */
const DELETES =
  /^(?!.*\b(?:stash\b[^.;]{0,40} or|or (?:git )?stash)\b).*\b(?:(?:delete|discard|regenerate)d?|rm|checkout --(?:ours|theirs)|removed? (?:it|them|the (?:file|folder|directory)))\b/s
/** Folders of installed packages, whatever hidden folders lie above or below them. */
const INSTALLED = /\b(node_modules|(?:site|dist)-packages)\b/
/** The last sign in a path that a tool wrote the file: a lock, or a hidden file or folder that holds no source code. */
const GENERATED = /^.*(?:[.-](lock)\b|(?:^|[/\\])(go\.sum|\.(?!github|jenkins|worktrees)\w[\w-]{1,40})(?=$|[/\\:]))/

/** Returns the signs that files are generated. A fix that deletes such a file would lose work in another. */
const signsOfGenerated = (paths: readonly string[]): readonly string[] =>
  paths
    .flatMap((path) => (INSTALLED.exec(path) ?? GENERATED.exec(path.toLowerCase()))?.slice(1).find(Boolean) ?? [])
    .slice(0, TARGETS_MAX)
