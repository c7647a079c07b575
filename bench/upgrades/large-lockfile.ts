/* Measures the time that a large lockfile with changed packages adds to an answer. */
import { environmentHeader, placeHeaders } from '../../src/cli/client.ts'
import { findProject } from '../../src/repository/index.ts'
import type { Scope } from '../../test/support/scope.ts'
import { Client, socketOf } from '../nodes.ts'
import { digits, median, printFigures, timed } from '../support.ts'
import { type Files, NPM_MINORS, type Project } from './cases.ts'
import { packageSet } from './packages.ts'
import { causesIn } from './score.ts'
import { type Team, teamProject } from './team.ts'

const PACKAGES = 3_000
const DIRECT = 100
/** Every hundredth package changes. */
const CHANGED_EVERY = 100
const ROUNDS = 100
const ADDED_MS_MAX = 20

const MONOLITH: Project = {
  name: 'monolith',
  files: { 'app.js': `import { start } from 'part-0'\n\nstart()\n` },
  command: 'node app.js',
  error: /needs options/,
}

/** Returns generated lockfiles, and the one package that the project imports. */
function installed(isUpdated: boolean): Files {
  const parts = Array.from({ length: PACKAGES }, (_, at) => {
    const newer = at === 0 ? '2.0.0' : '1.1.0'
    return [`part-${at}`, isUpdated && at % CHANGED_EVERY === 0 ? newer : '1.0.0'] as const
  })
  const manifest = { name: MONOLITH.name, type: 'module', dependencies: Object.fromEntries(parts.slice(0, DIRECT)) }
  const entries = parts.map(([name, version], at) => [
    `node_modules/${name}`,
    {
      version,
      resolved: `https://registry.example.com/${name}/-/${name}-${version}.tgz`,
      integrity: `sha512-${Buffer.alloc(64, name + version).toString('base64')}`,
      license: 'MIT',
      dependencies: Object.fromEntries(parts.slice(2 * at + 1, 2 * at + 3).map(([child]) => [child, '^1.0.0'])),
    },
  ])
  const lockfile = JSON.stringify(
    { lockfileVersion: 3, packages: { '': manifest, ...Object.fromEntries(entries) } },
    null,
    2,
  )
  return {
    'package.json': JSON.stringify(manifest),
    'package-lock.json': lockfile,
    'node_modules/.package-lock.json': lockfile,
    'node_modules/part-0/package.json': JSON.stringify({ name: 'part-0', version: parts[0]?.[1] }),
    'node_modules/part-0/index.js': `exports.start = () => { ${isUpdated ? `throw new TypeError('start needs options')` : ''} }\n`,
  }
}

export async function timeLargeLockfile(scope: Scope, team: Team): Promise<void> {
  const { second: clone } = await teamProject(team, MONOLITH, packageSet(NPM_MINORS, 'old'))
  clone.write(installed(false))
  clone.push('Add the packages')
  await clone.passes()
  clone.write(installed(true))

  const client = new Client(scope, socketOf(team.second, 'second'))
  const body = JSON.stringify({
    error: `TypeError: start needs options\n    at exports.start (${clone.root}/node_modules/part-0/index.js:1:31)\n`,
    command: MONOLITH.command,
    exit_code: 1,
    agent: 'mcp-swarm run',
    project: await findProject(clone.root),
  })
  const ask = (headers: Record<string, string>): Promise<number> =>
    timed(async () => {
      const { status, text } = await client.ask('POST', '/v1/resolve', body, headers)
      if (status !== 200) throw new Error(`POST /v1/resolve: ${status} ${text}`)
    })
  const place = { ...placeHeaders(clone.root), ...environmentHeader() }
  // The first question about an error does work that has nothing to do with the lockfile.
  await ask({})
  const first = await ask(place)
  const [bare, placed]: [number[], number[]] = [[], []]
  for (let round = 0; round < ROUNDS; round++) {
    bare.push(await ask({}))
    placed.push(await ask(place))
  }
  const [cause = 'no cause'] = causesIn(await clone.fails())
  const added = placed.map((ms) => ms - median(bare))
  printFigures(
    'Time added to an answer',
    `\`POST /v1/resolve\` in a project with ${PACKAGES} packages, of which ${PACKAGES / CHANGED_EVERY} changed since the command passed. ` +
      `The first question after the change took ${digits(first)} ms. The answer names: ${cause}.`,
    [
      { what: "without the command's place", unit: 'ms', samples: bare, anchor: bare },
      { what: 'with it', unit: 'ms', samples: placed, anchor: bare },
      { what: 'added', unit: 'ms', samples: added, aim: ADDED_MS_MAX },
    ],
  )
}
