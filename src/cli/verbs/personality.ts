import { parse, stringify } from 'yaml'
import { type Fields, firstChars, isObject, SwarmError } from '../../common/index.ts'
import { findProject } from '../../repository/index.ts'
import { call, type Common, enableCommand, findRunningNode, type Reply, requireProject } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readInput } from '../input.ts'
import { ageText, cannotCombine, columns, paint, plain, show, wrongUsage } from '../print.ts'
import { editText, requireTerminal } from '../text-editor.ts'

type PersonalityReply = Reply<'GET /v1/personalities/:name'>

const moduleOffText = async (flags: Common): Promise<string> =>
  `  this node adds no sentence to its answers; enable it: ${await enableCommand(await findRunningNode(flags), 'personality')}`

const WHY: Readonly<Record<string, string>> = {
  name: 'requested by name',
  client: 'chosen for the agent',
  project: 'chosen for this project',
  swarm: 'chosen for the swarm',
  node: 'set on this node',
  default: 'none is chosen',
}

/** Removes the fields that the node adds to the output of `show --json`. */
const editable = (shown: object): Fields =>
  Object.fromEntries(Object.entries(shown).filter(([field]) => !COMPUTED.has(field)))
const COMPUTED: ReadonlySet<string> = new Set(['boundaries', 'chosen_by', 'prompt', 'schema', 'version'])

export async function personalityList(flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const project = await findProject()
  const [{ personalities }, voices] = await Promise.all([
    call(node, 'GET /v1/personalities'),
    call(node, 'GET /v1/voices', { query: { project } }),
  ])
  const { agents, counts, node: own, projects, speaks, swarm } = voices
  const rows = personalities.map(({ at, changed, description, languages, name, shipped, version }) => [
    name === counts.name ? paint('bold', `${name} *`) : name,
    String(version),
    languages.join(', '),
    shipped ? (changed ? 'shipped, changed' : 'shipped') : 'own',
    ageText(at),
    plain(description),
  ])
  const marked = (name: string, missing = 'deleted'): string =>
    personalities.some((one) => one.name === name) ? name : `${name} (${missing})`
  const heads = ['NAME', 'VERSION', 'LANGUAGES', 'FROM', 'WRITTEN', 'DESCRIPTION']
  return show(flags, { schema: 1, personalities, voices }, () => columns(heads, rows), [
    `* used in this folder: ${WHY[counts.by] ?? counts.by}`,
    swarm !== null && `  the swarm: ${marked(swarm)}`,
    own !== null && `  this node (personality.voice): ${marked(own, 'does not exist')}`,
    ...Object.entries(projects).map(
      ([tag, name]) => `  project ${tag === voices.project ? 'of this folder' : tag}: ${marked(name)}`,
    ),
    ...Object.entries(agents).map(([agent, name]) => `  agent ${plain(agent)}: ${marked(name)}`),
    !speaks && (await moduleOffText(flags)),
  ])
}

export async function personalityShow(name: string | undefined, flags: Flags<'personality show'>): Promise<number> {
  const node = await findRunningNode(flags)
  const query = { name, lang: flags.lang, project: await findProject() }
  const chosen = await call(node, 'GET /get_personality', { query })
  if (flags.versions) {
    const history = await call(node, 'GET /v1/personalities/:name/versions', { params: { name: chosen.name } })
    return show(flags, history, ({ versions }) =>
      columns(
        ['VERSION', 'WRITTEN', 'BY'],
        versions.map(({ at, by, version }) => [String(version), ageText(at), by === null ? 'shipped' : plain(by)]),
      ),
    )
  }
  if (flags.prompt) return show(flags, chosen, ({ prompt }) => plain(prompt))
  const { chosen_by: by, prompt, version } = chosen
  // Prints all languages, so that the output can be edited and passed to `edit --from`.
  const params = { name: chosen.name }
  const fields = flags.lang
    ? editable(chosen)
    : (await call(node, 'GET /v1/personalities/:name', { params })).personality
  return show(flags, chosen, () => stringify(fields).trimEnd().split('\n').map(plain).join('\n'), [
    `version ${version}; ${WHY[by] ?? by}`,
    `prompt: ${plain(prompt)}`,
  ])
}

