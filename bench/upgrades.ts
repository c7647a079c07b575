/**
 * Real upgrades break two projects each. One developer repairs the first project; the table shows what a colleague
 * sees in the second. Failures that no upgrade caused follow the same harmless updates.
 *
 *   node bench/upgrades.ts [--answers] [--swap] [WORD...]
 *
 *   WORD        only cases whose name contains one of the words: `zod`, `innocent`, `Python`, `lockfile`
 *   --answers   print the whole text of each answer
 *   --swap      repair the second project, and ask in the first
 *
 * Needs Linux with `unshare` and `ip`, npm, and Python 3.11 or later with pip. Only the first run needs the registries.
 */
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { parseArgs } from 'node:util'
import { offline } from '../test/agents/offline.ts'
import { ensureBuilt } from './nodes.ts'
import { bench, printSection, progress } from './support.ts'
import { type BrokenProject, type Innocent, NPM_MINORS, type Upgrade } from './upgrades/cases.ts'
import { INNOCENT } from './upgrades/innocent.ts'
import { timeLargeLockfile } from './upgrades/large-lockfile.ts'
import { LATER_UPGRADES } from './upgrades/later-upgrades.ts'
import { NAMED_UPGRADES } from './upgrades/named-upgrades.ts'
import { cached, packageSet } from './upgrades/packages.ts'
import { causesIn, packagesIn } from './upgrades/score.ts'
import { inSync, startTeam, type Team, teamProject } from './upgrades/team.ts'

const UPGRADES: readonly Upgrade[] = [...NAMED_UPGRADES, ...LATER_UPGRADES]
/** PostgreSQL's AuthenticationOk and ReadyForQuery: all that a client needs to connect. */
const DATABASE_GREETING = Buffer.from('R\0\0\0\x08\0\0\0\0Z\0\0\0\x05I')

const { positionals: words, values: flags } = parseArgs({
  allowPositionals: true,
  options: { answers: { type: 'boolean' }, swap: { type: 'boolean' } },
})
const isSelected = (name: string): boolean =>
  words.length === 0 || words.some((word) => name.toLowerCase().includes(word.toLowerCase()))

const upgradeName = ({ breaking: [name, from, to] }: Upgrade): string => `${name} ${from} → ${to}`
const innocentName = ({ cause }: Innocent): string => `innocent: ${cause}`
const projectsOf = ({ projects: [one, two] }: Upgrade): Record<'repaired' | 'asking', BrokenProject> =>
  flags.swap ? { repaired: two, asking: one } : { repaired: one, asking: two }

const upgrades = UPGRADES.filter((one) => isSelected(upgradeName(one)))
const innocents = INNOCENT.filter((one) => isSelected(innocentName(one)))
const isTimed = isSelected('large lockfile')

/** The first developer upgrades a project, meets the error, and pushes a repair. */
async function repair(team: Team, upgrade: Upgrade): Promise<void> {
  const { repaired: project } = projectsOf(upgrade)
  const { first: clone } = await teamProject(team, project, packageSet(upgrade, 'old'))
  await clone.passes()
  clone.install(packageSet(upgrade, 'new'))
  clone.push('Update the packages')
  await clone.fails()
  const { files, packages, subject } = project.repair
  if (packages) clone.install(packageSet(upgrade, 'new', packages))
  clone.write(files)
  await clone.passes()
  clone.push(subject)
  // The node learns of the push with the next command.
  await clone.passes()
}

/** Returns the answer that the second developer gets after the same upgrade in the other project. */
async function answerAfterUpgrade(team: Team, upgrade: Upgrade): Promise<string> {
  const { second: clone } = await teamProject(team, projectsOf(upgrade).asking, packageSet(upgrade, 'old'))
  await clone.passes()
  clone.install(packageSet(upgrade, 'new'))
  await inSync(team)
  return clone.fails()
}

async function listening(port: number | undefined): Promise<Server | undefined> {
  if (port === undefined) return undefined
  const server = createServer((socket) => socket.once('data', () => socket.write(DATABASE_GREETING)))
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return server
}

