import { existsSync, lstatSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { anyOf, fields, orUndefined, readJson, shellWord, SwarmError } from '../common/index.ts'
import { formerPaths, listNames, nodePaths, readText, statePaths } from '../common/files/index.ts'

/*
 * Tells the files that mcp-swarm made from those of the user. Any folder can be a state directory, and `nodes`, `program` or
 * `swarm.key` are common names, so a name alone proves nothing. In doubt a file is the user's.
 */

/**
 * Decides about one entry of a folder: true if it is ours with all its content, false if it is the user's, or the rule for
 * the entries in it. Undefined for an entry that does not concern mcp-swarm.
 */
type Rule = (name: string, path: string) => boolean | Rule | undefined

export interface Content {
  /** Files and whole folders that mcp-swarm made. */
  readonly own: readonly string[]
  /** Files and folders of the user that have one of our names, or lie in one of our folders. */
  readonly foreign: readonly string[]
}

/** Endings of the files that belong to one in `nodePaths` or `statePaths`. */
const ENDINGS = anyOf([
  // Logs and locks of databases.
  /-wal|-shm|-journal|(?<=lock)\.db|\.lock|\.suspect|\.salvaged/,
  // Earlier versions, by number, swarm, node or time.
  /(?<=\.log)\.\d|(?<=\.jsonl)\.old|\.[\da-f]{12}|\.before-\w{8}|\.damaged-[\dTZ]+(?:-\d+)?/,
  // Unfinished ones.
  /\.new|\.next|\.start|\.failed|\.\d+\.stale|\.[\da-f]{8}\.part/,
])

/** Returns a pattern for the names of these files and their companions. */
const namesOf = (files: readonly string[]): RegExp =>
  new RegExp(`^(?:${files.map((file) => RegExp.escape(basename(file))).join('|')})(?:${ENDINGS.source})*$`)

const readSize = (file: string): number | undefined => orUndefined(() => statSync(file))?.size
const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true

/** Length and first bytes of the key of a node or a swarm; see `network/node-key.ts`. */
const KEY = { bytes: 68, start: '08011240' }
const isKey = (file: string): boolean =>
  readSize(file) === KEY.bytes && orUndefined(() => readFileSync(file, 'hex'))?.startsWith(KEY.start) === true

/** Returns whether a file is a JSON object with these fields. */
function hasFields(file: string, ...names: readonly string[]): boolean {
  const found = fields(readJson(readText(file)))
  return names.every((name) => found[name] !== undefined)
}

/** Returns whether a node has run in a folder, or the user has put the files of a swarm there. */
function isStateDirectory(root: string): boolean {
  const state = statePaths({}, root)
  return (
    hasFields(state.swarm, 'v', 'swarm') ||
    isKey(state.swarmKey) ||
    listNames(state.nodes).some((name) => isKey(nodePaths(state, name).identity))
  )
}

/** Returns whether a folder is a copy of the program: it is named after its build, and while unfinished also after a process. */
export const isCopy = (path: string): boolean =>
  /^[\da-f]{16}\.\d+$/.test(basename(path)) ||
  (/^[\da-f]{16}$/.test(basename(path)) && ['main.js', 'used-by'].some((name) => existsSync(join(path, name))))

const matching =
  (pattern: RegExp): Rule =>
  (name) =>
    pattern.test(name)
const inProgram: Rule = (_, path) => isCopy(path)
const inRegistry = matching(/^12D3KooW\w{44}\.json(?:\.\d+\.new)?$/)
const inPrecedents = matching(/^[a-z2-7]{16}\.\d+(?:\.[\da-f]{8}\.part)?$/)
/** The name of a file in which a hook notes what it has shown: the day and a hash. */
export const HOOK_NOTE = /^\d{4}-\d\d-\d\d\.[\da-f]{64}$/
const inElsewhere = matching(/^\w{12}-\d+$/)
const inBackups = matching(/^(?:made|scheduled)-\d{8}T\d{6}Z\.backup(?:\.\w+\.part(?:-\w+)?)?$/)

const inNodes: Rule = (node, folder) => {
  const { dir: _dir, ...paths } = nodePaths({ ...statePaths({}, folder), nodes: dirname(folder) }, node)
  // A node that has never run has no key yet.
  const { knowledge, log, membership, memory, restore, socket, starting } = paths
  const signs = [knowledge, membership, memory, restore, socket, starting, `${log}.start`]
  const isNode =
    isKey(paths.identity) ||
    hasFields(paths.lock, 'pid') ||
    hasFields(paths.keys, 'version', 'keys') ||
    signs.some((file) => existsSync(file))
  // A user who starts afresh may keep only the backups.
  const hasBackups = listNames(paths.backups).some((name) => inBackups(name, join(paths.backups, name)))
  if (!isNode && !hasBackups) return orUndefined(() => readdirSync(folder))?.length === 0
  const names = namesOf([...Object.values(paths), ...Object.values(formerPaths({ dir: folder }))])
  return (name, path) => (path === paths.backups ? inBackups : names.test(name))
}

function inState(root: string): Rule {
  const { connections, hooks, nodes, precedents, registry, swarm, swarmKey } = statePaths({}, root)
  const names = namesOf([connections, swarm, swarmKey, 'connections.lock'])
  const isState = isStateDirectory(root)
  return (name, path) => {
    if (path === nodes) return inNodes
    if (path === registry) return inRegistry
    if (path === hooks) return matching(HOOK_NOTE)
    if (path === precedents) return inPrecedents
    if (name === 'elsewhere') return inElsewhere
    // Several state directories may share their copies through a link.
    if (name === 'program') return isLink(path) ? undefined : inProgram
    if (name === 'dev') return isStateDirectory(path) ? inState(path) : undefined
    // The output of a launch agent.
    if (process.platform === 'darwin' && /^mcp-swarm.*\.log$/.test(name)) return isState || undefined
    if (!names.test(name)) return undefined
    return isState || readSize(path) === 0 || name === 'connections.lock' || hasFields(path, 'v', 'written')
  }
}

const contentOf = (parts: readonly Content[]): Content => ({
  own: parts.flatMap(({ own }) => own),
  foreign: parts.flatMap(({ foreign }) => foreign),
})

function listOwnEntries(folder: string, rule: Rule): Content {
  return contentOf(
    listNames(folder).map((name) => {
      const path = join(folder, name)
      const verdict = rule(name, path)
      if (typeof verdict === 'function') return inspectFolder(path, verdict)
      // mcp-swarm makes no links.
      if (verdict && !isLink(path)) return { own: [path], foreign: [] }
      return { own: [], foreign: verdict === undefined ? [] : [path] }
    }),
  )
}

/** Returns a folder as a whole if all its entries are ours, and else the entries. */
function inspectFolder(folder: string, rule: Rule): Content {
  const names = orUndefined(() => readdirSync(folder))
  if (names === undefined) return { own: [], foreign: existsSync(folder) ? [folder] : [] }
  const content = listOwnEntries(folder, rule)
  const isWhole = !isLink(folder) && names.every((name) => content.own.includes(join(folder, name)))
  return isWhole ? { own: [folder], foreign: [] } : content
}

/** Settings that mcp-swarm has written have a history. Others are the user's own work. */
const inSettings: Rule = (name, path) =>
  name === '.config.yaml.history'
    ? matching(/^[\dT_.-]+Z\.yaml$/)
    : /^config\.yaml(?:\.lock|\.new)?$/.test(name) && existsSync(join(dirname(path), '.config.yaml.history'))

const inTemporary: Rule = (name) => name === 'program' && inProgram

interface Places {
  readonly state: string
  readonly settings?: string | undefined
  readonly temporary?: string | undefined
}

/** Sorts the files of a state directory, of the folder with the user's settings, and of our temporary folder. */
export const filesIn = ({ settings, state, temporary }: Places): Content =>
  contentOf([
    listOwnEntries(state, inState(state)),
    ...(settings === undefined ? [] : [inspectFolder(settings, inSettings)]),
    ...(temporary === undefined ? [] : [inspectFolder(temporary, inTemporary)]),
  ])

/** Entries that file systems and file managers put into any folder. */
const OF_SYSTEM = /^\.|^lost\+found$/

/** Throws SWARM_STATE_DIR for a folder that is no state directory yet, and has other content under our names. */
export function refuseForeignFolder(root: string): void {
  if (isStateDirectory(root)) return
  const [first] = listOwnEntries(root, inState(root)).foreign.filter((path) => !OF_SYSTEM.test(basename(path)))
  if (first !== undefined)
    throw new SwarmError(
      'SWARM_STATE_DIR',
      `mcp-swarm did not make ${first}, and needs that place for its own files`,
      `Move it away, or choose another folder, for example: --state-dir ${shellWord(join(root, 'mcp-swarm'))}`,
    )
}
