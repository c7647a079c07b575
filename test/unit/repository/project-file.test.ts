import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { keptByFile } from '../../../src/privacy/projects/index.ts'
import { findProjectNode, readProjectSettings } from '../../../src/repository/index.ts'
import { scratch } from '../../support/storage.ts'

function projectWith(t: TestContext, text?: Buffer | string) {
  const folder = scratch(t)
  const file = join(folder, '.mcp-swarm.yaml')
  if (text !== undefined) writeFileSync(file, text)
  return { file, folder }
}

test('a project file that is not understood keeps everything, and its line is named', (t) => {
  for (const [text, why] of [
    ['# quiet\nquestions: Local\n', /line 2: .*`questions`.*use redacted or local/],
    ['question: local\n', /line 1: .*did you mean `questions`/],
    ['questions:\n', /line 1: /],
    ['questions:local\n', /line 1: the file does not contain settings/],
    ['role: auto\nshare:\n  visibilty: private\n', /line 3: .*`share.visibility`/],
    ['share: private\n', /line 1: `share` is a group/],
    ['share.visibility: private\n', /line 1: .*two levels/],
    ['log:\n  questions: local\n', /line 2: /],
    ['questions: local\nquestions: redacted\n', /line 2: invalid YAML/],
    ['role: auto\n---\nquestions: local\n', /line 2: invalid YAML/],
    ['role: auto\nquestions: [local\n', /line 2: invalid YAML/],
    [Buffer.from('role: auto\n# caf\u{e9}\n', 'latin1'), /line 2: .*not UTF-8/],
    ['#'.repeat(40_000), /not a readable file/],
  ] as const) {
    const { file, folder } = projectWith(t, text)
    const { keptBy, visibility } = readProjectSettings([join(folder, 'below')])
    assert.deepEqual([keptBy, visibility], [file, 'private'], why.source)
    assert.match(keptByFile(file).why, why)
  }
  for (const create of [mkdirSync, (file: string) => symlinkSync('missing', file)]) {
    const { file, folder } = projectWith(t)
    create(file)
    assert.equal(readProjectSettings([folder]).keptBy, file)
  }
})

test('a valid file is read in any style of YAML, and again after a change', (t) => {
  const { file, folder } = projectWith(t, '# questions: local\nlog:\nshare: { visibility: project }\n')
  assert.deepEqual(readProjectSettings([folder]), { name: undefined, keptBy: undefined, visibility: 'project' })
  writeFileSync(file, 'name: acme\nquestions: >-\n  local\n')
  assert.deepEqual(readProjectSettings([folder]), { name: 'acme', keptBy: file, visibility: 'swarm' })
  assert.match(keptByFile(file).why, /says `questions: local` in line 2$/)
})

test('a fault does not move a folder to another node', (t) => {
  const { file, folder } = projectWith(t, 'question: local\nname: acme\nrole: [\n')
  assert.equal(findProjectNode(folder, folder)?.name, 'acme')
  writeFileSync(file, 'name: ../acme\n')
  assert.throws(() => findProjectNode(folder, folder), /line 1: the value of `name` is not valid/)
})

test('YAML is loaded only where there is a project file', (t) => {
  const script = `(await import('${import.meta.resolve('../../../src/repository/index.ts')}')).readProjectSettings([process.cwd()])
    const { cache } = (await import('node:module')).createRequire(process.cwd() + '/')
    process.stdout.write(String(Object.keys(cache).some((file) => /node_modules.yaml/.test(file))))`
  const isLoaded = (text?: string): string =>
    execFileSync(process.execPath, ['--input-type=module', '-e', script], {
      cwd: projectWith(t, text).folder,
    }).toString()
  assert.deepEqual([isLoaded(), isLoaded('')], ['false', 'true'])
})
