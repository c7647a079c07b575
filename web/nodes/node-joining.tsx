import { EyeOff, Network, Ticket, UserPlus } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from '../shared/api.ts'
import { hostOf } from './machines.ts'
import { Action, Copy, Time, useApi } from '../shared/parts.tsx'
import type { Reply } from '../shared/types.ts'

/* The two ways into the swarm: an approval, or a token. */

/** Lists the machines that wait for approval, and those that were ignored. */
export function JoinRequests(): JSX.Element | null {
  const { data, reload } = useApi<Reply<'GET /v1/newcomers'>>('/v1/newcomers', 2_000)
  if (!data || data.pending.length + data.ignored.length === 0) return null
  const decide = (method: string, path: string) => () => api(method, `/v1/newcomers/${path}`).then(reload)
  return (
    <section aria-labelledby="waiting">
      <h2 id="waiting">Waiting for approval</h2>
      <ul class="list with-actions">
        {data.pending.map(({ from, name, node, since, words }) => (
          <li key={node} class="warn">
            <UserPlus />
            <div class="entry">
              <span class="title">{name}</span>{' '}
              <small>
                at {hostOf(from)}, first asked <Time at={since} />
              </small>
              <p>
                It will read all shared knowledge. Approve it only if <code>mcp-swarm status</code> on that machine
                shows these words:
              </p>
              <p class="words">{words}</p>
            </div>
            <div class="row">
              <Action kind="primary" run={decide('POST', `${node}/approve`)}>
                Approve
              </Action>
              <Action run={decide('POST', `${node}/ignore`)}>Ignore</Action>
            </div>
          </li>
        ))}
        {data.ignored.map(({ from, name, node }) => (
          <li key={node}>
            <EyeOff />
            <div class="entry">
              <span class="title">{name}</span> <small>at {hostOf(from)}, ignored</small>
            </div>
            <Action kind="small" run={decide('DELETE', `${node}/ignore`)}>
              Stop ignoring
            </Action>
          </li>
        ))}
      </ul>
    </section>
  )
}

/** What a token allows, and its request. */
const INVITES = {
  'Member: can also change the swarm': { role: 'auto' },
  'Worker: asks and shares': { role: 'worker' },
  'Gateway: passes questions on': { role: 'gateway' },
  'Guest: its edits are proposals': { role: 'auto', guest: true },
}

export function Invite(): JSX.Element {
  const [created, setCreated] = useState<Reply<'POST /v1/tokens'>>()
  const [kind, setKind] = useState(0)
  const create = (): Promise<void> =>
    api<Reply<'POST /v1/tokens'>>('POST', '/v1/tokens', { body: Object.values(INVITES)[kind] }).then(setCreated)
  return (
    <section aria-labelledby="invite">
      <h2 id="invite">Add a machine</h2>
      <ul class="list with-actions">
        <li>
          <Network />
          <div class="entry">
            <span class="title">On this network</span>
            <p class="about">
              Run <code>mcp-swarm start</code> on it. It appears on this page, and waits for your approval.
            </p>
          </div>
        </li>
        <li>
          <Ticket />
          <div class="entry">
            <span class="title">With a token</span>
            <p class="about">For another network, or to join without an approval.</p>
          </div>
          <div class="row">
            <select aria-label="Joins as" onChange={({ currentTarget }) => setKind(currentTarget.selectedIndex)}>
              {Object.keys(INVITES).map((label) => (
                <option key={label}>{label}</option>
              ))}
            </select>
            <Action run={create}>Create a token</Action>
          </div>
        </li>
      </ul>
      {created && (
        <div class="notice secret" role="status">
          <p>
            Save this token in a file on the new machine, and start the node there with the command that the second
            button copies. It admits one machine until{' '}
            {new Date(created.expires).toLocaleString('en', { dateStyle: 'medium', timeStyle: 'short' })}, and is not
            shown again.
          </p>
          <pre>{created.token}</pre>
          <Copy label="Copy the token" text={created.token} />
          <Copy label="Copy the command" text="mcp-swarm start --token-file FILE" />
        </div>
      )}
    </section>
  )
}
