import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { type Clock, isNodeId, type NodeId, orUndefined, readJson, SwarmError } from '../common/index.ts'
import {
  createSecret,
  listNames,
  nodePaths,
  type NodePaths,
  readSecret,
  readText,
  replaceSecret,
  restore,
  type StatePaths,
} from '../common/files/index.ts'
import {
  Appointment,
  Authority,
  Certificate,
  issue,
  type Issuer,
  IssuerDelegation,
  issuerOf,
  Membership,
  Revocation,
  rolesFor,
  type Signer,
  type StoredAdmission,
  Succession,
  type TrustLists,
} from '../swarm/admission/index.ts'
import {
  createIdentity,
  decodeGroupKey,
  decodeNodeKey,
  encodeGroupKey,
  encodeNodeKey,
  generateNodeKey,
  type GroupKey,
  groupKeyOf,
  type NodeKey,
  swarmTag,
} from '../swarm/network/index.ts'
import type { Config } from './config/index.ts'
import type { NodeContext } from './context.ts'

/*
 * Membership files. The state directory has `swarm.json`, which names the user's swarm, and on the founding machine
 * `swarm.key`, the swarm's root key. The node's folder has `membership.json`, with its certificate and known
 * revocations. One user's nodes on one machine certify each other.
 */

const SwarmFile = z.strictObject({
  v: z.literal(1),
  swarm: z.string().refine(isNodeId),
  group: z.string().regex(/^[\w-]{43}$/),
  founded: z.int().nonnegative(),
  /** Addresses through which the node was admitted: a fallback when discovery finds nothing. */
  ways: z.array(z.string().max(300)).max(8).default([]),
  /** Shared secrets of earlier swarms, the newest first. */
  formerGroups: z
    .array(z.string().regex(/^[\w-]{43}$/))
    .max(16)
    .default([]),
})
type SwarmFile = z.infer<typeof SwarmFile>

const StoredFile = z.strictObject({
  certificate: Certificate,
  mandates: z.array(IssuerDelegation).nullable(),
  revocations: z.array(Revocation),
  successions: z.array(Succession),
  appointments: z.array(Appointment).optional(),
  blocked: z.array(z.string().refine(isNodeId)),
  known: z.array(Certificate),
})

export interface OpenMembership {
  readonly swarm: NodeId
  readonly role: Config['role']
  readonly group: GroupKey
  readonly founded: number
  readonly ways: readonly string[]
  readonly formerGroups: readonly string[]
  readonly kept: StoredAdmission
  /** The swarm's own key, if this user has it. */
  readonly root: Signer | null
}

type MembershipPaths = Pick<NodeContext, 'paths' | 'state'>
interface MembershipOptions extends Pick<NodeContext, 'clock' | 'name' | 'paths' | 'state'> {
  readonly key: NodeKey
  /** Null: use the first role in the certificate. */
  readonly role: Config['role'] | null
}

/**
 * Returns what this node needs to be a member: read from disk, created by founding a swarm, or issued by another node
 * of this user on this machine. Throws SWARM_STATE_DIR for damaged files, SWARM_FORBIDDEN when nothing here may
 * certify this node.
 */
