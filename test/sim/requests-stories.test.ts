import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import type { TaskRequestView } from '../../src/swarm/requests/index.ts'
import { NO_FAULTS, simulate, type World } from '../../src/swarm/simulation/index.ts'
import { longTest } from '../support/effort.ts'

const OWNER = { key: 'owner', all: true }
const ERROR = 'ENOSPC: no space left on device, write'
const WISH = { kind: 'resolve', input: { text: ERROR }, tokens: null, withinMs: 600_000, name: null } as const

/** A swarm that knows one fix. Its index is slow, so that tasks are still under way when a node is killed. */
function swarm(nodes: number, seed = 7): World {
  const world = simulate({ seed, nodes, faults: { ...NO_FAULTS, indexMsMax: 4_000 } })
  world.run(60)
  world.share('a', { error: ERROR, action: 'rotate the logs' })
  return world.run(60)
}

const post = (world: World, at = 'a'): TaskRequestView => world.wait(at, 'post-request', { ...WISH, asker: OWNER })
const look = (world: World, at: string, id: string, waitMs = 0): TaskRequestView =>
  world.wait(at, 'get-request', { id, asker: OWNER, waitMs, past: null })
const ended = (world: World, at: string, id: string): TaskRequestView => {
  world.runUntil((now) => look(now, at, id).ended !== null, { ticksMax: 600 })
  return look(world, at, id)
}
const others = (world: World, ...names: readonly (string | null)[]): string[] =>
  world.names.filter((name) => !names.includes(name))

