import { existsSync, realpathSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { Readable } from 'node:stream'
import { asSwarmError, firstChars, iso, SwarmError } from '../../common/index.ts'
import { checkFileToWrite } from '../../common/files/index.ts'
import { findProject, readCommitTime } from '../../repository/index.ts'
import { readItemPage } from '../../repository/markdown/index.ts'
import { readPage } from '../../repository/pages/index.ts'
import {
  call,
  type Common,
  findRunningNode,
  type LineError,
  NoLineTaken,
  pickNode,
  type Query,
  type Reply,
  requireProject,
  startCommand,
  stateOf,
} from '../client.ts'
import type { Flags } from '../commands.ts'
import { importEdits } from '../edited-pages.ts'
import { exportPages } from '../exported-pages.ts'
import { collectWritten, readBy } from '../handover.ts'
import {
  findIgnoredPages,
  findLeftItems,
  findNotCheckedOut,
  identifySource,
  linesOf,
  markPruned,
  PageImport,
  readImportedPages,
  readPageAddresses,
  unscopedSections,
  wasImported,
} from '../imported-pages.ts'
import { change, getItem } from '../items.ts'
import { sayLag } from '../lag.ts'
import {
  countLines,
  itemsIn,
  listMarkdownFiles,
  openLines,
  readPageItems,
  SILENCE_MS,
  writeLines,
} from '../line-files.ts'
import { cannotCombine, counted, joinLines, PartialFailure, plain, say, show, wrongUsage } from '../print.ts'
import { progress, whileWaiting } from '../progress.ts'
import { memoryOf } from './memory.ts'
import { aboutText, allConflicts, getHistory } from './versions.ts'

type ImportResult = Reply<'POST /v1/knowledge'>

/** Most invalid lines that are printed. */
const ERRORS_SHOWN_MAX = 20

/** Exports items as JSON lines: to a file, which is replaced atomically, or to standard output. */
export async function exportItems(named: string | undefined, flags: Flags<'export'>): Promise<number> {
  // The other flags are filters, which have the same names in the API.
  const {
    all,
    force: _force,
    json: _json,
    markdown,
    name: _name,
    project,
    skills,
    stateDir: _dir,
    verbose: _verbose,
    ...filters
  } = flags
  const query = {
    ...filters,
    private: flags.private || flags.visibility === 'private' || undefined,
    project: project ? await requireProject() : undefined,
  }
  if (markdown !== undefined || skills !== undefined) {
    if (named !== undefined) throw cannotCombine('a file', markdown === undefined ? '--skills' : '--markdown')
    return exportPages(query, flags)
  }
  if (all)
    throw wrongUsage('--all needs --markdown or --skills', 'Omit it: JSON lines have the items of all projects.')
  const { file, lines: items } = await writeLines('GET /v1/knowledge', query, named, flags)
  await sayLag(flags)
  if (file === undefined) return 0
  return show(flags, { schema: 1, file, items }, () => `wrote ${counted(items, 'item')} to ${plain(file)}`)
}

/**
 * Imports what `export` wrote, here or elsewhere. Exit code 2 when some lines could not be imported; the others were.
 */
export async function importItems(file: string | undefined, flags: Flags<'import'>): Promise<number> {
  if (flags.project && flags.visibility === 'swarm') throw cannotCombine('--project', '--visibility swarm')
  const { visibility = flags.project ? 'project' : undefined } = flags
  const project = flags.project ? await requireProject() : visibility === 'project' ? await findProject() : undefined
  const query = { visibility, project, restore: flags.restore }
  const files = file !== undefined && listMarkdownFiles(file, flags.prune)
  if (files) return importPages(file, files, query, flags)
  if (flags.prune) throw wrongUsage('--prune needs Markdown pages', 'Name a page, or a folder of pages, that exists.')
  const { sections: _sections, ...taken } = await sendLines('POST /v1/knowledge', query, itemsIn(file), flags)
  await sayLag(flags)
  return showImported(taken, flags, newItems, importVerb(flags))
}

const newItems = (count: number): string => counted(count, 'new item')

/** Returns `import` with the flags that decide who sees the items. A command without them would share private ones. */
const importVerb = ({ project, visibility }: Flags<'import'>): string =>
  `import${visibility ? ` --visibility ${visibility}` : ''}${project ? ' --project' : ''}`

/** Asks Git for the time of a page only if it has changed since its last import. */
async function comparePage(page: string, compare: (committedAt?: number) => PageImport): Promise<PageImport> {
  const first = compare()
  return first.hasChanges ? compare(await readCommitTime(realpathSync(page))) : first
}

/** Imports the Markdown pages that were `found` at `file`, and remembers the item of each section. */
async function importPages(
  file: string,
  found: readonly string[],
  query: Query,
  flags: Flags<'import'>,
): Promise<number> {
  if (found.length === 0)
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      `${file} has no Markdown files`,
      'To import JSON, name the file itself.',
    )
  const { imports } = pickNode(flags).paths
  const scope = [query['visibility'], query['project']]
  const elsewhere = readImportedPages(imports)
  const addressOf = await readPageAddresses(file)
  const isShared = query['visibility'] !== 'private'
  const source = identifySource(file, scope, addressOf?.(file))
  const ignored = await findIgnoredPages(file, isShared ? found : [])
  const leftOut = new Map([...ignored].filter(([page]) => !wasImported(imports, page, scope, source)))
  for (const [path, { length }] of Map.groupBy(leftOut.values(), plain))
    say(`  left out ${counted(length, 'page')}: Git ignores ${path}; to import it anyway, name it`)
  const files = await withoutOwnPages(
    found.filter((page) => !leftOut.has(page)),
    flags,
  )
  if (files.length === 0) return 0
  const pages = await Array.fromAsync(files, (page) =>
    comparePage(page, (committedAt) => {
      const from = { address: addressOf?.(page), committedAt, restore: flags.restore }
      return new PageImport(imports, page, readPageItems(page, { isShared }), scope, elsewhere, from)
    }),
  )
  const unshared = files.filter((_, at) => !isShared || pages[at]?.sections.length === 0)
  if (pages.every(({ sections }) => sections.length === 0)) {
    await sayStillShared(imports, unshared, flags)
    throw new SwarmError('SWARM_EMPTY_INPUT', `${file} has no text to import`, 'Items of an earlier import stay.')
  }
  const lines = Readable.from([Buffer.from(linesOf(pages).join('\n'))])
  const { sections = {}, ...taken } = await sendLines('POST /v1/knowledge', query, lines, flags)
  await sayLag(flags)
  try {
    files.forEach((page, at) => pages[at]?.save(sections, source, ignored.has(page)))
  } catch (error) {
    if (flags.prune) throw error
    say(`  a section that changes will become a second item: ${asSwarmError(error).why}`)
  }
  const lacking = flags.prune && (await findNotCheckedOut(file))
  if (lacking)
    say(
      `  this checkout lacks ${plain(lacking)}, so the items of all missing pages stay; prune them in a full checkout`,
    )
  const left = flags.prune && findLeftItems(imports, lacking ? null : source, pages, leftOut.size > 0)
  const pruned = left && { pruned: await prune(imports, left, flags) }
  const code = showImported(
    { ...taken, ...pruned },
    flags,
    newItems,
    importVerb(flags),
    counted(files.length, 'page'),
  )
  const used = new Set<unknown>(Object.values(sections))
  const named = await sayStillShared(imports, unshared, flags)
  const isLeft = async (id: string | undefined): Promise<boolean> =>
    id !== undefined && !used.has(id) && !named.has(id) && (await findItem(id, flags)) !== undefined
  for (const { id } of pages.flatMap(({ gone }) => gone))
    if (!pruned && (await isLeft(id)))
      say(`  the item of a removed or renamed section stays; use --prune, or: mcp-swarm knowledge delete ${id}`)
  const earlier = files.flatMap((page, at) => (pages[at]?.isNew ? unscopedSections(imports, page) : []))
  for (const { id, isGone } of earlier)
    if (!isGone && (await isLeft(id)))
      say(`  the copy of an import without these flags stays; to remove it: mcp-swarm knowledge delete ${id}`)
  if (taken.added > 0 && taken.known > 0 && !flags.json && !addressOf && pages.every(({ isNew }) => isNew))
    say('  if a section has changed, its earlier text is still offered: see `mcp-swarm knowledge search`')
  if (taken.updated)
    for (const { id, title } of await allConflicts(flags))
      if (used.has(id))
        say(
          `  "${plain(title ?? id)}" has another version, which may be newer than this page; compare them: mcp-swarm knowledge conflicts ${id}`,
        )
  return code
}