export function openMembership(options: MembershipOptions): OpenMembership {
  const { clock, key, name, paths, state } = options
  const { formerGroups, founded, group, swarm, ...file } = swarmFile(state) ?? foundSwarm(state, clock)
  // Drops the peer id, because a reinstalled machine answers at the same address with a new one.
  const ways = [...new Set(file.ways.map((address) => address.replace(/\/p2p\/.*$/, '')))]
  const identity = createIdentity(key)
  const old = findKept(paths, swarm)
  const authority = authorityOf(swarm, options, old ?? { revocations: [], successions: [] })
  const root = rootOf(state, authority)
  const mine = old?.certificate
  const role = options.role ?? mine?.roles[0] ?? 'auto'
  const common = { swarm, role, group: decodeGroupKey(group), founded, ways, formerGroups, root }
  if (mine && authority.judge(key.self, mine).ok && mine.roles.includes(role) && mine.name === name)
    return { ...common, kept: old }
  const issuer =
    // A node's own right to admit cannot give it another name or more roles.
    issuerOf(authority, root, { identity, mandates: null }) ?? siblingOf(options, authority)
  if (issuer) {
    const [owner, admitted] = [mine?.owner ?? ownerOf(options, root), mine?.admitted ?? clock.now()]
    const kept: StoredAdmission = {
      ...issue(swarm, issuer, { node: key.self, name, roles: rolesFor('auto'), owner, admitted }, clock),
      ...authority.trustLists,
      blocked: old?.blocked ?? [],
      known: old?.known ?? [],
    }
    keepMembership(paths, kept)
    return { ...common, kept }
  }
  // The node continues alone with its old certificate, and asks to be admitted again.
  if (old && mine && mine.roles.includes(role)) return { ...common, kept: old }
  throw new SwarmError(
    'SWARM_FORBIDDEN',
    mine
      ? `the certificate of this node allows the role ${mine.roles.join(' or ')}, not ${role}`
      : 'no node of this user on this machine may admit another one',
    mine
      ? `Start it with --role=${mine.roles[0]}. For another role, move ${paths.membership} away, and start it with a token for that role.`
      : 'Start it with a token: `mcp-swarm token new` on a node with the role auto, leader or backup.',
  )
}

/** Returns the authority that validates a swarm's certificates. */
export function authorityOf(
  swarm: NodeId,
  { clock, key }: Pick<MembershipOptions, 'clock' | 'key'>,
  trustLists: TrustLists,
): Authority {
  return new Authority({ swarm, clock, verify: createIdentity(key).verify, trustLists })
}

/** Saves the admission state for the next start. */
export const keepMembership = (paths: NodePaths, kept: StoredAdmission): void =>
  replaceSecret(paths.membership, JSON.stringify(kept), 'the membership')

/**
 * Moves this user to another swarm. Files of the old one are kept under its tag. The file that names the swarm
 * changes atomically, so the next start always finds one of the two.
 */
export function enterSwarm({ paths, state }: MembershipPaths, membership: Membership, ways: readonly string[]): void {
  const { certificate, founded, group, mandates, swarm, v: _, ...trustLists } = membership
  const before = swarmFile(state)
  const blocked = (before?.swarm === swarm && keptOf(paths)?.blocked) || []
  keepMembership(paths, { certificate, mandates, ...trustLists, blocked, known: [] })
  if (before?.swarm === swarm) return
  const aside = before && swarmTag(before.swarm)
  if (aside) replaceSecret(`${state.swarm}.${aside}`, readFileSync(state.swarm), 'the old swarm file')
  const formerGroups = groupsOf(before ? [before] : setAside(state))
  const file: SwarmFile = { v: 1, swarm, group, founded, ways: ways.slice(0, 8), formerGroups }
  replaceSecret(state.swarm, JSON.stringify(file), 'the swarm file')
  if (aside && existsSync(state.swarmKey)) renameSync(state.swarmKey, `${state.swarmKey}.${aside}`)
}

/**
 * Gives a stopped node a new key, for example after its state directory was copied. The old key is kept, and certifies
 * the new one if it may admit; otherwise the node asks to be admitted when it starts. A node that `hasRunHere`
 * and has another name was renamed, and keeps its owner. A copy gets a new owner, because it may be another person's.
 */
export function renewIdentity(
  { paths, state }: MembershipPaths,
  clock: Clock,
  hasRunHere: boolean,
): { readonly id: NodeId; readonly isMember: boolean } {
  const key = readKey(paths.identity)
  if (!key)
    throw new SwarmError('SWARM_NOT_FOUND', `${paths.dir} does not contain a node`, 'See `mcp-swarm start --help`.')
  const next = generateNodeKey()
  const identity = createIdentity(key)
  const kept = keptOf(paths)
  const swarm = swarmFile(state)?.swarm
  const authority = kept && swarm ? authorityOf(swarm, { key, clock }, kept) : undefined
  const issuer =
    authority && issuerOf(authority, rootOf(state, authority), { identity, mandates: kept?.mandates ?? null })
  const roles = kept?.certificate.roles ?? []
  // Uses the folder's name, so that a copy can be renamed.
  const name = basename(paths.dir)
  const owner = hasRunHere && kept && kept.certificate.name !== name ? kept.certificate.owner : next.self
  const admitted = { node: next.self, name, roles, owner, admitted: clock.now() }
  const issued = issuer && swarm && issue(swarm, issuer, admitted, clock)
  replaceSecret(formerKeyFile(paths, key.self), encodeNodeKey(key), 'the old key')
  replaceSecret(paths.identity, encodeNodeKey(next), 'the identity file')
  if (kept && issued) keepMembership(paths, { ...kept, ...issued, known: [...kept.known, kept.certificate] })
  return { id: next.self, isMember: Boolean(issued) }
}

