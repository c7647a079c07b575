import { spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  apiExpiryWarnings,
  asSwarmError,
  CLOCK_SKEW_MS_MAX,
  firstChars,
  joinLines,
  joinParagraphs,
  LOST_KEY,
  membershipWarning,
  type Warning,
} from '../../common/index.ts'
import { newKeyCommand, nodeFlags } from '../../common/files/index.ts'
import { call, type Common, findRunningNode, flagsFor, type LocalNode, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import {
  ageText,
  ago,
  columns,
  counted,
  details,
  missingText,
  out,
  paint,
  plain,
  type PrintedDetail,
  say,
  show,
  since,
  warn,
} from '../print.ts'
import { updates } from '../updates.ts'
import { called, electionsText, groupText } from './leader.ts'
import { drainedText, nodesTable, pendingText } from './nodes.ts'
import { allConflicts } from './versions.ts'

export type Status = Reply<'GET /v1/status'>

function memberText({ certificate, excluded }: Status['swarm']): string {
  const until = certificate.expires.slice(0, 10)
  const may = `${certificate.roles.join(', ')}${certificate.may_admit ? '; may admit others' : ''}`
  if (Date.parse(certificate.expires) <= Date.now()) return paint('red', `its certificate expired on ${until}`)
  return excluded ? paint('red', 'no') : `until ${until}, as ${may}`
}

/** Warns of a lost swarm key. */
const keyText = ({ swarm }: Status, flags: string): string | false =>
  swarm.key.lost === true && paint('yellow', `${LOST_KEY.why}: ${LOST_KEY.next}${flags}`)

/** Counts the items that `knowledge list` shows, and the hidden ones separately. */
export const itemsText = ({ hidden = 0, items }: Pick<Status['knowledge'], 'hidden' | 'items'>): string =>
  `${counted(items - hidden, 'item')}${hidden > 0 ? ` (and ${hidden} of revoked, blocked or purged authors)` : ''}`

export function knowledgeText(
  knowledge: Pick<Status['knowledge'], 'caught_up' | 'hidden' | 'items' | 'lag' | 'missing'>,
): string {
  const { caught_up, lag, missing } = knowledge
  const held = itemsText(knowledge)
  if (missing > 0) return `${held}, ${paint('yellow', `${counted(missing, 'change')} to fetch`)}`
  if (lag.length === 0) return `${held}, no other node is connected`
  if (!caught_up) return `${held}, comparing with other nodes`
  const late = lag.filter(({ ahead }) => ahead > 0).length
  return `${held}, in sync with ${late > 0 ? `${lag.length - late} of ` : ''}${counted(lag.length, 'node')}`
}

/** Conflicts that are counted; reading one takes a millisecond. */
const CONFLICTS_MAX = 100

/** Returns rows about replication, only for values that need attention. */
function syncRows({ contradictions, lag, parked }: Status['knowledge'], conflicts: number): readonly PrintedDetail[] {
  const late = lag.filter(({ ahead }) => ahead > 0)
  const [next] = parked.next
  const inConflict = conflicts > CONFLICTS_MAX ? `more than ${CONFLICTS_MAX} items` : counted(conflicts, 'item')
  const equivocators = [...new Set(contradictions.map(({ by }) => plain(by)))].join(', ')
  return [
    [
      'lag',
      late.length > 0 &&
        late.map(({ ahead, node }) => `${plain(node)} lacks ${counted(ahead, 'revision')}`).join(', '),
    ],
    [
      'conflicts',
      conflicts > 0 && paint('yellow', `${inConflict} with versions to choose from: mcp-swarm knowledge conflicts`),
    ],
    [
      'parked',
      next !== undefined &&
        paint(
          'yellow',
          `${counted(parked.count, 'version')} with an impossible date, the first by ${plain(next.by)}: check the clock there`,
        ),
    ],
    [
      'revisions',
      equivocators !== '' &&
        paint(
          'yellow',
          `${equivocators} used revision numbers twice. This is harmless if it was reset to a snapshot; otherwise another machine has its key. Shown for about a day (deletes.keep)`,
        ),
    ],
  ]
}

/** Returns how a user turns on the automatic time. */
export function clockRemedy(platform = process.platform): string {
  if (platform === 'darwin') return 'System Settings > General > Date & Time'
  return platform === 'win32' ? 'Settings > Time & language > Date & time' : 'timedatectl set-ntp true'
}

/** Describes a clock offset, which is the peers' clock minus this node's. */
export const clockText = (offsetMs: number): string =>
  `${ago(Math.abs(offsetMs))} ${offsetMs > 0 ? 'behind' : 'ahead of'} the peers`

function backupText({ every_ms: every, kept, last, trouble }: Status['backups']): string | false {
  if (every === null) return false
  if (trouble !== null) return paint('red', `not available: ${plain(trouble)}`)
  return last === null ? 'none yet' : `${ageText(last)}, ${counted(kept, 'backup')} kept`
}

/** Describes the endpoints that keep failing. */
export const endpointWarnings = ({ failing_endpoints: failing = [] }: Status) =>
  failing.map(({ at, failures, name, next, why }) => ({
    name,
    why: `${failures} requests in a row failed, the last ${ageText(at)}: ${plain(why)}`,
    next: plain(next),
  }))

/** Describes the vectors of an embedding endpoint; undefined without one. */
export function vectorsText({ items, space, trouble, waiting }: Status['vectors']): string | undefined {
  // Built into every node.
  if (trouble === null && space === 'letters1') return undefined
  const more = waiting > 0 ? `, ${waiting} waiting` : ''
  return `${counted(items, 'item')} in ${plain(space)}${more}${trouble ? `; ${plain(trouble)}` : ''}`
}

function memoryText({ backend, memories, queued, reason, state, vectors }: NonNullable<Status['memory']>): string {
  const wait = queued > 0 ? `, ${queued} waiting to be stored` : ''
  if (state === 'down') return paint('red', `the memory cannot be reached: ${plain(reason ?? '')}${wait}`)
  if (backend === null) return `the memory is ${state}${wait}`
  return `${memories ?? 0} remembered in ${backend}, vectors ${vectors}${wait}`
}

/** Says how many people the owner's fixes helped this week; undefined if none. The title costs a second request. */
async function thanksText(node: LocalNode, helped: Status['helped']): Promise<string | undefined> {
  if (!helped) return undefined
  const { item: id, people } = helped
  const { title } = await call(node, 'GET /v1/items/:id', { params: { id } }).catch(() => ({ title: id }))
  return `your fixes helped ${counted(people, 'person', 'people')} this week, most of all "${plain(title)}"`
}

/** Warns if the personality of the node's settings is unknown. A start cannot check that: the swarm may have it. */
async function personalityText(node: LocalNode): Promise<string | false> {
  const voices = await call(node, 'GET /v1/voices').catch(() => undefined)
  if (!voices?.node || voices.counts.by !== 'default') return false
  return `${voices.node} (personality.voice) does not exist, so ${voices.counts.name} is used: mcp-swarm personality list`
}

/** Returns warnings if keys or the certificate of the API expire. */
export async function apiWarnings(node: LocalNode, { api: { lan } }: Status): Promise<readonly Warning[]> {
  const { keys } = await call(node, 'GET /v1/keys')
  const commands = { flags: nodeFlags(node), newKey: newKeyCommand(node) }
  return apiExpiryWarnings(keys, lan, Date.now(), commands).map((one) => ({ ...one, why: plain(one.why) }))
}

export async function status(flags: Common): Promise<number> {
  const asked = await findRunningNode(flags)
  const reply = await call(asked, 'GET /v1/status')
  if (flags.json) return show(flags, reply, () => '')
  const { clock_offset_ms: offset, coordination, knowledge, node, questions, stage, swarm, vectors } = reply
  const { waiting } = swarm
  const { lan } = reply.api
  const [conflicts, thanks, pending, notes, personality] = [
    await allConflicts(asked, CONFLICTS_MAX),
    await thanksText(asked, reply.helped),
    await pendingText(asked),
    await updates(asked, node),
    await personalityText(asked),
  ]
  const aboutApi = await apiWarnings(asked, reply)
  const aboutVectors = vectorsText(vectors)
  const expiry = membershipWarning(swarm.certificate, Date.now(), flagsFor(asked))
  const rows: readonly PrintedDetail[] = [
    ['role', node.role],
    ['drained', coordination.draining.some(({ id }) => id === node.id) && drainedText(node.name)],
    ['up', `${since(node.since)}, version ${node.version}, process ${node.pid}`],
    [
      'swarm',
      `${counted(swarm.nodes, 'node')}, ${swarm.fingerprint}${swarm.open ? paint('yellow', '  OPEN: anyone on this network can join') : ''}`,
    ],
    [
      'leader',
      coordination.leader
        ? `${called(coordination.leader)}${coordination.leader.id === node.id ? ' (this node)' : ''}`
        : paint('yellow', `none: ${plain(coordination.reason ?? 'an election is running')}`),
    ],
    ['raft', groupText(coordination)],
    [
      'term',
      `${coordination.term}${coordination.voted_for ? `, voted for ${called(coordination.voted_for)}` : ', no vote cast'}`,
    ],
    ['elections', electionsText(coordination)],
    ['knowledge', knowledgeText(knowledge)],
    ['purged', knowledge.purged && paint('yellow', plain(knowledge.purged))],
    ...syncRows(knowledge, conflicts.length),
    ['thanks', thanks && paint('green', thanks)],
    ['vectors', vectors.trouble && aboutVectors ? paint('yellow', aboutVectors) : aboutVectors],
    ...endpointWarnings(reply).map(({ name, next, why }) => [name, paint('yellow', `${why}. ${next}`)] as const),
    ['memories', reply.memory !== null && memoryText(reply.memory)],
    ['questions', questions && QUESTIONS[questions]],
    ['personality', personality && paint('yellow', personality)],
    ['member', memberText(swarm)],
    ['', expiry && paint('yellow', `${expiry.why}: ${expiry.next}`)],
    ['key', keyText(reply, flagsFor(asked))],
    ['api', `${reply.api.url}, ${reply.api.socket}`],
    ['network', lan !== null && `${paint('yellow', 'open to other machines')}: ${lan.urls.join(', ')}`],
    ...aboutApi.map(({ name, next, why }) => [name.toLowerCase(), paint('yellow', `${why}: ${next}`)] as const),
    ['certificate', lan !== null && `SHA-256 ${lan.fingerprint}`],
    ['backup', backupText(reply.backups)],
    ['memory', `${(reply.memory_bytes / 1048576).toFixed(0)} MiB`],
    ['node id', node.id],
    ['pending', pending],
    ['waits', waiting !== null && paint('yellow', plain(waiting.waits))],
    [
      '',
      waiting?.words != null &&
        `compare the words shown there: ${paint('bold', waiting.words)}  (mcp-swarm nodes approve ${node.name})`,
    ],
    ['', waiting?.answer != null && `answer: ${plain(waiting.answer)}`],
    [
      'clock',
      offset !== null &&
        Math.abs(offset) > CLOCK_SKEW_MS_MAX &&
        paint('yellow', `${clockText(offset)}: set the time on both machines (${clockRemedy()})`),
    ],
    ...notes.map((text) => ['update', paint('yellow', text)] as const),
  ]
  const light = stage === 'serving' ? 'green' : stage === 'degraded' ? 'red' : 'yellow'
  out(`${paint(light, '●')} ${paint('bold', node.name)}  ${stage}${reply.reason ? `: ${plain(reply.reason)}` : ''}`)
  out(details(rows))
  return 0
}

const QUESTIONS = {
  local: 'stay on this node',
  redacted: 'sent to other nodes, redacted, if this one knows no fix',
} as const

const JOB_COLOURS: Readonly<Record<string, 'green' | 'yellow' | 'dim'>> = {
  working: 'green',
  waiting: 'dim',
  elsewhere: 'dim',
}

export async function jobs(flags: Common): Promise<number> {
  return show(flags, await call(flags, 'GET /v1/jobs'), ({ jobs: all }) =>
    columns(
      ['JOB', 'OF', 'NODE', 'STATE', 'DONE', ''],
      all.map(({ done, job, left, node, of, state, text }) => [
        job,
        of,
        plain(node?.name ?? '-'),
        paint(JOB_COLOURS[state] ?? 'yellow', state),
        done === null ? '-' : left ? `${done} of ${done + left}` : String(done),
        plain(text ?? ''),
      ]),
    ),
  )
}

/** Refresh interval of `top`. Milliseconds. */
const TOP_MS = 1_000
/** Requests shown by `top`. */
const RECENT = 10

/** Shows the nodes and the newest requests until Ctrl-C; only once if the output is not a terminal. */
export async function top(flags: Common): Promise<number> {
  const node = await findRunningNode(flags)
  const first = await topFrame(node)
  if (flags.json || !process.stdout.isTTY) return show(flags, first.json, () => first.text)
  let { text } = first
  for (;;) {
    // Moves to the top, and clears what is left of the previous frame.
    process.stdout.write(`\u001b[H${text.replaceAll('\n', '\u001b[K\n')}\u001b[K\n\u001b[J`)
    await sleep(TOP_MS)
    // The node may be restarting.
    text = await topFrame(node).then(
      (frame) => frame.text,
      (error: unknown) => `waiting for ${node.name}; Ctrl-C ends this\n${plain(asSwarmError(error).message)}`,
    )
  }
}

async function topFrame(node: LocalNode): Promise<{ readonly json: object; readonly text: string }> {
  const [nodes, activity] = await Promise.all([call(node, 'GET /v1/nodes'), call(node, 'GET /v1/activity')])
  const recent = (activity.recent ?? []).slice(0, RECENT)
  const rows = recent.map((one) => [
    ageText(one.at),
    one.kind,
    one.result,
    `${one.ms} ms`,
    plain([one.tool, one.code].filter(Boolean).join(' ') || '-'),
    plain(one.nodes.map(({ name }) => name).join(', ') || nodes.view.name),
  ])
  const text = `${nodesTable(nodes)}\n\n${columns(['LAST REQUESTS', 'KIND', 'RESULT', 'TIME', 'ABOUT', 'ANSWERED BY'], rows)}`
  return { json: { schema: 1, nodes: nodes.nodes, recent }, text }
}

const MESSAGE_CHARS = 80

const WEEK_DAYS = 7

export async function report({ days = WEEK_DAYS, ...flags }: Flags<'report'>): Promise<number> {
  if (flags.week && days !== WEEK_DAYS) warn('--week is ignored, because --days is given')
  const node = await findRunningNode(flags)
  const reply = await call(node, 'GET /v1/report', { query: { days } })
  if (flags.json) return show(flags, reply, () => '')
  const { errors, missing, repairs, saved_s: saved } = reply
  const open = errors.filter(({ known }) => !known)
  const rows = errors.map((one) => [
    one.rising ? paint('yellow', `${one.count} ${one.before === 0 ? 'new' : 'rising'}`) : String(one.count),
    String(one.before),
    one.lost_s === 0 ? '-' : duration(one.lost_s),
    one.known ? 'yes' : '-',
    String(one.nodes.length),
    firstChars(plain(`${one.tool === null ? '' : `${one.tool}: `}${one.message}`), MESSAGE_CHARS),
  ])
  const thanks = await thanksText(node, reply.helped)
  const text = [
    rows.length === 0
      ? `no errors in the last ${days === 1 ? 'day' : `${days} days`}`
      : columns(['ASKED', 'BEFORE', 'LOST', 'KNOWN FIX', 'NODES', 'ERROR'], rows),
    `repaired with a known fix: ${timesText(repairs.with_known_fix)}; without: ${timesText(repairs.without)}`,
    saved === null ? 'time saved: known after three repairs of each kind' : `time saved: ${duration(saved)}`,
    open.length > 0 &&
      `without a known fix: ${counted(open.length, 'error')}, ${duration(open.reduce((sum, one) => sum + one.lost_s, 0))} lost`,
    thanks && paint('green', thanks),
  ].filter(Boolean)
  return show(flags, reply, () => joinParagraphs(text.join('\n'), ...agentsText(reply)), missingText(missing))
}

/** Says what this machine's agents were told, and what keeps stopping them. */
function agentsText({ obstacles, quiet, texts }: Reply<'GET /v1/report'>): readonly (string | false)[] {
  const sent = texts.map((one) => [one.kind, ...[one.sent, one.followed, one.succeeded].map((n) => String(n ?? '-'))])
  const met = obstacles.map(({ failures, lost_s: lost, message, sessions }) => [
    ...[sessions, failures].map(String),
    duration(lost),
    firstChars(plain(message), MESSAGE_CHARS),
  ])
  const silent = quiet.map(({ item, title = '' }) => `  ${plain(title)}${item ? `  ${item}` : ''}`)
  return [
    sent.length > 0 && columns(['TOLD TO AGENTS', 'SENT', 'FOLLOWED', 'WITH SUCCESS'], sent),
    silent.length > 0 &&
      joinLines('no longer sent, because three sessions did not follow it with success:', ...silent),
    met.length > 0 && columns(['SESSIONS', 'FAILURES', 'LOST', 'OBSTACLE WITHOUT A FIX'], met),
  ]
}

const timesText = ({ count, median_s: median }: Reply<'GET /v1/report'>['repairs']['without']): string =>
  median === null ? String(count) : `${count}, usually ${duration(median)}`

const duration = (seconds: number): string =>
  seconds < 120
    ? `${seconds} s`
    : seconds < 7_200
      ? `${Math.round(seconds / 60)} min`
      : `${(seconds / 3_600).toFixed(1)} h`

/** Commands that open a URL in the default browser; `xdg-open` elsewhere. */
const OPENERS: Readonly<Record<string, readonly [command: string, ...args: string[]]>> = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', ''],
}

