import { copiesText, firstLine, itemForTerminal, itemMarks } from '../../answer/render/index.ts'
import { firstChars, SwarmError } from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import { findProject } from '../../repository/index.ts'
import type { SimilarGroup } from '../../swarm/requests/index.ts'
import { call, type Common, findRunningNode, type Query, type Reply, requireProject } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readInput } from '../input.ts'
import { change, getItem, weaknessOf } from '../items.ts'
import { lagText, sayLag } from '../lag.ts'
import {
  ago,
  columns,
  counted,
  dim,
  joinLines,
  jsonText,
  out,
  paint,
  plain,
  redactedText,
  say,
  show,
  terminal,
  wrongUsage,
} from '../print.ts'
import { progress } from '../progress.ts'
import { searchText } from './resolve.ts'

type Page = Reply<'GET /v1/items'>

/** Items shown by default. */
const LIMIT = 20
const PAGE_MAX = 100

export const knowledgeList = async (flags: Flags<'knowledge list'>): Promise<number> =>
  flags.stale ? (await import('./stale.ts')).listStale(flags) : list(flags, {})

export const knowledgeSearch = (words: readonly string[], flags: Flags<'knowledge search'>): Promise<number> =>
  list(flags, { q: words.join(' ') })

async function list(flags: Flags<'knowledge list'>, words: { readonly q?: string }): Promise<number> {
  // The other flags are filters, which have the same names in the API.
  const { all, cursor, json, limit, name: _name, project, stateDir: _dir, verbose: _verbose, ...filters } = flags
  const query = { ...words, ...filters, ...(project ? { project: await requireProject() } : {}) }
  const isFiltered = Object.keys(query).length > 0 || cursor !== undefined
  const pages = pagesOf(flags, query, all ? Infinity : (limit ?? LIMIT), cursor)
  if (json) {
    await printPages(pages)
    return 0
  }
  const rows: string[][] = []
  let last: Page | undefined
  for await (const page of pages) {
    rows.push(...page.items.map(rowOf))
    last = page
  }
  if (rows.length > 0) out(columns(['ID', 'KIND', 'FROM', 'AGE', 'TITLE'], rows))
  else {
    const isNoted = searchText(last ?? {}).length > 0
    const reason = isNoted ? undefined : await whyEmpty(flags, isFiltered)
    if (isFiltered) out('no matching items')
    else out(isNoted || reason ? 'no items here so far' : NO_ITEMS)
    if (reason) say(reason)
    else if (words.q !== undefined && !('starter' in filters))
      say('built-in fixes and guides are searched with --starter')
  }
  if (rows.length > 0 && flags.status === 'gone')
    say('FROM and AGE are those of the deletion; to undo one: mcp-swarm knowledge restore <id>')
  if (last?.next) say(`next page: --cursor ${last.next}, or --all`)
  return 0
}

const NO_ITEMS = 'no items yet; save the first fix with: mcp-swarm share --error "…" --action "…"'

/** Returns why a list may be empty although the swarm has items; empty if there is no reason. */
async function whyEmpty(flags: Common, isFiltered: boolean): Promise<string> {
  const status = await call(flags, 'GET /v1/status')
  if (status.knowledge.indexing) return 'this node is still indexing: try again in a moment'
  const isHidden = !isFiltered && status.knowledge.items > 0
  const hidden = 'all items are hidden because of their authors: see `mcp-swarm purge` and `mcp-swarm block`'
  return lagText(status) ?? (isHidden ? hidden : plain(status.swarm.waiting?.waits ?? ''))
}

/** Yields pages until there are `most` items. A page may be short if the node had to scan many items. */
async function* pagesOf(flags: Common, query: Query, most = Infinity, from?: string): AsyncGenerator<Page> {
  const node = await findRunningNode(flags)
  let left = most
  let cursor = from
  do {
    const page: Page = await call(node, 'GET /v1/items', {
      query: { ...query, limit: Math.min(left, PAGE_MAX), cursor },
    })
    // On standard error also with --json: a script must not take the list for complete without a word.
    if (cursor === from) for (const note of searchText(page)) say(note)
    yield page
    left -= page.items.length
    cursor = page.next ?? undefined
  } while (cursor !== undefined && left > 0)
}

const allItems = async (flags: Common, query: Query): Promise<readonly ItemView[]> =>
  (await Array.fromAsync(pagesOf(flags, query))).flatMap(({ items }) => items)

const visibilityOf = ({ scope }: ItemView): string => scope?.visibility ?? 'swarm'

