import { Plus } from 'lucide-preact'
import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import type { Personality } from '../../src/node/personality/index.ts'
import { api, hasStatus } from '../shared/api.ts'
import { Action, Badge, Field, focusOnMount, Problem, submitTo, useApi, useTask } from '../shared/parts.tsx'
import { ifDiscarded } from '../shared/route.ts'
import type { Reply } from '../shared/types.ts'

/** Personalities of the swarm: how answers are worded. */

type Details = Reply<'GET /v1/personalities/:name'> & { readonly personality: Personality }

const PHRASES = [
  ['hit', 'When a fix is known'],
  ['miss', 'When nothing is known'],
  ['unsure', 'When a match is unsure'],
  ['done', 'When an item was saved'],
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
  const inUse = active?.swarm ?? active?.node
  return (
    <>
      <p class="about">
        A personality adds one sentence to the answer when you or an agent ask a question. Hints after a failed
        command have none. It never changes facts.
      </p>
      {active?.speaks === false && (
        <p class="notice warn">
          This node adds no such sentence, because its module <code>personality</code> is off. A choice here applies
          to the nodes that have it. <a href="#/settings?tab=node&filter=modules">Turn the module on</a>
        </p>
      )}
      <Problem error={error} />
      {data && (
        <ul class="list with-actions">
          {data.personalities.map(({ changed, description, name, sample, shipped }) => (
            <li key={name}>
              <div class="entry">
                <span class="title">{name}</span>{' '}
                {active?.speaks && active.counts.name === name ? (
                  <Badge kind="good">{active.swarm === name ? 'active' : 'active on this node'}</Badge>
                ) : (
                  inUse === name && <Badge kind="">chosen, but off on this node</Badge>
                )}
                <p class="about">{description}</p>
                <p>
                  <q>{sample}</q>
                </p>
              </div>
              <div class="row">
                {changed && (
                  <Action
                    kind="danger small"
                    confirm={shipped ? `Restore ${name} to its built-in text?` : `Delete ${name}?`}
                    run={() => remove(name)}
                  >
                    {shipped ? 'Restore' : 'Delete'}
                  </Action>
                )}
                <button
                  type="button"
                  class="small"
                  aria-label={`Edit ${name}`}
                  onClick={() => name !== edited && ifDiscarded(() => setEdited(name))}
                >
                  Edit
                </button>
                <Action kind="small" run={use(active?.swarm === name ? null : name)}>
                  {active?.swarm === name ? 'Stop using' : 'Use for the swarm'}
                </Action>
              </div>
            </li>
          ))}
        </ul>
      )}
      {edited === undefined ? (
        <button type="button" onClick={() => setEdited('')}>
          <Plus /> New personality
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
      class="card"
      tabIndex={-1}
      ref={focusOnMount}
      onSubmit={save}
      onInput={() => setChanged(true)}
      data-unsaved={isChanged}
      aria-label={name === '' ? 'New personality' : name}
    >
      <h2>{name === '' ? 'New personality' : name}</h2>
      {name === '' && (
        <Field label="Name" hint="Lowercase letters, digits and dashes.">
          {(control) => <input {...control} name="name" required pattern="[a-z][a-z0-9\-]*" maxLength={32} />}
        </Field>
      )}
      <Field label="Description">
        {(control) => (
          <input
            {...control}
            name="description"
            required
            maxLength={240}
            defaultValue={name === '' ? '' : description}
          />
        )}
      </Field>
      <div class="columns">
        {PHRASES.map(([key, when]) => (
          <Field key={key} label={when}>
            {(control) => (
              <input {...control} name={key} required maxLength={120} defaultValue={phrases[key] ?? ''} />
            )}
          </Field>
        ))}
      </div>
      <Field label="Rules" hint="One per line, for agents that speak as this personality.">
        {(control) => (
          <textarea {...control} name="rules" rows={4} defaultValue={name === '' ? '' : rules.join('\n')} />
        )}
      </Field>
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
