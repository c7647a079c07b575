import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { AxeBuilder } from '@axe-core/playwright'
import { type Browser, chromium, type Page } from 'playwright-core'
import type { Scope } from './scope.ts'

const executablePath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .flatMap((folder) => ['chromium-headless-shell', 'chromium', 'google-chrome'].map((name) => join(folder, name)))
  .find((file) => existsSync(file))

/** Explains why no browser can be started; undefined when one can. */
export const whyNoBrowser = (): string | undefined =>
  executablePath === undefined ? 'needs chromium-headless-shell, chromium or google-chrome on PATH' : undefined

/** Launches the installed Chromium without its background connections. */
export async function openBrowser(scope: Scope): Promise<Browser> {
  const browser = await chromium.launch({
    ...(executablePath === undefined ? {} : { executablePath }),
    args: [
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      '--disable-gpu',
      '--disable-quic',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  })
  scope.after(() => browser.close())
  return browser
}

/** Returns the accessibility violations that axe finds on the page; with `rules`, only of these. */
export async function barriersOf(page: Page, ...rules: string[]): Promise<readonly string[]> {
  // The default mode opens another page for each check, which only frames need.
  const axe = new AxeBuilder({ page }).setLegacyMode()
  const { violations } = await (rules.length > 0 ? axe.withRules(rules) : axe).analyze()
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 120)).join(' | ')}`)
}
