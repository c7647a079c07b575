import { decodeConsole, RecentMap } from '../common/index.ts'
import type { Reply } from './client.ts'
import { HeadAndTail } from './input.ts'

/* Finds known fixes in the output of a command that keeps running, such as a dev server or a watcher. */

/** Silence after which a command counts as waiting. One that fails exits sooner. Milliseconds. */
const QUIET_MS = 1_000
/** Longest time that output waits for such a silence. Milliseconds. */
const WAIT_MS_MAX = 5_000
/** Beginning and end of the new output that are searched; the rest is skipped. Bytes. */
const PART_BYTES = 64 * 1024
const LINES_MAX = 2_000

/** Lines that are worth a question. The node decides whether they are errors. */
const SUSPECT = /^.*?(?:err(?:or|!)|exception|fail|fatal|panic|cannot|can't|could not|not found|denied|refused).*/gim
/** Codes with which a program such as an editor takes the whole terminal, and gives it back. */
const [FULL_SCREEN, NORMAL_SCREEN] = ['\x1b[?1049h', '\x1b[?1049l']

export type RunAnswer = NonNullable<Reply<'POST /v1/runs'>['answer']>
/** The answer for one error of an output. */
export type ErrorAnswer = NonNullable<RunAnswer['also']>[number]

const keyOf = ({ fixes: [fix], problem }: ErrorAnswer): string => `${fix?.id} ${problem?.message}`

export class OutputWatch {
  readonly #ask: (output: string) => Promise<RunAnswer>
  readonly #show: (answer: ErrorAnswer) => void
  /** Suspect lines that the node has seen, without their numbers, which are often times. */
  readonly #asked = new RecentMap<string, true>(LINES_MAX)
  readonly #shown = new Set<string>()
  #fresh = new HeadAndTail(PART_BYTES, PART_BYTES)
  #timers: { readonly quiet: NodeJS.Timeout; readonly latest: NodeJS.Timeout } | undefined
  #isAsking = false
  #isFullScreen = false
  #hasEnded = false

  constructor(ask: (output: string) => Promise<RunAnswer>, show: (answer: ErrorAnswer) => void) {
    this.#ask = ask
    this.#show = show
  }

  push(bytes: Buffer): void {
    const [taken, givenBack] = [bytes.lastIndexOf(FULL_SCREEN), bytes.lastIndexOf(NORMAL_SCREEN)]
    if (taken !== givenBack) this.#isFullScreen = taken > givenBack
    if (this.#isFullScreen) return
    this.#fresh.push(bytes)
    this.#wait()
  }

  /** Called when the command exits; nothing is shown afterwards. */
  end(): void {
    this.#hasEnded = true
  }

  hasShown(answer: ErrorAnswer): boolean {
    return this.#shown.has(keyOf(answer))
  }

  #wait(): void {
    const after = (ms: number): NodeJS.Timeout => setTimeout(() => void this.#search(), ms).unref()
    this.#timers ??= { quiet: after(QUIET_MS), latest: after(WAIT_MS_MAX) }
    this.#timers.quiet.refresh()
  }

  async #search(): Promise<void> {
    for (const timer of Object.values(this.#timers ?? {})) clearTimeout(timer)
    this.#timers = undefined
    if (this.#hasEnded) return
    if (this.#isAsking) return this.#wait()
    const output = decodeConsole(this.#fresh.end().bytes)
    this.#fresh = new HeadAndTail(PART_BYTES, PART_BYTES)
    const suspects = (output.match(SUSPECT) ?? []).map((line) => line.replaceAll(/\d+/g, ''))
    if (suspects.every((line) => this.#asked.get(line))) return
    this.#isAsking = true
    // Without a node the command runs undisturbed.
    const answer = await this.#ask(output).catch(() => undefined)
    this.#isAsking = false
    if (!answer || this.#hasEnded || this.#isFullScreen) return
    for (const line of suspects) this.#asked.set(line, true)
    const { also = [], ...main } = answer
    for (const one of [main, ...also]) {
      if (one.fixes[0]?.band !== 'known' || this.hasShown(one)) continue
      this.#shown.add(keyOf(one))
      this.#show(one)
    }
  }
}
