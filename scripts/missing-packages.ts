/**
 * Prints the packages of package-lock.json that this platform needs and that are not installed: npm silently skips an
 * optional package whose download failed.
 */
import { existsSync, readFileSync } from 'node:fs'

/** A value of `os`, `cpu` or `libc`; undefined for any. */
type Wanted = string | readonly string[] | undefined
interface Lock {
  readonly packages: Readonly<Record<string, { cpu: Wanted; libc: Wanted; os: Wanted; optional?: boolean }>>
}

const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8')) as Lock
const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } }
const libc = header.glibcVersionRuntime ? 'glibc' : 'musl'

const fits = (wanted: Wanted, own: string): boolean => wanted === undefined || [wanted].flat().includes(own)

const missing = Object.entries(packages).filter(
  ([folder, { cpu, libc: library, optional, os }]) =>
    optional &&
    os !== undefined &&
    fits(os, process.platform) &&
    fits(cpu, process.arch) &&
    (process.platform !== 'linux' || fits(library, libc)) &&
    !existsSync(`${folder}/package.json`),
)
console.log(missing.map(([folder]) => folder.replace(/^.*node_modules\//, '')).join(' '))
