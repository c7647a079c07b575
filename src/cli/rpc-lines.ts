import type { McpRequest } from '../api/gateway/mcp/index.ts'

/*
 * JSON-RPC messages on standard input and output, one per line. Imports nothing, because an agent waits for the first
 * answer.
 */

export interface RpcMessage extends McpRequest {
  readonly id?: string | number
  readonly params?: McpRequest['params'] & {
    readonly name?: string
    readonly uri?: string
    readonly clientInfo?: unknown
    readonly capabilities?: { readonly roots?: unknown }
    readonly requestId?: string | number
  }
  /** The answer to `roots/list`. */
  readonly result?: { readonly roots?: readonly { readonly uri?: string }[] }
}

export function parsed(text: string): RpcMessage | null | undefined {
  try {
    return JSON.parse(text) as RpcMessage | null
  } catch {
    return undefined
  }
}

/** Splits only at line feeds: a message may contain U+2028, at which `readline` would cut it. */
export async function* linesOf(stream: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let partial: Buffer[] = []
  for await (const chunk of stream) {
    let from = 0
    for (let at = chunk.indexOf(NEWLINE); at >= 0; at = chunk.indexOf(NEWLINE, from)) {
      yield Buffer.concat([...partial, chunk.subarray(from, at)]).toString('utf8')
      partial = []
      from = at + 1
    }
    if (from < chunk.length) partial.push(chunk.subarray(from))
  }
  if (partial.length > 0) yield Buffer.concat(partial).toString('utf8')
}
const NEWLINE = 0x0a

export const printMessage = (json: string): void => void process.stdout.write(`${json.replaceAll('\n', ' ')}\n`)

export const printFailure = (id: string | number | null, code: number, message: string, data?: unknown): void =>
  printMessage(JSON.stringify({ jsonrpc: '2.0', id, error: { code, message, data } }))
