import type { ComponentChildren, JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import { ago } from '../../src/common/moment.ts'
import { Inline } from '../shared/markdown.tsx'
import { Action, number, Problem, submitTo, useTask } from '../shared/parts.tsx'
import type { Reply } from '../shared/types.ts'

/* One setting with the control that its declaration on the node asks for. Values are edited as the command line writes them. */

export type SettingField = Reply<'GET /v1/settings'>['fields'][number]

export const textOf = (value: unknown): string => [value].flat().join(', ')

export const entriesOf = (text: string): readonly string[] => text.split(/\s*,\s*/).filter((one) => one.trim() !== '')

/** Returns a value as a reader would say it. */
export function valueText({ unit = '' }: Partial<SettingField>, value: unknown): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return typeof value === 'number' && unit ? `${number(value)} ${unit}` : textOf(value) || 'not set'
}

export function SettingRow({
  children,
  field,
  isListed = true,
  onReset,
  onSave,
  value,
  version = '',
}: {
  readonly field: SettingField
  readonly value: string
  /** `onSave` gets the version that was shown when the edit began. */
  readonly version?: string
  /** Undefined if the setting cannot be changed here. */
  readonly onSave: ((text: string, version: string) => Promise<unknown>) | undefined
  /** Undefined if the setting has its default. */
  readonly onReset: (() => Promise<unknown>) | undefined
  /** False if a filter excludes the setting; it stays while it is edited. */
  readonly isListed?: boolean
  /** Remarks on the value. */
  readonly children?: ComponentChildren
}): JSX.Element | null {
  const id = useId()
  const [draft, setDraft] = useState<{ readonly text: string; readonly version: string }>()
  const task = useTask()
  if (!isListed && !draft) return null
  const edit = (text: string): void => {
    task.clearError()
    setDraft(text === value ? undefined : { text, version: draft?.version ?? version })
  }
  const save = submitTo(task, async () => {
    if (!draft) return
    await onSave?.(draft.text, draft.version)
    setDraft((typed) => (typed === draft ? undefined : typed))
    document.getElementById(id)?.focus()
  })
  return (
    <li class="setting">
      <div class="entry">
        <label class="title" id={`${id}-label`} for={id}>
          {field.label}
        </label>{' '}
        {field.label !== field.key && <span class="key">{field.key}</span>}
        <p class="about" id={`${id}-about`}>
          <Inline text={field.meaning} />
        </p>
      </div>
      <form onSubmit={save} data-unsaved={draft !== undefined}>
        <fieldset class="row" disabled={!onSave} aria-labelledby={`${id}-label`}>
          <Control
            id={id}
            field={field}
            text={draft?.text ?? value}
            isRefused={task.error !== undefined}
            onEdit={edit}
          />
        </fieldset>
        {children}
        {draft && (
          <div class="row">
            <button type="submit" class="primary small" aria-disabled={task.isBusy}>
              Save
            </button>
            <button type="button" class="small" onClick={() => edit(value)}>
              Cancel
            </button>
          </div>
        )}
        {!draft && onReset && (
          <Action kind="small" run={onReset}>
            Use the default
          </Action>
        )}
        <Problem error={task.error} />
      </form>
    </li>
  )
}

function Control({
  field: { choices, default: fallback, max, min, type, unit },
  id,
  isRefused,
  onEdit,
  text,
}: {
  readonly id: string
  readonly field: SettingField
  readonly text: string
  readonly isRefused: boolean
  readonly onEdit: (text: string) => void
}): JSX.Element {
  const own = { id, 'aria-describedby': `${id}-about`, 'aria-invalid': isRefused }
  const onInput = ({ currentTarget }: { readonly currentTarget: { readonly value: string } }): void =>
    onEdit(currentTarget.value)
  if (type === 'boolean')
    return (
      <input
        {...own}
        type="checkbox"
        role="switch"
        checked={text === 'true'}
        onChange={() => onEdit(String(text !== 'true'))}
      />
    )
  if (choices && type === 'array') {
    const isOn = (choice: unknown): boolean => entriesOf(text).includes(String(choice))
    const toggle = (choice: unknown): void => onEdit(textOf(choices.filter((one) => isOn(one) !== (one === choice))))
    return (
      <>
        {choices.map((choice) => (
          <label key={choice}>
            <input type="checkbox" checked={isOn(choice)} onChange={() => toggle(choice)} /> {choice}
          </label>
        ))}
      </>
    )
  }
  if (choices)
    return (
      <select {...own} value={text} onInput={onInput}>
        {choices.map((choice) => (
          <option key={choice} value={choice}>
            {choice === fallback ? `${choice} (default)` : choice}
          </option>
        ))}
      </select>
    )
  if (type === 'integer')
    return (
      <>
        <input {...own} type="number" min={min} max={max} value={text} placeholder="not set" onInput={onInput} />
        <small>
          {unit} {unit === 'seconds' && Number(text) >= 120 && `(${ago(Number(text) * 1_000)})`}
        </small>
      </>
    )
  const placeholder = type === 'array' ? 'none; separate several with commas' : 'not set'
  return (
    <input {...own} value={text} placeholder={placeholder} spellcheck={false} autocomplete="off" onInput={onInput} />
  )
}
