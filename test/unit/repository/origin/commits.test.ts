import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { addOrigins, Pushes } from '../../../../src/repository/origin/index.ts'
import { Boundary } from '../../../../src/privacy/projects/index.ts'
import type { Answer, ResolveInput } from '../../../../src/answer/schemas/index.ts'
import { folderWith, shell } from '../../../support/clones.ts'
import { asker, realGateway } from '../../../support/real-gateway.ts'
import { firstForHook } from '../../../support/local.ts'

const SHOP = 'git.example.com/acme/shop'
const ERROR = "TypeError: rates.total is not a function for tenant 'jsmith'"
const source = (sum: string, title = 'Rates'): string =>
  `const title = '${title}'\n\n\nconst rates = [1, 2]\n${sum}\n`
const FIXED = 'console.log(rates.reduce((subtotal, rate) => subtotal + rate))'

/** An author on node `a` who has fixed `sum.js` on a branch, and a colleague on node `b`. */
async function team(t: TestContext) {
  const base = folderWith(t, { 'author/sum.js': source('console.log(rates.total())') })
  const [author, colleague] = [join(base, 'author'), join(base, 'colleague')]
  shell(base, 'git init -q --bare -b main hub; cd author; git init -q -b main; git add -A; git commit -qm start')
  shell(
    author,
    'git remote add hub ../hub; git push -q hub main; git clone -q ../hub ../colleague; git switch -qc fix-sum',
  )
  writeFileSync(join(author, 'sum.js'), source(FIXED))
  const { world } = realGateway({ nodes: 2 })
  const [ask, disk] = [asker(world, 'a'), { text: '' }]
  const restarted = (): Pushes =>
    new Pushes({
      ask,
      clock: Date,
      stored: disk.text,
      write: (text) => (disk.text = text),
      amend: (id, origin, root) => boundary.amend(id, { origin }, { folders: [root] }),
    })
  const pushes = restarted()
  const boundary = new Boundary({
    ask,
    projects: { isTeam: () => true, nameOf: async () => SHOP, otherNamesOf: () => [], visit: async () => SHOP },
    ownItems: () => world.node('a').engine?.ownItems() ?? [],
    visibility: 'swarm',
    patched: (id, root) => pushes.watch(id, root),
  })
  const fix = { error: ERROR, action: 'Change sum.js:5 as in the patch.', patch: shell(author, 'git diff') }
  const { id } = await boundary.save({ ...fix, source: 'capture', project: SHOP }, { folders: [author] })
  const answerOn = async (node: string, place: ResolveInput): Promise<Answer> => {
    world.run(2_000)
    const input = { text: ERROR, isLocal: true, withValues: true, ...place }
    return addOrigins(await asker(world, node)('resolve', input), input, () => ({ name: SHOP, folder: colleague }))
  }
  const originOn = async () => (await answerOn('b', { project: SHOP, folder: colleague })).fixes[0]?.origin ?? {}
  const stored = async (): Promise<string> => JSON.stringify(await asker(world, 'b')('list', { limit: 9 }))
  return { answerOn, author, boundary, colleague, id, originOn, pushes, restarted, stored }
}

test('a code fix travels as its pushed commit, and only a clone that has it shows the lines of the fix', async (t) => {
  const { answerOn, author, colleague, originOn, pushes, stored } = await team(t)
  const hook = async (): Promise<string> => firstForHook(await answerOn('b', { project: SHOP, folder: colleague }))
  writeFileSync(
    join(author, 'sum.js'),
    source('console.log(\n  rates.reduce((subtotal, rate) => subtotal + rate),\n);', 'Other'),
  )
  shell(author, 'git commit -qam "Add the rates of jsmith up"')
  await pushes.check()
  assert.match(await hook(), /Change sum\.js:5\.\nits change is not pushed yet/)

  shell(author, 'git push -q hub HEAD')
  await pushes.check()
  const id = shell(author, 'git rev-parse --short=7 HEAD')
  assert.ok(
    (await hook()).includes(`fixed in ${id} "Add the rates of <value> up" on fix-sum; your branch lacks it\n⟦end`),
  )

  shell(colleague, 'git fetch -q')
  const lines =
    'sum.js:\n-console.log(rates.total())\n+console.log(\n+  rates.reduce((subtotal, rate) => subtotal + rate),\n+);'
  assert.equal((await originOn()).changes, lines)
  assert.equal((await originOn()).commit?.subject, 'Add the rates of jsmith up')
  assert.doesNotMatch(await stored(), /subtotal|jsmith/)
  assert.equal((await answerOn('b', { project: SHOP })).fixes[0]?.origin?.changes, undefined, 'a remote caller')

  const { fixes } = await answerOn('a', { project: SHOP, folder: author })
  assert.deepEqual(
    fixes.map(({ origin, solution }) => [origin?.applied, solution?.patch?.includes(FIXED)]),
    [[true, true]],
  )
})

