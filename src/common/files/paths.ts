import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'
import { fields, orUndefined, shellWord, shortHash } from '../index.ts'
import { caller } from './caller.ts'

/** The kernel's limit for the path of a Unix socket, without the final zero byte (Linux 108, macOS 104). */
const SOCKET_PATH_MAX = 103
/** The limit of this system in bytes, which a path with letters beyond ASCII reaches first. */
const SOCKET_BYTES_MAX = process.platform === 'linux' ? 107 : SOCKET_PATH_MAX

/** systemd separates several directories of a unit by colons. */
const firstDirectory = (list: string | undefined): string | undefined => list?.split(':')[0]

/** Returns -1 on Windows. Unlike `os.userInfo`, it works in a container whose user is not in /etc/passwd. */
export const userId = (): number => process.geteuid?.() ?? -1

/** Returns this user's folder inside the system's temporary one. */
export const temporaryFolder = (): string => join(tmpdir(), `mcp-swarm-${userId()}`)

/** Creates that folder, and checks it, since others can write to its parent. */
export function makeTemporaryFolder(): string {
  const folder = temporaryFolder()
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const { mode, uid } = statSync(folder)
  // On Windows each user has a temporary folder of their own.
  if (process.platform !== 'win32' && (uid !== userId() || (mode & 0o022) !== 0))
    throw new Error(`${folder} can be changed by others`)
  return folder
}

/** The files of one user on one machine. */
export type StatePaths = Readonly<ReturnType<typeof statePaths>>
/** The files of one node. */
export type NodePaths = Readonly<ReturnType<typeof nodePaths>>

/** Returns XDG_STATE_HOME or its default. A relative one is ignored, as XDG says, unless it leads to existing nodes. */
export function findStateHome({ XDG_STATE_HOME: given = '' }: NodeJS.ProcessEnv): string {
  const isUsed = isAbsolute(given) || (given !== '' && existsSync(join(given, 'mcp-swarm', 'nodes')))
  return isUsed ? resolve(given) : join(homedir(), '.local', 'state')
}

/**
 * Replaces a leading `~`, which no shell has expanded in a settings file, in an agent's JSON or after `--flag=`. A path
 * that exists as written stays: earlier releases created a folder named `~`.
 */
export const expandHome = (path: string): string =>
  /^~[/\\]/.test(path) && !existsSync(path) ? join(homedir(), path.slice(2)) : path

const identityOf = (path: string): string | undefined =>
  orUndefined(() => {
    const { dev, ino } = statSync(path)
    return `${dev}:${ino}`
  })

const folded = (path: string): string => path.normalize().toLowerCase()

/** Returns a path with the spelling of a folder above it, if the disk ignores the difference, as that of a Mac does. */
function spelledLike(folder: string, path: string): string {
  const [parts, depth] = [resolve(path).split(sep), resolve(folder).split(sep).length]
  const start = parts.slice(0, depth).join(sep)
  const isSame = folded(start) === folded(resolve(folder)) && (identityOf(start) ?? '') === identityOf(folder)
  return isSame ? join(folder, ...parts.slice(depth)) : path
}

/** Returns a relative path that is the same on all systems: with slashes. It is absolute if it leads to another drive. */
export function relativePath(from: string, to: string): string {
  const way = relative(from, to)
  return (way.startsWith('..') ? relative(from, spelledLike(from, to)) : way).replaceAll(sep, '/')
}

/** Returns whether a path is a folder or lies inside it. Case counts as it does on the disk. */
export function isWithin(folder: string, path: string): boolean {
  const way = relativePath(folder, path)
  return !isAbsolute(way) && way.split('/', 1)[0] !== '..'
}

