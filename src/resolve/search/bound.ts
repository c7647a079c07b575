import { matchesIn } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { NAMING } from '../match/names.ts'
import { highestVersion, namesVersion } from '../match/numbers.ts'
import { hasWord } from '../match/words.ts'
import type { Detail } from '../understand.ts'
import type { Shown } from './meta.ts'

/** Shorter values occur in any sentence. */
const VALUE_CHARS_MIN = 3
/** Messages about something missing, whose name decides the fix. */
const MISSING =
  /not found|cannot find|can't find|could not find|no module|no such|missing|unresolved|not installed|unknown command/i
/** An install command of a package manager. */
export const INSTALL = String.raw`\b(?:npm|pnpm|yarn|bun|pip3?|pipx|uv|poetry|conda|apt|apt-get|dnf|yum|apk|brew|pacman|port|snap|nix-env|choco|winget|cargo|gem|go|composer)\s+(?:pip\s+)?(?:install|add|i|get|require|-S)\s+(?:-\S+\s+)*`
/** The same with a package name. */
const INSTALLS = new RegExp(
  String.raw`${INSTALL}(?!\S*<|(?:again|and|or|to|in|on|with|from|the|then|for|first|once)\b)[\w@]`,
  'i',
)

/** A name with a capital letter within a sentence: "any Python installation", "`User: Serialize`". */
const PROPER_NAME = /(?<=[a-z] |[`'][A-Z]\w{0,80}: )[A-Z][a-z]\w{1,80}/g
/** The name of a file, without folder and extension. */
const STEM = /(?:^|[/\\])(?!package\.|index\.|main\.)([\w-]{4,80})(?:\.\w{1,8})?$/
const PACKAGE_FOLDER = /(?<=node_modules[/\\])(?:@[\w.-]{1,80}[/\\])?\w[\w.-]{2,80}/g
/** Such names that are kept: the data of an item in the index is limited. */
const PARTS_MAX = 8

/** Packages in conflict, which npm, pnpm, rpm and apt name below a message that is the same for all. */
const CONFLICT =
  /\bpeer(?:Optional| dependency:)? (@?[\w./-]{1,214})@(?:"[^"\n]{0,200}" from (?!the root)(@?[\w./-]{1,214})@)?|^\s{1,8}([\w.+-]{1,214})\S{0,80}(?: [<>=]{1,2} \S{1,40})? is needed by |\bDepends: ([\w.+-]{1,214})/gm
const CONFLICTS_MAX = 2
/** A solution for any conflict. */
const OVERRULES = /peer-dep|install-peers|--force|--nodeps|overrides|resolutions|fix-broken|--skip-broken/
/** A solution for the IPv6 address of localhost. */
const USES_IPV4 = /127\.0\.0\.1|ipv[46]/

/**
 * Returns the values for which the solution is meant: those that it names, all names when something is missing
 * and it installs a package, the packages in conflict unless it is for any, and the version of the error.
 */
export function boundTo(detail: Detail, solution: Item['solution']): Pick<Shown, 'bound' | 'version'> {
  const { context, primary } = detail
  const said = [solution?.action, ...(solution?.commands ?? []).map(({ run }) => run)].join('\n').toLowerCase()
  const installs = MISSING.test(primary?.message ?? '') && INSTALLS.test(said)
  const values = (primary?.params ?? [])
    .filter(({ kind, value }) =>
      installs && NAMING.has(kind) ? true : value.length >= VALUE_CHARS_MIN && said.includes(value.toLowerCase()),
    )
    .map(({ value }) => value.toLowerCase())
  const conflicting = matchesIn(context, CONFLICT)
    .flatMap(([, ...names]) => names.flatMap((name: string | undefined) => name?.toLowerCase() ?? []))
    .slice(0, CONFLICTS_MAX)
  const isSpecific = !OVERRULES.test(said) || conflicting.some((name) => hasWord(said, name))
  const isIpv6 = primary?.params.some(({ value }) => /^\[?::1\b/.test(value)) === true && USES_IPV4.test(said)
  const parts = [
    ...(primary?.message.split('. ', 1)[0]?.match(PROPER_NAME) ?? []),
    ...(primary?.params ?? []).flatMap(({ kind, value }) => (kind === 'path' ? (STEM.exec(value)?.[1] ?? []) : [])),
    ...(context.match(PACKAGE_FOLDER) ?? []),
  ]
    .map((name) => name.toLowerCase())
    .filter((name) => hasWord(said, name))
    .slice(0, PARTS_MAX)
  return {
    bound: [...new Set([...values, ...parts, ...(isSpecific ? conflicting : []), ...(isIpv6 ? ['::1'] : [])])],
    version: namesVersion(said) ? highestVersion(detail) : undefined,
  }
}
