export { NO_REPOSITORY, type Repository } from './filter.ts'
export { shapeOfItem } from './item.ts'
export { withoutValues } from './message.ts'
