import type { JSX } from 'preact'
import { apiCertificateWarning, membershipWarning } from '../src/common/expiry.ts'
import { ago, CLOCK_SKEW_MS_MAX, DAY_MS } from '../src/common/moment.ts'
import { api } from './api.ts'
import { Marks } from './item-text.tsx'
import { events, nodes } from './live.ts'
import { sentence } from './events.ts'
import { Action, Badge, Empty, number, Problem, Time, useApi } from './parts.tsx'
import { SwarmMap } from './swarm-map.tsx'
import type { Item, NodeView, Page, Reply, Report, Status } from './types.ts'

type Review = Reply<'GET /v1/review'>
type Conflicts = Reply<'GET /v1/conflicts'>

interface Notice {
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
function unreachedIn(view: Reply<'GET /v1/nodes'> | undefined, all: readonly NodeView[]): readonly string[] {
  const named = view?.unreached.filter(({ id, name }) => name !== id && !all.some((one) => one.name === name))
  return [...new Set(named?.map(({ name }) => name))]
}

/** Returns the current problems, worst first, each with one action. */
function noticesOf(
  status: Status,
  all: readonly NodeView[],
  review: Review | undefined,
  conflicts: Conflicts | undefined,
  view: Reply<'GET /v1/nodes'> | undefined,
): readonly Notice[] {
  const toReview = review?.items.length ?? 0
  // The count in the status lacks the proposals of guests.
  const toChoose = conflicts?.conflicts.length ?? 0
  const { coordination, degraded, swarm } = status
  const own = degraded
    .filter((text) => text !== swarm.excluded)
    .map((text): Notice => ({ kind: 'bad', text, href: '#/activity?tab=logs', link: 'See the log' }))
  if (swarm.waiting)
    own.unshift({
      kind: swarm.excluded ? 'bad' : 'info',
      text: `This node ${swarm.waiting.waits.replace(/^this node /, '')}.${swarm.waiting.words ? ` Approve it on a member that shows these words: ${swarm.waiting.words}` : ''}`,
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
      text: `No leader${coordination.reason ? `: ${coordination.reason}` : ''}. Questions and sharing work; settings of the swarm cannot be changed.`,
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
        text: 'If one more voter fails, settings of the swarm cannot be changed.',
        href: '#/nodes',
        link: 'See the voters',
      },
    toChoose > 0 && {
      kind: 'info',
      text: `${conflicts?.next ? 'At least ' : ''}${number(toChoose)} ${toChoose === 1 ? 'item has' : 'items have'} versions to choose from.`,
      href: '#/knowledge/conflicts',
      link: 'Choose a version',
    },
    toReview > 0 && {
      kind: 'info',
      text: `${review?.more ? 'More than ' : ''}${number(toReview)} ${toReview === 1 ? 'item from a guest needs' : 'items from guests need'} a review.`,
      href: '#/knowledge/review',
      link: 'Review',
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
      href: '#/settings?tab=node',
      link: 'See the setting',
    },
  ]
  return notices.filter((one) => one !== false)
}

export function Home(): JSX.Element {
  const { data: status, error, reload } = useApi<Status>('/v1/status', 3_000)
  const { data: joining, reload: reloadJoining } = useApi<Reply<'GET /v1/newcomers'>>('/v1/newcomers', 3_000)
  const { data: review } = useApi<Review>('/v1/review', 30_000)
  const { data: conflicts } = useApi<Conflicts>('/v1/conflicts', 15_000)
  const { data: newest } = useApi<Page<Item>>('/v1/items?limit=6&kind=fix', 15_000)
  // The live table lacks the stages of other nodes, and the nodes that were not reached since the start.
  const { data: view } = useApi<Reply<'GET /v1/nodes'>>('/v1/nodes')
  const all = Object.values(nodes.value) as readonly NodeView[]
  if (!status) return <Problem error={error} />
  const notices = noticesOf(status, all, review, conflicts, view)
  const unreached = unreachedIn(view, all).length
  const pending = joining?.pending ?? []
  return (
    <>
      <Problem error={error} />
      {notices.map(({ href, kind, link, text }) => (
        <p key={text} class={`notice ${kind}`}>
          {text} {href && <a href={href}>{link}</a>}
        </p>
      ))}
      {pending.map(({ from, name, node, words }) => (
        <div key={node} class="notice info">
          <b>{name}</b> ({from.replace(/^\/ip[46]\/([^/]+).*/, '$1')}) asks to join. Approve it only if{' '}
          <code>mcp-swarm status</code> on that machine shows these words: <b>{words}</b>
          <p class="row">
            <Action
              kind="primary"
              run={() =>
                api('POST', `/v1/newcomers/${node}/approve`, { body: {} }).then(() => (reloadJoining(), reload()))
              }
            >
              Approve
            </Action>
            <Action run={() => api('POST', `/v1/newcomers/${node}/ignore`).then(reloadJoining)}>Ignore</Action>
          </p>
        </div>
      ))}
      {notices.length + pending.length === 0 && !error && <p class="notice good">No problems found.</p>}
      {status.helped && <Helped {...status.helped} />}
      <Tiles status={status} all={all} unreached={unreached} />
      <div class="columns">
        <div>
          <section class="card" aria-labelledby="map">
            <h2 id="map">Swarm</h2>
            <SwarmMap nodes={all} leader={status.coordination.leader?.id} self={status.node.id} />
            {all.length + unreached === 1 && (
              <Empty>
                This is the only node. Start another node on any machine on this network: <code>mcp-swarm start</code>
              </Empty>
            )}
          </section>
          <section class="card" aria-labelledby="events">
            <h2 id="events">Latest events</h2>
            <ul class="plain">
              {events.value
                .filter(({ data }) => data.type !== 'stage')
                .slice(-6)
                .toReversed()
                .map((event) => (
                  <li key={event.seq}>
                    {sentence(event.data)}
                    <small>
                      <Time at={event.at} />
                    </small>
                  </li>
                ))}
            </ul>
          </section>
        </div>
        <section class="card" aria-labelledby="newest">
          <h2 id="newest">Newest fixes</h2>
          {newest?.items.length === 0 && (
            <Empty>
              None yet. Save a fix with <code>mcp-swarm share</code>, or let your agents save them:{' '}
              <code>mcp-swarm connect --all</code>
            </Empty>
          )}
          <ul class="plain">
            {newest?.items.map((item) => (
              <li key={item.id}>
                <span>
                  <a href={`#/knowledge/${item.id}`}>{item.title}</a> <Marks item={item} />
                </span>
                <small>
                  {item.provenance.node}, <Time at={item.provenance.at} />
                </small>
              </li>
            ))}
          </ul>
        </section>
      </div>
    </>
  )
}

function Helped({ item, people }: { readonly item: string; readonly people: number }): JSX.Element {
  const { data } = useApi<Item>(`/v1/items/${item}`)
  return (
    <p class="notice good">
      Your fixes helped {people === 1 ? '1 person' : `${number(people)} people`} this week, most of all{' '}
      <a href={`#/knowledge/${item}`}>{data?.title ?? item}</a>.
    </p>
  )
}

function Tiles({
  all,
  status,
  unreached,
}: {
  readonly status: Status
  readonly all: readonly NodeView[]
  readonly unreached: number
}): JSX.Element {
  const { data } = useApi<Reply<'GET /v1/activity'>>('/v1/activity?nodes=all&minutes=1440', 30_000)
  const { data: report } = useApi<Report>('/v1/report', 60_000)
  const asked =
    data?.steps.flatMap(({ kinds }) => [kinds['resolve'], kinds['guide']].filter((one) => one !== undefined)) ?? []
  const count = asked.reduce((sum, one) => sum + one.asked, 0)
  const known = asked.reduce((sum, one) => sum + one.known, 0)
  const items = status.knowledge.items - (status.knowledge.hidden ?? 0)
  // The counts are in memory, so they begin at the node's start.
  const isNew = Date.now() - Date.parse(status.node.since) < DAY_MS
  const healthy = all.filter(({ health }) => health === 'healthy').length
  const present = all.filter(({ health }) => health !== 'left').length
  const { seat, voters } = status.coordination
  // A node that handed over its vote keeps the seat until a leader confirms the change.
  const isFormerVoter = seat === 'voter' && !voters.some(({ id }) => id === status.node.id)
  return (
    <div class="tiles">
      <a href="#/nodes">
        <b>{present === 0 ? '…' : `${healthy}/${present + unreached}`}</b>
        nodes healthy
      </a>
      <a href="#/knowledge">
        <b>{number(items)}</b>
        {items === 1 ? 'item' : 'items'} known
      </a>
      <a href="#/metrics">
        <b>{data ? number(count) : '…'}</b>
        {count === 1 ? 'question' : 'questions'} {isNew ? 'since the start' : 'in 24 hours'}
      </a>
      <a href="#/metrics">
        <b>{count === 0 ? '–' : `${Math.round((100 * known) / count)} %`}</b>
        of them had a known answer
      </a>
      <a href="#/activity?tab=errors">
        <b>{report?.saved_s == null ? '–' : ago(report.saved_s * 1_000)}</b>
        time saved by known fixes this week
      </a>
      <a href="#/nodes">
        <b>{status.stage === 'serving' ? 'serving' : <Badge kind="warn">{status.stage}</Badge>}</b>
        this node, {isFormerVoter ? 'former voter' : seat}
      </a>
    </div>
  )
}
