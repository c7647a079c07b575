import { distinctTerms } from '../common/index.ts'
import type { Occurrence } from './occurrence.ts'

/** Labels of details below an error, such as PostgreSQL's `DETAIL:`. */
const LABEL = /^\s*(?:DETAIL|Details?|Reason|Because|Cause|Error message|Warning)\s*[:=]/i
/** An entry of a list: "- Changes must be made through a pull request." */
const ENTRY = /^\s*[-*•]\s+\w/
/** The time and process id that a server prints before each line, and what git prints before lines of a server. */
const SERVER_PREFIX = /^(?:.{0,80}?\s(?=DETAIL:)|remote: )/
const FRAME = /^\s*(?:at |File "|from \S+:\d+:in |\d+\s*\||\||\^|~)/
/** A file in a list, as git prints it: files differ in every project. */
const FILE = /^\s+[\w@.-]*[./][\w@./-]+$/
const NOTES_MAX = 4

const indent = (line: string): number => line.length - line.trimStart().length

/** Returns the words of the detail lines below an error, without its stack. */
export function notesOf(lines: readonly string[], primary: Occurrence | null): readonly string[] {
  if (primary === null) return []
  const depth = indent(lines[primary.start] ?? '')
  const notes: string[] = []
  const hasBlankLine = lines[primary.start + 1] === '' && LABEL.test(lines[primary.start + 2] ?? '')
  for (const full of lines.slice(primary.start + (hasBlankLine ? 2 : 1))) {
    const line = full.replace(SERVER_PREFIX, '')
    const isNote = line.trim() !== '' && (indent(line) > depth || LABEL.test(line) || ENTRY.test(line))
    if (!isNote || FRAME.test(line) || notes.length === NOTES_MAX) break
    if (!FILE.test(line)) notes.push(line)
  }
  const inMessage = new Set(distinctTerms(primary.message))
  return distinctTerms(notes.join('\n')).filter((term) => !inMessage.has(term))
}
