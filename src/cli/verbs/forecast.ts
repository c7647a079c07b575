import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { type Changes, changesBetween } from '../../capture/runs/index.ts'
import { decodeConsole, SwarmError } from '../../common/index.ts'
import { findProject, readProjectFile } from '../../repository/index.ts'
import {
  byVersion,
  COMMITTED_LOCKFILES,
  formatOf,
  type Locked,
  type LockfileChange,
  parseLockfile,
  readLockfileChanges,
} from '../../repository/packages/index.ts'
import { annotate, postTo, reportIssues } from '../ci-report.ts'
import { projectHeader, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { sayLag } from '../lag.ts'
import { counted, joinLines, missingText, paint, plain, say, show, wrongUsage } from '../print.ts'
import { unansweredText } from './nodes.ts'
import { NOT_ASKED } from './project.ts'

type Forecast = Pick<Reply<'POST /v1/forecast'>, 'local' | 'missing' | 'packages'>
type Upgrade = Forecast['packages'][number]

/** Line numbers refer to `after`. The old lockfile has another name if the project changed its package manager. */
type ComparedFile = LockfileChange & { readonly oldFile: string }

/** Packages in one request: the node accepts no more. */
const CHANGES_MAX = 300
const NOTHING: Forecast = { packages: [], missing: [] }

export async function forecast(
  from: string | undefined,
  to: string | undefined,
  flags: Flags<'forecast'>,
): Promise<number> {
  const files = from !== undefined && to !== undefined ? [readBoth(from, to)] : await readChanged(from)
  const changed = files.map((one) => ({ ...one, ...changesOf(one) }))
  const byLanguage = [...Map.groupBy(changed, ({ language }) => language)].map(([language, own]) => ({
    language,
    own,
    changes: Object.assign({}, ...own.map(({ changes }) => changes)) as Changes,
  }))
  const count = byLanguage.reduce((sum, { changes }) => sum + Object.keys(changes).length, 0)
  let reply = NOTHING
  const found: (Upgrade & ReturnType<typeof placeOf> & { readonly text: string })[] = []
  for (const { changes, language, own } of byLanguage) {
    const part = await askAbout(changes, language, flags)
    reply = joined(reply, part)
    found.push(...part.packages.map((one) => ({ ...one, ...placeOf(own, one), text: textOf(one) })))
  }
  const text = joinLines(
    `${counted(count, 'package')} changed${count > 0 && found.length === 0 ? '; none of them is known to break anything here' : ''}`,
    ...found.flatMap((one) => [
      `${paint('yellow', '!')} ${plain(one.text)}`,
      ...fixesOf(one).map(({ id, label, text }) => `    ${label}: ${plain(text)} (${id})`),
    ]),
  )
  // With --node, no node may run on this machine.
  if (flags.node === undefined && count > 0) await sayLag(flags)
  const unanswered =
    flags.node === undefined ? await unansweredText(flags, reply.missing) : missingText(reply.missing)
  show(flags, { ...reply, changed: count }, () => text, reply.local ? [NOT_ASKED] : unanswered)
  const issues = found.map((one) => ({ ...one, texts: [one.text, ...fixesOf(one).map(fixText)] }))
  // GitHub reads both streams, and standard output must stay valid JSON.
  const stream = flags.json ? process.stderr : process.stdout
  for (const { file, line, name, texts } of issues)
    annotate({ level: 'warning', title: `Upgrade of ${name}`, text: texts.join('\n'), file, line }, stream)
  reportIssues(
    flags,
    'mcp-swarm forecast',
    issues.map(({ file, line, name, texts, to }) => ({
      text: texts.join('. '),
      key: `${file}\n${name}\n${to}`,
      file,
      line,
    })),
  )
  return 0
}

async function askAbout(changes: Changes, language: string, flags: Flags<'forecast'>): Promise<Forecast> {
  if (Object.keys(changes).length === 0) return NOTHING
  const post = postTo(flags)
  if (!post)
    throw new SwarmError(
      'SWARM_NO_NODE',
      'no node is running on this machine',
      'Start one with `mcp-swarm start`, or name another with --node URL.',
    )
  const headers = projectHeader(await findProject())
  const all = Object.entries(changes).map(([name, [from, to]]) => [name, { from, to }] as const)
  let reply = NOTHING
  for (let at = 0; at < all.length; at += CHANGES_MAX) {
    const packages = Object.fromEntries(all.slice(at, at + CHANGES_MAX))
    reply = joined(reply, await post('/v1/forecast', { packages, language }, headers))
  }
  return reply
}

const joined = (a: Forecast, b: Forecast): Forecast => ({
  ...a,
  ...b,
  packages: [...a.packages, ...b.packages],
  missing: [...new Set([...a.missing, ...b.missing])],
})

const textOf = ({ broke, from, name, projects, to }: Upgrade): string =>
  `${name} ${from} → ${to}${broke > 0 ? ` broke ${broke} of ${counted(projects, 'project')} here` : ' has known problems'}`

const fixesOf = ({ fixes, needed = [] }: Upgrade) => [
  ...needed.map((one) => ({ ...one, label: 'others needed' })),
  ...fixes.flatMap(({ id, title }) =>
    needed.some((one) => one.id === id) ? [] : { id, text: title, label: 'known fix' },
  ),
]
const fixText = ({ id, label, text }: ReturnType<typeof fixesOf>[number]): string =>
  `${label.charAt(0).toUpperCase()}${label.slice(1)}: ${text} (${id})`

function placeOf(
  files: readonly (ComparedFile & { readonly changes: Changes })[],
  { name, to }: Upgrade,
): { readonly file: string; readonly line: number } {
  // The name of a Maven package is split over two lines.
  const last = name.split(':').at(-1) ?? name
  const found = files.find(({ changes }) => changes[name]?.[1] === to)
  const line = (found?.after.split('\n') ?? []).findIndex((one) => one.includes(last))
  return { file: found?.file ?? '', line: Math.max(0, line) + 1 }
}

/** Returns the changes of a lockfile: for each package that of the project's own version, or else that of a copy. */
function changesOf({ after, before, file, manifests, oldFile }: ComparedFile) {
  const old = packagesOf(oldFile, before, () => manifests.before, `the earlier version of ${oldFile}`)
  const fresh = packagesOf(file, after, () => manifests.after)
  const differing = (one: Locked, other: Locked) =>
    Object.fromEntries(
      [...one.versions].flatMap(([name, all]) => {
        const theirs = other.versions.get(name) ?? []
        const version = all[0] === theirs[0] ? all.find((copy) => !theirs.includes(copy)) : all[0]
        return version === undefined ? [] : [[name, version]]
      }),
    )
  // A newer copy that goes, or an older one that comes, is no downgrade.
  const changes = Object.entries(changesBetween(differing(old, fresh), differing(fresh, old))).filter(
    ([name, [from, to]]) =>
      byVersion(from, to) < 0 || !(old.versions.get(name)?.includes(to) || fresh.versions.get(name)?.includes(from)),
  )
  return { language: fresh.language, changes: Object.fromEntries(changes) }
}

function packagesOf(file: string, text: string, manifest: () => string, name = file): Locked {
  try {
    return parseLockfile(resolve(file), text, manifest)
  } catch {
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${name} is not a valid lockfile`,
      'Create it again with your package manager.',
    )
  }
}

function readBoth(before: string, after: string): ComparedFile {
  const [old, fresh] = [before, after].map((file) => {
    if (existsSync(file) && !statSync(file).isDirectory()) return decodeConsole(readFileSync(file))
    throw wrongUsage(`there is no file ${file}`, 'Name two lockfiles, or a Git range such as main...HEAD.')
  }) as [string, string]
  // The name of a copy, such as package-lock.json.old, says nothing about its format.
  const named = [after, before].find((file) => formatOf(resolve(file)))
  if (named === undefined)
    throw wrongUsage(
      `neither ${before} nor ${after} has the name of a lockfile`,
      `Supported are ${COMMITTED_LOCKFILES.map(({ pattern }) => pattern).join(', ')}.`,
    )
  // A package.json in a shared folder describes only one of the two.
  const read = (file: string): string =>
    dirname(before) === dirname(after) ? '' : readProjectFile(resolve(file, '../package.json'))
  const manifests = { before: read(before), after: read(after) }
  return { file: named, oldFile: formatOf(resolve(before)) ? before : named, before: old, after: fresh, manifests }
}

/** Returns the lockfiles that differ from a revision, or between the two of a range. */
async function readChanged(range = 'HEAD'): Promise<readonly ComparedFile[]> {
  const files = await readLockfileChanges(range)
  if (!files) say('Git tracks no supported lockfile here. To compare two files: mcp-swarm forecast OLD NEW')
  return withOldFiles(files ?? [])
}

/** Returns the packages whose versions differ in the lockfiles of a revision or range. */
export const readUpgrades = async (range: string) =>
  withOldFiles((await readLockfileChanges(range)) ?? []).flatMap((one) =>
    Object.entries(changesOf(one).changes).map(([name, [from, to]]) => ({ file: one.file, name, from, to })),
  )

function withOldFiles(files: readonly LockfileChange[]): readonly ComparedFile[] {
  return files.map((one) => {
    const replaced = files.find(
      ({ after, file }) =>
        after === '' &&
        dirname(file) === dirname(one.file) &&
        formatOf(file)?.language === formatOf(one.file)?.language,
    )
    return one.before === '' && replaced
      ? { ...one, oldFile: replaced.file, before: replaced.before }
      : { ...one, oldFile: one.file }
  })
}
