import { randomBytes } from 'node:crypto'
import { idOf, Keyring, mintId, mintKey, type Scope, Sessions } from '../../src/api/access/index.ts'
import { type AuditEvent, type Clock, SwarmError } from '../../src/common/index.ts'
import { createApp } from '../../src/api/gateway/app.ts'
import type { ListenerKind } from '../../src/api/gateway/auth-hooks.ts'
import { Limits } from '../../src/api/http/limits.ts'
import { Live, tablesOf } from '../../src/api/gateway/live.ts'
import { IdempotencyCache } from '../../src/api/gateway/idempotency.ts'
import { Traffic } from '../../src/node/reports/traffic.ts'
import type { MemoryPort } from '../../src/api/operations/parts.ts'
import type { GatewayParts } from '../../src/api/gateway/parts.ts'
import { Load } from '../../src/api/http/load.ts'
import { Capture, type Ways } from '../../src/capture/index.ts'
import { Checks } from '../../src/capture/checks/index.ts'
import { Proofs } from '../../src/capture/proofs/index.ts'
import { Recorder, SentTexts } from '../../src/capture/recorder/index.ts'
import { problemOf } from '../../src/node/engine/context/index.ts'
import { CommandLog } from '../../src/node/storage/index.ts'
import { localDb } from './local.ts'
import { openBoundary } from './boundary.ts'

/** A memory whose server cannot be reached. */
export const NO_MEMORY: MemoryPort = {
  visibility: 'swarm',
  projects: () => [],
  projectNames: () => [],
  isThere: () => true,
  status: async () => null,
  ask: async () => {
    throw new SwarmError('SWARM_NO_NODE', 'no node with the module memory can be reached')
  },
}

/** A clock that a test moves. */
export class HandClock implements Clock {
  time = Date.UTC(2026, 10, 22)
  readonly now = (): number => this.time
  pass(ms: number): void {
    this.time += ms
  }
}

export interface Bench {
  readonly clock: HandClock
  readonly keys: Keyring
  readonly sessions: Sessions
  readonly auditEvents: AuditEvent[]
  readonly local: string
  /** Requests to the engine, which returns `answers`. */
  readonly asked: string[]
  readonly logged: string[]
  /** Refusals in the log at level debug. */
  readonly refusals: string[]
  readonly live: Live
  readonly parts: GatewayParts
  readonly app: ReturnType<typeof createApp>
  key(...scopes: readonly Scope[]): string
}

export interface BenchOptions {
  readonly kind?: ListenerKind
  readonly readsPerMinute?: number
  readonly writesPerMinute?: number
  readonly hosts?: readonly string[]
  readonly facts?: GatewayParts['facts']
  readonly bodyMs?: number
  /** Error that the node returns instead of an answer. */
  readonly fails?: () => Error | undefined
  /** Parts of the node behind the gateway; none by default. */
  readonly behind?: Partial<Omit<GatewayParts, 'capture' | 'ways'>> & {
    readonly capture?: Partial<Capture>
    readonly ways?: Partial<Ways>
  }
}

/** A keyring in memory, whose disk keeps the last text. */
export function memoryRing(clock: Clock, disk: { text?: string; local?: string } = {}): Keyring {
  disk.local ??= mintKey(mintId(randomBytes), randomBytes)
  return new Keyring({
    clock,
    bytes: randomBytes,
    file: 'keys.json',
    load: () => disk.text,
    save: (text) => (disk.text = text),
    local: disk.local,
    saveLocal: (key) => (disk.local = key),
  })
}

const NOTHING = {
  items: [],
  next: null,
  settings: [],
  fixes: [],
  duplicate: true,
  id: 'k_aaaaaaaaaaaaaaaa',
  redacted: [],
  pending: [],
  at: null,
  version: '1',
  why: null,
}

const NO_WAYS = {
  all: async () => [],
  briefing: async () => [],
  before: async () => undefined,
  after: async () => undefined,
  failed: async () => {},
  passed: async () => [],
  stepped: () => {},
}

const NO_CAPTURE = {
  flaked: () => {},
  repaired: async () => undefined,
  repeats: () => false,
  editing: () => {},
  missed: () => {},
  starting: async () => {},
  stepped: () => {},
  failed: async () => {},
  passed: async () => undefined,
  keep: async () => undefined,
  recent: () => [],
  teach: async () => undefined,
}

