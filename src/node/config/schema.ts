import { isIP, isIPv4 } from 'node:net'
import { z } from 'zod'
import {
  CAPTURE_MODES,
  LOG_BYTES_MIN,
  LOG_LEVELS,
  NODE_NAME,
  NODE_NAME_RULE,
  QUESTION_MODES,
  ROLES,
  TOPIC,
  VISIBILITIES,
  withUrlHost,
} from '../../common/index.ts'

/** Default port of the API for other machines; the local API uses 7700. */
const PORT = 7743

const LISTEN_RULE =
  'use an IP address of this machine, not a loopback one, with a port if it is not 7743: 192.0.2.10, [2001:db8::1]:443'

export interface ListenAddress {
  readonly host: string
  readonly port: number
}

/** Returns undefined for an invalid address, and for loopback, where the local API listens already. */
export function listenAddress(text: string): ListenAddress | undefined {
  const [, bracketed, plain, portText] =
    /^(?:\[([^\]]+)\]|([^:]+|[0-9a-fA-F:]*:[0-9a-fA-F:]*?))(?::(\d{1,5}))?$/.exec(
      isIP(text) === 6 ? `[${text}]` : text,
    ) ?? []
  const host = bracketed ?? plain ?? ''
  const port = portText === undefined ? PORT : Number(portText)
  // A zone (`fe80::1%eth0`) is valid neither in a URL nor in a certificate.
  if (host.includes('%')) return undefined
  if (isIP(host) === 0 || (bracketed !== undefined && isIPv4(host)) || port > 65_535 || isLoopback(host))
    return undefined
  return { host, port }
}

function isLoopback(host: string): boolean {
  const v4 = host.replace(/^::ffff:/i, '')
  return isIPv4(v4) ? v4.startsWith('127.') : new URL(`http://[${host}]`).hostname === '[::1]'
}

