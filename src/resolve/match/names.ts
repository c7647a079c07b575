import { anyOf, rememberingWeakly, shortHash } from '../../common/index.ts'
import { PARAMS_MAX } from '../limits.ts'
import { mask } from '../mask.ts'
import type { Occurrence, Param } from '../occurrence.ts'
import { similarity, templateWords, weightOf } from './words.ts'
import { basename, isSettings } from '../parse/place.ts'
import { FOREIGN, FOREIGN_FAILURE, FOREIGN_MISSING } from '../text/translated.ts'

/* Compares the names in two messages, each given by its parameters. */

/** Kinds of values that name something; paths, addresses and numbers differ on every machine. */
export const NAMING: ReadonlySet<Param['kind']> = new Set(['name', 'function', 'package'])
const namesOf = rememberingWeakly((params: readonly Param[]): readonly string[] =>
  params.flatMap(({ kind, value }) => (NAMING.has(kind) && isName(value) ? [bareName(value)] : [])),
)
/** Returns false for quoted data, `[MCP] Sta`, and for generated names: `stmt_1`, `7c3f90ab41de`. */
const isName = (value: string): boolean => (NAME.test(value) || TRAIT_BOUND.test(value)) && !GENERATED.test(value)
/** A name, also that of a function or with the required version: `parse()`, `rake (~> 13)`. */
const NAME = /^[\w@$./:#\\=*+-]{2,}(?:\(\)| \([~<>=][^()]{1,40}\))?$/
/** A type with a trait that it lacks: `Uuid: Serialize`. */
const TRAIT_BOUND = /^\S+: (?:\w+::)*[A-Z]\S*$/
const GENERATED = /^(?=.*\d)[\da-f]{7,}(?:(?:-[\da-f]{4}){3}-[\da-f]{12})?$|^(?!x86_64$)(?:[a-z]|[a-z_]+_)\d+_*$/
/** Returns a name in lower case, without a version in it: `glibc` for `GLIBC_2.34`. */
const unversioned = (name: string): string => name.toLowerCase().replaceAll(/(?:[ @_-]|==)?v?\d+(?:\.\d+)+/g, '')
const bareName = (name: string): string => unversioned(name.replace(/ ?\([^()]*\)$/, ''))

export const hasNames = (params: readonly Param[]): boolean => namesOf(params).length > 0

/** Length of a checksum. 15 bits tell apart the names seen in one message, but are too few to reveal a name. */
const CHECKSUM_CHARS = 3

/** Returns a checksum of the names in a message, or else of its files and hosts; undefined without any. */
export function namesChecksum(params: readonly Param[]): string | undefined {
  const names = params.flatMap(({ kind, value }) =>
    NAMING.has(kind) && !GENERATED.test(value) ? unversioned(value) : [],
  )
  const all = names.length > 0 ? names : params.flatMap((param) => placeOf(param) ?? [])
  return all.length === 0 ? undefined : shortHash(all.join('\n'), CHECKSUM_CHARS)
}

function placeOf({ kind, value }: Param): string | undefined {
  if (kind === 'path') return fileName(value)
  if (kind === 'url') return value.split('/')[2]
  return kind === 'host' ? value : undefined
}

/** Returns a file name without folder and line number. */
export const fileName = (path: string): string => basename(path).replace(/(?::\d+)+$/, '')

/** Returns whether the first message has a name that the second lacks. */
export function namesDiffer(ours: readonly Param[], theirs: readonly Param[]): boolean {
  const known = new Set(theirs.map(({ value }) => bareName(value)))
  return known.size > 0 && namesOf(ours).some((name) => !known.has(name))
}

/** Returns a method without its class. One that all classes have, such as `__init__`, keeps it. */
const withoutClass = (method: string): string => method.replace(/^_?[A-Z]\w*\.(?!__)/, '')

/** An absolute path, or the URL of a file. */
const ABSOLUTE = /^(?:file:\/\/)?(?:~|[A-Za-z]:)?[/\\]/
/** Folders of the system and of installed programs, also the hidden ones in a home. */
const OUTSIDE_CHECKOUT = anyOf([
  /^\/(?:etc|run|dev|proc|sys|s?bin|lib\w*|usr(?!\/src)|var\/(?:run|log)|snap|nix|opt\/homebrew|System|Applications)\//,
  /^(?:~?\/Library\/(?!Mobile|Cloud)|[A-Za-z]:[/\\]+(?:Windows|Program)|~[/\\]+(?:AppData|\.(?!.*worktree)))/,
])
const isInCheckout = (path: string): boolean => ABSOLUTE.test(path) && !OUTSIDE_CHECKOUT.test(path)
/** A folder with several checkouts of one project. */
const CHECKOUTS = /worktrees?$|^workspaces?$/
export const isPackageFolder = (name: string): boolean =>
  /^(?:node_modules|(?:site|dist)-packages|vendor)$/.test(name)
/** The `./` or `../` before a path that has a folder. */
const UPWARDS = /^(?:\.\.?\/)+(?=[^./][^/]*\/)/

/**
 * Returns whether two paths name one file in two checkouts: they end in the same folder and name, or in the same file
 * of settings. Those of two packages may too, but have a parent in common: `packages/cart` and `packages/stock`.
 * Relative paths are the same if only their start differs: `./generated/client` and `../generated/client`.
 */
function isSameFile(a: string, b: string): boolean {
  if (!isInCheckout(a) || !isInCheckout(b)) return a.replace(UPWARDS, '') === b.replace(UPWARDS, '')
  const [ours = [], theirs = []] = [a, b].map((path) => path.split(/[/\\]+/).reverse())
  const shared = ours.findIndex((name, at) => name !== theirs[at])
  if (shared < 0) return true
  const parent = ours.slice(0, -1)[shared + 1]
  const areSiblings = parent !== undefined && parent === theirs[shared + 1] && !CHECKOUTS.test(parent)
  const isInstalled = [...ours.slice(shared), ...theirs.slice(shared)].some(isPackageFolder)
  return shared >= (isSettings(ours[0] ?? '') ? 1 : 2) && !areSiblings && !isInstalled
}

const MISSING_COLUMN = /(?:no such|unknown) column:? <q>|\bcolumn <q> does not exist/i

/** Returns whether one name is the other with its table: `orders.paid_at` and `paid_at`. */
const isSameColumn = (a: string, b: string): boolean => a.endsWith(`.${b}`) || b.endsWith(`.${a}`)

/** Returns whether two messages have the same values in the same places. Python before 3.10 omits a method's class. */
export const haveSameValues = (ours: readonly Param[], theirs: readonly Param[], template = ''): boolean =>
  ours.length === theirs.length &&
  ours.length < PARAMS_MAX &&
  ours.every(({ kind, value }, at) => {
    const other = theirs[at]?.value ?? ''
    if (value === other) return true
    if (kind === 'path' || kind === 'url') return isSameFile(value, other)
    if (MISSING_COLUMN.test(template) && isSameColumn(value, other)) return true
    return kind === 'function' && (withoutClass(value) === other || withoutClass(other) === value)
  })

/** Code that is no plain name: a token, a macro, or a type such as `&str`, `char*`, `u8`, `string[]` and `Box<T>`. */
const SYMBOL =
  /^(?:[^\p{L}\p{N}\s]{1,8}|operator\W+|&(?:mut )?\w+|[iuf](?:8|16|32|64|128)|[\w:. ]+(?:<.*>|\[\]|[!*&]))$/u
/** Messages in which a single letter is an option, and not a variable or data. */
const ABOUT_LETTER = /\b(?:option|switch|flag|format (?:code|character))\W+<q>/i
/** Returns a type without its arguments, which are mostly the user's own types: `vec<` for `Vec<Order>`. */
export const outerType = (value: string): string => unversioned(value).replace(/(?<=\w<).*>$|^\w+(?=\[\]$)/, '')

/** Returns whether two messages with one template have other code in one place: `expected ';'` and `expected ')'`. */
export function symbolsDiffer(
  error: Occurrence | null,
  deciding: readonly Param[],
  theirs: readonly Param[],
): boolean {
  if (error?.params.length !== theirs.length) return false
  const isSymbol = (value: string): boolean =>
    SYMBOL.test(value) || (value.length === 1 && ABOUT_LETTER.test(error.template))
  return error.params.some((param, at) => {
    const [ours, other] = [param.value, theirs[at]?.value ?? '']
    const isCode = [ours, other].some(isSymbol) && [ours, other].every((value) => isSymbol(value) || isName(value))
    if (!isCode || !deciding.includes(param)) return false
    return ours.length === 1 ? ours !== other : outerType(ours) !== outerType(other)
  })
}

/** Returns whether two messages have a name in common, or one has none. */
export function sharesName(ours: readonly Param[], theirs: readonly Param[]): boolean {
  const [asked, known] = [namesOf(ours), new Set(namesOf(theirs))]
  return asked.length === 0 || known.size === 0 || asked.some((name) => known.has(name))
}

/** A quoted phrase: the message of another program, which the template has masked. */
const PHRASE = /(?:^| )[A-Za-z][a-z]+:? [a-z]{2,}(?!\w|\.\S)/
/** Minimum similarity of two quoted messages that mean the same, 0 to 1. */
const PHRASES_MIN = 0.5
/** Returns the text in quotes. A message that begins with a file (`/lib/a.so: invalid header`) is masked as a path. */
const quotedText = ({ kind, value }: Param): string =>
  kind === 'name' ? value : kind === 'path' ? value.split(': ').slice(1).join(': ') : ''
const phrasesOf = (params: readonly Param[]): readonly number[] =>
  templateWords(
    params
      .map(quotedText)
      .filter((text) => PHRASE.test(text))
      .join('\n'),
  )

export function phrasesDiffer(ours: readonly Param[], theirs: readonly Param[]): boolean {
  const [asked, known] = [phrasesOf(ours), phrasesOf(theirs)]
  return asked.length > 0 && known.length > 0 && similarity(asked, known) < PHRASES_MIN
}

/*
 * People name their own accounts, branches, databases and releases. A message about the state of such a thing is the
 * same problem under any name. The name decides only if the thing is missing or forbidden, or is a program that fails.
 */

const ACCOUNTS_AND_BRANCHES = 'user|role|account|login|owner|branch|tag'
const RESOURCES =
  'database|table|view|index|topic|queue|slot|bucket|stack|network|volume|namespace|workspace|migration|extend file|collection'
const VARIABLES = '(?:immutable|local|unused) variable|moved value'
const WORKLOADS = 'container|pod|deployment|statefulset|job|release'

/** Returns a pattern for the text before a name of one of these kinds: `branch named '`. */
const labelled = (kinds: string): RegExp =>
  new RegExp(String.raw`\b(?:${kinds})(?:e?s)?(?:\.apps)?(?: with)?(?: named?)?:? [(['"\x60]?$`, 'i')

export const MISSING = anyOf(
  [
    /not (?:found|exist|available)|n't exist|no such|unknown|undefined|missing|(?:not|n't|unable to) find/,
    FOREIGN_MISSING,
  ],
  { flags: 'i' },
)
const FORBIDDEN = /denied|deny|not (?:authorized|allowed|permitted)|\bcannot \w+ resource/i
const FAILING = /\b(?:failed|unhealthy|exited|crash\w*|back-?off|terminated|killed|deadline|not (?:running|ready))\b/i

