import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import fs, {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Folders } from '../../../../src/agents/folders/index.ts'
import { newKey, seal, unseal } from '../../../../src/agents/folders/seal.ts'
import { DAY_MS } from '../../../../src/common/index.ts'
import { redact } from '../../../../src/privacy/safety/index.ts'
import { HandClock } from '../../../support/gateway.ts'
import { caseInsensitiveDisk, smallDisk } from '../../../support/small-disk.ts'
import { longTest } from '../../../support/effort.ts'

interface Machine {
  readonly folders: Folders
  readonly said: string[]
  file(name: string): string
  read(name: string): string | undefined
  write(name: string, text: string): void
  /** Checks as often as a running node does within half a minute, after `ms` have passed. */
  look(ms?: number): Promise<void>
  restart(): Promise<void>
}

/** `isCut`: peers do not answer. `isDown`: they are known to be away. `isRemoved`: they are no members. */
const network = { isCut: false, isDown: false, isRemoved: false }

/** Connected machines, each with a folder `memory`. */
function machines(t: TestContext, names: readonly string[]): readonly Machine[] {
  const clock = new HandClock()
  const all = new Map<string, Folders>()
  return names.map((name) => {
    const home = mkdtempSync(join(tmpdir(), `${name}-`))
    const file = (path: string): string => join(home, 'memory', path)
    mkdirSync(file('.'), { recursive: true })
    mkdirSync(join(home, 'state/nodes'), { recursive: true })
    const said: string[] = []
    const open = (): Folders =>
      new Folders({
        file: join(home, 'folders.json'),
        replaced: join(home, 'replaced'),
        nodes: join(home, 'state/nodes'),
        self: name,
        clock,
        isSharing: true,
        remark: (_level, text) => said.push(text),
        peers: {
          list: () =>
            [...all.keys()]
              .filter((other) => other !== name && !network.isDown)
              .map((other) => ({ id: other, name: other })),
          isRemoved: () => network.isRemoved,
          ask: async (other, box) => (network.isCut ? undefined : all.get(other)?.answer(name, box)),
        },
      })
    let folders = open()
    all.set(name, folders)
    t.after(async () => {
      await folders.stop()
      rmSync(home, { recursive: true, force: true })
    })
    return {
      get folders() {
        return folders
      },
      restart: async () => {
        await folders.stop()
        all.set(name, (folders = open()))
      },
      said,
      file,
      read: (path) => (existsSync(file(path)) ? readFileSync(file(path), 'utf8') : undefined),
      write: (path, text) => {
        mkdirSync(dirname(file(path)), { recursive: true })
        writeFileSync(file(path), text)
      },
      look: async (ms = 31_000) => {
        clock.pass(ms)
        await folders.look()
      },
    }
  })
}

test('the conflict copy of a file with the longest name or path reaches the other machine', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  const paths = [`${'備'.repeat(84)}.md`, `a.${'x'.repeat(253)}`, `${'d'.repeat(150)}/${'x'.repeat(146)}.md`]
  for (const path of paths) {
    ana.write(path, 'one text')
    ben.write(path, 'another text')
  }
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  for (const one of [ben, ana, ben, ana, ben]) await one.look()
  for (const one of [ana, ben]) {
    const names = readdirSync(one.file('.'), { recursive: true, encoding: 'utf8' })
    assert.equal(names.filter((name) => name.includes('(copy of')).length, paths.length)
  }
})

test('changes and deletions travel, and conflicts leave a copy', async (t) => {
  const [ana, ben, eve] = machines(t, ['laptop', 'desktop', 'colleague']) as [Machine, Machine, Machine]
  ana.write('notes.md', 'use tabs')
  ana.write('deep/er.md', 'x')
  symlinkSync('/etc/hostname', ana.file('link'))
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  await eve.folders.add({ name: 'memory', path: eve.file('.') })
  assert.deepEqual([ben.read('notes.md'), ben.read('deep/er.md'), ben.read('link')], ['use tabs', 'x', undefined])
  assert.deepEqual(ben.folders.list()[0]?.machines, ['laptop'])
  assert.deepEqual(readdirSync(eve.file('.')), [], 'another key gets nothing')

  ben.write('notes.md', 'use spaces')
  rmSync(ben.file('deep/er.md'))
  await ben.look()
  await ana.look()
  assert.deepEqual([ana.read('notes.md'), ana.read('deep/er.md')], ['use spaces', undefined])

  network.isCut = true
  ana.write('notes.md', 'older text')
  await ana.look()
  ben.write('notes.md', 'newer text')
  await ben.look()
  network.isCut = false
  for (const one of [ben, ana, ben, ana, ben]) await one.look()
  const copies = (one: Machine): readonly string[] =>
    readdirSync(one.file('.'))
      .filter((name) => name.startsWith('notes'))
      .map((name) => one.read(name) ?? '')
      .toSorted()
  assert.deepEqual(copies(ana), ['newer text', 'older text'])
  assert.deepEqual(copies(ben), copies(ana))
  for (const one of [ana, ben])
    assert.match(String(one.folders.list()[0]?.problems), /notes\.md differed .* "notes \(copy of laptop, \w+\)\.md"/)

  network.isCut = true
  ana.write('notes.md', 'kept')
  await ana.look()
  rmSync(ben.file('notes.md'))
  await ben.look()
  network.isCut = false
  for (const one of [ben, ana, ben]) await one.look()
  assert.equal(ben.read('notes.md'), 'kept', 'a text wins over a deletion')
})

