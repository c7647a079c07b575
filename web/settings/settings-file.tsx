import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { api } from '../shared/api.ts'
import { Action, Field, Time } from '../shared/parts.tsx'
import { valueText } from './setting-row.tsx'
import type { Reply } from '../shared/types.ts'

export type SettingsFile = Reply<'GET /v1/config/file'>

interface Props {
  readonly file: SettingsFile
  readonly change: (body: object) => Promise<void>
}

/** Lists the earlier versions of the file, each with what restoring it would change. */
export function Versions({ change, file: { fields, versions } }: Props): JSX.Element | null {
  // The API counts versions from the newest, so each change of the file shifts their numbers.
  const restore = async (at: string): Promise<void> => {
    const latest = await api<SettingsFile>('GET', '/v1/config/file')
    const index = latest.versions.findIndex((one) => one.at === at)
    if (index < 0) throw new Error('This version was removed to make room for newer ones.')
    await change({ restore: index + 1 })
  }
  if (versions.length === 0) return null
  return (
    <section aria-labelledby="versions">
      <h2 id="versions">Earlier versions</h2>
      <p class="about">Each shows what restoring it would change.</p>
      <ul class="list with-actions">
        {versions.map(({ at, differences }) => (
          <li key={at}>
            <div class="entry">
              <span class="title">
                Replaced <Time at={at} />
              </span>
              {differences === null && <p class="about">It is not a valid settings file.</p>}
              {differences?.length === 0 && (
                <p class="about">Equal to the present file, apart from secrets and comments.</p>
              )}
              {differences?.map(({ earlier, key, now }) => {
                const field = fields.find((one) => one.key === key) ?? { label: key }
                return (
                  <p key={key} class="about">
                    {field.label} <span class="key">{key}</span>: {valueText(field, now)} →{' '}
                    <b>{valueText(field, earlier)}</b>
                  </p>
                )
              })}
            </div>
            {differences && (
              <Action kind="small" run={() => restore(at)}>
                Restore
              </Action>
            )}
          </li>
        ))}
      </ul>
    </section>
  )
}

/** Edits the settings file as text. */
export function FileEditor({
  change,
  file: { path, text },
  reload,
}: Props & { readonly reload: () => void }): JSX.Element {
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
  return (
    <details data-unsaved={draft !== undefined && draft.text !== text}>
      <summary>Edit the file as text</summary>
      <Field label="Settings file" hint={path}>
        {(control) => (
          <textarea
            {...control}
            class="code"
            rows={Math.min(24, Math.max(6, value.split('\n').length + 1))}
            spellcheck={false}
            value={value}
            onInput={({ currentTarget }) => setDraft({ text: currentTarget.value, base: draft?.base ?? text })}
          />
        )}
      </Field>
      {draft && (
        <div class="row">
          <Action kind="primary" run={save}>
            Check and save
          </Action>
          <button type="button" onClick={() => setDraft(undefined)}>
            Cancel
          </button>
        </div>
      )}
    </details>
  )
}
