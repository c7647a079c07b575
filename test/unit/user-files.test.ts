import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { CLIENTS, Connections, planConnect } from '../../src/agents/connect/index.ts'
import { itemsIn, jsonLines, readPageItems } from '../../src/cli/line-files.ts'
import { SwarmError } from '../../src/common/index.ts'
import { checkSettings, SettingsFile } from '../../src/node/config/index.ts'
import { effort } from '../support/effort.ts'

/* Files that users write: damaged ones are read or refused with a reason, and never end the program. */

const SETTINGS = `# Office
name: build-server
log: { level: info }
discovery:
  mdns: true
  bootstrap: [10.0.0.5:7800, "nas.local"]
api:
  port: 7700
`
const AGENT = {
  json: `{\n  // Mine.\n  "theme": "dark",\n  "mcpServers": { "files": { "command": "npx", "args": ["files"] } },\n  "hooks": {}\n}\n`,
  toml: `# Mine.\nmodel = "big"\n\n[mcp_servers.files]\ncommand = "npx"\nargs = ["files"]\n`,
}
const NOTES = [
  `---\ntags: a\n---\n# Deploy\nNot on Fridays.\n`,
  `{"type":"entity","name":"Kim","entityType":"person","observations":["likes tabs"]}\n{"type":"relation","from":"Kim"}\n`,
  `[{"id":"ku_1","domains":["stripe"],"insight":{"summary":"Declined cards","detail":"200","action":"Read it"}}]`,
]
const EXPORT = `{"format":"mcp-swarm export","version":1}\n{"kind":"note","title":"a","text":"b"}\n`

/** Pieces with a meaning for one of the readers. */
const PIECES = [
  'null', '\nnull\n', '\n0\n', '"insight":null', '"insight":7', '"observations":{}', '""', '[]', '{}', '[', ']', '{', '}', '"', "'", '\\', ',', ':', '\n', '\r\n', '\t', '  ', '-', '---', '#', '|', '>',
  '&a ', '*a', '<<: ', '!!js ', '~', 'yes', '1e999', '-1', '__proto__', 'constructor', '\ufeff', '\0', '\ud800', '\u2028',
  '"insight":', '"entityType":', '"type":"entity"', 'name', 'x'.repeat(5000), '[['.repeat(500), '{"a":'.repeat(500),
] // prettier-ignore

/** Returns the text after a few changes: pieces inserted, overwritten or removed. */
const damaged = (texts: readonly string[]): fc.Arbitrary<string> =>
  fc
    .tuple(
      fc.constantFrom(...texts),
      fc.array(fc.tuple(fc.double({ min: 0, max: 1, noNaN: true }), fc.nat(12), fc.constantFrom('', ...PIECES)), {
        minLength: 1,
        maxLength: 6,
      }),
    )
    .map(([text, changes]) =>
      changes.reduce((now, [place, cut, piece]) => {
        const at = Math.floor(place * now.length)
        return now.slice(0, at) + piece + now.slice(at + cut)
      }, text),
    )

const RUNS = { numRuns: effort(150, 500), seed: 20_261_222 }

const isRefusal = (error: unknown): boolean =>
  error instanceof SwarmError && error.message !== '' && !error.message.includes('undefined')

test('settings are read, or refused with a reason', async () => {
  await checkSettings('config.yaml', SETTINGS)
  await fc.assert(
    fc.property(damaged([SETTINGS]), async (text) => {
      await checkSettings('config.yaml', text).catch((error: unknown) => {
        if (!isRefusal(error)) throw error
      })
    }),
    RUNS,
  )
})

test('a setting is written to a settings file, or the file is refused with a reason and stays', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'settings-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const file = join(folder, 'config.yaml')
  await fc.assert(
    fc.property(damaged([SETTINGS, '', '# empty\n']), async (text) => {
      writeFileSync(file, text)
      const settings = new SettingsFile(file)
      try {
        await settings.set('log.level', 'debug')
        const { log } = (await checkSettings(file, settings.text)) as { log?: { level?: string } }
        assert.equal(log?.level, 'debug')
      } catch (error) {
        if (!isRefusal(error)) throw error
        assert.equal(readFileSync(file, 'utf8'), Buffer.from(text).toString('utf8'))
      }
    }),
    RUNS,
  )
})

test('connecting and disconnecting an agent restores its file, or the file is refused unchanged', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'agents-'))
  t.after(() => rmSync(home, { recursive: true, force: true }))
  const place = { home, project: home, env: {}, platform: 'linux' as const }
  const server = { command: 'mcp-swarm', args: ['mcp'], env: {}, hook: () => 'mcp-swarm hook' }
  const clients = CLIENTS.filter((client) => client.entry('user', place, server) !== undefined)
  await fc.assert(
    fc.property(fc.constantFrom(...clients), damaged([AGENT.json]), damaged([AGENT.toml]), (client, json, toml) => {
      const { file = '', format = 'json' } = client.entry('user', place, server) ?? {}
      const text = Buffer.from(format === 'json' ? json : toml)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, text)
      const connections = new Connections(join(home, 'state'))
      try {
        for (const change of planConnect(client, 'user', place, server)) connections.apply(change)
      } catch (error) {
        if (!isRefusal(error)) throw error
      }
      for (const change of connections.disconnecting(client, place)) connections.release(change)
      connections.save()
      assert.deepEqual(readFileSync(file), text)
    }),
    RUNS,
  )
})

test('notes of other programs can be imported, whatever they contain', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'notes-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  await fc.assert(
    fc.property(damaged(NOTES), fc.constantFrom('md', 'json'), async (text, ending) => {
      const file = join(folder, `notes.${ending}`)
      writeFileSync(file, text)
      const lines = ending === 'md' ? readPageItems(file) : (await readText(itemsIn(file))).split('\n')
      assert.ok(lines.length <= (ending === 'md' ? 1 : text.split('\n').length + text.split('{').length))
    }),
    RUNS,
  )
})

test('an export in any form can be imported, or is refused with a reason', async () => {
  await fc.assert(
    fc.property(damaged([EXPORT, ...NOTES]), fc.integer({ min: 1, max: 64 }), async (text, size) => {
      const bytes = Buffer.from(text)
      async function* chunks(): AsyncGenerator<Uint8Array> {
        for (let at = 0; at < bytes.length; at += size * 100) yield bytes.subarray(at, at + size * 100)
      }
      let read = 0
      for await (const part of jsonLines(chunks())) read += part.length
      assert.ok(read <= 4 * bytes.length + 8)
    }),
    RUNS,
  )
})
