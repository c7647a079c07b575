import { Folders } from '../agents/folders/index.ts'
import {
  Capture,
  CAPTURE_LINES_MAX,
  CaptureLog,
  History,
  HISTORY_MAX,
  redactedHistoryLine,
  Sightings,
  WAY_LINES_MAX,
  Ways,
} from '../capture/index.ts'
import { Comparison } from '../capture/comparison/index.ts'
import { RUN_LINES_MAX, Runs, UPGRADE_LINES_MAX, Upgrades } from '../capture/runs/index.ts'
import { type NodeId, nodeId } from '../common/index.ts'
import { readNewestLines } from '../common/files/index.ts'
import { CHECK_LINES_MAX, Checks, Precedents } from '../repository/precedents/index.ts'
import { Snapshots } from '../repository/snapshots/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import { explainCaptureOff, findFoldersIfCaptured, isRecorded, readCaptureMode } from './capture.ts'
import { journalOf, type StartContext } from './context.ts'
import type { Ask } from './engine/index.ts'
import { isAtLeast, reportPeers } from './gateway-ports.ts'
import { openProjects } from './projects.ts'
import { Reports } from './reports/index.ts'
import type { Core } from './start-engine.ts'

/** Longest wait for an answer about shared folders. Milliseconds. */
const FOLDER_MS_MAX = 5_000

/** Interval for deleting the snapshots of a worktree that is gone. Milliseconds. */
const SWEEP_MS = 3_000

const INVALID_FILE = 'capture is off in a project whose settings are not valid: run `mcp-swarm doctor` there'

/** Opens the parts that record commands and their fixes, and that compare them with other machines. */
export async function openAgentServices(
  context: StartContext,
  { ask, engine, errors, load, self, sharing, tag, traffic }: Core & { ask: Ask; self: NodeId; tag: string },
) {
  const { clock, config, name, onStop, paths, remark, state } = context
  const journal = journalOf(context)
  const history = new History(
    await journal(paths.history, HISTORY_MAX, 'failed and successful commands', redactedHistoryLine),
  )
  const team = await openProjects(context, { ask, engine, history, reports: () => reports, self, sharing, tag })
  const capture = new Capture({
    ask,
    boundary: team.boundary,
    clock,
    snapshots: new Snapshots(paths.workspaces),
    history,
    log: new CaptureLog(await journal(paths.captures, CAPTURE_LINES_MAX, 'the list of captures')),
    visibility: config.share.visibility,
    // Members read this log, so it does not name the folder.
    modeOf: (folder) => readCaptureMode(folder, () => remark('warn', INVALID_FILE)),
  })
  onStop(systemTimers.every(SWEEP_MS, () => capture.sweep()))
  const ways = new Ways({
    ask,
    boundary: team.boundary,
    clock,
    sightings: new Sightings(await journal(paths.ways, WAY_LINES_MAX, 'the forms of commands that work')),
    visibility: config.share.visibility,
    foldersOf: findFoldersIfCaptured,
    ended: (ran, item) => capture.endedByWay(ran, item),
  })
  const precedents = new Precedents({
    folder: state.precedents,
    checks: new Checks(await journal(paths.checks, CHECK_LINES_MAX, 'the checks that have passed')),
    clones: () =>
      team.projects
        .list()
        .flatMap(({ folder, name: project, team: isTeam }) => (isTeam && folder ? { name: project, folder } : [])),
  })
  const environments = 'the environments of commands'
  const runs = new Runs(clock, await journal(paths.runs, RUN_LINES_MAX, environments))
  const upgrades = new Upgrades(clock, await journal(paths.upgrades, UPGRADE_LINES_MAX, environments))
  const folders: Folders = new Folders({
    file: paths.folders,
    replaced: paths.replaced,
    nodes: state.nodes,
    self: name,
    clock,
    isSharing: config.questions !== 'local',
    remark,
    peers: {
      list: reportPeers(engine).list,
      isRemoved: (id) => engine.isRemoved(nodeId(id)) || engine.isRemoved(self),
      ask: async (id, box) => (await reports.one(id, 'folders', { box }, FOLDER_MS_MAX))?.box,
    },
  })
  onStop(() => folders.stop())
  const reports: Reports = new Reports({
    self: { id: self, name },
    clock,
    traffic,
    errors,
    capture,
    runs,
    upgrades,
    folders,
    colleagues: team.colleagues,
    isTeam: (project) => team.projects.isTeam(project),
    log: (lines, level) => readNewestLines(paths.log, lines, isAtLeast(level)),
    stage: () => (load.isEnding ? 'draining' : engine.status().stage),
    look: () => void engine.accept({ kind: 'look' }),
    isSharing: config.questions !== 'local',
    peers: reportPeers(engine),
  })
  const comparison = new Comparison({
    clock,
    reports,
    runs,
    upgrades,
    solved: (error) => errors.solved(error),
    isRecorded,
  })
  const whyCaptureOff = async (folder: string) => (await explainCaptureOff(folder))?.why
  team.start()
  const { boundary, ensureAdopted, otherNodeOf, projects } = team
  return {
    boundary,
    capture,
    ensureAdopted,
    otherNodeOf,
    precedents,
    projects,
    comparison,
    folders,
    reports,
    ways,
    whyCaptureOff,
  }
}
