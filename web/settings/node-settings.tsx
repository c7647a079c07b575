import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from '../shared/api.ts'
import { Empty, Problem, useApi } from '../shared/parts.tsx'
import { route } from '../shared/route.ts'
import { entriesOf, type SettingField, SettingRow, textOf, valueText } from './setting-row.tsx'
import { FileEditor, type SettingsFile, Versions } from './settings-file.tsx'
import type { Reply, Status } from '../shared/types.ts'

/* Settings of the node that serves the page: those in use, and the file that the next start reads. */

type Running = Reply<'GET /v1/config'>['settings'][number]

/** The API shows this text in place of a secret. */
const HIDDEN = '(set)'

/** The order of a list does not matter. */
const isSame = (a: unknown, b: unknown): boolean =>
  entriesOf(textOf(a)).toSorted().join() === entriesOf(textOf(b)).toSorted().join()

/** Compares a setting of the running node with the file and the next start. */
function stateOf(field: SettingField, running: Running, file: SettingsFile) {
  const saved = file.saved.find(({ key }) => key === field.key)
  const next = file.next.find(({ key }) => key === field.key) ?? running
  // A restart repeats the flags.
  const isFlag = running.from === 'the command line'
  const isStronger = next.from.startsWith('MCP_SWARM_') || (saved !== undefined && next.from !== file.path)
  // A role that is not set comes from the certificate, so it can differ from the default.
  const isDefault = running.from === 'default' && next.from === 'default'
  const coming = isFlag || isDefault ? running.value : next.value
  return {
    field,
    running,
    saved,
    coming,
    isDefault,
    isPending: !field.fixed && !isSame(coming, running.value),
    /** The source that takes precedence over the file. */
    overriddenBy: isFlag ? (field.flag ?? running.from) : isStronger ? next.from : undefined,
  }
}
type State = ReturnType<typeof stateOf>

export function NodeSettings(): JSX.Element {
  const { data, error } = useApi<Reply<'GET /v1/config'>>('/v1/config')
  const { data: file, error: fileError, reload } = useApi<SettingsFile>('/v1/config/file')
  const name = useApi<Status>('/v1/status', null).data?.node.name
  const [words, setWords] = useState(route.value.query.get('filter') ?? '')
  const [isOnlySet, setOnlySet] = useState(false)
  if (!data || !file) return <Problem error={error ?? fileError} />
  const change = (body: object): Promise<void> => api('PUT', '/v1/config/file', { body }).then(reload)
  // A node that was never given a name has that of its host.
  const settings = data.settings.map((one) => (one.key === 'name' ? { ...one, value: name } : one))
  const states = file.fields.flatMap((field) =>
    settings.filter(({ key }) => key === field.key).map((running) => stateOf(field, running, file)),
  )
  const pending = states.filter(({ isPending }) => isPending).map(({ field }) => field.label)
  const isListed = ({ field: { key, label, meaning, section }, isDefault }: State): boolean =>
    `${key} ${label} ${section} ${meaning}`.toLowerCase().includes(words.toLowerCase()) && !(isOnlySet && isDefault)
  return (
    <>
      <p class="about">These settings are saved in your settings file on this machine, and apply after a restart.</p>
      <Problem error={error ?? fileError} />
      <p class="row filter">
        <input
          type="search"
          aria-label="Filter"
          placeholder="Filter the settings"
          value={words}
          onInput={({ currentTarget }) => setWords(currentTarget.value)}
        />
        <label>
          <input
            type="checkbox"
            checked={isOnlySet}
            onChange={({ currentTarget }) => setOnlySet(currentTarget.checked)}
          />{' '}
          Hide defaults
        </label>
      </p>
      {pending.length > 0 && (
        <p class="notice pending" role="status">
          Run <code>mcp-swarm restart</code> to apply: {pending.join(', ')}
        </p>
      )}
      {!states.some(isListed) && <Empty>No setting matches.</Empty>}
      {[...Map.groupBy(states, ({ field }) => field.section)].map(([section, members]) => (
        <section key={section} class="settings">
          <h2>{section}</h2>
          <ul class="list">
            {members.map((state) => (
              <Row
                key={state.field.key}
                state={state}
                isListed={isListed(state)}
                change={file.text === null ? undefined : change}
              />
            ))}
          </ul>
        </section>
      ))}
      {file.text !== null && (
        <>
          <Versions file={file} change={change} />
          <FileEditor file={file} change={change} reload={reload} />
        </>
      )}
    </>
  )
}

function Row({
  change,
  isListed,
  state: { coming, field, isPending, overriddenBy, running, saved },
}: {
  readonly state: State
  readonly isListed: boolean
  /** Undefined if the caller may not change the file. */
  readonly change: ((body: object) => Promise<void>) | undefined
}): JSX.Element {
  const { fixed, key, type } = field
  const save = async (typed: string): Promise<void> => {
    if (typed.includes(HIDDEN)) throw new Error(`The secret is hidden. Replace ${HIDDEN} with it before you save.`)
    await change?.({ key, value: (type === 'array' ? textOf(entriesOf(typed)) : typed.trim()) || null })
  }
  const isIgnored = saved !== undefined && !isSame(saved.value, coming)
  const mayChange = change && !fixed
  return (
    <SettingRow
      field={field}
      isListed={isListed}
      value={textOf(fixed ? running.value : (saved?.value ?? coming))}
      onSave={mayChange ? save : undefined}
      onReset={mayChange && saved ? () => save('') : undefined}
    >
      {fixed ? (
        <small>It cannot be changed while the node runs.</small>
      ) : overriddenBy ? (
        <small class={isIgnored ? 'remark' : ''}>
          {isIgnored ? (
            <>
              Saved, but <code>{overriddenBy}</code> keeps it at {valueText(field, coming)}. Stop the node, and start
              it without that.
            </>
          ) : (
            <>
              Set by <code>{overriddenBy}</code>, which takes precedence over a value saved here.
            </>
          )}
        </small>
      ) : (
        isPending && <small class="remark">Saved. Until the restart: {valueText(field, running.value)}</small>
      )}
    </SettingRow>
  )
}
