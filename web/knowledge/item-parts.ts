import { type Fields, fields, isObject } from '../../src/common/json.ts'
import type { Item } from '../shared/types.ts'

/* The parts of an item as people edit and compare them: each has a label, and is a text or a list of rows. */

export interface Part {
  /** Its place in the item, or in its row. */
  readonly path: string
  readonly label: string
  /** `lines`, `words` and `ranges` are lists, written one to a line or with commas. */
  readonly type: 'line' | 'text' | 'code' | 'lines' | 'words' | 'ranges' | readonly Part[]
  readonly hint?: string
}

const check = (at: string): readonly Part[] => [
  { path: `${at}verify.run`, label: 'Check', type: 'code', hint: 'A command that succeeds afterwards.' },
  { path: `${at}verify.expect`, label: 'Expected output', type: 'line' },
]
const WHY: Part = { path: 'why', label: 'Why', type: 'line' }

const TITLE: Part = { path: 'title', label: 'Title', type: 'line' }
const OF_FIX: readonly Part[] = [
  { path: 'error', label: 'Error', type: 'code', hint: 'As the program printed it. Secrets are removed.' },
  { path: 'solution.cause', label: 'Cause', type: 'text' },
  { path: 'solution.action', label: 'Remedy', type: 'text', hint: 'What to do. Markdown works.' },
  { path: 'solution.commands', label: 'Command', type: [{ path: 'run', label: 'Run', type: 'code' }, WHY] },
  { path: 'solution.patch', label: 'Patch', type: 'code', hint: 'A unified diff with relative paths.' },
  ...check('solution.'),
  { path: 'solution.avoid', label: 'Failed attempt', type: [{ path: 'tried', label: 'Tried', type: 'line' }, WHY] },
]
const OF_GUIDE: readonly Part[] = [
  { path: 'guide.goal', label: 'Goal', type: 'line' },
  {
    path: 'guide.steps',
    label: 'Step',
    type: [
      { path: 'do', label: 'Do', type: 'text' },
      WHY,
      { path: 'files', label: 'Files', type: 'words' },
      { path: 'pitfalls', label: 'Pitfalls', type: 'lines' },
      ...check(''),
    ],
  },
  { path: 'guide.done_when', label: 'Done when', type: 'lines' },
  {
    path: 'guide.alternatives',
    label: 'Other way',
    type: [
      { path: 'name', label: 'Name', type: 'line' },
      { path: 'when', label: 'When', type: 'line' },
    ],
  },
]
const OF_ANSWER: readonly Part[] = [
  { path: 'qa.question', label: 'Question', type: 'text' },
  { path: 'qa.response', label: 'Answer', type: 'text', hint: 'Markdown works.' },
]
const OF_ALL: readonly Part[] = [
  { path: 'text', label: 'Text', type: 'text', hint: 'Markdown works.' },
  { path: 'tags', label: 'Tags', type: 'words' },
  { path: 'applies.packages', label: 'Packages', type: 'ranges', hint: 'One on each line, such as: express >=5' },
  { path: 'applies.runtime', label: 'Runtimes', type: 'ranges', hint: 'One on each line, such as: node >=24' },
  { path: 'applies.languages', label: 'Languages', type: 'words' },
  { path: 'applies.os', label: 'Systems', type: 'words', hint: 'linux, darwin or win32, with commas between them.' },
  { path: 'applies.arch', label: 'Processors', type: 'words', hint: 'x64 or arm64, with commas between them.' },
]

/** Returns the parts that an item of a kind can have, and any other that it has. */
export function partsOf(item: Fields): readonly Part[] {
  const { kind } = item
  const own = kind === 'guide' ? OF_GUIDE : kind === 'qa' ? OF_ANSWER : kind === 'note' ? [] : OF_FIX
  const hasFix = own !== OF_FIX && (item['error'] !== undefined || item['solution'] !== undefined)
  return [TITLE, ...own, ...(hasFix ? OF_FIX : []), ...OF_ALL]
}

/** Returns an item with its error as a text, which is how the node takes it. */
export const editable = (item: Item): Fields => ({ ...item, error: item.error?.sample ?? item.error?.message })

export const valueAt = (json: unknown, path: string): unknown =>
  path.split('.').reduce((inner, name) => fields(inner)[name], json)

/** Sets or removes a value, and removes the objects that this leaves empty. */
export function withValue(json: Fields, path: string, value: unknown): Fields {
  const [name = '', ...rest] = path.split('.')
  const inner = rest.length > 0 ? withValue(fields(json[name]), rest.join('.'), value) : value
  const isEmpty = inner === '' || (typeof inner === 'object' && inner !== null && Object.keys(inner).length === 0)
  // The node rates a changed command again.
  const all = { ...json, [name]: isEmpty ? undefined : inner, ...(name === 'run' && { risk: undefined }) }
  return Object.fromEntries(Object.entries(all).filter(([, one]) => one !== undefined))
}

/** Returns the value of a part as a text. */
export function textOf({ path, type }: Part, json: unknown): string {
  const value = valueAt(json, path)
  if (value === undefined) return ''
  if (typeof type !== 'string')
    return (value as readonly unknown[])
      .map((row, at) => `${at + 1}. ${type.flatMap((part) => textOf(part, row) || []).join('\n')}`)
      .join('\n')
  if (type === 'ranges')
    return Object.entries(fields(value))
      .map((pair) => pair.join(' '))
      .join('\n')
  return Array.isArray(value) ? value.join(type === 'words' ? ', ' : '\n') : (value as string)
}

/** Returns the value of a part from its text. */
export function parsed({ type }: Part, text: string): unknown {
  const split = (mark: string): readonly string[] => text.split(mark).flatMap((one) => one.trim() || [])
  if (type === 'ranges')
    return Object.fromEntries(
      split('\n')
        .map((line) => /^(\S+)\s*(.*)/.exec(line) ?? [])
        .map(([, name, range]) => [name, range || '*']),
    )
  if (type === 'lines' || type === 'words') return split(type === 'lines' ? '\n' : ',')
  // The spaces of a patch belong to it.
  return type === 'code' && text.trim() !== '' ? text : text.trim()
}

/** Returns the JSON merge patch (RFC 7396) from one value to another. */
export function patchBetween(before: Fields, after: Fields): Fields {
  return Object.fromEntries(
    Object.keys({ ...before, ...after }).flatMap((name) => {
      const [old, next = null] = [before[name], after[name]]
      if (JSON.stringify(old ?? null) === JSON.stringify(next)) return []
      return [[name, isObject(old) && isObject(next) ? patchBetween(old, next) : next]]
    }),
  )
}
