import {
  authored,
  type FieldDiff,
  fieldDiffs,
  type Fields,
  firstChars,
  HISTORY_KEPT,
  isObject,
  isWhole,
  leavesOf,
  SwarmError,
} from '../../common/index.ts'
import { call, type Common, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { change, checkScope, objectIn, patchBetween, readObject, showChanged, versionIn } from '../items.ts'
import { sayLag } from '../lag.ts'
import { type DiffLine, diffLines } from '../line-diff.ts'
import { ageText, cannotCombine, columns, dim, paint, plain, say, show, wrongUsage } from '../print.ts'
import { editText, requireTerminal } from '../text-editor.ts'

type History = Reply<'GET /v1/items/:id/versions'>
type Version = History['versions'][number]
/** A version with its text. */
type FullVersion = Reply<'GET /v1/items/:id/versions/:version'>
type Conflict = Reply<'GET /v1/conflicts'>['conflicts'][number]

export const getHistory = (id: string, flags: Common): Promise<History> =>
  call(flags, 'GET /v1/items/:id/versions', { params: { id } })

const getVersion = (id: string, version: string, flags: Common): Promise<FullVersion> =>
  call(flags, 'GET /v1/items/:id/versions/:version', { params: { id, version } })

/** Finds a version by its id or a prefix of it. Throws SWARM_NOT_FOUND and SWARM_USAGE. */
function versionCalled({ id, versions }: History, name: string): string {
  const found = /^[0-9a-f]{4,16}$/.test(name) ? versions.filter(({ version }) => version.startsWith(name)) : []
  const [one, another] = found
  if (!one)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `the item has no version ${firstChars(name, 40)}`,
      `List its versions: mcp-swarm knowledge history ${id}`,
    )
  if (!another) return one.version
  throw wrongUsage(`several versions begin with ${name}`, 'Type more characters of it.')
}

/** The API calls a guest `new`. */
const standingText = (standing: Version['by']['standing']): string =>
  standing === 'local' ? 'this node' : standing === 'new' ? 'guest' : standing

const changeText = ({
  change: what,
  dismissed,
  folded_into: into,
}: Pick<Version, 'change' | 'dismissed' | 'folded_into'>): string =>
  into ? `folded into ${into}` : dismissed ? `${what === 'deleted' ? what : 'kept'} (proposal dismissed)` : what

/** Returns a text such as `edited by alpha (member), 2 min ago`. */
export const aboutText = ({ at, by, ...what }: Version): string =>
  `${changeText(what)} by ${plain(by.name ?? by.node)} (${standingText(by.standing)}), ${ageText(at)}`

const STATES = { present: 'current', other: 'conflicting', past: '' } as const

/** Explains why a deleted item is back; undefined for any other item. */
async function returnText({ id, versions }: History, flags: Common): Promise<string | undefined> {
  const present = versions.find(({ state }) => state === 'present')
  if (!present || present.change === 'deleted') return undefined
  const text = (when: string): string =>
    `it was deleted ${when}, and is back because ${plain(present.by.name ?? present.by.node)} changed it without knowing that; to delete it again: mcp-swarm knowledge delete ${id}`
  const deletion = versions.find(
    ({ by, change: what, state }) => what === 'deleted' && state === 'other' && by.standing !== 'new',
  )
  if (deletion) return text(ageText(deletion.at))
  // A long history may have lost its oldest versions without a deletion.
  if (versions.length > HISTORY_KEPT || versions.some(({ change: what }) => what === 'created' || what === 'deleted'))
    return undefined
  // Only the audit log remembers a deletion that was removed for good.
  const { entries } = await call(flags, 'GET /v1/audit', { query: { action: 'item-deleted', limit: 1000 } })
  const entry = entries.findLast(({ subject }) => subject === id)
  return entry && text(`here ${ageText(entry.at)}`)
}

