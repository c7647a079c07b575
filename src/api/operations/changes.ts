import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { isSuggested, neededAfter, needsNoWarning } from '../../answer/index.ts'
import { count, itemId, line, list } from '../../answer/schemas/index.ts'
import { comparedShape } from '../../capture/comparison/index.ts'
import type { Changes, Forecast } from '../../capture/runs/index.ts'
import { badInput, isItemId, SwarmError } from '../../common/index.ts'
import { isForOtherLanguage, type ItemView } from '../../knowledge/items/index.ts'
import type { ItemPage, ListInput } from '../../knowledge/requests/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { CHANGES_MAX } from '../../node/reports/index.ts'
import { BUILT_IN } from '../../resolve/index.ts'
import { OWNER, placeOf, projectIn } from '../http/index.ts'
import { withOffline } from './activity.ts'
import { originOf, placeIn } from './caller-project.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'

const packageVersion = z.string().regex(/^[\w.+-]{1,60}$/, 'is not a version')

/** Pages of a list that are read for suggestions. */
const PAGES_MAX = 10

/** Changed packages for which fixes are searched, the largest steps first. */
const SEARCHED_MAX = 50
const FIXES_MAX = 3

export const changesOperations = [
  operation('POST /v1/compare', {
    summary: 'List what differs between machines where a command fails and passes.',
    scope: 'read',
    body: z.strictObject({
      command: line(4000).describe('The command, as it was run: `npm test`.'),
    }),
    reads: true,
    answer: {
      command: z.string(),
      ...comparedShape,
      local: z.literal(true).optional().describe('No other node was asked, because this is not a team project.'),
    },
    handle: async ({ body: { command }, request }, parts) => {
      const place = placeOf(request, command)
      if (place) {
        const compared = await parts.comparison.compare({ ...place, origin: await originOf(parts, request) })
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
    },
  }),
  operation('POST /v1/forecast', {
    summary: 'Show how package upgrades affected projects on all machines.',
    scope: 'read',
    body: z.strictObject({
      packages: z
        .record(z.string().min(1).max(200), z.strictObject({ from: packageVersion, to: packageVersion }))
        .refine((all) => Object.keys(all).length <= CHANGES_MAX, `at most ${CHANGES_MAX} packages`)
        .describe('Versions before and after the upgrade, by package. Maven packages are named `group:artifact`.'),
      language: z
        .enum(['dart', 'elixir', 'go', 'java', 'javascript', 'php', 'python', 'ruby', 'rust'])
        .optional()
        .describe('Language of the packages. Default: packages of these names for any language.'),
    }),
    reads: true,
    answer: {
      packages: list({
        name: z.string(),
        from: z.string(),
        to: z.string(),
        broke: count.describe('Projects in which a command failed after such an upgrade.'),
        projects: count.describe('Projects that made such an upgrade.'),
        fixes: list({ id: itemId, title: z.string() }).describe(
          "A project's fixes are included only if the header `mcp-swarm-project` has the URL of its git remote.",
        ),
        needed: list({ id: itemId, text: z.string() })
          .optional()
          .describe('Fixes that others needed after such an upgrade.'),
      }).describe('Only packages that broke something, or have fixes for the version after the upgrade.'),
      missing: z.array(z.string()).describe('Nodes that did not answer.'),
      local: z.literal(true).optional().describe('No other node was asked, because this is not a team project.'),
    },
    handle: async ({ body: { language, packages }, request }, parts) => {
      const changes = Object.entries(packages).map(([name, { from, to }]) => [name, [from, to]] as const)
      const [origin, projects] = [await originOf(parts, request), parts.memory.projects(projectIn(request.headers))]
      const { missing, ...found } = await forecast(parts, Object.fromEntries(changes), { language, origin, projects })
      return { ...found, ...(await unasked(parts, request, missing)) }
    },
  }),
]

/** Returns the fields that say which nodes have not contributed to an answer about a project. */
async function unasked({ boundary, facts }: Parts, request: FastifyRequest, missing: readonly string[]) {
  const isAsked = request.caller !== OWNER || (await boundary.isTeam({ ...placeIn(request), isTyped: true }))
  return isAsked ? { missing: withOffline(missing, await facts()) } : { missing: [], local: true }
}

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

/** Returns how package upgrades affected projects, with known fixes. `projects`: keys of the caller's project. */
async function forecast(
  { ask, comparison }: Parts,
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
      const upgrade = { name, from: change[0], to: change[1] }
      const needed = await neededAfter(ask, upgrade, projects, (item) => isForOtherLanguage(item, language))
      return { ...upgrade, broke, projects: of, fixes, needed }
    }),
  )
  return {
    packages: found.filter(({ broke, fixes, needed }) => broke + fixes.length + needed.length > 0),
    missing,
  }
}
