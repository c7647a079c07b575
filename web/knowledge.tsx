import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api, send } from './api.ts'
import { ItemPage } from './item.tsx'
import { ItemText } from './item-text.tsx'
import { Action, Badge, Empty, fieldsOf, Problem, Tabs, Time, useApi } from './parts.tsx'
import { go, route } from './route.ts'
import type { Item, Page, Status, Version } from './types.ts'

const KINDS = ['fix', 'guide', 'pitfall', 'note', 'qa']

export function Knowledge(): JSX.Element {
  const [part = ''] = route.value.rest
  const { data: status } = useApi<Status>('/v1/status')
  if (part.startsWith('k_')) return <ItemPage key={part} id={part} />
  return (
    <>
      <Tabs
        current={part === '' ? '#/knowledge' : `#/knowledge/${part}`}
        tabs={[
          ['#/knowledge', 'All'],
          ['#/knowledge/conflicts', 'Conflicts', status?.knowledge.conflicts],
          ['#/knowledge/review', 'Review'],
          ['#/knowledge/transfer', 'Import and export'],
        ]}
      />
      {part === 'conflicts' ? (
        <Conflicts />
      ) : part === 'review' ? (
        <Review />
      ) : part === 'transfer' ? (
        <Transfer />
      ) : (
        <Search />
      )}
    </>
  )
}

