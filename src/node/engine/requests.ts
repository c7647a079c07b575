import { explain, guide, resolve } from '../../answer/items/index.ts'
import type { Steps } from '../../common/index.ts'
import {
  adopt,
  adoptItem,
  blockAuthor,
  catchUp,
  decideReview,
  deleteAnyItem,
  dismissVersion,
  editAnyItem,
  eraseItem,
  getAnyItem,
  getPurge,
  itemHistory,
  itemVersion,
  listAnyItems,
  listBlocked,
  listConflicts,
  listPurges,
  listRead,
  listReview,
  listWithdrawalsPending,
  markRead,
  mergeVersions,
  ownOutcome,
  publish,
  purge,
  readValues,
  reportOutcome,
  reshapeItem,
  restoreVersion,
  share,
  undoOutcome,
  undoPurge,
  withLagHint,
} from '../../knowledge/requests/index.ts'
import {
  approve,
  askReport,
  block,
  cancelTask,
  createTicket,
  drainNode,
  getTask,
  handleJoinRequest,
  ignore,
  leave,
  listDocuments,
  listPending,
  listSettings,
  listTasks,
  postTask,
  readSetting,
  recover,
  rekey,
  removeNode,
  revoke,
  setGuest,
  showLeader,
  stepDown,
  writeSetting,
} from '../../swarm/requests/index.ts'
import type { ModuleQuestion } from '../../swarm/router/index.ts'
import type { RequestContext, Restored, RestoreInput } from './context/index.ts'

/** Requests that write an item or its outcome. Their replies have a note for the author. */
const changes = {
  share,
  widen: publish,
  edit: editAnyItem,
  delete: deleteAnyItem,
  erase: eraseItem,
  'restore-version': restoreVersion,
  merge: mergeVersions,
  dismiss: dismissVersion,
  outcome: reportOutcome,
}

/** Requests that write whose items are trusted. */
const verdicts = {
  'undo-outcome': undoOutcome,
  decide: decideReview,
  purge,
  'undo-purge': undoPurge,
  block: blockAuthor,
  'mark-read': markRead,
  'adopt-item': adoptItem,
  reshape: reshapeItem,
}

/** Requests that the leader decides, and that have no effect unless the swarm accepts this node. */
const decisions = {
  'write-setting': writeSetting,
  'remove-node': removeNode,
  'drain-node': drainNode,
  'set-guest': setGuest,
}

export const isChange = (kind: string): boolean => Object.hasOwn(changes, kind)
export const isDecision = (kind: string): boolean => Object.hasOwn(decisions, kind)
/** Returns whether a request writes a revision on this node. Such requests are refused while it is overloaded. */
export const writesKnowledge = (kind: string): boolean => isChange(kind) || Object.hasOwn(verdicts, kind)

/** The handler of each kind of request. A handler is a generator, or a plain function if it never waits. */
const handlers = {
  ...changes,
  ...verdicts,
  ...decisions,

  resolve,
  guide,
  explain,
  get: getAnyItem,
  list: listAnyItems,
  values: readValues,
  read: listRead,
  withdrawals: listWithdrawalsPending,
  'catch-up': catchUp,
  versions: itemHistory,
  version: itemVersion,
  conflicts: listConflicts,
  'own-outcome': ownOutcome,
  review: listReview,
  'get-purge': getPurge,
  purges: listPurges,
  blocks: listBlocked,

  jobs: (node: RequestContext) => node.jobs(),
  leader: showLeader,
  settings: listSettings,
  documents: listDocuments,
  setting: readSetting,
  'step-down': stepDown,
  recover,
  leave,

  'join-request': handleJoinRequest,
  newcomers: listPending,
  approve,
  ignore,
  'refuse-join': block,
  ticket: createTicket,
  revoke,
  rekey,

  'ask-module': ({ askModule }: RequestContext, question: ModuleQuestion): Steps<object> => askModule(question),
  'ask-report': askReport,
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
