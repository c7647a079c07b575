import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { api, send } from './api.ts'
import { ItemPage, undelete } from './item.tsx'
import { ItemText, Marks, VersionOrigin } from './item-text.tsx'
import { Action, Badge, Empty, fieldsOf, Paragraphs, Problem, Table, Tabs, Time, useApi, useTask } from './parts.tsx'
import { go, route } from './route.ts'
import type { Changed, Item, Page, Reply, Version } from './types.ts'

const KINDS = ['fix', 'guide', 'pitfall', 'note', 'qa']

export function Knowledge(): JSX.Element {
  const [part = ''] = route.value.rest
  const { data, reload } = useApi<Reply<'GET /v1/conflicts'>>('/v1/conflicts?limit=50', 15_000)
  const count = data?.conflicts.length ?? 0
  if (part.startsWith('k_')) return <ItemPage key={part} id={part} />
  return (
    <>
      <Tabs
        current={part === '' ? '#/knowledge' : `#/knowledge/${part}`}
        tabs={[
          ['#/knowledge', 'All'],
          ['#/knowledge/conflicts', count > 0 ? `Conflicts (${count}${data?.next ? '+' : ''})` : 'Conflicts'],
          ['#/knowledge/review', 'Review'],
          ['#/knowledge/deleted', 'Deleted'],
          ['#/knowledge/transfer', 'Import and export'],
        ]}
      />
      {part === 'conflicts' ? (
        <Conflicts onResolved={reload} />
      ) : part === 'review' ? (
        <Review />
      ) : part === 'transfer' ? (
        <Transfer />
      ) : (
        <Search key={part} isDeleted={part === 'deleted'} />
      )}
    </>
  )
}

function Search({ isDeleted }: { readonly isDeleted: boolean }): JSX.Element {
  const screen = isDeleted ? '/knowledge/deleted' : '/knowledge'
  const [restored, setRestored] = useState<Pick<Item, 'id' | 'title'>>()
  const { query } = route.value
  // The cursors of all pages so far are in the URL, so that the back button returns to the same page.
  const cursors = query.getAll('cursor')
  const filters = [...query].filter(([name, value]) => name !== 'cursor' && value !== '')
  const withCursors = (some: readonly string[]): URLSearchParams =>
    new URLSearchParams([...filters, ...some.map((cursor) => ['cursor', cursor])])
  const { data, error, reload } = useApi<Page<Item>>(
    `/v1/items?limit=30&${isDeleted ? 'status=gone&' : ''}${withCursors(cursors.slice(-1))}`,
  )
  const form = useRef<HTMLFormElement>(null)
  // The fields follow the URL, which the back button also changes.
  useLayoutEffect(() => {
    for (const field of form.current?.querySelectorAll<HTMLInputElement>('[name]') ?? [])
      field.value = query.get(field.name) ?? ''
  }, [query])
  const search = (event: SubmitEvent): void => {
    event.preventDefault()
    go(`${screen}?${new URLSearchParams(fieldsOf(event))}`)
    reload()
  }
  const restore = (id: string, title: string) => async (): Promise<void> => {
    await undelete(id)
    setRestored({ id, title })
    reload()
  }
  return (
    <>
      <form ref={form} class="row" role="search" onSubmit={search}>
        <label>
          Words <input type="search" name="q" />
        </label>
        <label>
          Kind{' '}
          <select name="kind">
            <option value="">all</option>
            {KINDS.map((kind) => (
              <option key={kind}>{kind}</option>
            ))}
          </select>
        </label>
        {!isDeleted && (
          <label>
            From{' '}
            <select name="starter">
              <option value="">this swarm</option>
              <option value="true">built in</option>
            </select>
          </label>
        )}
        <label>
          Tool <input name="tool" size={10} />
        </label>
        <label>
          Tag <input name="tag" size={10} />
        </label>
        <button type="submit">Search</button>
      </form>
      <Problem error={error} />
      {restored && (
        <p class="notice good" role="status">
          Restored: <a href={`#/knowledge/${restored.id}`}>{restored.title}</a>
        </p>
      )}
      {data?.items.length === 0 && (
        <Empty>
          {cursors.length > 0 || data.next ? (
            'No items on this page.'
          ) : filters.length > 0 ? (
            'No item matches. Try fewer words or filters.'
          ) : isDeleted ? (
            'No deleted items. They can be restored here for a limited time (deletes.keep, a day by default).'
          ) : (
            <>
              No items yet. Save one with <code>mcp-swarm share</code>, or see the{' '}
              <a href="#/knowledge?starter=true">built-in items</a>.
            </>
          )}
        </Empty>
      )}
      {data && data.items.length > 0 && (
        <Table
          label="Items"
          columns={['Title', 'Kind', isDeleted ? 'Deleted by' : 'From', isDeleted ? 'Action' : 'Outcomes']}
        >
          {data.items.map((item) => (
            <tr key={item.id}>
              <td class="wide">
                <a href={`#/knowledge/${item.id}`}>{item.title}</a> <Marks item={item} />
              </td>
              <td>{item.kind}</td>
              <td>
                {query.get('starter') === 'true' ? (
                  'built in'
                ) : (
                  <>
                    {item.provenance.node}, <Time at={item.provenance.at} />
                  </>
                )}
              </td>
              <td>
                {isDeleted ? (
                  <Action run={restore(item.id, item.title)}>Restore</Action>
                ) : (
                  (item.trust?.evidence.text ?? '–')
                )}
              </td>
            </tr>
          ))}
        </Table>
      )}
      <p class="row">
        {cursors.length > 0 && <a href={`#${screen}?${withCursors(cursors.slice(0, -1))}`}>Previous page</a>}
        {data?.next && <a href={`#${screen}?${withCursors([...cursors, data.next])}`}>Next page</a>}
      </p>
    </>
  )
}

