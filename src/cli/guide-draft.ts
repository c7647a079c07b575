import { basename } from 'node:path'
import { runGit } from '../common/files/index.ts'
import { firstChars, ITEM_LIMITS as MAX, readJson, shellWord, SwarmError } from '../common/index.ts'
import { counted, say } from './print.ts'

interface Commit {
  readonly id: string
  readonly subject: string
  readonly body: string
  readonly files: readonly { readonly path: string; readonly isNew: boolean }[]
}

/** A longer range contains several features. */
const COMMITS_MAX = 200
const OUTPUT_BYTES = 16 * 1024 * 1024
/** Generated files. */
const GENERATED =
  /(?:^|\/)(?:package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-lock\.yaml|bun\.lock|poetry\.lock|uv\.lock|Cargo\.lock|go\.sum|Gemfile\.lock|composer\.lock)$/
const TEST_FOLDER = /(?:^|\/)(?:tests?|spec|__tests__|e2e)\//
const TEST_NAME = /[._-](?:test|spec)\.\w+$|(?:^|\/)test_\w+\.py$/
const isTest = (path: string): boolean => TEST_FOLDER.test(path) || TEST_NAME.test(path)
/** Test commands by file extension. */
const RUNNERS: readonly (readonly [RegExp, (file: string) => string])[] = [
  [/\.py$/, (file) => `python -m pytest -q ${file}`],
  [/\.rs$/, () => 'cargo test'],
  [/\.go$/, () => 'go test ./...'],
  [/\.rb$/, (file) => `bundle exec rspec ${file}`],
  [/\.[cm]?[jt]sx?$/, () => 'npm test'],
]

/** Drafts a guide for `share` from the commits of a range such as `main..feature`: one step per commit, in order. */
export async function draftGuide(range: string, cwd = process.cwd()) {
  const git = (...args: readonly string[]): Promise<string> =>
    runGit(cwd, ['-c', 'core.quotePath=false', ...args], { maxBuffer: OUTPUT_BYTES })
  const shape = ['--reverse', '--no-merges', '--no-renames', '--name-status', '--format=%x1e%H%x1f%s%x1f%b%x1f']
  const log = git('log', ...shape, `--max-count=${COMMITS_MAX + 1}`, '--end-of-options', range, '--')
  const commits = commitsIn(await log.catch((error: unknown) => refuseRange(range, error)))
  if (commits.length === 0 || commits.length > COMMITS_MAX)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      commits.length === 0
        ? `there are no commits in ${range}`
        : `there are more than ${COMMITS_MAX} commits in ${range}`,
      'Name two commits with fewer between them: mcp-swarm guide --from-commits main..feature',
    )
  const all = merged(commits)
  const excess = all.length - MAX.stepEntriesMax
  if (excess > 0)
    say(`! a guide has at most ${MAX.stepEntriesMax} steps: the last ${counted(excess, 'commit')} did not fit`)
  const steps = []
  for (const commit of all.slice(0, MAX.stepEntriesMax)) steps.push(stepOf(commit, await installed(commit, git)))
  const title = firstChars(plainSubject(commits[0]?.subject ?? ''), MAX.titleMax)
  return { kind: 'guide', title, guide: { goal: title, steps } }
}

function refuseRange(range: string, error: unknown): never {
  const stderr = String((error as { readonly stderr?: string }).stderr ?? error)
  const why = `git cannot read ${range}: ${stderr.trim().split('\n')[0]}`
  throw new SwarmError('SWARM_BAD_INPUT', why, 'Name two commits or branches of this repository: main..feature')
}

const commitsIn = (log: string): readonly Commit[] =>
  log
    .split('\u001E')
    .slice(1)
    .map((text) => {
      const [id = '', subject = '', body = '', names = ''] = text.split('\u001F')
      const files = names
        .split('\n')
        .map((line) => line.split('\t'))
        .flatMap(([state, path]) => (path === undefined || state === 'D' ? [] : [{ path, isNew: state === 'A' }]))
      return {
        id,
        subject: subject.trim(),
        body: body.trim(),
        files: files.filter(({ path }) => !GENERATED.test(path)),
      }
    })

const FIXUP = /^(?:(?:fixup|squash|amend)! *)+/

/** Merges each fixup commit into the commit whose subject it names, or else into the previous one. */
function merged(commits: readonly Commit[]): readonly Commit[] {
  const kept: Commit[] = []
  for (const commit of commits) {
    const named = commit.subject.replace(FIXUP, '')
    const target = kept.findLast(({ subject }) => subject.startsWith(named)) ?? kept.at(-1)
    if (!target || named === commit.subject) kept.push(commit)
    else kept[kept.indexOf(target)] = { ...target, files: [...target.files, ...commit.files] }
  }
  return kept
}

/** Returns the dependencies that a commit added to package.json. */
async function installed(
  { files, id }: Commit,
  git: (...args: readonly string[]) => Promise<string>,
): Promise<readonly string[]> {
  const manifest = files.find(({ path }) => basename(path) === 'package.json')?.path
  if (manifest === undefined) return []
  const namesAt = async (revision: string): Promise<readonly string[]> => {
    const text = await git('show', `${revision}:${manifest}`).catch(() => '')
    const { dependencies, devDependencies } = (readJson(text) ?? {}) as Partial<Record<string, object>>
    return Object.keys({ ...dependencies, ...devDependencies })
  }
  const [before, after] = await Promise.all([namesAt(`${id}^`), namesAt(id)])
  return after.filter((name) => !before.includes(name))
}

function stepOf({ body, files, subject }: Commit, packages: readonly string[]) {
  const paths = [...new Set(files.map(({ path }) => path))]
  // Folders of tests also have data and support files, such as __init__.py.
  const test = paths.find((path) => TEST_NAME.test(path)) ?? paths.find(isTest)
  const created = files.find(({ isNew, path }) => isNew && !isTest(path))?.path
  const runner = test === undefined ? undefined : RUNNERS.find(([ending]) => ending.test(test))?.[1](shellWord(test))
  const verify = runner ?? (created === undefined ? undefined : `test -f ${shellWord(created)}`)
  const install = packages.length > 0 ? ` (npm install ${packages.join(' ')})` : ''
  const [why = ''] = body.split(/\n\s*\n/)
  return {
    do: firstChars(`${plainSubject(subject)}${install}`, MAX.stepMax),
    ...(why === '' ? {} : { why: firstChars(why.replaceAll(/\s+/g, ' '), MAX.stepWhyMax) }),
    ...(paths.length > 0 ? { files: paths.slice(0, MAX.fileEntriesMax) } : {}),
    ...(verify === undefined ? {} : { verify }),
  }
}

/** Removes `feat(cart): ` and similar prefixes. */
const plainSubject = (subject: string): string => {
  const bare = subject.replace(/^[a-z]+(?:\([^)]*\))?!?: +/, '')
  return `${bare.charAt(0).toUpperCase()}${bare.slice(1)}`
}
