import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { openMemory } from '../../../src/node/memory-module.ts'
import { longTest } from '../../support/effort.ts'
import { scratch } from '../../support/storage.ts'
import { LocalDb } from '../../../src/node/storage/local-db.ts'

longTest('a memory that waits for its server is stored after a restart', async (t) => {
  const paths = nodePaths(statePaths({}, scratch(t)), 'a')
  mkdirSync(paths.dir, { recursive: true })
  const start = async (url: string) => {
    const config = { with: ['memory'], memory: { url, projects: [], keepDays: 0, countMax: 100 } }
    const local = new LocalDb(paths.local, { clock: Date })
    t.after(() => local.close())
    const service = await openMemory({ clock: Date, config, paths, remark: () => {} } as never, 'a', local, undefined)
    assert.ok(service)
    t.after(() => service.close())
    await service.start()
    return service
  }
  const own = { node: 'a', isOwn: true }
  const memory = { questionId: 'q', question: 'q', response: 'r', visibility: 'private', source: 'cli' } as const
  // No server has its socket in this folder.
  const first = await start(`postgres://swarm@/swarm?host=${paths.dir}`)
  assert.equal((await first.answer({ op: 'store', memory: { ...memory, projects: [] } }, own)).is, 'queued')
  await first.close()
  const second = await start('')
  await second.tick()
  assert.partialDeepStrictEqual(await second.answer({ op: 'get', questionId: 'q', projects: [] }, own), {
    memory: { response: 'r', visibility: 'private' },
  })
})
