import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import type { World } from '../../../../src/swarm/simulation/index.ts'
import { adoptEarlierItems, Boundary, Colleagues, Projects } from '../../../../src/privacy/projects/index.ts'
import { checkSetting } from '../../../../src/swarm/leadership/index.ts'
import { type ItemId, seededRandom } from '../../../../src/common/index.ts'
import { effort } from '../../../support/effort.ts'
import type { NewItem } from '../../../../src/answer/schemas/index.ts'
import { HandClock } from '../../../support/gateway.ts'
import { asker, realGateway } from '../../../support/real-gateway.ts'
import { isOffered, Scopes, SWARM_WIDE } from '../../../../src/knowledge/items/scopes.ts'

const SHOP = 'git.example.com/acme/shop'

function clone(t: TestContext, email: string, files: Readonly<Record<string, string>> = {}): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'clone-')))
  t.after(() => rmSync(root, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text)
  const script = `git init -q && git remote add origin https://${SHOP}.git && git config user.email "$0" && git add -A`
  execFileSync('sh', ['-c', script, email], { cwd: root })
  return root
}

function projectsOf({ disk = { text: '' }, guests = new Set<string>(), patterns = [] as string[] } = {}): Projects {
  return new Projects({
    file: 'projects.json',
    stored: disk.text,
    write: (text) => (disk.text = text),
    swarm: 'swarm',
    patterns: () => patterns,
    isGuest: (node) => guests.has(node),
    changed: () => {},
    warn: (error) => assert.ifError(error),
  })
}

/** Two nodes whose users have worked in the same project. */
async function pair(t: TestContext, emails: readonly [string, string]) {
  const [guests, sent] = [new Set<string>(), [] as string[]]
  const projects = [projectsOf({ guests }), projectsOf({ guests })] as const
  const nodes: Colleagues[] = projects.map(
    (own, at) =>
      new Colleagues({
        projects: own,
        clock: new HandClock(),
        key: 'secret',
        members: () => [{ id: `n${1 - at}`, name: `n${1 - at}` }],
        async ask(_id, workers) {
          const reply = nodes[1 - at]?.answer(`n${at}`, workers)
          sent.push(JSON.stringify([workers, reply]))
          return reply
        },
      }),
  )
  for (const [at, email] of emails.entries()) await projects[at]?.visit(clone(t, email))
  const compare = async () => {
    await nodes[0]?.ask()
    return projects.map((one) => one.isTeam(SHOP))
  }
  return { compare, guests, projects, sent }
}

test('two people make a team project, and exchange neither its name nor their addresses', async (t) => {
  const { compare, guests, projects, sent } = await pair(t, ['one@example.com', 'two@example.com'])
  assert.deepEqual(await compare(), [true, true])
  await compare()
  assert.equal(sent.length, 1, 'a node that has answered is not asked again')
  assert.doesNotMatch(sent.join(), /acme|shop|example/)
  guests.add('n1')
  assert.equal(projects[0].isTeam(SHOP), false, 'a guest does not count')
})

test("a decision under a mirror's name holds under the project's own, whose questions get the items of both", async (t) => {
  const mirror = 'mirror.example.net/acme/shop'
  const disk = { text: JSON.stringify({ v: 1, projects: [{ name: mirror, decision: 'keep' }] }) }
  const projects = projectsOf({ disk, patterns: ['git.example.com/acme/*'] })
  const root = clone(t, 'one@example.com')
  execFileSync('git', ['config', 'url.https://mirror.example.net/.insteadOf', 'https://git.example.com/'], {
    cwd: root,
  })
  assert.equal(await projects.nameOf(root), SHOP)
  assert.deepEqual([projects.names(), projects.view(SHOP).reason], [[SHOP], 'kept'])
  const scopes = new Scopes({ ...SWARM_WIDE, otherNames: (name) => projectsOf({ disk }).otherNamesOf(name) })
  const saved = { scope: new Scopes(SWARM_WIDE).of({ project: mirror, visibility: 'project' }) }
  assert.ok(isOffered(saved, scopes.audience({ project: SHOP })))
})

