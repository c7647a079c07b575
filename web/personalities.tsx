import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import type { Personality } from '../src/personality/index.ts'
import { api, hasStatus } from './api.ts'
import { Action, Badge, Empty, focusOnMount, Problem, submitTo, useApi, useTask } from './parts.tsx'
import { mayDiscard } from './route.ts'
import type { Reply } from './types.ts'

/** Personalities of the swarm: how answers are worded. */

type Details = Reply<'GET /v1/personalities/:name'> & { readonly personality: Personality }

const PHRASES = [
  ['hit', 'A fix is known'],
  ['miss', 'Nothing is known'],
  ['unsure', 'Possible match'],
  ['done', 'An item was saved'],
] as const

export function Personalities(): JSX.Element {
  const { data, error, reload: reloadList } = useApi<Reply<'GET /v1/personalities'>>('/v1/personalities')
  const { data: active, reload } = useApi<Reply<'GET /v1/voices'>>('/v1/voices')
  /** Name of the personality in the form; empty for a new one. */
  const [edited, setEdited] = useState<string>()
  const use = (name: string | null) => () => api('PUT', '/v1/voices', { body: { name } }).then(reload)
  const refresh = (): void => {
    setEdited(undefined)
    reloadList()
  }
  const remove = async (name: string): Promise<void> => {
    await api('DELETE', `/v1/personalities/${name}`)
    if (edited === name) setEdited(undefined)
    reloadList()
    reload()
  }
  return (
    <>
      <p>
        A personality adds a sentence to answers, on nodes that were started with <code>--with personality</code>. It
        never changes facts.
      </p>
      <Problem error={error} />
      {data?.personalities.length === 0 && <Empty>No personalities.</Empty>}
      <ul class="plain card">
        {data?.personalities.map(({ changed, description, name, shipped }) => (
          <li key={name} class="row">
            <b>{name}</b> {description}
            <span class="row last">
              {active?.swarm === name && <Badge kind="known">active</Badge>}
              {active?.swarm === null && active.node === name && <Badge kind="known">active on this node</Badge>}
              <Action run={use(active?.swarm === name ? null : name)}>
                {active?.swarm === name ? 'Stop using' : 'Use for the swarm'}
              </Action>
              <button
                type="button"
                aria-label={`Edit ${name}`}
                onClick={() => name !== edited && mayDiscard() && setEdited(name)}
              >
                Edit
              </button>
              {changed && (
                <Action
                  kind="danger"
                  confirm={shipped ? `Restore ${name} to its built-in text?` : `Delete ${name}?`}
                  run={() => remove(name)}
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
          New personality
        </button>
      ) : (
        <Form key={edited} name={edited} onDone={refresh} />
      )}
    </>
  )
}

function Form({ name, onDone }: { readonly name: string; readonly onDone: () => void }): JSX.Element {
  const path = `/v1/personalities/${name || 'neutral'}`
  const loaded = useApi<Details>(path, null)
  // The form keeps the version that it was opened with, so that saving detects another edit.
  const opened = useRef<Details>(undefined)
  const data = (opened.current ??= loaded.data)
  /** The version of another edit, which the next save overwrites. */
  const etag = useRef<Details['etag']>(undefined)
  const task = useTask()
  const [isChanged, setChanged] = useState(false)
  if (!data) return loaded.error ? <Problem error={loaded.error} /> : <p>Loading …</p>
  const { description, phrases, rules } = data.personality
  const save = submitTo(task, async (fields) => {
    const { description: text = '', name: given = name, rules: lines = '', ...typed } = fields
    const body = {
      // An edit keeps the fields that the form does not show, such as tone and translations.
      ...(name === '' ? { name: given } : data.personality),
      description: text,
      rules: lines.split('\n').filter((line) => line.trim() !== ''),
      phrases: typed,
    }
    if (name === '') return api('POST', '/v1/personalities', { body }).then(onDone)
    try {
      await api('PUT', path, { body, headers: { 'if-match': `"${etag.current ?? data.etag}"` } })
      onDone()
    } catch (error) {
      if (!hasStatus(error, 409)) throw error
      etag.current = (await api<Details>('GET', path)).etag
      throw new Error(
        `${name} was changed while you were editing it. Save again to overwrite it, or cancel to keep it.`,
        { cause: error },
      )
    }
  })
  return (
    <form
      tabIndex={-1}
      ref={focusOnMount}
      onSubmit={save}
      onInput={() => setChanged(true)}
      data-unsaved={isChanged}
      aria-label={name === '' ? 'New personality' : name}
    >
      {name === '' && (
        <label>
          Name (lowercase letters, digits and dashes){' '}
          <input name="name" required pattern="[a-z][a-z0-9\-]*" maxLength={32} />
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
      <Problem error={task.error} />
      <p class="row">
        <button type="submit" class="primary" aria-disabled={task.isBusy}>
          Save for the swarm
        </button>
        <button type="button" onClick={onDone}>
          Cancel
        </button>
      </p>
    </form>
  )
}
