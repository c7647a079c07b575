/**
 * Runs checks and tests, several processes at once, and ends with a summary:
 *   check        types, lint, format, unused code
 *   fast         unit, contract, golden, simulation and architecture
 *   integration  real processes, sockets and namespaces
 *   long         crashes, full disks, damaged files, hostile peers and load, and other tests with more seeds
 * Words after the part select test files: `integration keys routing` runs these two alone. Prints one line per
 * passing process, and the whole output of a failing one. With CI=true a skip is a failure.
 */
import { type ChildProcess, fork, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { basename, join, relative, sep } from 'node:path'
import { check } from './check.ts'
import type { Counted } from './run-files.ts'

/** Integration tests that measure how soon nodes notice something; no other nodes run beside them. */
const ALONE = ['routing']
/** Integration test files that run at once on each core, because they wait half of the time. */
const WAITING_PER_CORE = 2

/**
 * A separate network for a test file, so that nodes of files that run at the same time do not find each other:
 * loopback, and one interface with an address that reaches no other machine.
 */
const OWN_NETWORK = `ip link set lo up &&
  ip link add lan type veth peer name cable && ip link set cable up && ip link set lan up &&
  ip addr add 192.0.2.2/24 dev lan && ip route add 224.0.0.0/4 dev lan && exec "$@"`
const canHaveNetwork =
  process.getuid?.() === 0 && spawnSync('unshare', ['--net', 'sh', '-c', OWN_NETWORK, 'sh', 'true']).status === 0

interface Batch {
  readonly name: string
  readonly files: readonly string[]
  /** True when it starts nodes, which search for others. */
  readonly hasNodes?: boolean
  /** True when its tests try all their seeds: see `test/support/effort.ts`. */
  readonly isThorough?: boolean
}

const counts: Counted[] = []
const problems: string[] = []
/** Names of the test files that ran. */
const started = new Set<string>()

/**
 * The fast tests by process, the longest first. Tests of the same code share one: to load and optimise it for each file
 * would double their time.
 */
const FAST: Readonly<Record<string, readonly string[]>> = {
  simulations: ['sim', 'golden'],
  storage: ['contract', 'unit/node/storage', 'unit/node/memory'],
  requests: ['unit/api', 'unit/node/engine', 'unit/knowledge/requests', 'unit/swarm/requests'],
  errors: ['unit/resolve', 'unit/answer/starter', 'unit/privacy/safety'],
  // These start many processes, which takes twice as long from a process with a large heap.
  capture: ['unit/capture'],
  commands: ['unit/agents', 'unit/cli', 'unit/repository', 'unit/privacy/projects'],
  others: [''],
}

const fastFiles = (): readonly string[] =>
  globSync(['test/{sim,unit,contract,golden}/**/*.test.ts', 'test/*.test.ts']).filter(isSelected).sort()

function fast(): readonly Batch[] {
  const groups = Object.entries(FAST)
  const nameFor = (file: string): string | undefined =>
    groups.find(([, folders]) => folders.some((folder) => file.startsWith(join('test', folder, sep))))?.[0]
  const files = Map.groupBy(fastFiles(), nameFor)
  return groups.map(([name]) => ({ name, files: files.get(name) ?? [] })).filter((batch) => batch.files.length > 0)
}

/** Returns the files that can try more seeds or cases, each as a batch that does so. */
const thorough = (files: readonly string[]): readonly Batch[] =>
  files
    .filter((file) => readFileSync(file, 'utf8').includes('support/effort.ts'))
    .map((file) => ({ name: relative('test', file), files: [file], isThorough: true }))

type Job = () => Promise<void>
const jobsFor = (batches: readonly Batch[]): Job[] => batches.map((batch) => () => runBatch(batch))

/** Runs jobs until none is left, `atOnce` at a time. Several calls may take from the same list. */
async function work(left: Job[], atOnce = 1): Promise<void> {
  const lane = async (): Promise<void> => {
    for (let job = left.shift(); job; job = left.shift()) await job()
  }
  await Promise.all(Array.from({ length: atOnce }, lane))
}

// The tests start hundreds of commands and threads, which share one compile cache.
process.env['NODE_COMPILE_CACHE'] ??= join(tmpdir(), 'mcp-swarm-compiled')
// In the long run each node makes its own copy of the program, as it does for users.
if (!process.argv.includes('long')) {
  process.env['SHARED_PROGRAM'] = join(process.env['NODE_COMPILE_CACHE'], 'program')
  mkdirSync(process.env['SHARED_PROGRAM'], { recursive: true })
}

/** The build needs one core, and the checks run on another meanwhile. A failed build has printed its reason. */
const built = once(spawn('sh', ['scripts/install'], { stdio: 'inherit' }), 'close').then(([code]) => {
  if (code !== 0) process.exit(1)
})

function launch({ files, hasNodes = false, isThorough = false }: Batch): ChildProcess {
  const stdio: ['ignore', 'pipe', 'pipe', 'ipc'] = ['ignore', 'pipe', 'pipe', 'ipc']
  const env = isThorough ? { ...process.env, THOROUGH: 'true' } : process.env
  const needsRegistry = files.includes('test/long/install.test.ts')
  if (!hasNodes || !canHaveNetwork || needsRegistry) return fork('scripts/run-files.ts', [...files], { env, stdio })
  const command = ['sh', '-c', OWN_NETWORK, 'sh', process.execPath, 'scripts/run-files.ts', ...files]
  return spawn('unshare', ['--net', ...command], { env, stdio })
}

async function runBatch(batch: Batch): Promise<void> {
  await built
  const { name } = batch
  for (const file of batch.files) started.add(nameOf(file))
  const begun = performance.now()
  const child = launch(batch)
  const output: Buffer[] = []
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk: Buffer) => output.push(chunk))
  let counted: Counted | undefined
  child.once('message', (message) => (counted = message as Counted))
  await new Promise((resolve) => child.once('close', resolve))
  const seconds = ((performance.now() - begun) / 1000).toFixed(1)
  if (counted) counts.push(counted)
  else problems.push(`${name} ended without a result`)
  const hasPassed = counted !== undefined && counted.failed.length === 0
  if (!hasPassed) process.stdout.write(Buffer.concat(output))
  console.log(`${hasPassed ? 'ok    ' : 'FAILED'} ${name}  ${counted?.passed ?? 0} passed, ${seconds} s`)
}

