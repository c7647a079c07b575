import assert from 'node:assert/strict'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { explainCaptureOff, isRecorded, readCaptureMode } from '../../../src/node/capture.ts'

test('a project can reduce capturing, never extend it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'capture-mode-'))
  const before = process.env['MCP_SWARM_CAPTURE']
  t.after(() => {
    rmSync(folder, { recursive: true, force: true })
    if (before === undefined) delete process.env['MCP_SWARM_CAPTURE']
    else process.env['MCP_SWARM_CAPTURE'] = before
  })
  let writes = 0
  const set = async (user: string, project: string, cwd = folder): Promise<string> => {
    const config = join(folder, 'config.yaml')
    writeFileSync(config, `capture: ${user}\n`)
    // Each text has another size, because two writes may get the same time.
    const padding = '\n'.repeat(++writes * 20)
    writeFileSync(join(folder, '.mcp-swarm.yaml'), project === '' ? padding : `capture: ${project}${padding}`)
    process.env['MCP_SWARM_CONFIG'] = config
    const mode = await readCaptureMode(cwd)
    delete process.env['MCP_SWARM_CONFIG']
    return mode
  }
  assert.equal(await set('on', ''), 'on')
  assert.equal(await set('on', 'ask'), 'ask')
  assert.equal(await set('on', 'off'), 'off')
  assert.equal(await set('off', 'on'), 'off')
  assert.equal(await set('ask', 'on'), 'ask')
  assert.equal(await set('on', '[]'), 'off', 'it cannot be read')

  const below = join(folder, 'packages', 'shop')
  for (const one of [below, join(folder, '.git')]) mkdirSync(one, { recursive: true })
  assert.equal(await set('on', 'off', below), 'off', 'it applies to the folders of the repository')
  writeFileSync(join(below, '.mcp-swarm.yaml'), 'capture: off\n')
  assert.equal(await set('on', '', below), 'off')
  process.env['MCP_SWARM_CAPTURE'] = 'on'
  assert.equal(await set('on', 'off'), 'off', 'the variable does not outrank the project')
})

test('a project file applies to all folders below it, and to the worktrees of its repository', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'capture-mode-'))
  t.after(() => rmSync(top, { recursive: true, force: true }))
  for (const folder of ['shop/.git', 'shop/acme/api', 'shop/acme/lib/.git', 'shop/web', 'task/acme', 'plain/api'])
    mkdirSync(join(top, folder), { recursive: true })
  for (const folder of ['shop/acme', 'plain']) writeFileSync(join(top, folder, '.mcp-swarm.yaml'), 'capture: off\n')
  writeFileSync(join(top, 'task/.git'), `gitdir: ${top}/shop/.git/worktrees/task\n`)
  symlinkSync(join(top, 'shop/acme/api'), join(top, 'link'))
  for (const folder of ['shop/acme/api', 'shop/acme/lib', 'task/acme', 'plain/api', 'plain/deleted', 'link'])
    assert.equal(await readCaptureMode(join(top, folder)), 'off', folder)
  for (const folder of ['shop', 'shop/web', 'task'])
    assert.equal(await readCaptureMode(join(top, folder)), 'on', folder)
})

test('an invalid file above a folder is named, and ignored if another user left it in a shared folder', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'capture-mode-'))
  t.after(() => rmSync(top, { recursive: true, force: true }))
  const file = join(top, '.mcp-swarm.yaml')
  chmodSync(top, 0o1777)
  writeFileSync(file, '[]\n')
  const warn = t.mock.fn()
  assert.equal(await readCaptureMode(join(top, 'shop'), warn), 'off')
  assert.equal(warn.mock.callCount(), 1)
  // Only root can give a file away.
  if (process.geteuid?.() !== 0) return
  chownSync(file, 1, 1)
  assert.equal(await readCaptureMode(join(top, 'shop')), 'on')
})

test('the file that turns capture off is named, below its folder and above it', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'capture-mode-'))
  t.after(() => rmSync(top, { recursive: true, force: true }))
  for (const folder of ['.git', 'acme/api', 'web']) mkdirSync(join(top, folder), { recursive: true })
  const file = join(top, 'acme/.mcp-swarm.yaml')
  for (const [text, isFault] of [
    ['capture: off', undefined],
    ['[]', true],
  ] as const) {
    writeFileSync(file, text)
    for (const folder of ['acme/api', '.']) {
      const off = await explainCaptureOff(join(top, folder))
      assert.deepEqual([off?.why.includes(file), off?.fault], [true, isFault && 'project'], folder)
    }
    assert.equal(await explainCaptureOff(join(top, 'web')), undefined)
  }
})

test('a run is not recorded above a folder in which capture is off, or if it names that folder', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'capture-mode-'))
  t.after(() => rmSync(top, { recursive: true, force: true }))
  for (const folder of ['.git', 'acme', 'web']) mkdirSync(join(top, folder))
  writeFileSync(join(top, 'acme/.mcp-swarm.yaml'), 'capture: off')
  const recorded = (folder: string, output = '') => isRecorded({ command: 'make', cwd: join(top, folder), output })
  const results = await Promise.all([recorded('.'), recorded('web', 'acme/a.c:1: error'), recorded('web')])
  assert.deepEqual(results, [false, false, true])
})
