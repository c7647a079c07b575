import {
  accessSync,
  constants,
  createReadStream,
  createWriteStream,
  existsSync,
  globSync,
  lstatSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import {
  asUtf8,
  decodeConsole,
  type Fields,
  firstChars,
  isBinary,
  isObject,
  readJson,
  SwarmError,
  ITEM_LIMITS,
} from '../common/index.ts'
import { checkFileToWrite, draftPath, outputError } from '../common/files/index.ts'
import { isPrivatePage, itemsOfPage, type PageItem } from '../repository/markdown/index.ts'
import { type Common, findRunningNode, type Query, send } from './client.ts'
import { beforeSignal } from './exit.ts'
import { unreadable } from './input.ts'
import { counted, plain, say, wrongUsage } from './print.ts'
import { progress } from './progress.ts'

/* Streams JSON lines between a node and a file or pipe. */

const NEWLINE = 0x0a
/** Idle timeout: a busy node needs minutes for the thousands of lines that a socket buffers. Milliseconds. */
export const SILENCE_MS = 600_000

/** Writes a node's answer to standard output, or to a file that is renamed into place once it is complete. */
export async function writeLines(
  route: string,
  query: Query,
  file: string | undefined,
  flags: Common & { readonly force?: boolean },
): Promise<{ readonly file: string | undefined; readonly lines: number }> {
  const target = file === undefined || file === '-' ? undefined : checkFileToWrite(file)
  if (target !== undefined) refuseExisting(target, flags)
  const node = await findRunningNode(flags)
  const stream = await send(node, route, { query, timeoutMs: SILENCE_MS })
  let lines = 0
  const shown = progress((count) => `${counted(count, 'line')} written`)
  const counting = (chunks: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> =>
    countLines(chunks, (more) => {
      lines += more
      // Lines on the screen or in a pager show the progress themselves.
      if (target !== undefined) shown.add(more)
    })
  try {
    if (target === undefined) await pipeline(stream, counting, process.stdout, { end: false })
    else await writeAtomically(target, counting(stream))
  } catch (error) {
    throw interrupted(error, node.name, target ?? 'standard output')
  } finally {
    shown.end()
  }
  return { file: target, lines }
}

/** Passes chunks on, and reports the number of line ends in each. */
export async function* countLines(
  chunks: AsyncIterable<Uint8Array>,
  passed: (lines: number) => void,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    let lines = 0
    for (let at = chunk.indexOf(NEWLINE); at >= 0; at = chunk.indexOf(NEWLINE, at + 1)) lines += 1
    passed(lines)
    yield chunk
  }
}

/** Throws SWARM_CONFLICT for an output file that exists, unless `--force` was given. */
export function refuseExisting(file: string, { force }: { readonly force?: boolean }): void {
  if (existsSync(file) && !force)
    throw new SwarmError('SWARM_CONFLICT', `${file} exists already`, 'Choose another name, or add --force.')
}

/** Writes a file, by default for this user only, and gives it its name when it is complete. */
export async function writeAtomically(
  target: string,
  content: AsyncIterable<Uint8Array> | Iterable<string>,
  mode = 0o600,
): Promise<void> {
  const part = draftPath(target)
  const stopWatching = beforeSignal(() => rmSync(part, { force: true }))
  try {
    await pipeline(content, createWriteStream(part, { mode, flush: true }))
    renameSync(part, target)
  } catch (error) {
    rmSync(part, { force: true })
    throw error
  } finally {
    stopWatching()
  }
}

function interrupted(error: unknown, name: string, file: string): unknown {
  const { code, syscall } = error as NodeJS.ErrnoException
  if (code === 'EPIPE') return wrongUsage('the program that reads the output has ended')
  if (syscall === undefined || code === 'ECONNRESET')
    return new SwarmError('SWARM_NO_NODE', `node "${name}" stopped sending: the file is incomplete`, 'Try again.')
  return outputError(file, error)
}

/**
 * Returns the JSON lines of a file or of standard input. `verbs` names the commands that write and read it, for error messages.
 */
export function openLines(file: string | undefined, verbs: { readonly from: string; readonly to: string }): Readable {
  if (file !== undefined && file !== '-') {
    const found = statSync(file, { throwIfNoEntry: false })
    if (found && !found.isDirectory()) return Readable.from(jsonLines(createReadStream(file)), { objectMode: false })
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      found ? `${file} is a folder` : `there is no file ${file}`,
      `Name a file written by \`mcp-swarm ${verbs.from}\`.`,
    )
  }
  if (!process.stdin.isTTY) return Readable.from(jsonLines(process.stdin), { objectMode: false })
  throw wrongUsage('the input is empty', `mcp-swarm ${verbs.to} FILE, or … | mcp-swarm ${verbs.to}`)
}

