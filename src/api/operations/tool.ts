import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import type { RecentMap } from '../../common/index.ts'
import type { Parts } from './parts.ts'

type Schema = Readonly<Record<string, unknown>>

/** What a model reads of a tool, with every request. So it is brief, and has only the fields that most calls need. */
export interface ToolDefinition {
  readonly title: string
  readonly description: string
  readonly inputSchema: { readonly type: 'object' } & Schema
  readonly annotations: {
    readonly readOnlyHint: boolean
    readonly destructiveHint?: boolean
    readonly idempotentHint: boolean
    readonly openWorldHint: false
  }
  readonly _meta?: Schema
}

/** The call of a tool, as its handler sees it. */
export interface ToolCall {
  readonly request: FastifyRequest
  /** What the bridge says about its project, client and session. A tool's own argument takes precedence. */
  readonly project: string | undefined
  readonly agent: string | undefined
  readonly session: string | undefined
  /** Hides the receipt of an answer from a caller that cannot report an outcome. */
  readonly receipt: { readonly receipt?: null }
  /** Fixes that are already in the context of a session. */
  readonly seen: RecentMap<string, true>
  /** Reports progress to a client that asked for it, until the work is done. */
  readonly withProgress: <Reply>(work: Promise<Reply>) => Promise<Reply>
}

/** An operation as an MCP tool. It has the scope of that operation. */
export interface Tool<Input extends z.ZodObject = z.ZodObject> {
  readonly name: string
  readonly definition: ToolDefinition
  /** Validates the arguments. It accepts more fields than the definition shows. */
  readonly input: Input
  /** It exists only while a node with the module `memory` can be reached. */
  readonly needsMemory?: true
  run(
    input: z.output<Input>,
    call: ToolCall,
    parts: Parts,
  ): Promise<{ readonly structuredContent: object; readonly text: string }>
}

/** Declares a tool. The type of its handler's input follows from the schema. */
export const tool = <Input extends z.ZodObject>(declared: Tool<Input>): Tool => declared

const text = (description?: string): Schema => ({ type: 'string', ...(description ? { description } : {}) })
const list = (items: Schema, description?: string): Schema => ({
  type: 'array',
  items,
  ...(description ? { description } : {}),
})
const object = (properties: Schema, required?: readonly string[]): ToolDefinition['inputSchema'] => ({
  type: 'object',
  properties,
  ...(required ? { required } : {}),
})

/** Builds the JSON Schema of a definition. */
export const json = { list, object, text }

export const READS = { readOnlyHint: true, idempotentHint: true, openWorldHint: false } as const
/** Without this, Claude Code shows only the tool's name until the model searches for it. */
export const LOADED = { 'anthropic/alwaysLoad': true } as const
export const WRITES = {
  readOnlyHint: false,
  destructiveHint: false,
  idempotentHint: true,
  openWorldHint: false,
} as const