/** Uses `--state-dir`, MCP_SWARM_STATE_DIR, systemd's STATE_DIRECTORY, or the XDG default, in this order. */
export function statePaths(env: NodeJS.ProcessEnv, flag?: string) {
  const given =
    flag ??
    (env['MCP_SWARM_STATE_DIR'] || firstDirectory(env['STATE_DIRECTORY']) || join(findStateHome(env), 'mcp-swarm'))
  const root = resolve(expandHome(given))
  return {
    root,
    /** Which swarm this user belongs to. */
    swarm: join(root, 'swarm.json'),
    /** The swarm's own key, on the machine that founded it. Anyone who can read it can admit nodes. */
    swarmKey: join(root, 'swarm.key'),
    /** The files of agents that `connect` has written. */
    connections: join(root, 'connections.json'),
    /** One folder per node. */
    nodes: join(root, 'nodes'),
    /** The index of each repository's history. */
    precedents: join(root, 'precedents'),
    /** An empty file for each text that a hook has shown today without a node. */
    hooks: join(root, 'hooks'),
    /** Where nodes of this machine announce themselves to each other. */
    registry: join(root, 'registry'),
  }
}

/** The folder in a state directory with the nodes that project files name. Each is a state directory, so it has its own swarm. */
export const PROJECT_NODES = 'project-nodes'

export const isProjectNode = (stateDir: string): boolean => basename(dirname(stateDir)) === PROJECT_NODES

export function nodePaths(state: StatePaths, name: string) {
  const dir = join(state.nodes, name)
  // `join` would normalise the folder for each file, which costs every command 2 ms.
  const inDir = (file: string): string => `${dir}${sep}${file}`
  return {
    dir,
    lock: inDir('lock'),
    /** Exists from the moment an agent starts the node until the hook after its first command, which waits for the node. */
    starting: inDir('starting'),
    /** Flags and variables of the node, for a start after it hung, was killed or was shut down. `stop` removes it. */
    started: inDir('started.json'),
    /** Id of the machine on which this is the node that starts without a name. */
    machine: inDir('machine'),
    identity: inDir('node.key'),
    /** The node's certificate, and the revocations it knows. */
    membership: inDir('membership.json'),
    /** The swarm that the node asked to join, and whose four words it showed to the user. */
    asked: inDir('asked'),
    origin: inDir('origin.json'),
    /** When the machine last woke up from a long sleep. */
    slept: inDir('slept'),
    /** When another machine last had all changes of this node. */
    synced: inDir('synced.json'),
    knowledge: inDir('knowledge.db'),
    search: inDir('search.db'),
    /** Durable tasks and their results. */
    requests: inDir('requests.db'),
    /** The log of commands, and all else that concerns only this machine. */
    local: inDir('local.db'),
    /** The memory module's own file. */
    memory: inDir('memory.db'),
    /** The nodes whose memory a node without the module has used. */
    memoryNodes: inDir('memory-nodes.json'),
    peers: inDir('peers'),
    /** One folder per swarm that this node belonged to. */
    raft: inDir('raft'),
    /** The owner's key in full; for all others only what is needed to verify them. */
    apiKey: inDir('api.key'),
    keys: inDir('keys.json'),
    /** Key of the TLS listener, when the user gave none. */
    tlsKey: inDir('tls.key'),
    tlsCert: inDir('tls.crt'),
    log: inDir('node.log'),
    audit: inDir('audit.log'),
    /** Browser sessions, as hashes. */
    sessions: inDir('sessions.json'),
    /** Git snapshots of the files of projects in which a command fails. */
    workspaces: inDir('workspaces'),
    /** Losses that `doctor` reports until they are acknowledged. */
    damage: inDir('damage.jsonl'),
    /**
     * Folders synchronised with the user's other machines, with their key; and the texts that synchronisation
     * overwrote.
     */
    folders: inDir('folders.json'),
    replaced: inDir('replaced'),
    /** Which item each section of an imported Markdown page became. */
    imports: inDir('imports'),
    /** Automatic backups. */
    backups: inDir('backups'),
    /** A backup to be restored at the next start. */
    restore: inDir('restore.backup'),
    /** Exists if that backup was given with `--private`. */
    restorePrivate: inDir('restore.private'),
    /** The backup of another swarm that the node accepted while it was empty. */
    restoreFirst: inDir('restore.first'),
    /** The process and the socket of a node whose socket is not in this folder. */
    address: inDir(ADDRESS),
    /** The socket on which the node runs commands for the launcher. */
    commands: inDir('cli.sock'),
    get socket(): string {
      return findSocket(dir)
    },
  }
}

