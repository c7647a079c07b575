import { readJson } from '../../common/index.ts'
import { LINE_SEPARATOR } from './escaped.ts'
import { printed, wordOf } from './finding.ts'

/* Rewrites the findings of a language server, as editors and agents list them, into the lines that its tool prints. */

/** Returns a text in place of another, with as many lines, so that the lines below keep their numbers. */
const inPlaceOf = (old: string, text: string): string =>
  text.replaceAll('\n', LINE_SEPARATOR) + '\n'.repeat(old.split('\n').length - 1)

/** Longest text in which lists are looked for. UTF-16 units. */
const CHARS_MAX = 200_000
/** The start of the list that the Problems panel of VS Code copies. */
const PROBLEMS = /\[\{\s{1,8}"resource": ?"/
/** The severity of an error in that list. */
const ERROR = 8

function withProblems(text: string): string {
  const [start, end] = [text.search(PROBLEMS), text.lastIndexOf('}]') + 2]
  const list = start < 0 ? undefined : readJson(text.slice(start, end))
  if (!Array.isArray(list) || !list.every((one) => typeof one?.message === 'string')) return text
  const lines = list.map(({ code, message, resource, severity, source, startColumn, startLineNumber }) =>
    printed({
      file: wordOf(resource).replace(/^\/(?=\w:)/, ''),
      line: wordOf(startLineNumber),
      column: wordOf(startColumn),
      isError: severity === ERROR,
      message,
      code: wordOf(code),
      source: wordOf(source),
    }),
  )
  return text.slice(0, start) + inPlaceOf(text.slice(start, end), `\n${lines.join('\n')}\n`) + text.slice(end)
}

/** The start of a finding as Claude Code lists it, and as OpenCode does. */
const FINDING_START = String.raw` {0,8}(?:[✘⚠★ℹ] \[Line |(?:ERROR|WARN) \[)`
/** A finding with its line, its column and the lines of its message, or the name of the file of those below. */
const FINDING_OR_FILE = new RegExp(
  String.raw`^${FINDING_START}(\d{1,7}):(\d{1,7})\] (.+(?:\n(?!${FINDING_START}|<|\S{1,300}:$).+){0,8})` +
    String.raw`|^(?:<diagnostics file=")?([^\n"]{1,300}\.\w{1,8})(?::|">)$`,
  'gm',
)
/** The code and the source after a message of Claude Code. */
const ORIGIN = /(?: \[(\[object Object\]|[^\s[\]]{1,80})\])?(?: \(([\w -]{1,40})\))?$/
const FRAME =
  /<\/?(?:new-)?diagnostics>(?:The following new diagnostic issues were detected:)?|^LSP errors detected in .*/gm

function withFindings(text: string): string {
  if (!/[✘⚠] \[Line \d|<diagnostics file=/.test(text)) return text
  let file = 'file'
  return text.replaceAll(FRAME, '').replaceAll(FINDING_OR_FILE, (old, line, column, rest = '', heading?: string) => {
    file = heading ?? file
    if (heading !== undefined) return ''
    const [origin = '', code = '', source = ''] = (old.includes('[Line ') && ORIGIN.exec(rest)) || []
    const [message, isError] = [rest.slice(0, rest.length - origin.length), /^ *(?:✘|ERROR)/.test(old)]
    return inPlaceOf(old, printed({ code, column, file, isError, line, message, source }))
  })
}

/** The labels of buttons, links and React's stack, which are copied with a message in Chrome's console or a hover of VS Code. */
const BUTTONS =
  /(?:Understand this (?:error|warning)(?:AI)?| Error Component Stack|rustcClick for full compiler diagnostic)$/gm

/** An issue that was copied from Xcode, which begins the compiler's message with a capital letter. */
const OF_XCODE = /^([/~].{1,300}\.swift:\d{1,7}:\d{1,7}) ([A-Z'])/gm

const withXcodeIssues = (text: string): string =>
  text.includes('.swift:')
    ? text.replaceAll(OF_XCODE, (_, place: string, first: string) => `${place}: error: ${first.toLowerCase()}`)
    : text

/** A row of the Error List of Visual Studio: severity, code, message, project, file and line. */
const ERROR_LIST_ROW =
  /^(Error|Warning)(?: \(active\))?\t([A-Z]{1,8}\d{3,5})\t([^\t\n]+)\t[^\t\n]*\t([^\t\n]*)\t(\d*).*/gm
const ERROR_LIST_HEADING = /^Severity\tCode\tDescription\t.*/gm

const withErrorList = (text: string): string =>
  text
    .replaceAll(ERROR_LIST_HEADING, '')
    .replaceAll(
      ERROR_LIST_ROW,
      (_, level: string, code: string, message: string, file: string, line: string) =>
        `${file || 'project'}(${line || 1},1): ${level.toLowerCase()} ${code}: ${message}`,
    )

export const withDiagnosticsPrinted = (text: string): string =>
  text.length > CHARS_MAX
    ? text
    : withXcodeIssues(withErrorList(withFindings(withProblems(text)))).replaceAll(BUTTONS, '')
