import { FolderGit2, Lock } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { counted } from '../../src/common/text.ts'
import { api } from '../shared/api.ts'
import { Inline } from '../shared/markdown.tsx'
import { Badge, capitalised, Empty, Heading, Problem, Time, useApi, useTask } from '../shared/parts.tsx'
import type { Item, Reply } from '../shared/types.ts'
import { confirmed } from '../shared/confirm.tsx'
import { lazy } from '../shared/lazy.tsx'
import { route } from '../shared/route.ts'
import { Exposed } from './exposed.tsx'
import { addressOf, StateBadges } from './runs.tsx'

type Project = Reply<'GET /v1/projects'>['projects'][number]

/** Returns the name of a project without its host, or without the folders above it. */
export const shortName = (name: string): string =>
  name
    .split('/')
    .slice(name.startsWith('/') ? -1 : 1)
    .join('/') || name

export const useProjects = () => useApi<Reply<'GET /v1/projects'>>('/v1/projects')

/** Returns a function that names the project of an item, if this machine has a clone of it. */
export function useProjectNames(): (item: Pick<Item, 'origin' | 'scope'>) => string | undefined {
  const projects = useProjects().data?.projects ?? []
  return ({ origin, scope }) =>
    projects.find(({ keys }) => keys.includes(scope?.project ?? origin?.project ?? ''))?.name
}

const ProjectPage = lazy(async () => {
  const { ProjectPage: Page } = await import('./project.tsx')
  return () => <Page key={route.value.rest[0]} name={route.value.rest[0] ?? ''} />
})

export const Projects = (): JSX.Element => (route.value.rest.length > 0 ? <ProjectPage /> : <ProjectList />)

function ProjectList(): JSX.Element {
  const { data, error, reload } = useProjects()
  const projects = data?.projects.toSorted((a, b) => a.name.localeCompare(b.name))
  return (
    <>
      <Heading
        title="Projects"
        about="Captured fixes and the counts of errors leave this machine only from team projects, and without their values."
      />
      <Problem error={error} />
      {projects?.length === 0 && (
        <Empty>
          No project is known yet. Run a command such as <code>mcp-swarm run -- npm test</code> in a repository.
        </Empty>
      )}
      {projects && projects.length > 0 && (
        <ul class="list projects">
          {projects.map((project) => (
            <ProjectRow key={project.name} project={project} onChange={reload} />
          ))}
        </ul>
      )}
      <Exposed key={projects?.map(({ team }) => team).join()} />
    </>
  )
}

function ProjectRow({
  onChange,
  project,
}: {
  readonly project: Project
  readonly onChange: () => void
}): JSX.Element {
  const { folder, name, reason, team, waiting, why } = project
  const [isOpen, setOpen] = useState(false)
  const task = useTask()
  const toggle = (event: Event): void => {
    // The switch shows what the node says.
    event.preventDefault()
    const question = `Share ${name}? ${counted(waiting, 'private fix', 'private fixes')} will reach the other nodes at once.`
    task.start(async () => {
      if (!team && waiting > 0 && !(await confirmed(question, 'Share'))) return
      await api('PUT', '/v1/project', { body: { project: name, decision: team ? 'keep' : 'share' } }).then(onChange)
    })
  }
  return (
    <li class={team ? 'good' : ''}>
      {team ? <FolderGit2 /> : <Lock />}
      <div class="entry">
        <a class="title" href={addressOf(name)}>
          {name}
        </a>{' '}
        <StateBadges name={name} /> <Badge kind="">{team ? 'team project' : 'stays here'}</Badge>
        <p>
          <Inline text={capitalised(why)} />.{' '}
          {waiting > 0 && `${counted(waiting, 'fix', 'fixes')} will be shared if it becomes a team project.`}
        </p>
        {folder !== name && <p class="meta">{folder}</p>}
        <Problem error={task.error} />
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>What has left this machine</summary>
          {isOpen && <Sent key={team} name={name} />}
        </details>
      </div>
      <input
        type="checkbox"
        role="switch"
        aria-label={`Share ${name} with the team`}
        checked={team}
        disabled={reason === 'file' || reason === 'variable'}
        onClick={toggle}
      />
    </li>
  )
}

function Sent({ name }: { readonly name: string }): JSX.Element {
  const { data, error } = useApi<Reply<'GET /v1/project/shared'>>(
    `/v1/project/shared?project=${encodeURIComponent(name)}`,
  )
  if (!data) return <Problem error={error} />
  return (
    <div class="columns sent">
      <section>
        <h2>{counted(data.items.length, 'item')} that other nodes have</h2>
        <ul>
          {data.items.map(({ at, id, title }) => (
            <li key={id}>
              <a href={`#/knowledge/${id}`}>{title}</a>{' '}
              <small>
                <Time at={at} />
              </small>
            </li>
          ))}
        </ul>
      </section>
      <section>
        <h2>{counted(data.errors.length, 'error')} whose counts they can read</h2>
        <ul>
          {data.errors.map(({ count, message }) => (
            <li key={message}>
              <code>{message}</code> <small>{count} ×</small>
            </li>
          ))}
        </ul>
      </section>
    </div>
  )
}
