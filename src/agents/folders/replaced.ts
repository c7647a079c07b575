import { mkdirSync } from 'node:fs'
import { lstat, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { DAY_MS, HOUR_MS, iso, lastChars } from '../../common/index.ts'
import { absolutePath, writeContent } from './disk.ts'

/*
 * Saves the files that other machines replaced or deleted. Each fetch has a subfolder, in which the files have their
 * paths, so that one `cp -r` brings them back. Only time removes a copy: when there is no room, the change waits.
 */

/** Keeping time of a copy. Milliseconds. */
const KEPT_MS = 30 * DAY_MS
/** Size limit of all copies: eight times the largest folder. Bytes. */
const BYTES_MAX = 1024 ** 3
/** Space that a small file and its subfolder take. Bytes. */
const COPY_BYTES_MIN = 8 * 1024
/** Interval for removing old copies, and while there is no room, for noticing that the user has made some. Milliseconds. */
const SWEEP_MS = { usual: HOUR_MS, full: 30_000 }
/** Characters of a shared folder's name in that of a subfolder, which has 255 bytes. */
const NAME_CHARS_MAX = 50
/** The time in the name of a subfolder. */
const STAMP = /^(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d+Z) /

export class Replaced {
  readonly #folder: string
  #bytes = 0
  #sweptAt = -Infinity

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Returns the subfolder for one fetch of a shared folder. */
  placeFor(name: string, at: number): string {
    const short = lastChars(name.replaceAll(/[^\p{L}\p{N}-]+/gu, '_'), NAME_CHARS_MAX)
    return join(this.#folder, `${iso(at).replaceAll(':', '-')} ${short}`)
  }

  /** Saves a file in such a subfolder, and returns the path of the copy. Throws if there is no room. */
  keep(place: string, path: string, content: Uint8Array): string {
    if (this.#bytes >= BYTES_MAX)
      throw new Error(`${this.#folder} has no room for its old text; remove the copies that you do not need`)
    mkdirSync(place, { recursive: true, mode: 0o700 })
    writeContent(place, path, content)
    this.#bytes += Math.max(content.length, COPY_BYTES_MIN)
    return absolutePath(place, path)
  }

  /** Removes the subfolders whose time is over, and measures the rest, if that is due. */
  async sweep(now: number): Promise<void> {
    if (Math.abs(now - this.#sweptAt) < (this.#bytes >= BYTES_MAX ? SWEEP_MS.full : SWEEP_MS.usual)) return
    this.#sweptAt = now
    let bytes = 0
    for (const entry of await readdir(this.#folder, { withFileTypes: true }).catch(() => [])) {
      const [, hour, minute, second] = STAMP.exec(entry.name) ?? []
      const place = join(this.#folder, entry.name)
      if (!entry.isDirectory()) continue
      if (now - Date.parse(`${hour}:${minute}:${second}`) > KEPT_MS)
        await rm(place, { recursive: true, force: true }).catch(() => {})
      else bytes += await readSize(place).catch(() => 0)
    }
    this.#bytes = bytes
  }
}

async function readSize(place: string): Promise<number> {
  let bytes = 0
  for (const entry of await readdir(place, { recursive: true, withFileTypes: true }))
    if (entry.isFile()) bytes += Math.max((await lstat(join(entry.parentPath, entry.name))).size, COPY_BYTES_MIN)
  return bytes
}
