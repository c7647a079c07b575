export { Coordinator, type CoordinatorParts, sleepsAtTimes } from './coordinator.ts'
export type { LeaveResult, RecoveryPoint } from './moves.ts'
export { type CoordinationEffect, coordinationMessages, type LeaderReply } from './messages.ts'
export { nodeOfMember } from './cluster-history.ts'
export type { GroupMember } from './group-member.ts'
export {
  checkSetting,
  checkSettingKey,
  isDocumentKey,
  patternsIn,
  SWARM_SETTINGS,
  swarmSettingFields,
} from './commands.ts'
export { settingOf, type SwarmState, versionOf } from './state.ts'
