import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { effort } from '../../support/effort.ts'
import { fixtures } from '../../support/resolve-fixtures.ts'

/* Colleagues keep one project in different folders, with any characters in their names. */

const FOLDERS = [
  'My Projects',
  'web dev',
  'OneDrive - Acme, Inc',
  'New folder (2)',
  'Área de Trabalho',
  '桌面',
  "Ana's R&D",
  'app/(shop)/[id]',
]
const inFolder = (text: string, folder: string): string => text.replaceAll('/srv/shop/', `/home/ana/${folder}/`)
const primaryOf = (text: string) => understand({ text }).primary

const withPaths = fixtures().filter(({ text }) => text.includes('/srv/shop/'))
for (const [nth, folder] of FOLDERS.entries())
  test(`errors in the folder "${folder}" have their usual template`, () => {
    const changed = withPaths
      .filter((_, at) => effort(at % FOLDERS.length === nth, true))
      .filter(
        ({ text }) =>
          primaryOf(inFolder(text, folder))?.template !==
          primaryOf(inFolder(text, 'x'.repeat(folder.length)))?.template,
      )
    assert.deepEqual(
      changed.map(({ name }) => name),
      [],
    )
  })

test('message, file, parameters and excerpt have the real name of a folder', () => {
  const path = 'C:\\Work\\My Projects\\größe\\[id].php'
  const text = `PHP Warning:  fopen(${path}): Failed to open stream in ${path} on line 3`
  const { detail, primary } = understand({ text })
  assert.deepEqual(
    [primary?.message, primary?.file, primary?.params, detail.excerpt],
    [`fopen(${path}): Failed to open stream`, path, [{ kind: 'path', value: path }], text],
  )
})
