import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from '../shared/api.ts'
import type { Machine } from './machines.ts'
import { Action, Copy } from '../shared/parts.tsx'
import type { Reply, Status } from '../shared/types.ts'

type Revoked = Reply<'POST /v1/nodes/:node/revoke'>

/** The decisions about a node, each with its consequences. */
export function NodeActions({
  machine: { id, met, name, standing, state },
  onDone,
  status: { coordination, swarm },
}: {
  readonly machine: Machine
  readonly status: Status
  /** `effects`: what else the action has changed. */
  readonly onDone: (effects?: JSX.Element) => void
}): JSX.Element {
  const [keepsItems, setKeepsItems] = useState(false)
  const path = `/v1/nodes/${id}`
  const isDrained = coordination.draining.some((one) => one.id === id)
  const isGuest = standing === 'guest'
  const isMember = state !== 'removed'
  const change = (method: string, to: string, body?: object) => () => api(method, to, { body }).then(() => onDone())
  const toggleGuest = async (): Promise<void> => {
    const body = { on: !isGuest }
    const { applied } = await api<Reply<'PUT /v1/nodes/:node/guest'>>('PUT', `${path}/guest`, { body })
    onDone(
      applied?.length ? (
        <ChangedItems heading={`What ${name} had proposed is applied:`} items={applied} />
      ) : undefined,
    )
  }
  const revoke = async (): Promise<void> => {
    const revoked = await api<Revoked>('POST', `${path}/revoke`, { body: { keep_items: keepsItems } })
    onDone(<Revocation {...revoked} hasKey={swarm.has_key} />)
  }
  return (
    <section aria-labelledby="actions">
      <h2 id="actions">Actions</h2>
      <ul class="list with-actions">
        {id === coordination.leader?.id && (
          <Choice title="Hand over the leadership" about="Another voter becomes the leader. Nothing is interrupted.">
            <Action run={change('POST', '/v1/leader/step-down', {})}>Step down</Action>
          </Choice>
        )}
        {isMember && (
          <Choice
            title={isDrained ? 'Return it to service' : 'Take it out of service'}
            about="Other nodes take over the requests, the vote and the leadership of a drained node. It stays a member."
          >
            <Action run={change('PUT', `${path}/drain`, { on: !isDrained })}>
              {isDrained ? 'Stop draining' : 'Drain'}
            </Action>
          </Choice>
        )}
        {!met?.self && (
          <>
            <Choice
              title={isGuest ? 'Trust it more' : 'Trust it less'}
              about="A guest reads everything, but its items are marked as unconfirmed, and its edits are proposals. This also applies to its earlier work."
            >
              <Action run={toggleGuest}>{isGuest ? 'Trust it as a member' : 'Make it a guest'}</Action>
            </Choice>
            {isMember && (
              <Choice
                title="Remove it from the list"
                about="The swarm stops waiting for it. It keeps its access, and comes back by itself when it starts. To keep it out, revoke it."
              >
                {met?.health === 'healthy' ? (
                  <small>Stop it first</small>
                ) : (
                  <Action
                    run={change('DELETE', path)}
                    confirm={`Remove ${name}? It comes back by itself when it starts. To keep it out, cancel and revoke it.`}
                  >
                    Remove
                  </Action>
                )}
              </Choice>
            )}
            <Choice
              title="Shut it out for good"
              about={
                <>
                  For a machine that is lost or has left the team, also while it is offline. No node accepts it again.
                  The knowledge on its disk stays there.
                  <label>
                    <input
                      type="checkbox"
                      checked={keepsItems}
                      onChange={({ currentTarget }) => setKeepsItems(currentTarget.checked)}
                    />{' '}
                    Keep the items and edits that it has shared
                  </label>
                </>
              }
            >
              <Action
                kind="danger"
                run={revoke}
                confirm={`Revoke ${name}? This cannot be undone. ${keepsItems ? 'Its items and edits stay.' : 'All items that it has shared are hidden on every node, and its edits are undone.'}`}
              >
                Revoke
              </Action>
            </Choice>
          </>
        )}
      </ul>
    </section>
  )
}

const Choice = ({
  about,
  children,
  title,
}: {
  readonly title: string
  readonly about: ComponentChildren
  readonly children: ComponentChildren
}): JSX.Element => (
  <li>
    <div class="entry">
      <span class="title">{title}</span>
      <p class="about">{about}</p>
    </div>
    {children}
  </li>
)

/** Links the items that a decision about a node has changed. */
const ChangedItems = ({
  heading,
  items = [],
}: {
  readonly heading: string
  readonly items: Readonly<Revoked['undone']>
}): JSX.Element | null =>
  items.length === 0 ? null : (
    <div class="notice warn">
      {heading}
      <ul>
        {items.map(({ deleted, id }) => (
          <li key={id}>
            {deleted ? 'deletion' : 'change'} of <a href={`#/knowledge/${id}`}>{id}</a>
          </li>
        ))}
      </ul>
    </div>
  )

/** Says what is left to do after a revocation. `hasKey`: this machine has the key of the swarm. */
const Revocation = ({
  admitted,
  hasKey,
  name,
  siblings = [],
  undone,
}: Revoked & { readonly hasKey: boolean }): JSX.Element => (
  <>
    <p class="notice good">{name} is revoked.</p>
    {!hasKey && (
      <p class="notice warn">
        If its machine has the key of the swarm, as the founder does, it can return without approval. To prevent that,
        replace the key on a machine that has it.{' '}
        <Copy label="Copy the command" text="mcp-swarm nodes rekey --grace 1m" />
      </p>
    )}
    {admitted.length > 0 && (
      <p class="notice warn">It had admitted {admitted.join(', ')}; they stay members, unless you revoke them too.</p>
    )}
    {siblings.map((one) => (
      <p key={one.node} class="notice warn">
        <a href={`#/nodes/${one.node}`}>{one.name}</a> has the same owner, and is not revoked.
      </p>
    ))}
    <ChangedItems
      heading="Its work on the items of others is undone, so a wrong fix may be offered again:"
      items={undone}
    />
  </>
)