function Search(): JSX.Element {
  const { query } = route.value
  const [cursors, setCursors] = useState<readonly string[]>([])
  const filters = new URLSearchParams([...query].filter(([, value]) => value !== ''))
  const address = new URLSearchParams(filters)
  address.set('limit', '30')
  const cursor = cursors.at(-1)
  if (cursor !== undefined) address.set('cursor', cursor)
  const { data, error } = useApi<Page<Item>>(`/v1/items?${address}`)
  const search = (event: SubmitEvent): void => {
    event.preventDefault()
    setCursors([])
    go(`/knowledge?${new URLSearchParams(fieldsOf(event))}`)
  }
  return (
    <>
      <form class="row" role="search" onSubmit={search}>
        <label>
          Words <input type="search" name="q" defaultValue={query.get('q') ?? ''} />
        </label>
        <label>
          Kind{' '}
          <select name="kind" defaultValue={query.get('kind') ?? ''}>
            <option value="">all</option>
            {KINDS.map((kind) => (
              <option key={kind}>{kind}</option>
            ))}
          </select>
        </label>
        <label>
          Tool <input name="tool" size={10} defaultValue={query.get('tool') ?? ''} />
        </label>
        <label>
          Tag <input name="tag" size={10} defaultValue={query.get('tag') ?? ''} />
        </label>
        <button type="submit">Search</button>
      </form>
      <Problem error={error} />
      {data?.items.length === 0 && <Empty>No item matches. Try fewer words or filters.</Empty>}
      {data && data.items.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Title</th>
              <th>Kind</th>
              <th>From</th>
              <th>Outcomes</th>
            </tr>
          </thead>
          <tbody>
            {data.items.map(({ id, kind, provenance, scope, title, trust }) => (
              <tr key={id}>
                <td>
                  <a href={`#/knowledge/${id}`}>{title}</a> {scope && <Badge kind="">{scope.visibility}</Badge>}
                </td>
                <td>{kind}</td>
                <td>
                  {provenance.node}, <Time at={provenance.at} />
                </td>
                <td>{trust?.evidence?.text ?? '–'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <p class="row">
        {cursors.length > 0 && (
          <button type="button" onClick={() => setCursors(cursors.slice(0, -1))}>
            Back
          </button>
        )}
        {data?.next && (
          <button type="button" onClick={() => setCursors([...cursors, data.next ?? ''])}>
            More
          </button>
        )}
      </p>
    </>
  )
}

interface Conflict {
  readonly id: string
  readonly title: string
  readonly present: Version
  readonly others: readonly Version[]
}

function Conflicts(): JSX.Element {
  const { data, error, reload } = useApi<{ readonly conflicts: readonly Conflict[] }>('/v1/conflicts')
  return (
    <>
      <Problem error={error} />
      {data?.conflicts.length === 0 && <Empty>No conflicts.</Empty>}
      {data?.conflicts.map(({ id, others, present, title }) => (
        <article key={id}>
          <h2>
            <a href={`#/knowledge/${id}`}>{title}</a>
          </h2>
          <div class="columns">
            {[present, ...others].map((version) => (
              <VersionCard key={version.version} id={id} version={version} onTaken={reload} />
            ))}
          </div>
        </article>
      ))}
    </>
  )
}

function VersionCard({
  id,
  onTaken,
  version,
}: {
  readonly id: string
  readonly version: Version
  readonly onTaken: () => void
}): JSX.Element {
  const { data } = useApi<{ readonly item: Item | null }>(`/v1/items/${id}/versions/${version.version}`)
  const take = (): Promise<unknown> =>
    api('POST', `/v1/items/${id}/merge`, { body: { take: version.version } }).then(onTaken)
  return (
    <div class="card">
      <p>
        {version.state === 'present' && <Badge kind="known">current</Badge>} {version.change} by{' '}
        {version.by.name ?? version.by.node.slice(-6)}, <Time at={version.at} />
      </p>
      {data && (data.item ? <ItemText item={data.item} /> : <p>Deleted.</p>)}
      <Action kind="primary" run={take}>
        Keep this one
      </Action>
    </div>
  )
}

function Review(): JSX.Element {
  const { data, error, reload } = useApi<{ readonly items: readonly Item[] }>('/v1/review')
  const decide = (id: string, accept: boolean) => () =>
    api('POST', `/v1/review/${id}`, { body: { accept } }).then(reload)
  return (
    <>
      <Problem error={error} />
      {data?.items.length === 0 && (
        <Empty>Nothing to review. A guest's item is listed here if it contradicts a confirmed one.</Empty>
      )}
      <ul class="plain">
        {data?.items.map(({ id, provenance, title, trust }) => (
          <li key={id} class="row">
            <a href={`#/knowledge/${id}`}>{title}</a>{' '}
            <small>
              {provenance.node}: {trust?.why}
            </small>
            <Action kind="primary" run={decide(id, true)}>
              Accept
            </Action>
            <Action run={decide(id, false)}>Reject</Action>
          </li>
        ))}
      </ul>
    </>
  )
}

interface Taken {
  readonly lines: number
  readonly added: number
  readonly known: number
  readonly failed: number
  readonly errors: readonly { readonly line: number; readonly detail: string }[]
}

function Transfer(): JSX.Element {
  const [taken, setTaken] = useState<Taken | Error>()
  const load = async (event: Event): Promise<void> => {
    const file = (event.currentTarget as HTMLInputElement).files?.[0]
    if (!file) return
    setTaken(await api<Taken>('POST', '/v1/knowledge', { body: file }).catch((error: Error) => error))
  }
  const save = async (): Promise<void> => {
    const url = URL.createObjectURL(await (await send('GET', '/v1/knowledge')).blob())
    Object.assign(document.createElement('a'), { href: url, download: 'knowledge.ndjson' }).click()
    URL.revokeObjectURL(url)
  }
  return (
    <section class="card">
      <h2>Export</h2>
      <p>All items as JSON lines, except private, withdrawn and blocked ones.</p>
      <Action run={save}>Save as file</Action>
      <h2>Import</h2>
      <label>
        File with JSON lines <input type="file" onChange={(event) => void load(event)} />
      </label>
      {taken instanceof Error && <Problem error={taken} />}
      {taken && !(taken instanceof Error) && (
        <p role="status">
          {taken.added} added, {taken.known} known already, {taken.failed} refused
          {taken.errors.slice(0, 5).map(({ detail, line }) => ` · line ${line}: ${detail}`)}
        </p>
      )}
    </section>
  )
}
