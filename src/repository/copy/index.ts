export { CheckoutCopy } from './copy.ts'
export { type Execute, Installed, isPackageFile, type PackageGroup } from './installed.ts'
