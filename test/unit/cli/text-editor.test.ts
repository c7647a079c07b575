import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { test } from 'node:test'
import { finished } from '../../support/cli.ts'
import { scratch } from '../../support/swarm.ts'

const EDIT = `import { editText } from '${import.meta.resolve('../../../src/cli/text-editor.ts')}'
await editText({ name: 'item', text: 'old', send: console.log })`

for (const [title, trap, code, stdout] of [
  ['an editor that handles Ctrl-C can still save', 'trap : INT;', 0, 'new\n'],
  ['Ctrl-C that ends the editor ends the command, and leaves no file', '', -1, ''],
] as const)
  test(title, async () => {
    const env = { ...process.env, TMPDIR: scratch(), VISUAL: `sh -c '${trap} kill -INT 0; printf new >"$0"'` }
    // The signal reaches only the new process group.
    const ended = await finished(spawn(process.execPath, ['-e', EDIT], { env, detached: true }))
    assert.deepEqual(ended, { code, stdout, stderr: '' })
    assert.deepEqual(readdirSync(env.TMPDIR), [])
  })
