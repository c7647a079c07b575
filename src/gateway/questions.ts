import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { bareCommand, environmentOf } from '../agents/capture/index.ts'
import type { Changes, CommandPlace, Forecast } from '../agents/runs/index.ts'
import {
  badInput,
  isAutomatic,
  isBinary,
  isItemId,
  joinLines,
  pastedId,
  SwarmError,
  tokenBound,
} from '../common/index.ts'
import {
  type Answer,
  type Ask,
  BUILT_IN,
  type GuideAnswer,
  type GuideInput,
  guideWithinBudget,
  isForOtherLanguage,
  isOffered,
  type ItemPage,
  type ItemView,
  type ListInput,
  type ResolveInput,
  withinBudget,
} from '../engine/index.ts'
import { occasionOf } from '../personality/index.ts'
import { brief, isTeamNote } from '../render/index.ts'
import { withOffline } from './activity.ts'
import { folderOf, OWNER, placeOf, projectIn, SCHEMA } from './http.ts'
import { HOOK_MS_MAX } from './comparison.ts'
import type { GatewayParts } from './parts.ts'
import { isKept, originOf, placeIn } from './projects.ts'
import type { Mount } from './routes.ts'
import type { GuideBody, ResolveBody } from './schema.ts'
import type { Personalities } from './personality.ts'

/** Mounts the routes for questions: about errors, goals and upgrades. */
export function mountQuestions(mount: Mount, parts: GatewayParts, personalities: Personalities): void {
  const { ask, comparison } = parts
  mount('POST /v1/resolve', async ({ body, request }) => {
    const answer = await resolveError(parts, request, resolveInput(body, 'api'))
    const view = budgetedView(answer, personalities.budget(body.max_tokens))
    return personalities.withMessage(view, body, occasionOf(answer.fixes[0]), body.max_tokens)
  })
  mount('POST /v1/explain', async ({ body, request }) =>
    ask('explain', await withEnvironment(resolveInput(body, 'api'), request)),
  )
  mount('POST /v1/guide', async ({ body, request }) => {
    const answer = await findGuide(parts, request, guideInput(body, 'api'))
    const view = budgetedGuide(answer, personalities.budget(body.max_tokens))
    return personalities.withMessage(view, body, occasionOf(answer.guide), body.max_tokens)
  })
  mount('POST /v1/compare', async ({ body: { command }, request }) => {
    const place = placeOf(request, command)
    if (place) {
      const compared = await comparison.compare({ ...place, origin: await originOf(parts, request) })
      return { command, ...compared, ...(await unasked(parts, request, compared.missing)) }
    }
    if (request.caller === OWNER)
      throw badInput(
        'the folder or the environment of the command is missing (headers mcp-swarm-folder, mcp-swarm-environment)',
        'Run `mcp-swarm compare -- COMMAND` in the folder of the project; it sends both.',
      )
    throw new SwarmError(
      'SWARM_FORBIDDEN',
      'only the owner of this node can compare commands: it reads the files of their project',
      'Run `mcp-swarm compare -- COMMAND` on the machine of the node.',
    )
  })
  mount('POST /v1/forecast', async ({ body: { language, packages }, request }) => {
    const changes = Object.entries(packages).map(([name, { from, to }]) => [name, [from, to]] as const)
    const [origin, projects] = [await originOf(parts, request), parts.memory.projects(projectIn(request.headers))]
    const { missing, ...found } = await forecast(parts, Object.fromEntries(changes), { language, origin, projects })
    return { ...found, ...(await unasked(parts, request, missing)) }
  })
}

/** Returns the fields that say which nodes have not contributed to an answer about a project. */
async function unasked({ boundary, facts }: GatewayParts, request: FastifyRequest, missing: readonly string[]) {
  const isAsked = request.caller !== OWNER || (await boundary.isTeam({ ...placeIn(request), isTyped: true }))
  return isAsked ? { missing: withOffline(missing, await facts()) } : { missing: [], local: true }
}

