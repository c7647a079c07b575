import { signal } from '@preact/signals'
import { Copy as CopyIcon } from 'lucide-preact'
import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import type { Lines } from '../../src/answer/render/words.ts'
import { ago } from '../../src/common/moment.ts'
import { api, hasStatus, READ_MS_MAX, session } from './api.ts'
import { confirmed } from './confirm.tsx'
import { reconnects } from './live.ts'

/** Components and helpers shared by the screens. */

export interface Loaded<Data> {
  readonly data: Data | undefined
  readonly error: Error | undefined
  readonly reload: () => void
}

/** Default interval of useApi, because other nodes, tabs and the terminal change what a page shows. */
const REFRESH_MS = 10_000

/**
 * Fetches a path of the API. Repeats the request every `everyMs` while the page is visible, and after a new sign-in or
 * connection. After an error the last data stays, unless the node says that it no longer exists. `everyMs` is null for data that
 * never changes.
 */
export function useApi<Data>(path: string | null, everyMs: number | null = REFRESH_MS): Loaded<Data> {
  const [state, setState] = useState<{ readonly path: string | null; readonly data?: Data; readonly error?: Error }>({
    path,
  })
  const [reloads, setReloads] = useState(0)
  const isSignedIn = session.value === 'valid'
  useEffect(() => {
    if (path === null || !isSignedIn) return undefined
    let isCurrent = true
    // One request at a time, so that a slow response cannot replace a newer one.
    let isLoading = false
    const load = async (): Promise<void> => {
      if (document.hidden || isLoading) return
      isLoading = true
      try {
        const data = await api<Data>('GET', path, { timeoutMs: READ_MS_MAX })
        if (isCurrent) setState({ path, data })
      } catch (error) {
        // An expired session is reported once, at the top of the page.
        if (isCurrent && !hasStatus(error, 401))
          setState((last) => ({
            ...(last.path === path && !hasStatus(error, 404) ? last : {}),
            path,
            error: error as Error,
          }))
      }
      isLoading = false
    }
    const start = (): void => void load()
    start()
    const timer = everyMs === null ? 0 : window.setInterval(start, everyMs)
    // A link that was opened in a background tab loads when the tab is shown.
    document.addEventListener('visibilitychange', start)
    return () => {
      isCurrent = false
      document.removeEventListener('visibilitychange', start)
      clearInterval(timer)
    }
  }, [path, everyMs, reloads, isSignedIn, reconnects.value])
  const isOld = state.path !== path
  useLoading(path !== null && isSignedIn && (isOld || (state.data === undefined && !state.error)))
  return {
    data: isOld ? undefined : state.data,
    error: isOld ? undefined : state.error,
    reload: () => setReloads((count) => count + 1),
  }
}

const loading = signal(0)

/** Makes the screen show placeholders while something that it needs has not arrived. */
export function useLoading(isLoading: boolean): void {
  useEffect(() => {
    if (!isLoading) return undefined
    loading.value += 1
    return () => void (loading.value -= 1)
  }, [isLoading])
}

export const Placeholders = (): JSX.Element | null =>
  loading.value === 0 ? null : (
    <div class="placeholders" role="progressbar" aria-label="Loading">
      <i />
      <i />
      <i />
    </div>
  )

/** Shows an error and the next step. */
export function Problem({ error }: { readonly error: Error | undefined }): JSX.Element | null {
  if (!error) return null
  return (
    <p class="notice bad" role="alert">
      {error.message}
    </p>
  )
}

interface Task {
  readonly isBusy: boolean
  readonly error: Error | undefined
  readonly start: (run: () => Promise<unknown>) => void
  readonly clearError: () => void
}

/** Runs one request at a time, and keeps its error. */
export function useTask(): Task {
  const [state, setState] = useState<'idle' | 'busy' | Error>('idle')
  const isRunning = useRef(false)
  const start = async (run: () => Promise<unknown>): Promise<void> => {
    if (isRunning.current) return
    isRunning.current = true
    setState('busy')
    try {
      await run()
      setState('idle')
    } catch (error) {
      setState(error as Error)
    }
    isRunning.current = false
  }
  return {
    isBusy: state === 'busy',
    error: state instanceof Error ? state : undefined,
    start: (run) => void start(run),
    clearError: () => setState(isRunning.current ? 'busy' : 'idle'),
  }
}

/** Returns a submit handler that passes the form's fields to `run`, as a task. */
export const submitTo =
  (task: Task, run: (fields: Readonly<Record<string, string>>) => Promise<unknown>) =>
  (event: Event): void => {
    event.preventDefault()
    const fields = fieldsOf(event)
    task.start(() => run(fields))
  }

/** Ignores the second click of a double click, which would repeat a fast action or hit the button that replaced it. */
export const singleClick =
  (handle: () => void) =>
  ({ detail }: MouseEvent): void => {
    if (detail < 2) handle()
  }

/** Ref callback that focuses an element when it appears. */
export const focusOnMount = (element: HTMLElement | null): void => element?.focus()

