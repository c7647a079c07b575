import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MEMORY_FILE } from '../../../../src/swarm/router/index.ts'
import { finding, node, onWire, QUESTION, RouterWorld } from '../../../support/router-world.ts'
import { runSteps } from '../../../../src/node/engine/context/request-runner.ts'

const workers = (n: number) => Array.from({ length: n }, () => ({}))

test('peers hear when a node is draining, and when it has modules', () => {
  const world = new RouterWorld({ role: 'auto', nodes: workers(1) })
  assert.equal(world.loads, 0)
  world.router.report({ open: 40, late: 0, draining: false })
  world.router.report({ open: 40, late: 0, draining: true })
  assert.equal(world.loads, 1)
  assert.equal(new RouterWorld({ nodes: workers(1), modules: ['memory'] }).loads, 1)
})

test('workers come before backups before gateways; suspect, drained and draining nodes are not asked', () => {
  const nodes = [{ role: 'gateway' }, { role: 'backup' }, { isFit: false }, { isDrained: true }, {}] as const
  const world = new RouterWorld({ nodes })
  world.reportLoad(node(4), { draining: true })
  world.ask()
  assert.deepEqual(world.open, [node(1)])
  world.reportLoad(node(4), { draining: false })
  world.ask()
  assert.deepEqual(world.open, [node(1), node(4)])
})

test('a drained node is asked for its reports, but not for its memory', () => {
  const world = new RouterWorld({ nodes: [{ isDrained: true }] })
  world.reportLoad(node(0), { modules: ['memory', MEMORY_FILE, 'reports'] })
  for (const module of ['memory', 'reports'])
    runSteps(world.router.askModule({ module, input: QUESTION, reporter: node(0) }), () => {})
  assert.deepEqual(world.open, [node(0)])
})

test('specialists are asked until they are busy', () => {
  const world = new RouterWorld({ nodes: workers(3), topics: { tsc: [node(2)] } })
  for (let n = 0; n < 40; n++) world.ask({ topic: 'tsc' })
  const isSpecialist = world.open.map((one) => one === node(2))
  assert.deepEqual([isSpecialist.indexOf(false), isSpecialist.lastIndexOf(true)], [32, 31])
})

test('the nearest node is asked first; one that is slow or far gets few questions of many', () => {
  for (const rttMs of [1, 40]) {
    const world = new RouterWorld({ nodes: [{ rttMs }, {}, {}] })
    const counts = [0, 0, 0]
    for (let step = 0; step < 400; step++) {
      while (world.open.length < 4) world.ask()
      // The first node takes ten times as long.
      for (const at of step % 10 === 0 ? [0, 1, 2] : [1, 2])
        while (world.open.includes(node(at))) {
          world.answer(node(at))
          counts[at] = (counts[at] ?? 0) + 1
        }
      world.now += 4
    }
    const [slow = 0, ...quick] = counts
    assert.ok(slow * 4 < Math.min(...quick), `asked: ${counts.join(', ')}`)
  }
  const world = new RouterWorld({ nodes: [{ rttMs: 40 }, {}] })
  world.ask()
  assert.deepEqual(world.open, [node(1)])
})

test('when a node is gone, the next one is asked at once', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  const request = world.ask()
  const first = world.open[0] ?? node(9)
  const other = first === node(0) ? node(1) : node(0)
  world.router.down(first)
  world.answer(other)
  assert.equal(world.answerer(request), other)
  assert.equal(world.router.view.failovers, 1)
})

test('when a node does not answer, the caller goes on, and the node is not asked for a while', () => {
  const world = new RouterWorld({ nodes: workers(1) })
  const request = world.ask()
  world.pass(2_500)
  const result = world.done.get(request)?.result
  assert.equal(result?.ok === false && result.error.code, 'SWARM_TIMEOUT')
  assert.deepEqual([world.sends, world.router.view.hedges, world.router.view.nodes[0]?.failed], [1, 1, 1])
  assert.deepEqual(world.warnings, ['n0 gets no questions for a while: it does not answer'])
  world.ask()
  assert.equal(world.sends, 1)
  world.now += 5_000
  world.ask()
  assert.equal(world.sends, 2)
})

