import type { ExportMetadata, NewItem, Shared, SimilarItem, WidenInput } from '../../answer/schemas/index.ts'
import {
  facet,
  isItemId,
  isObject,
  itemId,
  type ItemId,
  orUndefined,
  projectName,
  shortHash,
  type Steps,
  SwarmError,
  type Visibility,
  withBigrams,
  wordsOf,
} from '../../common/index.ts'
import { changing, type RequestContext, type WriteResult } from '../../node/engine/context/index.ts'
import { plainDeep, redactDeep } from '../../privacy/safety/index.ts'
import {
  type Candidate,
  isClosingLine,
  isStockPhrase,
  type Problem,
  rank,
  type SearchQuery,
  understand,
} from '../../resolve/index.ts'
import {
  DETAIL_FIELDS,
  folded,
  following,
  type Item,
  millisOf,
  newItemId,
  pickFields,
  type Revision,
  revisionId,
} from '../index.ts'
import { valuesMarkOf } from '../item.ts'
import {
  addedFields,
  checkedItem,
  draftItem,
  droppedParts,
  EXCLUDED,
  hasSameScope,
  isOffered,
  isWider,
  readItem,
  removedFrom,
  saysOther,
  viewOf,
  visibilityOf,
  withFields,
  withSolutionId,
  withValues,
} from '../items/index.ts'
import type { Addition } from '../records.ts'
import { writeAddition } from './additions.ts'
import { findCandidates } from './candidates.ts'
import { catchUp, indexLagOf } from './catch-up.ts'
import { purgedNote } from './purges.ts'
import { ADOPTED, hiddenItem, noItem, proposalNote } from './versions.ts'

/** Maximum number of known fixes for the same problem listed in the reply. */
const SIMILAR_MAX = 3

/** Maximum number of items with the same error among which an imported fix is looked for. */
const EARLIER_MAX = 30

/** Maximum number of items that are read to find the one of a section, and of words in the search for them. */
const SECTION_HITS_MAX = 50
const TITLE_WORDS_MAX = 16

/** Kinds that are identified by a name (slug or question) instead of their text. */
const NAMED: ReadonlySet<Item['kind']> = new Set(['guide', 'qa'])

/** The caller's input, validated and redacted. */
type Contribution = Readonly<ReturnType<typeof contributionOf>>

/** Adds an item, or a new version of a known one. */
export function* share(node: RequestContext, input: NewItem): Steps<Shared> {
  // A fix that `learn` finds must not undo a deletion that has yet to arrive. An import waits once, before its lines.
  if (input.source === 'import' && !input.imported) yield* catchUp(node)
  const read = contributionOf(node, input)
  const given = read.imported?.find ? yield* withItemOfSection(node, read) : read
  const shared = yield* changing(node, given.draft.item, () => write(node, given))
  if (input.addition && !shared.kept) yield* noteShared(node, input, given.item, shared)
  return shared
}

/** Writes the addition of an item that was saved: its values, and whether it waits or has left. */
function* noteShared(
  node: RequestContext,
  input: NewItem,
  shape: Item,
  { duplicate, id, visibility }: Shared,
): Steps<void> {
  const { project, values: exported, waits, whole } = input.addition ?? {}
  const before = node.trust.ledger.additions.get(id)?.record
  const by = { node: node.name, at: 0, project: shape.origin?.project }
  const removed = removedFrom(
    shape,
    whole ? checkedItem(draftItem(whole, by).item).item : withValues(shape, exported),
  )
  // A repeated fix may have other values, which belong to another occurrence of its error.
  const values = duplicate ? { ...removed, ...before?.values } : { ...before?.values, ...removed }
  const wanted = input.visibility === 'project' ? 'project' : 'swarm'
  const state: Pick<Addition, 'left' | 'project' | 'waits'> =
    visibility === 'private'
      ? { project, waits: waits ? wanted : undefined }
      : { project, waits: undefined, left: before?.left ?? (whole ? 'automatically' : 'by hand') }
  const hasValues = Object.keys(values).length > 0
  if (hasValues || (!duplicate && (state.waits ?? state.left)))
    yield* writeAddition(node, id, { ...(!duplicate && state), ...(hasValues && { values }) })
}