/** Returns the answer that the second developer gets for a failure after harmless updates. */
async function answerToInnocent(team: Team, failure: Innocent): Promise<string> {
  const { edit = {}, loses: { databasePort, files = {}, variables } = {}, pulled, takenPort } = failure
  const { first: colleague, second: clone } = await teamProject(team, failure, packageSet(failure, 'old'))
  clone.write(files)
  {
    await using _database = await listening(databasePort)
    await clone.passes(variables)
  }
  if (pulled) {
    colleague.write(pulled.files)
    colleague.push(pulled.subject)
    clone.pull()
  }
  clone.install(packageSet(failure, 'new'))
  clone.write({ ...Object.fromEntries(Object.keys(files).map((name) => [name, null])), ...edit })
  await using _other = await listening(takenPort)
  return await clone.fails()
}

/** What the second developer sees. `upgrade` is missing if none caused the failure. */
interface Seen {
  readonly name: string
  readonly answer: string
  readonly upgrade?: Upgrade
}

const showsFixOf = (answer: string, upgrade: Upgrade): boolean =>
  answer.includes(projectsOf(upgrade).repaired.repair.subject)

function judged({ answer, name, upgrade }: Seen) {
  const causes = causesIn(answer)
  const breaking = upgrade?.breaking[0].toLowerCase()
  return {
    name,
    firstCause: causes[0] ?? '',
    isNamedFirst: upgrade && packagesIn(causes[0])[0] === breaking,
    isFixShown: upgrade && showsFixOf(answer, upgrade),
    others: causes.flatMap((line) => packagesIn(line)).filter((one) => one !== breaking),
    otherFixes: upgrades.filter((one) => one !== upgrade && showsFixOf(answer, one)).map((one) => one.breaking[0]),
  }
}

function printAnswers(seen: readonly Seen[]): void {
  if (flags.answers)
    for (const { answer, name } of seen) console.log(`\n### ${name}\n\n\`\`\`text\n${answer}\n\`\`\``)
  const rows = seen.map(judged)
  const mark = (holds: boolean | undefined): string => (holds === undefined ? '' : holds ? 'yes' : 'NO')
  printSection({
    title: 'What the second developer sees',
    about: 'The first developer has repaired every upgrade in another project.',
    header: ['case', 'first cause', 'named first', 'fix shown', 'other packages blamed', 'fixes of other upgrades'],
    rows: rows.map(({ firstCause, isFixShown, isNamedFirst, name, otherFixes, others }) => [
      name,
      firstCause,
      mark(isNamedFirst),
      mark(isFixShown),
      others.join(', '),
      otherFixes.join(', '),
    ]),
  })
  const named = rows.filter((one) => one.isNamedFirst).length
  const shown = rows.filter((one) => one.isFixShown).length
  const blamed = rows.filter((one) => one.isNamedFirst === undefined && one.others.length > 0).length
  printSection({
    title: 'Figures',
    about: 'The last figure counts the failures that no upgrade caused.',
    header: ['figure', 'cases', 'aim'],
    rows: [
      ['the breaking package is named first', `${named} of ${upgrades.length}`, '11 of 12'],
      ["the colleague's fix is shown in the other project", `${shown} of ${upgrades.length}`, '10 of 12'],
      ['an innocent package is called the cause', `${blamed} of ${innocents.length}`, '≤ 1 of 12'],
    ],
  })
}

async function measure(): Promise<number> {
  await bench(async (scope) => {
    const team = await startTeam(scope)
    for (const upgrade of upgrades) {
      progress(`the first developer repairs ${upgradeName(upgrade)}`)
      await repair(team, upgrade)
    }
    const seen: Seen[] = []
    progress('the second developer upgrades')
    for (const upgrade of upgrades)
      seen.push({ name: upgradeName(upgrade), answer: await answerAfterUpgrade(team, upgrade), upgrade })
    progress('the second developer meets other failures')
    for (const one of innocents) seen.push({ name: innocentName(one), answer: await answerToInnocent(team, one) })
    if (seen.length > 0) printAnswers(seen)
    if (isTimed) await timeLargeLockfile(scope, team)
  })
  return 0
}

if (upgrades.length + innocents.length === 0 && !isTimed) {
  const names = [...UPGRADES.map(upgradeName), ...INNOCENT.map(innocentName), 'large lockfile']
  console.error(`error: no case has such a name; use a word of these:\n${names.join('\n')}`)
  process.exit(2)
}
// The cases run without a network, so all their packages are installed first.
for (const one of [...upgrades, ...innocents]) for (const age of ['old', 'new'] as const) cached(packageSet(one, age))
for (const one of upgrades) cached(packageSet(one, 'new', projectsOf(one).repaired.repair.packages))
if (isTimed) cached(packageSet(NPM_MINORS, 'old'))
ensureBuilt()
await offline(measure)
