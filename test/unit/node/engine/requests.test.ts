import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  BrokenInvariant,
  type Done,
  failed,
  itemId,
  nodeId,
  ok,
  originId,
  type Result,
  SharedWork,
  type Steps,
  SwarmError,
  waitFor,
} from '../../../../src/common/index.ts'
import { ItemQueue } from '../../../../src/node/engine/context/request-context.ts'
import { answer } from '../../../../src/node/engine/requests.ts'
import { share } from '../../../../src/knowledge/requests/share.ts'
import type { Candidate } from '../../../../src/resolve/index.ts'
import { finish, nodeContext, steps } from '../../../support/node-context.ts'
import { RequestRunner } from '../../../../src/node/engine/context/request-runner.ts'

const [A, B] = [itemId('k_aaaaaaaaaaaaaaaa'), itemId('k_bbbbbbbbbbbbbbbb')]
/** Longer than any request may take, ticks of 100 ms. */
const TICKS = 102

/** A runner that collects its replies in a list. */
function running() {
  const replies: (() => void)[] = []
  const runner = new RequestRunner((take) => replies.push(take))
  const run = (request: Steps<unknown>): { result?: Result<unknown> } => {
    const caller: { result?: Result<unknown> } = {}
    runner.start(
      runner.add((result) => {
        assert.equal(caller.result, undefined, 'a request is answered once')
        caller.result = result
      }),
      request,
    )
    return caller
  }
  const take = (): void => {
    for (let next = replies.shift(); next; next = replies.shift()) next()
  }
  const pass = (ticks: number): void => {
    for (let tick = 0; tick < ticks; tick++) runner.tick()
    take()
  }
  return { runner, run, take, pass }
}

const codeOf = ({ result }: { readonly result?: Result<unknown> }): string | undefined =>
  result?.ok === false ? result.error.code : undefined

test('a request goes on with the reply that it asked for, and ends with its result or its error', () => {
  const { run, runner, take } = running()
  const sum = run(
    (function* () {
      return (yield* waitFor<number>((done) => done(ok(1)))) + (yield* waitFor<number>((done) => done(ok(2))))
    })(),
  )
  assert.deepEqual([sum.result, runner.open], [undefined, 1], 'replies wait in the inbox')
  const broken = run(waitFor((done) => done(failed(new SwarmError('SWARM_STORE_IO', 'no disk')))))
  take()
  assert.deepEqual(sum.result, ok(3))
  assert.equal(codeOf(broken), 'SWARM_STORE_IO')
  assert.equal(runner.open, 0)
})

test('equal work is done once for all who ask meanwhile, also when it fails', () => {
  const { run, take } = running()
  const shared = new SharedWork<number>()
  const answers: Done<number>[] = []
  const ask = (): { result?: Result<unknown> } => run(shared.once('key', () => waitFor((done) => answers.push(done))))
  const first = [ask(), ask()]
  assert.equal(answers.length, 1)
  answers.shift()?.(ok(1))
  take()
  assert.deepEqual(first, [{ result: ok(1) }, { result: ok(1) }])
  const later = [ask(), ask()]
  answers.shift()?.(failed(new SwarmError('SWARM_STORE_IO', 'no disk')))
  take()
  assert.deepEqual(later.map(codeOf), ['SWARM_STORE_IO', 'SWARM_STORE_IO'])
})

test('a request without a reply is refused after 10 s, and a late reply does nothing', () => {
  const { pass, run, take } = running()
  let answer = (): void => {}
  const late = run(waitFor((done) => void (answer = () => done(ok(1)))))
  pass(TICKS - 2)
  assert.equal(codeOf(late), undefined)
  pass(1)
  assert.equal(codeOf(late), 'SWARM_TIMEOUT')
  answer()
  take()
})