export async function knowledgeHistory(id: string, flags: Common): Promise<number> {
  const history = await getHistory(id, flags)
  const table = ({ present, versions, why }: History): string => {
    const rows = versions.map(({ agent, by, source, ...one }) => [
      one.version,
      ageText(one.at),
      firstChars(plain(by.name ?? by.node), 30),
      standingText(by.standing),
      `${changeText(one)}${source === null ? '' : ` by ${firstChars(plain(agent ?? source), 20)}`}${one.private ? ' (private)' : ''}`,
      one.follows.map((version) => version.slice(0, 8)).join(' ') || '-',
      STATES[one.state],
    ])
    return `${columns(['VERSION', 'WHEN', 'ON', 'STANDING', 'WHAT', 'FOLLOWS', ''], rows)}\n${present} is the current version: ${why}`
  }
  return show(flags, history, table, [!flags.json && (await returnText(history, flags))])
}

export async function knowledgeDiff(
  id: string,
  first: string | undefined,
  second: string | undefined,
  flags: Common,
): Promise<number> {
  const history = await getHistory(id, flags)
  const a = first === undefined ? versionBefore(history) : versionCalled(history, first)
  const b = second === undefined ? history.present : versionCalled(history, second)
  const [before, after] = await Promise.all([getVersion(id, a, flags), getVersion(id, b, flags)])
  const fields = fieldDiffs(contentIn(before.item), contentIn(after.item))
  return show(flags, { schema: 1, id, a, b, fields }, () =>
    [
      paint('red', `- ${a}  ${aboutText(before)}`),
      paint('green', `+ ${b}  ${aboutText(after)}`),
      fields.length === 0 ? 'both versions are equal' : fields.map(fieldText).join('\n'),
    ].join('\n'),
  )
}

function versionBefore({ id, present, versions }: History): string {
  const held = new Set(versions.map(({ version }) => version))
  const before = versions.find(({ version }) => version === present)?.follows.find((version) => held.has(version))
  if (before !== undefined) return before
  throw new SwarmError(
    'SWARM_NOT_FOUND',
    'the item has only one version',
    `List its versions: mcp-swarm knowledge history ${id}`,
  )
}

/** Returns {} for a tombstone. */
const contentIn = (item: unknown): Fields => (isObject(item) ? authored(item) : {})

/** Unchanged lines shown around a change. */
const CONTEXT_LINES = 2

function fieldText({ a, b, field }: FieldDiff): string {
  const oneSided = (text: string | null, is: DiffLine['is']): readonly DiffLine[] =>
    (text === null ? [] : plain(text).split('\n')).map((line) => ({ is, text: line }))
  const lines =
    a === null || b === null ? [...oneSided(a, 'gone'), ...oneSided(b, 'new')] : diffLines(plain(a), plain(b))
  return [paint('bold', plain(field)), ...withContext(lines)].join('\n')
}

function withContext(lines: readonly DiffLine[]): readonly string[] {
  const isNear = (at: number): boolean =>
    lines.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).some(({ is }) => is !== 'same')
  return lines.flatMap(({ is, text }, index) => {
    if (is === 'gone') return [paint('red', `- ${text}`)]
    if (is === 'new') return [paint('green', `+ ${text}`)]
    if (isNear(index)) return [dim(`  ${text}`)]
    return isNear(index - 1) ? [dim('  …')] : []
  })
}

/** Writes the text of an earlier version again, replacing all current ones. It also undoes a deletion. */
export async function knowledgeRestore(id: string, name: string | undefined, flags: Common): Promise<number> {
  const history = await getHistory(id, flags)
  if (history.versions.every(({ change: what }) => what === 'deleted'))
    throw new SwarmError('SWARM_NOT_FOUND', 'the item was erased: no text is left to restore', 'Share it again.')
  const version = name === undefined ? history.last_text : versionCalled(history, name)
  if (version === undefined)
    throw wrongUsage(
      'a version is needed: the item is not deleted, or its author is blocked or removed',
      `List them: mcp-swarm knowledge history ${id}`,
    )
  const reply = await change(flags, 'POST /v1/items/:id/restore', id, { body: { version } })
  const code = showChanged(`restored ${version.slice(0, 8)} of`, reply, flags)
  const conflicting = history.versions.filter(({ state }) => state === 'other')
  sayReplaced(id, conflicting, version)
  return code
}

/** Names the replaced versions, except the one whose text was used. */
function sayReplaced(id: string, versions: readonly Version[], used: unknown): void {
  for (const one of versions.filter(({ version }) => version !== used))
    say(`  replaces the version ${aboutText(one)}; compare: mcp-swarm knowledge diff ${id} ${one.version}`)
}

