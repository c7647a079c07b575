import { z } from 'zod'
import {
  asSwarmError,
  type Clock,
  DAY_MS,
  firstChars,
  iso,
  issueText,
  readJson,
  sha256,
  SwarmError,
} from '../../common/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'

/** Scopes of a key. Each of the first three includes the ones before it; `metrics` is for metrics collectors. */
export const SCOPES = ['read', 'contribute', 'admin', 'metrics'] as const
export type Scope = (typeof SCOPES)[number]

const HOLDS: Readonly<Record<Scope, readonly Scope[]>> = {
  read: ['read'],
  contribute: ['read', 'contribute'],
  admin: ['read', 'contribute', 'admin', 'metrics'],
  metrics: ['metrics'],
}

export const covers = (held: readonly Scope[], needed: Scope): boolean =>
  held.some((scope) => HOLDS[scope].includes(needed))

/*
 * `mcps_<id>_<secret>`. The prefix lets scanners find leaked keys; the id is public (lists, logs, limits); the secret
 * has 256 random bits. Such a secret needs no slow hash: its stored SHA-256 cannot be reversed.
 */
const KEY = /^mcps_([0-9a-f]{8})_[\w-]{43}$/

const ID_BYTES = 4
const SECRET_BYTES = 32

/** Returns cryptographically secure random bytes. */
export type Bytes = (count: number) => Uint8Array

export const mintId = (bytes: Bytes): string => Buffer.from(bytes(ID_BYTES)).toString('hex')

export const mintKey = (id: string, bytes: Bytes): string => `mcps_${id}_${mintSecret(bytes)}`

export const mintSecret = (bytes: Bytes): string => Buffer.from(bytes(SECRET_BYTES)).toString('base64url')

/** Returns what a node stores of a key: its id, and a hash. Undefined for an invalid key. */
export function sameOf(key: string): SameKey | undefined {
  const id = idOf(key)
  return id === undefined ? undefined : { id, hash: sha256(key) }
}

/** The public part; undefined for an invalid key. */
export const idOf = (key: string): string | undefined => KEY.exec(key)?.[1]

/** Compares two hashes in constant time. */
export function same(a: string, b: string): boolean {
  let differs = a.length ^ b.length
  for (let at = 0; at < a.length; at++) differs |= a.charCodeAt(at) ^ b.charCodeAt(at)
  return differs === 0
}

const LABEL_CHARS_MAX = 80
/** Returns a label without secrets. A mark can be longer than the secret that it replaces. */
const storedLabel = (label: string): string => firstChars(withoutKeys(label), LABEL_CHARS_MAX)

const hash = z.string().regex(/^[0-9a-f]{64}$/)
const time = z.int().min(0)

/** Stored data of a key: enough to verify it, not enough to reconstruct it. Times in milliseconds since 1970. */
const KeyRecord = z.strictObject({
  id: z.string().regex(/^[0-9a-f]{8}$/),
  name: z.string().max(LABEL_CHARS_MAX),
  scopes: z.array(z.enum(SCOPES)).min(1),
  hash,
  created: time,
  expires: time.nullable(),
  revoked: time.nullable(),
  /** Last use, by the minute. */
  used: time.nullable(),
  /** The secret before the last rotation, valid until then. */
  old: z.strictObject({ hash, until: time }).nullable(),
  /** True for the owner's key in `api.key`. */
  local: z.boolean(),
})
type KeyRecord = z.infer<typeof KeyRecord>

const KeyFile = z.strictObject({ version: z.literal(1), keys: z.array(KeyRecord) })

const renderKeys = (keys: readonly KeyRecord[]): string => `${JSON.stringify({ version: 1, keys }, null, 1)}\n`

