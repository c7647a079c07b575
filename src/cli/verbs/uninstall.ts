import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { namesIn, nodeFlags, temporaryFolder } from '../../common/files/index.ts'
import { call, type Common, knownNodes, type LocalNode, stateOf } from '../client.ts'
import { launcherHere, ownCommand } from '../launcher.ts'
import { counted, paint, say, show, wrongUsage } from '../print.ts'

/** Files that nodes and commands create in a state directory. Other files there belong to the user. */
const OWN =
  /^(?:(?:connections\.json|swarm\.json|swarm\.key|mcp-swarm.*\.log)(?:\..*)?|nodes|registry|program|elsewhere)$/

/** `dev` is a common name: it is ours only if it is the state directory of `mcp-swarm dev`. */
const isOwn = (root: string, name: string): boolean =>
  OWN.test(name) || (name === 'dev' && existsSync(join(root, name, 'swarm.json')))

function ownFiles(root: string): readonly string[] {
  const entries = namesIn(root).filter((name) => isOwn(root, name))
  const config = join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'mcp-swarm')
  const temporary = temporaryFolder()
  // Nodes with other state directories may have their sockets there.
  const isShared = namesIn(temporary).some((name) => name.endsWith('.sock'))
  const files = [...entries.map((name) => join(root, name)), config, ...(isShared ? [] : [temporary])]
  return files.filter((file) => existsSync(file))
}

/** Longest wait until another node has this one's changes; nodes report what they hold about once a second. */
const HANDOVER = { tries: 10, pauseMs: 500 }

/** Returns how many revisions of a running node its most complete peer still lacks; 0 without a peer. */
async function unsent(node: LocalNode): Promise<number> {
  for (let tried = 1; ; tried++) {
    const lag = (await call(node, 'GET /v1/status').catch(() => undefined))?.knowledge.lag ?? []
    const least = lag.length === 0 ? 0 : Math.min(...lag.map(({ ahead }) => ahead))
    if (least === 0 || tried === HANDOVER.tries) return least
    await sleep(HANDOVER.pauseMs)
  }
}

/** Removes everything except the program itself. Without `--yes` it only lists what would be removed, and returns 1. */
export async function uninstall(flags: Common & { readonly yes?: boolean }): Promise<number> {
  if (flags.name !== undefined)
    throw wrongUsage(
      'uninstall removes all nodes of this machine, so it takes no --name',
      `To take one out of the swarm: mcp-swarm stop --leave --name ${flags.name}`,
    )
  const { root } = stateOf(flags)
  let files = ownFiles(root)
  const nodes = knownNodes(stateOf(flags)).map(({ name }) => name)
  for (const node of knownNodes(stateOf(flags)).filter(({ holder }) => holder)) {
    const left = await unsent(node)
    if (left === 0) continue
    say(
      `other nodes still lack ${counted(left, 'change')} of ${node.name}: wait until \`mcp-swarm nodes\` shows no lag`,
    )
    if (!flags.yes) continue
    say(`nothing was removed; to give up these changes, first run: mcp-swarm stop ${nodeFlags(node)}`)
    return 1
  }
  if (flags.yes) {
    const [program = '', ...before] = ownCommand()
    const place = ['--state-dir', root]
    const disconnected = spawnSync(program, [...before, 'disconnect', ...place], {
      stdio: ['ignore', 'ignore', 'inherit'],
    })
    // The state directory has the only record of which files to clean.
    if (disconnected.status !== 0) {
      say('an agent is still connected, so no node was removed')
      return 1
    }
    const service = ['service', 'uninstall', '--user']
    const services = [service, ...nodes.map((name) => [...service, '--name', name])]
    // Each fails where there is nothing to undo, such as a service that was never installed.
    for (const args of services) spawnSync(program, [...before, ...args])
    // Its warning names a node that could not leave, and so stays a member.
    spawnSync(program, [...before, 'stop', '--all', '--leave', ...place], { stdio: ['ignore', 'ignore', 'inherit'] })
    const running = knownNodes(stateOf(flags)).filter(({ holder }) => holder)
    if (running.length > 0) {
      say(`${running.map(({ name }) => name).join(', ')} did not stop, so nothing was removed`)
      return 1
    }
    files = ownFiles(root)
    for (const file of files) rmSync(file, { recursive: true, force: true })
    if (existsSync(root) && readdirSync(root).length === 0) rmdirSync(root)
  }
  show(flags, { schema: 1, done: flags.yes ?? false, nodes, files }, ({ done }) =>
    (done
      ? [
          `${paint('green', '✓')} removed all files of mcp-swarm, its service, and the settings of your agents`,
          `  the program is left: npm uninstall -g mcp-swarm, or remove ${launcherHere() ?? 'its folder'}`,
        ]
      : [
          `This would disconnect your agents, remove your service, stop and remove ${nodes.join(', ') || 'no node'}, and delete for good:`,
          ...files.map((file) => `  ${file}`),
          'Knowledge that no other node has is lost; to keep it: mcp-swarm backup FILE',
          'Confirm with: mcp-swarm uninstall --yes',
        ]
    ).join('\n'),
  )
  return flags.yes ? 0 : 1
}