suite('durable tasks', () => {
  test('the owner is killed: the holder takes the task over, and the owner that returns adopts its answer', () => {
    const world = swarm(3)
    const { copies, holder, id } = post(world)
    assert.deepEqual([copies, holder !== null], [2, true])
    world.crash('a')
    const done = ended(world, holder ?? '', id)
    assert.deepEqual([done.state, done.epoch, done.owner, done.node, done.attempts], ['done', 2, holder, holder, 2])
    world.restart('a').run(100)
    for (const name of world.names) {
      const { answer, epoch, owner } = look(world, name, id)
      assert.deepEqual([answer, epoch, owner], [done.answer, 2, holder])
    }
  })

  test('the owner returns with a new disk before it is missed: the holder takes the task over', () => {
    const world = swarm(2)
    const { id } = post(world)
    world.pause('b', 1_500).damage('a', 'wipe').restart('a').run(16)
    const { owner, state } = ended(world, 'b', id)
    assert.deepEqual([owner, state], ['b', 'done'])
  })

  test('an answer is kept for a day, and then leaves both disks', () => {
    const world = swarm(2)
    ended(world, 'a', post(world).id)
    const storedAfter = (hours: number): number[] => {
      world
        .run(30)
        .crash('a')
        .crash('b')
        .run(hours * 36_000)
        .restart('a')
        .restart('b')
        .run(150)
      return world.names.map((name) => world.node(name).disk.openTasks((run) => run()).found.length)
    }
    assert.deepEqual(storedAfter(23), [1, 1])
    assert.deepEqual(storedAfter(1), [0, 0])
  })

  test('a holder that lost its disk gets the answer again', () => {
    const world = swarm(3)
    const { holder, id } = post(world)
    world
      .run(80)
      .damage(holder ?? '', 'wipe')
      .restart(holder ?? '')
      .run(30)
    const { answer } = look(world, 'a', id)
    assert.notEqual(answer, null)
    world.run(30).crash('a')
    assert.deepEqual(look(world, holder ?? '', id).answer, answer)
  })

  test('a node that is too busy to answer may have the task: it is not reported as missing', () => {
    const world = swarm(4)
    const { holder, id } = post(world)
    const other = others(world, 'a', holder)[0] ?? ''
    world.pause('a', 1_500).pause(holder ?? '', 1_500)
    assert.throws(() => look(world, other, id), /others are away or busy/)
    assert.equal(look(world.run(20), other, id).id, id)
  })

  test('the holder is killed: the owner finds another, and goes on in its epoch', () => {
    const world = swarm(3)
    const { holder, id } = post(world)
    world.crash(holder ?? '')
    const done = ended(world, 'a', id)
    assert.deepEqual([done.state, done.epoch, done.owner, done.copies], ['done', 1, 'a', 2])
    assert.deepEqual([done.holder], others(world, 'a', holder))
  })

  test('owner and holder are killed in turn: the third node goes on', () => {
    const world = swarm(4)
    const { holder, id } = post(world)
    world.crash('a')
    world.runUntil((now) => look(now, holder ?? '', id).epoch === 2 && look(now, holder ?? '', id).copies === 2, {
      ticksMax: 100,
    })
    const { holder: third } = look(world, holder ?? '', id)
    world.crash(holder ?? '')
    const done = ended(world, third ?? '', id)
    assert.deepEqual([done.state, done.epoch, done.owner], ['done', 3, third])
  })

  test('both are killed at once: the first that returns goes on from its disk', () => {
    for (const first of ['owner', 'holder'] as const) {
      const world = swarm(3)
      const { holder, id } = post(world)
      const left = others(world, 'a', holder)[0] ?? ''
      world.crash('a').crash(holder ?? '')
      world.run(50)
      assert.throws(() => look(world, left, id), /are away/)
      const back = first === 'owner' ? 'a' : (holder ?? '')
      world.restart(back)
      const done = ended(world, back, id)
      assert.deepEqual([done.state, done.node], ['done', back])
      world.restart(first === 'owner' ? (holder ?? '') : 'a').run(120)
      for (const name of world.names) assert.deepEqual(look(world, name, id).answer, done.answer, `${name}, ${first}`)
    }
  })

  test('the leader is killed: the task goes on unchanged', () => {
    const world = swarm(4)
    const leader = world.status('a').coordination.leader?.id ?? ''
    const at = others(world, leader)[0] ?? ''
    // The copy must be on another node.
    let view = post(world, at)
    while (view.holder === leader) view = post(world, at)
    world.crash(leader)
    const done = ended(world, at, view.id)
    assert.deepEqual([done.state, done.epoch, done.attempts], ['done', 1, 1])
  })

  test('a request refused for want of a second copy is answered when it is sent again with its key', () => {
    for (const again of ['a', 'b', 'c']) {
      const world = swarm(3)
      const stall = (on: boolean): void => {
        for (const name of ['b', 'c']) world.node(name).diskStalled = on
      }
      const send = (at: string): TaskRequestView =>
        world.wait(at, 'post-request', { ...WISH, name: 'one key', asker: OWNER })
      stall(true)
      assert.throws(() => send('a'), /no other node confirmed/)
      const accepted: TaskRequestView[] = []
      world.ask(again, { kind: 'post-request', input: { ...WISH, name: 'one key', asker: OWNER } }, (result) => {
        if (result.ok) accepted.push(result.value as TaskRequestView)
      })
      world.run(20)
      assert.equal(accepted.length, 0, 'nothing is accepted before it is on two disks')
      stall(false)
      world.runUntil(() => accepted.length > 0, { ticksMax: 100 })
      const id = accepted[0]?.id ?? ''
      const done = ended(world, again, id)
      assert.deepEqual([done.state, send('a').id], ['done', id])
      for (const name of world.names) assert.equal(look(world, name, id).state, 'done', name)
    }
  })

  test('a task that ends its node three times fails with the reason', () => {
    const world = swarm(4, 6)
    const { id } = post(world)
    let view = look(world, 'a', id)
    for (let crash = 0; crash <= 3; crash++) {
      const { epoch } = view
      // A crash counts when two disks know that the task was begun.
      world.runUntil(
        (now) => {
          view = look(now, now.alive[0] ?? '', id)
          return (
            view.ended !== null ||
            (view.state === 'working' && view.copies === 2 && (crash === 0 || view.epoch > epoch))
          )
        },
        { ticksMax: 100 },
      )
      if (view.ended !== null) break
      assert.ok(crash < 3, 'the task is still retried after three crashes')
      world.crash(view.node ?? '')
    }
    assert.deepEqual([view.state, view.problem?.code], ['failed', 'SWARM_GAVE_UP'])
  })

  test('a deadline that passes while all its nodes are away is reported', () => {
    const world = swarm(3)
    const { holder, id } = world.wait('a', 'post-request', { ...WISH, withinMs: 50, asker: OWNER })
    world
      .crash('a')
      .crash(holder ?? '')
      .run(20)
      .restart('a')
      .restart(holder ?? '')
    const { problem, state } = ended(world, 'a', id)
    assert.deepEqual([state, problem?.code], ['failed', 'SWARM_TIMEOUT'])
  })

  test('a node that is being drained gets no copies', () => {
    const world = swarm(3)
    world.wait('a', 'drain-node', { node: 'b', on: true })
    world.run(20)
    const holders = new Set(Array.from({ length: 8 }, () => post(world).holder))
    assert.deepEqual([...holders], ['c'])
  })

  test('both halves of a divided swarm answer, and one answer stays when they meet', () => {
    const world = swarm(4)
    const { holder, id } = post(world)
    const [third = '', fourth = ''] = others(world, 'a', holder)
    world.cut(['a', third])
    const here = ended(world, 'a', id)
    const there = ended(world, holder ?? '', id)
    assert.deepEqual([here.epoch, there.epoch], [1, 2])
    world.heal().run(200)
    const answers = world.names.map((name) => JSON.stringify(look(world, name, id).answer))
    assert.equal(new Set(answers).size, 1, fourth)
  })

  test('two nodes that run in turn both answer, and the first answer stays when they meet', () => {
    const world = swarm(2)
    const { id } = post(world)
    const first = ended(world.crash('b'), 'a', id)
    const second = ended(world.crash('a').restart('b'), 'b', id)
    assert.deepEqual([first.node, first.copies, second.node], ['a', 1, 'b'])
    world.restart('a').run(100)
    for (const name of world.names) assert.equal(look(world, name, id).node, 'a', name)
  })

  for (const role of ['owner', 'holder'] as const)
    test(`one answer stays after an outage of the ${role} that closes no connection`, () => {
      const world = swarm(4)
      const task = post(world)
      const silent = task[role] ?? ''
      world.unplug(silent)
      const epochs = [task.owner, task.holder ?? ''].map((name) => ended(world, name, task.id).epoch)
      assert.deepEqual(epochs, [1, 2])
      world.plug(silent).run(100)
      assert.ok(!world.transcript.some((line) => line.includes('silent for 30 seconds')))
      for (const name of world.names) assert.equal(look(world, name, task.id).epoch, 1, name)
    })

  test('an answer that a caller has seen stays, although the holder that gave it lost its disk', () => {
    const world = swarm(4)
    const { holder, id } = post(world)
    const first = holder ?? ''
    const second = ended(world.crash('a'), first, id).holder ?? ''
    world.run(10).crash(second).damage(first, 'wipe').restart(first).restart('a').run(400)
    world.restart(second).run(100)
    for (const name of ['a', first, second]) assert.equal(look(world, name, id).epoch, 2, name)
  })

  test('a holder that cannot store the result keeps its copy, and takes the task over', () => {
    const world = swarm(2)
    const { id } = post(world)
    world.node('b').storeFailure = 1
    world.runUntil(() => world.status('a').lasting.open === 0, { ticksMax: 200 }).run(5)
    world.failStores(0).retire('a').run(5)
    assert.equal(ended(world, 'b', id).state, 'done')
  })

  longTest('a full node refuses tasks, and accepts them again when there is room', () => {
    const world = swarm(1)
    const accepted: TaskRequestView[] = []
    let refused = 0
    for (let number = 0; number < 2_010; number++)
      world.ask('a', { kind: 'post-request', input: { ...WISH, asker: OWNER } }, (result) => {
        if (result.ok) accepted.push(result.value as TaskRequestView)
        else if (result.error.code === 'SWARM_OVERLOADED') refused += 1
      })
    world.run(5)
    assert.deepEqual([accepted.length, refused], [2_000, 10])
    assert.equal(world.status('a').lasting.open, 2_000)
    const last = accepted.at(-1)?.id ?? ''
    world.runUntil((now) => look(now, 'a', last).ended !== null, { ticksMax: 12_000 })
    assert.equal(post(world).state, 'working')
  })
})
