import { homedir } from 'node:os'
import type { FastifyRequest } from 'fastify'
import type { CommandRun } from '../../capture/index.ts'
import { isWithin } from '../../common/files/index.ts'
import { BY_KEY } from '../../node/reports/index.ts'
import type { WorkPlace } from '../../privacy/projects/index.ts'
import { readProjectSettings } from '../../repository/index.ts'
import { callerVisibility, folderOf, OWNER } from '../http/index.ts'
import type { Parts } from './parts.ts'

/* Team projects: which repositories' errors and fixes may reach the swarm (`src/privacy/projects`). */

export type CallerRequest = Pick<FastifyRequest, 'caller' | 'headers'>

const keepsQuestions = ({ headers }: CallerRequest): boolean => headers['mcp-swarm-questions'] === 'local'

/** Returns where the owner's request comes from. */
export const placeIn = (request: CallerRequest, folder = folderOf(request)): WorkPlace => ({
  folders: folder === undefined ? [] : [folder],
  isKept: keepsQuestions(request),
})

/** Returns how the caller's variables limit what is captured, and who gets it. */
export const limitsOf = (request: FastifyRequest): Pick<CommandRun, 'isKept' | 'mode' | 'visibility'> => ({
  isKept: keepsQuestions(request),
  mode: (['off', 'ask'] as const).find((one) => one === request.headers['mcp-swarm-capture']),
  visibility: callerVisibility(request),
})

/** Returns the project whose standing decides whether peers learn of a question. One with an API key has left its machine. */
export const originOf = async (
  { boundary }: Pick<Parts, 'boundary'>,
  request: CallerRequest,
  place: WorkPlace = { ...placeIn(request), isTyped: true },
): Promise<string | undefined> => (request.caller === OWNER ? boundary.projectOf(place) : BY_KEY)

/** Returns whether the user has asked that even typed questions of this folder stay on the machine. */
export async function isKept({ projects }: Pick<Parts, 'projects'>, request: CallerRequest): Promise<boolean> {
  const folder = folderOf(request)
  if (folder === undefined) return keepsQuestions(request)
  const name = await projects.nameOf(folder)
  const isKeptProject = name !== undefined && projects.view(name).reason === 'kept'
  return isKeptProject || keepsQuestions(request) || readProjectSettings([folder]).keptBy !== undefined
}

/** Counts any command as work in a repository below the home folder. Elsewhere it may be another user's clone. */
export async function noteWork({ boundary }: Pick<Parts, 'boundary'>, request: CallerRequest): Promise<void> {
  const folder = folderOf(request)
  if (folder !== undefined && isWithin(homedir(), folder)) await boundary.projectOf(placeIn(request)).catch(() => {})
}
