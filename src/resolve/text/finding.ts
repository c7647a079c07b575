import { isObject } from '../../common/index.ts'

/** An error or a warning of a compiler or a linter, with its place in a file. */
export interface Finding {
  readonly file: string
  readonly line: string
  readonly column: string
  readonly isError: boolean
  readonly message: string
  readonly code: string
  /** The name of the tool; empty if it is unknown. */
  readonly source: string
}

/** Returns a text or a number, also that of `{ "text": … }` and `{ "value": … }`. */
export function wordOf(value: unknown): string {
  const inner = isObject(value) ? (value['text'] ?? value['value']) : value
  return typeof inner === 'string' || typeof inner === 'number' ? String(inner) : ''
}

const WEB_FILE = /\.(?:[cm]?[jt]sx?|vue|svelte|s?css|less)$/
/** The name of a rule of ESLint, Stylelint or ty, or that of a linter for Go. */
const RULE = /^[@a-z][a-z\d/-]*$/

/** Returns a finding as its tool prints it by default, so that the rules of that tool read it. */
export function printed({ code, column, file, isError, line, message, source }: Finding): string {
  const [first = '', ...details] = message.split('\n')
  const [level, place] = [isError ? 'error' : 'warning', `${file}:${line}:${column}`]
  const below = details.map((detail) => `\n  ${detail.trim()}`).join('')
  const isRule = source === '' && RULE.test(code)
  const tsCode = /^(?:ts|typescript|js)/i.test(source || code) ? /^(?:TS)?(\d{4,5})$/.exec(code)?.[1] : undefined
  if (tsCode !== undefined) return `${file}(${line},${column}): ${level} TS${tsCode}: ${first}${below}`
  if (/^CS\d{4}$/.test(code)) return `${file}(${line},${column}): ${level} ${code}: ${first}`
  if (/^report[A-Z]/.test(code)) return `${place} - ${level}: ${first} (${code})${below}`
  if (/^SC\d{4}$/.test(code)) return `In ${file} line ${line}:\n^-- ${code} (${level}): ${first}`
  if (/^lint\/\w+\/\w+$/.test(code)) return `${place} ${code} ━━━\n\n  ${isError ? '×' : '!'} ${first}`
  if (/^[\w-]+\([\w/-]+\)$/.test(code)) return `  ${isError ? '×' : '⚠'} ${code}: ${first}\n   ╭─[${place}]`
  if (/^eslint/i.test(source) || (WEB_FILE.test(file) && isRule))
    return `${file}\n  ${line}:${column}  ${level}  ${first.replace(/\.$/, '')}  ${code}`
  if (/^mypy/i.test(source) && code !== '') return `${place}: ${level}: ${first}  [${code}]${below}`
  if (/\.pyi?$/.test(file)) {
    if (/^[CEFRW]\d{4}$/.test(code)) return `${place}: ${code}: ${first} (${code})`
    if (/^[A-Z]{1,4}\d{3,4}$/.test(code)) return `${place}: ${code} ${first}`
    if (isRule) return `${level}[${code}]: ${first}\n --> ${place}`
  }
  if (file.endsWith('.go') && isRule) return `${place}: ${first} (${code})`
  if (file.endsWith('.rs'))
    return `${level}${/^E\d{4}$/.test(code) ? `[${code}]` : ''}: ${first}\n --> ${place}${below}`
  return file.endsWith('.go') && isError ? `${place}: ${first}${below}` : `${place}: ${level}: ${first}${below}`
}
