import { lagText } from '../../answer/render/index.ts'
import { shortId, SwarmError } from '../../common/index.ts'
import { nodeFlags, readText, refuseCommand } from '../../common/files/index.ts'
import {
  call,
  type Common,
  findRunningNode,
  flagsFor,
  type LocalNode,
  pickNode,
  readMachineId,
  type Reply,
  startCommand,
  stateOf,
} from '../client.ts'
import type { Flags } from '../commands.ts'
import { exclusionText, sayUnheard } from '../lag.ts'
import {
  ageText,
  columns,
  counted,
  dim,
  joinLines,
  missingText,
  paint,
  plain,
  say,
  show,
  since,
  warn,
  wrongUsage,
} from '../print.ts'
import { called } from './leader.ts'

type Nodes = Reply<'GET /v1/nodes'>

const COLOURS = { healthy: 'green', suspect: 'yellow', dead: 'red', left: 'dim' } as const

export async function nodes(flags: Common): Promise<number> {
  const asked = await findRunningNode(flags)
  const reply = await call(asked, 'GET /v1/nodes')
  if (flags.json) return show(flags, reply, () => '')
  const status = await call(asked, 'GET /v1/status')
  const waiting = exclusionText(status) ?? (await pendingText(asked))
  const drained = status.coordination.draining.map((one) => `${called(one)} is ${drainedText(called(one))}`)
  return show(flags, reply, () =>
    joinLines(nodesTable(reply), waiting, ...drained, ...[...formerLines(reply), ...unreachedLines(reply)].map(dim)),
  )
}

export const drainedText = (name: string): string =>
  paint('yellow', `out of service; to return it: mcp-swarm nodes drain ${name} --off`)

const isGone = ({ health }: Nodes['nodes'][number]): boolean => health === 'dead' || health === 'left'

/** Returns a line for each node that is gone and has the name of a running one. Workers are removed automatically. */
const formerLines = ({ nodes: listed }: Nodes): readonly string[] =>
  listed
    .filter(
      (one) =>
        isGone(one) && one.role !== 'worker' && listed.some((other) => !isGone(other) && other.name === one.name),
    )
    .map(
      ({ id, name }) =>
        `if ${plain(name)} was set up again, remove its former identity: mcp-swarm nodes remove ${plain(id)}`,
    )

/**
 * Returns a line for each address at which a known node does not answer. A machine that was set up again has several ids, and
 * its old ones are not worth a line when it is connected.
 */
export function unreachedLines({
  nodes: listed,
  unreached,
}: {
  readonly nodes: readonly Pick<Nodes['nodes'][number], 'addresses'>[]
  readonly unreached: Nodes['unreached']
}): readonly string[] {
  const taken = new Set(listed.flatMap(({ addresses }) => addresses))
  const lines = new Map<string, string>()
  for (const { addresses, id, last_error: why, name = id } of unreached) {
    const elsewhere = addresses.filter((address) => !LOOPBACK.test(address))
    const places = elsewhere.length > 0 ? elsewhere : addresses
    const place = places.join(', ') || 'no address'
    if (places.some((address) => taken.has(address)) || (lines.has(place) && name === id)) continue
    lines.set(place, `not reached: ${plain(name)} at ${place}${why ? ` (${plain(why)})` : ''}`)
  }
  return [...lines.values()]
}
const LOOPBACK = /^\/ip4\/127\.|^\/ip6\/::1\//

/** Returns the table of nodes, with a footer naming the node whose view it shows. */
export function nodesTable({ nodes: listed, view }: Nodes): string {
  const slow = view.health_score > 1 ? `, which is itself slow (health score ${view.health_score} of 8)` : ''
  const names = 'NAME,ROLE,STANDING,STAGE,HEALTH,RTT,LAST CONTACT,ITEMS,LAG,UP,VERSION,ID'.split(',')
  const rows = listed.map((node) => [
    `${plain(node.name)}${node.self ? ' (this)' : ''}`,
    node.role,
    node.standing,
    isGone(node) ? '-' : (node.stage ?? '-'),
    paint(COLOURS[node.health], node.health),
    isGone(node) || node.rtt_ms === null
      ? '-'
      : `${node.rtt_ms} ms${node.through ? ` through ${plain(node.through)}` : ''}`,
    ageText(node.heard),
    String(node.items),
    lagText(node) ?? '-',
    isGone(node) ? '-' : since(node.since),
    plain(node.version),
    shortId(node.id),
  ])
  return `${columns(names, rows)}\n${dim(`as seen by ${plain(view.name)}${slow}`)}`
}