/** Opens the dashboard of the local node. The URL contains a one-time ticket, valid for a minute. */
export async function dashboard({ print = false, ...flags }: Flags<'dashboard'>): Promise<number> {
  const node = await findRunningNode(flags)
  const [{ api }, { ticket }] = await Promise.all([
    call(node, 'GET /v1/status'),
    call(node, 'POST /v1/session/tickets'),
  ])
  const url = `${api.url}/#ticket=${ticket}`
  if (flags.json || print) return show(flags, { url }, () => url, addressHints(api))
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env
  const opener = OPENERS[process.platform]
  // VS Code sets BROWSER on remote machines and in containers, which seldom have xdg-open.
  const isOpen = (await opened(url, ...(opener ?? ['xdg-open']))) || (!!BROWSER && (await opened(url, BROWSER)))
  if (!isOpen) say('no browser could be started')
  // Without a screen, xdg-open starts a text browser that the user does not see, and reports success.
  else if (opener || BROWSER || DISPLAY || WAYLAND_DISPLAY)
    return show(flags, { url }, () => `${paint('green', '●')} the dashboard of ${node.name} opens in your browser`)
  return show(flags, { url }, () => url, addressHints(api))
}

/** Port of the suggested tunnel. The other machine may have its own node on 7700. */
const TUNNEL_PORT = 8700

/** Says how to use the address. It names the loopback interface, because only that one is always open. */
export function addressHints({ lan, url }: Pick<Status['api'], 'lan' | 'url'>): readonly string[] {
  const { host } = new URL(url)
  const [open] = lan?.urls ?? []
  return [
    '  it works once, within a minute, in a browser on this machine',
    open === undefined
      ? `  on another machine: run \`ssh -L ${TUNNEL_PORT}:${host} THIS_MACHINE\` there, and replace ${host} with localhost:${TUNNEL_PORT}`
      : `  on another machine: replace ${url} with ${open.replace(/\/\/(?:0\.0\.0\.0|\[::\])/, '//THIS_MACHINES_IP')}`,
  ]
}

function opened(url: string, command: string, ...args: readonly string[]): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>()
  const child = spawn(command, [...args, url], { stdio: 'ignore', detached: true })
  child.once('error', () => resolve(false)).once('exit', (code) => resolve(code === 0))
  child.unref()
  // Some openers run as long as the browser. The timer also keeps this process alive until the result is known.
  const timer = setTimeout(() => resolve(true), 2_000)
  return promise.finally(() => clearTimeout(timer))
}
