export {
  answerForAgent,
  changedForAgent,
  fixForHook,
  guideForAgent,
  itemForAgent,
  memoriesForAgent,
  notesForHook,
  repeatForAgent,
  reportedForAgent,
  sharedForAgent,
  withheldText,
} from './agent.ts'
export { brief, isTeamNote } from './brief.ts'
export type { Guide } from './layout.ts'
export { hintForPrompt } from './prompt.ts'
export {
  answerForTerminal,
  copiesText,
  firstLine,
  factsForTerminal,
  goalForTerminal,
  guideForTerminal,
  pageForTerminal,
  precedentForTerminal,
  indented,
  itemForTerminal,
  itemMarks,
  SIGNS,
  type Terminal,
  warnings,
} from './terminal.ts'
export { commandText, DOUBTS, failedText, lagText, MEMORY_BANDS } from './words.ts'
export { isWorthShowing } from './precedent.ts'
export { layOutTests, testsForHook } from './tests.ts'
