/**
 * Asks for a fix that was shared with the output of another program: `node bench/other-programs.ts [--wrong] [RESOLVER]`.
 * `other-programs.jsonl.gz` has real output of programs that were made to fail, several for each cause, and look-alikes
 * that need another fix. A model chose the causes without seeing this product, and wrote their titles and fixes. One half
 * of the causes (`tune`) is for writing rules, the other (`held`) only for the result; both have the same programs.
 * RESOLVER is a command that speaks the protocol of `scripts/eval-adapter.ts`. `--wrong` lists misses.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { KNOWN_MIN } from '../src/resolve/index.ts'

interface Output {
  readonly id: string
  readonly cause: string
  readonly title: string
  readonly fix: string
  readonly text: string
  readonly half: 'tune' | 'held'
  readonly isLookAlike?: true
}
interface Reply {
  readonly results: readonly { readonly id: string; readonly confidence: number }[]
  readonly abstain: boolean
}
/** The answer to one output. `stored` is the output with which its fix was shared, if it was. */
interface Row {
  readonly asked: Output
  readonly stored: Output | undefined
  readonly shown: Reply['results']
}

/** Each round shares another output of each cause, and leaves out another fifth of the causes. */
const ROUNDS = 5
const SHOWN = 3

const { positionals, values } = parseArgs({ options: { wrong: { type: 'boolean' } }, allowPositionals: true })
const [command = `"${process.execPath}" "${join(import.meta.dirname, '../scripts/eval-adapter.ts')}"`] = positionals
const outputs = gunzipSync(readFileSync(join(import.meta.dirname, 'other-programs.jsonl.gz')))
  .toString()
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Output)
const causes = [...Map.groupBy(outputs, ({ cause }) => cause).values()].filter(([first]) => !first?.isLookAlike)

async function play(round: number): Promise<readonly Row[]> {
  const resolver = spawn(command, { shell: true, stdio: ['pipe', 'pipe', 'inherit'] })
  const replies = createInterface({ input: resolver.stdout })[Symbol.asyncIterator]()
  const call = async (request: object): Promise<Reply> => {
    resolver.stdin.write(`${JSON.stringify(request)}\n`)
    return JSON.parse((await replies.next()).value as string) as Reply
  }
  const shared = causes.flatMap((all, at) => (at % ROUNDS === round ? [] : (all[round % all.length] ?? [])))
  const items = shared.map(({ cause, fix, text, title }) => ({ id: cause, title, text: fix, errors: [text] }))
  await call({ op: 'import', items })
  const rows: Row[] = []
  for (const asked of outputs.filter((one) => !shared.includes(one))) {
    const { abstain, results } = await call({ op: 'query', id: asked.id, text: asked.text, k: SHOWN })
    rows.push({ asked, stored: shared.find(({ cause }) => cause === asked.cause), shown: abstain ? [] : results })
  }
  resolver.stdin.end()
  return rows
}

const placeOf = ({ asked, shown }: Row): number => shown.findIndex(({ id }) => id === asked.cause)
const isKnown = ({ shown }: Row): boolean => (shown[0]?.confidence ?? 0) >= KNOWN_MIN
const isWrong = (row: Row): boolean => isKnown(row) && placeOf(row) !== 0
const percent = (rows: readonly Row[], fits: (row: Row) => boolean): string =>
  `${((100 * rows.filter(fits).length) / rows.length).toFixed(1)} %`

const rows: Row[] = []
for (let round = 0; round < ROUNDS; round++) rows.push(...(await play(round)))
for (const half of ['tune', 'held'] as const) {
  const all = rows.filter(({ asked }) => asked.half === half)
  const some = all.filter(({ stored }) => stored)
  const figures = [
    `first ${percent(some, (row) => placeOf(row) === 0)}`,
    `among three ${percent(some, (row) => placeOf(row) >= 0)}`,
    `known ${percent(some, (row) => placeOf(row) === 0 && isKnown(row))} of ${some.length}`,
    `wrong as known ${all.filter(isWrong).length} of ${all.length}`,
    `no answer without a fix ${percent(
      all.filter(({ stored }) => !stored),
      ({ shown }) => shown.length === 0,
    )}`,
  ]
  console.log(`${half}: ${figures.join(', ')}`)
  // Misses of the held-out half are never shown, so that they cannot influence tuning.
  if (half === 'held' || !values.wrong) continue
  for (const row of all.filter((one) => isWrong(one) || (one.stored && !isKnown(one)))) {
    const shown = row.shown.map(({ confidence, id }) => `${id} ${confidence.toFixed(2)}`).join(', ')
    console.log(`  ${row.asked.id} | ${row.stored?.id ?? 'nothing'} | ${shown}`)
  }
}
