export { compareWithPages, type ItemOf, readPageFixes } from './errors.ts'
export { findPages } from './files.ts'
export { findEditedPage, findPage } from './goals.ts'
export { readPage } from './read.ts'
