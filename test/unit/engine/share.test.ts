import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from '../../../src/simulation/index.ts'

test('a fix for an error that says too little is kept with a warning', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const share = (error: string) => world.run(20).wait('a', 'share', { source: 'cli', error, action: `Fix ${error}` })
  for (const error of ['permission denied', 'it does not work', "error: failed to push some refs to 'origin'"]) {
    const { id, note } = share(error)
    assert.match(note ?? '', new RegExp(`^many errors have these words.*knowledge edit ${id} --error-file`), error)
  }
  for (const error of ['TypeError: fetchUser is not a function', 'uploading the ledger\npermission denied'])
    assert.equal(share(error).note, undefined, error)
})
