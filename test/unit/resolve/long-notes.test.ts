import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId, unwrap } from '../../../src/common/index.ts'
import { draftItem } from '../../../src/knowledge/items/index.ts'
import type { NewItem } from '../../../src/answer/schemas/index.ts'
import { Item } from '../../../src/knowledge/index.ts'
import { passageOf, rank, toDocument, understand } from '../../../src/resolve/index.ts'
import { openMemorySearch } from '../../../src/node/storage/index.ts'

type Given = Omit<NewItem, 'source'> & { readonly title: string }

/** Returns the titles of the items that are shown for a text, best first. */
function shownFor(text: string, given: readonly Given[]): readonly (string | undefined)[] {
  const index = openMemorySearch({ defer: (run) => run() })
  const documents = given.map((one, at) => {
    const item = Item.parse(draftItem({ source: 'import', ...one }, { node: 'a', at: 0 }).item)
    return toDocument(item, itemId(`k_${at}`), at + 1)
  })
  index.index(documents, [], given.length, unwrap)
  const problem = understand({ text })
  let rows: readonly number[] = []
  index.find(problem.query, (found) => (rows = rank(problem, unwrap(found)).map(({ row }) => row)))
  void index.close()
  return rows.map((row) => given[row - 1]?.title)
}

const FILLER = Array.from(
  { length: 80 },
  (_, at) => `word${String.fromCodePoint(97 + (at % 26), 97 + Math.floor(at / 26))}`,
)
const page = (title: string, sentence: string): Given => ({ title, text: `${sentence} ${FILLER.join(' ')}` })

const ERROR = `Traceback (most recent call last):
  File "report.py", line 2, in <module>
    encoder.dumps(order)
TypeError: Object of type datetime is not JSON serializable`
const AROUND = 'The most recent call of the encoder dumps each order to a report file.'
const PAGES = [page('Shop', AROUND), page('Billing', AROUND)]

test('long notes that have only words from around an error are not shown', () => {
  assert.deepEqual(shownFor(ERROR, PAGES), [])
})

test('a long note that has the message is shown', () => {
  const dates = page('Dates', 'An object of type datetime is not JSON serializable, so convert it first.')
  assert.deepEqual(shownFor(ERROR, [...PAGES, dates]), ['Dates'])
})

test('a long note with the words of a short question comes after a fix with them', () => {
  const web = page('Web', 'Open port 3000, or port 3001 if port 3000 is already taken.')
  const fix = { title: 'Stop the other server', error: 'listen EADDRINUSE', action: 'Port 3000 is already taken.' }
  assert.deepEqual(shownFor('port 3000 already taken', [web, fix, ...PAGES]), [fix.title, 'Web'])
})

test('the passage of a long note begins where the rare words of the question are', () => {
  const others = 'The shop has many pages. Each page of the shop is tested.\n'.repeat(20)
  const text = `# Shop\n${others}Nothing else matters. Dashboards are in Grafana.\nAsk for a login.\n## Tests\n${others}`
  const passage = passageOf(text, understand({ text: 'where is the grafana dashboard of the shop' }))
  assert.equal(passage, 'Dashboards are in Grafana.\nAsk for a login.')
  assert.ok(Number(passageOf(others, understand({ text: 'shop' }))?.length) <= 300)
  assert.equal(passageOf(text, understand({ text: 'kafka consumer lag' })), undefined)
  assert.equal(passageOf('Dashboards are in Grafana.', understand({ text: 'grafana' })), undefined)
})

test('a passage does not show the text of a hidden comment', () => {
  const text = `${FILLER.join(' ')}\n\n<!--\nThe Grafana dashboard draft.\n-->\n\nRestart Grafana daily.`
  assert.equal(passageOf(text, understand({ text: 'grafana dashboard' })), 'Restart Grafana daily.')
})

test('the passage of a known page is the section of the error, with the advice below it', () => {
  const others = `## Pages\n${'Each page of the shop is tested.\n\n'.repeat(50)}`
  const section = `## Tokens\nThe upload prints\n\nError: the token is too old\n\n${'Renew it. '.repeat(50)}\n\nDone.`
  const problem = understand({ text: 'Error: the token is too old' })
  const passage = passageOf(`${others}${section}\n\n${others}`, problem, true) ?? ''
  assert.ok(passage.startsWith(section) && passage.length <= 1_200, passage)
  assert.equal(passageOf(`${others}${section}`.replaceAll('## ', ''), problem, true), undefined, 'no sections')
})

test('a known note about one problem has no passage, which would end before its fix', () => {
  const note = `## Symptom\nError: the token is too old\n## Cause\n${'The clock drifts.\n\n'.repeat(80)}## Fix\nRenew it.\n`
  const problem = understand({ text: 'Error: the token is too old' })
  assert.equal(passageOf(note, problem, true), undefined)
  assert.notEqual(passageOf(note.repeat(2), problem, true), undefined, 'several problems')
})

const OPTIONS: Given = {
  title: 'Options',
  text: [
    `${FILLER.join(' ')}\nEach option has a default, such as the port of the database.`,
    ...Array.from({ length: 8 }, (_, at) => `## Cache ${at}\n${FILLER.map((word) => `${word}${at}`).join(' ')}`),
    '## `SERVER_PORT`\nThe default is 9090.',
    '## Backups\nKeep a week.\nCopy the volume with rsync.',
    '## Login fails with `403 CSRF check failed`\nPass the header Host on.',
  ].join('\n\n'),
}

