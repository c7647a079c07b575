import { homedir } from 'node:os'
import type { FastifyRequest } from 'fastify'
import { keptByFile, type Place, type ProjectView } from '../agents/projects/index.ts'
import { isWithin, projectSettingsOf } from '../common/files/index.ts'
import { asSwarmError, badInput, projectName } from '../common/index.ts'
import { BY_KEY } from './error-counts.ts'
import { folderOf, OWNER } from './http.ts'
import type { GatewayParts } from './parts.ts'
import type { Mount } from './routes.ts'

/* Team projects: which repositories' errors and fixes may reach the swarm (`src/agents/projects`). */

type Request = Pick<FastifyRequest, 'caller' | 'headers'>

const keepsQuestions = ({ headers }: Request): boolean => headers['mcp-swarm-questions'] === 'local'

/** Returns where the owner's request comes from. */
export const placeIn = (request: Request, folder = folderOf(request)): Place => ({
  folders: folder === undefined ? [] : [folder],
  isKept: keepsQuestions(request),
})

/** Returns the project whose standing decides whether peers learn of a question. One with an API key has left its machine. */
export const originOf = async (
  { boundary }: Pick<GatewayParts, 'boundary'>,
  request: Request,
  place: Place = { ...placeIn(request), isTyped: true },
): Promise<string | undefined> => (request.caller === OWNER ? boundary.projectOf(place) : BY_KEY)

/** Returns whether the user has asked that even typed questions of this folder stay on the machine. */
export async function isKept({ projects }: Pick<GatewayParts, 'projects'>, request: Request): Promise<boolean> {
  const folder = folderOf(request)
  if (folder === undefined) return keepsQuestions(request)
  const name = await projects.nameOf(folder)
  const isKeptProject = name !== undefined && projects.view(name).reason === 'kept'
  return isKeptProject || keepsQuestions(request) || projectSettingsOf([folder]).keptBy !== undefined
}

/** Counts any command as work in a repository below the home folder. Elsewhere it may be another user's clone. */
export async function noteWork({ boundary }: Pick<GatewayParts, 'boundary'>, request: Request): Promise<void> {
  const folder = folderOf(request)
  if (folder !== undefined && isWithin(homedir(), folder)) await boundary.projectOf(placeIn(request)).catch(() => {})
}

const BY_VARIABLE = { team: false, reason: 'variable', why: 'MCP_SWARM_QUESTIONS is `local`' } as const

export function mountProjects(mount: Mount, { ask, boundary, exposed, projects }: GatewayParts): void {
  const withWaiting = (view: ProjectView) => ({ ...view, waiting: boundary.waitingIn(view.name) })

  const nameOf = async (request: Request, url: string | undefined): Promise<string> => {
    const folder = folderOf(request)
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
  const viewFor = (request: Request, name: string) => {
    const { folders, isKept: isByVariable } = placeIn(request)
    const file = projectSettingsOf(folders).keptBy
    return withWaiting({ ...projects.view(name), ...(isByVariable && BY_VARIABLE), ...(file && keptByFile(file)) })
  }

  mount('GET /v1/projects', () => ({ projects: projects.list().map(withWaiting) }))
  mount('GET /v1/project', async ({ query, request }) => viewFor(request, await nameOf(request, query.project)))
  mount('PUT /v1/project', async ({ audited, body: { decision, project }, request }) => {
    const name = await nameOf(request, project)
    const before = boundary.waitingIn(name)
    await audited({ action: decision === 'share' ? 'project-shared' : 'project-kept', subject: name }, async () =>
      projects.decide(name, decision),
    )
    await boundary.release()
    return { ...viewFor(request, name), released: before - boundary.waitingIn(name) }
  })

  mount('GET /v1/projects/exposed', async () => ({ items: await exposed() }))
  mount('POST /v1/projects/withdraw', async ({ audited }) => {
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
  })
}
