import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parse } from 'yaml'
import { z } from 'zod'
import { type ItemId, itemId, shortHash } from '../../common/index.ts'
import { Item } from '../../knowledge/index.ts'

/** Languages and tools whose version a project declares apart from its packages. */
const RUNTIMES = new Set(['node', 'npm', 'python', 'go', 'rust', 'dotnet', 'git', 'docker'])
/** A kind of file that a check searches. Paths are Git pathspecs. */
interface Source {
  readonly paths: readonly string[]
  readonly excluded?: readonly string[]
  /** Start of a comment. Generated projects have many settings that are commented out. */
  readonly comment?: string
  /** Tests, if they are files of their own: how to find them, and how to leave them out. */
  readonly tests?: { readonly paths: readonly string[]; readonly excluded: readonly string[] }
}

/** Installed packages contain nearly every word, and a new project may not ignore them yet. */
const NODE_MODULES = '*node_modules/*'
const VENV = '*venv/*'
const GENERATED = ['*[.-]lock*', '*.min.*', NODE_MODULES, VENV]
/** Matches neither `latest.js` nor `vitest.config.js`. */
const TESTS = ['test[s./_]*', '*[./_]test[s./_]*']
const testsEndingIn = (end: string): readonly string[] => [`test[s./_-]*${end}`, `*[./_-]test[s./_-]*${end}`]
const C_COMMENT = '/[/*]|\\* '
const SOURCES = {
  js: {
    paths: ['*.*[jt]s', '*.[jt]sx', '*.vue'],
    excluded: ['*.min.js', NODE_MODULES],
    comment: C_COMMENT,
    tests: {
      // One short pattern for js, ts, jsx and tsx, because a check has at most 400 characters.
      paths: [...testsEndingIn('[jst][sx]'), '*.spec.*[sx]', 'spec/*s'],
      excluded: [...TESTS, '*.spec.*'],
    },
  },
  css: { paths: ['*.css', '*.scss', '*.less'], excluded: ['*.min.css', NODE_MODULES] },
  py: {
    paths: ['*.py'],
    excluded: [VENV],
    comment: '#',
    tests: { paths: [...testsEndingIn('py'), '*conftest.py'], excluded: TESTS },
  },
  go: { paths: ['*.go'], comment: '//', tests: { paths: ['*_test.go'], excluded: ['*_test.go'] } },
  java: { paths: ['*.java', '*.kt'], comment: C_COMMENT },
  rs: { paths: ['*.rs'], comment: '//' },
  cs: { paths: ['*.cs'], comment: '//' },
  rb: { paths: ['*.rb'], comment: '#' },
  /** Migrations are often written in the program's own language. */
  sql: { paths: ['*.sql', '*migrations*'], excluded: [NODE_MODULES, VENV], comment: '--|#|//' },
  npm: { paths: ['*package.json'], excluded: [NODE_MODULES] },
  pip: { paths: ['*pyproject.toml', '*requirements*.txt'], excluded: [VENV], comment: '#' },
  docker: { paths: ['*Dockerfile'], excluded: ['.devcontainer/*', NODE_MODULES], comment: '#' },
  compose: { paths: ['*compose*.y*ml'], excluded: [NODE_MODULES], comment: '#' },
  /** Code and settings: a plan or a README that names a thing has not built it. */
  any: { paths: [], excluded: ['*.md', ...GENERATED], comment: '#|//|-- ' },
  /** All files, for a step whose result may be a note. */
  notes: { paths: [], excluded: GENERATED },
} as const satisfies Record<string, Source>
type SourceName = keyof typeof SOURCES