test('a how-to question gets the page with a heading about it, but no changelog with its words', () => {
  const fix = { title: 'Stop the other process', error: 'listen EADDRINUSE', action: 'Or change the server port.' }
  const changes = page('Changelog', 'Fixes.\n## Change the server port\n')
  const shown = shownFor('how do I change the server port', [changes, fix, OPTIONS, ...PAGES])
  assert.deepEqual(
    shown.toSorted((a = '', b = '') => a.localeCompare(b)),
    ['Options', fix.title],
  )
})

test('a section far down a page is found by other forms of its words', () => {
  assert.deepEqual(shownFor('how to back up the volume', [OPTIONS, ...PAGES]), ['Options'])
})

test('the words of an error find a section by its heading', () => {
  assert.deepEqual(shownFor('403 CSRF check failed', [OPTIONS, ...PAGES]), ['Options'])
})

test('the passage for a typed question is from the section with its words in the heading, below that heading', () => {
  const passage = (text: string): string | undefined => passageOf(OPTIONS.text ?? '', understand({ text }))
  assert.equal(passage('how do I change the port'), '## `SERVER_PORT`\nThe default is 9090.')
  assert.equal(passage('where do we use rsync'), '## Backups\nCopy the volume with rsync.')
})

test('a comment in a code block is no heading', () => {
  const code = '````md\n```sh\n## rotate keys\n```\n## rotate logs\n````'
  const scripts = {
    title: 'Scripts',
    text: `${OPTIONS.text}\n## Linting\n${code}\nFlake has rules.\n## Mailbox\nPurge it.\n`,
  }
  const passage = (text: string): string => passageOf(scripts.text, understand({ text })) ?? ''
  assert.match(passage('where are the flake rules'), /^## Linting\nFlake/)
  assert.match(passage('how do I purge'), /^## Mailbox\nPurge/)
})

test('a fix whose title is the how-to question comes before a page with a section on its subject', () => {
  const fix = { title: 'Renew the certificates', action: 'Run certbot on the gateway.' }
  const operations = page('Operations', 'Hosts.\n## Certificates\nWe renew them yearly.\n')
  // This one leads by the words of the question alone.
  const saved = { title: 'How do I clear the proxy cache?', text: 'Run varnishadm ban.' }
  const shown = shownFor('how do I renew the certificates', [operations, fix, saved])
  assert.equal(shown[0], fix.title)
})

test('a typed question gets its section also of a short page', () => {
  const text = '# Handbook\n## Backups\nKeep a week.\n## Tests\nUse `make test`.'
  assert.equal(passageOf(text, understand({ text: 'how do I run the tests' })), '## Tests\nUse `make test`.')
})

test('each kind of heading starts a section', () => {
  for (const heading of [
    'Mailbox\n-------',
    'Mailbox\r\n-------\r',
    'Mailbox\n=======',
    '# Mailbox',
    '<h2>Mailbox</h2>',
  ]) {
    const hosts = {
      title: 'Hosts',
      text: `# Hosts\n${OPTIONS.text}\n\n${heading}\nPurge it weekly.\n\n## Disks\nTwo.`,
    }
    assert.deepEqual(shownFor('mailbox', [hosts, ...PAGES]), ['Hosts'], heading)
    const passage = passageOf(hosts.text, understand({ text: 'how do I purge' })) ?? ''
    assert.match(passage, /Mailbox.*\nPurge it weekly\.$/s, heading)
  }
})

test('a short heading on the subject of a how-to question comes before a long one on a special case', () => {
  const heading = 'Browser tests hang when you run them inside the dev container on a laptop with little memory'
  const trouble = page('Troubleshooting', `Ask us.\n## ${heading}\nGive Docker 8 GB.\n`)
  const handbook = page('Handbook', 'Welcome.\n## Tests\nUse `make test`.\n## Commits\nHooks run first.\n')
  assert.equal(shownFor('how do I run the tests', [trouble, handbook])[0], 'Handbook')
  assert.equal(shownFor('browser tests hang', [trouble, handbook])[0], 'Troubleshooting')
})

test('a passage has the whole of a short code block, and the fences of a long one', () => {
  const passage = (lines: number): string | undefined => {
    const steps = 'make step\n'.repeat(lines)
    const text = `## Pages\nMany.\n## Hosts\n\`\`\`sh\n${steps}rsync volume\n${steps}\`\`\`\nDone.`
    return passageOf(text, understand({ text: 'where do we use rsync' }))
  }
  assert.match(passage(20) ?? '', /^## Hosts\n```sh\n(?:make step\n){20}rsync volume\n(?:make step\n){20}```$/)
  assert.match(passage(80) ?? '', /^## Hosts\n```sh\n…\nrsync volume\n(?:make step\n)+…\n```$/)
})

test('the passage of a possible match about one problem is its remedy', () => {
  const note = `## Symptom\nError: the token is too old\n## Cause\n${'The clock drifts.\n\n'.repeat(80)}## Fix\nRenew it.\n`
  assert.equal(passageOf(note, understand({ text: 'Error: the token is too old' })), '## Fix\nRenew it.')
  assert.match(passageOf(note, understand({ text: 'what is the cause of the drift' })) ?? '', /^## Cause/)
})

test('a passage has text below its heading, also if the first sentence is long', () => {
  const section = `## Mailbox\n${'and purge it '.repeat(23).trim()}`
  const text = `## Disks\nTwo.\n${section}`
  assert.equal(passageOf(text, understand({ text: 'where is the mailbox' })), section)
})