test('a clone behind a proxy gets the items of the one project with its path, and is no team project', async (t) => {
  const projects = projectsOf({ patterns: ['git.example.com/acme/*'] })
  const [root, other] = [clone(t, 'one@example.com'), clone(t, 'one@example.com')]
  execFileSync('git', ['remote', 'set-url', 'origin', 'http://proxy@127.0.0.1:4100/git/acme/shop'], { cwd: root })
  const name = (await projects.visit(root)) ?? assert.fail()
  assert.deepEqual([projects.otherNamesOf(name), projects.isTeam(name), projects.comparable()], [[SHOP], false, []])
  assert.deepEqual(projectsOf().otherNamesOf(name), ['github.com/acme/shop'])
  execFileSync('git', ['remote', 'set-url', 'origin', 'https://other.example.com/acme/shop'], { cwd: other })
  await projects.visit(other)
  assert.deepEqual(projects.otherNamesOf(name), [])
})

test('machines with one address, or without one, are one person', async (t) => {
  for (const other of ['One@Example.com', ''])
    assert.deepEqual(await (await pair(t, ['one@example.com', other])).compare(), [false, false], other)
})

test('a kept project is not even compared', async (t) => {
  const { compare, projects, sent } = await pair(t, ['one@example.com', 'two@example.com'])
  projects[0].decide(SHOP, 'keep')
  assert.deepEqual([await compare(), sent], [[false, false], []])
})

test('a project file comes before a decision, and that before the swarm setting; decisions outlast a restart', async (t) => {
  const [disk, patterns, root] = [{ text: '' }, [] as string[], clone(t, 'one@example.com')]
  const projects = projectsOf({ disk, patterns })
  await projects.visit(root)
  const reason = (of = projects) => of.view(SHOP).reason
  patterns.push('git.example.com/other/*', 'git.example.com/acme/sho')
  assert.equal(reason(), 'alone')
  patterns.push('https://git.example.com/ACME/*')
  assert.equal(reason(), 'setting')
  projects.decide(SHOP, 'keep')
  assert.equal(reason(projectsOf({ disk, patterns })), 'kept')
  projects.decide(SHOP, 'share')
  writeFileSync(join(root, '.mcp-swarm.yaml'), '# questions: redacted\n{ "questions": "local" }\n')
  assert.deepEqual([reason(), projects.isTeam(SHOP)], ['file', false])
  assert.throws(() => projectsOf({ disk: { text: disk.text.slice(0, 20) } }), /projects\.json is damaged/)
})

test('the swarm setting must name a host', () => {
  const accepted = [['github.com/acme/*'], 'github.com/a/*, github.com/b/*', ['*'], ['*/acme/shop'], 3]
  assert.deepEqual(
    accepted.map((value) => checkSetting('projects', value).ok),
    [true, true, false, false, false],
  )
})

const ERROR = "Error: the ledger of tenant 'jsmith' is out of balance by 81000\nrow (17, Jo Example, asthma)"
const fix = (run = 'make ledger'): NewItem => ({
  kind: 'fix',
  source: 'capture',
  error: ERROR,
  action: `Run \`${run}\`.`,
  commands: [{ run }],
})

/** The real boundary on node `a` of a simulated swarm. */
function machine(t: TestContext, nodes = 2) {
  const { world } = realGateway({ nodes })
  const [ask, root, projects] = [
    asker(world, 'a'),
    clone(t, 'one@example.com', { Makefile: 'ledger:\n' }),
    projectsOf(),
  ]
  const open = (): Boundary =>
    new Boundary({
      ask,
      projects,
      ownItems: () => world.node('a').engine?.ownItems() ?? [],
      visibility: 'swarm',
    })
  const settled = (name: string) => {
    world.run(60)
    return asker(world, name)
  }
  const itemsOn = async (name: string) => {
    const { items } = await settled(name)('list', { limit: 100 })
    return Promise.all(items.map(({ id }) => asker(world, name)('get', id)))
  }
  const answerOn = async (name: string, text = ERROR) =>
    (await settled(name)('resolve', { text, isLocal: true, withValues: true })).fixes
  return { answerOn, ask, boundary: open(), itemsOn, open, place: { folders: [root] }, projects, root, world }
}

