import {
  badInput,
  counted,
  facet,
  facetName,
  facetValue,
  firstChars,
  formsOf,
  isItemId,
  isNodeId,
  isPrefix,
  type ItemId,
  nearest,
  type NodeId,
  nodeOf,
  pastedId,
  shortHash,
  shortId,
  signedNamesIn,
  type Steps,
  SwarmError,
  type Visibility,
  withBigrams,
  wordsOf,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import {
  type BrowsePage,
  type BrowseQuery,
  isInRange,
  isVersion,
  timeFacets,
  toDocument,
} from '../../resolve/index.ts'
import { type Item, millisOf, type Revision } from '../index.ts'
import { byItem, isHomeOf, type ItemView, judgedView, readItem, type TrustService } from '../items/index.ts'
import { authorsCalled, isReportedToFail, type ItemState, type Verdict } from '../trust/index.ts'
import { type AnswerLag, catchUp, LAG_TICKS_MAX, withLag } from './catch-up.ts'
import { lastText } from './versions.ts'

/** Filters of a list; an item must match all of them. */
export interface ListInput {
  /** Words that the item contains, in any form or as the start of a word; or its id. */
  readonly q?: string | undefined
  readonly kind?: Item['kind'] | undefined
  readonly language?: string | undefined
  readonly tool?: string | undefined
  /** The item must have all of these tags. */
  readonly tag?: readonly string[] | undefined
  readonly code?: string | undefined
  /** Name or id of a node, or the owner of several. */
  readonly author?: string | undefined
  /** Name or id of a node. */
  readonly node?: string | undefined
  /** Time of the present version, milliseconds since 1970. */
  readonly since?: number | undefined
  readonly until?: number | undefined
  /** Any of these states. Default: all except `HIDDEN`. `gone` alone lists deleted items. */
  readonly status?: readonly ItemState[] | undefined
  /** Only items that are reported to fail, also those that are still offered. */
  readonly failed?: boolean | undefined
  /** `name` or `name@version`; the item must apply to all of them. */
  readonly package?: readonly string[] | undefined
  readonly runtime?: readonly string[] | undefined
  readonly os?: string | undefined
  readonly visibility?: Visibility | undefined
  /** URL of a project's git remote: items that are shared with this project. */
  readonly project?: string | undefined
  /** The same URL: items that were made in this project, whoever can see them. */
  readonly home?: string | undefined
  /** Order of the first `SORTED_MAX` matches, which are counted too. `best` is that of a list without it. */
  readonly sort?: (typeof SORTS)[number] | undefined
  /** Only what hooks, `run` and `learn` have saved. */
  readonly isCaptured?: boolean | undefined
  /** List built-in items instead. */
  readonly starter?: boolean | undefined
  /** Wait until every item is fetched and indexed, or fail with SWARM_BEHIND or SWARM_INDEXING. */
  readonly complete?: boolean | undefined
  /** `next` of the previous page. */
  readonly cursor?: string | undefined
  /** 1 to 100. */
  readonly limit: number
}

/**
 * A page of items: newest first, or best first for a search. Pass `next` as `cursor` to continue; it is null at the
 * end. A page may be short or empty without being the last.
 */
export interface ItemPage extends AnswerLag {
  readonly items: readonly ItemView[]
  readonly next: string | null
  /** With `sort`: the number of matches, unless their content or time had to be checked. */
  readonly total?: number
}

export const SORTS = ['best', 'oldest', 'worked', 'failed'] as const
export const SORTED_MAX = 10_000

/** Hits per index query when filters may discard most of them. */
const FILTERED_HITS = 1000
const HITS = 100
/** Items read and screened at once. A long page takes 5 ms, and a leader must not pause for 250. */
const READ_MAX = 20
/** Maximum number of index queries per page. After that the page ends short, and its cursor continues from there. */
const ROUNDS_MAX = 16
/** Time for the index after the longest wait for other nodes; both together stay below a request's time-out. Ticks. */
const INDEX_TICKS_MIN = 10
/** Tells node ids from node names, which are shorter. */
const NODE_ID_CHARS_MIN = 40
const CURSOR = /^([a-z2-7]{8})\.([a-z2-7]{8})\.([\w.-]{1,80})$/

/** Left out unless the caller asks for one of these states. */
const HIDDEN: ReadonlySet<ItemState> = new Set(['withdrawn', 'blocked', 'quarantined', 'gone'])

interface Dependency {
  readonly name: string
  readonly version: string | undefined
}

/**
 * Lists or searches items. The index filters by content and returns each hit's position; trust state and version ranges
 * are checked here. Positions never change, so no item is skipped or shown twice.
 */
export function* listItems(node: RequestContext, input: ListInput): Steps<ItemPage> {
  const { trust } = node
  const words = wordsIn(input)
  const packages = (input.package ?? []).map((text) => parseDependency('package', text))
  const runtimes = (input.runtime ?? []).map((text) => parseDependency('runtime', text))
  const home = homesOf(node, input)
  const checksContent = packages.length + runtimes.length > 0 || home !== undefined
  const limit = checksContent || input.status !== undefined || input.failed ? FILTERED_HITS : HITS
  const facets = facetsOf(node, input, packages, runtimes)
  const query: BrowseQuery = { facets, words, isLoose: true, first: pastedId(input.q), limit }

  if (input.complete) {
    const { ticks } = yield* catchUp(node)
    yield* untilIndexed(node, LAG_TICKS_MAX - ticks + INDEX_TICKS_MIN)
  }
  const nodeTag = shortHash(node.self, 8)
  const lag = withLag({}, node)
  const items: ItemView[] = []
  const sorted = input.sort && (yield* sortedHits(node, input, query))
  const isCounted = sorted && !checksContent && input.since === undefined && input.until === undefined
  const page = (place: string | undefined): ItemPage => ({
    items,
    next: place === undefined ? null : `${nodeTag}.${signatureOf(input)}.${place}`,
    ...(isCounted && { total: sorted.length }),
    ...lag,
  })
  let after = readCursor(input, nodeTag)
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const found = sorted
      ? { hits: sorted.slice(Number(after ?? 0)), next: null }
      : yield* browse(node, input, query, after)
    const hits = found.hits.filter(({ item }) => isShown(trust.verdict(item), input))
    for (let at = 0; at < hits.length;) {
      const reading = hits.slice(at, at + (checksContent ? READ_MAX : Math.min(READ_MAX, input.limit - items.length)))
      at += reading.length
      const heads = byItem(yield* node.heads(reading.map(({ item }) => item)))
      for (const hit of reading) {
        const head = heads.get(hit.item)
        if (!head || (home && !isHomeOf(readItem(head.revision), home))) continue
        const view = isDeleted(input) ? yield* deletedView(node, head.revision, query) : judgedView(head, trust)
        if (view && isInPeriod(view, input) && appliesTo(view, packages, runtimes)) items.push(view)
        if (items.length >= input.limit)
          return page(hit === hits.at(-1) && found.next === null ? undefined : hit.place)
      }
    }
    after = found.next ?? undefined
    if (after === undefined) break
  }
  return page(after)
}

