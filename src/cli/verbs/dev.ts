import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { stringify } from 'yaml'
import { makeDirectory, stateError } from '../../common/files/index.ts'
import { shellWord } from '../../common/index.ts'
import { loadConfig, readSources, type Settings } from '../../node/config/index.ts'
import { stateOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { ownCommand } from '../launcher.ts'
import { dim, out, paint, wrongUsage } from '../print.ts'

const NAMES = 'atlas boreas ceres dione europa fauna gaia helios iris juno kore luna maia nyx orion pan'.split(' ')
const COLOURS = ['cyan', 'magenta', 'yellow', 'green', 'blue', 'red'] as const

/** Settings that are not passed on: the nodes cannot share a port, and must not use the user's swarm or database. */
const OWN_SETTING = /^(?:token|admission|api\.(?:port|listen)|swarm\.|discovery\.|memory\.url)/
const OWN_VARIABLE = /^MCP_SWARM_(?:TOKEN|ADMISSION|API_(?:PORT|LISTEN)|SWARM_|DISCOVERY_)/

/** Returns the nodes' variables. No variable can unset a setting of a file, so they read a filtered copy in `folder`. */
async function environmentIn(folder: string): Promise<NodeJS.ProcessEnv> {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OWN_VARIABLE.test(name)))
  const sources = await readSources({}, env, process.cwd())
  const { config, origins } = loadConfig(sources.filter(({ origin }) => origin !== 'project'))
  // They find each other through the state directory, and send no join requests to the network.
  const copy: Record<string, unknown> = { discovery: { beacon: false, mdns: false }, swarm: { hosts: ['127.0.0.1'] } }
  for (const [key, from] of origins) {
    if (from in env || OWN_SETTING.test(key)) continue
    const [group = '', leaf] = key.split('.')
    const value = (config as Settings)[group]
    copy[group] = leaf ? { ...(copy[group] as Settings), [leaf]: (value as Settings)[leaf] } : value
  }
  const file = join(folder, 'config.yaml')
  try {
    makeDirectory(folder)
    writeFileSync(file, stringify(copy), { mode: 0o600 })
  } catch (error) {
    throw stateError(folder, error)
  }
  return { ...env, MCP_SWARM_CONFIG: file, CONFIGURATION_DIRECTORY: folder }
}

/** Runs several nodes on this machine with a combined log. They form a swarm separate from the user's. */
export async function dev(flags: Flags<'dev'>): Promise<number> {
  const { nodes } = flags
  if (nodes < 1 || nodes > NAMES.length)
    throw wrongUsage(`--nodes takes a whole number from 1 to ${NAMES.length}`, 'Try 3.')
  const root = join(stateOf(flags).root, flags.stateDir === undefined ? 'dev' : '')
  const env = await environmentIn(join(root, 'dev-settings'))
  const width = Math.max(...NAMES.slice(0, nodes).map((name) => name.length))
  out(
    dim(
      `files are in ${root}; in another terminal: export MCP_SWARM_STATE_DIR=${shellWord(root)}; then mcp-swarm nodes --name ${NAMES[0]}`,
    ),
  )
  const children = NAMES.slice(0, nodes).map((name, index) => {
    const [program, ...before] = ownCommand()
    const child = spawn(program, [...before, 'start', '--name', name, '--state-dir', root], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: process.stdout.isTTY ? { ...env, FORCE_COLOR: '1' } : env,
    })
    const label = paint(COLOURS[index % COLOURS.length] ?? 'cyan', name.padEnd(width))
    for (const stream of [child.stdout, child.stderr])
      createInterface({ input: stream }).on('line', (line) => out(`${label}  ${line}`))
    return child
  })
  const pass = (): void => children.forEach((child) => child.kill('SIGTERM'))
  process.on('SIGINT', pass).on('SIGTERM', pass).on('SIGHUP', pass)
  const codes = await Promise.all(children.map(ended))
  return codes.find((code) => code !== 0) ?? 0
}

async function ended(child: ChildProcess): Promise<number> {
  await once(child, 'close')
  // A node that is stopped while it starts is killed by the signal, as it has no handler yet.
  return child.exitCode ?? (child.signalCode === 'SIGINT' || child.signalCode === 'SIGTERM' ? 0 : 1)
}
