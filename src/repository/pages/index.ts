export { itemsOf, withPageFixes } from './errors.ts'
export { pagesAround } from './files.ts'
export { editedPageOf, pageFor } from './goals.ts'
export { textOfPage } from './read.ts'
