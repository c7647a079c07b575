import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from './api.ts'
import { Action, Badge, Empty, Problem, Time, useApi } from './parts.tsx'

/** Settings of the node that serves the page: those in use, and the file that the next start reads. */

interface Setting {
  readonly key: string
  readonly value: unknown
  readonly from: string
  readonly meaning: string
}
interface File {
  readonly path: string
  /** Null without the right to read it. */
  readonly text: string | null
  readonly versions: readonly { readonly at: string }[]
  readonly next: readonly Setting[]
}

const textOf = (value: unknown): string =>
  value === null
    ? ''
    : Array.isArray(value)
      ? value.join(', ')
      : typeof value === 'string'
        ? value
        : JSON.stringify(value)
const shown = (value: unknown): string => textOf(value) || '–'

/** The texts come from the manual, with its code marks. */
const Meaning = ({ text }: { readonly text: string }): JSX.Element => (
  <small>
    {text
      .replaceAll('**', '')
      .split('`')
      .map((part, at) => (at % 2 === 1 ? <code key={at}>{part}</code> : part))}
  </small>
)

export function NodeSettings(): JSX.Element {
  const { data, error } = useApi<{ readonly settings: readonly Setting[] }>('/v1/config')
  const { data: file, reload } = useApi<File>('/v1/config/file')
  const [words, setWords] = useState('')
  const [isOnlySet, setOnlySet] = useState(false)
  const change = (body: object): Promise<void> => api('PUT', '/v1/config/file', { body }).then(reload)
  const next = new Map(file?.next.map((one) => [one.key, one]))
  const isPending = ({ key, value }: Setting): boolean =>
    next.has(key) && JSON.stringify(next.get(key)?.value) !== JSON.stringify(value)
  // Flags may or may not be repeated at the next start.
  const pending = data?.settings.filter((one) => one.from !== 'the command line' && isPending(one)) ?? []
  const rows = data?.settings.filter(
    (one) =>
      `${one.key} ${one.meaning}`.toLowerCase().includes(words.toLowerCase()) &&
      (!isOnlySet || one.from !== 'default' || pending.includes(one)),
  )
  return (
    <>
      <Problem error={error} />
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
          Only those that are set
        </label>
      </p>
      {rows?.length === 0 && <Empty>No setting matches.</Empty>}
      {rows && rows.length > 0 && (
        <table class="stacked">
          <thead>
            <tr>
              <th>Setting</th>
              <th>Value</th>
              <th>From</th>
              <td />
            </tr>
          </thead>
          <tbody>
            {rows.map((one) => (
              <Row
                key={one.key}
                setting={one}
                next={pending.includes(one) ? next.get(one.key) : undefined}
                isInFile={next.get(one.key)?.from === file?.path}
                change={file?.text == null ? undefined : change}
              />
            ))}
          </tbody>
        </table>
      )}
      {file && file.text !== null && <AsText key={file.text} file={file} change={change} />}
    </>
  )
}

function Row({
  change,
  isInFile,
  next,
  setting: { from, key, meaning, value },
}: {
  readonly setting: Setting
  /** The value after the next start, if it differs. */
  readonly next: Setting | undefined
  readonly isInFile: boolean
  /** Undefined without the right to change it. */
  readonly change: ((body: object) => Promise<void>) | undefined
}): JSX.Element {
  const [text, setText] = useState<string>()
  const save = (to: string | null) => () =>
    change?.({ key, value: to }).then(() => setText(undefined)) ?? Promise.resolve()
  return (
    <tr>
      <td class="wide">
        <b>{key}</b>
        <br />
        <Meaning text={meaning} />
      </td>
      <td>
        {text === undefined ? (
          <span class="row">
            {shown(value)}
            {next && <Badge kind="warn">after restart: {shown(next.value)}</Badge>}
          </span>
        ) : (
          <span class="row">
            <input
              aria-label={key}
              value={text}
              ref={(input) => input?.focus()}
              onInput={({ currentTarget }) => setText(currentTarget.value)}
            />
            <Action kind="primary" run={save(text)}>
              Save
            </Action>
            {isInFile && <Action run={save(null)}>Use the default</Action>}
            <button type="button" onClick={() => setText(undefined)}>
              Cancel
            </button>
          </span>
        )}
      </td>
      <td>{from === 'default' ? <small>default</small> : from}</td>
      <td>
        {change && text === undefined && (
          <button
            type="button"
            class="small"
            aria-label={`Change ${key}`}
            onClick={() => setText(textOf((next ?? { value }).value))}
          >
            Change
          </button>
        )}
      </td>
    </tr>
  )
}

/** The file itself, with its earlier versions. */
function AsText({
  change,
  file: { path, text, versions },
}: {
  readonly file: File
  readonly change: (body: object) => Promise<void>
}): JSX.Element {
  const [draft, setDraft] = useState(text ?? '')
  return (
    <details>
      <summary>As text, and earlier versions</summary>
      <label for="settings-file">{path}</label>
      <textarea
        id="settings-file"
        rows={Math.min(24, Math.max(6, draft.split('\n').length + 1))}
        spellcheck={false}
        value={draft}
        onInput={({ currentTarget }) => setDraft(currentTarget.value)}
      />
      {draft !== text && (
        <p class="row">
          <Action kind="primary" run={() => change({ text: draft })}>
            Check and save
          </Action>
          <button type="button" onClick={() => setDraft(text ?? '')}>
            Cancel
          </button>
        </p>
      )}
      {versions.length === 0 && <p>There is no earlier version.</p>}
      <ul class="plain">
        {versions.map(({ at }, index) => (
          <li key={at} class="row">
            <span>
              replaced <Time at={at} />
            </span>
            <Action run={() => change({ restore: index + 1 })}>Restore</Action>
          </li>
        ))}
      </ul>
    </details>
  )
}
