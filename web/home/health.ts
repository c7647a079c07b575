import { apiCertificateWarning, membershipWarning } from '../../src/common/expiry.ts'
import { ago, CLOCK_SKEW_MS_MAX } from '../../src/common/moment.ts'
import type { NodeView, Reply, Status } from '../shared/types.ts'

/* The problems of the swarm, as the home page names them. */

export interface Notice {
  readonly kind: 'bad' | 'warn' | 'info'
  readonly text: string
  readonly href?: string
  readonly link?: string
}

/** Returns the problems that must be solved in a terminal. */
function forDoctor({
  api: { lan },
  clock_offset_ms: offset,
  copies = [],
  refusals = [],
  swarm,
}: Status): readonly string[] {
  const now = Date.now()
  const isExpired = Date.parse(swarm.certificate.expires) <= now
  const problems = [
    isExpired ? 'the certificate of this node has expired' : membershipWarning(swarm.certificate, now)?.why,
    apiCertificateWarning(lan, now)?.why,
    offset !== null &&
      Math.abs(offset) > CLOCK_SKEW_MS_MAX &&
      `the clock differs from other nodes by ${ago(Math.abs(offset))}`,
    ...copies.map(({ name }) => `${name} runs twice, from a copied state directory`),
    ...refusals.map(({ name, why }) => `${name} is not connected: ${why}`),
  ]
  return problems.filter((one) => typeof one === 'string')
}

/** Returns the names of the nodes that were not reached since the start. One that was set up again has an old id too. */
export function unreachedIn(view: Reply<'GET /v1/nodes'> | undefined, all: readonly NodeView[]): readonly string[] {
  const named = view?.unreached.filter(({ id, name }) => name !== id && !all.some((one) => one.name === name))
  return [...new Set(named?.map(({ name }) => name))]
}

/** Says what this node waits for before it is a member. */
export const waitingText = ({ waits, words }: NonNullable<Status['swarm']['waiting']>): string =>
  `This node ${waits.replace(/^this node /, '')}.${words ? ` Approve it on a member that shows these words: ${words}` : ''}`

/** Returns the current problems, worst first, each with one action. */
export function noticesOf(
  status: Status,
  all: readonly NodeView[],
  view: Reply<'GET /v1/nodes'> | undefined,
): readonly Notice[] {
  const { coordination, degraded, swarm } = status
  const own = degraded
    .filter((text) => text !== swarm.excluded)
    .map((text): Notice => ({ kind: 'bad', text, href: '#/activity?tab=logs', link: 'See the log' }))
  if (swarm.waiting)
    own.unshift({
      kind: swarm.excluded ? 'bad' : 'info',
      text: waitingText(swarm.waiting),
    })
  // The missing leader and the silent peers of an excluded node are only consequences.
  if (swarm.excluded) return own
  const silent = all.filter(({ health }) => health === 'suspect' || health === 'dead').map(({ name }) => name)
  const away = [...silent, ...unreachedIn(view, all)]
  const reachable = coordination.voters.filter(({ connected, id }) => connected || id === status.node.id).length
  const tolerated = reachable - Math.floor(coordination.voters.length / 2) - 1
  const notices: readonly (Notice | false)[] = [
    !coordination.leader && {
      kind: 'bad',
      text: 'The machines have no leader. Questions and sharing work; settings of the swarm cannot be changed.',
      href: '#/nodes',
      link: 'See the nodes',
    },
    ...own,
    ...forDoctor(status).map((text): Notice => ({
      kind: 'warn',
      text: `Run "mcp-swarm doctor" on ${status.node.name}: ${text}.`,
    })),
    ...(view?.nodes ?? [])
      .filter(({ self, stage }) => !self && stage === 'degraded')
      .map(({ name }): Notice => ({
        kind: 'warn',
        text: `${name} is degraded. Run "mcp-swarm doctor" on ${name} to see why.`,
      })),
    away.length > 0 && {
      kind: 'warn',
      text: `${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not answer.`,
      href: '#/nodes',
      link: 'See the nodes',
    },
    coordination.leader !== null &&
      coordination.voters.length > 2 &&
      tolerated < 1 && {
        kind: 'warn',
        text: 'If one more machine fails, settings of the swarm cannot be changed.',
        href: '#/nodes',
        link: 'See the nodes',
      },
    status.backups.trouble !== null && {
      kind: 'warn',
      text: `Backups: ${status.backups.trouble}`,
      href: '#/activity?tab=logs',
      link: 'See the log',
    },
    swarm.open && {
      kind: 'warn',
      text: 'This swarm is open: any machine on this network can join and read.',
      href: '#/settings?tab=node&filter=admission',
      link: 'See the setting',
    },
  ]
  return notices.filter((one) => one !== false)
}