/** Prints pages as one list, item by item, so that any number fits in memory. */
async function printPages(pages: AsyncGenerator<Page>): Promise<void> {
  const indent = process.stdout.isTTY ? 2 : undefined
  let before = ''
  let last: Page | undefined
  for await (const page of pages) {
    if (!last) process.stdout.write(`{"schema":${page.schema},"items":[`)
    for (const item of page.items) {
      process.stdout.write(`${before}${jsonText(item, indent)}`)
      before = indent === undefined ? ',' : ',\n'
    }
    last = page
  }
  out(`],"next":${JSON.stringify(last?.next ?? null)}}`)
}

const rowOf = (item: ItemView): string[] => [
  item.id,
  firstChars(plain(item.kind), 12),
  plain(item.provenance.node),
  item.provenance.at === 0 ? '-' : ago(Date.now() - item.provenance.at),
  titleOf(item),
]

const titleOf = (item: ItemView & { readonly values?: { readonly title?: string } }): string =>
  `${item.origin?.retired ? dim('[retired] ') : ''}${itemMarks(item, terminal())}${firstChars(plain(item.values?.title ?? item.title), 100)}`

export async function knowledgePublish(id: string, flags: Flags<'knowledge publish'>): Promise<number> {
  const project = flags.project ? await findProject() : undefined
  const shared = await call(flags, 'POST /v1/items/:id/publish', {
    params: { id },
    body: { visibility: flags.project ? 'project' : 'swarm', project },
  })
  const whom = shared.visibility === 'project' ? 'everyone in this project' : 'the whole swarm'
  const only = shared.visibility === 'project' ? '; other projects are not offered it' : ''
  return show(
    flags,
    shared,
    () =>
      shared.duplicate ? `${shared.id} is visible to ${whom} already` : `published ${shared.id} to ${whom}${only}`,
    [shared.note && `  ${plain(shared.note)}`, ...redactedText(shared)],
  )
}

async function wholeText(item: Reply<'GET /v1/items/:id'>): Promise<string> {
  const [{ proseOf }, { withValues }] = await Promise.all([
    import('../../knowledge/index.ts'),
    import('../../knowledge/items/index.ts'),
  ])
  const whole = withValues(item, item.values)
  return whole.newer ? '' : itemForTerminal(whole, proseOf(whole), terminal())
}

export async function knowledgeGet(id: string, flags: Common): Promise<number> {
  const item = await getItem(id, flags)
  const isForPerson = process.stdout.isTTY && !flags.json && !item.newer
  const text = isForPerson ? await wholeText(item) : plain(JSON.stringify(item, null, 2))
  return show(flags, item, () => text, [
    item.newer && '  written by a newer version of mcp-swarm; this version can store but not read it',
    item.copies > 0 && `  ${copiesText(item.id, item.copies)}`,
    isForPerson && item.values && `  only this machine has the whole of: ${Object.keys(item.values).join(', ')}`,
  ])
}

export async function reviewList(flags: Common): Promise<number> {
  await sayLag(flags)
  // The index finds the items that contradict each other.
  const { unindexed } = await call(flags, 'GET /v1/items', { query: { limit: 1 } })
  searchText({ unindexed }).forEach(say)
  return show(flags, await call(flags, 'GET /v1/review'), ({ items, more }) =>
    items.length === 0
      ? 'nothing waits for review'
      : joinLines(
          columns(
            ['ID', 'FROM', 'TITLE', 'WHY'],
            items.map(({ id, provenance, title, trust }) => [
              id,
              plain(provenance.node),
              firstChars(plain(title), 60),
              plain(trust.why ?? ''),
            ]),
          ),
          more && 'and more',
          'show one: mcp-swarm knowledge get <id>; decide: mcp-swarm knowledge review accept|reject <id>',
          'accept all, including any that contradict a confirmed fix: mcp-swarm knowledge review accept --all, or --author <name>',
        ),
  )
}

const decide = (id: string, accept: boolean, flags: Common): Promise<Reply<'POST /v1/review/:id'>> =>
  call(flags, 'POST /v1/review/:id', { params: { id }, body: { accept } })

export const reviewReject = async (id: string, flags: Common): Promise<number> =>
  show(flags, await decide(id, false, flags), (reply) => `rejected: ${reply.id} (${reply.trust.state})`)

/** Concurrent requests: the node writes them to disk together. */
const CONCURRENCY = 16

