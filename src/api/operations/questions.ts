import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { answerFailure, answerGoal, type FailureQuestion, onThisNode, withEnvironment } from '../../answer/index.ts'
import { ANSWER_TOKENS, GUIDE_TOKENS, guideWithinBudget, withinBudget } from '../../answer/items/index.ts'
import { answerForAgent, brief, guideForAgent, itemForAgent, repeatForAgent } from '../../answer/render/index.ts'
import {
  type Answer,
  type Fix,
  type GuideAnswer,
  type GuideInput,
  line,
  project,
  type ResolveInput,
} from '../../answer/schemas/index.ts'
import { bareCommand } from '../../capture/index.ts'
import {
  badInput,
  CAUTION,
  FIXES_MAX,
  INPUT_BYTES_MAX,
  isAutomatic,
  isBinary,
  isItemId,
  isUserQuestion,
  joinLines,
  pastedId,
  SwarmError,
  tokenBound,
} from '../../common/index.ts'
import { proseOf } from '../../knowledge/index.ts'
import { conditionsShown, withValues } from '../../knowledge/items/index.ts'
import { occasionOf } from '../../node/personality/index.ts'
import type { ErrorReport } from '../../resolve/index.ts'
import { folderOf, OWNER, placeOf, SCHEMA } from '../http/index.ts'
import { AnswerReply, ExplanationReply, GuideReply, int, itemRef, TEXT } from '../schemas/index.ts'
import { isKept, originOf, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { json, LOADED, READS, tool } from './tool.ts'

const agent = line(100).optional().describe('Agent that asks; stored with what it was shown.')

/** Below 50 tokens an answer is useless, and none exceeds 100,000. */
const maxTokens = int(50, 100_000).describe(
  'Maximum size of the answer in tokens; the least important parts are left out and named.',
)

export const Report: z.ZodType<ErrorReport> = z
  .object({
    type: z.string().max(200).optional(),
    message: z.string().max(65_536).default(''),
    stack: z.string().max(262_144).optional(),
    code: z.string().max(200).optional(),
    tool: z.string().max(60).optional(),
    language: z.string().max(60).optional(),
    get cause() {
      return Report.optional()
    },
  })
  .refine((report) => [report.message, report.type, report.code, report.stack].some((text) => text?.trim()), {
    message: 'one of `message`, `type`, `code` and `stack` is needed',
  })
  .describe('The error as an object instead of printed text: message, type, code or stack.')

const versions = z
  .record(z.string().max(120), z.string().max(60))
  .refine((all) => Object.keys(all).length <= 300, 'at most 300 names')
const Env = z
  .strictObject({
    os: line(30).optional(),
    arch: line(30).optional(),
    runtime: versions.optional(),
    packages: versions.optional(),
  })
  .describe('Where it happened: os, arch, versions of runtimes and packages. Fixes for other versions come last.')

export const ResolveBody = z
  .strictObject({
    error: z.string().max(INPUT_BYTES_MAX).optional().describe('Terminal output with the error, unchanged.'),
    report: Report.optional(),
    command: line(4000).optional().describe('The command that failed, e.g. `npm test`.'),
    exit_code: z.int().optional(),
    env: Env.optional(),
    max_fixes: int(1, FIXES_MAX).default(3).describe('Maximum number of fixes.'),
    strict: z.boolean().optional().describe('Only known fixes, no possible matches.'),
    max_tokens: maxTokens.optional(),
    project,
    agent,
  })
  .refine((body) => body.error !== undefined || body.report !== undefined, {
    message: 'either `error` (text) or `report` is needed',
    path: ['error'],
  })

export const GuideBody = z
  .strictObject({
    goal: line(2000).optional().describe('What to build, in plain words: "add dark mode to the settings page".'),
    guide: itemRef.optional().describe('Id of a guide (k_…) instead of a goal, to get its next step.'),
    stack: z
      .array(line(60))
      .max(32)
      .optional()
      .describe(
        'Languages, frameworks and tools of the project, perhaps with major versions: ["typescript", "react@19"].',
      ),
    env: Env.pick({ os: true })
      .optional()
      .describe('The system of the project. Guides for another one are only similar.'),
    step: int(1, 1000).optional().describe('Only this step, counted from 1.'),
    max_tokens: maxTokens.optional(),
    project,
    agent,
  })
  .refine((body) => body.goal !== undefined || body.guide !== undefined, {
    message: 'either `goal` (words) or `guide` (an id) is needed',
    path: ['goal'],
  })

/** Token limit of each line of a possible match in short form. */
const OTHER_TOKENS = 24

/** Token budget for an answer that the session has seen; commands and receipt are never trimmed. */
const AGAIN_TOKENS = 50
/** Budget for three possible matches as JSON, by the upper bound `tokenBound`; that is under 400 real tokens. */
const POSSIBLE_TOKENS = 500

const resolveTool = tool({
  name: 'resolve_error',
  definition: {
    title: 'Known fix for an error',
    description:
      'Call this first when a command, build or test fails: returns the fix that worked for others, or "Nothing known". Costs few tokens.',
    inputSchema: json.object({
      error: json.text('Whole output of the failed command, or an id to read'),
      command: json.text('The command that failed'),
    }),
    annotations: READS,
    _meta: LOADED,
  },
  input: ResolveBody,
  async run(given, { agent, project, receipt, request, seen, session, withProgress }, parts) {
    const { ask, personalities } = parts
    // An agent in a sandbox cannot use the command line for this.
    const id = typeof given.error === 'string' ? given.error.trim() : ''
    if (isItemId(id)) {
      const stored = await ask('get', id)
      const item = request.caller === OWNER ? withValues(stored, await ask('values', id)) : stored
      const advice = item.newer ? {} : { solution: item.solution, text: proseOf(item) }
      const text = itemForAgent(item, { ...conditionsShown(item), ...advice })
      return { structuredContent: { ...item, error: undefined }, text }
    }
    const asked = { ...given, project: given.project ?? project }
    const answer = await withProgress(countedResolve(parts, request, resolveInput(asked, 'mcp'), agent))
    // Only known fixes are shortened: the short form has no place for a doubt or a warning.
    const fixes = answer.fixes.filter(({ band }) => band === 'known')
    const places = session === undefined ? [] : fixes.map(({ from, id }) => `${session} ${id} ${from.at}`)
    // The short form refers to the item by its id, which would give the original instead of an adapted fix.
    // Several fixes without commands would all look the same.
    const isPlain = ({ adapted, differs, doubt, file, pitfall, solution, text }: Fix): boolean =>
      !file &&
      !pitfall &&
      !adapted &&
      !doubt &&
      differs.length === 0 &&
      (solution?.commands?.length
        ? ![solution.action, text].some((one) => CAUTION.test(one ?? ''))
        : fixes.length === 1)
    const mayShorten = given.max_tokens === undefined && fixes.every(isPlain)
    const isAgain = mayShorten && places.length > 0 && places.every((place) => seen.get(place))
    for (const place of places) seen.set(place, true)
    const tokensMax = given.max_tokens ?? (isAgain ? AGAIN_TOKENS : ANSWER_TOKENS)
    const tokens = personalities.budget(tokensMax)
    const written = (one: Answer): string => answerForAgent({ ...one, ...receipt }, tokens)
    const text = isAgain
      ? repeatForAgent({ ...answer, ...receipt, fixes })
      : written(withinBudget(answer, tokens, (one) => tokenBound(written(one))))
    const needsMore = answer.verdict === 'possible' && given.max_tokens === undefined
    return {
      structuredContent: budgetedView(answer, needsMore ? POSSIBLE_TOKENS : tokensMax),
      text: await personalities.prefixed(text, { agent, ...asked }, occasionOf(answer.fixes[0]), tokensMax),
    }
  },
})

const guideTool = tool({
  name: 'guide_feature',
  definition: {
    title: 'Known way to build a feature',
    description:
      'Call this before you build or set up something: returns steps that worked here, with checks and pitfalls, or "Nothing known".',
    inputSchema: json.object({
      goal: json.text('What to build, or a how, who or why question about this repository'),
      stack: json.list(json.text(), 'Languages and frameworks of the project'),
      guide: json.text('Instead of goal: id of a guide (k_…), for one more step of it'),
      step: { type: 'integer', description: 'Only this step; 0 for all' },
    }),
    annotations: READS,
  },
  input: GuideBody,
  async run(given, { agent, project, receipt, request, withProgress }, parts) {
    const { personalities } = parts
    const asked = { ...given, project: given.project ?? project }
    const answer = await withProgress(countedGuide(parts, request, guideInput(asked, 'mcp'), agent))
    const tokensMax = given.max_tokens ?? GUIDE_TOKENS
    const shown = guideWithinBudget(answer, personalities.budget(tokensMax), (one) => tokenBound(guideForAgent(one)))
    return {
      // JSON takes more tokens than text. Cut to the same default, it would lose the pitfalls.
      structuredContent: budgetedGuide(given.max_tokens === undefined ? shown : answer, given.max_tokens),
      text: await personalities.prefixed(
        guideForAgent({ ...shown, ...receipt }),
        { agent, ...asked },
        occasionOf(answer.guide),
        tokensMax,
      ),
    }
  },
})

export const questionsOperations = [
  operation('POST /v1/resolve', {
    summary: 'Find the known fix for an error.',
    scope: 'read',
    body: ResolveBody,
    reads: true,
    ...TEXT,
    answer: AnswerReply,
    tool: resolveTool,
    handle: async ({ body, request }, parts) => {
      const answer = await countedResolve(parts, request, resolveInput(body, 'api'))
      const view = budgetedView(answer, parts.personalities.budget(body.max_tokens))
      return parts.personalities.withMessage(view, body, occasionOf(answer.fixes[0]), body.max_tokens)
    },
  }),
  operation('POST /v1/explain', {
    summary: 'Explain how an error was parsed and matched.',
    scope: 'read',
    body: ResolveBody,
    reads: true,
    ...TEXT,
    answer: ExplanationReply,
    handle: async ({ body, request }, { ask }) =>
      ask('explain', await withEnvironment(inFolder(resolveInput(body, 'api'), folderOf(request)))),
  }),
  operation('POST /v1/guide', {
    summary: 'Find a guide for a goal.',
    scope: 'read',
    body: GuideBody,
    reads: true,
    answer: GuideReply,
    errors: ['SWARM_NOT_FOUND'],
    tool: guideTool,
    handle: async ({ body, request }, parts) => {
      const answer = await countedGuide(parts, request, guideInput(body, 'api'))
      const view = budgetedGuide(answer, parts.personalities.budget(body.max_tokens))
      return parts.personalities.withMessage(view, body, occasionOf(answer.guide), body.max_tokens)
    },
  }),
]

/** The part of a request that decides where a question is answered. */
export type Asking = Pick<FastifyRequest, 'caller' | 'environment' | 'headers' | 'id'>

/** Answers and counts an error. The product's own questions count as other requests. `client`: name of the MCP client. */
export const countedResolve = (
  parts: Parts,
  request: Asking,
  input: FailureQuestion,
  client?: string,
): Promise<Answer> =>
  parts.traffic.counted(
    isUserQuestion(input.agent) ? 'resolve' : 'other',
    () => resolveError(parts, request, input),
    {
      by: request.caller.actor,
      agent: input.agent ?? client,
      text: input.text,
    },
  )

const countedGuide = (parts: Parts, request: Asking, input: GuideInput, client?: string): Promise<GuideAnswer> =>
  parts.traffic.counted(isUserQuestion(input.agent) ? 'guide' : 'other', () => findGuide(parts, request, input), {
    by: request.caller.actor,
    agent: input.agent ?? client,
    text: input.goal ?? input.id,
  })

/** Answers a question about an error, for REST, MCP and `run`. */
export async function resolveError(parts: Parts, request: Asking, input: FailureQuestion): Promise<Answer> {
  const asked = inFolder(input, folderOf(request))
  const where = { ...placeIn(request, asked.folder), isTyped: isTyped(input) }
  const [origin, isLocal] = await Promise.all([originOf(parts, request, where), staysHere(parts, request, input)])
  if (asked.folder !== undefined && input.via === 'mcp')
    parts.boundary.failed(asked.folder, joinLines(input.command, input.text))
  const place = placeOf(request, input.command)
  const caller = {
    origin,
    isLocal,
    withValues: getsValues(request, input),
    trace: request.id,
    shell: placeOf(request, ''),
  }
  return (await answerFailure({ ...asked, ...caller, place: place && { ...place, origin } }, onThisNode(parts)))
    .answer
}

/** A build's log is read by others. */
const getsValues = ({ caller }: Asking, { agent }: GuideInput): boolean =>
  caller === OWNER && agent !== 'mcp-swarm ci'

export const isTyped = ({ agent, via }: GuideInput): boolean => via !== 'mcp' && !isAutomatic(agent)

/** Returns whether only this node may see a question: no person has typed it, or its project is kept. */
const staysHere = async (parts: Parts, request: Asking, input: GuideInput): Promise<boolean> =>
  request.caller === OWNER && (!isTyped(input) || (await isKept(parts, request)))

/** Answers a goal, for REST and MCP. */
export async function findGuide(parts: Parts, request: Asking, input: GuideInput): Promise<GuideAnswer> {
  const isLocal = await staysHere(parts, request, input)
  const caller = { folder: folderOf(request), isLocal, withValues: getsValues(request, input), trace: request.id }
  return (await answerGoal({ ...input, ...caller }, onThisNode(parts))).answer
}

/**
 * Converts the API's input to the engine's. `via`: the interface used. Throws SWARM_EMPTY_INPUT for blank text,
 * SWARM_BAD_INPUT for binary data.
 */
export const resolveInput = (body: z.output<typeof ResolveBody>, via: 'api' | 'mcp'): ResolveInput => ({
  text: body.error === undefined ? undefined : textIn(body.error, body.report !== undefined),
  report: body.report,
  command: body.command,
  exitCode: body.exit_code,
  env: body.env,
  limit: body.max_fixes,
  strict: body.strict,
  project: body.project,
  via,
  agent: body.agent,
})

/** Adds the folder in which the question's command ran; the command may begin with `cd`. */
export const inFolder = (input: ResolveInput, cwd: string | undefined): ResolveInput =>
  cwd === undefined ? input : { ...input, folder: bareCommand({ command: input.command ?? '', cwd }).cwd }

function textIn(text: string, hasReport: boolean): string {
  if (text.trim() === '' && !hasReport)
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      text === '' ? 'no text was sent' : 'the text contains only white space',
      'Send the output of the failed command, including standard error.',
    )
  if (isBinary(text)) throw badInput('this is binary data, not text', 'Send the text that the command printed.')
  return text
}

