import assert from 'node:assert/strict'
import { test } from 'node:test'
import { auditSentence, sentence } from '../../../../web/activity/events.ts'

test('the dashboard says stages and local users in plain words', () => {
  const stage = (name: string): string => sentence({ type: 'stage', stage: name })
  assert.equal(stage('electing-role'), 'this node is waiting for the election of a leader')
  assert.equal(stage('resting'), 'this node is resting')
  assert.equal(auditSentence('user 0', 'node-started', 'alpha'), 'the local user root started node alpha')
  assert.equal(auditSentence('user 501', 'node-started', 'alpha'), 'the local user with id 501 started node alpha')
})