/** The text before the name of a user, a branch or an unused variable in other languages. */
const FOREIGN_OWN =
  /(?:benutzer|utilisateur|usu[aá]rio|пользователь|用户|ユーザー|branche(?: nommée)?|\brama(?: llamada)?|ветка|分支|variable inutilisée|неиспользуемая переменная|未使用的变量|使用されない変数) {0,2}['"‘«»] ?$/i

/** The text before each kind of name, and the messages in which that name decides. */
const KINDS: readonly (readonly [label: RegExp, decisive: readonly RegExp[]])[] = [
  [labelled(ACCOUNTS_AND_BRANCHES), [MISSING]],
  [FOREIGN_OWN, [MISSING]],
  [labelled(VARIABLES), [MISSING]],
  [labelled(RESOURCES), [MISSING, FORBIDDEN]],
  [labelled(WORKLOADS), [MISSING, FORBIDDEN, FAILING]],
]
/** Messages in which all names are of these kinds, without a label before them. */
const UNLABELLED =
  /<q> -> <q>|^cannot lock ref|^Signing for|^Permission to <q>|migration graph|^<q> (?:is not in the sudoers|is already (?:checked out|used by worktree)|has no deployed)|The <q> migration/
/** Xcode's suffix for a target of the user's own. A target of the project `Pods` is a library. */
const XCODE_TARGET = / \(in target '([^']{1,200})' from project '(?!Pods')([^']{1,200})'\)$/
const PRODUCTION = /(?:^|[\W_])prod(?:uction)?(?:$|[\W_])/i
/** Names that a team shares. A fix for a personal branch or database, such as a forced push, may be wrong for them. */
const SHARED = new RegExp(`^(?:main|master|trunk|develop)$|${PRODUCTION.source}`, 'i')
const LABEL_CHARS_MAX = 32

