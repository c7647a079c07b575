import { basename, dirname } from 'node:path/posix'
import type { GuideAnswer } from '../answer/schemas/index.ts'
import { firstChars, ITEM_LIMITS as MAX, readJson, shellWord, SwarmError } from '../common/index.ts'
import { findRoot, readFileAt, readRange } from '../repository/index.ts'
import { dependenciesOf } from '../repository/packages/index.ts'
import { counted, say } from './print.ts'

/* Makes a guide with steps by file, from a precedent or from the commits of a branch. */

/** What a feature does to one file. */
interface FileWork {
  readonly path: string
  readonly verb: 'Add' | 'Add a file like' | 'Change'
  readonly more?: string | undefined
  readonly why?: string | undefined
  readonly verify?: string | undefined
}

/** A longer range contains several features. */
const COMMITS_MAX = 200
/** Generated files. */
const GENERATED =
  /(?:^|\/)(?:package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-lock\.yaml|bun\.lock|poetry\.lock|uv\.lock|Cargo\.lock|go\.sum|Gemfile\.lock|composer\.lock)$/
const TEST_NAME = /[._-](?:test|spec)\.\w+$|(?:^|\/)test_\w+\.py$/
/** Test commands by file extension. */
const RUNNERS: readonly (readonly [RegExp, (file: string) => string])[] = [
  [/\.py$/, (file) => `python -m pytest -q ${file}`],
  [/\.rs$/, () => 'cargo test'],
  [/\.go$/, () => 'go test ./...'],
  [/\.rb$/, (file) => `bundle exec rspec ${file}`],
  [/\.[cm]?[jt]sx?$/, () => 'npm test'],
]

/** Subjects that say nothing about the feature. */
const TIDYING =
  /^(?:fixup|squash|amend)!|\b(?:wip|review|comments?|feedback|typos?|lint\w*|format\w*|clean ?up|nits?|oops)\b/i

/** With more files than a guide has steps, those of a folder share one. `checks` end the guide. */
function guideOf(goal: string, files: readonly FileWork[], checks: readonly string[] = []) {
  const room = MAX.stepEntriesMax - checks.length
  const groups = [...Map.groupBy(files, ({ path }) => (files.length > room ? dirname(path) : path))]
  if (groups.length > room)
    say(
      `! a guide has at most ${MAX.stepEntriesMax} steps: the last ${counted(groups.length - room, 'folder')} did not fit`,
    )
  const steps = groups.slice(0, room).map(([place, all]) => {
    const [{ more = '', path, verb, verify, why }] = all as [FileWork]
    return {
      do: firstChars(all.length > 1 ? `Add or change the files in ${place}` : `${verb} ${path}${more}`, MAX.stepMax),
      ...(why && { why: firstChars(why, MAX.stepWhyMax) }),
      files: all.slice(0, MAX.fileEntriesMax).map((one) => one.path),
      ...(verify && { verify }),
    }
  })
  const title = firstChars(plainSubject(goal), MAX.titleMax)
  return {
    kind: 'guide' as const,
    title,
    guide: { goal: title, steps: [...steps, ...checks.map((verify) => ({ do: `Run ${verify}`, verify }))] },
  }
}

/** Returns the guide for what several commits have done alike; undefined if there is no such pattern. */
export function guideOfPrecedent(goal: string, precedent: GuideAnswer['precedent']) {
  if (!precedent?.strong || precedent.times < 2 || precedent.project !== undefined) return undefined
  const { checks, commits, files, pattern = goal, times: all } = precedent
  const usual = files
    .filter(({ times }) => 2 * times >= all && times > 1)
    .map(({ like, path, times }): FileWork => ({
      path: like ?? path,
      verb: like === undefined ? 'Change' : 'Add a file like',
      why: `${times} of ${all} times; see git show ${commits[0]?.id.slice(0, 7)}`,
    }))
  return usual.length === 0
    ? undefined
    : guideOf(
        pattern,
        usual,
        checks.map(({ run }) => run),
      )
}

/** Drafts a guide for `share` from the files that a range such as `main..feature` changes, in the order of its commits. */
export async function draftGuide(range: string, cwd = process.cwd()) {
  const root = findRoot(cwd)
  const commits = (await readRange(root, range, COMMITS_MAX + 1)).toReversed()
  if (commits.length === 0 || commits.length > COMMITS_MAX)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      commits.length === 0
        ? `there are no commits in ${range}`
        : `there are more than ${COMMITS_MAX} commits in ${range}`,
      'Name two commits with fewer between them: mcp-swarm guide --from-commits main..feature',
    )
  const changes = commits.flatMap(({ files, id, subject }) =>
    files.flatMap((file) => (GENERATED.test(file.path) ? [] : { ...file, id, subject })),
  )
  const files: FileWork[] = []
  for (const [path, all] of Map.groupBy(changes, (one) => one.path)) {
    const [first, last] = [all[0], all.at(-1)]
    if (!first || !last || last.state === 'D') continue
    const subject = all.find((one) => !TIDYING.test(one.subject))?.subject
    const packages =
      basename(path) === 'package.json' ? await readAddedPackages(root, path, [`${first.id}^`, last.id]) : []
    files.push({
      path,
      verb: first.state === 'A' ? 'Add' : 'Change',
      more: packages.length > 0 ? ` (npm install ${packages.join(' ')})` : undefined,
      why: subject && plainSubject(subject),
      verify: checkOf(path, first.state === 'A'),
    })
  }
  return guideOf(commits[0]?.subject ?? '', files)
}

/** Returns the dependencies that a package.json has in the second of two commits, and not in the first. */
async function readAddedPackages(root: string, path: string, commits: readonly string[]): Promise<readonly string[]> {
  const readNames = async (commit: string): Promise<readonly string[]> =>
    dependenciesOf(readJson((await readFileAt(root, commit, path)) ?? '')).map(([name]) => name)
  const [before = [], after = []] = await Promise.all(commits.map(readNames))
  return after.filter((name) => !before.includes(name))
}

function checkOf(path: string, isNew: boolean): string | undefined {
  const runner = TEST_NAME.test(path) ? RUNNERS.find(([ending]) => ending.test(path))?.[1] : undefined
  return runner?.(shellWord(path)) ?? (isNew ? `test -f ${shellWord(path)}` : undefined)
}

/** Removes `feat(cart): ` and similar prefixes. */
const plainSubject = (subject: string): string => {
  const bare = subject.replace(/^[a-z]+(?:\([^)]*\))?!?: +/, '')
  return `${bare.charAt(0).toUpperCase()}${bare.slice(1)}`
}
