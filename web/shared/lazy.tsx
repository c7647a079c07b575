import { signal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { connection } from './live.ts'
import { Problem, useLoading } from './parts.tsx'

type Screen = () => JSX.Element

/** Returns a screen whose code is loaded when it is first shown. */
export function lazy(load: () => Promise<Screen>): Screen {
  const state = signal<{ readonly Loaded?: Screen; readonly error?: Error }>({})
  const failed = (): void => {
    state.value = {
      error: new Error(
        'The node does not answer, or was upgraded. Check it with `mcp-swarm status`, and reload this page.',
      ),
    }
    // A browser does not try a failed import again.
    let wasLost = false
    connection.subscribe((now) =>
      now === 'live' && wasLost && state.value.error ? location.reload() : (wasLost ||= now === 'lost'),
    )
  }
  return () => {
    const { error, Loaded } = state.value
    useLoading(!Loaded && !error)
    useEffect(() => void load().then((screen) => (state.value = { Loaded: screen }), failed), [])
    return Loaded ? <Loaded /> : <Problem error={error} />
  }
}