function checkAdvice(input: NewItem): void {
  if (!input.action?.trim() && !input.text?.trim() && !input.guide && !input.qa && !input.content)
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      'an action, text, guide or answer is missing',
      'Add what helped: --action "…", or "action" in the JSON.',
    )
}

/** Returns the id that an item gets when it is shared. */
export const idOfShared = (node: RequestContext, input: NewItem): ItemId => contributionOf(node, input).id

function contributionOf({ clock, name, scopes }: RequestContext, input: NewItem) {
  checkAdvice(input)
  const { imported } = input
  // Exported items have the key of their project. A caller that names a project or another visibility overrides it.
  const isKeyed = imported?.scope?.project && input.visibility === 'project' && input.project === undefined
  // Source code that no person has chosen to share stays here.
  const isSource = input.source === 'capture' && input.patch !== undefined
  const waits = input.addition?.waits === true
  const scope = isKeyed ? imported.scope : scopes.of(isSource || waits ? { visibility: 'private' } : input)
  const now = clock.now()
  const at = imported && !imported.restore ? Math.min(imported.at ?? now, now) : now
  const sectionKey = imported?.section_key && scopes.sectionKeys(imported.section_key)[0]
  const drafted = draftItem(input, { node: name, at, scope, sectionKey, project: scopes.keys(input.project)[0] })
  const { body, item } = checkedItem(drafted.item)
  // An item that waits has the id under which it is shared later.
  const id = newItemId(waits ? { ...item, scope: orUndefined(() => scopes.of(input)) } : item, drafted.problem)
  // An item keeps its id when its text is corrected, so an imported one may be here under either id.
  const known = imported?.id !== undefined && (imported.section || hasSameScope(item, imported)) ? imported.id : id
  const { redacted, shortened } = drafted
  return {
    draft: { item: known, body, deleted: false, isPrivate: visibilityOf(item) === 'private' },
    item,
    /** The id derived from the text; `draft` may have the exported id instead. */
    id,
    /** The exact fingerprint of the error, from which `id` is derived. */
    exact: drafted.problem,
    /** The id that a narrower item would have for the whole swarm. */
    sharedId:
      item.scope && !imported && !waits ? newItemId({ ...item, scope: undefined }, drafted.problem) : undefined,
    imported,
    report: { redacted, ...(shortened.length > 0 ? { shortened } : {}) },
  }
}

/**
 * Directs a section of a page to the item that it became on another machine. A text that the item has had before is from
 * an older checkout; any other counts as newer.
 */
function* withItemOfSection(node: RequestContext, given: Contribution): Steps<Contribution> {
  const { draft, imported, item } = given
  if (!imported?.section_key || (yield* node.heads([draft.item])).length > 0) return given
  const keys = node.scopes.sectionKeys(imported.section_key)
  const words = wordsOf(withBigrams(item.title), TITLE_WORDS_MAX)
  const { hits } = yield* node.browse({ facets: [[facet('kind', item.kind)]], words, limit: SECTION_HITS_MAX })
  const ids = hits.map((hit) => hit.item).filter((id) => !EXCLUDED.has(node.trust.verdict(id).state))
  const id = (yield* node.heads(ids)).find(({ revision }) => {
    const known = readItem(revision)
    return known && keys.includes(known.provenance.section_key ?? '') && hasSameScope(known, item)
  })?.revision.item
  if (id === undefined || !isItemId(id)) return given
  const versions = (yield* node.versions(id)).flatMap((one) => readItem(one) ?? [])
  const at = versions.some((one) => hasSameContent(one, item)) ? undefined : node.clock.now()
  return { ...withId(given, id), imported: { ...imported, at } }
}

