import { createRequire } from 'node:module'
import type * as Yaml from 'yaml'
import {
  CAPTURE_MODES,
  decodeText,
  LOG_BYTES_MIN,
  LOG_LEVELS,
  messageOf,
  nearest,
  NODE_NAME,
  NODE_NAME_RULE,
  QUESTION_MODES,
  ROLES,
  SwarmError,
  VISIBILITIES,
} from '../common/index.ts'
import { readRegularFile } from '../common/files/index.ts'
import { FileCache } from './files.ts'

/* The only reader of `.mcp-swarm.yaml`. Whatever it does not understand is a fault, because it may be meant as an opt-out. */

/** A file has seven settings at most, and the time to parse grows with the square of its keys. */
const FILE_BYTES_MAX = 32 * 1024
const FILES_MAX = 1_000
/** A read may fail for a reason that passes, such as too many open files. */
const CACHED_MS_MAX = 60_000

type ValueRule = readonly [isValid: (value: unknown) => boolean, advice: string]
const oneOf = (values: readonly unknown[]): ValueRule => [
  (value) => values.includes(value),
  `use ${values.slice(0, -1).join(', ')} or ${String(values.at(-1))}`,
]

/** Settings that a project may set. They exclude admission and listeners, because others write its file. */
const RULES: ReadonlyMap<string, ValueRule> = new Map([
  ['name', [(value) => typeof value === 'string' && NODE_NAME.test(value), NODE_NAME_RULE]],
  ['role', oneOf(ROLES)],
  ['capture', oneOf(CAPTURE_MODES)],
  ['questions', oneOf(QUESTION_MODES)],
  ['share.visibility', oneOf(VISIBILITIES)],
  ['log.level', oneOf(LOG_LEVELS)],
  [
    'log.bytesMax',
    [(value) => Number.isSafeInteger(value) && Number(value) >= LOG_BYTES_MIN, `use ${LOG_BYTES_MIN} or more`],
  ],
])
const GROUPS: ReadonlySet<string> = new Set(['log', 'share'])

interface ProjectEntry {
  readonly value: unknown
  readonly line: number
}

export interface ProjectFile {
  readonly path: string
  /** Settings by their dotted names. With a fault, they are those that could be read, and may be invalid. */
  readonly entries: ReadonlyMap<string, ProjectEntry>
  /** The first fault, with the path and the line. */
  readonly fault: string | undefined
}

const files = new FileCache<ProjectFile>(FILES_MAX, CACHED_MS_MAX)

/** Returns the settings and the fault of a project file. A missing one has a fault too. */
export const readSettingsFile = (path: string): ProjectFile =>
  files.get([path], () => {
    const unread = (fault: string): ProjectFile => ({ path, entries: new Map(), fault })
    // A link is followed out of the project, because the file can only narrow what leaves.
    const bytes = readRegularFile(path, FILE_BYTES_MAX)
    if (!bytes) return unread(`${path} is not a readable file of at most ${FILE_BYTES_MAX / 1024} KiB`)
    const decoded = decodeText(bytes)
    try {
      const parsed = parse(path, decoded.ok ? decoded.text : bytes.toString())
      return decoded.ok ? parsed : { ...parsed, fault: `${path}, line ${decoded.line}: the text is not UTF-8` }
    } catch (error) {
      return unread(`${path} cannot be parsed: ${messageOf(error)}`)
    }
  })

/** Returns the error for a fault, for commands that cannot go on without the file. */
export const projectFileError = (fault: string): SwarmError =>
  new SwarmError(
    'SWARM_BAD_CONFIG',
    fault,
    'Correct or remove the file. Until then, nothing of this project is shared automatically.',
  )

/** The build puts the library into a file of its own, and defines this as its path. */
declare const YAML_MODULE: string | undefined

/** Loads the library on demand: that takes longer than a hook does, and most projects have no file. */
const loadYaml = (): typeof Yaml =>
  createRequire(`${import.meta.dirname}/`)(typeof YAML_MODULE === 'string' ? YAML_MODULE : 'yaml')

function parse(path: string, text: string): ProjectFile {
  const { isMap, isNode, isScalar, LineCounter, parseDocument } = loadYaml()
  const lineCounter = new LineCounter()
  const { contents, errors } = parseDocument(text, { lineCounter, prettyErrors: false })
  // An error at the end of the text, such as a missing bracket, belongs to the last line with text.
  const lineAt = (offset = 0): number => lineCounter.linePos(Math.min(offset, text.trimEnd().length)).line
  const faults = errors.map(({ message, pos }) => ({
    line: lineAt(pos[0]),
    why: `invalid YAML: ${message.replace(/; please use .*/, '')}`,
  }))
  const entries = new Map<string, ProjectEntry>()
  const visit = (node: unknown, group?: string): void => {
    if (!isNode(node) || (isScalar(node) && node.value === null)) return
    if (!isMap(node)) {
      const why = group ? `\`${group}\` is a group of settings` : 'the file does not contain settings'
      return void faults.push({ line: lineAt(node.range?.[0]), why })
    }
    for (const pair of node.items) {
      const name = String(pair.key)
      const key = group ? `${group}.${name}` : name
      if (GROUPS.has(key)) {
        visit(pair.value, key)
        continue
      }
      const line = lineAt(isNode(pair.key) ? pair.key.range?.[0] : node.range?.[0])
      const value = isScalar(pair.value) ? pair.value.value : undefined
      const why = faultOf(key, name, value)
      if (why) faults.push({ line, why })
      if (RULES.has(key)) entries.set(key, { value, line })
    }
  }
  visit(contents)
  const [first] = faults
  return { path, entries, fault: first && `${path}, line ${first.line}: ${first.why}` }
}

/** Returns what is wrong with a setting. `written` is its key without the group around it. */
function faultOf(key: string, written: string, value: unknown): string | undefined {
  const rule = RULES.get(key)
  if (!rule) {
    const close = nearest(key, [...RULES.keys(), ...GROUPS])
    const hint = close ? `did you mean \`${close}\`?` : `it may set ${[...RULES.keys()].join(', ')}`
    return `a project's file may not set \`${key}\`; ${hint}`
  }
  const [group, leaf] = written.split('.')
  if (leaf) return `\`${key}\` must be written in two levels: \`${group}:\` and below it, indented, \`${leaf}:\``
  const [isValid, advice] = rule
  return isValid(value) ? undefined : `the value of \`${key}\` is not valid: ${advice}`
}
