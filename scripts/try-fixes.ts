/**
 * Tests built-in fixes: breaks a small project, checks the error, applies the fix, and checks that the command
 * succeeds.
 *
 * `node scripts/try-fixes.ts [ID...]` runs all of `knowledge/tried`, or the named ones, offline. A fix passes when
 * the tool's own output leads to it. `--write` marks passing fixes as verified in `knowledge/*.jsonl`. Fixes whose
 * tools are not installed are listed and skipped. `--install` downloads the npm packages that trials need, and runs no
 * trial. `--keep=FOLDER` saves the output of each failing command there.
 */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { resolveAlone } from '../src/answer/items/index.ts'
import { packOf, readEntries, starterOf } from '../src/answer/starter/index.ts'
import { shortHash } from '../src/common/index.ts'
import { oneOf } from './options.ts'
import { startKubernetes, startMysql, startPostgres, type TrialHost } from './trial-servers.ts'
import { readTrials, type Trial } from './trials.ts'

const project = join(import.meta.dirname, '..')
const knowledge = join(project, 'knowledge')
/** Time limit of one command; the slowest is a build. */
const RUN_MS_MAX = 60_000

const { positionals, values: flags } = parseArgs({
  options: { install: { type: 'boolean' }, keep: { type: 'string' }, write: { type: 'boolean' } },
  allowPositionals: true,
})
const all = readTrials(knowledge)
const named = oneOf(
  'tried fix',
  positionals,
  all.map(({ id }) => id),
)
const trials = all.filter(({ id }) => named.length === 0 || named.includes(id))

const home = homedir()
/** Returns the folder for some npm packages. It is outside the project, whose own packages must not be found. */
const cacheOf = (packages: readonly string[]): string =>
  join(home, '.cache/mcp-swarm-trials', shortHash(packages.join(' '), 12))
/** Returns the lists of packages that a trial needs and that are not installed. */
const toInstall = ({ packages, packagesAfter }: Trial): readonly (readonly string[])[] =>
  [packages, packagesAfter].filter((list) => list.length > 0 && !existsSync(join(cacheOf(list), 'package-lock.json')))

if (flags.install) {
  for (const trial of trials)
    for (const packages of toInstall(trial)) {
      console.log(`installing ${packages.join(' ')} ...`)
      const options = ['--prefix', cacheOf(packages), '--legacy-peer-deps']
      spawnSync('npm', ['install', ...options, ...packages], { stdio: ['ignore', 'ignore', 'inherit'] })
    }
  process.exit(trials.flatMap(toInstall).length > 0 ? 1 : 0)
}

const base = mkdtempSync(join(tmpdir(), 'tried-'))
chmodSync(base, 0o755)
writeFileSync(join(base, 'nuget.config'), '<configuration><packageSources><clear/></packageSources></configuration>')
const python = spawnSync('python3', ['-c', 'import sys; print(sys.prefix)'], { encoding: 'utf8' })
const pythonBin = python.status === 0 ? [join(python.stdout.trim(), 'bin')] : []
const env: NodeJS.ProcessEnv = {
  // Skips the launchers of version managers, which take longer than the tools.
  PATH: [join(project, 'node_modules/.bin'), ...pythonBin, process.env['PATH']].join(delimiter),
  HOME: base,
  RUSTUP_HOME: process.env['RUSTUP_HOME'] ?? join(home, '.rustup'),
  CARGO_HOME: process.env['CARGO_HOME'] ?? join(home, '.cargo'),
  LANG: 'C.UTF-8',
  GIT_AUTHOR_NAME: 'Ann',
  GIT_AUTHOR_EMAIL: 'ann@example.com',
  GIT_COMMITTER_NAME: 'Ann',
  GIT_COMMITTER_EMAIL: 'ann@example.com',
  GIT_CONFIG_COUNT: '1',
  GIT_CONFIG_KEY_0: 'init.defaultBranch',
  GIT_CONFIG_VALUE_0: 'main',
  GOCACHE: process.env['GOCACHE'] ?? join(home, '.cache/go-build'),
  GOPROXY: 'off',
  GOTOOLCHAIN: 'local',
  UV_OFFLINE: '1',
  CHECKPOINT_DISABLE: '1',
  DO_NOT_TRACK: '1',
  NEXT_TELEMETRY_DISABLED: '1',
  ASTRO_TELEMETRY_DISABLED: '1',
  YARN_ENABLE_TELEMETRY: '0',
  NG_CLI_ANALYTICS: 'false',
  npm_config_update_notifier: 'false',
  DENO_NO_UPDATE_CHECK: '1',
  DOTNET_ROOT: process.env['DOTNET_ROOT'],
  DOTNET_NOLOGO: '1',
  DOTNET_CLI_TELEMETRY_OPTOUT: '1',
  DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE: '1',
  // MSBuild and the compiler of C# would otherwise leave servers running.
  MSBUILDDISABLENODEREUSE: '1',
  UseSharedCompilation: 'false',
  PYTHONDONTWRITEBYTECODE: '1',
  PGHOST: join(base, 'pg'),
  PGUSER: 'postgres',
}

