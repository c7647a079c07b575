import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from './api.ts'
import { Action, Badge, Empty, focusOnMount, Problem, submitTo, Table, Time, useApi, useTask } from './parts.tsx'
import type { Reply } from './types.ts'

/** Settings of the node that serves the page: those in use, and the file that the next start reads. */

type Setting = Reply<'GET /v1/config'>['settings'][number]
type SettingsFile = Reply<'GET /v1/config/file'>

const textOf = (value: unknown): string =>
  value === null
    ? ''
    : Array.isArray(value)
      ? value.join(', ')
      : typeof value === 'string'
        ? value
        : JSON.stringify(value)
const shown = (value: unknown): string => textOf(value) || '–'

/** Renders a description from the manual, which is Markdown. */
const Meaning = ({ text }: { readonly text: string }): JSX.Element => (
  <small>
    {text
      .replaceAll('**', '')
      .split('`')
      .map((part, at) => (at % 2 === 1 ? <code key={at}>{part}</code> : part))}
  </small>
)

export function NodeSettings(): JSX.Element {
  const { data, error } = useApi<Reply<'GET /v1/config'>>('/v1/config')
  const { data: file, error: fileError, reload } = useApi<SettingsFile>('/v1/config/file')
  const [words, setWords] = useState('')
  const [isOnlySet, setOnlySet] = useState(false)
  const change = (body: object): Promise<void> => api('PUT', '/v1/config/file', { body }).then(reload)
  const next = new Map(file?.next.map((one) => [one.key, one]))
  // A role that is not set comes from the certificate, so it can differ from the default.
  const isPending = ({ from, key, value }: Setting): boolean =>
    next.has(key) &&
    (from !== 'default' || next.get(key)?.from !== from) &&
    JSON.stringify(next.get(key)?.value) !== JSON.stringify(value)
  // Flags may or may not be repeated at the next start.
  const pending = data?.settings.filter((one) => one.from !== 'the command line' && isPending(one)) ?? []
  const rows = data?.settings.filter(
    (one) =>
      `${one.key} ${one.meaning}`.toLowerCase().includes(words.toLowerCase()) &&
      (!isOnlySet || one.from !== 'default' || pending.includes(one)),
  )
  return (
    <>
      <Problem error={error ?? fileError} />
      {pending.length > 0 && (
        <p class="notice info">
          {pending.map(({ key }) => key).join(', ')} {pending.length === 1 ? 'changes' : 'change'} with the next
          start: <code>mcp-swarm restart</code>
        </p>
      )}
      <p class="row">
        <label>
          Filter <input type="search" value={words} onInput={({ currentTarget }) => setWords(currentTarget.value)} />
        </label>
        <label>
          <input
            type="checkbox"
            checked={isOnlySet}
            onChange={({ currentTarget }) => setOnlySet(currentTarget.checked)}
          />{' '}
          Hide defaults
        </label>
      </p>
      {rows?.length === 0 && <Empty>No setting matches.</Empty>}
      {data && (
        <Table label="Settings" kind="stacked" columns={['Setting', 'Value', 'From', '']}>
          {data.settings.map((one) => (
            <Row
              key={one.key}
              isListed={rows?.includes(one) ?? false}
              setting={one}
              next={pending.includes(one) ? next.get(one.key) : undefined}
              isInFile={next.get(one.key)?.from === file?.path}
              change={file?.text == null ? undefined : change}
            />
          ))}
        </Table>
      )}
      {file && file.text !== null && <FileEditor file={file} change={change} reload={reload} />}
    </>
  )
}

/** The API shows this text in place of a secret. */
const HIDDEN = '(set)'

