import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { nodeId } from '../../src/common/index.ts'
import { simulate } from '../../src/swarm/simulation/index.ts'
import { decode, encode } from '../../src/swarm/requests/index.ts'
import { type AdmissionMessage, JoinReply } from '../../src/swarm/admission/index.ts'
import { createIdentity, generateNodeKey } from '../../src/swarm/network/index.ts'
import { brokenFrames, hostileFrames, hostileKinds, hostileKnocks, hostileShown } from './hostile.ts'
import { TestSwarm } from './test-swarm.ts'

const ERROR = 'Error: ENOSPC: no space left on device, write'
/** Few enough of these frames are invalid that the sender is not disconnected before the last one. */
const FRAMES_PER_LIFE = 60
/** Memory that a node may keep because of received frames, beyond the usual. */
const HEAP_BYTES_MAX = 64 * 1024 * 1024

/** Checks that each frame is refused, or decodes to a message that encodes to the same frame. Nothing throws. */
export async function fuzzDecode(cases: number, seed?: number): Promise<number> {
  let read = 0
  await fc.assert(
    fc.property(fc.oneof(hostileFrames, brokenFrames), (frame) => {
      const decoded = decode(frame)
      if (!decoded.ok) return assert.equal(decoded.error.code, 'SWARM_WIRE')
      read += 1
      if (decoded.value.kind === 'unknown') return
      const again = decode(encode(decoded.value))
      assert.deepEqual(again.ok && again.value, decoded.value)
    }),
    { numRuns: cases, ...(seed === undefined ? {} : { seed }) },
  )
  return read
}

/**
 * A member of a running swarm sends arbitrary frames of any kind. The receiving node must not throw, must continue to
 * write and answer, and must stay within its memory limit.
 */
export async function fuzzNode(cases: number, seed?: number): Promise<void> {
  const lives = Math.ceil(cases / FRAMES_PER_LIFE)
  const frames = fc.array(
    fc.record({
      frame: fc.oneof({ weight: 9, arbitrary: hostileFrames }, { weight: 1, arbitrary: brokenFrames }),
      from: fc.constantFrom('b', 'c', 'zz'),
      wait: fc.nat({ max: 2 }),
    }),
    { minLength: FRAMES_PER_LIFE, maxLength: FRAMES_PER_LIFE },
  )
  const before = heap()
  let run = 0
  await fc.assert(
    fc.property(frames, (sent) => {
      run += 1
      const world = simulate({ seed: run, nodes: 3 }).run(30)
      for (const { frame, from, wait } of sent) {
        world.node('a').engine?.accept({ kind: 'frame', peer: nodeId(from), frame })
        world.run(wait)
      }
      world.run(20)
      assert.ok(world.status('a').members.length < 100)
      world.share('a', { error: ERROR, action: 'rotate the logs' })
      assert.equal(world.resolve('a', ERROR).fixes[0]?.solution?.action, 'rotate the logs')
    }),
    { numRuns: lives, endOnFailure: true, ...(seed === undefined ? {} : { seed }) },
  )
  const grown = heap() - before
  if (global.gc) assert.ok(grown < HEAP_BYTES_MAX, `the heap grew by ${Math.round(grown / 1024 / 1024)} MiB`)
}

const ADMISSION_KINDS: readonly string[] = [
  'roll',
  'rolls',
  'renew',
  'renewed',
  'appoint',
  'appointed',
] satisfies AdmissionMessage['kind'][]

/**
 * Members send arbitrary admission messages, and strangers send arbitrary join requests and certificates: no node is
 * admitted or excluded, nothing throws, and every join request gets an answer.
 */
export async function fuzzAdmission(cases: number, seed?: number): Promise<void> {
  const home = new TestSwarm('fuzz')
  const [self, member, stranger] = [generateNodeKey(), generateNodeKey(), generateNodeKey()]
  const admission = home.admission(self, { root: createIdentity(home.root) })
  assert.ok(admission.judge(member.self, home.admission(member).shown).ok)
  admission.up(member.self)
  const before = admission.shown
  const messages = hostileKinds.filter(([kind]) => ADMISSION_KINDS.includes(kind)).map(([, made]) => made)
  const step = fc.oneof(
    fc.record({ message: fc.oneof(...messages) }),
    fc.record({ knock: hostileKnocks }),
    fc.record({ shown: hostileShown }),
  )
  const encoder = new TextEncoder()
  await fc.assert(
    fc.property(step, (said) => {
      if ('message' in said) {
        // Decoded from the wire format, as in production.
        const decoded = decode(encoder.encode(JSON.stringify({ v: 1, m: said.message })))
        if (decoded.ok) admission.receive(member.self, decoded.value as AdmissionMessage)
      } else if ('shown' in said) assert.equal(admission.judge(stranger.self, said.shown).ok, false)
      else {
        const answers: unknown[] = []
        admission.handleJoinRequest(stranger.self, '/ip4/10.0.0.9/tcp/1', said.knock, (reply) => answers.push(reply))
        assert.equal(answers.length, 1)
        assert.notEqual(JoinReply.parse(answers[0]).is, 'admitted')
      }
      admission.tick()
      assert.equal(admission.shown, before, 'the certificate of the node is unchanged')
      assert.deepEqual(admission.authority.trustLists, { revocations: [], successions: [] })
      assert.deepEqual(
        admission.known.map(({ node }) => node),
        [member.self],
      )
      assert.ok(admission.pending().length <= 1)
    }),
    { numRuns: cases, ...(seed === undefined ? {} : { seed }) },
  )
}

function heap(): number {
  global.gc?.()
  return process.memoryUsage().heapUsed
}
