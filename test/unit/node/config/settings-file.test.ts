import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { SettingsFile } from '../../../../src/node/config/index.ts'
import { smallDisk } from '../../../support/small-disk.ts'

function fileWith(t: TestContext, text?: string): SettingsFile {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-config-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'config.yaml')
  if (text !== undefined) writeFileSync(path, text)
  return new SettingsFile(path)
}

test('a setting is changed in place and removed, and comments stay', async (t) => {
  const file = fileWith(t, '# mine\nlog:\n  # less\n  level: info\nrole: worker\n')
  await file.set('log.level', 'warn')
  assert.equal(file.text, '# mine\nlog:\n  # less\n  level: warn\nrole: worker\n')
  await file.set('specialize', 'go,sql')
  assert.match(file.text, /specialize:\n {2}- go\n {2}- sql\n$/)
  await file.set('log.level', undefined)
  assert.doesNotMatch(file.text, /log/)
  assert.equal(statSync(file.path).mode & 0o777, 0o600)
})

test('a list keeps the comments of its entries, and the file its indentation', async (t) => {
  const file = fileWith(t, 'log:\n    level: info\nspecialize:\n    - sql # my job\n    - go\n')
  await file.set('specialize', 'sql,kafka')
  assert.equal(file.text, 'log:\n    level: info\nspecialize:\n    - sql # my job\n    - kafka\n')
})

test('the comments of a removed setting stay', async (t) => {
  const cases = [
    ['role', '# mine\nrole: worker # why\n# other\nname: a\n', '# mine\n# why\n\n# other\nname: a\n'],
    ['role', '# mine\nrole: worker\n', '{}\n\n# mine\n'],
    ['log.level', '# mine\nlog:\n  # less\n  level: info\nname: a\n', '# mine\n# less\n\nname: a\n'],
    ['specialize', 'specialize:\n  - sql # my job\nname: a\n', '# my job\n\nname: a\n'],
    [
      'discovery.mdns',
      'discovery:\n  beacon: false\n  # VPN\n  mdns: false\n',
      'discovery:\n  beacon: false\n  # VPN\n',
    ],
  ] as const
  for (const [key, before, after] of cases) {
    const file = fileWith(t, before)
    await file.set(key, undefined)
    assert.equal(file.text, after)
  }
})

test('the comment of a removed list entry stays', async (t) => {
  const file = fileWith(t, 'specialize:\n  - sql # my job\n  - go\n')
  await file.set('specialize', 'go')
  assert.equal(file.text, 'specialize:\n  - go\n  # my job\n')
})

test('a file whose last setting was removed gets later ones in block style', async (t) => {
  const file = fileWith(t, '{}\n')
  await file.set('log.level', 'warn')
  assert.equal(file.text, 'log:\n  level: warn\n')
})

test('the first setting creates the file', async (t) => {
  const file = fileWith(t)
  await file.set('role', 'backup')
  assert.equal(file.text, 'role: backup\n')
  assert.deepEqual(file.versions, [])
})

test('invalid settings are refused, and the file does not change', async (t) => {
  const before = 'role: worker\n'
  const file = fileWith(t, before)
  await assert.rejects(file.set('role', 'boss'), { code: 'SWARM_USAGE' })
  await assert.rejects(file.set('rle', 'worker'), { code: 'SWARM_USAGE', message: /did you mean role/ })
  await assert.rejects(file.write('role: [\n'), { code: 'SWARM_BAD_CONFIG' })
  assert.equal(readFileSync(file.path, 'utf8'), before)
})

test('the 20 newest versions are kept', async (t) => {
  const file = fileWith(t, 'name: n0\n')
  for (let number = 1; number <= 25; number++) {
    await file.write(`name: n${number}\n`)
    // Versions are named by their time in milliseconds.
    await new Promise((resolve) => setTimeout(resolve, 2))
  }
  const texts = file.versions.map((one) => readFileSync(one.file, 'utf8').trim())
  assert.equal(texts.length, 20)
  assert.deepEqual(texts.slice(0, 2), ['name: n24', 'name: n23'])
})

test('the address of an endpoint can be set once the file has its model', async (t) => {
  const file = fileWith(t)
  await assert.rejects(file.set('adviser.url', 'http://127.0.0.1:1/v1'), /set adviser.model first/)
  await file.set('adviser.model', 'small')
  await file.set('adviser.url', 'http://127.0.0.1:1/v1')
  assert.equal(file.text, 'adviser:\n  model: small\n  url: http://127.0.0.1:1/v1\n')
})

test('a setting can be added to a group that the file names without a value', async (t) => {
  const file = fileWith(t, 'log:\n  # level: debug\nrole: worker\n')
  await file.set('log.level', 'warn')
  assert.match(file.text, /^ {2}level: warn$/m)
  assert.match(file.text, /# level: debug/)
})

test('a settings file that is a symbolic link is changed at its target', async (t) => {
  const [link, target] = [fileWith(t), fileWith(t, 'role: worker\n')]
  symlinkSync(target.path, link.path)
  await link.set('role', 'backup')
  assert.equal(target.text, 'role: backup\n')
})

test('a change on a full disk says so, and leaves no empty version to roll back to', async (t) => {
  const disk = smallDisk(t, '4k')
  if (!disk) return
  const file = new SettingsFile(join(disk, 'config.yaml'))
  writeFileSync(file.path, 'role: backup\n')
  await assert.rejects(file.set('role', 'worker'), { code: 'SWARM_DISK_FULL' })
  assert.deepEqual([file.text, file.versions], ['role: backup\n', []])
})

test('the history names the settings of each change, also beside a file that is not valid', async (t) => {
  const file = fileWith(t, 'role: worker\n')
  await file.write('role: backup\nlog:\n  level: warn\n')
  const changes = async (): Promise<unknown> => (await file.history()).map(({ changed }) => changed)
  assert.deepEqual(await changes(), [['role', 'log.level']])
  writeFileSync(file.path, 'role: [')
  assert.deepEqual(await changes(), [null])
  writeFileSync(file.path, 'role: &self [*self]')
  assert.deepEqual(await changes(), [null])
  rmSync(file.path)
  assert.deepEqual(await changes(), [['role']])
})

test('concurrent changes are all kept, also after a killed command left its lock', async (t) => {
  const file = fileWith(t)
  writeFileSync(`${file.path}.lock`, '')
  utimesSync(`${file.path}.lock`, 0, 0)
  await Promise.all([file.set('role', 'backup'), new SettingsFile(file.path).set('questions', 'local')])
  assert.equal(file.text, 'role: backup\nquestions: local\n')
})

test('an edit does not undo a change that was made while the editor was open', async (t) => {
  const file = fileWith(t, 'questions: local\n')
  await assert.rejects(file.write('role: backup\n', ''), { code: 'SWARM_CONFLICT' })
  assert.equal(file.text, 'questions: local\n')
})
