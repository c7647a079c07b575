import type { Steps } from '../common/index.ts'
import type { ModuleQuestion } from '../router/index.ts'
import {
  approve,
  block,
  ignore,
  handleJoinRequest,
  listPending,
  createTicket,
  rekey,
  revoke,
  setGuest,
} from './admitting.ts'
import { catchUp, withLagHint } from './catch-up.ts'
import { deleteAnyItem, editAnyItem, getAnyItem, listAnyItems } from './built-in.ts'
import { dismissVersion, mergeVersions, restoreVersion } from './edit.ts'
import { eraseItem } from './erase.ts'
import { itemHistory, itemVersion, listConflicts } from './versions.ts'
import { cancelTask, getTask, listTasks, postTask } from './task-requests.ts'
import { explain, resolve } from './resolve.ts'
import { guide } from './guide.ts'
import { adopt, decideReview, listReview, reportOutcome } from './outcomes.ts'
import type { RequestContext, Restored, RestoreInput } from './request-context.ts'
import { publish, share } from './share.ts'
import {
  drainNode,
  leave,
  listDocuments,
  listSettings,
  readSetting,
  recover,
  removeNode,
  showLeader,
  stepDown,
  writeSetting,
} from './swarm-requests.ts'
import { blockAuthor, getPurge, listBlocked, listPurges, purge, undoPurge } from './purges.ts'

/** The handler of each kind of request. A handler is a generator, or a plain function if it never waits. */
const handlers = {
  resolve,
  guide,
  explain,
  get: getAnyItem,
  list: listAnyItems,
  'catch-up': catchUp,
  share,
  widen: publish,
  edit: editAnyItem,
  delete: deleteAnyItem,
  erase: eraseItem,
  'restore-version': restoreVersion,
  merge: mergeVersions,
  dismiss: dismissVersion,
  versions: itemHistory,
  version: itemVersion,
  conflicts: listConflicts,
  outcome: reportOutcome,
  review: listReview,
  decide: decideReview,
  purge,
  'undo-purge': undoPurge,
  'get-purge': getPurge,
  purges: listPurges,
  block: blockAuthor,
  blocks: listBlocked,

  jobs: (node: RequestContext) => node.jobs(),
  leader: showLeader,
  settings: listSettings,
  documents: listDocuments,
  setting: readSetting,
  'write-setting': writeSetting,
  'step-down': stepDown,
  'remove-node': removeNode,
  'drain-node': drainNode,
  recover,
  leave,

  'join-request': handleJoinRequest,
  newcomers: listPending,
  approve,
  ignore,
  'refuse-join': block,
  ticket: createTicket,
  'set-guest': setGuest,
  revoke,
  rekey,

  'ask-module': ({ askModule }: RequestContext, question: ModuleQuestion): Steps<object> => askModule(question),
  'trusted-work': ({ trust }: RequestContext) => trust.trustedWork(),
  adopt,
  restore: (node: RequestContext, input: RestoreInput): Steps<Restored> => node.restore(input),

  'post-request': postTask,
  'get-request': getTask,
  'list-requests': listTasks,
  'cancel-request': cancelTask,
}

type Handlers = typeof handlers
type InputOf<Handler> = Handler extends (node: RequestContext, input: infer Input) => unknown ? Input : never
type ReplyOf<Reply> = Reply extends Steps<infer Ended> ? Ended : Reply

type HandlerTypes = {
  readonly [Kind in keyof Handlers]: {
    readonly input: InputOf<Handlers[Kind]>
    readonly reply: ReplyOf<ReturnType<Handlers[Kind]>>
  }
}
/** Input and reply of each request, by kind. */
export interface RequestMap extends HandlerTypes {}

export type Request = {
  [Kind in keyof RequestMap]: { readonly kind: Kind; readonly input: RequestMap[Kind]['input'] }
}[keyof RequestMap]

/** Sends a request to the engine. */
export type Ask = <Kind extends keyof RequestMap>(
  kind: Kind,
  input: RequestMap[Kind]['input'],
) => Promise<RequestMap[Kind]['reply']>

type Overrides = {
  readonly [Kind in keyof RequestMap]?: (input: RequestMap[Kind]['input']) => Promise<RequestMap[Kind]['reply']>
}

/** Returns an `Ask` that gives some kinds of requests to `overrides`, and all others to `ask`. */
export const overriding =
  (ask: Ask, overrides: Overrides): Ask =>
  (kind, input) =>
    overrides[kind]?.(input) ?? ask(kind, input)

const TASK_REQUESTS: ReadonlySet<string> = new Set(['post-request', 'get-request', 'list-requests', 'cancel-request'])
export const isAboutTasks = (kind: string): boolean => TASK_REQUESTS.has(kind)

export function* answer(node: RequestContext, kind: keyof Handlers, input: unknown): Steps<unknown> {
  try {
    const reply: object = handlers[kind](node, input as never)
    return Symbol.iterator in reply ? yield* reply as Steps<unknown> : reply
  } catch (error) {
    throw withLagHint(error, node)
  }
}
