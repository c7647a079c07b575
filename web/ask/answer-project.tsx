import { FileDiff, FilePlus, GitCommitHorizontal, SquareTerminal } from 'lucide-preact'
import type { JSX } from 'preact'
import { counted } from '../../src/common/text.ts'
import { Text, Warnings } from '../knowledge/item-text.tsx'
import { Inline } from '../shared/markdown.tsx'
import { Badge, capitalised, Paragraphs, Time } from '../shared/parts.tsx'
import { shortName } from '../projects/projects.tsx'
import type { Answer, GuideAnswer } from '../shared/types.ts'

/* The parts of an answer that come from a project's clone. */

const TONES = { new: 'bad', before: 'good', flaky: 'warn', here: 'warn', unknown: '' } as const

/** Shows what the team's runs say about each failed test of an output. */
export function Verdicts({
  answer: { notes = [], notLoaded = [], tests = [] },
}: {
  readonly answer: Answer
}): JSX.Element {
  return (
    <>
      {tests.some(({ why }) => why) && (
        <ul class="list" aria-label="Failed tests">
          {tests.map(({ job, message, name, verdict, why }) => (
            <li key={`${job} ${name}`}>
              <span class="verdict">
                <Badge kind={TONES[verdict]}>{verdict}</Badge>
              </span>
              <div class="entry">
                <span class="title mono">{name}</span> {job && <small>{job}</small>}
                {why ? <p class="about">{capitalised(why)}</p> : <p class="about mono">{message}</p>}
              </div>
            </li>
          ))}
        </ul>
      )}
      <Paragraphs
        kind="notice"
        lines={[notLoaded.length > 0 && `did not load: ${notLoaded.join(', ')}`, ...notes.map(({ text }) => text)]}
      />
    </>
  )
}

/** Shows what has changed before an error, what the suspected package says, and what others needed after it. */
export function Changes({
  answer: { differences = [], since, upgrade },
}: {
  readonly answer: Answer
}): JSX.Element | null {
  if (differences.length === 0) return null
  const { name, needed = [], notes = [], to } = upgrade ?? {}
  return (
    <article>
      <h2>What changed{since && ` since ${since}`}</h2>
      <ul>
        {differences.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      {notes.length > 0 && (
        <>
          <h3>The package {name} says</h3>
          <pre>{notes.join('\n')}</pre>
        </>
      )}
      {needed.length > 0 && (
        <>
          <h3>
            Others needed this after {name} {to}
          </h3>
          <ul>
            {needed.map(({ id, text }) => (
              <li key={id}>
                <a href={`#/knowledge/${id}`}>
                  <Inline text={text} />
                </a>
              </li>
            ))}
          </ul>
        </>
      )}
    </article>
  )
}

export function Precedent({ precedent }: { readonly precedent: NonNullable<GuideAnswer['precedent']> }): JSX.Element {
  const { checks, commits, files, project, strong, times: all } = precedent
  const where = project === undefined ? 'here' : `in ${shortName(project)}`
  return (
    <article>
      <h2>
        {commits.length === 0
          ? 'Files that fit these words'
          : all > 1
            ? `Done ${where} ${counted(all, 'time')}`
            : `The closest commit ${where}`}{' '}
        <Badge kind={strong ? 'known' : 'similar'}>Precedent</Badge>
      </h2>
      <ul class="precedent">
        {files
          .filter(({ likely }) => likely)
          .map(({ last, like, line, path, siblings, times }) => (
            <li key={path}>
              {like ? <FilePlus /> : <FileDiff />} {like ? 'Add' : 'Change'}{' '}
              <code>{like || !line ? path : `${path}:${line}`}</code>
              {!like && siblings ? ` and ${siblings} beside it` : ''}{' '}
              <small>
                {last
                  ? `last: ${last.id.slice(0, 7)} ${last.subject}`
                  : like
                    ? `like ${like}`
                    : all > 1 && times > 0 && `${times} of ${all} times`}
              </small>
            </li>
          ))}
        {checks.map(({ run, why }) => (
          <li key={run}>
            <SquareTerminal /> Check with <code>{run}</code> <small>{why}</small>
          </li>
        ))}
        {commits.map(({ at, id, subject }) => (
          <li key={id}>
            <GitCommitHorizontal /> <code>{id.slice(0, 7)}</code> {subject}{' '}
            <small>
              <Time at={at} />
            </small>
          </li>
        ))}
      </ul>
    </article>
  )
}

export function Facts({ facts }: { readonly facts: NonNullable<GuideAnswer['facts']> }): JSX.Element {
  const { kind, rows, title } = facts
  return (
    <article>
      <h2>
        {title} <Badge kind="known">This repository</Badge>
      </h2>
      <ul class="precedent">
        {rows.map(({ body, note, what }) => (
          <li key={what}>
            {kind === 'commands' || kind === 'scripts' ? <code>{what}</code> : <strong>{what}</strong>}{' '}
            <small>{note}</small>
            {body && <p>{body}</p>}
          </li>
        ))}
      </ul>
    </article>
  )
}

export function Page({ page }: { readonly page: NonNullable<GuideAnswer['page']> }): JSX.Element {
  const { destructive = [], file, fits, passage, suspicious = [], title } = page
  return (
    <article>
      <h2>
        {title} <Badge kind={fits ? 'known' : 'similar'}>Page of this repository</Badge>
      </h2>
      {!title.includes(file ?? '') && <p class="meta">{file}</p>}
      <Warnings destructive={destructive} suspicious={suspicious} />
      <Text text={passage} />
    </article>
  )
}
