import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { readText, replaceSecret } from '../common/files/index.ts'
import { readJson, shortHash } from '../common/index.ts'
import type { PageItem } from './markdown-items.ts'

/*
 * Remembers which item each section of a Markdown page became, so that the next import updates the item of a changed
 * section. An item's id is derived from its first text, so the new text alone does not lead to it.
 */

/** A section at the last import. Only hashes are stored, because the page may contain secrets. */
interface Section {
  readonly text: string
  /** Kind and heading. */
  readonly name: string
  /** Undefined until the node has taken the section. */
  readonly id?: string | undefined
}

const hashOf = (...parts: readonly unknown[]): string => shortHash(JSON.stringify(parts), 16)

/** One import of one page. */
export class PageImport {
  /** JSON lines for the node. */
  readonly lines: readonly string[]
  /** Sections of the last import that are not on the page any more, or have another heading and text. */
  readonly gone: readonly Section[]
  /** True if the page was never imported on this node with this visibility. */
  readonly isNew: boolean
  readonly #file: string
  readonly #sections: readonly { readonly now: Section; readonly old: Section | undefined }[]

  /** `folder` has a file for each page. `scope`: visibility and project; each has items of its own. */
  constructor(folder: string, page: string, items: readonly PageItem[], scope: readonly unknown[]) {
    const key = hashOf(realpathSync(page), scope)
    this.#file = join(folder, `${key}.json`)
    const stored = readJson(readText(this.#file))
    const before: readonly Section[] = Array.isArray(stored) ? stored : []
    const sections = items.map((item) => ({
      item,
      now: { text: hashOf(key, item), name: hashOf(item.kind, item.kind === 'note' || item.title) },
    }))
    // Equal texts are matched first, because several sections may have one heading.
    const left = before.filter(({ text }) => !sections.some(({ now }) => now.text === text))
    const take = (name: string): Section | undefined => {
      const at = left.findIndex((one) => one.name === name)
      return at < 0 ? undefined : left.splice(at, 1)[0]
    }
    const matched = sections.map(({ item, now }) => ({
      item,
      now,
      old: before.find(({ text }) => text === now.text) ?? take(now.name),
    }))
    this.lines = matched.map(({ item, now, old }) => {
      // Without a time, a line does not undo what a user edited or deleted.
      const at = old && old.text !== now.text ? Date.now() : undefined
      return JSON.stringify({ ...item, id: old?.id, provenance: { section: now.text, at } })
    })
    this.gone = left
    this.isNew = before.length === 0
    this.#sections = matched.map(({ now, old }) => ({ now, old }))
  }

  /** Saves the ids that the node reported. A section that it refused keeps its earlier entry. */
  save(ids: Readonly<Record<string, string>>): void {
    const text = JSON.stringify(
      this.#sections.flatMap(({ now, old }) => (ids[now.text] ? { ...now, id: ids[now.text] } : (old ?? []))),
    )
    if (text !== readText(this.#file)) replaceSecret(this.#file, Buffer.from(text), 'the list of imported sections')
  }
}