/** Writes an item unless it is known. An imported item replaces only older versions, unless `restore` is set. */
function* write(node: RequestContext, read: Contribution): Steps<WriteResult<Shared>> {
  const { imported, item } = read
  const heads = yield* node.heads([...new Set([read.draft.item, read.id])])
  const head = (heads.find(({ revision }) => revision.item === read.draft.item) ?? heads[0])?.revision
  if (!head) return yield* writeNew(node, read)
  const given = isItemId(head.item) ? withId(read, head.item) : read
  const isExcluded = EXCLUDED.has(node.trust.verdict(given.draft.item).state)
  const compared = imported && compareImport(head, item, imported)
  const present = readItem(head)
  const isOld = compared ? compared === 'older' || isExcluded : head.deleted && isInferred(item)
  if (isOld && !imported?.restore) return duplicateOf(present, given, { kept: true })
  if (head.deleted) return yield* writeAfterDeletion(node, given, head)
  if (isExcluded) return yield* writeNew(node, given)
  if (!present) return duplicateOf(present, given)
  // The item with this id was renamed or moved to another project, and must stay as it is.
  if (!imported && (isRenamed(present, item) || isOfOtherProject(present, item))) {
    const id = itemId(`k_${shortHash(`after ${given.draft.item}`, 16)}`)
    return yield* write(node, { ...withId(given, id), id })
  }
  // The item with this id was edited, and is about another error. This fix needs a new id.
  if (!imported && !isAboutSameError(present, item)) {
    const id = newItemId(item, given.draft.item)
    return yield* write(node, { ...withId(given, id), id })
  }
  const isOther = compared ? compared !== 'same' : NAMED.has(present.kind) && !hasSameContent(present, item)
  return yield* isOther ? writeOtherText(node, given, head, present) : writeDetails(node, given, head, present)
}

/**
 * Returns true for a fix that `learn` or capture has found, which must not undo a deletion. Patches are
 * exempt, because capture itself deletes unused ones and may need them again.
 */
const isInferred = (item: Item): boolean =>
  item.provenance.source === 'import' || (item.provenance.source === 'capture' && item.solution?.patch === undefined)

const isRenamed = (present: Item, item: Item): boolean =>
  NAMED.has(present.kind) && newItemId({ ...present, scope: item.scope }) !== newItemId(item)

/** A captured fix must not widen an item that a person has narrowed to its project. */
const isOfOtherProject = (present: Item, item: Item): boolean =>
  visibilityOf(present) === 'project' &&
  !hasSameScope(present, item) &&
  (visibilityOf(item) === 'project' || (isWider(item, present) && item.provenance.source === 'capture'))

function isAboutSameError(a: Item, b: Item): boolean {
  if (a.kind !== 'fix' || !a.error?.sample || !b.error?.sample || a.error.sample === b.error.sample) return true
  const [ours, theirs] = [a.error.sample, b.error.sample].map((text) => understand({ text }).primary?.template)
  return ours === theirs
}

function* writeAfterDeletion(
  node: RequestContext,
  given: Contribution,
  deletion: Revision,
): Steps<WriteResult<Shared>> {
  const versions = (yield* node.versions(given.draft.item)).filter(({ deleted }) => !deleted)
  const last = readItem(versions.toSorted((a, b) => b.hlc - a.hlc)[0])
  const draft = replacing(deletion, given)
  return yield* writeNew(node, { ...given, draft: last ? after(last, given.item, draft) : draft })
}

/**
 * Writes another text of a guide, an answer or an imported item. It replaces the current version if both have the same
 * owner, and otherwise conflicts with it, because the author may not have seen it.
 */