function wordsIn(input: ListInput): readonly string[] {
  const words = input.q === undefined ? [] : wordsOf(withBigrams(input.q), 64)
  if (input.q !== undefined && words.length + signedNamesIn(input.q).length === 0)
    throw badInput(
      `"${firstChars(input.q, 80)}" contains no word to search for`,
      'Use a word of two letters or more.',
    )
  return words
}

/** Returns the matches in the order of `sort`. Their place is their number, so a change between two pages may shift it. */
function* sortedHits(node: RequestContext, input: ListInput, query: BrowseQuery): Steps<BrowsePage['hits']> {
  const all: { readonly item: ItemId; readonly verdict: Verdict }[] = []
  let after: string | null | undefined
  while (after !== null && all.length < SORTED_MAX) {
    const { hits, next }: BrowsePage = yield* browse(node, input, { ...query, limit: FILTERED_HITS }, after)
    const judged = hits.map(({ item }) => ({ item, verdict: node.trust.verdict(item) }))
    all.push(...judged.filter(({ verdict }) => isShown(verdict, input)))
    after = next
  }
  const weightOf = ({ tally: { count } }: Verdict): number =>
    input.sort === 'worked' ? count.worked : input.sort === 'failed' ? count.tried - count.worked - count.partly : 0
  const first = all.slice(0, SORTED_MAX)
  const ordered =
    input.sort === 'oldest' ? first.toReversed() : first.toSorted((a, b) => weightOf(b.verdict) - weightOf(a.verdict))
  return ordered.map(({ item }, at) => ({ item, place: String(at + 1) }))
}

