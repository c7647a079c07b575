import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { decodeConsole, SwarmError, withUrlHost } from '../../common/index.ts'
import { readReason } from '../../common/files/index.ts'
import { pickNode } from '../client.ts'
import type { Flags } from '../commands.ts'
import { counted, paint, plain, say, show, wrongUsage } from '../print.ts'
import { configHere } from './config.ts'

/** Number of versions between progress messages. */
const PROGRESS_EVERY = 10_000
/** Value of `--to` for the node's own SQLite file. */
const FILE = 'file'

/** Copies everything from the configured store to another. The configuration itself stays unchanged. */
export async function memoryMigrate(flags: Flags<'memory migrate'>): Promise<number> {
  const to = addressIn(flags)
  const { config } = await configHere({ name: flags.name })
  const { name, paths } = pickNode(flags)
  const { moveMemory } = await import('../../node/index.ts')
  let reported = 0
  const onProgress = (versions: number): void => {
    if (flags.json || versions - reported < PROGRESS_EVERY) return
    reported = versions
    say(`  ${versions} read`)
  }
  const moved = await moveMemory({ name, paths, config, to, onProgress })
  const setting = to === '' ? { key: 'memory.url', value: '' } : printedSetting(flags)
  const value = setting.value === '' ? 'an empty value' : plain(setting.value)
  // The file wins over `memory.url`, so the node would continue with the old store.
  const unset = setting.key === 'memory.url' && config.memory.urlFile !== undefined ? 'memory.urlFile' : undefined
  return show(flags, { schema: 1, ...moved, setting, unset }, ({ added, from, to: place, verified, versions }) =>
    [
      `${paint('green', '●')} ${counted(versions, 'version')} of ${plain(from)}: ${added} moved, ${verified} verified`,
      `  they are in ${plain(place)}; the old store was not changed`,
      `  next: ${unset ? `unset ${unset}, ` : ''}set ${setting.key} to ${value}, then start the node; it computes vectors again`,
    ].join('\n'),
  )
}

/** Returns the setting to suggest, without the address, which may contain a password. */
const printedSetting = ({ toFile }: Flags<'memory migrate'>): { key: string; value: string } =>
  toFile === undefined
    ? { key: 'memory.url', value: 'the address given with --to' }
    : { key: 'memory.urlFile', value: resolve(toFile) }

function addressIn({ to, toFile }: Flags<'memory migrate'>): string {
  if ((to === undefined) === (toFile === undefined))
    throw wrongUsage(
      to === undefined ? 'no destination is given' : '--to and --to-file cannot be combined',
      'Try: mcp-swarm memory migrate --to postgres://user@host/database, or --to-file FILE with such an address.',
    )
  const url = toFile === undefined ? (to ?? '') : readUrlFile(toFile)
  if (url === FILE) return ''
  if (/^postgres(?:ql)?:\/\//i.test(url) && URL.canParse(withUrlHost(url))) return url
  throw wrongUsage(
    toFile === undefined
      ? 'the value of --to is not an address of a PostgreSQL server'
      : `${toFile} does not contain an address`,
    "Use postgres://user@host:5432/database (a password only in --to-file, with # / ? percent-encoded), or `file` for the node's own file.",
  )
}

function readUrlFile(file: string): string {
  try {
    return decodeConsole(readFileSync(file)).trim()
  } catch (error) {
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${file} cannot be read (${readReason(error)})`,
      'Check the path and its permissions.',
    )
  }
}
