import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Fields } from '../../src/common/json.ts'
import { api } from '../shared/api.ts'
import { Marked } from './differences.tsx'
import { PROPOSAL } from './item-changes.ts'
import { editable, partsOf, patchBetween, textOf, valueAt, withValue } from './item-parts.ts'
import { VersionOrigin, Warnings } from './item-text.tsx'
import { Action, Badge, Empty, Paragraphs, Problem, useApi } from '../shared/parts.tsx'
import { route } from '../shared/route.ts'
import type { Changed, Item, Reply, Version } from '../shared/types.ts'

export function Conflicts({ onResolved }: { readonly onResolved: () => void }): JSX.Element {
  const cursor = route.value.query.get('cursor')
  const { data, error, reload } = useApi<Reply<'GET /v1/conflicts'>>(
    `/v1/conflicts?${new URLSearchParams(cursor === null ? {} : { cursor })}`,
  )
  // A guest's choice replaces its earlier proposal, and with it the button that could show an error.
  const [last, setLast] = useState<Changed>()
  const settled = (merged: Changed): void => {
    setLast(merged)
    reload()
    onResolved()
  }
  return (
    <>
      <Problem error={error} />
      <div role="status">
        {last?.counts ? (
          <p class="notice good">
            The conflict is resolved. <a href={`#/knowledge/${last.id}`}>Open the item</a>
          </p>
        ) : (
          <Paragraphs kind="notice warn" lines={[last && `Not resolved yet: ${PROPOSAL}`]} />
        )}
      </div>
      {data?.conflicts.length === 0 && (
        <Empty>No conflicts{cursor === null && !data.next ? '' : ' on this page'}.</Empty>
      )}
      {data?.conflicts.map(({ id, others, present, title }) => (
        <Conflict
          key={[id, present.version, ...others.map(({ version }) => version)].join()}
          id={id}
          title={title}
          versions={[present, ...others]}
          onSettled={settled}
        />
      ))}
      <p class="row">
        {cursor !== null && <a href="#/knowledge/conflicts">First page</a>}
        {data?.next && <a href={`#/knowledge/conflicts?${new URLSearchParams({ cursor: data.next })}`}>Next page</a>}
      </p>
    </>
  )
}

interface Texts {
  /** Null for a deletion. */
  readonly items: readonly (Item | null)[]
  /** The version from which all were made, if the node still has it. */
  readonly base: Item | null
}

/** Returns the newest version from which all sides descend. It may be one of them, as for a guest's proposal. */
async function commonVersion(id: string, sides: readonly Version[]): Promise<string | undefined> {
  const { versions } = await api<Reply<'GET /v1/items/:id/versions'>>('GET', `/v1/items/${id}/versions`)
  const lines = sides.map(({ version }) => new Set([version]))
  // The list has each version before those that it replaced.
  for (const { follows, version } of versions) {
    if (lines.every((line) => line.has(version))) return version
    for (const line of lines) if (line.has(version)) for (const parent of follows) line.add(parent)
  }
  return undefined
}

async function textsOf(id: string, versions: readonly Version[]): Promise<Texts> {
  const read = async (version: string): Promise<Item | null> =>
    (await api<{ readonly item: Item | null }>('GET', `/v1/items/${id}/versions/${version}`)).item
  const [items, base] = await Promise.all([
    Promise.all(versions.map(({ version }) => read(version))),
    commonVersion(id, versions).then((common) => (common ? read(common) : null)),
  ])
  return { items, base }
}

/** Shows the parts in which the versions of an item differ, the current one first, and lets the user take each from any. */
function Conflict({
  id,
  onSettled,
  title,
  versions,
}: {
  readonly id: string
  readonly title: string | null
  readonly versions: readonly Version[]
  readonly onSettled: (merged: Changed) => void
}): JSX.Element {
  const [texts, setTexts] = useState<Texts | Error>()
  const [chosen, setChosen] = useState<Readonly<Record<string, number>>>({})
  useEffect(() => void textsOf(id, versions).then(setTexts, setTexts), [])
  const heading = (
    <h2>
      <a class="title" href={`#/knowledge/${id}`}>
        {title ?? id}
      </a>
    </h2>
  )
  if (!texts || texts instanceof Error)
    return (
      <article class="conflict">
        {heading}
        <Problem error={texts} />
      </article>
    )
  const all = texts.items.map((item) => item && editable(item))
  const start = all.findIndex((one) => one !== null)
  const first = all[start] ?? {}
  // Beside a deletion there is nothing to compare with, so the whole text is shown.
  const parts = partsOf(Object.assign({}, ...all) as Fields).filter((part) =>
    all.some((one) => textOf(part, one) !== textOf(part, first)),
  )
  const canCombine = all.filter(Boolean).length > 1 && parts.length > 1
  /** A part comes from the first version that has changed it, unless the user chooses another. */
  const sourceOf = (part: (typeof parts)[number]): number => {
    const base = texts.base && textOf(part, editable(texts.base))
    return (
      chosen[part.path] ??
      Math.max(
        start,
        all.findIndex((one) => one !== null && textOf(part, one) !== base),
      )
    )
  }
  // The versions on the page are named, so that one that arrived later is not discarded unseen.
  const merge = (take: number, patch?: Fields) => async (): Promise<void> => {
    const body = { take: versions[take]?.version, patch, versions: versions.map(({ version }) => version) }
    onSettled(
      await api('POST', `/v1/items/${id}/merge`, { body, headers: { 'if-match': `"${versions[0]?.version}"` } }),
    )
  }
  const combined = parts.reduce(
    (item, part) => withValue(item, part.path, valueAt(all[sourceOf(part)], part.path)),
    first,
  )
  return (
    <article class="conflict">
      {heading}
      <div class="sides">
        {versions.map((version, at) => (
          <div key={version.version}>
            <VersionOrigin {...version} /> {at === 0 && <Badge kind="good">current</Badge>}
            {texts.items[at] && <Warnings {...texts.items[at]} />}
          </div>
        ))}
      </div>
      {parts.length === 0 && <p class="about">Their texts are the same.</p>}
      {parts.map((part) => (
        <fieldset key={part.path}>
          <legend>{part.label}</legend>
          <div class="sides">
            {all.map((one, at) => {
              const text = textOf(part, one)
              const other = all.map((each) => textOf(part, each)).find((each) => each !== text) ?? ''
              return (
                <label key={at} class="side">
                  {canCombine && one && (
                    <input
                      type="radio"
                      name={`${id} ${part.path}`}
                      checked={sourceOf(part) === at}
                      onChange={() => setChosen({ ...chosen, [part.path]: at })}
                    />
                  )}
                  <span class="text">
                    {text === '' ? <i>{one ? 'none' : 'deleted'}</i> : <Marked text={text} other={other} />}
                  </span>
                </label>
              )
            })}
          </div>
        </fieldset>
      ))}
      <div class="sides">
        {versions.map(({ version }, at) => (
          <Action key={version} run={merge(at)}>
            Keep this version
          </Action>
        ))}
      </div>
      {canCombine && (
        <p>
          <Action kind="primary" run={merge(start, patchBetween(first, combined))}>
            Combine the chosen parts
          </Action>
        </p>
      )}
    </article>
  )
}
