import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { asShared } from '../../src/common/item-json.ts'
import type { Fields } from '../../src/common/json.ts'
import { api, ApiError, hasStatus, type Refused } from '../shared/api.ts'
import { Differences } from './differences.tsx'
import { type Draft, draft } from './draft.ts'
import { noteChange, notes, redactedLines, undelete } from './item-changes.ts'
import { editable, type Part, partsOf, patchBetween, withValue } from './item-parts.ts'
import { isBuiltIn } from './item-text.tsx'
import { kindOf } from './kinds.ts'
import { PartFields, refusedAt } from './part-fields.tsx'
import { Action, capitalised, Field, Heading, Problem, submitTo, useApi, useTask } from '../shared/parts.tsx'
import { useProjectNames, useProjects } from '../projects/projects.tsx'
import { go, lastList } from '../shared/route.ts'
import type { Changed, Item, Reply } from '../shared/types.ts'

/** For each kind of new item: the parts that it needs, the first of which a draft fills in, and those that it usually has too. */
const FORMS: Readonly<Record<Draft['kind'], readonly [required: readonly string[], usual: readonly string[]]>> = {
  fix: [['error', 'solution.action'], ['solution.cause']],
  guide: [['title'], ['guide.steps']],
  note: [['title', 'text'], []],
  qa: [['qa.question', 'qa.response'], []],
}

/** Leaves a form whose changes are saved. */
function openSaved(id: string): void {
  document.querySelector('[data-unsaved]')?.removeAttribute('data-unsaved')
  go(`/knowledge/${id}`)
}

const refusedIn = (error: Error | undefined): readonly Refused[] => (error instanceof ApiError ? error.refused : [])

/** The refusal of a new item that differs from a known one only in details. */
class Exists extends Error {
  id = ''
}

/** Says why a form was not saved, and moves the focus to the refused field. */
function NotSaved({
  error,
  parts,
}: {
  readonly error: Error | undefined
  readonly parts: readonly Part[]
}): JSX.Element {
  useEffect(() => document.querySelector<HTMLElement>('.editor [aria-invalid="true"]')?.focus(), [error])
  if (error instanceof Exists)
    return (
      <p class="notice bad" role="alert">
        This item exists already, with other details. <a href={`#/knowledge/${error.id}/edit`}>Edit that one</a>, or
        change the remedy.
      </p>
    )
  if (!(error instanceof ApiError) || ![400, 409, 413].includes(error.status)) return <Problem error={error} />
  const isMarked = parts.some(({ path }) => refusedAt(error.refused, path).length > 0)
  const why = isMarked ? 'correct the marked field' : (error.refused[0]?.detail ?? error.reason)
  return <Problem error={new Error(`Not saved. ${capitalised(why).replace(/\.?$/, '.')}`)} />
}

/** Returns the fields of a request for a choice of `Audience`. A project is named by its address, which has a slash. */
const audienceOf = (choice: string): Fields =>
  choice.includes('/') ? { visibility: 'project', project: choice } : { visibility: choice }

async function share(item: Fields, audience: Fields): Promise<void> {
  const shared = await api<Reply<'POST /v1/items'>>('POST', '/v1/items', {
    body: { ...asShared({ ...item, provenance: {} }), ...audience },
  })
  const { duplicate, id, unsaved, updated } = shared
  if (unsaved?.length) throw Object.assign(new Exists('This item exists already, with other details.'), { id })
  const known = duplicate
    ? 'this item existed already'
    : updated && 'an item with this name existed, and has your text now; its earlier version is below'
  notes.value = { id, lines: [known, ...redactedLines(shared)] }
  openSaved(id)
}

export function NewItem(): JSX.Element {
  const { about = '', kind: first } = draft.value
  const [kind, setKind] = useState(first)
  // Each kind keeps its own text, so that a look at another loses nothing.
  const [typed, setTyped] = useState<Partial<Record<string, Fields>>>({})
  const [required, usual] = FORMS[kind]
  const value = typed[kind] ?? withValue({ kind }, required[0] ?? '', about)
  const task = useTask()
  const save = submitTo(task, ({ audience = '' }) => share(value, audienceOf(audience)))
  return (
    <>
      <Heading title={`New ${kindOf(kind)[0].toLowerCase()}`} />
      <form class="card editor" onSubmit={save} data-unsaved={Object.keys(typed).length > 0} aria-label="New item">
        <fieldset class="choices">
          <legend class="unseen">Kind</legend>
          {(Object.keys(FORMS) as Draft['kind'][]).map((one) => {
            const [name, Icon] = kindOf(one)
            return (
              <label key={one}>
                <input type="radio" name="kind" checked={one === kind} onChange={() => setKind(one)} />
                <Icon /> {name}
              </label>
            )
          })}
        </fieldset>
        <PartFields
          key={kind}
          parts={partsOf({ kind })}
          refused={refusedIn(task.error)}
          required={required}
          usual={[...required, ...usual]}
          value={value}
          onChange={(next) => setTyped({ ...typed, [kind]: next })}
        />
        <Audience />
        <NotSaved error={task.error} parts={partsOf({ kind })} />
        <Buttons isBusy={task.isBusy} back={lastList.value}>
          Save
        </Buttons>
      </form>
    </>
  )
}

export const OTHER_PROJECT = 'Only a project that this machine does not have'

