import { CLOCK_SKEW_MS_MAX, LOST_KEY, membershipWarning } from '../../../common/index.ts'
import type { Reply } from '../../client.ts'
import { ago, counted, plain } from '../../print.ts'
import { called, recoverText } from '../leader.ts'
import { clockRemedy, clockText, itemsText, type Status, vectorsText } from '../status.ts'
import { type Check, ok, problem, warning } from './check.ts'

type Members = Reply<'GET /v1/nodes'>['nodes']

const SEE_MEMBERSHIP = 'see the line "membership"'

/** Counts the peers that answer. Members that are away cause no warning, because laptops often are. */
export function peersCheck({ discovery, swarm }: Pick<Status, 'discovery' | 'swarm'>, nodes: Members): Check {
  const others = nodes.filter(({ self }) => !self)
  const away = others.filter(({ health }) => health !== 'healthy').length
  if (others.length > away)
    return ok('peers', `${others.length - away} connected${away > 0 ? `, ${away} away: mcp-swarm nodes` : ''}`)
  const sources = discovery.flatMap(({ source, tried = [] }) => (tried.length > 0 ? source : []))
  const where = sources.includes('join') ? 'a node runs at an address in the line "join"' : 'another node runs'
  const first =
    sources.length + away > 0
      ? `check that ${where}, and that this machine can reach it; for a new address`
      : 'start another node; across networks'
  const isOutside = swarm.excluded ?? swarm.waiting?.words
  return warning('peers', 'none found', isOutside ? SEE_MEMBERSHIP : `${first}: mcp-swarm restart --join HOST:PORT`)
}

export function describe(status: Status, nodes: Members): readonly Check[] {
  const { discovery, knowledge, listening, node, reason, stage, swarm, vectors } = status
  const items = `${itemsText(knowledge)}, ${knowledge.missing} still to be fetched`
  const aboutVectors =
    vectorsText(vectors) ?? `${counted(vectors.items, 'item')} in ${vectors.space}, without a model`
  const peers = peersCheck(status, nodes)
  const knowsPeers = nodes.length > 1 || discovery.some(({ tried = [] }) => tried.length > 0)
  const readmit = swarm.excluded && SEE_MEMBERSHIP
  return [
    (stage === 'degraded' ? problem : ok)(
      'node',
      `${node.name} is ${stage}${reason ? `: ${reason}` : ''}`,
      readmit ?? (reason && 'see mcp-swarm logs'),
    ),
    listening.length > 0 ? ok('listening', listening.join(', ')) : problem('listening', 'on no address'),
    peers,
    ...discovery.map(({ detail, ok: isFine, source }) => ({
      ...(isFine ? ok : warning)(source, detail.replace(`${source}: `, '')),
      ...(source === 'peers' && { label: 'peer exchange' }),
    })),
    ...clocks(status, nodes),
    ...connections(status),
    membership(status),
    ...swarmKey(status),
    leader(status, peers.result !== 'ok' && knowsPeers),
    (knowledge.missing === 0 ? ok : warning)('knowledge', items),
    ...(knowledge.purged ? [warning('purged', plain(knowledge.purged))] : []),
    (vectors.trouble === null ? ok : warning)('vectors', aboutVectors),
  ]
}

/** Reports wrong clocks, and versions that are deferred because of one. */
function clocks({ clock_offset_ms: offset, knowledge: { parked } }: Status, members: Members): readonly Check[] {
  if (offset === null) return [ok('clock', 'no peer to compare with')]
  const setTime = (where: string): string => `set the time on ${where} (${clockRemedy()})`
  const peers = members.filter(({ health, self }) => !self && health === 'healthy')
  const others = peers.flatMap(({ clock_offset_ms: its, name }) => {
    const byMs = (its ?? offset) - offset
    if (Math.abs(byMs) <= CLOCK_SKEW_MS_MAX) return []
    const how = `${ago(Math.abs(byMs))} ${byMs > 0 ? 'ahead' : 'behind'}`
    return [problem('clock', `the clock of ${name} is ${how}`, setTime(name))]
  })
  const agreeing = peers.filter(
    ({ clock_offset_ms: its }) => Math.abs((its ?? Infinity) - offset) <= CLOCK_SKEW_MS_MAX,
  )
  const undated = `${parked.count} versions have an impossible date and do not count`
  return [
    Math.abs(offset) > CLOCK_SKEW_MS_MAX
      ? problem('clock', clockText(offset), setTime(agreeing.length > 1 ? 'this machine' : 'both machines'))
      : ok('clock', `within ${Math.abs(offset)} ms of the peers`),
    ...others,
    ...parked.next
      .slice(0, 1)
      .map(({ by }) =>
        warning('parked', `${undated}, the first by ${by}`, `set the time on ${by}, and share them again there`),
      ),
  ]
}

