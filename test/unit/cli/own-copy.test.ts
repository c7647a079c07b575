import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { type FileWriter, makeCopy, readAddonName } from '../../../src/cli/own-copy.ts'

const put: FileWriter = (file, to) => writeFileSync(to, `content of ${file}`)
const files = ['chunk.js', 'main.js', 'prebuilds/other-x64.node', 'web/index.html']
const [USED, UNUSED] = ['0123456789abcdef', 'fedcba9876543210']

test('a copy has the files of its build, and is made once', (t) => {
  const parent = join(mkdtempSync(join(tmpdir(), 'mcp-swarm-copy-')), 'program')
  t.after(() => rmSync(join(parent, '..'), { recursive: true }))
  const copy = makeCopy(parent, { build: 'one', files }, put)
  assert.equal(copy, join(parent, 'one'))
  assert.equal(readFileSync(join(copy, 'web/index.html'), 'utf8'), 'content of web/index.html')
  assert.ok(!existsSync(join(copy, 'prebuilds')), 'native modules of other systems are not needed')
  const never: FileWriter = () => assert.fail('it exists')
  assert.equal(makeCopy(parent, { build: 'one', files }, never), copy)
})

test('copies that no process uses are removed with the next update, and nothing else', (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'mcp-swarm-copy-'))
  t.after(() => rmSync(parent, { recursive: true }))
  const ended = String(spawnSync(process.execPath, ['-e', '']).pid)
  for (const [build, pid] of Object.entries({ [UNUSED]: ended, [USED]: String(process.pid) })) {
    mkdirSync(join(parent, build, 'used-by'), { recursive: true })
    writeFileSync(join(parent, build, 'used-by', pid), '')
  }
  for (const folder of [`${UNUSED}.${ended}`, 'mine', `release.${ended}`]) mkdirSync(join(parent, folder))
  writeFileSync(join(parent, 'mine/main.js'), '')
  makeCopy(parent, { build: 'new', files }, put)
  assert.deepEqual(readdirSync(parent).sort(), [USED, 'mine', 'new', `release.${ended}`])
})

test('a failed copy leaves nothing', (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'mcp-swarm-copy-'))
  t.after(() => rmSync(parent, { recursive: true }))
  const full: FileWriter = (file, to) => {
    if (file === 'main.js') throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
    writeFileSync(to, '')
  }
  assert.throws(() => makeCopy(parent, { build: 'new', files }, full), /no space/)
  assert.deepEqual(readdirSync(parent), [])
})

test('with musl, a copy is tested with the module for musl', () => {
  const maps = '7f3a1c014000-7f3a1c06b000 r-xp 00014000 00:2a 1051 /lib/ld-musl-x86_64.so.1\n'
  assert.equal(readAddonName(maps), `linuxmusl-${process.arch}.node`)
  assert.equal(readAddonName(''), `${process.platform}-${process.arch}.node`)
})

test('no copy is removed while another machine runs a node in the state directory', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'mcp-swarm-copy-'))
  t.after(() => rmSync(root, { recursive: true }))
  for (const folder of [`program/${USED}/used-by`, 'nodes/atlas']) mkdirSync(join(root, folder), { recursive: true })
  writeFileSync(join(root, 'nodes/atlas/lock'), JSON.stringify({ pid: 1, host: 'far-away', boot: 'another' }))
  makeCopy(join(root, 'program'), { build: 'new', files }, put)
  assert.deepEqual(readdirSync(join(root, 'program')).sort(), [USED, 'new'])
})
