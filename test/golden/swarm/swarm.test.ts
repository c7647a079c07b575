import { join } from 'node:path'
import { test } from 'node:test'
import { effort } from '../../support/effort.ts'
import { stories } from '../../support/swarm-stories.ts'

/*
 * Transcripts of swarms that form, meet and divide, so that changes without an assertion show. After an intended
 * change run THOROUGH=true node --test --test-update-snapshots test/golden/swarm/swarm.test.ts and read the diff.
 */

/** Stories that simulate whole nights or ten nodes, or that vary another one. */
const LONG = [
  'laptops-sleep-every-night',
  'office-asleep',
  'sole-voter-asleep-overnight',
  'born-ten',
  'bridged-1-5',
  'merge-crash-before-freeze',
  'merge-crash-after-absorb',
]

for (const [name, story] of Object.entries(stories).filter(([name]) => effort(!LONG.includes(name), true)))
  test(`a swarm's story: ${name}`, (t) => {
    t.assert.fileSnapshot(story().text, join(import.meta.dirname, `${name}.txt`), { serializers: [String] })
  })
