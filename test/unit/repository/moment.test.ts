import assert from 'node:assert/strict'
import { test } from 'node:test'
import { beginMoment, endMoment, listEdits } from '../../../src/repository/index.ts'
import { createRepository } from '../../support/repository.ts'

test('readers share the edits of a checkout until the moment is over, ended or replaced', async (t) => {
  const { root, write } = createRepository(t, {})
  const first = Promise.withResolvers<void>()
  const ends = [() => beginMoment(root, first.promise), () => endMoment(root), first.resolve]
  for (const [at, end] of ends.entries()) {
    beginMoment(root, first.promise)
    assert.equal((await listEdits(root)).length, at)
    write({ [`edit${at}`]: '' })
    assert.equal((await listEdits(root)).length, at)
    await Promise.try(end)
    assert.equal((await listEdits(root)).length, at + 1)
  }
})