export async function reviewAccept(id: string | undefined, flags: Flags<'knowledge review accept'>): Promise<number> {
  const { all = false, author } = flags
  if ((id === undefined) !== (all || author !== undefined))
    throw wrongUsage(
      id === undefined ? 'no item is named' : 'an id cannot be combined with --all or --author',
      'Use the id of one item, or --all, or --author <name>.',
    )
  if (id !== undefined) {
    const reply = await decide(id, true, flags)
    const { state, why } = reply.trust
    return show(flags, reply, () => `accepted: ${reply.id} (${state})`, [
      state !== 'offered' && why && `  it stays hidden: ${plain(why)}`,
      state === 'quarantined' && `  to share it as your own: mcp-swarm knowledge get ${reply.id} | mcp-swarm share`,
    ])
  }
  const held = (await allItems(flags, { status: 'review', author })).map((item) => item.id)
  for (let from = 0; from < held.length; from += CONCURRENCY)
    await Promise.all(held.slice(from, from + CONCURRENCY).map((item) => decide(item, true, flags)))
  return show(flags, { schema: 1, accepted: held }, () =>
    held.length === 0 ? 'nothing waits for review' : `accepted: ${counted(held.length, 'item')}`,
  )
}

/** Number of fixes from which comparing their errors takes seconds. */
const MANY_FIXES = 5_000

/** Lists items with similar errors: each pair may be one problem. */
export async function knowledgeAlike(flags: Flags<'knowledge alike'>): Promise<number> {
  const { tool } = flags
  const wanted =
    tool === undefined ? undefined : new Set((await allItems(flags, { kind: 'fix', tool })).map(({ id }) => id))
  const isWanted = ({ id }: { readonly id: ItemView['id'] }): boolean => wanted?.has(id) ?? true
  const items: ItemView[] = []
  const shown = progress((count) => `${counted(count, 'fix', 'fixes')} read`)
  try {
    for await (const page of pagesOf(flags, { kind: 'fix' })) {
      // A message that was typed alone names no tool, but may be one of this tool.
      items.push(...page.items.filter((item) => isWanted(item) || !('error' in item && item.error?.tool)))
      shown.add(page.items.length)
    }
  } finally {
    shown.end()
  }
  if (items.length >= MANY_FIXES && process.stderr.isTTY)
    say(`comparing ${items.length} errors${tool ? '' : '; to compare fewer, add --tool NAME'} …`)
  const { similarGroups } = await import('../../swarm/requests/index.ts')
  const byId = new Map(items.map((item) => [item.id, item]))
  const groups = similarGroups(items).filter((group) => group.items.some(isWanted))
  return show(flags, { schema: 1, groups }, () =>
    groups.length === 0 ? 'no similar errors' : groups.map((group) => groupText(group, byId)).join('\n\n'),
  )
}

/**
 * Renders a group of similar items. Merging is suggested only for items visible to the whole swarm, and keeps the offered
 * one that is most likely to work. Two with the same action are suggested first.
 */
export function groupText({ items, template, tool }: SimilarGroup, all: ReadonlyMap<string, ItemView>): string {
  const alike = items.flatMap(({ id }) => all.get(id) ?? [])
  const ranked = alike
    .filter((item) => visibilityOf(item) === 'swarm')
    .toSorted((a, b) => rankOf(b) - rankOf(a) || b.trust.belief - a.trust.belief)
  const byAction = Map.groupBy(ranked, ({ id, solution }) => solution?.action ?? id)
  const [first, ...others] = byAction.values().find((same) => same.length > 1) ?? ranked
  const second = first && others.find((one) => !weaknessOf(first, one))
  return joinLines(
    `${paint('bold', firstChars(plain(template), 160))}${tool ? `  ${dim(tool)}` : ''}`,
    ...alike.map((item) => `  ${item.id}  ${titleOf(item)}\n    ${fixText(item)}`),
    second && dim(`  if one fix helps against both: mcp-swarm knowledge fold ${second.id} --into ${first?.id}`),
  )
}

/** Returns successes minus other outcomes. Belief would not do: with few outcomes it is the trust in the author. */
const rankOf = ({ suspicious, trust: { confirmed, evidence } }: ItemView): number =>
  confirmed && suspicious.length === 0 ? 2 * evidence.worked - evidence.tried : Number.MIN_SAFE_INTEGER

/** Returns the action and the outcomes of a fix; titles of similar items are often the same. */
function fixText(item: ItemView): string {
  const action = 'solution' in item ? firstLine(item.solution?.action ?? '', 100) : ''
  return `${action}  ${dim(`(${item.trust.evidence.text ?? 'not tried yet'})`)}`
}

