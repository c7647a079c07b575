/**
 * Runs `mcp-swarm why` beside `git bisect run`: on twelve real upgrades, and on regressions planted in real histories.
 *
 *   node bench/upgrades/why.ts [--upgrades PATTERN] [--each COUNT] [--seed NUMBER] ['CLONE=COMMAND'...]
 *
 *   CLONE=COMMAND   a clone with its packages installed, and the command of its tests; it is copied
 *   --upgrades      only the upgrades of packages with such a name
 *   --each          regressions in each clone (default: 2)
 *
 * Both tools know a commit that has passed. Needs npm, Python with pip, and their registries.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { whyNotRepeat } from '../../src/capture/proofs/index.ts'
import { seededRandom } from '../../src/common/index.ts'
import type { Home } from '../../test/support/cli.ts'
import { ensureBuilt, loopbackHome } from '../nodes.ts'
import { bench, printSection, progress } from '../support.ts'
import type { Upgrade } from './cases.ts'
import { LATER_UPGRADES } from './later-upgrades.ts'
import { NAMED_UPGRADES } from './named-upgrades.ts'
import { install, packageSet } from './packages.ts'
import { git, plant, type Planted } from './planted.ts'

const { positionals: clones, values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    upgrades: { type: 'string', default: '' },
    each: { type: 'string', default: '2' },
    seed: { type: 'string', default: '1' },
  },
})
for (const role of ['AUTHOR', 'COMMITTER'])
  Object.assign(process.env, { [`GIT_${role}_NAME`]: 'dev', [`GIT_${role}_EMAIL`]: 'dev@example.com' })

interface WhyCase extends Planted {
  readonly root: string
  readonly command: string
  /** Installs the packages of a commit for `git bisect`, and names the package that breaks. */
  readonly upgrade?: { readonly installs: string; readonly name: string }
  /** Gives the checkout the packages of its base or its tip. */
  readonly prepare?: (age: 'old' | 'new') => void
}

/** A history of twelve commits, of which the seventh upgrades all packages. */
function historyOf(folder: string, upgrade: Upgrade): WhyCase {
  // `why` refuses the project that runs `release.cjs`.
  const project = upgrade.projects[whyNotRepeat(upgrade.projects[0].command) ? 1 : 0]
  const root = join(folder, project.name)
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  for (const [name, text] of Object.entries(project.files)) write(name, text ?? '')
  write('.gitignore', '.venv\n__pycache__\ndist\nnode_modules\n')
  git(root, 'init', '-q', '-b', 'main')
  const prepare = (age: 'old' | 'new'): void => install(root, project, packageSet(upgrade, age), 'copy')
  const commits = Array.from({ length: 12 }, (_, at) => {
    if (at === 0 || at === 6) prepare(at === 0 ? 'old' : 'new')
    else write(`notes/${at}.md`, `${at}\n`)
    git(root, 'add', '-A')
    git(root, 'commit', '-qm', at === 6 ? 'Update the packages' : `Work ${at}`)
    return git(root, 'rev-parse', 'HEAD')
  })
  const [name, from, to] = upgrade.breaking
  const installs =
    upgrade.manager === 'npm'
      ? 'npm ci --ignore-scripts --no-audit'
      : 'pip --python .venv install -r requirements.txt'
  const [base = '', culprit = '', tip = ''] = [commits[0], commits[6], commits[11]]
  return {
    root,
    command: project.command,
    base,
    culprit,
    tip,
    about: `${name} ${from} → ${to}`,
    upgrade: { installs, name },
    prepare,
  }
}

async function measure(home: Home, { about, base, command, culprit, prepare, root, tip, upgrade }: WhyCase) {
  progress(about)
  const PATH = [join(root, '.venv/bin'), process.env['PATH']].join(delimiter)
  // The managers need the user's settings and caches.
  const options = {
    cwd: root,
    env: { ...process.env, ...home.env, XDG_CONFIG_HOME: join(homedir(), '.config'), PATH },
  }
  const words = command.split(' ')
  git(root, 'checkout', '-qf', base)
  prepare?.('old')
  await home.cli(['run', '--', ...words], options)
  git(root, 'checkout', '-qf', tip)
  prepare?.('new')
  const started = performance.now()
  const { stderr, stdout } = await home.cli(['why', '--json', '--', ...words], options)
  const seconds = (since: number): string => ((performance.now() - since) / 1_000).toFixed(0)
  const [answer, took] = [JSON.parse(stdout), seconds(started)]
  const named =
    answer.packages?.map(({ name }: { name: string }) => name) ??
    answer.upgrades?.map(({ name }: { name: string }) => name)
  const isRight = answer.commit === culprit && (upgrade ? named?.includes(upgrade.name) : answer.cause === 'commit')
  const verdict = answer.cause === 'unknown' || answer.range?.includes(culprit) ? 'open' : isRight ? 'right' : 'WRONG'
  if (verdict !== 'right') progress(stderr + stdout)
  const searched = /^it began with.*(?=^it fails at \w+ and)/ms.exec(stderr)?.[0].match(/^ +\d+\. /gm)?.length ?? 0

  const bisected = performance.now()
  git(root, 'bisect', 'start', tip, base)
  const script = `${upgrade?.installs ?? 'true'}; ${command} || exit 1`
  const log = spawnSync('git', ['bisect', 'run', 'sh', '-c', script], {
    ...options,
    encoding: 'utf8',
    maxBuffer: Infinity,
  }).stdout
  const rival = [
    log.includes(`${culprit} is the first bad`) ? 'right' : 'WRONG',
    log.match(/^running /gm)?.length,
    seconds(bisected),
  ]
  git(root, 'bisect', 'reset')
  const cause = `${verdict}: ${answer.cause === 'packages' ? named.join(', ') : answer.cause}`
  return [about.slice(0, 60), cause, answer.runs, searched, took, ...rival].map(String)
}

ensureBuilt()
await bench(async (scope) => {
  const home = loopbackHome(scope)
  await home.startWith({}, 'bench')
  const rows: string[][] = []
  for (const upgrade of [...NAMED_UPGRADES, ...LATER_UPGRADES])
    if (new RegExp(flags.upgrades).test(upgrade.breaking[0]))
      rows.push(await measure(home, historyOf(home.dir, upgrade)))
  for (const [clone = '', command = ''] of clones.map((one) => one.split(/=(.*)/))) {
    const root = join(home.dir, basename(clone))
    execFileSync('cp', ['-a', clone, root])
    for (const planted of plant(root, command, seededRandom(Number(flags.seed))).take(Number(flags.each)))
      rows.push(await measure(home, { ...planted, root, command, about: `${basename(clone)}, ${planted.about}` }))
  }
  printSection({
    title: '`why` beside `git bisect run`',
    about: 'The search is the runs between the ends, without confirmations. `git bisect` names only a commit.',
    header: ['case', '`why`', 'runs', 'search', 'seconds', '`git bisect`', 'runs', 'seconds'],
    rows,
  })
})
