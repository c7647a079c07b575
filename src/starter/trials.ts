import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** A file to write, or a command to run. */
export type Step = { readonly file: string; readonly text: string } | { readonly command: string }

/** A small project that fails, and how its fix is applied. */
export interface Trial {
  /** Id of the entry that is tried. */
  readonly id: string
  readonly before: readonly Step[]
  readonly fails: string
  readonly after: readonly Step[]
  /** Succeeds afterwards; usually the command that failed. */
  readonly passes: string
}

const sectionsIn = (
  folder: string,
  files: string,
): readonly (readonly [file: string, name: string, parts: readonly string[]])[] =>
  globSync(join(folder, files))
    .sort()
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split(/^= /m)
        .slice(1)
        .map((text) => {
          const [name = '', ...parts] = text.split(/\n(?=[@>$?] )/)
          return [basename(file), name.trim(), parts] as const
        }),
    )

function stepOf(part: string): Step {
  const [first = '', ...rest] = part.slice(2).split('\n')
  const lines = rest.join('\n').trimEnd()
  return part.startsWith('@') ? { file: first, text: lines === '' ? '' : `${lines}\n` } : { command: first }
}

/**
 * Reads `knowledge/tried/*.txt`. A line that starts with one of these characters and a space begins a section: `=` a
 * trial, `@` a file whose lines follow, `>` a command, `$` the command that fails, `?` the command that passes after
 * the fix, if it is another one.
 */
export const readTrials = (folder: string): readonly Trial[] =>
  sectionsIn(folder, 'tried/*.txt').map(([file, id, parts]) => {
    const at = parts.findIndex((part) => part.startsWith('$'))
    const fails = parts[at]?.slice(2).split('\n')[0]
    const passes = parts
      .find((part) => part.startsWith('?'))
      ?.slice(2)
      .split('\n')[0]
    const after = parts.slice(at + 1).filter((part) => !part.startsWith('?'))
    if (fails === undefined || (after.length === 0 && passes === undefined))
      throw new Error(`${file}: ${id}: a failing command ($) and a fix (@, > or ?) are needed`)
    return { id, before: parts.slice(0, at).map(stepOf), fails, after: after.map(stepOf), passes: passes ?? fails }
  })

/** Commands and files for one step of a guide. */
export interface GuideTrialStep {
  readonly sample: string
  readonly guide: string
  /** Counted from 1. */
  readonly step: number
  readonly work: readonly Step[]
}

/** Reads `knowledge/samples/*.txt`: `= guide step`, then files and commands as in trials. */
export const readSamples = (folder: string): readonly GuideTrialStep[] =>
  sectionsIn(folder, 'samples/*.txt').map(([file, name, parts]) => {
    const [guide = '', step] = name.split(' ')
    return { sample: file.replace('.txt', ''), guide, step: Number(step), work: parts.map(stepOf) }
  })
