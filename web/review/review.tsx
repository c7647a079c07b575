import { BellOff } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { counted } from '../../src/common/text.ts'
import { api } from '../shared/api.ts'
import { ItemText } from '../knowledge/item-text.tsx'
import { Inline } from '../shared/markdown.tsx'
import { Action, capitalised, Empty, Heading, Problem, Tabs, useApi } from '../shared/parts.tsx'
import { useProjects } from '../projects/projects.tsx'
import { route } from '../shared/route.ts'
import type { Item, Reply, Report } from '../shared/types.ts'
import { Week } from './week.tsx'

export function Review(): JSX.Element {
  const [part = ''] = route.value.rest
  return (
    <>
      <Heading title="Review" about="Check what was saved without a person, and what has grown old." />
      <Tabs
        current={part === '' ? '#/review' : `#/review/${part}`}
        tabs={[
          ['#/review', 'This week'],
          ['#/review/stale', 'Stale'],
          ['#/review/quiet', 'Gone quiet'],
          ['#/review/guests', 'From guests'],
        ]}
      />
      {part === 'guests' ? <Guests /> : part === 'stale' ? <Stale /> : part === 'quiet' ? <Quiet /> : <Week />}
    </>
  )
}

/** Reading a clone takes a moment, so this is not repeated. */
export const useStale = (project: string) =>
  useApi<Reply<'GET /v1/stale'>>(`/v1/stale?project=${encodeURIComponent(project)}`, null)

/** Returns the projects that can have items, and of which this machine has a clone. */
export const useClones = (): readonly string[] | undefined =>
  useProjects().data?.projects.flatMap(({ folder, keys, name }) => (folder && keys.length > 0 ? name : []))

function Stale(): JSX.Element {
  const clones = useClones()
  return (
    <>
      <p class="about">These items use scripts, files or versions that your clone has left behind.</p>
      {clones?.length === 0 && <Empty>This machine has no clone to compare items with.</Empty>}
      {clones?.map((name) => (
        <StaleIn key={name} project={name} />
      ))}
    </>
  )
}

function StaleIn({ project }: { readonly project: string }): JSX.Element {
  const { data, error, reload } = useStale(project)
  const [retired, setRetired] = useState<readonly string[]>([])
  const change = (verb: 'retire' | 'undo', items: readonly string[]) => async (): Promise<void> => {
    const reply = await api<Reply<'POST /v1/stale/retire'>>('POST', `/v1/stale/${verb}`, { body: { project, items } })
    setRetired(verb === 'retire' ? reply.items : [])
    reload()
    if (reply.failed[0]) throw new Error(capitalised(reply.failed[0].why))
  }
  return (
    <section>
      <h2>{project}</h2>
      <Problem error={error} />
      {retired.length > 0 && (
        <div class="notice good row" role="status">
          Retired {counted(retired.length, 'item')}.
          <Action kind="small" run={change('undo', retired)}>
            Undo
          </Action>
        </div>
      )}
      {data?.items.length === 0 && <p class="about">Nothing is stale.</p>}
      {data?.differs && data.items.length > 0 && (
        <p class="notice warn">Your clone {data.differs}. To retire items, switch to the default branch and pull.</p>
      )}
      {data && data.items.length > 0 && (
        <ul class="list">
          {data.items.map(({ id, kept, remedy, title, why }) => (
            <li key={id}>
              <div class="entry">
                <a class="title" href={`#/knowledge/${id}`}>
                  {title}
                </a>
                <p class="excerpt">
                  <Inline text={remedy} />
                </p>
                <p>
                  <Inline text={capitalised(why.join('; '))} />. {kept && `It stays, because ${kept}.`}
                </p>
              </div>
              {!kept && !data.differs && <Action run={change('retire', [id])}>Retire</Action>}
            </li>
          ))}
        </ul>
      )}
    </section>
  )
}

function Quiet(): JSX.Element {
  const { data, error } = useApi<Report>('/v1/report')
  return (
    <>
      <p class="about">
        Agents no longer get this advice unasked, because their sessions did not follow it with success.
      </p>
      <Problem error={error} />
      {data?.quiet.length === 0 && <Empty>No advice has gone quiet.</Empty>}
      <ul class="list">
        {data?.quiet.map(({ item, title = 'A text without a title' }) => (
          <li key={item ?? title}>
            <BellOff />
            <a class="entry title" href={item && `#/knowledge/${item}`}>
              <Inline text={title} />
            </a>
          </li>
        ))}
      </ul>
    </>
  )
}

function Guests(): JSX.Element {
  const { data, error, reload } = useApi<{ readonly items: readonly Item[]; readonly more: boolean }>('/v1/review')
  const decide =
    ({ id, version }: Item, accept: boolean) =>
    () =>
      api('POST', `/v1/review/${id}`, { body: { accept }, headers: { 'if-match': `"${version}"` } }).finally(reload)
  return (
    <>
      <Problem error={error} />
      {data?.items.length === 0 && (
        <Empty>Nothing from guests. A guest's item is listed here if it contradicts a confirmed one.</Empty>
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