export const guideInput = (body: z.output<typeof GuideBody>, via: 'api' | 'mcp'): GuideInput => ({
  goal: body.goal,
  // Agents pass an id as the goal, as they do with the error of `resolve_error`.
  id: body.guide ?? (via === 'mcp' ? pastedId(body.goal) : undefined),
  stack: body.stack,
  env: body.env,
  step: body.step,
  project: body.project,
  via,
  agent: body.agent,
})

const within = <Reply extends object>(
  answer: Reply,
  tokensMax: number,
  cut: (answer: Reply, tokensMax: number, count: (one: Reply) => number) => Reply,
): Reply & { readonly schema: number } => {
  const view = (one: Reply): Reply & { readonly schema: number } => ({ schema: SCHEMA, ...one })
  return view(
    tokensMax === Infinity ? answer : cut(answer, tokensMax, (one) => tokenBound(JSON.stringify(view(one)))),
  )
}

/**
 * Returns the answer within the token budget. Some agents read only this JSON, so it keeps all possible matches if it
 * can, and what follows a note or a built-in fix about the same problem.
 */
export function budgetedView(answer: Answer, tokensMax = Infinity): object {
  const whole = within(answer, tokensMax, withinBudget)
  const [first, second] = answer.fixes
  const isSettled =
    answer.verdict === 'known' && first?.solution && !(first.starter && second?.band === 'unconfirmed')
  if (isSettled || whole.fixes.length === answer.fixes.length) return whole
  // The short form has no place for a warning.
  const others = answer.fixes
    .slice(1)
    .filter(({ suspicious }) => suspicious.length === 0)
    .map((fix) => ({ id: fix.id, ...brief(fix, OTHER_TOKENS) }))
  const more = answer.more + answer.fixes.length - 1
  const short = within({ ...answer, fixes: answer.fixes.slice(0, 1), more, others }, tokensMax, withinBudget)
  const isActionWhole = short.fixes[0]?.solution?.action === answer.fixes[0]?.solution?.action
  return isActionWhole && tokenBound(JSON.stringify(short)) <= tokensMax ? short : whole
}
export const budgetedGuide = (answer: GuideAnswer, tokensMax = Infinity): object =>
  within(answer, tokensMax, guideWithinBudget)