/*
 * Converts JSON files in any layout to one object per line, the only form that a node reads. Line numbers are
 * preserved, so that an error names the line of the file.
 */

/** JSON that does not have one object per line must fit in memory. Bytes. */
const DOCUMENT_BYTES_MAX = 64 * 1024 * 1024
/** Bytes searched for the end of the first line; a longer line counts as one object. */
const FIRST_LINE_BYTES_MAX = 1024 * 1024
/** First bytes of gzip and zip. */
const COMPRESSED = /^(?:1f8b|504b0304)/
const SQLITE = 'SQLite format 3'

/** Throws if a file begins like an archive or a backup. */
function refuseBinary(start: Buffer): void {
  if (COMPRESSED.test(start.toString('hex')))
    throw new SwarmError('SWARM_BAD_INPUT', 'the file is compressed', 'Unpack it first, with gunzip or unzip.')
  if (start.toString() === SQLITE)
    throw new SwarmError('SWARM_BAD_INPUT', 'the file is a database', 'If it is a backup: mcp-swarm restore FILE')
}

/**
 * Yields an object per line from any encoding, from an array, or from indented objects. Throws SWARM_TOO_LARGE,
 * SWARM_BAD_INPUT.
 */
export async function* jsonLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const stream = asUtf8(chunks)
  const head: Uint8Array[] = []
  let isDocument: boolean | undefined
  let bytes = 0
  // Not `for await`, which would end the stream after reading its beginning.
  for (let next = await stream.next(); next.done !== true; next = await stream.next()) {
    if (bytes === 0) refuseBinary(Buffer.from(next.value.subarray(0, SQLITE.length)))
    head.push(next.value)
    bytes += next.value.length
    isDocument ??= bytes > FIRST_LINE_BYTES_MAX ? false : looksIndented(head)
    if (isDocument === false) break
    if (bytes > DOCUMENT_BYTES_MAX)
      throw new SwarmError(
        'SWARM_TOO_LARGE',
        `the JSON is larger than ${DOCUMENT_BYTES_MAX / 1048576} MiB and does not have one object per line`,
        'Write one object per line, for example with `jq -c .[]`.',
      )
  }
  const lines = isDocument === true ? objectLines(Buffer.concat(head).toString('utf8')) : undefined
  if (lines === undefined) yield* head
  else yield Buffer.from(lines)
  yield* stream
}

/**
 * Returns whether the file starts with an array or an indented object; undefined while its first line has not ended.
 */
function looksIndented(head: readonly Uint8Array[]): boolean | undefined {
  const text = Buffer.concat(head).toString('utf8').trimStart()
  const end = text.indexOf('\n')
  if (text.startsWith('[')) return true
  if (end < 0) return undefined
  return readJson(text.slice(0, end)) === undefined
}

/**
 * Returns the objects of an array, or consecutive objects, each on the line where it starts; undefined for anything
 * else.
 */
export function objectLines(text: string): string | undefined {
  const lines: string[] = []
  const isArray = text.trimStart().startsWith('[')
  let isOpen = false
  let isQuoted = false
  let depth = 0
  let line = 0
  let start = { at: 0, line: 0 }
  for (let at = 0; at < text.length; at++) {
    const char = text[at] ?? ''
    if (char === '\n') line += 1
    else if (isQuoted) {
      if (char === '\\') at += 1
      else if (char === '"') isQuoted = false
    } else if (isArray && !isOpen) isOpen = char === '['
    else if (char === '{' || char === '[') {
      if (depth === 0) start = { at, line }
      depth += 1
    } else if (char === '}' || char === ']') {
      depth -= 1
      if (depth < 0) return isArray && text.slice(at + 1).trim() === '' ? lines.join('\n') : undefined
      if (depth > 0) continue
      while (lines.length < start.line) lines.push('')
      lines.push(text.slice(start.at, at + 1).replaceAll(/[\r\n]+/g, ' '))
    } else if (depth > 0) isQuoted = char === '"'
    else if (!/[\s,\ufeff]/.test(char)) return undefined
  }
  return isArray || depth > 0 ? undefined : lines.join('\n')
}

/*
 * Converts existing notes to lines that `import` accepts: Markdown notes, the memory of an MCP memory server, units
 * of cq.
 */

