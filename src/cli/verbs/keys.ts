import { existsSync } from 'node:fs'
import {
  keyAuditEvent,
  type Keyring,
  type KeyView,
  readKeyId,
  sameOf,
  type Scope,
  SCOPES,
} from '../../api/access/index.ts'
import type { RouteName } from '../../api/operations/index.ts'
import { type AuditAction, DAY_MS, SwarmError } from '../../common/index.ts'
import { lockFile, makeDirectory, stateError } from '../../common/files/index.ts'
import { openAuditLog } from '../../node/audit/index.ts'
import { call, type CallOptions, type Common, listKnownNodes, pickNode, START_OR_NAME, stateOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readInput } from '../input.ts'
import { ageText, ago, columns, paint, plain, say, show, wrongUsage } from '../print.ts'

const COLOURS = { valid: 'green', expired: 'yellow', revoked: 'dim' } as const
const timeUntil = (time: string): string => ago(Date.parse(time) - Date.now())

export async function keysList(flags: Common): Promise<number> {
  const { keys } = await ask(flags, 'GET /v1/keys', {}, (ring) => ({ reply: { keys: ring.list() } }))
  const rows = keys.map((key) => [
    key.id,
    key.local ? 'local (api.key)' : plain(key.name),
    key.scopes.join(', '),
    `${paint(COLOURS[key.state], key.state)}${key.old_until === null ? '' : `, old secret valid for ${timeUntil(key.old_until)}`}`,
    key.expires === null
      ? 'never'
      : key.state === 'valid'
        ? `in ${timeUntil(key.expires)}`
        : key.expires.slice(0, 10),
    key.last_used === null ? 'never' : ageText(key.last_used),
  ])
  return show(flags, { schema: 1, keys }, () =>
    columns(['ID', 'LABEL', 'SCOPES', 'STATE', 'ENDS', 'LAST USED'], rows),
  )
}

interface NewFlags extends Common {
  readonly label: string
  readonly scope?: readonly string[]
  readonly ttl?: number
  readonly same?: boolean
}

const TTL_MS = 90 * DAY_MS

export async function keysNew({ label, same, scope = ['read'], ttl = TTL_MS, ...flags }: NewFlags): Promise<number> {
  const wrong = scope.find((one) => !SCOPES.includes(one as Scope))
  if (wrong !== undefined) throw wrongUsage(`unknown scope "${wrong}"`, `The scopes are ${SCOPES.join(', ')}.`)
  if (ttl < 60_000 || ttl > 3650 * DAY_MS)
    throw wrongUsage('a key can be valid for one minute to ten years', 'Use for example --ttl 90d.')
  const scopes = scope as readonly Scope[]
  const other = same ? await otherKey() : undefined
  const body = { name: label, scopes, ttl_ms: ttl, same_as: other && { id: other.id, sha256: other.hash } }
  const request = { name: label.trim(), scopes, ttlMs: ttl }
  const made = await ask(await withFirstNode(flags), 'POST /v1/keys', { body }, (ring) =>
    changed('key-made', other ? { key: null, view: ring.take(request, other) } : ring.make(request)),
  )
  return showKey(made, flags)
}

/**
 * Creates the folder of the node that `start` would create, if this machine has no node yet: `start --listen` needs a
 * key first. Returns the flags that select it. Beside other nodes an unknown name is more likely a typo.
 */
async function withFirstNode(flags: Common): Promise<Common> {
  if (listKnownNodes(stateOf(flags)).some(({ holder, paths }) => holder ?? existsSync(paths.identity))) return flags
  const { configHere } = await import('./config.ts')
  const configured = flags.name ?? (await configHere()).config.name
  const { name, paths } = pickNode(configured === undefined ? flags : { ...flags, name: configured })
  try {
    makeDirectory(paths.dir)
  } catch (error) {
    throw stateError(paths.dir, error)
  }
  say(`"${name}" has not been started yet; the key is for the node of this name.`)
  return { ...flags, name }
}