function Conflicts({ onResolved }: { readonly onResolved: () => void }): JSX.Element {
  const cursor = route.value.query.get('cursor')
  const { data, error, reload } = useApi<Reply<'GET /v1/conflicts'>>(
    `/v1/conflicts?${new URLSearchParams(cursor === null ? {} : { cursor })}`,
  )
  // A guest's choice replaces its earlier proposal, and with it the button that could show an error.
  const [proposal, setProposal] = useState<string>()
  // Names the versions on the page, the current one first, so that one that arrived later is not discarded unseen.
  const keep = (id: string, take: string, shown: readonly Version[]) => async (): Promise<void> => {
    const versions = shown.map(({ version }) => version)
    const headers = { 'if-match': `"${versions[0]}"` }
    const merged = await api<Changed>('POST', `/v1/items/${id}/merge`, { body: { take, versions }, headers })
    setProposal(merged.counts ? undefined : `Not resolved yet: ${merged.note}`)
    reload()
    onResolved()
  }
  return (
    <>
      <Problem error={error} />
      <Paragraphs kind="notice warn" lines={[proposal]} />
      {data?.conflicts.length === 0 && (
        <Empty>No conflicts{cursor === null && !data.next ? '' : ' on this page'}.</Empty>
      )}
      {data?.conflicts.map(({ id, others, present, title }) => (
        <article key={id}>
          <h2>
            <a href={`#/knowledge/${id}`}>{title}</a>
          </h2>
          <div class="columns">
            {[present, ...others].map((version) => (
              <VersionCard
                key={version.version}
                id={id}
                version={version}
                keep={keep(id, version.version, [present, ...others])}
              />
            ))}
          </div>
        </article>
      ))}
      <p class="row">
        {cursor !== null && <a href="#/knowledge/conflicts">First page</a>}
        {data?.next && <a href={`#/knowledge/conflicts?${new URLSearchParams({ cursor: data.next })}`}>Next page</a>}
      </p>
    </>
  )
}

function VersionCard({
  id,
  keep,
  version,
}: {
  readonly id: string
  readonly version: Version
  readonly keep: () => Promise<void>
}): JSX.Element {
  const { data, error } = useApi<{ readonly item: Item | null }>(`/v1/items/${id}/versions/${version.version}`, null)
  return (
    <div class="card">
      <p>
        {version.state === 'present' && <Badge kind="known">current</Badge>} <VersionOrigin {...version} />
      </p>
      <Problem error={error} />
      {data?.item === null && <p>Deleted.</p>}
      {data?.item && (
        <>
          <h3>{data.item.title}</h3>
          <ItemText item={data.item} />
          {data.item.tags?.length ? <p>Tags: {data.item.tags.join(', ')}</p> : null}
        </>
      )}
      <Action kind="primary" run={keep}>
        Keep this version
      </Action>
    </div>
  )
}

function Review(): JSX.Element {
  const { data, error, reload } = useApi<{ readonly items: readonly Item[]; readonly more: boolean }>('/v1/review')
  const decide =
    ({ id, version }: Item, accept: boolean) =>
    () =>
      api('POST', `/v1/review/${id}`, { body: { accept }, headers: { 'if-match': `"${version}"` } }).finally(reload)
  return (
    <>
      <Problem error={error} />
      {data?.items.length === 0 && (
        <Empty>Nothing to review. A guest's item is listed here if it contradicts a confirmed one.</Empty>
      )}
      {data?.items.map((item) => (
        <article key={item.id}>
          <h2>
            <a href={`#/knowledge/${item.id}`}>{item.title}</a>
          </h2>
          <p class="notice warn">
            {item.provenance.node}: {item.trust?.why}
          </p>
          <ItemText item={item} />
          <p class="row">
            <Action kind="primary" run={decide(item, true)}>
              Accept
            </Action>
            <Action run={decide(item, false)}>Reject</Action>
          </p>
        </article>
      ))}
      {data?.more && (
        <p>
          More items wait, and appear as you decide. To accept all, including any that contradict a confirmed fix:{' '}
          <code>mcp-swarm knowledge review accept --all</code>
        </p>
      )}
    </>
  )
}

type ImportResult = Reply<'POST /v1/knowledge'>

function Transfer(): JSX.Element {
  const [result, setResult] = useState<ImportResult>()
  const task = useTask()
  const upload = (input: HTMLInputElement): void => {
    const file = input.files?.[0]
    // Without this, choosing the same file again fires no event.
    input.value = ''
    if (!file) return
    setResult(undefined)
    task.start(() => api<ImportResult>('POST', '/v1/knowledge', { body: file }).then(setResult))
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
        File with JSON lines{' '}
        <input type="file" disabled={task.isBusy} onChange={({ currentTarget }) => upload(currentTarget)} />
      </label>
      <Problem error={task.error} />
      <p role="status">
        {task.isBusy && 'Importing …'}
        {result && (
          <>
            {result.added - (result.updated ?? 0)} added, {result.updated ? `${result.updated} updated, ` : ''}
            {result.kept ? `${result.kept} skipped (newer or deleted here), ` : ''}
            {result.known} already known, {result.failed} refused
            {result.errors.slice(0, 5).map(({ detail, line }) => ` · line ${line}: ${detail}`)}
          </>
        )}
      </p>
    </section>
  )
}
