import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from './api.ts'
import { SolutionText, Steps, Warnings } from './item-text.tsx'
import { Action, Badge, Copy, Empty, Problem, Time } from './parts.tsx'
import { route } from './route.ts'
import type { Fix } from './types.ts'

interface Answer {
  readonly fixes?: readonly Fix[]
  readonly guide?: Fix | null
  readonly receipt: string | null
  readonly nodes?: readonly { readonly name: string }[]
}
type Kind = 'resolve' | 'guide'

const BANDS = { known: 'Known fix', unconfirmed: 'Not confirmed yet', similar: 'Possible match' }

/** Returns the question as a command, a REST call and an MCP call. */
const waysOf = (kind: Kind, text: string): readonly (readonly [string, string])[] => {
  const input = kind === 'resolve' ? { error: text } : { goal: text }
  const quoted = `'${text.replaceAll("'", `'\\''`)}'`
  return [
    ['Copy as command', `mcp-swarm ${kind} ${quoted}`],
    [
      'Copy as REST call',
      `curl --unix-socket api.sock http://localhost/v1/${kind} -H 'content-type: application/json' -d '${JSON.stringify(input).replaceAll("'", `'\\''`)}'`,
    ],
    [
      'Copy as MCP call',
      JSON.stringify({
        jsonrpc: '2.0',
        id: 1,
        method: 'tools/call',
        params: { name: kind === 'resolve' ? 'resolve_error' : 'guide_feature', arguments: input },
      }),
    ],
  ]
}

export function Ask(): JSX.Element {
  const [text, setText] = useState(route.value.query.get('error') ?? '')
  const [kind, setKind] = useState<Kind>('resolve')
  const [state, setState] = useState<{
    readonly answer?: Answer
    readonly error?: Error
    readonly isBusy?: boolean
    readonly asked?: string
    readonly kind?: Kind
  }>({})
  const ask = (event: Event): void => {
    event.preventDefault()
    if (state.isBusy) return
    setState({ isBusy: true })
    api<Answer>('POST', `/v1/${kind}`, { body: kind === 'resolve' ? { error: text } : { goal: text } }).then(
      (answer) => setState({ answer, asked: text, kind }),
      (error: Error) => setState({ error }),
    )
  }
  const { answer, asked, error, isBusy } = state
  return (
    <>
      <form onSubmit={ask}>
        <fieldset class="row">
          <legend>Ask about</legend>
          <label>
            <input type="radio" name="kind" checked={kind === 'resolve'} onChange={() => setKind('resolve')} /> an
            error
          </label>
          <label>
            <input type="radio" name="kind" checked={kind === 'guide'} onChange={() => setKind('guide')} /> a goal
          </label>
        </fieldset>
        <label for="question">
          {kind === 'resolve'
            ? 'Output of the command that failed, as it was printed'
            : 'What you want to build, in plain words'}
        </label>
        <textarea
          id="question"
          rows={kind === 'resolve' ? 10 : 3}
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
          required
        />
        <button type="submit" class="primary" aria-disabled={isBusy}>
          {isBusy ? 'Asking …' : 'Ask'}
        </button>
      </form>
      <Problem error={error} />
      {answer && (
        <section aria-label="Answer" class="answer">
          {answer.fixes?.length === 0 && (
            <Empty>
              No fix is known. When you find one, save it for everyone: <code>mcp-swarm share</code>. This page does
              not search the fixes of a project: run <code>mcp-swarm resolve</code> in its clone.
            </Empty>
          )}
          {answer.guide === null && <Empty>No guide for this goal.</Empty>}
          {[...(answer.fixes ?? []), ...(answer.guide ? [answer.guide] : [])].map((fix) => (
            <FixCard key={fix.id} fix={fix} receipt={answer.receipt} />
          ))}
          <p class="row">
            {waysOf(state.kind ?? kind, asked ?? '').map(([label, way]) => (
              <Copy key={label} label={label} text={way} />
            ))}
            {answer.nodes && <small>searched on {answer.nodes.map(({ name }) => name).join(', ')}</small>}
          </p>
        </section>
      )}
    </>
  )
}

function FixCard({ fix, receipt }: { readonly fix: Fix; readonly receipt: string | null }): JSX.Element {
  const { band, differs, evidence, from, id, solution, starter, steps, title, visibility, why } = fix
  return (
    <article>
      <h2>
        {starter ? title : <a href={`#/knowledge/${id}`}>{title}</a>}{' '}
        <Badge kind={band}>{steps && band === 'known' ? 'Guide' : BANDS[band]}</Badge>{' '}
        {visibility && <Badge kind="">{visibility}</Badge>}
      </h2>
      <Warnings destructive={fix.destructive} suspicious={fix.suspicious} />
      {solution && <SolutionText solution={solution} />}
      {fix.text && <p class="text">{fix.text}</p>}
      {steps && <Steps steps={steps} />}
      {differs.length > 0 && <p>Differs: {differs.join('; ')}</p>}
      <p class="row">
        <small>
          {starter
            ? 'built in'
            : from && (
                <>
                  {from.node}, <Time at={from.at} />
                </>
              )}{' '}
          · {why.join(', ')}
          {evidence?.text ? ` · ${evidence.text}` : ''}
        </small>
        {receipt !== null && !starter && <Feedback item={id} receipt={receipt} />}
      </p>
    </article>
  )
}

function Feedback({ item, receipt }: { readonly item: string; readonly receipt: string }): JSX.Element {
  const [result, setResult] = useState<string>()
  if (result) return <small role="status">Thank you: noted as {result}.</small>
  const report = (result: string) => () =>
    api('POST', '/v1/outcomes', { body: { receipt, item, result } }).then(() => setResult(result))
  return (
    <>
      <Action run={report('worked')}>It worked</Action>
      <Action run={report('failed')}>It failed</Action>
    </>
  )
}
