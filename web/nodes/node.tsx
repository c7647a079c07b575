import { ArrowLeft } from 'lucide-preact'
import type { ComponentChildren, JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import { lagText } from '../../src/answer/render/words.ts'
import { hostsOf, type Machine } from './machines.ts'
import { NodeActions } from './node-actions.tsx'
import { day, elapsed, Empty, Heading, number } from '../shared/parts.tsx'
import type { Status } from '../shared/types.ts'

/** The page of one node. It stays open after a revocation, to show the effects. */
export function NodePage({
  machine,
  onChange,
  status,
}: {
  readonly machine: Machine | undefined
  readonly status: Status
  readonly onChange: () => void
}): JSX.Element {
  const [effects, setEffects] = useState<{ readonly name: string; readonly shown: JSX.Element | undefined }>()
  return (
    <>
      <p>
        <a class="button small quiet back" href="#/nodes">
          <ArrowLeft /> All nodes
        </a>
      </p>
      <Heading
        title={machine?.name ?? effects?.name ?? 'Unknown node'}
        about={machine && <span class={`state ${machine.tone}`}>{machine.state}</span>}
      />
      <div aria-live="polite">{effects?.shown}</div>
      {!machine && !effects && <Empty>The node of this link is not a member of the swarm.</Empty>}
      {machine && (
        <div class="columns node-facts">
          <Facts title="Machine" facts={machineFacts(machine, status.node.name)} />
          <Facts title="Coordination" facts={coordinationFacts(machine, status)} />
        </div>
      )}
      {machine && !status.swarm.excluded && (
        <NodeActions
          machine={machine}
          status={status}
          onDone={(shown) => (setEffects({ name: machine.name, shown }), onChange(), shown && scrollTo(0, 0))}
        />
      )}
    </>
  )
}

/** Values by their labels; empty ones are not shown. */
type Labelled = Readonly<Record<string, ComponentChildren>>

function Facts({ facts, title }: { readonly title: string; readonly facts: Labelled }): JSX.Element {
  const id = useId()
  return (
    <section class="card" aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      <dl class="pairs">
        {Object.entries(facts).flatMap(([label, value]) => (value ? [<dt>{label}</dt>, <dd>{value}</dd>] : []))}
      </dl>
    </section>
  )
}

const millis = (value: number | null | undefined): string | false => value != null && `${Math.round(value)} ms`

function machineFacts(machine: Machine, viewer: string): Labelled {
  const { certificate, error, id, met, standing } = machine
  const isUp = met?.health === 'healthy'
  return {
    Standing: standing,
    Role: met?.role,
    Addresses: hostsOf(machine).join(', '),
    'Relayed by': met?.through,
    Version: met?.version,
    Items: met && number(met.items),
    'Running for': isUp && machine.tone !== '' && elapsed(met.since),
    'Last seen':
      !isUp && machine.state !== 'removed' && (met?.heard ? `${elapsed(met.heard)} ago` : `before ${viewer} started`),
    'Last error': error,
    Admitted: day(certificate?.admitted),
    'Certificate until': day(certificate?.expires),
    Id: <code>{id}</code>,
  }
}

function coordinationFacts({ id, met }: Machine, { coordination }: Status): Labelled {
  const { leader, reason, standbys, term, voters } = coordination
  const isIn = (list: typeof voters): boolean => list.some((one) => one.id === id)
  const peer = met?.health === 'healthy' && !met.self ? met : undefined
  return {
    Seat: isIn(voters) ? 'voter' : isIn(standbys) ? 'standby' : 'no vote',
    Leader: leader ? (leader.name ?? leader.id.slice(-6)) : 'none',
    Reason: reason,
    Term: String(term),
    Voters: voters.map((one) => `${one.name ?? one.id.slice(-6)}${one.connected ? '' : ' (away)'}`).join(', '),
    Stage: met?.health === 'healthy' && met.stage,
    Lag: peer && lagText(peer),
    'Round trip': millis(peer?.rtt_ms),
    'Clock offset': millis(peer?.clock_offset_ms),
  }
}
