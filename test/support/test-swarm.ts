import { createHash, randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Admission,
  type AdmissionEffect,
  CERTIFICATE_MS,
  issue,
  issuerOf,
  Authority,
  type StoredAdmission,
} from '../../src/swarm/admission/index.ts'
import { type Clock, ok, type Result } from '../../src/common/index.ts'
import {
  createIdentity,
  encodeNodeKey,
  type GroupKey,
  keyOfSeed,
  type NodeKey,
} from '../../src/swarm/network/index.ts'
import type { Libp2pTransportOptions } from '../../src/swarm/network/libp2p/index.ts'

/** Answers the decisions among `effects` with the store's result. Returns `effects` and those that follow. */
export const storeDecisions = (
  effects: readonly AdmissionEffect[],
  stored: Result<void> = ok(undefined),
): readonly AdmissionEffect[] => [
  ...effects,
  ...effects.flatMap((effect) => (effect.do === 'decide' ? (effect.done?.(stored) ?? []) : [])),
]

/** A swarm with its own key, for tests. It gives real certificates to the nodes that it admits. */
export class TestSwarm {
  readonly root: NodeKey
  readonly group: GroupKey
  readonly clock: Clock

  /** The same seed gives the same swarm, also in another process. */
  constructor(seed = randomBytes(32).toString('hex'), clock: Clock = { now: () => Date.now() }) {
    this.root = keyOfSeed(createHash('sha256').update(seed).digest())
    this.group = Uint8Array.from(createHash('sha256').update(`${seed} group`).digest()) as GroupKey
    this.clock = clock
  }

  /** Returns a certificate for the key, signed by the swarm's key. */
  kept(
    key: NodeKey,
    {
      roles = ['auto', 'worker'],
      lifeMs = CERTIFICATE_MS,
      name = 'test',
      owner = key.self,
      admitted = this.clock.now(),
    }: Partial<Parameters<typeof issue>[2]> & { lifeMs?: number } = {},
  ): StoredAdmission {
    const identity = createIdentity(key)
    const swarm = this.root.self
    const authority = new Authority({
      swarm,
      clock: this.clock,
      verify: (node, text, sig) => identity.verify(node, text, sig),
      trustLists: { revocations: [], successions: [] },
    })
    const issuer = issuerOf(authority, createIdentity(this.root), { identity, mandates: null })
    if (issuer === null) throw new Error('the swarm key cannot issue certificates')
    const made = issue(swarm, issuer, { node: key.self, name, roles, owner, admitted }, this.clock, lifeMs)
    return { ...made, revocations: [], successions: [], blocked: [], known: [] }
  }

  /** Writes the swarm's key into a state directory, like an operator who installs several machines. */
  provision(dir: string): void {
    const group = Buffer.from(this.group).toString('base64url')
    writeFileSync(join(dir, 'swarm.key'), encodeNodeKey(this.root), { mode: 0o600 })
    writeFileSync(join(dir, 'swarm.json'), JSON.stringify({ v: 1, swarm: this.root.self, group, founded: 1 }), {
      mode: 0o600,
    })
  }

  admission(key: NodeKey, over: Partial<ConstructorParameters<typeof Admission>[0]> = {}): Admission {
    return new Admission({
      identity: createIdentity(key),
      clock: this.clock,
      swarm: this.root.self,
      group: Buffer.from(this.group).toString('base64url'),
      founded: 1,
      kept: this.kept(key),
      root: null,
      policy: 'approve',
      ...over,
    })
  }

  /** Returns the options that make a transport with `key` a member. */
  of(
    key: NodeKey,
    admission = this.admission(key),
  ): Pick<Libp2pTransportOptions, 'swarm' | 'group' | 'gate' | 'looks'> {
    return {
      swarm: this.root.self,
      group: this.group,
      looks: () => ({ founded: 1, alone: true }),
      gate: {
        shown: () => admission.shown,
        judge(peer, shown) {
          const judged = admission.judge(peer, shown)
          return judged.ok ? null : judged.error.why
        },
        handleJoinRequest: (peer, from, request) =>
          new Promise((resolve) => {
            const effects = admission.handleJoinRequest(peer, from, JSON.parse(request), (reply) =>
              resolve(JSON.stringify(reply)),
            )
            storeDecisions(effects)
          }),
      },
    }
  }
}