/** Returns the hits after a position. Throws if the search has expired, or if no item has the value of a filter. */
function* browse(node: RequestContext, input: ListInput, query: BrowseQuery, after?: string): Steps<BrowsePage> {
  if (isDeleted(input)) return yield* browseDeleted(node, after, input.since)
  const found = yield* node.browse(after === undefined ? query : { ...query, after })
  if (found.lost) throw SEARCH_EXPIRED
  for (const { facets, known } of found.unknown ?? []) {
    const unknown = facets.find((one) => FREE_TEXT_FACETS.has(facetName(one)))
    if (unknown) throw unknownValue(facetName(unknown), facetValue(unknown), known.map(facetValue))
  }
  return found
}

const isDeleted = ({ status }: Pick<ListInput, 'status'>): boolean => status?.join() === 'gone'

/** Lists deletions from the store, newest first: the index keeps nothing of a deleted item. */
function* browseDeleted(node: RequestContext, after: string | undefined, since = 0): Steps<BrowsePage> {
  const [hlc = Number.MAX_SAFE_INTEGER, row = 0] = after?.split('-').map(Number) ?? []
  const all = (yield* node.tombstones(hlc, row, HITS)).filter(({ revision }) => millisOf(revision.hlc) >= since)
  const found = all.map((one) => ({ ...one.revision, place: `${one.revision.hlc}-${one.row}` }))
  const hits = found.flatMap(({ item, origin, place, seq }) => {
    if (!isItemId(item)) return []
    // An item may have been deleted several times.
    const claim = node.trust.present(item)
    return claim?.origin === origin && claim.seq === seq ? [{ item, place }] : []
  })
  return { hits, next: found[HITS - 1]?.place ?? null }
}

/** Returns the last text of a deleted item, with the author and time of the deletion; undefined unless it matches. */
function* deletedView(node: RequestContext, deletion: Revision, query: BrowseQuery): Steps<ItemView | undefined> {
  const { hlc, item: id, origin } = deletion
  if (!isItemId(id)) return undefined
  const { authors, now } = node.trust
  const last = lastText(deletion, yield* node.versions(id), node.trust)
  const item = last && readItem(last)
  const view = item && judgedView({ row: 0, revision: last }, node.trust)
  if (!view || view.newer) return undefined
  const provenance = { ...view.provenance, node: authors.nameOf(nodeOf(origin), now) ?? '', at: millisOf(hlc) }
  const { facets = [], terms } = toDocument({ ...item, provenance }, id, 0, { author: nodeOf(origin) })
  const words = Object.values(terms).join(' ').split(' ')
  const has = (word: string): boolean =>
    formsOf(word).some((form) => words.includes(form)) ||
    (isPrefix(word) && words.some((one) => one.startsWith(word)))
  const isMatch =
    query.facets.every((group) => group.some((one) => facets.includes(one))) &&
    (id === query.first || query.words.every(has))
  return isMatch ? { ...view, provenance } : undefined
}

