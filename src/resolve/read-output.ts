import { firstChars, ITEM_LIMITS, lastChars } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import { plain, type RedactedOutput, redactOutput } from '../privacy/safety/index.ts'
import { levelOf } from './fingerprint.ts'
import { redactedOutput, storedExcerpt } from './stored-output.ts'
import { translated } from './text/clean.ts'
import { understand } from './understand.ts'

/** Characters of terminal text that are kept when no error was recognised: the start names the tool, the end the failure. */
const SAMPLE_HEAD = 2_000
const SAMPLE_TAIL = 6_000
/** Characters that are kept around a recognised error. */
const SAMPLE_MAX = 16_000

/** What is kept of terminal text. */
interface ReadError {
  readonly error: NonNullable<Item['error']>
  /** The exact fingerprint of the error, if one was recognised. */
  readonly problem: string | undefined
  /** The first line with text, which is the title if no error was recognised. */
  readonly firstLine: string
  /** The length of the whole text, if the sample lacks a part of it. */
  readonly shortenedFrom: number | undefined
}

/** What is kept of an output, and the secrets that were removed from it. */
export type ReadOutput = ReadError & Omit<RedactedOutput, 'text'>

export function readOutput(output: string): ReadOutput {
  const { text, ...redacted } = redactedOutput(output)
  return { ...readError(text), ...redacted }
}

/** readError returns the part of redacted terminal text that is kept, with the fields of its error. */
export function readError(clean: string): ReadError {
  const { detail, primary } = understand({ text: clean })
  const excerpt = primary ? storedExcerpt(detail, SAMPLE_MAX) : headAndTail(clean)
  // Reading decodes JSON and HTML, which can reveal a secret that was escaped.
  const sample = clean.includes(excerpt) ? excerpt : firstChars(redactOutput(excerpt).text, SAMPLE_MAX)
  const whole = clean.trim()
  // The sample has English labels, which may be shorter.
  const isShortened = visibleLength(sample) < Math.min(visibleLength(whole), visibleLength(translated(whole)))
  return {
    error: {
      sample,
      tool: primary?.tool || undefined,
      type: firstChars(primary?.type ?? '', ITEM_LIMITS.typeMax) || undefined,
      code: firstChars(primary?.code ?? '', ITEM_LIMITS.codeMax) || undefined,
      message: primary ? firstChars(primary.message, ITEM_LIMITS.messageMax) : undefined,
    },
    problem: primary?.fingerprints.find((print) => levelOf(print) === 'exact'),
    firstLine: whole.split('\n', 1).join(''),
    shortenedFrom: isShortened ? whole.length : undefined,
  }
}

const headAndTail = (text: string): string =>
  text.length > SAMPLE_HEAD + SAMPLE_TAIL
    ? `${firstChars(text, SAMPLE_HEAD)}\n…\n${lastChars(text, SAMPLE_TAIL)}`
    : text

const visibleLength = (text: string): number => plain(text).replaceAll(/\s/g, '').length
