import type { z } from 'zod'
import type { Folders } from '../../agents/folders/index.ts'
import type { LocalParts } from '../../answer/index.ts'
import type { Capture, Ways } from '../../capture/index.ts'
import { Checks } from '../../capture/checks/index.ts'
import type { Comparison } from '../../capture/comparison/index.ts'
import type { Proofs } from '../../capture/proofs/index.ts'
import type { Recorder, SentTexts } from '../../capture/recorder/index.ts'
import type { AuditEvent, AuditFilter, AuditPage, Clock, LogLevel, Visibility } from '../../common/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import type { MemoryOp, MemoryReplies, MemoryStatus } from '../../node/memory/index.ts'
import type { Personalities } from '../../node/personality/index.ts'
import type { Reports, Traffic } from '../../node/reports/index.ts'
import type { Boundary, Projects } from '../../privacy/projects/index.ts'
import type { Precedents } from '../../repository/precedents/index.ts'
import type { Keyring, Sessions } from '../access/index.ts'
import type { Limits, Load } from '../http/index.ts'
import type { Feed } from '../live/index.ts'
import type {
  backupShape,
  restoredShape,
  SettingsFileBody,
  settingsShape,
  SettingsText,
  StatusFacts,
  TokenBody,
  tokenShape,
  ValueOf,
} from '../schemas/index.ts'

/** The audit log. */
export interface AuditPort {
  /** Resolves when the event is on disk. */
  record(auditEvent: AuditEvent): Promise<void>
  read(filter: AuditFilter): Promise<AuditPage>
}

/** Operations that create keys, which need randomness that the pure cores lack. */
export interface SwarmKeys {
  /** Creates a join token; its text is returned once. */
  token(options: NewTokenInput): Promise<MadeToken>
  /** Gives the swarm a new key. Resolves with the end of the old key's validity, milliseconds since 1970. */
  rekey(options: { readonly graceMs: number; readonly actor: string }): Promise<{ readonly until: number }>
}

type NewTokenInput = Omit<z.output<typeof TokenBody>, 'ttl_ms'> & {
  readonly ttlMs: number
  readonly actor: string
}

type MadeToken = Omit<ValueOf<typeof tokenShape>, 'expires'> & { readonly expires: number }

/** A backup that was made or found. */
export type BackupView = ValueOf<typeof backupShape>
export type RestoreView = ValueOf<typeof restoredShape>

export interface RestoreOptions {
  readonly file: string
  readonly anySwarm: boolean
  /** True to restore private items whichever node made the backup. */
  readonly withPrivate: boolean
}

export interface BackupPort {
  /** Without a name the file goes into the node's own folder. */
  make(options: { readonly file: string | undefined; readonly force: boolean }): Promise<BackupView>
  restore(options: RestoreOptions): Promise<RestoreView>
}

/** The user's settings file. Changes take effect at the next start. */
export interface SettingsFilePort {
  read(): Promise<SettingsFileView>
  /** Validates and applies the change, keeping the previous version. Throws SWARM_BAD_INPUT for a refused value. */
  write(change: z.output<typeof SettingsFileBody>): Promise<void>
}

type SettingsFileView = Omit<ValueOf<typeof SettingsText>, 'schema' | 'text'> & { readonly text: string }

/** Access to memories: here, or on a node that has the module. */
export interface MemoryPort {
  ask<Op extends MemoryOp['op']>(op: Extract<MemoryOp, { op: Op }>): Promise<MemoryReplies[Op]>
  /** Returns the keys of a project by the URL of its Git remote; empty without one. */
  projects(url: string | undefined): string[]
  /** Returns the names of the projects that callers have named; empty on a node without the module. */
  projectNames(): readonly string[]
  /** Default visibility of memories and items: the setting `share.visibility`. */
  readonly visibility: Visibility
  /** True when a node with the module can be reached. */
  readonly isThere: () => boolean
  /** Status of this node's own module; null without one. */
  status(): Promise<MemoryStatus | null>
}

/** Everything that operations need from the node. */
export interface NodeParts extends Pick<LocalParts, 'clones' | 'readErrors'> {
  readonly ask: Ask
  /** Like `ask`, but does not count or remember the question again. */
  readonly askAgain: Ask
  readonly facts: () => Promise<StatusFacts>
  /** Wakes an idle Raft group, so that a caller who watches the leader sees its failure at once. */
  readonly checkLeader?: () => void
  readonly audit: AuditPort
  readonly swarmKeys: SwarmKeys
  readonly backups: BackupPort
  /** `speaks`: the personality module is enabled. `voice`: this node's own personality; empty if it has none. */
  readonly personality?: { readonly speaks: boolean; readonly voice: string }
  readonly live: { readonly feed: Feed }
  readonly load: Load
  readonly limits: Limits
  readonly traffic: Traffic
  readonly reports: Pick<Reports, 'all' | 'elsewhere' | 'errorsSharedOf' | 'stages'>
  readonly checks: Pick<Checks, 'add' | 'history' | 'streakOf' | 'summaries' | 'summarise'>
  readonly comparison: Pick<Comparison, 'changed' | 'compare' | 'forecast' | 'solved'>
  readonly proofs: Pick<Proofs, 'background' | 'lastFailed' | 'lastPass' | 'record'>
  readonly folders: Pick<Folders, 'add' | 'confirm' | 'key' | 'list' | 'remove'>
  readonly memory: MemoryPort
  readonly recorder: Pick<
    Recorder,
    'commandOf' | 'editing' | 'ended' | 'flaked' | 'obstacles' | 'settled' | 'starting'
  >
  readonly texts: SentTexts
  readonly capture: Pick<Capture, 'keep' | 'recent' | 'teach'>
  readonly precedents: Pick<Precedents, 'elsewhere' | 'facts' | 'here' | 'prepare'>
  readonly ways: Pick<Ways, 'after' | 'all' | 'before' | 'briefing'>
  readonly boundary: Pick<
    Boundary,
    | 'failed'
    | 'isTeam'
    | 'itemsOf'
    | 'listExposed'
    | 'projectOf'
    | 'release'
    | 'report'
    | 'save'
    | 'withdraw'
    | 'withoutValues'
  >
  readonly projects: Pick<Projects, 'decide' | 'list' | 'nameOf' | 'view' | 'visit'>
  /** Resolves when the record of what has left this node includes the items of earlier releases. */
  readonly ensureAdopted: () => Promise<void>
  /** Returns the socket of another node of this machine, if a project file names that for the folder. */
  readonly otherNodeOf: (folder: string) => string | undefined
  /** Returns why the fixes of commands in a folder are not captured. */
  readonly whyCaptureOff: (folder: string) => Promise<string | undefined>
  /** Returns why the node's folder cannot be read; undefined if it can. */
  readonly unreadable?: () => string | undefined
  /** Every setting of this node with its origin. */
  readonly settings: ValueOf<typeof settingsShape>['settings']
  readonly settingsFile: SettingsFilePort
  readonly keys: Keyring
  readonly sessions: Sessions
  readonly clock: Clock
  readonly version: string
  readonly log: (level: LogLevel, text: string) => void
}

/** The second argument of a handler. */
export interface Parts extends NodeParts {
  readonly personalities: Personalities
}
