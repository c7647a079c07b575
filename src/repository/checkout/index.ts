export { ABOUT_TOOLS, checkFor, forProject, otherManager } from './managers.ts'
export { declaresPackage, explainNotInstalled } from './not-installed.ts'
