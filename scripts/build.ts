/**
 * Bundles the sources into dist/, which needs no packages: the command line in small chunks that are loaded when a
 * command needs them, the workers, native modules of every system, the dashboard and Swagger UI.
 */
import {
  copyFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { isBuiltin } from 'node:module'
import { basename, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { setFlagsFromString } from 'node:v8'
import { build, type BuildOptions, type Plugin } from 'esbuild'
import { packOf, readEntries, readGuides } from '../src/answer/starter/index.ts'
import { ALONE, filesOfScript, FREQUENT, loadScript, runScript } from '../src/cli/frequent.ts'
import { sha256 } from '../src/common/index.ts'

const root = fileURLToPath(new URL('..', import.meta.url))
const outdir = new URL('../dist/', import.meta.url)
rmSync(outdir, { recursive: true, force: true })
mkdirSync(outdir)
// A node runs from a copy below the home folder, where `npm init` may have left a CommonJS package.json.
writeFileSync(new URL('package.json', outdir), '{"type":"module"}\n')
const knowledge = fileURLToPath(new URL('../knowledge/', import.meta.url))
const starter = packOf(readEntries(knowledge), readGuides(knowledge))
writeFileSync(new URL('starter.db', outdir), starter.file)
/** Leaves out the messages of zod in other languages, 300 kB that each process would load. */
const englishOnly: Plugin = {
  name: 'english-only',
  setup: (bundler) => bundler.onLoad({ filter: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({ contents: '' })),
}
/**
 * Imports only the used exports of Node.js modules. A plain import evaluates all exports, and so loads what few commands
 * need: readline for `node:fs`, workers for `node:util`, a WebSocket client of 14 MiB for `node:http`.
 */
const usedBuiltins: Plugin = {
  name: 'used-builtins',
  setup(bundler) {
    bundler.onResolve({ filter: /^(?:node:)?[a-z_\d/]+$/ }, ({ importer, kind, path }) =>
      kind === 'import-statement' && isBuiltin(path)
        ? {
            namespace: 'builtin',
            path,
            suffix: `?${sha256(relative(root, importer)).slice(0, 8)}`,
            sideEffects: false,
          }
        : undefined,
    )
    bundler.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: [
        `const all = process.getBuiltinModule('${path}'), get = (name) => all[name]`,
        'export default all',
        ...Object.keys(process.getBuiltinModule(path) ?? {}).map(
          (name, at) => `const e${at} = /* @__PURE__ */ get('${name}'); export { e${at} as ${name} }`,
        ),
      ].join('\n'),
    }))
  },
}
const YAML_MODULE = './yaml.cjs'
const forNode = {
  absWorkingDir: root,
  outdir: 'dist',
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  // esbuild would turn patterns with `\p{…}` into calls of `RegExp`, which are slow and stay even if unused.
  supported: { 'regexp-unicode-property-escapes': true },
  sourcemap: 'linked',
  sourcesContent: false,
  minifySyntax: true,
  minifyWhitespace: true,
  legalComments: 'none',
  external: ['pg-native'],
  define: { STARTER_SHA256: JSON.stringify(starter.hash), YAML_MODULE: JSON.stringify(YAML_MODULE) },
  // The CommonJS build of jsonc-parser loads its parts in a way that no bundler follows.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
  // CommonJS inside the bundle asks for node's own modules by require. Native modules are looked for relative to
  // __dirname: those of better-sqlite3 in ../prebuilds, those of classic-level in prebuilds.
  banner: {
    js: "const require = (name) => process.getBuiltinModule('node:module').createRequire(import.meta.url)(name); const __dirname = import.meta.dirname + '/level';",
  },
  metafile: true,
  logLevel: 'warning',
} satisfies BuildOptions

