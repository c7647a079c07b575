const SHOWN_MAX = 2
const COMMAND_CHARS_MAX = 100
/** A command that tests or checks a project, and no more. Redaction leaves a `<` in one that had a secret. */
const CHECK =
  /^(?!.*[;|&<>`$\n])(?!.*\b(?:install|add|watch|deploy|help)\b).*\b(?:\w*test\w*|spec|lint|check|typecheck|tsc|vet|clippy|jest|rspec|mypy)\b/

/** A command that passed, with its folder from the project's root and the commit that was checked out. */
export interface PassedCommand {
  readonly command?: string | undefined
  readonly folder?: string | undefined
  readonly head?: string | undefined
}

/**
 * Returns the checks that passed on the way to one of some commits, else the one that passes on most commits.
 * `passed`: the newest first. `before`: the ids of those commits and of their parents.
 */
export function checksAmong(
  passed: readonly PassedCommand[],
  before: readonly string[],
): readonly { readonly run: string; readonly why: string }[] {
  const checks = passed.flatMap(({ command = '', folder, head = '' }) => {
    const run = folder ? `(cd ${folder} && ${command})` : command
    return run.length <= COMMAND_CHARS_MAX && CHECK.test(command) ? { run, head } : []
  })
  const then = new Set(checks.flatMap(({ head, run }) => (before.includes(head) ? run : [])))
  if (then.size > 0) return [...then].slice(0, SHOWN_MAX).map((run) => ({ run, why: 'passed before that commit' }))
  const [usual] = [...Map.groupBy(checks, ({ run }) => run)]
    .map(([run, all]) => ({ run, commits: new Set(all.map(({ head }) => head)).size }))
    .toSorted((a, b) => b.commits - a.commits || a.run.length - b.run.length)
  return usual ? [{ run: usual.run, why: 'has passed here' }] : []
}
