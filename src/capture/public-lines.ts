import { basename } from 'node:path/posix'
import type { FileChange } from '../repository/index.ts'
import { mayHavePassword } from './steps.ts'

/* Decides which edits others may see: plain settings, declarations of build tools, and imports of a standard library. */

export interface PublicLine {
  /** Path from the project's root: the name alone may fit several files. */
  readonly file: string
  readonly line: string
  /** The line that it replaced. */
  readonly replaced?: string | undefined
}

const LINES_MAX = 4
/** A path outside the project, which only a transcript can have. It may name a person or another project. */
const OUTSIDE = /^(?:[a-z]:|\.\.)?[/\\]/i

const SETTINGS =
  /^(?:package\.json|[jt]sconfig.*\.json|\.(?:babel|eslint|mocha|nyc|prettier|swc)rc(?:\.json)?|pyproject\.toml|setup\.cfg|tox\.ini|pytest\.ini|requirements.*\.txt|Cargo\.toml|go\.mod|composer\.json|Gemfile|Makefile|CMakeLists\.txt|\.nvmrc|\.(?:java|node|python|ruby|terraform|tool)-versions?|rust-toolchain.*)$/
/** `"key": value`, `key = value`, `package==1.2` or a version alone. */
const PLAIN_SETTING =
  /^\s*["']?[\w@/.:-]{1,80}["']?(?:\s*(?:[:+?]?=|:|[<>~^!]=?|==)\s*\[?["']?[\w@/.^~<>=*+ -]{1,60}["']?\]?)?,?\s*$/
/** Variables of a Makefile that configure tools. Any other may hold a password or a host of the project. */
const MAKE_TOOL_VARIABLE = /^\s*(?:\w*(?:FLAGS|LIBS)|CC|CXX|SHELL|\.PHONY)\b/
/** A setting with the name of a secret, unless its value is a version, or on or off. */
const SECRET_SETTING =
  /^[^:=]*(?:pass|pw|secret|token|key|auth|credential)[^:=]*[:=]+(?![=\s"']*(?:[\^~<>=]*\d+\.[\d.x*]+|true|false)["',\s]*$)/i
/** A login in the form `user/password@host`, as Oracle has it. */
const LOGIN = /(?<![\w@/.-])\w+\/[^\s@/]+@[a-z]/i
/** A line that an import may replace. */
const ANY_IMPORT = /^\s*(?:#include|use |import |from |const .*require\()/
const PYTHON =
  'os|sys|re|json|math|time|random|datetime|collections|itertools|functools|typing|pathlib|subprocess|logging|string|decimal|uuid|copy|csv|io|enum|dataclasses|asyncio|threading|tempfile|shutil|glob|hashlib|base64|argparse|urllib|unittest|sqlite3'
const STANDARD_IMPORT = new RegExp(
  [
    String.raw`#include\s*<[\w./+]+>`,
    String.raw`use\s+std::[\w:{}, *]+;`,
    String.raw`import\s+(?:static\s+)?java\.[\w.*]+;`,
    String.raw`import\s+(?:${PYTHON})(?:\.\w+)*`,
    String.raw`from\s+(?:${PYTHON})(?:\.\w+)*\s+import\s+[\w, ]+`,
    String.raw`import\s+[\w*{}, ]+\s+from\s+["']node:[\w/]+["'];?`,
    String.raw`const\s+[\w{}, ]+\s*=\s*require\(["']node:[\w/]+["']\);?`,
  ]
    .map((one) => String.raw`^\s*${one}\s*$`)
    .join('|'),
)

/**
 * Lines of build files that name only packages and versions, by file. None of the patterns can match a password or a
 * private address.
 */
const DECLARATIONS: readonly (readonly [file: RegExp, ...lines: RegExp[]])[] = [
  [
    /^build\.gradle(?:\.kts)?$/,
    /^(?:api|classpath|kapt|ksp|annotationProcessor|(?:test)?(?:implementation|compile(?:Only)?|runtime(?:Only)?))[ (]+(?:platform\()?["'][\w.-]+:[\w.-]+(?::[\w.+-]+)?["']\)*$/i,
    /^(?:mavenCentral|google|useJUnitPlatform)\(\)$/,
    /^(?:(?:source|target)Compatibility|(?:compile|min|target)Sdk(?:Version)?|jvmTarget)[ =]+(?:JavaVersion\.VERSION_[\d_]+|["']?[\d.]+["']?)$/,
  ],
  [/^gradle\.properties$/, /^(?:android|kotlin|org\.gradle)\.[\w.]+=(?:true|false|-Xmx\d+[gm])$/i],
  [
    /^gradle-wrapper\.properties$/,
    /^distributionUrl=https\\?:\/\/services\.gradle\.org\/distributions\/gradle-[\d.]+-(?:all|bin)\.zip$/,
  ],
  [/^libs\.versions\.toml$/, /^[\w-]+ = "\d+(?:\.\d+){1,3}"$/],
  [
    /^pom\.xml$/,
    /^<dependency>(?:<(groupId|artifactId|version|scope)>[\w.-]+<\/\1>)+<\/dependency>$/,
    /^<(maven\.compiler\.\w+|[\w.-]+[.-]version)>\d[\w.-]*<\/\1>$/,
  ],
  [
    /^CMakeLists\.txt$/,
    /^(?:target_link_libraries|find_package|cmake_minimum_required|enable_language)\([\w:.+ -]+\)$/,
    /^set\(CMAKE_\w+ (?:ON|OFF|\d+)\)$/,
  ],
  [/^go\.mod$/, /^(?:go |toolchain go)\d[\d.]*$/],
  [/^[jt]sconfig.*\.json$/, /^"(?:lib|types)": \[(?:"[\w@/.-]+"(?:, ?|(?=\])))+\]$/],
  [
    /^(?:pyproject\.toml|setup\.cfg|tox\.ini|pytest\.ini)$/,
    /^\[(?:pytest|tool[.:](?:pytest|mypy|ruff|setuptools)[\w.]*)\]$/,
  ],
  [/^Gemfile$/, /^gem ["'][\w-]+["'](?:, ["'][~<>= \d.]+["'])*$/, /^ruby ["'][~<>= \d.]+["']$/],
  [/^Podfile$/, /^(?:# ?)?platform :\w+, ["'][\d.]+["']$/],
  [/^pubspec\.yaml$/, /^\w+: ["']?(?:[\^<>=]{0,2}\d+\.\d+\.\d+(?:\+\d+)? ?){1,2}["']?$/],
  [/^mix\.exs$/, /^elixir: "[~<>= \d.]+"$/, /^\{:\w+, "[~<>= \d.]+"\}$/],
  [/^global\.json$/, /^"version": "[\d.]+"$/, /^"rollForward": "[a-z]+"$/i],
  [/^Cargo\.toml$/, /^[\w-]+ = \{ version = "[\d.]+"(?:, default-features = false|, features = \[[\w", /-]*\])* \}$/],
  [
    /\.[cf]sproj$/,
    /^<PackageReference Include="[\w.]+" Version="\d[\w.*-]*" ?\/>$/,
    /^<(TargetFramework|LangVersion)>[\w.]+<\/\1>$/,
  ],
]

/** A gap that no setting has. The patterns above take cubic time in its length. */
const LONG_GAP = /\s{100}/

const isPublic = (file: string, line: string): boolean => !LONG_GAP.test(line) && hasPublicForm(file, line)

const hasPublicForm = (file: string, line: string): boolean =>
  STANDARD_IMPORT.test(line) ||
  DECLARATIONS.some(([name, ...forms]) => name.test(file) && forms.some((form) => form.test(line))) ||
  (SETTINGS.test(file) &&
    PLAIN_SETTING.test(line) &&
    !mayHavePassword(line) &&
    !LOGIN.test(line) &&
    (file === 'Makefile' ? MAKE_TOOL_VARIABLE.test(line) : !SECRET_SETTING.test(line)))

/** Returns the added lines if all of them are public, else none: a part of a fix would mislead. */
export function publicLines(edited: readonly FileChange[]): readonly PublicLine[] {
  const found = edited.map(linesOf)
  const lines = found.flatMap((some) => some ?? [])
  return found.includes(undefined) || lines.length > LINES_MAX ? [] : lines
}

/** Returns undefined for an edit that is not public. */
function linesOf(changed: FileChange): readonly PublicLine[] | undefined {
  const file = basename(changed.file)
  const [before, after] = [statementsIn(file, changed.removed), statementsIn(file, changed.added)]
  // In JSON, the line above a new last one gets a comma.
  const isKept = (line: string): boolean => file.endsWith('.json') && before.includes(line) && after.includes(line)
  const [added, removed] = [after.filter((line) => !isKept(line)), before.filter((line) => !isKept(line))]
  const isReplaced = removed.length === added.length && removed.every((line) => isPublic(file, line))
  const isSuperseded = (line: string): boolean =>
    SETTINGS.test(file) ? added.some((one) => nameOf(one) === nameOf(line)) : ANY_IMPORT.test(line)
  // The shared text lists added lines, so it must not depend on a removal that it does not mention.
  const hidesRemoval = !isReplaced && !removed.every(isSuperseded)
  if (hidesRemoval || OUTSIDE.test(changed.file) || !added.every((line) => isPublic(file, line))) return undefined
  return added.map((line, at) => ({ file: changed.file, line, replaced: isReplaced ? removed[at] : undefined }))
}

/** Returns the key of a setting, or the name of a dependency. */
const nameOf = (line: string): string | undefined => /^(?:gem )?["']?[\w@/.-]+/.exec(line)?.[0]

/** A comment in JSON, after a setting or on a line of its own. A path such as `src/**` has no space before its slash. */
const JSON_COMMENT = /(?:^|\s)(?:\/\/|\/\*.*\*\/\s*$).*/
const COORDINATES = ['groupId', 'artifactId', 'version', 'scope']

/** Returns lines without indentation, comment or trailing comma. A complete Maven dependency becomes one line. */
function statementsIn(file: string, lines: readonly string[]): readonly string[] {
  const code = file.endsWith('.json') ? lines.map((line) => line.replace(JSON_COMMENT, '')) : lines
  const bare = code.map((line) => line.trim().replace(/,$/, '')).filter((line) => line !== '')
  if (file !== 'pom.xml') return bare
  // A diff may begin in the middle of a dependency, and end in the next one.
  const parts = COORDINATES.flatMap((name) => bare.find((line) => line.startsWith(`<${name}>`)) ?? [])
  const others = bare.filter((line) => !parts.includes(line) && !/^<\/?dependenc(?:y|ies)>$/.test(line))
  const isWhole = bare.includes('<dependency>') && parts[1]?.startsWith('<artifactId>') === true
  return isWhole ? [`<dependency>${parts.join('')}</dependency>`, ...others] : bare
}
