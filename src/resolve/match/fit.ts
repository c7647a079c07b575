import { instructionsOf } from '../mentions.ts'
import { coerce, gtr, satisfies, validRange } from 'semver'
import type { Item } from '../../knowledge/index.ts'

/** The environment of a problem; unknown values are left out. */
export interface Environment {
  /** The name that Node.js uses: `linux`, `darwin`, `win32`. */
  readonly os?: string | undefined
  readonly arch?: string | undefined
  /** Versions by name: `node`, `python`. */
  readonly runtime?: Readonly<Record<string, string>> | undefined
  /** Versions of what the project is built with, by name. */
  readonly packages?: Readonly<Record<string, string>> | undefined
}

export interface Fit {
  /** Unmet requirements, in words: with any of them the fix may not work here. */
  readonly misfits: readonly string[]
  /** Number of requirements that are known to be met: the more, the more specific the fix is to this environment. */
  readonly met: number
}

/** Names of operating systems, as Node.js calls them. */
const PLATFORMS: Readonly<Record<string, string>> = {
  macos: 'darwin',
  osx: 'darwin',
  mac: 'darwin',
  windows: 'win32',
  win: 'win32',
  debian: 'linux',
  ubuntu: 'linux',
  alpine: 'linux',
}
const ARCHES: Readonly<Record<string, string>> = { amd64: 'x64', x86_64: 'x64', aarch64: 'arm64' }
const canonical = (names: Readonly<Record<string, string>>, name: string): string => {
  const low = name.toLowerCase()
  return names[low] ?? low
}

/**
 * Compares what an item applies to with the environment; values unknown on one side are ignored. If the item names no
 * system, its commands are compared with the system that `text`, the error, shows.
 */
export function fitOf(
  { applies, error, solution }: Pick<Item, 'applies' | 'error' | 'solution'>,
  here: Environment,
  text = '',
): Fit {
  const checks = [
    applies?.os?.length
      ? oneOf(applies.os, here.os, PLATFORMS)
      : otherSystem(solution, text, here.os && canonical(PLATFORMS, here.os)),
    otherWorkspace(solution, error?.sample ?? '', text),
    oneOf(applies?.arch, here.arch, ARCHES),
    ...versions(applies?.runtime, here.runtime),
    ...versions(applies?.packages, here.packages),
  ].filter((check) => check !== undefined)
  return {
    misfits: checks.filter((check) => check !== true),
    met: checks.filter((check) => check === true).length,
  }
}

/** The folder of one package in a repository with several. */
const WORKSPACE = /(?<![\w.-])(?:packages|apps|services)\/[a-z][\w-]{0,60}(?![\w-]|\.\w)/g

/** Returns why a fix that changes the package of its own error does not fit an error in another package. */
function otherWorkspace(solution: Item['solution'], sample: string, text: string): string | undefined {
  const foldersIn = (part: string): readonly string[] => part.replaceAll('\\', '/').match(WORKSPACE) ?? []
  const named = foldersIn(instructionsOf(solution))
  const own = named.find((folder) => foldersIn(sample).includes(folder))
  const here = own === undefined ? [] : foldersIn(endsOf(text))
  const isOther = here.length > 0 && !here.some((folder) => named.includes(folder))
  return isOther ? `${here[0]} here, known fix is for ${own}` : undefined
}

function oneOf(
  wanted: readonly string[] | undefined,
  here: string | undefined,
  names: Readonly<Record<string, string>>,
): string | true | undefined {
  if (!wanted || wanted.length === 0 || here === undefined) return undefined
  const fits = wanted.some((name) => canonical(names, name) === canonical(names, here))
  return fits || `${here} here, known fix is for ${wanted.join(', ')}`
}

function versions(
  wanted: Readonly<Record<string, string>> | undefined,
  here: Readonly<Record<string, string>> | undefined,
): (string | true | undefined)[] {
  return Object.entries(wanted ?? {}).map(([name, range]) => {
    const version = Object.entries(here ?? {}).find(([known]) => known.toLowerCase() === name.toLowerCase())?.[1]
    if (version === undefined || !isVersion(version)) return undefined
    const [, major] = /^([1-9]\d*)\.x$/.exec(range) ?? []
    const own = major ? version.split('.')[0] : version
    return isInRange(version, range) || `for ${name} ${major ?? range}; you have ${own}`
  })
}

/** Returns whether a version is later than all that a range includes. */
export function isAfterRange(version: string, range: string): boolean {
  const [own, wanted] = [coerce(version), range.length <= RANGE_CHARS_MAX && validRange(range.replaceAll(',', ' '))]
  return own !== null && typeof wanted === 'string' && gtr(own, wanted)
}

