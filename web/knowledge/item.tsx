import { ChevronLeft, Pencil, Trash2 } from 'lucide-preact'
import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { commitText } from '../../src/answer/render/words.ts'
import { api, hasStatus } from '../shared/api.ts'
import { Differences } from './differences.tsx'
import { EditItem, OTHER_PROJECT } from './editor.tsx'
import { noteChange, notes, restore } from './item-changes.ts'
import { editable } from './item-parts.ts'
import { isBuiltIn, ItemText, OtherVersions, VersionOrigin } from './item-text.tsx'
import { kindOf } from './kinds.ts'
import { Action, Badge, capitalised, Heading, Paragraphs, Problem, Time, useApi } from '../shared/parts.tsx'
import { shortName, useProjectNames } from '../projects/projects.tsx'
import { lastList } from '../shared/route.ts'
import type { Changed, Item, Reply, Version } from '../shared/types.ts'

const AUDIENCES: Readonly<Record<string, string>> = {
  swarm: 'Everyone in the swarm',
  project: 'Only its project',
  private: 'Only this machine',
}

/** Shows the form of an item, or of the team's copy of a built-in one. It stays when the item is deleted meanwhile. */
export function EditPage({ id }: { readonly id: string }): JSX.Element {
  const named = useApi<Item>(`/v1/items/${encodeURIComponent(id)}`)
  const copyId = named.data?.edited_copy
  const copy = useApi<Item>(copyId ? `/v1/items/${copyId}` : null)
  const first = useRef<Item>(undefined)
  first.current ??= copyId ? copy.data : named.data
  const [data, error] = [copy.data ?? named.data, copy.error ?? named.error]
  const reload = (): void => (named.reload(), copy.reload())
  return (
    <>
      <Heading title={`Edit ${kindOf(first.current?.kind ?? 'item')[0].toLowerCase()}`} />
      {first.current ? <EditItem item={first.current} latest={data} reload={reload} /> : <Problem error={error} />}
    </>
  )
}

/** Shows one item with its outcomes and versions. */
export function ItemPage({ id }: { readonly id: string }): JSX.Element {
  const path = `/v1/items/${encodeURIComponent(id)}`
  const { data: item, error, reload: reloadItem } = useApi<Item>(path)
  const {
    data: history,
    error: historyError,
    reload: reloadHistory,
  } = useApi<Reply<'GET /v1/items/:id/versions'>>(
    (item ? !isBuiltIn(item) : hasStatus(error, 404)) ? `${path}/versions` : null,
  )
  useEffect(() => () => void (notes.value = undefined), [])
  const apply = (change: Promise<Changed>): Promise<void> =>
    change.then((changed) => noteChange(changed, item)).finally(() => (reloadItem(), reloadHistory()))
  const deletion = !item && history?.versions.find(({ change, state }) => state === 'present' && change === 'deleted')
  return (
    <>
      <a class="back" href={lastList.value}>
        <ChevronLeft /> All items
      </a>
      <Heading title={item?.title ?? (deletion ? 'Deleted item' : 'Item')}>
        {item && (
          <a class="button" href={`#/knowledge/${id}/edit`}>
            <Pencil /> Edit
          </a>
        )}
        {/* The page stays open, so that the deletion can be undone at once. */}
        {item && !isBuiltIn(item) && (
          <Action
            kind="danger"
            run={() => apply(api('DELETE', path, { headers: { 'if-match': `"${item.version}"` } }))}
            confirm={`Delete "${item.title}"${item.scope?.visibility === 'private' ? '' : ' on every node'}? You can restore it under Deleted for a limited time, a day by default.`}
          >
            <Trash2 /> Delete
          </Action>
        )}
      </Heading>
      <LastChange id={id} />
      {deletion ? (
        <p class="notice info" role="status">
          This item is deleted
          {deletion.folded_into && (
            <>
              : it was folded into <a href={`#/knowledge/${deletion.folded_into}`}>another item</a>
            </>
          )}
          . To bring it back, restore an earlier version.
        </p>
      ) : (
        <Problem error={error ?? historyError} />
      )}
      {item?.trust && item.trust.state !== 'offered' && (
        <p class="notice bad">Not used in answers: {item.trust.why}</p>
      )}
      {item?.origin?.retired && <p class="notice warn">Retired: its project is not offered it any more.</p>}
      {item?.edited_copy && (
        <p class="notice info">
          Your team has <a href={`#/knowledge/${item.edited_copy}`}>its own version</a> of this item.
        </p>
      )}
      <OtherVersions copies={item?.copies} />
      {item && (
        <div class="item">
          <article>
            <ItemText item={item} />
          </article>
          <Facts item={item} />
        </div>
      )}
      {history && (
        <>
          <h2>Versions</h2>
          <ul class="list">
            {history.versions.map((version) => (
              <VersionLine
                key={version.version}
                id={id}
                version={version}
                onRestore={() => apply(restore(id, version.version, history.present))}
              />
            ))}
          </ul>
        </>
      )}
    </>
  )
}

