import type { z } from 'zod'
import type { DeepReadonly } from '../../engine/answers/index.ts'
import { accessContracts } from './access.ts'
import type { Contract, TAGS } from './contract.ts'
import { knowledgeContracts } from './knowledge.ts'
import { memoryContracts } from './memory.ts'
import { personalityContracts } from './personality.ts'
import { requestContracts } from './requests.ts'
import { serverContracts } from './server.ts'
import type { Problem } from './shapes.ts'
import { swarmContracts } from './swarm.ts'

const groups = {
  knowledge: knowledgeContracts,
  requests: requestContracts,
  personality: personalityContracts,
  memory: memoryContracts,
  swarm: swarmContracts,
  access: accessContracts,
  node: serverContracts,
} as const satisfies Readonly<Record<keyof typeof TAGS, Readonly<Record<string, Contract>>>>

/**
 * The contract of every route, by its name in `routes.ts`; a test compares both tables. Loaded only when the OpenAPI
 * document is requested.
 */
export const contracts: Readonly<Record<string, Contract & { readonly tag: string }>> = Object.fromEntries(
  Object.entries(groups).flatMap(([tag, routes]) =>
    Object.entries(routes).map(([route, contract]) => [route, { ...contract, tag }]),
  ),
)

type ContractOf<Route> = {
  readonly [Tag in keyof typeof groups]: Route extends keyof (typeof groups)[Tag]
    ? (typeof groups)[Tag][Route]
    : never
}[keyof typeof groups]

/** The answer of a route, for programs that call it. */
export type ReplyOf<Route extends string> =
  ContractOf<Route> extends { readonly answer: infer Answer }
    ? Answer extends z.ZodType
      ? DeepReadonly<z.output<Answer>>
      : Answer extends z.core.$ZodLooseShape
        ? DeepReadonly<z.output<z.ZodObject<Answer>>>
        : never
    : never

export type ProblemDocument = DeepReadonly<z.output<typeof Problem>>
