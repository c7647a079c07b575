import { matchesIn, remembering } from '../common/index.ts'
import { DETAIL_FIELDS, type Item } from '../knowledge/index.ts'
import { destructiveIn, riskOf, worse } from '../privacy/safety/index.ts'
import { SUMMARIES_MAX } from './limits.ts'
import { isAboutAnyPlace } from './match/generic.ts'
import { fileName, isOwnName, isSharedName } from './match/names.ts'
import { serviceAt, unreachedService } from './match/services.ts'
import { differ, replacedWords, similarity, templateWords } from './match/words.ts'
import { hasWhole, holdsForAny, isListed, isPinnedIn, PREFIXED, PREFIXES, replaceWhole } from './mentions.ts'
import type { Occurrence, Param } from './occurrence.ts'
import { parse } from './parse.ts'
import { isSettings } from './parse/place.ts'
import { packageOf, rewritten, withoutVersion } from './slots.ts'

/*
 * Adapts a fix that names a value of its own error: "install gd" for "ext-gd is missing" becomes "install gmp" for
 * `ext-gmp`. `substituted` lists the cases in which a fix is left unchanged.
 */

/** A fix in which a value of its own error is replaced by the corresponding value of the asked error. */
export interface Adapted {
  readonly solution: NonNullable<Item['solution']>
  readonly from: string
  readonly to: string
  /** True when the adapted fix is as good as the original: only a port, a path or a missing extension differs. */
  readonly isSame: boolean
  /** The fix may install something under the new name, which can be misspelt. */
  readonly installs: boolean
}

type Substituted = Pick<Adapted, 'from' | 'solution' | 'to'>

interface Substitution {
  readonly from: string
  readonly to: string
  /** The values name the user's own resources, which may contain slashes: `fix/login`. */
  readonly isOwn?: boolean
}

/** Minimum similarity of two messages with different templates, 0 to 1. */
const SIMILARITY_MIN = 0.2
/** Only the first words of a message are compared: they identify it. */
const MESSAGE_WORDS_MAX = 80
/** Shorter values occur in any sentence. */
const VALUE_CHARS_MIN = 2
const VALUE_CHARS_MAX = 80
/** Kinds of values that a fix may depend on; others differ on every machine. */
const REPLACEABLE: ReadonlySet<Param['kind']> = new Set(['name', 'package', 'function', 'version', 'port', 'path'])
const PREFIX = new RegExp(String.raw`^${PREFIXES}(?=\w)`)

/** Registries where anyone can publish: a misspelt module name may be a malicious package. */
const PUBLISHED = /\b(?:modules?|packages?|crates?|gems?|librar(?:y|ies)|import|command)\b/i
const MISSING = /not found|cannot find|can't resolve|no module|missing|not installed/i
const NO_FILE = /no such file|cannot find the (?:file|path)/i
/** An install command of a package manager. */
const INSTALL = String.raw`\b(?:npm|pnpm|yarn|bun|pip3?|pipx|uv|poetry|conda|apt|apt-get|dnf|yum|apk|brew|pacman|port|snap|nix-env|choco|winget|cargo|gem|go|composer)\s+(?:pip\s+)?(?:install|add|i|get|require|-S)\s+(?:-\S+\s+)*`
/** The packages that a command installs. */
const INSTALLED = new RegExp(String.raw`${INSTALL}(?<names>[^\n;&|(,:\x60]{0,200})`, 'gi')
/** Words of commands that fetch something. */
const FETCHES = /install|(?:^|\s)(?:i|add|get|require|-S|docker pull|git clone|npx|uvx|bunx|dlx) /i
/** Package managers whose modules are imported by a path: `lodash/fp`. */
const BY_PATH = /\b(?:npm|pnpm|yarn|bun)\b/
/** Package managers whose package names are the names that programs use. */
const INSTALLS = String.raw`(?:sudo )?(?:(?:npm|pnpm|yarn|bun) (?:install|i|add)|composer require|docker-php-ext-install|phpenmod)(?: -{1,2}[\w-]+)* `
/** An action without a name, beside a command that has it. */
const INSTALL_IT = /^(?:install|add) (?:it|the (?:missing )?(?:package|module|dependency))\.?$/i
const INSTALLS_IN_WORDS = String.raw`(?:install|enable|install and enable) (?:the )?(?:PHP extension |package |module )?`

/** Returns the errors in a fix's sample. Cached, because the same fixes are shown repeatedly. */
const occurrencesOf = remembering((text) => parse(text).occurrences.slice(0, SUMMARIES_MAX), {
  charsMax: 10_000,
  totalMax: 300_000,
})