export const isSharedName = (value: string): boolean => SHARED.test(value)

/** Returns `production` or `staging` if the names, hosts or paths of an error show one of them. */
export function stageOf(params: readonly Param[]): string | undefined {
  const values = params.map(({ value }) => value).join(' ')
  const [isProduction, isStaging] = [PRODUCTION.test(values), /staging/i.test(values)]
  return isProduction === isStaging ? undefined : isProduction ? 'production' : 'staging'
}

/** Returns whether a parameter is the name of one of the user's accounts, branches or resources. */
export function isOwnName(
  { message, template }: Pick<Occurrence, 'message' | 'template'>,
  { kind, value }: Param,
): boolean {
  if (kind !== 'name' || SHARED.test(value)) return false
  if (UNLABELLED.test(template)) return true
  // A message about a file may have another cause in another target.
  const [place = '', ...targets] = (!template.includes('<path>') && XCODE_TARGET.exec(message)) || []
  if (targets.includes(value) && !message.replace(place, '').includes(value)) return true
  return KINDS.some(
    ([label, decisive]) => !decisive.some((pattern) => pattern.test(template)) && hasLabel(message, value, label),
  )
}

function hasLabel(message: string, value: string, label: RegExp): boolean {
  for (let at = message.indexOf(value); at >= 0; at = message.indexOf(value, at + value.length)) {
    const before = message.slice(Math.max(0, at - LABEL_CHARS_MAX), at)
    if (label.test(before)) return true
  }
  return false
}

