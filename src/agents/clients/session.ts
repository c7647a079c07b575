import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { zstdDecompressSync } from 'node:zlib'
import { type Fields, fields, isObject, readJson } from '../../common/index.ts'
import { readText } from '../../common/files/index.ts'

/* The events of a past session, and the parts of transcripts that several clients have in common. */

interface SessionCommand {
  readonly cwd: string
  readonly command: string
  /** The output, with the text that the client put around it. */
  readonly printed: string
  /** Undefined if only the output tells. */
  readonly hasFailed: boolean | undefined
  /** The arguments of the shell tool. */
  readonly args: Fields
  /** Milliseconds since 1970. */
  readonly at: number
}

interface SessionEdit {
  readonly file: string
  readonly added: readonly string[]
  readonly removed: readonly string[]
  readonly patch: string
  /** Milliseconds since 1970. */
  readonly at: number
}

export interface UserTurn {
  readonly prompt?: string | undefined
  /** A command that the user ran in the agent's terminal, as with `!`. */
  readonly typed?: string | undefined
}

/** Files may have changed in a way that the session does not show. */
export const UNSEEN = { isUnseen: true } as const
export type SessionEvent = SessionCommand | SessionEdit | { readonly typed: string } | typeof UNSEEN

export const listSessionFiles = (cwd: string, pattern: string): readonly string[] =>
  globSync(pattern, { cwd }).map((name) => join(cwd, name))

export const readJsonLines = (file: string): readonly Fields[] =>
  (file.endsWith('.zst') ? openDecompressed(file) : readText(file)).split('\n').map(readJson).filter(isObject)

/** Returns an empty text for a file that cannot be read. */
function openDecompressed(file: string): string {
  try {
    return zstdDecompressSync(readFileSync(file)).toString()
  } catch {
    return ''
  }
}

export const textOf = (value: unknown): string => {
  if (typeof value === 'string') return value
  if (Array.isArray(value)) return value.map(textOf).join('\n')
  const { output, text } = fields(value)
  return typeof text === 'string' ? text : typeof output === 'string' ? output : ''
}
export const timeOf = (value: unknown): number => (typeof value === 'number' ? value : Date.parse(textOf(value)) || 0)

export function pastCommand(
  cwd: unknown,
  command: unknown,
  printed: string,
  hasFailed: boolean | undefined,
  at: unknown,
  args: Fields = {},
): readonly SessionEvent[] {
  if (typeof command !== 'string') return []
  return [{ cwd: textOf(cwd), command: command.trim(), printed, hasFailed, args, at: timeOf(at) }]
}

/** Returns an edit event from the arguments of an agent's tool: a text and its replacement. */
export function edit(file: unknown, before: unknown, after: unknown, at: unknown): readonly SessionEvent[] {
  const [old, fresh] = [textOf(before), textOf(after)].map((text) => text.split('\n')) as [string[], string[]]
  const removed = old.filter((line) => !fresh.includes(line))
  const added = fresh.filter((line) => !old.includes(line))
  const patch = [
    `--- ${textOf(file)}`,
    ...removed.map((line) => `-${line}`),
    ...added.map((line) => `+${line}`),
    '',
  ].join('\n')
  return typeof file === 'string' ? [{ file, added, removed, patch, at: timeOf(at) }] : []
}

/** Returns the added and removed lines of a diff as an edit event. */
export function diffed(file: unknown, lines: readonly string[], at: unknown): readonly SessionEvent[] {
  const those = (sign: string): readonly string[] =>
    lines.flatMap((one) => (one.startsWith(sign) ? [one.slice(1)] : []))
  return edit(file, those('-'), those('+'), at)
}

/** Returns the edits of the tool `apply_patch`. */
export const patched = (patch: unknown, at: unknown): readonly SessionEvent[] =>
  textOf(patch)
    .split(/^\*\*\* (?:Add|Delete|Update) File: /m)
    .slice(1)
    .map((part) => part.split('\n'))
    .flatMap(([file, ...lines]) => diffed(file, lines, at))

/** Words with which users say that they changed something themselves: "I started it", "should work now". */
const USER_ACTED =
  /(?:^|[.,;:!] |\b(?:and|but|ok|so) )(?:I|we)(?:['’]ve| have)?(?: just| now)? (?:add|chang|configur|(?:re)?connect|delet|edit|enabl|fix|free|grant|(?:re)?install|kill|logg|remov|renew|(?:re)?start|stopp|switch|turn|updat|upgrad)e?d\b|\bshould (?:work|pass|be \w+) now\b|(?<!\b(?:if|that|whether) [\w ]{1,40})\bis (?:back )?(?:up|running) (?:now|again)\b(?!\?)/im

/** Text that begins with a tag comes from the agent's program. */
export const saysUserActed = ({ prompt = '' }: UserTurn): boolean =>
  USER_ACTED.test(prompt.replace(/^\s*<[\w-]+>.*/s, ''))
