import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { projectName, proxiedPath, readJson, sha256, SwarmError } from '../../common/index.ts'
import { restore } from '../../common/files/index.ts'
import {
  findMainFolder,
  findRoot,
  isProject,
  readClone,
  readProjectSettings,
  readSettingsFile,
} from '../../repository/index.ts'

/* The repositories in which this user has worked, and which of them are team projects. */

/** Projects that are remembered without a decision of the user; the oldest is forgotten first. */
export const PROJECTS_MAX = 1_000
/** Other names of one project. Each adds a key to every question. */
const SPELLINGS_MAX = 3

const Known = z.object({
  /** The name that all clones share, or the folder of a repository without a remote. */
  name: z.string(),
  /** Other names under which its items may have been saved: those of an SSH alias or a mirror. */
  spellings: z.array(z.string()).optional(),
  /** The clone that was used last. */
  folder: z.string().optional(),
  /** A hash of the user's Git address there. */
  person: z.string().optional(),
  decision: z.enum(['share', 'keep']).optional(),
  /** A node of another person who has worked in it. */
  colleague: z.object({ id: z.string(), name: z.string(), swarm: z.string() }).optional(),
})
export type KnownProject = z.output<typeof Known>
const Stored = z.object({ v: z.literal(1), projects: z.array(Known) })

export const ProjectView = z.object({
  name: z.string().describe('The name that its clones share, or the folder of a repository without a remote.'),
  folder: z.string().nullable().describe('The clone that was used last.'),
  team: z.boolean().describe('Its errors and fixes may reach the swarm.'),
  reason: z.enum(['colleague', 'shared', 'setting', 'kept', 'file', 'variable', 'alone']),
  why: z.string().describe('The reason as a sentence.'),
})
export type ProjectView = z.output<typeof ProjectView>
type Verdict = Pick<ProjectView, 'reason' | 'team' | 'why'>

export interface ProjectParts {
  /** The file that has the list. */
  readonly file: string
  /** The list as JSON; empty if there is none. */
  readonly stored: string
  /** Saves the list, or throws. */
  readonly write: (text: string) => void
  readonly swarm: string
  /** Returns the swarm setting `projects`. */
  readonly patterns: () => readonly string[]
  readonly isGuest: (node: string) => boolean
  /** Called after a project was added or changed. */
  readonly changed: () => void
  readonly warn: (error: unknown) => void
}

export class Projects {
  readonly #parts: ProjectParts
  readonly #known: Map<string, KnownProject>

  /** Throws SWARM_STATE_DIR for a damaged file: without it, a project that the user keeps could be shared. */
  constructor(parts: ProjectParts) {
    this.#parts = parts
    const stored = parts.stored === '' ? { projects: [] } : Stored.safeParse(readJson(parts.stored)).data
    if (!stored) throw new SwarmError('SWARM_STATE_DIR', `${parts.file} is damaged`, restore(parts.file))
    this.#known = new Map(stored.projects.map((one) => [one.name, one]))
  }