test('when a node freezes, the next one is asked as soon as its health says so, unless no other has the module', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  world.reportLoad(node(0), { modules: ['memory'] })
  const [search, module] = [world.ask(), world.ask({ needs: 'memory' })]
  const frozen = world.open[0] ?? node(9)
  const other = frozen === node(0) ? node(1) : node(0)
  world.see([frozen, other].map((id) => ({ id, isFit: id === other })))
  world.answer(other)
  assert.equal(world.answerer(search), other)
  assert.equal(world.done.has(module), false)
})

test('when a node with a memory on a server freezes, another one there is asked, and none with a file', () => {
  const world = new RouterWorld({ nodes: workers(3) })
  for (const at of [0, 1, 2]) world.reportLoad(node(at), { modules: ['memory', ...(at === 1 ? [MEMORY_FILE] : [])] })
  for (const at of [0, 1])
    runSteps(world.router.askModule({ module: 'memory', input: QUESTION, reporter: node(at) }), () => {})
  assert.deepEqual(world.open, [node(0), node(1)])
  world.see([0, 1, 2].map((at) => ({ id: node(at), isFit: at === 2 })))
  assert.deepEqual(
    world.router.view.nodes.map(({ open }) => open),
    [0, 1, 1],
  )
})

test('a write stays with a frozen node, which may still run it', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  for (const at of [0, 1]) world.reportLoad(node(at), { modules: ['memory'] })
  runSteps(world.router.askModule({ module: 'memory', input: QUESTION, isWrite: true }), () => {})
  world.see([0, 1].map((at) => ({ id: node(at), isFit: at === 1 })))
  assert.deepEqual(world.open, [node(0)])
  world.now += 4_000
  world.router.down(node(0))
  assert.equal(world.sends, 1)
})

test('a busy node may refuse; one that fails is not asked for a while', () => {
  const world = new RouterWorld({ nodes: workers(1) })
  const fail = (code: string, ask: Parameters<RouterWorld['ask']>[0] = {}): void => {
    world.ask(ask)
    world.refuse(node(0), code)
  }
  const breaker = (): string | undefined => world.router.view.nodes[0]?.breaker
  for (const code of ['SWARM_OVERLOADED', 'SWARM_STOPPING', 'SWARM_BAD_INPUT']) fail(code)
  world.reportLoad(node(0), { modules: ['memory'] })
  fail('SWARM_MEMORY_DOWN', { needs: 'memory' })
  assert.equal(breaker(), 'closed')
  fail('SWARM_STORE_IO')
  assert.equal(breaker(), 'open')
  assert.deepEqual(world.warnings, ['n0 gets no questions for a while: as it says'])
})

test('what a module forbids is reported as forbidden, and no other node is asked', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  for (const at of [0, 1]) world.reportLoad(node(at), { modules: ['memory'] })
  const request = world.ask({ needs: 'memory' })
  world.refuse(world.open[0] ?? node(9), 'SWARM_FORBIDDEN')
  const result = world.done.get(request)?.result
  assert.deepEqual([world.open, result?.ok === false && result.error.code], [[], 'SWARM_FORBIDDEN'])
})

test('of two nodes with a module the same one is asked, however busy or far it is', () => {
  const world = new RouterWorld({ nodes: [{ rttMs: 40 }, {}] })
  for (const at of [0, 1]) world.reportLoad(node(at), { modules: ['memory'] })
  for (let n = 0; n < 3; n++) world.ask({ needs: 'memory' })
  assert.deepEqual(world.open, [node(0), node(0), node(0)])
})

test('a memory that is down on another node is reported as that', () => {
  const world = new RouterWorld({ nodes: workers(1) })
  world.reportLoad(node(0), { modules: ['memory'] })
  const request = world.ask({ needs: 'memory' })
  world.refuse(node(0), 'SWARM_MEMORY_DOWN')
  const result = world.done.get(request)?.result
  assert.equal(result?.ok === false && result.error.code, 'SWARM_MEMORY_DOWN')
})