/** The real gateway without a node behind it: every question gets an empty answer. */
export function gatewayBench({
  facts = () =>
    Promise.resolve({ stage: 'serving', node: { id: 'a', name: 'alpha' }, members: [], roster: [] } as never),
  bodyMs,
  fails = () => undefined,
  hosts = [],
  behind = {},
  kind = 'loopback',
  readsPerMinute = 1_200,
  writesPerMinute = 120,
}: BenchOptions = {}): Bench {
  const clock = new HandClock()
  const disk: { text?: string; local?: string } = {}
  const keys = memoryRing(clock, disk)
  const sessions = new Sessions(clock, randomBytes, (id) => keys.isValid(id))
  const auditEvents: AuditEvent[] = []
  const asked: string[] = []
  const logged: string[] = []
  const refusals: string[] = []
  const capture = behind.capture instanceof Capture ? behind.capture : { ...NO_CAPTURE, ...behind.capture }
  const ways = { ...NO_WAYS, ...behind.ways }
  const checks = new Checks({ db: localDb(), clock, self: { id: 'n_1', name: 'alpha' }, isShared: () => true })
  const log = new CommandLog(localDb())
  const texts = new SentTexts(localDb().table('texts'), clock)
  const parts: GatewayParts = {
    ask: (question) => {
      asked.push(question)
      const failure = fails()
      return failure ? Promise.reject(failure) : Promise.resolve(NOTHING)
    },
    askAgain: () => Promise.resolve(NOTHING),
    facts,
    settings: [],
    settingsFile: {
      read: async () => ({ path: 'config.yaml', text: '', versions: [], saved: [], next: [], fields: [] }),
      write: async () => {},
    },
    audit: {
      record: (auditEvent) => Promise.resolve(void auditEvents.push(auditEvent)),
      read: () => Promise.resolve({ entries: [], chain: { ok: true, entries: 0, head: null } }),
    },
    swarmKeys: {
      token: () => Promise.resolve({ token: 't', id: 'x', roles: [], uses: 1, expires: 0 }),
      rekey: () => Promise.resolve({ until: 0 }),
    },
    backups: {
      make: () => Promise.reject(new Error('no disk')),
      restore: () => Promise.reject(new Error('no disk')),
    },
    live: new Live({ clock, epoch: 'e1', tables: async () => tablesOf(await facts()) }),
    load: new Load(),
    traffic: new Traffic(clock),
    reports: {
      all: async () => [],
      errorsSharedOf: () => [],
      stages: async () => new Map(),
      elsewhere: async () => ({}),
    },
    comparison: {
      compare: async () => ({ fails: 0, passes: 0, recorded: true, differences: [], missing: [] }),
      forecast: async () => ({ packages: [], missing: [] }),
      solved: () => {},
      changed: async () => ({}),
    },
    folders: {
      key: '',
      list: () => [],
      confirm: async (name) => ({ name, path: '/', files: 0, machines: [], secrets: [], problems: [], deleted: 1 }),
      add: async ({ name, path }) => ({ name, path, files: 0, machines: [], secrets: [], problems: [] }),
      remove: async () => {},
    },
    memory: NO_MEMORY,
    boundary: openBoundary((kind, input) => parts.ask(kind, input)),
    projects: {
      decide: () => {},
      list: () => [],
      nameOf: async () => undefined,
      view: (name) => ({ name, folder: null, team: true, reason: 'shared', why: 'you shared it' }),
      visit: async () => undefined,
    },
    ensureAdopted: async () => {},
    otherNodeOf: () => undefined,
    whyCaptureOff: async () => undefined,
    precedents: {
      elsewhere: async () => undefined,
      facts: async () => undefined,
      here: async () => undefined,
      prepare: async () => undefined,
    },
    texts,
    checks,
    proofs: new Proofs({ log, checks, upgrades: { blame: () => {} }, clock }),
    recorder: new Recorder({
      checks,
      texts,
      captures: { fixedErrors: () => new Set() },
      log,
      capture,
      ways,
      comparison: {
        record: () => ({ read: Promise.resolve(), done: Promise.resolve() }),
      },
      clock,
      isRecorded: async () => true,
      warn: (error) => void logged.push(String(error)),
    }),
    clones: { keys: () => [], find: () => undefined },
    readErrors: async (input) => problemOf(input),
    keys,
    sessions,
    clock,
    version: '0',
    log: (level, line) => void (level === 'debug' ? refusals : logged).push(line),
    ...behind,
    capture,
    ways,
  }
  const app = createApp(kind, {
    ...parts,
    limits: new Limits({ readsPerMinute, writesPerMinute }, clock, parts.log),
    idempotency: new IdempotencyCache(clock),
    ...(bodyMs === undefined ? {} : { bodyMs }),
    hosts,
  })
  return {
    clock,
    keys,
    sessions,
    auditEvents,
    asked,
    logged,
    refusals,
    local: disk.local ?? '',
    live: parts.live,
    parts,
    app,
    key: (...scopes) => keys.make({ name: 'test', scopes, ttlMs: 3_600_000 }).key,
  }
}

export const keyId = (key: string): string => idOf(key) ?? ''
