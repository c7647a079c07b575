import { z } from 'zod'
import { withheldText } from '../../answer/render/index.ts'
import { line, list } from '../../answer/schemas/index.ts'
import { RESULTS } from '../../capture/index.ts'
import { badInput, joinLines, SwarmError } from '../../common/index.ts'
import { folderOf, OWNER } from '../http/index.ts'
import { whole } from '../schemas/index.ts'
import type { CallerRequest } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { json, LOADED, tool, WRITES } from './tool.ts'

/* What became of the owner's failed commands, and the lessons about their fixes (`src/capture`). */

/** Both sentences fit into the cause of an item. */
const SENTENCE_CHARS = 240

const LessonBody = z.strictObject({
  capture: line(40).describe('Id of the capture, as its notice names it.'),
  cause: line(SENTENCE_CHARS).describe('Why the command failed, in one sentence.'),
  remedy: line(SENTENCE_CHARS).optional().describe('What helps, in one sentence.'),
})

async function addLesson(
  { capture }: Parts,
  request: CallerRequest,
  { capture: id, ...lesson }: z.output<typeof LessonBody>,
) {
  // No key may change the owner's captures.
  const taught = request.caller === OWNER && (await capture.teach(id, lesson))
  if (taught) return taught
  throw new SwarmError(
    'SWARM_NOT_FOUND',
    'no capture with this id waits for a lesson',
    'Find its fix with `mcp-swarm captures`, and change it with `mcp-swarm knowledge edit`.',
  )
}

const lessonTool = tool({
  name: 'add_lesson',
  definition: {
    title: 'Add a lesson',
    description: 'Explain a fix for colleagues. Only when mcp-swarm asks for it.',
    inputSchema: json.object({ capture: json.text(), cause: json.text(), remedy: json.text() }, [
      'capture',
      'cause',
      'remedy',
    ]),
    annotations: WRITES,
    _meta: LOADED,
  },
  input: LessonBody,
  async run(input, { request }, parts) {
    const { item, withheld } = await addLesson(parts, request, input)
    return { structuredContent: { item }, text: joinLines(`Saved in ${item}.`, withheldText(withheld)) }
  },
})

export const capturesOperations = [
  operation('GET /v1/captures', {
    summary: "List the last failures of the owner's current project, and what became of each.",
    scope: 'admin',
    query: z.strictObject({ limit: whole(1, 100).default(10) }),
    answer: {
      captures: list({
        id: z.string(),
        at: z.string(),
        command: z.string(),
        problem: z.string(),
        result: z.string().describe('`open`, `saved`, `worked`, or a word for the reason why nothing was saved.'),
        why: z.string(),
        item: z.string().nullable().describe('The fix that was saved, or that worked.'),
        lesson_offered_at: z.string().nullable().describe('Set while a person may add its lesson.'),
      }),
      off: z.string().nullable().describe('Why capture is off in this folder.'),
    },
    handle: async ({ query, request }, { capture, recorder, whyCaptureOff }) => {
      // Only the owner's requests have a folder.
      const folder = folderOf(request)
      if (folder === undefined)
        throw badInput(
          'only the owner of the node has captures',
          'Run `mcp-swarm captures` in the project, on its machine.',
        )
      await recorder.settled(folder)
      const captures = capture
        .recent(folder)
        .slice(0, query.limit)
        .map(({ at, item = null, offeredAt, root: _root, took: _took, ...entry }) => ({
          ...entry,
          at: new Date(at).toISOString(),
          why: RESULTS[entry.result],
          item,
          lesson_offered_at: offeredAt === undefined ? null : new Date(offeredAt).toISOString(),
        }))
      return { captures, off: (await whyCaptureOff(folder)) ?? null }
    },
  }),
  operation('POST /v1/captures/:capture/keep', {
    summary: "Save a fix that waits for its owner's confirmation.",
    scope: 'admin',
    params: { capture: 'Id of the capture.' },
    answer: { captured: z.string().optional().describe('What was saved; missing if no fix waits.') },
    handle: async ({ params, request }, { capture }) => ({
      captured: request.caller === OWNER ? (await capture.keep(params.capture))?.text : undefined,
    }),
  }),
  operation('POST /v1/lessons', {
    summary: 'Add cause and remedy to a capture of the owner.',
    scope: 'admin',
    body: LessonBody,
    answer: {
      item: z.string().describe('The fix that has the lesson.'),
      withheld: z.array(z.string()).optional().describe('Its words that other nodes do not get.'),
    },
    errors: ['SWARM_NOT_FOUND'],
    tool: lessonTool,
    handle: ({ body, request }, parts) => addLesson(parts, request, body),
  }),
]
