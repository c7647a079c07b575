import { indented, warnings } from '../../answer/render/index.ts'
import { firstChars, SwarmError } from '../../common/index.ts'
import { findProject } from '../../repository/index.ts'
import {
  call,
  type Common,
  enableCommand,
  findRunningNode,
  type LocalNode,
  type Reply,
  requireProject,
} from '../client.ts'
import type { Flags } from '../commands.ts'
import { visibilityIn } from '../flags.ts'
import { readInput } from '../input.ts'
import {
  ageText,
  details,
  dim,
  joinLines,
  out,
  outJson,
  paint,
  PartialFailure,
  plain,
  redactedText,
  show,
  terminal,
  wrongUsage,
} from '../print.ts'

export type ShownMemory = Reply<'GET /v1/memories'>['memories'][number]

const LIMIT = 10
const SHOWN_CHARS = 400

export async function memorySearch(words: readonly string[], flags: Flags<'memory search'>): Promise<number> {
  const { limit = LIMIT, mode, tag } = flags
  const project = flags.project ? await requireProject() : await findProject()
  const query = { project, here: flags.project, q: words.join(' '), limit, mode, tag }
  return show(flags, await call(flags, 'GET /v1/memories', { query }), ({ memories }) =>
    memories.length === 0
      ? 'no similar question'
      : memories.map((memory) => renderMemory(memory, SHOWN_CHARS)).join('\n\n'),
  )
}

export async function memoryShow(id: string, flags: Flags<'memory show'>): Promise<number> {
  const query = { project: await findProject(), rev: flags.rev, history: flags.history }
  const asked = { params: { question_id: id }, query }
  return show(flags, await call(flags, 'GET /get_knowledge/:question_id', asked), (memory) =>
    (memory.history ?? [memory]).map((one) => renderMemory(one)).join('\n\n'),
  )
}

/** Renders a memory. The response is cut after `charsMax`, because agents' responses are long. */
export function renderMemory(memory: ShownMemory, charsMax = Infinity): string {
  const { agent, context, model, pinned, question, response, score } = memory
  const facts = [
    `${memory.question_id}, version ${memory.rev}, ${ageText(memory.updated)}`,
    score !== undefined && `alike ${score.toFixed(2)}`,
    memory.visibility !== 'swarm' && memory.visibility,
    memory.by_guest && 'by a guest, unconfirmed',
    pinned && 'pinned',
    memory.forgotten && 'forgotten',
    model,
    agent,
    memory.tags.map((tag) => `#${tag}`).join(' '),
  ]
  const cut = response.length > charsMax
  return joinLines(
    paint('bold', plain(question).trim()),
    indented(cut ? `${firstChars(response, charsMax)}…` : response, !cut && context && `context: ${context}`),
    memory.warning &&
      paint('yellow', `  ! ${plain(memory.warning)}; to read both, pass the error to mcp-swarm resolve`),
    warnings(memory, terminal()),
    dim(`  ${plain(facts.filter(Boolean).join(', '))}`),
  )
}

/** Stores a question given by a flag, with a response from a flag or standard input. */
export async function memoryStore(flags: Flags<'memory store'>): Promise<number> {
  const { agent, context, id, model, question, tag, tokens } = flags
  if (question === undefined)
    throw wrongUsage(
      'no question is given',
      'Try: mcp-swarm memory store --question "…" --response "…", or pipe the answer in.',
    )
  const visibility = visibilityIn(flags)
  const project = visibility === 'project' ? await requireProject() : await findProject()
  const response = flags.response ?? (await piped())
  const body = { question, response, question_id: id, context, model, tokens, agent, tags: tag, project, visibility }
  const stored = await call(flags, 'POST /store_response', { body })
  const { duplicate_of: same, is, question_id: kept, rev, stays } = stored
  return show(flags, stored, () => `${DONE[is]} ${kept}${rev === null ? '' : `, version ${rev}`}`, [
    is === 'queued' && '  the memory cannot be reached, so the question waits on disk; see mcp-swarm memory status',
    stays !== undefined &&
      `  it stays shared with the ${stays}; to change that: mcp-swarm memory forget ${kept}, then store it again`,
    same !== null && `  the same text is stored as ${plain(same)}`,
    ...redactedText(stored),
  ])
}

