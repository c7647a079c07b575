import { type Fields, isObject, matchesIn, readJson } from '../../common/index.ts'
import { TAIL_LINES } from '../limits.ts'
import { withoutEntities } from './escaped.ts'
import { type Finding, printed, wordOf } from './finding.ts'
import { flatMapLines, type LinesWithLevels } from './log-level.ts'

/*
 * Rewrites the reports that linters, compilers and test runners write for programs into what they print for people:
 * JSON, Checkstyle's XML, and the annotations of GitHub Actions and Azure Pipelines. Fields are found by their names,
 * since the tools have no common schema.
 */

const MESSAGES = 'message description text Text'.split(' ')
const FILES = 'file filePath filename Filename path uri source sourcepath'.split(' ')
const LINES = 'line Line row startLine linenumber begin'.split(' ')
const COLUMNS = 'column Column col character startColumn columnnumber'.split(' ')
const CODES = 'ruleId code rule check_name FromLinter category message-id messageId'.split(' ')
const LEVELS = 'severity Severity level kind type'.split(' ')
/** Fields that hold the place of a finding, or a part of it. */
const PLACES =
  'location locations physicalLocation artifactLocation region range positions lines labels span start begin caret Pos'.split(
    ' ',
  )
/** A log record has a message, a file and a line too. */
const OF_RECORD = 'time ts timestamp @timestamp stack'.split(' ')
/** A code with the name of its tool: `ShellCheck.SC2168`, `ruff (F401)`. */
const QUALIFIED_CODE = /^(?:(?:ShellCheck|eslint\.rules)\.(.+)|\w{1,20} \((\S+)\))$/
const MINOR = /^(?:[01]|warn|info|note|hint|style|minor|convention|refactor)/i
const DEPTH_MAX = 12

function fieldOf(fields: Fields, keys: readonly string[]): string {
  const key = keys.find((one) => wordOf(fields[one]) !== '')
  return key === undefined ? '' : wordOf(fields[key])
}

/** Returns an object and those in it that hold its place. */
const withPlaces = (fields: Fields, depth = 0): readonly Fields[] => [
  fields,
  ...(depth === DEPTH_MAX ? [] : PLACES)
    .map((key) => [fields[key]].flat()[0])
    .filter(isObject)
    .flatMap((inner) => withPlaces(inner, depth + 1)),
]

const fileIn = (value: unknown): string | undefined => /^(?:file:\/\/)?(.{1,300}\.\w{1,12})$/.exec(wordOf(value))?.[1]
const fileOf = (places: readonly Fields[]): string | undefined =>
  places.flatMap((place) => FILES.map((key) => fileIn(place[key]))).find(Boolean)

/** Returns a message without the place and the code that some reports repeat in it. */
function bareMessage(text: string, code: string): string {
  const rest = text.replace(/^\S{1,300}:\d{1,7}:\d{1,7}: /, '')
  // A name such as "unused" may be the first word of the message.
  const prefix = [`${code}: `, ...(/\d/.test(code) ? [`${code} `] : [])].find((one) => rest.startsWith(one)) ?? ''
  return rest.slice(prefix.length, code !== '' && rest.endsWith(` (${code})`) ? -code.length - 3 : undefined)
}

/** Reads a finding. `outerFile`: that of the list which it is in. */
function findingOf(fields: Fields, outerFile?: string): Finding | undefined {
  const text = fieldOf(fields, MESSAGES)
  if (text === '' || OF_RECORD.some((key) => key in fields)) return undefined
  const [given, level] = [fieldOf(fields, CODES).replace(QUALIFIED_CODE, '$1$2'), fieldOf(fields, LEVELS)]
  if (given === '' && level === '') return undefined
  const places = withPlaces(fields)
  const numberOf = (keys: readonly string[]): string | undefined =>
    places.map((place) => fieldOf(place, keys)).find((word) => /^\d{1,7}$/.test(word))
  const [file, line] = [outerFile ?? fileOf(places), numberOf(LINES)]
  if (file === undefined || line === undefined) return undefined
  // ShellCheck's JSON has only the number.
  const code = /^[123]\d{3}$/.test(given) && 'level' in fields ? `SC${given}` : given
  return {
    file,
    line,
    column: numberOf(COLUMNS) ?? '1',
    isError: !MINOR.test(level),
    message: bareMessage(text, code),
    code,
    // A parsing error of ESLint has no rule, and the codes of mypy look like those of ty.
    source: 'fatal' in fields ? 'eslint' : 'hint' in fields ? 'mypy' : '',
  }
}

const objectsIn = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.filter(isObject) : [])

