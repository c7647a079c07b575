import { anyOf } from '../../common/index.ts'
import type { DraftOccurrence } from '../occurrence.ts'
import { STACK } from './frames.ts'
import { endOf } from './span.ts'

/** Files of runtimes, standard libraries and test runners, which appear in the stacks of unrelated errors. */
const RUNTIME =
  /^node:|^internal\/|^<|lib\/python[\d.]+\/(?!site-|dist-)|\/rustc\/|\/src\/(?:runtime|sync|testing|time)\/\w+\.go$|^_testmain|node_modules\/(?:jest-|@?vitest)|^ext:|^\.\/\w+\.jl$|\/std\/[\w/]+\.zig$|\/lib\/(?:system|pure)\/[\w/]+\.nim$|libsanitizer|libgfortran|^_ssl\.c$|kernel_require\.rb$|^(?:gen(?:_server|_statem)?|proc_lib|application_master|erl_eval)\.erl$|sysdeps|csu\//
/** Frames that name a module of the runtime or of a test library before their file: Julia, the JVM and Kotlin. */
const RUNTIME_FRAME =
  /^\s+@ (?:Base|Core)\b|^\s*at (?:app\/\/)?(?:java\.base\/|(?:java|jdk|sun|kotlin|(?:org\.)?junit|org\.(?:testng|assertj|hamcrest))\.)/
/** Files of installed packages. */
const INSTALLED =
  /node_modules|site-packages|dist-packages|\/gems\/|\.cargo\/|\/go\/pkg\/|\/usr\/(?:lib|local\/lib|share\/(?:php|perl))|\.p(?:xi|yx)$|\bvendor[/\\].*\.php$/
const FILE = String.raw`(?:[A-Za-z]:)?[^\s:("'|,]{1,300}\.[A-Za-z]\w{0,7}`
const PLACE = new RegExp(
  [
    // `File "a.py", line 3`
    String.raw`\bFile "(?<file>[^"\n]{1,300})", line (?<line>\d{1,7})`,
    // `a.js:3:1`, `(Cart.java:12)`, `in /srv/Cart.cs:line 14`
    String.raw`(?:^|[\s("'])(?:file://)?(?<file>${FILE}|\[worker eval\]):(?:line )?(?<line>\d{1,7})(?=[:)\s]|$)`,
    // `https://shop.example/a.js?t=1:3:1`, `webpack-internal:///(ssr)/./a.js:3:1`, `a.js?v=1:3:1`
    String.raw`[\s(](?:(?:https?|webpack(?:-internal)?)://[^\s/]{0,260}/(?:\([\w-]{1,40}\)/)?)?(?<file>${FILE})(?:\?[\w=&]{1,80})?:(?<line>\d{1,7}):\d`,
    // `at a.pl line 2`, `In a.sh line 3:`
    String.raw`(?: on| at|^In) (?<file>[^\s:]{1,200}) line (?<line>\d{1,7})`,
    // `a.nim(3, 5)`, `#0 a.php(3)`
    String.raw`^(?:#\d{1,3} )?(?<file>${FILE})\((?<line>\d{1,7})[,)]`,
    // `app/page.tsx (3:5) @ Page`
    String.raw`^(?<file>\S{1,300}\.[jt]sx?) \((?<line>\d{1,7}):\d{1,7}\) @ `,
    // Babel's `SyntaxError: a.js: Unexpected token (3:5)`
    String.raw`Error: (?<file>\S{1,300}\.[cm]?[jt]sx?): .{1,400} \((?<line>\d{1,7}):\d{1,7}\):?$`,
    // `a.scss 3:5  root stylesheet`
    String.raw`^\s*(?<file>${FILE}) (?<line>\d{1,7}):\d{1,7} {2}`,
    // `(a.erl, line 3)`, `{file,"a.erl"},{line,3}`
    String.raw`[("](?<file>[\w./-]{1,300}\.erl)(?:, line |"\},\{line,)(?<line>\d{1,7})`,
    // `At line 3 of file a.f90`
    String.raw`\bline (?<line>\d{1,7}) of (?:file )?(?<file>${FILE})`,
  ].join('|'),
)
/** Endings of host names: `db.internal:5432` looks like a file and a line. */
const HOST = /^[^/\\]*\.(?:com|org|net|io|dev|app|cloud|internal|local|localhost|svc|lan|test|example)$/
/** A test in Maven's summary: `CartTest.total:28` looks like a file and a line. */
const TEST_METHOD =
  /^(?:Test[A-Z][\w$>]*|[A-Z][\w$>]*(?:Tests?|IT)(?:\$\w+)?)\.(?!(?:[a-z]{1,3}|java|scala|swift|groovy)$)\w+$/