/** Keeps the current text, and removes the other version from the conflict. */
export async function knowledgeDismiss(id: string, name: string, flags: Common): Promise<number> {
  const version = versionCalled(await getHistory(id, flags), name)
  const reply = await change(flags, 'POST /v1/items/:id/dismiss', id, { body: { version } })
  return showChanged(`dismissed ${version.slice(0, 8)} of`, reply, flags)
}

/** Items requested at once. */
const PAGE = 50

/** Returns the items with conflicting versions, including guests' proposals. It stops when it has more than `max`. */
export async function allConflicts(where: Parameters<typeof call>[0], max = Infinity): Promise<readonly Conflict[]> {
  const conflicts: Conflict[] = []
  for (let cursor: string | null | undefined; cursor !== null && conflicts.length <= max;) {
    const page: Reply<'GET /v1/conflicts'> = await call(where, 'GET /v1/conflicts', {
      query: { limit: PAGE, cursor },
    })
    conflicts.push(...page.conflicts)
    cursor = page.next
  }
  return conflicts
}

export async function knowledgeConflicts(id: string | undefined, flags: Common): Promise<number> {
  if (id !== undefined) return sideBySide(id, flags)
  await sayLag(flags)
  const conflicts = await allConflicts(flags)
  return show(flags, { schema: 1, conflicts }, () =>
    conflicts.length === 0
      ? 'no conflicts\nedits that followed one another: mcp-swarm knowledge history <id>'
      : [
          ...conflicts.flatMap(({ id: item, others, present, title }) => [
            `${item}  ${paint('bold', firstChars(plain(title), 100))}`,
            `  ${paint('green', present.version)}  ${aboutText(present)}, current`,
            ...others.map((one) => `  ${paint('yellow', one.version)}  ${aboutText(one)}`),
          ]),
          'compare versions: mcp-swarm knowledge conflicts <id>; resolve: mcp-swarm knowledge merge <id>',
        ].join('\n'),
  )
}

/** Returns the current version, followed by those that conflict with it. */
async function liveVersions(id: string, flags: Common): Promise<readonly FullVersion[]> {
  const { versions } = await getHistory(id, flags)
  const live = versions
    .filter(({ state }) => state !== 'past')
    .toSorted((a, b) => Number(b.state === 'present') - Number(a.state === 'present'))
  return Promise.all(live.map(({ version }) => getVersion(id, version, flags)))
}

async function sideBySide(id: string, flags: Common): Promise<number> {
  const versions = await liveVersions(id, flags)
  const other = versions[1]?.version
  // `dismiss` removes only one of the other versions.
  const keep = versions.length > 2 ? `merge ${id} --take ${versions[0]?.version}` : `dismiss ${id} ${other}`
  const leaves = versions.map(({ item }) => leavesOf(contentIn(item)))
  const fields = [...new Set(leaves.flatMap((one) => [...one.keys()]))]
  const differing = fields.filter((field) => new Set(leaves.map((one) => one.get(field))).size > 1)
  return show(flags, { schema: 1, id, versions }, () =>
    other === undefined
      ? `${id} has no conflict`
      : [
          ...versions.map(
            (one, index) => `${letter(index)}  ${one.version}  ${aboutText(one)}${index === 0 ? ', current' : ''}`,
          ),
          ...differing.flatMap((field) => [
            paint('bold', plain(field)),
            ...leaves.map((one, index) => valueText(letter(index), one.get(field))),
          ]),
          dim(`merge them: mcp-swarm knowledge merge ${id} (or --take ${other})`),
          dim(`keep A: mcp-swarm knowledge ${keep}`),
        ].join('\n'),
  )
}

const letter = (index: number): string => paint('cyan', String.fromCodePoint(65 + (index % 26)))

const valueText = (name: string, value: string | undefined): string =>
  `  ${name}  ${value === undefined ? dim('(missing)') : plain(value).replaceAll('\n', '\n     ')}`

/** Greatest number of versions that a version can replace directly. */
const SETTLED_MAX = 16
/** Key under which the editor shows the other versions; never part of the item. */
const OTHERS_KEY = '_other_versions'
const EXAMPLE = 'Use the format that `mcp-swarm knowledge get` prints.'

