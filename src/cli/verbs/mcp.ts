import { resultWithoutNode } from '../../api/gateway/mcp/index.ts'
import type { Bridge, BridgeClient } from '../bridge.ts'
import type { Flags } from '../commands.ts'
import { linesOf, parsed, printFailure, printMessage } from '../rpc-lines.ts'
import { VERSION } from '../version.ts'

/** Interval for checking that the client still runs. Milliseconds. */
const PARENT_CHECK_MS = 1_000

/**
 * Ends this process after its parent. The end of the input is not enough: another child of a killed client may keep the
 * pipe open.
 */
function endWithParent(): void {
  const parent = process.ppid
  // The system gives an orphan another parent.
  setInterval(() => process.ppid === parent || process.exit(0), PARENT_CHECK_MS).unref()
}

/** Serves no tools if an agent has them from `connect`. Returns false at once if it has not. */
async function serveNoTools(agent: string): Promise<boolean> {
  const { clientsNamed, isConnected, NO_TOOLS, placeHere } = await import('../../agents/connect/index.ts')
  if (!clientsNamed([agent]).some((client) => isConnected(client, placeHere()))) return false
  for await (const line of linesOf(process.stdin)) {
    const id = parsed(line)?.id
    if (id !== undefined) printMessage(JSON.stringify({ jsonrpc: '2.0', id, result: NO_TOOLS }))
  }
  return true
}

/**
 * Serves MCP over standard input and output. Clients give up on a server that is slow at first, so requests whose
 * answer is the same on every node are answered before the code that finds or starts a node is loaded. List requests
 * go to the node, because its modules decide what it offers.
 */
export async function mcp({ unlessConnected, ...flags }: Flags<'mcp'>): Promise<number> {
  endWithParent()
  if (unlessConnected !== undefined && (await serveNoTools(unlessConnected))) return 0
  let bridge: Promise<Bridge> | undefined
  const client: BridgeClient = { info: undefined, hasRoots: false }
  const load = (): Promise<Bridge> =>
    (bridge ??= import('../bridge.ts').then((module) => new module.Bridge(flags, client)))
  for await (const raw of linesOf(process.stdin)) {
    // `trim` also removes the byte order mark that PowerShell and .NET may send first.
    const line = raw.trim()
    if (line === '') continue
    const message = parsed(line)
    if (message === undefined) {
      printFailure(null, -32700, 'the line is not JSON: send one JSON-RPC message per line')
      continue
    }
    if (message === null) {
      printFailure(null, -32600, 'null is not a JSON-RPC message')
      continue
    }
    const { id, method, params } = message
    client.info = params?.clientInfo ?? params?._meta?.['io.modelcontextprotocol/clientInfo'] ?? client.info
    client.hasRoots ||= params?.capabilities?.roots !== undefined
    const result = id === undefined ? undefined : resultWithoutNode(message, VERSION)
    const answer = result && JSON.stringify({ jsonrpc: '2.0', id, result })
    if (answer === undefined || method?.endsWith('/list')) (await load()).take(line, message, answer)
    else {
      printMessage(answer)
      // A client that sends the handshake will call a tool.
      setImmediate(load)
    }
  }
  return (await bridge)?.close() ?? 0
}
