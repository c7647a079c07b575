export { FILES_MAX } from './disk.ts'
export { Folders, FolderView, readFolders } from './folders.ts'
