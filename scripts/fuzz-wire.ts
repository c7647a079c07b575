/**
 * Sends invalid frames, generated from the message schemas: a third of the cases each to the decoder, a running node,
 * and the admission protocol. `npm run fuzz:wire -- [--cases 20000] [--seed 1]`. The seed is printed first.
 */
import { parseArgs } from 'node:util'
import { fuzzAdmission, fuzzDecode, fuzzNode } from '../test/support/wire-fuzz.ts'
import { wholeNumber } from './options.ts'

const { values } = parseArgs({
  options: {
    cases: { type: 'string', default: '20000' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 2 ** 31)) },
  },
})
const cases = Math.ceil(wholeNumber('cases', values.cases) / 3)
const seed = wholeNumber('seed', values.seed, 0)
process.stdout.write(`seed ${seed}\n`)
const read = await fuzzDecode(cases, seed)
process.stdout.write(`${cases} frames decoded or refused: ${read} were messages\n`)
await fuzzNode(cases, seed)
process.stdout.write(`${cases} frames to running nodes: none threw, all continued to write and to answer\n`)
await fuzzAdmission(cases, seed)
process.stdout.write(`${cases} messages about membership: no node admitted or excluded\n`)
