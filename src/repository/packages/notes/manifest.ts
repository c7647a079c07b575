import { satisfies } from 'semver'
import { fields } from '../../../common/index.ts'
import type { FailureText } from './names.ts'
import { mainEntryOf, reachedFrom, subpathsOf, targetsOf } from './sources.ts'

/* The fields of a `package.json` that explain an error. */

interface Question extends FailureText {
  readonly root: string
  readonly manifest: Readonly<Record<string, unknown>>
  readonly name: string
  /** The names of the error. */
  readonly names: readonly string[]
}

/** Entries of `exports` that are listed, and that are searched for a name. */
const LISTED_MAX = 8
const SEARCHED_MAX = 24

const MISSING = /is not a (?:function|constructor)|of undefined|export named|no exported member|not exported/
const REEXPORT = /export \* from ['"](\.[^'"\n]*)['"]/g

const publicSubpaths = ({ manifest }: Question): readonly string[] =>
  Object.keys(subpathsOf(manifest)).filter((path) => !/^\.$|\.(?:json|js)$/.test(path))

function engines({ manifest, output }: Question): string | undefined {
  const range = fields(manifest['engines'])['node']
  const running = /\bNode\.js v(\d+\.\d+\.\d+)/.exec(output)?.[1]
  if (typeof range !== 'string' || running === undefined || satisfies(running, range)) return undefined
  return `engines: needs Node.js ${range}, and this is ${running}`
}

function closedSubpath(question: Question): string | undefined {
  const { manifest, message, name } = question
  const path = new RegExp(`['"](?:${RegExp.escape(name)}|(?<=subpath ')\\.)(/[^'"]+)['"]`).exec(message)?.[1]
  const all = Object.keys(subpathsOf(manifest))
  if (path === undefined || all.length === 0 || !message.includes(name)) return undefined
  if (all.some((one) => one === `.${path}` || (one.includes('*') && `.${path}`.startsWith(one.split('*')[0] ?? ''))))
    return undefined
  const others = publicSubpaths(question)
  const listed = ['.', ...others.slice(0, LISTED_MAX), ...(others.length > LISTED_MAX ? ['…'] : [])]
  return `exports: has no .${path}, only ${listed.join(', ')}`
}

function movedName(question: Question): string | undefined {
  const { manifest, message, name, names, root } = question
  const [missing] = names
  if (missing === undefined || !MISSING.test(message)) return undefined
  const has = (entry: string, pattern: RegExp): boolean =>
    reachedFrom(root, entry, REEXPORT).some(({ text }) => pattern.test(text))
  const word = `(?<![\\w$])${RegExp.escape(missing)}(?![\\w$])`
  const exported = new RegExp(`^export (?:(?:\\w+ )+${word}|(?:type )?\\{[^}]*${word}\\s*[,}])`, 'm')
  const subpaths = publicSubpaths(question).slice(0, SEARCHED_MAX)
  const main = mainEntryOf(manifest)
  // The names of an entry are unknown if it cannot be read, or passes on those of another package.
  const mayHave = new RegExp(`${word}|export \\* from ['"][^.]|exports = require`)
  if (subpaths.length === 0 || !has(main, /./) || has(main, mayHave)) return undefined
  const found = subpaths.find((path) => has(targetsOf(subpathsOf(manifest)[path])[0] ?? '', exported))
  return found && `exports: \`${missing}\` is not in the main entry, but in \`${name}${found.slice(1)}\``
}

function onlyModule({ manifest, message, output }: Question): string | undefined {
  const main = JSON.stringify(subpathsOf(manifest)['.'] ?? manifest['main'] ?? '')
  if (manifest['type'] !== 'module' || /"require"|\.cjs"/.test(main)) return undefined
  const isRefused = /ERR_REQUIRE_(?:ESM|ASYNC)|import statement outside|token 'export'|TS1479|No "exports" main/.test(
    output,
  )
  const isRequired = /is not a (?:function|constructor)/.test(message) && output.includes('modules/cjs/loader')
  if (!isRefused && !isRequired) return undefined
  return 'type: only an ES module; with `require()`, a default export is under `.default`'
}

function noCommand({ manifest, message, name }: Question): string | undefined {
  const isMissing =
    message.includes('could not determine executable') ||
    new RegExp(`${RegExp.escape(name)}: (?:command )?not found`).test(message)
  return isMissing && manifest['bin'] === undefined ? 'bin: this version has no command' : undefined
}

export const manifestNotes = (question: Question): readonly string[] =>
  [engines, closedSubpath, movedName, onlyModule, noCommand]
    .flatMap((rule) => rule(question) ?? [])
    .map((note) => `package.json ${note}`)
