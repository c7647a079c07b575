import { basename, join } from 'node:path'
import { shortHash } from '../common/index.ts'
import { listNames, relativePath } from '../common/files/index.ts'
import { isFile, readProjectFile } from './files.ts'
import { findRoot } from './location.ts'

/* Reads the files that decide how a command behaves, in its folder and at the root. */

const FILES_MAX = 40
/** Larger files are unlikely to be configuration. */
const FILE_BYTES_MAX = 256 * 1024

/** Those that often hold secrets are left out. */
const CONFIGURATION =
  /^(?:tsconfig.*\.json|jsconfig\.json|.*\.config\.(?:[cm]?[jt]s|json)|\.(?:babel|eslint|mocha|swc|prettier)rc(?:\..+)?|\.(?:nvmrc|node-version|python-version|ruby-version|tool-versions)|rust-toolchain(?:\.toml)?|pyproject\.toml|pytest\.ini|setup\.cfg|tox\.ini|conftest\.py|Makefile|Dockerfile|(?:docker-)?compose\.ya?ml|go\.work|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?|phpunit\.xml(?:\.dist)?)$/
/** Files whose variables many programs load. */
const ENV_FILE = /^\.env(?:\.(?!(?:example|sample|template)$)[\w-]+)?$/
/** An assignment with its value, which may have several lines in quotes. */
const ASSIGNMENT = /^[ \t]*(?:export[ \t]+)?([A-Za-z]\w*)[ \t]*=[ \t]*(?:"(?:[^"\\]|\\[^])*"?|'[^']*'?|`[^`]*`?|.*)/gm
/** The last line of a key that is not in quotes. Its padding looks like an assignment. */
const BASE64_END = /^\s*(?=\w*[a-z])\w+={1,2}\s*$/

/** Returns a hash of each file of settings by its path from the root, and the names of the variables in `.env` files. */
export function readConfiguration(cwd: string) {
  const root = findRoot(cwd)
  const all = [...new Set([root, cwd])].flatMap((folder) => listNames(folder).map((name) => join(folder, name)))
  const like = (pattern: RegExp): readonly string[] =>
    all.filter((file) => pattern.test(basename(file)) && isFile(file))
  const hashes = like(CONFIGURATION)
    .slice(0, FILES_MAX)
    .map((file) => [relativePath(root, file), shortHash(readProjectFile(file, FILE_BYTES_MAX), 8)])
  const variables = like(ENV_FILE)
    .flatMap((file) => [...readProjectFile(file, FILE_BYTES_MAX).matchAll(ASSIGNMENT)])
    .flatMap(([line, name = '']) => (BASE64_END.test(line) ? [] : name))
  return { hashes: Object.fromEntries(hashes) as Readonly<Record<string, string>>, variables }
}
