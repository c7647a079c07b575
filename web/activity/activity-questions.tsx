import { BookOpen, Bug } from 'lucide-preact'
import type { JSX } from 'preact'
import type { Fits } from './activity.tsx'
import { Badge, Empty, number, Problem, Table, Time, useApi } from '../shared/parts.tsx'
import type { Reply, Report } from '../shared/types.ts'

type Recent = NonNullable<Reply<'GET /v1/activity'>['recent']>[number]

const RESULTS: Readonly<Record<string, readonly [text: string, kind: string]>> = {
  known: ['known answer', 'good'],
  possible: ['possible match', 'warn'],
  nothing: ['nothing known', ''],
  failed: ['refused or failed', 'bad'],
}

/** Says who asked, and with which program. */
function askerOf({ agent, by }: Recent, keys: readonly { readonly id: string; readonly name: string }[]): string {
  if (by === undefined) return 'a durable request'
  const caller = by.replace(/^session of /, '')
  const who =
    caller === 'owner' ? 'the owner' : `key ${keys.find(({ id }) => caller === `key ${id}`)?.name ?? caller.slice(4)}`
  if (caller !== by) return `${who}, in the dashboard`
  return agent === undefined ? who : `${who}, with ${agent === 'hook' ? "an agent's hook" : agent}`
}

/** Lists the latest questions to this node. */
export function Questions({ fits }: { readonly fits: Fits }): JSX.Element {
  const { data, error } = useApi<Reply<'GET /v1/activity'>>('/v1/activity?minutes=1', 3_000)
  const keys = useApi<Reply<'GET /v1/keys'>>('/v1/keys').data?.keys ?? []
  const all = (data?.recent ?? [])
    .filter(({ kind }) => kind === 'resolve' || kind === 'guide')
    .map((one) => ({ ...one, asker: askerOf(one, keys), searched: one.nodes.map(({ name }) => name).join(', ') }))
  const shown = all.filter((one) =>
    fits(one.text, one.asker, one.tool, one.code, one.searched, RESULTS[one.result]?.[0]),
  )
  return (
    <>
      <p class="about">The latest questions to this node since it started. Other nodes do not get this list.</p>
      <Problem error={error} />
      {data && shown.length === 0 && (
        <Empty>{all.length > 0 ? 'Nothing matches the filter.' : 'No questions yet.'}</Empty>
      )}
      {shown.length > 0 && (
        <ol class="list log">
          {shown.map(({ asker, at, code, kind, ms, result, searched, text, tool }, row) => (
            <li key={row}>
              {kind === 'resolve' ? <Bug /> : <BookOpen />}
              <div class="entry">
                <span class="title excerpt">{text || code || 'Output without an error'}</span>
                <p class="meta">
                  <Badge kind={RESULTS[result]?.[1] ?? ''}>{RESULTS[result]?.[0] ?? result}</Badge>
                  <span>by {asker}</span>
                  {(tool ?? code) && <span>{[tool, code].filter(Boolean).join(' ')}</span>}
                  <span>{number(ms)} ms</span>
                  {searched && <span>searched on {searched}</span>}
                </p>
              </div>
              <Time at={at} />
            </li>
          ))}
        </ol>
      )}
    </>
  )
}

/** The report masks numbers and directories. A question without them may miss the known fix. */
const MASKED = /#|…\//

/** Lists the errors that were looked up on any node in the last week. */
export function Errors({ fits }: { readonly fits: Fits }): JSX.Element {
  const { data, error } = useApi<Report>('/v1/report', 30_000)
  const shown = data?.errors.filter(({ message, nodes, tool }) => fits(message, tool, ...nodes)) ?? []
  return (
    <>
      <p class="about">The errors of this week, on this node and in the team projects of all others.</p>
      <Problem error={error} />
      {data && data.missing.length > 0 && <p class="notice warn">No answer from {data.missing.join(', ')}.</p>}
      {data?.errors.length === 0 && (
        <Empty>
          No errors were looked up this week. To let your coding agents ask, run <code>mcp-swarm connect --all</code>.
        </Empty>
      )}
      {data && data.errors.length > 0 && shown.length === 0 && <Empty>Nothing matches the filter.</Empty>}
      {shown.length > 0 && (
        <Table
          label="Errors"
          columns={['Error', { figure: 'This week' }, { figure: 'Week before' }, 'Known fix', 'Nodes']}
        >
          {shown.map(({ before, count, known, message, nodes, rising, tool }) => (
            <tr key={`${tool}${message}`}>
              <td class="wide">
                {tool && <Badge kind="">{tool}</Badge>}{' '}
                {MASKED.test(message) ? (
                  message
                ) : (
                  <a href={`#/ask?error=${encodeURIComponent(message)}`}>{message}</a>
                )}
              </td>
              <td class="figure">
                {before === 0 ? <Badge kind="">new</Badge> : rising && <Badge kind="warn">rising</Badge>}{' '}
                {number(count)}
              </td>
              <td class="figure">{number(before)}</td>
              <td>{known ? 'yes' : 'no'}</td>
              <td>{nodes.join(', ')}</td>
            </tr>
          ))}
        </Table>
      )}
    </>
  )
}