/** Returns the file in which `renewIdentity` keeps the key of an earlier identity. */
export const formerKeyFile = ({ identity }: NodePaths, id: string): string => `${identity}.before-${id.slice(-8)}`

/** Returns the earlier identities of a node, without those whose key cannot be read. */
export const listFormerIds = ({ dir, identity }: NodePaths): readonly NodeId[] =>
  listNames(dir)
    .filter((name) => name.startsWith(`${basename(identity)}.before-`))
    .flatMap((name) => orUndefined(() => readKey(join(dir, name)))?.self ?? [])

/** Returns the present and the earlier identities of a node. */
export const allIds = (paths: NodePaths): readonly string[] =>
  [readKey(paths.identity)?.self ?? [], listFormerIds(paths)].flat()

/** True when this node may look for another swarm: it is in none, or alone in one. */
export function isFree({ paths, state }: MembershipPaths): boolean {
  if (swarmFile(state) === undefined) return true
  const kept = keptOf(paths)
  return kept === undefined || kept.known.every(({ owner }) => owner === kept.certificate.owner)
}

/** The user's present swarm; another node of this machine may have joined one. */
export const currentSwarm = (state: StatePaths): NodeId | undefined => swarmFile(state)?.swarm

/** Returns the swarm whose four words were shown before this start, or null. */
export function readAsked({ asked }: NodePaths): NodeId | null {
  const text = readSecret(asked, 'the swarm that was asked')?.toString().trim() ?? ''
  return isNodeId(text) ? text : null
}

export function keepAsked({ asked }: NodePaths, swarm: NodeId | null): void {
  if (swarm === null) rmSync(asked, { force: true })
  else replaceSecret(asked, `${swarm}\n`, 'the swarm that was asked')
}

const nextKeyOf = (state: StatePaths): string => `${state.swarmKey}.next`

/** Writes the next key to disk before it is announced: otherwise a crash could lose it for good. */
export function prepareRoot(state: StatePaths, next: NodeKey): void {
  dropPrepared(state)
  createSecret(nextKeyOf(state), encodeNodeKey(next), 'the next swarm key')
}

/** Removes a prepared key that the swarm did not accept. */
export function dropPrepared(state: StatePaths): void {
  rmSync(nextKeyOf(state), { force: true })
}

/** Makes the prepared key the swarm's key, and sets the old one aside. */
export function replaceRoot(state: StatePaths): void {
  const old = readRoot(state)
  if (old) renameSync(state.swarmKey, `${state.swarmKey}.before-${old.self.slice(-8)}`)
  renameSync(nextKeyOf(state), state.swarmKey)
}

/** Returns the current signing key if this user has it, also after a crash during a change of keys. */
function rootOf(state: StatePaths, authority: Authority): Signer | null {
  const next = readKey(nextKeyOf(state))
  if (next?.self === authority.root) replaceRoot(state)
  const key = readRoot(state)
  return key ? createIdentity(key) : null
}

/** Returns the shared secrets of these swarms and their predecessors; project items are found only with them. */
const groupsOf = (files: readonly SwarmFile[]): string[] =>
  [...new Set(files.flatMap(({ formerGroups, group }) => [group, ...formerGroups]))].slice(0, 16)

/** Returns the swarm files with an ending, such as `swarm.json.old`. */
const setAside = ({ root, swarm }: StatePaths): readonly SwarmFile[] =>
  listNames(root)
    .filter((name) => name.startsWith(`${basename(swarm)}.`))
    .flatMap((name) => SwarmFile.safeParse(readJson(readText(join(root, name)))).data ?? [])