/** Leaves out the pages that were exported from items of this swarm. An edited one changes its item. */
async function withoutOwnPages(files: readonly string[], flags: Common): Promise<readonly string[]> {
  const others: string[] = []
  let unchanged = 0
  for (const file of files) {
    const { id } = readItemPage(readPage(file)) ?? {}
    const item = id && (await findItem(id, flags))
    if (!item) others.push(file)
    else if (!(await importEdits(resolve(file), item, flags))) unchanged += 1
  }
  if (unchanged > 0) say(`  left out ${counted(unchanged, 'page')} of items that this node has, without edits`)
  return others
}

/** Names the items that others still see of pages that are not shared any more. Returns their ids. */
async function sayStillShared(folder: string, pages: readonly string[], flags: Common): Promise<ReadonlySet<string>> {
  const named = new Set<string>()
  for (const page of pages)
    for (const { id } of unscopedSections(folder, page)) {
      const item = id === undefined || named.has(id) ? undefined : await findItem(id, flags)
      if (!item || item.scope?.visibility === 'private') continue
      named.add(item.id)
      say(
        `  others still see ${titleOf(item)} from an earlier import; to delete it: mcp-swarm knowledge delete ${id}`,
      )
    }
  return named
}

/** Returns undefined for a deleted item. */
const findItem = (id: string, flags: Common) =>
  getItem(id, flags).catch((error: unknown) => {
    if (asSwarmError(error).code !== 'SWARM_NOT_FOUND') throw error
  })

