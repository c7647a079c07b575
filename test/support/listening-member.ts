import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { type NodeId, ok, originId, seededRandom } from '../../src/common/index.ts'
import { Ticker } from '../../src/node/engine/context/index.ts'
import { Engine, type EngineParts } from '../../src/node/engine/index.ts'
import { MemoryRaftStore, timings } from '../../src/swarm/raft/index.ts'
import { createIdentity, generateNodeKey, systemTimers } from '../../src/swarm/network/index.ts'
import { createLibp2pTransport } from '../../src/swarm/network/libp2p/index.ts'
import { quiet } from './swarm.ts'
import type { TestSwarm } from './test-swarm.ts'
import { MemoryDisk, openMemorySearch } from '../../src/node/storage/index.ts'

/** A reply that fits every operation of a memory: readers take the fields that they know. */
const ANYTHING = {
  question_id: 'q',
  rev: 1,
  is: 'created',
  duplicate_of: null,
  redacted: [],
  memory: null,
  similar: [],
  memories: [],
  hits: [],
  next: null,
  done: false,
}

/**
 * A worker in this process: the production engine on a real transport, with stores in memory. It records everything
 * that other nodes send to it, before encryption, and announces every module.
 */
export class ListeningMember {
  readonly self: NodeId
  readonly #frames: Buffer[] = []

  private constructor(self: NodeId) {
    this.self = self
  }

  /** Everything that it received. */
  get heard(): string {
    return Buffer.concat(this.#frames).toString('utf8')
  }

  static async join(t: TestContext, swarm: TestSwarm, stateDir: string): Promise<ListeningMember> {
    const key = generateNodeKey()
    const admission = swarm.admission(key)
    const options = quiet({ home: swarm, key, ...swarm.of(key, admission), registryDir: join(stateDir, 'registry') })
    const transport = createLibp2pTransport(options)
    const member = new ListeningMember(transport.self)
    const defer = (run: () => void): void => void setImmediate(run)
    const disk = new MemoryDisk()
    const { state, store } = disk.openKnowledge(defer)
    const search = openMemorySearch({ defer })
    const raft = new MemoryRaftStore({ defer })
    await search.open()
    const { clock } = swarm
    const random = seededRandom(11)
    const serve: NonNullable<EngineParts['serve']> = ({ done }) => done(ok(ANYTHING))
    const engine = new Engine(
      {
        identity: createIdentity(key),
        admission,
        name: 'test',
        role: 'worker',
        version: '0.1.0',
        clock,
        random,
        transport,
        store,
        search,
        tasks: disk.openTasks(defer),
        raft,
        found: raft.openNow(),
        reopen: (done) => done(ok(raft.openNow())),
        timing: timings.lan,
        topics: [],
        indexedRow: 0,
        origin: originId(transport.self, '00000001'),
        renewOrigin: () => originId(transport.self, '00000002'),
        uptime: () => performance.now(),
        reconcile: { shared: options.swarm, secret: (bytes) => new Uint8Array(bytes) },
        modules: ['memory', 'embeddings'],
        serve,
        onEvent: () => {},
      },
      state,
    )
    await transport.start({
      up: (peer) => engine.accept({ kind: 'up', peer }),
      down: (peer, why) => engine.accept({ kind: 'down', peer, why }),
      refused: (peer) => engine.accept({ kind: 'refused', peer }),
      frame: (peer, frame) => {
        member.#frames.push(Buffer.from(frame))
        engine.accept({ kind: 'frame', peer, frame })
      },
      note: () => {},
    })
    const ticker = new Ticker({
      timing: timings.wan,
      dueMs: () => engine.beatMs,
      idleTicks: () => 0,
      take: (beat) => engine.accept({ kind: 'beat', ...beat }),
      tick: (lateMs) => engine.accept({ kind: 'tick', lateMs }),
      mono: () => performance.now(),
      wall: clock.now,
      after: (ms, run) => systemTimers.after(ms, run),
    })
    t.after(async () => {
      ticker.stop()
      engine.stop()
      await transport.stop()
    })
    return member
  }
}
