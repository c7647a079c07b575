import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from './api.ts'
import { Action, Badge, Empty, fieldsOf, Problem, useApi } from './parts.tsx'

/** Personalities of the swarm: how answers are worded. */

interface Named {
  readonly name: string
  readonly description: string
  /** True for the built-in ones. */
  readonly shipped: boolean
  /** True when a user wrote a version of it. */
  readonly changed: boolean
}
interface Whole {
  readonly etag: string
  readonly prompt: string
  readonly personality: {
    readonly description: string
    readonly rules?: readonly string[]
    readonly phrases: Readonly<Record<string, string>>
  }
}

const PHRASES = [
  ['hit', 'A fix is known'],
  ['miss', 'Nothing is known'],
  ['unsure', 'Possible match'],
  ['done', 'An item was saved'],
] as const

export function Personalities(): JSX.Element {
  const { data, error, reload: look } = useApi<{ readonly personalities: readonly Named[] }>('/v1/personalities')
  const { data: voices, reload } = useApi<{ readonly swarm: string | null; readonly node: string | null }>(
    '/v1/voices',
  )
  /** Name of the personality in the form; empty for a new one. */
  const [edited, setEdited] = useState<string>()
  const use = (name: string | null) => () => api('PUT', '/v1/voices', { body: { name } }).then(reload)
  const refresh = (): void => {
    setEdited(undefined)
    look()
  }
  return (
    <>
      <p>A personality adds a sentence to answers, on nodes with the module personality. Facts never change.</p>
      <Problem error={error} />
      {data?.personalities.length === 0 && <Empty>No personalities.</Empty>}
      <ul class="plain card">
        {data?.personalities.map(({ changed, description, name, shipped }) => (
          <li key={name} class="row">
            <b>{name}</b> {description}
            <span class="row last">
              {voices?.swarm === name && <Badge kind="known">used</Badge>}
              {voices?.swarm === null && voices.node === name && <Badge kind="known">used on this node</Badge>}
              <Action run={use(voices?.swarm === name ? null : name)}>
                {voices?.swarm === name ? 'Stop using' : 'Use for the swarm'}
              </Action>
              <button type="button" aria-label={`Edit ${name}`} onClick={() => setEdited(name)}>
                Edit
              </button>
              {changed && (
                <Action
                  kind="danger"
                  confirm={shipped ? `Restore ${name} to its built-in text?` : `Delete ${name}?`}
                  run={() => api('DELETE', `/v1/personalities/${name}`).then(refresh)}
                >
                  {shipped ? 'Restore' : 'Delete'}
                </Action>
              )}
            </span>
          </li>
        ))}
      </ul>
      {edited === undefined ? (
        <button type="button" onClick={() => setEdited('')}>
          Write a new one
        </button>
      ) : (
        <Form key={edited} name={edited} onDone={refresh} />
      )}
    </>
  )
}

function Form({ name, onDone }: { readonly name: string; readonly onDone: () => void }): JSX.Element {
  const { data } = useApi<Whole>(`/v1/personalities/${name || 'neutral'}`)
  const [problem, setProblem] = useState<Error>()
  if (!data) return <p>Loading …</p>
  const { description, phrases, rules = [] } = data.personality
  const save = (event: SubmitEvent): void => {
    event.preventDefault()
    const { description: text = '', name: given = name, rules: lines = '', ...said } = fieldsOf(event)
    const body = {
      // Tone and translations are kept, but not those of another personality.
      ...(name === '' ? { name: given } : data.personality),
      description: text,
      rules: lines.split('\n').filter((line) => line.trim() !== ''),
      phrases: said,
    }
    const saved =
      name === ''
        ? api('POST', '/v1/personalities', { body })
        : api('PUT', `/v1/personalities/${name}`, { body, headers: { 'if-match': `"${data.etag}"` } })
    saved.then(onDone, setProblem)
  }
  return (
    <form onSubmit={save} aria-label={name === '' ? 'New personality' : name}>
      {name === '' && (
        <label>
          Name <input name="name" required pattern="[a-z][a-z0-9\-]*" maxLength={32} />
        </label>
      )}
      <label>
        Description{' '}
        <input name="description" required maxLength={240} defaultValue={name === '' ? '' : description} />
      </label>
      {PHRASES.map(([key, when]) => (
        <label key={key}>
          {when} <input name={key} required maxLength={120} defaultValue={phrases[key] ?? ''} />
        </label>
      ))}
      <label for="rules">Rules, one per line</label>
      <textarea id="rules" name="rules" rows={4} defaultValue={name === '' ? '' : rules.join('\n')} />
      <Problem error={problem} />
      <p class="row">
        <button type="submit" class="primary">
          Save for the swarm
        </button>
        <button type="button" onClick={onDone}>
          Cancel
        </button>
      </p>
    </form>
  )
}
