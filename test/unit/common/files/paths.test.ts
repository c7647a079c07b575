import assert from 'node:assert/strict'
import { homedir } from 'node:os'
import { join, relative } from 'node:path'
import { test } from 'node:test'
import { makeDirectory, nodePaths, statePaths } from '../../../../src/common/files/index.ts'
import { scratch } from '../../../support/swarm.ts'

test('a relative XDG_STATE_HOME is ignored, unless nodes are there already', () => {
  const folder = scratch()
  const rootFor = (given: string): string => statePaths({ XDG_STATE_HOME: given }).root
  assert.equal(rootFor(folder), join(folder, 'mcp-swarm'))
  assert.equal(rootFor(relative('.', folder)), statePaths({}).root)
  makeDirectory(join(folder, 'mcp-swarm', 'nodes'))
  assert.equal(rootFor(relative('.', folder)), join(folder, 'mcp-swarm'))
})

test('a state directory that begins with ~ is in the home folder', () => {
  assert.equal(statePaths({ MCP_SWARM_STATE_DIR: '~/swarm' }).root, join(homedir(), 'swarm'))
  assert.equal(statePaths({}, '~/swarm').root, join(homedir(), 'swarm'))
  assert.equal(statePaths({}, '~swarm').root, join(process.cwd(), '~swarm'))
})

test('the path of the socket fits the limit in bytes', () => {
  const { socket } = nodePaths(statePaths({}, `/${'я'.repeat(50)}`), 'atlas')
  assert.ok(Buffer.byteLength(socket) < 104, socket)
})
