/**
 * Writes the state that `test/integration/upgrade.test.ts` opens: two nodes of a release store items, a memory, a key, a
 * setting and a backup, and stop. Run it after each release, with a built checkout of that release:
 *
 *   node scripts/release-state.ts CHECKOUT
 *
 * The keys in the archive open nothing but this state.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { type Status, until } from '../test/support/cli.ts'

const [checkout] = process.argv.slice(2)
if (checkout === undefined) throw new Error('usage: node scripts/release-state.ts CHECKOUT')
const launcher = resolve(checkout, 'bin/mcp-swarm')
const archive = join(import.meta.dirname, '../test/fixtures/release-state.tar.gz')
const NAMES = ['alpha', 'beta']
/** Files that belong to this machine, and not to the state. */
const LEFT_OUT = ['./program', './.*', 'node.log*', 'audit.log', 'started.json', 'lock*']

const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-'))
const env = {
  PATH: process.env['PATH'],
  HOME: dir,
  MCP_SWARM_STATE_DIR: dir,
  MCP_SWARM_API_PORT: '0',
  MCP_SWARM_SWARM_PORT: '0',
  MCP_SWARM_SWARM_HOSTS: '127.0.0.1',
}
const run = (name: string, ...args: readonly string[]): string =>
  execFileSync(launcher, [...args, '--name', name], { cwd: dir, env, encoding: 'utf8', stdio: 'pipe' })
/** The fields that this script reads of any reply. */
type Reply = Status & { id: string; members: number; question_id: string }
const json = (name: string, ...args: readonly string[]): Reply => JSON.parse(run(name, ...args, '--json')) as Reply
const share = (name: string, ...args: readonly string[]): string => json(name, 'share', ...args).id

try {
  for (const name of NAMES) run(name, 'start', '--detach', '--no-mdns', '--no-beacon', '--with', 'memory')
  await until('both are members', () => NAMES.every((name) => json(name, 'leader').members === 2))
  const edited = share('alpha', '--error', 'Error: the frobnicator is out of gaskets', '--action', 'order gaskets')
  run('alpha', 'knowledge', 'edit', edited, '--action', 'order two gaskets')
  run('alpha', 'outcome', edited, 'worked')
  share('alpha', '--error', 'Error: tenant key rejected by vault', '--action', 'renew it', '--private')
  share('beta', '--kind', 'guide', '--title', 'Add a report', '--step', 'Write the query', '--step', 'Register it')
  share('beta', '--question', 'Which port does the API use?', '--response', 'Any free one. Größe: 大')
  run('beta', 'knowledge', 'delete', share('beta', '--title', 'Old note', '--text', 'Not true'), '--yes')
  const memory = json('alpha', 'memory', 'store', '--question', 'Why is the disk full?', '--response', 'Old images.')
  // A memory without a pin expires.
  run('alpha', 'memory', 'pin', memory.question_id)
  // The node's own key is the only one that never expires.
  const key = readFileSync(join(dir, 'nodes/alpha/api.key'), 'utf8').trim()
  run('alpha', 'config', 'set', 'x.team', 'blue', '--swarm')
  await until(
    'both hold the same',
    () => new Set(NAMES.map((name) => json(name, 'status').knowledge.digest)).size === 1,
  )
  run('alpha', 'backup', join(dir, 'alpha.backup'))
  const ids = NAMES.map((name) => json(name, 'status').node.id)
  writeFileSync(join(dir, 'facts.json'), JSON.stringify({ ids, key, edited, memory: memory.question_id }))
} finally {
  for (const name of NAMES) run(name, 'stop')
}
execFileSync('tar', ['-czf', archive, '-C', dir, ...LEFT_OUT.map((one) => `--exclude=${one}`), '.'])
rmSync(dir, { recursive: true })