/** Migrates the items of node `a` that have no addition. `stored` is the `waiting.json` of release 0.3.0. */
async function upgrade(world: World, stored: object = {}): Promise<void> {
  world.run(60)
  await adoptEarlierItems({
    ask: asker(world, 'a'),
    self: 'a',
    ownItems: () => world.node('a').engine?.ownItems() ?? [],
    stored: JSON.stringify(stored),
    findProject: async () => SHOP,
    replaced: () => {},
  })
}

test('a fix waits on its machine, and its shape is shared when the project becomes a team project', async (t) => {
  const { answerOn, boundary, itemsOn, open, place, projects } = machine(t)
  assert.deepEqual(await boundary.save(fix(), place).then(({ visibility, waits }) => [visibility, waits]), [
    'private',
    true,
  ])
  await boundary.release()
  assert.deepEqual(await itemsOn('b'), [])
  assert.equal((await answerOn('a'))[0]?.band, 'known')

  projects.decide(SHOP, 'share')
  await open().release()
  assert.doesNotMatch(JSON.stringify(await itemsOn('b')), /jsmith|81000|Example|asthma/)
  assert.equal((await itemsOn('a')).length, 1, 'it is one item')
  const [known] = await answerOn('b')
  assert.deepEqual([known?.band, known?.solution?.action], ['known', 'Run `make ledger`.'])
})

test('a shape is known for its own error, and only similar for one with other names', async (t) => {
  const { answerOn, boundary, place, projects } = machine(t)
  projects.decide(SHOP, 'share')
  const error = (key: string): string =>
    `Traceback (most recent call last):\n  File "a.py", line 3, in load\nKeyError: '${key}'`
  await boundary.save({ ...fix(), error: error('jsmith') }, place)
  const bands = async (key: string) => (await answerOn('b', error(key))).map(({ band }) => band)
  assert.deepEqual([await bands('jsmith'), await bands('mgarcia')], [['known'], ['similar']])
  await boundary.save({ ...fix(), error: error('mgarcia') }, place)
  assert.deepEqual([await bands('jsmith'), await bands('mgarcia')], [['known'], ['known']], 'one shape, two items')
})

test('the reply to a shape names its withheld words, and no redaction of what stays here', async (t) => {
  const { boundary, place } = machine(t)
  const item = { ...fix(), source: 'agent', cause: 'It lacks qzglobex.', installed: { token: '1.0.0' } } as const
  const { redacted, withheld } = await boundary.save(item, place)
  assert.deepEqual([redacted, withheld], [[], ['qzglobex']])
})

test('a fix that was deleted while it waited is not shared', async (t) => {
  const { ask, boundary, itemsOn, place, projects } = machine(t)
  await ask('delete', { id: (await boundary.save(fix(), place)).id, source: 'api' })
  projects.decide(SHOP, 'share')
  await boundary.release()
  assert.deepEqual([await itemsOn('b'), boundary.itemsOf(SHOP)], [[], []])
})

test('the author keeps a step whose argument does not travel; only committed or staged text counts as tracked', async (t) => {
  const { answerOn, boundary, place, projects, root } = machine(t)
  projects.decide(SHOP, 'share')
  writeFileSync(join(root, 'Makefile'), 'ledger:\n# globex\n')
  await boundary.save(fix('./fix.sh ledger globex'), place)
  const runsOn = async (name: string) => (await answerOn(name)).map(({ solution }) => solution?.commands?.[0]?.run)
  assert.deepEqual(await runsOn('b'), ['./fix.sh ledger <value>'])
  assert.deepEqual(await runsOn('a'), ['./fix.sh ledger globex'])
})

for (const when of ['shared', 'waiting', 'restarted'])
  test(`an amendment reaches its author whole and colleagues without values, and outcomes still count: ${when}`, async (t) => {
    const { answerOn, ask, boundary, itemsOn, open, place, projects } = machine(t)
    if (when !== 'waiting') projects.decide(SHOP, 'share')
    const { id } = await boundary.save(fix('./fix.sh ledger globex'), place)
    await boundary.report({ of: id, result: 'worked', verified: true }, place)
    const solution = { cause: 'The tenant jsmith lacks a row.', action: 'Add the row of globex.' }
    const amending = when === 'restarted' ? open() : boundary
    assert.ok(await amending.amend(id, { solution }, place))
    const item = await ask('get', id)
    assert.equal(!item.newer && item.trust.evidence.worked, 1)
    projects.decide(SHOP, 'share')
    await amending.release()
    const [shown] = await answerOn('b')
    assert.deepEqual([shown?.band, shown?.solution?.cause], ['known', 'The tenant <value> lacks a row.'])
    assert.doesNotMatch(JSON.stringify(await itemsOn('b')), /jsmith|globex/)
    assert.equal((await answerOn('a'))[0]?.solution?.action, solution.action)
  })

