import { diffWords } from 'diff'
import type { JSX } from 'preact'
import type { Fields } from '../../src/common/json.ts'
import { partsOf, textOf } from './item-parts.ts'

/** Changed words from which two texts count as wholly different; comparing takes their square in time. */
const EDITS_MAX = 500

/** Shows a text with the words that another lacks marked, and with `showsGone` also those that only the other has. */
export function Marked({
  other,
  showsGone = false,
  text,
}: {
  readonly text: string
  readonly other: string
  readonly showsGone?: boolean
}): JSX.Element {
  const changes = diffWords(other, text, { maxEditLength: EDITS_MAX }) ?? [
    { value: other, added: false, removed: true },
    { value: text, added: true, removed: false },
  ]
  return (
    <>
      {changes.map(({ added, removed, value }) =>
        added ? <ins>{value}</ins> : removed ? showsGone && <del>{value}</del> : value,
      )}
    </>
  )
}

/** Shows the parts in which two versions of an item differ. */
export function Differences({ after, before }: { readonly before: Fields; readonly after: Fields }): JSX.Element {
  const changed = partsOf({ ...before, ...after }).filter((part) => textOf(part, before) !== textOf(part, after))
  if (changed.length === 0) return <p class="about">Its text is the same.</p>
  return (
    <dl class="pairs">
      {changed.map((part) => (
        <>
          <dt>{part.label}</dt>
          <dd class="text">
            <Marked text={textOf(part, after)} other={textOf(part, before)} showsGone />
          </dd>
        </>
      ))}
    </dl>
  )
}