function* writeOtherText(
  node: RequestContext,
  given: Contribution,
  head: Revision,
  present: Item,
): Steps<WriteResult<Shared>> {
  const { draft, id, imported, item, report } = given
  if (isWider(present, item)) {
    if (!imported?.section || draft.item === id) throw narrower(visibilityOf(present))
    // The section's item was published, and the new text must not be.
    return yield* write(node, withId(given, id))
  }
  const replaces = imported?.restore || isOwn(node, head)
  const text = imported?.section ? withAddedByHand(item, present) : item
  const next = after(present, text, replaces ? replacing(head, given) : draft)
  if (!replaces && !imported?.section) {
    const note = `another author has a text under this name, and yours is shown instead; to compare them: mcp-swarm knowledge conflicts ${draft.item}`
    return yield* record(node, next, item, { ...report, note })
  }
  const dropped = imported ? '' : droppedParts(present, item).join(', ')
  const note = `only the earlier version has ${dropped}: mcp-swarm knowledge history ${draft.item}`
  return yield* record(node, next, item, { ...report, updated: true, ...(dropped && { note }) })
}

/** Returns the new text of a page's section with the fields that no page has, and that a user has added to its item. */
function withAddedByHand(section: Item, { solution: old }: Item): Item {
  if (!section.solution || !old) return section
  const details = { ...pickFields(old, DETAIL_FIELDS), ...pickFields(section.solution, DETAIL_FIELDS) }
  return { ...section, solution: { ...section.solution, ...details } }
}

/**
 * Writes what a repeated item adds: a wider visibility, or details of the owner's own fix. For the fix of another owner,
 * the reply names the details.
 */
function* writeDetails(
  node: RequestContext,
  given: Contribution,
  head: Revision,
  present: Item,
): Steps<WriteResult<Shared>> {
  const { item, report } = given
  const draft = replacing(head, given)
  if (isWider(item, present)) {
    const lost = addedFields(item, present).join(', ')
    const note = `it replaces the ${visibilityOf(present)} version; its ${lost}: mcp-swarm knowledge history ${draft.item}`
    return yield* record(node, after(present, item, draft), item, lost ? { ...report, note } : report)
  }
  const { unsaved } = unsavedOf(present, item)
  // An edit would publish what the caller wants to keep from others.
  if (unsaved && isWider(present, item)) {
    const note = 'more people see the known fix, and would see an edit of it; to keep yours apart, use another action'
    return duplicateOf(present, given, { unsaved, note })
  }
  if (isWider(present, item) && isOwn(node, head)) return duplicateOf(present, given, { note: stillSeen(draft.item) })
  // Someone has edited the action. Saving the old commands would undo part of that edit.
  if (!given.imported && present.kind === 'fix' && hasOtherAction(present, item)) {
    const note = `its action was edited since: mcp-swarm knowledge history ${draft.item}`
    return duplicateOf(present, given, { ...(unsaved && { unsaved }), note })
  }
  // The same message from another place may need other commands, or another patch.
  const isSameError = present.error?.sample === item.error?.sample
  if (!unsaved || !isSameError || !isOwn(node, head)) return duplicateOf(present, given, unsaved && { unsaved })
  const next = withFields(present, item, unsaved)
  return yield* record(node, after(present, next, draft), next, { ...report, updated: true })
}

const hasOtherAction = (a: Item, b: Item): boolean =>
  folded(a.solution?.action ?? '') !== folded(b.solution?.action ?? '')

const isOwn = ({ trust: { authors, now } }: RequestContext, head: Revision): boolean =>
  authors.isOwn(authors.of(head), now)
const withId = (given: Contribution, item: ItemId): Contribution => ({ ...given, draft: { ...given.draft, item } })
const replacing = (head: Revision, { draft }: Contribution) => ({ ...draft, ...following([head]) })

const duplicateOf = (present: Item | undefined, { draft, report }: Contribution, more?: Partial<Shared>) => ({
  reply: { id: draft.item, duplicate: true, visibility: visibilityOf(present), ...more, ...report },
})

/** Returns the `unsaved` field of a reply. Captured and imported fixes repeat with small differences, which are ignored. */
function unsavedOf(known: Item, given: Item): Pick<Shared, 'unsaved'> {
  const unsaved = ['capture', 'import'].includes(given.provenance.source) ? [] : addedFields(known, given)
  return unsaved.length > 0 ? { unsaved } : {}
}