/**
 * Reads another node's key from standard input, because every user of the machine can see command arguments. The node gets
 * only its hash.
 */
async function otherKey(): Promise<{ readonly id: string; readonly hash: string }> {
  const other = sameOf((await readInput(undefined)).text.trim())
  if (other) return other
  throw new SwarmError(
    'SWARM_BAD_INPUT',
    'standard input does not contain a key',
    'Pipe in the key that `mcp-swarm keys new` printed on the other node: mcps_…',
  )
}

export async function keysRotate(id: string, { grace = DAY_MS, ...flags }: Flags<'keys rotate'>): Promise<number> {
  const asked = { params: { id: readKeyId(id) }, body: { grace_ms: grace } }
  const made = await ask(flags, 'POST /v1/keys/:id/rotate', asked, (ring) =>
    changed('key-rotated', ring.rotate(id, grace)),
  )
  return showKey(made, flags)
}

export async function keysRevoke(id: string, flags: Common): Promise<number> {
  const key = await ask(flags, 'DELETE /v1/keys/:id', { params: { id: readKeyId(id) } }, (ring) =>
    changed('key-revoked', { view: ring.revoke(id) }),
  )
  return show(flags, key, () => `${key.id} (${plain(key.name)}) is revoked`)
}

/**
 * Prints only the key on standard output, so that it can be piped into a secret store. `key` is null if it came
 * from another node.
 */
function showKey(made: KeyView & { readonly key: string | null }, flags: Common): number {
  const { expires, id, key, local, old_until: oldUntil, scopes } = made
  const end = expires === null ? 'without an end' : `until ${expires.slice(0, 16).replace('T', ' ')} UTC`
  return show(flags, made, () => key ?? '', [
    `Id ${id}, ${scopes.join(', ')}, ${end}. ${key === null ? 'This node accepts it too.' : 'It is not shown again.'}`,
    oldUntil !== null && `The old secret stays valid for ${timeUntil(oldUntil)}.`,
    local && 'It was also written to api.key; programs that read that file need no change.',
  ])
}

interface KeyChange<Answer> {
  readonly reply: Answer
  readonly auditEvent?: { readonly action: AuditAction; readonly subject: string; readonly detail: string }
}

const changed = <Key extends object>(
  action: AuditAction,
  { view, ...key }: Key & { readonly view: KeyView },
): KeyChange<KeyView & Omit<Key, 'view'>> => ({
  reply: { ...key, ...view },
  auditEvent: { action, ...keyAuditEvent(view) },
})

/** Sends the request to the node. If the node is not running, applies `offline` to its key file under its lock. */
async function ask<Answer>(
  flags: Common,
  route: RouteName,
  asked: CallOptions,
  offline: (ring: Keyring) => KeyChange<Answer>,
): Promise<Answer> {
  const node = pickNode(flags)
  if (node.holder && node.holder.command !== 'keys') return call(node, route, asked) as Promise<Answer>
  if (!existsSync(node.paths.dir))
    throw new SwarmError('SWARM_NO_NODE', `there is no node "${node.name}" here`, START_OR_NAME)
  const { checkBody } = await import('../../api/operations/index.ts')
  checkBody(route, asked.body)
  const { name, paths } = node
  const clock = { now: () => Date.now() }
  const { lockNode, openKeyring } = await import('../../node/index.ts')
  // Other `keys` commands wait here; the node's lock would refuse them.
  using _lock = await lockFile(paths.keys)
  const release = await lockNode(paths, name, 'keys')
  try {
    const { auditEvent, reply } = offline(openKeyring(paths, clock))
    if (auditEvent) {
      const audit = await openAuditLog({
        file: paths.audit,
        clock,
        onTrouble: (why) => why !== null && say(`! the audit log cannot be written: ${why}`),
      })
      await audit.record({ ...auditEvent, actor: `user ${process.getuid?.() ?? -1}` })
      await audit.close()
    }
    return { schema: 1, ...reply }
  } finally {
    release()
  }
}
