import {
  isNodeId,
  nearest,
  type NodeId,
  shortHash,
  type Steps,
  SwarmError,
  type Visibility,
  wordsOf,
} from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import { type BrowseQuery, facet, facetName, facetValue, isInRange, isVersion, timeFacets } from '../resolve/index.ts'
import { authorsCalled, type ItemState } from '../knowledge/trust/index.ts'
import { byItem, type ItemView, judgedView } from './item-view.ts'
import type { RequestContext } from './request-context.ts'
import type { TrustService } from './trust-service.ts'

/** Filters of a list; an item matches all of them. */
export interface ListInput {
  /** Words that the item contains. */
  readonly q?: string | undefined
  readonly kind?: Item['kind'] | undefined
  readonly language?: string | undefined
  readonly tool?: string | undefined
  /** All of them. */
  readonly tag?: readonly string[] | undefined
  readonly code?: string | undefined
  /** Name or id of a node, or the owner of several. */
  readonly author?: string | undefined
  /** Name or id of a node. */
  readonly node?: string | undefined
  /** Time of the present version, milliseconds since 1970. */
  readonly since?: number | undefined
  readonly until?: number | undefined
  /** Any of these states. By default all but those that are hidden with their author. */
  readonly status?: readonly ItemState[] | undefined
  /** `name` or `name@version`: the item applies to it. All of them. */
  readonly package?: readonly string[] | undefined
  readonly runtime?: readonly string[] | undefined
  readonly os?: string | undefined
  readonly visibility?: Visibility | undefined
  /** URL of a project's git remote: items that are shared with this project. */
  readonly project?: string | undefined
  /** Items that come with the program. */
  readonly starter?: boolean | undefined
  /** `next` of the page before. */
  readonly cursor?: string | undefined
  /** 1 to 100. */
  readonly limit: number
}

/**
 * Newest first, or the best first for a search. `next`, given as `cursor`, continues; null at the end. A page may be short
 * or empty and continue.
 */
export interface ItemPage {
  readonly items: readonly ItemView[]
  readonly next: string | null
}

/** Hits asked of the index at once, where most of them may be left out again. */
const SIFTED_HITS = 1000
const HITS = 100
/** Items read at once. */
const READ_MAX = 100
/** Pages of the index for one page of the list. A list that looked through more ends short; its cursor leads on. */
const ROUNDS_MAX = 16
/** Names of nodes are shorter than ids. */
const NODE_ID_CHARS_MIN = 40
const CURSOR = /^([a-z2-7]{8})\.([a-z2-7]{8})\.([\w.-]{1,80})$/

/** Left out unless the caller asks for one of these states. */
const HIDDEN: ReadonlySet<ItemState> = new Set(['withdrawn', 'blocked', 'quarantined', 'gone'])

interface Wanted {
  readonly name: string
  readonly version: string | undefined
}

/**
 * Lists items, or searches them. The index chooses by what stands in the items and returns places; their state and the
 * ranges of versions are checked here, hit by hit. A place never changes, so no item is skipped or shown twice.
 */
export function* listItems(node: RequestContext, input: ListInput): Steps<ItemPage> {
  const { trust } = node
  const words = input.q === undefined ? [] : wordsOf(input.q, 64)
  if (input.q !== undefined && words.length === 0)
    throw bad(`"${input.q.slice(0, 80)}" contains no word to search for`, 'Use a word of two letters or more.')
  const packages = (input.package ?? []).map((text) => wanted('package', text))
  const runtimes = (input.runtime ?? []).map((text) => wanted('runtime', text))
  const isSifted = packages.length + runtimes.length > 0
  const limit = isSifted || input.status !== undefined ? SIFTED_HITS : HITS
  const query: BrowseQuery = { facets: facetsOf(node, input, packages, runtimes), words, limit }

  const mark = shortHash(node.self, 8)
  const items: ItemView[] = []
  const page = (place: string | undefined): ItemPage => ({
    items,
    next: place === undefined ? null : `${mark}.${signatureOf(input)}.${place}`,
  })
  let after = placeIn(input, mark)
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const found = yield* node.browse({ ...query, ...(after === undefined ? {} : { after }) })
    const wrong = found.lost
      ? FORGOTTEN
      : unknownValue((found.unknown ?? []).filter(({ facets }) => isSpelt(facets[0])))
    if (wrong) throw wrong
    const hits = found.hits.filter(({ item }) => isShown(trust.verdict(item).state, input.status))
    for (let at = 0; at < hits.length;) {
      const reading = hits.slice(at, at + (isSifted ? READ_MAX : Math.min(READ_MAX, input.limit - items.length)))
      at += reading.length
      const heads = byItem(yield* node.heads(reading.map(({ item }) => item)))
      for (const [index, { item, place }] of reading.entries()) {
        const head = heads.get(item)
        const view = head && judgedView(head, trust)
        if (!view || !isWritten(view, input) || !appliesTo(view, packages, runtimes)) continue
        items.push(view)
        if (items.length < input.limit) continue
        const isLast = index === reading.length - 1 && at === hits.length && found.next === null
        return page(isLast ? undefined : place)
      }
    }
    after = found.next ?? undefined
    if (after === undefined) break
  }
  return page(after)
}

