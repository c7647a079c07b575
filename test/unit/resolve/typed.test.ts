import assert from 'node:assert/strict'
import { test } from 'node:test'
import { spellingsOf } from '../../../src/common/index.ts'
import { understand } from '../../../src/resolve/index.ts'
import { answerTo } from '../../support/built-in.ts'
import { matchOf } from '../../support/shared-fix.ts'

const POD = {
  error: 'Warning  BackOff  pod/orders-7d9  CrashLoopBackOff: Liveness probe failed: HTTP statuscode 503',
  action: 'The certificate of the database had expired. Renew it, and restart the pod with kubectl.',
}

test('a typed question finds a fix that spells its words differently', () => {
  for (const question of [
    'livness probe',
    'crashloop',
    'k8s db cert',
    'status code 503',
    'livenessprobe',
    'renewing',
  ])
    assert.equal(matchOf(POD, question)?.band, 'similar', question)
})

test('a possible match names the words that it spells differently or lacks', () => {
  assert.deepEqual(matchOf(POD, 'livness probe')?.differs, ['word livness instead of liveness'])
  assert.deepEqual(matchOf(POD, 'liveness probe flapping since the istio upgrade')?.differs, [
    'says nothing about flapping, istio, upgrade',
  ])
})

test('a code is found without its prefix, and a name at the start of a longer one', () => {
  assert.deepEqual(matchOf({ error: 'npm error code E401', action: 'Log in' }, 'npm 401')?.differs, [])
  const error = 'LaunchDarklyError: invalid SDK key'
  const words = ['launchdarkly', 'launchdarklyerror']
  assert.deepEqual(matchOf({ error, action: 'Copy it' }, 'launchdarkly sdk key')?.differs, [])
  assert.ok(
    spellingsOf(words, (from) => words.find((one) => one >= from))
      .get('launchdarkly')
      ?.includes('launchdarklyerror'),
  )
})

test('a saved question is known without its question mark', () => {
  const qa = { question: 'Which port does the API use?', response: '8081' }
  assert.equal(matchOf({ qa }, 'which port does the api use')?.band, 'known')
})

test('a question about something else is not known by the words of a title', () => {
  const fix = {
    error: 'Error: Credentials could not be loaded, please check your action inputs',
    title: 'GitHub Actions OIDC',
    action: 'Add the permission id-token: write to the job.',
  }
  assert.notEqual(matchOf(fix, 'GitHub Actions cron workflow not triggering on schedule')?.band, 'known')
})

test('the output of a program is not corrected', () => {
  assert.equal(matchOf(POD, 'deploy: livness'), undefined)
  assert.deepEqual(understand({ text: 'livness probe', exitCode: 1 }).query.typed, [])
})

test('built-in fixes are found by other spellings too', () => {
  for (const [text, title] of [
    ['eaddrinsue', /port is taken/],
    ['cors prefl', /^CORS/],
    ['ts 2307', /^TypeScript/],
    ['docker sock perms', /no permission/],
  ] as const)
    assert.match(answerTo(text).fixes[0]?.title ?? '', title, text)
})

test('only a likely slip in a word is corrected', () => {
  const words = 'docker kubernetes nginx postgres reactor scale ts2307'.split(' ')
  const correctionOf = (word: string): string | undefined =>
    spellingsOf([word], (from) => words.find((one) => one >= from)).get(word)?.[0]
  const slips = ['dokcer', 'dockwr', 'kubernates', 'ngnix', 'postgress', 'potgres']
  assert.deepEqual(slips.map(correctionOf), ['docker', 'docker', 'kubernetes', 'nginx', 'postgres', 'postgres'])
  for (const word of ['docker', 'locker', 'refactor', 'stale', 'ts2306'])
    assert.equal(correctionOf(word), undefined, word)
})
