import { lstatSync, readFileSync } from 'node:fs'
import { basename, dirname, parse } from 'node:path'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { decodeConsole, orUndefined, RecentMap, TEST_AGENT } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import { findPages } from './files.ts'

/** Largest page, and all pages of a checkout. The node waits while one is parsed. Bytes. */
const PAGE_BYTES_MAX = 128 * 1024
const CHECKOUT_BYTES_MAX = 4 * 1024 * 1024
/** Checkouts whose pages stay in memory. */
export const CHECKOUTS_MAX = 8
/** Time for reading changed pages, for a hook and for other callers. Milliseconds. */
const HOOK_MS_MAX = 40
const READ_MS_MAX = 3_000
/** Pause in reading after that time, in which the question is answered without competition. Milliseconds. */
const PAUSE_MS = 300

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

/** Who asks, and where. */
export interface PageAsker {
  readonly agent?: string | undefined
  readonly folder?: string | undefined
}

/** Makes the parts of a page. It may be slow, because others get their turn after each part. */
type Parser<Part> = (page: Page) => Iterable<Part>

/** Reads the pages of checkouts into parts, and parses a page again only when its file has changed. */
export class PageReader<Part> {
  readonly #parse: Parser<Part>
  readonly #checkouts = new RecentMap<string, Map<string, Parsed<Part>>>(CHECKOUTS_MAX)
  #pause: Promise<void> | undefined

  constructor(parse: Parser<Part>) {
    this.#parse = parse
  }

  /** Returns the parts of the pages around the asker's folder. Those that are not read in time serve the next question. */
  async read({ agent, folder }: PageAsker): Promise<readonly Part[]> {
    if (folder === undefined) return []
    const { files, root } = findPages(folder)
    this.#pause = undefined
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
    const { promise: late, resolve } = Promise.withResolvers<void>()
    const pause = (): void => {
      this.#pause = sleep(PAUSE_MS, undefined, { ref: false })
      resolve()
    }
    const timer = setTimeout(pause, agent === 'hook' || agent === TEST_AGENT ? HOOK_MS_MAX : READ_MS_MAX)
    await Promise.race([Promise.all(pages.values().map(({ done }) => done)), late])
    clearTimeout(timer)
    return [...pages.values()].flatMap(({ parts }) => parts)
  }

  async #turn(): Promise<void> {
    await nextTurn()
    await this.#pause
  }

  async #fill(parts: Part[], root: string, path: string): Promise<void> {
    await this.#turn()
    const names = { file: relativePath(root, path), name: parse(path).name, folder: basename(dirname(path)) }
    for (const part of this.#parse({ ...names, text: readPage(path) })) {
      parts.push(part)
      await this.#turn()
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