interface Ran {
  readonly isOk: boolean
  readonly output: string
}
function run(command: string, cwd: string): Ran {
  const { status, stderr, stdout } = spawnSync('sh', ['-c', command], {
    cwd,
    env: { ...env, PATH: `${join(cwd, '../node_modules/.bin')}${delimiter}${env['PATH']}` },
    encoding: 'utf8',
    timeout: RUN_MS_MAX,
  })
  return { isOk: status === 0, output: `${stdout}${stderr}` }
}

const TOOLS =
  /\b(?:ansible-playbook|biome|bun|bundle|cmake|cargo|deno|docker-compose|dotnet|eslint|gcc|g\+\+|git|golangci-lint|go|gradle|helm|javac?|jest|kube-apiserver|kubectl|make|markdownlint-cli2|mise|mvn|mypy|mysql|node|npm|perl|php|pixi|pnpm|poetry|pre-commit|psql|python3|Rscript|ruby|ruff|rustc|terraform|tsc|ty|uv|vite|vitest|zsh)(?![\w.])/g
/** Libraries of Python that the files of a trial import. */
const LIBRARIES =
  /(?<=^(?:import|from) (?:\w+, )?)(?:django|matplotlib|numpy|openpyxl|pandas|PIL|pydantic|sklearn|sqlalchemy)\b/gm
const toolsOf = ({ before, fails, needs = '' }: Trial): readonly string[] =>
  [{ command: needs }, { command: fails }, ...before].flatMap(
    (step) => ('command' in step ? step.command.match(TOOLS) : step.text.match(LIBRARIES)) ?? [],
  )

/** Returns what went wrong; undefined on success. `printed` gets the output of the failing command. */
function tryFix(trial: Trial, printed: (output: string) => string | undefined): string | undefined {
  const outer = join(base, trial.id)
  const folder = join(outer, 'shop')
  mkdirSync(folder, { recursive: true })
  const prepare = (packages: readonly string[], steps: Trial['before']): string | undefined => {
    if (packages.length > 0) {
      // The packages are one folder above the project, so that a trial can install its own.
      rmSync(join(outer, 'node_modules'), { force: true })
      symlinkSync(join(cacheOf(packages), 'node_modules'), join(outer, 'node_modules'))
    }
    for (const step of steps)
      if ('file' in step) {
        mkdirSync(dirname(join(folder, step.file)), { recursive: true })
        writeFileSync(join(folder, step.file), step.text)
      } else {
        const { isOk, output } = run(step.command, folder)
        if (!isOk) return `${step.command}: ${output.trim().slice(-300)}`
      }
    return undefined
  }
  try {
    const unready = prepare(trial.packages, trial.before)
    if (unready !== undefined) return `cannot prepare: ${unready}`
    const broken = run(trial.fails, folder)
    if (broken.isOk) return `does not fail: ${trial.fails}`
    const wrong = printed(broken.output)
    if (wrong !== undefined) return wrong
    const unfixed = prepare(trial.packagesAfter, trial.after)
    if (unfixed !== undefined) return `cannot fix: ${unfixed}`
    const fixed = run(trial.passes, folder)
    return fixed.isOk ? undefined : `still fails: ${fixed.output.trim().slice(-300)}`
  } finally {
    rmSync(outer, { recursive: true, force: true })
  }
}

