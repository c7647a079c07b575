export {
  approve,
  block,
  createTicket,
  guestDecision,
  handleJoinRequest,
  ignore,
  listPending,
  rekey,
  revoke,
  setGuest,
} from './admitting.ts'
export {
  LeaderReporter,
  leaderView,
  LearnedReporter,
  type NodeEvent,
  reportConflicts,
  Stage,
  syncStatus,
} from './node-status.ts'
export { PeerRateLimiter } from './peer-rate-limiter.ts'
export { askReport, type Reporter, reportModule, serveReport } from './peer-reports.ts'
export { type SimilarGroup, similarGroups, SwarmJobs } from './swarm-jobs.ts'
export {
  ban,
  drainNode,
  leave,
  listDocuments,
  listSettings,
  membersOf,
  readSetting,
  recover,
  redeem,
  removeNode,
  sendCommand,
  showLeader,
  stepDown,
  writeSetting,
} from './swarm-requests.ts'
export { cancelTask, getTask, listTasks, ownerOf, postTask, type TaskRequestView } from './task-requests.ts'
export { decode, type Decoded, encode, isFor, isRoutine, type Message, streamClassOf } from './wire.ts'
