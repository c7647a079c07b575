import { Pause, Play } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Errors, Questions } from './activity-questions.tsx'
import { auditSentence, type EventData, type Names, sentence, withNames } from './events.ts'
import { type Entry, events, logs, nodes, requests } from '../shared/live.ts'
import { Empty, Heading, Problem, Tabs, Time, useApi } from '../shared/parts.tsx'
import { route } from '../shared/route.ts'
import type { NodeView, Reply } from '../shared/types.ts'

/** Returns whether any of the texts of a row has each word of the filter. */
export type Fits = (...texts: readonly (string | null | undefined)[]) => boolean

const TABS: Readonly<Record<string, readonly [name: string, View: (props: { readonly fits: Fits }) => JSX.Element]>> =
  {
    questions: ['Questions', Questions],
    errors: ['Errors', Errors],
    events: ['Events', ({ fits }) => <Live fits={fits} entries={events.value} textOf={sentence} />],
    tasks: [
      'Durable requests',
      ({ fits }) => (
        <Live
          fits={fits}
          entries={requests.value}
          textOf={({ id, node, state }) => `${id} ${state}${typeof node === 'string' ? ` at ${node}` : ''}`}
          empty="No durable requests since this node started. POST /v1/requests creates one."
        />
      ),
    ],
    logs: [
      'Log',
      ({ fits }) => <Live fits={fits} entries={logs.value} textOf={({ level, text }) => `${level} ${text}`} />,
    ],
    audit: ['Audit log', Audit],
  }

const addressOf = (tab: string): string => `#/activity?tab=${tab}`

export function Activity(): JSX.Element {
  const given = route.value.query.get('tab') ?? ''
  const tab = Object.hasOwn(TABS, given) ? given : 'questions'
  const [, View] = TABS[tab]!
  const [filter, setFilter] = useState('')
  const words = filter.toLowerCase().split(/\s+/)
  const fits: Fits = (...texts) => words.every((word) => texts.join(' ').toLowerCase().includes(word))
  return (
    <>
      <Heading title="Activity" about="What was asked, and what has happened.">
        <input
          type="search"
          aria-label="Filter"
          placeholder="Filter"
          value={filter}
          onInput={({ currentTarget }) => setFilter(currentTarget.value)}
        />
      </Heading>
      <Tabs current={addressOf(tab)} tabs={Object.entries(TABS).map(([one, [name]]) => [addressOf(one), name])} />
      <View fits={fits} />
    </>
  )
}

interface Line {
  readonly key: number
  readonly at: number | string
  readonly text: string
  readonly detail?: string
  readonly level?: string
}

/** Lists lines newest first. */
function Lines({
  empty,
  fits,
  lines,
}: {
  readonly lines: readonly Line[]
  readonly fits: Fits
  readonly empty: string
}): JSX.Element {
  const shown = lines.filter(({ detail, text }) => fits(text, detail)).toReversed()
  if (shown.length === 0) return <Empty>{lines.length > 0 ? 'Nothing matches the filter.' : empty}</Empty>
  return (
    <div role="log" aria-label="Newest first">
      <ol class="list log">
        {shown.map(({ at, detail, key, level, text }) => (
          <li key={key} class={level === 'error' ? 'bad' : level}>
            <span class="entry">
              {text} {detail && <small>{detail}</small>}
            </span>
            <Time at={at} />
          </li>
        ))}
      </ol>
    </div>
  )
}

/** Lists the entries of a live topic. `Pause` stops the list from moving. */
function Live({
  empty = 'No entries yet.',
  entries,
  fits,
  textOf,
}: {
  readonly entries: readonly Entry[]
  readonly textOf: (data: EventData) => string
  readonly fits: Fits
  readonly empty?: string
}): JSX.Element {
  const [paused, setPaused] = useState<readonly Entry[]>()
  const names: Names = Object.fromEntries(
    (Object.values(nodes.value) as NodeView[]).map(({ id, name }) => [id, name]),
  )
  const lines = (paused ?? entries).map(({ at, data, seq }) => ({
    key: seq,
    at,
    text: withNames(textOf(data), names),
    level: data.level,
  }))
  return (
    <>
      <p class="row">
        <small>Since this node started, as it happens.</small>
        <button type="button" class="small last" onClick={() => setPaused(paused ? undefined : entries)}>
          {paused ? <Play /> : <Pause />} {paused ? 'Resume' : 'Pause'}
        </button>
      </p>
      <Lines lines={lines} fits={fits} empty={empty} />
    </>
  )
}

function Audit({ fits }: { readonly fits: Fits }): JSX.Element {
  const { data, error } = useApi<Reply<'GET /v1/audit'>>('/v1/audit?limit=200')
  const lines = data?.entries.map(({ action, actor, at, detail, subject }, key) => ({
    key,
    at,
    text: withNames(auditSentence(actor, action, subject), data.names),
    detail: withNames([action, detail].filter(Boolean).join(' · '), data.names),
  }))
  return (
    <>
      <Problem error={error} />
      {data && !data.chain.ok && <p class="notice bad">The audit log failed its integrity check: {data.chain.why}</p>}
      {lines && <Lines lines={lines} fits={fits} empty="The audit log is empty." />}
    </>
  )
}