test("variables and a subfolder's file narrow what leaves a team project, for good", async (t) => {
  const { boundary, itemsOn, place, projects, root } = machine(t)
  projects.decide(SHOP, 'share')
  const inner = join(root, 'payroll')
  mkdirSync(inner)
  writeFileSync(join(inner, '.mcp-swarm.yaml'), 'share:\n  visibility: private\n')
  await boundary.save(fix('make'), { ...place, isKept: true })
  await boundary.save(fix(), { folders: [root, inner] })
  await boundary.release()
  assert.deepEqual([(await itemsOn('a')).length, await itemsOn('b')], [2, []])
})

test("an outcome leaves only a team project, and an agent's note loses the values of a failure", async (t) => {
  const { ask, boundary, itemsOn, place, projects, root } = machine(t)
  const { id } = await ask('share', { source: 'cli', error: 'Error: the cache is stale', action: 'Clear it' })
  const outcome = {
    of: id,
    result: 'failed',
    verified: true,
    note: 'not for jsmith',
    error: 'Error: cache of Globex is stale',
  } as const
  const triedOn = async (name: string) =>
    (await itemsOn(name)).map((item) => !item.newer && item.trust.evidence.tried)
  await boundary.report(outcome, place)
  assert.deepEqual([await triedOn('a'), await triedOn('b')], [[1], [0]])

  projects.decide(SHOP, 'share')
  boundary.failed(root, ERROR)
  await boundary.report(outcome, place)
  assert.deepEqual(await triedOn('b'), [1])
  assert.match(JSON.stringify(await itemsOn('b')), /not for <value>/)
})

test('captured fixes with their whole output are named as exposed; shapes, typed and published ones are not', async (t) => {
  const { ask, boundary, place, projects, world } = machine(t)
  projects.decide(SHOP, 'share')
  const { id: whole } = await ask('share', fix('make all'))
  const { id: shape } = await boundary.save(fix(), place)
  await ask('share', { ...fix('make typed'), source: 'cli' })
  const { id: published } = await ask('share', { ...fix('make other'), visibility: 'private' })
  await ask('widen', { id: published, visibility: 'swarm' })
  await upgrade(world)
  const exposed = async (): Promise<readonly ItemId[]> => {
    world.run(60)
    return (await boundary.listExposed()).map(({ id }) => id).sort()
  }
  assert.deepEqual(await exposed(), [whole])
  projects.decide(SHOP, 'keep')
  assert.deepEqual(await exposed(), [whole, shape].sort())
})

test('a pair of release 0.3.0 becomes one item with its values and outcomes, and a waiting fix still waits', async (t) => {
  const { answerOn, ask, boundary, itemsOn, place, projects, world } = machine(t)
  const shapeOf = async (whole: NewItem): Promise<NewItem> => {
    const { error, fields } = await boundary.withoutValues(whole, place)
    return { ...fields, error: error?.sample, content: { error: { ...error! } } }
  }
  const paired = fix('./fix.sh ledger globex')
  const { id } = await ask('share', { ...paired, visibility: 'private' })
  const { id: shared } = await ask('share', await shapeOf(paired))
  await ask('outcome', { of: id, result: 'worked', verified: true, isPrivate: true })
  const other = { ...fix('./load.sh initech'), error: "Error: the cache of tenant 'initech' is stale" }
  const waits = await ask('share', { ...other, visibility: 'private' })
  const waiting = [
    { project: SHOP, id: waits.id, version: (await ask('get', waits.id)).version, shape: await shapeOf(other) },
  ]
  for (let times = 0; times < 2; times++) await upgrade(world, { v: 1, pairs: [{ id, shared }], waiting })

  assert.deepEqual((await itemsOn('a')).map((one) => one.id).sort(), [shared, waits.id].sort())
  assert.equal((await ask('get', waits.id)).version, waiting[0]?.version)
  const [own] = await answerOn('a')
  assert.deepEqual(
    [own?.id, own?.solution?.commands?.[0]?.run, own?.evidence.worked],
    [shared, './fix.sh ledger globex', 1],
  )
  assert.deepEqual(
    (await itemsOn('b')).map((one) => one.id),
    [shared],
  )

  projects.decide(SHOP, 'share')
  await boundary.release()
  assert.equal((await itemsOn('b')).length, 2)
  assert.doesNotMatch(JSON.stringify(world.node('b').disk.rows), /globex|initech|jsmith/)
  assert.equal((await answerOn('a', other.error))[0]?.solution?.action, other.action)
})

