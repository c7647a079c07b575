import { realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { readJson, shortHash } from '../common/index.ts'
import { listAncestors, listNames, readText, relativePath, replaceSecret } from '../common/files/index.ts'
import { plainDeep, redactDeep } from '../privacy/safety/index.ts'
import { findDotGit, findProject, findRoot, listIgnored, listNotCheckedOut } from '../repository/index.ts'
import type { PageItem } from '../repository/markdown/index.ts'
import { MARKDOWN } from './line-files.ts'

/*
 * Remembers which item each section of a Markdown page became, so that the next import updates the item of a changed
 * section. An item's id is derived from its first text, so the new text alone does not lead to it.
 * The item also has a key of its section, by which a machine without these files finds it.
 */

/** A section at an import. Only hashes are stored, because the page may contain secrets. */
interface Section {
  /** Empty once `--prune` deletes its item, so that the section counts as changed if it returns. */
  readonly text: string
  /** Kind and heading. */
  readonly name: string
  /** The text without its heading, equal on every page. Earlier releases did not store it. */
  readonly body?: string
  /** Undefined until the node has taken the section. */
  readonly id?: string | undefined
  /** True once it has left the page. It may return, as with another branch. */
  readonly isGone?: true
  /** The texts that it had before, the newest last. */
  readonly earlier?: readonly string[] | undefined
  /** The time of its page's last commit when it got this text, or of the import if that was not committed. */
  readonly since?: number | undefined
  /** The `identifySource` the last import that had it. */
  readonly source?: string | undefined
  /** True if Git ignored its page. Earlier releases did not store it. */
  readonly isIgnored?: boolean
  /** The `READER` that read it. */
  readonly reader?: number
}

/** Version of the rules that turn a page into items. Raise it when an unchanged page gives other texts. */
const READER = 4

/** Earlier texts that are remembered for a section. */
const EARLIER_MAX = 64

const hashOf = (...parts: readonly unknown[]): string => shortHash(JSON.stringify(parts), 16)

const nameOf = ({ kind, title }: Pick<PageItem, 'kind' | 'title'>): string => hashOf(kind, kind === 'note' || title)

const bodyOf = (scope: readonly unknown[], item: object): string =>
  hashOf(scope, { ...item, title: undefined, slug: undefined })

/** Returns the part of a section that may go into a shared hash, against which a secret could be guessed. */
const redacted = <Part>(part: Part): Part => redactDeep(plainDeep(part)).value

function readSections(file: string): readonly Section[] {
  const stored = readJson(readText(file))
  return Array.isArray(stored) ? stored : []
}

function saveSections(file: string, sections: readonly Section[]): void {
  const text = JSON.stringify(sections)
  if (text !== readText(file)) replaceSecret(file, Buffer.from(text), 'the list of imported sections')
}

/** Returns a function that names the pages at `path` alike in all clones. Undefined outside a clone with a remote. */
export async function readPageAddresses(path: string): Promise<((page: string) => string) | undefined> {
  const folder = statSync(path).isDirectory() ? path : dirname(path)
  // A working tree without `.git` has its repository in GIT_DIR.
  const project = (await findProject(folder)) ?? (process.env['GIT_DIR'] ? await findProject() : undefined)
  if (project === undefined) return undefined
  const real = realpathSync(folder)
  const root = findDotGit(real) ? findRoot(real) : realpathSync(process.env['GIT_WORK_TREE'] ?? '.')
  return (page) => `${project} ${relativePath(root, join(real, relative(folder, page)))}`
}

/** Returns a page or submodule of this folder that is in Git, but not checked out; undefined if there is none. */
export async function findNotCheckedOut(folder: string): Promise<string | undefined> {
  const { files, submodules } = await listNotCheckedOut(folder)
  return [...files.filter((name) => MARKDOWN.test(name)), ...submodules].find(
    (name) => !/(?:^|\/)(?:\.|node_modules\/)/.test(name),
  )
}

/** Returns the pages that Git ignores, each with its outermost ignored path. If it ignores all, the user means them. */
export async function findIgnoredPages(
  folder: string,
  pages: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const paths = new Set((await listIgnored(folder)).map((name) => resolve(folder, name)))
  const ignored = pages.flatMap((page) => {
    const path = listAncestors(resolve(page)).findLast((one) => paths.has(one))
    return path ? [[page, path] as const] : []
  })
  return new Map(ignored.length < pages.length ? ignored : [])
}

/** Returns the history of a section, extended if its text has changed. */
const historyOf = (now: Section, old: Section | undefined, time: number): Pick<Section, 'earlier' | 'since'> =>
  old && old.text !== now.text
    ? { earlier: [...(old.earlier ?? []), old.text].slice(-EARLIER_MAX), since: time }
    : { earlier: old?.earlier, since: old?.since }

const contentOf = (page: readonly Section[]): string => page.map(({ body, name }) => `${name} ${body}`).join()

/** Returns the sections of all pages by their content, for a page that was moved, or is in another clone. */
export function readImportedPages(folder: string): ReadonlyMap<string, readonly Section[]> {
  const pages = listNames(folder).map((name) => readSections(join(folder, name)).filter(({ isGone }) => !isGone))
  return new Map(pages.map((page) => [contentOf(page), page]))
}

/** Returns the key of an imported file or folder. With an `address`, it is equal in all clones. */
export const identifySource = (path: string, scope: readonly unknown[], address?: string): string =>
  hashOf(address ?? realpathSync(path), scope)

/**
 * Returns the items of sections and pages that a source had, and that no page has any more. Without a source, no page
 * counts as removed. With `hasLeftOut`, the items of pages that Git may ignore stay, since a clone at a new path
 * cannot tell such a page from a removed one. Call it after `save`.
 */
export function findLeftItems(
  folder: string,
  source: string | null,
  pages: readonly PageImport[],
  hasLeftOut: boolean,
): ReadonlySet<string> {
  const present = new Set(pages.map(({ file }) => file))
  const left = new Set<string>()
  const used = new Set<string>()
  for (const file of listNames(folder).map((name) => join(folder, name)))
    for (const { id, isGone, isIgnored = true, source: from } of readSections(file)) {
      if (id === undefined) continue
      if (present.has(file) ? isGone : from === source && !(hasLeftOut && isIgnored)) left.add(id)
      else if (!isGone) used.add(id)
    }
  return left.difference(used)
}

/** Records that `--prune` deletes these items. */
export function markPruned(folder: string, ids: ReadonlySet<unknown>): void {
  for (const file of listNames(folder).map((name) => join(folder, name))) {
    const sections = readSections(file)
    if (sections.some(({ id }) => ids.has(id)))
      saveSections(
        file,
        sections.map((one) => (ids.has(one.id) ? { ...one, text: '', isGone: true } : one)),
      )
  }
}

/**
 * Returns the JSON lines for the node. Equal sections of several pages are one item. It stays with a section that has not
 * changed, or else with the first; one with another text becomes a new item.
 */
export function linesOf(pages: readonly PageImport[]): readonly string[] {
  const all = pages.flatMap(({ sections }) => sections)
  const bodies = new Map(all.flatMap(({ id, isChanged, now }) => (isChanged ? [] : [[id, now.body]])))
  return all.map(({ id, isChanged, isUnknown, item, now, sharedKey }) => {
    if (!bodies.has(id)) bodies.set(id, now.body)
    const isUpdate = isChanged && bodies.get(id) === now.body
    // Without a time, a line does not undo what a user edited or deleted.
    const provenance = {
      section: now.text,
      section_key: sharedKey,
      find: isUnknown,
      at: isUpdate ? Date.now() : undefined,
    }
    return JSON.stringify({ ...item, id: isUpdate || !isChanged ? id : undefined, provenance })
  })
}

/** Returns the name under which the imports of a page with one visibility and project are remembered. */
const identifyImport = (page: string, scope: readonly unknown[]): string => hashOf(realpathSync(page), scope)

/** Returns the sections, also removed ones, that imports of a page without `--project` and `--visibility` have had. */
export const unscopedSections = (folder: string, page: string): readonly Section[] =>
  readSections(join(folder, `${identifyImport(page, [undefined, undefined])}.json`))

/** Returns true if the last import of this page was one of `source`. */
export const wasImported = (folder: string, page: string, scope: readonly unknown[], source: string): boolean =>
  readSections(join(folder, `${identifyImport(page, scope)}.json`)).some((one) => (one.source ?? source) === source)

interface PageSource {
  /** Names the page alike in all clones. */
  readonly address?: string | undefined
  /** The time of its last commit, unless it has uncommitted changes. */
  readonly committedAt?: number | undefined
  readonly restore?: boolean | undefined
}

/** One import of one page. */
export class PageImport {
  readonly sections: readonly {
    readonly item: PageItem
    readonly now: Section
    readonly old: Section | undefined
    /** The entry for the next import. */
    readonly saved: Section
    readonly id: string | undefined
    readonly isChanged: boolean
    /** Equal on every machine. It includes the text, unless repository, path and heading identify the section. */
    readonly sharedKey: string
    /** True if no earlier import here had this section or its heading. One on another machine may have. */
    readonly isUnknown: boolean
  }[]
  /** Sections of the last import that are not on the page any more, or have another heading and text. */
  readonly gone: readonly Section[]
  /** True if the page was never imported on this node with this visibility. */
  readonly isNew: boolean
  /** True if a section has another text than at the last import. */
  readonly hasChanges: boolean
  readonly file: string
  readonly #unmatched: readonly Section[]

  /** `folder` has a file for each page. `scope`: visibility and project; each has items of its own. */
  constructor(
    folder: string,
    page: string,
    items: readonly PageItem[],
    scope: readonly unknown[],
    elsewhere: ReadonlyMap<string, readonly Section[]>,
    { address, committedAt = Date.now(), restore = false }: PageSource = {},
  ) {
    const key = identifyImport(page, scope)
    this.file = join(folder, `${key}.json`)
    const before = readSections(this.file)
    const sections = items.map((item) => {
      const now = { text: hashOf(key, item), name: nameOf(item), body: bodyOf(scope, item), reader: READER }
      return { item, now, old: before.find(({ text }) => text === now.text) }
    })
    // Texts are matched before headings, because several sections may have one heading.
    const left = before.filter(({ text }) => !sections.some(({ now }) => now.text === text))
    const take = (isSame: (one: Section) => boolean): Section | undefined => {
      const at = left.findIndex(isSame)
      return at < 0 ? undefined : left.splice(at, 1)[0]
    }
    for (const one of sections) one.old ??= take(({ body }) => body === one.now.body)
    for (const one of sections) one.old ??= take(({ isGone, name }) => name === one.now.name && !isGone)
    // Only a whole page counts: a section that was copied to another page must not take the item along.
    const copy = elsewhere.get(contentOf(sections.map(({ now }) => now)))
    // Reading an unchanged page by newer rules must not undo an edit or a deletion.
    const isOnlyReread =
      before.some(({ isGone, reader }) => !isGone && reader !== READER) &&
      statSync(page).ctimeMs < statSync(this.file).mtimeMs
    const byName = Map.groupBy(sections, ({ now }) => now.name)
    // An old checkout and a revert both bring back an earlier text, but the commit of a revert is newer.
    const isOutdated = (now: Section, old: Section | undefined): boolean =>
      !restore && committedAt < (old?.since ?? 0) && old?.earlier?.includes(now.text) === true
    this.sections = sections.map(({ item, now, old }, at) => ({
      item,
      now,
      old,
      saved: old && isOutdated(now, old) ? old : { ...now, ...historyOf(now, old, committedAt) },
      id: (old ?? copy?.[at])?.id,
      isChanged: old !== undefined && old.text !== now.text && !isOnlyReread && !isOutdated(now, old),
      sharedKey: hashOf(
        address ?? basename(page),
        nameOf({ ...item, title: redacted(item.title) }),
        address && byName.get(now.name)?.length === 1 ? scope : bodyOf(scope, redacted(item)),
      ),
      isUnknown: old === undefined && !before.some(({ name }) => name === now.name),
    }))
    this.gone = left.filter(({ isGone }) => !isGone)
    this.hasChanges = sections.some(({ now, old }) => old && old.text !== now.text)
    this.isNew = before.length === 0
    this.#unmatched = left
  }

  /** Saves the ids that the node reported. A section that it refused keeps its earlier entry. */
  save(ids: Readonly<Record<string, string>>, source?: string, isIgnored = false): void {
    saveSections(this.file, [
      ...this.sections.flatMap(({ now, old, saved }) =>
        ids[now.text] ? { ...saved, id: ids[now.text], source, isIgnored } : (old ?? []),
      ),
      ...this.#unmatched.map((one) => ({ ...one, isGone: true as const })),
    ])
  }
}
