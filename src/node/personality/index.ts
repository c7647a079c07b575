export { candidates, chosen, isCrowded, readChoices, storedChoices } from './choice.ts'
export { messageFor, occasionOf } from './message.ts'
export { Personality } from './personality.ts'
export { LANGUAGE, localise, PERSONALITY_NAME } from './voice.ts'
export { BOUNDARIES, promptOf } from './prompt.ts'
export { readRecord, shippedRecord, written } from './record.ts'
export { isShipped, SHIPPED } from './shipped.ts'
export {
  CHOICES_KEY,
  type Existing,
  existing,
  keyOf,
  Personalities,
  PREFIX,
  projectTag,
  promptShown,
  storedIn,
  type StoredPersonality,
} from './personalities.ts'
