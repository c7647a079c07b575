export { Folders, FolderView, readFolders } from './folders.ts'