const LINES_MAX = 200
/** Number of lines around an error that are searched for its file. */
const LINES_ABOVE = 8
const LINES_BELOW = 5

interface Place {
  readonly file: string
  readonly line: number
  /** The function, if the frame names one. */
  readonly routine?: string | undefined
}
/** The function in a stack frame. Short names are those of minified code. */
const ROUTINE = anyOf([
  // Python and pytest
  /(?:", line \d+,|\.py:\d+:) in (?<name>\w{3,200}|<module>)$/,
  // JavaScript, the JVM and .NET; TAP leaves out the `at`.
  /^\s*(?:at |(?=\S{1,300} \((?:file:|[A-Z]:)?[/\\]))(?:async |new )?(?:[^\s(]{0,300}\.)?(?<name>[\w$]{3,200})(?: \[as \S{1,200}\])? ?\(/,
  // Vitest
  /^\s*❯ (?:\S{0,300}\.)?(?<name>[\w$]{3,200}) \S/,
  // Ruby
  /:in [`'](?:(?:block(?: \(\d{1,2} levels\))?|ensure|rescue) in ){0,3}(?:[\w:]{1,200}[#.])?(?<name>\w{3,200})[?!=]?'/,
  // Elixir
  /\.exs?:\d{1,7}: (?:anonymous fn\/\d in )?[\w.]{1,200}\.(?<name>\w{3,200})[?!]?\/\d/,
])
/** Go names the function in the line above its file. */
const GO_ROUTINE = /^\S{1,300}\.(?<name>\w{3,200})\(/

/** Returns the source locations in these lines, except those in the runtime. */
const placesIn = (lines: readonly string[]): readonly Place[] =>
  lines.flatMap((line, at) => {
    if (RUNTIME_FRAME.test(line)) return []
    const { file, line: row } = PLACE.exec(line.slice(0, 600))?.groups ?? {}
    if (file === undefined || [RUNTIME, HOST, TEST_METHOD].some((other) => other.test(file))) return []
    const frame = file.endsWith('.go') ? GO_ROUTINE.exec(lines[at - 1] ?? '') : ROUTINE.exec(line.slice(0, 600))
    return [{ file, line: Number(row), routine: frame?.groups?.['name'] }]
  })
/** Returns the source locations in the lines of an error, such as its stack. */
const placesWithin = (lines: readonly string[], { end, start }: DraftOccurrence): readonly Place[] =>
  placesIn(lines.slice(start, Math.min(end, start + LINES_MAX)))
export const basename = (file: string): string => file.split(/[/\\]/).at(-1) ?? file

/** The place that threw an error, in the user's code or in an installed package. */
export interface Thrower {
  /** The name of the file, without its folder. */
  readonly file: string
  /** Line and function, in the user's code only: those of a package change with its version. */
  readonly line?: number | undefined
  readonly routine?: string | undefined
}

/** Returns the place that threw an error; undefined if the text names none. */
export function throwerOf(lines: readonly string[], error: DraftOccurrence): Thrower | undefined {
  const innermost = placesWithin(lines, error).at(error.language === 'python' ? -1 : 0)
  const { file, line, routine } = innermost ?? error
  if (!file) return undefined
  return INSTALLED.test(file) ? { file: basename(file) } : { file: basename(file), line, routine }
}

/** The name in the path of a package of npm, Python, Ruby, Cargo or Composer. Packages may be nested: the last counts. */
const PACKAGE = new RegExp(
  String.raw`^.*(?:node_modules/(?<name>(?:@[\w.-]+/)?\w[\w.-]*)/|(?:site|dist)-packages/(?<name>\w+)|(?:/gems|/registry/src/[^/]+)/(?<name>[\w-]+?)-\d|vendor/(?<name>[\w.-]+/[\w.-]+)/.*\.php$)`,
)
/** The script with which pip starts an installed program. */
const LAUNCHER = /(?:^|\/)bin\/[\w-]+$|\.exe\/__main__\.py$/

/** Returns the package of each frame of a stack, innermost first; undefined for a frame of the project. */
export function packagesIn(stack: string, language: string | undefined): readonly (string | undefined)[] {
  // In JavaScript, a message may name the file that a tool was reading.
  const frames = stack.split('\n').filter((line) => language !== 'javascript' || STACK.test(line))
  const packages = frames.flatMap((line) => {
    const file = PLACE.exec(line.slice(0, 600))?.groups?.['file']?.replaceAll('\\', '/')
    if (file === undefined) return []
    // A package evaluates the templates and scripts of the project.
    const name = line.includes('(eval at ') ? undefined : PACKAGE.exec(file)?.groups?.['name']
    return name === undefined && (RUNTIME.test(file) || LAUNCHER.test(file)) ? [] : [name]
  })
  return language === 'python' ? packages.toReversed() : packages
}

/** The heading of pytest's next test, whose first frame follows directly in the short format. */
const NEXT_TEST = /^(?!_{1,80} .{1,300} _{1,80}$)/

/** Returns the innermost location of an error in the user's own code: within its lines, else below or above them. */
function ownPlace(lines: readonly string[], { end, language, start }: DraftOccurrence): Place | undefined {
  const userPlaces = (from: number, to: number): readonly Place[] =>
    placesIn(lines.slice(from, to)).filter(({ file }) => !INSTALLED.test(file))
  return (
    userPlaces(start, Math.min(end, start + LINES_MAX)).at(language === 'python' ? -1 : 0) ??
    userPlaces(end, endOf(lines, end, NEXT_TEST, LINES_BELOW))[0] ??
    userPlaces(Math.max(0, start - LINES_ABOVE), start).at(-1)
  )
}

/** Returns that location. An absolute path is cut to the file name, to keep the project's location private. */
export function placeOf(lines: readonly string[], error: DraftOccurrence): Partial<Place> {
  const { file, line, routine = error.routine } = ownPlace(lines, error) ?? {}
  if (file === undefined || line === undefined) return {}
  return { file: /^(?:[A-Za-z]:)?[/\\]/.test(file) ? basename(file) : file, line, routine }
}

/** Files that configure a whole project, and so fix an error wherever it is reported. */
const SETTINGS = [
  /(?:^|\/)\.[^/]+$|file$|(?:mix\.exs|meson\.build)$|\.(?:cabal|cfg|conf|gemspec|gradle|kts|sbt|ini|json|mod|properties|toml|txt|xml|ya?ml|\w+proj)$/i,
  // Code that is named as settings: `vite.config.ts`, but not `config/parser.ts` or `user_settings_view.py`.
  /(?:^|[/.-])(?:config|conf|conftest|(?:local_)?settings|setup(?:Tests)?)\.[\w.]{1,40}$/i,
  // Folders of settings: at the top of a project, as in Rails and Laravel, and that of Django.
  /^(?:[ab]\/)?config\/|(?:^|\/)settings\/(?:__init__|base|common|dev|local|prod|staging|test)[a-z]*\.py$/,
]
export const isSettings = (file: string): boolean => SETTINGS.some((pattern) => pattern.test(file))

/** Languages and their file extensions. The languages of one row share a runtime or a compiler, and so its errors. */
const GROUPS: readonly Readonly<Record<string, string>>[] = [
  {
    c: 'c h inc s',
    'c++': 'cc cpp cxx c++ hh hpp hxx inl ipp tcc tpp ino',
    cuda: 'cu cuh',
    'objective-c': 'm mm',
    swift: 'swift',
  },
  { java: 'java', kotlin: 'kt kts', scala: 'scala', groovy: 'groovy', clojure: 'clj cljc' },
  { javascript: 'js jsx cjs mjs vue svelte', typescript: 'ts tsx cts mts' },
  { elixir: 'ex exs', erlang: 'erl', gleam: 'gleam' },
  { csharp: 'cs' },
  { dart: 'dart' },
  { fortran: 'f f90 f95 f03' },
  { go: 'go' },
  { haskell: 'hs' },
  { julia: 'jl' },
  { lua: 'lua' },
  { nim: 'nim' },
  { ocaml: 'ml mli' },
  { perl: 'pl pm' },
  { php: 'php' },
  { protobuf: 'proto' },
  { python: 'py pyi pyx' },
  { r: 'r' },
  { ruby: 'rb' },
  { rust: 'rs' },
  { zig: 'zig' },
]

const BY_EXTENSION = new Map(
  GROUPS.flatMap(Object.entries<string>).flatMap(([language, extensions]) =>
    extensions.split(' ').map((extension) => [extension, language] as const),
  ),
)

/** Returns the language of a source file; undefined for other files. */
export const languageOf = (file = ''): string | undefined =>
  BY_EXTENSION.get(/\.([\w+]{1,6})$/.exec(file)?.[1]?.toLowerCase() ?? '')

/** Returns whether both languages are known, and have neither runtime nor compiler in common. */
export function languagesDiffer(a = '', b = ''): boolean {
  const [one, other] = [a, b].map((language) => GROUPS.find((group) => Object.hasOwn(group, language)))
  return one !== undefined && other !== undefined && one !== other
}