const VERSION = /^v?\d{1,9}(?:\.\d{1,9}){0,2}(?:-[\w.-]+)?(?:\+[\w.-]+)?$/
/** Longest range, in characters. */
const RANGE_CHARS_MAX = 200

/** Returns whether a text is a version: `5`, `5.7`, `v20.11.1`, `5.0.0-rc.1`. */
export const isVersion = (text: string): boolean => VERSION.test(text.trim())

/**
 * Returns whether a range of a package manager includes a version: `^5.4`, `>=5.7, <6`, `18 || >=20`; `5.7` is 5.7.0.
 * False for a range that cannot be parsed.
 */
export function isInRange(version: string, range: string): boolean {
  if (!isVersion(version) || range.length > RANGE_CHARS_MAX) return false
  const wanted = range === 'latest' ? '*' : range.replaceAll(',', ' ')
  return satisfies(coerce(version, { includePrerelease: true }) ?? '', wanted, { includePrerelease: true })
}

/** An operating system, or a family of Linux distributions. */
interface System {
  readonly name: string
  /** Words by which a fix says what to do there. */
  readonly words: RegExp
  /** The name that Node.js uses. */
  readonly platform: string
  /** Paths, prompts and images that show the system. Its name alone is no sign: messages give advice for all systems. */
  readonly signs: RegExp
  /** Commands and places that exist only there. `systemctl restart` is none: it follows a change of settings. */
  readonly commands: RegExp
}

