import { ArrowRight, CircleCheck, Plus, Wrench } from 'lucide-preact'
import type { JSX } from 'preact'
import { ago } from '../../src/common/moment.ts'
import { counted } from '../../src/common/text.ts'
import { askNow, submitOnEnter } from '../ask/ask.tsx'
import { write } from '../knowledge/draft.ts'
import { noticesOf } from './health.ts'
import { shortName, useProjects } from '../projects/projects.tsx'
import { Broken } from '../projects/runs.tsx'
import { Needs } from './needs.tsx'
import { nodes } from '../shared/live.ts'
import { Inline } from '../shared/markdown.tsx'
import { Empty, fieldsOf, Heading, number, Problem, Tile, useApi } from '../shared/parts.tsx'
import type { Item, NodeView, Reply, Report, Status } from '../shared/types.ts'
import { FixFacts, useWeek, type WeekFix } from '../review/week.tsx'

const FIXES_SHOWN = 7
/** Projects whose default branch is looked at, the last used ones. */
const CLONES_MAX = 10

export function Home(): JSX.Element {
  const { data: status, error } = useApi<Status>('/v1/status', 3_000)
  const { data: report } = useApi<Report>('/v1/report', 60_000)
  const { data: week } = useWeek(30_000)
  const clones = useProjects().data?.projects
  return (
    <>
      <Heading title="Home">
        <button type="button" onClick={() => write({ kind: 'fix' })}>
          <Plus /> Write
        </button>
      </Heading>
      <Problem error={error} />
      {status && <Health status={status} />}
      <ul class="list runs broken" aria-label="Broken now">
        {clones?.slice(-CLONES_MAX).map(({ name }) => (
          <Broken key={name} name={name} label={shortName(name)} />
        ))}
      </ul>
      <AskBox />
      <Savings status={status} report={report} week={week} />
      <div class="columns">
        <section aria-labelledby="needs">
          <h2 id="needs">Needs a person</h2>
          <Needs report={report} fixes={week?.items ?? []} />
        </section>
        <section aria-labelledby="fixes">
          <h2 id="fixes">This week's fixes</h2>
          {week && <Fixes fixes={week.items} />}
        </section>
      </div>
    </>
  )
}

function Health({ status }: { readonly status: Status }): JSX.Element {
  // The live table lacks the stages of other nodes, and the nodes that were not reached since the start.
  const { data: view } = useApi<Reply<'GET /v1/nodes'>>('/v1/nodes')
  const all = Object.values(nodes.value) as readonly NodeView[]
  const notices = noticesOf(status, all, view)
  const count = all.filter(({ health }) => health === 'healthy').length
  if (notices.length === 0)
    return (
      <p class="health">
        <CircleCheck />{' '}
        {count > 1
          ? `${count === 2 ? 'Both' : `All ${count}`} machines are healthy.`
          : 'This machine is healthy, and the only one so far.'}{' '}
        <a href="#/nodes">See the nodes</a>
      </p>
    )
  return (
    <>
      {notices.map(({ href, kind, link, text }) => (
        <p key={text} class={`notice ${kind}`}>
          {text} {href && <a href={href}>{link}</a>}
        </p>
      ))}
    </>
  )
}

function AskBox(): JSX.Element {
  const submit = (event: Event): void => {
    event.preventDefault()
    askNow(fieldsOf(event)['question'] ?? '')
  }
  return (
    <form class="ask-box" onSubmit={submit}>
      <textarea
        name="question"
        rows={1}
        required
        aria-label="Question"
        placeholder="Paste an error, describe a goal, or ask a question"
        onKeyDown={submitOnEnter}
      />
      <button type="submit" class="primary">
        Ask <ArrowRight />
      </button>
    </form>
  )
}

function Savings({
  report,
  status,
  week,
}: {
  readonly report: Report | undefined
  readonly status: Status | undefined
  readonly week: Reply<'GET /v1/week'> | undefined
}): JSX.Element {
  const figure = (count: number | undefined): string => (count === undefined ? '…' : number(count))
  const helped = status?.helped
  const { data: best } = useApi<Item>(helped ? `/v1/items/${helped.item}` : null, null)
  return (
    <>
      <div class="tiles">
        <Tile href="#/review" figure={`${figure(week?.items.length)}${week?.more ? '+' : ''}`}>
          new fixes this week
        </Tile>
        <Tile href="#/activity?tab=errors" figure={figure(report?.repairs.with_known_fix.count)}>
          failures ended with a known fix
        </Tile>
        <Tile href="#/activity?tab=errors" figure={report?.saved_s == null ? '–' : ago(report.saved_s * 1_000)}>
          {report?.saved_s === null ? 'time saved: too few repairs yet' : 'saved by known fixes'}
        </Tile>
        <Tile href="#/knowledge" figure={figure(status && status.knowledge.items - (status.knowledge.hidden ?? 0))}>
          items in all
        </Tile>
      </div>
      {helped && best && (
        <p class="notice good">
          Your fixes helped {counted(helped.people, 'person', 'people')} this week, most of all{' '}
          <a href={`#/knowledge/${helped.item}`}>{best.title}</a>.
        </p>
      )}
    </>
  )
}

function Fixes({ fixes }: { readonly fixes: readonly WeekFix[] }): JSX.Element {
  const shown = fixes.filter(({ decision }) => decision !== 'retire').slice(0, FIXES_SHOWN)
  if (shown.length === 0)
    return (
      <Empty>
        None yet. Write one, or let your agents save them: <code>mcp-swarm connect --all</code>
      </Empty>
    )
  return (
    <>
      <ul class="list">
        {shown.map((fix) => (
          <li key={fix.id}>
            <Wrench />
            <div class="entry">
              <a class="title excerpt" href={`#/knowledge/${fix.id}`}>
                {fix.title}
              </a>
              <p class="excerpt">
                <Inline text={fix.remedy} />
              </p>
              <FixFacts fix={fix} />
            </div>
          </li>
        ))}
      </ul>
      {fixes.length > shown.length && <a href="#/knowledge?kind=fix&from=team">All fixes</a>}
    </>
  )
}
