import { GitCommitHorizontal, ThumbsDown, ThumbsUp } from 'lucide-preact'
import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import * as say from '../../src/answer/render/words.ts'
import { api } from '../shared/api.ts'
import { OtherVersions, Warnings } from '../knowledge/item-text.tsx'
import { Action, Badge, capitalised, Paragraphs, Time, useApi } from '../shared/parts.tsx'
import type { Answer, Fix, FoundGuide, Reply } from '../shared/types.ts'

type Found = Omit<Fix, 'copies'> & (Fix | FoundGuide)

/** Shows a fix or a guide of an answer around its advice, with its evidence and the buttons for an outcome. */
export function FoundCard({
  children,
  found: given,
  nodes,
  receipt,
}: Pick<Answer, 'nodes' | 'receipt'> & { readonly found: Found; readonly children: ComponentChildren }): JSX.Element {
  // A new answer could leave out the item that was just reported on, so only its evidence is renewed.
  const [reported, setReported] = useState<Pick<Fix, 'doubt' | 'evidence'>>()
  useEffect(() => setReported(undefined), [receipt])
  const renew = async (): Promise<void> => {
    const { evidence, failed } = (await api<Reply<'GET /v1/items/:id'>>('GET', `/v1/items/${given.id}`)).trust
    setReported({ evidence, doubt: failed ? 'failed' : given.doubt === 'guest' ? 'guest' : undefined })
  }
  const found = { ...given, ...reported }
  const { band, doubt, evidence, file, from, id, origin, overwrites, starter, title, visibility } = found
  const [why, differs, ...conditions] = say.matchLines({ ...found, evidence: { text: null } })
  const [commit, project] = [say.commitText(found), say.projectText(found)]
  const isPossible = band === 'similar'
  return (
    <article>
      <h2>
        {file ? (
          title
        ) : (
          <a class="title" href={`#/knowledge/${id}`}>
            {title}
          </a>
        )}{' '}
        <Badge kind={band}>{capitalised(say.bandText(found))}</Badge>{' '}
        {doubt && <Badge kind="warn">{say.DOUBTS[doubt]}</Badge>} {visibility && <Badge kind="">{visibility}</Badge>}
      </h2>
      <p class="meta">
        {project && <span>{project}</span>}
        <span>
          {file ? (
            `${file} in this repository`
          ) : starter ? (
            'built in'
          ) : (
            <>
              {from.node}
              {from.editor && ` (edited by ${from.editor})`}, <Time at={from.at} />
            </>
          )}
        </span>
        {evidence.text && <span>{evidence.text}</span>}
      </p>
      <Warnings destructive={found.destructive} suspicious={found.suspicious} />
      <Paragraphs kind="notice warn" lines={[overwrites && say.overwritesText(overwrites)]} />
      <OtherVersions copies={found.copies} />
      {/* What speaks against a possible match must be read before its steps. */}
      <Paragraphs kind="about" lines={[isPossible && differs, ...conditions]} />
      {children}
      {commit && (
        <p>
          <GitCommitHorizontal /> {capitalised(commit)}
        </p>
      )}
      {origin?.changes && <pre>{origin.changes}</pre>}
      <footer>
        {!file && <Outcome key={receipt} found={found} receipt={receipt} onChange={renew} />}
        <details>
          <summary>Why it matched</summary>
          <Paragraphs
            kind="about"
            lines={[why, !isPossible && differs, nodes && `searched on ${nodes.map(({ name }) => name).join(', ')}`]}
          />
        </details>
      </footer>
    </article>
  )
}

const RESULTS: Readonly<Record<string, string>> = {
  partly: 'partly worked',
  inapplicable: 'does not fit this problem',
}

function Outcome({
  found: { band, general, id, starter },
  onChange,
  receipt,
}: Pick<Answer, 'receipt'> & { readonly found: Found; readonly onChange: () => Promise<void> }): JSX.Element {
  // The receipt names the version that is shown, which a colleague may have edited since.
  const shown = !starter && receipt ? { receipt } : undefined
  const path = `/v1/items/${id}/outcome?${new URLSearchParams(shown)}`
  const { data, reload } = useApi<Reply<'GET /v1/items/:id/outcome'>>(path, null)
  const [note, setNote] = useState<string>()
  const send = (method: string, to: string, body?: object) => async (): Promise<void> => {
    setNote((await api<{ readonly note?: string }>(method, to, { body })).note)
    reload()
    await onChange()
  }
  const report = (result: string) => send('POST', '/v1/outcomes', { item: id, result, ...shown })
  // A possible match may still be right for its own problem.
  const failure = band === 'similar' && !general ? 'inapplicable' : 'failed'
  return (
    <div class="row">
      <Action kind="small" run={report('worked')}>
        <ThumbsUp /> It worked
      </Action>
      <Action kind="small" run={report(failure)}>
        <ThumbsDown /> It failed
      </Action>
      <small role="status">
        {data?.outcome && (
          <>
            You reported that it {RESULTS[data.outcome.result] ?? data.outcome.result}, <Time at={data.outcome.at} />
            .{' '}
          </>
        )}
        {note && `${capitalised(note)}.`}
      </small>
      {data?.outcome && (
        <Action kind="small quiet" run={send('DELETE', path)}>
          Undo
        </Action>
      )}
    </div>
  )
}
