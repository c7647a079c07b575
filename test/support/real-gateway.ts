import type { InjectOptions, LightMyRequestResponse } from 'fastify'
import { SwarmError } from '../../src/common/index.ts'
import type { RequestMap } from '../../src/node/engine/index.ts'
import { Traffic } from '../../src/node/reports/traffic.ts'
import type { StatusFacts } from '../../src/api/schemas/index.ts'
import { NO_FAULTS, simulate, type World } from '../../src/swarm/simulation/index.ts'
import { type Bench, type BenchOptions, gatewayBench } from './gateway.ts'
import { Load } from '../../src/api/http/load.ts'

type Request = Parameters<World['ask']>[1]
type WorldOptions = Parameters<typeof simulate>[0]
/** Simulated time; the node itself gives up long before. */
const ANSWER_MS_MAX = 60_000

/** Returns a function that asks a complete engine on simulated time: time passes until it answers. */
export function asker(world: World, name: string) {
  return <Kind extends keyof RequestMap>(
    kind: Kind,
    input: RequestMap[Kind]['input'],
  ): Promise<RequestMap[Kind]['reply']> => {
    const { promise, reject, resolve } = Promise.withResolvers<RequestMap[Kind]['reply']>()
    const open = new Set(['answer'])
    world.ask(name, { kind, input } as Request, (result) => {
      open.clear()
      if (result.ok) resolve(result.value as RequestMap[Kind]['reply'])
      else reject(result.error)
    })
    const until = world.timeline.now + ANSWER_MS_MAX
    while (open.size > 0 && world.timeline.step(until));
    if (open.size > 0) reject(new SwarmError('SWARM_TIMEOUT', `${kind} was never answered`))
    return promise
  }
}

/** Facts about the node that its engine does not know: the first node of a new swarm. */
function factsOf(world: World, name: string): StatusFacts {
  const now = world.timeline.now
  return {
    ...world.status(name),
    node: { id: name, name, role: 'auto', version: '0.1.0', since: now, pid: 1 },
    swarm: {
      open: false,
      id: name,
      fingerprint: '39530a11506e',
      founded: now,
      alone: true,
      has_key: true,
      key: { held_by_peer: false, too_old: [] },
      certificate: { roles: ['auto'], owner: name, issuer: name, expires: now, may_admit: true, admits_until: null },
      waiting: null,
      searching: false,
    },
    certificateOf: () => ({ name, owner: name, issuer: name, roles: ['auto'], admitted: now, expires: now }),
    admitted: () => [],
    peopleHelped: () => undefined,
    hiddenItems: () => 0,
    memory: null,
    memoryBytes: 1,
    backups: { every_ms: null, kept: 0, last: null, next: null, trouble: null },
    logs: { knowledge: 0, search: 0 },
    load: new Load().numbers,
    traffic: new Traffic({ now: () => 0 }).total,
    live: { clients: 0, frames: 0, gaps: 0 },
    api: { socket: 'api.sock', url: 'http://127.0.0.1:7700', lan: null },
    stateDir: '.',
    transport: {
      listening: [],
      discovery: [{ source: 'join', found: 0, detail: 'join: no address was given', ok: true }],
      peers: [{ id: 'b' as never, connected: false, addresses: [] }],
    },
  }
}

export interface RealBench extends Bench {
  readonly world: World
  /** Sends a request as the owner, with a JSON body. */
  send(
    method: InjectOptions['method'],
    url: string,
    body?: unknown,
    headers?: object,
  ): Promise<LightMyRequestResponse>
}

/** Creates the real gateway before a simulated swarm of this many nodes. Node `a` is asked. */
export function realGateway({
  nodes = 1,
  faults = NO_FAULTS,
  ...options
}: BenchOptions & Partial<Pick<WorldOptions, 'faults' | 'nodes'>> = {}): RealBench {
  const world = simulate({ seed: 20_261_123, nodes, faults })
  world.run(200)
  const bench = gatewayBench({
    readsPerMinute: 1_000_000,
    writesPerMinute: 1_000_000,
    ...options,
    behind: {
      ask: asker(world, 'a'),
      askAgain: asker(world, 'a'),
      facts: () => Promise.resolve(factsOf(world, 'a')),
      clock: { now: () => world.timeline.now },
      ...options.behind,
    },
  })
  const send: RealBench['send'] = (method, url, body, headers = {}) =>
    bench.app.app.inject({
      method,
      url,
      headers: {
        host: 'localhost',
        'x-api-key': bench.local,
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body === undefined ? {} : { payload: Buffer.isBuffer(body) ? body : JSON.stringify(body) }),
    } as InjectOptions)
  return { ...bench, world, send }
}
