import { assert, type ItemId, type NodeId, pick, type Random, seededRandom } from '../../src/common/index.ts'
import type { Request } from '../../src/node/engine/index.ts'
import type { Role } from '../../src/swarm/membership/index.ts'
import { drawFrames, SIMULATED_ROLES } from '../../src/swarm/simulation/faults.ts'
import { simulate, type World } from '../../src/swarm/simulation/world.ts'

/** Duration of the requests, virtual seconds; then all nodes catch up. */
const TROUBLE_S = 30
const CATCH_UP_TICKS = 300
/** Requests and writes per virtual second. */
const ASKED = 4

/** Secrets in texts, commands, notes and addresses that people give to their own node. */
const SECRETS = {
  password: 'sesame-4711-open',
  home: 'mia-lindqvist',
  project: 'orchard-of-plums',
} as const
/** Text of private items. */
const PRIVATE = 'quiet-kumquat'
const PROJECT = `https://mia:${SECRETS.password}@git.example/${SECRETS.project}/app.git`
const ERRORS = [
  'Error: listen EADDRINUSE: address already in use 0.0.0.0:3000',
  'Error: ENOSPC: no space left on device, write',
  "Error: Cannot find module 'left-pad'",
] as const

export interface WireVerdict {
  readonly transcript: readonly string[]
  /** Requests to nodes. */
  readonly asked: number
  /** Questions that went to other nodes, and copies of durable tasks. */
  readonly routed: number
  readonly copied: number
}

/**
 * Sends all kinds of requests to nodes of all roles for half a minute, with secrets in every text, under faults. Throws when
 * any frame contains a byte of a private item or its id, a secret, a home directory or the name of a project.
 */
export function simulateWire({ nodes, seed }: { readonly seed: number; readonly nodes: number }): WireVerdict {
  const random = seededRandom(seed ^ 0x71_4e)
  const sent: Uint8Array[] = []
  const roles = Array.from({ length: nodes }, () => pick<Role>(random, SIMULATED_ROLES) ?? 'auto')
  roles[0] = 'auto'
  roles[1] = 'gateway'
  const tap = (_from: NodeId, frame: Uint8Array): void => void sent.push(Uint8Array.from(frame))
  const world = simulate({ seed, nodes, roles, faults: drawFrames(random), tap })
  world.say(`seed ${seed}: ${roles.join(' ')}`)
  const kept: { readonly node: string; readonly id: ItemId }[] = []
  let asked = 0
  for (let second = 0; second < TROUBLE_S; second++) {
    trouble(world, random)
    for (let n = 0; n < ASKED; n++) {
      const node = pick(random, world.alive)
      if (node === undefined) continue
      asked += 1
      const request = requestOf(
        random,
        asked,
        kept.filter((one) => one.node === node).map(({ id }) => id),
      )
      const isKept = request.kind === 'share' && request.input.visibility === 'private'
      world.ask(node, request, (result) => {
        if (result.ok && isKept) kept.push({ node, id: (result.value as { readonly id: ItemId }).id })
      })
    }
    world.run(10)
  }
  world.calmDown().run(CATCH_UP_TICKS)
  const text = textOf(sent)
  for (const [what, secret] of Object.entries({ ...SECRETS, 'a private item': PRIVATE }))
    assert(!text.includes(secret), `${what} was sent: ${around(text, secret)}`)
  for (const { id } of kept) assert(!text.includes(id), `the private item ${id} was named: ${around(text, id)}`)
  const count = (part: string): number => text.split(part).length - 1
  return {
    transcript: world.transcript,
    asked,
    routed: count('"kind":"work",'),
    copied: count('"kind":"errand-keep"'),
  }
}

function trouble(world: World, random: Random): void {
  const node = pick(random, world.alive)
  const chance = random.next()
  if (node === undefined || chance < 0.05) world.heal()
  else if (chance < 0.1 && world.alive.length > 1) world.crash(node)
  else if (chance < 0.15) world.crashIn(node, 1 + random.below(40))
  else if (chance < 0.2) world.cut([node])
  else if (chance < 0.5) for (const down of world.names) if (!world.alive.includes(down)) world.restart(down)
}

/** A request of a person or an agent to their node. `own`: its private items. */
function requestOf(random: Random, at: number, own: readonly ItemId[]): Request {
  const { home, password } = SECRETS
  const error = pick(random, ERRORS) ?? ERRORS[0]
  const text = `DB_PASSWORD=${password}\n    at /home/${home}/run-${at}.js:4:1\n${error}\n`
  const project = random.below(3) === 0 ? undefined : PROJECT
  const command = `curl -u mia:${password} https://git.example`
  const id = pick(random, own)
  switch (random.below(id === undefined ? 7 : 9)) {
    case 0:
      return {
        kind: 'share',
        input: { source: 'cli', error: text, action: `${PRIVATE} ${at}`, visibility: 'private' },
      }
    case 1:
      return { kind: 'share', input: { source: 'cli', error: text, action: `fix ${at}, password=${password}` } }
    case 2:
      return {
        kind: 'share',
        input: { source: 'cli', error: text, action: `here ${at}`, visibility: 'project', project: PROJECT },
      }
    case 3:
      return { kind: 'guide', input: { goal: `add page ${at}, password=${password}`, project } }
    case 4:
      return { kind: 'explain', input: { text, project, command } }
    case 5: {
      const asker = { key: 'owner', all: true }
      const input = { text, project, command }
      return {
        kind: 'post-request',
        input: { kind: 'resolve', input, tokens: null, withinMs: 60_000, name: null, asker },
      }
    }
    case 7:
      return {
        kind: 'edit',
        input: { id: id as ItemId, source: 'cli', patch: { solution: { action: `${PRIVATE} again ${at}` } } },
      }
    case 8:
      return {
        kind: 'outcome',
        input: { of: id as ItemId, result: 'worked', verified: true, note: `${PRIVATE} helped`, error: text },
      }
    default:
      return { kind: 'resolve', input: { text, project, command } }
  }
}

function textOf(frames: readonly Uint8Array[]): string {
  const decoder = new TextDecoder()
  return frames.map((frame) => decoder.decode(frame)).join('\n')
}

const AROUND_CHARS = 200
const around = (text: string, part: string): string => {
  const at = text.indexOf(part)
  return text.slice(Math.max(0, at - AROUND_CHARS), at + AROUND_CHARS)
}
