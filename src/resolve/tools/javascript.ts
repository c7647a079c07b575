import { SPAN_LINES_MAX } from '../limits.ts'
import { WEIGHT } from '../occurrence.ts'
import { isFrame } from '../parse/frames.ts'
import {
  BUN_PROPERTY,
  type ContextReader,
  endOf,
  findAbove,
  findBelow,
  indexBelow,
  onlyAbove,
  type Tool,
} from '../parse/tool.ts'

const js = { family: 'javascript', language: 'javascript' } as const
const compiler = { ...js, isCompiler: true } as const
const RULE_NAME = String.raw`(?:\s{2,}(?<code>[@\w-]{1,60}(?:\/[\w-]{1,80}){0,3}))?`
/** Returns the pattern of a problem as Next.js prints those of ESLint. */
const nextLint = (level: string): RegExp =>
  new RegExp(String.raw`^(?<line>\d{1,7}):\d{1,7} {2}${level}: (?<message>\S.{0,800}?)\.?${RULE_NAME}$`)

/** Reads the location above the error: `ERROR in ./src/a.js 1:0-20`, or `./app/page.js:1:1`. */
const readLocationAbove: ContextReader = (draft, lines, at) => {
  const place = findAbove(
    lines,
    at,
    /^(?:ERROR(?:\[\w{1,80}\])? in |ModuleError: )?(\.{1,2}\/[^\s:]{1,300})(?:[ :](\d{1,7})[\d:-]*)?$/,
    2,
  )
  return place ? { ...draft, file: place[1], line: Number(place[2] ?? 0) || undefined } : draft
}
/** Reads an error of webpack with the paths that it tried, or the error of a loader below the headings of the loaders. */
const readModuleError: ContextReader = (draft, lines, at) => {
  const below = endOf(lines, at + 1, /^\w{1,40}Error: Module build failed \(.{1,300}\):$/, 4)
  // The loader of Less shows the source first.
  const carets = draft.message.includes('less-loader') ? indexBelow(lines, below, /^ *\^$/, 5) : undefined
  const row = carets === undefined ? below : endOf(lines, carets + 1, /^Less resolver error:$/, 1)
  const inner = /^Module build failed.*:$/.test(draft.message)
    ? /^(?!ERROR|at |webpack \d)[A-Za-z.#'].{3,400}/.exec(lines[row] ?? '')?.[0]
    : undefined
  const message = inner ? `Module build failed: ${inner}` : draft.message
  const end = endOf(lines, inner ? row : at + 1, /^(?!ERROR(?:\[\w{1,80}\])? in |webpack \d)./, 40)
  return readLocationAbove({ ...draft, message, end }, lines, at)
}
/** Codes with which Yarn goes on: peer dependencies, deprecated packages, skipped build scripts, changed packages. */
const YARN_WARNING = /^YN00(?:02|04|05|08|32|60|61|76|85|86)$/

/** Reads the file name that ESLint prints above its list of problems. */
const readFileHeading: ContextReader = (draft, lines, at) => {
  const head = lines.slice(Math.max(0, at - 300), at).findLast((line) => /^(?!\d{1,7}:\d)\S/.test(line))
  return {
    ...draft,
    file: head,
    ...(draft.message.startsWith('Parsing error: ') ? { code: 'parse' } : {}),
    // The rule is missing, not violated.
    ...(draft.message.startsWith('Definition for rule ') ? { code: undefined } : {}),
    end: at + 1,
  }
}
/** Reads the message below Biome's horizontal rule: `×` marks an error, `!` a warning. */
const readBiomeMessage: ContextReader = (draft, lines, at) => {
  const hit = findBelow(lines, at + 1, /^\s{0,40}([×x✖!⚠])\s{1,2}(\S.{2,600})/, 5)
  return (
    hit && {
      ...draft,
      message: hit[2] ?? '',
      weight: /[!⚠]/.test(hit[1] ?? '') ? WEIGHT.warning : draft.weight,
      end: endOf(lines, at + 1, /^(?!.*━{3})(?: {2}|$)/, SPAN_LINES_MAX),
    }
  )
}
/** Reads the reason below ESLint's `Oops!` and version lines. */
const readEslintCrash: ContextReader = (draft, lines, at) => {
  const next = lines.findIndex((line, row) => row > at && line !== '' && !/^ESLint: v?\d/.test(line))
  const message = lines[next] ?? ''
  return next < 0 || isFrame(lines[next + 1]) ? undefined : { ...draft, message, end: next + 1 }
}
/** Reads the reason below Nx's "Failed to process project graph" heading. */
const readNxReason: ContextReader = (draft, lines, at) =>
  draft.message.startsWith('Failed to process project graph')
    ? { ...draft, message: findBelow(lines, at + 1, /\S.{0,600}/, 3)?.[0] ?? draft.message, end: at + 3 }
    : draft
/** Reads a thrown value that is not an `Error`. */
const readThrownValue: ContextReader = (draft, lines, at) => {
  const above = lines.slice(Math.max(0, at - 24), at)
  const caret = above.findLastIndex((line) => /^\s{0,40}\^+$/.test(line))
  const text = above
    .slice(caret + 1)
    .filter((line) => line !== '')
    .join(' ')
  const value = (name: string): string | undefined =>
    new RegExp(String.raw`\b${name}: '([^'\n]{1,400})'`).exec(text)?.[1]
  return caret < 0 || text === '' || /\sat |\(Use `node|^\[\w{0,40}Error: /.test(text)
    ? undefined
    : { ...draft, type: 'thrown', message: value('message') ?? text.slice(0, 600), code: value('code') }
}
/** Reads an error of Bun, which prints the properties between message and stack, aligned at their colons. */
const readBunError: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^ {0,20}\w{1,20}: \S/, 10)
  const code = /^ {0,20}code: "(\w{1,80})"$/.exec(lines[end - 1] ?? '')?.[1]
  if (code === undefined || !BUN_PROPERTY.test(lines[at + 1] ?? '')) return undefined
  const type = draft.type?.replace(/^e/, 'E') ?? 'Error'
  return {
    ...draft,
    tool: 'node',
    type,
    code,
    weight: WEIGHT.stack,
    end: endOf(lines, end, /^$|^\s+at /, SPAN_LINES_MAX),
  }
}
/** Reads the message below a Jest `●` heading, unless it is an exception or a TypeScript error. */
const readJestFailure: ContextReader = (draft, lines, at) => {
  // Other programs, such as Nuxt, list their steps with this bullet, directly below each other.
  const mayBeStep = /^● (?!Test suite |.* › )/.test(lines[at] ?? '')
  if (mayBeStep && /^● .*\n● /m.test(lines.slice(Math.max(0, at - 20), at + 20).join('\n'))) return undefined
  const next = indexBelow(lines, at + 1, /^\s*(?!● )\S/, 8)
  if (next === undefined) return undefined
  // A sentence may go on in the next lines.
  const goesOn = /^ +(?!at )[a-z]+ [a-z]+ [a-z]/.test(lines[next + 1] ?? '')
  const rows = lines.slice(next, goesOn ? endOf(lines, next, /\S/, 4) : next + 1).map((row) => row.trim())
  const message = rows.join('\n').replace(/ \/\/ [\w. ]{1,60}$/, '')
  if (/^[\w$.]*(?:Error|Exception)(?: \[\w+\])?: | error TS\d|^The error below /.test(message)) return undefined
  // Node.js prints the place and the source line above the exception.
  if (/^\S{1,300}:\d{1,7}$/.test(message)) return undefined
  const type = /● ([A-Z][\w ]{1,60}):$/.exec(lines.slice(at, next).findLast((line) => line.trim() !== '') ?? '')?.[1]
  // This message is only Jest's advice; the actual error follows it, with a stack.
  const weight = message.startsWith('Jest encountered an unexpected')
    ? WEIGHT.labelled - 6
    : type?.endsWith('Warning')
      ? WEIGHT.warning
      : WEIGHT.stack - 1
  return {
    ...draft,
    message,
    type,
    weight,
    end: weight < WEIGHT.stack - 1 ? next + 1 : endOf(lines, next + 1, /^(?!\s*● )(?:\s|$)/, 60),
  }
}

/** TypeScript, linters, test runners, bundlers, Node.js and its package managers. */
export const javascript: readonly Tool[] = [
  {
    ...compiler,
    names: 'tsc typescript ts-node tsx',
    standalone: 'tsc',
    versions: { typescript: /^Version <V>$|\btypescript@<V>/ },
    language: 'typescript',
    errors: [
      /^\s*(?<file>\S[^(\n]{0,300}?\.(?:[cm]?[jt]sx?|vue|svelte|astro))(?:\((?<line>\d+),\d+\):|:(?<line>\d+):\d+ -) error ?(?:(?<code>TS\d{4,5})|ts\((?<code>\d{4,5})\))?: (?<message>.*)$/,
      /(?:^|\s|\W)(?:error|ERROR|plugin-typescript)\]? ?(?:in \S+ )?(?<code>TS\d{4,5}): (?<message>.*?)(?: \[plugin [\w:@/-]{1,80}\])?$/,
      /^\s*(?:\[\w+\] )?(?<code>TS\d{4,5})(?: \[ERROR\])?: (?<message>.*)$/,
      /^(?<message>.{3,600}?)\.? {0,4}ts\((?<code>\d{4,5})\)/,
      // Next.js and svelte-check leave out the code.
      /^Error: (?<message>.{3,2000}) \(ts\)$/,
      [/^\s{0,40}Type error: (?<message>.{1,2000})/, readLocationAbove],
    ],
  },
  {
    ...compiler,
    names: 'eslint',
    standalone: 'eslint',
    versions: { eslint: /^ESLint: <V>/ },
    aside: /^Error: |\. Allowed unused .*/g,
    errors: [
      [
        new RegExp(
          String.raw`^\s*(?:Line )?(?<line>\d{1,7}):\d{1,7}(?:\s+(?:error|✖)|(?<=Line \S{3,15}):)\s+(?<message>\S.{0,800}?)${RULE_NAME}$`,
        ),
        readFileHeading,
      ],
      [nextLint('Error'), readFileHeading],
      // The formats `compact` and `unix`
      /^(?<file>\S{1,300}): line (?<line>\d{1,7}), col \d{1,7}, [Ee]rror - (?<message>\S.{0,800}?)\.? \((?<code>[@\w/-]{2,140})\)$/,
      /^(?<file>\S{1,300}):(?<line>\d{1,7}):\d{1,7}: (?<message>\S.{0,800}?)\.? \[Error\/(?<code>[@\w/-]{2,140})\]$/,
      // The hover of VS Code, whose parentheses may not be copied.
      /^(?<message>\S.{2,600}?[.?]) ?eslint ?\(?(?<code>[@\w-]{2,60}(?:\/[\w-]{1,80}){0,3})\)?$/,
      [/^Oops! Something went wrong! :\($/, readEslintCrash],
      /^(?:Error: )?(?<message>(?:ESLint couldn't (?:find|determine)|Invalid option '--|No files matching the pattern|ESLint configuration in .{1,200} is invalid|Failed to load (?:plugin|parser|config) ').{0,400})/,
    ],
    warnings: [
      [nextLint('Warning'), readFileHeading],
      [
        new RegExp(String.raw`^\s*(?<line>\d{1,7}):\d{1,7} +warning +(?<message>\S.{0,800}?)${RULE_NAME}$`),
        readFileHeading,
      ],
    ],
  },
  {
    ...compiler,
    names: 'prettier',
    standalone: 'prettier',
    errors: [
      /^(?:\[error\] )?(?<file>[^\s:[][^:\n]{0,300}\.\w{1,12}): (?<type>\w{0,40}Error): (?<message>.{3,400}?)(?: \((?<line>\d{1,7}):\d{1,7}\))?$/,
      /^\[error\] (?<message>(?:No (?:parser|files|supported)|Invalid configuration|Couldn't|Cannot|Explicitly specified|\S{1,200}\.\w{1,12}:\s).{0,400})/,
    ],
    weak: [[/^(?:\[warn\] )?(?<message>Code style issues found in .{1,60}\. )/, 'Code style issues found']],
  },
  {
    ...compiler,
    names: 'markdownlint markdownlint-cli2',
    errors: [
      /^(?<file>[^\s:]{1,300}):(?<line>\d{1,7})(?::\d{1,7})? (?:error )?(?<code>MD\d{3})\/\S{1,120} (?<message>[^[]{3,300})/,
    ],
  },
  {
    ...compiler,
    names: 'commitlint',
    errors: [/^✖ {3}(?=Please add rules|.*[a-z]\]$)(?<message>\S.{3,400}?)(?: \[(?<code>[a-z]+(?:-[a-z]+)+)\])?$/],
  },
  {
    ...compiler,
    names: 'biome',
    errors: [
      [
        /^(?: {1,3}at )?(?<file>[^\s:]{1,300})(?::(?<line>\d{1,7}):\d{1,7})? (?<code>(?:lint|assist|suppressions|fs|parse|format|syntax|configuration|organizeImports|deserialize|internalError)[\w/]{0,80})(?: {2}FIXABLE)? +━{3,}/,
        readBiomeMessage,
      ],
    ],
    wrappers: [/^ {2}× (?<message>Some (?:errors|warnings) were emitted .*)$/],
  },
  {
    ...compiler,
    names: 'jest mocha ava tap playwright',
    errors: [
      /^\s*(?:● {2})?(?<message>No tests? (?:files )?found, exiting with code 1|process\.exit called with .{1,20})/,
      /^Jest: (?<message>.{1,300} coverage threshold for .{1,60} not met.*|Coverage for .{1,60} does not meet .*)$/,
      [
        /^\s*● (?!Console| ?\((?:SSG|ISR)\)|\S{1,120}\.(?:service|socket|timer|mount|target|slice|scope)\b).{1,400}$/,
        readJestFailure,
      ],
    ],
  },
  // Vitest's summary of a failed test, which is all that its standard output has.
  {
    ...compiler,
    names: 'vitest',
    weak: [
      [
        /^ {3,12}→ (?<message>\S.{3,600}?)(?: \/\/ [\w. ]{1,60})?$/,
        (draft, lines, at) => findAbove(lines, at, /^\s+[❯×] /, 1) && draft,
      ],
    ],
    wrappers: [/^⎯{2,80} (?<message>Failed (?:Suites|Tests) \d+) ⎯{2,80}$/],
  },
  { ...js, names: 'mocha', errors: [/^Error: (?<message>No test files found: .{1,300})/] },
  {
    ...compiler,
    names: 'jasmine',
    errors: [
      [
        /^ {2}Message:$/,
        (draft, lines, at) => {
          const message = /^ {4}(Expected .*)/.exec(lines[at + 1] ?? '')?.[1]
          return message ? { ...draft, message, end: endOf(lines, at + 1, /^ {2}(?!Message:)/, 60) } : undefined
        },
      ],
    ],
  },
  {
    ...compiler,
    names: 'node:test',
    errors: [
      // The reason why a test was cancelled.
      /^ {2}'(?<message>(?:test timed out after|test did not finish before|Promise resolution is still) .{1,200})'$/,
      // The YAML block below `not ok`.
      [
        /^\s+error: (?:(['"`])(?<message>.{3,400})\1|\|-)$/,
        (draft, lines, at) => {
          const end = endOf(lines, at + 1, /^(?!\s*\.{3}$)(?:\s|$)/, 60)
          const below = (field: RegExp): string | undefined => findBelow(lines, at + 1, field, end - at - 1)?.[1]
          return {
            ...draft,
            end,
            message: draft.message || (lines[at + 1] ?? '').trim(),
            type: below(/^\s+name: '(\w{1,80})'$/),
            // The runner gives its own code to an error that has none.
            code: below(/^\s+code: '(?!ERR_TEST_FAILURE)(\w{1,80})'$/),
          }
        },
      ],
    ],
  },
  {
    ...compiler,
    names: 'angular ng ngc',
    aside: / \[plugin angular-compiler\]/g,
    errors: [
      /^(?:Error: |ERROR in )?(?<file>\S{1,300}):(?<line>\d+):\d+ - error (?<code>NG\d{4}): (?<message>.*)$/,
      // The compiler under esbuild, and the exception for a missing provider.
      /(?:\berror|\[ERROR\]|ɵNotFound:) (?<code>NG\d{4}): (?<message>.*)$/,
    ],
  },
  {
    ...compiler,
    names: 'less lessc',
    errors: [
      /^(?<type>[A-Z][a-z]{1,20}Error): (?<message>.{3,2000}?) in (?<file>\S{1,300}\.less) on line (?<line>\d{1,7}), column \d{1,7}:$/,
    ],
  },
  {
    ...compiler,
    names: 'esbuild',
    errors: [
      // Angular names its plugin after every error and warning, so that name tells nothing apart.
      /^\s{0,40}[✘✗X] \[ERROR\] (?<message>.*?)(?: \[(?:plugin angular-compiler|(?<type>plugin [\w:@/-]{1,80}))\])?$/,
      /^(?<file>\S.{0,300}?\.(?:[cm]?[jt]sx?|css)):(?<line>\d{1,7}):\d{1,7}: ERROR: (?<message>.{3,600})$/,
    ],
    warnings: [/^\s{0,40}▲ \[WARNING\] (?<message>.*?)(?: \[plugin [\w:@/-]{1,80}\])?$/],
  },
  {
    ...compiler,
    names: 'next',
    errors: [
      [
        /^\s{0,40}(?:> )?(?:⨯ )?\[?(?:Error: )?(?:> )?(?<message>(?:You're importing a |Couldn't find any `|Could not find a production build|Invalid next\.config|.{0,120} is not a valid (?:Page|Route) export|Export \S{1,200} doesn't exist in target module|Page ".{1,200}" (?:is missing|has an invalid)).{0,500})/,
        readLocationAbove,
      ],
    ],
  },
  {
    ...compiler,
    names: 'webpack rspack rsbuild',
    wording: [[/^(Module not found: )(?=Can't resolve \S{1,300} in )/, '$1Error: ']],
    errors: [
      /^\[webpack-cli\] (?:✖ )?(?<message>Invalid (?:configuration|options) object\. .{1,200} API schema\.)$/,
      [
        /^\s{0,40}(?:\[\w[\w-]{0,20}\] |Error: |× (?=Module not))?(?<message>Module (?:not found|parse failed|build failed)(?::| \().*)$/,
        readModuleError,
      ],
    ],
  },
  {
    ...js,
    names: 'node nodejs javascript swc babel deno',
    versions: { node: /^(?:Node\.js|node) <V>$|\bnode(?:js)? version <V>\b/ },
    errors: [
      // t3-env and envalid list the variables, before an exception without them.
      [
        /^(?:❌| ) ?(?<message>(?:Invalid|Missing) environment variables:)/,
        (draft, lines, at) => {
          const [name] = findBelow(lines, at, /\b[A-Z][A-Z\d_]{2,80}\b/, 10) ?? []
          return name ? { ...draft, message: `${draft.message} '${name}'`, weight: WEIGHT.stack + 2 } : undefined
        },
      ],
      /(?<type>FATAL) ERROR: .{1,200} - (?<message>JavaScript heap out of memory)/,
      /^(?:\s*FATAL ERROR: |# Fatal error in )(?<message>.{3,300})$/,
      // A native module for another version, printed without its stack.
      [
        /Error: (?<message>The module '[^']{1,400}')$/,
        (draft, lines, at) => {
          const end = endOf(lines, at + 1, /^(?:was compiled|NODE_MODULE_VERSION)/, 3)
          return { ...draft, message: [draft.message, ...lines.slice(at + 1, end)].join('\n'), end }
        },
      ],
      [/--trace-uncaught|^Node\.js v\d/, readThrownValue],
    ],
    warnings: [/^\(node:\d+\) (?:\[(?<code>DEP\d{4})\] )?(?<type>\w*Warning): (?<message>.*)$/],
  },
  {
    ...js,
    names: 'pnpm pnpx',
    errors: [/(?<code>ERR_PNPM_[A-Z0-9_]{1,80})[\]\s:\u2009\u202f]{1,9}(?<message>\S.*)$/],
    wrappers: [
      [
        /^Error: (?<message>ERR_PNPM_EXECUTOR_LIFECYCLE_SCRIPT_FAILED)$/,
        (draft, lines, at) => ({ ...draft, end: endOf(lines, at + 1, /^$|^ {2}/, 8) }),
      ],
      /ERR_PNPM_RECURSIVE_RUN_FIRST_FAIL\W{1,9}?(?<message>[@\w].*)$/,
      /^(?!npm )(?<message>.{0,80}(?:ELIFECYCLE|Command failed with exit code \d).*|error: script "[^"]{1,100}" (?:exited with code|was terminated by) .*)$/,
    ],
  },
  {
    ...js,
    names: 'yarn yarnpkg corepack',
    aside: /^An unexpected error occurred: "|"\.$/g,
    wording: [[/^(\S{1,200})@unknown(?= can't)/, "'$1'"]],
    errors: [
      // These codes are headings and progress. The details of a failed request do not name the package.
      [
        /➤ (?<code>YN(?!0000|0007|0013|0050)\d{4}): (?![│ ]*(?:Request |Response |Package not found$))(?:[│└┌] )?(?<message>.*)$/,
        (draft) => (YARN_WARNING.test(draft.code ?? '') ? { ...draft, weight: WEIGHT.warning } : draft),
      ],
      /^(?:error |(?=\S{1,200}@\d\S{0,60}: The engine))(?<message>(?:Couldn't find|An unexpected error|Command "|Your lockfile|Error: |Incorrect integrity|Failed to|Received malformed|Package "|Workspaces can|Cannot find|No command|\S{1,200}@\S{1,80}: The engine|Integrity check|Extracting tar|Outdated lockfile|Unexpected |https?:|\/\S{1,300}: Command failed|Missing |Did you mean|Invalid |This module).{0,400})/,
    ],
  },
  {
    ...compiler,
    names: 'nx lerna',
    errors: [/^(?<tool>lerna) ERR! (?<code>E[A-Z]{3,30}) (?<message>\S.{3,600})/],
    weak: [
      [/^ ?(?:> {1,2})?NX {3}(?!Running|Ran |Success|Generating|Falling)(?<message>\S.{3,600})/, readNxReason],
      /^(?:lerna )?ERR! [a-z-]{3,30} (?<message>[A-Z].{8,600})/,
    ],
  },
  {
    ...js,
    names: 'bun',
    errors: [
      /^error: (?<message>(?:GET https?:|\S{1,200} failed to resolve|Script not found|Module not found "|Cannot find (?:package|module) (?:"|'\S{1,300}' from ')|No version matching|lockfile had changes|Could not resolve: "|Workspace dependency|Unexpected |Expected (?!a JavaScript)|expect\(|Unterminated |Invalid (?:Bun|lockfile)|Missing ["']|bun ).{0,400})/,
      [/^(?:(?<type>\w{0,40}[Ee]rror): |(?=E[A-Z]{3,20}: ))(?<message>.{3,600})$/, readBunError],
      /^(?<message>The following filters did not match any test files)/,
    ],
  },
  {
    ...js,
    names: 'deno',
    errors: [
      /^error: Uncaught (?:\(in promise\) )?(?<type>[A-Z]\w{2,80}): (?<message>.*)$/,
      [/^error\[(?<code>[a-z]+(?:-[a-z]+)+)\]: (?<message>.*)$/, onlyAbove(/^\s*--> .*\.[cm]?[jt]sx?:/)],
    ],
  },
  {
    ...js,
    names: 'node-gyp gyp',
    errors: [
      [
        /^gyp ERR! stack (?<type>\w{0,40}Error): (?:`gyp` )?(?<message>.{3,400})/,
        (draft) =>
          /failed with exit code/.test(draft.message)
            ? { ...draft, weight: WEIGHT.wrapper + 5, wrapper: true }
            : draft,
      ],
      /^gyp: (?!command not found)(?<message>.{3,400}?)(?: \(cwd: [^)]{1,300}\))?(?: while .*)?$/,
    ],
    weak: [
      /^gyp ERR! find (?<type>Python|VS) (?<message>(?:You need to install|Could not|could not find|not found).{0,300})/,
    ],
  },
]
