import type { History } from '../capture/index.ts'
import { asSwarmError, Coalescer, isItemId, type NodeId, nodeId } from '../common/index.ts'
import { nodePaths, readText, readTextIfThere, replaceSecret, statePaths, tryRemove } from '../common/files/index.ts'
import { Scopes } from '../knowledge/items/index.ts'
import { adoptEarlierItems, Boundary, Colleagues, Projects } from '../privacy/projects/index.ts'
import { findProjectNode } from '../repository/index.ts'
import { Pushes } from '../repository/origin/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import type { StartContext } from './context.ts'
import type { Ask } from './engine/index.ts'
import { reportPeers } from './gateway-ports.ts'
import type { Reports } from './reports/index.ts'
import type { Core } from './start-engine.ts'

/** Interval for noticing new members, a changed swarm setting and a push. Nothing is sent unless there is one. Milliseconds. */
const CHECK_MS = 3_000
const ANSWER_MS_MAX = 2_000

interface Parts extends Pick<Core, 'engine' | 'sharing'> {
  readonly ask: Ask
  readonly history: History
  readonly reports: () => Reports
  readonly self: NodeId
  readonly tag: string
}

/** Opens the parts that decide what leaves this machine. */
export async function openProjects(
  context: StartContext,
  { ask, engine, history, reports, self, sharing, tag }: Parts,
) {
  const { clock, config, name, onStop, paths, remark, state } = context
  const fileOf = async (file: string) => ({
    file,
    stored: await readTextIfThere(file),
    write: (text: string) => replaceSecret(file, text, 'the list of projects'),
  })
  // Members read this log, so it names no project.
  const warn = (error: unknown): void => remark('warn', `team projects: ${asSwarmError(error).code}`)
  const isGuest = (node: string): boolean => engine.guestSince(nodeId(node)) !== undefined
  const check = (): void =>
    void colleagues
      .ask()
      .then(ensureAdopted)
      .then(() => boundary.release())
      .catch(warn)
  const projects = new Projects({
    ...(await fileOf(paths.projects)),
    swarm: tag,
    patterns: () => engine.teamPatterns(),
    isGuest: (node) => isGuest(node) || isGuest(self),
    changed() {
      colleagues.reset()
      check()
    },
    warn,
  })
  sharing.otherNames = (project) => projects.otherNamesOf(project)
  const colleagues: Colleagues = new Colleagues({
    projects,
    clock,
    key: sharing.projectSalt,
    members: () => (isGuest(self) ? [] : reportPeers(engine).list()).filter(({ id }) => !isGuest(id)),
    ask: (id, workers) => reports().one(id, 'workers', workers, ANSWER_MS_MAX),
  })
  const boundary: Boundary = new Boundary({
    ask,
    projects,
    ownItems: () => engine.ownItems(),
    visibility: config.share.visibility,
    patched: (id, root) => pushes.watch(id, root),
  })
  const pushes: Pushes = new Pushes({
    ...(await fileOf(paths.commits)),
    ask,
    clock,
    amend: (id, origin, root) => boundary.amend(id, { origin }, { folders: [root] }),
  })
  const adopt = async (): Promise<void> => {
    const scopes = new Scopes(sharing)
    await adoptEarlierItems({
      ask,
      self,
      ownItems: () => engine.ownItems(),
      stored: await readTextIfThere(paths.waiting),
      async findProject({ id, origin, scope }) {
        const [folder, key = ''] = [history.rootOf(id), scope?.project ?? origin?.project]
        return (
          (folder && (await projects.nameOf(folder))) ??
          projects.find((one) => scopes.keys(one).includes(key))?.name ??
          folder
        )
      },
      replaced(id, by) {
        history.replace(id, by, clock.now())
        pushes.replace(id, by)
      },
    })
    tryRemove(paths.waiting)
    for (const [line, isKept] of new Map(
      readText(paths.reviewed)
        .split('\n')
        .map((one) => [one.slice(1), one.startsWith('+')]),
    )) {
      const [id = '', mark] = line.split(' ')
      if (isKept && isItemId(id)) await ask('mark-read', { id, mark })
    }
    tryRemove(paths.reviewed)
  }
  const adoptions = new Coalescer(adopt)
  let isAdopted = false
  /** Resolves when the items of earlier releases have their additions. It fails while the index is behind. */
  const ensureAdopted = async (): Promise<void> => {
    if (!isAdopted) await adoptions.run()
    isAdopted = true
  }
  return {
    ensureAdopted,
    boundary,
    colleagues,
    projects,
    start() {
      onStop(systemTimers.every(CHECK_MS, check))
      onStop(systemTimers.every(CHECK_MS, () => void pushes.check().catch(warn)))
    },
    /** Returns the socket of the node that a folder's project file names, unless that is this one. */
    otherNodeOf(folder: string): string | undefined {
      const named = findProjectNode(folder, state.root)
      const isOwn = named === undefined || (named.name === name && named.stateDir === state.root)
      return isOwn ? undefined : nodePaths(statePaths({}, named.stateDir), named.name).socket
    },
  }
}
