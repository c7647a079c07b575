import { type Argument, type Command, InvalidArgumentError, Option } from 'commander'
import { DAY_MS, FIELDS_HINT, HOUR_MS, SwarmError } from '../common/index.ts'
import type { ItemView } from '../knowledge/items/index.ts'
import { wrongUsage } from './print.ts'

/* Flags of every command, how values of arguments and flags are read, and how a refused value is reported. */

/** The flags of every command, by their long form; help and docs show them once. */
export const COMMON_OPTIONS: ReadonlyMap<string, Option> = new Map(
  [
    new Option('--name <name>', 'node on this machine (default: the one named after it, or the only one)'),
    new Option('--state-dir <dir>', 'folder with the files of all nodes (or MCP_SWARM_STATE_DIR)').argParser(folder),
    new Option('--json', 'print one JSON object'),
    new Option('--verbose', 'print the stack of an error'),
  ].map((option) => [option.long ?? '', option.helpGroup('Flags of every command:')]),
)

/** Configures an argument or a flag. `Value`: the type of its value. `IsSet`: true if it always has one. */
export interface SetUp<Value = unknown, IsSet = boolean> {
  (part: Option & Argument): unknown
  /** Never present; it carries the types for `ValuesOf`. */
  readonly types?: readonly [Value, IsSet]
}

export const required: SetUp<string, true> = (flag) => flag.makeOptionMandatory()
export const choices =
  <Value extends string>(...values: readonly Value[]): SetUp<Value> =>
  (part) =>
    part.choices(values)
/** Sets a parser. `previous`: the earlier value of a repeated flag. */
export const read =
  <Value>(parser: (text: string, previous?: Value) => Value): SetUp<Value> =>
  (part) =>
    part.argParser(parser)
export const withDefault =
  <Value>(value: NoInfer<Value>, set: SetUp<Value>): SetUp<Value, true> =>
  (part) =>
    set(part.default(value))

/** The object that Commander makes of declared flags: `'--error-file <file>'` gives `errorFile?: string`. */
export type ValuesOf<Parts> = { readonly [Flag in keyof Parts as NameOf<Flag>]?: ValueOf<Flag, Parts[Flag]> } & {
  readonly [Flag in keyof Parts as Parts[Flag] extends AlwaysSet ? NameOf<Flag> : never]: ValueOf<Flag, Parts[Flag]>
}
type AlwaysSet = readonly [about: string, set: Pick<SetUp<unknown, true>, 'types'>]
type NameOf<Flag> = Flag extends `${string}--${infer Long}`
  ? CamelCase<Long extends `${infer Name} <${string}` | `no-${infer Name}` ? Name : Long>
  : never
type CamelCase<Name extends string> = Name extends `${infer A}-${infer B}` ? `${A}${Capitalize<CamelCase<B>>}` : Name
type ValueOf<Flag, Part> = Flag extends `${string}>`
  ? Part extends readonly [string, SetUp<infer Value>]
    ? Value
    : string
  : boolean

/** States of items. The module that has them takes long to load, so only its type is used. */
const STATES = Object.keys({
  offered: true,
  failing: true,
  review: true,
  rejected: true,
  blocked: true,
  withdrawn: true,
  quarantined: true,
  gone: true,
} satisfies Record<ItemView['trust']['state'], true>)

/** Returns the flag whose value has this name: `--error-file` for errorFile. */
export const flagText = (name: string): string =>
  `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`

/** Returns who can see an item, from `--private`, `--project` or `--visibility`. Throws SWARM_USAGE for several. */
export function visibilityIn(flags: {
  readonly private?: boolean
  readonly project?: boolean
  readonly visibility?: string
}): string | undefined {
  const given = [flags.private ? 'private' : '', flags.project ? 'project' : '', flags.visibility ?? '']
  const distinct = [...new Set(given.filter((one) => one !== ''))]
  if (distinct.length > 1) throw wrongUsage(`${distinct.join(' and ')} cannot be combined`, 'Use one of them.')
  return distinct[0]
}

export function states(text: string): string {
  const words = text.split(',').map((word) => word.trim())
  const wrong = words.find((word) => !STATES.includes(word))
  if (wrong !== undefined) throw new InvalidArgumentError(`unknown status "${wrong}"; use ${STATES.join(', ')}.`)
  return words.join(',')
}

const UNITS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: HOUR_MS, d: DAY_MS }

/** Returns milliseconds. */
export function duration(text: string): number {
  const [, number, unit] = /^(\d{1,6})([smhd])$/.exec(text) ?? []
  if (number === undefined || unit === undefined)
    throw new InvalidArgumentError('use a number and s, m, h or d: 90s, 12h, 7d.')
  return Number(number) * (UNITS[unit] ?? 0)
}

/** Comma separated; repeated flags are joined. */
export const list = (text: string, previous: readonly string[] = []): readonly string[] => [
  ...previous,
  ...text.split(',').map((part) => part.trim()),
]

export const collect = (value: string, previous: readonly string[] = []): readonly string[] => [...previous, value]

export function count(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('use a whole number.')
  return Number(text)
}

export const between =
  (min: number, max: number) =>
  (text: string): number => {
    const value = count(text)
    if (value < min || value > max) throw new InvalidArgumentError(`use a number from ${min} to ${max}.`)
    return value
  }

function folder(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('name a folder.')
  return text
}

export function port(text: string): number {
  const value = count(text)
  if (value > 65_535) throw new InvalidArgumentError('use a port from 0 to 65535.')
  return value
}

/** Flags whose field in the API has another name. */
const FLAG_OF: Readonly<Record<string, string>> = { name: 'label', tags: 'tag', scopes: 'scope', question_id: 'id' }

/** Formats milliseconds as flags take them: `365d`. */
function durationText(ms: number): string {
  const [unit, size] = Object.entries(UNITS).findLast(([, one]) => ms >= one && ms % one === 0) ?? ['s', 1_000]
  return `${ms / size}${unit}`
}

const fullName = (command: Command): string =>
  command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name()

/**
 * Rewrites a node's refusal of an API field in the words of the command: the flag that set the field, its unit, and the
 * command's help. The node checks the limits, so they are declared once. Other errors are returned unchanged.
 */
export function inFlagTerms(error: unknown, command: Command): unknown {
  if (!(error instanceof SwarmError) || error.next !== FIELDS_HINT) return error
  const help = `See \`${fullName(command)} --help\`.`
  const [, path = '', reason = ''] = /^([\w.]+): (.*)$/s.exec(error.why) ?? []
  const field = path.split('.').findLast((step) => !/^\d+$/.test(step)) ?? ''
  const long = `--${FLAG_OF[field] ?? field.replace(/_ms$/, '').replaceAll('_', '-')}`
  const flag = command.options.find((option) => option.long === long)
  if (flag && command.getOptionValueSource(flag.attributeName()) === 'cli') {
    const text = field.endsWith('_ms') ? reason.replace(/\d+/, (ms) => durationText(Number(ms))) : reason
    return new SwarmError(error.code, `${long}: ${text}`, help)
  }
  // A command with --from may have read the field from the user's JSON.
  return command.options.some((option) => option.long === '--from')
    ? error
    : new SwarmError(error.code, error.why, help)
}
