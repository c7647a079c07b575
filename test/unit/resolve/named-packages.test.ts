import assert from 'node:assert/strict'
import { test } from 'node:test'
import { packageCalled, packagesNamed } from '../../../src/resolve/index.ts'

const installed = {
  'react-router-dom': '6.4.1',
  PyYAML: '6.0.2',
  'chart.js': '4.4.0',
  tokio: '0.3.7',
  send: '0.19.0',
}

test('a fix holds for the major version of the packages that its error names', () => {
  const rangesFor = (message: string, fix = ''): unknown => packagesNamed(message, fix, installed)?.packages
  assert.deepEqual(rangesFor("'useHistory' is not exported from 'react-router-dom'"), { 'react-router-dom': '6.x' })
  assert.deepEqual(rangesFor("Cannot find module 'chart.js/auto'"), { 'chart.js': '4.x' })
  assert.deepEqual(rangesFor("module 'pyyaml.nodes' has no attribute 'x'"), { PyYAML: '6.x' })
  assert.deepEqual(
    rangesFor('unresolved import `tokio::timer`'),
    { tokio: '0.3.x' },
    'before 1.0 minor versions break',
  )
  assert.equal(rangesFor('cannot send the request'), undefined, 'a word is no package')
  assert.equal(
    rangesFor("'useHistory' is not exported from 'react-router-dom'", 'npm install react-router-dom@5'),
    undefined,
    'the fix changes the version',
  )
})

test('a code fix relies on the package that failed when the code of the project called it', () => {
  const js = (...paths: readonly string[]): string =>
    ['TypeError: no name', ...paths.map((path) => `    at get (/srv/${path}:1:2)`)].join('\n')
  const inRouter = js(
    'node_modules/send/index.js',
    'node_modules/react-router-dom/a.js',
    'app.js',
    'node_modules/chart.js/a.js',
  )
  assert.deepEqual(packageCalled(inRouter, ['app.js'], installed), { packages: { 'react-router-dom': '6.x' } })
  assert.equal(packageCalled(inRouter, ['app.js', 'package.json'], installed), undefined, 'it may change the version')
  assert.equal(packageCalled(js('app.js', 'node_modules/send/index.js'), ['app.js'], installed), undefined)
  const python = ['app.py', '.venv/lib/site-packages/pydantic/main.py', '.venv/lib/site-packages/six.py']
    .map((path) => `  File "/srv/${path}", line 3, in load`)
    .join('\n')
  assert.deepEqual(packageCalled(python, ['app.py'], { pydantic: '2.9.0', six: '1.0' }), {
    packages: { pydantic: '2.x' },
  })
})
