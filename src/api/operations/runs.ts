import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { Answer, line } from '../../answer/schemas/index.ts'
import { type CommandRun, isTrivial } from '../../capture/index.ts'
import { shellOf } from '../../capture/runs/index.ts'
import { badInput, INPUT_BYTES_MAX, joinLines } from '../../common/index.ts'
import { findProject } from '../../repository/index.ts'
import { folderOf, hasLeft, placeOf } from '../http/index.ts'
import { TEXT } from '../schemas/index.ts'
import { limitsOf, originOf, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import { countedResolve, resolveInput } from './questions.ts'

/* The commands of `mcp-swarm run`. Only the owner's requests have a folder. */

const AGENT = 'mcp-swarm run'
/** Known fixes that `run` prints. */
const FIXES = 3

const command = z.string().min(1).max(4_000)

function ranOf(request: FastifyRequest, typed: string): CommandRun {
  const cwd = folderOf(request)
  if (cwd === undefined) throw badInput('only the owner of the node reports commands', 'Use `mcp-swarm run`.')
  return { command: typed, cwd, agent: AGENT, ...limitsOf(request) }
}

export const runsOperations = [
  operation('POST /v1/runs/start', {
    summary: 'Announce a command of the owner, so that earlier edits are told from what it writes.',
    scope: 'admin',
    body: z.strictObject({ command }),
    reads: true,
    answer: {},
    handle: async ({ body, request }, { recorder }) => {
      const ran = { ...ranOf(request, body.command), isLate: await hasLeft(request) }
      await recorder.starting(ran, placeOf(request, body.command))
      return {}
    },
  }),
  operation('POST /v1/runs', {
    summary: 'Record a command of the owner, and answer its failure.',
    scope: 'admin',
    body: z.strictObject({
      command,
      started: z.number().describe('Its start, milliseconds since 1970.'),
      exit_code: z.int(),
      output: z.string().max(INPUT_BYTES_MAX).default('').describe('Its output, if it has failed.'),
      summary: z.string().max(INPUT_BYTES_MAX).optional().describe('The end of its output, if it has passed.'),
    }),
    reads: true,
    ...TEXT,
    answer: {
      answer: Answer.optional().describe('For a failure with an output. It is sent before the failure is recorded.'),
      captured: z.string().optional().describe('What was saved, or the question whether to save it.'),
      draft: line(40).optional().describe('The capture to keep if the user agrees.'),
    },
    handle: async ({ body: { command: typed, exit_code: exit, output, started, summary }, request }, parts) => {
      const given = placeOf(request, typed)
      const ran = { ...ranOf(request, typed), startedAt: started, shell: given && shellOf(given) }
      const place = originOf(parts, request, placeIn(request)).then((origin) => given && { ...given, origin })
      if (exit === 0) {
        const recording = parts.recorder.ended({ ran, result: 'passed', output, summary, place })
        // Nothing is read of the project after a command such as `ls`.
        const [kept, ways] = await Promise.all([
          recording.captured,
          recording.ways,
          isTrivial(typed) || recording.done,
        ])
        return { captured: joinLines(...ways.map(({ text }) => text), kept?.text) || undefined, draft: kept?.draft }
      }
      const answering = async () => {
        parts.boundary.failed(ran.cwd, joinLines(typed, output))
        const asked = { error: output, command: typed, exit_code: exit, max_fixes: FIXES, agent: AGENT }
        const input = resolveInput({ ...asked, project: await findProject(ran.cwd) }, 'api')
        return {
          answer: await countedResolve(parts, request, { ...input, ran: {} }),
          problem: await parts.readErrors(input),
        }
      }
      const failure = output.trim() === '' ? undefined : answering()
      const recording = parts.recorder.ended({ ran, result: 'failed', output, failure, place })
      const answer = (await failure)?.answer
      const kept = answer?.tests && (await recording.captured)
      return { answer, captured: kept?.text, draft: kept?.draft }
    },
  }),
]
