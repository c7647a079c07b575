import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { count, list, project as projectUrl } from '../../answer/schemas/index.ts'
import {
  BranchCheck,
  CheckRun,
  checksIn,
  Culprit,
  culpritsIn,
  hash,
  SharedFacts,
  Summary,
  Trouble,
  troublesIn,
} from '../../capture/checks/index.ts'
import { hashOfProject, readRunKey } from '../../capture/runs/index.ts'
import { badInput, DAY_MS, projectName } from '../../common/index.ts'
import { findDotGit, findRoot, readCommitsById } from '../../repository/index.ts'
import { covers } from '../access/index.ts'
import { folderOf, OWNER } from '../http/index.ts'
import { originOf, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'

/* What the runs of a project's tests show (`src/capture/checks`). A caller with a key sees only what is shared. */

const OBSTACLES_MS = 30 * DAY_MS

/** Returns the hash of the project that is named, or else of the owner's folder, and its clone for an admin. */
async function projectOf({ projects }: Parts, request: FastifyRequest, url: string | undefined) {
  const name = projectName(url ?? '')
  const known = covers(request.caller.scopes, 'admin')
    ? projects.list().find((one) => one.name === (name ?? url) || one.name === url)
    : undefined
  const clone = (url === undefined ? folderOf(request) : known?.folder) ?? undefined
  if (clone !== undefined && findDotGit(clone))
    return { project: (await readRunKey({ command: '', cwd: clone })).project, clone }
  if (name !== undefined) return { project: hashOfProject(name) }
  if (known || clone !== undefined) return { project: '' }
  throw badInput('no project is named', 'Add `project` with the URL of its Git remote.')
}

function shared({ checks }: Parts, project: string): readonly Summary[] {
  checks.summarise()
  return checks.summaries(project)
}

export const testsOperations = [
  operation('GET /v1/tests', {
    summary: "List a project's flaky and failing tests, the state of its default branch, and proven culprits.",
    scope: 'read',
    query: z.strictObject({ project: projectUrl }),
    answer: {
      tests: z.array(Trouble).describe('Those that have cost the most time first.'),
      checks: z.array(BranchCheck),
      culprits: z.array(Culprit),
      subjects: z.record(z.string(), z.string()).describe('Of the commits above, for an admin whose clone has them.'),
    },
    handle: async ({ query, request }, parts) => {
      const { clone, project } = await projectOf(parts, request, query.project)
      const { scopes, session } = request.caller
      const isOwn = request.caller === OWNER || (session !== undefined && covers(scopes, 'admin'))
      const machines = isOwn
        ? (await parts.checks.history(Promise.resolve(project))).machines
        : shared(parts, project)
      const [tests, culprits] = [troublesIn(machines), culpritsIn(machines)]
      const checks = checksIn(machines, (key) => (isOwn ? parts.recorder.commandOf(key) : undefined))
      const ids = [
        ...tests.map((one) => one.first_commit),
        ...checks.map(({ since }) => since),
        ...culprits.map(({ commit }) => commit),
      ]
      const commits = isOwn && clone ? await readCommitsById(findRoot(clone), ids) : []
      return {
        tests,
        checks,
        culprits,
        subjects: Object.fromEntries(commits.map(({ id, subject }) => [id, subject])),
      }
    },
  }),
  operation('GET /v1/project/habits', {
    summary: "List the errors that keep stopping this machine's agents in a project, and the ways that work there.",
    scope: 'admin',
    query: z.strictObject({ project: projectUrl }),
    answer: {
      obstacles: list({ message: z.string(), sessions: count, lost_s: count }),
      ways: list({ item: z.string(), text: z.string() }),
    },
    handle: async ({ query, request }, parts) => {
      const { clone } = await projectOf(parts, request, query.project)
      if (clone === undefined) return { obstacles: [], ways: [] }
      const obstacles = parts.recorder.obstacles(parts.clock.now() - OBSTACLES_MS, clone)
      return {
        obstacles: obstacles.map(({ lostMs, message, sessions }) => ({
          message,
          sessions,
          lost_s: Math.round(lostMs / 1_000),
        })),
        ways: (await parts.ways.all(clone)).map(({ item, text }) => ({ item, text })),
      }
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