/**
 * Chooses who gets an item. A new one begins with the node's setting. A shared one cannot become private here, because
 * that erases it on the other nodes.
 */
function Audience({
  item,
  onChange,
}: {
  readonly item?: Item
  readonly onChange?: (choice: string) => void
}): JSX.Element {
  const nameOf = useProjectNames()
  const current = item && (item.scope?.project ? (nameOf(item) ?? 'project') : (item.scope?.visibility ?? 'swarm'))
  const projects = useProjects().data?.projects.filter(({ keys }) => keys.length > 0)
  const settings = useApi<Reply<'GET /v1/config'>>('/v1/config', null).data?.settings
  const [chosen, setChosen] = useState<string>()
  const usual = settings?.find(({ key }) => key === 'share.visibility')?.value
  return (
    <Field label="Who gets it">
      {(control) => (
        <select
          {...control}
          name="audience"
          required
          value={chosen ?? current ?? (usual === 'swarm' || usual === 'private' ? usual : '')}
          onChange={({ currentTarget }) => (setChosen(currentTarget.value), onChange?.(currentTarget.value))}
        >
          <option value="" hidden>
            Choose …
          </option>
          <option value="swarm">Everyone in the swarm</option>
          {projects?.map(({ name }) => (
            <option key={name} value={name}>
              Only the project {name}
            </option>
          ))}
          {current === 'project' && <option value="project">{OTHER_PROJECT}</option>}
          {(!item || current === 'private') && <option value="private">Only this machine</option>}
        </select>
      )}
    </Field>
  )
}

const Buttons = ({
  back,
  children,
  isBusy,
}: {
  readonly isBusy: boolean
  readonly back: string
  readonly children: ComponentChildren
}): JSX.Element => (
  <div class="row buttons">
    <button type="submit" class="primary" aria-disabled={isBusy}>
      {children}
    </button>
    <a class="button" href={back}>
      Cancel
    </a>
  </div>
)

/** Edits an item as it was when the form appeared. `latest` follows the node, and is undefined after a deletion. */
export function EditItem({
  item,
  latest,
  reload,
}: {
  readonly item: Item
  readonly latest: Item | undefined
  readonly reload: () => void
}): JSX.Element {
  const { id, kind, scope } = item
  const [before] = useState(() => editable(item))
  const [value, setValue] = useState(before)
  const task = useTask()
  const hasChanged = latest !== undefined && latest.version !== item.version
  const [audience, setAudience] = useState<string>()
  const [isWarned, setWarned] = useState(false)
  // Only the changed fields are sent, so that those of another edit stay.
  const patch = async (target: Pick<Item, 'id' | 'version'>): Promise<void> => {
    const whole =
      kind === 'guide' && value['guide']
        ? withValue(value, 'guide.goal', (value['guide'] as Fields)['goal'] ?? value['title'])
        : value
    const changed = await api<Changed>('PATCH', `/v1/items/${target.id}`, {
      body: patchBetween(before, whole),
      headers: { 'if-match': `"${target.version}"` },
    })
    // The text is saved first, so that new readers never get what the edit has removed.
    if (changed.counts && audience && (audience === 'swarm' || audience.includes('/')))
      await api('POST', `/v1/items/${changed.id}/publish`, {
        body: audienceOf(audience),
        headers: { 'if-match': `"${changed.version}"` },
      })
    noteChange(changed, item)
    openSaved(changed.id)
  }
  const save = submitTo(task, () =>
    patch(isWarned && latest ? latest : item)
      .catch((error: unknown) => {
        setWarned(hasStatus(error, 409))
        throw error
      })
      .finally(reload),
  )
  const needed = { fix: ['solution.action'], qa: ['qa.question', 'qa.response'] }[kind] ?? []
  return (
    <form
      class="card editor"
      onSubmit={save}
      data-unsaved={value !== before || audience !== undefined}
      aria-label="Edit the item"
    >
      <PartFields
        parts={partsOf(before)}
        refused={refusedIn(task.error)}
        required={['title', ...needed]}
        value={value}
        onChange={setValue}
      />
      {!isBuiltIn(item) && <Audience item={latest ?? item} onChange={setAudience} />}
      {!latest ? (
        <div class="notice warn" role="alert">
          This item was deleted while you were editing it.
          <div class="row">
            <Action kind="primary" run={async () => patch(await undelete(id)).finally(reload)}>
              Restore it with my changes
            </Action>
            <Action run={() => share({ ...value, origin: undefined }, { visibility: 'private' })}>
              Keep my text on this machine
            </Action>
          </div>
        </div>
      ) : (
        <>
          {hasChanged && (
            <div class="notice warn" role="alert">
              This item was changed while you were editing it.{' '}
              {isWarned && 'Save again to apply your changes to the new version.'}
              <Differences before={before} after={editable(latest)} />
            </div>
          )}
          {!(hasChanged && hasStatus(task.error, 409)) && <NotSaved error={task.error} parts={partsOf(before)} />}
          <Buttons isBusy={task.isBusy} back={`#/knowledge/${id}`}>
            {isBuiltIn(item)
              ? "Save as the team's version"
              : scope?.visibility === 'private'
                ? 'Save'
                : 'Save for all nodes'}
          </Buttons>
        </>
      )}
    </form>
  )
}
