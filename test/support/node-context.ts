import { nodeId, type NodeId, seededRandom, type Steps } from '../../src/common/index.ts'
import { AnswerCache } from '../../src/node/engine/context/answer-cache.ts'
import { ItemQueue, type RequestContext } from '../../src/node/engine/context/request-context.ts'
import { TrustService } from '../../src/knowledge/items/trust-service.ts'
import { emptyState } from './replica.ts'
import { Scopes, SWARM_WIDE } from '../../src/knowledge/items/scopes.ts'

const SELF = nodeId('me')
const clock = { now: () => 1_800_000_000_000 }

/** Returns a value at once, as a port that answers immediately. */
// eslint-disable-next-line require-yield
export function* steps<Value>(value: Value): Steps<Value> {
  return value
}

/** Runs a function whose calls are all answered at once. */
export function finish<Value>(running: Steps<Value>): Value {
  for (;;) {
    const next = running.next()
    if (next.done) return next.value
    next.value(() => {})
  }
}

const unused = (): never => {
  throw new Error('this port is not expected to be called')
}

/** Context of requests on an empty node. Ports that the test does not provide throw. */
export const nodeContext = (given: Partial<RequestContext>): RequestContext => ({
  self: SELF,
  name: 'me',
  clock,
  trust: new TrustService({
    self: SELF,
    clock,
    state: emptyState,
    trust: {},
  }),
  scopes: new Scopes(SWARM_WIDE),
  answers: new AnswerCache(clock, () => 0),
  builtIn: () => undefined,
  checkout: undefined,
  changes: new ItemQueue(),
  random: seededRandom(1),
  admission: undefined,
  admissionFailure: () => undefined,
  coordinator: undefined as never,
  tasks: undefined as never,
  askModule: unused,
  restore: unused,
  jobs: unused,
  coordinate: unused,
  perform: unused,
  behind: () => 0,
  isCaughtUp: () => true,
  rows: () => ({ stored: 0, indexed: 0 }),
  nameOf: (node: NodeId) => node,
  members: () => [],
  heads: unused,
  versions: unused,
  conflicts: unused,
  tombstones: unused,
  find: unused,
  browse: unused,
  lookUp: unused,
  record: unused,
  findable: unused,
  pause: () => steps(undefined),
  note: unused,
  audit: unused,
  ...given,
})
