import { type Done, failed, isObject, type NodeId, ok, readJson, SwarmError } from '../../common/index.ts'
import { outbound, outboundJson } from '../../privacy/safety/index.ts'
import { Coordinator } from '../../swarm/leadership/index.ts'
import { isGone, Members } from '../../swarm/membership/index.ts'
import { membersOf, ownerOf } from '../../swarm/requests/index.ts'
import { type TaskKind, type TaskMessage, TaskService } from '../../swarm/router/tasks/index.ts'
import type { EngineParts } from './parts.ts'

interface TaskServiceParts {
  readonly members: Members
  readonly coordinator: Coordinator
  /** Wraps a port's callback so that its reply goes through the inbox. */
  readonly queued: <Value>(take: Done<Value>) => Done<Value>
  readonly send: (to: NodeId, message: TaskMessage) => void
  readonly request: (request: { readonly kind: TaskKind; readonly input: unknown }, done: Done<unknown>) => void
}

const UNREADABLE = new SwarmError('SWARM_WIRE', 'the stored question cannot be read', 'Send the request again.')

/** Connects the task service to this node's disk, peers and handlers. */
export function createTasks(node: EngineParts, parts: TaskServiceParts): TaskService {
  const { admission, clock, identity, onEvent, random, sharing, transport } = node
  const { coordinator, members, queued, request, send } = parts
  const { found, store } = node.tasks
  const isLeaving = (peer: NodeId): boolean =>
    membersOf({ coordinator }).some((one) => one.node === peer && one.draining)
  return new TaskService(
    {
      self: identity.self,
      now: () => clock.now() + members.clockCorrectionMs,
      random,
      salt: sharing?.projectSalt ?? '',
      founder: admission?.authority.swarm ?? ownerOf({ admission }),
      peers: {
        fit: () => transport.peers().filter((peer) => members.healthOf(peer) === 'healthy' && !isLeaving(peer)),
        here: () => transport.peers(),
        isGone: (peer) => {
          const health = members.healthOf(peer)
          return health && isGone({ health })
        },
        isAnyGone: () => members.list().some(({ health }) => health === 'dead'),
      },
      store: {
        put: (rows, done) => store.put(rows, queued(done)),
        remove: (ids, done) => store.remove(ids, queued(done)),
        texts: (id, done) => store.texts(id, queued(done)),
      },
      send,
      run: (kind, json, done) => {
        const input = readJson(json)
        if (!isObject(input)) return queued(done)(failed(UNREADABLE))
        const begun = clock.now()
        request({ kind, input }, (result) => {
          node.countTask?.(kind, Math.max(0, clock.now() - begun), result)
          queued(done)(result.ok ? ok(outboundJson(outbound('peers', 'swarm', result.value).value)) : result)
        })
      },
      // Local subscribers do not see the copies that this node holds for other owners.
      onChange: ({ answer, asker, id, node: worker, state }) => {
        const owner = ownerOf({ admission })
        if (!asker.startsWith(`${owner}:`)) return
        onEvent({
          type: 'request',
          id,
          by: asker.slice(owner.length + 1),
          state,
          ...(worker === null ? {} : { node: worker }),
          ...(answer === null ? {} : { answer: readJson(answer) }),
          at: clock.now(),
        })
      },
    },
    found,
  )
}