test('a machine that adds a folder later takes the texts of the first one, and keeps its own as a copy', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  const [one, other] = [ana, ben].map(({ file }) => join(dirname(file('.')), 'CLAUDE.md')) as [string, string]
  writeFileSync(one, 'rules of years')
  await ana.folders.add({ name: 'CLAUDE.md', path: one })
  await ana.look()
  writeFileSync(other, 'two lines')
  const { problems } = await ben.folders.add({ name: 'CLAUDE.md', path: other, key: ana.folders.key })
  for (const machine of [ana, ben]) await machine.look()
  assert.deepEqual([readFileSync(one, 'utf8'), readFileSync(other, 'utf8')], ['rules of years', 'rules of years'])
  await ben.restart()
  assert.deepEqual(ben.folders.list()[0]?.problems, problems)
  const copy = /delete "(.*)"$/.exec(problems.join())?.[1] ?? ''
  assert.equal(readFileSync(join(dirname(other), copy), 'utf8'), 'two lines')

  writeFileSync(other, 'rules of both')
  for (const machine of [ben, ana]) await machine.look()
  assert.equal(readFileSync(one, 'utf8'), 'rules of both', 'later changes travel as always')
})

test('a missing folder deletes nothing, secrets are named, and a shared file works like a folder', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ana.write('a.md', 'password: hunter2-hunter2')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  assert.deepEqual(ana.folders.list()[0]?.secrets, ['a.md'])
  assert.match(ana.said.join(), /a\.md seems to contain a secret/)
  assert.equal(ben.read('a.md'), 'password: hunter2-hunter2', 'files are copied unchanged')

  rmSync(ana.file('.'), { recursive: true })
  for (const one of [ana, ben]) await one.look()
  assert.ok(ben.read('a.md'))
  assert.match(ana.folders.list()[0]?.problems.join() ?? '', /does not exist/)

  const [one, other] = [ana, ben].map(({ file }) => join(dirname(file('.')), 'AGENTS.md')) as [string, string]
  writeFileSync(one, 'Run the tests.')
  await ana.folders.add({ name: 'AGENTS.md', path: one })
  await ben.folders.add({ name: 'AGENTS.md', path: other })
  assert.equal(readFileSync(other, 'utf8'), 'Run the tests.')
  await ana.folders.look()
  assert.deepEqual(ana.folders.list()[1]?.machines, ['desktop'], 'at the next look, not half a minute later')
  await assert.rejects(ana.folders.add({ name: 'more', path: dirname(one) }), /is shared already/)
  for (const path of ['../state', '../state/nodes/laptop'])
    await assert.rejects(ana.folders.add({ name: 'state', path: ana.file(path) }), /files of mcp-swarm itself/)
  await assert.rejects(ana.folders.add({ name: 'all', path: '/' }), /too large/)
  await assert.rejects(ana.folders.add({ name: 'x', path: '/tmp/x', key: 'wrong' }), /not a key/)
})

/** Returns two machines that share a folder with two files. */
async function sharing(t: TestContext): Promise<readonly [Machine, Machine]> {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ana.write('a.md', 'a')
  ana.write('deep/b.md', 'b')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  await ana.look()
  return [ana, ben]
}

const notes = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `notes/${at}.md`)
const countOn = (one: Machine): number => globSync('**/*.md', { cwd: one.file('.') }).length
const replacedOn = (one: Machine): readonly string[] =>
  globSync(one.file('../replaced/*/**')).filter((file) => statSync(file).isFile())

/** Returns two machines that share these files, each with its name as its text. */
async function sharingAll(t: TestContext, files: readonly string[]): Promise<readonly [Machine, Machine]> {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  for (const name of files) ana.write(name, name)
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  await ana.look()
  return [ana, ben]
}

test('the deletion of many files waits through a restart until it is confirmed, while other changes travel', async (t) => {
  const [ana, ben] = await sharingAll(t, [...notes(12), 'a.md'])
  await assert.rejects(ana.folders.confirm('memory'), { code: 'SWARM_CONFLICT' })
  rmSync(ana.file('notes'), { recursive: true })
  await ana.look()
  ana.write('a.md', 'edited')
  ana.write('notes/0.md', 'put back')
  ben.write('notes/1.md', 'still in use')
  await ana.restart()
  for (const one of [ben, ana, ben]) await one.look(DAY_MS)
  assert.deepEqual([countOn(ben), ben.read('a.md'), ana.read('notes/1.md')], [13, 'edited', 'still in use'])
  const [here, there] = [ana, ben].map((one) => one.folders.list()[0])
  assert.deepEqual([here?.files, here?.waiting, there?.waiting_on, there?.differing], [3, 10, ['laptop'], ['laptop']])

  assert.equal((await ana.folders.confirm('memory')).deleted, 10)
  rmSync(ana.file('a.md'))
  for (const one of [ana, ben]) await one.look()
  assert.deepEqual([countOn(ben), ben.folders.list()[0]?.waiting_on], [2, []])
})

