import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeDistanceFromDefault, findStaleness, hasGround } from '../../../../src/repository/origin/index.ts'
import { folderWith, shell } from '../../../support/clones.ts'

const running = (run: string) => ({ solution: { commands: [{ run }] } })

test('only a commit of the branch shows that a script or a path is past', async (t) => {
  const root = folderWith(t, {
    'package.json': '{"scripts": {\n"db:start": "x",\n"lint": "x",\n"dev": "npm run db:start"\n}}',
    Makefile: 'seed:\n\ttrue\nall:\n\ttrue\n',
    'compose.yaml': 'services:\n',
    'bin/up.sh': 'true\n',
  })
  shell(root, 'git init -q; git add -A; git commit -qm start; git mv bin tools; git rm -q compose.yaml')
  shell(root, 'sed -i /^.db:start/d package.json; sed -i s/seed/fill/ Makefile; git commit -qam rename')
  const id = shell(root, 'git rev-parse --short=7 HEAD')
  shell(root, 'sed -i s/db:start/db:up/ package.json; git commit -qam later; sed -i /lint/d package.json')
  for (const [run, text] of [
    ['npm run db:start', `\`db:start\` was removed in ${id}`],
    ['make seed', `\`seed\` was removed in ${id}`],
    ['sh bin/up.sh', `\`bin/up.sh\` was removed in ${id}`],
    ['docker compose up', `the Compose file was removed in ${id}`],
    ['npm run lint', 'no script lint'],
    ['npm run later', 'no script later'],
    ['sh ../outside.sh', 'no file ../outside.sh'],
  ] as const)
    assert.deepEqual(await findStaleness(root, running(run)), [{ text, isPast: text.includes(id) }])
  assert.deepEqual([hasGround(running('make all'), root), hasGround(running('make seed'), root)], [true, false])
})

test('a checkout says how it differs from the default branch', async (t) => {
  const root = folderWith(t, { a: '' })
  shell(root, 'git init -q; git add -A; git commit -qm 1; git commit -q --allow-empty -m 2')
  assert.equal(await describeDistanceFromDefault(root), 'has fetched no default branch to compare with')
  shell(
    root,
    'git update-ref refs/remotes/hub/trunk HEAD; git symbolic-ref refs/remotes/hub/HEAD refs/remotes/hub/trunk; touch untracked',
  )
  assert.equal(await describeDistanceFromDefault(root), undefined)
  shell(root, 'git reset -q --hard HEAD^; git commit -q --allow-empty -m 3; echo b > a')
  assert.equal(
    await describeDistanceFromDefault(root),
    'lacks 1 commit of hub/trunk and has 1 commit that hub/trunk lacks and has uncommitted changes',
  )
})
