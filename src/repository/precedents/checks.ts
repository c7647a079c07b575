import { fields, readJson } from '../../common/index.ts'
import type { Journal } from '../../common/files/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'

/** Lines of the journal, for all projects of this user. */
export const CHECK_LINES_MAX = 2_000
const SHOWN_MAX = 2
const COMMAND_CHARS_MAX = 100
/** A command that tests or checks a project, and no more. */
const CHECK =
  /^(?!.*[;|&<>`$\n])(?!.*\b(?:install|add|watch|deploy|help)\b).*\b(?:\w*test\w*|spec|lint|check|typecheck|tsc|vet|clippy|jest|rspec|mypy)\b/

/** A check that passed in a folder of a project, with the commit that was checked out. */
interface Passed {
  readonly root: string
  readonly run: string
  readonly commit?: string | undefined
}

/** The checks that were seen to pass on this machine. */
export class Checks {
  readonly #journal: Journal
  #passed: readonly Passed[]

  constructor(journal: Journal) {
    this.#journal = journal
    this.#passed = journal.lines
      .map((line) => fields(readJson(line)) as unknown as Passed)
      .filter(({ run }) => typeof run === 'string')
  }

  /** `folder`: where the command ran, from the project's root. */
  add({ command, commit, folder, root }: Omit<Passed, 'run'> & Record<'command' | 'folder', string>): void {
    const run = folder === '' ? command : `(cd ${folder} && ${command})`
    if (run.length > COMMAND_CHARS_MAX || !CHECK.test(command) || withoutKeys(run) !== run) return
    if (this.#passed.some((one) => one.root === root && one.run === run && one.commit === commit)) return
    this.#passed = [...this.#passed.slice(1 - CHECK_LINES_MAX), { root, run, commit }]
    this.#journal.append(JSON.stringify({ root, run, commit }))
  }

  /**
   * Returns the checks that passed on the way to one of some commits, else the one that passes on most commits.
   * `before`: the ids of those commits and of their parents.
   */
  of(root: string, before: readonly string[]): readonly { readonly run: string; readonly why: string }[] {
    const here = this.#passed.filter((one) => one.root === root).reverse()
    const then = new Set(here.flatMap(({ commit = '', run }) => (before.includes(commit) ? run : [])))
    if (then.size > 0) return [...then].slice(0, SHOWN_MAX).map((run) => ({ run, why: 'passed before that commit' }))
    const [usual] = [...Map.groupBy(here, ({ run }) => run)].toSorted(
      ([a, some], [b, others]) => others.length - some.length || a.length - b.length,
    )
    return usual ? [{ run: usual[0], why: 'has passed here' }] : []
  }
}