  /** Returns the name of a folder's project; undefined outside a repository. */
  async nameOf(folder: string): Promise<string | undefined> {
    const clone = await identifyClone(folder)
    // A decision may still stand under another name.
    return clone?.spellings.some((name) => this.#known.has(name)) ? this.visit(folder) : clone?.name
  }

  /** Like `nameOf`, and records that the user has worked there. */
  async visit(folder: string): Promise<string | undefined> {
    const clone = await identifyClone(folder)
    if (!clone) return undefined
    const before = this.#known.get(clone.name)
    // What the user has decided under another name of the project holds, and keeping it goes first.
    const same = [before, ...clone.spellings.map((name) => this.#known.get(name))].filter((one) => one !== undefined)
    const decision = (['keep', 'share'] as const).find((wanted) => same.some((one) => one.decision === wanted))
    const spellings = [...new Set([...(before?.spellings ?? []), ...clone.spellings])].slice(-SPELLINGS_MAX)
    // A colleague was compared with the earlier address, and may be this user after all.
    const colleague = same.find((one) => one.person === clone.person && one.colleague)?.colleague
    const project = { ...clone, spellings, decision, colleague }
    if (same.length > 1 || !isDeepStrictEqual({ decision, colleague, person: undefined, ...before }, project))
      this.#try(project)
    return clone.name
  }

  /**
   * Returns the other names whose items are offered in a project: its spellings, or for a clone behind a proxy the
   * project that it stands for. A guess never makes a team project.
   */
  otherNamesOf(name: string): readonly string[] {
    const path = proxiedPath(name)
    if (path === undefined) return this.#known.get(name)?.spellings ?? []
    const hasPath = (one: string): boolean => one.slice(one.indexOf('/') + 1) === path && !proxiedPath(one)
    const patterns = this.#parts.patterns()
    const ofPatterns = patterns
      .map((pattern) => `${projectName(pattern)?.split('/', 1)[0]}/${path}`)
      .filter((one) => !one.includes('*') && patterns.some((pattern) => matches(pattern, one)))
    const [guess = `github.com/${path}`, other] = new Set([...this.names().filter(hasPath), ...ofPatterns])
    return other === undefined ? [guess, ...this.otherNamesOf(guess)] : []
  }

  /** Returns the project with this name or spelling, or whose last clone is in this folder. */
  #find(project: string): KnownProject | undefined {
    const isMeant = ({ folder, spellings }: KnownProject): boolean =>
      folder === project || !!spellings?.includes(project)
    return this.#known.get(project) ?? this.#known.values().find(isMeant)
  }

  /** Returns whether the errors and fixes of a project may reach the swarm. It is given by its name, or by its folder. */
  isTeam(project: string): boolean {
    const known = this.#find(project)
    return known !== undefined && this.#verdictOn(known).team
  }

  view(name: string): ProjectView {
    const known = this.#known.get(name) ?? { name }
    return { name, folder: known.folder ?? null, ...this.#verdictOn(known) }
  }

  /** Returns the first project that passes a test of its name. */
  find(
    isWanted: (name: string) => boolean,
  ): { readonly name: string; readonly folder: string | undefined } | undefined {
    const known = this.#known.values().find(({ name }) => isWanted(name))
    return known && { name: known.name, folder: known.folder }
  }

  names(): readonly string[] {
    return [...this.#known.keys()]
  }

  list(): readonly ProjectView[] {
    return this.names()
      .toSorted()
      .map((name) => this.view(name))
  }

  #verdictOn({ colleague, decision, folder, name, person }: KnownProject): Verdict {
    const { isGuest, patterns, swarm } = this.#parts
    const file = folder === undefined ? undefined : readProjectSettings([folder]).keptBy
    if (file !== undefined) return keptByFile(file)
    if (decision === 'keep') return { team: false, reason: 'kept', why: 'you chose to keep it here' }
    if (decision === 'share') return { team: true, reason: 'shared', why: 'you chose to share it' }
    const pattern = patterns().find((one) => matches(one, name))
    if (pattern)
      return { team: true, reason: 'setting', why: `it matches ${pattern} in the swarm setting \`projects\`` }
    if (colleague?.swarm === swarm && !isGuest(colleague.id))
      return { team: true, reason: 'colleague', why: `another person has worked in it, on ${colleague.name}` }
    return { team: false, reason: 'alone', why: whyAlone(name === folder || !!proxiedPath(name), person) }
  }

  /** Saves the user's decision. Throws if it cannot be written. */
  decide(name: string, decision: 'keep' | 'share'): void {
    this.#put({ ...this.#known.get(name), name, decision })
  }

  /** Returns the projects that may be compared with those of other people. */
  comparable(): readonly (KnownProject & { readonly person: string })[] {
    return [...this.#known.values()].flatMap(({ person, ...known }) => {
      const isKept = ['kept', 'file'].includes(this.#verdictOn(known).reason)
      return person && known.name !== known.folder && !proxiedPath(known.name) && !isKept ? { ...known, person } : []
    })
  }

  /** Records that another person has worked in a project. */
  met(name: string, node: { readonly id: string; readonly name: string }): void {
    const known = this.#known.get(name)
    if (known && this.#verdictOn(known).reason !== 'colleague' && known.colleague?.id !== node.id)
      this.#try({ ...known, colleague: { ...node, swarm: this.#parts.swarm } })
  }

  #try(project: KnownProject): void {
    try {
      this.#put(project)
    } catch (error) {
      this.#parts.warn(error)
    }
  }

  #put(project: KnownProject): void {
    const all = [
      ...[...this.#known.values()].filter(({ name }) => name !== project.name && !project.spellings?.includes(name)),
      project,
    ]
    const forgotten = all.filter(({ decision }) => decision === undefined).slice(0, -PROJECTS_MAX)
    const projects = all.filter((one) => !forgotten.includes(one))
    this.#parts.write(JSON.stringify({ v: 1, projects }))
    this.#known.clear()
    for (const one of projects) this.#known.set(one.name, one)
    this.#parts.changed()
  }
}

/** Returns the verdict on a project whose file says `questions: local`, or has a fault. */
export function keptByFile(file: string): Verdict {
  const { entries, fault } = readSettingsFile(file)
  const why = fault
    ? `its settings have a fault (${fault})`
    : `${file} says \`questions: local\` in line ${entries.get('questions')?.line}`
  return { team: false, reason: 'file', why }
}

function whyAlone(lacksRemote: boolean, person: string | undefined): string {
  if (lacksRemote) return 'it has no remote by which the clones of colleagues could be recognised'
  return person
    ? 'no other person of the swarm has worked in it'
    : 'Git has no `user.email` here, so colleagues cannot be told from you'
}

/** Returns undefined outside a repository. */
async function identifyClone(folder: string) {
  const root = findRoot(folder)
  const clone = isProject(root) ? await readClone(root) : undefined
  if (!clone) return undefined
  const { address, project, spellings } = clone
  const main = findMainFolder(root)
  return { name: project ?? main, spellings, folder: main, person: address === '' ? undefined : sha256(address) }
}

/** Returns whether a project has this name or URL, in which `*` stands for any text. */
function matches(pattern: string, name: string): boolean {
  const parts = projectName(pattern)?.split('*')
  return parts !== undefined && new RegExp(`^${parts.map((part) => RegExp.escape(part)).join('.*')}$`).test(name)
}
