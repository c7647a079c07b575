/**
 * A working day: some thirty small team projects break and are repaired under `mcp-swarm run` on one node. Then other
 * projects with the same faults break on a second node. Prints what was captured, what was answered, and what was stored
 * by mistake.
 *
 *   node test/agents/day.ts [WORD...]     only faults whose name contains one of the words
 *
 * Needs `unshare` and `ip`. Faults whose tools are missing are skipped.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { type Fault, FAULTS } from './faults.ts'
import { offline } from './offline.ts'

const LAUNCHER = join(import.meta.dirname, '../../bin/mcp-swarm')
const folder = join(tmpdir(), `day-${process.pid}`)
const env = {
  ...process.env,
  HOME: join(folder, 'home'),
  CARGO_HOME: process.env['CARGO_HOME'] ?? join(process.env['HOME'] ?? '', '.cargo'),
  RUSTUP_HOME: process.env['RUSTUP_HOME'] ?? join(process.env['HOME'] ?? '', '.rustup'),
  LC_ALL: 'C.UTF-8',
  NO_COLOR: '1',
  // Only captured fixes are measured, not the built-in ones.
  MCP_SWARM_STARTER: 'false',
}

interface Ended {
  readonly code: number | null
  readonly stderr: string
}

function swarm(args: readonly string[], cwd = folder): Ended & { readonly stdout: string } {
  const { status, stderr, stdout } = spawnSync(LAUNCHER, args, { cwd, env, encoding: 'utf8' })
  return { code: status, stderr, stdout }
}
const run = (node: string, cwd: string, command: string): Ended =>
  swarm(['run', '--name', node, '--', ...command.split(' ')], cwd)

function write(project: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true })
    writeFileSync(join(project, name), text)
  }
}

/** Commits the files to a new repository, and makes it a team project: fixes leave a node only from those. */
function teamProject(project: string, files: Readonly<Record<string, string>>): void {
  write(project, files)
  const git = (...args: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: project, env })
  git('init', '-q')
  git('add', '-A')
  git('commit', '-qm', 'begin')
  const { code, stderr } = swarm(['project', 'share', '--name', 'alpha'], project)
  if (code !== 0) throw new Error(stderr)
}

const isThere = ({ command, run: steps = [] }: Fault): boolean =>
  [command, ...steps].every((one) =>
    (process.env['PATH'] ?? '').split(delimiter).some((place) => existsSync(join(place, one.split(' ')[0] ?? ''))),
  )

/** Repairs the project, and returns what `run` says that it stored. */
function repaired(fault: Fault, project: string): string | undefined {
  teamProject(project, fault.files)
  const broken = run('alpha', project, fault.command)
  if (broken.code === 0) throw new Error(`${fault.name}: it is not broken`)
  for (const step of fault.run ?? []) run('alpha', project, step)
  write(project, fault.edit ?? {})
  const { code, stderr } = run('alpha', project, fault.command)
  if (code !== 0) throw new Error(`${fault.name}: the repair does not work: ${stderr}`)
  return /mcp-swarm kept what fixed .*/.exec(stderr)?.[0]
}

/** Returns the same fault with other names everywhere. */
function elsewhere({ command, files, names }: Fault, project: string): string {
  const renamed = (text: string): string => names.reduce((all, [here, there]) => all.replaceAll(here, there), text)
  write(project, Object.fromEntries(Object.entries(files).map(([name, text]) => [renamed(name), renamed(text)])))
  return run('beta', project, renamed(command)).stderr
}

type Answered = 'right' | 'nothing' | 'possible' | 'WRONG'
function judged({ right }: Fault, said: string): Answered {
  const isKnown = /^\S* ?(?:✓ )?known fix/im.test(said) && !/no known fix/.test(said)
  if (right?.test(said) === true) return 'right'
  if (isKnown) return 'WRONG'
  return /possible match/.test(said) ? 'possible' : 'nothing'
}

