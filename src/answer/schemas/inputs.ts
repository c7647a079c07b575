import type { z } from 'zod'
import type { Fields, ItemId } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import type { Environment, ErrorReport } from '../../resolve/index.ts'
import type { NewTask, TaskOwner } from '../../swarm/router/tasks/index.ts'
import type { DeepReadonly } from './answers.ts'
import type { ShareBody } from './new-item.ts'

/** A question from a caller or from another node. */
interface Question {
  /** URL of the project's git remote. Items that are shared with this project are offered too. */
  readonly project?: string | undefined
  /** Keys of the project instead of its URL, in questions from other nodes. */
  readonly projects?: readonly string[] | undefined
  /** The caller's folder on this machine; built-in commands are fitted to its project. Never stored or sent. */
  readonly folder?: string | undefined
  /** True if the answer may be stored on other nodes, so it must not contain private items. */
  readonly forOthers?: boolean | undefined
  /** The asker is this node's own user, who gets the values of its items. */
  readonly withValues?: boolean | undefined
  /** Do not ask other nodes. */
  readonly isLocal?: boolean | undefined
  /** Id of the request, for the logs of the nodes that are asked. */
  readonly trace?: string | undefined
  /** Interface and agent that asked; stored with the receipt. */
  readonly via?: string | undefined
  readonly agent?: string | undefined
}

export interface ResolveInput extends Question {
  /** Terminal text, as it was printed. */
  readonly text?: string | undefined
  readonly report?: ErrorReport | undefined
  readonly command?: string | undefined
  readonly exitCode?: number | undefined
  /** The environment of the error. Fixes for another one come last, with a note. */
  readonly env?: Environment | undefined
  /** The folder of the home directories that redaction has replaced with `~`, in a durable request. */
  readonly homes?: string | undefined
  /** Keys of the projects of which the caller has a clone on this machine. Never stored or sent. */
  readonly clones?: readonly string[] | undefined
  /** Fixes in the answer: 1 to 10, by default 3. */
  readonly limit?: number | undefined
  /** Show only known fixes. */
  readonly strict?: boolean | undefined
  /** Leave out the built-in fixes, which take half of the time. */
  readonly isOfTeam?: boolean | undefined
  /** The project whose standing decides whether peers learn that this error occurred: see `ErrorCounts`. */
  readonly origin?: string | undefined
}

/** Input for a new item. The node adds version, provenance and the fields of the error. */
export interface NewItem extends Omit<DeepReadonly<z.output<typeof ShareBody>>, 'source'> {
  readonly source: Item['provenance']['source']
  /** Installed package versions; the packages that the error names become part of `applies`. */
  readonly installed?: Readonly<Record<string, string>> | undefined
  /** Content of an exported item. It is kept as it is, because an edit allows more than the input for a new item. */
  readonly content?: (Fields & Pick<Item, 'error'>) | undefined
  /** The exported form of an imported item; `restore` lets it replace newer versions. */
  readonly imported?: (ExportMetadata & { readonly restore: boolean }) | undefined
  /** What this node notes about the item, beside it. */
  readonly addition?: NewAddition | undefined
}

interface NewAddition {
  /** The name of the project in which it was made. */
  readonly project?: string | undefined
  /** The item with its values, if it is an automatic one and this is its shape. */
  readonly whole?: NewItem | undefined
  /** The same as the `values` of an export. */
  readonly values?: Fields | undefined
  /** It is saved as a private item until its project is a team project. */
  readonly waits?: boolean | undefined
}

/** Metadata of an exported item; empty for lines that were written by hand. */
export interface ExportMetadata {
  readonly id?: ItemId | undefined
  /** The exported version, 16 hex digits. */
  readonly version?: string | undefined
  /** Time of that version, milliseconds since 1970. */
  readonly at?: number | undefined
  readonly scope?: Item['scope']
  /** Key of a section of a page. Its `id` is of an import with the same visibility. */
  readonly section?: string | undefined
  /** Key of that section on all machines; a salted hash of it is stored with the item. */
  readonly section_key?: string | undefined
  /** True to look for an item with that key, because the importer does not know its id. */
  readonly find?: boolean | undefined
}

/** Input for a guide. The goal is the title by default, and steps without an id get one. */
export type NewGuide = NonNullable<NewItem['guide']>

/** Input for widening an item's visibility. */
export interface WidenInput {
  readonly id: ItemId
  readonly visibility: 'project' | 'swarm'
  readonly project?: string | undefined
  /** No person has asked for it: the item has waited for its project. */
  readonly isAutomatic?: boolean | undefined
}

export interface GuideInput extends Question {
  /** The goal in plain words; not needed with an id. */
  readonly goal?: string | undefined
  /** Shows this guide. */
  readonly id?: ItemId | undefined
  /** Languages, frameworks and tools of the project. */
  readonly stack?: readonly string[] | undefined
  /** The asker's system. A guide for another one is only similar. */
  readonly env?: Pick<Environment, 'os'> | undefined
  /** Shows only this step, counted from 1. */
  readonly step?: number | undefined
}

/** The caller of a durable task. Other keys do not see its tasks. */
export type TaskCaller = Omit<TaskOwner, 'owner'>
/** `Input` with a local caller as its asker. */
export type WithCaller<Input> = Omit<Input, 'asker'> & { readonly asker: TaskCaller }

/** A durable task, as it is posted. */
export interface NewTaskRequest extends Pick<NewTask, 'kind' | 'name' | 'tokens' | 'withinMs'> {
  readonly input: ResolveInput | GuideInput
}
