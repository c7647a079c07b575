import { parse } from 'node:path'
import { isSkipped, type ProjectSnapshot } from '../repository/snapshots/index.ts'
import { GENERATED } from './steps.ts'

/** Files of settings and keys. */
const SETTINGS =
  /(?:^|\/)\.env|(?:rc|file)$|(?:config|settings)[\w.]*\.(?:[jt]s|php|py|rb)$|\.(?:cfg|conf|env|ini|json|key|mod|pem|properties|tfvars|toml|txt|work|xml|ya?ml|\w+proj)$/
/** Files that a package manager or a test run writes, and documents. */
const NOT_CODE =
  /\.(?:gradle|json|kts|lock\w*|log|md|mod|sum|toml|txt|xml|ya?ml)$|(?:^|\/)(?:Gemfile$|Pipfile$|mix\.exs$|\.pnp\.|(?:\.yarn|coverage|vendor)\/)/

/** Returns whether a file is code that people write, and neither a setting, a document nor generated. */
export const isSource = (file: string): boolean =>
  ![/(?:^|[/\\])\.[^/\\]*$/, SETTINGS, NOT_CODE, GENERATED].some((form) => form.test(file))

/** Returns the ignored files of a snapshot whose edit may be the fix: settings such as `.env`, and code that the problem names. */
export function ignoredThatMatter({ tree: { ignored } }: ProjectSnapshot, problem: string): readonly string[] {
  const named = new Set(problem.match(/[\w-]+/g))
  const isNamed = (file: string): boolean => named.has(parse(file).name) && isSource(file) && !file.endsWith('/')
  return ignored.filter((file) => (SETTINGS.test(file) || isNamed(file)) && !isSkipped(file))
}
