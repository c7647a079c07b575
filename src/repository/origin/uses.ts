import { posix } from 'node:path'
import { type Command, forEachChild, parse, type SyntaxNode } from 'unbash'
import { ITEM_LIMITS, remembering } from '../../common/index.ts'

/* Reads which scripts and paths of a project a shell line uses. */

/**
 * `path`: must exist. `place`: is created or removed. `write`: is replaced. `script`: of `package.json`. `bin`: such a
 * script, or an installed program. `workspace`: a script of other packages. `target`, `recipe`: of make and just.
 */
export type UseKind = 'bin' | 'compose' | 'path' | 'place' | 'recipe' | 'script' | 'target' | 'workspace' | 'write'

export interface Use {
  readonly kind: UseKind
  readonly name: string
  /** The folder in which it is looked up, from the one in which the line starts. */
  readonly folder: string
}

type Found = readonly (readonly [UseKind, string | undefined])[]

interface Program {
  readonly name: RegExp
  /** Options that change the folder. */
  readonly folder?: RegExp
  /** Options whose value is a file that must exist. */
  readonly file?: RegExp
  /** Other options that take a value. */
  readonly valued?: RegExp
  readonly uses?: (operands: readonly string[], options: readonly string[]) => Found
}

const each = (kind: UseKind, names: readonly string[]): Found => names.map((name) => [kind, name])
const has = (options: readonly string[], pattern: RegExp): boolean => options.some((one) => pattern.test(one))

const IN_WORKSPACES = /^(?:-[Frw]|--(?:filter|recursive|workspaces?|workspace-root))$/
/** The commands of pnpm and Yarn themselves; any other word is a script. */
const OWN_COMMAND =
  /^(?:add|approve-builds|audit|bin|cache|ci|config|create|dedupe|deploy|dlx|env|exec|fetch|global|i|import|info|init|install|link|list|login|ls|node|npm|outdated|pack|patch\S*|plugin|prune|publish|rb|rebuild|remove|rm|self-update|set|setup|store|un\w*|up\w*|version|why|workspaces)$/

function scripts(isRunOptional: boolean): NonNullable<Program['uses']> {
  return ([verb = '', name], options) => {
    if (verb === 'workspace') return [['workspace', name]]
    const isRun = /^run(?:-script)?$/.test(verb)
    if (!isRun && (isRunOptional ? verb === '' || OWN_COMMAND.test(verb) : verb !== 'test')) return []
    return [[has(options, IN_WORKSPACES) ? 'workspace' : isRunOptional ? 'bin' : 'script', isRun ? name : verb]]
  }
}

const copies: Program['uses'] = (operands, options) => [
  ...each('path', operands.slice(0, -1)),
  [has(options, /^(?:-\w*[ni]|--no-clobber|--update=none)/) ? 'place' : 'write', operands.at(-1)],
]

const PROGRAMS: readonly Program[] = [
  // npm --prefix web run build
  { name: /^npm$/, folder: /^--prefix$/, valued: /^(?:-w|--workspace)$/, uses: scripts(false) },
  // pnpm -C web db:start
  { name: /^(?:pnpm|yarn)$/, folder: /^(?:-C|--dir|--cwd)$/, valued: /^(?:-F|--filter)$/, uses: scripts(true) },
  // bun run build
  { name: /^bun$/, folder: /^--cwd$/, uses: ([verb, name]) => (verb === 'run' ? [['bin', name]] : []) },
  // make -C core build
  {
    name: /^g?make$/,
    folder: /^(?:-C|--directory)$/,
    file: /^(?:-f|--file)$/,
    uses(operands, options) {
      const targets = operands.filter((one) => !/=|^\d+$/.test(one))
      return has(options, /^(?:-f|--file)$/) ? [] : each('target', targets.length > 0 ? targets : [''])
    },
  },
  // just migrate
  { name: /^just$/, uses: ([name]) => [['recipe', name]] },
  // docker compose up -d db
  {
    name: /^(?:docker|podman)[- ]compose$/,
    file: /^(?:-f|--file)$/,
    uses: (_, options) => (has(options, /^(?:-f|--file|-p|--project-name)$/) ? [] : [['compose', '']]),
  },
  // python manage.py migrate
  {
    name: /^(?:node|tsx|python[\d.]*|ruby|php|perl|(?:ba|z)?sh)$/,
    uses: ([file = ''], options) => (/[./]/.test(file) && !has(options, /^-\w*[cemp]$/) ? [['path', file]] : []),
  },
  // pip install -r requirements/dev.txt
  { name: /^(?:pip[\d.]*|uv)$/, file: /^(?:-r|--requirements?)$/ },
  // source scripts/env.sh
  { name: /^(?:source|\.)$/, uses: ([file]) => [['path', file]] },
  // chmod +x scripts/build.sh
  { name: /^chmod$/, uses: ([, ...files]) => each('path', files) },
  // cp .env.example .env
  { name: /^(?:cp|mv)$/, uses: copies },
  // tee .npmrc
  { name: /^tee$/, uses: (files, options) => each(has(options, /^(?:-a|--append)$/) ? 'place' : 'write', files) },
  // mkdir -p tmp/cache
  { name: /^(?:mkdir|touch|rm)$/, uses: (files) => each('place', files) },
]

