import { KeyRound } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { DAY_MS } from '../../src/common/moment.ts'
import { api } from '../shared/api.ts'
import { Action, Badge, Copy, day, Field, Problem, submitTo, Time, useApi, useTask } from '../shared/parts.tsx'
import type { Reply, Status } from '../shared/types.ts'

type NewKey = Reply<'POST /v1/keys'>

const SCOPES: Readonly<Record<string, string>> = {
  contribute: 'Ask and share',
  read: 'Ask only',
  metrics: 'Read metrics',
  admin: 'Everything',
}
const DAYS = [7, 30, 90, 365]

export function Keys(): JSX.Element {
  const { data, error, reload } = useApi<Reply<'GET /v1/keys'>>('/v1/keys')
  const node = useApi<Status>('/v1/status', null).data?.node.name ?? 'this node'
  const [created, setCreated] = useState<NewKey>()
  const [name, setName] = useState('')
  const [days, setDays] = useState(90)
  const task = useTask()
  const create = submitTo(task, async ({ scope }) => {
    const body = { name, scopes: [scope], ttl_ms: days * DAY_MS }
    setCreated(await api<NewKey>('POST', '/v1/keys', { body }))
    setName('')
    reload()
  })
  const isEnded = data?.keys.some(({ id, state }) => id === created?.id && state !== 'valid')
  return (
    <>
      <p class="about">
        Programs on other machines, such as CI, need an API key. A key works only on {node}, and only until it
        expires.
      </p>
      <form class="card new-key" aria-label="New key" onSubmit={create}>
        <Field label="Label">
          {(control) => (
            <input
              {...control}
              value={name}
              onInput={({ currentTarget }) => setName(currentTarget.value)}
              required
              maxLength={80}
              placeholder="Who or what uses it"
            />
          )}
        </Field>
        <Field label="Allowed to">
          {(control) => (
            <select {...control} name="scope">
              {Object.entries(SCOPES).map(([scope, label]) => (
                <option key={scope} value={scope}>
                  {label} ({scope})
                </option>
              ))}
            </select>
          )}
        </Field>
        <Field label="Expires after">
          {(control) => (
            <select {...control} value={days} onInput={({ currentTarget }) => setDays(Number(currentTarget.value))}>
              {DAYS.map((one) => (
                <option key={one} value={one}>
                  {one} days
                </option>
              ))}
            </select>
          )}
        </Field>
        <button type="submit" class="primary" aria-disabled={task.isBusy}>
          Create a key
        </button>
      </form>
      <Problem error={task.error ?? error} />
      {created && !isEnded && <Secret created={created} node={node} />}
      {data && (
        <ul class="list with-actions" aria-label="Keys">
          {data.keys.toReversed().map(({ expires, id, last_used, local, name, scopes, state }) => (
            <li key={id}>
              <KeyRound />
              <div class="entry">
                <span class="title">{local ? 'Programs of this user (api.key)' : name}</span>{' '}
                <span class="key">{id}</span> {state !== 'valid' && <Badge kind="">{state}</Badge>}
                <p class="meta">
                  <span>{scopes.map((scope) => SCOPES[scope] ?? scope).join(', ')}</span>
                  {state === 'valid' && <span>{expires ? `expires ${day(expires)}` : 'does not expire'}</span>}
                  <span>
                    {last_used ? (
                      <>
                        used <Time at={last_used} />
                      </>
                    ) : (
                      'never used'
                    )}
                  </span>
                </p>
              </div>
              {!local && state === 'valid' && (
                <Action
                  kind="danger small"
                  run={() => api('DELETE', `/v1/keys/${id}`).then(reload)}
                  confirm={`Revoke the key "${name}"? It stops working at once.`}
                >
                  Revoke
                </Action>
              )}
            </li>
          ))}
        </ul>
      )}
    </>
  )
}

function Secret({ created, node }: { readonly created: NewKey; readonly node: string }): JSX.Element {
  const { expires, key, name, scopes } = created
  const example = `curl -H "Authorization: Bearer $KEY" ${location.origin}${scopes.includes('metrics') ? '/metrics' : '/v1/items'}`
  return (
    <div class="notice secret" role="status">
      <p>
        <b>Copy the key "{name}" now. It is not shown again.</b> It works on {node} until {day(expires)}.
      </p>
      <div class="row">
        <pre>{key}</pre>
        <Copy label="Copy the key" text={key ?? ''} />
      </div>
      <p>
        Try it, with the key in the variable <code>KEY</code>:
      </p>
      <div class="row">
        <pre>{example}</pre>
        <Copy label="Copy the command" text={example} />
      </div>
      {location.protocol === 'http:' && (
        <p>
          Other machines reach the API only at its{' '}
          <a href="#/settings?tab=node&filter=api.listen">addresses for other machines</a>.
        </p>
      )}
    </div>
  )
}