function* untilIndexed({ pause, rows }: RequestContext, ticksMax: number): Steps<void> {
  const { stored } = rows()
  for (let tick = 0; tick < ticksMax && rows().indexed < stored; tick++) yield* pause(1)
  const left = stored - rows().indexed
  if (left > 0)
    throw new SwarmError(
      'SWARM_INDEXING',
      `${counted(left, 'change')} of ${stored} must be indexed first, or items would be missing`,
      'Try again when `mcp-swarm status` shows "serving". `mcp-swarm backup` needs no index.',
    )
}

function facetsOf(
  node: RequestContext,
  input: ListInput,
  packages: readonly Dependency[],
  runtimes: readonly Dependency[],
): readonly (readonly string[])[] {
  const { author, code, kind, language, os, project, q = '', since, tag = [], tool, until, visibility } = input
  const homes = homesOf(node, input) ?? []
  const one = (name: Parameters<typeof facet>[0], value: string | undefined): readonly (readonly string[])[] =>
    value === undefined ? [] : [[facet(name, value)]]
  const byAuthor = (nodes: readonly string[]): readonly string[] => nodes.map((id) => facet('author', id))
  return [
    ...one('kind', kind),
    ...one('source', input.isCaptured ? 'capture' : undefined),
    ...one('language', language),
    ...one('tool', tool),
    ...tag.flatMap((word) => one('tag', word)),
    ...signedNamesIn(q).flatMap((name) => one('name', name)),
    ...one('code', code),
    ...one('os', os),
    ...packages.flatMap(({ name }) => one('package', name)),
    ...runtimes.flatMap(({ name }) => one('runtime', name)),
    ...one('visibility', visibility),
    ...(author === undefined ? [] : [byAuthor(nodesOfAuthor(node.trust, author))]),
    ...(input.node === undefined ? [] : [byAuthor(nodesNamed(node.trust, input.node))]),
    ...(project === undefined ? [] : [projectFacets(node, project)]),
    ...(homes.length > 0 ? [homes.map((key) => facet('home', key))] : []),
    ...(since === undefined && until === undefined ? [] : [timesOf(since, until)]),
  ]
}

/** nodesOfAuthor returns the nodes of an owner, or the node with this name or id. */
function nodesOfAuthor(trust: TrustService, called: string): readonly string[] {
  const { authors, ledger, now } = trust
  const names = authorsCalled(ledger, authors, called, now)
  const nodes = [...ledger.authors].filter(
    (node) => names.includes(node) || names.includes(authors.fact(node, now).owner),
  )
  return nodes.length > 0 ? nodes : nodesNamed(trust, called)
}

function nodesNamed({ authors, ledger, now }: TrustService, called: string): readonly string[] {
  const nameOf = (node: NodeId): string => authors.nameOf(node, now) ?? node
  const named = [...ledger.authors].filter((node) => [node, shortId(node), nameOf(node)].includes(called))
  if (named.length > 0) return named
  // The id of a node that wrote nothing is not an error; its list is empty.
  if (isNodeId(called) && called.length >= NODE_ID_CHARS_MIN) return [called]
  throw unknownValue('author', called, [...new Set([...ledger.authors].map(nameOf))])
}

const homesOf = ({ scopes }: RequestContext, { home }: ListInput): readonly string[] | undefined =>
  home === undefined ? undefined : scopes.keys(home)

function projectFacets({ scopes }: RequestContext, url: string): readonly string[] {
  const keys = scopes.keys(url)
  if (keys.length > 0) return keys.map((key) => facet('project', key))
  throw badInput('the project has no address that other clones share', 'Use the URL of its git remote.')
}

const isShown = ({ state, tally }: Verdict, { failed, status }: ListInput): boolean =>
  (status === undefined ? !HIDDEN.has(state) : status.includes(state)) &&
  (!failed || state === 'failing' || isReportedToFail(tally))