test('a slow deletion and an emptied small folder wait too, and their files can be fetched again', async (t) => {
  const [ana, ben] = await sharingAll(t, notes(16))
  for (const name of notes(14)) {
    rmSync(ana.file(name))
    await ana.look()
  }
  await ben.look()
  assert.deepEqual([countOn(ben), replacedOn(ben).length], [6, 10])
  const restore = () => ana.folders.add({ name: 'memory', path: ana.file('.') })
  assert.equal((await restore()).files, 6)

  rmSync(ana.file('notes'), { recursive: true })
  await ana.look(DAY_MS)
  await restore()
  for (const one of [ben, ana]) await one.look()
  assert.deepEqual([countOn(ana), countOn(ben), ana.folders.list()[0]?.waiting], [6, 6, 0])
  await assert.rejects(restore(), /is shared already/)
})

test('many files that are moved need no confirmation', async (t) => {
  const [ana, ben] = await sharingAll(t, notes(12))
  renameSync(ana.file('notes'), ana.file('archive'))
  for (const one of [ana, ben]) await one.look()
  assert.deepEqual([countOn(ben), ben.read('archive/0.md')], [12, 'notes/0.md'])
})

test('replaced files are kept for 30 days, however many there are and whatever their names', async (t) => {
  const files = [...notes(260), 'notes_0.md']
  const [ana, ben] = await sharingAll(t, files)
  for (const name of files) ana.write(name, 'second')
  for (const one of [ana, ben]) await one.look()
  rmSync(ana.file('notes'), { recursive: true })
  await ana.look(2 * DAY_MS)
  await ana.folders.confirm('memory')
  await ben.look()
  const earlier = ben.file('../replaced/2020-01-01T00-00-00.000Z of an earlier release.md')
  writeFileSync(earlier, 'text')
  await ben.look(27 * DAY_MS)
  assert.equal(replacedOn(ben).filter((file) => file !== earlier).length, 521)
  await ben.look(2 * DAY_MS)
  assert.deepEqual([replacedOn(ben).filter((file) => file !== earlier).length, existsSync(earlier)], [260, true])
})

test('when there is no room for replaced files, a change waits and no copy is removed', async (t) => {
  const [ana, ben] = await sharing(t)
  ana.write('a.md', 'second')
  for (const one of [ana, ben]) await one.look()
  const [copy = ''] = replacedOn(ben)
  truncateSync(copy, 1024 ** 3)
  ana.write('a.md', 'third')
  for (const one of [ana, ben]) await one.look(DAY_MS)
  assert.deepEqual([ben.read('a.md'), replacedOn(ben)], ['second', [copy]])
  assert.match(String(ben.folders.list()[0]?.problems), /replaced has no room/)
  rmSync(copy)
  await ben.look()
  assert.equal(ben.read('a.md'), 'third')
})

test('settings, hooks and credentials of an agent are neither sent nor accepted, nor shared by name', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  const own = ['settings.json', '.credentials.json', 'hooks/README.md', 'statusline.sh']
  const shared = ['CLAUDE.md', 'projects/shop/memory/facts.txt']
  // The laptop's folder has an ordinary name, so the laptop offers everything.
  for (const name of [...own, ...shared]) ana.write(name, 'of the laptop')
  for (const name of ['settings.json', 'settings.local.json']) ben.write(`.claude/${name}`, 'of the desktop')
  await ana.folders.add({ name: 'claude', path: ana.file('.') })
  const { problems } = await ben.folders.add({ name: 'claude', path: ben.file('.claude'), key: ana.folders.key })
  assert.match(String(problems), /^settings\.json is not shared: the settings/)
  assert.deepEqual(
    [...own, ...shared].map((name) => ben.read(`.claude/${name}`)),
    ['of the desktop', undefined, undefined, undefined, 'of the laptop', 'of the laptop'],
  )
  rmSync(ana.file('settings.json'))
  for (const one of [ana, ben, ana]) await one.look()
  assert.deepEqual(
    [ben.read('.claude/settings.json'), ana.read('settings.local.json')],
    ['of the desktop', undefined],
  )

  ben.write('dotfiles/codex.toml', '')
  ben.write('.codex/hooks/check.sh', '')
  symlinkSync(ben.file('dotfiles/codex.toml'), ben.file('.codex/config.toml'))
  for (const path of ['.codex/config.toml', '.codex/auth.json', '.codex/hooks', '.mcp.json'])
    await assert.rejects(ben.folders.add({ name: 'more', path: ben.file(path) }), /stay on their machine/, path)
})

