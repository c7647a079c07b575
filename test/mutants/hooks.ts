import { registerHooks } from 'node:module'
import { type Mutant, mutate } from './mutant.ts'

/*
 * Both affect modules that are imported afterwards, in this thread only. The sources are not copied, and the fault is
 * never on disk.
 */

/** `runSeed` is exported by a test file; importing it must not run the tests there. */
export function withoutTests(): void {
  const nothing = 'data:text/javascript,export const test = () => {}'
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === 'node:test' ? { url: nothing, shortCircuit: true } : next(specifier, context),
  })
}

export function withFault(mutant: Mutant): void {
  const file = new URL(`../../src/${mutant.module ?? 'swarm/raft'}/${mutant.file}`, import.meta.url).href
  registerHooks({
    load: (url, context, next) => {
      const loaded = next(url, context)
      if (url !== file) return loaded
      const text = typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source)
      return { ...loaded, source: mutate(text, mutant) }
    },
  })
}
