/**
 * Measures questions that the built-in fixes answer, as in a new installation: `node bench/built-in.ts`. Needs root for
 * network namespaces.
 */
import { understand } from '../src/resolve/index.ts'
import { fixtures } from '../test/support/resolve-fixtures.ts'
import { Client, ensureBuilt, machines, socketOf } from './nodes.ts'
import { bench, printFigures, timed } from './support.ts'

const WARM_UP = 100
const LONG_LOGS = 30

/** Returns half a megabyte of output with an unknown error at its start. */
const longLog = (at: number): string =>
  [
    `TypeError: the ledger rejected invoice ${at}`,
    ...Array.from({ length: 12_000 }, (_, line) => `Compiling src/billing/module_${line.toString(36)}.ts (cached)`),
  ].join('\n')

const timeOfAnswer = (client: Client, error: string): Promise<number> =>
  timed(async () => {
    const reply = await client.ask('POST', '/v1/resolve', JSON.stringify({ error }))
    if (!reply.text.includes('"fixes":[')) throw new Error(`not answered: ${reply.text.slice(0, 300)}`)
  })

await bench(async (scope) => {
  ensureBuilt()
  const started = machines(scope, 2).map(async (machine, at) => {
    const home = machine.home()
    await home.startWith({ MCP_SWARM_STARTER: String(at === 0) }, 'alpha')
    return { client: new Client(scope, socketOf(home, 'alpha')), samples: [] as number[] }
  })
  const nodes = await Promise.all(started)
  for (const [at, { text }] of fixtures().entries())
    for (const { client, samples } of nodes) {
      const ms = await timeOfAnswer(client, text)
      if (at >= WARM_UP) samples.push(ms)
    }
  const [samples = [], anchor = []] = nodes.map((node) => node.samples)
  printFigures(
    'Built-in fixes',
    'The errors of the test fixtures, each once, one after the other, to a node without shared items. Anchor: a node with `starter: false`.',
    [{ what: 'POST /v1/resolve', unit: 'ms', samples, anchor }],
  )

  const [withFixes] = nodes
  if (!withFixes) return
  const long = { samples: [] as number[], anchor: [] as number[] }
  for (let at = 0; at < LONG_LOGS; at++) {
    const text = longLog(at)
    long.samples.push(await timeOfAnswer(withFixes.client, text))
    long.anchor.push(await timed(async () => void understand({ text })))
  }
  printFigures('A long log', 'Half a megabyte with an unknown error. Anchor: parsing it once, without a node.', [
    { what: 'POST /v1/resolve', unit: 'ms', ...long },
  ])
})
