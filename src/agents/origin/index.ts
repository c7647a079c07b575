export { withOrigins } from './answers.ts'
export { filesIn } from './changes.ts'
export { FOLDER_CHECK } from './folder-check.ts'
export { Pushes } from './pushes.ts'
