import { signal } from '@preact/signals'
import { type JSX, render } from 'preact'
import { useEffect } from 'preact/hooks'
import { resumeSession, session, signIn, signOut } from './api.ts'
import { Activity } from './activity.tsx'
import { Ask } from './ask.tsx'
import { Home } from './home.tsx'
import { Knowledge } from './knowledge.tsx'
import { connection } from './live.ts'
import { Metrics } from './metrics.tsx'
import { Nodes } from './nodes.tsx'
import { Problem, useApi } from './parts.tsx'
import { mayDiscard, route, ticket } from './route.ts'
import { Settings } from './settings.tsx'
import type { Status } from './types.ts'

const SCREENS: Readonly<Record<string, readonly [name: string, Screen: () => JSX.Element]>> = {
  '': ['Home', Home],
  ask: ['Ask', Ask],
  knowledge: ['Knowledge', Knowledge],
  nodes: ['Nodes', Nodes],
  activity: ['Activity', Activity],
  settings: ['Settings', Settings],
  metrics: ['Metrics', Metrics],
}
const CONNECTION = { connecting: 'connecting …', live: 'live', lost: 'connection lost, trying again …' }

const signInError = signal<Error | undefined>(undefined)

// After expiry the screen stays, so that unsaved edits survive a new sign-in.
function App(): JSX.Element {
  return session.value === 'none' ? <SignedOut /> : <Frame />
}

function Frame(): JSX.Element {
  const screen = Object.hasOwn(SCREENS, route.value.screen) ? route.value.screen : ''
  const [name, Screen] = SCREENS[screen]!
  const { data: status, error } = useApi<Status>('/v1/status', 5_000)
  useEffect(() => {
    document.title = `${name} · mcp-swarm`
  }, [name])
  const isExpired = session.value === 'expired'
  // The socket of a frozen node stays open, but its status request fails.
  const state = error ? 'lost' : connection.value
  const leader = status?.coordination.leader
  return (
    <>
      <a
        class="skip"
        href="#main"
        onClick={(event) => (event.preventDefault(), document.getElementById('main')?.focus())}
      >
        Skip to content
      </a>
      <header>
        <strong>mcp-swarm</strong>
        <nav aria-label="Screens">
          {Object.entries(SCREENS).map(([path, [title]]) => (
            <a key={path} href={`#/${path}`} aria-current={path === screen ? 'page' : undefined}>
              {title}
            </a>
          ))}
        </nav>
        <span class="facts">
          {status && (
            <span>
              seen from <b>{status.node.name}</b>
              {leader ? ` · ★ ${leader.name ?? leader.id.slice(-6)} leads` : ' · no leader'}
            </span>
          )}
          <span role="status" class={`connection ${state}`}>
            {isExpired ? 'signed out' : CONNECTION[state]}
          </span>
          <button type="button" class="small" onClick={() => mayDiscard() && void signOut()}>
            Sign out
          </button>
        </span>
      </header>
      <main id="main" tabIndex={-1}>
        <h1>{name}</h1>
        {isExpired && (
          <p class="notice bad" role="alert">
            {signInError.value?.message ?? 'Your session has expired.'} Run <code>mcp-swarm dashboard</code> to sign
            in again. Unsaved edits stay on this page.
          </p>
        )}
        <Screen />
      </main>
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
