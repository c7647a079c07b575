import { Folders } from '../agents/folders/index.ts'
import { Capture, Captures, WayResults, Ways } from '../capture/index.ts'
import { Checks, Exchange } from '../capture/checks/index.ts'
import { Comparison } from '../capture/comparison/index.ts'
import { Proofs } from '../capture/proofs/index.ts'
import { Recorder, SentTexts } from '../capture/recorder/index.ts'
import { Runs, Upgrades } from '../capture/runs/index.ts'
import { type NodeId, nodeId } from '../common/index.ts'
import { readNewestLines } from '../common/files/index.ts'
import { Precedents } from '../repository/precedents/index.ts'
import { Snapshots } from '../repository/snapshots/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import { explainCaptureOff, findFoldersIfCaptured, isRecorded, readCaptureMode } from './capture.ts'
import type { StartContext } from './context.ts'
import type { Ask } from './engine/index.ts'
import { isAtLeast, reportPeers } from './gateway-ports.ts'
import { openProjects } from './projects.ts'
import { BY_KEY, createRecheck, type ReportInput, Reports } from './reports/index.ts'
import type { Core } from './start-engine.ts'
import { CommandLog, type LocalDb } from './storage/index.ts'

/** Longest wait for an answer about shared folders or runs. Milliseconds. */
const PEER_MS_MAX = 5_000

/** Interval for noticing new runs of tests and new members. Milliseconds. */
const EXCHANGE_MS = 1_000

/** Interval for deleting the snapshots of a worktree that is gone. Milliseconds. */
const SWEEP_MS = 3_000

const INVALID_FILE = 'capture is off in a project whose settings are not valid: run `mcp-swarm doctor` there'

/** Opens the parts that record commands and their fixes, and that compare them with other machines. */
export async function openAgentServices(
  context: StartContext,
  {
    ask,
    engine,
    errors,
    load,
    local,
    self,
    sharing,
    tag,
    traffic,
  }: Core & { ask: Ask; local: LocalDb; self: NodeId; tag: string },
) {
  const { clock, config, name, onStop, paths, remark, state } = context
  const [log, captures] = [new CommandLog(local), new Captures(local.table('captures'))]
  const upgrades = new Upgrades(clock, local.table('upgrades'))
  const team = await openProjects(context, {
    ask,
    captures,
    engine,
    local,
    reports: () => reports,
    self,
    sharing,
    tag,
    upgrades,
  })
  const capture = new Capture({
    ask,
    boundary: team.boundary,
    clock,
    snapshots: new Snapshots(paths.workspaces),
    captures,
    explained: team.explained,
    visibility: config.share.visibility,
    // Members read this log, so it does not name the folder.
    modeOf: (folder) => readCaptureMode(folder, () => remark('warn', INVALID_FILE)),
  })
  onStop(systemTimers.every(SWEEP_MS, () => capture.sweep()))
  const ways = new Ways({
    ask,
    boundary: team.boundary,
    clock,
    results: new WayResults(local.table('ways')),
    visibility: config.share.visibility,
    foldersOf: findFoldersIfCaptured,
    ended: (ran, item) => capture.endedByWay(ran, item),
  })
  const precedents = new Precedents({
    folder: state.precedents,
    passedIn: (clone) => log.inClone(clone, 'passed'),
    clones: () =>
      team.projects
        .list()
        .flatMap(({ folder, name: project, team: isTeam }) => (isTeam && folder ? { name: project, folder } : [])),
  })
  const runs = new Runs(clock, log)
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
      ask: async (id, box) => (await reports.one(id, 'folders', { box }, PEER_MS_MAX))?.box,
    },
  })
  onStop(() => folders.stop())
  const checks = new Checks({
    db: local,
    clock,
    self: { id: self, name },
    isShared: (origin) => origin === BY_KEY || (config.questions !== 'local' && team.projects.isTeam(origin)),
  })
  const exchange: Exchange = new Exchange({
    checks,
    clock,
    members: team.members,
    send: (id, offer) => reports.one(id, 'checks', offer as ReportInput<'checks'>, PEER_MS_MAX),
  })
  const reports: Reports = new Reports({
    self: { id: self, name },
    clock,
    traffic,
    errors,
    recheck: createRecheck({
      ask: (kind, input) => engine.ask(kind, input),
      clock,
      errors,
      version() {
        const { digest, indexLag, items } = engine.status()
        return [digest, indexLag, items].join()
      },
    }),
    captures,
    runs,
    upgrades,
    folders,
    exchange,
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
  })
  const warn = (error: unknown): void => remark('warn', `capture: ${String(error)}`)
  const texts = new SentTexts(local.table('texts'), clock)
  const recorder = new Recorder({ log, texts, captures, capture, ways, checks, comparison, clock, isRecorded, warn })
  const whyCaptureOff = async (folder: string) => (await explainCaptureOff(folder))?.why
  team.start()
  onStop(systemTimers.every(EXCHANGE_MS, () => void exchange.run().catch(warn)))
  const { boundary, ensureAdopted, otherNodeOf, projects } = team
  return {
    boundary,
    capture,
    checks,
    ensureAdopted,
    otherNodeOf,
    precedents,
    projects,
    proofs: new Proofs({ log, checks, upgrades, clock }),
    comparison,
    folders,
    recorder,
    reports,
    texts,
    ways,
    whyCaptureOff,
  }
}
