import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { itemId, originId, shortHash } from '../../src/common/index.ts'
import { signAll } from '../../src/knowledge/signatures.ts'
import { createIdentity, generateNodeKey } from '../../src/swarm/network/index.ts'
import { makeBackup, openKnowledgeStore } from '../../src/node/storage/index.ts'
import type { Home } from './cli.ts'
import { commit } from './storage.ts'

export interface Made {
  readonly file: string
  readonly items: number
  readonly revisions: number
}

/** A store with valid revisions of a node that no longer exists, and a backup of it. */
export async function strangersBackup(t: TestContext, directory: string, revisions: number): Promise<string> {
  const identity = createIdentity(generateNodeKey())
  const origin = originId(identity.self, '00000001')
  const store = openKnowledgeStore({ file: join(directory, 'stranger.db'), clock: Date })
  await store.open()
  t.after(() => store.close())
  const from = Date.now()
  const unsigned = Array.from({ length: revisions }, (_, at) => ({
    v: 1 as const,
    item: itemId(`k_${shortHash(`item ${at}`, 16)}`),
    origin,
    seq: at + 1,
    hlc: (from - revisions + at) * 1024,
    priority: 50,
    deleted: false,
    body: JSON.stringify({
      v: 1,
      kind: 'note',
      title: `stranger ${at}`,
      text: 'x'.repeat(500),
      provenance: { node: 'stranger', source: 'cli', at: from },
    }),
  }))
  await commit(store, signAll(unsigned, identity))
  const node = { id: identity.self, name: 'stranger' }
  const file = join(directory, 'stranger.backup')
  await makeBackup(store, file, { at: from, version: '0', node, swarm: 'another' }, false)
  return file
}

export const share = (
  home: Home,
  name: string,
  title: string,
  ...flags: readonly string[]
): Promise<{ id: string }> =>
  home.json(['share', '--title', title, '--text', `about ${title}`, '--name', name, ...flags])
export const itemsOf = async (home: Home, name: string): Promise<number> => (await home.status(name)).knowledge.items
export const refusal = async (home: Home, args: readonly string[]): Promise<string> => {
  const { code, stderr } = await home.cli(args)
  assert.notEqual(code, 0, args.join(' '))
  return stderr
}
