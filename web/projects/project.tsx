import { Bug, ChevronLeft, CircleCheck, CircleX, Dices, GitCommitHorizontal, Route } from 'lucide-preact'
import type { ComponentChildren, JSX } from 'preact'
import { ago } from '../../src/common/moment.ts'
import { counted } from '../../src/common/text.ts'
import { write } from '../knowledge/draft.ts'
import { Inline } from '../shared/markdown.tsx'
import { Empty, Heading, Problem, Time, useApi } from '../shared/parts.tsx'
import type { Reply } from '../shared/types.ts'
import { shortName } from './projects.tsx'
import { Commit, Strip, useRuns } from './runs.tsx'

/** The state of one project, from the runs of the whole team. */
export function ProjectPage({ name }: { readonly name: string }): JSX.Element {
  const { data, error } = useRuns(name)
  const { data: habits } = useApi<Reply<'GET /v1/project/habits'>>(
    `/v1/project/habits?project=${encodeURIComponent(name)}`,
    30_000,
  )
  const { checks = [], culprits = [], subjects = {}, tests = [] } = data ?? {}
  return (
    <>
      <a class="back" href="#/projects">
        <ChevronLeft /> All projects
      </a>
      <Heading title={shortName(name)} about="What the runs of your team show, over the last 30 days." />
      <Problem error={error} />
      {data && (
        <>
          <Part
            title="Default branch"
            empty="No check has run on a clean checkout of it yet. Runs of your agents and of CI count."
          >
            {checks.map(({ history, name: command, passes, since }) => (
              <li key={command} class={passes ? 'good' : 'bad'}>
                {passes ? <CircleCheck /> : <CircleX />}
                <div class="entry">
                  <span class="title mono">{command}</span>
                  <p class="about">
                    <b class="toned">{passes ? 'Passes' : 'Fails'}</b> since <Commit id={since} subjects={subjects} />
                  </p>
                </div>
                <Strip history={history} />
              </li>
            ))}
          </Part>
          <Part title="Failing and flaky tests" empty="No test is known to fail or to be flaky.">
            {tests.map(({ failed, first_commit: first, history, lost_ms: lost, name: test, runs, state }) => (
              <li key={test} class={state === 'flaky' ? 'warn' : 'bad'}>
                {state === 'flaky' ? <Dices /> : <CircleX />}
                <div class="entry">
                  <span class="title mono">{test}</span>
                  <p class="about">
                    {state === 'flaky' ? (
                      <>
                        <b class="toned">Flaky</b>: failed {failed} of {runs} times on unchanged code
                      </>
                    ) : (
                      <>
                        <b class="toned">Fails</b> since <Commit id={first} subjects={subjects} />
                      </>
                    )}{' '}
                    · {ago(lost)} lost
                  </p>
                </div>
                <Strip history={history} />
              </li>
            ))}
          </Part>
          <Part
            title="Proven culprits"
            empty={
              <>
                None yet. <code>mcp-swarm why</code> finds the commit or upgrade that broke a command.
              </>
            }
          >
            {culprits.map(({ at, by, commit, name: test, packages = [] }) => (
              <li key={at}>
                <GitCommitHorizontal />
                <div class="entry">
                  <span class="title">
                    <Commit id={commit} subjects={subjects} />
                    {packages.map((one) => ` · ${one.name} ${one.from} → ${one.to}`)}
                  </span>
                  <p class="about">
                    broke <span class="mono">{test}</span>
                  </p>
                </div>
                <small>
                  {by}, <Time at={at} />
                </small>
              </li>
            ))}
          </Part>
        </>
      )}
      {habits && (
        <div class="columns">
          <Part title="Recurring obstacles" empty="No error keeps stopping the agents on this machine.">
            {habits.obstacles.map(({ lost_s: lost, message, sessions }) => (
              <li key={message} class="warn">
                <Bug />
                <div class="entry">
                  <span class="title excerpt">{message}</span>
                  <p class="about">
                    {counted(sessions, 'session')} · {ago(lost * 1_000)} lost
                  </p>
                </div>
                <button type="button" class="small" onClick={() => write({ kind: 'fix', about: message })}>
                  Write a fix
                </button>
              </li>
            ))}
          </Part>
          <Part title="Ways that work" empty="No command has needed another form here.">
            {habits.ways.map(({ item, text }) => (
              <li key={item}>
                <Route />
                <a class="entry title" href={`#/knowledge/${item}`}>
                  <Inline text={text} />
                </a>
              </li>
            ))}
          </Part>
        </div>
      )}
    </>
  )
}

const Part = ({
  children,
  empty,
  title,
}: {
  readonly title: string
  readonly empty: ComponentChildren
  readonly children: readonly JSX.Element[]
}): JSX.Element => (
  <section aria-label={title}>
    <h2>{title}</h2>
    {children.length > 0 ? <ul class="list runs">{children}</ul> : <Empty>{empty}</Empty>}
  </section>
)