/** Button that runs an API call and shows its error. `confirm`: text of a confirmation dialog. `kind`: classes of the button. */
export function Action({
  children,
  confirm,
  kind = '',
  run,
}: {
  readonly run: () => Promise<unknown>
  readonly confirm?: string
  readonly kind?: string
  readonly children: ComponentChildren
}): JSX.Element {
  const { error, isBusy, start } = useTask()
  const act = async (): Promise<void> => {
    if (!confirm || isBusy || (await confirmed(confirm, children, kind.includes('danger') ? 'danger' : 'primary')))
      start(run)
  }
  return (
    <span class="action">
      {/* A disabled button would lose the keyboard focus. */}
      <button type="button" class={kind} aria-disabled={isBusy} onClick={singleClick(() => void act())}>
        {children}
      </button>
      <Problem error={error} />
    </span>
  )
}

export function Copy({ label = 'Copy', text }: { readonly text: string; readonly label?: string }): JSX.Element {
  const [result, setResult] = useState<string>()
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text)
      setResult('Copied')
    } catch {
      setResult('The browser refused to copy')
    }
    setTimeout(() => setResult(undefined), 2_000)
  }
  return (
    <button type="button" class="small quiet" aria-live="polite" onClick={() => void copy()}>
      <CopyIcon />
      {result ?? label}
    </button>
  )
}

export const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

/** Shows each line as a paragraph of the class `kind`. */
export const Paragraphs = ({ kind, lines }: { readonly lines: Lines; readonly kind?: string }): JSX.Element => (
  <>{lines.map((line) => line && <p class={kind}>{capitalised(line)}</p>)}</>
)

/** The title of a screen, with its main actions. */
export function Heading({
  about,
  children,
  title,
}: {
  readonly title: string
  readonly about?: ComponentChildren
  readonly children?: ComponentChildren
}): JSX.Element {
  useEffect(() => {
    document.title = `${title} · mcp-swarm`
  }, [title])
  return (
    <div class="heading">
      <div>
        <h1>{title}</h1>
        {about && <p>{about}</p>}
      </div>
      {children && <div class="row">{children}</div>}
    </div>
  )
}

/** A control with its label, and a hint below it. The control gets the attributes that connect it to both. */
export function Field({
  children,
  hint,
  label,
}: {
  readonly label: string
  readonly hint?: ComponentChildren
  readonly children: (control: { readonly id: string; readonly 'aria-describedby'?: string }) => JSX.Element
}): JSX.Element {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children(hint ? { id, 'aria-describedby': `${id}-hint` } : { id })}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  )
}

/** A headline figure, for a container of the class `tiles`. */
export function Tile({
  children,
  figure,
  href,
}: {
  readonly figure: string
  readonly href?: string
  readonly children: ComponentChildren
}): JSX.Element {
  const Tag = href ? 'a' : 'div'
  return (
    <Tag class="tile" href={href}>
      <b>{figure}</b>
      {children}
    </Tag>
  )
}

export const Empty = ({ children }: { readonly children: ComponentChildren }): JSX.Element => (
  <p class="empty">{children}</p>
)

/** Title of a column. Figures are aligned right, and a column of buttons has an empty title. */
type Column = string | { readonly figure: string }

const headerOf = (column: Column): JSX.Element =>
  column === '' ? <td /> : typeof column === 'string' ? <th>{column}</th> : <th class="figure">{column.figure}</th>

/** Table that scrolls sideways, also by keyboard, when it is wider than the page. */
export const Table = ({
  children,
  columns,
  kind = '',
  label,
}: {
  readonly label: string
  readonly columns?: readonly Column[]
  readonly kind?: string
  readonly children: ComponentChildren
}): JSX.Element => (
  <div class="table" role="group" aria-label={label} tabIndex={0}>
    <table class={kind}>
      {columns && (
        <thead>
          <tr>{columns.map(headerOf)}</tr>
        </thead>
      )}
      <tbody>{children}</tbody>
    </table>
  </div>
)

export const Badge = ({
  kind,
  children,
}: {
  readonly kind: string
  readonly children: ComponentChildren
}): JSX.Element => <span class={`badge ${kind}`}>{children}</span>

/** Current time; updates the relative times on screens that do not change otherwise. */
const now = signal(Date.now())
setInterval(() => (now.value = Date.now()), 5_000)

/** Returns the time since a moment, such as "3 min". */
export const elapsed = (since: string | number): string =>
  ago(Math.max(now.value, Date.now()) - new Date(since).getTime())

/** Returns the date of a moment, such as "Jan 9, 2027". */
export const day = (at: string | null | undefined): string =>
  at ? new Date(at).toLocaleDateString('en', { dateStyle: 'medium' }) : ''

export const Time = ({ at }: { readonly at: string | number }): JSX.Element => {
  const date = new Date(at)
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString()}>
      {elapsed(at)} ago
    </time>
  )
}

export const number = (value: number): string => value.toLocaleString('en')

/** Tabs as links, so that each has its own address. */
export function Tabs({
  current,
  tabs,
}: {
  readonly current: string
  readonly tabs: readonly (readonly [address: string, name: string])[]
}): JSX.Element {
  return (
    <nav class="tabs" aria-label="Tabs">
      {tabs.map(([address, name]) => (
        <a key={address} href={address} aria-current={address === current ? 'page' : undefined}>
          {name}
        </a>
      ))}
    </nav>
  )
}

/** Returns the text fields of a submitted form. */
export const fieldsOf = (event: Event): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...new FormData(event.currentTarget as HTMLFormElement)].flatMap(([name, value]) =>
      typeof value === 'string' ? [[name, value]] : [],
    ),
  )
