import { lstatSync, readFileSync } from 'node:fs'
import { basename, dirname, parse } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { decodeConsole, orUndefined, RecentMap } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import { readProjectFile } from '../files.ts'
import { markdownOfRst } from '../markdown/index.ts'
import { findPages } from './files.ts'

/** Largest page, and all pages of a checkout. The node waits while one is parsed. Bytes. */
const PAGE_BYTES_MAX = 256 * 1024
const CHECKOUT_BYTES_MAX = 4 * 1024 * 1024
/** Checkouts whose pages stay in memory. */
export const CHECKOUTS_MAX = 8

const MDX_IMPORTS = /(?:^import .* from .*\n+)+/m

/** Reads a page as an editor may have saved it, such as with a byte-order mark. */
export const readPage = (path: string): string => decodeConsole(readFileSync(path))

export interface Page {
  /** The path from the root of the checkout. */
  readonly file: string
  /** The name of the file without its extension, and that of its folder. */
  readonly name: string
  readonly folder: string
  readonly text: string
}

/** Makes the parts of a page. It may be slow, because others get their turn after each part. */
type Parser<Part> = (page: Page) => Iterable<Part>

/** Reads the pages of checkouts into parts, and parses a page again only when its file has changed. */
export class PageReader<Part> {
  readonly #parse: Parser<Part>
  readonly #checkouts = new RecentMap<string, Map<string, Parsed<Part>>>(CHECKOUTS_MAX)

  constructor(parse: Parser<Part>) {
    this.#parse = parse
  }

  /** Returns the parts of the pages around the asker's folder. */
  async read(folder: string | undefined): Promise<readonly Part[]> {
    if (folder === undefined) return []
    const { files, root } = await findPages(folder)
    const before = this.#checkouts.get(root)
    const pages = new Map<string, Parsed<Part>>()
    let [bytes, last] = [0, Promise.resolve()]
    for (const path of files) {
      const stat = orUndefined(() => lstatSync(path))
      if (!stat?.isFile() || stat.size > PAGE_BYTES_MAX || (bytes += stat.size) > CHECKOUT_BYTES_MAX) continue
      const stamp = `${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`
      const known = before?.get(path)
      if (known?.stamp === stamp) pages.set(path, known)
      else {
        const parts: Part[] = []
        // A page that cannot be parsed must not fail the question.
        last = last.then(() => this.#fill(parts, root, path)).catch(() => {})
        pages.set(path, { stamp, parts, done: last })
      }
    }
    this.#checkouts.set(root, pages)
    await Promise.all(pages.values().map(({ done }) => done))
    return [...pages.values()].flatMap(({ parts }) => parts)
  }

  async #fill(parts: Part[], root: string, path: string): Promise<void> {
    await nextTurn()
    const names = { file: relativePath(root, path), name: parse(path).name, folder: basename(dirname(path)) }
    const whole = readProjectFile(path)
    const text = path.endsWith('.rst')
      ? markdownOfRst(whole)
      : path.endsWith('.mdx')
        ? whole.replace(MDX_IMPORTS, '')
        : whole
    for (const part of this.#parse({ ...names, text })) {
      parts.push(part)
      await nextTurn()
    }
  }
}

interface Parsed<Part> {
  /** The size and times of the file. */
  readonly stamp: string
  /** Grows until `done`. */
  readonly parts: readonly Part[]
  readonly done: Promise<void>
}
