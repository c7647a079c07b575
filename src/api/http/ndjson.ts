import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { TextDecoder } from 'node:util'
import type { FastifyReply } from 'fastify'
import { z } from 'zod'
import { count, type DeepReadonly, list } from '../../answer/schemas/index.ts'
import { asSwarmError, codeOf, SwarmError } from '../../common/index.ts'
import { BODY_MS, NDJSON } from './request.ts'

/* Reads, imports and sends JSON lines one after the other, so that memory use does not depend on their number. */

/** Longest line: a stored item has at most 64 KiB, with unredacted terminal text somewhat more. */
const LINE_BYTES_MAX = 1024 * 1024
/** Greatest announced length of an import; a chunked one has no limit. */
export const LINE_BODIES_BYTES_MAX = 4 * 1024 * 1024 * 1024
const NEWLINE = 0x0a
/**
 * Processor time after which further lines wait for other work, such as a leader's heartbeats. Microseconds. Elapsed
 * time would split the lines into small commits on a busy machine, and each commit costs every node.
 */
const TURN_US = 100_000

/** Line numbers start at 1. `value`: the parsed JSON; `wrong`: why the line is invalid. */
export type Line =
  | { readonly line: number; readonly value: unknown; readonly wrong?: undefined }
  | { readonly line: number; readonly wrong: SwarmError }

/**
 * Yields the lines of a body, in order; blank ones are counted and skipped. Throws SWARM_SLOW_SENDER when nothing
 * arrives for `idleMs` or the sender is gone, SWARM_EMPTY_INPUT without a body. The time between reads does not count.
 */
export async function* linesOf(body: unknown, idleMs = BODY_MS): AsyncGenerator<Line> {
  if (!(body instanceof Readable))
    throw new SwarmError('SWARM_EMPTY_INPUT', 'the request has no body', 'Send one JSON object per line.')
  const decoder = new TextDecoder('utf-8', { fatal: true })
  let line = 0
  let pieces: Buffer[] = []
  let bytes = 0
  const add = (piece: Buffer): void => {
    bytes += piece.length
    // The rest of a line that is too long is counted and discarded.
    if (bytes <= LINE_BYTES_MAX) pieces.push(piece)
  }
  const ended = (): readonly Line[] => {
    line += 1
    const found = bytes > LINE_BYTES_MAX ? { line, wrong: tooLong() } : read(line, Buffer.concat(pieces), decoder)
    pieces = []
    bytes = 0
    return found ? [found] : []
  }
  const endLongTurn = turnLimiter()
  for await (const chunk of chunksOf(body, idleMs)) {
    let from = 0
    for (let at = chunk.indexOf(NEWLINE); at >= 0; at = chunk.indexOf(NEWLINE, from)) {
      add(chunk.subarray(from, at))
      from = at + 1
      yield* ended()
      await endLongTurn()
    }
    add(chunk.subarray(from))
  }
  yield* ended()
}

/** Returns a function that waits for the next turn of the event loop if this one has taken `TURN_US`. */
function turnLimiter(): () => Promise<void> {
  let turn: { readonly since: number; readonly ended: Promise<unknown> } | undefined
  return async () => {
    const { user } = process.threadCpuUsage()
    turn ??= { since: user, ended: setImmediate().then(() => (turn = undefined)) }
    if (user - turn.since >= TURN_US) await turn.ended
  }
}

function read(line: number, bytes: Buffer, decoder: TextDecoder): Line | undefined {
  try {
    const text = decoder.decode(bytes)
    return text.trim() === '' ? undefined : { line, value: JSON.parse(text) as unknown }
  } catch (error) {
    const why =
      error instanceof SyntaxError ? 'the line is not JSON' : 'the line is not UTF-8: save the file in that encoding'
    return { line, wrong: new SwarmError('SWARM_BAD_JSON', why, 'Send one JSON object per line.') }
  }
}

const tooLong = (): SwarmError =>
  new SwarmError('SWARM_TOO_LARGE', `the line is longer than ${LINE_BYTES_MAX} bytes`, 'Omit or shorten it.')

