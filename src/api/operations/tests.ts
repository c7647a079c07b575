import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { project as projectUrl } from '../../answer/schemas/index.ts'
import { CheckRun, hash, SharedFacts, Summary, Trouble, troublesIn } from '../../capture/checks/index.ts'
import { hashOfProject, readRunKey } from '../../capture/runs/index.ts'
import { badInput, projectName } from '../../common/index.ts'
import { folderOf, OWNER } from '../http/index.ts'
import { originOf, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'

/* What the runs of a project's tests show (`src/capture/checks`). A caller with a key sees only what is shared. */

/** Returns the hash of the project that is named, or else of the owner's folder. */
async function projectOf(request: FastifyRequest, url: string | undefined): Promise<string> {
  const [name, cwd] = [projectName(url ?? ''), folderOf(request)]
  if (name !== undefined) return hashOfProject(name)
  if (cwd !== undefined && url === undefined) return (await readRunKey({ command: '', cwd })).project
  throw badInput('no project is named', 'Add `project` with the URL of its Git remote.')
}

function shared({ checks }: Parts, project: string): readonly Summary[] {
  checks.summarise()
  return checks.summaries(project)
}

export const testsOperations = [
  operation('GET /v1/tests', {
    summary: "List a project's flaky tests, and those that fail on its default branch.",
    scope: 'read',
    query: z.strictObject({ project: projectUrl }),
    answer: { tests: z.array(Trouble).describe('Those that have cost the most time first.') },
    handle: async ({ query, request }, parts) => {
      const project = await projectOf(request, query.project)
      const own = request.caller === OWNER && (await parts.checks.history(Promise.resolve(project)))
      return { tests: troublesIn(own ? own.machines : shared(parts, project)) }
    },
  }),
  operation('GET /v1/tests/runs', {
    summary: 'Get the shared runs of a project, from which a command without a node makes its verdicts.',
    scope: 'read',
    query: z.strictObject({ project: hash }),
    answer: { machines: z.array(Summary) },
    handle: async ({ query }, parts) => ({ machines: shared(parts, query.project) }),
  }),
  operation('POST /v1/tests/runs', {
    summary: 'Add the run of a build, as `mcp-swarm ci` has read it.',
    scope: 'contribute',
    body: z.strictObject({ project: hash, run: CheckRun, facts: SharedFacts }),
    answer: {},
    handle: async ({ body: { facts, project, run }, request }, parts) => {
      const origin = await originOf(parts, request, placeIn(request))
      const shapes = run.failed.map(({ name }) => name)
      const own = { ...run, at: parts.clock.now(), project, origin, shapes, isOfBuild: request.caller !== OWNER }
      await parts.checks.add(Promise.resolve({ run: own, facts }))
      return {}
    },
  }),
]