/** Sources that `main.ts` imports on demand, by the names of their built files. */
const parts: Record<string, string> = {}
const withoutParts: Plugin = {
  name: 'without-parts',
  setup: (bundler) =>
    bundler.onResolve({ filter: /\.ts$/ }, ({ kind, path, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined
      const name = basename(path, '.ts')
      if (name !== ALONE) parts[name] = join(resolveDir, path)
      return { external: true, path: `./${name}.js` }
    }),
}
// Built alone, so that it imports no shared file: the first import of a process takes 5 ms.
await build({ ...forNode, entryPoints: ['src/cli/main.ts'], plugins: [withoutParts] })

const program = await build({
  ...forNode,
  entryPoints: {
    ...parts,
    'knowledge-worker': 'src/node/storage/knowledge-worker.ts',
    'backup-worker': 'src/node/storage/backup-worker.ts',
    'requests-worker': 'src/node/storage/requests-worker.ts',
    'memory-worker': 'src/node/storage/memory/memory-worker.ts',
    'search-worker': 'src/node/storage/search-worker.ts',
    'reader-worker': 'src/node/reader-worker.ts',
  },
  splitting: true,
  plugins: [englishOnly, usedBuiltins],
})
const dist = fileURLToPath(outdir)
// `src/repository/project-file.ts` loads it without waiting, and only in a project that has a file.
await build({
  ...forNode,
  entryPoints: { [basename(YAML_MODULE, '.cjs')]: 'yaml' },
  outExtension: { '.js': '.cjs' },
  format: 'cjs',
  banner: {},
  minify: true,
})

/** Builds a script of `src/cli/frequent.ts`. `isLeftOut` gets the path of each import on demand. */
const buildScript = (name: string, entry: string, isLeftOut: (path: string) => boolean): Promise<unknown> =>
  build({
    ...forNode,
    entryPoints: { [basename(filesOfScript(name).source, '.js')]: entry },
    format: 'cjs',
    define: { ...forNode.define, 'import.meta.dirname': 'DIST' },
    banner: {
      js: "(function (DIST) { 'use strict'; const module = {}, __dirname = DIST + '/level', require = (name) => process.getBuiltinModule('node:module').createRequire(DIST + '/')(name);",
    },
    // Only code that no script reaches uses `import.meta.url`.
    logOverride: { 'empty-import-meta': 'silent' },
    footer: { js: 'return module.exports })' },
    plugins: [
      englishOnly,
      usedBuiltins,
      {
        name: 'left-out',
        setup: (bundler) =>
          bundler.onResolve({ filter: /\.ts$/ }, ({ kind, path }) =>
            kind === 'dynamic-import' && isLeftOut(path) ? { external: true } : undefined,
          ),
      },
    ],
  })

for (const verb of FREQUENT) {
  await buildScript(verb, 'src/cli/command-line.ts', (path) => !['./program.ts', `./verbs/${verb}.ts`].includes(path))
  // V8 would otherwise compile each function only at its first call.
  setFlagsFromString('--no-lazy')
  const script = loadScript(dist, verb)
  // Bytecode is accepted only with the flags that were set when it was saved.
  setFlagsFromString('--lazy')
  writeFileSync(join(dist, filesOfScript(verb).cache), script.createCachedData())
}
await buildScript(ALONE, 'src/cli/alone.ts', () => false)
// All its functions would take longer to load than the few that an answer needs take to compile.
const alone = loadScript(dist, ALONE)
runScript(alone, dist)
writeFileSync(join(dist, filesOfScript(ALONE).cache), alone.createCachedData())

const packages = fileURLToPath(new URL('../node_modules/', import.meta.url))
cpSync(join(packages, 'better-sqlite3/prebuilds'), join(dist, 'prebuilds'), { recursive: true })
// `scripts/install` compiles the module where the one from npm does not load.
const ownSqlite = join(packages, 'better-sqlite3/build/Release/better_sqlite3.node')
if (existsSync(ownSqlite)) copyFileSync(ownSqlite, join(dist, `prebuilds/${process.platform}-${process.arch}.node`))
for (const system of ['darwin-x64+arm64', 'linux-arm64', 'linux-x64', 'win32-x64'])
  cpSync(join(packages, 'classic-level/prebuilds', system), join(dist, 'level/prebuilds', system), {
    recursive: true,
  })
mkdirSync(join(dist, 'docs'))
for (const file of ['swagger-ui.css', 'swagger-ui-bundle.js'])
  copyFileSync(join(packages, '@fastify/swagger-ui/static', file), join(dist, 'docs', file))

// The dashboard: files with content hashes in their names, and the page that loads them.
const web = new URL('../web/', import.meta.url)
const { metafile } = await build({
  absWorkingDir: fileURLToPath(web),
  entryPoints: ['main.tsx', 'style.css'],
  outdir: '../dist/web',
  entryNames: '[name]-[hash]',
  chunkNames: '[name]-[hash]',
  bundle: true,
  splitting: true,
  format: 'esm',
  target: 'es2024',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  minify: true,
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
})
// esbuild refuses the modules of Node.js for a browser, but not its globals. A library may use one after `typeof`.
for (const file of Object.keys(metafile.outputs)) {
  const [used] = /\b(process|Buffer)\.\w+(?<!typeof \1.{0,200})/.exec(readFileSync(new URL(file, web), 'utf8')) ?? []
  if (used) throw new Error(`${basename(file)} of the dashboard uses ${used}, which only Node.js has`)
}
const urlOf = (source: string): string => {
  const [file = ''] = Object.entries(metafile.outputs).find(([, { entryPoint }]) => entryPoint === source) ?? []
  return `/dashboard/${basename(file)}`
}
const page = readFileSync(new URL('index.html', web), 'utf8')
writeFileSync(
  new URL('web/index.html', outdir),
  page.replace('{style}', urlOf('style.css')).replace('{script}', urlOf('main.tsx')),
)

/** Folders of all packages that the bundles contain. */
export const bundledPackages: ReadonlySet<string> = new Set(
  [program.metafile, metafile].flatMap(({ inputs }) =>
    Object.keys(inputs).flatMap((file) => /^(?:\.\.\/)?(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(file)?.[1] ?? []),
  ),
)

// The manifest for `src/cli/own-copy.ts` is written last.
const files = globSync('**/*', { cwd: dist })
  .filter((file) => !file.endsWith('.map') && statSync(join(dist, file)).isFile())
  .map((file) => file.replaceAll('\\', '/'))
  .sort()
// The bytecode of one source differs from build to build.
const hashes = files
  .filter((file) => !file.endsWith('.cache'))
  .map((file) => `${file} ${sha256(readFileSync(join(dist, file)))}`)
writeFileSync(join(dist, 'build.json'), JSON.stringify({ build: sha256(hashes.join('\n')).slice(0, 16), files }))
