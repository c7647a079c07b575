import { setTimeout as sleep } from 'node:timers/promises'
import { naturalOrder, shortId, SwarmError } from '../../common/index.ts'
import { call, type Common, findRunningNode, flagsFor, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { counted, details, joinLines, paint, plain, type PrintedDetail, show } from '../print.ts'

type Leader = Reply<'GET /v1/status'>['coordination']
type LeaderNode = NonNullable<Leader['leader']>

export const called = ({ id, name }: LeaderNode): string => plain(name ?? shortId(id))

export const leader = async (flags: Common): Promise<number> =>
  show(flags, await call(flags, 'GET /v1/leader'), leaderText)

/** Time to wait for a leadership transfer, which normally takes tens of milliseconds. Milliseconds. */
const HAND_OVER_MS_MAX = 3_000
const POLL_MS = 50

export async function stepDown(flags: Flags<'leader step-down'>): Promise<number> {
  const node = await findRunningNode(flags)
  const before = await call(node, 'GET /v1/leader')
  let reply = await call(node, 'POST /v1/leader/step-down', { body: { to: flags.to } })
  const until = performance.now() + HAND_OVER_MS_MAX
  while ((!reply.leader || reply.leader.id === before.leader?.id) && performance.now() < until) {
    await sleep(POLL_MS)
    reply = await call(node, 'GET /v1/leader')
  }
  return show(flags, reply, ({ leader: next, term }) =>
    next && next.id !== before.leader?.id
      ? `${paint('green', '●')} ${called(next)} leads, term ${term}`
      : `${paint('yellow', '!')} the leader has not changed yet: see \`mcp-swarm leader\``,
  )
}

/** Returns the advice for when a majority of the voters is gone. */
export const recoverText = (node: LeaderNode): string =>
  `start the missing voters; if they are lost for good, on ${called(node)}: mcp-swarm recover`

/** Returns a text such as `voter, follower, last heard from the leader 130 ms ago`. */
export function groupText({ last_heartbeat_ms: ms, seat, state }: Leader): string {
  if (seat === 'none') return 'no vote'
  const heard = ms === null || state === 'leader' ? '' : `, last heard from the leader ${ms} ms ago`
  return `${seat}${state === 'none' ? '' : `, ${state}`}${heard}`
}
/** Summarises the elections since this process started. */
export const electionsText = ({ elections: { seen, started, won } }: Leader): string =>
  `${started} started, ${won} won, ${counted(seen, 'leader')} followed`

function leaderText(reply: Leader): string {
  const head = reply.leader ? `${called(reply.leader)} leads` : 'no leader'
  const group = (members: Leader['voters']): string =>
    members
      .toSorted((a, b) => naturalOrder(called(a), called(b)))
      .map((member) => (member.connected ? called(member) : paint('red', `${called(member)} (away)`)))
      .join(', ') || 'none'
  const away = reply.draining.length > 0 ? `, draining: ${reply.draining.map(called).join(', ')}` : ''
  const rows: readonly PrintedDetail[] = [
    ['this node', groupText(reply)],
    ['term', `${reply.term}${reply.voted_for ? `, this node voted for ${called(reply.voted_for)}` : ''}`],
    ['voters', group(reply.voters)],
    ['standbys', group(reply.standbys)],
    ['members', `${reply.members}${away}`],
    [
      'log',
      `entry ${reply.commit} committed, ${reply.applied} applied, generation ${reply.generation}${reply.frozen ? ', frozen' : ''}`,
    ],
    ['elections', electionsText(reply)],
    ...Object.entries(reply.topics).map(([topic, nodes]): PrintedDetail => [
      plain(topic),
      nodes.map(called).join(', '),
    ]),
    ['job horizon', reply.jobs['horizon'] && called(reply.jobs['horizon'])],
    ...reply.conflicts.map(({ key, kept, lost }): PrintedDetail => [
      plain(key),
      `set differently by two parts of the swarm: kept ${plain(kept ?? 'nothing')}, not ${plain(lost ?? 'nothing')}`,
    ]),
  ]
  return joinLines(
    `${paint(reply.leader ? 'green' : 'yellow', '●')} ${paint('bold', head)}${reply.reason ? `: ${plain(reply.reason)}` : ''}`,
    reply.recover_on && `  → ${recoverText(reply.recover_on)}`,
    details(rows),
  )
}

/** Continues without the lost voters. Without --yes it only shows what may be lost. */
export async function recover(flags: Flags<'recover'>): Promise<number> {
  const node = await findRunningNode(flags)
  const now = await call(node, 'GET /v1/leader')
  if (now.leader)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `${called(now.leader)} leads, so there is nothing to recover`,
      'See `mcp-swarm leader`.',
    )
  if (flags.yes) {
    const reply = await call(node, 'POST /v1/recover')
    const without = reply.gone.map(plain).join(', ') || 'the missing voters'
    return show(
      flags,
      { ...reply, done: true },
      ({ applied, settings }) =>
        `${paint('green', '●')} continues from entry ${applied} with ${counted(settings, 'setting')}, without ${without}; see \`mcp-swarm leader\``,
    )
  }
  // This request fails if recovery is impossible, before the user is asked to confirm.
  const { applied, gone, settings } = await call(node, 'GET /v1/recover')
  const away = now.voters.filter(({ connected }) => !connected).map(called)
  show(flags, { schema: 1, done: false, applied, gone, settings }, () =>
    [
      `${paint('yellow', '!')} ${plain(now.reason ?? 'no leader')}`,
      `  This would continue from entry ${applied} of the log, with ${counted(settings, 'setting')} and ${counted(now.members, 'member')}, without ${away.join(', ') || 'the missing voters'}.`,
      '  May be lost: settings of the swarm and admissions that only the missing voters have on disk.',
      '  Not affected: knowledge, keys, and all running nodes. If the missing voters return together, both',
      '  histories are merged; the later value of each setting wins, and `mcp-swarm leader` shows the other.',
      `  If they will not return soon, confirm with: mcp-swarm recover --yes${flagsFor(node)}`,
    ].join('\n'),
  )
  return 1
}
