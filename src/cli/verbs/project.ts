import { call, type Common, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { columns, counted, dim, joinLines, paint, plain, say, show } from '../print.ts'
import { confirm } from './edit.ts'

type Project = Reply<'GET /v1/project'>

/** Erasing takes about a tenth of a second for each fix. Milliseconds. */
const WITHDRAW_MS_MAX = 600_000

export const NOT_ASKED = 'other machines were not asked, because this is not a team project: see `mcp-swarm project`'

const fixes = (count: number): string => counted(count, 'fix', 'fixes')

function projectText({ name, reason, shared, team, waiting, why }: Project): string {
  const mayDecide = reason !== 'file' && reason !== 'variable'
  return joinLines(
    `${paint('bold', plain(name))} ${team ? 'is a team project' : 'stays on this machine'}: ${plain(why)}.`,
    team && 'Its captured fixes and the counts of its errors reach the swarm, without their values.',
    shared > 0 && `Other nodes have ${counted(shared, 'item')} of it from this machine.`,
    waiting > 0 && `${fixes(waiting)} will be shared when it becomes a team project.`,
    mayDecide && dim(team ? 'To keep it here: mcp-swarm project keep' : 'To share it: mcp-swarm project share'),
  )
}

export const project = async (flags: Common): Promise<number> =>
  show(flags, await call(flags, 'GET /v1/project'), projectText)

export const projectList = async (flags: Common): Promise<number> =>
  show(flags, await call(flags, 'GET /v1/projects'), ({ projects }) =>
    projects.length === 0
      ? 'no project is known yet: run any command of mcp-swarm in a repository'
      : columns(
          ['PROJECT', 'TEAM', 'WAITING', 'WHY'],
          projects.map(({ name, team, waiting, why }) => [
            plain(name),
            team ? 'yes' : 'no',
            String(waiting),
            plain(why),
          ]),
        ),
  )

async function decide(flags: Common, decision: 'keep' | 'share'): Promise<number> {
  const reply = await call(flags, 'PUT /v1/project', { body: { decision } })
  return show(flags, reply, () =>
    joinLines(
      projectText(reply),
      reply.released > 0 && `Shared ${fixes(reply.released)} that waited.`,
      decision === 'keep' && dim('To erase what it has shared from the other nodes: mcp-swarm project withdraw'),
    ),
  )
}

export const projectShare = (flags: Common): Promise<number> => decide(flags, 'share')
export const projectKeep = (flags: Common): Promise<number> => decide(flags, 'keep')

export async function projectWithdraw(flags: Flags<'project withdraw'>): Promise<number> {
  const { items } = await call(flags, 'GET /v1/projects/exposed')
  if (!flags.json) for (const { id, title, why } of items) say(`${id}  ${plain(title)}  (${why})`)
  const what = `erase ${counted(items.length, 'item')} from the other nodes, and keep private copies`
  if (items.length > 0 && !flags.yes && !(await confirm(what, flags))) {
    say('nothing was erased')
    return 1
  }
  const reply = await call(flags, 'POST /v1/projects/withdraw', { timeoutMs: WITHDRAW_MS_MAX })
  show(flags, reply, ({ failed, items: erased, pending }) =>
    joinLines(
      items.length === 0
        ? 'no other node has an automatic item of yours that would not be shared today'
        : `erased ${counted(erased.length, 'item')} from the other nodes; they stay here until their project is shared again`,
      pending.length > 0 && `not yet on ${plain(pending.join(', '))}, which will erase them on their return`,
      ...failed.map(({ id, why }) => `! ${id} stays: ${plain(why)}`),
    ),
  )
  return reply.failed.length > 0 ? 1 : 0
}
