import {
  Archive,
  Check,
  CircleCheck,
  CircleDashed,
  Eraser,
  FolderGit2,
  GitCommitHorizontal,
  Pencil,
  Shrink,
  Undo2,
} from 'lucide-preact'
import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { counted } from '../../src/common/text.ts'
import { api, hasStatus } from '../shared/api.ts'
import { Inline } from '../shared/markdown.tsx'
import { Badge, Empty, Problem, singleClick, Time, useApi, useTask } from '../shared/parts.tsx'
import { shortName } from '../projects/projects.tsx'
import { go } from '../shared/route.ts'
import type { Reply } from '../shared/types.ts'

export type WeekFix = Reply<'GET /v1/week'>['items'][number]

export const useWeek = (everyMs: number | null) => useApi<Reply<'GET /v1/week'>>('/v1/week', everyMs)
export const needsReview = ({ automatic, decision }: WeekFix): boolean => automatic && decision === null

/** Shows where a fix comes from, and how it has fared. */
export const FixFacts = ({
  fix: { agent, at, author, commit, editor, evidence, project, warnings },
}: {
  readonly fix: WeekFix
}): JSX.Element => (
  <p class="meta">
    {project !== null && (
      <span>
        <FolderGit2 /> {project === '' ? 'another project' : shortName(project)}
      </span>
    )}
    <span>
      {author}
      {agent && !agent.startsWith('mcp-swarm') && ` with ${agent}`}
      {editor && ` (edited by ${editor})`}, <Time at={at} />
    </span>
    {commit && (
      <span>
        <GitCommitHorizontal /> {commit.id.slice(0, 7)} {commit.subject}
      </span>
    )}
    <span>{evidence ?? 'not tried again yet'}</span>
    {warnings.map((text) => (
      <Badge key={text} kind="warn">
        {text}
      </Badge>
    ))}
  </p>
)

/** A fix as the review has left it. `done` says what cannot be undone here. */
type Reviewed = WeekFix & { readonly done?: string }

/**
 * Lists the week's captured fixes and lessons. The list is read once and a decided row stays, so that nothing moves below
 * the reviewer's hands.
 */
export function Week(): JSX.Element {
  const { data, error } = useWeek(null)
  const [changed, setChanged] = useState<Readonly<Record<string, Reviewed>>>({})
  const [showsAll, setShowsAll] = useState(false)
  const list = useRef<HTMLUListElement>(null)
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => (list.current ? handleKey(event, list.current) : undefined)
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [])
  if (!data) return <Problem error={error} />
  const all = data.items.filter(({ automatic, decision }) => automatic || decision !== null)
  const fixes = all.filter((fix) => showsAll || needsReview(fix)).map((fix): Reviewed => changed[fix.id] ?? fix)
  const open = fixes.filter((fix) => needsReview(fix) && !fix.done).length
  return (
    <>
      <div class="row">
        <h2 class="count" aria-live="polite">
          {counted(open, 'fix', 'fixes')} to review
        </h2>
        <label class="last">
          <input type="checkbox" checked={showsAll} onChange={() => setShowsAll(!showsAll)} /> Show reviewed ones
        </label>
      </div>
      {data.more && <p class="notice">Only the newest fixes of this week are listed.</p>}
      {fixes.length === 0 ? (
        <Empty>
          Nothing waits. Fixes that agents and <code>mcp-swarm run</code> save appear here for a week.
        </Empty>
      ) : (
        <>
          <p class="about keys">
            <kbd>j</kbd> <kbd>k</kbd> move · <kbd>y</kbd> keep · <kbd>e</kbd> edit · <kbd>n</kbd> narrow ·{' '}
            <kbd>r</kbd> retire · <kbd>x</kbd> erase · <kbd>u</kbd> undo
          </p>
          <ul class="list week" ref={list}>
            {fixes.map((fix) => (
              <Row key={fix.id} fix={fix} onChange={(next) => setChanged((last) => ({ ...last, [fix.id]: next }))} />
            ))}
          </ul>
        </>
      )}
    </>
  )
}

/** Moves between the rows, or presses the button of the focused row that has the key. */
function handleKey(event: KeyboardEvent, list: HTMLElement): void {
  const { altKey, ctrlKey, key, metaKey, repeat } = event
  if (altKey || ctrlKey || metaKey || list.querySelector('dialog[open]')) return
  const row = list.querySelector(':scope > li:focus-within')
  const step =
    key === 'j' || (row && key === 'ArrowDown')
      ? 'nextElementSibling'
      : key === 'k' || (row && key === 'ArrowUp')
        ? 'previousElementSibling'
        : undefined
  const next = step && (row ? row[step] : list.firstElementChild)
  const button =
    step || repeat ? undefined : row?.querySelector<HTMLElement>(`[aria-keyshortcuts="${CSS.escape(key)}"]`)
  if (step ?? button) event.preventDefault()
  if (next instanceof HTMLElement) next.focus()
  button?.click()
}

