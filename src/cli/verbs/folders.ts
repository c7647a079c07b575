import { existsSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { shellWord, SwarmError } from '../../common/index.ts'
import { expandHome, isWithin, relativePath } from '../../common/files/index.ts'
import { call, type Common, findRunningNode, type LocalNode, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readInput } from '../input.ts'
import { counted, dim, paint, plain, show, wrongUsage } from '../print.ts'

export async function folders(flags: Common): Promise<number> {
  const { folders: all } = await call(flags, 'GET /v1/folders')
  return show(flags, { schema: 1, folders: all }, () =>
    all.length === 0
      ? 'no folder is shared with your other machines\nShare one: mcp-swarm folders add ~/.claude/CLAUDE.md'
      : all.map(folderText).join('\n'),
  )
}

export async function foldersKey(flags: Common): Promise<number> {
  const { key } = await call(flags, 'GET /v1/folders')
  return show(flags, { schema: 1, key }, () => key ?? '')
}

export async function foldersAdd(given: string, { as, key, ...flags }: Flags<'folders add'>): Promise<number> {
  const node = await findRunningNode(flags)
  const path = resolve(expandHome(given))
  const inHome = isWithin(homedir(), path) ? relativePath(homedir(), path) : ''
  const name = as ?? (inHome || basename(path))
  const body = { name, path, key: key === undefined ? undefined : await readKey(key) }
  const folder = await call(node, 'POST /v1/folders', { body })
  const named = as === undefined && inHome ? '' : ` --as ${shellWord(name)}`
  const isAlone = folder.machines.length === 0
  return show(flags, folder, folderText, [
    !existsSync(path) && `${path} does not exist; it is created when another machine has files for it`,
    isAlone &&
      (key === undefined
        ? `On your other machines: mcp-swarm folders add PATH${named} --key FILE   (the key: mcp-swarm folders key)`
        : `No connected machine with this key shares "${plain(name)}". If \`mcp-swarm folders\` shows another name there, remove this one and add it with --as NAME`),
  ])
}

async function readKey(file: string): Promise<string> {
  if (file === '-') return (await text(process.stdin)).trim()
  if (existsSync(file)) return (await readInput(file)).text.trim()
  throw wrongUsage(
    `there is no file ${file}`,
    'Write the output of `mcp-swarm folders key` on the other machine into a file, or pipe it in with --key -',
  )
}

type Folder = Reply<'POST /v1/folders'>

/** Returns the shared folder with this name or path. Throws SWARM_NOT_FOUND. */
async function resolveFolder(node: LocalNode, given: string): Promise<Folder> {
  return pickFolder((await call(node, 'GET /v1/folders')).folders, given)
}

/** Returns a path with its links resolved, as the node has it. Its end may not exist yet. */
function resolveLinks(path: string): string {
  return existsSync(path) || dirname(path) === path
    ? realpathSync(path)
    : join(resolveLinks(dirname(path)), basename(path))
}

function pickFolder(all: readonly Folder[], given: string): Folder {
  const path = resolve(expandHome(given))
  const found = all.find((one) => one.name === given || [path, resolveLinks(path)].includes(one.path))
  if (found) return found
  throw new SwarmError('SWARM_NOT_FOUND', `no folder is shared as "${given}"`, 'See `mcp-swarm folders`.')
}

export async function foldersConfirm(given: string, flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const { folders: all } = await call(node, 'GET /v1/folders')
  const path = resolveLinks(resolve(expandHome(given)))
  const around = all.find((one) => one.path !== path && isWithin(one.path, path))
  const isInside = around !== undefined && !all.some((one) => one.name === given)
  const folder = isInside ? around : pickFolder(all, given)
  const { name, skills = [], waiting } = folder
  const files = skills.map(({ file }) => file).filter((file) => !isInside || isWithin(path, file))
  if (files.length > 0 && (isInside || !waiting)) {
    const after = await call(node, 'POST /v1/folders/:name/skills', { params: { name }, body: { files } })
    return show(flags, after, () =>
      [...files.map((file) => `confirmed ${plain(file)}`), folderText(after)].join('\n'),
    )
  }
  if (isInside)
    throw new SwarmError('SWARM_CONFLICT', `no skill waits in ${path} on this machine`, 'See `mcp-swarm folders`.')
  requireDeletion(folder)
  const reply = await call(node, 'POST /v1/folders/:name/confirm', { params: { name } })
  return show(
    flags,
    reply,
    ({ deleted }) =>
      `your other machines delete ${counted(deleted, 'file')} of ${plain(name)}, and keep copies for 30 days in "replaced" in the folder of their node`,
  )
}

export async function foldersRestore(given: string, flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const { files, name, path, waiting = 0 } = requireDeletion(await resolveFolder(node, given))
  const folder = await call(node, 'POST /v1/folders', { body: { name, path } })
  const missing = files + waiting - folder.files
  return show(flags, folder, folderText, [
    missing > 0 && `${counted(missing, 'file')} will arrive when a machine that has them is connected`,
  ])
}

/** Returns a folder in which a deletion waits. Throws SWARM_CONFLICT for another one. */
function requireDeletion(folder: Folder): Folder {
  if (folder.waiting) return folder
  throw new SwarmError(
    'SWARM_CONFLICT',
    `no deletion waits in ${folder.path} on this machine`,
    waitingDeletions(folder)[0]?.next ??
      'For 30 days, each machine keeps the files that others deleted in "replaced" in the folder of its node.',
  )
}

/** Describes all that waits for a confirmation in a folder. */
export const waitingChanges = (folder: Folder) => [
  ...waitingDeletions(folder),
  ...(folder.skills ?? []).map(({ file, from }) => ({
    why: `a skill from ${plain(from)} waits for your confirmation, because agents run its hooks without asking`,
    next: `read it on ${plain(from)}; to use it here: mcp-swarm folders confirm ${plain(shellWord(file))}`,
  })),
]

/** Describes the deletions in a folder that wait for a confirmation, here and on other machines. */
function waitingDeletions({ name, path, waiting = 0, waiting_on: others = [] }: Folder) {
  const decide = (folder: string): string =>
    `to delete them everywhere: mcp-swarm folders confirm ${plain(shellWord(folder))}; to get them back: mcp-swarm folders restore ${plain(shellWord(folder))}`
  return [
    ...(waiting > 0
      ? [{ why: `the deletion of ${counted(waiting, 'file')} waits for your confirmation`, next: decide(path) }]
      : []),
    ...others.map((other) => ({
      why: `a deletion on ${plain(other)} waits for your confirmation`,
      next: `on ${plain(other)}, ${decide(name)}`,
    })),
  ]
}

export async function foldersRemove(given: string, flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const { name } = await resolveFolder(node, given)
  const reply = await call(node, 'DELETE /v1/folders/:name', { params: { name } })
  return show(flags, reply, () => `${plain(name)} is not shared any more; its files stay on all machines`)
}

function folderText(folder: Folder): string {
  const { differing = [], files, machines, name, path, problems, secrets } = folder
  const on = (how: string, names: readonly string[]) => (names.length > 0 ? [`${how} on ${names.join(', ')}`] : [])
  const equal = machines.filter((one) => !differing.includes(one))
  const others =
    [...on('equal', equal), ...on('different', differing)].join('; ') || 'no other machine with it was reached'
  return [
    `${paint('bold', plain(name))}  ${counted(files, 'file')}, ${plain(others)}`,
    dim(`  ${plain(path)}`),
    ...waitingChanges(folder).map(({ next, why }) => `${paint('yellow', `  ! ${why}`)}\n    → ${next}`),
    ...secrets.map((file) => paint('yellow', `  ! ${plain(file)} seems to contain a secret; it is copied too`)),
    ...problems.map((problem) => paint('yellow', `  ! ${plain(problem)}`)),
  ].join('\n')
}
