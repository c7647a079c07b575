import { mainFolderOf, repositoryOf } from '../../../common/files/index.ts'
import { withoutKeys } from '../../../safety/index.ts'
import { quoted } from '../fix.ts'
import type { History, PastFailure } from '../history.ts'
import type { Command } from '../steps.ts'

const BRIEFING_MAX = 4

/** Tells an agent which form of a command works here. */
export class Ways {
  readonly #history: History

  constructor(history: History) {
    this.#history = history
  }

  /** Returns a warning if this command failed here before, with the form of it that worked. */
  warning({ command, cwd }: Command): string | undefined {
    const past = this.#past(cwd).find((one) => one.command === withoutKeys(command))
    return past && lineOf(past)
  }

  /** Returns a briefing for a new session. */
  async briefing(cwd: string): Promise<string | undefined> {
    return this.#past(cwd).slice(0, BRIEFING_MAX).map(lineOf).join('\n') || undefined
  }

  #past(cwd: string): readonly PastFailure[] {
    return this.#history.of(mainFolderOf(repositoryOf(cwd))).filter(({ instead }) => instead !== undefined)
  }
}

const lineOf = ({ command, instead = '', problem }: PastFailure): string =>
  `${quoted(command)} failed here before (${problem}); ${quoted(instead)} worked.`