function Row({ fix, onChange }: { readonly fix: Reviewed; readonly onChange: (fix: Reviewed) => void }): JSX.Element {
  const { cause, commands, decision, done, id, own, project, remedy, title, version, visibility } = fix
  const { error, start } = useTask()
  const [asked, setAsked] = useState<'erase' | 'narrow'>()
  const row = useRef<HTMLLIElement>(null)
  const apply =
    (work: () => Promise<Reviewed>, movesOn = true) =>
    (): void => {
      setAsked(undefined)
      // The focus moves at once, so that the next key is for the next fix.
      ;((movesOn && (row.current?.nextElementSibling as HTMLElement | null)) || row.current)?.focus()
      start(() => work().then(onChange, showCurrent))
    }
  /** Shows the current version of a fix that another node has changed, so that the next decision is about that one. */
  const showCurrent = async (refusal: unknown): Promise<void> => {
    if (!hasStatus(refusal, 409)) throw refusal
    const current = (await api<Reply<'GET /v1/week'>>('GET', '/v1/week')).items.find((one) => one.id === id)
    if (!current) return go(`/knowledge/${id}`)
    onChange(current)
    row.current?.focus()
    throw refusal
  }
  const decide = (next: WeekFix['decision']) => (): Promise<Reviewed> =>
    api('PUT', `/v1/week/${id}`, { body: { decision: next } })
  const change = (verb: string, body: object, result: string) => async (): Promise<Reviewed> => {
    await api('POST', `/v1/items/${id}/${verb}`, { body, headers: { 'if-match': `"${version}"` } })
    return { ...fix, done: result }
  }
  const toProject = async (): Promise<Reviewed> => {
    await change('publish', { visibility: 'project', project }, '')()
    return decide('keep')()
  }
  const button = (key: string, label: JSX.Element, press: () => void, kind = 'quiet'): JSX.Element => (
    <button type="button" class={`small ${kind}`} aria-keyshortcuts={key} onClick={singleClick(press)}>
      {label}
    </button>
  )
  const state = done ?? (decision && { keep: 'kept', retire: 'retired' }[decision])
  return (
    <li ref={row} tabIndex={-1} class={state ? 'decided good' : ''}>
      {state ? <CircleCheck /> : <CircleDashed />}
      <div class="entry">
        <a class="title" href={`#/knowledge/${id}`}>
          {title}
        </a>{' '}
        {visibility !== 'swarm' && <Badge kind="">{visibility}</Badge>}{' '}
        <span role="status">{state && <Badge kind="good">{state}</Badge>}</span>
        {!state && (
          <dl class="pairs">
            {cause && (
              <>
                <dt>Cause</dt>
                <dd class="text">
                  <Inline text={cause} />
                </dd>
              </>
            )}
            <dt>Remedy</dt>
            <dd class="text">
              <Inline text={remedy} />
            </dd>
            {commands.some((run) => !remedy?.includes(`\`${run}\``)) && (
              <>
                <dt>Runs</dt>
                <dd>
                  <pre>{commands.join('\n')}</pre>
                </dd>
              </>
            )}
          </dl>
        )}
        <FixFacts fix={fix} />
        <Problem error={error} />
        {!state && (
          <div class="row">
            {button(
              'y',
              <>
                <Check /> Keep
              </>,
              apply(decide('keep')),
              '',
            )}
            {button(
              'e',
              <>
                <Pencil /> Edit
              </>,
              () => go(`/knowledge/${id}/edit`),
            )}
            {visibility !== 'private' &&
              button(
                'n',
                <>
                  <Shrink /> Narrow
                </>,
                () => setAsked('narrow'),
              )}
            {project !== null &&
              button(
                'r',
                <>
                  <Archive /> Retire
                </>,
                apply(decide('retire')),
              )}
            {button(
              'x',
              <>
                <Eraser /> Erase
              </>,
              () => setAsked('erase'),
            )}
          </div>
        )}
      </div>
      {decision &&
        !done &&
        button(
          'u',
          <>
            <Undo2 /> Undo
          </>,
          apply(decide(null), false),
        )}
      {asked && (
        <dialog ref={showModal} aria-label={`${asked} ${title}`} onClose={() => setAsked(undefined)}>
          <p>
            {asked === 'erase'
              ? `Erase "${title}" with all its versions${visibility === 'private' ? '' : ' on every node'}? This cannot be undone.`
              : `Who should get "${title}"? For this machine only, the other nodes erase it.`}
          </p>
          <form method="dialog" class="row">
            {asked === 'erase' && (
              <button type="button" class="danger" onClick={closing(apply(change('erase', {}, 'erased')))}>
                Erase
              </button>
            )}
            {asked === 'narrow' && project && visibility === 'swarm' && (
              <button type="button" onClick={closing(apply(toProject))}>
                Only its project
              </button>
            )}
            {asked === 'narrow' && own && (
              <button type="button" onClick={closing(apply(change('erase', { keep_private: true }, 'made private')))}>
                Only this machine
              </button>
            )}
            <button type="submit" autofocus>
              Cancel
            </button>
          </form>
        </dialog>
      )}
    </li>
  )
}

const showModal = (dialog: HTMLDialogElement | null): void => dialog?.showModal()

/** Closes the dialog of a button first, because nothing outside of it can get the focus. */
const closing =
  (press: () => void) =>
  ({ currentTarget }: Event): void => {
    ;(currentTarget as HTMLElement).closest('dialog')?.close()
    press()
  }
