import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chownSync } from 'node:fs'
import { test } from 'node:test'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { whyNoOtherUser } from '../support/other-user.ts'

const skip = process.platform !== 'linux' && 'needs prlimit'

test('a node that runs out of file descriptors warns, and answers when it has some again', { skip }, async (t) => {
  const home = new Home(t)
  const node = home.spawn(['start', '--name', 'alpha'])
  const answers = async (): Promise<boolean> => (await home.cli(['status'])).code === 0
  await until('it answers', answers)
  const limit = (files: number): unknown => execFileSync('prlimit', [`--pid=${node.pid}`, `--nofile=${files}:`])
  limit(3)
  await until('it warns or fails', () => /too many files are open|Unexpected error/.test(node.output()))
  limit(1_024)
  assert.doesNotMatch(node.output(), /Unexpected error/)
  await until('it answers again', answers)
})

test(
  'a node starts for a user that is not in /etc/passwd, as in a container',
  { skip: whyNoOtherUser() ?? false },
  async (t) => {
    const uid = 54_321
    const home = new Home(t, ['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups'])
    chownSync(home.dir, uid, uid)
    assert.equal((await home.startWith({ HOME: home.dir }, 'alpha')).node.name, 'alpha')
  },
)

test('a command that runs out of file descriptors names the limit, once', { skip }, (t) => {
  const { env } = new Home(t)
  // Below some limit Node.js itself does not start.
  for (let files = 32; files > 16; files--) {
    const { stderr } = spawnSync('prlimit', [`--nofile=${files}`, LAUNCHER, 'status'], { env, encoding: 'utf8' })
    if (!stderr.includes('SWARM_NO_NODE'))
      return assert.match(stderr, /^error: .*too many files.*\n.*ulimit.*\n.*\n$/)
  }
  assert.fail('no limit was too low')
})
