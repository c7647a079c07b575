import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Changed } from '../../src/answer/schemas/index.ts'
import type { ItemView } from '../../src/knowledge/items/index.ts'
import { Home, until } from './cli.ts'
import { ACTION, HERE } from './errors.ts'
import type { Scope } from './scope.ts'

export type Item = ItemView & { readonly copies: number }

export const inSync = (home: Home): Promise<void> =>
  until('both nodes have converged', async () => {
    const [a, b] = await Promise.all(['alpha', 'beta'].map((name) => home.status(name)))
    return a?.swarm.nodes === 2 && b?.swarm.nodes === 2 && a.knowledge.digest === b.knowledge.digest
  })
export const get = (home: Home, name: string, id: string): Promise<Item> =>
  home.json<Item>(['knowledge', 'get', id, '--name', name])
export const edit = (home: Home, name: string, id: string, ...flags: readonly string[]): Promise<Changed> =>
  home.json<Changed>(['knowledge', 'edit', id, '--name', name, ...flags])

export async function office(t: Scope): Promise<{ home: Home; id: string }> {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  await home.start('beta', '--no-mdns')
  const shared = await home.json<{ id: string }>(['share', '--name', 'alpha', '--action', ACTION], { input: HERE })
  await inSync(home)
  return { home, id: shared.id }
}

/** Returns the output at a terminal, which `script` of util-linux provides. */
export async function atTerminal(
  home: Home,
  command: string,
  env: Readonly<Record<string, string>>,
  answer?: () => Promise<string>,
): Promise<string> {
  const child = spawn('script', ['-qec', command, '/dev/null'], { env: { ...home.env, ...env }, stdio: 'pipe' })
  let text = ''
  child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()))
  const closed = once(child, 'close')
  if (answer) {
    await until('the command asks', async () => text.includes('[y/N]'))
    child.stdin.write(`${await answer()}\n`)
  }
  await closed
  return text
}
