export { readEndInSession, textIn } from '../agents/clients/index.ts'
export { isOtherFix, narrowestIn } from './applied.ts'
export { Capture, type CaptureMode, type Captured, type CommandRun, type UpgradeRepair } from './capture.ts'
export { causeInWords, fixOf } from './fix.ts'
export { readGitFixes } from './git-fixes.ts'
export {
  editedIn,
  exitCodeIn,
  HOOK_CLIENTS,
  hookAnswer,
  hookEvents,
  isStillRunning,
  leavesSandbox,
  looksFailed,
  ranUntilTimeout,
  readSavedOutput,
  withoutWrapping,
} from './hook-forms.ts'
export { RESULTS } from './reasons.ts'
export {
  type BareCommand,
  bareCommand,
  endByOutput,
  isLooking,
  isTrivial,
  isUpToDate,
  mentionsFailure,
  placeOfError,
} from './shell-line.ts'
export { findAffectedFolders } from './subfolders.ts'
export {
  type PastFix,
  pastFixes,
  type PastRun,
  type PastWay,
  pastWays,
  readSession,
  type Transcript,
  transcripts,
} from './transcripts.ts'
export { AGREED_TAG, fixOfWay, wayIn } from './ways/item.ts'
export { adviceAmong, briefingOf, formIn, type WayAdvice, Ways } from './ways/ways.ts'
export { isSource } from './file-kinds.ts'
export { type CaptureEntry, Captures, errorsIn } from './captures.ts'
export { type WayEvent, WayResults } from './ways/results.ts'
export { holdsEverywhere, type Way } from './ways/difference.ts'