test('settings that an earlier release shared are not offered, and not deleted elsewhere', async (t) => {
  const [ana, ben] = await sharingAll(t, ['settings.json', 'a.md'])
  await ana.folders.stop()
  const state = ana.file('../folders.json')
  const { folders, key } = JSON.parse(readFileSync(state, 'utf8'))
  renameSync(ana.file('.'), ana.file('../.claude'))
  writeFileSync(state, JSON.stringify({ key, folders: [{ ...folders[0], path: ana.file('../.claude') }] }))
  await ana.restart()
  const asked = seal(key, { id: '1', name: 'memory', ask: 'get', files: ['settings.json', 'a.md'] })
  assert.deepEqual(unseal(key, ana.folders.answer('desktop', asked) ?? ''), {
    re: '1',
    contents: [['a.md', btoa('a.md')]],
  })
  rmSync(ana.file('../.claude/settings.json'))
  for (const one of [ana, ben]) await one.look()
  assert.equal(ben.read('settings.json'), 'settings.json')
})

test('a missing folder deletes nothing when a file changes elsewhere, and is filled when it is created again', async (t) => {
  const [ana, ben] = await sharing(t)
  rmSync(ben.file('.'), { recursive: true })
  ana.write('a.md', 'changed')
  for (const one of [ana, ben, ben, ana]) await one.look()
  assert.deepEqual([ana.read('a.md'), ana.read('deep/b.md'), existsSync(ben.file('.'))], ['changed', 'b', false])

  ben.write('c.md', 'c')
  for (const one of [ben, ana]) await one.look()
  for (const one of [ana, ben]) assert.deepEqual(['a.md', 'deep/b.md', 'c.md'].map(one.read), ['changed', 'b', 'c'])
})

test('a folder that was replaced, as on a new machine, deletes and overwrites nothing elsewhere', async (t) => {
  const [ana, ben] = await sharing(t)
  if (statSync(ana.file('.')).birthtimeMs === 0) return t.skip('the disk records no time of creation')
  ana.write('../agent/rules.md', 'rules')
  mkdirSync(ben.file('../agent'))
  for (const one of [ana, ben]) await one.folders.add({ name: 'rules', path: one.file('../agent/rules.md') })
  await ben.look()
  await ben.folders.stop()
  for (const folder of ['.', '../agent']) {
    rmSync(ben.file(folder), { recursive: true })
    mkdirSync(ben.file(folder))
  }
  ben.write('a.md', 'template')
  await ben.restart()
  network.isDown = true
  await ben.look()
  ben.write('deep/b.md', 'written before the first fetch')
  network.isDown = false
  for (const one of [ben, ana, ben, ana]) await one.look()
  for (const one of [ana, ben]) {
    const copy = readdirSync(one.file('.')).find((name) => name.startsWith('a (copy of desktop')) ?? 'no copy'
    assert.deepEqual(['a.md', copy, 'deep/b.md', '../agent/rules.md'].map(one.read), ['a', 'template', 'b', 'rules'])
  }

  ben.write('a.md', 'edited')
  rmSync(ben.file('../agent/rules.md'))
  for (const one of [ben, ana]) await one.look()
  assert.deepEqual(['a.md', '../agent/rules.md'].map(ana.read), ['edited', undefined])
})

test('files that are replaced by links stay on other machines, and files that are left out are named', async (t) => {
  for (const linked of ['a.md', 'deep', '.']) {
    const [ana, ben] = await sharing(t)
    const moved = join(dirname(ben.file('.')), 'dotfiles')
    renameSync(ben.file(linked), moved)
    symlinkSync(moved, ben.file(linked))
    ana.write('12:30.md', 'x')
    for (const one of [ben, ana, ben, ana]) await one.look()
    assert.deepEqual(['a.md', 'deep/b.md'].map(ana.read), ['a', 'b'], linked)
    assert.match(ben.folders.list()[0]?.problems.join() ?? '', /is not shared: it is a link/)
    assert.match(ana.folders.list()[0]?.problems.join() ?? '', /^12:30\.md is not shared: its name/)
  }
})

test('changes on two machines at once arrive at the next look', async (t) => {
  const [ana, ben] = await sharing(t)
  for (const one of [ben, ana, ben, ana]) await one.folders.look()
  ana.write('a.md', 'of the laptop')
  ben.write('c.md', 'of the desktop')
  for (const one of [ana, ben, ana]) await one.folders.look()
  assert.deepEqual([ben.read('a.md'), ana.read('c.md')], ['of the laptop', 'of the desktop'])
})

test('a file that cannot be written is named until it arrives', async (t) => {
  const [ana, ben] = await sharing(t)
  mkdirSync(ben.file('c.md'))
  ana.write('c.md', 'c')
  for (const one of [ana, ben]) await one.look()
  await ben.folders.look()
  assert.match(ben.folders.list()[0]?.problems.join() ?? '', /^c\.md cannot be written/)
  const differing = () => [ana, ben].map((one) => one.folders.list()[0]?.differing)
  assert.deepEqual(differing(), [['desktop'], ['laptop']])
  rmSync(ben.file('c.md'), { recursive: true })
  await ben.look()
  assert.deepEqual([ben.read('c.md'), ben.folders.list()[0]?.problems], ['c', []])
  for (const one of [ben, ana]) await one.folders.look()
  assert.deepEqual(differing(), [[], []], 'the sender learns it without waiting for its next pull')
})