/** Throws SWARM_STATE_DIR: an unreadable file must not readmit revoked keys. */
function parseKeys(text: string, file: string): readonly KeyRecord[] {
  const parsed = KeyFile.safeParse(readJson(text))
  // Earlier releases stored labels as they were given.
  if (parsed.success) return parsed.data.keys.map((key) => ({ ...key, name: storedLabel(key.name) }))
  throw new SwarmError(
    'SWARM_STATE_DIR',
    `the keys in ${file} cannot be read: ${issueText(parsed.error.issues[0])}`,
    `Restore ${file} from a backup, or move it away; then all keys except the local one are invalid.`,
  )
}

const NEW_KEY = { revoked: null, used: null, old: null, local: false } as const

const KEYS_MAX = 200
/** A revoked or expired key stays listed this long, so that users can see why it fails. Milliseconds. */
const ENDED_KEPT_MS = 30 * DAY_MS
/** Last use is recorded by the minute, so that the file is not rewritten for every request. Milliseconds. */
const USED_STEP_MS = 60_000
/** Stand-in hash for an unknown id, so that a wrong id takes as long as a wrong secret. */
const NO_HASH = '0'.repeat(64)

interface KeyringParts {
  readonly clock: Clock
  readonly bytes: Bytes
  /** Path of the key file, for error messages. */
  readonly file: string
  /** Returns the text of the file; undefined when there is none. */
  readonly load: () => string | undefined
  /** Writes the file atomically and syncs it. */
  readonly save: (text: string) => void
  /** Content of `api.key`, and the function that replaces it. */
  readonly local: string
  readonly saveLocal: (key: string) => void
}

interface NewKey {
  readonly name: string
  readonly scopes: readonly Scope[]
  readonly ttlMs: number
}

/** A key that another node created, without its secret. */
interface SameKey {
  readonly id: string
  /** SHA-256 of the key, in hex. */
  readonly hash: string
}

/** A new key: the only time its secret can be read. */
export interface NewApiKey {
  readonly key: string
  readonly view: KeyView
}

/*
 * The API keys of a node.
 *
 * 1. The file is the source of truth: a change takes effect only after it was saved.
 * 2. Every refusal looks the same and takes the same time.
 * 3. A key leaves the file only when the file is full, so a wrong clock deletes none.
 */
export class Keyring {
  readonly #parts: KeyringParts
  #keys: readonly KeyRecord[]
  #unsaved = false
  /** The key in `api.key`. */
  #local: string

  /** Throws SWARM_STATE_DIR when the file is invalid. */
  constructor(parts: KeyringParts) {
    this.#parts = parts
    this.#local = parts.local
    const text = parts.load()
    this.#keys = this.#withLocal(text === undefined ? [] : parseKeys(text, parts.file))
  }

  /** Returns the holder of a valid key. `isFirst`: the first use of the day (UTC). `isLocal`: this machine's owner. */
  check(key: string): (Pick<KeyRecord, 'id' | 'scopes'> & Record<'isFirst' | 'isLocal', boolean>) | undefined {
    const now = this.#parts.clock.now()
    const id = idOf(key)
    const record = this.#keys.find((one) => one.id === id)
    const given = sha256(key)
    const fits = same(given, record?.hash ?? NO_HASH)
    const fitsOld = same(given, record?.old?.hash ?? NO_HASH) && now < (record?.old?.until ?? 0)
    if (!record || !(fits || fitsOld) || stateOf(record, now) !== 'valid') return undefined
    const isFirst = record.used === null || Math.floor(record.used / DAY_MS) < Math.floor(now / DAY_MS)
    if (record.used === null || now - record.used >= USED_STEP_MS) this.#used(record, now)
    return { id: record.id, scopes: record.scopes, isFirst, isLocal: record.local }
  }

  /** Returns true while the key is valid and, if `hash` is given, still accepts that secret. Used for sessions. */
  isValid(id: string, hash?: string): boolean {
    const now = this.#parts.clock.now()
    const record = this.#keys.find((key) => key.id === id)
    if (!record || stateOf(record, now) !== 'valid') return false
    return hash === undefined || hash === record.hash || (hash === record.old?.hash && now < record.old.until)
  }

