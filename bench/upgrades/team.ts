/* Two developers, each with a node of one swarm and clones of the team's projects. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { type Home, until } from '../../test/support/cli.ts'
import type { Scope } from '../../test/support/scope.ts'
import { loopbackHome } from '../nodes.ts'
import type { Files, Project } from './cases.ts'
import { install, type PackageSet } from './packages.ts'

type Variables = Readonly<Record<string, string>>

/** The first node's port, in the bench's own network. */
const SWARM_PORT = '17801'
/** The line that `run` prints between the output of a failed command and its answer. */
const FAILED = /^✗ .* exited \d+.*$/m

/** One developer's clone of a project. */
export class Clone {
  readonly root: string
  readonly #home: Home
  readonly #project: Project

  constructor(home: Home, project: Project, hub: string) {
    this.root = join(home.dir, 'work', project.name)
    this.#home = home
    this.#project = project
    mkdirSync(this.root, { recursive: true })
    this.git('clone', '-q', '-o', 'hub', hub, '.')
    // The address names the project; `hub` stands in for its server.
    this.git('remote', 'add', 'origin', `https://git.example.com/acme/${project.name}.git`)
  }

  git(...args: readonly string[]): void {
    execFileSync('git', args, { cwd: this.root, env: { ...process.env, HOME: this.#home.dir }, stdio: 'pipe' })
  }

  write(files: Files): void {
    for (const [name, text] of Object.entries(files)) {
      const file = join(this.root, name)
      mkdirSync(dirname(file), { recursive: true })
      if (text === null) rmSync(file)
      else writeFileSync(file, text)
    }
  }

  install(set: PackageSet): void {
    install(this.root, this.#project, set)
  }

  push(subject: string): void {
    this.git('add', '-A')
    this.git('commit', '-qm', subject)
    this.git('push', '-q', 'hub', 'HEAD')
  }

  pull(): void {
    this.git('pull', '-q', 'hub', 'main')
  }

  /** Runs the project's command, which must pass. */
  async passes(variables: Variables = {}): Promise<void> {
    const { code, stderr, stdout } = await this.run(this.#project.command, variables)
    if (code !== 0) throw new Error(`${this.#project.name} should pass:\n${stdout}${stderr}`)
  }

  /** Runs the project's command, which must fail with its error. Returns what `run` prints below the failure. */
  async fails(): Promise<string> {
    const { command, error, name } = this.#project
    const { stderr, stdout } = await this.run(command)
    const [output, answer] = stderr.split(FAILED)
    if (answer === undefined || !error.test(stdout + output))
      throw new Error(`${name} should fail with ${error}:\n${stdout}${stderr}`)
    return answer.replace('\n', '').trimEnd()
  }

  run(command: string, variables: Variables = {}): ReturnType<Home['cli']> {
    const PATH = [join(this.root, '.venv/bin'), process.env['PATH']].join(delimiter)
    const env = { HOME: this.#home.dir, PATH, npm_config_update_notifier: 'false', ...variables }
    return this.#home.cli(['run', '--', ...command.split(' ')], { cwd: this.root, env })
  }
}

export interface Team {
  readonly first: Home
  readonly second: Home
}

export async function startTeam(scope: Scope): Promise<Team> {
  const start = async (name: string, variables: Variables, ...flags: readonly string[]): Promise<Home> => {
    const home = loopbackHome(scope)
    writeFileSync(join(home.dir, '.gitconfig'), `[user]\nname = ${name}\nemail = ${name}@example.com\n`)
    await home.startWith({ HOME: home.dir, ...variables }, name, ...flags)
    return home
  }
  const first = await start('first', {}, '--swarm-port', SWARM_PORT)
  const { stdout: token } = await first.cli(['token', 'new'])
  const second = await start('second', { MCP_SWARM_TOKEN: token.trim() }, '--join', `127.0.0.1:${SWARM_PORT}`)
  await until('the second node has joined', async () => (await second.status()).swarm.nodes === 2)
  return { first, second }
}

/** Creates a project with these packages. Both developers work in it, which makes it a team project. */
export async function teamProject(
  team: Team,
  project: Project,
  set: PackageSet,
): Promise<Readonly<Record<keyof Team, Clone>>> {
  const hub = join(team.first.dir, 'hub', `${project.name}.git`)
  execFileSync('git', ['init', '-q', '--bare', '-b', 'main', hub])
  const first = new Clone(team.first, project, hub)
  first.write({ '.gitignore': '.venv\n__pycache__\ndist\nlocal\nnode_modules\n', ...project.files })
  first.install(set)
  first.push('Start the project')
  const second = new Clone(team.second, project, hub)
  second.install(set)
  await Promise.all([first.run('true'), second.run('true')])
  for (const home of [team.first, team.second])
    await until(`${project.name} is a team project`, async () => {
      const { projects } = await home.ask<{ projects: { name: string; team: boolean }[] }>('/v1/projects')
      return projects.some((one) => one.team && one.name.endsWith(`/${project.name}`))
    })
  return { first, second }
}

/** Waits until both nodes hold the same knowledge. */
export const inSync = ({ first, second }: Team): Promise<void> =>
  until('the nodes are in sync', async () => {
    const [here, there] = await Promise.all([first.status(), second.status()])
    return here.knowledge.digest === there.knowledge.digest
  })