/** Fields of the reference memory server and of cq. */
const FOREIGN = /"(?:entityType|relationType|insight)"\s*:/

const text = (value: unknown): string => (typeof value === 'string' ? value.trim() : '')
const texts = (value: unknown): readonly string[] => (Array.isArray(value) ? value.map(text).filter(Boolean) : [])

export const MARKDOWN = /\.(?:mdx?|markdown)$/i

/** Returns the items of a Markdown file. A private page has none if they would be `isShared`. */
export function readPageItems(file: string, { isShared = false } = {}): readonly PageItem[] {
  const page = decodeConsole(readFileSync(file))
  if (isBinary(page))
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${file} is binary data, not text`,
      'Save it as text, or move it away. Nothing was imported.',
    )
  if (isShared && isPrivatePage(page)) {
    say(
      `  left out: ${plain(file)} is marked as private; to import it for this machine only, add --visibility private`,
    )
    return []
  }
  return itemsOfPage(basename(file).replace(MARKDOWN, ''), page, basename(dirname(resolve(file))))
}

/** Converts an entity of the reference memory server. */
const entity = ({ entityType, name, observations }: Fields): object => ({
  kind: 'note',
  title: firstChars(text(name), ITEM_LIMITS.titleMax),
  text: [text(entityType), ...texts(observations)].filter(Boolean).join('\n'),
})

/** Converts a relation of the reference memory server to a sentence. */
function relation({ from, relationType, to }: Fields): object {
  const sentence = texts([from, text(relationType).replaceAll('_', ' '), to]).join(' ')
  return { kind: 'note', title: firstChars(sentence, ITEM_LIMITS.titleMax), text: sentence }
}

/** Converts a knowledge unit of cq. */
function unit({ domains, insight }: Fields): object {
  const { action, detail, summary } = (insight ?? {}) as Fields
  const title = firstChars(text(summary), ITEM_LIMITS.titleMax)
  return {
    kind: 'note',
    title,
    text: [text(detail), text(action)].filter(Boolean).join('\n\n') || title,
    tags: texts(domains).slice(0, 16),
  }
}

/** Returns the lines for `import` of a JSON file or standard input. */
export const itemsIn = (file: string | undefined): Readable =>
  Readable.from(withForeignItems(openLines(file, { from: 'export', to: 'import' })), { objectMode: false })

/**
 * Returns the Markdown files at a path; undefined if it is neither a folder nor a Markdown file. Unreadable subfolders
 * and broken links are skipped, or with `needsAll` are an error.
 */
export function listMarkdownFiles(path: string, needsAll = false): readonly string[] | undefined {
  const found = statSync(path, { throwIfNoEntry: false })
  if (!found?.isDirectory()) return found && MARKDOWN.test(path) ? [path] : undefined
  const all = globSync('**/*', { cwd: path, exclude: (inner) => basename(inner) === 'node_modules' })
    .toSorted()
    .map((name) => join(path, name))
  for (const file of needsAll ? all : [])
    try {
      if (MARKDOWN.test(file) || lstatSync(file).isDirectory()) accessSync(file, constants.R_OK)
    } catch (error) {
      throw unreadable(file, error)
    }
  return all.filter((file) => MARKDOWN.test(file) && statSync(file, { throwIfNoEntry: false })?.isFile())
}

/**
 * Converts the JSON lines of other programs, keeping line numbers. Reads the input once, because it may be a pipe.
 */
async function* withForeignItems(lines: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = []
  let isForeign: boolean | undefined
  for await (const chunk of lines) {
    held.push(chunk)
    if (isForeign === undefined) {
      const head = Buffer.concat(held).toString('utf8').trimStart()
      if (FOREIGN.test(head)) isForeign = true
      else if (head.includes('\n') || head.length > FIRST_LINE_BYTES_MAX) isForeign = false
    }
    if (isForeign === false) yield* held.splice(0)
  }
  if (isForeign) yield Buffer.from(Buffer.concat(held).toString('utf8').split('\n').map(converted).join('\n'))
  else yield* held
}

/**
 * Converts one line. Unknown lines are left unchanged: the node accepts them, or names their numbers in its error.
 */
function converted(line: string): string {
  const one = readJson(line)
  if (!isObject(one)) return line
  const { insight, type } = one
  const convert = insight ? unit : type === 'entity' ? entity : type === 'relation' ? relation : undefined
  return convert ? JSON.stringify(convert(one)) : line
}
