import type { ServerEntry } from '../clients/index.ts'

/* Commands for files that are committed: they name no path, and do nothing where mcp-swarm is not on the PATH. */

const IS_INSTALLED = 'command -v mcp-swarm >/dev/null'

/** The result of every request to a server without tools. */
export const NO_TOOLS = {
  protocolVersion: '2025-06-18',
  capabilities: {},
  serverInfo: { name: 'mcp-swarm', version: '0' },
  tools: [],
}

/**
 * Answers each request with that result, because agents report a server that ends at once. It has no `${…}`, which
 * agents replace, and starts one `sed` for each line, because `sed` buffers its output.
 */
const EMPTY_SERVER = String.raw`while read -r _line; do printf '%s\n' "$_line" | sed -nE 's/.*"id": ?([^,}]+).*/{"jsonrpc":"2.0","id":\1,"result":${JSON.stringify(NO_TOOLS)}}/p'; done`

/** Returns the arguments of `sh` that start the server with these flags. */
export const portableArgs = (flags = ''): readonly string[] => [
  '-c',
  `${IS_INSTALLED} && exec mcp-swarm mcp${flags}; ${EMPTY_SERVER}`,
]

export const PORTABLE = {
  command: 'sh',
  args: portableArgs(),
  env: {},
  // `cat` takes the event, since an agent may report a pipe that nobody reads.
  hook: (form?: string) => `${IS_INSTALLED} && mcp-swarm hook${form ? ` --client ${form}` : ''} || cat >/dev/null`,
} satisfies ServerEntry