for (const full of ['the folder', 'the node'])
  test(`retries while the disk of ${full} is full leave no copies, and the file arrives afterwards`, async (t) => {
    const disk = smallDisk(t, '64k')
    if (!disk) return
    const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
    const replaced = ben.file('../replaced')
    const path = full === 'the folder' ? join(disk, 'memory') : ben.file('.')
    if (full === 'the node') symlinkSync(disk, replaced)
    else mkdirSync(replaced)
    ana.write('a.md', 'old')
    await ana.folders.add({ name: 'memory', path: ana.file('.') })
    await ben.folders.add({ name: 'memory', path, key: ana.folders.key })
    assert.throws(() => writeFileSync(join(disk, 'fill'), Buffer.alloc(100_000)), /ENOSPC/)
    ana.write('a.md', 'new')
    for (const one of [ana, ben, ben]) await one.look()
    rmSync(join(disk, 'fill'))
    await ben.look()
    assert.equal(readFileSync(join(path, 'a.md'), 'utf8'), 'new')
    assert.equal(readdirSync(replaced).length, 1)
  })

test('sealed text passes the redaction of messages unchanged, and only the key opens it', () => {
  const key = newKey()
  for (let length = 1; length < 300_000; length = length * 2 + 7) {
    const box = seal(key, 'password: x '.repeat(length / 12 + 1))
    assert.equal(redact(box).text, box)
    assert.match(String(unseal(key, box)), /^password: x/)
    assert.equal(unseal(newKey(), box), undefined)
  }
})

test('an unreadable file or subfolder is skipped, and is not deleted on other machines', async (t) => {
  // Root can read everything.
  if (process.geteuid?.() === 0) process.seteuid?.(65534)
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  t.after(() => process.seteuid?.(process.getuid?.() ?? 0))
  for (const name of ['notes.md', 'deep/er.md']) ana.write(name, 'text')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  ana.write('notes.md', 'saved by another user')
  for (const [name, mode] of [
    ['notes.md', 0],
    ['deep', 0],
    ['deep', 0o644],
  ] as const) {
    chmodSync(ana.file(name), mode)
    ana.write('news.md', name)
    for (const one of [ana, ben]) await one.look()
    chmodSync(ana.file('deep'), 0o700)
    assert.deepEqual(
      ['notes.md', 'deep/er.md', 'news.md'].map((one) => ben.read(one)),
      ['text', 'text', name],
    )
  }
  assert.match(ana.folders.list()[0]?.problems.join() ?? '', /notes\.md is not shared: it cannot be read/)
})

longTest('a folder stays in sync after more deletions than its list holds', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  for (let round = 0; round < 5; round++) {
    for (let at = 0; at < 450; at++) ana.write(`scratch/${round}-${at}.md`, 'x')
    await ana.look()
    rmSync(ana.file('scratch'), { recursive: true })
    await ana.look()
    await ana.folders.confirm('memory')
  }
  ana.write('notes.md', 'use tabs')
  await ana.look()
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  assert.deepEqual([ben.read('notes.md'), ben.folders.list()[0]?.machines], ['use tabs', ['laptop']])
})

