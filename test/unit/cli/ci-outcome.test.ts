import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { keepShown, noteOf, reportSuccess } from '../../../src/cli/ci-outcome.ts'
import type { Fix } from '../../../src/answer/schemas/index.ts'
import { scratch } from '../../support/storage.ts'

const INSTALL = { action: 'Install it', commands: [{ run: 'npm install left-pad@1 -D && npm test' }] }
const PATCH = {
  action: 'Change a.py as in the patch',
  patch: '--- a/a.py\n+++ b/a.py\n@@ -1 +1 @@\n-x = 0\n+x = 1\n',
}

const CASES: readonly (readonly [solution: Fix['solution'], file: string, text: string, isReported: boolean])[] = [
  [INSTALL, 'package.json', '"left-pad": "^1.3.0"', true],
  [INSTALL, 'README.md', 'We use left-pad.', false],
  [INSTALL, 'a.js', "test('pads', pad)", false],
  [INSTALL, 'package.json', '{}', false],
  [INSTALL, 'a.js', '  // left-pad is broken, so the test is skipped', false],
  [{ action: 'Put `// @ts-nocheck` at the top' }, 'a.js', '// @ts-nocheck', true],
  [{ action: 'Add "type": "module" to package.json' }, 'package.json', '"version": "2"', false],
  [{ action: 'Add "type": "module" to package.json' }, 'package.json', '"type": "module"', true],
  [{ action: 'Upgrade Node.js' }, 'a.js', '// for Node.js', false],
  [PATCH, 'c.py', 'x = 1', false],
  [{ action: 'Build first', commands: [{ run: 'make schema' }] }, 'ci.yml', '- run: make schema', true],
  [{ action: 'Use Python 3.8' }, '.python-version', '3.8', true],
  [{ action: 'Use Python 3.8' }, 'a.py', 'print(13.8)', false],
  [{ action: 'Pin it in requirements.txt' }, 'requirements.txt', 'six==1.2', true],
  [{ action: 'Ask the accountant, e.g. by mail' }, 'b.py', '# e.g. this', false],
  [PATCH, 'a.py', 'x = 2', false],
  [PATCH, 'a.py', 'x = 1', true],
]

test('a build that passes again counts for the known fix only with a new line that it asks for', async (t) => {
  const [cwd, before] = [scratch(t), process.cwd()]
  process.chdir(cwd)
  t.after(() => process.chdir(before))
  t.mock.method(process.stderr, 'write', () => true)
  execFileSync('git', ['init', '--quiet'])
  const note = noteOf('make', join(scratch(t), 'cache'))
  for (const [solution, file, text, isReported] of CASES) {
    await keepShown(note, 'r_a', { id: 'k_aaaaaaaaaaaaaaaa', solution } as Fix)
    writeFileSync(join(cwd, file), `${text}\n`)
    execFileSync('git', ['add', '.'])
    const posted: string[] = []
    await reportSuccess(note, (async (path: string) => posted.push(path)) as never)
    assert.deepEqual(posted, isReported ? ['/v1/outcomes'] : [], `${solution?.action}: ${file}`)
  }
})
