import { z } from 'zod'
import { count, list, project } from '../../answer/schemas/index.ts'
import { asSwarmError, badInput, projectName } from '../../common/index.ts'
import { keptByFile, ProjectView } from '../../privacy/projects/index.ts'
import { readProjectSettings } from '../../repository/index.ts'
import { folderOf } from '../http/index.ts'
import { type CallerRequest, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'

const Project = ProjectView.extend({
  keys: z.array(z.string()).describe('The hashes by which items name it.'),
  waiting: count.describe('Private fixes that are shared when it becomes a team project.'),
})
const exposedFixes = list({ id: z.string(), title: z.string(), why: z.string() })

const BY_VARIABLE = { team: false, reason: 'variable', why: 'MCP_SWARM_QUESTIONS is `local`' } as const

export const projectsOperations = [
  operation('GET /v1/projects', {
    summary: 'List the repositories in which the owner has worked.',
    // Names of projects and folders are the owner's.
    scope: 'admin',
    answer: { projects: z.array(Project) },
    handle: (_call, parts) => ({ projects: parts.projects.list().map((one) => withWaiting(parts, one)) }),
  }),
  operation('GET /v1/project', {
    summary: 'Show whether a project is a team project, and why.',
    scope: 'admin',
    query: z.strictObject({ project }),
    answer: Project.shape,
    handle: async ({ query, request }, parts) => viewFor(parts, request, await nameOf(parts, request, query.project)),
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
      const before = parts.boundary.waitingIn(name)
      await audited({ action: decision === 'share' ? 'project-shared' : 'project-kept', subject: name }, async () =>
        parts.projects.decide(name, decision),
      )
      await parts.boundary.release()
      return { ...viewFor(parts, request, name), released: before - parts.boundary.waitingIn(name) }
    },
  }),
  operation('GET /v1/projects/exposed', {
    summary: "List this node's captured fixes that other nodes have, and would not get today.",
    scope: 'admin',
    answer: { items: exposedFixes },
    handle: async (_call, { exposed }) => ({ items: await exposed() }),
  }),
  operation('POST /v1/projects/withdraw', {
    summary: 'Erase those fixes from the other nodes, and keep private copies.',
    scope: 'admin',
    waits: true,
    answer: {
      items: exposedFixes,
      failed: list({ id: z.string(), why: z.string() }),
      pending: z.array(z.string()).describe('Names of the nodes that have not erased them yet.'),
    },
    handle: async ({ audited }, { ask, exposed }) => {
      const all = await exposed()
      const [items, failed] = [[] as (typeof all)[number][], [] as { id: string; why: string }[]]
      let pending: readonly { readonly id: string; readonly name: string | null }[] = []
      for (const item of all) {
        const erase = () => ask('erase', { id: item.id, keepPrivate: true, wait: item === all.at(-1) })
        try {
          ;({ pending } = await audited({ action: 'item-deleted', subject: item.id, detail: 'withdrawn' }, erase))
          items.push(item)
        } catch (error) {
          failed.push({ id: item.id, why: asSwarmError(error).why })
        }
      }
      return { items, failed, pending: pending.map(({ id, name }) => name ?? id) }
    },
  }),
]

const withWaiting = ({ boundary, memory }: Parts, view: ProjectView) => ({
  ...view,
  keys: memory.projects(view.name),
  waiting: boundary.waitingIn(view.name),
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
  return withWaiting(parts, {
    ...parts.projects.view(name),
    ...(isByVariable && BY_VARIABLE),
    ...(file && keptByFile(file)),
  })
}
