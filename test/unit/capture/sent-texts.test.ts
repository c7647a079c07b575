import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SentTexts } from '../../../src/capture/recorder/index.ts'
import { obstaclesIn } from '../../../src/capture/recorder/obstacles.ts'
import { localTable } from '../../support/local.ts'

const FIX = { kind: 'fix', id: 'k_1', title: 'no ledger', commands: ['make ledger'], about: 'make test' }
const WAY = { kind: 'briefing', id: 'k_2', way: { fails: 'python', works: 'python3', isOfMachine: true } }

/** Each session is the commands that it ran after the text; those with a `!` failed. */
function after(advice: typeof FIX | typeof WAY, sessions: readonly (readonly string[])[]): SentTexts {
  const texts = new SentTexts(localTable('texts'), Date)
  for (const [at, commands] of sessions.entries()) {
    texts.sent(`s${at}`, advice)
    for (const line of commands) {
      const ran = { command: line.replace('!', ''), cwd: '/shop', session: `s${at}`, agent: 'hook' }
      texts.ran(ran, line.includes('!') ? 'failed' : 'passed')
    }
  }
  return texts
}

test('a fix goes quiet after three sessions without a success, until a person keeps it', () => {
  const [ignored, inVain] = [['make test'], ['make ledger', '!make test']]
  assert.equal(after(FIX, [ignored, inVain]).isQuiet(FIX.id), false)
  const texts = after(FIX, [ignored, inVain, []])
  assert.deepEqual(texts.quiet(), [{ item: undefined, title: 'no ledger' }])
  assert.deepEqual(texts.counts(0), [{ kind: 'fix', sent: 3, followed: 1, succeeded: 0 }])
  texts.revive(FIX.id)
  assert.equal(texts.isQuiet(FIX.id), false)
  assert.equal(after(FIX, [ignored, ['make ledger && make test'], inVain, []]).isQuiet(FIX.id), false)
})

test('a briefing counts only in the sessions to which it applied', () => {
  const [elsewhere, stubborn] = [['make test'], ['!python a.py']]
  assert.equal(after(WAY, [elsewhere, elsewhere, stubborn, stubborn]).isQuiet(WAY.id), false)
  assert.equal(after(WAY, [stubborn, stubborn, ['!python3 a.py']]).isQuiet(WAY.id), true)
  assert.equal(after(WAY, [stubborn, stubborn, ['python3 a.py']]).isQuiet(WAY.id), false)
})

test('an error of three sessions without a fix is an obstacle, with the time until each went on', () => {
  const signing = 'the signing agent failed to fill the whole buffer'
  const commands = ['a', 'b', 'c'].flatMap((session) => [
    { session, startedAt: 0, at: 60_000, result: 'failed', errors: [{ tool: 'git', message: signing }] } as const,
    { session, startedAt: 70_000, at: 71_000, result: 'passed' } as const,
  ])
  assert.deepEqual(obstaclesIn(commands, new Set()), [
    { message: signing, sessions: 3, failures: 3, lostMs: 210_000 },
  ])
  assert.deepEqual(obstaclesIn(commands.slice(2), new Set()), [])
  assert.deepEqual(obstaclesIn(commands, new Set([signing])), [])
})