const titleOf = ({ title }: { readonly title: string }): string => `"${firstChars(plain(title), 100)}"`

/** Deletes the items of removed sections and pages, unless they are in use or came another way. Returns their ids. */
async function prune(folder: string, left: ReadonlySet<string>, flags: Common): Promise<string[]> {
  const unused = new Map<string, { readonly title: string; readonly version: string }>()
  for (const id of left) {
    const item = await findItem(id, flags)
    if (!item) continue
    const title = titleOf(item)
    const other = (await getHistory(id, flags)).versions.find(
      (one) =>
        one.state !== 'past' &&
        (one.by.standing !== 'local' || one.source !== 'import' || one.change === 'published'),
    )
    const { evidence, folded } = item.trust
    const use = evidence.worked > 0 ? 'it has worked' : folded && 'another item was folded into it'
    const why = other ? `it was ${aboutText(other)}` : use
    if (why)
      say(`  ${title} has left the pages, but stays because ${why}; to delete it: mcp-swarm knowledge delete ${id}`)
    else unused.set(id, { title, version: item.version })
  }
  // Recorded first, so that the next import also undoes an interrupted run.
  markPruned(folder, new Set(unused.keys()))
  for (const [id, { title, version }] of unused) {
    const { counts } = await change(flags, 'DELETE /v1/items/:id', id, { expected: version })
    say(`  ${counts ? 'deleted' : 'proposed to delete'} ${title}; undo: mcp-swarm knowledge restore ${id}`)
  }
  return [...unused.keys()]
}

const memories = (count: number): string => counted(count, 'memory', 'memories')

