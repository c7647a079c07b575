import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from './api.ts'
import { Action, Badge, Copy, elapsed, number, Problem, Time, useApi } from './parts.tsx'
import { route } from './route.ts'
import type { NodeView, Status } from './types.ts'

interface Nodes {
  readonly view: { readonly name: string }
  readonly nodes: readonly NodeView[]
  readonly unreached: readonly {
    readonly id: string
    readonly name: string
    readonly addresses: readonly string[]
    readonly last_error: string | null
  }[]
}

export function Nodes(): JSX.Element {
  const { data, error, reload } = useApi<Nodes>('/v1/nodes', 2_000)
  const { data: status } = useApi<Status>('/v1/status', 2_000)
  const [chosen] = route.value.rest
  if (!data || !status) return <Problem error={error} />
  const { coordination } = status
  const node = data.nodes.find(({ id }) => id === chosen)
  const seatOf = (id: string): string => (coordination.voters.some((voter) => voter.id === id) ? 'voter' : '–')
  return (
    <>
      <Problem error={error} />
      <p>
        {coordination.leader
          ? `★ ${coordination.leader.name} leads, term ${coordination.term}`
          : `No leader${coordination.reason ? `: ${coordination.reason}` : ''}`}{' '}
        · members: {coordination.members}, voters: {coordination.voters.length} · as {data.view.name} sees it
      </p>
      <table>
        <thead>
          <tr>
            <th>Name</th>
            <th>Health</th>
            <th>Stage</th>
            <th>Role</th>
            <th>Election</th>
            <th class="figure">Round trip</th>
            <th class="figure">Items</th>
            <th class="figure">Behind</th>
            <th>Uptime</th>
            <th>Version</th>
          </tr>
        </thead>
        <tbody>
          {data.nodes.map((one) => (
            <tr key={one.id} aria-current={one.id === chosen ? 'true' : undefined}>
              <td>
                {one.id === coordination.leader?.id && '★ '}
                <a href={`#/nodes/${one.id}`}>{one.name}</a> {one.self && <small>this node</small>}
                {one.standing === 'guest' && <Badge kind="warn">guest</Badge>}
              </td>
              <td>
                <Badge kind={one.health}>{one.health}</Badge>
              </td>
              <td>{one.health === 'healthy' ? (one.stage ?? '–') : '–'}</td>
              <td>{one.role}</td>
              <td>{seatOf(one.id)}</td>
              <td class="figure">{one.rtt_ms === null || one.self ? '–' : `${Math.round(one.rtt_ms)} ms`}</td>
              <td class="figure">{number(one.items)}</td>
              <td class="figure">{one.behind ?? '–'}</td>
              <td>{one.health === 'healthy' ? elapsed(one.since) : '–'}</td>
              <td>{one.version}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {node && (
        <NodeDetail key={node.id} node={node} isLeader={node.id === coordination.leader?.id} onDone={reload} />
      )}
      {data.unreached.length > 0 && (
        <>
          <h2>Not reached</h2>
          <ul class="plain">
            {data.unreached.map(({ addresses, id, last_error, name }) => (
              <li key={id}>
                {name !== id && name} <code>{id.slice(-8)}</code> at {addresses[0] ?? 'no address'}{' '}
                <small>{last_error}</small>
              </li>
            ))}
          </ul>
        </>
      )}
      <Invite />
    </>
  )
}

function NodeDetail({
  isLeader,
  node,
  onDone,
}: {
  readonly node: NodeView
  readonly isLeader: boolean
  readonly onDone: () => void
}): JSX.Element {
  const change = (method: string, path: string, body?: object) => () => api(method, path, { body }).then(onDone)
  const { data: leader } = useApi<{ readonly draining: readonly { readonly id: string }[] }>('/v1/leader', 3_000)
  const isDraining = leader?.draining.some(({ id }) => id === node.id) ?? false
  return (
    <section class="card" aria-label={node.name}>
      <h2>{node.name}</h2>
      <dl class="pairs">
        <dt>Id</dt>
        <dd>
          <code>{node.id}</code>
        </dd>
        <dt>{node.health}</dt>
        <dd>
          since <Time at={node.health_since} />
        </dd>
        <dt>Addresses</dt>
        <dd>{[...new Set(node.addresses.map((one) => one.replace(/\/p2p\/.*$/, '')))].join(', ') || '–'}</dd>
        <dt>Clock</dt>
        <dd>{node.clock_offset_ms === null ? 'unknown' : `${Math.round(node.clock_offset_ms)} ms off`}</dd>
      </dl>
      <p class="row">
        {isLeader && <Action run={change('POST', '/v1/leader/step-down', {})}>Step down</Action>}
        <Action run={change('PUT', `/v1/nodes/${node.id}/drain`, { on: !isDraining })}>
          {isDraining ? 'End draining' : 'Drain'}
        </Action>
        {!node.self && (
          <>
            <Action run={change('PUT', `/v1/nodes/${node.id}/guest`, { on: node.standing === 'member' })}>
              {node.standing === 'member' ? 'Make it a guest' : 'Trust it as a member'}
            </Action>
            {node.health !== 'healthy' && (
              <Action
                run={change('DELETE', `/v1/nodes/${node.id}`)}
                confirm={`Remove ${node.name} from the members? It can join again.`}
              >
                Remove
              </Action>
            )}
            <Action
              kind="danger"
              run={change('POST', `/v1/nodes/${node.id}/revoke`, {})}
              confirm={`Revoke ${node.name}? Its certificate becomes invalid, and it cannot join again.`}
            >
              Revoke
            </Action>
          </>
        )}
      </p>
    </section>
  )
}

/** Form that makes a join token. */
function Invite(): JSX.Element {
  const [made, setMade] = useState<{ readonly token: string; readonly expires: string }>()
  const [role, setRole] = useState('auto')
  const make = (): Promise<void> =>
    api<{ readonly token: string; readonly expires: string }>('POST', '/v1/tokens', { body: { role } }).then(setMade)
  return (
    <section aria-labelledby="invite">
      <h2 id="invite">Add a machine</h2>
      <p>
        On this network: <code>mcp-swarm start</code> there, then approve it on <a href="#/">Home</a>. Elsewhere, or
        unattended, with a token:
      </p>
      <p class="row">
        <label>
          Role{' '}
          <select value={role} onChange={({ currentTarget }) => setRole(currentTarget.value)}>
            <option value="auto">auto: full member</option>
            <option value="worker">worker: asks and shares, cannot change the swarm</option>
            <option value="gateway">gateway: passes questions to other nodes</option>
          </select>
        </label>
        <Action kind="primary" run={make}>
          Create a token
        </Action>
      </p>
      {made && (
        <div class="notice info">
          <p>
            Valid for one machine until {new Date(made.expires).toLocaleString()}. It is not shown again. Put it into
            a file there, and start with it:
          </p>
          <pre>{made.token}</pre>
          <Copy text={made.token} /> <code>mcp-swarm start --token-file FILE</code>
        </div>
      )}
    </section>
  )
}
