import { ArrowUp, Plus, X } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { type Fields, fields } from '../../src/common/json.ts'
import { parsed, type Part, textOf, valueAt, withValue } from './item-parts.ts'
import type { Refused } from '../shared/api.ts'
import { capitalised, Field, focusOnMount } from '../shared/parts.tsx'

interface Edited {
  readonly value: Fields
  readonly onChange: (value: Fields) => void
}

/** A new item has the parts of its solution at the top. */
const flat = (path: string): string => `${path.replace(/^solution\./, '')}.`

/** Returns the refusals at or below a path, with the rest of their paths. */
export const refusedAt = (refused: readonly Refused[], at: string): readonly Refused[] =>
  refused.flatMap(({ detail, path }) =>
    flat(path).startsWith(flat(at)) ? { detail, path: flat(path).slice(flat(at).length, -1) } : [],
  )

const messageOf = (refused: Refused | undefined): JSX.Element | undefined =>
  refused && <span class="refusal">{capitalised(refused.detail)}</span>

/**
 * Shows a field for each part that has a value or is `usual`, and buttons that add the others. A field keeps what was typed,
 * so it reads `value` only when it appears.
 */
export function PartFields({
  onChange,
  parts,
  refused,
  required,
  usual = required,
  value,
}: Edited & {
  readonly parts: readonly Part[]
  readonly refused: readonly Refused[]
  readonly required: readonly string[]
  readonly usual?: readonly string[]
}): JSX.Element {
  const [first] = useState(value)
  const [added, setAdded] = useState<readonly string[]>([])
  const isShown = ({ path }: Part): boolean =>
    usual.includes(path) ||
    added.includes(path) ||
    refusedAt(refused, path).length > 0 ||
    valueAt(first, path) !== undefined
  const others = parts.filter((part) => !isShown(part))
  return (
    <>
      {parts.filter(isShown).map((part) => {
        const { hint, label, path, type } = part
        const set = (next: unknown): void => onChange(withValue(value, path, next))
        const own = refusedAt(refused, path)
        if (typeof type !== 'string')
          return (
            <Rows
              key={path}
              label={label}
              parts={type}
              refused={own}
              first={valueAt(first, path) as Fields[] | undefined}
              onChange={set}
            />
          )
        const input = {
          defaultValue: textOf(part, first),
          required: required.includes(path),
          'aria-invalid': own.length > 0,
          ref: added.at(-1) === path ? focusOnMount : null,
          onInput: (event: Event): void => set(parsed(part, (event.currentTarget as HTMLInputElement).value)),
        }
        return (
          <Field key={path} label={label} hint={messageOf(own[0]) ?? hint ?? HINTS[type]}>
            {(control) =>
              type === 'line' || type === 'words' ? (
                <input {...control} {...input} />
              ) : (
                <textarea {...control} {...input} rows={2} class={type === 'code' ? 'code' : ''} />
              )
            }
          </Field>
        )
      })}
      <div class="row additions">
        {others.map(({ label, path }) => (
          <button
            key={path}
            type="button"
            class="small quiet"
            aria-label={`Add: ${label}`}
            onClick={() => setAdded([...added, path])}
          >
            <Plus /> {label}
          </button>
        ))}
      </div>
    </>
  )
}

const HINTS: Readonly<Record<string, string>> = { lines: 'One on each line.', words: 'With commas between them.' }

let rowsMade = 0
const rowOf = (value: unknown = {}) => ({ key: ++rowsMade, value: fields(value) })

/** Edits a list whose rows can be added, moved and removed. The first part of a row is its essential one. */
function Rows({
  first = [{}],
  label,
  onChange,
  parts,
  refused,
}: {
  readonly label: string
  readonly refused: readonly Refused[]
  readonly parts: readonly Part[]
  readonly first: readonly Fields[] | undefined
  readonly onChange: (rows: readonly Fields[]) => void
}): JSX.Element {
  const [rows, setRows] = useState(() => first.map(rowOf))
  const essential = parts[0]?.path ?? ''
  const filled = (all: typeof rows) => all.filter(({ value }) => parts.some((part) => textOf(part, value) !== ''))
  const update = (next: typeof rows): void => {
    setRows(next)
    onChange(filled(next).map(({ value }) => value))
  }
  return (
    <div class="rows">
      {rows.map((row, at) => {
        const name = `${label} ${at + 1}`
        return (
          <fieldset key={row.key}>
            <legend>{name}</legend>
            <div class="row tools">
              {at > 0 && (
                <button
                  type="button"
                  class="small quiet"
                  aria-label={`Move up: ${name}`}
                  onClick={() => update(rows.toSpliced(at, 1).toSpliced(at - 1, 0, row))}
                >
                  <ArrowUp />
                </button>
              )}
              <button
                type="button"
                class="small quiet"
                aria-label={`Remove: ${name}`}
                onClick={() => update(rows.toSpliced(at, 1))}
              >
                <X />
              </button>
            </div>
            <PartFields
              parts={parts}
              refused={refusedAt(refused, `${filled(rows).indexOf(row)}`)}
              usual={[essential]}
              required={Object.keys(row.value).length > 0 ? [essential] : []}
              value={row.value}
              onChange={(value) => update(rows.with(at, { ...row, value }))}
            />
          </fieldset>
        )
      })}
      {refused.map((one) => one.path === '' && <p>{messageOf(one)}</p>)}
      <button type="button" class="small" aria-label={`Add: ${label}`} onClick={() => update([...rows, rowOf()])}>
        <Plus /> {label}
      </button>
    </div>
  )
}