function LastChange({ id }: { readonly id: string }): JSX.Element {
  const last = notes.value?.id === id ? notes.value : undefined
  return (
    <div aria-live="polite">
      <Paragraphs kind="notice warn" lines={last?.lines ?? []} />
      {last?.isResolved && <p class="notice good">The conflict is resolved.</p>}
    </div>
  )
}

function Facts({ item }: { readonly item: Item }): JSX.Element {
  const { kind, provenance, scope, tags = [], trust } = item
  const [name, Icon] = kindOf(kind)
  const project = useProjectNames()(item)
  const facts = {
    Kind: (
      <>
        <Icon /> {name}
      </>
    ),
    From: isBuiltIn(item) ? (
      'built in'
    ) : (
      <>
        {provenance.node}
        {'editor' in provenance && typeof provenance.editor === 'string' && ` (edited by ${provenance.editor})`},{' '}
        <Time at={provenance.at} />
      </>
    ),
    Project: project && shortName(project),
    Commit: item.origin?.commit && commitText(item),
    'Who gets it': scope?.project && !project ? OTHER_PROJECT : AUDIENCES[scope?.visibility ?? 'swarm'],
    Evidence: (
      <>
        {capitalised(trust?.evidence.text ?? 'no outcomes yet')}
        {trust?.notes?.map(({ at, by, note, result }) => (
          <p key={at} class="text">
            <small>
              {result}
              {by !== null && ` on ${by}`}:
            </small>{' '}
            {note}
          </p>
        ))}
      </>
    ),
    Tags:
      tags.length > 0 &&
      tags.map((tag) => (
        <a key={tag} class="badge" href={`#/knowledge?tag=${encodeURIComponent(tag)}`}>
          {tag}
        </a>
      )),
  }
  return (
    <dl class="item-facts">
      {Object.entries(facts).map(
        ([label, fact]) =>
          fact && (
            <div key={label}>
              <dt>{label}</dt>
              <dd>{fact}</dd>
            </div>
          ),
      )}
    </dl>
  )
}

/** Returns the text of a version: null for a deletion, and undefined while it is read. */
function useVersion(id: string, version: string | undefined) {
  const { data, error } = useApi<{ readonly item: Item | null }>(
    version ? `/v1/items/${id}/versions/${version}` : null,
    null,
  )
  return { item: data?.item, error }
}

function VersionLine({
  id,
  onRestore,
  version,
}: {
  readonly id: string
  readonly version: Version
  readonly onRestore: () => Promise<unknown>
}): JSX.Element {
  const [isOpen, setOpen] = useState(false)
  const after = useVersion(id, isOpen ? version.version : undefined)
  const before = useVersion(id, isOpen ? version.follows[0] : undefined)
  return (
    <li>
      <div class="entry">
        <VersionOrigin {...version} /> {version.state === 'present' && <Badge kind="">current</Badge>}
        <Problem error={after.error ?? before.error} />
        {after.item && before.item !== undefined && (
          <Differences before={before.item ? editable(before.item) : {}} after={editable(after.item)} />
        )}
      </div>
      <div class="row">
        {version.follows.length > 0 && version.change !== 'deleted' && (
          <button type="button" class="small quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            Show changes
          </button>
        )}
        {version.state !== 'present' && version.change !== 'deleted' && (
          <Action kind="small" run={onRestore}>
            Restore
          </Action>
        )}
      </div>
    </li>
  )
}
