import assert from 'node:assert/strict'
import { test } from 'node:test'
import { searchRepository } from '../../../../src/privacy/projects/index.ts'
import { shapeOfItem } from '../../../../src/privacy/shape/index.ts'
import { createRepository } from '../../../support/repository.ts'

/* All names are made up. */

const shapeIn = (root: string, text: string) =>
  searchRepository(root, (repository) => shapeOfItem({ text, tags: [] }, repository))

test('a word travels if a tracked file has it or a dependency is named so, but not from another file', async (t) => {
  const { root, write } = createRepository(t, { 'rates.js': 'zorblat.quux(frob$)', '.gitignore': '.venv\n' })
  write({
    '.venv/lib/python3.12/site-packages/quokka_lib-1.0.dist-info/METADATA': '',
    '.venv/pyvenv.cfg': '',
    'notes.txt': 'globex',
  })
  const text = 'Call zorblat.quux, zorblat and frob$ of quokka_lib for'
  const { fields, withheld } = await shapeIn(root, `${text} globex.`)
  assert.deepEqual([fields.text, withheld], [`${text} <value>.`, ['globex']])
})

test('a long text keeps hundreds of tracked names', async (t) => {
  const letters = 'bcdfghjklmnpqrstvwxz'.split('')
  const text = letters.flatMap((first) => letters.map((second) => `zq${first}${second}`)).join(' ')
  assert.deepEqual((await shapeIn(createRepository(t, { 'names.txt': text }).root, text)).withheld, [])
})