/** Answers a question about an error, for REST and MCP. */
export async function resolveError(
  parts: GatewayParts,
  request: FastifyRequest,
  input: ResolveInput,
): Promise<Answer> {
  const asked = await withEnvironment({ ...input, trace: request.id }, request)
  const where = { ...placeIn(request, asked.folder), isTyped: isTyped(input) }
  const [origin, isLocal] = await Promise.all([originOf(parts, request, where), staysHere(parts, request, input)])
  if (asked.folder !== undefined && input.via === 'mcp')
    parts.boundary.failed(asked.folder, joinLines(input.command, input.text))
  const answer = await parts.ask('resolve', { ...asked, origin, isLocal })
  return aboutUnknown(parts, answer, { origin, place: placeOf(request, input.command) })
}

const isTyped = ({ agent, via }: GuideInput): boolean => via !== 'mcp' && !isAutomatic(agent)

/** Returns whether only this node may see a question: no person has typed it, or its project is kept. */
const staysHere = async (parts: GatewayParts, request: FastifyRequest, input: GuideInput): Promise<boolean> =>
  request.caller === OWNER && (!isTyped(input) || (await isKept(parts, request)))

/** Answers a goal, for REST and MCP. A caller that names its folder runs on this machine's system. */
export async function findGuide(
  parts: GatewayParts,
  request: FastifyRequest,
  input: GuideInput,
): Promise<GuideAnswer> {
  const folder = folderOf(request)
  const os = input.env?.os ?? (folder === undefined ? undefined : process.platform)
  const isLocal = await staysHere(parts, request, input)
  const answer = await parts.ask('guide', {
    ...input,
    ...(os && { env: { os } }),
    folder,
    isLocal,
    trace: request.id,
  })
  return withPage(parts, input, answer)
}

/** Token limit of the passage of a page beside a guide. */
const PASSAGE_TOKENS = 70

/** Adds the team's best page about a goal, which is no guide but may say how it is done here. */
async function withPage({ askAgain }: GatewayParts, input: GuideInput, answer: GuideAnswer): Promise<GuideAnswer> {
  const { agent, goal, id, project, step, via } = input
  const { guide, others } = answer
  const isSettled = guide?.band === 'known' && !guide.starter
  if (goal === undefined || id !== undefined || step !== undefined || isSettled) return answer
  const { fixes } = await askAgain('resolve', { text: goal, isLocal: true, agent, project, via })
  const note = fixes.find((fix) => isTeamNote(fix) && ![guide, ...others].some((one) => one?.id === fix.id))
  if (!note) return answer
  const { fix: passage, problem: title } = brief(note, PASSAGE_TOKENS)
  return { ...answer, page: { id: note.id, title, passage } }
}