/** A POSIX extended regular expression, which git and grep interpret alike on every system. */
const Pattern = z
  .string()
  .min(2)
  .max(200)
  .regex(/^[^'\n]+$/, 'must not contain a single quote')
const patterns = Object.fromEntries(Object.keys(SOURCES).map((name) => [name, Pattern.optional()])) as Record<
  SourceName,
  z.ZodOptional<typeof Pattern>
>

/** Checks that a step is done. All must succeed; `run` comes last. */
const Check = z
  .strictObject({
    /** A dependency in any package.json. */
    dep: z.string().optional(),
    /** An existing file; `*` also matches folders. */
    file: z.string().optional(),
    /** A file or folder that contains `text`. */
    in: z.string().optional(),
    text: Pattern.optional(),
    ...patterns,
    /** Limits a pattern that many projects contain to files with one of these words in their path. */
    named: z.array(z.string().regex(/^[a-z]+$/)).optional(),
    /** Limits such a pattern, which must not use `^`, to files that also contain this one. */
    with: Pattern.optional(),
    /** Searches only the tests of `js`, `py` or `go`, which are otherwise left out. The default if `run` runs tests. */
    tests: z.boolean().optional(),
    run: z.string().max(300).optional(),
  })
  .refine((check) => Object.keys(check).length > 0, 'is empty')
  .refine((check) => (check.in === undefined) === (check.text === undefined), '`in` and `text` belong together')
type Check = z.infer<typeof Check>

const texts = z.array(z.string().min(4).max(300))

/** A guide as written in `knowledge/guides/*.yaml`. */
export const GuideEntry = z.strictObject({
  id: z.string().regex(/^[a-z0-9]+(?:-[a-z0-9]+)*$/),
  title: z.string().min(8).max(120),
  goal: z.string().min(8).max(300),
  /** Other names of the same goal. */
  also: texts.max(6),
  /** Requirements of the guide, with versions. */
  for: z.record(z.string(), z.string()),
  tags: z.array(z.string().max(40)).max(16),
  /** When to choose this approach over others. */
  fits: z.string().max(300).optional(),
  steps: z
    .array(
      z.strictObject({
        do: z.string().min(8).max(800),
        why: z.string().max(300).optional(),
        files: z.array(z.string()).min(1).max(6),
        check: Check,
        /** Whole sentences: an unquoted list would split them at commas. */
        beware: z.array(z.string().max(300).regex(/\.$/, 'must be a sentence')).max(4).optional(),
      }),
    )
    .min(2)
    .max(10),
  done: texts.min(1).max(6),
  /** Other approaches, each with the case in which it is better. */
  instead: z.record(z.string(), z.string()).optional(),
})
export type GuideEntry = z.infer<typeof GuideEntry>

/** A guide as nodes search it. */
export interface PackedGuide {
  readonly id: ItemId
  readonly item: Item
  readonly also: readonly string[]
}

/** Reads the guides of a folder. Throws with the file and the invalid guide. */
export function readGuides(folder: string): readonly GuideEntry[] {
  return globSync(join(folder, 'guides/*.yaml'))
    .sort()
    .flatMap((file) =>
      (parse(readFileSync(file, 'utf8')) as readonly { readonly id?: string }[]).map((given) => {
        const entry = GuideEntry.safeParse(given)
        if (entry.success) return entry.data
        const [issue] = entry.error.issues
        throw new Error(`${basename(file)}: ${given.id}: ${issue?.path.join('.')}: ${issue?.message}`)
      }),
    )
}

export function packedGuide({
  also,
  done,
  fits,
  for: needs,
  goal,
  id,
  instead,
  steps,
  tags,
  title,
}: GuideEntry): PackedGuide {
  const needed = Object.entries(needs)
  const item = Item.parse({
    v: 1,
    kind: 'guide',
    title,
    slug: id,
    tags,
    applies: {
      runtime: Object.fromEntries(needed.filter(([name]) => RUNTIMES.has(name))),
      packages: Object.fromEntries(needed.filter(([name]) => !RUNTIMES.has(name))),
    },
    guide: {
      goal,
      done_when: done,
      steps: steps.map(({ beware, check, do: what, files, why }, at) => ({
        id: `step-${at + 1}`,
        do: what,
        ...(why === undefined ? {} : { why }),
        files,
        verify: { run: commandOf(check) },
        ...(beware === undefined ? {} : { pitfalls: beware }),
      })),
      ...(instead && { alternatives: Object.entries(instead).map(([name, when]) => ({ name, when })) }),
    },
    ...(fits === undefined ? {} : { text: `Fits: ${fits}` }),
    provenance: { node: 'mcp-swarm', source: 'import', at: 0 },
  })
  return { id: itemId(`k_${shortHash(`starter guide ${id}`, 16)}`), item, also }
}

/**
 * Returns the command of a check. It prints what it finds, and fails silently when something is missing, which tells
 * a step that is not done yet from one that is broken.
 */
export function commandOf(check: Check): string {
  const { dep, file, in: place, run, text } = check
  const searched: Check = dep === undefined ? check : { ...check, npm: `"${dep}":` }
  return [
    file?.includes('*') ? `git grep --untracked -l . -- '${file}'` : file && `ls -d ${file} 2>/dev/null`,
    place && `grep -HrsnE -e '${text}' ${place}`,
    ...(Object.keys(SOURCES) as SourceName[]).map((name) => searched[name] && searchOf(name, searched)),
    run,
  ]
    .filter(Boolean)
    .join(' && ')
}

/** Returns the `git grep` command for one kind of file. */
function searchOf(name: SourceName, check: Check): string {
  const source: Source = SOURCES[name]
  const { named, run = '', tests = /test\b/.test(run) } = check
  const { comment, excluded = [], paths } = source
  const included = tests && source.tests ? source.tests.paths : paths
  const pathspecs = [
    ...(named ? included.flatMap((path) => named.map((word) => `:(icase)*${word}${path}`)) : included),
    ...[...excluded, ...(tests ? [] : (source.tests?.excluded ?? []))].map((path) => `:!${path}`),
  ]
  const pattern = `${name === 'sql' ? 'i' : ''}E -e '${check[name]}'`
  return [
    `git grep --untracked -In${pattern}`,
    comment && `--and --not -e '^[[:blank:]]*(${comment})'`,
    check.with && `--all-match -e '${check.with}'`,
    '--',
    ...pathspecs.map((path) => `'${path}'`),
    // Git prints the lines of both patterns, and only the first shows the work.
    check.with && `| grep -${pattern}`,
  ]
    .filter(Boolean)
    .join(' ')
}
