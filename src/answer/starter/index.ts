export { CHECKOUT } from './checkout.ts'
export { readGuides } from './guides.ts'
export { idOf, packOf, readEntries } from './pack.ts'
export { lazyStarter, starterOf } from './starter.ts'
