import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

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
