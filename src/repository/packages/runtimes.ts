import { execFile } from 'node:child_process'
import { homedir, release } from 'node:os'
import { delimiter, isAbsolute } from 'node:path'
import { promisify } from 'node:util'
import { anyOf, RecentMap } from '../../common/index.ts'
import { listNames, readText } from '../../common/files/index.ts'
import { findRoot } from '../location.ts'

/* Asks the runtimes and tools on a command's PATH for their versions. */

/** Time limit of `--version`. Milliseconds. */
const VERSION_MS_MAX = 3_000

/** Runtimes and tools, each with the project files that imply it and the argument that prints its version. */
const RUNTIMES: readonly (readonly [program: string, files: RegExp | undefined, argument?: string])[] = [
  ['node', /^package\.json$/],
  ['python3', /^(?:pyproject\.toml|requirements(?:.*\.txt)?|setup\.py|Pipfile)$/],
  ['ruby', /^Gemfile$/],
  ['php', /^composer\.json$/],
  ['go', /^go\.mod$/, 'version'],
  ['rustc', /^Cargo\.toml$/],
  ['java', /^(?:pom\.xml|build\.gradle(?:\.kts)?)$/, '-version'],
  ['dotnet', /\.(?:csproj|fsproj|sln)$/],
  ...'npm pnpm yarn bun deno python uv cargo mvn gradle gcc clang cmake make docker'
    .split(' ')
    .map((program): readonly [string, undefined] => [program, undefined]),
]

/** The programs of the tools that version managers call by another name. */
const PROGRAMS: Readonly<Record<string, string>> = { nodejs: 'node', golang: 'go', python: 'python3', rust: 'rustc' }
export const programOfTool = (tool: string): string => (Object.hasOwn(PROGRAMS, tool) && PROGRAMS[tool]) || tool

/** Command lines whose runtime is not the one on their PATH. */
const SWITCHES_RUNTIME = anyOf([
  /(?<![\w./-])(?:nvm|fnm|n|volta|mise|asdf|sdk|rvm|(?:py|rb|nod|j|go)env|rustup|conda|(?:micro)?mamba|pixi|direnv) (?:use|exec|x|run|shell|activate)\b/,
  /(?<![\w./-])(?:chruby|nix-shell|nix (?:develop|shell)|(?:docker|podman)(?:[ -]compose)? (?:run|exec))\b/,
  /\b(?:PATH|JAVA_HOME|\w+ENV_VERSION|(?:ASDF|MISE)_\w+_VERSION|GOTOOLCHAIN|RUSTUP_TOOLCHAIN|UV_PYTHON)=/,
  /[/\\]activate\b|\bcargo \+|\buvx? .*(?:--python|-p)[ =]|\bnpx (?:-\S+ )*node@|\bpython3\.\d+\b/,
])

/** Keeps version managers from downloading a runtime, and Yarn from running the copy that a project has committed. */
const NO_DOWNLOADS = {
  GOPROXY: 'off',
  RUSTUP_AUTO_INSTALL: '0',
  COREPACK_ENABLE_NETWORK: '0',
  MISE_AUTO_INSTALL: 'false',
  YARN_IGNORE_PATH: '1',
  npm_config_manage_package_manager_versions: 'false',
}

interface RuntimePlace {
  readonly command: string
  readonly cwd: string
  readonly path: string
}

type Runtimes = Readonly<Record<string, string>>
const recent = new RecentMap<string, { readonly at: number; readonly versions: Promise<Runtimes> }>(50)

/**
 * Returns the versions of the programs that a command names or the project's files need; none if its line chooses
 * another runtime. `ageMsMax`: the age up to which an earlier result is used.
 */
export function readRuntimes({ command, cwd, path }: RuntimePlace, ageMsMax: number): Promise<Runtimes> {
  const words = new Set(command.match(/[\w.+-]+/g))
  const files = [...new Set([findRoot(cwd), cwd])].flatMap((folder) => listNames(folder))
  const programs = (SWITCHES_RUNTIME.test(command) ? [] : RUNTIMES).filter(
    ([program, needs]) => words.has(program) || (needs && files.some((file) => needs.test(file))),
  )
  const key = [cwd, path, ...programs.map(([program]) => program)].join('\n')
  const known = recent.get(key)
  if (known && performance.now() - known.at < ageMsMax) return known.versions
  const versions = Promise.all(
    programs.map(async ([program, , argument = '--version']) => [
      program,
      await askVersion(program, argument, cwd, path),
    ]),
  ).then((all): Runtimes => Object.fromEntries(all.filter(([, version]) => version)))
  recent.set(key, { at: performance.now(), versions })
  return versions
}

async function askVersion(program: string, argument: string, cwd: string, path: string): Promise<string | undefined> {
  try {
    const { stderr, stdout } = await promisify(execFile)(program, [argument], {
      cwd,
      timeout: VERSION_MS_MAX,
      encoding: 'utf8',
      windowsHide: true,
      // Version managers look for the project's version in the folder, and for their own files in the home directory.
      // A relative folder of PATH would find a program of the repository.
      env: { ...NO_DOWNLOADS, PATH: path.split(delimiter).filter(isAbsolute).join(delimiter), HOME: homedir() },
    })
    return /\d+(?:\.\d+)+(?:-[\w.]{1,20})?/.exec(`${stdout}\n${stderr}`)?.[0]
  } catch {
    return undefined
  }
}

/** Returns this machine's platform, architecture and release. */
export function readSystem(): Readonly<Record<string, string>> {
  const about = readText('/etc/os-release')
  const field = (name: string): string => new RegExp(`^${name}="?([\\w.-]+)`, 'm').exec(about)?.[1] ?? ''
  const version = about === '' ? (release().split('.')[0] ?? '') : `${field('ID')} ${field('VERSION_ID')}`.trim()
  return { platform: process.platform, architecture: process.arch, release: version }
}
