import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../src/common/index.ts'
import { timings } from '../../../src/raft/index.ts'
import { RaftScript } from '../../support/raft-script.ts'

const VOTERS = ['a', 'b', 'c', 'd', 'e']

/** Kills the leader of voters that read their messages about every 15 ticks. Returns the terms until the next commit. */
function termsAfterKill(seed: number): number {
  const random = seededRandom(seed)
  const script = new RaftScript({ voters: VOTERS, timing: timings.lan }).elect('a').crash('a')
  const others = VOTERS.slice(1)
  for (const name of others) script.peerLost(name, 'a')
  for (let tick = 0; tick < 3000; tick++)
    for (const name of others) {
      script.tick(name)
      if (random.below(15) === 0) script.deliverOnce(({ to }) => to === name)
      const { commit, term } = script.core(name).status
      if (commit > 1) return term - 1
    }
  assert.fail(`no leader with seed ${seed}`)
}

test('busy voters elect a leader in one term in three of four elections', () => {
  const repeated = Array.from({ length: 200 }, (_, seed) => termsAfterKill(seed)).filter((terms) => terms > 1)
  assert.ok(repeated.length <= 50, `${repeated.length} of 200`)
})

test('a pre-candidate refuses a rival with a higher id, unless that has a longer log or its own attempts fail', () => {
  const script = new RaftScript({ voters: VOTERS }).campaign('b')
  const grants = (rival: string, lastIndex = 0): boolean =>
    script
      .hear('b', rival, { kind: 'pre-vote', term: 1, lastIndex, lastTerm: 0 })
      .some((effect) => effect.do === 'send' && effect.message.kind === 'pre-vote-reply' && effect.message.granted)
  assert.deepEqual([grants('c'), grants('c', 1)], [false, true])
  script.tick('b', 200)
  assert.equal(grants('c'), true)
})