/** Returns the files in which release 0.3.0 kept what is now in `local.db`, and in the additions of items. */
export function formerPaths({ dir }: Pick<NodePaths, 'dir'>) {
  const inDir = (file: string): string => join(dir, file)
  return {
    captures: inDir('captures.jsonl'),
    checks: inDir('checks.jsonl'),
    commits: inDir('commits.json'),
    errors: inDir('errors.jsonl'),
    history: inDir('history.jsonl'),
    memoryProjects: inDir('memory-projects.jsonl'),
    memoryWaits: inDir('memory-waits.jsonl'),
    projects: inDir('projects.json'),
    reviewed: inDir('reviewed.log'),
    runs: inDir('runs.jsonl'),
    shown: inDir('shown.jsonl'),
    traffic: inDir('traffic.jsonl'),
    upgrades: inDir('upgrades.jsonl'),
    waiting: inDir('waiting.json'),
    ways: inDir('ways.jsonl'),
  }
}

const ADDRESS = 'api.address'

/** Returns the address at which a starting node opens its local API: a Unix socket, or on Windows a named pipe. */
export function newSocket(dir: string): string {
  // Any user can list the pipes and take a free name, so no name is used twice.
  if (process.platform === 'win32') return String.raw`\\.\pipe\mcp-swarm-${crypto.randomUUID()}`
  const socket = join(dir, 'api.sock')
  const fits = socket.length <= SOCKET_PATH_MAX && Buffer.byteLength(socket) <= SOCKET_BYTES_MAX
  // If the path is too long for a socket, uses a short one in a folder that only this user can enter.
  return fits ? socket : join(temporaryFolder(), `${shortHash(dir, 12)}.sock`)
}

/** Returns the address that a node has recorded: agents start their servers without the user's TMPDIR. */
function findSocket(dir: string): string {
  const own = newSocket(dir)
  if (dirname(own) === dir) return own
  const { folder, pid, socket } = fields(orUndefined(() => JSON.parse(readFileSync(join(dir, ADDRESS), 'utf8'))))
  // The pipe of an ended process is free. A record with another folder has been copied.
  const isValid = process.platform === 'win32' ? orUndefined(() => process.kill(Number(pid), 0)) : folder === dir
  return isValid && typeof socket === 'string' ? socket : own
}

/** Returns ` --state-dir DIR` for a printed command, or nothing if commands find this node's folder without it. */
export function stateDirFlag({ dir }: Pick<NodePaths, 'dir'>): string {
  const root = dirname(dirname(dir))
  try {
    if (root === statePaths(caller().env).root) return ''
  } catch {
    // A user without a home folder has no default.
  }
  return ` --state-dir ${shellWord(root)}`
}

/** Returns the flags that select this node in a printed command. */
export const nodeFlags = (node: { readonly name: string; readonly paths: Pick<NodePaths, 'dir'> }): string =>
  `--name ${node.name}${stateDirFlag(node.paths)}`

/** Returns the command that creates an API key for this node. */
export const newKeyCommand = (node: Parameters<typeof nodeFlags>[0]): string =>
  `mcp-swarm keys new ${nodeFlags(node)} --label "who uses it"`

/** Returns a folder and those above it, up to the first that contains `last`. */
export const listAncestors = (folder: string, last?: string): readonly string[] =>
  dirname(folder) === folder || (last && existsSync(join(folder, last)))
    ? [folder]
    : [folder, ...listAncestors(dirname(folder), last)]
