import { readdir } from 'node:fs/promises'
import { z } from 'zod'
import { count, list, project } from '../../answer/schemas/index.ts'
import { asSwarmError, badInput, codeOf, projectName } from '../../common/index.ts'
import { keptByFile, ProjectView } from '../../privacy/projects/index.ts'
import { readProjectSettings } from '../../repository/index.ts'
import { folderOf } from '../http/index.ts'
import { type CallerRequest, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'

const Project = ProjectView.extend({
  keys: z.array(z.string()).describe('The hashes by which items name it.'),
  waiting: count.describe('Private fixes that are shared when it becomes a team project.'),
  shared: count.describe("This node's items of the project that other nodes have."),
})
const exposedFixes = list({ id: z.string(), title: z.string(), why: z.string() })

const pending = z
  .array(z.string())
  .describe('Names of the nodes that have not yet erased what this one has erased or taken back.')

const BY_VARIABLE = { team: false, reason: 'variable', why: 'MCP_SWARM_QUESTIONS is `local`' } as const

export const projectsOperations = [
  operation('GET /v1/projects', {
    summary: 'List the repositories in which the owner has worked.',
    // Names of projects and folders are the owner's.
    scope: 'admin',
    answer: { projects: z.array(Project) },
    handle: async (_call, parts) => {
      await parts.ensureAdopted().catch(() => {})
      return { projects: parts.projects.list().map((one) => withCounts(parts, one)) }
    },
  }),
  operation('GET /v1/project', {
    summary: 'Show whether a project is a team project, and why.',
    scope: 'admin',
    query: z.strictObject({ project }),
    answer: Project.shape,
    handle: async ({ query, request }, parts) => {
      await parts.ensureAdopted().catch(() => {})
      return viewFor(parts, request, await nameOf(parts, request, query.project))
    },
  }),
  operation('GET /v1/project/access', {
    summary: "Check that the node can read the caller's folder.",
    scope: 'admin',
    answer: {
      error: z.string().nullable().describe('The code of the failure, such as `EPERM`.'),
      program: z.string().describe('The program that needs the permission.'),
    },
    handle: async ({ request }) => ({
      error: await readdir(folderOf(request) ?? '/').then(() => null, codeOf),
      program: process.execPath,
    }),
  }),
  operation('PUT /v1/project', {
    summary: 'Share a project with the team, or keep it on this machine.',
    scope: 'admin',
    body: z.strictObject({
      decision: z
        .enum(['share', 'keep'])
        .describe('`share` makes it a team project, `keep` keeps everything of it on this machine.'),
      project,
    }),
    answer: {
      ...Project.shape,
      released: count.describe('Fixes that had waited, and are shared now.'),
    },
    handle: async ({ audited, body: { decision, project }, request }, parts) => {
      const name = await nameOf(parts, request, project)
      await parts.ensureAdopted()
      const before = countsOf(parts, name).waiting
      await audited({ action: decision === 'share' ? 'project-shared' : 'project-kept', subject: name }, async () =>
        parts.projects.decide(name, decision),
      )
      await parts.boundary.release()
      return { ...viewFor(parts, request, name), released: before - countsOf(parts, name).waiting }
    },
  }),
  operation('GET /v1/projects/exposed', {
    summary: "List this node's automatic items that other nodes have, and would not get today.",
    scope: 'admin',
    answer: { items: exposedFixes, pending },
    handle: async (_call, { ask, boundary, ensureAdopted }) => {
      await ensureAdopted()
      return { items: await boundary.listExposed(), ...(await ask('withdrawals', null)) }
    },
  }),
  operation('POST /v1/projects/withdraw', {
    summary: 'Erase those items from the other nodes, and keep private copies.',
    scope: 'admin',
    waits: true,
    answer: {
      items: exposedFixes,
      failed: list({ id: z.string(), why: z.string() }),
      pending,
    },
    handle: async ({ audited }, { ask, boundary, ensureAdopted }) => {
      await ensureAdopted()
      const all = await boundary.listExposed()
      const [items, failed] = [[] as (typeof all)[number][], [] as { id: string; why: string }[]]
      for (const item of all) {
        const erase = () => boundary.withdraw(item.id, item === all.at(-1))
        try {
          await audited({ action: 'item-deleted', subject: item.id, detail: 'withdrawn' }, erase)
          items.push(item)
        } catch (error) {
          failed.push({ id: item.id, why: asSwarmError(error).why })
        }
      }
      return { items, failed, ...(await ask('withdrawals', null)) }
    },
  }),
]

function countsOf({ boundary }: Parts, name: string): Record<'shared' | 'waiting', number> {
  const all = boundary.itemsOf(name)
  const waiting = all.filter(({ waits }) => waits).length
  return { waiting, shared: all.length - waiting }
}

const withCounts = (parts: Parts, view: ProjectView) => ({
  ...view,
  keys: parts.memory.projects(view.name),
  ...countsOf(parts, view.name),
})

/** Returns the project with this URL, or else that of the caller's folder. */
export const nameOf = async (
  { projects }: Parts,
  request: CallerRequest,
  url: string | undefined,
): Promise<string> => {
  const folder = folderOf(request)
  // A repository without a remote is named by its folder.
  if (url !== undefined && projects.list().some(({ name }) => name === url)) return url
  const name = url === undefined ? folder && (await projects.visit(folder)) : projectName(url)
  if (name) return name
  if (folder !== undefined && url === undefined)
    throw badInput(
      'this folder is in no Git repository, so nothing automatic leaves it',
      'Change to the folder of a clone.',
    )
  throw badInput('no project is given', 'Send the URL of its Git remote as `project`.')
}
/** The files and variables of the caller may narrow what applies to the project. */
const viewFor = (parts: Parts, request: CallerRequest, name: string) => {
  const { folders, isKept: isByVariable } = placeIn(request)
  const file = readProjectSettings(folders).keptBy
  return withCounts(parts, {
    ...parts.projects.view(name),
    ...(isByVariable && BY_VARIABLE),
    ...(file && keptByFile(file)),
  })
}
