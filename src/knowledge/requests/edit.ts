import type { Changed, Shared } from '../../answer/schemas/index.ts'
import {
  badInput,
  type Fields,
  fields,
  firstChars,
  isObject,
  isPrivateOrigin,
  type ItemId,
  nearest,
  type Steps,
  SwarmError,
} from '../../common/index.ts'
import { changing, type RequestContext, type WriteResult } from '../../node/engine/context/index.ts'
import { plainDeep, redactDeep, redactOutput, summed } from '../../privacy/safety/index.ts'
import { readError, redactedOutput } from '../../resolve/index.ts'
import { type Draft, following, Item, type Revision, revisionId, unknownFields } from '../index.ts'
import {
  checkedItem,
  isWider,
  readBody,
  readItem,
  removedFrom,
  titleFrom,
  valuesFor,
  visibilityOf,
  withCheck,
  withEditedQuotes,
  withRisks,
  withSolutionId,
  withStepIds,
  withValues,
} from '../items/index.ts'
import type { Addition } from '../records.ts'
import { writeAddition } from './additions.ts'
import { hasSameContent } from './share.ts'
import { ADOPTED, hiddenItem, type ItemVersions, proposalNote, readHistory, versionIn } from './versions.ts'

/** A change of an item. */
export interface ItemChange {
  readonly source: Item['provenance']['source']
  readonly agent?: string | undefined
  readonly id: ItemId
  /** The change is refused when this is not the present version. 16 hex digits. */
  readonly expected?: string | undefined
}

export interface Edit extends ItemChange {
  /** JSON merge patch (RFC 7396) of the item. */
  readonly patch: Fields
  /** The patch only describes the same solution better, so its outcomes still count. */
  readonly isSameSolution?: boolean | undefined
  /** The same patch with its values, if this one has passed the filter for automatic texts. */
  readonly whole?: Fields | undefined
}

export interface VersionChange extends ItemChange {
  readonly version: string
}

export interface Merge extends ItemChange {
  /** The version whose text is taken; without one, `patch` changes the present text. */
  readonly take?: string | undefined
  readonly patch?: Fields | undefined
  /** The versions that are settled; all current ones by default. */
  readonly versions?: readonly string[] | undefined
}

/** Fields that an edit cannot change, each with what to do instead. */
const FIXED: Readonly<Record<string, string>> = {
  v: 'It is set by the program.',
  kind: 'Share it as a new item of the other kind, and delete this one.',
  slug: 'The name of a guide is its identity: share it under the new one, and delete this one.',
  scope: 'Use `mcp-swarm knowledge publish`.',
  provenance: 'It is set by the node.',
}

/** edited returns the redacted item with a JSON merge patch applied. Throws if the result is not a valid item. */
export function edited(
  old: Item,
  patch: Fields,
  by: ReturnType<typeof editingOf>,
  isSameSolution = false,
  complete = withDerivedTexts,
) {
  checkFields(old, patch)
  const { error, ...rest } = patch
  const clean = redactDeep(plainDeep(rest))
  const next = mergePatch(old, clean.value) as Fields
  const read = error === undefined ? { value: old.error, found: [] } : errorFrom(old.error, error)
  const { error: _old, ...others } = next
  // The old text may hold secrets that earlier versions did not recognise.
  const { value, found } = redactDeep({ ...others, ...(read.value === undefined ? {} : { error: read.value }) })
  // Reviewing is not authoring. A built-in item has no time, and no author in the team.
  const author = old.provenance.node === by.node || old.provenance.at === 0 ? by : old.provenance
  const provenance = {
    node: author.node,
    ...(author !== by && { editor: by.node }),
    source: author.source,
    ...(author.agent === undefined ? {} : { agent: author.agent }),
    ...(old.provenance.derived_from ? { derived_from: old.provenance.derived_from } : {}),
    at: by.at,
    ...(old.provenance.section_key ? { section_key: old.provenance.section_key } : {}),
  }
  const item = complete(old, checkedItem(normalised({ ...value, provenance })).item)
  return {
    ...checkedItem(withRisks(withSolutionId(old, item, isSameSolution))),
    redacted: summed([...clean.found, ...read.found, ...found]),
  }
}

/** Returns an edited item whose unedited texts follow its new commands and error. */
function withDerivedTexts(old: Item, next: Item): Item {
  const given = withEditedQuotes(old, next)
  // A title that only repeats the old error would keep what the user removed from it.
  const isDerived = old.error !== undefined && given.title === titleFrom(old.error)
  return isDerived && given.error ? { ...given, title: titleFrom(given.error) || given.title } : given
}

