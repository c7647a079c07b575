import { remembering } from '../common/index.ts'
import { redact } from '../privacy/safety/index.ts'
import { readError, type ReadOutput, readOutput } from './read-output.ts'
import { beforeRedaction } from './stored-output.ts'
import { type Problem, type ProblemInput, rememberProblem, understand } from './understand.ts'

/* What other threads read before a request runs. Reading is pure, so a held result changes no answer. */

/** The results of reading a text. */
export interface Reading {
  readonly problem?: Problem
  /** What an item keeps of the text. */
  readonly output?: ReadOutput
}

/** A text, and the result that its request will ask for. */
export interface TextToRead extends ProblemInput {
  readonly needs: keyof Reading
}

export const readText = ({ needs, ...input }: TextToRead): Reading =>
  needs === 'output' ? { output: readOutput(input.text ?? '') } : { problem: understand(input) }

const held = new Set<{ readonly input: ProblemInput; readonly reading: Reading }>()

/** Holds a reading until the returned function is called. */
export function holdReading(input: ProblemInput, reading: Reading): () => void {
  const entry = { input, reading }
  held.add(entry)
  return () => void held.delete(entry)
}

export const isSameInput = (a: ProblemInput, b: ProblemInput): boolean =>
  a.text === b.text && a.command === b.command && a.exitCode === b.exitCode && a.report === b.report

/** Returns a held reading that has the needed result. */
export const heldReading = ({ needs, ...asked }: TextToRead): Reading | undefined =>
  held.values().find(({ input, reading }) => needs in reading && isSameInput(input, asked))?.reading

/** Returns what is stored of an output. */
export const outputOf = (text: string): ReadOutput =>
  heldReading({ text, needs: 'output' })?.output ?? readOutput(text)

/** Returns what is stored of an imported output. Secrets are not guessed: that must not change the items of an export. */
export const importedOutputOf = remembering(
  (raw): ReadOutput => {
    const { found, text } = redact(beforeRedaction(raw))
    return { ...readError(text), found, secrets: [] }
  },
  { charsMax: 32_000, totalMax: 2_000_000, entriesMax: 600 },
)

/** Reads imported outputs, and understands the stored errors of these and of other items. */
export function readForItems(imported: readonly string[], stored: readonly string[]) {
  const outputs = new Map(imported.map((raw) => [raw, importedOutputOf(raw)]))
  const texts = [...outputs.values().map(({ error }) => error.sample ?? ''), ...stored]
  const problems = texts.map((text) => {
    const { detail, environment, occurrences, primary, query } = understand({ text })
    return [text, { detail, environment, occurrences, primary, query }] as const
  })
  return { outputs, problems }
}

export function rememberForItems({ outputs, problems }: ReturnType<typeof readForItems>): void {
  for (const [raw, output] of outputs) importedOutputOf.set(raw, output)
  for (const [text, problem] of problems) rememberProblem(text, problem)
}
