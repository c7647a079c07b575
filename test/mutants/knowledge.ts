import type { Mutant } from './mutant.ts'

const module = 'knowledge'

/** Rules that keep the copies equal and complete; see src/knowledge/DESIGN.md. */
export const knowledge: readonly Mutant[] = [
  {
    name: 'garbage collection ignores a checksum mismatch',
    why: 'a returning node skips the deletions that it missed, so deleted items come back',
    module,
    file: 'garbage-collection.ts',
    find: 'if (result.value === this.#wanted.sum) return',
    replace: 'if (result.ok) return',
    seedsMax: 0,
    directed: 'reset-after-collection',
  },
  {
    name: 'returning node keeps revisions that peers collected',
    why: 'deleted items survive on one node, and replicas never converge',
    module,
    file: 'garbage-collection.ts',
    find: 'const most = Math.floor(all.length / 2) + 1',
    replace: 'const most = all.length + 1',
    seedsMax: 0,
    directed: 'reset-after-collection',
  },
  {
    name: 'timestamp of a correction ignores its predecessor',
    why: 'a correction loses to a version that was written with a clock that was ahead',
    module,
    file: 'clock.ts',
    find: 'return Math.max(this.#last, above + 1)',
    replace: 'return this.#last',
    seedsMax: 60,
  },
  {
    name: 'sequence numbers of collected revisions forgotten',
    why: 'a node fetches collected revisions again, and uses a sequence number twice',
    module,
    file: 'holdings.ts',
    find: 'if (!sure.has(origin) && !reported.has(origin)) return this.held(origin)',
    replace: 'if (sure.size + reported.size >= 0) return this.held(origin)',
    seedsMax: 0,
    directed: 'return-after-collection',
  },
  {
    name: 'correction does not name the versions it replaces',
    why: 'every correction appears as a conflict',
    module,
    file: 'revision.ts',
    find: 'const direct = replaced.map(revisionId)',
    replace: 'const direct: string[] = []',
    seedsMax: 60,
  },
]
