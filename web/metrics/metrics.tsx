import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Chart } from './chart.tsx'
import { metrics } from '../shared/live.ts'
import { Empty, Heading, number, Problem, Table, Tile, useApi } from '../shared/parts.tsx'
import { go, route } from '../shared/route.ts'
import type { Reply, Report } from '../shared/types.ts'

type Counts = Reply<'GET /v1/activity'>

const SPANS = [
  [60, 'Last hour'],
  [360, 'Last 6 hours'],
  [1440, 'Last day'],
] as const
/** The bound of the last bucket in which nodes count durations. */
const BOUND_MS_MAX = 5_000

const duration = (ms: number): string => (ms < 1_000 ? `${ms} ms` : `${ms / 1_000} s`)
const within = (ms: number | null): string =>
  ms === null ? '–' : ms > BOUND_MS_MAX ? `> ${duration(BOUND_MS_MAX)}` : `≤ ${duration(ms)}`
const knownShare = ({ asked, known }: Counts['total']): string =>
  asked === 0 ? '–' : `${Math.round((100 * known) / asked)} %`

export function Metrics(): JSX.Element {
  const minutes = SPANS.find(([span]) => `${span}` === route.value.query.get('minutes'))?.[0] ?? 60
  const { data, error } = useApi<Counts>(`/v1/activity?nodes=all&minutes=${minutes}`)
  const missing = data?.missing ?? []
  return (
    <>
      <Heading title="Metrics" about="Whether advice helps, and how many questions the swarm answers.">
        <select
          aria-label="Period"
          value={minutes}
          onChange={({ currentTarget }) => go(`/metrics?minutes=${currentTarget.value}`)}
        >
          {SPANS.map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
        </select>
      </Heading>
      <Problem error={error} />
      {missing.length > 0 && (
        <p class="notice warn">
          No answer from {missing.join(', ')}, so the questions asked there are missing from these figures.
        </p>
      )}
      <Texts />
      <h2>Questions</h2>
      {data && <Figures total={data.total} />}
      {data?.total.asked === 0 && <Empty>No questions in this period.</Empty>}
      {data && data.total.asked > 0 && (
        <>
          <Charts data={data} />
          <ByNode nodes={data.nodes ?? []} />
        </>
      )}
      <AllMetrics />
    </>
  )
}

const TEXTS: Readonly<Record<string, string>> = {
  briefing: 'Briefings',
  change: 'What changed',
  experiment: 'Suggested experiments',
  fix: 'Known fixes',
  guide: 'Guides',
  page: 'Pages',
  peers: 'Errors of colleagues',
  precedent: 'Precedents',
  verdict: 'Verdicts of tests',
  way: 'Ways that work',
}

function Texts(): JSX.Element | null {
  const texts = useApi<Report>('/v1/report', 60_000).data?.texts.toSorted((a, b) => b.sent - a.sent)
  if (!texts) return null
  return (
    <section aria-label="Advice">
      <h2>
        Does it help? <small>Advice to this machine's agents in the last 7 days</small>
      </h2>
      {texts.length === 0 ? (
        <Empty>No agent was told anything.</Empty>
      ) : (
        <Table
          label="Advice by kind"
          columns={['Kind', ...['Sent', 'Followed', 'Then passed'].map((figure) => ({ figure }))]}
        >
          {texts.map(({ followed, kind, sent, succeeded }) => (
            <tr key={kind}>
              <td>{TEXTS[kind] ?? kind}</td>
              {[sent, followed, succeeded].map((count) => (
                <td class="figure">{count === null ? '–' : number(count)}</td>
              ))}
            </tr>
          ))}
        </Table>
      )}
    </section>
  )
}

const Figures = ({ total }: Pick<Counts, 'total'>): JSX.Element => (
  <div class="tiles">
    <Tile figure={number(total.asked)}>{total.asked === 1 ? 'question' : 'questions'}</Tile>
    <Tile figure={knownShare(total)}>with a known answer</Tile>
    <Tile figure={within(total.p50_ms)}>median time</Tile>
    <Tile figure={within(total.p95_ms)}>for 95 % of them</Tile>
  </div>
)

function Charts({ data: { step_s: seconds, steps } }: { readonly data: Counts }): JSX.Element {
  const times = steps.map(({ at }) => Date.parse(at))
  const all = (field: keyof Counts['total']) => steps.map(({ total }) => total[field])
  return (
    <div class="columns">
      <Chart
        title={`Questions per ${seconds === 60 ? 'minute' : `${seconds / 60} minutes`}`}
        shape="bars"
        times={times}
        tick={number}
        series={[
          { label: 'All', colour: 'edge', values: all('asked') },
          { label: 'With a known answer', colour: 'accent', values: all('known') },
        ]}
      />
      <Chart
        title="Time to answer, at most"
        shape="lines"
        times={times}
        tick={duration}
        legend={within}
        series={[
          { label: '95 %', colour: 'warn', values: all('p95_ms') },
          { label: 'Median', colour: 'accent', values: all('p50_ms') },
        ]}
      />
    </div>
  )
}

const FIGURES = ['Questions', 'Known answer', 'Median time', '95 % of them', 'Refused or failed']

const ByNode = ({ nodes }: { readonly nodes: NonNullable<Counts['nodes']> }): JSX.Element => (
  <Table label="Questions by node" columns={['Node', ...FIGURES.map((figure) => ({ figure }))]}>
    {nodes.map(
      ({ id, name, total }) =>
        total && (
          <tr key={id}>
            <td>
              <a href={`#/nodes/${id}`}>{name}</a>
            </td>
            <td class="figure">{number(total.asked)}</td>
            <td class="figure">{knownShare(total)}</td>
            <td class="figure">{within(total.p50_ms)}</td>
            <td class="figure">{within(total.p95_ms)}</td>
            <td class="figure">{number(total.failed)}</td>
          </tr>
        ),
    )}
  </Table>
)

function AllMetrics(): JSX.Element {
  const [words, setWords] = useState('')
  const shown = Object.entries(metrics.value).filter(([name]) => !name.includes('_bucket') && name.includes(words))
  return (
    <details>
      <summary>All metrics of this node, as Prometheus gets them</summary>
      <p>
        <input
          type="search"
          aria-label="Filter"
          placeholder="Filter"
          value={words}
          onInput={({ currentTarget }) => setWords(currentTarget.value)}
        />
      </p>
      <Table label="Metrics">
        {shown.map(([name, value]) => (
          <tr key={name}>
            <td class="wide">{name.replace(/^mcp_swarm_/, '')}</td>
            <td class="figure">{number(value as number)}</td>
          </tr>
        ))}
      </Table>
    </details>
  )
}
