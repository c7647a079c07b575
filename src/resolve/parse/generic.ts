import { firstChars, prefilter } from '../../common/index.ts'
import { withoutBody } from '../clients.ts'
import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import { PERSONAL } from '../tables/personal.ts'
import { bodyIn } from '../text/response-body.ts'
import { ADVICE, DECORATION, EXCERPT, PREAMBLE, SOURCE, TRAILER } from '../tools/noise.ts'
import { KEYWORD, ONE_LINE, STEP } from '../tools/shared.ts'
import { LABELLED_FORMS, TYPED_FORMS } from '../tools/unknown.ts'
import { LOGGED_FRAME, NAMED_FRAME } from './frames.ts'
import { isNoise } from './noise.ts'
import { endOf } from './span.ts'
import { type Reader, readersOf, type Row } from './tool.ts'

/* Reads the errors of unknown programs. */

type Reading = Pick<DraftOccurrence, 'message' | 'weight'> & Partial<DraftOccurrence>

function readerOf(rows: readonly Row[]): Reader['read'] {
  const likely = prefilter(
    readersOf({ names: '', errors: rows.map((row) => ({ block: ONE_LINE, ...row })) }),
    ({ pattern }) => pattern,
  )
  return (lines, at) =>
    likely(lines[at] ?? '').reduce<DraftOccurrence | undefined>(
      (found, { read }) => found ?? read(lines, at),
      undefined,
    )
}
const readTyped = readerOf(TYPED_FORMS)
const readLabelled = readerOf(LABELLED_FORMS)

/** The failure comes first in a line; a policy or a row of a table after it can be of any length. */
const LINE_CHARS = 2000
/** Lines on each side that the rows for unknown programs may search. */
const AROUND_LINES = 12
const EXCERPT_LINES_MAX = 20

export function generic(lines: readonly string[], at: number): DraftOccurrence | undefined {
  const line = firstChars(lines[at] ?? '', LINE_CHARS)
  if (isNoise(line) || SOURCE.test(line) || LOGGED_FRAME.test(line)) return undefined
  const from = Math.max(0, at - AROUND_LINES)
  const around = lines.slice(from, at + AROUND_LINES).with(at - from, line)
  const reading =
    readTyped(around, at - from) ??
    readBody(line) ??
    readLabelled(around, at - from) ??
    readByKeyword(line, lines[at - 1] ?? '')
  if (!reading) return undefined
  const end = endOf(lines, Math.max(at + 1, from + (reading.end ?? 0)), EXCERPT, EXCERPT_LINES_MAX)
  return { tool: '', ...reading, by: 'generic', message: withoutBoilerplate(reading.message), start: at, end }
}

function readBody(line: string): Reading | undefined {
  const body = bodyIn(line)
  return body?.isFailure ? { message: body.reason, weight: WEIGHT.labelled } : undefined
}

/** "Error" as the first word of a sentence rather than a label: `Error syncing pod`. */
const SENTENCE = /^\s*(?:[Ff]atal )?[Ee]rror [a-z]/
/** A name in which such a word may stand by chance: `x86_64-unknown-linux-gnu`, `--fail-on-missing`, `Api.Timeout`. */
const COMPOUND = /\b\w{1,80}(?:[-./\\]\w{1,80}){1,20}|\btimeout[:=] ?\d/gi

/** Reads a line in which only a word such as "failed" shows an error. */
function readByKeyword(line: string, above: string): Reading | undefined {
  const message = line.trim()
  const isSentence = SENTENCE.test(line)
  if ((!isSentence && !KEYWORD.test(line)) || line.startsWith('Hint: ') || NAMED_FRAME.test(line)) return undefined
  // Some compilers speak in the first person too, so such a line is the error if there is no other.
  if (PERSONAL.test(line)) return { message, weight: WEIGHT.routine }
  if (!isSentence && !KEYWORD.test(line.replaceAll(COMPOUND, ''))) return { message, weight: WEIGHT.minor }
  const plain = ofProgram(line)
  if (plain) return { ...plain, weight: WEIGHT.vague }
  if (STEP.test(withoutBoilerplate(message))) return { message, weight: WEIGHT.keyword - 6 }
  const weight = /^\s/.test(line) || ADVICE.test(line) ? WEIGHT.aside : WEIGHT.keyword
  // A paragraph names the problem first.
  return { message, weight: weight - Number(KEYWORD.test(above) && !/: \S+$/.test(above)) }
}

/** Minimum length at which a reason identifies the problem without its preamble. */
const REASON_CHARS_MIN = 34

/** Strips the text that another program added around a message. */
function withoutBoilerplate(message: string): string {
  const stripped = withoutBody(message).replace(DECORATION, '').replace(TRAILER, '')
  const reason = stripped.replace(PREAMBLE, '')
  if (reason !== stripped && reason.length >= REASON_CHARS_MIN && reason.includes(' '))
    return withoutBoilerplate(reason)
  return stripped || message
}

/** The Unix convention: `program: message`. */
const PLAIN = /^\s*(?<who>[\w./@-]{1,60}): (?<message>.{3,400})$/

/** Reads `program: message`. The tool is empty if the prefix does not look like the name of a program. */
export function ofProgram(text: string): Pick<DraftOccurrence, 'message' | 'tool'> | undefined {
  const { message, who = '' } = PLAIN.exec(text)?.groups ?? {}
  const isProgram =
    /^[a-z][\w-]{1,20}$/.test(who) &&
    !/^(?:message|msg|name|code|reason|detail|cause|info|status|result|output)$/.test(who)
  return message === undefined ? undefined : { message, tool: isProgram ? who : '' }
}
