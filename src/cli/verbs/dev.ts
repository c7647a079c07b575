import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { shellWord } from '../../common/index.ts'
import { DEV_VARIABLE } from '../../node/config/index.ts'
import { stateOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { ownCommand } from '../launcher.ts'
import { dim, out, paint, wrongUsage } from '../print.ts'

const NAMES = 'atlas boreas ceres dione europa fauna gaia helios iris juno kore luna maia nyx orion pan'.split(' ')
const COLOURS = ['cyan', 'magenta', 'yellow', 'green', 'blue', 'red'] as const

/** Runs several nodes on this machine with a combined log. They form a swarm separate from the user's. */
export async function dev(flags: Flags<'dev'>): Promise<number> {
  const { nodes } = flags
  if (nodes < 1 || nodes > NAMES.length)
    throw wrongUsage(`--nodes takes a whole number from 1 to ${NAMES.length}`, 'Try 3.')
  const root = join(stateOf(flags).root, flags.stateDir === undefined ? 'dev' : '')
  const width = Math.max(...NAMES.slice(0, nodes).map((name) => name.length))
  out(
    dim(
      `files are in ${root}; in another terminal: export MCP_SWARM_STATE_DIR=${shellWord(root)} MCP_SWARM_NAME=${NAMES[0]}; then mcp-swarm nodes`,
    ),
  )
  const children = NAMES.slice(0, nodes).map((name, index) => {
    const [program, ...before] = ownCommand()
    const child = spawn(program, [...before, 'start', '--name', name, '--state-dir', root], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...(process.stdout.isTTY ? { FORCE_COLOR: '1' } : {}), [DEV_VARIABLE]: '1' },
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