/** Returns the first name in a sentence that is not one of the user's own, or an empty string. */
export function subjectOf(message: string): string {
  const { params, template } = mask(message)
  const [name = ''] = namesOf(params.filter((param) => !isOwnName({ message, template }, param)))
  // A project of Gradle, `:app`, is the user's own too.
  return name.startsWith(':') ? '' : name
}

/** A message of this weight, about nine rare words, explains its cause; its names only say where it happened. */
const EXPLAINING_WEIGHT_MIN = 45
/** Messages about a dependency or an option, each of which has its own fix. */
const ABOUT_OTHERS =
  /\b(?:options?|arg|depend(?!ent on)\w+|packages?|modules?|providers?|repo|deprecated|removed|resolve|interpret|be found|no match\w*)\b/i

/** Returns whether a message explains its cause. Only English can be judged: all other words count as rare. */
const explainsItself = (template: string): boolean =>
  weightOf(templateWords(template)) >= EXPLAINING_WEIGHT_MIN &&
  ![MISSING, FORBIDDEN, ABOUT_OTHERS, FOREIGN].some((pattern) => pattern.test(template))

/** Returns the parameters of an error without the names that differ between people who have the same problem. */
export function decidingParams(error: Occurrence | null): readonly Param[] {
  if (error === null) return []
  return explainsItself(error.template)
    ? error.params.filter(({ kind }) => !NAMING.has(kind))
    : error.params.filter((param) => !isOwnName(error, param))
}

