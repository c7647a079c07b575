import { join } from 'node:path'
import type { Answer, ResolveInput } from '../../src/answer/schemas/index.ts'
import { resolveAlone } from '../../src/answer/items/index.ts'
import { NO_FAULTS, simulate } from '../../src/swarm/simulation/index.ts'
import { CHECKOUT, packOf, readEntries, readGuides, starterOf } from '../../src/answer/starter/index.ts'
import { asker } from './real-gateway.ts'

/* The built-in items, made once for all tests of a process: it takes seconds. */

export const folder = join(import.meta.dirname, '../../knowledge')
export const entries = readEntries(folder)
/** `BUILT_PACK` is set by `./scripts/test`, which builds first. Otherwise the build may be older than the sources. */
export const starter = starterOf(process.env['BUILT_PACK'] ?? packOf(entries, readGuides(folder)).file)

/** Answers as a new installation does. */
export const answerTo = (text: string, more: ResolveInput = {}): Answer =>
  resolveAlone({ builtIn: () => starter, checkout: CHECKOUT }, { text, ...more })

/** Returns the requests of a simulated node with the built-in items. */
export function nodeWithBuiltIns(): ReturnType<typeof asker> {
  const world = simulate({ seed: 1, nodes: 1, faults: NO_FAULTS, builtIn: () => starter })
  world.run(200)
  return asker(world, 'a')
}
