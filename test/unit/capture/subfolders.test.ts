import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Capture, findAffectedFolders } from '../../../src/capture/index.ts'
import { readCaptureMode } from '../../../src/node/capture.ts'
import { captureParts } from '../../support/boundary.ts'
import { longTest } from '../../support/effort.ts'
import { HandClock } from '../../support/gateway.ts'
import { findCopiedSubfolders, findSubfolders } from '../../../src/repository/snapshots/project-files.ts'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'

const OFF = 'capture: off\n'

function project(t: TestContext) {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'subfolders-')))
  t.after(() => rmSync(top, { recursive: true }))
  const root = join(top, 'shop')
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  return { root, top, write }
}

test('project files are found in submodules and in the repository of a worktree, but not in dependencies', async (t) => {
  const { root, top, write } = project(t)
  for (const folder of ['.', 'libs/acme', 'node_modules/zod']) write(`${folder}/.mcp-swarm.yaml`, OFF)
  write('libs/acme/.git', 'gitdir: ../../.git/modules/acme\n')
  write('../task/.git', `gitdir: ${root}/.git/worktrees/task\n`)
  assert.deepEqual(await findSubfolders(root), [join(root, 'libs/acme')])
  assert.deepEqual(await findSubfolders(join(top, 'task')), [join(top, 'task/libs/acme')])
})

test('the setting of a subfolder applies to commands above it, and to fixes that name it', () => {
  const applies = (cwd: string, output: string, cause = {}): boolean =>
    findAffectedFolders(
      { command: 'make', cwd, output },
      { root: '/shop', subfolders: ['/shop/libs/acme'] },
      cause,
    ).includes('/shop/libs/acme')
  for (const cwd of ['/shop', '/shop/libs']) assert.ok(applies(cwd, 'Error'), cwd)
  for (const output of ['at ../libs/acme/a.js:1', '@shop/acme:test', '\u001b[96macme/a.ts'])
    assert.ok(applies('/shop/web', output), output)
  assert.ok(applies('/shop/web', 'Error', { steps: ['(cd ../libs/acme && make)'] }))
  assert.ok(applies('/shop/web', 'Error', { files: ['libs/acme/package.json'] }))
  assert.ok(!applies('/shop/lib', 'Error in acmes/a.js', { steps: ['make schema'], files: ['lib/a.js'] }))
})

longTest('nothing of a subfolder in which capture is off is copied or shared', async (t) => {
  const { root, top, write } = project(t)
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' })
  for (const name of ['acme/tariff.js', 'web/a.js', 'late/a.js']) write(name, 'one\n')
  write('acme/.mcp-swarm.yaml', OFF)
  write('.gitignore', '.mcp-swarm.yaml\ndata\n')
  write('data/client/.mcp-swarm.yaml', OFF)
  git('init', '-q')
  git('add', '--all')
  write('acme/new.js', 'Initech\n')
  write('web/new.js', 'two\n')
  for (const name of ['tariff.js', 'new.js', '.mcp-swarm.yaml']) utimesSync(join(root, 'acme', name), 1, 1)
  const clock = new HandClock()
  // Ahead of the change times of files, which a test cannot set.
  clock.time = Date.UTC(new Date().getUTCFullYear() + 2, 0)
  const capture = new Capture({
    ...captureParts(async () => ({ id: 'k_1' })),
    snapshots: new Snapshots(join(top, 'snapshots')),
    clock,
    modeOf: readCaptureMode,
  })
  const isKept = async (folder: string, output: string, between = (): void => {}): Promise<boolean> => {
    const ran = (command: string) => {
      clock.pass(60_000)
      return { command, cwd: join(root, folder), agent: 'test' }
    }
    await capture.failed(ran('make'), output, { problem: { message: output }, fixes: [] } as never)
    between()
    await capture.passed(ran('make schema'))
    return (await capture.passed(ran('make'))) !== undefined
  }
  // An open failure keeps the copies of its snapshot.
  const open = { command: 'npm test', cwd: join(root, 'web'), agent: 'test' }
  await capture.failed(open, 'Error', { problem: { message: 'Error' }, fixes: [] } as never)
  assert.equal(await isKept('.', 'Error'), false)
  assert.equal(await isKept('web', 'Error in ../acme/tariff.js'), false)
  assert.equal(await isKept('web', 'Error in ../data/client/a.csv'), false)
  assert.equal(await isKept('web', 'Error'), true)
  assert.deepEqual(await findCopiedSubfolders(root), [join(root, 'acme')], 'a snapshot waits for no ignored folder')
  const edit = (): void => {
    write('acme/tariff.js', 'Initech too\n')
    utimesSync(join(root, 'acme/tariff.js'), 1, clock.now() / 1_000 + 30)
  }
  assert.equal(await isKept('web', 'Error', edit), false, 'the fix would lack the edit')
  assert.equal(await isKept('web', 'Error in ../late/a.js', () => write('late/.mcp-swarm.yaml', OFF)), false)
  const copies = globSync(join(top, 'snapshots/*/*')).map((file) => readFileSync(file, 'utf8'))
  assert.notEqual(copies.length, 0)
  assert.doesNotMatch(copies.join(), /Initech/)
})

test('the setting of another project applies to a command that has a path into it', (t) => {
  const { root, top, write } = project(t)
  write('../my acme/.mcp-swarm.yaml', OFF)
  const other = join(top, 'my acme')
  for (const command of ["cd '../my acme'; make", `make -C "${other}"`])
    assert.deepEqual(findAffectedFolders({ command, cwd: root, output: '' }, { root, subfolders: [] }), [root, other])
})
