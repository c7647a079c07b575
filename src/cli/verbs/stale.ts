import { firstLine } from '../../answer/render/index.ts'
import { call, type Common, type Reply, requireProject } from '../client.ts'
import type { Flags } from '../commands.ts'
import { flagText } from '../flags.ts'
import { columns, counted, joinLines, plain, say, show, wrongUsage } from '../print.ts'
import { confirm } from './edit.ts'

type Stale = Reply<'GET /v1/stale'>

/** Git searches the history once for each missing script. Milliseconds. */
const CHECK_MS_MAX = 120_000
const REMEDY_CHARS = 60

const projectHere = (): Promise<string> => requireProject('add a remote to this one')

const staleHere = async (flags: Common): Promise<Stale> =>
  call(flags, 'GET /v1/stale', { query: { project: await projectHere() }, timeoutMs: CHECK_MS_MAX })

function tableOf({ items, project }: Pick<Stale, 'items' | 'project'>): string {
  const name = project.slice(project.indexOf('/') + 1)
  const rows = items.map(({ folder, id, kept, remedy, tried, why, worked }) => [
    id,
    plain(folder === '.' ? name : `${name} ${folder}`),
    firstLine(remedy, REMEDY_CHARS),
    `${worked} of ${tried}`,
    plain(`${why.join(', ')}${kept === null ? '' : ` (kept: ${kept})`}`),
  ])
  return columns(['ID', 'PROJECT', 'REMEDY', 'WORKED', 'WHY'], rows)
}

const differsText = (differs: string): string =>
  `your checkout ${plain(differs)}, so colleagues may still need these items`

export async function listStale(flags: Flags<'knowledge list'>): Promise<number> {
  const {
    all: _all,
    json: _json,
    name: _name,
    project: _project,
    stale: _stale,
    stateDir: _dir,
    verbose: _verbose,
    ...others
  } = flags
  const [other] = Object.keys(others)
  if (other)
    throw wrongUsage(
      `--stale cannot be combined with ${flagText(other)}`,
      'Omit it: all stale items of this project are listed.',
    )
  const stale = await staleHere(flags)
  const { differs, items, retired } = stale
  return show(flags, stale, () => (items.length > 0 ? tableOf(stale) : 'no item of this project is stale'), [
    items.length > 0 && differs && differsText(differs),
    items.some(({ kept }) => kept === null) && 'to stop offering them in this project: mcp-swarm knowledge retire',
    retired > 0 && `retired already: ${counted(retired, 'item')}`,
  ])
}

export async function knowledgeRetire(ids: readonly string[], flags: Flags<'knowledge retire'>): Promise<number> {
  if (flags.undo) return undo(ids, flags)
  const { differs, items: stale, project } = await staleHere(flags)
  const unknown = ids.find((id) => stale.every((one) => one.id !== id))
  if (unknown !== undefined)
    throw wrongUsage(
      `${plain(unknown)} is no stale item of this project`,
      'List them: mcp-swarm knowledge list --stale',
    )
  const items = stale.filter(({ id }) => ids.length === 0 || ids.includes(id))
  const chosen = items.flatMap(({ id, kept }) => (kept === null ? id : []))
  if (items.length > 0 && !flags.json) say(tableOf({ items, project }))
  if (chosen.length === 0) return show(flags, { schema: 1, items: [], failed: [] }, () => 'nothing to retire')
  if (differs && !flags.anyBranch)
    throw wrongUsage(differsText(differs), 'Switch to the default branch and pull, or add --any-branch.')
  if (
    !flags.yes &&
    !(await confirm(`retire ${counted(chosen.length, 'item')} for everyone in this project`, flags))
  ) {
    say('nothing was retired')
    return 1
  }
  const body = { project, items: chosen, any_branch: flags.anyBranch }
  const reply = await call(flags, 'POST /v1/stale/retire', { body, timeoutMs: CHECK_MS_MAX })
  return report(
    flags,
    reply,
    `retired ${counted(reply.items.length, 'item')}`,
    reply.items.length > 0 && '  undo: mcp-swarm knowledge retire --undo',
  )
}

async function undo(ids: readonly string[], flags: Common): Promise<number> {
  const body = { project: await projectHere(), items: ids.length > 0 ? ids : undefined }
  const reply = await call(flags, 'POST /v1/stale/undo', { body, timeoutMs: CHECK_MS_MAX })
  return report(flags, reply, reply.items.length > 0 ? `offered again: ${reply.items.join(', ')}` : 'nothing to undo')
}

function report(
  flags: Common,
  reply: Reply<'POST /v1/stale/retire'>,
  text: string,
  hint: string | false = false,
): number {
  show(flags, reply, ({ failed }) => joinLines(text, ...failed.map(({ id, why }) => `! ${id}: ${plain(why)}`)), [
    hint,
  ])
  return reply.failed.length > 0 ? 1 : 0
}