export async function personalityUse(name: string | undefined, flags: Flags<'personality use'>): Promise<number> {
  const { agent } = flags
  if ((name === undefined) !== (flags.off === true))
    throw wrongUsage(
      name === undefined ? 'no personality is named' : 'a name and --off cannot be combined',
      'Name one of `mcp-swarm personality list`, or use --off alone.',
    )
  if (flags.project && agent !== undefined)
    throw cannotCombine('--project', '--agent', 'Run the command once for each.')
  const project = flags.project ? await requireProject('choose one for the swarm') : undefined
  const node = await findRunningNode(flags)
  const reply = await call(node, 'PUT /v1/voices', { body: { name: name ?? null, project, agent } })
  const { speaks } = await call(node, 'GET /v1/voices')
  const whose = plain(agent === undefined ? (project ?? 'the swarm') : `agent ${agent}`)
  const where =
    agent === undefined
      ? 'in the output of resolve, guide and share, and in answers to agents'
      : 'in answers to that agent'
  return show(
    flags,
    reply,
    () => (name === undefined ? `${whose} has no personality of its own any more` : `${whose} uses ${name}`),
    [
      name !== undefined &&
        (speaks ? `  seen ${where}, on nodes that were started with --with personality` : await moduleOffText(flags)),
    ],
  )
}

export async function personalityEdit(name: string, flags: Flags<'personality edit'>): Promise<number> {
  const node = await findRunningNode(flags)
  const params = { name }
  const { etag, personality } = await call(node, 'GET /v1/personalities/:name', { params })
  // The edited text is based on the version that was shown.
  const expected = flags.ifVersion ?? (flags.from === undefined ? etag : undefined)
  return write('edit', name, flags, personality, (text) => {
    const body = edited(personality, fieldsIn(text))
    if ((body['name'] ?? name) !== name)
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        `${plain(name)} cannot be renamed, but the text has another name`,
        'Keep the name, or create another personality: mcp-swarm personality new NAME --from FILE',
      )
    return call(node, 'PUT /v1/personalities/:name', { params, body, expected })
  })
}

/** Returns the new version. The output of `show --json` has one language, so the translations are added to it. */
function edited({ language, translations }: Fields, given: Fields): Fields {
  if (!('chosen_by' in given)) return given
  if (given['language'] !== language && isObject(translations) && String(given['language']) in translations)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      'the text is a translation, and would replace the original',
      'Edit the output of `mcp-swarm personality show` without --lang and --json: it has all languages.',
    )
  return { translations, ...editable(given) }
}

/** Creates a personality, starting from a copy of `neutral`. */
export async function personalityNew(name: string, flags: Flags<'personality new'>): Promise<number> {
  const node = await findRunningNode(flags)
  const { personality } = await call(node, 'GET /v1/personalities/:name', { params: { name: 'neutral' } })
  const { translations: _translations, ...template } = personality
  return write('new', name, flags, { ...template, name }, (text) => {
    const fields = editable(fieldsIn(text))
    if ((fields['name'] ?? name) !== name)
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        `the file has another name than ${plain(name)}`,
        'Use the same name in both.',
      )
    return call(node, 'POST /v1/personalities', { body: { ...fields, name } })
  })
}

async function write(
  verb: 'edit' | 'new',
  name: string,
  flags: Flags<'personality edit'>,
  before: Fields,
  put: (text: string) => Promise<PersonalityReply>,
): Promise<number> {
  const send = async (text: string): Promise<number> =>
    show(flags, await put(text), (saved) => `saved ${saved.name}, version ${saved.version}, on every node`)
  if (flags.from !== undefined) return send((await readInput(flags.from, 'document')).text)
  requireTerminal('', 'Give a file with --from.')
  const shown = stringify(before)
  return editText({
    name: `${name}.yaml`,
    text: shown,
    again: (file) => `mcp-swarm personality ${verb} ${name} --from ${file}`,
    send: async (text) => {
      if (verb === 'new' || text !== shown) return send(text)
      return show(flags, { schema: 1, name, changed: false }, () => 'nothing was changed')
    },
  })
}

export const personalityDelete = async (name: string, flags: Flags<'personality delete'>): Promise<number> =>
  show(
    flags,
    await call(flags, 'DELETE /v1/personalities/:name', { params: { name }, expected: flags.ifVersion }),
    ({ shipped }) => (shipped ? `${plain(name)} has its original text again` : `deleted ${plain(name)}`),
  )

/** Parses YAML, which includes JSON. Throws SWARM_BAD_INPUT with the line. */
function fieldsIn(text: string): Fields {
  const example = 'See one with `mcp-swarm personality show mentor`.'
  let fields: unknown
  try {
    fields = parse(text, { logLevel: 'error', maxAliasCount: 16 })
  } catch (error) {
    const why = firstChars((error as Error).message.replaceAll(/\s+/g, ' '), 200)
    throw new SwarmError('SWARM_BAD_INPUT', `the text is not valid YAML: ${why}`, example)
  }
  if (isObject(fields)) return fields
  throw new SwarmError('SWARM_BAD_INPUT', 'the text is not a list of fields', example)
}
