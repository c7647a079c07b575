/**
 * Property-based fuzz of the API: `npm run fuzz -- --cases 12000 --seed 7`. First sends requests to every REST route
 * of a gateway in this process, which is fast; then to every REST route and MCP method of a real node, including
 * malformed HTTP. Prints the number of answers by status. On a failure it prints the smallest case and exits with 1.
 */
import { parseArgs } from 'node:util'
import { fuzz } from '../test/support/fuzz/index.ts'
import { fuzzInside } from '../test/support/fuzz/inside.ts'
import { wholeNumber } from './options.ts'

const { values } = parseArgs({
  options: {
    cases: { type: 'string', default: '12000' },
    seed: { type: 'string', default: String(Math.floor(Date.now() / 1000)) },
  },
})
const cases = wholeNumber('cases', values.cases)
const seed = wholeNumber('seed', values.seed)
console.log(`seed ${seed}`)
await using closing = new AsyncDisposableStack()
const scope = { after: (close: () => unknown): void => closing.defer(async () => void (await close())) }
const inside = await fuzzInside(scope, cases * 2, seed)
console.log(`${cases * 2} cases in this process: ${JSON.stringify(inside)}`)
const share = (part: number): number => Math.max(1, Math.round((cases * part) / 1.1))
const report = await fuzz(scope, { rest: share(0.5), mcp: share(0.4), bytes: share(0.1), last: 20 }, seed)
console.log(
  `${report.cases} cases in ${report.seconds} s, ${report.items} items kept, resident memory ${report.memory.join(' → ')} MiB`,
)
console.log(
  Object.entries(report.statuses)
    .map(([status, count]) => `${status}: ${count}`)
    .join(', '),
)