async function* chunksOf(body: Readable, idleMs: number): AsyncGenerator<Buffer> {
  // Not destroyed when the reader stops early, because the answer uses the same socket.
  const chunks = body.iterator({ destroyOnReturn: false })
  for (;;) {
    const next = await within(idleMs, chunks.next() as Promise<IteratorResult<Buffer>>)
    if (next.done === true) return
    yield next.value
  }
}

async function within<Value>(ms: number, coming: Promise<Value>): Promise<Value> {
  const { promise: late, reject } = Promise.withResolvers<never>()
  using _timer = setTimeout(() => reject(cutOff(`no data arrived for ${ms / 1000} s`)), ms)
  try {
    return await Promise.race([coming, late])
  } catch (error) {
    // A sender that aborts, for example with Ctrl-C, is not an internal error.
    throw codeOf(error) === 'ECONNRESET' ? cutOff('the sender closed the connection') : error
  }
}

const cutOff = (why: string): SwarmError =>
  new SwarmError('SWARM_SLOW_SENDER', why, 'Earlier lines were saved: send the rest, or everything again.')

/** Invalid lines named in the answer. */
const WRONG_MAX = 100

/** Result of an imported line. `kept`: the version here is newer, or was deleted, and stays. */
type LineResult = 'added' | 'updated' | 'known' | 'kept'

/**
 * Counts of an import. `lines` excludes blank ones, `added` includes `updated`, and `known` (nothing was written)
 * includes `kept`.
 */
export type ImportCounts = DeepReadonly<z.output<z.ZodObject<typeof importedShape>>>

/**
 * Imports lines, `atOnce` at a time, so the store can batch them and memory stays bounded. Throws on a server error;
 * earlier lines stay imported.
 */
export async function takeLines(
  lines: AsyncGenerator<Line>,
  atOnce: number,
  take: (value: unknown) => Promise<LineResult>,
): Promise<ImportCounts> {
  const counts = { added: 0, updated: 0, known: 0, kept: 0 }
  const errors: ImportCounts['errors'][number][] = []
  const fatal: SwarmError[] = []
  let count = 0
  let failed = 0
  const worker = async (): Promise<void> => {
    while (fatal.length === 0) {
      const next = await lines.next()
      if (next.done === true) return
      const { line, value, wrong } = { value: undefined, ...next.value }
      count += 1
      try {
        if (wrong) throw wrong
        counts[await take(value)] += 1
      } catch (thrown) {
        const error = asSwarmError(thrown)
        if (error.http >= 500) fatal.push(stopped(error, line))
        failed += 1
        if (errors.length < WRONG_MAX) errors.push({ line, code: error.code, detail: error.why })
      }
    }
  }
  const ended = await Promise.allSettled(Array.from({ length: atOnce }, worker))
  const broken = ended.find((one) => one.status === 'rejected')
  if (broken) throw broken.reason
  if (fatal[0]) throw fatal[0]
  errors.sort((a, b) => a.line - b.line)
  const { added, kept, known, updated } = counts
  return { lines: count, added: added + updated, updated, known: known + kept, kept, failed, errors }
}

const stopped = ({ code, next, why }: SwarmError, line: number): SwarmError =>
  new SwarmError(
    code,
    `${why} (line ${line})`,
    // The other hint comes last, because it may end with a command.
    `Earlier lines were saved, and sending everything again is safe. ${next ?? ''}`.trim(),
  )

/** Sends pages as JSON lines. Each page is one chunk; the next is read when it was sent. */
export function sendLines(reply: FastifyReply, pages: AsyncIterable<readonly object[]>): FastifyReply {
  async function* chunks(): AsyncGenerator<Buffer> {
    for await (const page of pages)
      if (page.length > 0) yield Buffer.from(page.map((one) => `${JSON.stringify(one)}\n`).join(''))
  }
  return reply.type(`${NDJSON}; charset=utf-8`).send(Readable.from(chunks(), { objectMode: false }))
}

/** The response to an NDJSON import. */
export const importedShape = {
  lines: count,
  added: count,
  updated: count.optional().describe('How many of the added ones are newer versions.'),
  known: count,
  kept: count.describe('How many were kept because they are newer or deleted here.'),
  failed: count,
  errors: list({ line: count, code: z.string(), detail: z.string() }),
}
