import { CircleX } from 'lucide-preact'
import type { JSX } from 'preact'
import { counted } from '../../src/common/text.ts'
import { Badge, elapsed, Time, useApi } from '../shared/parts.tsx'
import type { Reply } from '../shared/types.ts'

/* What the runs of a project show, for its page, the list of projects and Home. */

type Runs = Reply<'GET /v1/tests'>

export const useRuns = (name: string) => useApi<Runs>(`/v1/tests?project=${encodeURIComponent(name)}`)

export const addressOf = (name: string): string => `#/projects/${encodeURIComponent(name)}`

export const Commit = ({ id, subjects }: Pick<Runs, 'subjects'> & { readonly id: string }): JSX.Element => (
  <>
    <code>{id.slice(0, 7)}</code> {subjects[id]}
  </>
)

/** One bar for each run. A failure is also taller, for readers who cannot tell the colours apart. */
export function Strip({ history }: Pick<Runs['checks'][number], 'history'>): JSX.Element {
  const [last, failed] = [history.at(-1), history.filter(({ passed }) => !passed).length]
  return (
    <div class="history">
      <span class="strip" role="img" aria-label={`Failed in ${failed} of the last ${counted(history.length, 'run')}`}>
        {history.map(({ at, by, commit, passed }) => (
          <i
            key={at + by}
            class={passed ? 'good' : 'bad'}
            title={`${passed ? 'Passed' : 'Failed'} at ${commit.slice(0, 7)} on ${by}, ${elapsed(at)} ago`}
          />
        ))}
      </span>
      {last && (
        <small>
          {last.by}, <Time at={last.at} />
        </small>
      )}
    </div>
  )
}

export function StateBadges({ name }: { readonly name: string }): JSX.Element {
  const { checks = [], tests = [] } = useRuns(name).data ?? {}
  const [passes, flaky] = [checks.every((one) => one.passes), tests.filter(({ state }) => state === 'flaky').length]
  return (
    <>
      {checks.length > 0 && <Badge kind={passes ? 'good' : 'bad'}>{passes ? 'passes' : 'fails'}</Badge>}{' '}
      {flaky > 0 && <Badge kind="warn">{flaky} flaky</Badge>}
    </>
  )
}

/** The checks that fail on a project's default branch, as rows of a list. */
export function Broken({ label, name }: { readonly name: string; readonly label: string }): JSX.Element {
  const { checks = [], subjects = {} } = useRuns(name).data ?? {}
  return (
    <>
      {checks
        .filter(({ passes }) => !passes)
        .map(({ history, name: command, since }) => (
          <li key={command} class="bad">
            <CircleX />
            <div class="entry">
              <a class="title" href={addressOf(name)}>
                {label}: <span class="mono">{command}</span> fails on the default branch
              </a>
              <p class="about">
                since <Commit id={since} subjects={subjects} />
              </p>
            </div>
            <Strip history={history} />
          </li>
        ))}
    </>
  )
}
