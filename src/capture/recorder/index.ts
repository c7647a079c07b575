export { hashOfSession, Recorder, type Recording } from './recorder.ts'
export { QUIET_AFTER, type SentAdvice, SentTexts } from './sent-texts.ts'
export { obstaclesIn } from './obstacles.ts'