/** Names the nodes that did not answer a request that is refused to guests. Says so if this node is a guest. */
export async function unansweredText(flags: Common, missing: readonly string[]): Promise<readonly string[]> {
  if (missing.length === 0) return []
  const own = (await call(flags, 'GET /v1/nodes')).nodes.find(({ self }) => self)
  return own?.standing === 'guest'
    ? [`other machines do not answer a guest; ask a member to run: mcp-swarm nodes trust ${plain(own.name)}`]
    : missingText(missing)
}

export async function nodesTrust(nodes: readonly string[], flags: Common): Promise<number> {
  for (const node of nodes) await setGuest(node, false, flags)
  return 0
}

export const nodesGuest = (node: string, flags: Common): Promise<number> => setGuest(node, true, flags)

async function setGuest(node: string, guest: boolean, flags: Common): Promise<number> {
  await sayUnheard(flags)
  const purges = async () => (await call(flags, 'GET /v1/purges')).purges
  const before = new Map((await purges()).map(({ counts, id }) => [id, counts]))
  const reply = await call(flags, 'PUT /v1/nodes/:node/guest', { params: { node }, body: { on: guest } })
  for (const { author, counts, id } of await purges())
    if (before.get(id) === !counts)
      say(
        `its purge of ${plain(author.name ?? author.author)} ${counts ? 'takes effect' : 'ends'}: mcp-swarm purge --show ${id}`,
      )
  return show(flags, reply, ({ applied = [], name }) =>
    guest
      ? `${plain(name)} is a guest: its items are unconfirmed, and its edits of others' items are proposals`
      : joinLines(
          `${plain(name)} is a full member: its edits and deletions apply on every node`,
          ...changeLines(
            'applied what it had proposed',
            applied,
            'undo it: mcp-swarm knowledge restore <id> <version>',
          ),
        ),
  )
}

/** Most items that `nodes trust` lists. */
const CHANGES_MAX = 20

/** Lists a node's changes and deletions of items, between a heading and the next step. */
function changeLines(
  heading: string,
  changes: readonly { readonly id: string; readonly deleted: boolean }[],
  next: string,
  max = CHANGES_MAX,
): readonly string[] {
  if (changes.length === 0) return []
  const deletions = changes.filter(({ deleted }) => deleted).length
  return [
    `${heading}: ${counted(changes.length - deletions, 'change')}, ${counted(deletions, 'deletion')}`,
    ...changes.slice(0, max).map(({ deleted, id }) => `  ${id}  ${deleted ? 'deleted' : 'changed'}`),
    ...(changes.length > max ? [`  and ${changes.length - max} more`] : []),
    `see one: mcp-swarm knowledge history <id>; ${next}`,
  ]
}

