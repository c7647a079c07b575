import type { Fields } from '../../common/index.ts'
import type { SessionEvent, UserTurn } from './session.ts'

/* Describes a coding agent. Each agent has a file in this folder, and a row in `list.ts`. */

/** Command with which a client starts this program. */
export interface ServerEntry {
  readonly command: string
  readonly args: readonly string[]
  /** Variables that the commands need and clients do not pass on. */
  readonly env: Readonly<Record<string, string>>
  /** Undefined if no hooks are wanted. */
  readonly hook: HookCommand | undefined
}

/**
 * Returns the shell command that posts an event from standard input to the node. `form` is the id of the client whose
 * `hookAnswer` formats the answer; the default is Claude Code's format.
 */
export type HookCommand = (form?: string) => string

export type ClientScope = 'user' | 'project'

export interface User {
  readonly home: string
  readonly env: Readonly<NodeJS.ProcessEnv>
}

/** A user in a project. */
export interface ClientPlace extends User {
  readonly project: string
  readonly platform: NodeJS.Platform
}

/** The folder in which a client keeps its own files. */
export interface Home {
  /** Its name in a project, and usually in the home directory: `.claude`. */
  readonly name: string
  /** Returns the user's folder, which a variable may have moved. */
  of(user: User): string
}

/** An entry in a settings file of a client. */
export interface EntryTarget {
  readonly file: string
  readonly format: 'json' | 'toml'
  readonly path: readonly string[]
  readonly entry: object | string
  /** For a hook: how many of our hooks come before it in the same list. */
  readonly position?: number
}

/** A file that only mcp-swarm writes. */
export interface FileTarget {
  readonly file: string
  readonly text: string
}
/** One hook in a list of hooks; `start` is the text of a new file. */
export type HookTarget = FileTarget | (EntryTarget & { readonly start?: string })

export interface Client extends Settings, PrivateFiles, HookForms, Sessions {
  readonly id: string
  readonly title: string
}

/** Tells `connect` and `doctor` where and how a client is set up. */
interface Settings {
  /** Programs that show that the client is installed. */
  readonly programs: readonly string[]
  folders(place: ClientPlace): readonly string[]
  /** Returns the entry for the MCP server, or undefined if the client has no file for this scope. */
  entry(scope: ClientScope, place: ClientPlace, server: ServerEntry): EntryTarget | undefined
  /** Returns more files of the user that need the same entry. */
  otherFiles?(place: ClientPlace): readonly string[]
  /** Returns the hooks for commands, for the start of a session and for the user's prompt. */
  hooks?(scope: ClientScope, place: ClientPlace, hook: HookCommand): readonly HookTarget[]
  /** Returns the rules that let the agent call the read-only tools without asking. Each is a string in a list. */
  permissions?(scope: ClientScope, place: ClientPlace): readonly EntryTarget[]
  /** Message about a step that the user must take before the client runs new hooks. */
  readonly afterHooks?: string
  /** Returns true while the user has not taken that step for any hook. `written`: the files that `connect` wrote. */
  skipsHooks?(place: ClientPlace, written: readonly string[]): boolean
  /** Returns the instructions file that the client reads at the start of a session. */
  instructions(scope: ClientScope, place: ClientPlace): string | undefined
  /** Returns the file that the client reads instead of an instructions file, or that file itself. */
  readsInstead?(file: string): string
  /**
   * Returns the instructions that the client reads only while `file` does not exist, the nearest first. `isOfUser` is
   * true if `file` is in the user's folder of any client.
   */
  fallbacks?(file: string, place: ClientPlace, isOfUser: boolean): readonly string[]
}

/** Names what belongs to one machine, and so is neither synchronised nor captured. Patterns are for lower-case paths. */
interface PrivateFiles {
  readonly home?: Home
  /** The name of its folder in a project, if it has no `home`. */
  readonly projectFolder?: string
  /** Its other folders. */
  readonly settingsFolders?: RegExp
  /** Its settings and hooks outside these folders, with their backups. */
  readonly settingsFiles?: RegExp
  /** Returns files and folders that a variable or a link may have moved, each with a usual path. */
  moved?(user: User): readonly (readonly [path: string | undefined, usual: string])[]
  /** Names of the variables that it sets for its commands. They say nothing about a machine. */
  readonly variables?: RegExp
}

/**
 * Describes how a client's hooks differ from Claude Code's. An event does not name its client, so the members of all
 * clients see every event, and each must leave the events of others alone.
 */
interface HookForms {
  /** Returns true for an event that only this client sends. The next two members apply to such events. */
  isSender?(event: Fields): boolean
  /** Names of the events whose answer cannot carry a text. */
  readonly ignoresTextAt?: readonly string[]
  /** True if only its transcript has the exit code and the folder of a command. */
  readonly endsInTranscript?: true
  /** Returns events with the fields of Claude Code for an event of an entirely different form. */
  hookEvents?(given: Fields): readonly Fields[] | undefined
  /**
   * Returns the fields of Claude Code that the client names or fills differently. Undefined keeps a field, null drops it.
   * Two fields are ours: `reads_background` marks an event whose response is the output so far of a background command,
   * and `background_id` names that command there and in the event of its start.
   */
  hookFields?(event: Fields): Fields
  /** Returns `text` as the client expects it. `usual` is the answer for Claude Code. */
  hookAnswer?(text: string, usual: object): object
  /** Returns the files that an event of an edit tool names. */
  editedIn?(event: Fields): readonly string[] | undefined
  /** Returns whether the arguments of its shell tool ask to run the command outside the sandbox. */
  leavesSandbox?(args: Fields): boolean
  /** Returns the file in which it saved an output that is too long for the event. */
  savedOutput?(response: unknown): SavedOutput | undefined
  readonly output?: OutputForms
}

export interface SavedOutput {
  readonly file: string
  /** Its real path must match, if a command could have printed the notice that names it. */
  readonly allowed?: RegExp
  /** Returns the tool's response with the content of the file. */
  response(content: string): unknown
}

/** Text that a client adds around the output of a command. Lists match at the start of a line. */
export interface OutputForms {
  /** Blocks of any length, which are removed first. */
  readonly block?: RegExp
  /** Whole lines that are removed, in any case. */
  readonly lines?: readonly RegExp[]
  /** Beginnings of lines that are removed, in any case. */
  readonly prefixes?: readonly RegExp[]
  /** Notices for a command that runs in the background, was cancelled, or whose output is cut off. */
  readonly unfinished?: readonly RegExp[]
  /** Beginnings of results in a session for a command that never started or that the user stopped. */
  readonly notStarted?: readonly RegExp[]
  /** Corrects the exit code that a line such as `Exit code 1` states. */
  exitCode?(output: string, stated: number | undefined): number | undefined
}

/** Reads output by the `OutputForms` of all clients. */
export interface OutputReader {
  exitCodeIn(output: string): number | undefined
  withoutWrapping(output: string): string
}

/** Reads a client's transcripts. */
interface Sessions {
  /** Yields the events of each past session of a user. Unreadable files are skipped. */
  sessions?(user: User, output: OutputReader): Iterable<readonly SessionEvent[]>
  /** Returns what the user said or ran in a line of its transcript, for which it calls no hook. */
  userTurn?(line: Fields): UserTurn
}
