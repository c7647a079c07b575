import { AWS_CALL } from '../tables/clients.ts'
import { SPAN_LINES_MAX } from '../limits.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { endOf, indent, shortType } from './tool.ts'

const HEAD = /Traceback \(most recent call last\)/
const FRAME = /^\s*File "[^"]{1,300}", line \d{1,7}, in \S/
/** Last line of a traceback: `package.SomeError: message`, the type alone, or Starlark's `Error in fail: message`. */
const EXCEPTION = /^((?:[A-Za-z_]\w*\.){0,8}[A-Za-z_]\w*)(?:(?<=^Error) in \w+)?(?::\s(.*)|:?$)/
/** A frame of Bazel's language Starlark; those of Python have no column. */
const STARLARK_FRAME = /", line \d+, column \d+, in /
/** The line between two chained exceptions. */
export const LINK = /^(?:The above exception was the direct cause|During handling of the above exception)/
const CHAIN = new RegExp(`${LINK.source}|^$`)
/** The border that Python draws around the exceptions of an `ExceptionGroup`. */
const BOX = /^\s*(?:\| ?|\+-[+-].*$|\+ (?=Exception Group))/
/** A further line of a message. */
const INDENTED = /^(?:\s{2,}|\t)(?!\[end of output\]|File "|[~^]+\s*$)\S/
export const LINKS_MAX = 8
const STRAY_LINES_MAX = 3

/** Reads a Python traceback and those chained to it; the first exception printed is the root cause. */
export function traceback(lines: readonly string[], at: number, depth = 0): Draft | undefined {
  const found = singleTraceback(lines, at, depth)
  if (!found) return undefined
  const link = endOf(lines, found.end, CHAIN, 8)
  const last = depth < LINKS_MAX && HEAD.test(lines[link] ?? '') ? traceback(lines, link, depth + 1) : undefined
  if (!last) return { ...found, end: found.cause?.end ?? found.end }
  // PyTorch prints the error of a worker below its own.
  if (lines[link]?.startsWith('Original ')) return { ...found, end: last.end, cause: last }
  const frames = lines.slice(at, found.end).filter((line) => /^\s*File /.test(line))
  return causedBy(last, { ...found, isInternal: isInternal(found, frames) })
}

/** Lines at the start of a text in which a traceback may begin without its heading. */
const HEADLESS_LINES = 8
/** The name of an exception. After a mere dump of a stack, any word may follow. */
const EXCEPTION_NAME = /(?:^e|E)rror$|^timeout$|Exception$|^[A-Z]\w*[a-z][A-Z]/

/** Returns whether a line is a frame at the start of a text: `tail` has cut off what came before. */
export const isHeadless = (line: string, at: number): boolean => at < HEADLESS_LINES && FRAME.test(line)

/** Reads a traceback from its first remaining frame. */
export function headless(lines: readonly string[], at: number): Draft | undefined {
  const found = traceback(lines, at)
  return EXCEPTION_NAME.test(found?.type ?? '') ? found : undefined
}

/** Reads one traceback of a chain. The cause of an `ExceptionGroup` is its first member. */
function singleTraceback(lines: readonly string[], start: number, depth: number): Draft | undefined {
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
    ...(STARLARK_FRAME.test(lines[start + 1] ?? '') && { tool: 'bazel', language: undefined }),
    message: isGroup ? firstLine : message,
    weight: isLostWorker(lines, start, at) ? WEIGHT.stack - 2 : WEIGHT.stack,
    start,
    end: isGroup ? at + 1 : end,
    cause: member >= 0 && depth < LINKS_MAX ? traceback(lines, end + member, depth + 1) : undefined,
  }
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
  return /\w \w+ \w/.test(text) && !CHAIN.test(text) && !HEAD.test(text) ? first + 1 : end
}

/** Returns whether a traceback ends in the pipe to another process, whose own error is the cause. */
const isLostWorker = (lines: readonly string[], start: number, end: number): boolean =>
  /multiprocessing[/\\]connection\.py/.test(lines.slice(start, end).findLast((line) => /^\s*File "/.test(line)) ?? '')

/** The exceptions with which Python's own operations fail, and which libraries catch to say what was wrong. */
const LOOKUP = /^(?:Key|Index|Attribute|Value|Type)Error$|^InvalidOperation$/
/** A file of an installed package or of the standard library. */
const LIBRARY = /(?:site|dist)-packages|[/\\](?:lib[/\\]python\d|Lib[/\\])|\.p(?:xi|yx)\b|<frozen /
/** An exception that passed more frames was not expected where it was caught. */
const INTERNAL_FRAMES_MAX = 3
/** A frame that Python prints only before version 3.12. */
const COMPREHENSION = / in <(?:list|dict|set)comp>/

/** A frame in a module of tests. */
const TEST_MODULE = /(?:^|[/\\"])(?:test_\w{1,200}|\w{1,200}_test)\.py\b/

/**
 * Returns whether an exception was meant to be caught: a test raised it to try a handler, or a library caught its own.
 * `frames`: the lines with its files, from the catch to the raise.
 */
export const isInternal = (error: Draft, frames: readonly string[]): boolean =>
  (error.type !== 'AssertionError' && TEST_MODULE.test(frames.at(-1) ?? '') && !LIBRARY.test(frames.at(-1) ?? '')) ||
  isFailedLookup(error, frames)

const isFailedLookup = ({ message, type = '' }: Draft, frames: readonly string[]): boolean =>
  LOOKUP.test(type) &&
  frames.length > 0 &&
  frames.filter((frame) => !COMPREHENSION.test(frame)).length <= INTERNAL_FRAMES_MAX &&
  frames.every((frame) => LIBRARY.test(frame)) &&
  // These show that two versions do not fit.
  !/^module '|unexpected keyword argument/.test(message)

/** Appends an exception to the end of a chain of causes. */
export const causedBy = (last: Draft, first: Draft): Draft => ({
  ...last,
  cause: last.cause ? causedBy(last.cause, first) : first,
})