/** Returns the draft of a version that comes after another one, with the id of its solution. */
const after = (old: Item, next: Item, draft: Contribution['draft']): Contribution['draft'] => ({
  ...draft,
  body: checkedItem(withSolutionId(old, next)).body,
})

/** Writes an item that has no usable version here, unless the same fix exists under another id. */
function* writeNew(node: RequestContext, given: Contribution): Steps<WriteResult<Shared>> {
  const { draft, imported, item } = given
  const report = { ...given.report, ...(yield* sharedCopyNote(node, given)) }
  const sample = item.kind === 'fix' || item.kind === 'pitfall' ? item.error?.sample : undefined
  // An exported item brings its id. A section must not take the item of an equal one, which another page may change.
  if (!sample || imported?.id !== undefined || imported?.section) return yield* record(node, draft, item, report)
  // Imports skip the comparison with similar fixes, because they may have thousands of lines.
  const isCompared = item.kind === 'fix' && item.provenance.source !== 'import'
  const problem = isCompared ? understand({ text: sample }) : undefined
  const query = problem?.query ?? { fingerprints: [], terms: [], limit: EARLIER_MAX }
  const candidates = yield* candidatesFor(node, given, query)
  const earlier = yield* findEarlier(node, given, candidates)
  if (earlier) return yield* writeDetails(node, withId(given, earlier.id), earlier.head, earlier.known)
  if (!problem) return yield* record(node, draft, item, report)
  const { same, similar } = yield* findSimilar(node, problem, candidates, given)
  if (same) return { reply: { ...same, duplicate: true, ...report } }
  const note = indexLagOf(node).unindexed ? UNCOMPARED : vagueNote(problem, draft.item)
  return yield* record(node, draft, item, {
    ...(note && { note }),
    ...report,
    ...(similar.length > 0 && { near: similar }),
  })
}

/** Names the caller's swarm-wide copy of a narrower item, since the new item does not replace it. */
function* sharedCopyNote(node: RequestContext, { draft, item, sharedId }: Contribution): Steps<Pick<Shared, 'note'>> {
  if (sharedId === undefined || sharedId === draft.item) return {}
  const [head] = yield* node.heads([sharedId])
  const copy = head && isOwn(node, head.revision) ? readItem(head.revision) : undefined
  return copy && isWider(copy, item) ? { note: stillSeen(sharedId) } : {}
}

const stillSeen = (id: ItemId): string =>
  `others still see what you shared before; to delete that everywhere: mcp-swarm knowledge delete ${id}`

const UNCOMPARED =
  'the search index is not complete, so this may be a duplicate; check later: mcp-swarm knowledge alike'

/** Returns a warning if the error of a new fix is too short to tell it from others. */
function vagueNote({ detail: { context, lacksError, primary } }: Problem, id: ItemId): string | undefined {
  const isVague =
    !context.trim().includes('\n') && (primary === null || isStockPhrase(primary) || isClosingLine(primary))
  const next = `give the whole message: mcp-swarm knowledge edit ${id} --error-file FILE`
  if (isVague) return `many errors have these words, so this is at most a possible match for them; ${next}`
  return lacksError
    ? `this output does not show the error, so the fix is at most a possible match; ${next}`
    : undefined
}

interface Similar {
  readonly same?: Pick<Shared, 'id' | 'unsaved' | 'visibility'>
  readonly similar: readonly SimilarItem[]
}

/** Searches for items about the same problem. A slow or failing index does not keep an item from being written. */
function* candidatesFor(
  node: RequestContext,
  { exact, item }: Contribution,
  query: SearchQuery,
): Steps<readonly Candidate[]> {
  const fingerprints = exact === undefined ? query.fingerprints : [...new Set([exact, ...query.fingerprints])]
  if (fingerprints.length + query.terms.length === 0) return []
  const projects = item.scope?.project === undefined ? [] : [item.scope.project]
  try {
    return yield* findCandidates(node, { ...query, fingerprints, projects })
  } catch (error) {
    if (error instanceof SwarmError) return []
    throw error
  }
}