/** Throws if a conflict has other versions than those that the user has seen. An older edit may arrive late. */
function refuseUnseen(id: string, versions: readonly Version[], seen: readonly string[]): void {
  const unseen = versions.filter(({ version }) => !seen.includes(version))
  if (unseen.length === 0) return
  throw new SwarmError(
    'SWARM_CONFLICT',
    `--expected does not name ${unseen.map((one) => `${one.version} (${aboutText(one)})`).join(', ')}`,
    `Compare the versions, and name them all: mcp-swarm knowledge conflicts ${id}`,
  )
}

/** Replaces several versions by one: one of them, a file, or the user's edit. */
export async function knowledgeMerge(id: string, flags: Flags<'knowledge merge'>): Promise<number> {
  const { from, take } = flags
  const expected = flags.expected?.map(versionIn)
  if (take !== undefined && from !== undefined) throw cannotCombine('--take', '--from')
  const versions = await liveVersions(id, flags)
  // One version alone is the current one, as for `edit` and `delete`.
  if (expected) refuseUnseen(id, expected.length > 1 ? versions : versions.slice(0, 1), expected)
  const settled = versions.map(({ version }) => version).slice(0, SETTLED_MAX)
  const merge = async (body: Fields, current: string | undefined): Promise<number> => {
    const reply = await change(flags, 'POST /v1/items/:id/merge', id, { body, expected: current })
    const code = showChanged(reply.deleted ? 'merged and deleted' : 'merged', reply, flags)
    const [was] = versions
    if (reply.deleted && reply.counts && was?.item)
      say(`  bring it back: mcp-swarm knowledge restore ${id} ${was.version}`)
    return code
  }
  if (take !== undefined) {
    const taken = versionCalled(await getHistory(id, flags), take)
    // Without a list, the node also replaces the versions that it hides, such as those of a blocked author.
    const named = expected && expected.length > 1 ? settled : undefined
    const code = await merge({ take: taken, versions: named }, expected && settled[0])
    sayReplaced(id, versions.slice(0, named?.length), taken)
    return code
  }
  if (versions.length < 2)
    throw new SwarmError('SWARM_CONFLICT', 'there is no other version to merge', 'See `mcp-swarm knowledge history`.')
  const base = versions.find(({ item }) => item !== null)
  if (!base) throw new SwarmError('SWARM_CONFLICT', 'all versions are deletions', 'Choose one: --take <version>')
  const before = contentIn(base.item)
  const send = (json: Fields): Promise<number> => {
    checkScope(id, json, base.item)
    const { [OTHERS_KEY]: _aside, ...edited } = authored(json)
    const patch = isWhole(json) ? patchBetween(before, edited) : edited
    // A merge replaces the current version, so it must fail if that is newer than what the user has seen.
    const { version } = json
    const isOutdated =
      isWhole(json) && typeof version === 'string' && !versions.some((one) => one.version === version)
    return merge({ take: base.version, patch, versions: settled }, isOutdated && !expected ? version : settled[0])
  }
  if (from !== undefined) {
    const json = await readObject(from, EXAMPLE)
    const code = await send(json)
    // A file does not tell which of the other versions its author has seen.
    sayReplaced(id, versions.slice(0, SETTLED_MAX), json['version'])
    return code
  }
  requireTerminal(
    'the merged text is missing, and ',
    'Choose a version with --take <version>, or give the text with --from <file>.',
  )
  const others = versions.filter((one) => one !== base)
  const aside = others.map((one) => [
    `${one.version} (${aboutText(one)})`,
    isObject(one.item) ? patchBetween(before, authored(one.item)) : 'deleted',
  ])
  const text = `${JSON.stringify({ ...before, [OTHERS_KEY]: Object.fromEntries(aside) }, null, 2)}\n`
  return editText({
    name: `${id}.json`,
    text,
    again: (file) => `mcp-swarm knowledge merge ${id} --from ${file}`,
    expected: versions.map(({ version }) => version).join(),
    send: async (edited) => {
      if (edited !== text) return send(objectIn(edited, EXAMPLE))
      // The user changed nothing, so nothing is decided.
      show(
        flags,
        { schema: 1, id, changed: false },
        () =>
          `nothing was changed, so nothing was merged; to keep one version: mcp-swarm knowledge merge ${id} --take <version>`,
      )
      return 1
    },
  })
}
