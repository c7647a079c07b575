import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import { NO_REPOSITORY, shapeOfItem } from '../../../src/privacy/shape/index.ts'
import { rank, toDocument, understand } from '../../../src/resolve/index.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

/* All names and addresses are made up. */

const [SHOP, BLOG] = ['a', 'b'].map((digit) => `p_${digit.repeat(32)}`) as [string, string]
const command = './check.sh'

const shapeOf = (error: string) =>
  fix('', '', {
    error: shapeOfItem({ error }, NO_REPOSITORY).error,
    solution: { action: 'Run `make setup`.', verify: { run: command } },
    origin: { project: SHOP },
  })

function bandIn(project: string, error: string, text: string) {
  const problem = understand({ text, command, exitCode: 1 })
  const { fingerprints, meta } = toDocument(shapeOf(error), itemId('fix'), 1)
  const shared = fingerprints.filter((one) => problem.query.fingerprints.includes(one))
  const candidate = { item: itemId('fix'), row: 1, meta, fingerprints: shared, score: 1 }
  return rank({ ...problem, query: { ...problem.query, projects: [project] } }, [candidate])[0]?.band
}

const SPARSE: readonly (readonly [error: string, ...others: string[]])[] = [
  [
    '503 https://billing.globex.example/v2/rates',
    '404 https://billing.globex.example/v2/rates',
    '503 https://billing.globex.example/v2/users',
    '503 https://mail.globex.example/v2/rates',
  ],
  ['HTTP 502 192.0.2.7:8080', 'HTTP 502 192.0.2.8:8080'],
  ['Error: globex', 'Error: initech'],
  ['Error: globex failed', 'Error: initech failed'],
  ['错误: 找不到用户 张三', '错误: 找不到用户 李四'],
]

test('a shape with hardly a word is found by its error, and is known for it in its project', () => {
  for (const [error] of SPARSE) {
    assert.equal(knowing({ fix: shapeOf(error) })({ text: error, command, exitCode: 1 })[0]?.item, 'fix', error)
    assert.equal(bandIn(SHOP, error, error), 'known', error)
  }
})

test('it is not known for another error with the same shape', () => {
  for (const [error, ...others] of SPARSE)
    for (const other of others) assert.notEqual(bandIn(SHOP, error, other), 'known', other)
})

test('other lines around a message count against a shape only in another project', () => {
  const message = 'SyntaxError: Cannot use import statement outside a module'
  const error = `/srv/shop/node_modules/axios/index.js:1\nimport axios from './lib/axios.js'\n\n${message}`
  const asked = `Loading the settings\n\n${message}`
  assert.equal(bandIn(SHOP, error, asked), 'known')
  assert.equal(bandIn(BLOG, error, asked), 'similar')
  assert.equal(bandIn(BLOG, error, error), 'known')
})