/**
 * Finds the item that would get the id of this one if it were shared today. Its own id comes from the fingerprint that
 * the release of its author computed, but the index has today's.
 */
function* findEarlier(node: RequestContext, { draft, exact, item }: Contribution, candidates: readonly Candidate[]) {
  const ids = candidates
    .filter((one) => exact !== undefined && one.fingerprints.includes(exact) && one.item !== draft.item)
    .map((one) => one.item)
    .filter((id) => node.trust.verdict(id).state === 'offered')
  for (const { revision: head } of yield* node.heads(ids)) {
    const known = readItem(head)
    const isSame = known && newItemId(known, exact) === newItemId(item, exact)
    if (isSame && isItemId(head.item)) return { id: head.item, head, known }
  }
  return undefined
}

/** Finds known fixes of the same problem, and this fix with a longer or shorter sample. */
function* findSimilar(
  node: RequestContext,
  problem: Problem,
  candidates: readonly Candidate[],
  { draft: { item: id }, item }: Contribution,
): Steps<Similar> {
  const similar: SimilarItem[] = []
  const matches = rank(problem, candidates, Infinity)
    .filter((match) => match.item !== id && match.band === 'known' && match.level !== 'lexical')
    .filter((match) => node.trust.verdict(match.item).state === 'offered')
  const heads = yield* node.heads(matches.map((match) => match.item))
  for (const { confidence, item: other } of matches) {
    const head = heads.find(({ revision }) => revision.item === other)
    const known = readItem(head?.revision)
    if (!head || !known || (known.kind === 'pitfall') !== (item.kind === 'pitfall')) continue
    if (isSameFix(known, item))
      return { same: { id: other, visibility: visibilityOf(known), ...unsavedOf(known, item) }, similar: [] }
    const shown = viewOf(head, { error: false })
    // The reply names only swarm-wide items with a solution, and has no place for a warning.
    if (shown?.solution && visibilityOf(shown) === 'swarm' && shown.suspicious.length === 0)
      similar.push({ id: other, title: shown.title, action: shown.solution.action, confidence })
  }
  return { similar: similar.slice(0, SIMILAR_MAX) }
}

function* record(
  node: RequestContext,
  draft: Contribution['draft'],
  item: Item,
  report: Pick<Shared, 'near' | 'note' | 'redacted' | 'shortened' | 'updated'>,
): Steps<WriteResult<Shared>> {
  const { revision, row } = yield* node.record(draft)
  const note = (!draft.isPrivate && purgedNote(node)) || proposalNote(node, draft.item, revision)
  return {
    row,
    reply: { id: draft.item, duplicate: false, visibility: visibilityOf(item), ...report, ...(note && { note }) },
  }
}

/** Widens an item's visibility, or gives it to one project. */
export const publish = (node: RequestContext, input: WidenInput): Steps<Shared> =>
  changing(node, input.id, () => widen(node, input))

