import { existsSync, globSync, lstatSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { type Fields, fields, firstChars, shortHash } from '../common/index.ts'
import { outputError, replaceFile } from '../common/files/index.ts'
import type { ItemView } from '../knowledge/items/index.ts'
import { findProject, findRoot } from '../repository/index.ts'
import { bodyOfItem, frontAndBodyOf, frontOfItem, pageText } from '../repository/markdown/index.ts'
import { findPages, readPage } from '../repository/pages/index.ts'
import { findRunningNode, type Query, requireProject, send, textOf } from './client.ts'
import type { Flags } from './commands.ts'
import { sayLag } from './lag.ts'
import { SILENCE_MS } from './line-files.ts'
import { counted, joinLines, plain, say, show } from './print.ts'

/*
 * Writes items as files that are committed. A file has the id of its item, so it may be renamed, and a checksum of what
 * was written, so an edit is noticed in every clone.
 */

type Exported = Exclude<ItemView, { newer: true }>

interface Format {
  /** Returns the path of a file from its name. */
  readonly fileOf: (name: string) => string
  /** Returns the front matter, with `marks` among its fields, and the text below it. */
  readonly pageOf: (item: Exported, marks: Fields, file: string) => readonly [front: Fields, body: string]
}

/** Limits of Agent Skills: 64 characters for a name, which may end with a part of the id, and 1,024 for a description. */
const NAME_CHARS_MAX = 56
const DESCRIPTION_CHARS_MAX = 1_024

const PAGES: Format = {
  fileOf: (name) => `${name}.md`,
  pageOf: (item, marks) => [
    { ...frontOfItem(item.id, item), ...(item.scope?.visibility === 'private' && { private: true }), ...marks },
    bodyOfItem(item, item.trust.evidence.text),
  ],
}

const SKILLS: Format = {
  fileOf: (name) => join(name, 'SKILL.md'),
  pageOf(item, marks, file) {
    const goal = (item.kind === 'guide' && item.guide?.goal) || item.title
    const description = firstChars(
      `The steps of this project for a task. Use when the task is: ${goal}`,
      DESCRIPTION_CHARS_MAX,
    )
    return [{ name: basename(dirname(file)), description, metadata: { id: item.id, ...marks } }, bodyOfItem(item)]
  },
}

/** Returns the checksum of a file, without the line that has it. Git may have changed the ends of its lines. */
const checksumOf = (text: string): string =>
  shortHash(text.replaceAll('\r\n', '\n').replace(/^ *checksum: .*\n/m, ''), 12)

export const isEditedPage = (text: string): boolean => /^ *checksum: \W?(\w+)/m.exec(text)?.[1] !== checksumOf(text)

function textFor(item: Exported, format: Format, file: string): string {
  const withChecksum = (checksum: string): string => pageText(...format.pageOf(item, { checksum }, file))
  return withChecksum(checksumOf(withChecksum('')))
}

/** Returns the files that earlier exports wrote to a folder, by the id of their item. */
function findExported(folder: string, format: Format) {
  const files = globSync(join('**', format.fileOf('*')), { cwd: folder, exclude: ['**/node_modules'] })
  return new Map(
    files.toSorted().flatMap((name) => {
      const file = join(folder, name)
      const text = lstatSync(file).isFile() ? readPage(file) : ''
      const { front } = frontAndBodyOf(text)
      const { id } = { ...front, ...fields(front['metadata']) }
      return typeof id === 'string' && id.startsWith('k_')
        ? [[id, { file, text, isEdited: isEditedPage(text) }] as const]
        : []
    }),
  )
}

/** Returns a free path that is named after an item's title. */
function chooseNewFile({ id, title }: Exported, folder: string, format: Format): string {
  const words =
    title
      .normalize('NFKD')
      .replaceAll(/\p{M}/gu, '')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  const name = words.filter((_, at) => words.slice(0, at + 1).join('-').length <= NAME_CHARS_MAX).join('-')
  const names = [name, `${name || 'item'}-${id.slice(2, 8)}`, `item-${id.slice(2)}`].filter(Boolean)
  const files = names.map((one) => join(folder, format.fileOf(one)))
  const free = files.find((file) => !lstatSync(file, { throwIfNoEntry: false }))
  if (free === undefined) throw new Error(`${files.at(-1)} exists already`)
  return free
}

function write(items: readonly Exported[], folder: string, format: Format) {
  const before = findExported(folder, format)
  const result = { folder, written: [] as string[], unchanged: [] as string[], edited: [] as string[] }
  for (const item of items) {
    const old = before.get(item.id)
    try {
      const file = old?.file ?? chooseNewFile(item, folder, format)
      const text = textFor(item, format, file)
      const state = old?.isEdited
        ? 'edited'
        : old && checksumOf(old.text) === checksumOf(text)
          ? 'unchanged'
          : 'written'
      result[state].push(file)
      if (state !== 'written') continue
      mkdirSync(dirname(file), { recursive: true })
      replaceFile(file, (draft) => writeFileSync(draft, text, { flush: true }))
    } catch (error) {
      throw outputError(folder, error)
    }
  }
  const ids = new Set<string>(items.map(({ id }) => id))
  return { ...result, others: [...before].flatMap(([id, { file }]) => (ids.has(id) ? [] : file)) }
}

/** Returns true for an item that may answer as known, as a page always does. */
const isSound = ({ origin, suspicious, trust }: Exported): boolean =>
  trust.state === 'offered' &&
  trust.confirmed &&
  !trust.failed &&
  suspicious.length === 0 &&
  origin?.retired === undefined

async function itemsOf(query: Query, flags: Flags<'export'>): Promise<readonly Exported[]> {
  const reply = await send(await findRunningNode(flags), 'GET /v1/knowledge', { query, timeoutMs: SILENCE_MS })
  return (await textOf(reply)).match(/.+/g)?.map((line) => JSON.parse(line) as Exported) ?? []
}

/** Writes this project's items as pages, and its guides as skills. */
export async function exportPages(query: Query, flags: Flags<'export'>): Promise<number> {
  const project = flags.all
    ? await findProject()
    : await requireProject('add --all for the items that name no project')
  const own = project === undefined ? [] : await itemsOf({ ...query, made_in: project }, flags)
  const unnamed =
    flags.all || own.length === 0
      ? (await itemsOf(query, flags)).filter(({ origin, scope }) => !scope?.project && !origin?.project)
      : []
  const all = [...own, ...(flags.all ? unnamed : [])].toSorted((a, b) => a.provenance.at - b.provenance.at)
  const items = all.filter(isSound)
  await sayLag(flags)
  const guides = items.filter(({ kind }) => kind === 'guide')
  const pages = flags.markdown === undefined ? undefined : write(items, flags.markdown, PAGES)
  const skills = flags.skills === undefined ? undefined : write(guides, flags.skills, SKILLS)
  if (items.length < all.length)
    say(`  left out ${counted(all.length - items.length, 'item')}: unconfirmed, failing, retired or suspicious`)
  if (!flags.all && unnamed.length > 0)
    say(
      `  left out ${counted(unnamed.length, 'item')} without a project; add --all, or: mcp-swarm knowledge publish ID --project`,
    )
  for (const file of [pages, skills].flatMap((one) => (one ? [...one.written, ...one.unchanged, ...one.edited] : [])))
    sayPlaceholder(file)
  if (pages) await sayUnread([...pages.written, ...pages.unchanged])
  return show(flags, { schema: 1, pages, skills }, () =>
    joinLines(pages && resultText(pages, 'page'), skills && resultText(skills, 'skill')),
  )
}

/** A block of shell commands, which is indented in a list. */
const COMMANDS = /^ *(`{3,})(?:sh|bash|shell)\r?\n(.*?)^ *\1/gms
/** A placeholder that the filter or redaction has left, such as `<value>`. */
const PLACEHOLDER = /<[a-z][a-z-]*>/

/** Warns of a command that cannot be run as it is. The file is read, so that the warning ends when a user has filled it in. */
function sayPlaceholder(file: string): void {
  for (const [, , commands = ''] of readPage(file).matchAll(COMMANDS)) {
    const [found] = PLACEHOLDER.exec(commands.replaceAll(/^ *#.*/gm, '')) ?? []
    if (found)
      return say(`  ! ${plain(file)} has a command with the placeholder ${found}; edit the page before you commit it`)
  }
}

async function sayUnread(files: readonly string[]): Promise<void> {
  if (files.length === 0) return
  const read = new Set((await findPages(findRoot(realpathSync(dirname(resolve(files[0] ?? '')))))).files)
  const unread = files.filter((file) => existsSync(file) && !read.has(realpathSync(file)))
  if (unread.length > 0)
    say(
      `  ${counted(unread.length, 'page')} will answer no question yet: outside docs/ a page must be in Git, and a checkout may have 500`,
    )
}

function resultText({ edited, folder, others, unchanged, written }: ReturnType<typeof write>, noun: string): string {
  return joinLines(
    `wrote ${counted(written.length, noun)} to ${plain(folder)}; ${unchanged.length} unchanged`,
    ...edited.map((file) => `  kept ${plain(file)}, which was edited; delete it to get the text of its item`),
    others.length > 0 &&
      `  ${counted(others.length, noun)} of other items ${others.length === 1 ? 'stays' : 'stay'}, such as ${plain(others[0] ?? '')}`,
  )
}
