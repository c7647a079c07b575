import assert from 'node:assert/strict'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { causeOf, fixOf } from '../../../../src/agents/capture/cause.ts'
import { type Failure, Failures } from '../../../../src/agents/capture/failures.ts'
import { bareCommand } from '../../../../src/agents/capture/shell-line.ts'
import type { FileChange } from '../../../../src/agents/capture/workspace.ts'

/* A captured fix is complete and works in another clone, or it is not shared. */

const ROOT = join(homedir(), 'my work', 'shop')
const DURING_STEPS = 1_500

/** Returns the action that others see after these lines and edits; `private` for a patch. */
function actionAfter(lines: readonly string[], changes: readonly FileChange[] = []): string | undefined {
  const failures = new Failures<Failure>()
  const ran = { command: 'make', cwd: ROOT, session: 'a' }
  failures.add({ ran, root: ROOT, problem: 'broken' })
  for (const command of lines)
    failures.stepped(bareCommand({ command, cwd: ROOT }), { from: 1_000, to: 2_000, session: 'a' })
  const cause = causeOf(changes, failures.of(ran)?.steps ?? [], { from: 3_000, to: 4_000 }, 'broken')
  const fix = cause && fixOf(cause, { command: 'make', output: 'broken' })
  return fix?.visibility ?? fix?.action
}

const edit = (file: string, removed: readonly string[], added: readonly string[], at = 500): FileChange => ({
  file,
  added,
  removed,
  patch: '',
  at,
})

test('a shared setting names the path of its file, and comes before the command that reads it', () => {
  const library = edit('tools/Makefile', [], ['LDLIBS = -lm'])
  assert.equal(actionAfter([], [library]), 'Add `LDLIBS = -lm` in tools/Makefile.')
  assert.equal(actionAfter([], [{ ...library, file: '/srv/other/Makefile' }]), 'private')
  assert.equal(
    actionAfter(['bundle install'], [edit('Gemfile', [], ['gem "csv"'])]),
    'Add `gem "csv"` in Gemfile. Run `bundle install`.',
  )
})

test('a fix is not shared without the settings that it removed', () => {
  const [strict, library] = [['CFLAGS += -Werror', 'CFLAGS += -Wall'], ['LDLIBS = -lm']]
  assert.equal(actionAfter([], [edit('Makefile', strict, library)]), 'private')
  assert.equal(actionAfter([], [edit('Makefile', strict, []), edit('tools/Makefile', [], library)]), 'private')
  assert.equal(
    actionAfter([], [edit('requirements.txt', ['nose', 'six==1.0'], ['pytest', 'six==1.2'])]),
    'Add `pytest` in requirements.txt instead of `nose` and `six==1.2` in requirements.txt instead of `six==1.0`.',
  )
})

test('a replacement in go.mod is an edit, although `go mod tidy` wrote the file last', () => {
  const replaced = [edit('go.mod', [], ['replace a.test/lib => ../lib'], DURING_STEPS)]
  assert.equal(actionAfter(['go mod tidy'], replaced), 'private')
  const byCommand = 'go mod edit -replace a.test/lib=../lib'
  assert.equal(actionAfter([byCommand], replaced), `Run \`${byCommand}\`.`)
})
