import type { LeaderView, SettingView } from '../../answer/schemas/index.ts'
import {
  abbreviates,
  badInput,
  type Done,
  failed,
  firstChars,
  type NodeId,
  ok,
  remembering,
  type Steps,
  SwarmError,
  unwrap,
  waitFor,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { plainDeep } from '../../privacy/safety/index.ts'
import type { Redeem } from '../admission/index.ts'
import {
  checkSetting,
  checkSettingKey,
  type Coordinator,
  isDocumentKey,
  type LeaderReply,
  type LeaveResult,
  type RecoveryPoint,
  settingOf,
  type SwarmState,
  versionOf,
} from '../leadership/index.ts'
import { isGone } from '../membership/index.ts'
import type { MemberId } from '../raft/index.ts'
import { leaderView } from './node-status.ts'

/* Requests about the swarm itself. Changes go to the leader, which checks this node's permission again. */

interface Settings {
  readonly settings: readonly SettingView[]
}

type AskBody = Parameters<Coordinator['ask']>[1]
type Command = Extract<AskBody, { do: 'command' }>['command']

export const showLeader = ({ coordinator, self }: RequestContext): LeaderView => leaderView(coordinator, self)

export const listSettings = (node: RequestContext): Settings => localSettings(node, false)
/** Lists settings with structured values, from this node's copy. */
export const listDocuments = (node: RequestContext): Settings => localSettings(node, true)

export function* readSetting(
  node: RequestContext,
  { key, local }: { readonly key: string; readonly local: boolean },
): Steps<SettingView> {
  unwrap(checkSettingKey(key))
  return local ? localSetting(node, key) : viewOf(key, yield* askLeader(node, 'read', { do: 'read', setting: key }))
}

interface WriteSetting {
  readonly key: string
  /** Undefined restores the default. */
  readonly value: unknown
  /** The version that the setting must have; null: any. */
  readonly expect: string | null
  /** Repeated writes with one key count once. */
  readonly idempotencyKey: string | null
}

export function* writeSetting(
  node: RequestContext,
  { expect, idempotencyKey, key, value }: WriteSetting,
): Steps<SettingView> {
  checkPermission(node)
  unwrap(checkSettingKey(key))
  const checked = value === undefined ? null : unwrap(checkSetting(key, value))
  const command = { do: 'set', key, value: checked, expect, at: 0, by: node.self } as const
  const reply = yield* askLeader(node, 'set', { do: 'command', command }, idempotencyKey)
  const { outcome } = reply
  const view = viewOf(key, reply)
  if (outcome.ok) return view
  if (outcome.why === 'unfit') throw contradiction(node, key, value)
  const now = view.version === '0' ? 'not set' : `${JSON.stringify(view.value)} (version ${view.version})`
  throw outcome.why === 'lost'
    ? new SwarmError(
        'SWARM_CONFLICT',
        `${key} is ${now}, not version ${expect}`,
        'Read the current value, and try again.',
      )
    : new SwarmError('SWARM_TOO_LARGE', 'there are too many settings already', 'Remove one first.')
}

/** Transfers leadership to the named voter, or to any voter. */
export function* stepDown(node: RequestContext, { to }: { readonly to: string | null }): Steps<LeaderView> {
  checkPermission(node)
  const next = to === null ? null : findEnrolled(node, to).node
  const { outcome } = yield* askLeader(node, 'step-down', { do: 'step-down', to: next })
  if (outcome.ok) return showLeader(node)
  const state = next === showLeader(node).leader?.id ? 'leads already' : 'is not a connected voter'
  const why = to === null ? 'no other voter can be reached' : `"${to}" ${state}`
  throw new SwarmError('SWARM_CONFLICT', why, 'See the voters in `mcp-swarm leader`.')
}

export function* removeNode(node: RequestContext, { node: name }: { readonly node: string }): Steps<LeaderView> {
  checkPermission(node)
  // A reinstalled machine shares its name with its old identity, which may already have left the roster.
  const roster = membersOf(node)
  const gone = node.members().flatMap(({ health, id, name: called }) => {
    if (!isGone({ health }) || ![id, called].includes(name)) return []
    const member = `${id}.${'0'.repeat(16)}` as MemberId
    return [roster.find((one) => one.node === id) ?? { node: id, name: called, member }]
  })
  // A node that is listed as dead counts as stopped, although its connection stays open for some seconds.
  const isRunning = (member: MemberId): boolean =>
    (node.coordinator.peers.hasMember(member) && !gone.some((one) => one.member === member)) ||
    member.startsWith(`${node.self}.`)
  const away = roster.filter((one) => one.name === name && !isRunning(one.member))
  const stopped = gone.length > 0 ? gone : away
  const { member } = stopped.length > 0 ? findMember(name, stopped) : findEnrolled(node, name)
  if (isRunning(member))
    throw new SwarmError(
      'SWARM_CONFLICT',
      `"${name}" is running, so it would return at once`,
      'Stop it first, or use `mcp-swarm nodes drain`.',
    )
  return yield* command(node, { do: 'drop', member })
}

export function* drainNode(
  node: RequestContext,
  { node: name, on }: { readonly node: string; readonly on: boolean },
): Steps<LeaderView> {
  checkPermission(node)
  return yield* command(node, { do: 'drain', node: findEnrolled(node, name).node, on })
}

export const recover = ({ coordinate }: RequestContext, { look }: { readonly look: boolean }): Steps<RecoveryPoint> =>
  waitFor((done) =>
    coordinate((coordinator) => {
      const { effects, result } = coordinator.recover(look)
      done(result)
      return effects
    }),
  )

/** Leaves the swarm permanently. Replies within 3 s, with the reason if this node is still a member. */
export const leave = ({ coordinate }: RequestContext): Steps<LeaveResult> =>
  waitFor((done) => coordinate((coordinator) => coordinator.leave(done)))

/** Counts one use of a join token. Fails if no use is left or there is no leader. */
export function redeem(node: RequestContext, { node: joining, ticket, until, uses }: Redeem, done: Done<void>): void {
  const command = { do: 'redeem', ticket, node: joining, uses, until, at: 0 } as const
  // A node may ask again while its first request waits. Each has its own key; the leader counts the node once.
  sendCommand(node, `redeem ${ticket} ${randomKey(node)}`, command, (result) => {
    if (!result.ok) return done(result)
    const { outcome } = result.value
    if (outcome.ok) return done(ok(undefined))
    const why = outcome.why === 'lost' ? 'the token was used up' : 'too many tokens are in use'
    done(failed(new SwarmError('SWARM_FORBIDDEN', why, 'Create a new one with `mcp-swarm token new`.')))
  })
}

/** Removes a revoked node from the roster, when this node leads. */
export function ban(node: RequestContext, isRevoked: (node: NodeId) => boolean): void {
  const { groupMember, state } = node.coordinator
  if (!state || !groupMember?.isLeading) return
  const revoked = Object.values(state.roster).find((one) => isRevoked(one.node) && one.node !== node.self)
  if (revoked) sendCommand(node, `ban ${revoked.member}`, { do: 'ban', node: revoked.node })
}

export function sendCommand(
  { coordinate }: RequestContext,
  key: string,
  command: Command,
  done: Done<LeaderReply> = () => {},
): void {
  coordinate((coordinator) => coordinator.ask(key, { do: 'command', command }, done))
}

const randomKey = ({ random }: RequestContext): string =>
  random.below(0x1_0000_0000).toString(16) + random.below(0x1_0000_0000).toString(16)

/** `key`: an idempotency key; random by default. */
function askLeader(
  node: RequestContext,
  what: string,
  question: AskBody,
  key: string | null = null,
): Steps<LeaderReply> {
  const id = key ?? `${what} ${node.self.slice(-8)} ${randomKey(node)}`
  return waitFor((done) => node.coordinate((coordinator) => coordinator.ask(id, question, done)))
}

function* command(node: RequestContext, change: Command): Steps<LeaderView> {
  const { outcome } = yield* askLeader(node, change.do, { do: 'command', command: change })
  if (!outcome.ok && outcome.why === 'unfit') throw NOT_AUTHORIZED
  if (!outcome.ok && change.do === 'drain') throw NOT_ENROLLED
  return showLeader(node)
}

/** Throws when the leader does not accept commands of this node. */
function checkPermission({ self, trust }: RequestContext): void {
  if (!trust.authors.mayGovern(self, trust.now)) throw NOT_AUTHORIZED
}

const NOT_AUTHORIZED = new SwarmError(
  'SWARM_FORBIDDEN',
  'this node may not change the swarm, because it is a guest, worker or gateway',
  'Use a full member with the role auto, leader or backup: see `mcp-swarm nodes`.',
)

const NOT_ENROLLED = new SwarmError(
  'SWARM_NOT_FOUND',
  'the leader does not list that node as a member',
  'Try again when it is running and connected: see `mcp-swarm nodes`.',
)

/** Finds a member in the roster, which lacks the nodes that have not reached the leader yet. */
function findEnrolled(node: RequestContext, name: string) {
  return findMember(name, membersOf(node), () => {
    const listed = [{ id: node.self, name: node.name }, ...node.members()].map((one) => ({
      node: one.id,
      name: one.name,
    }))
    // Throws for a name that `nodes` does not show either.
    findMember(name, listed)
    const { reason } = node.coordinator
    return reason === null ? NOT_ENROLLED : new SwarmError('SWARM_NO_LEADER', reason, 'See `mcp-swarm leader`.')
  })
}

function contradiction({ coordinator: { state } }: RequestContext, key: string, value: unknown): SwarmError {
  const [other, words] =
    key === 'voters.min' ? (['voters.max', 'more than'] as const) : (['voters.min', 'less than'] as const)
  const held = state ? `${other} (${String(settingOf(state, other))})` : other
  const given = value === undefined ? 'its default' : JSON.stringify(value)
  return badInput(`${key} cannot be ${given}, ${words} ${held}`, `Change ${other} first.`)
}

function localSettings(node: RequestContext, documents: boolean): Settings {
  const held = Object.entries(node.coordinator.state?.settings ?? {})
  const keys = held.flatMap(([key, { value }]) => (value !== null && isDocumentKey(key) === documents ? [key] : []))
  return { settings: keys.sort().map((key) => localSetting(node, key)) }
}

function localSetting({ coordinator: { state } }: RequestContext, key: string): SettingView {
  const { at = null, by = null, value = null } = state?.settings[key] ?? {}
  return { key, value: valueIn(value), version: state ? versionOf(state, key) : '0', by, at, local: true }
}

const viewOf = (key: string, { setting }: LeaderReply): SettingView => ({
  key,
  value: valueIn(setting?.value ?? null),
  version: setting?.version ?? '0',
  by: setting?.by ?? null,
  at: setting?.at ?? null,
  local: false,
})

/** Strips control characters, because peers write these values. Cached, because every answer reads the documents. */
const parsed = remembering((text) => ({ value: plainDeep(JSON.parse(text) as unknown) }), {
  charsMax: 10_000,
  totalMax: 500_000,
})
const valueIn = (text: string | null): unknown => (text === null ? null : parsed(text).value)

interface NamedMember {
  readonly node: NodeId
  readonly name: string
  readonly member?: string
}

export const membersOf = ({
  coordinator,
}: Pick<RequestContext, 'coordinator'>): readonly SwarmState['roster'][MemberId][] =>
  Object.values(coordinator.state?.roster ?? {})

/** Maximum number of ids listed in an error. */
const IDS_MAX = 5

/** findMember returns the one member with this name, id or abbreviated id. */
export function findMember<One extends NamedMember>(
  name: string,
  all: readonly One[],
  unknown = (called: string) =>
    new SwarmError('SWARM_NOT_FOUND', `no member is called ${called}`, 'See `mcp-swarm nodes`.'),
): One {
  const exact = all.filter((one) => [one.name, one.node, one.member].includes(name))
  const found = exact.length > 0 ? exact : all.filter(({ node }) => abbreviates(name, node))
  const [one, ...more] = found
  const called = `"${firstChars(name, 80)}"`
  if (!one) throw unknown(called)
  if (more.length === 0) return one
  const ids = found.slice(0, IDS_MAX).map(({ node }) => node)
  throw badInput(
    `${found.length} members are called ${called}`,
    `Use the id, whose end \`mcp-swarm nodes\` shows: ${ids.join(', ')}`,
  )
}