const cleanUp = (): void => rmSync(base, { recursive: true, force: true })

const entries = readEntries(knowledge)
const titles = new Map(entries.map(({ id, title }) => [id, title]))
const starter = starterOf(packOf(entries).file)
const host: TrialHost = { base, env, succeeds: (command) => run(command, base).isOk }
const isUsed = (tool: string): boolean => trials.some((trial) => toolsOf(trial).includes(tool))
const servers = new Map([
  ['psql', startPostgres(host)],
  ['mysql', isUsed('mysql') ? startMysql(host) : undefined],
  ['kube-apiserver', isUsed('kube-apiserver') ? startKubernetes(host) : undefined],
])
const stop = (): void => servers.forEach((stopServer) => stopServer?.())
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => {
    stop()
    cleanUp()
    process.exit(1)
  })
const installed = new Map([...servers].map(([client, server]) => [client, server !== undefined]))
const isInstalled = (tool: string): boolean => {
  const known = installed.get(tool) ?? run(`command -v ${tool} || python3 -c 'import ${tool}'`, base).isOk
  installed.set(tool, known)
  return known
}
/** Returns what a trial needs and this machine lacks. */
function missingFor(trial: Trial): string | undefined {
  if (trial.needs !== undefined && !run(trial.needs, base).isOk) return trial.needs
  if (trial.packages.length > 0) return toInstall(trial).length > 0 ? '--install' : undefined
  return toolsOf(trial).find((tool) => !isInstalled(tool))
}
if (flags.keep) mkdirSync(flags.keep, { recursive: true })
const passed = new Set<string>()
let failed = 0
const skipped: string[] = []
const possible: string[] = []
for (const trial of trials) {
  // Lets signals arrive between two trials.
  await setImmediate()
  const missing = missingFor(trial)
  if (missing !== undefined) {
    skipped.push(`${trial.id} (${missing})`)
    continue
  }
  const wrong = tryFix(trial, (output) => {
    if (flags.keep) writeFileSync(join(flags.keep, `${trial.id}.txt`), output)
    const { fixes } = resolveAlone({ builtIn: () => starter }, { text: output })
    const own = fixes.find(({ title }) => title === titles.get(trial.id))
    if (own?.band === 'similar') possible.push(trial.id)
    return own ? undefined : `the error resolves to ${fixes[0]?.title ?? 'nothing'}: ${output.trim().slice(0, 300)}`
  })
  if (wrong === undefined) passed.add(trial.id)
  else {
    failed += 1
    console.log(`✗ ${trial.id}: ${wrong}`)
  }
}
stop()
cleanUp()
if (flags.write)
  for (const file of globSync(join(knowledge, '*.jsonl'))) {
    const lines = readFileSync(file, 'utf8').split('\n')
    const marked = lines.map((line) => {
      const entry = line === '' ? undefined : (JSON.parse(line) as { readonly id: string; readonly verified?: true })
      return entry && passed.has(entry.id) && !entry.verified ? `${line.slice(0, -1)}, "verified": true}` : line
    })
    writeFileSync(file, marked.join('\n'))
    console.log(`${basename(file)}: ${marked.filter((line) => line.endsWith('"verified": true}')).length} verified`)
  }
if (possible.length > 0) console.log(`only a possible match for their own error: ${possible.join(', ')}`)
if (skipped.length > 0) console.log(`skipped because their tools are missing: ${skipped.join(', ')}`)
console.log(`${passed.size} passed, ${failed} failed`)
process.exitCode = failed > 0 ? 1 : 0