/** Returns the failures of a test file. Jest has them in its `message`, Vitest only an error of the whole file. */
function failuresOf({ assertionResults, message, name }: Fields): readonly string[] {
  if (message) return [wordOf(message)]
  const file = fileIn(name) ?? ''
  return objectsIn(assertionResults).flatMap(({ failureMessages: failures, fullName }) =>
    Array.isArray(failures) && failures.length > 0
      ? [` FAIL  ${file} > ${wordOf(fullName)}`, ...failures.map(wordOf), '']
      : [],
  )
}

/** Returns the printed forms of the findings and failed tests at any depth of a value. */
function entriesOf(value: unknown, file?: string, depth = 0): readonly string[] {
  if (depth === DEPTH_MAX) return []
  if (Array.isArray(value)) return value.flatMap((one) => entriesOf(one, file, depth + 1))
  if (!isObject(value)) return []
  if ('testResults' in value) return objectsIn(value['testResults']).flatMap(failuresOf)
  const finding = findingOf(value, file)
  if (finding) return [printed(finding)]
  const inner = Object.values(value).filter((one) => typeof one === 'object')
  return inner.length === 0 ? [] : entriesOf(inner, fileOf([value]) ?? file, depth + 1)
}

const JSON_START = /^(?:\[?\{(?: ?"|$)|\[$)/
/** A field that only reports have, which saves parsing other JSON. */
const OF_REPORT = /"(?:[Cc]olumn|character|startColumn|begin|testResults)": ?[\d[{]/

/** Returns the end of the JSON that starts in a line: its rows are indented, up to the closing bracket. */
function endOfJson(lines: readonly string[], start: number): number {
  let end = start + 1
  if (!/[[{]$/.test(lines[start] ?? '')) return end
  while (/^\s/.test(lines[end] ?? '')) end += 1
  return end + 1
}

const ATTRIBUTE = /(?<= )(\w{1,20})=(?:"([^"]*)"|'([^']*)')/g
const attributesOf = (tag: string): Fields =>
  Object.fromEntries(matchesIn(tag, ATTRIBUTE).map((hit) => [hit[1], withoutEntities(hit[2] ?? hit[3] ?? '')]))

/** Returns the findings in Checkstyle's XML, which has the rule in `source`. */
const entriesOfCheckstyle = (xml: string): readonly string[] =>
  xml.split(/<file(?= )/).flatMap((part) => {
    const [head = '', ...errors] = part.split(/<error(?= )/)
    const findings = errors.map(attributesOf).map((fields) => ({ ...fields, code: fields['source'] }))
    return entriesOf(findings, fileIn(attributesOf(head)['name']))
  })

const ANNOTATION = /^(?:::(error|warning) (.{1,800}?)::|##vso\[task\.logissue ([^\]]{1,800})\])(.+)/
const ANNOTATION_ESCAPE = /%(?:0A|0D|25|2C|3A)/g

/** Returns the finding in an annotation of a linter, which names its rule. Other annotations are read as text. */
function entriesOfAnnotation(line: string): readonly string[] {
  const [, level, ofGithub, ofAzure = '', escaped = ''] = ANNOTATION.exec(line) ?? []
  const decoded = (text: string): string => text.replaceAll(ANNOTATION_ESCAPE, (escape) => decodeURIComponent(escape))
  const pairs = (ofGithub?.split(',') ?? ofAzure.split(';')).map((pair) => pair.split('=').map(decoded))
  const fields: Fields = Object.fromEntries(pairs)
  const finding = findingOf({ level, code: fields['title'], ...fields, message: decoded(escaped) })
  return finding && /^\S+$/.test(finding.code) ? [printed(finding)] : []
}

/** Returns the entries of the report that starts in a line, and the line after it. */
function reportAt(lines: readonly string[], at: number): readonly [entries: readonly string[], end: number] {
  const line = lines[at] ?? ''
  if (/^(?:::|##vso)/.test(line)) return [entriesOfAnnotation(line), at + 1]
  if (/^(?:<\?xml[^>]{0,80}>)?<checkstyle\b/.test(line)) {
    let end = at + 1
    while (/^\s*</.test(lines[end] ?? '')) end += 1
    return [entriesOfCheckstyle(lines.slice(at, end).join(' ')), end]
  }
  if (!JSON_START.test(line)) return [[], at + 1]
  const end = endOfJson(lines, at)
  const json = lines.slice(at, end).join('')
  return [OF_REPORT.test(json) ? entriesOf(readJson(json)) : [], end]
}

export function withReportsPrinted(text: LinesWithLevels): LinesWithLevels {
  const replaced = new Map<number, readonly string[]>()
  for (let at = 0; at < text.lines.length;) {
    const [entries, end] = reportAt(text.lines, at)
    if (entries.length > 0)
      for (let row = at; row < end; row++)
        replaced.set(row, row === at ? entries.join('\n').split('\n', TAIL_LINES) : [])
    at = end
  }
  return replaced.size === 0 ? text : flatMapLines(text, (line, at) => replaced.get(at) ?? [line])
}
