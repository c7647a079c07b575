import { globSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { orUndefined } from '../common/index.ts'
import { expandHome, readRegularFile } from '../common/files/index.ts'

/* Reads the names of hosts from the user's SSH settings. `ssh -G` would run their `Match exec` commands. */

const FILE_BYTES_MAX = 1024 * 1024
const INCLUDES_MAX = 3

const matches = (pattern: string, host: string): boolean =>
  new RegExp(`^${RegExp.escape(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.')}$`, 'i').test(host)

/** Returns the first `HostName` that applies to a host; undefined if there is none. */
export function findSshHostName(
  host: string,
  file = join(homedir(), '.ssh', 'config'),
  depth = 0,
): string | undefined {
  let applies = true
  const text = readRegularFile(file, FILE_BYTES_MAX)?.toString() ?? ''
  for (const [, word = '', rest = ''] of text.matchAll(/^[ \t]*(\w+)[ \t=]+([^#\r\n]*)/gm)) {
    const keyword = word.toLowerCase()
    const values = Array.from(rest.matchAll(/"([^"]*)"|\S+/g), ([all, quoted = all]) => quoted)
    if (keyword === 'match') applies = false
    if (keyword === 'host')
      applies =
        values.some((one) => matches(one, host)) &&
        !values.some((one) => one.startsWith('!') && matches(one.slice(1), host))
    if (!applies) continue
    if (keyword === 'hostname') return values[0]?.replaceAll('%h', host)
    if (keyword !== 'include' || depth >= INCLUDES_MAX) continue
    const patterns = values.map((one) => resolve(homedir(), '.ssh', expandHome(one)))
    for (const included of orUndefined(() => globSync(patterns).sort()) ?? []) {
      const found = findSshHostName(host, included, depth + 1)
      if (found !== undefined) return found
    }
  }
  return undefined
}
