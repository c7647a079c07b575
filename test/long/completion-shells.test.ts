import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { LAUNCHER } from '../support/cli.ts'

const needs = (shell: string) => ({ skip: spawnSync(shell, ['--version']).error !== undefined && `needs ${shell}` })

for (const shell of ['zsh', 'fish'])
  test(`${shell} accepts its script`, needs(shell), () => {
    const input = spawnSync(LAUNCHER, ['completion', shell], { encoding: 'utf8' }).stdout
    // Node.js gives a child a socket as its input, which fish cannot read.
    const { status, stderr } = spawnSync('sh', ['-c', `cat | ${shell} -n`], { input, encoding: 'utf8' })
    assert.deepEqual({ status, stderr }, { status: 0, stderr: '' })
  })

test('fish completes the command after --', needs('fish'), () => {
  const code = `'${LAUNCHER}' completion fish | source; complete -c tool -l fast; complete -C 'mcp-swarm run -- tool --'`
  assert.equal(spawnSync('fish', ['-Nc', `function tool; end; ${code}`], { encoding: 'utf8' }).stdout, '--fast\n')
})
