/* Helpers of all benches: cleanup, options, statistics, and Markdown tables on standard output. */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { oneOf, wholeNumber } from '../scripts/options.ts'
import type { Scope } from '../test/support/scope.ts'

/** Runs a bench. Closes what it opened in reverse order, also when it fails or is interrupted. */
export async function bench(run: (scope: Scope) => Promise<void>): Promise<void> {
  const stack = new AsyncDisposableStack()
  // An interrupt makes pending calls fail; the `finally` below must then wait for the cleanup that has already begun.
  let closing: Promise<void> | undefined
  const close = (): Promise<void> => (closing ??= stack.disposeAsync())
  const interrupted = (): void => {
    void close().finally(() => process.exit(130))
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, interrupted)
  try {
    await run({ after: (close) => stack.defer(async () => void (await close())) })
  } finally {
    await close()
  }
}

/** Reports progress on standard error; the tables go to standard output. */
export const progress = (text: string): void => void process.stderr.write(`… ${text}\n`)

/** Returns the value of a flag of the command line; empty if it has none. */
export function flag(name: string): string | undefined {
  const at = process.argv.indexOf(`--${name}`)
  return at < 0 ? undefined : (process.argv[at + 1] ?? '')
}

/** Returns a whole number from the command line: `--rounds 30`. */
export const option = (name: string, fallback: number): number =>
  flag(name) === undefined ? fallback : wholeNumber(name, flag(name))

/** Returns the parts that `--only a,b` selects; all of them without that flag. */
export const selected = (parts: readonly string[], name = 'only'): readonly string[] =>
  oneOf('part', flag(name)?.split(',') ?? parts, parts)

/** Returns the resident memory of a process. Linux only. */
export const residentMiB = (pid: number | undefined): number =>
  Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024

export async function timed(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now()
  await run()
  return performance.now() - start
}

export function quantile(samples: readonly number[], share: number): number {
  const sorted = samples.toSorted((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN
}
export const median = (samples: readonly number[]): number => quantile(samples, 0.5)

export type Unit = 'ms' | 's' | 'MiB'

/** Rounds to three significant digits, which is enough on a shared machine. */
export const digits = (value: number): string =>
  value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2)

export interface Figure {
  readonly what: string
  readonly unit: Unit
  readonly samples: readonly number[]
  /** Samples of the anchor: a baseline that is measured in the same run. */
  readonly anchor?: readonly number[]
  /** Goal: the highest acceptable median. */
  readonly aim?: number
}

export interface Section {
  readonly title: string
  /** Describes the measurement and its anchor. */
  readonly about: string
  readonly header: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/** Prints median, spread, ratio to the anchor, and aim, one line per figure. */
export function printFigures(title: string, about: string, figures: readonly Figure[]): void {
  printSection({
    title,
    about,
    header: ['figure', 'runs', 'median', 'p95', 'p99', 'min to max', '× anchor', 'aim', 'met'],
    rows: figures.map(({ aim, anchor, samples, unit, what }) => {
      const middle = median(samples)
      return [
        what,
        String(samples.length),
        `${digits(middle)} ${unit}`,
        samples.length < 20 ? '' : digits(quantile(samples, 0.95)),
        samples.length < 100 ? '' : digits(quantile(samples, 0.99)),
        `${digits(Math.min(...samples))} to ${digits(Math.max(...samples))}`,
        anchor === undefined ? '' : anchor === samples ? '1 (anchor)' : digits(middle / median(anchor)),
        aim === undefined ? '' : `≤ ${digits(aim)} ${unit}`,
        aim === undefined ? '' : middle <= aim ? 'yes' : 'no',
      ]
    }),
  })
}

export function printSection({ about, header, rows, title }: Section): void {
  const widths = header.map((head, column) => Math.max(head.length, ...rows.map((row) => (row[column] ?? '').length)))
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => (column === 0 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0))).join(' | ')} |`
  const rule = `|${widths.map((width, column) => `${'-'.repeat(width + 1)}${column === 0 ? '-' : ':'}`).join('|')}|`
  process.stdout.write(
    `\n## ${title}\n\n\`${command()}\`\n\n${about}\n\n${[line(header), rule, ...rows.map(line)].join('\n')}\n`,
  )
}

const command = (): string => ['node', `bench/${basename(process.argv[1] ?? '')}`, ...process.argv.slice(2)].join(' ')
