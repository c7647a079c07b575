import type { Mutant } from './mutant.ts'

const module = 'knowledge'

/** Rules that keep the copies equal and complete, numbered as in src/knowledge/DESIGN.md. */
export const knowledge: readonly Mutant[] = [
  {
    name: 'who was away collects like everybody',
    why: 'horizon 4: it forgets tombstones that it never had, and brings back what they deleted',
    module,
    file: 'garbage-collection.ts',
    find: 'if (result.value === this.#wanted.sum) return',
    replace: 'if (result.ok) return',
    seedsMax: 0,
    directed: 'return-after-collection',
  },
  {
    name: 'who was away drops nothing',
    why: 'horizon 3: what is dead for all lives on with one, and copies never agree',
    module,
    file: 'garbage-collection.ts',
    find: 'const most = Math.floor(all.length / 2) + 1',
    replace: 'const most = all.length + 1',
    seedsMax: 150,
  },
  {
    name: 'a correction has the time of the clock alone',
    why: 'rule 6: it loses to what it corrects, when that was written with a clock that was ahead',
    module,
    file: 'clock.ts',
    find: 'return Math.max(this.#last, above + 1)',
    replace: 'return this.#last',
    seedsMax: 60,
  },
  {
    name: 'numbers of collected revisions are forgotten',
    why: 'horizon 2: a node that restarts gives a number twice',
    module,
    file: 'holdings.ts',
    find: 'if (!sure.has(origin) && !reported.has(origin)) return this.held(origin)',
    replace: 'if (sure.size + reported.size >= 0) return this.held(origin)',
    seedsMax: 150,
  },
  {
    name: 'a correction follows nothing',
    why: 'lineage: every correction is a conflict',
    module,
    file: 'revision.ts',
    find: 'const direct = replaced.map(revisionId)',
    replace: 'const direct: string[] = []',
    seedsMax: 60,
  },
]
