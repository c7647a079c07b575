import type { Captures } from '../capture/index.ts'
import type { Upgrades } from '../capture/runs/index.ts'
import { asSwarmError, Coalescer, isItemId, type ItemId, type NodeId, nodeId } from '../common/index.ts'
import { formerPaths, nodePaths, readText, readTextIfThere, statePaths, tryRemove } from '../common/files/index.ts'
import { Scopes } from '../knowledge/items/index.ts'
import { adoptEarlierItems, Boundary, Colleagues, Projects, type WorkPlace } from '../privacy/projects/index.ts'
import { findProjectNode } from '../repository/index.ts'
import { Pushes } from '../repository/origin/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import type { StartContext } from './context.ts'
import type { Ask } from './engine/index.ts'
import { reportPeers } from './gateway-ports.ts'
import type { Reports } from './reports/index.ts'
import type { Core } from './start-engine.ts'
import { LocalDb } from './storage/index.ts'

/** Interval for noticing new members, a changed swarm setting and a push. Nothing is sent unless there is one. Milliseconds. */
const CHECK_MS = 3_000
const ANSWER_MS_MAX = 2_000

interface Parts extends Pick<Core, 'engine' | 'sharing'> {
  readonly ask: Ask
  readonly captures: Captures
  readonly local: LocalDb
  readonly reports: () => Reports
  readonly self: NodeId
  readonly tag: string
  readonly upgrades: Pick<Upgrades, 'blameNamed'>
}

/** Opens the parts that decide what leaves this machine. */
export async function openProjects(
  context: StartContext,
  { ask, captures, engine, local, reports, self, sharing, tag, upgrades }: Parts,
) {
  const { clock, config, name, onStop, paths, remark, state } = context
  const table = local.table<string>('state')
  const stateOf = (key: 'commits' | 'projects') => ({
    stored: table.of(key)[0] ?? '',
    write: (text: string) => table.put(key, text),
  })
  const former = formerPaths(paths)
  // Members read this log, so it names no project.
  const warn = (error: unknown): void => remark('warn', `team projects: ${asSwarmError(error).code}`)
  const isGuest = (node: string): boolean => engine.guestSince(nodeId(node)) !== undefined
  const members = () => (isGuest(self) ? [] : reportPeers(engine).list()).filter(({ id }) => !isGuest(id))
  const check = (): void =>
    void colleagues
      .ask()
      .then(ensureAdopted)
      .then(() => boundary.release())
      .catch(warn)
  const projects = new Projects({
    ...stateOf('projects'),
    file: paths.local,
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
    members,
    ask: (id, workers) => reports().one(id, 'workers', workers, ANSWER_MS_MAX),
  })
  const boundary: Boundary = new Boundary({
    ask,
    projects,
    ownItems: () => engine.ownItems(),
    visibility: config.share.visibility,
    patched: (id, root) => pushes.watch(id, root),
  })
  /** Gives a fix the tags of the upgrade that its lesson or commit names. */
  const explained = async (id: ItemId, words: string, place: WorkPlace): Promise<void> => {
    const tags = upgrades.blameNamed(id, words)
    const item = tags && (await ask('get', id))
    if (item && !item.newer)
      await boundary.amend(id, { tags: [...new Set([...(item.tags ?? []), ...tags])] }, place).catch(warn)
  }
  const pushes: Pushes = new Pushes({
    ...stateOf('commits'),
    ask,
    clock,
    async amend(id, origin, root) {
      const place = { folders: [root] }
      if (await boundary.amend(id, { origin }, place)) await explained(id, origin.commit?.subject ?? '', place)
    },
  })
  const adopt = async (): Promise<void> => {
    const scopes = new Scopes(sharing)
    await adoptEarlierItems({
      ask,
      self,
      ownItems: () => engine.ownItems(),
      stored: await readTextIfThere(former.waiting),
      async findProject({ id, origin, scope }) {
        const [folder, key = ''] = [captures.rootOf(id), scope?.project ?? origin?.project]
        return (
          (folder && (await projects.nameOf(folder))) ??
          projects.find((one) => scopes.keys(one).includes(key))?.name ??
          folder
        )
      },
      replaced(id, by) {
        captures.replace(id, by)
        pushes.replace(id, by)
      },
    })
    tryRemove(former.waiting)
    for (const [line, isKept] of new Map(
      readText(former.reviewed)
        .split('\n')
        .map((one) => [one.slice(1), one.startsWith('+')]),
    )) {
      const [id = '', mark] = line.split(' ')
      if (isKept && isItemId(id)) await ask('mark-read', { id, mark })
    }
    tryRemove(former.reviewed)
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
    explained,
    members,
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
