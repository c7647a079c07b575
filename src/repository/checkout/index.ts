export { ABOUT_TOOLS, checkFor, forProject, lockfileOf, otherManager } from './managers.ts'
export { listsPackage, notInstalled } from './not-installed.ts'
export { dependenciesOf } from './project-files.ts'