/** Words with which a program rejects a thing, or says that it lacks one. */
const REJECTS = String.raw`(?:n't (?:defined|a)|\b(?:no|not (?:an?|set|valid|contain|match|satisfy|(?!used|covered)\w+ed)|un(?!used)\w+ed|unavailable|unset|non-?existent|invalid|illegal|bad|expect\w*|require[sd]?|needs?))\b`
const CANNOT_USE = String.raw`(?:not|n't|unable to) (?:find|load|locate|import|open|read|access|stat|get|run|exec|start)|\b(?:failed|error) \w`
/** A clause that rejects a name or a file: "unsupported format 'x'", but not "x.zst: unsupported format". */
const REJECTED = new RegExp(
  `(?:${REJECTS}|${CANNOT_USE})[^:;,(]{0,80}(?:: )?<(?:q|path)>|<(?:q|path)>[^:;,]{0,80}(?:${REJECTS}|${FAILING.source})`,
  'i',
)
/** Data that breaks a rule of its column. The column tells the cause: a key without a default, or an empty input. */
const BAD_DATA = /\b(?:constraint|be null|too long|truncated|out of range)\b/i

/** Returns whether a message is about a thing that is missing, forbidden or rejected, so that its name decides. */
export const isAboutItsNames = (template: string): boolean =>
  [MISSING, FORBIDDEN, ABOUT_OTHERS, REJECTED, BAD_DATA, FOREIGN_FAILURE].some((pattern) => pattern.test(template))

/**
 * Faults that only the user's own code has. A duplicate is none of them: it is as often a clash between two libraries,
 * each with its own fix.
 */
const OWN_FAULT = /\b(?:unused|(?:never|not) (?:used|read|awaited|covered)|borrow\w*|column reference)\b/i
const OWN_PART = labelled('file|directory|folder|dir|label|column|of relation|table|target')
/** Files that come with a dependency. */
const LIBRARY = /\.(?:so(?:\.\d+)*|dylib|dll|node|a|h|hpp)$/
const extensionOf = (value: string): string | undefined =>
  /\/$|\.[a-z\d]{1,7}$/.exec(value.replace(/(?::\d+)+$/, ''))?.[0]

/**
 * Returns whether two values in one place of a message only say where the fault is. Files need the same extension. A name
 * needs a sign that it is the user's own: most others are a feature, a setting or part of a library.
 */
export function areInterchangeable({ message, template }: Occurrence, ours: Param, theirs: Param): boolean {
  if (ours.kind === 'number' || ours.kind === 'id') return true
  if (ours.kind !== 'path' && ours.kind !== 'name' && ours.kind !== 'function') return false
  if ([ours, theirs].some(({ value }) => value.startsWith('-') || SHARED.test(value) || LIBRARY.test(value)))
    return false
  if (OWN_FAULT.test(template)) return true
  const extension = extensionOf(ours.value)
  if (extension !== undefined && extension === extensionOf(theirs.value)) return true
  return ours.kind !== 'path' && hasLabel(message, ours.value, OWN_PART)
}

/** Pattern for the name of an environment variable: `JWT_SECRET`. */
export const ENV_VARIABLE = String.raw`[A-Z][A-Z\d]{0,40}(?:_[A-Z\d]{1,40}){1,8}`