/** Creates a swarm. When two nodes start at once, the first to write decides, and both read its file. */
function foundSwarm(state: StatePaths, clock: Clock): SwarmFile {
  createSecret(state.swarmKey, encodeNodeKey(generateNodeKey()), 'the swarm key')
  const key = readRoot(state)
  if (key === undefined) throw damaged(state.swarmKey)
  // Derived from the key, so that copying that one file to another machine gives the same swarm.
  const group = encodeGroupKey(groupKeyOf(key.seed))
  const formerGroups = groupsOf(setAside(state)).filter((one) => one !== group)
  const made: SwarmFile = { v: 1, swarm: key.self, group, founded: clock.now(), ways: [], formerGroups }
  createSecret(state.swarm, JSON.stringify(made), 'the swarm file')
  return swarmFile(state) ?? made
}

export const swarmFile = (state: StatePaths): SwarmFile | undefined =>
  readParsed(state.swarm, SwarmFile, 'the swarm file')

/** Membership files grow with the swarm, beyond the size limit of secrets. */
const MEMBERSHIP_BYTES_MAX = 64 * 1024 * 1024
export const keptOf = ({ membership }: NodePaths): StoredAdmission | undefined =>
  readParsed(membership, StoredFile, 'the membership', MEMBERSHIP_BYTES_MAX)

/**
 * Returns the node's membership in a swarm. That of another swarm is set aside under its tag, so that the node returns
 * there when a lost `swarm.json` is put back.
 */
function findKept(paths: NodePaths, swarm: NodeId): StoredAdmission | undefined {
  const kept = keptOf(paths)
  if (!kept || kept.certificate.swarm === swarm) return kept
  const aside = (id: NodeId): string => `${paths.membership}.${swarmTag(id)}`
  renameSync(paths.membership, aside(kept.certificate.swarm))
  if (existsSync(aside(swarm))) renameSync(aside(swarm), paths.membership)
  return keptOf(paths)
}

function readParsed<Value>(
  file: string,
  schema: z.ZodType<Value>,
  what: string,
  bytesMax?: number,
): Value | undefined {
  const bytes = readSecret(file, what, bytesMax)
  if (bytes === undefined) return undefined
  const parsed = schema.safeParse(readJson(bytes.toString()))
  if (!parsed.success) throw damaged(file)
  return parsed.data
}

export const readRoot = ({ swarmKey: file }: StatePaths): NodeKey | undefined =>
  readKey(file, 'Restore it from a backup, or move it away, start the node, and run: mcp-swarm nodes rekey')

function readKey(file: string, next?: string): NodeKey | undefined {
  const bytes = readSecret(file, 'the swarm key')
  if (bytes === undefined) return undefined
  const key = decodeNodeKey(bytes)
  if (key === undefined) throw damaged(file, next)
  return key
}

/** Folders of nodes that are read. */
const SIBLINGS_MAX = 256

/** Other nodes of this user on this machine. One with damaged files is left out: it reports them at its own start. */
const listSiblings = ({ paths, state }: MembershipPaths) =>
  listNames(state.nodes)
    .slice(0, SIBLINGS_MAX)
    .flatMap((name) => {
      const sibling = nodePaths(state, name)
      try {
        const kept = sibling.dir === paths.dir ? undefined : keptOf(sibling)
        return kept ? [{ kept, key: readKey(sibling.identity) }] : []
      } catch {
        return []
      }
    })

/** Another node of this user on this machine that may admit. */
function siblingOf(places: MembershipPaths, authority: Authority): Issuer | undefined {
  for (const { kept, key } of listSiblings(places)) {
    if (!key || kept.certificate.swarm !== authority.swarm || kept.mandates === null) continue
    authority.merge(kept)
    const issuer = issuerOf(authority, null, { identity: createIdentity(key), mandates: kept.mandates })
    if (issuer) return issuer
  }
  return undefined
}

/**
 * Returns the owner of this user's nodes on this machine: the swarm's key where it was founded, else the first
 * admitted node.
 */
function ownerOf(places: MembershipPaths, root: Signer | null): NodeId {
  const owner = root ? (currentSwarm(places.state) ?? root.self) : listSiblings(places)[0]?.kept.certificate.owner
  if (owner === undefined) throw damaged(places.paths.membership)
  return owner
}

const damaged = (file: string, next = restore(file)): SwarmError =>
  new SwarmError('SWARM_STATE_DIR', `${file} is damaged`, next)
