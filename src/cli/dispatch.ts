/** The code of a command is loaded when it runs, so that `version` does not load libp2p. */
const FILES = {
  ask: () => import('./verbs/ask.ts'),
  audit: () => import('./verbs/audit.ts'),
  bench: () => import('./verbs/bench.ts'),
  bugreport: () => import('./verbs/bugreport.ts'),
  bulk: () => import('./verbs/bulk.ts'),
  ci: () => import('./verbs/ci.ts'),
  tests: () => import('./verbs/tests.ts'),
  compare: () => import('./verbs/compare.ts'),
  completion: () => import('./verbs/completion.ts'),
  config: () => import('./verbs/config.ts'),
  connect: () => import('./verbs/connect.ts'),
  dev: () => import('./verbs/dev.ts'),
  doctor: () => import('./verbs/doctor/index.ts'),
  edit: () => import('./verbs/edit.ts'),
  explain: () => import('./verbs/explain.ts'),
  folders: () => import('./verbs/folders.ts'),
  forecast: () => import('./verbs/forecast.ts'),
  guide: () => import('./verbs/guide.ts'),
  hook: () => import('./verbs/hook.ts'),
  keys: () => import('./verbs/keys.ts'),
  knowledge: () => import('./verbs/knowledge.ts'),
  leader: () => import('./verbs/leader.ts'),
  captures: () => import('./verbs/captures.ts'),
  learn: () => import('./verbs/learn.ts'),
  logs: () => import('./verbs/logs.ts'),
  mcp: () => import('./verbs/mcp.ts'),
  memory: () => import('./verbs/memory.ts'),
  migration: () => import('./verbs/memory-migrate.ts'),
  nodes: () => import('./verbs/nodes.ts'),
  personality: () => import('./verbs/personality.ts'),
  project: () => import('./verbs/project.ts'),
  resolve: () => import('./verbs/resolve.ts'),
  run: () => import('./verbs/run.ts'),
  service: () => import('./verbs/service.ts'),
  share: () => import('./verbs/share.ts'),
  simulate: () => import('./verbs/simulate.ts'),
  stale: () => import('./verbs/stale.ts'),
  start: () => import('./verbs/start.ts'),
  status: () => import('./verbs/status.ts'),
  stop: () => import('./verbs/stop.ts'),
  trust: () => import('./verbs/trust.ts'),
  uninstall: () => import('./verbs/uninstall.ts'),
  version: () => import('./verbs/version.ts'),
  versions: () => import('./verbs/versions.ts'),
  why: () => import('./verbs/why.ts'),
}
type Files = { [File in keyof typeof FILES]: Awaited<ReturnType<(typeof FILES)[File]>> }

/** A file and one of its functions: `start.restart`. */
export type VerbName = { [File in keyof Files]: `${File}.${keyof Files[File] & string}` }[keyof Files]

/** Runs a command with its arguments, its flags, its `Command` and `createProgram`. Returns the exit code. */
export async function dispatch(verb: VerbName, given: readonly unknown[]): Promise<number> {
  const [file, name] = verb.split('.') as [keyof Files, string]
  return Reflect.get(await FILES[file](), name)(...given)
}