test('the commit is found again after a squash: by the colleague at once, and by the author after a restart', async (t) => {
  const { answerOn, author, colleague, originOn, pushes, restarted } = await team(t)
  shell(author, 'sed -i s/reduce/fold/ sum.js; git commit -qam "Try fold"; git push -q hub HEAD')
  await pushes.check()
  assert.equal((await answerOn('b', {})).fixes[0]?.origin?.commit, undefined, 'a failed attempt is not the fix')

  shell(author, 'sed -i s/fold/reduce/ sum.js; git commit -qam "Use reduce"; git push -q hub HEAD')
  await pushes.check()
  shell(
    author,
    'git switch -q main; git merge -q --squash fix-sum; git commit -qm "Sum (#7)"; git push -q hub main :fix-sum',
  )
  shell(colleague, 'git pull -q')
  const squashed = { id: shell(author, 'git rev-parse --short=12 HEAD'), subject: 'Sum (#7)' }
  const { applied, commit } = await originOn()
  assert.deepEqual([applied, commit], [true, squashed])

  await restarted().check()
  assert.deepEqual((await answerOn('b', {})).fixes[0]?.origin?.commit, { ...squashed, branch: 'main' })
})

test('a lesson reaches the hook of a colleague without the source code that it quotes', async (t) => {
  const { answerOn, author, boundary, colleague, id } = await team(t)
  const cause = 'An array has no `total()`.'
  const action = 'Write rates.reduce((subtotal, rate) => subtotal + rate), as in `sum.js`.'
  await boundary.amend(id, { solution: { action, cause } }, { folders: [author] })
  const text = firstForHook(await answerOn('b', { project: SHOP, folder: colleague }))
  assert.ok(text.includes(`${cause}\nWrite <value>, as in \`sum.js\`.\n`), text)
})

test('in another project a code fix is a possible match that names its project', async (t) => {
  const { answerOn } = await team(t)
  const [fix] = (await answerOn('b', { project: 'git.example.com/acme/billing', folder: folderWith(t) })).fixes
  assert.deepEqual([fix?.band, fix?.differs[0], fix?.origin?.name], ['similar', 'another project', SHOP])
  assert.equal((await answerOn('b', { project: 'git.example.com/acme/billing' })).fixes[0]?.origin?.name, undefined)
})

test('a code fix is known in another project only with a commit that the asker can read, or a lesson', async (t) => {
  const { answerOn, author, boundary, id, pushes, stored } = await team(t)
  const billing = { project: 'git.example.com/acme/billing', folder: folderWith(t, { 'sum.js': '' }) }
  const bandWith = async (clones: readonly string[]) => (await answerOn('b', { ...billing, clones })).fixes[0]?.band
  assert.equal(await bandWith([]), 'similar')
  const clones = (await stored()).match(/p_\w{32}/g) ?? []
  assert.equal(await bandWith(clones), 'similar')
  shell(author, 'git commit -qam "Add up"; git push -q hub HEAD')
  await pushes.check()
  assert.deepEqual([await bandWith([]), await bandWith(clones)], ['similar', 'known'])
  await boundary.amend(id, { solution: { cause: 'An array has no total.' } }, { folders: [author] })
  assert.equal(await bandWith([]), 'known')
})

test('a code fix of a repository without a name is not known by the name of its file', async (t) => {
  const ask = asker(realGateway({ nodes: 1 }).world, 'a')
  await ask('share', { error: ERROR, action: 'Change sum.js:5.', source: 'capture', origin: { files: ['sum.js'] } })
  const [fix] = (await ask('resolve', { text: ERROR, folder: folderWith(t, { 'sum.js': '' }) })).fixes
  assert.deepEqual([fix?.band, fix?.differs[0]], ['similar', 'maybe another project'])
})

test('the shape of a code fix names the major version of the package that its code calls', async (t) => {
  const { answerOn, author, boundary, colleague } = await team(t)
  const error = `TypeError: Missing parameter name\n    at get (${author}/node_modules/express/index.js:1:9)\n    at main (${author}/sum.js:5:1)`
  const fix = {
    error,
    action: 'Change sum.js:5.',
    patch: shell(author, 'git diff'),
    installed: { express: '4.21.0' },
  }
  await boundary.save({ ...fix, source: 'capture', project: SHOP }, { folders: [author] })
  const asked = { text: error, project: SHOP, folder: colleague, env: { packages: { express: '5.1.0' } } }
  const [found] = (await answerOn('b', asked)).fixes
  assert.deepEqual([found?.band, found?.differs[0]], ['similar', 'for express 4; you have 5'])
})
