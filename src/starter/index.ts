export { readGuides } from './guides.ts'
export { packOf, readEntries } from './pack.ts'
export { orBuiltIn, Starter, starterOf, withStarter } from './starter.ts'