/** Returns two machines with these files. The disk of `mac` ignores case. */
async function linuxAndMac(t: TestContext, files: readonly string[]) {
  const [linux, mac] = machines(t, ['linux', 'mac']) as [Machine, Machine]
  const disk = caseInsensitiveDisk(t)
  if (!disk) return undefined
  rmSync(mac.file('.'), { recursive: true })
  symlinkSync(disk, mac.file('.'))
  for (const name of files) linux.write(name, name)
  await linux.folders.add({ name: 'memory', path: linux.file('.') })
  await mac.folders.add({ name: 'memory', path: disk, key: linux.folders.key })
  /** Returns the files of both, each with its text, after they have exchanged all changes. */
  const settled = async (): Promise<readonly string[]> => {
    for (const one of [linux, mac, linux, mac, linux, mac]) {
      // Empties the kernel's cache, which has an entry for each spelling.
      execFileSync('mount', ['-i', '-o', 'remount', disk])
      await one.look()
    }
    return [linux, mac].map((one) =>
      readdirSync(one.file('.'), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.md'))
        .map((name) => `${name}=${one.read(name)}`)
        .sort()
        .join(' '),
    )
  }
  return { linux, mac, settled }
}

for (const where of ['linux', 'mac'] as const)
  longTest(`a file and a subfolder whose case is changed on ${where} are renamed on the other machine`, async (t) => {
    const both = await linuxAndMac(t, ['claude.md', 'notes/a.md'])
    if (!both) return
    for (const name of ['CLAUDE.md', 'Notes']) {
      renameSync(both[where].file(name.toLowerCase()), both[where].file('between'))
      renameSync(both[where].file('between'), both[where].file(name))
    }
    const renamed = 'CLAUDE.md=claude.md Notes/a.md=notes/a.md'
    assert.deepEqual(await both.settled(), [renamed, renamed])
  })

longTest('of two names that differ only in case, a disk that ignores it gets one, and both stay', async (t) => {
  const both = await linuxAndMac(t, ['A.md', 'B/x.md', 'a.md', 'b/y.md'])
  if (!both) return
  assert.deepEqual(await both.settled(), [
    'A.md=A.md B/x.md=B/x.md a.md=a.md b/y.md=b/y.md',
    'A.md=A.md B/x.md=B/x.md',
  ])
  assert.match(String(both.mac.folders.list()[0]?.problems), /^a\.md cannot be written: .* rename one.*b\/y\.md/)
  for (const name of ['a.md', 'b']) rmSync(both.linux.file(name), { recursive: true })
  assert.deepEqual(await both.settled(), ['A.md=A.md B/x.md=B/x.md', 'A.md=A.md B/x.md=B/x.md'])
  assert.deepEqual(both.mac.folders.list()[0]?.problems, [])
})

longTest('a second spelling that an earlier release recorded is not taken for a deleted file', async (t) => {
  const both = await linuxAndMac(t, ['A.md', 'a.md'])
  if (!both) return
  const [all, own] = [both.linux, both.mac].map((one) => JSON.parse(one.read('../folders.json') ?? ''))
  own.folders[0].files = all.folders[0].files
  both.mac.write('../folders.json', JSON.stringify(own))
  await both.mac.restart()
  assert.deepEqual(await both.settled(), ['A.md=A.md a.md=a.md', 'A.md=A.md'])
})

longTest('files beyond the limit are counted, and not deleted elsewhere', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ana.write('z/last.md', 'stays')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  for (let at = 1_000; at < 1_600; at++) ana.write(`${at}.md`, 'x')
  await ana.look()
  await ben.look()
  const problems = ana.folders.list()[0]?.problems ?? []
  assert.deepEqual([problems.length, problems.at(-1)], [21, 'and 81 more: the folder has more than 500 files'])
  assert.equal(ben.read('z/last.md'), 'stays')
})

test('a folder is neither added nor removed if the list cannot be saved', async (t) => {
  const [ana] = await sharing(t)
  rmSync(ana.file('../folders.json'))
  mkdirSync(ana.file('../folders.json'))
  await assert.rejects(ana.folders.add({ name: 'other', path: ana.file('../other') }), /list of shared folders/)
  await assert.rejects(ana.folders.remove('memory'), /list of shared folders/)
  assert.deepEqual(
    ana.folders.list().map(({ name }) => name),
    ['memory'],
  )
})

longTest(
  'a folder that was emptied while away is seen at once, and all its files are kept in `replaced`',
  async (t) => {
    const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
    const names = Array.from({ length: 250 }, (_, at) => `${at}.md`)
    for (const name of [...names, `${'d'.repeat(140)}/${'f'.repeat(140)}`]) ana.write(name, name)
    await ana.folders.add({ name: 'memory', path: ana.file('.') })
    await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
    for (const one of [ben, ana, ben, ana]) await one.folders.look()
    network.isDown = true
    for (const name of readdirSync(ben.file('.'))) rmSync(ben.file(name), { recursive: true })
    for (const one of [ben, ana]) await one.folders.look()
    await ben.folders.confirm('memory')
    network.isDown = false
    await ana.folders.look()
    assert.deepEqual([ana.folders.list()[0]?.files, replacedOn(ana).length], [0, 251])
  },
)

test('a machine that is away stays listed, and one that was revoked does not', async (t) => {
  const [ana] = await sharing(t)
  t.after(() => Object.assign(network, { isDown: false, isRemoved: false }))
  await ana.look()
  network.isDown = true
  await ana.look()
  assert.deepEqual(ana.folders.list()[0]?.machines, ['desktop'])
  network.isRemoved = true
  await ana.look()
  assert.deepEqual(ana.folders.list()[0]?.machines, [])
})

test('a file replaces a renamed subfolder, no file arrives executable, and swap files stay here', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  for (const name of ['db/old/restore.md', 'notes', '.notes.swp']) ana.write(name, 'text')
  ana.write('restart.sh', '#!/bin/sh\n')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  assert.deepEqual(
    ['restart.sh', 'notes'].map((name) => statSync(ben.file(name)).mode & 0o777),
    [0o600, 0o600],
  )
  renameSync(ana.file('db'), ana.file('database'))
  ana.write('db', 'moved')
  await ana.look()
  await ben.look()
  assert.deepEqual(readdirSync(ben.file('.')), ['database', 'db', 'notes', 'restart.sh'])
  assert.equal(ben.read('db'), 'moved')
})

test('a subfolder stays when another machine deletes its last file', async (t) => {
  const [ana, ben] = await sharing(t)
  mkdirSync(ben.file('inbox'))
  ana.write('inbox/task.md', 'text')
  for (const one of [ana, ben]) await one.look()
  assert.equal(ben.read('inbox/task.md'), 'text')
  rmSync(ana.file('inbox/task.md'))
  for (const one of [ana, ben]) await one.look()
  assert.deepEqual(readdirSync(ben.file('inbox')), [])
})