export async function memoryExport(named: string | undefined, flags: Flags<'memory export'>): Promise<number> {
  const project = await findProject()
  const { file, lines } = await writeLines('GET /v1/memory/export', { project, all: true }, named, flags)
  const { memory } = await findRunningNode(flags)
    .then(memoryOf)
    .catch(() => ({ memory: undefined }))
  if (memory === null)
    say(
      "  this node runs without the module memory, so these are another node's, without private and project memories",
    )
  else if (memory?.queued)
    say(`  not included: ${memories(memory.queued)} that wait on disk; see mcp-swarm memory status`)
  if (file === undefined) return 0
  return show(flags, { schema: 1, file, memories: lines }, () => `wrote ${memories(lines)} to ${plain(file)}`)
}

/** Imports what `memory export` wrote. Exit code 2 when some lines could not be imported; the others were. */
export async function memoryImport(file: string | undefined, flags: Flags<'memory import'>): Promise<number> {
  const query = { project: await findProject(), restore: flags.restore }
  const lines = openLines(file, { from: 'memory export', to: 'memory import' })
  const taken = await sendLines('POST /v1/memory/import', query, lines, flags)
  const code = showImported(taken, flags, memories, 'memory import')
  const status = await findRunningNode(flags)
    .then(memoryOf)
    .catch(() => undefined)
  if (status?.memory?.queued)
    say('  the memory cannot store them yet, so they wait on disk; keep the file, and see mcp-swarm memory status')
  return code
}

function showImported(
  taken: ImportResult,
  flags: Common,
  nameOf: (count: number) => string,
  verb: string,
  source = counted(taken.lines, 'line'),
): number {
  const { added, failed, kept, known, of_projects: ofProjects = 0, published = 0, updated = 0 } = taken
  const versions = updated === 0 ? '' : ` and ${counted(updated, 'newer version')}`
  const text = joinLines(
    `imported ${nameOf(added - updated)}${versions} from ${source}; ${known} known already, ${failed} refused`,
    kept > 0 && `  kept because newer or deleted here: ${kept}; to replace them: mcp-swarm ${verb} --restore FILE`,
    published > 0 && `  shared with the swarm although private in the file: ${counted(published, 'item')}`,
    ofProjects > 0 &&
      `  ${counted(ofProjects, 'project item')}: not offered here if the file is from another swarm; then run in a clone of the project: mcp-swarm knowledge publish ID --project\n  to list them: mcp-swarm knowledge list --visibility project`,
  )
  show(flags, taken, () => text, refusedText(taken.errors))
  return failed > 0 ? 2 : 0
}

/** Sends lines to the node. When no line of a file is valid, the reasons are printed before the error is thrown. */
async function sendLines(
  route: 'POST /v1/knowledge' | 'POST /v1/memory/import',
  query: Query,
  lines: Readable,
  flags: Common,
): Promise<ImportResult> {
  const shown = progress((count) => `${counted(count, 'line')} sent`)
  const sent = countLines(lines, (more) => shown.add(more))
  try {
    return await call(flags, route, {
      query,
      headers: { 'content-type': 'application/x-ndjson' },
      lines: Readable.from(sent, { objectMode: false }),
      timeoutMs: SILENCE_MS,
    }).finally(shown.end)
  } catch (error) {
    if (!(error instanceof NoLineTaken)) throw error
    if (flags.json) throw new PartialFailure(error, { added: 0, known: 0, errors: error.errors })
    refusedText(error.errors).forEach(say)
    throw error
  }
}

const refusedText = (errors: readonly LineError[]): readonly string[] => [
  ...errors.slice(0, ERRORS_SHOWN_MAX).map(({ detail, line }) => `  line ${line}: ${plain(detail)}`),
  ...(errors.some(({ detail }) => detail.includes('no project is given'))
    ? ['  these need a project: import them with --project in its clone, or choose another --visibility']
    : []),
]

/** Idle timeout: copying and checking a large store takes minutes, restoring takes longer. Milliseconds. */
const BACKUP_MS_MAX = 6 * 3_600_000

