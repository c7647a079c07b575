import type { JSX } from 'preact'
import { counted } from '../../src/common/text.ts'
import { waitingText } from '../home/health.ts'
import { hostsOf, type Machine, machinesOf } from './machines.ts'
import { NodePage } from './node.tsx'
import { Invite, JoinRequests } from './node-joining.tsx'
import { Badge, day, Heading, number, Problem, Table, Time, useApi } from '../shared/parts.tsx'
import { route } from '../shared/route.ts'
import type { Reply, Status } from '../shared/types.ts'

export function Nodes(): JSX.Element {
  const view = useApi<Reply<'GET /v1/nodes'>>('/v1/nodes', 2_000)
  const { data: status, error, reload } = useApi<Status>('/v1/status', 2_000)
  const isOld = (view.error ?? error) !== undefined
  const problem = (
    <>
      <Problem error={view.error ?? error} />
      {isOld && view.data && status && (
        <p class="notice warn">The figures below are old: they are the last that {status.node.name} reported.</p>
      )}
    </>
  )
  if (!view.data || !status) return problem
  const machines = machinesOf(view.data, status, isOld)
  const [chosen] = route.value.rest
  if (chosen !== undefined)
    return (
      <>
        {problem}
        <NodePage
          key={chosen}
          machine={machines.find(({ id }) => id === chosen)}
          status={status}
          onChange={() => (view.reload(), reload())}
        />
      </>
    )
  const { excluded } = status.swarm
  const members = machines.filter(({ state }) => state !== 'removed')
  const removed = machines.filter(({ state }) => state === 'removed')
  const online = members.filter(({ met }) => met?.health === 'healthy').length
  return (
    <>
      <Heading title="Nodes" about={`The machines of this swarm, as ${status.node.name} sees them.`} />
      {problem}
      <Trouble status={status} />
      <JoinRequests />
      <h2>Members {!excluded && <small>{`${online} of ${members.length} ${isOld ? 'were ' : ''}online`}</small>}</h2>
      <Machines label="Members" machines={members} status={status} />
      <p class="about">Items are those that you can find, so the private ones of other machines do not count.</p>
      {removed.length > 0 && (
        <details>
          <summary>{counted(removed.length, 'removed machine')}</summary>
          <p class="about">A removed machine joins again when it starts, unless you revoke it.</p>
          <Machines label="Removed" machines={removed} status={status} />
        </details>
      )}
      {view.data.revoked.length > 0 && (
        <details>
          <summary>{counted(view.data.revoked.length, 'revoked machine')}</summary>
          <Table label="Revoked" columns={['Machine', 'Revoked']}>
            {view.data.revoked.map(({ at, id, name }) => (
              <tr key={id}>
                <td>{name}</td>
                <td>{day(at)}</td>
              </tr>
            ))}
          </Table>
        </details>
      )}
      {status.swarm.certificate.may_admit && !excluded && <Invite />}
    </>
  )
}

function Trouble({ status: { coordination, swarm } }: { readonly status: Status }): JSX.Element {
  const { leader, recover_on: recoverer, voters } = coordination
  const missing = voters.flatMap(({ connected, id, name }) => (connected ? [] : (name ?? id.slice(-6))))
  return (
    <>
      {swarm.waiting && (
        <p class={`notice ${swarm.excluded ? 'bad' : ''}`}>
          {waitingText(swarm.waiting)
            .split(/(mcp-swarm [^,]+?)(?=,|\.$)/)
            .map((part, at) => (at % 2 === 1 ? <code>{part}</code> : part))}
        </p>
      )}
      {!leader && !swarm.excluded && (
        <p class="notice warn">
          The machines have no leader. Questions and sharing work; settings of the swarm cannot be changed.{' '}
          {missing.length > 0 && `Start ${missing.join(', ')}. `}
          {recoverer && (
            <>
              If that is impossible, run <code>mcp-swarm recover</code> on {recoverer.name ?? recoverer.id.slice(-6)}.
            </>
          )}
        </p>
      )}
    </>
  )
}

const Machines = ({
  label,
  machines,
  status: { coordination, swarm },
}: {
  readonly label: string
  readonly machines: readonly Machine[]
  readonly status: Status
}): JSX.Element => (
  <Table label={label} kind="machines" columns={['Machine', 'State', 'Address', 'Version', { figure: 'Items' }]}>
    {machines.map((machine) => {
      const { id, met, name, standing, state, tone } = machine
      return (
        <tr key={id}>
          <td>
            <a href={`#/nodes/${id}`}>{name}</a> {met?.self && <small>this node</small>}{' '}
            {id === coordination.leader?.id && !swarm.excluded && <Badge kind="">leader</Badge>}{' '}
            {met && met.role !== 'auto' && met.role !== 'leader' && <Badge kind="">{met.role}</Badge>}{' '}
            {standing === 'guest' && <Badge kind="warn">guest</Badge>}{' '}
            {coordination.draining.some((one) => one.id === id) && <Badge kind="warn">drained</Badge>}
          </td>
          <td>
            <span class={`state ${tone}`}>{state}</span>{' '}
            <small>
              {met?.health !== 'healthy' && met?.heard ? (
                <>
                  seen <Time at={met.heard} />
                </>
              ) : met?.ahead ? (
                `lacks ${counted(met.ahead, 'change')}`
              ) : null}
            </small>
          </td>
          <td>{hostsOf(machine)[0] ?? '–'}</td>
          <td>{met?.version ?? '–'}</td>
          <td class="figure">{met ? number(met.items) : '–'}</td>
        </tr>
      )
    })}
  </Table>
)
