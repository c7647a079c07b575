import { SPAN_LINES_MAX } from '../limits.ts'
import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import { AWS_CALL } from '../tables/clients.ts'
import { endOf, indent, shortType } from './span.ts'

const HEAD = /Traceback \(most recent call last\)/
const FRAME = /^\s*File "[^"]{1,300}", line \d{1,7}, in \S/
/** Last line of a traceback: `package.SomeError: message`, the type alone, or Starlark's `Error in fail: message`. */
const EXCEPTION = /^((?:[A-Za-z_]\w*\.){0,8}[A-Za-z_]\w*)(?:(?<=^Error) in \w+)?(?::\s(.*)|:?$)/
/** The line between two chained exceptions. */
const LINK = /^(?:The above exception was the direct cause|During handling of the above exception)/
/** The border that Python draws around the exceptions of an `ExceptionGroup`. */
const BOX = /^\s*(?:\| ?|\+-[+-].*$|\+ (?=Exception Group))/
/** A further line of a message. */
const INDENTED = /^(?:\s{2,}|\t)(?!\[end of output\]|File "|[~^]+\s*$)\S/
const GROUPS_MAX = 8
const STRAY_LINES_MAX = 3

/** Reads a Python traceback. The cause of an `ExceptionGroup` is its first member. */
export function traceback(lines: readonly string[], start: number, depth = 0): DraftOccurrence | undefined {
  const raised = exceptionBelow(lines, start)
  if (!raised) return undefined
  const { at, end, firstLine, type } = raised
  const message = [firstLine, ...lines.slice(at + 1, end).map((one) => one.trim())].join('\n').trim()
  // The same error of the AWS command line has this tool, code and operation.
  const aws = AWS_CALL.exec(firstLine)?.groups
  const isGroup = type.endsWith('ExceptionGroup')
  const member = isGroup ? lines.slice(end, end + 6).findIndex((one) => HEAD.test(one)) : -1
  return {
    by: 'tool',
    tool: 'python',
    language: 'python',
    type: shortType(type),
    ...(aws && { tool: 'aws', ...aws }),
    message: isGroup ? firstLine : message,
    weight: WEIGHT.stack,
    start,
    end: isGroup ? at + 1 : end,
    cause: member >= 0 && depth < GROUPS_MAX ? traceback(lines, end + member, depth + 1) : undefined,
  }
}

/** Lines at the start of a text in which a traceback may begin without its heading. */
const HEADLESS_LINES = 8
/** The name of an exception. After a mere dump of a stack, any word may follow. */
const EXCEPTION_NAME = /(?:^e|E)rror$|^timeout$|Exception$|^[A-Z]\w*[a-z][A-Z]/

/** Returns whether a line is a frame at the start of a text: `tail` has cut off what came before. */
export const isHeadless = (line: string, at: number): boolean => at < HEADLESS_LINES && FRAME.test(line)

/** Reads a traceback from its first remaining frame. */
export function headless(lines: readonly string[], at: number): DraftOccurrence | undefined {
  const found = traceback(lines, at)
  return EXCEPTION_NAME.test(found?.type ?? '') ? found : undefined
}

/** Skips the frames of a traceback, and returns its exception with the span of the message. */
function exceptionBelow(lines: readonly string[], start: number) {
  const unboxed = (at: number): string => (lines[at] ?? '').replace(BOX, '')
  // IPython prints the type before "Traceback"; rich draws a box around the frames.
  const announcedType = /^\s*(\w{2,60})\s{2,}Traceback/.exec(lines[start] ?? '')?.[1] ?? ''
  const headIndent = Math.max(0, indent(unboxed(start)) - (FRAME.test(lines[start] ?? '') ? 2 : 0))
  let strayLines = 0
  for (let at = start + 1; at < Math.min(lines.length, start + SPAN_LINES_MAX); at++) {
    const line = unboxed(at)
    if (/^[\s~^]*$|^[│╰└]/.test(line) || indent(line) > headIndent || !line.startsWith(announcedType)) continue
    const [, type, firstLine = ''] = EXCEPTION.exec(line.trim()) ?? []
    if (type) return { type, firstLine, at, end: endOfMessage(lines, at, announcedType !== '') }
    // Lines wrapped by the terminal are unindented too, so a few that are not exceptions are tolerated.
    if (++strayLines > STRAY_LINES_MAX) break
  }
  return undefined
}

/** Returns the index after the message of the exception in line `at`. Within a box it has one line. */
function endOfMessage(lines: readonly string[], at: number, isIPython: boolean): number {
  if (/^\s*[|+]/.test(lines[at] ?? '')) return at + 1
  // pip indents a whole traceback, and goes on at the same depth.
  const depth = indent(lines[at] ?? '')
  const end = endOf(lines, at + 1, depth === 0 ? INDENTED : new RegExp(`^ {${depth}}${INDENTED.source.slice(1)}`), 5)
  // After a bare colon the message starts with a line break. Only IPython prints the colon without a message.
  if (end > at + 1 || isIPython || !/^\s*[\w.]+(?:Error|Exception):\s*$/.test(lines[at] ?? '')) return end
  const first = endOf(lines, end, /^\s*$/, 2)
  const text = lines[first] ?? ''
  return /\w \w+ \w/.test(text) && !LINK.test(text) && !HEAD.test(text) ? first + 1 : end
}

/** Lines between an exception and the sentence that chains it to the next one. pytest prints its place there. */
const LINK_LINES = 4

/** Makes each exception of Python the cause of the next one, if a sentence between them says so. */
export function chained(drafts: readonly DraftOccurrence[], lines: readonly string[]): DraftOccurrence[] {
  const result: DraftOccurrence[] = []
  let cause: DraftOccurrence | undefined
  for (const draft of drafts) {
    if (draft.language !== 'python') {
      result.push(draft)
      continue
    }
    const linked = cause ? { ...draft, cause } : draft
    cause = lines.slice(draft.end, draft.end + LINK_LINES).some((line) => LINK.test(line)) ? linked : undefined
    if (!cause) result.push(linked)
  }
  return cause ? [...result, cause] : result
}
