import { signal } from '@preact/signals'
import {
  ChartLine,
  FolderGit2,
  History,
  House,
  Library,
  ListChecks,
  LogOut,
  type LucideIcon,
  MessageCircleQuestionMark,
  Server,
  Settings2,
  Waypoints,
} from 'lucide-preact'
import { type JSX, render } from 'preact'
import { resumeSession, session, signIn, signOut } from './shared/api.ts'
import { Ask } from './ask/ask.tsx'
import { Home } from './home/home.tsx'
import { Confirmation } from './shared/confirm.tsx'
import { lazy } from './shared/lazy.tsx'
import { connection } from './shared/live.ts'
import { Placeholders, Problem, useApi } from './shared/parts.tsx'
import { Projects } from './projects/projects.tsx'
import { Review } from './review/review.tsx'
import { ifDiscarded, route, ticket } from './shared/route.ts'
import type { Reply, Status } from './shared/types.ts'

type Screens = Readonly<Record<string, readonly [name: string, Icon: LucideIcon, Screen: () => JSX.Element]>>
const OF_TEAM: Screens = {
  '': ['Home', House, Home],
  ask: ['Ask', MessageCircleQuestionMark, Ask],
  knowledge: ['Knowledge', Library, lazy(async () => (await import('./knowledge/knowledge.tsx')).Knowledge)],
  review: ['Review', ListChecks, Review],
  projects: ['Projects', FolderGit2, Projects],
}
const OF_SWARM: Screens = {
  nodes: ['Nodes', Server, lazy(async () => (await import('./nodes/nodes.tsx')).Nodes)],
  activity: ['Activity', History, lazy(async () => (await import('./activity/activity.tsx')).Activity)],
  metrics: ['Metrics', ChartLine, lazy(async () => (await import('./metrics/metrics.tsx')).Metrics)],
  settings: ['Settings', Settings2, lazy(async () => (await import('./settings/settings.tsx')).Settings)],
}
const SCREENS = { ...OF_TEAM, ...OF_SWARM }
const CONNECTION = { connecting: 'connecting …', live: 'live', lost: 'connection lost, trying again …' }

/** The navigation of a phone scrolls sideways. */
const reveal = (link: HTMLElement | null): void => link?.scrollIntoView({ block: 'nearest', inline: 'center' })

const signInError = signal<Error | undefined>(undefined)

// After expiry the screen stays, so that unsaved edits survive a new sign-in.
function App(): JSX.Element {
  return session.value === 'none' ? <SignedOut /> : <Frame />
}

function Frame(): JSX.Element {
  const screen = Object.hasOwn(SCREENS, route.value.screen) ? route.value.screen : ''
  const [, , Screen] = SCREENS[screen]!
  const { data: status, error } = useApi<Status>('/v1/status', 5_000)
  const isExpired = session.value === 'expired'
  // The socket of a frozen node stays open, but its status request fails.
  const state = error ? 'lost' : connection.value
  const { data: joining } = useApi<Reply<'GET /v1/newcomers'>>('/v1/newcomers', 5_000)
  const waiting = joining?.pending.length ?? 0
  const links = (screens: Screens): readonly JSX.Element[] =>
    Object.entries(screens).map(([path, [title, Icon]]) => (
      <a
        key={path}
        href={`#/${path}`}
        aria-current={path === screen ? 'page' : undefined}
        ref={path === screen ? reveal : null}
      >
        <Icon />
        {title}
      </a>
    ))
  return (
    <>
      <a
        class="skip"
        href="#main"
        onClick={(event) => (event.preventDefault(), document.getElementById('main')?.focus())}
      >
        Skip to content
      </a>
      <header class="sidebar">
        <strong class="brand">
          <Waypoints /> mcp-swarm
        </strong>
        <nav aria-label="Screens">
          {links(OF_TEAM)}
          <small>Swarm</small>
          {links(OF_SWARM)}
        </nav>
        {waiting > 0 && (
          <a class="notice" href="#/nodes">
            {waiting === 1 ? 'A machine waits' : `${waiting} machines wait`} for approval
          </a>
        )}
        <div class="facts">
          <b>{status?.node.name}</b>
          <span role="status" class={`connection ${state}`}>
            {isExpired ? 'signed out' : CONNECTION[state]}
          </span>
          <button
            type="button"
            class="small quiet"
            aria-label="Sign out"
            title="Sign out"
            onClick={() => ifDiscarded(signOut)}
          >
            <LogOut />
          </button>
        </div>
      </header>
      <main id="main" tabIndex={-1}>
        {isExpired && (
          <p class="notice bad" role="alert">
            {signInError.value?.message ?? 'Your session has expired.'} Run <code>mcp-swarm dashboard</code> to sign
            in again. Unsaved edits stay on this page.
          </p>
        )}
        <Screen />
        <Placeholders />
      </main>
      <Confirmation />
    </>
  )
}

function SignedOut(): JSX.Element {
  return (
    <main class="signed-out">
      <h1>mcp-swarm</h1>
      <Problem error={signInError.value} />
      <p>To sign in, run this command on the machine of the node:</p>
      <pre>mcp-swarm dashboard</pre>
    </main>
  )
}

async function start(): Promise<void> {
  if (ticket.value !== undefined) await signIn(ticket.value).catch((error: Error) => (signInError.value = error))
  if (session.value === 'none') await resumeSession()
  render(<App />, document.getElementById('app')!)
}

session.subscribe(() => (signInError.value = undefined))
// Runs at once, and again when a sign-in link is pasted into this tab.
ticket.subscribe(() => void start())