/** Keeps the text, but redacts it again by the current rules. */
function* widen(node: RequestContext, input: WidenInput): Steps<WriteResult<Shared>> {
  const [head] = yield* node.heads([input.id])
  const scope = node.scopes.of(input)
  const known = readItem(head?.revision)
  if (!head || !known) throw noItem(node, input.id)
  const { authors, ledger, now } = node.trust
  if (node.trust.isByExcluded(head.revision)) throw hiddenItem(input.id)
  const addition = ledger.additions.get(input.id)?.record
  const unchanged = { reply: { id: input.id, duplicate: true, visibility: visibilityOf(known), redacted: [] } }
  // Only a shape that waits may leave by itself.
  if (input.isAutomatic && (!addition?.waits || addition.shape)) return unchanged
  const { scope: _narrower, ...rest } = known
  const provenance = { ...known.provenance, editor: known.provenance.node === node.name ? undefined : node.name }
  const { found, value: item } = redactDeep<Item>({ ...rest, provenance, ...(scope ? { scope } : {}) })
  const isMoved =
    visibilityOf(item) === 'project' &&
    (isWider(known, item) || !isOffered({ scope: known.scope }, node.scopes.audience(input)))
  if (!isWider(item, known) && !isMoved) return unchanged
  // The key of a project makes the body longer, and peers refuse every page with an oversized one.
  const { body } = checkedItem(item)
  const draft = { item: input.id, body, deleted: false, isPrivate: false, ...following([head.revision]) }
  // Giving an item to one project, or changing that of a colleague, sends nothing new.
  if (visibilityOf(known) === 'private' || (addition?.left && isWider(item, known))) {
    const project = addition?.project ?? projectName(input.project ?? '')
    yield* writeAddition(node, input.id, {
      project,
      waits: undefined,
      left: input.isAutomatic ? 'automatically' : 'by hand',
    })
  }
  return yield* record(node, draft, item, {
    redacted: found,
    ...(authors.standingOf(head.revision, now) === 'new' && { note: ADOPTED }),
  })
}

/**
 * Compares an imported item with the current version. `same`: the text is known. `older`: the current version replaced
 * it or is more recent, which is assumed if the export has no timestamp.
 */
function compareImport(present: Revision, item: Item, line: ExportMetadata): 'same' | 'older' | 'newer' {
  const known = readItem(present)
  if (known && hasSameContent(known, item)) return 'same'
  // A line of the present version with another solution was edited in the file.
  if (line.version === revisionId(present)) return known && hasOtherSolution(known, item) ? 'newer' : 'same'
  if (line.version !== undefined && present.follows?.includes(line.version)) return 'older'
  // An item keeps its kind.
  if (line.at === undefined || (known && known.kind !== item.kind)) return 'older'
  // A section has a time only if it has just changed; the clock of the last writer may have been ahead.
  if (line.section) return 'newer'
  // An imported item keeps the time at which it was written.
  const since = known?.provenance.at ?? millisOf(present.hlc)
  return known && line.at === since ? 'same' : line.at > since ? 'newer' : 'older'
}

/** An export is redacted by the current rules, so the stored item is too before they are compared. */
function hasOtherSolution(stored: Item, given: Item): boolean {
  const known = redactDeep(plainDeep(stored)).value
  return saysOther(known, given) || addedFields(known, given).length > 0
}

/** A text with narrower visibility cannot become a version of a wider item, because that would reveal it. */
const narrower = (present: Visibility): SwarmError =>
  new SwarmError(
    'SWARM_CONFLICT',
    `an item with this name exists, and is visible to ${present === 'swarm' ? 'the whole swarm' : 'its project'}`,
    'Use another name or question, or the same visibility.',
  )

/** hasSameContent compares two versions, ignoring author, time, scope and field order. */
export const hasSameContent = (a: Item, b: Item): boolean => contentText(a) === contentText(b)

function contentText({ provenance: _provenance, scope: _scope, ...rest }: Item): string {
  return JSON.stringify(rest, (_key, value: unknown) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value,
  )
}

/** isSameFix returns true if two fixes differ only in how much of the error output they include. */
export function isSameFix(a: Item, b: Item): boolean {
  const [x, y] = [a.error, b.error]
  if (a.kind !== 'fix' || b.kind !== 'fix' || !x?.message || !y?.message || !a.solution || !b.solution) return false
  const agree = (one = '', other = ''): boolean => one === '' || other === '' || one === other
  return (
    !hasOtherAction(a, b) &&
    folded(x.message) === folded(y.message) &&
    agree(valuesMarkOf(a)[0], valuesMarkOf(b)[0]) &&
    agree(x.tool, y.tool) &&
    agree(x.type, y.type) &&
    agree(x.code, y.code) &&
    (a.origin?.files === undefined || agree(a.origin.project, b.origin?.project)) &&
    hasSameScope(a, b)
  )
}
