export { type FolderPeers, Folders, FolderView, readFolders } from './folders.ts'