test('a question goes to three nodes at the most', () => {
  const world = new RouterWorld({ nodes: workers(5) })
  const request = world.ask()
  for (let at = world.open[0]; at !== undefined; at = world.open[0]) world.refuse(at, 'SWARM_OVERLOADED')
  assert.deepEqual([world.sends, world.done.get(request)?.result.ok], [3, false])
})

test('a module is asked where it runs, and waited for', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  const refused = world.done.get(world.ask({ needs: 'memory' }))?.result
  assert.match((refused?.ok === false && refused.error.next) || '', /--with memory/)
  world.reportLoad(node(1), { modules: ['memory'] })
  assert.deepEqual([world.router.knowsModule('memory'), world.router.knowsModule('other')], [true, false])
  const request = world.ask({ needs: 'memory' })
  world.pass(4_000)
  assert.deepEqual(world.open, [node(1)])
  world.answer(node(1))
  assert.equal(world.answerer(request), node(1))
})

test('a report is asked of its node alone, and does not count as a question', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  for (const at of [0, 1]) world.reportLoad(node(at), { modules: ['report'] })
  world.ask({ needs: 'report', reporter: node(1) })
  const { elsewhere, nodes } = world.router.view
  assert.deepEqual([world.open, elsewhere, nodes[1]?.asked], [[node(1)], 0, 0])
})

test('after a weak answer those that hold other items are asked, for 150 ms', () => {
  const world = new RouterWorld({ role: 'auto', nodes: [{ isSame: false }, { isSame: true }, { isSame: false }] })
  const parts = world.askMore()
  assert.deepEqual(world.open.toSorted(), [node(0), node(2)])
  world.answer(node(0), [finding(2)])
  world.pass(160)
  assert.deepEqual(
    parts()?.map(({ node: by }) => by),
    [node(0)],
  )
  assert.deepEqual(world.askMore([node(0), node(2)])(), [])
})

test('answers that were not asked for are ignored', () => {
  const world = new RouterWorld({ nodes: workers(2) })
  const request = world.ask()
  const [asked] = world.sent
  assert.ok(asked)
  const worked = { kind: 'worked', id: asked.id, found: onWire([finding(0)]), open: 0, late: 0 } as const
  world.router.receive(asked.to === node(0) ? node(1) : node(0), worked)
  assert.equal(world.done.has(request), false)
  world.router.receive(asked.to, worked)
  world.router.receive(asked.to, worked)
  assert.equal(world.done.size, 1)
})

test('a topic named like a property of every object has no specialists', () => {
  const world = new RouterWorld({ nodes: workers(1) })
  world.ask({ topic: 'constructor' })
  world.router.askMore({ about: 'error', input: null, topic: 'constructor' }, [], () => {})
  assert.equal(world.open[0], node(0))
})

test('a clock that is set back prolongs neither a time-out nor a pause', () => {
  const world = new RouterWorld({ nodes: workers(1) })
  const request = world.ask()
  world.now -= 100_000
  world.pass(2_600)
  assert.ok(world.done.has(request))
  world.now -= 100_000
  world.pass(5_100)
  world.ask()
  assert.equal(world.sends, 2)
})

test('a peer that left is forgotten, but not the modules of one that is still connected', () => {
  const world = new RouterWorld({ nodes: workers(3) })
  world.ask()
  world.answer(node(0))
  world.reportLoad(node(1), { modules: ['memory'] })
  world.router.down(node(0))
  assert.equal(world.router.view.nodes[0]?.asked, 1)
  world.see([])
  world.router.down(node(2))
  world.see(workers(3))
  assert.equal(world.router.view.nodes[0]?.asked, 0)
  assert.ok(world.router.knowsModule('memory'))
})

test('a refusal of a module tells the caller what to do', () => {
  for (const [code, next] of [
    ['SWARM_BAD_INPUT', /^Correct the input/],
    ['SWARM_FORBIDDEN', /^Ask a full member/],
  ] as const) {
    const world = new RouterWorld({ nodes: workers(1) })
    world.reportLoad(node(0), { modules: ['memory'] })
    const request = world.ask({ needs: 'memory' })
    world.refuse(node(0), code)
    const result = world.done.get(request)?.result
    assert.ok(result?.ok === false)
    assert.equal(result.error.code, code)
    assert.match(result.error.next ?? '', next)
  }
})
