import { existsSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { asSwarmError } from '../../../common/index.ts'
import { nodeFlags, type StatePaths } from '../../../common/files/index.ts'
import { COMMAND_LINE, findUnreadFiles, misspelt } from '../../../node/config/index.ts'
import {
  call,
  type Common,
  hiddenError,
  type LocalNode,
  runsElsewhere,
  runsHidden,
  startCommand,
  stateOf,
} from '../../client.ts'
import type { Flags } from '../../commands.ts'
import { counted, paint, plain, show, table } from '../../print.ts'
import { configHere, findNodeToStart, readSavedSettings, startObstacle } from '../config.ts'
import { waitingChanges } from '../folders.ts'
import { memoryOf } from '../memory.ts'
import { apiWarnings, endpointWarnings } from '../status.ts'
import { accessChecks, agentChecks, captureChecks, projectChecks, serviceChecks } from './agents.ts'
import { type Check, ok, problem, warning } from './check.ts'
import { embeddings } from './embeddings.ts'
import {
  checkDamage,
  checkFolder,
  checkLostFiles,
  checkOwners,
  checkRestores,
  checkUnrepaired,
  keyFiles,
} from './files.ts'
import { checkPeerMemory, memoryChecks, separateMemories } from './memory.ts'
import { checkSecrets, exposedChecks } from './secrets.ts'
import { describe, fullMembers } from './swarm.ts'

const EXIT_PROBLEMS = 10

export async function doctor(flags: Flags<'doctor'>): Promise<number> {
  const node = await findNodeToStart(flags)
  const settings = await config(node, flags)
  const checks = [
    // Always passes: with an older version no command would start.
    ok('Node.js', process.versions.node),
    ...(await modules()),
    settings,
    ...(await embeddings()),
    // In a sandbox the state directory is read-only, which is no fault.
    ...((await runsHidden(node)) ? [] : checkFolder(stateOf(flags).root)),
    ...checkOwners(node),
    ...(await keyFiles(node, stateOf(flags))),
    ...(await running(node, stateOf(flags))),
    ...checkDamage(node, flags.acknowledge),
    ...checkUnrepaired(node),
    ...checkRestores(node, stateOf(flags)),
    ...(node.holder ? await checkSecrets(node, flags.secrets) : []),
    ...(node.holder ? await exposedChecks(node) : []),
    ...serviceChecks(node),
    ...agentChecks(node, flags),
    ...(await projectChecks()),
    ...(node.holder ? await accessChecks(node) : []),
    ...(settings.result === 'problem' ? [] : await captureChecks()),
  ]
  const problems = checks.filter(({ result }) => result === 'problem').length
  const warnings = checks.filter(({ result }) => result === 'warning').length
  const mark = { ok: paint('green', '✓'), warning: paint('yellow', '!'), problem: paint('red', '✗') } as const
  show(flags, { schema: 1, problems, warnings, checks }, () =>
    [
      table(
        checks.map(({ detail, label, name, next, result }) => [
          `${mark[result]} ${label ?? name}`,
          `${plain(detail)}${next ? `\n    → ${next}` : ''}`,
        ]),
      ),
      ...(problems + warnings > 0 && (flags.name ?? flags.stateDir)
        ? [`add ${nodeFlags(node)} to the commands for this node`]
        : []),
      problems + warnings === 0 ? 'no problems' : `${counted(problems, 'problem')}, ${counted(warnings, 'warning')}`,
    ].join('\n'),
  )
  return problems > 0 ? EXIT_PROBLEMS : 0
}

/** Loaders of the native modules. better-sqlite3 loads its module only when a database is opened. */
const NATIVE = {
  'better-sqlite3': async () => new (await import('better-sqlite3')).default(':memory:').close(),
  'classic-level': () => import('classic-level'),
}

const modules = (): Promise<readonly Check[]> =>
  Promise.all(
    Object.entries(NATIVE).map(async ([name, load]) => {
      try {
        await load()
        return ok(name, 'the native module loads')
      } catch (error) {
        const { next = 'install mcp-swarm again on this machine', why } = asSwarmError(error)
        return problem(name, why.split('\n')[0] ?? '', next)
      }
    }),
  )

async function config(node: LocalNode, flags: Common): Promise<Check> {
  const name = 'configuration'
  try {
    const { origins } = await configHere()
    // A restart keeps these flags, which decide whether the certificate and the memory's address are read.
    const kept = readSavedSettings(node)?.settings.filter(
      ({ from, key }) => from === COMMAND_LINE && ['api.listen', 'with'].includes(key),
    )
    const { config: settings } = await configHere(
      Object.fromEntries(kept?.map(({ key, value }) => [key, value]) ?? []),
    )
    const lacking = await startObstacle(settings, flags)
    if (lacking) return warning(name, `a start would fail: ${lacking.why}`, lacking.next)
    const wrong = [...misspelt(process.env), ...findUnreadFiles(process.env)]
    if (wrong.length > 0) return warning(name, wrong.join(', '))
    return ok(name, [...origins].map(([key, from]) => `${key} from ${from}`).join(', ') || 'all defaults')
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return problem(name, message, next)
  }
}

async function running(node: LocalNode, state: StatePaths): Promise<readonly Check[]> {
  if (runsElsewhere(node)) return [warning('node', `"${node.name}" runs on another machine`, 'run doctor there')]
  if (await runsHidden(node)) {
    const { next, why } = hiddenError(node)
    return [warning('node', why, next)]
  }
  if (!node.holder) return [warning('node', `"${node.name}" is not running`, startCommand(node))]
  try {
    const status = await call(node, 'GET /v1/status', { timeoutMs: 5_000 })
    const { nodes, unreached } = await call(node, 'GET /v1/nodes')
    const aboutApi = await apiWarnings(node, status)
    const { memory } = await memoryOf(node)
    const { trouble } = status.backups
    return [
      ...describe(status, nodes),
      // A node that was not met since the start may be a full member.
      ...fullMembers(nodes, status.swarm.open && unreached.length === 0),
      ...checkLostFiles(node, state),
      // The line "configuration" reports an invalid file.
      ...(await changedSettings(node).catch(() => [])),
      ...(await personality(node).catch(() => [])),
      ...(await checkSharedFolders(node).catch(() => [])),
      ...[...aboutApi, ...endpointWarnings(status)].map(({ name, next, why }) => warning(name, why, next)),
      ...(trouble
        ? [
            warning(
              'backup',
              `automatic backups fail: ${trouble}`,
              'remove the cause; the node tries again every 10 minutes',
            ),
          ]
        : []),
      ...(memory ? memoryChecks(memory) : await checkPeerMemory(node, status, [...nodes, ...unreached])),
      ...(memory?.facts?.backend === 'sqlite' ? separateMemories(status) : []),
    ]
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return [problem('node', message, next ?? `mcp-swarm logs ${nodeFlags(node)}`)]
  }
}

/** Warns of settings that a restart would change. The node reads the files, because it may use others than this shell. */
async function changedSettings(node: LocalNode): Promise<readonly Check[]> {
  const { settings } = await call(node, 'GET /v1/config')
  const { next } = await call(node, 'GET /v1/config/file')
  const changed = settings.flatMap(({ from, key, value }) => {
    const then = next.find((one) => one.key === key)
    // The capture mode is read for each command, and a role that is not set comes from the certificate.
    const isKept = from === COMMAND_LINE || key === 'capture' || (from === 'default' && then?.from === from)
    return isKept || isDeepStrictEqual(value, then?.value) ? [] : key
  })
  if (changed.length === 0) return []
  return [warning('settings', `changed since the node started: ${changed.join(', ')}`, 'mcp-swarm restart')]
}

async function checkSharedFolders(node: LocalNode): Promise<readonly Check[]> {
  // The request would create a key for a node that has none.
  if (!existsSync(node.paths.folders)) return []
  const { folders } = await call(node, 'GET /v1/folders')
  return folders.flatMap((one) =>
    waitingChanges(one).map(({ next, why }) => warning('folders', `${one.name}: ${why}`, next)),
  )
}

async function personality(node: LocalNode): Promise<readonly Check[]> {
  const { node: voice } = await call(node, 'GET /v1/voices')
  if (voice === null) return []
  const { personalities } = await call(node, 'GET /v1/personalities')
  if (personalities.some(({ name }) => name === voice)) return []
  const next = 'mcp-swarm personality list, then mcp-swarm config set personality.voice NAME'
  return [warning('personality', `personality.voice names "${voice}", which does not exist`, next)]
}