/** Throws when a patch changes a fixed field, or names one that the item cannot have. */
function checkFields(old: Item, patch: Fields): void {
  const own: Fields = old
  for (const [field, next] of Object.entries(FIXED))
    if (field in patch && JSON.stringify(patch[field]) !== JSON.stringify(own[field]))
      throw badInput(`\`${field}\` cannot be changed`, next)
  const shape = Item.options.find((option) => option.shape.kind.value === old.kind)?.shape ?? {}
  const known = [...new Set([...Object.keys(shape), ...Object.keys(old)])]
  const unknown = Object.keys(patch).find((field) => !known.includes(field))
  if (unknown === undefined) return
  const meant = nearest(unknown.slice(0, 80), known)
  throw badInput(
    `an item of the kind ${old.kind} has no field \`${firstChars(unknown, 80)}\``,
    meant === undefined ? `Its fields are in docs/schema/${old.kind}.schema.json.` : `Did you mean \`${meant}\`?`,
  )
}

/** Patches the error. Type, code and message are parsed again from a new sample, unless the patch sets them too. */
function errorFrom(
  old: Item['error'],
  patch: unknown,
): { readonly value: unknown; readonly found: Shared['redacted'] } {
  if (patch === null) return { value: undefined, found: [] }
  const given = isObject(patch) ? patch : typeof patch === 'string' ? { sample: patch } : undefined
  if (!given) return { value: patch, found: [] }
  const { sample: output, ...fields } = given
  const isNew = typeof output === 'string' && output !== old?.sample
  const sample = isNew ? redactedOutput(output) : undefined
  const { value, found } = redactDeep(fields, (text) => redactOutput(text, sample?.secrets))
  const error = sample === undefined || sample.text === old?.sample ? old : readError(sample.text).error
  return { value: mergePatch(error, value), found: [...found, ...(sample?.found ?? [])] }
}

/** Expands each `verify` that was given as a plain command, and gives every step an id. */
function normalised(item: Fields): Fields {
  const { guide, solution } = item
  return {
    ...item,
    ...(isObject(solution) ? { solution: withCheck(solution) } : {}),
    ...(isObject(guide) && Array.isArray(guide['steps'])
      ? {
          guide: {
            ...guide,
            steps: withStepIds(guide['steps'].map((step) => (isObject(step) ? withCheck(step) : step))),
          },
        }
      : {}),
  }
}

/**
 * Applies a JSON merge patch (RFC 7396): null removes a field, objects are merged, and any other value replaces the old
 * one.
 */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch
  const merged = new Map(Object.entries(fields(target)))
  for (const [field, value] of Object.entries(patch))
    if (value === null) merged.delete(field)
    else merged.set(field, mergePatch(merged.get(field), value))
  return Object.fromEntries(merged)
}

/*
 * Changes of items. Nothing is overwritten: a change reads all versions, and writes one that names those it replaces.
 *
 *   edit             replaces the present version; conflicting versions remain
 *   delete, restore  replace the present version and all conflicting ones
 *   merge            replaces the same, or the versions that the caller names
 *   dismiss          replaces the present version and the dismissed one
 */

type Edited = ReturnType<typeof edited>

/** A version to be written. */
interface Plan {
  readonly text: Edited | 'deleted'
  /** The versions it replaces, the present one first. */
  readonly replaces: readonly Revision[]
  /** Written even when the text stays the same, because it settles a conflict. */
  readonly settles?: boolean
  /** The change is no decision of a person about the item's text, so an item that waits still does. */
  readonly keepsWaiting?: boolean | undefined
  /** The new values of the item's addition. */
  readonly values?: Addition['values']
}

export const editItem = (node: RequestContext, input: Edit): Steps<Changed> =>
  change(node, input, (history) => {
    checkNotDisplaced(history, input)
    const { present } = history
    const [old, by] = [liveItem(present), editingOf(node, input)]
    const text = edited(old, input.patch, by, input.isSameSolution)
    const addition = node.trust.ledger.additions.get(input.id)?.record
    const whole =
      addition && input.whole && edited(withValues(old, valuesFor(old, addition)), input.whole, by, true).item
    return {
      text,
      replaces: [present],
      keepsWaiting: input.isSameSolution,
      values: whole && removedFrom(text.item, whole),
    }
  })