/** The start of a command after which another program follows. */
const RUNNER = /^(?:sudo|env|time|npx|(?:uv|poetry|pdm|pipenv) run|(?:bundle|pnpm|npm) exec|python[\d.]* -m)$/
/** A word with a variable, a pattern or a slot names no particular file. */
const NOT_LITERAL = /[$*?{`]/

/** Returns the uses of a line, in their order. */
export const usesOf = remembering(
  (line: string): readonly Use[] => {
    const uses: Use[] = []
    // The shell would read a placeholder as two redirections.
    visit(parse(line.replaceAll(/<[a-z-]+>/g, '$$V')), { folder: '.' }, uses)
    const literal = uses.filter(({ folder, name }) => !NOT_LITERAL.test(folder + name))
    // What follows `||` runs only if its file is missing.
    return line.includes('||')
      ? literal.map((use) => (use.kind === 'write' ? { ...use, kind: 'place' } : use))
      : literal
  },
  { charsMax: ITEM_LIMITS.commandMax, totalMax: 100_000 },
)

function visit(node: SyntaxNode, shell: { folder: string }, uses: Use[]): void {
  if (node.type !== 'Command') {
    const inner = node.type === 'Subshell' ? { ...shell } : shell
    return forEachChild(node, (child) => visit(child, inner, uses))
  }
  const words = withoutRunners(
    [node.name, ...node.args].flatMap((word) => (word ? (word.type === 'Word' ? word.value : word.text) : [])),
  )
  uses.push(...usesOfCommand(words, shell.folder), ...named(redirected(node), shell.folder))
  if (words[0] === 'cd') shell.folder = within(shell.folder, words[1] ?? '~')
}

function withoutRunners(words: readonly string[]): readonly string[] {
  if (/^\w+=/.test(words[0] ?? '')) return withoutRunners(words.slice(1))
  const length = [1, 2].find((count) => RUNNER.test(words.slice(0, count).join(' ')))
  return length === undefined ? words : withoutRunners(words.slice(length))
}

const REDIRECTED: Readonly<Record<string, UseKind>> = { '<': 'path', '>': 'write', '>|': 'write', '>>': 'place' }

const redirected = ({ redirects }: Command): Found =>
  redirects.flatMap((one) => {
    const kind = one.type === 'Redirect' && REDIRECTED[one.operator]
    return kind ? [[kind, one.target?.value] as const] : []
  })

function usesOfCommand(words: readonly string[], start: string): readonly Use[] {
  const [name = '', ...args] = words[1] === 'compose' ? [words.slice(0, 2).join(' '), ...words.slice(2)] : words
  if (name === 'cd') return named([['path', args[0]]], start)
  const own = name.includes('/') ? named([['path', name]], start) : []
  const program = PROGRAMS.find((one) => one.name.test(posix.basename(name)))
  if (!program) return own
  const [operands, options, files] = [[], [], []] as [string[], string[], string[]]
  let folder = start
  const rest = args.flatMap((word) => /^(--[\w-]+)=(.*)$/.exec(word)?.slice(1) ?? word).values()
  for (const word of rest) {
    ;(word.startsWith('-') ? options : operands).push(word)
    if (program.folder?.test(word)) folder = within(folder, rest.next().value ?? '.')
    else if (program.file?.test(word)) files.push(rest.next().value ?? '')
    else if (program.valued?.test(word)) rest.next()
  }
  return [...own, ...named([...each('path', files), ...(program.uses?.(operands, options) ?? [])], folder)]
}

const named = (found: Found, folder: string): readonly Use[] =>
  found.flatMap(([kind, name]) => (name === undefined ? [] : { kind, name, folder }))

/** Returns whether a path means the same in every folder. */
export const isAbsolute = (path: string): boolean => /^(?:[/~]|[A-Za-z]:)/.test(path)

/** Returns a path of a shell line as seen from the folder in which the line starts. */
export const within = (folder: string, path: string): string => (isAbsolute(path) ? path : posix.join(folder, path))