/** Adapts an item's solution to the asked error; undefined when nothing can be replaced. */
export function adapted({ error, solution }: Item, asked: Occurrence | null): Adapted | undefined {
  const text = error?.sample ?? error?.message
  if (asked === null || !solution || !text || !hasNewValue(solution, asked)) return undefined
  for (const [at, known] of occurrencesOf(text).entries()) {
    const differing = differences(known, asked)
    if (differing.length === 0) continue
    const found = substituted(solution, differing)
    if (!found || !fitsFile(found, asked)) return undefined
    const isAlone = differing.every(({ from, to }) => nameOf(from) === found.from && nameOf(to) === found.to)
    const installs = [found.solution.action, ...runsOf(found.solution)].some(
      (text) => text.includes(found.to) && FETCHES.test(text),
    )
    return {
      ...found,
      installs,
      isSame: MISSING.test(asked.message)
        ? isAlone && !PUBLISHED.test(asked.message) && onlyInstalls(found)
        : at === 0 && isMoved(known, asked) && fitsPlace(found, installs),
    }
  }
  return undefined
}

const runsOf = ({ commands = [] }: Adapted['solution']): readonly string[] => commands.map(({ run }) => run)

/** Returns the commands of a solution, also those in backticks in its action. */
const commandsOf = (solution: Adapted['solution']): readonly string[] => [
  ...runsOf(solution),
  ...(solution.action.match(/`[^`]+`/g) ?? []),
]

/** Returns whether an error is the known one at another port or path. */
const isMoved = (known: Occurrence, asked: Occurrence): boolean =>
  known.template === asked.template &&
  isAboutAnyPlace(asked.template) &&
  known.params.every(
    ({ kind, value }, at) =>
      kind === 'port' || kind === 'path' || !REPLACEABLE.has(kind) || asked.params[at]?.value === value,
  )

/** An instruction to stop a program by its name, which need not be the one that has another port. */
const STOPS_NAMED =
  /\b(?:[Ss]top(?:ped)? (?:the )?[A-Z][a-z]|(?:(?:systemctl|docker|compose|services) stop|pkill|killall) (?:-\S+ )*[a-z])/

/**
 * Returns whether a fix works for any port, or for its folder or file in any place. For a path, the fix must not delete,
 * overwrite or install anything, or still name the old file.
 */
function fitsPlace({ from, solution, to }: Substituted, installs: boolean): boolean {
  if (shapeOf(to) === 'number') return isAlikePort(from, to) && !STOPS_NAMED.test(textOf(solution))
  const isOtherFile = EXTENSION.test(fileName(to)) && fileName(from) !== fileName(to)
  const deletes =
    destructiveIn(solution.action).length > 0 || runsOf(solution).some((run) => riskOf(run) === 'destructive')
  const name = from.slice(from.lastIndexOf('/') + 1)
  return (
    !isOtherFile &&
    !writesTo(solution, to) &&
    !deletes &&
    !installs &&
    !textOf(solution).replaceAll(to, '').includes(name)
  )
}

/**
 * Returns whether the asked error has a value that the solution does not name. If not, there is nothing to insert.
 */
function hasNewValue(solution: Adapted['solution'], { params, template }: Occurrence): boolean {
  const fixText = textOf(solution)
  return (
    params.some(({ value }) => formsOf(value, BY_PATH.test(fixText)).some((form) => !hasWhole(fixText, form))) ||
    paddedWords(template).some((word) => isName(word, template))
  )
}

const textOf = (solution: Adapted['solution']): string =>
  JSON.stringify([solution.action, solution.commands, ...DETAIL_FIELDS.map((field) => solution[field])])

/** Returns the values that differ at the same position in two messages; none when the messages are not similar. */
function differences(known: Occurrence, asked: Occurrence): readonly Substitution[] {
  if (differ(known.type, asked.type) || differ(unreachedService(known), unreachedService(asked))) return []
  const isSame = known.template === asked.template
  if (!isSame && similarity(templateWords(known.template), templateWords(asked.template)) < SIMILARITY_MIN) return []
  // The name of a role does not stand for that of a database.
  if (replacedWords(known.template, asked.template)?.every((word) => KIND_OF_THING.test(word))) return []
  const isParallel = isSame || known.params.map(kindOf).join() === asked.params.map(kindOf).join()
  const params = known.params.flatMap((param, at) => {
    const other = asked.params[at]
    const isOther = isParallel && other !== undefined && other.value !== param.value && REPLACEABLE.has(param.kind)
    return isOther ? [{ from: param.value, to: other.value, isOwn: isOwnName(known, param) }] : []
  })
  return isSame ? params : [...wordsBetween(known.template, asked.template), ...params]
}

const KIND_OF_THING =
  /^(?:database|role|user|schema|relation|table|column|index|function|extension|branch|tag|network|volume|container|image)$/i
const kindOf = ({ kind }: Param): string => kind

/** Returns words that differ between equal neighbours: `gd` and `gmp` of "PHP's gd extension". */
function wordsBetween(before: string, asked: string): readonly Substitution[] {
  const theirs = paddedWords(before)
  const ours = paddedWords(asked)
  const [known, shared] = [new Set(theirs), new Set(ours)]
  return theirs.flatMap((from, at) => {
    if (shared.has(from) || !isName(from, before)) return []
    const place = ours.findIndex(
      (to, other) =>
        isName(to, asked) &&
        !known.has(to) &&
        NEIGHBOURS.filter((step) => theirs[at + step] === ours[other + step]).length >= NEIGHBOURS_MIN,
    )
    return place < 0 ? [] : [{ from: bare(from), to: bare(ours[place] ?? '') }]
  })
}
/** A word is a name if it has punctuation or digits inside, or is part of another name: `gd` next to `ext-gd`. */
const isName = (word: string, text: string): boolean =>
  /\p{L}\p{N}*[-_/.@]\p{L}|\p{L}\p{N}/u.test(word) || (word !== '' && text.includes(`-${word}`))
const NEIGHBOURS = [-2, -1, 1, 2]
/** Number of the four neighbours that must be equal. */
const NEIGHBOURS_MIN = 3

/** Adds empty words for the start and the end of the message. */
const paddedWords = (template: string): readonly string[] => [
  '',
  '',
  ...template.split(' ').slice(0, MESSAGE_WORDS_MAX),
  '',
  '',
]

/** Removes punctuation around a word. */
const bare = (word: string): string => word.replaceAll(/^[^\p{L}\p{N}@<]+|(?<![^\p{L}\p{N}>])[^\p{L}\p{N}>]+$/gu, '')

/**
 * Replaces one value in a solution. Returns undefined if the solution names none or several of the differing values,
 * if it is specific to the value, if the value is also part of other words, if the new value has another shape, or if
 * a command would become more dangerous.
 */
function substituted(solution: Adapted['solution'], differing: readonly Substitution[]): Substituted | undefined {
  const fixText = textOf(solution)
  const named = differing.flatMap(({ from, isOwn = false, to }) => {
    const forms = formsOf(from, BY_PATH.test(fixText))
    const form = forms.find((one) => hasWhole(fixText, one))
    if (form === undefined) return []
    const others = formsOf(to, BY_PATH.test(fixText)).filter((_, at) => forms[at] === form)
    return [
      { from: form, isOwn, to: others.find((other) => isInterchangeable({ from: form, isOwn, to: other })) ?? to },
    ]
  })
  const [one] = named
  if (!one || named.some(({ from, to }) => from !== one.from || to !== one.to)) return undefined
  const { from, to } = one
  const isPart = replaceWhole(fixText, from, '').toLowerCase().includes(from.toLowerCase()) || isTask(fixText, from)
  // A fix that installs another package only mentions the value: "setuptools, since pkg_resources is gone".
  const installed = matchesIn(fixText, INSTALLED).map(({ groups }) => groups?.['names'] ?? '')
  const isOtherPackage = installed.length > 0 && !installed.some((names) => hasWhole(names, from))
  const isAmount = matchesIn(fixText, AMOUNT).some(([, number]) => number === from)
  if (isPart || isAmount || isOtherPackage || !isInterchangeable(one) || endangers(solution, one)) return undefined
  if (hasWhole(fixText, to) || solution.patch?.includes(from)) return undefined
  const put = (text: string): string => replaceWhole(replaceWhole(text, from, to), inFolder(from), inFolder(to))
  if (runsOf(solution).some((run) => goesWith(put(run), one))) return undefined
  const { action, commands = [], verify } = solution
  // A command that takes a port or a path shows that the fix is not about one of them.
  const isPlace = /^\d+$|^[~.]{0,2}\//.test(from) && commandsOf(solution).some((run) => hasWhole(run, from))
  const isGeneral = (text: string): boolean => !isListed(text, from) && (isPlace || holdsForAny(text, from))
  if (!(isGeneral(action) || isListed(action, from)) || commands.some(({ run }) => isPinnedIn(run, from)))
    return undefined
  // Explanations that are only true of the original value stay as they are.
  const next = rewritten(solution, (text) => (isGeneral(text) ? put(text) : text), put)
  if (JSON.stringify(next) === JSON.stringify(solution)) return undefined
  const isWorse = [...commands, ...(verify ? [verify] : [])].some(
    ({ run }) => worse(riskOf(run), riskOf(put(run))) !== riskOf(run),
  )
  return isWorse || destructiveIn(next.action).length > destructiveIn(action).length
    ? undefined
    : { solution: next, from, to }
}

/** Returns whether a name is the last part of a task: `migrate` of `npm run db:migrate`. */
const isTask = (text: string, name: string): boolean =>
  text.matchAll(/\b(?:run|yarn|pnpm|rake|rails|artisan|task) (?:[\w-]+:)+([\w-]+)/g).some(([, last]) => last === name)

/** Returns a path as it is written inside its folder: `deploy.sh` for `./deploy.sh`. */
const inFolder = (path: string): string => path.replace(/^\.\//, '')

const SYSTEM_INSTALL = /\b(?:apt|apt-get|dnf|yum|apk|brew|pacman) +(?:-\S+ +)*(?:install|add|-S)\b/

/**
 * Returns whether an adapted command has something that belongs to the old value: `app.example.json` for `app.json`,
 * `packages/ui` for `@shop/ui`, a source of its content, or a package of the system that a gem needs.
 */
function goesWith(run: string, { from, to }: Substitution): boolean {
  const [old, next] = [from, to].map((path) => fileName(path).replace(EXTENSION, ''))
  const isNamesake = (word: string): boolean => /[./]/.test(word) && fileName(word).split('.', 1)[0] === old
  const isSibling = from !== old && old !== next && run.split(/[\s'"]/).some(isNamesake)
  const words = run.split(/\s/)
  const isSource = (word: string): boolean => ADDRESS.test(word) || (hasWhole(run, to) && CONTENT.test(word))
  const hasSource = shapeOf(to) !== 'number' && words.some((word) => isSource(word) && !word.includes(to))
  return isSibling || hasSource || (SYSTEM_INSTALL.test(run) && !/^\d+$|\//.test(to) && !run.includes(nameOf(to)))
}
const ADDRESS = /^(?:https?:\/\/|git@)/
/** A file of data or keys, or the option that selects parts of a crate. */
const CONTENT = /\.(?:bak|crt|csv|dump|gz|key|pem|sql|tar|zip)$|^--features\b/
const EXTENSION = /(?<=.)\.[a-z]\w*$/i

/** Returns false if a fix would create a missing file of another kind, or overwrite an existing one of another name. */
const fitsFile = (found: Substituted, { message }: Occurrence): boolean =>
  NO_FILE.test(message)
    ? !isOtherKind(found)
    : fileName(found.from) === fileName(found.to) || !writesTo(found.solution, found.to)

/** Returns whether two paths are files of different kinds: what creates one does not create the other. */
const isOtherKind = ({ from, to }: Pick<Substitution, 'from' | 'to'>): boolean =>
  shapeOf(from) === 'file' && differ(EXTENSION.exec(fileName(from))?.[0], EXTENSION.exec(fileName(to))?.[0])

/** Returns whether a fix replaces the content of a file. */
function writesTo(solution: Adapted['solution'], file: string): boolean {
  const writes = new RegExp(
    String.raw`(?:>|--(?:ours|theirs)|\b(?:tee|(?:cp|mv) [^;&|]+)) ?['"]?${RegExp.escape(file)}`,
  )
  return [solution.action, ...runsOf(solution)].some((text) => writes.test(text))
}

/** A number with a unit, which only happens to equal a port: "wait 3000 ms". */
const AMOUNT = /(?<!\w)(\d+) ?(?:m?s|(?:milli)?seconds?|[KMG]i?B|bytes|times)\b/g

/**
 * Returns whether a replacement would turn a fix against something that its author did not judge: production, a
 * shared branch, or anything else that it destroys. The sentence beside such a command often says that it is harmless.
 */
function endangers(solution: Adapted['solution'], { from, to }: Substitution): boolean {
  const commands = [...commandsOf(solution), ...destructiveIn(solution.action)]
  const risks = commands.flatMap((run) => (hasWhole(run, from) ? [riskOf(run.replaceAll('`', ''))] : []))
  if (isSharedName(to) && !isSharedName(from)) return risks.some((risk) => risk !== 'none')
  return (
    risks.includes('destructive') &&
    !(shapeOf(to) === 'number' ? isAlikePort(from, to) : fileName(from) === fileName(to))
  )
}

/** Returns whether a port is not that of another service, such as SSH. */
const isAlikePort = (from: string, to: string): boolean => ['web', serviceAt(from)].includes(serviceAt(to) ?? 'web')

const nameOf = (value: string): string => value.replace(PREFIX, '')

/** Returns the names that a fix may use for a value: `foo` for `foo@1.2`, `lodash` for `lodash/fp`, `gd` for `ext-gd`. */
const formsOf = (value: string, isByPath: boolean): readonly string[] => [
  value,
  withoutVersion(value),
  isByPath && !isSettings(value) ? packageOf(value) : value,
  nameOf(value),
]

/** Returns whether one value can replace the other: both are names, files, numbers or versions. */
const isInterchangeable = ({ from, isOwn, to }: Substitution): boolean =>
  [from, to].every((value) => value.length >= VALUE_CHARS_MIN && value.length <= VALUE_CHARS_MAX) &&
  !from.endsWith(to) &&
  !to.endsWith(from) &&
  from.startsWith('-') === to.startsWith('-') &&
  (shapeOf(from) === shapeOf(to) || (isOwn === true && /^\w/.test(to))) &&
  shapeOf(to) !== 'other'

function shapeOf(value: string): 'file' | 'name' | 'number' | 'other' | 'version' {
  if (/^\d+$/.test(value)) return 'number'
  if (/^v?\d+(?:\.\d+)+$/.test(value)) return 'version'
  if (/^(?:@[\w-][\w.-]*\/)?[\p{L}_][\p{L}\p{N}_-]*(?:\.[\p{L}_][\p{L}\p{N}_-]*)*$/u.test(value)) return 'name'
  return /^[~.@]{0,2}\/?[\w.-]+(?:\/[\w.-]+)*$/.test(value) ? 'file' : 'other'
}

interface Commands {
  readonly commands?: readonly { readonly run: string }[] | undefined
  readonly verify?: { readonly run: string } | undefined
}

/** A port after an address or the word "port", unlike a time or a line number. */
const PORT = /(?:\bport |(?:(?:\.\d{1,3}){3}|localhost|[\]*: ]):|', )(\d{2,5})\b(?!\.\d)/i

/** Returns the port in a message that it is in use. */
const busyPort = (text: string): string | undefined =>
  PORT.exec(
    text
      .split('\n')
      .filter((line) => /\bin use|already allocated/i.test(line))
      .join('\n'),
  )?.[1]

/**
 * Removes commands that name a value of the fix's own error which the asked text lacks. A value that the fix's title
 * or action mentions, such as `node_modules`, is not just an example, so its commands stay. A command that only reads
 * gets the port that is in use instead.
 */
export function withoutOtherNames<Solution extends Commands>(
  solution: Solution,
  { error, solution: own, title }: Item,
  asked: string,
): Solution {
  const fixText = `${title} ${own?.action}`
  const params = occurrencesOf(error?.sample ?? '').flatMap((one) => one.params)
  const names = params
    // A value with a space is a command that the error recommends.
    .filter(({ value }) => !value.includes(' '))
    .flatMap(({ kind, value }) =>
      REPLACEABLE.has(kind) && !hasWhole(asked, value) && !hasWhole(fixText, value) ? [value] : [],
    )
  const isOwn = ({ run }: { readonly run: string }): boolean => !names.some((name) => hasWhole(run, name))
  const [from, to] = [params.find(({ kind }) => kind === 'port')?.value, busyPort(asked)]
  const { verify } = solution
  const commands = solution.commands?.map((one) => {
    if (!from || !to || !names.includes(from)) return one
    // The fix suggests another port, which must not be the busy one.
    const run = one.run.replace(new RegExp(`(?<=PORT ?= ?'?)${to}\\b`), String(Number(to) + 1))
    return { ...one, run: riskOf(run.replace(/^sudo /, '')) === 'none' ? replaceWhole(run, from, to) : run }
  })
  return { ...solution, commands: commands?.filter(isOwn), verify: verify && isOwn(verify) ? verify : undefined }
}

function onlyInstalls({ solution: { action, commands = [] }, to }: Substituted): boolean {
  const name = String.raw`${PREFIXED}${RegExp.escape(to)}`
  const command = new RegExp(`^${INSTALLS}${name}$`)
  const words = new RegExp(`^(?:${INSTALLS}${name}|${INSTALLS_IN_WORDS}${name})(?:\\.?$|: )`, 'i')
  const isInAction = words.test(action) || (commands.length > 0 && INSTALL_IT.test(action))
  return isInAction && commands.every(({ run }) => command.test(run))
}