/** Refuses URLs with a password, because the node's settings are readable. */
const isEndpoint = (text: string): boolean =>
  text === '' || (/^https?:$/.test(URL.parse(text)?.protocol ?? '') && !/[@?#]/.test(text))
const isMemoryUrl = (text: string): boolean =>
  text === '' || /^postgres(?:ql)?:$/.test(URL.parse(withUrlHost(text))?.protocol ?? '')

/** How the dashboard shows a setting. Groups with the same label form one section. */
export const form = z.registry<{
  readonly label: string
  readonly unit?: string
  /** The flag of `mcp-swarm start`. */
  readonly flag?: string
  /** A running node does not offer to change it. */
  readonly fixed?: true
}>()

/* Kinds of settings. `about`: the description in the documentation. */

const word = z.string()
const path = z.string().min(1)
const address = z.string().trim().min(1).max(300)
const port = z.int().min(0).max(65_535)
const count = (min: number, max: number, initial: number, about: string) =>
  z.int().min(min).max(max).default(initial).describe(about)
const flag = (initial: boolean, about: string) => z.boolean().default(initial).describe(about)
const choice = <const Values extends readonly string[]>(values: Values, initial: Values[number], about: string) =>
  z
    .enum(values)
    .default(initial as never)
    .describe(about)
const list = <Entry extends z.ZodType>(entry: Entry, max: number, about: string) =>
  z
    .array(entry)
    .max(max)
    .default(() => [])
    .describe(about)
const group = <Shape extends z.core.$ZodShape>(label: string, shape: Shape) =>
  z
    .strictObject(shape)
    .prefault({} as never)
    .register(form, { label })

/** An OpenAI-compatible endpoint with one of its models. */
const endpoint = (
  name: 'adviser' | 'embeddings',
  about: { readonly label: string; readonly url: string; readonly model: string },
  timeoutMs: ReturnType<typeof count>,
) =>
  z
    .strictObject({
      url: z
        .string()
        .trim()
        .refine(isEndpoint, 'use an http or https address without user name, password, ? and #')
        .default('')
        .describe(about.url)
        .register(form, { label: `Endpoint for ${about.label.toLowerCase()}` }),
      model: z
        .string()
        .trim()
        .min(1)
        .max(200)
        .optional()
        .describe(about.model)
        .register(form, { label: `Model for ${about.label.toLowerCase()}` }),
      key: z
        .string()
        .trim()
        .regex(/^[\x21-\x7e]{1,4096}$/, 'a key is one line of printable characters')
        .optional()
        .describe(`API key for the endpoint. Prefer keyFile or MCP_SWARM_${name.toUpperCase()}_KEY.`)
        .register(form, { label: `API key for ${about.label.toLowerCase()}` }),
      keyFile: path
        .optional()
        .describe('File with such a key.')
        .register(form, { label: `Key file for ${about.label.toLowerCase()}` }),
      timeoutMs: timeoutMs.register(form, { label: `Time limit for ${about.label.toLowerCase()}`, unit: 'ms' }),
    })
    .refine(({ model, url }) => url === '' || model !== undefined, {
      path: ['model'],
      message: `${name}.url needs a model: set ${name}.model first`,
    })
    .prefault({})
    .register(form, { label: about.label })

/**
 * Every setting with its default. `docs/config.md` and `config/default.yaml` are generated from this object (a test
 * compares them). Ports: 0 takes any free one; an unset port tries the usual one first.
 */
export const Config = z.strictObject({
  name: word
    .regex(NODE_NAME, NODE_NAME_RULE)
    .optional()
    .describe(
      'Name of this node, and of its folder in the state directory. Default: the host name at the first start.',
    )
    .register(form, { label: 'Name', flag: '--name', fixed: true }),
  role: choice(
    ROLES,
    'auto',
    '`leader` is preferred as the leader, `backup` makes daily backups, `gateway` passes searches on, and `worker` never leads.',
  ).register(form, { label: 'Role', flag: '--role' }),
  admission: choice(
    ['approve', 'open'],
    'approve',
    '`approve`: a user approves each machine, or a token admits it. `open`: admit every machine that asks, and join any swarm on this network that does the same; anyone on the network can then read and write the knowledge.',
  ).register(form, { label: 'Admission of machines', flag: '--open' }),
  token: word
    .optional()
    .describe(
      'Token for joining a swarm (create one with `mcp-swarm token new`). Prefer tokenFile or MCP_SWARM_TOKEN.',
    )
    .register(form, { label: 'Token for joining' }),
  tokenFile: word
    .optional()
    .describe('File with such a token.')
    .register(form, { label: 'File with the token', flag: '--token-file' }),
  specialize: list(
    word.regex(TOPIC, 'a topic is one word, such as typescript or postgres'),
    16,
    'Topics that this node knows well, such as typescript or postgres. It is asked first about them.',
  ).register(form, { label: 'Topics', flag: '--specialize' }),
  coordination: group('Network', {
    timing: choice(
      ['local', 'lan', 'wan'],
      'lan',
      'How long nodes wait for a silent leader: local for one machine, wan for distant sites. Use the same value on all nodes.',
    ).register(form, { label: 'Distance between nodes', flag: '--timing' }),
  }),
  api: group('API', {
    port: port
      .optional()
      .describe('TCP port of the local API on 127.0.0.1. Default: 7700, or the next free one.')
      .register(form, { label: 'Local port', flag: '--port' }),
    listen: list(
      word.refine((text) => listenAddress(text) !== undefined, LISTEN_RULE),
      8,
      'IP addresses of this machine on which the API is open to other machines, with TLS: 192.0.2.10, 192.0.2.10:7743, 0.0.0.0. Needs an API key.',
    ).register(form, { label: 'Addresses for other machines', flag: '--listen' }),
    tlsCert: word
      .optional()
      .describe('PEM file with the certificate for these addresses. Default: the node creates one.')
      .register(form, { label: 'TLS certificate' }),
    tlsKey: word
      .optional()
      .describe('PEM file with the key of the certificate, mode 0600.')
      .register(form, { label: 'TLS key' }),
    hosts: list(
      word.regex(/^[a-zA-Z0-9.-]{1,253}$/, 'a host name has letters, digits, dots and hyphens'),
      32,
      'Host names under which other machines reach the API, besides its IP addresses.',
    ).register(form, { label: 'Host names' }),
    // The maximum is effectively unlimited; 0 would disable the key.
    readsPerMinute: count(
      1,
      1_000_000,
      1_200,
      'Read requests that one key can make per minute, MCP included.',
    ).register(form, { label: 'Read limit of a key', unit: 'per minute' }),
    writesPerMinute: count(
      1,
      1_000_000,
      120,
      'Write requests that one key can make per minute, MCP included.',
    ).register(form, { label: 'Write limit of a key', unit: 'per minute' }),
  }),
  swarm: group('Network', {
    port: port
      .optional()
      .describe('TCP port for other nodes. Default: 7801, or the next free one.')
      .register(form, { label: 'Port for nodes', flag: '--swarm-port' }),
    wsPort: port
      .optional()
      .describe('WebSocket port for other nodes. Default: no WebSocket listener.')
      .register(form, { label: 'WebSocket port for nodes' }),
    hosts: list(address, 16, 'IP addresses on which to listen for other nodes. Default: all.').register(form, {
      label: 'Addresses for nodes',
    }),
  }),
  discovery: group('Network', {
    bootstrap: list(
      address,
      64,
      'Addresses of nodes to join: host:port, wss://host, the name of an SRV record, or a multiaddr.',
    ).register(form, { label: 'Nodes to join', flag: '--join' }),
    mdns: flag(true, 'Find nodes with multicast DNS.').register(form, { label: 'Multicast DNS', flag: '--no-mdns' }),
    beacon: flag(true, 'Find nodes with a small UDP beacon (multicast, broadcast, IPv6).').register(form, {
      label: 'Beacon',
      flag: '--no-beacon',
    }),
    beaconPort: count(1, 65_535, 7777, 'UDP port of the beacon. Use the same value on all nodes.').register(form, {
      label: 'Port of the beacon',
    }),
    dht: flag(false, 'Join a private Kademlia DHT. Useful with some hundred nodes or more.').register(form, {
      label: 'Distributed hash table',
    }),
  }),
  questions: choice(
    QUESTION_MODES,
    'redacted',
    'Questions that you type or send with an API key, if this node cannot answer them: `redacted` sends them to other nodes without secrets; `local` keeps them on this node. In `.mcp-swarm.yaml`, `local` keeps everything of that project on the machine.',
  ).register(form, { label: 'Unanswered questions' }),
  capture: choice(
    CAPTURE_MODES,
    'on',
    "Save fixes that were seen to work: a command that failed under `mcp-swarm run` or an agent's hooks, and succeeds after a change. `on` saves them, `ask` asks at the terminal or through the agent, `off` disables it. `.mcp-swarm.yaml` can set it for one project.",
  ).register(form, { label: 'Capturing fixes' }),
  starter: flag(true, 'Use built-in fixes and guides if no shared one is known.').register(form, {
    label: 'Built-in knowledge',
  }),
  share: group('General', {
    visibility: choice(
      VISIBILITIES,
      'swarm',
      'Who can see shared items by default: only this node, questions from the same project, or everyone. A narrower value in the variable of `share`, `run`, `import`, `learn`, `memory` or `mcp` applies to what that command saves, without a restart.',
    ).register(form, { label: 'Visibility of new items' }),
  }),
  backup: group('Backups and logs', {
    everyHours: z
      .int()
      .min(0)
      .max(8_760)
      .optional()
      .describe(
        "Hours between automatic backups into `backups` in the node's folder; 0: none. Default: 24 with the role `backup`, otherwise 0.",
      )
      .register(form, { label: 'Time between backups', unit: 'hours' }),
    keep: count(1, 1_000, 7, 'Number of automatic backups kept.').register(form, { label: 'Backups to keep' }),
  }),
  with: list(
    z.enum(['memory', 'personality']),
    2,
    'Modules to enable: memory (past questions and answers), personality (wording of answers).',
  ).register(form, { label: 'Modules', flag: '--with' }),
  memory: group('Memory', {
    url: word
      .trim()
      .refine(isMemoryUrl, 'use an empty value (a file of this node) or postgres://user:password@host/database')
      .default('')
      .describe(
        "Where memories are stored: empty for a SQLite file in the node's folder, or a PostgreSQL address. If it has a password, prefer urlFile or MCP_SWARM_MEMORY_URL.",
      )
      .register(form, { label: 'Database' }),
    urlFile: path
      .optional()
      .describe('File with such an address; used instead of memory.url.')
      .register(form, { label: 'File with the database address' }),
    requests: choice(
      ['off', ...VISIBILITIES],
      'private',
      'Whether answered questions are remembered, and who can see them: no one (off), only this node, questions from the same project, or everyone.',
    ).register(form, { label: 'Remembering questions' }),
    projects: list(
      path.max(500),
      64,
      'URLs of git remotes: only questions from these projects are remembered. Default: all.',
    ).register(form, { label: 'Remembered projects' }),
    keepDays: count(
      0,
      36_500,
      0,
      'Days after which an unchanged memory is deleted, unless pinned; 0: never.',
    ).register(form, { label: 'Age limit', unit: 'days' }),
    countMax: count(
      100,
      10_000_000,
      1_000_000,
      'Number of memories above which the oldest are deleted, unless pinned.',
    ).register(form, { label: 'Size limit', unit: 'memories' }),
  }),
  personality: group('General', {
    voice: word
      .trim()
      .regex(/^(?:[a-z][a-z0-9-]{0,31})?$/, 'use up to 32 characters of a-z, 0-9 and -, starting with a letter')
      .default('')
      .describe(
        'Personality of this node, if none was chosen for the swarm, the project or the agent. Default: neutral.',
      )
      .register(form, { label: 'Personality' }),
  }),
  embeddings: endpoint(
    'embeddings',
    {
      label: 'Embeddings',
      url: 'OpenAI-compatible embedding endpoint, such as http://127.0.0.1:11434/v1. Items and questions are then also found by meaning. **Texts of all questions, and of all items that are not private, are sent to this endpoint**, redacted. Default: none; texts are compared by their letters.',
      model: 'Embedding model. After a change all vectors are computed again in the background.',
    },
    count(10, 5_000, 300, 'How long a question waits for its vector, in milliseconds, before it continues without.'),
  ),
  adviser: endpoint(
    'adviser',
    {
      label: 'Drafts',
      url: 'OpenAI-compatible endpoint of a language model, such as http://127.0.0.1:11434/v1. It drafts steps for goals without a guide, marked as drafts. **These goals are sent to this endpoint**, redacted. Default: none.',
      model: 'Language model for drafts.',
    },
    count(100, 120_000, 20_000, 'Maximum wait for a draft, in milliseconds.'),
  ),
  storage: group('Backups and logs', {
    logMibMax: count(
      8,
      65_536,
      256,
      'Size of the write-ahead log of a database, in MiB, above which the node warns and refuses its own writes: another program keeps the file open.',
    ).register(form, { label: 'Limit of the write-ahead log', unit: 'MiB' }),
  }),
  log: group('Backups and logs', {
    level: choice(LOG_LEVELS, 'info', 'Lowest level that is logged.').register(form, {
      label: 'Log level',
      flag: '--log-level',
    }),
    bytesMax: z
      .int()
      .min(LOG_BYTES_MIN)
      .default(10_485_760)
      .describe('Size of the log file in bytes at which it is renamed to node.log.1, replacing the previous one.')
      .register(form, { label: 'Size of the log file', unit: 'bytes' }),
  }),
})
export type Config = z.infer<typeof Config>
