import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import type { Client, ClientPlace, ClientScope, EntryTarget, HookTarget } from '../clients/index.ts'

/* Finds the clients on this machine, and their settings. */

export const placeHere = (): ClientPlace => ({
  home: process.env['HOME'] || homedir(),
  project: process.cwd(),
  env: process.env,
  platform: process.platform,
})

/** Returns where a client keeps the entry of the MCP server; undefined if it has no file for this scope. */
export const entryTarget = (client: Client, scope: ClientScope, place: ClientPlace): EntryTarget | undefined =>
  client.entry(scope, place, { command: '', args: [], env: {}, hook: undefined })

/** Returns where a client keeps its hooks. */
export const hookTargets = (client: Client, scope: ClientScope, place: ClientPlace): readonly HookTarget[] =>
  client.hooks?.(scope, place, () => '') ?? []

/** True when a program of the client is on the PATH, or one of its folders exists. */
export function isInstalled(client: Client, place: ClientPlace): boolean {
  const folders = (place.env['PATH'] ?? '').split(delimiter).filter(Boolean)
  const ends = place.platform === 'win32' ? ['.exe', '.cmd'] : ['']
  return (
    client.folders(place).some((folder) => existsSync(folder)) ||
    client.programs.some((program) =>
      folders.some((folder) => ends.some((end) => existsSync(join(folder, program + end)))),
    )
  )
}
