/**
 * Answers the JSON-lines requests of `evaluate.mjs` (in the folder of the evaluation sets) with the code of a node and
 * a new, empty index:
 *   node evaluate.mjs --set d4 --cmd "node scripts/eval-adapter.ts"
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { resolveAlone } from '../src/answer/items/index.ts'
import { packOf, readEntries, starterOf } from '../src/answer/starter/index.ts'
import { itemId } from '../src/common/index.ts'
import { Item } from '../src/knowledge/index.ts'
import { draftItem } from '../src/knowledge/items/index.ts'
import { openSearchIndex } from '../src/node/storage/index.ts'
import { NO_REPOSITORY, shapeOfItem } from '../src/privacy/shape/index.ts'
import {
  type Candidate,
  type ConfirmedSample,
  fitOf,
  judged,
  KNOWN_MIN,
  rank,
  sampleOf,
  toDocument,
  understand,
} from '../src/resolve/index.ts'

interface Given {
  readonly id: string
  readonly title?: string
  readonly text?: string
  readonly errors?: readonly string[]
  readonly codes?: readonly string[]
  readonly patterns?: readonly string[]
  readonly tool?: string
}
type Asked =
  | { readonly op: 'import'; readonly items: readonly Given[] }
  | { readonly op: 'read'; readonly id: string; readonly text: string }
  | {
      readonly op: 'query'
      readonly id: string
      readonly text: string
      readonly command?: string
      readonly k?: number
    }

/** Documents per call: as many as a node passes at once. */
const SLICE = 64
const JUDGED_LINES = 60
/** Highest confidence of a fix for another system, which a node shows as a possible match. */
const MISFIT_MAX = KNOWN_MIN - 0.01

/** With --starter the built-in fixes answer, as in a new installation. */
const starter = process.argv.includes('--starter')
  ? starterOf(packOf(readEntries(join(import.meta.dirname, '../knowledge'))).file)
  : undefined
/** With --shapes a fix is stored as colleagues get it from a capture, in a project whose files have none of its words. */
const isShape = process.argv.includes('--shapes')
/** With --untitled a fix has the title that a node gives it, as most shared and captured ones have. */
const isUntitled = isShape || process.argv.includes('--untitled')
const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-eval-'))
const index = openSearchIndex({ file: join(folder, 'search.db') })
await index.open()
const stored = new Map<string, Item>()
let row = 0

/** Returns a note with its errors as confirmed samples; without error codes, a fix for the first error. */
function toItem({
  codes,
  errors = [],
  id,
  patterns,
  text,
  title,
  tool,
}: Given): readonly [Item, readonly ConfirmedSample[]] {
  const isFix = errors.length > 0 && codes === undefined
  const met = (isFix ? errors.slice(1) : errors).flatMap((text) => sampleOf(understand({ text })) ?? [])
  const shape = isShape ? shapeOfItem({ error: errors[0] }, NO_REPOSITORY).error : undefined
  const error = isShape ? { error: shape?.sample ?? '', content: { error: { ...shape } } } : { error: errors[0] }
  const shared = isFix ? draftItem({ ...error, action: id, source: 'cli' }, { node: 'judge', at: 0 }).item : null
  const made = shared && isUntitled ? shared.title : title
  const item = Item.parse({
    v: 1,
    kind: isFix ? 'fix' : 'note',
    title: (made ?? id).slice(0, 200) || id,
    error: {
      ...shared?.error,
      ...(codes?.[0] === undefined ? {} : { code: codes[0] }),
      ...(patterns?.[0] === undefined ? {} : { message: patterns[0].slice(0, 4000) }),
      ...(tool === undefined ? {} : { tool }),
    },
    ...(isFix && text ? { solution: { action: text.slice(0, 4000) } } : {}),
    ...(!isFix && text ? { text: text.slice(0, 32_768) } : {}),
    provenance: { node: 'judge', source: 'import', at: 0 },
  })
  return [item, met]
}

async function importItems(items: readonly Given[]): Promise<void> {
  for (let at = 0; at < items.length; at += SLICE) {
    const documents = items.slice(at, at + SLICE).map((given) => {
      const [item, met] = toItem(given)
      stored.set(given.id, item)
      row += 1
      return toDocument(item, itemId(given.id), row, { helped: met })
    })
    await new Promise<void>((resolve, reject) => {
      index.index(documents, [], row, (result) => (result.ok ? resolve() : reject(result.error)))
    })
  }
}

async function answer(asked: Asked): Promise<object> {
  if (asked.op === 'read') {
    const { occurrences } = understand({ text: asked.text })
    // The message of a traceback is its last line, and evaluate.mjs reads only the first lines of a range.
    const lines = occurrences.map(({ span: [first, last], tool }) => [
      tool === 'python' ? Math.max(first, last - JUDGED_LINES + 1) : first,
      last,
    ])
    return { id: asked.id, lines }
  }
  if (asked.op === 'import') {
    await importItems(asked.items)
    return { ok: true }
  }
  const problem = understand({ text: asked.text, command: asked.command })
  if (starter) {
    const { fixes } = resolveAlone(
      { builtIn: () => starter },
      { text: asked.text, command: asked.command, limit: asked.k },
    )
    const results = fixes.map(({ confidence, id, solution, title }) => {
      const { action, cause = '', commands = [] } = solution ?? { action: '' }
      return { id, confidence, text: [title, action, cause, ...commands.map(({ run }) => run)].join('\n') }
    })
    return { id: asked.id, results, abstain: fixes.length === 0 }
  }
  const found = await new Promise<readonly Candidate[]>((resolve, reject) => {
    index.find(problem.query, (result) => (result.ok ? resolve(result.value) : reject(result.error)))
  })
  const all = judged(problem, found).slice(0, asked.k ?? 10)
  return {
    id: asked.id,
    results: all.map(({ candidate: { item }, confidence }) => {
      const { misfits } = fitOf(stored.get(item) ?? {}, {}, asked.text)
      return { id: item, confidence: misfits.length > 0 ? Math.min(confidence, MISFIT_MAX) : confidence }
    }),
    // The list is for measuring the order; users do not see items below the limit.
    abstain: rank(problem, found).length === 0,
  }
}

for await (const line of createInterface({ input: process.stdin }))
  process.stdout.write(`${JSON.stringify(await answer(JSON.parse(line) as Asked))}\n`)
await index.close()
rmSync(folder, { recursive: true, force: true })