/** Checks the exact time, because the index stores only the hour. */
const isInPeriod = ({ provenance: { at } }: ItemView, { since = 0, until = Infinity }: ListInput): boolean =>
  at >= since && at < until

/** Checks version ranges, because the index stores only the names of packages and runtimes. */
const appliesTo = (
  { applies }: ItemView,
  packages: readonly Dependency[],
  runtimes: readonly Dependency[],
): boolean => isWithin(packages, applies?.packages ?? {}) && isWithin(runtimes, applies?.runtime ?? {})

const SEARCH_EXPIRED = new SwarmError(
  'SWARM_CURSOR_GONE',
  'this search has expired, because the node was restarted or many others searched since',
  'Search again, without the cursor.',
)

const FOREIGN_CURSOR = new SwarmError(
  'SWARM_CURSOR_GONE',
  'the cursor belongs to another node',
  'Continue on that node, or start again without the cursor.',
)

/** Facets whose values users type and may misspell; the others come from a fixed list or a lookup. */
const FREE_TEXT_FACETS = new Set(['language', 'tool', 'tag', 'code', 'package', 'runtime', 'os'])

const timesOf = (since = 0, until = Infinity): readonly string[] => {
  const times = timeFacets(since, until)
  if (times.length === 0 || since >= until) throw badInput('`since` is not before `until`', 'Use an earlier `since`.')
  return times
}

function parseDependency(what: string, text: string): Dependency {
  const at = text.lastIndexOf('@')
  if (at <= 0) return { name: text, version: undefined }
  const version = text.slice(at + 1)
  if (isVersion(version)) return { name: text.slice(0, at), version }
  throw badInput(
    `"${firstChars(version, 80)}" is not a version of a ${what}`,
    'Use for example typescript, or typescript@5.7.',
  )
}

const isWithin = (all: readonly Dependency[], ranges: Readonly<Record<string, string>>): boolean =>
  all.every(
    ({ name, version }) =>
      version === undefined ||
      Object.entries(ranges).some(
        ([known, range]) => facet('package', known) === facet('package', name) && isInRange(version, range),
      ),
  )

/**
 * signatureOf returns a hash of the filters. Times are left out, because `7d` resolves to a different time for each
 * page.
 */
const signatureOf = (input: ListInput): string => {
  const { author, code, kind, language, node, os, project, q, runtime, status, tag, tool, visibility } = input
  const filters = [q, kind, language, tool, tag, code, author, node, status, input.package, runtime, os, visibility]
  return shortHash(
    JSON.stringify([...filters, project, ...(input.failed ? ['failed'] : []), ...(input.sort ? [input.sort] : [])]),
    8,
  )
}

function readCursor(input: ListInput, nodeTag: string): string | undefined {
  if (input.cursor === undefined) return undefined
  const [, from, signature, place] = CURSOR.exec(input.cursor) ?? []
  const isNumber = input.sort !== undefined || (input.q === undefined && !isDeleted(input))
  const form = isNumber ? /^\d{1,15}$/ : isDeleted(input) ? /^\d{1,16}-\d{1,15}$/ : /\D/
  if (place === undefined || signature !== signatureOf(input) || !form.test(place))
    throw badInput('the cursor belongs to another search', 'Use the same filters as for the previous page.')
  if (from !== nodeTag) throw FOREIGN_CURSOR
  return place
}

/** Maximum number of known values listed in an error. */
const LISTED_MAX = 20

/** unknownValue returns an error for a value that no item has, with the known ones. */
function unknownValue(name: string, value: string, known: readonly string[]): SwarmError {
  const close = nearest(value, known)
  const next =
    known.length === 0
      ? `No item here names any ${name}.`
      : known.length <= LISTED_MAX
        ? `Use one of ${known.join(', ')}.`
        : close === undefined
          ? 'Omit it to list all items.'
          : `Did you mean ${close}?`
  return badInput(`no item here has the ${name} "${firstChars(value, 80)}"`, next)
}