const PARTS = ['check', 'fast', 'integration', 'long']
const parts = process.argv.slice(2).filter((word) => PARTS.includes(word))
const names = process.argv.slice(2).filter((word) => !PARTS.includes(word))
const nameOf = (file: string): string => basename(file, '.test.ts')
const isSelected = (file: string): boolean => names.length === 0 || names.includes(nameOf(file))
const checks: Job = async () => void problems.push(...(await check()).map((name) => `check: ${name}`))

/** Returns the test files of a part with real processes. */
const withNodes = (part: 'integration' | 'long'): readonly Batch[] =>
  parts.includes(part)
    ? globSync(`test/${part}/*.test.ts`)
        .filter(isSelected)
        // Large files first, since they tend to take longest: otherwise one core would wait at the end.
        .sort((a, b) => statSync(b).size - statSync(a).size)
        .map((file) => ({ name: relative('test', file), files: [file], hasNodes: true, isThorough: part === 'long' }))
    : []
const integration = withNodes('integration')
const isAlone = ({ name }: Batch): boolean => ALONE.includes(nameOf(name))
const busy = [...(parts.includes('check') ? [checks] : []), ...jobsFor(parts.includes('fast') ? fast() : [])]
const waiting = jobsFor(integration.filter((batch) => !isAlone(batch)))
// The timing-sensitive files mostly wait. They run beside the fast tests, and before all others that start nodes.
const alone = work(jobsFor(integration.filter(isAlone)))
await Promise.all(
  Array.from({ length: availableParallelism() }, async () => {
    await work(busy)
    await alone
    await work(waiting, WAITING_PER_CORE)
  }),
)
if (parts.includes('long')) {
  await work(jobsFor(thorough(fastFiles())), availableParallelism())
  const moreCases = thorough(globSync('test/integration/*.test.ts').filter(isSelected))
  await work(jobsFor([...moreCases.map((batch) => ({ ...batch, hasNodes: true })), ...withNodes('long')]))
}

await built
for (const name of names)
  if (!started.has(name)) problems.push(`${parts.join(', ')}: there is no file ${name}.test.ts`)
const failed = counts.flatMap((one) => one.failed)
const skipped = counts.flatMap((one) => one.skipped)
const passed = counts.reduce((sum, one) => sum + one.passed, 0)
const strict = process.env['CI'] === 'true'
console.log()
for (const line of skipped) console.log(`skipped${strict ? ' (a failure with CI=true)' : ''} ${line}`)
for (const line of [...problems, ...failed]) console.log(`failed  ${line}`)
const hasTests = parts.some((part) => part !== 'check')
if (hasTests) console.log(`tests: ${passed} passed, ${failed.length} failed, ${skipped.length} skipped`)
process.exitCode =
  problems.length + failed.length > 0 || (hasTests && passed === 0) || (strict && skipped.length > 0) ? 1 : 0