export const deleteItem = (node: RequestContext, input: ItemChange): Steps<Changed> =>
  change(node, input, (history) => {
    checkNotDisplaced(history, input)
    const { kept, others, present } = history
    // A private deletion reaches no other node, so it must not settle a conflict with a shared version.
    const isMeant = (one: Revision): boolean =>
      !isPrivateOrigin(present.origin) || isPrivateOrigin(one.origin) || !others.includes(one)
    return { text: 'deleted', replaces: present.deleted ? [] : kept.filter(isMeant) }
  })

/** Throws if the caller may mean a private fix, which has the same id as a colleague's with the same error and action. */
function checkNotDisplaced({ others, present }: ItemVersions, { expected }: ItemChange): void {
  const hasPrivate = others.some(({ deleted, origin }) => !deleted && isPrivateOrigin(origin))
  if (!hasPrivate || isPrivateOrigin(present.origin) || expected !== undefined) return
  throw new SwarmError(
    'SWARM_CONFLICT',
    'your private version of this item is not the current one: this would change the shared version, which others see',
    `To change the shared version, add --expected ${revisionId(present)}.`,
  )
}

/** Writes the text of an earlier version again. */
export const restoreVersion = (node: RequestContext, input: VersionChange): Steps<Changed> =>
  change(node, input, (history) => {
    const { kept, present } = history
    const old = versionIn(history, input.id, input.version)
    if (old.deleted) throw badInput(`version ${input.version} is a deletion`, 'Delete it with `knowledge delete`.')
    return { text: textOf(node, input, old, present), replaces: kept, settles: kept.length > 1 }
  })

/** Settles a conflict with the text of one version, or with an edited one. */
export const mergeVersions = (node: RequestContext, input: Merge): Steps<Changed> =>
  change(node, input, (history) => {
    const { id, patch, take, versions } = input
    const { kept, others, present } = history
    if (others.length === 0)
      throw new SwarmError(
        'SWARM_CONFLICT',
        'there is no other version to merge',
        `List its versions: mcp-swarm knowledge history ${id}`,
      )
    const named = versions?.map((version) => versionIn(history, id, version))
    const replaces = named ? [...new Set([present, ...named])] : kept
    const chosen = take === undefined ? present : versionIn(history, id, take)
    const isDeletion = chosen.deleted && patch === undefined
    return { text: isDeletion ? 'deleted' : textOf(node, input, chosen, present, patch), replaces, settles: true }
  })

/** Settles a conflict by keeping the present text. */
export const dismissVersion = (node: RequestContext, input: VersionChange): Steps<Changed> =>
  change(node, input, (history) => {
    const { others, present } = history
    const other = versionIn(history, input.id, input.version)
    if (!others.includes(other))
      throw new SwarmError(
        'SWARM_CONFLICT',
        `version ${input.version} is not a conflicting one`,
        `List conflicting versions: mcp-swarm knowledge conflicts ${input.id}`,
      )
    const text = present.deleted ? 'deleted' : textOf(node, input, present, present)
    return { text, replaces: [present, other], settles: true }
  })

/** Reads an item's versions, and writes the version that `plan` derives from them. */
const change = (node: RequestContext, input: ItemChange, plan: (history: ItemVersions) => Plan): Steps<Changed> =>
  changing(node, input.id, () => write(node, input, plan))

function* write(
  node: RequestContext,
  { expected, id }: ItemChange,
  plan: (history: ItemVersions) => Plan,
): Steps<WriteResult<Changed>> {
  const history = yield* readHistory(node, id)
  const { present } = history
  const version = revisionId(present)
  if (expected !== undefined && expected !== version) throw stale(version, expected)
  const { keepsWaiting, replaces, settles = false, text, values } = plan(history)

  const deleted = text === 'deleted'
  if (!deleted && history.isExcluded(present)) throw hiddenItem(id)
  const before = readItem(present)
  const visibility = visibilityOf(deleted ? before : text.item)
  const redacted = deleted ? [] : text.redacted
  const others = history.others.map(revisionId)
  const isSame = deleted ? present.deleted : before !== undefined && hasSameContent(before, text.item)
  const common = { id, deleted, visibility, redacted }
  if (values) yield* writeAddition(node, id, { values })
  if (isSame && !settles)
    return { reply: { ...common, version, changed: false, follows: [], counts: true, others, note: null } }

  // What a person has written into a private item is not shared with its project.
  if (!keepsWaiting && node.trust.ledger.additions.get(id)?.record.waits)
    yield* writeAddition(node, id, { waits: undefined })
  const { above, follows } = following(replaces)
  // An unreadable item has no known scope, so its origin decides whether the deletion is private.
  const isPrivate = visibility === 'private' || (deleted && isPrivateOrigin(present.origin))
  const draft: Draft = { item: id, body: deleted ? '' : text.body, deleted, isPrivate, follows, above }
  const { authors, now } = node.trust
  // The verdict on a deleted item says nothing about its author.
  const last = present.deleted && history.revisions.find((one) => !one.deleted)
  const wasOfGuest = (last ? authors.standingOf(last, now) : node.trust.verdict(id).standing) === 'new'
  const { revision, row } = yield* node.record(draft)
  const written = revisionId(revision)
  const proposal = proposalNote(node, id, revision)
  const notes = deleted
    ? []
    : [
        wasOfGuest && node.trust.verdict(id).standing !== 'new' && ADOPTED,
        keptCommandsNote(before, text.item),
        goneCommandNote(before, text.item),
        unknownFieldNote(before, text.item),
      ]
  return {
    row,
    reply: {
      ...common,
      version: written,
      changed: true,
      follows: replaces.map(revisionId),
      counts: proposal === undefined,
      others: others.filter((one) => !follows.includes(one)),
      note: proposal ?? (notes.filter(Boolean).join('; ') || null),
    },
  }
}