/** Failures that end without a visible cause: nothing may be stored about them. */
const UNCLEAR: readonly { readonly name: string; act(project: string): void }[] = [
  {
    name: 'the same files fail and pass',
    act: (project) => {
      teamProject(project, {
        'test.sh': 'test -e ../again || { touch ../again; echo "Error: connection reset by peer" >&2; exit 1; }\n',
      })
      run('alpha', project, 'sh test.sh')
      run('alpha', project, 'ls')
      run('alpha', project, 'sh test.sh')
    },
  },
  {
    name: 'everything is written anew',
    act: (project) => {
      teamProject(project, { 'app.py': 'raise ValueError("no price")\n' })
      run('alpha', project, 'python3 app.py')
      write(project, { 'app.py': Array.from({ length: 200 }, (_, at) => `x${at} = ${at}\n`).join('') })
      run('alpha', project, 'python3 app.py')
    },
  },
  {
    name: 'another branch is checked out',
    act: (project) => {
      teamProject(project, { 'app.py': 'price = 1\n' })
      write(project, { 'app.py': 'raise KeyError("price")\n' })
      run('alpha', project, 'python3 app.py')
      run('alpha', project, 'git stash')
      run('alpha', project, 'python3 app.py')
    },
  },
  {
    name: 'another command succeeds',
    act: (project) => {
      teamProject(project, { 'app.py': 'import prices_of_nobody\n' })
      run('alpha', project, 'python3 app.py')
      run('alpha', project, 'python3 -c pass')
    },
  },
]

const kept = (): number => {
  const { items } = JSON.parse(
    swarm(['knowledge', 'list', '--name', 'alpha', '--limit', '100', '--json']).stdout,
  ) as {
    readonly items: readonly object[]
  }
  return items.length
}

async function day(): Promise<number> {
  mkdirSync(env.HOME, { recursive: true })
  const words = process.argv.slice(2)
  const faults = FAULTS.filter(
    (one) => isThere(one) && (words.length === 0 || words.some((word) => one.name.includes(word))),
  )
  try {
    for (const name of ['alpha', 'beta']) {
      const { code, stderr } = swarm(['start', '--detach', '--name', name])
      if (code !== 0) throw new Error(stderr)
    }
    const captured = faults.map((fault, at) => repaired(fault, join(folder, `here-${at}`)))
    const before = kept()
    for (const [at, { act }] of UNCLEAR.entries()) act(join(folder, `unclear-${at}`))
    const junk = kept() - before
    const answers = faults.map((fault, at) => judged(fault, elsewhere(fault, join(folder, `there-${at}`))))

    console.log('| fault | captured | answered elsewhere |\n|---|---|---|')
    for (const [at, { name, right }] of faults.entries())
      console.log(
        `| ${name} | ${captured[at] === undefined ? 'NO' : 'yes'} | ${right ? answers[at] : `${answers[at]} (source code)`} |`,
      )
    const shared = faults.flatMap(({ right }, at) => (right ? [answers[at]] : []))
    const share = (count: number, of: number): string => `${count} of ${of} (${Math.round((100 * count) / of)} %)`
    const sum = {
      captured: captured.filter((one) => one !== undefined).length,
      right: shared.filter((one) => one === 'right').length,
      wrong: answers.filter((one) => one === 'WRONG').length,
    }
    console.log(
      `\ncaptured ${share(sum.captured, faults.length)}, answered right ${share(sum.right, shared.length)}, wrong ${share(sum.wrong, faults.length)}, junk kept ${junk} of ${UNCLEAR.length}`,
    )
    const isGood =
      sum.captured >= 0.9 * faults.length &&
      sum.right >= 0.85 * shared.length &&
      sum.wrong <= 0.02 * faults.length &&
      junk === 0
    return isGood ? 0 : 1
  } finally {
    swarm(['stop', '--all'])
    rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 })
  }
}

await offline(day)
