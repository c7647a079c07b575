import { existsSync } from 'node:fs'
import {
  AUDIT_FILTERS,
  auditActions,
  type AuditFilter,
  type AuditPage,
  iso,
  nearest,
  shortId,
  SwarmError,
} from '../../common/index.ts'
import { readAudit } from '../../node/audit/index.ts'
import { call, pickNode, refuseUnreadable, type Reply, START_OR_NAME } from '../client.ts'
import type { Flags } from '../commands.ts'
import { timeOf } from '../input.ts'
import { columns, counted, paint, plain, say, show, wrongUsage } from '../print.ts'

/** Entries shown by default. */
const LIMIT = 50

/** Prints the audit log. Asks the node; reads the file when none runs. */
export async function audit(flags: Flags<'audit'>): Promise<number> {
  const filter = filterOf(flags)
  const node = pickNode(flags)
  if (!node.holder) refuseUnreadable(node.paths.dir)
  if (!node.holder && !existsSync(node.paths.audit))
    throw new SwarmError('SWARM_NOT_FOUND', `"${node.name}" has no audit log (${node.paths.audit})`, START_OR_NAME)
  const read = node.holder
    ? call(node, 'GET /v1/audit', { query: { ...filter } })
    : readAudit(node.paths.audit, filter)
  const { chain, entries, names = {} } = (await read) as AuditPage & Partial<Pick<Reply<'GET /v1/audit'>, 'names'>>
  const actors = new Map(Object.entries(names).map(([id, name]) => [`node ${id}`, `node ${name} (${shortId(id)})`]))
  show(flags, { schema: 1, entries, chain }, () =>
    flags.verify ? (chain.ok ? intactText(chain) : '') : tableOf(entries, actors),
  )
  if (chain.ok) return 0
  say(`${paint('red', '!', process.stderr)} the audit log was changed: ${plain(chain.why)}`)
  say('  Compare the file with a backup, and with the lines `audit log:` in node.log.')
  return 1
}

function filterOf({ action, limit = LIMIT, since }: Flags<'audit'>): AuditFilter {
  if (action !== undefined && !AUDIT_FILTERS.includes(action)) {
    const words = Object.keys(auditActions)
    const close = nearest(action, words)
    throw wrongUsage(
      `there is no action ${action}${close ? `; did you mean ${close}?` : ''}`,
      `The actions are ${words.join(', ')}.`,
    )
  }
  const from = timeOf(since)
  return { limit, action, since: from === undefined ? undefined : iso(from) }
}

/** `actors`: readable forms of the actors that are known nodes. */
const tableOf = (entries: AuditPage['entries'], actors: ReadonlyMap<string, string>): string =>
  entries.length === 0
    ? 'no matching entries'
    : columns(
        ['TIME (UTC)', 'ACTION', 'BY', 'WHAT', 'DETAIL'],
        entries.map(({ action, actor, at, detail, subject }) => [
          // Without the Z, `--since` would read it as local time.
          `${at.slice(0, 19).replace('T', ' ')}Z`,
          plain(action),
          plain(actors.get(actor) ?? actor),
          plain(subject),
          plain(detail ?? ''),
        ]),
      )

const intactText = ({ entries, head }: Extract<AuditPage['chain'], { readonly ok: true }>): string =>
  `${paint('green', '●')} ${counted(entries, 'entry', 'entries')}, unchanged${head ? `; hash of the last: ${head}` : ''}`
