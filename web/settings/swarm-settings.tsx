import type { JSX } from 'preact'
import { api, hasStatus } from '../shared/api.ts'
import { Action, Problem, Time, useApi } from '../shared/parts.tsx'
import { entriesOf, type SettingField, SettingRow, textOf, valueText } from './setting-row.tsx'
import type { Reply } from '../shared/types.ts'

/** Parses JSON; other text yields `fallback`. */
function parseOr(text: string, fallback: unknown): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return fallback
  }
}

/** Users' own settings have no declaration. */
const isOwn = (key: string): boolean => key.startsWith('x.')
const ownField = (key: string): SettingField => ({
  key,
  label: key,
  meaning: 'Your own setting, as JSON.',
  type: 'string',
  default: null,
})

export function SwarmSettings(): JSX.Element {
  const { data, error, reload } = useApi<Reply<'GET /v1/settings'>>('/v1/settings', 5_000)
  if (!data) return <Problem error={error} />
  const fields = [...data.fields, ...data.settings.flatMap(({ key }) => (isOwn(key) ? ownField(key) : []))]
  const save = async ({ key, label, type }: SettingField, text: string, version: string): Promise<void> => {
    // A word needs no quotes.
    const body = { value: type === 'array' ? entriesOf(text.trim()) : parseOr(text, text) }
    try {
      await api('PUT', `/v1/settings/${key}`, { body, headers: { 'if-match': `"${version}"` } })
    } catch (error) {
      if (!hasStatus(error, 409)) throw error
      throw new Error(`"${label}" was changed while you were editing it. Cancel to see its value.`, { cause: error })
    } finally {
      reload()
    }
  }
  return (
    <>
      <p class="about">These settings apply to every node at once.</p>
      <Problem error={error} />
      <ul class="list">
        {fields.map((field) => {
          const { key } = field
          const set = data.settings.find((one) => one.key === key)
          return (
            <SettingRow
              key={key}
              field={field}
              value={isOwn(key) ? JSON.stringify(set?.value) : textOf(set?.value ?? field.default)}
              version={set?.version ?? '0'}
              onSave={(text, version) => save(field, text, version)}
              onReset={set && (() => api('DELETE', `/v1/settings/${key}`).then(reload))}
            />
          )
        })}
      </ul>
      <Changes
        key={data.settings.map(({ version }) => version).join()}
        fields={data.fields}
        settings={data.settings}
        onDone={reload}
      />
    </>
  )
}

/** Lists the changes of swarm settings in this node's audit log. */
function Changes({
  fields,
  onDone,
  settings,
}: Pick<Reply<'GET /v1/settings'>, 'fields' | 'settings'> & { readonly onDone: () => void }): JSX.Element | null {
  const { data } = useApi<Reply<'GET /v1/audit'>>('/v1/audit?action=setting-changed&limit=20')
  const entries = data?.entries.filter(({ detail }) => detail !== undefined && !detail.startsWith('in the ')) ?? []
  if (entries.length === 0) return null
  return (
    <section aria-labelledby="changes">
      <h2 id="changes">Latest changes</h2>
      <ul class="list with-actions">
        {entries.toReversed().map(({ actor, at, detail = '', subject: key }) => {
          // A change from another node ends with its entry in the Raft log. A long value is cut off, and is not JSON.
          const change = detail.replace(/; entry [\w-]+$/, '')
          const value = parseOr(change.replace(/^set to /, ''), undefined)
          const field = fields.find((one) => one.key === key)
          const isCurrent = JSON.stringify(settings.find((one) => one.key === key)?.value) === JSON.stringify(value)
          const node = data?.names[actor.replace(/^node /, '')]
          return (
            <li key={at + detail}>
              <div class="entry">
                <span class="title">{field?.label ?? key}</span>{' '}
                {field && value !== undefined ? `set to ${valueText(field, value)}` : change}
                <p class="meta">
                  <span>
                    {actor.startsWith('node ')
                      ? `on ${node ?? 'another node'}`
                      : `by ${actor.replace(/^session of /, '')}`}
                  </span>
                  <Time at={at} />
                </p>
              </div>
              {value !== undefined && !isCurrent && (
                <Action kind="small" run={() => api('PUT', `/v1/settings/${key}`, { body: { value } }).then(onDone)}>
                  Set this value again
                </Action>
              )}
            </li>
          )
        })}
      </ul>
    </section>
  )
}
