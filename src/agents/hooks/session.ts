import type { Answer } from '../../answer/schemas/index.ts'
import type { SentAdvice } from '../../capture/recorder/index.ts'
import { firstChars, RecentMap } from '../../common/index.ts'

/*
 * What an agent has seen in its context window, and what it is owed. Every text of a hook waits here until an answer has
 * delivered it, so a text that misses the hook's time limit goes with the next event.
 */

/** Cache size for errors, shown texts and commands. */
const REMEMBERED_MAX = 100
/** Most texts that wait; the oldest is dropped. */
const OWED_MAX = 20
/** Most commands whose end is looked for. Each costs a read of the session file, and a rejected one never ends. */
const UNENDED_MAX = 4
/** Answers that may carry the text for a prompt: its own, and those around the next command. Then the work has begun. */
const PROMPT_ANSWERS_MAX = 3
/** Length of the command that a late text names. */
const NAMED_CHARS = 100

export interface HookText {
  readonly text: string | undefined
  /** The command that the text helps with. A late text names it, and is dropped once it has passed. */
  readonly about?: string | undefined
  /** Keys for `hasSeen`, such as the ids of the fixes in the text. */
  readonly shows?: readonly string[]
  /** The text helps with the last prompt, and is dropped soon after it. */
  readonly isForPrompt?: true
  /** What it advises, for the log of commands. */
  readonly advice?: readonly SentAdvice[]
}

interface Owed extends HookText {
  readonly text: string
  /** Number of the request that caused it. */
  readonly turn: number
  isOnItsWay: boolean
}

interface SeenFailure {
  readonly command: string | undefined
  readonly problem: Answer['problem']
}

/** `NAME=value COMMAND` and `FIX && COMMAND` run COMMAND too. */
const runs = (line: string, command: string | undefined): boolean =>
  command !== undefined && (line === command || line.endsWith(` ${command}`))

const aboutEarlier = (command: string): string =>
  `About the earlier command \`${firstChars(command.split('\n', 1)[0] ?? '', NAMED_CHARS)}\`:`

/** One context window of an agent. Each subagent has its own. */
export class HookSession {
  /** The errors whose commands have not passed since. */
  readonly failures = new RecentMap<string, SeenFailure>(REMEMBERED_MAX)
  /** Commands whose end only the transcript may tell, by call id. */
  readonly unended = new RecentMap<unknown, string | undefined>(UNENDED_MAX)
  /** Commands that went to the background, by the agent's id for them. */
  readonly background = new RecentMap<unknown, { command: string; cwd: string | undefined }>(REMEMBERED_MAX)
  readonly #shown = new RecentMap<string, true>(REMEMBERED_MAX)
  /** The turn in which each command last passed. */
  readonly #passed = new RecentMap<string, number>(REMEMBERED_MAX)
  readonly #files = new RecentMap<string, true>(10 * REMEMBERED_MAX)
  #owed: readonly Owed[] = []
  /** The turn of the last prompt, and the answers since. */
  #prompt = { turn: 0, answers: 0 }

  /** Returns whether a text with this key was delivered, or will be. */
  hasSeen(key: string): boolean {
    return this.#shown.get(key) === true || this.#owed.some(({ shows }) => shows?.includes(key))
  }

  /** Notes the names of the files in a prompt, a command or the input of a tool. */
  named(text: string): void {
    for (const name of firstChars(text, 10_000).match(/(?<![\w.-])[\w.-]{1,80}\.\w{1,6}\b/g) ?? [])
      this.#files.set(structuredClone(name), true)
  }

  hasNamed(path: string): boolean {
    return this.#files.get(path.replace(/.*\//, '')) === true
  }

  /** Forgets what the agent has lost in a compaction. */
  forget(): void {
    this.failures.clear()
    this.#shown.clear()
    this.#files.clear()
  }

  owe({ text, ...rest }: HookText, turn: number): void {
    if (!text || this.#owed.some((one) => one.text === text)) return
    this.#owed = [...this.#owed, { ...rest, text, turn, isOnItsWay: false }].slice(-OWED_MAX)
    this.#dropOutdated()
  }

  /** Notes a new prompt, which outdates the text for the one before. */
  prompted(turn: number): void {
    this.#prompt = { turn, answers: 0 }
    this.#dropOutdated()
  }

  /** Closes the errors of a command that has passed, and returns them. */
  passed(command: string, turn: number): readonly SeenFailure[] {
    this.#passed.set(command, turn)
    const closed = [...this.failures].filter(([, failure]) => runs(command, failure.command))
    for (const [key] of closed) this.failures.delete(key)
    return closed.map(([, failure]) => failure)
  }

  /** Returns the texts for the answer to a request. They are owed again unless `isDelivered` resolves to true. */
  take(turn: number, isDelivered: Promise<boolean>, onSent: (advice: SentAdvice) => void): readonly string[] {
    this.#dropOutdated()
    this.#prompt.answers += 1
    const taken = this.#owed.filter(({ isOnItsWay }) => !isOnItsWay)
    for (const one of taken) one.isOnItsWay = true
    void isDelivered.then((hasArrived) => {
      for (const one of taken) one.isOnItsWay = false
      if (!hasArrived) return
      this.#owed = this.#owed.filter((one) => !taken.includes(one))
      for (const key of taken.flatMap(({ shows = [] }) => shows)) this.#shown.set(key, true)
      for (const { about, advice = [] } of taken) for (const one of advice) onSent({ ...one, about })
    })
    return taken.map(({ about, text, turn: owedIn }, at) =>
      owedIn === turn || about === undefined || about === taken[at - 1]?.about
        ? text
        : `${aboutEarlier(about)}\n${text}`,
    )
  }

  #dropOutdated(): void {
    this.#owed = this.#owed.filter((one) => !this.#isOutdated(one))
  }

  #isOutdated({ about, isForPrompt, turn }: Owed): boolean {
    if (isForPrompt) return turn !== this.#prompt.turn || this.#prompt.answers >= PROMPT_ANSWERS_MAX
    return this.#passed.entries().some(([command, passedIn]) => passedIn > turn && runs(command, about))
  }
}