for (const seed of Array.from({ length: effort(6, 60) }, (_, at) => at + 1))
  test(`the list of what has left is what the other nodes have, and they have no value, seed ${seed}`, async (t) => {
    const { ask, boundary, itemsOn, place, projects, world } = machine(t, 3)
    const random = seededRandom(seed)
    const pick = <One>(all: readonly One[]): One | undefined => all[random.below(Math.max(all.length, 1))]
    const subjects = ['cache', 'ledger', 'schema', 'queue', 'index', 'socket']
    const onItem = (act: (id: ItemId, name: string) => Promise<unknown>) => async () => {
      const name = pick(world.names) ?? 'a'
      const item = pick(await itemsOn(name))
      if (item) await act(item.id, name)
    }
    const edit = (patch: object) =>
      onItem((id, name) => asker(world, name)('edit', { id, source: 'cli', patch } as never))
    const capture = () => {
      const subject = pick(subjects)
      const error = `Error: the ${subject} of tenant 'qzjsmith' is out of balance by 81000`
      return boundary.save({ ...fix(`./fix.sh ${subject} qzglobex`), error }, place)
    }
    const share = () => (projects.decide(SHOP, 'share'), boundary.release())
    const actions = {
      capture,
      captureMore: capture,
      share,
      shareAgain: share,
      keep: async () => projects.decide(SHOP, 'keep'),
      lesson: async () => {
        const item = pick(await itemsOn('a'))
        if (item) await boundary.amend(item.id, { solution: { cause: 'The tenant qzjsmith lacks a row.' } }, place)
      },
      edit: edit({ solution: { action: 'Add the row.' } }),
      retire: edit({ origin: { retired: 1 } }),
      narrow: onItem((id, name) => (name === 'a' ? ask('erase', { id, keepPrivate: true }) : Promise.resolve())),
      withdraw: async () => {
        for (const { id } of await boundary.listExposed()) await boundary.withdraw(id)
      },
      erase: onItem((id, name) => asker(world, name)('erase', { id })),
    }
    const done: string[] = []
    for (let step = 0; step < 25; step++) {
      const [name, act] = pick(Object.entries(actions))!
      done.push(name)
      await act()
      world.run(30).runUntil((now) => now.replicasEqual(), { ticksMax: 1_200 })
      const left = boundary.itemsOf(SHOP).flatMap((one) => (one.left ? one.id : []))
      for (const other of ['b', 'c']) {
        assert.deepEqual((await itemsOn(other)).map(({ id }) => id).sort(), left.toSorted(), done.join(' '))
        const bodies = world.node(other).disk.rows.map(({ revision }) => revision.body)
        assert.doesNotMatch(bodies.join('\n'), /qzjsmith|qzglobex|by 81000/, done.join(' '))
      }
    }
  })

test('a fix of release 0.3.0 that was edited while it waited is not shared', async (t) => {
  const { ask, boundary, itemsOn, projects, world } = machine(t)
  const { id } = await ask('share', { ...fix(), visibility: 'private' })
  const shape = { ...fix(), error: 'Error: the ledger is out of balance' }
  await upgrade(world, { v: 1, waiting: [{ project: SHOP, id, version: (await ask('get', id)).version, shape }] })
  await ask('edit', { id, source: 'cli', patch: { text: 'Ask jsmith.' } })
  projects.decide(SHOP, 'share')
  await boundary.release()
  assert.deepEqual([await itemsOn('b'), boundary.itemsOf(SHOP)], [[], []])
})