export async function backup(file: string | undefined, flags: Flags<'backup'>): Promise<number> {
  if (file === '-') throw wrongUsage('a backup cannot be written to standard output', 'Name a file, or leave it out.')
  const target = file === undefined ? undefined : checkFileToWrite(file)
  // Asked first, because the copy is of the state at its beginning.
  await sayLag(flags)
  const node = await findRunningNode(flags)
  const { paths } = node
  const { root, swarm, swarmKey } = stateOf(flags)
  const keys = [swarm, swarmKey, paths.identity, paths.membership, paths.keys].filter((one) => existsSync(one))
  const make = (at?: string): Promise<Reply<'POST /v1/backups'>> =>
    call(node, 'POST /v1/backups', { body: { file: at, force: flags.force }, timeoutMs: BACKUP_MS_MAX })
  const copying = target === undefined ? make() : collectWritten(node, target, flags, make)
  return show(
    flags,
    await whileWaiting('copying and checking', copying),
    (made) =>
      `backed up ${counted(made.items, 'item')} (${counted(made.revisions, 'revision')}, ${(made.bytes / 2 ** 20).toFixed(1)} MiB), checked\n  ${plain(made.file)}`,
    [
      '  not included: memories (mcp-swarm memory export FILE), settings and keys',
      `  to be safe if all machines are lost, copy these secret files of ${plain(root)} too:`,
      `    ${plain(keys.map((one) => relative(root, one)).join(' '))}`,
    ],
  )
}

const privateRefused = (name: string): string =>
  `refused: the private items of ${plain(name)}, whose identity differs from this node's; if they are yours, run it again with --private`

const AUTHORS_ARE_GUESTS =
  "its authors are guests here: their fixes are unconfirmed, and their purges, edits and deletions of others' items do not apply"

export async function restore(file: string, flags: Flags<'restore'>): Promise<number> {
  const { findNodeToStart } = await import('./config.ts')
  const node = await findNodeToStart(flags)
  const anySwarm = flags.fromAnotherSwarm ?? false
  if (!node.holder) {
    const { restoreLater } = await import('../../node/index.ts')
    const state = stateOf(flags)
    const options = { file: resolve(file), anySwarm, withPrivate: flags.private ?? false }
    const backup = await restoreLater({ ...node, state }, options)
    const { at, items, refusesPrivate, replacesOther, revisions } = backup
    if (refusesPrivate) say(privateRefused(backup.node.name))
    if (replacesOther)
      say('this replaces another backup that waited for the start: restore that one again when the node runs')
    return show(
      flags,
      { schema: 1, later: true, node: node.name, items, revisions },
      () =>
        `the backup is valid: ${counted(items, 'item')} of ${iso(at)}. "${node.name}" is not running and restores it at its next start: ${startCommand(node)}`,
      existsSync(state.swarm) || existsSync(state.swarmKey)
        ? []
        : [
            "  outside the backup's swarm its project items are not offered",
            !backup.authors && `  ${AUTHORS_ARE_GUESTS}`,
            `  to return there, start with a token of a member, or first put the saved key files into ${plain(state.root)}`,
          ],
    )
  }
  const restoring = readBy(node, resolve(file), (at) => {
    const body = { file: at, from_another_swarm: anySwarm, private: flags.private }
    return call(node, 'POST /v1/restore', { body, timeoutMs: BACKUP_MS_MAX })
  })
  const readState = async (): Promise<string> =>
    `${counted((await call(node, 'GET /v1/status')).knowledge.items, 'item')} so far`
  const reply = await whileWaiting('restoring', restoring, readState)
  const { swarm } = await call(node, 'GET /v1/status')
  return show(
    flags,
    reply,
    ({ added, at, items, known, node: { name }, refused }) =>
      `restored from the backup of ${at} by ${plain(name)}: ${counted(added, 'new revision')}, ${known} known already, ${refused} refused\n  ${counted(items, 'item')} in all; items that are newer here were kept`,
    [
      reply.refused > reply.refused_private &&
        '  refused: damaged rows, invalid signatures, or private items of another node',
      reply.refused_private > 0 && `  ${privateRefused(reply.node.name)}`,
      reply.swarm !== swarm.fingerprint &&
        `  the backup is of another swarm: its project items are not offered here${reply.adopted ? '' : `; ${AUTHORS_ARE_GUESTS}`}`,
    ],
  )
}
