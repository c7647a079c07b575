import type { Mutant } from './mutant.ts'

const module = 'swarm/admission'

/** Rules that keep excluded machines out on every node; see src/swarm/admission/DESIGN.md. */
export const admission: readonly Mutant[] = [
  {
    name: 'trust digest sent only once per connection',
    why: 'after one lost frame, a peer accepts a revoked node for as long as the connection lasts',
    module,
    file: 'admission.ts',
    find: 'for (const peer of this.#up) this.#sendDigest(peer)\n',
    replace: '',
    seedsMax: 60,
  },
  {
    name: 'revoked peer not disconnected',
    why: 'a revoked node keeps its open connections',
    module,
    file: 'admission.ts',
    find: '    this.#disconnectInvalid()\n    this.#persist()',
    replace: '    this.#persist()',
    seedsMax: 10,
  },
  {
    name: 'revocation not persisted',
    why: 'after a crash, a node accepts the revoked node again',
    module,
    file: 'admission.ts',
    find: '    this.#disconnectInvalid()\n    this.#persist()',
    replace: '    this.#disconnectInvalid()',
    seedsMax: 60,
  },
  {
    name: 'first revocation received wins, not the earliest',
    why: 'two sides of a partition that revoked the same node never agree on which nodes remain members',
    module,
    file: 'authority.ts',
    find: 'if (earlier || (!known',
    replace: 'if (known || (!known',
    seedsMax: 150,
  },
  {
    name: 'revocation refused if its issuer was revoked later',
    why: 'the revocation list depends on the order of arrival',
    module,
    file: 'authority.ts',
    find: 'if (this.#brokenChain(revocation.by, revocation.mandates, 0) !== null) return false',
    replace:
      'if (this.#revocations.has(revocation.by) || this.#brokenChain(revocation.by, revocation.mandates, 0) !== null) return false',
    seedsMax: 60,
  },
  {
    name: 'certificates not renewed after a key rotation',
    why: 'no certificate is valid after the grace period',
    module,
    file: 'renewal.ts',
    find: 'const isDue = isOld ||',
    replace: 'const isDue =',
    seedsMax: 60,
  },
  {
    name: 'differing trust digest ignored',
    why: 'peers with different revocation lists never exchange them',
    module,
    file: 'admission.ts',
    find: 'if (message.digest !== this.authority.digest) this.#sendTrustLists(from)',
    replace: '',
    seedsMax: 20,
  },
]
