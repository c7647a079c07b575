import { z } from 'zod'
import {
  failed,
  fields,
  firstChars,
  FRAME_BYTES_MAX,
  ok,
  orUndefined,
  type Result,
  SwarmError,
} from '../../common/index.ts'
import { Announce, Cut, CutSum, WantReply, Heads, Page, Pull } from '../../knowledge/index.ts'
import { reconcileMessages } from '../../knowledge/reconcile/index.ts'
import { admissionMessages } from '../admission/index.ts'
import { coordinationMessages } from '../leadership/index.ts'
import { membershipMessages } from '../membership/index.ts'
import type { StreamClass } from '../network/index.ts'
import { routerMessages } from '../router/index.ts'
import { taskMessages } from '../router/tasks/index.ts'

/** Wire version, sent in every frame. Incremented when an older node would misread a message. */
const WIRE_VERSION = 1

/** All messages between nodes, by the part of the engine that handles them. */
const messages = {
  members: membershipMessages,
  coordinator: coordinationMessages,
  admission: admissionMessages,
  replica: [Heads, Pull, Page, Announce, Cut],
  jobs: [CutSum],
  given: [WantReply],
  reconciler: reconcileMessages,
  router: routerMessages,
  tasks: taskMessages,
} as const
type Part = keyof typeof messages
type MessageFor<Of extends Part> = z.infer<(typeof messages)[Of][number]>
export type Message = MessageFor<Part>

const Message = z.discriminatedUnion('kind', [...messages.members, ...Object.values(messages).slice(1).flat()])
const KINDS = new Map<string, Part>(
  Object.entries(messages).flatMap(([part, all]) => all.map(({ shape }) => [shape.kind.value, part as Part])),
)

/** isFor returns true if this part of the engine handles the message. */
export const isFor = <Of extends Part>(part: Of, message: Message): message is MessageFor<Of> =>
  KINDS.get(message.kind) === part

/** A message of a later version that this one does not know. */
interface Unknown {
  readonly kind: 'unknown'
  /** Its kind, cut to 40 characters. */
  readonly name: string
}
export type Decoded = Message | Unknown

const Envelope = z.looseObject({ v: z.int(), m: z.unknown() })

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true })

/** encode returns the frame of a message: UTF-8 JSON `{"v":1,"m":{…}}`. */
export const encode = (message: Message): Uint8Array =>
  encoder.encode(JSON.stringify({ v: WIRE_VERSION, m: message }))

/** decode reads and checks a frame of another node, which may be of another version, broken or hostile. */
export function decode(frame: Uint8Array): Result<Decoded> {
  if (frame.length > FRAME_BYTES_MAX) return refuse(`a frame of ${frame.length} bytes`)
  const json = orUndefined((): unknown => JSON.parse(decoder.decode(frame)))
  if (json === undefined) return refuse('a frame that is not JSON')
  const envelope = Envelope.safeParse(json)
  if (!envelope.success) return refuse('a frame without a version')
  if (envelope.data.v !== WIRE_VERSION)
    return refuse(`wire version ${envelope.data.v}, this node speaks ${WIRE_VERSION}`)
  const { kind } = fields(envelope.data.m)
  if (typeof kind === 'string' && !KINDS.has(kind)) return ok({ kind: 'unknown', name: firstChars(kind, 40) })
  const message = Message.safeParse(envelope.data.m)
  if (!message.success) {
    const issue = message.error.issues[0]
    return refuse(`a message with a wrong ${issue?.path.join('.') || 'kind'}: ${issue?.message ?? ''}`)
  }
  return ok(message.data)
}

const BULK_KINDS: readonly Message['kind'][] = [
  'page',
  'given',
  'sketch',
  'bucket',
  'list',
  'offer',
  'audit-sums',
  'joined',
  'fetched',
  'errand-keep',
  'errand-told',
]

/** streamClassOf puts large messages on the bulk stream, so that they do not delay small ones. */
export const streamClassOf = (message: Message): StreamClass =>
  BULK_KINDS.includes(message.kind) ||
  (message.kind === 'heads' && message.part) ||
  (message.kind === 'raft' && message.message.kind === 'snapshot')
    ? 'bulk'
    : 'control'

const ROUTINE_KINDS: ReadonlySet<Decoded['kind']> = new Set(['probe', 'ack', 'raft', 'presence', 'roll'])

/** isRoutine returns true for the kinds of messages that idle nodes exchange. */
export const isRoutine = ({ kind }: Decoded): boolean => ROUTINE_KINDS.has(kind)

const refuse = (why: string): Result<never> =>
  failed(new SwarmError('SWARM_WIRE', why, 'Run the same version of mcp-swarm on all machines.'))
