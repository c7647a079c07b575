import { matchesIn } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { hasWord } from '../match/words.ts'
import type { Param } from '../occurrence.ts'
import type { Detail } from '../understand.ts'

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

/** Kinds of values that name something; paths, addresses and numbers differ on every machine. */
const NAMING: ReadonlySet<Param['kind']> = new Set(['name', 'package', 'function'])

/** Packages in conflict, which npm, pnpm, rpm and apt name below a message that is the same for all. */
const CONFLICT =
  /\bpeer(?:Optional| dependency:)? (@?[\w./-]{1,214})@(?:"[^"\n]{0,200}" from (?!the root)(@?[\w./-]{1,214})@)?|^\s{1,8}([\w.+-]{1,214})\S{0,80}(?: [<>=]{1,2} \S{1,40})? is needed by |\bDepends: ([\w.+-]{1,214})/gm
const CONFLICTS_MAX = 2
/** A solution for any conflict. */
const OVERRULES = /peer-dep|install-peers|--force|--nodeps|overrides|resolutions|fix-broken|--skip-broken/
/** A solution for the IPv6 address of localhost. */
const USES_IPV4 = /127\.0\.0\.1|ipv[46]/

/**
 * Returns the values for which the solution is meant: parameters that it names, all names when something is missing
 * and it installs a package, and the packages in conflict unless it is for any.
 */
export function boundTo({ context, primary }: Detail, solution: Item['solution']): readonly string[] {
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
  return [...new Set([...values, ...(isSpecific ? conflicting : []), ...(isIpv6 ? ['::1'] : [])])]
}