test('all requests are refused at a stop', () => {
  const { run, runner } = running()
  const open = run(waitFor(() => {}))
  runner.stop(new SwarmError('SWARM_STOPPING', 'test'))
  assert.equal(codeOf(open), 'SWARM_STOPPING')
})

test('changes of one item run one after the other; others do not wait, and one that gave up is passed over', () => {
  const { pass, run, take } = running()
  const queue = new ItemQueue()
  const begun: string[] = []
  const ends = new Map<string, () => void>()
  const change = (name: string, item = A): void => {
    run(queue.inTurn(item, () => waitFor((done) => (begun.push(name), ends.set(name, () => done(ok(name)))))))
  }
  const end = (name: string): void => {
    ends.get(name)?.()
    take()
  }
  change('first')
  pass(TICKS / 2)
  change('second')
  change('third')
  change('other', B)
  assert.deepEqual(begun, ['first', 'other'])
  end('first')
  assert.deepEqual(begun, ['first', 'other', 'second'])
  pass(TICKS / 2)
  change('fourth')
  // The second and the third one have waited too long.
  pass(TICKS / 2)
  assert.deepEqual(begun, ['first', 'other', 'second', 'fourth'])
  end('fourth')
  change('last')
  assert.equal(begun.at(-1), 'last')
})

const ERROR = 'Error: ENOSPC: no space left on device, write\n    at writeSync (/srv/app.js:12:3)'

for (const [title, find] of [
  ['never answers', () => waitFor<readonly Candidate[]>(() => {})],
  ['fails', () => waitFor<readonly Candidate[]>((done) => done(failed(new SwarmError('SWARM_STORE_IO', 'no disk'))))],
] as const)
  test(`a new item is written although the index ${title}`, () => {
    const { pass, run, take } = running()
    const context = nodeContext({
      heads: () => steps([]),
      find,
      findable: () => steps(undefined),
      record: ({ body, item }) => {
        const place = { origin: originId(nodeId('me'), '00000001'), seq: 1, hlc: 1024, priority: 50 }
        return steps({ row: 1, revision: { v: 1, item, ...place, deleted: false, body, sig: '' } })
      },
    })
    const shared = run(share(context, { source: 'cli', error: ERROR, action: 'rotate the logs' }))
    take()
    pass(TICKS)
    assert.equal(shared.result?.ok, true)
  })

test('an unknown purge fails its request alone, not the node', () => {
  const steps = answer(nodeContext({}), 'get-purge', 'w_aaaaaaaaaaaaaaaa')
  assert.throws(() => finish(steps), { code: 'SWARM_NOT_FOUND' })
})

test('questions share a search only if they are for the same project', () => {
  const keys: string[] = []
  const context = nodeContext({
    heads: () => steps([]),
    lookUp: ({ key }) => {
      keys.push(key)
      return steps({ by: [], matches: [] })
    },
  })
  for (const projects of [['p_1'], ['p_2'], ['p_2']]) {
    finish(answer(context, 'resolve', { text: ERROR, projects, forOthers: true }))
    finish(answer(context, 'guide', { goal: 'add a dark mode', projects, forOthers: true }))
  }
  assert.equal(keys.length, 6)
  assert.equal(new Set(keys).size, 4)
})

test('an exception at the start of a call fails only its request, and frees the item', () => {
  const { run, runner, take } = running()
  const queue = new ItemQueue()
  const broken = run(
    queue.inTurn(A, () =>
      waitFor(() => {
        throw new TypeError('the port is broken')
      }),
    ),
  )
  const next = run(queue.inTurn(A, () => waitFor((done) => done(ok(1)))))
  take()
  assert.deepEqual([codeOf(broken), next.result, runner.open], ['SWARM_INTERNAL', ok(1), 0])
})

test('a broken invariant at the start of a call is not hidden in the answer', () => {
  const { run } = running()
  const call = waitFor(() => {
    throw new BrokenInvariant('the log has a gap')
  })
  assert.throws(() => run(call), BrokenInvariant)
})