  list(): readonly KeyView[] {
    const now = this.#parts.clock.now()
    // The newest key stays listed, as proof that the node had one: see `hasMade`.
    const newest = this.#keys.at(-1)
    return this.#keys.filter((key) => key === newest || !this.#endedLongAgo(key)).map((key) => viewOf(key, now))
  }

  /** True if a key besides the local one was ever created; a listener for other machines requires that. */
  get hasMade(): boolean {
    return this.#keys.some(({ local }) => !local)
  }

  /** Throws SWARM_CONFLICT when there are too many, and the errors of `save`. */
  make(options: NewKey): NewApiKey {
    const { bytes } = this.#parts
    let id = mintId(bytes)
    while (this.#keys.some((key) => key.id === id)) id = mintId(bytes)
    const key = mintKey(id, bytes)
    return { key, view: this.#add(options, { id, hash: sha256(key) }) }
  }

  /** Adds another node's key. Throws like `make`, and SWARM_CONFLICT if the id is already listed. */
  take(options: NewKey, same: SameKey): KeyView {
    if (this.list().some(({ id }) => id === same.id))
      throw new SwarmError(
        'SWARM_CONFLICT',
        `this node has or had the key ${same.id}`,
        'See `mcp-swarm keys`. A revoked or changed key cannot be added again: create a new one.',
      )
    return this.#add(options, same)
  }

  #add({ name: label, scopes, ttlMs }: NewKey, { hash, id }: SameKey): KeyView {
    const name = storedLabel(label)
    const now = this.#parts.clock.now()
    const listed = this.#keys.filter((key) => key.id !== id)
    // A full list drops the revoked or expired key that ended first.
    const [dropped] = listed
      .filter((key) => listed.length >= KEYS_MAX && stateOf(key, now) !== 'valid')
      .sort((a, b) => (a.revoked ?? a.expires ?? 0) - (b.revoked ?? b.expires ?? 0))
    const kept = listed.filter((key) => key !== dropped)
    if (kept.length >= KEYS_MAX)
      throw new SwarmError(
        'SWARM_CONFLICT',
        `the node has ${kept.length} keys, the maximum`,
        'Revoke keys that are not used.',
      )
    const record = { ...NEW_KEY, id, name, scopes: [...scopes], hash, created: now, expires: now + ttlMs }
    this.#save([...kept, record])
    return viewOf(record, now)
  }

  /** Gives the key a new secret; the old one stays valid for `graceMs`. The key's lifetime starts again. */
  rotate(id: string, graceMs: number): NewApiKey {
    const now = this.#parts.clock.now()
    const record = this.#find(id)
    if (stateOf(record, now) !== 'valid')
      throw new SwarmError(
        'SWARM_CONFLICT',
        `the key ${id} is ${stateOf(record, now)}`,
        'Create a new one with `mcp-swarm keys new --label NAME`.',
      )
    const key = mintKey(id, this.#parts.bytes)
    const until = now + graceMs
    const rotated: KeyRecord = {
      ...record,
      hash: sha256(key),
      created: now,
      expires: record.expires === null ? null : now + (record.expires - record.created),
      // A second rotation, after a leak, must not extend the validity of the leaked secret.
      old: graceMs > 0 ? { hash: record.hash, until: Math.min(until, record.expires ?? until) } : null,
    }
    const keys = this.#keys.map((one) => (one.id === id ? rotated : one))
    if (record.local) this.#saveLocal(key, keys)
    else this.#save(keys)
    return { key, view: viewOf(rotated, now) }
  }

  revoke(id: string): KeyView {
    const now = this.#parts.clock.now()
    const record = this.#find(id)
    if (record.local)
      throw new SwarmError(
        'SWARM_CONFLICT',
        `${id} is the local key, which every node needs`,
        `Replace its secret instead: mcp-swarm keys rotate ${id} --grace 0s`,
      )
    const revoked = { ...record, revoked: record.revoked ?? now, old: null }
    try {
      this.#save(this.#keys.map((one) => (one.id === id ? revoked : one)))
    } catch (error) {
      const { code, next, why } = asSwarmError(error)
      throw new SwarmError(code, `${id} is not revoked, and still works: ${why}`, next)
    }
    return viewOf(revoked, now)
  }

  /** Saves the last-use times, if they changed. */
  flush(): void {
    if (this.#unsaved) this.#save(this.#keys)
  }

  #find(id: string): KeyRecord {
    const found = this.#keys.find((key) => key.id === id)
    if (found) return found
    throw new SwarmError('SWARM_NOT_FOUND', `there is no key ${id}`, 'See `mcp-swarm keys`.')
  }

  #used(record: KeyRecord, now: number): void {
    this.#keys = this.#keys.map((one) => (one.id === record.id ? { ...one, used: now - (now % USED_STEP_MS) } : one))
    this.#unsaved = true
  }

  /**
   * Writes `api.key`, then the key file. If the second write fails, `api.key` is restored, because the new key would
   * not work.
   */
  #saveLocal(key: string, keys: readonly KeyRecord[]): void {
    this.#parts.saveLocal(key)
    try {
      this.#save(keys)
    } catch (error) {
      this.#parts.saveLocal(this.#local)
      throw error
    }
    this.#local = key
  }