const DONE = { created: 'kept', revised: 'saved a new version of', same: 'known already:', queued: 'waits:' } as const

async function piped(): Promise<string> {
  if (process.stdin.isTTY) throw wrongUsage('--question needs an answer', 'Add --response "…", or pipe it in.')
  const { droppedBytes, text } = await readInput(undefined)
  if (droppedBytes === 0) return text
  throw new SwarmError(
    'SWARM_TOO_LARGE',
    'the answer is larger than a memory may be',
    'Keep only the important part.',
  )
}

/** Deletes memories in order. Stops at the first error, and reports those deleted before it. */
export async function memoryForget(ids: readonly string[], flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const query = { project: await findProject() }
  const forgotten: string[] = []
  try {
    for (const id of ids) {
      await call(node, 'DELETE /v1/memories/:question_id', { params: { question_id: id }, query })
      forgotten.push(id)
    }
  } catch (error) {
    throw flags.json ? new PartialFailure(error, { forgotten }) : error
  } finally {
    if (!flags.json) for (const id of forgotten) out(`forgotten: ${plain(id)}`)
  }
  if (flags.json) outJson({ schema: 1, forgotten })
  return 0
}

export async function memoryPin(id: string, flags: Flags<'memory pin'>): Promise<number> {
  const asked = { params: { question_id: id }, query: { project: await findProject() }, body: { pinned: !flags.off } }
  return show(flags, await call(flags, 'PUT /v1/memories/:question_id/pin', asked), ({ pinned }) =>
    pinned ? `${plain(id)} does not expire` : `${plain(id)} expires like others`,
  )
}

export type ShownMemoryStatus = NonNullable<Reply<'GET /v1/memory'>['memory']>

/** Timeout of the status request; the node needs several seconds to report an unreachable store. Milliseconds. */
const STATUS_MS_MAX = 10_000

export const memoryOf = (node: LocalNode): Promise<Reply<'GET /v1/memory'>> =>
  call(node, 'GET /v1/memory', { timeoutMs: STATUS_MS_MAX })

/** Prints the state of this node's memory. Exit code 10 when it cannot be reached. */
export async function memoryStatus(flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const reply = await memoryOf(node)
  const text =
    reply.memory === null
      ? `"${node.name}" has no memory of its own; enable it: ${await enableCommand(node, 'memory')}`
      : statusText(reply.memory)
  show(flags, reply, () => text)
  return reply.memory === null || reply.memory.state === 'up' ? 0 : EXIT_DOWN
}

const EXIT_DOWN = 10
const COLOURS = { up: 'green', opening: 'yellow', down: 'red' } as const

function statusText(status: ShownMemoryStatus): string {
  const { embeddings, facts, latency_ms: latency, lost, next, queued, reason, state } = status
  // The counts of a store that is down are from the last time that they were asked for.
  const counts = state === 'up' ? facts : null
  const rows = details([
    ['why', reason],
    ['next', next],
    ['store', facts && `${facts.version}, ${facts.place}${facts.readOnly ? ', read-only' : ''}`],
    ['memories', counts && `${counts.memories}${counts.bytes === null ? '' : `, ${mebibytes(counts.bytes)}`}`],
    ['vectors', counts && vectorsOf(counts, embeddings)],
    ['tables', facts && `version ${facts.migration}`],
    ['latency', latencyOf(latency)],
    ['waiting', `${queued} on disk${lost === 0 ? '' : `, ${lost} lost`}`],
  ])
  return `${paint(COLOURS[state], '●')} memory ${state}\n${plain(rows)}`
}

export const vectorsOf = (
  { spaces, vectors }: NonNullable<ShownMemoryStatus['facts']>,
  embeddings: ShownMemoryStatus['embeddings'],
): string =>
  [
    vectors === 'pgvector' ? 'compared by pgvector' : 'compared in this process',
    embeddings === 'model' ? 'by a model and by letters' : 'by letters',
    ...spaces.map(({ space, vectors: count }) => `${count} in ${space}`),
  ].join(', ')

export const latencyOf = ({ read, write }: ShownMemoryStatus['latency_ms']): string =>
  `${write === null ? 'nothing written yet' : `last write ${write} ms`}, ${read === null ? 'nothing read yet' : `last read ${read} ms`}`

export const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`