const LINUX: System = {
  name: 'Linux',
  words: /\bon Linux/i,
  platform: 'linux',
  signs:
    /(?<![\w.:/~-])\/(?:home\/[^\s/]{1,80}|root|mnt\/c|usr\/src\/app)\/|\.so\.\d|\blinux-(?:x86_64|aarch64)|manylinux|\bsystemd\[|(?<![\w.])\/(?:usr|var)\/lib\/(?:jvm|gems|node_modules|python3)|\w@[\w.-]{1,60}:[~/]\S{0,200}[$#] /,
  commands:
    /\b(?:systemctl (?:--\w+ )?(?:start|enable|stop|disable)|usermod -|ldconfig\b|modprobe |setenforce |setsebool |semanage |setcap |snap install|locale-gen\b)/,
}
const DISTRIBUTIONS: readonly System[] = [
  {
    name: 'Debian or Ubuntu',
    words: /\bon (?:Debian|Ubuntu)/i,
    platform: 'linux',
    signs:
      /\/lib(?:\/gcc)?\/\w{1,12}-linux-gnu|\/dist-packages\/|\/home\/runner\/|(?:RUN|[$+]) (?:sudo )?apt|can be installed with:|\dubuntu\d|(?:ubuntu|debian):\w|@(?:ubuntu|debian)[\w-]{0,40}:|\bubuntu-(?:latest|\d\d)|\d-(?:slim|bookworm|bullseye|trixie)\b|\bsh: 1: /,
    commands:
      /\b(?:apt(?:-get)? (?:-\S{1,40} )*(?:install|reinstall|remove|purge)|dpkg -|add-apt-repository |update-ca-certificates)/,
  },
  {
    name: 'Alpine',
    words: /\bon Alpine/i,
    platform: 'linux',
    signs: /[-/]alpine(?![.-]?js)|\balpine:|musllinux|ld-musl|libc\.musl|(?:RUN|[$+]) apk |^\/\S{0,80} # /m,
    commands: /\bapk add\b/,
  },
  {
    name: 'Fedora or RHEL',
    words: /\bon (?:Fedora|RHEL|CentOS)/i,
    platform: 'linux',
    signs:
      /\/usr\/lib64\/|[-/]redhat[-/]|(?:fedora|centos|(?:rocky|alma|amazon)linux):\w|@(?:fedora|rhel|centos)|ec2-user|\.(?:el|fc)\d{1,2}\b|(?:RUN|[$+]) (?:sudo )?(?:dnf|yum) /,
    commands: /\b(?:(?:micro)?dnf|yum) (?:-\S{1,40} )*(?:group ?)?(?:install|reinstall|remove)/,
  },
  {
    name: 'Arch Linux',
    words: /\bon Arch\b/i,
    platform: 'linux',
    signs: /archlinux:\w|@(?:arch|archlinux|manjaro)[ :]|\$ (?:sudo )?pacman /,
    commands: /\b(?:pacman|yay) -[SR]/,
  },
]
const SYSTEMS: readonly System[] = [
  {
    name: 'macOS',
    words: /\bon (?:a )?Mac/i,
    platform: 'darwin',
    // Homebrew runs on Linux too, in a folder of its own.
    signs:
      /(?<![\w:])\/(?:Users\/[^\s/]{1,80}|Library|Applications|opt\/homebrew|var\/folders)\/|\bdyld\b|-darwin-?\d|\bmacosx[-_]\d|MacBook|linuxbrew/,
    commands:
      /\b(?:brew (?:install|reinstall|upgrade|link|services|uninstall)\b|open -a |xcode-select -|xattr -|launchctl |softwareupdate -|defaults write|security (?:add-|unlock-|import)|colima start|System (?:Settings|Preferences) >)|(?:(?<![\w.-])|HOME)\/(?:Applications\/|Library\/|opt\/homebrew|usr\/libexec\/java_home)/,
  },
  {
    name: 'Windows',
    words: /\bon Windows/i,
    platform: 'win32',
    signs: /\b[A-Z]:[\\/](?!\/)|\/mnt\/c\/|is not recognized as|WinError|win[-_]amd64|MINGW64/,
    commands:
      /\b(?:(?:winget|choco|scoop) (?:install|upgrade)|Set-ExecutionPolicy|netsh |taskkill |setx |(?:Start|Stop)-(?:Service|Process)|net (?:start|stop) |services\.msc|sslBackend schannel|msys64)/,
  },
  LINUX,
  ...DISTRIBUTIONS,
]

/** Words about a container or a server, which usually runs Linux whatever the user's machine runs. */
const REMOTE =
  /docker(?:file|-compose| (?:build|run|exec|compose))|container|\b(?:images?|pods?|ssh|ansible|runners?|the server|CI|WSL2?)\b|^#\d{1,3} /im
/** Characters searched at each end of a text. */
const END_CHARS = 8_000

/** Returns the start and the end of a long text, which show its system and its project. */
export const endsOf = (text: string): string =>
  text.length > 2 * END_CHARS ? `${text.slice(0, END_CHARS)}\n${text.slice(-END_CHARS)}` : text

/** Returns the systems on which the commands of a solution run; none if they run anywhere. */
function systemsNeeded(fixText: string): readonly System[] {
  const needed = SYSTEMS.filter(({ commands }) => commands.test(fixText))
  // `apt install nginx && systemctl start nginx` needs apt.
  return needed.some((one) => DISTRIBUTIONS.includes(one)) ? needed.filter((one) => one !== LINUX) : needed
}

/** Returns the systems that a text shows, or else the platform of its sender. */
function systemsShown(text: string, platform: string | undefined): readonly System[] {
  const shown = SYSTEMS.filter(({ signs }) => signs.test(text))
  return shown.length > 0 ? shown : SYSTEMS.filter((one) => one.platform === platform && !DISTRIBUTIONS.includes(one))
}

/** Returns the platforms on which an error may have occurred, as Node.js names them; none if nothing shows that. */
export function platformsOf(text: string, platform: string | undefined): readonly string[] {
  const ends = endsOf(text)
  const shown = systemsShown(ends, platform && canonical(PLATFORMS, platform)).map((one) => one.platform)
  return shown.length > 0 && REMOTE.test(ends) ? [...shown, 'linux'] : shown
}

/** Returns whether a text comes from Windows, without a sign of WSL, Git Bash, a container or a server. */
export const isFromWindows = (text: string): boolean =>
  SYSTEMS.every(({ platform, signs }) => signs.test(text) === (platform === 'win32')) &&
  !REMOTE.test(text) &&
  !text.includes('MINGW')

/**
 * Returns why a solution does not run where the error occurred: `Alpine here, known fix is for macOS`. Undefined if it
 * may run there. `platform`: of the machine that asks, as Node.js names it.
 */
function otherSystem(solution: Item['solution'], text: string, platform?: string): string | undefined {
  const fixText = instructionsOf(solution)
  const needed = systemsNeeded(fixText)
  if (needed.length === 0) return undefined
  const ends = endsOf(text)
  const shown = systemsShown(ends, platform)
  const distribution = shown.find((one) => DISTRIBUTIONS.includes(one))
  const mayBeLinux = shown.some((one) => one.platform === 'linux') || REMOTE.test(`${fixText}\n${ends}`)
  const runs = (one: System): boolean =>
    shown.includes(one) || (one.platform === 'linux' && mayBeLinux && (one === LINUX || !distribution))
  const here = distribution ?? shown[0]
  if (!here || needed.some(runs) || shown.some(({ words }) => words.test(fixText))) return undefined
  return `${here.name} here, known fix is for ${needed.map(({ name }) => name).join(', ')}`
}