/** Adds what other nodes know about an error that has no known fix. Both lookups run in parallel. */
export async function aboutUnknown(
  { comparison, reports }: Pick<GatewayParts, 'comparison' | 'reports'>,
  answer: Answer,
  { origin, place }: { readonly origin: string | undefined; readonly place: CommandPlace | undefined },
  isHook = false,
): Promise<Answer> {
  if (answer.verdict === 'known' && !place) return answer
  const [elsewhere, compared] = await Promise.all([
    reports.withElsewhere(answer, origin, isHook ? HOOK_MS_MAX : undefined),
    comparison.withDifferences(answer, place && { ...place, origin }, isHook),
  ])
  return { ...elsewhere, ...compared }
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

/** Adds the caller's folder, and the packages installed there unless the question lists them. */
async function withEnvironment(input: ResolveInput, request: FastifyRequest): Promise<ResolveInput> {
  const cwd = folderOf(request)
  if (cwd === undefined) return input
  // The command may begin with `cd`.
  const folder = bareCommand({ command: input.command ?? '', cwd }).cwd
  if (input.env?.packages !== undefined) return { ...input, folder }
  return { ...input, folder, env: { ...(await environmentOf(cwd, input.text ?? '')), ...input.env } }
}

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

/** Token limit of each line of a possible match in short form. */
const OTHER_TOKENS = 24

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

/** Returns true if an item may be suggested, unprompted, to a caller in these projects. */
const isSuggested = (item: ItemView, projects: readonly string[]): boolean =>
  !item.newer && item.trust.state === 'offered' && isOffered(item, { projects, others: false })

/** Pages of a list that are read for suggestions. */
const PAGES_MAX = 10

/** Yields the newest items of a list that may be suggested in these projects. */
export async function* suggestedItems(
  ask: Ask,
  query: Omit<ListInput, 'limit'>,
  projects: readonly string[],
): AsyncGenerator<ItemView> {
  let cursor: string | null | undefined
  for (let pages = 0; pages < PAGES_MAX && cursor !== null; pages++) {
    const page: ItemPage = await ask('list', { ...query, limit: 100, cursor })
    yield* page.items.filter((item) => isSuggested(item, projects))
    cursor = page.next
  }
}

/** Changed packages for which fixes are searched, the largest steps first. */
const SEARCHED_MAX = 50
const FIXES_MAX = 3

/** A forecast has only the title of a fix, and no place for a warning. */
const needsNoWarning = ({ suspicious, trust }: ItemView): boolean =>
  suspicious.length === 0 && trust.confirmed && !trust.failed

/** Returns how package upgrades affected projects, with known fixes. `projects`: keys of the caller's project. */
async function forecast(
  { ask, comparison }: GatewayParts,
  changes: Changes,
  {
    language,
    origin,
    projects,
  }: Record<'language' | 'origin', string | undefined> & { readonly projects: readonly string[] },
) {
  // `list` fails for a package that no item names.
  const list = (version: string): Promise<readonly ItemView[]> =>
    Array.fromAsync(suggestedItems(ask, { kind: 'fix', package: [version] }, projects)).catch(() => [])
  /** Returns fixes for the version after the upgrade that do not apply to the one before, the most proven first. */
  const fixesFor = async (name: string, [from, to]: Changes[string] & object): Promise<readonly ItemView[]> => {
    const after = (await list(`${name}@${to}`)).filter((item) => !isForOtherLanguage(item, language))
    if (after.length === 0) return []
    const before = new Set((await list(`${name}@${from}`)).map(({ id }) => id))
    const proof = ({ trust: { evidence } }: ItemView): number => 2 * evidence.worked - evidence.tried
    return after.filter(({ id }) => !before.has(id)).toSorted((a, b) => proof(b) - proof(a))
  }
  /** Leaves out items that this node does not have or offer. */
  const named = async (items: readonly string[]): Promise<readonly ItemView[]> => {
    const found = items.filter(isItemId).map((id) => ask('get', id).catch(() => undefined))
    return (await Promise.all(found)).flatMap((item) => (item && isSuggested(item, projects) ? [item] : []))
  }
  const { missing, packages: broken } = await comparison.forecast(changes, origin, language)
  const byName = new Map<string, Pick<Forecast, 'broke' | 'items' | 'of'>>(broken.map((one) => [one.name, one]))
  const names = [...new Set([...byName.keys(), ...Object.keys(changes).slice(0, SEARCHED_MAX)])]
  const found = await Promise.all(
    names.map(async (name) => {
      const { broke, items, of } = byName.get(name) ?? { broke: 0, items: [], of: 0 }
      const change = changes[name] ?? ['', '']
      const all = [...(await named(items)), ...(await fixesFor(name, change))].filter(needsNoWarning)
      // A built-in fix is for the message in general, and the team's for this upgrade.
      all.sort((a, b) => Number(a.provenance.node === BUILT_IN) - Number(b.provenance.node === BUILT_IN))
      const fixes = [...new Map(all.map(({ id, title }) => [id, { id, title }])).values()].slice(0, FIXES_MAX)
      return { name, from: change[0], to: change[1], broke, projects: of, fixes }
    }),
  )
  return {
    packages: found.filter(({ broke, fixes }) => broke + fixes.length > 0),
    missing,
  }
}