test('a single shared file whose folder was moved is not deleted elsewhere', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ana.write('shop/notes.md', 'use tabs')
  await ana.folders.add({ name: 'notes', path: ana.file('shop/notes.md') })
  await ben.folders.add({ name: 'notes', path: ben.file('notes.md'), key: ana.folders.key })
  renameSync(ana.file('shop'), ana.file('moved'))
  for (const one of [ana, ben]) await one.look()
  assert.equal(ben.read('notes.md'), 'use tabs')
  renameSync(ana.file('moved'), ana.file('shop'))
  await ana.look()
  rmSync(ana.file('shop/notes.md'))
  for (const one of [ana, ben]) await one.look()
  assert.equal(ben.read('notes.md'), undefined)
})

test('a single shared file is named in its warning, in the log and in `replaced`', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  writeFileSync(ana.file('rules.md'), '\u{feff}password: hunter2-hunter2', 'utf16le')
  const { secrets } = await ana.folders.add({ name: 'rules', path: ana.file('rules.md') })
  assert.match(String(secrets), /rules\.md$/)
  await ben.folders.add({ name: 'rules', path: ben.file('rules.md'), key: ana.folders.key })
  rmSync(ben.file('rules.md'))
  for (const one of [ben, ana]) await one.look()
  assert.deepEqual(ana.folders.list()[0]?.secrets, [])
  const saved = /rules\.md was deleted by desktop; its text is in (.*rules\.md)$/.exec(ana.said.join())?.[1]
  assert.ok(saved && existsSync(saved))
})

test('a name that is not UTF-8, and the setting that stops all sharing, are reported', async (t) => {
  if (process.platform !== 'linux') return t.skip('other systems refuse such names')
  const [ana] = machines(t, ['laptop']) as [Machine]
  writeFileSync(Buffer.concat([Buffer.from(ana.file('caf')), Buffer.of(0xe9)]), 'text')
  const { problems } = await ana.folders.add({ name: 'memory', path: ana.file('.') })
  assert.match(String(problems), /is not shared: its name is not encoded in UTF-8/)
  const local = new Folders({ file: ana.file('../folders.json'), isSharing: false } as never)
  assert.match(String(local.list()[0]?.problems), /questions: local/)
})

test('a damaged list of folders is reported with its path', (t) => {
  const [ana] = machines(t, ['laptop']) as [Machine]
  const file = ana.file('folders.json')
  for (const text of ['', '{"key":"folders-', '{}']) {
    writeFileSync(file, text, { mode: 0o600 })
    assert.throws(() => new Folders({ file } as never), { code: 'SWARM_STATE_DIR', why: /folders.json is damaged/ })
  }
})

for (const [what, shared] of [
  ['folder', 'disk'],
  ['subfolder', '.'],
  ['single file', 'disk/notes.md'],
] as const)
  test(`an unmounted ${what} deletes nothing elsewhere, and catches up when it is mounted again`, async (t) => {
    const disk = smallDisk(t, '1m')
    if (!disk) return
    t.after(() => spawnSync('umount', [ana.file('disk')]))
    const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
    const mount = (): unknown => execFileSync('mount', ['--bind', disk, ana.file('disk')])
    const notes = async (): Promise<unknown> => {
      for (const one of [ana, ben, ana]) await one.look()
      return [ana, ben].map((one) => one.read('disk/notes.md'))
    }
    for (const one of [ana, ben]) mkdirSync(one.file('disk'))
    mount()
    ana.write('disk/notes.md', 'tabs')
    await ana.folders.add({ name: 'memory', path: ana.file(shared) })
    await ben.folders.add({ name: 'memory', path: ben.file(shared), key: ana.folders.key })

    execFileSync('umount', [ana.file('disk')])
    assert.deepEqual(await notes(), [undefined, 'tabs'])
    assert.match(ana.folders.list()[0]?.problems.join() ?? '', /not mounted/)
    await ana.restart()
    ana.write('disk/notes.md', 'stray')
    ben.write('disk/notes.md', 'spaces')
    assert.deepEqual(await notes(), ['stray', 'spaces'])

    mount()
    assert.deepEqual(await notes(), ['spaces', 'spaces'])
    assert.deepEqual(ana.folders.list()[0]?.problems, [])
    rmSync(ana.file('disk/notes.md'))
    assert.deepEqual(await notes(), [undefined, undefined])
  })

test('an empty disk that is mounted over a shared folder gets its files', async (t) => {
  const disk = smallDisk(t, '1m')
  if (!disk) return
  t.after(() => spawnSync('umount', [ana.file('.')]))
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ana.write('notes.md', 'tabs')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  execFileSync('mount', ['--bind', disk, ana.file('.')])
  for (const one of [ana, ben]) await one.look()
  assert.deepEqual([ana.read('notes.md'), ben.read('notes.md')], ['tabs', 'tabs'])
})

