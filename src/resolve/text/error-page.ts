import { withoutEntities } from './escaped.ts'
import { flatMapLines, type LinesWithLevels } from './log-level.ts'

const PAGE_START = /^(?:<!doctype html|<html\b|<Error>$)/i
const PAGE_END = /<\/(?:html|Error)>/i
/** The title of a web server's error page, or the code in the XML of a storage service. */
const FAILURE =
  /<(?:title|h1)>\s{0,8}(?:error(?: response)?[<:]|(?:HTTP Status |Error )?[45]\d\d\b)|<\/Code>\s{0,20}<Message>/i
/** A longer page belongs to an application, and has much other text. */
const PAGE_LINES_MAX = 60
const PAGE_CHARS_MAX = 16_000

const HIDDEN = /<(script|style)\b[^<>]{0,200}(?<!\/)>[^]*?(?:<\/\1>|$)/gi
const LINE_BREAK = /<(?:br ?\/?|\/(?:title|h\d|p|div|pre))>/gi
const TAG = /<[!/]?[a-z][^<>\n]{0,400}>/gi

/** Replaces the first page in a text by what a browser shows, if it is the error page of a server. */
export function withPageAsText(text: LinesWithLevels): LinesWithLevels {
  const { lines } = text
  const start = lines.findIndex((line) => PAGE_START.test(line))
  if (start < 0) return text
  const rows = lines.slice(start, start + PAGE_LINES_MAX)
  // A page need not be closed.
  const count =
    rows.findIndex((row) => PAGE_END.test(row)) + 1 || rows.findLastIndex((row) => row.startsWith('<')) + 1
  const page = rows.slice(0, count).join('\n')
  if (page.length > PAGE_CHARS_MAX || !FAILURE.test(page)) return text
  const shown = page
    .replaceAll(HIDDEN, (hidden) => hidden.replaceAll(/.+/g, ''))
    .replace(/<Message>(\s*)/, '$1Error: ')
    .split('\n')
    .map(linesOfRow)
  // Only the first row of a logged page has the level.
  const levels = [...text.levels].fill(text.levels[start] ?? '', start, start + count)
  return flatMapLines({ ...text, levels }, (line, at) => shown[at - start] ?? [line])
}

const linesOfRow = (row: string): readonly string[] =>
  row
    .trim()
    .split(LINE_BREAK)
    .map((part) => withoutEntities(part.replaceAll(TAG, '')).trimEnd())
    // The title "Error" would be read as the head of the stack below it.
    .filter((line) => line !== '' && line !== 'Error')