/** Warns of a nested field that the edit added and that is probably misspelt. */
function unknownFieldNote(before: Item | undefined, after: Item): string | undefined {
  const earlier = new Set(before && unknownFields(before))
  const added = unknownFields(after).find((field) => !earlier.has(field))
  return added && `the field \`${firstChars(added, 80)}\` is unknown and has no effect; correct or remove it`
}

const editingOf = ({ clock, name }: RequestContext, { agent, source }: ItemChange) => ({
  node: name,
  at: clock.now(),
  source,
  agent,
})

/**
 * textOf returns the text of a version with the item's current scope. Throws if that would reveal it to more readers.
 */
function textOf(
  node: RequestContext,
  input: ItemChange,
  chosen: Revision,
  present: Revision,
  patch: Fields = {},
): Edited {
  const old = liveItem(chosen)
  const now = readItem(present)
  if (now && isWider(now, old))
    throw new SwarmError(
      'SWARM_CONFLICT',
      `that version was ${visibilityOf(old)}, but the item is visible to more users now`,
      'If they may see the text, copy it with `knowledge edit`.',
    )
  const { scope: _scope, ...rest } = old
  const scoped = now ? { ...rest, ...(now.scope ? { scope: now.scope } : {}) } : old
  // In a merge the user has chosen each part, also those that the patch leaves as they are.
  return edited(scoped, patch, editingOf(node, input), false, (_old, next) => next)
}

/** liveItem returns the item in a version. Throws for a deletion, and for a version that this release cannot read. */
export function liveItem(revision: Revision): Item {
  if (revision.deleted)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      'the item was deleted',
      `Restore it: mcp-swarm knowledge restore ${revision.item}`,
    )
  const read = readBody(revision.body)
  if (read.is === 'item') return read.item
  const why =
    read.is === 'newer'
      ? 'a newer version of mcp-swarm wrote it, and this one would lose unknown fields'
      : 'this version of mcp-swarm cannot read its text'
  throw new SwarmError('SWARM_CONFLICT', why, 'Update mcp-swarm on this machine.')
}

/** Returns a note if the action has changed and the commands have not: agents may be shown only the commands. */
function keptCommandsNote(old: Item | undefined, { solution }: Item): string | null {
  const [before, after] = [old?.solution, solution].map((one) =>
    (one?.commands ?? []).map(({ run }) => `\`${run}\``).join(', '),
  )
  return after && after === before && solution?.action !== old?.solution?.action
    ? `its commands are still ${after}; change them with --run "…", or remove them with --run ""`
    : null
}

/** Returns a note if the action still names a command that the edit has removed. */
function goneCommandNote(old: Item | undefined, { solution }: Item): string | undefined {
  const kept = new Set(solution?.commands?.map(({ run }) => run))
  const gone = old?.solution?.commands?.find(({ run }) => !kept.has(run) && solution?.action.includes(`\`${run}\``))
  return gone && `its action still names \`${gone.run}\`; change it with --action "…"`
}

export const stale = (present: string, expected: string): SwarmError =>
  new SwarmError(
    'SWARM_CONFLICT',
    `the current version is ${present}, not ${expected}: the item was changed meanwhile`,
    'Get the current version with `mcp-swarm knowledge get`, and change that one.',
  )