  #save(keys: readonly KeyRecord[]): void {
    this.#parts.save(renderKeys(keys))
    this.#keys = keys
    this.#unsaved = false
  }

  /** Updates the local key's record from `api.key`, which a user may have replaced. */
  #withLocal(kept: readonly KeyRecord[]): readonly KeyRecord[] {
    const { clock, local } = this.#parts
    const id = idOf(local) ?? ''
    const hash = sha256(local)
    const known = kept.find((key) => key.local && key.id === id)
    const made = { ...NEW_KEY, id, hash, created: clock.now() }
    const fresh: KeyRecord = { ...made, name: 'local', scopes: ['admin'], expires: null, local: true }
    const record = known === undefined ? fresh : known.hash === hash ? known : { ...known, hash, old: null }
    return [record, ...kept.filter((key) => !key.local && key.id !== id)]
  }

  #endedLongAgo({ expires, revoked }: KeyRecord): boolean {
    const end = revoked ?? expires
    return end !== null && this.#parts.clock.now() - end > ENDED_KEPT_MS
  }
}

function stateOf({ expires, revoked }: KeyRecord, now: number): 'valid' | 'expired' | 'revoked' {
  if (revoked !== null) return 'revoked'
  return expires !== null && now >= expires ? 'expired' : 'valid'
}

/** A key as the API shows it, without anything secret. */
export type KeyView = Readonly<ReturnType<typeof viewOf>>
const viewOf = (record: KeyRecord, now: number) => ({
  id: record.id,
  name: record.name,
  scopes: record.scopes as readonly Scope[],
  state: stateOf(record, now),
  created: iso(record.created),
  expires: iso(record.expires),
  last_used: iso(record.used),
  /** End of validity of the secret before the last rotation; null when it is invalid. */
  old_until: record.old !== null && now < record.old.until ? iso(record.old.until) : null,
  local: record.local,
})

/** Returns the audit event's subject and detail for a key. */
export const keyAuditEvent = (view: KeyView): { readonly subject: string; readonly detail: string } => ({
  subject: `key ${view.id}`,
  detail: `${view.name}: ${view.scopes.join(', ')}${view.expires === null ? '' : `, until ${view.expires}`}`,
})

/**
 * Validates a key id. The error does not echo the text, which may be a whole key and would end up in logs. Throws
 * SWARM_BAD_INPUT.
 */
export function readKeyId(text: string): string {
  if (/^[0-9a-f]{8}$/.test(text)) return text
  throw new SwarmError('SWARM_BAD_INPUT', 'this is not a key id', 'An id has 8 hex digits: see `mcp-swarm keys`.')
}
