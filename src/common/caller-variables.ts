import { VISIBILITIES } from './visibility.ts'

/* How the variables of a caller on the unix socket reach its node, which was started with others. */

export type Variables = Readonly<Record<string, string | undefined>>

/** Variables that narrow what a request may share: the header of each, and its values. */
const NARROWING = {
  MCP_SWARM_SHARE_VISIBILITY: ['mcp-swarm-visibility', VISIBILITIES],
  MCP_SWARM_QUESTIONS: ['mcp-swarm-questions', ['local']],
  MCP_SWARM_CAPTURE: ['mcp-swarm-capture', ['off', 'ask']],
} as const

export const narrowingHeaders = (variables: Variables): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(NARROWING).flatMap(([name, [header, values]]) =>
      values.flatMap((value) => (value === variables[name] ? [[header, value]] : [])),
    ),
  )

/** Content type of a hook's event after the agent's variables, as `env -0; cat` prints them. JSON has no zero bytes. */
export const HOOK_MEDIA_TYPE = 'application/x-mcp-swarm-hook'

export const hookBody = (variables: Variables, event: string): string =>
  [...Object.entries(variables).map(([name, value]) => `${name}=${value}`), event].join('\0')

export function readHookBody(body: string): { readonly variables: Variables; readonly event: string } {
  const parts = body.split('\0')
  const pairs = parts.slice(0, -1).map((part) => part.split(/=(.*)/s, 2))
  return { variables: Object.fromEntries(pairs), event: parts.at(-1) ?? '' }
}
