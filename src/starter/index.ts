export { readGuides } from './guides.ts'
export { packOf, readEntries } from './pack.ts'
export { readSamples, readTrials, type Step, type Trial } from './trials.ts'
export { orBuiltIn, Starter, starterOf, withStarter } from './starter.ts'