export async function nodesRemove(node: string, flags: Flags<'nodes remove'>): Promise<number> {
  const { keepItems, revoke, withAdmitted = false } = flags
  if (withAdmitted && !revoke) warn('--with-admitted is ignored without --revoke')
  if (keepItems && !revoke) warn('without --revoke the node can join again; its items stay either way')
  const params = { node }
  if (!revoke)
    return show(flags, await call(flags, 'DELETE /v1/nodes/:node', { params }), () => `removed ${plain(node)}`)
  await sayUnheard(flags)
  const body = { with_admitted: withAdmitted, keep_items: keepItems }
  const reply = await call(flags, 'POST /v1/nodes/:node/revoke', { params, body })
  const others = plain(reply.admitted.join(', '))
  const more = withAdmitted
    ? `also revoked, because it admitted them: ${others}`
    : `it had admitted ${others}; they stay members (--with-admitted revokes them too)`
  const text = `${plain(reply.name)} is revoked: no node of the swarm accepts it any more${others && `\n${more}`}`
  const { swarm } = await call(flags, 'GET /v1/status')
  const here = flagsFor(pickNode(flags))
  // No other node may replace the key while one that has it is connected.
  const prevent = swarm.key?.held_by_peer
    ? ', on the member that has the key: mcp-swarm nodes rekey --grace 1m'
    : `: mcp-swarm nodes rekey --grace 1m${here}`
  return show(flags, reply, () => text, [
    !swarm.has_key &&
      `if its machine has swarm.key, as the founder does, it can return without approval; to prevent that${prevent}`,
    ...(reply.siblings ?? []).map(
      (one) =>
        `${plain(one.name)} has the same owner and is not revoked; if its key is on that machine too: mcp-swarm nodes remove ${plain(one.node)} --revoke${keepItems ? ' --keep-items' : ''}${here}`,
    ),
    withAdmitted && 'nodes that it admitted with swarm.key stay members; to see who is left: mcp-swarm nodes',
    ...(reply.kept
      ? [`its items, edits, outcomes and memories stay; to withdraw them: mcp-swarm purge --author ${reply.node}`]
      : [
          'its items and memories are hidden on all nodes; to list the items: mcp-swarm knowledge list --status quarantined',
          'to share a good one as your own: mcp-swarm knowledge get ID | mcp-swarm share',
          `if you trust all that it has written: mcp-swarm nodes remove ${reply.node} --revoke --keep-items${here}`,
        ]),
    ...changeLines(
      'its work on the items of others is undone, so a wrong fix may be offered again',
      reply.undone ?? [],
      'repeat it with mcp-swarm knowledge edit or delete',
      // No other command lists them afterwards.
      Infinity,
    ),
  ])
}

export const nodesDrain = async (node: string, flags: Flags<'nodes drain'>): Promise<number> =>
  show(flags, await call(flags, 'PUT /v1/nodes/:node/drain', { params: { node }, body: { on: !flags.off } }), () =>
    flags.off ? `${plain(node)} is back in service` : `${plain(node)} is out of service`,
  )

export async function pending(flags: Common): Promise<number> {
  const reply = await call(flags, 'GET /v1/newcomers')
  if (reply.pending.length === 0)
    return show(flags, reply, () => 'no machine asks to join', [
      'A machine with --join asks only the member at that address. To see which, run on the new machine: mcp-swarm status',
    ])
  const names = ['NAME', 'WORDS', 'ROLE', 'FROM', 'WAITS', 'VERSION', 'ID']
  const rows = reply.pending.map((one) => [
    plain(one.name),
    paint('bold', one.words),
    one.role,
    plain(one.from),
    since(one.since),
    plain(one.version),
    shortId(one.node),
  ])
  return show(flags, reply, () => columns(names, rows), [
    'Compare the words with those on the other machine (mcp-swarm status), then: mcp-swarm nodes approve NAME',
    !reply.may_admit && 'This node may not admit machines; use one with the role auto, leader or backup.',
  ])
}

/** Returns a note about pending join requests; undefined if there are none. */
export async function pendingText(node: LocalNode): Promise<string | undefined> {
  const { pending: asking } = await call(node, 'GET /v1/newcomers')
  if (asking.length === 0) return undefined
  return paint('yellow', `${counted(asking.length, 'machine')} waiting to join: see mcp-swarm nodes pending`)
}

