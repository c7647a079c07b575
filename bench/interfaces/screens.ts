/* Times the screens of the dashboard in Chromium. */
import { setTimeout as sleep } from 'node:timers/promises'
import { openBrowser } from '../../test/support/browser.ts'
import type { Scope } from '../../test/support/scope.ts'
import type { Sample, User } from './user.ts'

export const SCREENS = ['', 'ask', 'knowledge', 'review', 'projects', 'nodes', 'activity', 'metrics', 'settings']
/** A screen is complete when it has asked for nothing more for so long. Milliseconds. */
const QUIET_MS = 150

/** Signs in, and returns a function that loads a screen anew, up to its heading and the last of its data. */
export async function openDashboard(scope: Scope, user: User): Promise<(screen: string) => Promise<Sample>> {
  const page = await (await openBrowser(scope)).newPage()
  await page.goto((await user.home.cli(['dashboard', '--print'])).stdout.trim())
  await page.getByRole('link', { name: 'Knowledge' }).first().waitFor()
  const { origin } = new URL(page.url())
  const pending = new Set<unknown>()
  let lastAt = 0
  const ended = (request: unknown): void => {
    if (pending.delete(request)) lastAt = performance.now()
  }
  page.on('request', (request) => request.resourceType() !== 'eventsource' && pending.add(request))
  page.on('requestfinished', ended).on('requestfailed', ended)
  return async (screen) => {
    await page.goto('about:blank')
    pending.clear()
    const start = performance.now()
    const { ms, mib } = await user.served(async () => {
      await page.goto(`${origin}/#/${screen}`, { waitUntil: 'commit' })
      await page.locator('h1').waitFor()
    })
    while (pending.size > 0 || performance.now() - lastAt < QUIET_MS) await sleep(20)
    return { ms: Math.max(ms, lastAt - start), mib }
  }
}
