import assert from 'node:assert/strict'
import { globSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { homeOnDisk } from '../support/small-disk.ts'

test('a node saves its compiled code, unless the disk is almost full', async (t) => {
  for (const [size, caches] of [
    ['100m', 1],
    ['40m', 0],
  ] as const) {
    const { home } = homeOnDisk(t, size) ?? {}
    if (!home) return
    // The test runner shares one copy and one cache between all nodes.
    rmSync(join(home.dir, 'program'), { force: true })
    await home.startWith({ NODE_COMPILE_CACHE: '' }, 'alpha')
    const found = (pattern: string): number => globSync(pattern, { cwd: home.dir }).length
    assert.deepEqual([found('program/*/main.js'), found('program/*/compiled')], [1, caches])
  }
})
