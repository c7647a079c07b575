export { type Amendment, Boundary, type Place, type Saved } from './boundary.ts'
export { Colleagues, Workers } from './colleagues.ts'
export { type Exposed, exposedFixes } from './exposed.ts'
export { keptByFile, Projects, ProjectView } from './projects.ts'