export async function approve(names: readonly string[], flags: Flags<'nodes approve'>): Promise<number> {
  const { all = false, guest, role } = flags
  if (all === names.length > 0)
    throw wrongUsage(
      all ? 'names and --all cannot be combined' : 'no machine is named',
      'Name the machines to admit, or use --all; see `mcp-swarm nodes pending`.',
    )
  const listed = all ? (await call(flags, 'GET /v1/newcomers')).pending.map(({ node }) => node) : names
  if (listed.length === 0) return pending(flags)
  // One after the other, so that an error names the first that failed.
  for (const name of listed) {
    const reply = await call(flags, 'POST /v1/newcomers/:name/approve', { params: { name }, body: { role, guest } })
    const how = guest ? ' as a guest' : ''
    show(
      flags,
      reply,
      (one) =>
        `${plain(one.name)} (${one.words}) is approved${how} and joins within seconds; if not, \`mcp-swarm status\` there says why`,
    )
  }
  return 0
}

const refuse = async (name: string, how: 'block' | 'ignore', done: string, flags: Common): Promise<number> =>
  show(
    flags,
    await call(flags, `POST /v1/newcomers/:name/${how}`, { params: { name } }),
    () => `${plain(name)} ${done}`,
  )

export const ignore = (name: string, flags: Common): Promise<number> => refuse(name, 'ignore', 'is hidden', flags)
export const block = (name: string, flags: Common): Promise<number> =>
  refuse(name, 'block', 'is blocked at this node', flags)

export async function rekey(flags: Flags<'nodes rekey'>): Promise<number> {
  const reply = await call(flags, 'POST /v1/rekey', { body: { grace_ms: flags.grace } })
  const until = reply.old_key_counts_until
  return show(flags, reply, () => `the swarm has a new key; the old one is valid until ${until}`, [
    'Members that connect before then get new certificates automatically. Others must ask to join again.',
    'Until then a machine with the old key can join without approval, and stay. Check afterwards: mcp-swarm nodes',
    `Tokens of the machine that had the old key are invalid at once, other tokens by then. For a new one: mcp-swarm token new${flagsFor(pickNode(flags))}`,
  ])
}

export async function newIdentity(flags: Common): Promise<number> {
  const { holder, name, paths } = pickNode(flags)
  refuseCommand(holder, name, 'SWARM_CONFLICT')
  if (holder)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `"${name}" is running`,
      `Stop it first: mcp-swarm stop ${nodeFlags({ name, paths })}`,
    )
  const { lockNode, renewIdentity } = await import('../../node/index.ts')
  const release = await lockNode(paths, name, 'nodes new-identity')
  try {
    const hasRunHere = readMachineId() !== '' && readText(paths.machine) === readMachineId()
    const { id, isMember } = renewIdentity({ paths, state: stateOf(flags) }, { now: Date.now }, hasRunHere)
    return show(flags, { schema: 1, name, id, member: isMember }, () => `${name} has a new identity: ${id}`, [
      `Start it: ${startCommand({ name, paths, holder: undefined })}`,
      `${isMember ? 'If it was revoked,' : 'Then'} approve it on a member: mcp-swarm nodes pending`,
      'Private memories on a PostgreSQL server stay with the former identity; see "A new identity" in docs/machines.md.',
    ])
  } finally {
    release()
  }
}

/** Creates a token with which a machine joins without approval. It is shown once. */
export async function tokenNew(flags: Flags<'token new'>): Promise<number> {
  const { guest, role, ttl, uses: most } = flags
  const reply = await call(flags, 'POST /v1/tokens', { body: { role, ttl_ms: ttl, uses: most, guest } })
  const uses = reply.uses === 0 ? 'any number of nodes' : reply.uses === 1 ? 'one node' : `${reply.uses} nodes`
  const rights = reply.roles.includes('auto')
    ? 'That node gets all rights: admit and revoke members, change settings. With --role worker it can only ask and contribute.'
    : 'That node can ask and contribute, but not admit others or change settings.'
  return show(flags, reply, ({ token }) => token, [
    `It admits ${uses} as ${reply.roles.join(', ')}${guest ? ', as a guest' : ''}, until ${reply.expires}. On the other machine:`,
    '  MCP_SWARM_TOKEN=… mcp-swarm start     (or --token-file FILE)',
    !guest && rights,
  ])
}
