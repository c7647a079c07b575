import { firstChars, shortId } from '../../common/index.ts'
import { call, type Common, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readInput } from '../input.ts'
import { sayLag, sayUnheard } from '../lag.ts'
import { cannotCombine, columns, counted, joinLines, plain, show, table, wrongUsage } from '../print.ts'

export async function outcome(of: string, result: string, flags: Flags<'outcome'>): Promise<number> {
  const isReceipt = of.startsWith('r_')
  const { errorFile, item, note, verified = false } = flags
  if (!isReceipt && item !== undefined)
    throw wrongUsage('--item selects one item of an answer, so it needs a receipt', 'Omit --item.')
  const error = errorFile === undefined ? undefined : (await readInput(errorFile)).text
  const tried = isReceipt ? { receipt: of, item } : { item: of }
  const env = { os: process.platform, arch: process.arch }
  const reply = await call(flags, 'POST /v1/outcomes', { body: { ...tried, result, verified, note, error, env } })
  const { text } = reply.trust.evidence
  const details = [reply.note, text && `now: ${plain(text)}`].filter(Boolean)
  return show(flags, reply, () => [`noted: ${reply.item} ${reply.result}`, ...details].join('\n  '))
}

export async function purge(flags: Flags<'purge'>): Promise<number> {
  const { author, dryRun = false, reason, show: shown, undo } = flags
  if ([author, shown, undo].filter((one) => one !== undefined).length > 1)
    throw wrongUsage('--author, --show and --undo cannot be combined', 'Use one of them.')
  if (dryRun && undo !== undefined)
    throw cannotCombine('--undo', '--dry-run', `To see what would be offered again: mcp-swarm purge --show ${undo}`)
  await sayLag(flags)
  if ((author ?? undo) !== undefined && !dryRun) await sayUnheard(flags)
  if (author !== undefined) {
    const body = { author, dry_run: dryRun, reason: reason || undefined }
    return show(flags, await call(flags, 'POST /v1/purges', { body }), purgeText)
  }
  if (shown !== undefined)
    return show(flags, await call(flags, 'GET /v1/purges/:id', { params: { id: shown } }), purgeText)
  if (undo !== undefined)
    return show(flags, await call(flags, 'DELETE /v1/purges/:id', { params: { id: undo } }), (undone) =>
      purgeText(undone, 'undone'),
    )
  return show(flags, await call(flags, 'GET /v1/purges'), ({ purges }) =>
    purges.length === 0
      ? 'no author was withdrawn; to do so: mcp-swarm purge --author <name>'
      : columns(
          ['ID', 'AUTHOR', 'BY', 'WHEN', 'APPLIES HERE'],
          purges.map(({ at, author: whose, by, counts, id }) => [
            id ?? '',
            called(whose),
            called(by),
            at ?? '',
            counts ? 'yes' : 'no',
          ]),
        ),
  )
}

/** Renders a purge. `inactive` is the label for one that is not in effect. */
function purgeText(purged: Reply<'GET /v1/purges/:id'>, inactive = 'does not apply here'): string {
  const { author, by, counts, derived, edited = [], id, more, note, reason, shown, written } = purged
  const what = counts
    ? `withdrawn: everything by ${called(author)}`
    : id === null
      ? `would be withdrawn: everything by ${called(author)}`
      : `${inactive}: the withdrawal of everything by ${called(author)}`
  const items = [
    ...written.map((one) => ({ ...one, how: 'written' })),
    ...derived.map((one) => ({ ...one, how: 'derived from it' })),
  ]
  const who = shown.map(({ agent, at, items: seen, receipt, via }) => [
    at,
    via,
    agent ? plain(agent) : '-',
    seen.join(' '),
    receipt,
  ])
  return joinLines(
    `${what}${id === null ? '' : ` (${id}, by ${called(by)})`}`,
    note !== undefined && `  ${plain(note)}`,
    reason !== null && `  reason: ${plain(reason)}`,
    `  ${counted(items.length + more.items, 'item')}`,
    ...items.map(
      ({ how, id: item, title }) =>
        `    ${item}  ${how}  ${firstChars(plain(title ?? '(deleted or unreadable)'), 80)}`,
    ),
    more.items > 0 && `    and ${more.items} more`,
    edited.length > 0 && "  these stay, because others changed them later; check them for the author's advice:",
    ...edited.map(({ id: item, title }) => `    ${item}  ${firstChars(plain(title ?? ''), 80)}`),
    `  shown by this node ${counted(shown.length + more.shown, 'time')}${shown.length > 0 ? ':' : ''}`,
    who.length > 0 && table(who).replaceAll(/^/gm, '    '),
    more.shown > 0 && `    and ${more.shown} more`,
    counts && id !== null && `  undo: mcp-swarm purge --undo ${id}`,
  )
}

const called = ({ author, name }: Reply<'GET /v1/blocks'>['blocked'][number]): string =>
  name === null ? plain(author) : `${plain(name)} (${shortId(author)})`

/** Blocks an author on all of this user's nodes. Without an author, lists the blocked ones. */
export const block = (author: string | undefined, flags: Common): Promise<number> =>
  author === undefined ? blockList(flags) : setBlocked(author, true, flags)
export const unblock = (author: string, flags: Common): Promise<number> => setBlocked(author, false, flags)

const setBlocked = async (author: string, blocked: boolean, flags: Common): Promise<number> =>
  show(
    flags,
    await call(flags, 'POST /v1/blocks', { body: { author, blocked } }),
    (reply) => `${reply.blocked ? 'blocked' : 'not blocked any more'}: ${called(reply)}`,
  )

const blockList = async (flags: Common): Promise<number> =>
  show(flags, await call(flags, 'GET /v1/blocks'), ({ blocked }) =>
    blocked.length === 0 ? 'no author is blocked' : blocked.map(called).join('\n'),
  )