function facetsOf(
  node: RequestContext,
  input: ListInput,
  packages: readonly Wanted[],
  runtimes: readonly Wanted[],
): readonly (readonly string[])[] {
  const { author, code, kind, language, os, project, since, tag = [], tool, until, visibility } = input
  const one = (name: Parameters<typeof facet>[0], value: string | undefined): readonly (readonly string[])[] =>
    value === undefined ? [] : [[facet(name, value)]]
  const byAuthor = (nodes: readonly string[]): readonly string[] => nodes.map((id) => facet('author', id))
  return [
    ...one('kind', kind),
    ...one('language', language),
    ...one('tool', tool),
    ...tag.flatMap((word) => one('tag', word)),
    ...one('code', code),
    ...one('os', os),
    ...packages.flatMap(({ name }) => one('package', name)),
    ...runtimes.flatMap(({ name }) => one('runtime', name)),
    ...one('visibility', visibility),
    ...(author === undefined ? [] : [byAuthor(nodesOfAuthor(node.trust, author))]),
    ...(input.node === undefined ? [] : [byAuthor(nodesNamed(node.trust, input.node))]),
    ...(project === undefined ? [] : [projectFacets(node, project)]),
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
  const named = [...ledger.authors].filter((node) => node === called || nameOf(node) === called)
  if (named.length > 0) return named
  // An id of a node that wrote nothing is no mistake: its list is empty.
  if (isNodeId(called) && called.length >= NODE_ID_CHARS_MIN) return [called]
  const known = [...new Set([...ledger.authors].map(nameOf))]
  throw unknownValue([{ facets: [`author:${called}`], known: known.map((name) => `author:${name}`) }]) as SwarmError
}

function projectFacets({ scopes }: RequestContext, url: string): readonly string[] {
  const keys = scopes.keys(url)
  if (keys.length > 0) return keys.map((key) => facet('project', key))
  throw bad('the project has no address that other clones share', 'Use the URL of its git remote.')
}

const isShown = (state: ItemState, wanted: ListInput['status']): boolean =>
  wanted === undefined ? !HIDDEN.has(state) : wanted.includes(state)

/** The index knows the time of an item to the hour. */
const isWritten = ({ provenance: { at } }: ItemView, { since = 0, until = Infinity }: ListInput): boolean =>
  at >= since && at < until

/** The index knows the names of packages and runtimes, but not the ranges of their versions. */
const appliesTo = ({ applies }: ItemView, packages: readonly Wanted[], runtimes: readonly Wanted[]): boolean =>
  isWithin(packages, applies?.packages ?? {}) && isWithin(runtimes, applies?.runtime ?? {})

const bad = (why: string, next: string): SwarmError => new SwarmError('SWARM_BAD_INPUT', why, next)

const FORGOTTEN = new SwarmError(
  'SWARM_CURSOR_GONE',
  'this search has expired, because the node was restarted or many others searched since',
  'Search again, without the cursor.',
)

const ELSEWHERE = new SwarmError(
  'SWARM_CURSOR_GONE',
  'the cursor belongs to another node',
  'Continue on that node, or start again without the cursor.',
)

/** Values that people type; the others are chosen from a list, or looked up. */
const SPELT = new Set(['language', 'tool', 'tag', 'code', 'package', 'runtime', 'os'])
const isSpelt = (one: string | undefined): boolean => one !== undefined && SPELT.has(facetName(one))

const timesOf = (since = 0, until = Infinity): readonly string[] => {
  const times = timeFacets(since, until)
  if (times.length === 0 || since >= until) throw bad('`since` is not before `until`', 'Use an earlier `since`.')
  return times
}

function wanted(what: string, text: string): Wanted {
  const at = text.lastIndexOf('@')
  if (at <= 0) return { name: text, version: undefined }
  const version = text.slice(at + 1)
  if (isVersion(version)) return { name: text.slice(0, at), version }
  throw bad(
    `"${version.slice(0, 80)}" is not a version of a ${what}`,
    'Use for example typescript, or typescript@5.7.',
  )
}

const isWithin = (all: readonly Wanted[], ranges: Readonly<Record<string, string>>): boolean =>
  all.every(
    ({ name, version }) =>
      version === undefined ||
      Object.entries(ranges).some(
        ([known, range]) => facet('package', known) === facet('package', name) && isInRange(version, range),
      ),
  )

/** signatureOf returns a hash of the filters, without times: `7d` is another moment on each page. */
const signatureOf = (input: ListInput): string => {
  const { author, code, kind, language, node, os, project, q, runtime, status, tag, tool, visibility } = input
  const said = [q, kind, language, tool, tag, code, author, node, status, input.package, runtime, os, visibility]
  return shortHash(JSON.stringify([...said, project]), 8)
}

function placeIn(input: ListInput, mark: string): string | undefined {
  if (input.cursor === undefined) return undefined
  const [, from, signature, place] = CURSOR.exec(input.cursor) ?? []
  if (place === undefined || signature !== signatureOf(input) || (input.q === undefined) !== /^\d{1,15}$/.test(place))
    throw bad('the cursor belongs to another search', 'Use the same filters as for the previous page.')
  if (from !== mark) throw ELSEWHERE
  return place
}

/** Known values that an error names. */
const LISTED_MAX = 20

/** unknownValue returns an error for a value that no item has, with the known ones; undefined without such a value. */
export function unknownValue(
  unknown: readonly { readonly facets: readonly string[]; readonly known: readonly string[] }[],
): SwarmError | undefined {
  const [first] = unknown
  const one = first?.facets[0]
  if (first === undefined || one === undefined) return undefined
  const name = facetName(one)
  const value = facetValue(one)
  const known = first.known.map(facetValue)
  const close = nearest(value, known)
  const next =
    known.length === 0
      ? `No item here names any ${name}.`
      : known.length <= LISTED_MAX
        ? `Use one of ${known.join(', ')}.`
        : close === undefined
          ? 'Omit it to list all items.'
          : `Did you mean ${close}?`
  return new SwarmError('SWARM_BAD_INPUT', `no item here has the ${name} "${value.slice(0, 80)}"`, next)
}
