// Prints the packages of package-lock.json that this platform needs and that are not installed: npm silently skips an
// optional package whose download failed. Runs with the system's Node.js, before the project has its own.
import { existsSync, readFileSync } from 'node:fs'

const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'))
const libc = process.report?.getReport().header.glibcVersionRuntime ? 'glibc' : 'musl'

/** Tests `os`, `cpu` or `libc` of a package: a string, a list, or undefined for any value. */
const fits = (wanted, own) => wanted === undefined || [wanted].flat().includes(own)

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
