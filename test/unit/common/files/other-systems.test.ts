import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { isWithin, nodePaths, relativePath, statePaths } from '../../../../src/common/files/index.ts'
import { chooseSocket } from '../../../../src/node/state-dir.ts'

test('case counts in a path only where it counts on the disk', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'case-'))
  const at = (path: string): string => join(folder.path, path)
  for (const name of ['shop', 'blog', 'Blog']) mkdirSync(at(name))
  // Two spellings of one folder, as on a Mac.
  symlinkSync('shop', at('Shop'))
  assert.equal(relativePath(at('shop'), at('Shop/src/Cart.js')), 'src/Cart.js')
  assert.equal(isWithin(at('blog'), at('Blog/post.md')), false)
})

test('a socket in the temporary folder is found by its record, but not by a copy of the node', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'socket-'))
  const [paths, copy] = ['a', 'b'].map((name) => nodePaths(statePaths({}, join(folder.path, name.repeat(100))), 'n'))
  assert.ok(paths && copy)
  for (const { dir } of [paths, copy]) mkdirSync(dir, { recursive: true })
  chooseSocket(paths)
  symlinkSync(paths.address, copy.address)
  const { socket } = paths
  assert.notEqual(copy.socket, socket)
  const other = JSON.stringify({ folder: paths.dir, pid: 1, socket: '/var/folders/x/node.sock' })
  writeFileSync(paths.address, other)
  assert.equal(paths.socket, '/var/folders/x/node.sock')
})

test('on Windows, no pipe is used twice, and that of an ended node is not called', (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pipe-'))
  const paths = nodePaths(statePaths({}, folder.path), 'n')
  mkdirSync(paths.dir, { recursive: true })
  t.mock.property(process, 'platform', 'win32')
  const [first, second] = [1, 2].map(() => {
    chooseSocket(paths)
    return paths.socket
  })
  assert.notEqual(first, second)
  assert.equal(paths.socket, second)
  writeFileSync(paths.address, JSON.stringify({ folder: paths.dir, pid: 2 ** 30, socket: second }))
  assert.notEqual(paths.socket, second)
})
