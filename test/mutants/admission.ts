import type { Mutant } from './mutant.ts'

const module = 'cluster/admission'

/** Rules that keep excluded machines out on every node, numbered as in src/cluster/admission/DESIGN.md. */
export const admission: readonly Mutant[] = [
  {
    name: 'what is known is reported once per connection',
    why: 'R2: a frame that is lost keeps a revoked node in for as long as the connection stands',
    module,
    file: 'admission.ts',
    find: 'for (const peer of this.#up) this.#sendDigest(peer)\n',
    replace: '',
    seedsMax: 60,
  },
  {
    name: 'who learns of a revocation does not cut',
    why: 'R3: the connection that stands goes on',
    module,
    file: 'admission.ts',
    find: '    this.#disconnectInvalid()\n    this.#persist()',
    replace: '    this.#persist()',
    seedsMax: 10,
  },
  {
    name: 'a revocation is not kept',
    why: 'R2: a crash lets the revoked node in again, at who had heard of it',
    module,
    file: 'admission.ts',
    find: '    this.#disconnectInvalid()\n    this.#persist()',
    replace: '    this.#disconnectInvalid()',
    seedsMax: 60,
  },
  {
    name: 'of two revocations of one node the first heard stays',
    why: 'R2: two halves spare different nodes for ever',
    module,
    file: 'authority.ts',
    find: 'if (earlier || (!known',
    replace: 'if (known || (!known',
    seedsMax: 150,
  },
  {
    name: 'a revocation by who was revoked since is refused',
    why: 'R2: which ones count depends on the order in which they were heard',
    module,
    file: 'authority.ts',
    find: 'if (this.#brokenChain(revocation.by, revocation.mandates, 0) !== null) return false',
    replace:
      'if (this.#revocations.has(revocation.by) || this.#brokenChain(revocation.by, revocation.mandates, 0) !== null) return false',
    seedsMax: 60,
  },
  {
    name: 'a new key brings no new certificates',
    why: 'K1: after the grace no node is a member',
    module,
    file: 'renewal.ts',
    find: 'const isDue = isOld ||',
    replace: 'const isDue =',
    seedsMax: 60,
  },
  {
    name: 'an answer to a digest is not given',
    why: 'R2: both know that they differ, and no node says how',
    module,
    file: 'admission.ts',
    find: 'if (message.digest !== this.authority.digest) this.#sendTrustLists(from)',
    replace: '',
    seedsMax: 20,
  },
]
