import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api, hasStatus } from './api.ts'
import { ItemText } from './item-text.tsx'
import { Action, Badge, fieldsOf, Problem, Time, useApi } from './parts.tsx'
import { go } from './route.ts'
import type { Item, Version } from './types.ts'

const isPrivate = ({ scope }: Item): boolean => scope?.visibility === 'private'

/** Shows one item with its outcomes and versions, and a form to edit it. */
export function ItemPage({ id }: { readonly id: string }): JSX.Element {
  const { data: item, error, reload } = useApi<Item>(`/v1/items/${id}`)
  const { data: history, reload: reloadHistory } = useApi<{ readonly versions: readonly Version[] }>(
    `/v1/items/${id}/versions`,
  )
  const [isEditing, setEditing] = useState(false)
  const again = (): void => {
    setEditing(false)
    reload()
    reloadHistory()
  }
  const remove = (): Promise<void> =>
    api('DELETE', `/v1/items/${id}`, { headers: { 'if-match': `"${item?.version}"` } }).then(() => go('/knowledge'))
  return (
    <>
      <p>
        <a href="#/knowledge">All items</a>
      </p>
      <Problem error={error} />
      {item && (
        <article>
          <h2>
            {item.title} <Badge kind="">{item.kind}</Badge>{' '}
            {item.scope && <Badge kind="">{item.scope.visibility}</Badge>}
          </h2>
          {item.trust && item.trust.state !== 'offered' && <p class="notice bad">Not offered: {item.trust.why}</p>}
          <ItemText item={item} />
          <p>
            <small>
              {item.provenance.node}, <Time at={item.provenance.at} />
              {item.trust?.evidence?.text ? ` · ${item.trust.evidence.text}` : ' · no outcomes yet'}
              {item.tags?.length ? ` · ${item.tags.join(', ')}` : ''}
            </small>
          </p>
          <p class="row">
            <button type="button" aria-expanded={isEditing} onClick={() => setEditing(!isEditing)}>
              Edit
            </button>
            <Action
              kind="danger"
              run={remove}
              confirm={`Delete "${item.title}"${isPrivate(item) ? '' : ' on every node'}? You can restore it from its versions.`}
            >
              Delete
            </Action>
          </p>
          {isEditing && <Edit item={item} onDone={again} />}
        </article>
      )}
      <h2>Versions</h2>
      <ul class="plain">
        {history?.versions.map((version) => (
          <VersionLine key={version.version} id={id} version={version} onRestored={again} />
        ))}
      </ul>
    </>
  )
}

interface Change {
  readonly field: string
  readonly from: unknown
  readonly to: unknown
}

function VersionLine({
  id,
  onRestored,
  version,
}: {
  readonly id: string
  readonly version: Version
  readonly onRestored: () => void
}): JSX.Element {
  const [isOpen, setOpen] = useState(false)
  const { data } = useApi<{ readonly changes: readonly Change[] }>(
    isOpen ? `/v1/items/${id}/diff?to=${version.version}` : null,
  )
  const restore = (): Promise<unknown> =>
    api('POST', `/v1/items/${id}/restore`, { body: { version: version.version } }).then(onRestored)
  const text = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))
  return (
    <li>
      <span class="row">
        {version.change} by {version.by.name ?? version.by.node.slice(-6)}, <Time at={version.at} />{' '}
        {version.state === 'present' ? <Badge kind="">current</Badge> : <Action run={restore}>Restore</Action>}
        {version.change !== 'created' && (
          <button type="button" class="small" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            What changed
          </button>
        )}
      </span>
      {isOpen && data && (
        <dl class="diff">
          {data.changes.map(({ field, from, to }) => (
            <div key={field}>
              <dt>{field}</dt>
              {from !== null && <dd class="gone">− {text(from)}</dd>}
              {to !== null && <dd class="new">+ {text(to)}</dd>}
            </div>
          ))}
        </dl>
      )}
    </li>
  )
}

function Edit({ item, onDone }: { readonly item: Item; readonly onDone: () => void }): JSX.Element {
  const [error, setError] = useState<Error>()
  const hasSolution = item.solution !== undefined
  const save = (event: SubmitEvent): void => {
    event.preventDefault()
    const given = fieldsOf(event)
    const text = (name: string): string | null => given[name]?.trim() || null
    const tags = (text('tags') ?? '')
      .split(',')
      .map((tag) => tag.trim())
      .filter(Boolean)
    const patch = {
      title: text('title'),
      tags,
      ...(hasSolution ? { solution: { action: text('action'), cause: text('cause') } } : {}),
      ...(item.text === undefined ? {} : { text: text('text') }),
    }
    api('PATCH', `/v1/items/${item.id}`, { body: patch, headers: { 'if-match': `"${item.version}"` } }).then(
      onDone,
      setError,
    )
  }
  const isStale = hasStatus(error, 409)
  return (
    <form onSubmit={save} class="card">
      <label>
        Title <input name="title" defaultValue={item.title} required maxLength={200} />
      </label>
      {hasSolution && (
        <>
          <label>
            What to do <textarea name="action" rows={3} defaultValue={item.solution?.action ?? ''} />
          </label>
          <label>
            Cause <textarea name="cause" rows={2} defaultValue={item.solution?.cause ?? ''} />
          </label>
        </>
      )}
      {item.text !== undefined && (
        <label>
          Text <textarea name="text" rows={6} defaultValue={item.text} />
        </label>
      )}
      <label>
        Tags, separated by commas <input name="tags" defaultValue={item.tags?.join(', ') ?? ''} />
      </label>
      {isStale && (
        <p class="notice warn">
          This item was changed while you were editing it. Copy your text and open the item again.
        </p>
      )}
      <Problem error={isStale ? undefined : error} />
      <button type="submit" class="primary">
        {isPrivate(item) ? 'Save' : 'Save for all nodes'}
      </button>
    </form>
  )
}
