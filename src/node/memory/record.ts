import { sha256, type Visibility } from '../../common/index.ts'

/** One version of a memory. */
export interface Memory {
  readonly questionId: string
  /** Counts from 1 with each new response. */
  readonly rev: number
  readonly question: string
  readonly response: string
  readonly context: string | null
  readonly tags: readonly string[]
  readonly project: string | null
  readonly visibility: Visibility
  readonly model: string | null
  readonly tokens: number | null
  readonly source: string
  readonly agent: string | null
  /** The node that stored it. */
  readonly node: string
  /** True exempts it from retention limits. */
  readonly pinned: boolean
  /** Milliseconds since 1970. */
  readonly created: number
  readonly updated: number
  /** Deleted: only a tombstone is left, without texts. */
  readonly forgotten: boolean
}

/** Returns false for a deleted memory, and for an answer that a node remembered automatically. */
export const isStoredByCaller = ({ forgotten, source }: Pick<Memory, 'forgotten' | 'source'>): boolean =>
  !forgotten && source !== 'request'

/** Normalises letter case, spaces and final punctuation, so that equal questions match. */
export const foldedQuestion = (question: string): string =>
  question
    .normalize('NFC')
    .toLowerCase()
    .replaceAll(/\s+/gu, ' ')
    // The lookbehind tries each run of punctuation once; without it the time is quadratic.
    .replace(/(?<![\s?!.。？！])[\s?!.。？！]+$/u, '')
    .trim()

/** The default id of a question: `q_` and 16 hex digits. */
export const questionIdOf = (question: string): string => `q_${sha256(foldedQuestion(question)).slice(0, 16)}`

/** Short options of a command, whose letter case counts: `git branch -D`. */
export const optionsIn = (question: string): readonly string[] => question.match(/(?<=[\s`])-[a-zA-Z]{1,4}\b/g) ?? []

/** Returns what equal questions share. */
export const questionKey = (question: string): string => [foldedQuestion(question), ...optionsIn(question)].join('\n')

/** The id of a question with options, for when one with another case of them has the default id. */
export const secondIdOf = (question: string): string | undefined =>
  optionsIn(question).length > 0 ? `q_${sha256(questionKey(question)).slice(0, 16)}` : undefined

/** Returns the hash (hex) of a memory's content. Storing the same content again adds no version. */
export const contentOf = ({
  context,
  question,
  response,
}: {
  readonly question: string
  readonly response: string
  readonly context?: string | null | undefined
}): string => sha256(JSON.stringify([foldedQuestion(question), response, context ?? null]))

/** Characters that are redacted and screened before other work gets its turn: about 25 ms. */
const CHARS_PER_TURN = 64_000

/** Converts memories, and awaits `pause` between long ones: a page of 100 would block a node for over a second. */
export async function inTurns<One extends Pick<Memory, 'context' | 'question' | 'response'>, Converted>(
  memories: readonly One[],
  convert: (memory: One) => Converted,
  pause: (() => Promise<void>) | undefined,
): Promise<Converted[]> {
  const converted: Converted[] = []
  let chars = 0
  for (const one of memories) {
    chars += one.question.length + one.response.length + (one.context?.length ?? 0)
    if (chars >= CHARS_PER_TURN) await pause?.()
    chars %= CHARS_PER_TURN
    converted.push(convert(one))
  }
  return converted
}