test('a file that was fetched just before a crash does not win over a later edit', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ben.write('notes.md', 'first')
  await ben.folders.add({ name: 'memory', path: ben.file('.') })
  await ana.folders.add({ name: 'memory', path: ana.file('.'), key: ben.folders.key })
  // The warning of a conflict marks a moment in the middle of the fetch.
  const file = ben.file('../folders.json')
  let atCrash = ''
  ben.said.push = () => (atCrash ||= readFileSync(file, 'utf8')).length
  network.isCut = true
  ben.write('other.md', 'mine')
  await ben.look()
  ana.write('notes.md', 'second')
  ana.write('other.md', 'theirs')
  await ana.look()
  network.isCut = false
  await ben.look()
  await Promise.all([ana.folders.stop(), ben.folders.stop()])
  network.isCut = true
  ana.write('notes.md', 'third')
  await ana.look()
  writeFileSync(file, atCrash)
  await ben.restart()
  network.isCut = false
  await ben.look()
  await ana.look()
  assert.deepEqual([ana.read('notes.md'), ben.read('notes.md')], ['third', 'third'])
})

test('of two folders that are added at once under one name, the second is refused', async (t) => {
  const [ana] = machines(t, ['laptop']) as [Machine]
  const add = (path: string) => ana.folders.add({ name: 'memory', path: ana.file(path) })
  await Promise.all([add('a'), assert.rejects(add('b'), /is shared already/)])
})

test('a file that opens but cannot be read is neither deleted elsewhere nor replaced', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  ana.write('notes.md', 'one')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  const read = fs.readFileSync
  const broken = t.mock.method(fs, 'readFileSync', (file: string, encoding: 'utf8') => {
    if (file === ana.file('notes.md')) throw new Error('EIO: i/o error, read')
    return read(file, encoding)
  })
  const repair = (): void => {
    broken.mock.restore()
    syncBuiltinESMExports()
  }
  t.after(repair)
  syncBuiltinESMExports()
  ana.write('notes.md', 'from the laptop')
  for (const one of [ana, ben, ana]) await one.look()
  assert.equal(ben.read('notes.md'), 'one')
  assert.deepEqual(ana.folders.list()[0]?.problems, ['notes.md is not shared: it cannot be read'])

  ben.write('notes.md', 'from the desktop')
  for (const one of [ben, ana]) await one.look()
  repair()
  for (const one of [ana, ben]) await one.look()
  assert.equal(ben.read('notes.md'), 'from the laptop')
})

test('files arrive that have the longest name, or need several replies', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  const names = ['a.md', `${'漢'.repeat(84)}.md`]
  for (const name of names) ana.write(name, 'use tabs\n'.repeat(17_000))
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  assert.deepEqual(readdirSync(ben.file('.')).toSorted(), names)
})

test('no file of variables is copied, wherever its skill lies', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  for (const name of ['SKILL.md', '.env', '.env.local', '.envrc', 'prod.env', '.env.example'])
    ana.write(`pdf/${name}`, 'A=1')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  assert.deepEqual(readdirSync(ben.file('pdf')).toSorted(), ['.env.example', 'SKILL.md'])
  assert.match(ana.folders.list()[0]?.problems[0] ?? '', /^pdf\/\.env is not shared/)
})

test('a skill with hooks, and each change in its folder, waits for a confirmation where it arrives', async (t) => {
  const [ana, ben] = machines(t, ['laptop', 'desktop']) as [Machine, Machine]
  const waiting = () =>
    ben.folders
      .list()[0]
      ?.skills?.map(({ file }) => file)
      .toSorted()
  const [skill, command] = [ben.file('deploy/SKILL.md'), ben.file('ship.md')]
  const text = '---\nname: deploy\nhooks:\n  Stop: [{ hooks: [{ type: command, command: ./check.sh }] }]\n---\n'
  ana.write('deploy/SKILL.md', text)
  ana.write('deploy/check.sh', 'one')
  ana.write('ship.md', '\u{feff}---\r\ndescription: not: valid: [\r\n"hooks": {}\r\n---\r\n')
  ana.write('deploy-notes/SKILL.md', '---\ndescription: "Git hooks: how to"\n---\nhooks: none\n')
  await ana.folders.add({ name: 'memory', path: ana.file('.') })
  await ben.folders.add({ name: 'memory', path: ben.file('.'), key: ana.folders.key })
  await ben.restart()
  for (const one of [ben, ana, ben]) await one.look()
  assert.deepEqual([readdirSync(ben.file('.')), waiting()], [['deploy-notes'], [skill, command]])
  assert.equal(ana.read('deploy/SKILL.md'), text)

  ana.write('deploy/check.sh', 'second')
  await ben.folders.confirm('memory', [skill])
  assert.deepEqual([ben.read('deploy/SKILL.md'), ben.read('ship.md')], [text, undefined])
  for (const one of [ana, ben]) await one.look()
  assert.deepEqual([ben.read('deploy/check.sh'), waiting()], ['one', [skill, command]])
  await ben.folders.confirm('memory', [skill, command])
  assert.deepEqual([ben.read('deploy/check.sh'), waiting()], ['second', []])
  await assert.rejects(ben.folders.confirm('memory', [skill]), /does not wait/)
  await ana.look()
  assert.deepEqual([ana.folders.list()[0]?.skills, ana.folders.list()[0]?.differing], [[], []])
})
