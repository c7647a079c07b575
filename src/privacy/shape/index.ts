export { NO_REPOSITORY, type Repository, withPackages } from './filter.ts'
export { shapeOfItem } from './item.ts'
export { withoutValues } from './message.ts'
