import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** A file to write, or a command to run. */
export type Step = { readonly file: string; readonly text: string } | { readonly command: string }

/** A small project that fails, and how its fix is applied. */
export interface Trial {
  /** Id of the entry that is tried. */
  readonly id: string
  /** Packages from npm that the project uses: `vitest@5`. */
  readonly packages: readonly string[]
  /** Packages that replace them, if that is the fix. */
  readonly packagesAfter: readonly string[]
  /** Succeeds if the installed tools have a version with this error. */
  readonly needs: string | undefined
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
          const [name = '', ...parts] = text.split(/\n(?=[@>$?+!<] )/)
          return [basename(file), name.trim(), parts] as const
        }),
    )

function stepOf(part: string): Step {
  const [first = '', ...rest] = part.slice(2).split('\n')
  const lines = rest.join('\n').trimEnd()
  return part.startsWith('@') ? { file: first, text: lines === '' ? '' : `${lines}\n` } : { command: first }
}

const stepsOf = (parts: readonly string[]): readonly Step[] => parts.filter((part) => /^[@>]/.test(part)).map(stepOf)

/** Returns the last line with this mark, so that a trial can override its setup. */
const lineOf = (mark: string, parts: readonly string[]): string | undefined =>
  parts
    .findLast((part) => part.startsWith(mark))
    ?.slice(2)
    .split('\n')[0]

/**
 * Reads `knowledge/tried/*.txt`. A line that starts with one of these characters and a space begins a section: `=` a
 * trial, `@` a file whose lines follow, `>` a command, `$` the command that fails, `?` the command that passes after
 * the fix, if it is another one, `+` npm packages (after `$`: those of the fix), `!` a command that checks the
 * version of a tool. `< NAME` stands for the sections below `= setup NAME`, which several trials share.
 */
export function readTrials(folder: string): readonly Trial[] {
  const sections = sectionsIn(folder, 'tried/*.txt')
  const setups = new Map(sections.map(([, name, parts]) => [name, parts]))
  const expanded = (part: string): readonly string[] => {
    if (!part.startsWith('<')) return [part]
    const setup = setups.get(`setup ${part.slice(2).trim()}`)
    if (!setup) throw new Error(`there is no "= setup ${part.slice(2).trim()}" in ${join(folder, 'tried')}`)
    return setup.flatMap(expanded)
  }
  return sections
    .filter(([, name]) => !name.startsWith('setup '))
    .map(([file, id, parts]) => trialOf(file, id, parts.flatMap(expanded)))
}

function trialOf(file: string, id: string, parts: readonly string[]): Trial {
  const at = parts.findIndex((part) => part.startsWith('$'))
  const [early, late] = [parts.slice(0, at), parts.slice(at + 1)]
  const fails = lineOf('$', parts)
  if (fails === undefined || late.length === 0)
    throw new Error(`${file}: ${id}: a failing command ($) and a fix (@, >, + or ?) are needed`)
  return {
    id,
    packages: lineOf('+', early)?.split(' ') ?? [],
    packagesAfter: lineOf('+', late)?.split(' ') ?? [],
    needs: lineOf('!', early),
    before: stepsOf(early),
    fails,
    after: stepsOf(late),
    passes: lineOf('?', late) ?? fails,
  }
}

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