/** Throws for a built-in item. The node would refuse only the second change of a command, after making the first. */
function refuseBuiltIn({ id, version }: ItemView): void {
  // Only a built-in item has a version of zeros.
  if (!/^0+$/.test(version)) return
  throw new SwarmError(
    'SWARM_BAD_INPUT',
    `${id} is built into mcp-swarm, and cannot be changed`,
    'Share your own fix for the error: it comes before the built-in one.',
  )
}

/** Merges two items: adds the error of `id` to the item `--into`, and deletes `id`. */
export async function knowledgeFold(id: string, flags: Flags<'knowledge fold'>): Promise<number> {
  const { into: stays } = flags
  if (id === stays) throw wrongUsage('both ids name the same item', 'Name another item with --into.')
  const [item, into] = await Promise.all([getItem(id, flags), getItem(stays, flags)])
  refuseBuiltIn(item)
  const sample = 'error' in item ? item.error?.sample : undefined
  if (!sample)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${id} has no error output that could be added to another item`,
      'Copy its text with mcp-swarm knowledge edit, then delete it.',
    )
  if ((item.kind === 'pitfall') !== (into.kind === 'pitfall'))
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      'only one of the items is a pitfall: its warning, or the advice of the other, would be lost',
      'Keep both, or delete the wrong one.',
    )
  if (visibilityOf(item) !== 'swarm')
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${id} is not visible to the whole swarm, but the merged item would be`,
      `Publish it first: mcp-swarm knowledge publish ${id}`,
    )
  if (visibilityOf(into) !== 'swarm')
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${stays} is not visible to the whole swarm, so others would lose the fix of ${id}`,
      `Publish it first: mcp-swarm knowledge publish ${stays}`,
    )
  const weakness = weaknessOf(into, item)
  if (weakness)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${stays} is ${weakness}, so the error of ${id} would have no fix`,
      'Name another item with --into.',
    )
  const isGuest = (await call(flags, 'GET /v1/nodes')).nodes.some(
    ({ self, standing }) => self && standing === 'guest',
  )
  const body = { item: stays, result: 'worked', error: sample }
  await call(flags, 'POST /v1/outcomes', { body, query: { folded: id } })
  const { counts, follows, note, version } = await change(flags, 'DELETE /v1/items/:id', id)
  const remedy = counts ? 'to keep a fix for it, bring the item back, and ask' : 'ask'
  return show(
    flags,
    { schema: 1, id: stays, folded: id, version, counts },
    () => `${counts ? 'merged' : 'proposed to merge'} ${id} into ${stays}: ${firstChars(plain(into.title), 100)}`,
    [
      // A member who only accepted the proposed deletion would lose the error.
      isGuest
        ? `  this node is a guest, so other nodes do not add the error; ${remedy} a member to run: mcp-swarm knowledge fold ${id} --into ${stays}`
        : note !== null && `  ${plain(note)}`,
      item.trust.evidence.tried > 0 && `  its outcomes do not count for ${stays}: ${item.trust.evidence.text}`,
      `  bring it back: mcp-swarm knowledge restore ${id} ${follows[0]}`,
      `  and take its error from the other: mcp-swarm outcome ${stays} inapplicable --error-file FILE`,
    ],
  )
}

/** Creates a separate item for the error in the file, and marks the item `id` as inapplicable to that error. */
export async function knowledgeSplit(id: string, flags: Flags<'knowledge split'>): Promise<number> {
  const { action, errorFile, title } = flags
  const item = await getItem(id, flags)
  refuseBuiltIn(item)
  const { text: error } = await readInput(errorFile)
  const [kind, visibility] = [item.kind === 'pitfall' ? item.kind : undefined, visibilityOf(item)]
  const shared = await call(flags, 'POST /v1/items', {
    body: { source: 'cli', kind, error, action, title, derived_from: [id], visibility, project: await findProject() },
  })
  await call(flags, 'POST /v1/outcomes', { body: { item: id, result: 'inapplicable', error } })
  const messageOf = (one: typeof item): string | undefined => ('error' in one ? one.error?.message : undefined)
  const isOwn = messageOf(item) !== undefined && messageOf(item) === messageOf(await getItem(shared.id, flags))
  const result = isOwn
    ? 'is still offered, because that is its own error: edit or delete it'
    : visibility === 'swarm'
      ? 'is not offered for that error any more'
      : 'may still be a possible match for that error'
  const saved = visibility === 'project' ? `${shared.id} for the project in this folder` : shared.id
  return show(flags, { schema: 1, id: shared.id, from: id }, () => `saved ${saved}; ${id} ${result}`)
}