function Row({
  change,
  isInFile,
  isListed,
  next,
  setting: { from, key, meaning, value },
}: {
  readonly setting: Setting
  /** The value after the next start, if it differs. */
  readonly next: Setting | undefined
  readonly isInFile: boolean
  /** False if the filter excludes the setting; the row stays while it is edited. */
  readonly isListed: boolean
  /** Undefined if the caller may not change the file. */
  readonly change: ((body: object) => Promise<void>) | undefined
}): JSX.Element | null {
  const [text, setText] = useState<string>()
  const initial = textOf((next ?? { value }).value)
  const task = useTask()
  const save = async (to: string | null): Promise<void> => {
    if (to?.includes(HIDDEN)) throw new Error(`The secret is hidden. Replace ${HIDDEN} with it before you save.`)
    await change?.({ key, value: to })
    setText(undefined)
  }
  if (!isListed && text === undefined) return null
  return (
    <tr>
      <td class="wide">
        <b>{key}</b>
        <br />
        {meaning && <Meaning text={meaning} />}
      </td>
      <td>
        {text === undefined ? (
          <span class="row">
            {shown(value)}
            {next && <Badge kind="warn">after restart: {shown(next.value)}</Badge>}
          </span>
        ) : (
          <form class="row" onSubmit={submitTo(task, () => save(text))} data-unsaved={text !== initial}>
            <input
              aria-label={key}
              value={text}
              ref={focusOnMount}
              onInput={({ currentTarget }) => setText(currentTarget.value)}
            />
            <button type="submit" class="primary" aria-disabled={task.isBusy}>
              Save
            </button>
            {isInFile && <Action run={() => save(null)}>Use the default</Action>}
            <button type="button" onClick={() => setText(undefined)}>
              Cancel
            </button>
            {(from === 'the command line' || from.startsWith('MCP_SWARM_')) && (
              <small>This saves to the settings file, but the value from {from} takes precedence.</small>
            )}
            <Problem error={task.error} />
          </form>
        )}
      </td>
      <td>{from === 'default' ? <small>default</small> : from}</td>
      <td>
        {change && text === undefined && (
          <button
            type="button"
            class="small"
            aria-label={`Change ${key}`}
            onClick={() => (task.clearError(), setText(initial))}
          >
            Change
          </button>
        )}
      </td>
    </tr>
  )
}

/** Edits the settings file as text, and lists its earlier versions. */
function FileEditor({
  change,
  reload,
  file: { path, text, versions },
}: {
  readonly file: SettingsFile
  readonly change: (body: object) => Promise<void>
  readonly reload: () => void
}): JSX.Element {
  /** The typed text, and the file's text when typing began. */
  const [draft, setDraft] = useState<{ readonly text: string; readonly base: string | null }>()
  const value = draft?.text ?? text ?? ''
  const save = async (): Promise<void> => {
    const latest = await api<SettingsFile>('GET', '/v1/config/file')
    if (latest.text !== draft?.base) {
      setDraft((typed) => typed && { ...typed, base: latest.text })
      reload()
      throw new Error(
        'The file was changed while you were editing it. Save again to overwrite it, or cancel to see it.',
      )
    }
    await change({ text: value })
    setDraft((typed) => (typed && typed.text !== value ? { ...typed, base: value } : undefined))
  }
  // The API counts versions from the newest, so each change of the file shifts their numbers.
  const restore = async (at: string): Promise<void> => {
    const latest = await api<SettingsFile>('GET', '/v1/config/file')
    const index = latest.versions.findIndex((one) => one.at === at)
    if (index < 0) throw new Error('This version was removed to make room for newer ones.')
    await change({ restore: index + 1 })
  }
  return (
    <details data-unsaved={draft !== undefined && draft.text !== text}>
      <summary>Settings file and its earlier versions</summary>
      <label for="settings-file">{path}</label>
      <textarea
        id="settings-file"
        rows={Math.min(24, Math.max(6, value.split('\n').length + 1))}
        spellcheck={false}
        value={value}
        onInput={({ currentTarget }) => setDraft({ text: currentTarget.value, base: draft?.base ?? text })}
      />
      {draft && (
        <p class="row">
          <Action kind="primary" run={save}>
            Check and save
          </Action>
          <button type="button" onClick={() => setDraft(undefined)}>
            Cancel
          </button>
        </p>
      )}
      {versions.length === 0 && <p>There is no earlier version.</p>}
      <ul class="plain">
        {versions.map(({ at }) => (
          <li key={at} class="row">
            <span>
              replaced <Time at={at} />
            </span>
            <Action run={() => restore(at)}>Restore</Action>
          </li>
        ))}
      </ul>
    </details>
  )
}