const READMIT =
  'on a member: mcp-swarm nodes pending. If it is not listed, here: mcp-swarm restart --join HOST:PORT. If all have expired, start the machine that has swarm.key. If that is lost, found a new swarm; on each machine: mcp-swarm stop, rename swarm.json to swarm.json.old, mcp-swarm start (with a token of the first)'

function membership({ node, swarm: { certificate, waiting } }: Status): Check {
  const name = 'membership'
  const left = Date.parse(certificate.expires) - Date.now()
  const until = certificate.expires.slice(0, 10)
  if (left <= 0) {
    const why = `the certificate expired on ${until}${waiting ? `; ${waiting.waits}` : ''}`
    return problem(name, why, READMIT)
  }
  if (waiting) {
    const approve = `there: mcp-swarm nodes approve ${node.name}, after comparing the words "${waiting.words}"`
    const answer = waiting.answer ? `; answer: ${waiting.answer}` : ''
    return warning(name, `${waiting.waits}${answer}`, waiting.words && approve)
  }
  const expiry = membershipWarning(certificate, Date.now())
  if (expiry) return warning(expiry.name, expiry.why, expiry.next)
  return ok(name, `valid until ${until}, as ${certificate.roles.join(', ')}`)
}

/** Warns if only guests are connected, or would be left of an open swarm. They cannot admit or renew certificates. */
export function fullMembers(
  nodes: readonly Pick<Members[number], 'health' | 'self' | 'standing'>[],
  needsSecond: boolean,
): readonly Check[] {
  const full = nodes.filter(({ standing }) => standing !== 'guest')
  if (full.every(({ health }) => health === 'dead' || health === 'left'))
    return [
      warning(
        'guests',
        'no full member is connected, and guests can neither admit machines nor renew their certificates',
        'start a full member; if all are lost, move to a new swarm: see "Move to another swarm" in docs/machines.md',
      ),
    ]
  if (!needsSecond || nodes.length === 1 || full.some(({ self }) => !self)) return []
  return [
    warning(
      'guests',
      'all other nodes are guests, which can neither lead nor admit machines if this one is lost',
      'for two machines that you trust: mcp-swarm nodes trust NAME',
    ),
  ]
}

/** Warns if the swarm key is lost. */
function swarmKey({ swarm: { key } }: Status): readonly Check[] {
  return key.lost ? [warning(LOST_KEY.name, LOST_KEY.why, LOST_KEY.next)] : []
}

/** A missing leader is only a warning, because only coordination needs one. */
function leader({ coordination, copies = [], node, refusals = [], swarm }: Status, isCutOff: boolean): Check {
  const { leader: named, reason, recover_on: last, seat } = coordination
  if (named) return ok('leader', `${named.id === node.id ? 'this node' : called(named)} leads; this node is: ${seat}`)
  const first = isCutOff ? 'check the connection first (see "peers"); then ' : ''
  // Voters that refuse this node are not lost.
  const next =
    last && !swarm.waiting && copies.length + refusals.length === 0 ? first + recoverText(last) : 'mcp-swarm leader'
  return warning('leader', `no leader: ${reason ?? 'an election is running'}`, next)
}

const newIdentity = (name: string): string =>
  `on one of the two: mcp-swarm stop --name ${plain(name)}, then mcp-swarm nodes new-identity --name ${plain(name)}; this line goes a minute later`

const COMPARE_CLOCKS = `compare the clocks of both machines (date), and set the wrong one (${clockRemedy()}); if both are right: mcp-swarm nodes pending`

const APPROVE_AGAIN =
  'the refused node missed a change of the key; on a member: mcp-swarm nodes pending, then mcp-swarm nodes approve NAME'

/** Reports nodes that run twice with one key, and nodes that refuse each other. */
export function connections({
  copies = [],
  node,
  refusals = [],
}: Pick<Status, 'copies' | 'refusals'> & { readonly node: Pick<Status['node'], 'id' | 'name'> }): readonly Check[] {
  const isCopied = copies.some(({ id }) => id === node.id)
  return [
    ...copies.map(({ hosts, id, name }) => {
      const where = hosts.join(' and ')
      const what =
        id === node.id
          ? `the machine at ${where} uses the key of this node`
          : `${plain(name)} runs twice, also at ${where}`
      return problem('identity', `${what}: a copied state directory`, newIdentity(name))
    }),
    // A copied node is refused for that reason.
    ...(isCopied ? [] : refusals).map(({ code, name, why }) => {
      const detail = `${plain(name)} is not connected: ${plain(why)}`
      if (code === 'date') return problem('connections', detail, COMPARE_CLOCKS)
      if (code === 'unknown-key') return warning('connections', detail, APPROVE_AGAIN)
      // The line "membership" of the refused node has the next step for these.
      const look =
        !['revoked', 'issuer-revoked', 'other-node'].includes(code ?? '') &&
        'check mcp-swarm logs on both, and update the older node'
      return warning('connections', detail, code === 'same-key' ? newIdentity(node.name) : look)
    }),
  ]
}
