import { type ReadOutput, readOutput } from './read-output.ts'
import { type Problem, type ProblemInput, understand } from './understand.ts'

/*
 * Reading a megabyte of log takes 0.2 s. So the node has another thread read a large text first, and holds the result
 * here while the request runs. Reading is pure: a held result changes no answer.
 */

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
