import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { FOLDER_CHECK } from '../../../../src/repository/origin/index.ts'
import type { Item } from '../../../../src/knowledge/index.ts'
import { folderWith } from '../../../support/clones.ts'

const FILES = {
  '.git/HEAD': '',
  '.env': '',
  '.env.example': '',
  Makefile: 'CC := gcc\n.PHONY: setup\nsetup lint: deps\n\techo a: b\n',
  justfile: '@migrate env="dev":\n  true\n',
  'package.json': '{"scripts": {"db:start": "x"}, "devDependencies": {"prisma": "7"}}',
  'scripts/seed.sh': '',
  'packages/api/package.json': '{"scripts": {"build": "x"}}',
  'packages/api/env.sh': '',
  'packages/api/.env.example': '',
  'packages/core/Makefile': 'include ../rules.mk\n',
  'packages/web/package.json': '{"scripts": {"build": "x"}}',
}

const fixWith = (runs: readonly string[], folder = '.'): Item => ({
  v: 1,
  kind: 'fix',
  title: 'it is broken',
  solution: {
    action: `Run ${runs.map((run) => `\`${run}\``).join(', then ')}.`,
    commands: runs.map((run) => ({ run })),
  },
  provenance: { node: 'a', source: 'capture', at: 0 },
  origin: { folder },
})

test("a step of another project needs its scripts and paths in the asker's", (t) => {
  const folder = folderWith(t, FILES)
  for (const [runs, ...lacks] of [
    [['make setup', 'make -j 4 lint', 'make', 'just migrate', 'npm run db:start', 'yarn db:start']],
    [['pnpm prisma generate', 'npm --prefix packages/api run build', 'sh scripts/seed.sh', 'cp .env.example .env']],
    [
      [
        'npm install zod',
        'pnpm add zod',
        'rm -rf dist',
        'python -m pip install six',
        'bash <value>',
        'cat ~/a > /tmp/b',
      ],
    ],
    [['python3 -m venv .venv', '.venv/bin/pip install six']],
    [['cmake -B out && make -C out']],
    [['make db'], 'no make target db'],
    [['make a'], 'no make target a'],
    [['make -C packages/core build'], 'no make target build'],
    [['just seed'], 'no recipe seed'],
    [['CI=1 npm run build', 'pnpm codegen'], 'no script build', 'no script codegen'],
    [['pnpm --filter core build'], 'no workspace script build'],
    [['(cd packages/api && npm run db:start) && ./scripts/seed.sh'], 'no script db:start'],
    [['chmod +x bin/up', './bin/up'], 'no file bin/up', 'no file ./bin/up'],
    [['uv run python manage.py migrate'], 'no file manage.py'],
    [['pip install -r dev.txt'], 'no file dev.txt'],
    [['docker compose up -d db'], 'no Compose file'],
  ] as const)
    assert.deepEqual(FOLDER_CHECK.fit(fixWith(runs), { folder, isHome: false }).lacks, lacks, runs.join())
})

test('in its own project a step is doubted only if the files show that it is gone', (t) => {
  const folder = folderWith(t, FILES)
  const fix = fixWith(['make -C packages/core build', 'pnpm --filter core build', 'make db'])
  assert.deepEqual(FOLDER_CHECK.fit(fix, { folder, isHome: true }).lacks, ['no make target db'])
})

test("steps and the advice that quotes them are written for the asker's folder", (t) => {
  const root = folderWith(t, FILES)
  for (const [author, run, asker, written] of [
    ['packages/api', 'npm run build', '.', '(cd packages/api && npm run build)'],
    ['packages/api', 'npm run build', 'packages/web', 'npm run build'],
    ['packages/api', 'npm install zod', '.', 'npm install zod'],
    ['packages/api', 'cp .env.example .env', '.', '(cd packages/api && cp .env.example .env)'],
    ['packages/api', '(cd ../core && make build)', '.', '(cd packages/core && make build)'],
    ['packages/api', '(cd ../.. && make setup)', '.', 'make setup'],
    ['packages/api', 'source env.sh', '.', 'source packages/api/env.sh'],
    ['.', 'make setup', 'packages/api', '(cd ../.. && make setup)'],
  ] as const) {
    const { lacks, solution } = FOLDER_CHECK.fit(fixWith([run], author), { folder: join(root, asker), isHome: true })
    assert.deepEqual([lacks, solution], [[], fixWith([written]).solution], `${run} in ${asker}`)
  }
})

test('only an existing file counts as overwritten', (t) => {
  const folder = folderWith(t, FILES)
  for (const [run, ...files] of [
    ['cp .env.example .env', '.env'],
    ['echo A=1 > .env 2>/dev/null', '.env'],
    ['(cd scripts && mv ../.env.example ../packages/api)', 'packages/api/.env.example'],
    ['cp .env.example .env.local'],
    ['cp -n .env.example .env'],
    ['echo A=1 >> .env'],
    ['test -f .env || cp .env.example .env'],
  ])
    assert.deepEqual(FOLDER_CHECK.overwritten([{ run: run ?? '' }], folder), files, run)
})

test('a code fix needs its files, and a branch that lacks its change', (t) => {
  const folder = folderWith(t, { '.git/HEAD': '', 'a.py': 'import os\nprint(os.sep)\n' })
  const lacksOf = (file: string, lines: string, more: Partial<Item> = {}, runs: readonly string[] = []) => {
    const { solution, ...item } = fixWith(runs)
    const patch = `--- a/${file}\n+++ b/${file}\n@@ -1 +1 @@\n${lines}\n`
    const fix = { ...item, solution: { ...solution, patch }, origin: { files: [file], ...more.origin } } as Item
    return FOLDER_CHECK.fit(fix, { folder, isHome: true }).lacks
  }
  assert.deepEqual(lacksOf('a.py', '+import os'), ['already in your branch'])
  assert.deepEqual(lacksOf('a.py', '-import sys'), ['already in your branch'])
  assert.deepEqual(lacksOf('a.py', '+import re'), [])
  assert.deepEqual(lacksOf('a.py', '-print(os.sep)\n+import os'), [], 'the old line is still there')
  assert.deepEqual(lacksOf('a.py', '-import os\n+  import os'), [], 'checksums do not show indentation')
  assert.deepEqual(lacksOf('a.py', '+import os', {}, ['pip install six']), [], 'its commands are still needed')
  assert.deepEqual(lacksOf('b.py', '+import re'), ['no file b.py'])
  assert.deepEqual(lacksOf('b.py', '+import re', { origin: { creates: true } }), [])
})
