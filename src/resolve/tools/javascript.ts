import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules } from '../parse/tool.ts'
import { NEXT_LINE, NEXT_TEXT, ONE_LINE } from './shared.ts'

const js = { family: 'javascript', language: 'javascript' } as const
const compiler = { ...js, isCompiler: true } as const
const RULE_NAME = String.raw`(?:\s{2,}(?<code>[@\w-]{1,60}(?:\/[\w-]{1,80}){0,3}))?`
const NEXT_PLACE = String.raw`^(?<line>\d{1,7}):\d{1,7} {2}`
/** The location above an error: `ERROR in ./src/a.js 1:0-20`, or `./app/page.js:1:1`. */
const PLACE_ABOVE: Near = {
  above: 2,
  pattern:
    /^(?:ERROR(?:\[\w{1,80}\])? in |ModuleError: )?(?<file>\.{1,2}\/[^\s:]{1,300})(?:[ :](?<line>\d{1,7})[\d:-]*)?$/,
}
/** ESLint prints the name of a file above its problems. */
const IN_LIST = {
  block: ONE_LINE,
  read: [{ above: 300, last: true, pattern: /^(?!\d{1,7}:\d)(?<file>\S.*)/ }],
} as const
const BIOME_HEADING =
  /^(?: {1,3}at )?(?<file>[^\s:]{1,300})(?::(?<line>\d{1,7}):\d{1,7})? (?<code>(?:lint|assist|suppressions|fs|parse|format|syntax|configuration|organizeImports|deserialize|internalError)[\w/]{0,80})(?: {2}FIXABLE)? +━{3,}/
const BIOME_BLOCK = /^(?!.*━{3})(?: {2}|$)/
const JEST_HEADING =
  /^\s*● (?!Console| ?\((?:SSG|ISR)\)|\S{1,120}\.(?:service|socket|timer|mount|target|slice|scope)\b).{1,400}$/
/** The rest of a sentence of Jest. */
const JEST_SENTENCE = /^ +(?:(?!at )[a-z]+ [a-z]+ [a-z]|NODE_MODULE_VERSION).*/
const WEBPACK_LABEL = String.raw`^\s{0,40}(?:\[\w[\w-]{0,20}\] |Error: |× (?=Module not))?`
const WEBPACK_BLOCK = /^(?!ERROR(?:\[\w{1,80}\])? in |webpack \d)./

/** TypeScript, linters, test runners, bundlers, Node.js and its package managers. */
export const javascript: readonly ToolRules[] = [
  {
    ...compiler,
    names: 'tsc typescript ts-node tsx',
    standalone: 'tsc',
    versions: { typescript: /^Version <V>$|\btypescript@<V>/ },
    language: 'typescript',
    errors: [
      {
        pattern:
          /^\s*(?<file>\S[^(\n]{0,300}?\.(?:[cm]?[jt]sx?|vue|svelte|astro))(?:\((?<line>\d+),\d+\):|:(?<line>\d+):\d+ -) error ?(?:(?<code>TS\d{4,5})|ts\((?<code>\d{4,5})\))?: (?<message>.*)$/,
        example: "syn.ts(3,1): error TS1005: '}' expected.",
      },
      {
        pattern:
          /(?:^|\s|\W)(?:error|ERROR|plugin-typescript)\]? ?(?:in \S+ )?(?<code>TS\d{4,5}): (?<message>.*?)(?: \[plugin [\w:@/-]{1,80}\])?$/,
        example: "X [ERROR] TS2304: Cannot find name 'trip'. [plugin angular-compiler]",
      },
      {
        pattern: /^\s*(?:\[\w+\] )?(?<code>TS\d{4,5})(?: \[ERROR\])?: (?<message>.*)$/,
        example: "TS2322 [ERROR]: Type 'string' is not assignable to type 'number'.",
      },
      {
        pattern: /^(?<message>.{3,600}?)\.? {0,4}ts\((?<code>\d{4,5})\)/,
        example: "Could not find a declaration file for module 'slug'. ts(7016)",
      },
      // Next.js and svelte-check leave out the code.
      {
        pattern: /^Error: (?<message>.{3,2000}) \(ts\)$/,
        example: "Error: Property 'tax' does not exist on type 'Order'. (ts)",
      },
      {
        pattern: /^\s{0,40}Type error: (?<message>.{1,2000})/,
        read: [PLACE_ABOVE],
        example: "Type error: Cannot find name 'db'.",
      },
    ],
  },
  {
    ...compiler,
    names: 'eslint',
    standalone: 'eslint',
    versions: { eslint: /^ESLint: <V>/ },
    aside: /^Error: |\. Allowed unused .*/g,
    errors: [
      {
        pattern: /^\s*(?<line>\d{1,7}):\d{1,7}\s+error\s+(?<message>Parsing error: .{1,800})/,
        code: 'parse',
        ...IN_LIST,
        example: '  1:9  error  Parsing error: Unexpected token ;',
      },
      {
        pattern: new RegExp(
          String.raw`^\s*(?:Line )?(?<line>\d{1,7}):\d{1,7}(?:\s+(?:error|✖)|(?<=Line \S{3,15}):)\s+(?<message>\S.{0,800}?)${RULE_NAME}$`,
        ),
        ...IN_LIST,
        example: '  1:2  ✖  Empty block  block-no-empty',
      },
      {
        pattern: new RegExp(String.raw`${NEXT_PLACE}Error: (?<message>\S.{0,800}?)\.?${RULE_NAME}$`),
        ...IN_LIST,
        example: '8:1  Error: Empty block statement.  no-empty',
      },
      // The formats `compact` and `unix`
      {
        pattern:
          /^(?<file>\S{1,300}): line (?<line>\d{1,7}), col \d{1,7}, [Ee]rror - (?<message>\S.{0,800}?)\.? \((?<code>[@\w/-]{2,140})\)$/,
        example: "a.js: line 3, col 8, Error - 'totl' is not defined. (no-undef)",
      },
      {
        pattern:
          /^(?<file>\S{1,300}):(?<line>\d{1,7}):\d{1,7}: (?<message>\S.{0,800}?)\.? \[Error\/(?<code>[@\w/-]{2,140})\]$/,
        example: "a.js:3:8: 'totl' is not defined. [Error/no-undef]",
      },
      // The hover of VS Code, whose parentheses may not be copied.
      {
        pattern: /^(?<message>\S.{2,600}?[.?]) ?eslint ?\(?(?<code>[@\w-]{2,60}(?:\/[\w-]{1,80}){0,3})\)?$/,
        example: "'total' is not defined.eslintno-undef",
      },
      {
        pattern: /^Oops! Something went wrong! :\($/,
        only: [{ below: 6, pattern: /^(?!ESLint: v?\d)(?<message>\S.*)/ }],
        unless: { below: 6, pattern: /^\s+at / },
        example: 'Oops! Something went wrong! :(\nTypeError: prettier.resolveConfig.sync is not a function',
      },
      {
        pattern:
          /^(?:Error: )?(?<message>(?:ESLint couldn't (?:find|determine)|Invalid option '--|No files matching the pattern|ESLint configuration in .{1,200} is invalid|Failed to load (?:plugin|parser|config) ').{0,400})/,
        example: "ESLint couldn't find an eslint.config.js file.",
      },
    ],
    warnings: [
      {
        pattern: new RegExp(String.raw`${NEXT_PLACE}Warning: (?<message>\S.{0,800}?)\.?${RULE_NAME}$`),
        ...IN_LIST,
        example: "2:7  Warning: 'tray' is defined but never used.  no-unused-vars",
      },
      {
        pattern: new RegExp(String.raw`^\s*(?<line>\d{1,7}):\d{1,7} +warning +(?<message>\S.{0,800}?)${RULE_NAME}$`),
        ...IN_LIST,
        example: "  1:8  warning  'totl' is not defined  no-console",
      },
    ],
  },
  {
    ...compiler,
    names: 'prettier',
    standalone: 'prettier',
    errors: [
      {
        pattern:
          /^(?:\[error\] )?(?<file>[^\s:[][^:\n]{0,300}\.\w{1,12}): (?<type>\w{0,40}Error): (?<message>.{3,400}?)(?: \((?<line>\d{1,7}):\d{1,7}\))?$/,
        example: '[error] syn.js: SyntaxError: Unexpected token (1:11)',
      },
      {
        pattern:
          /^\[error\] (?<message>(?:No (?:parser|files|supported)|Invalid configuration|Couldn't|Cannot|Explicitly specified|\S{1,200}\.\w{1,12}:\s).{0,400})/,
        example: '[error] No parser could be inferred for file "/srv/shop/bu/x.zz".',
      },
    ],
    weak: [
      {
        pattern: /^(?:\[warn\] )?(?<message>Code style issues found in .{1,60}\. )/,
        message: 'Code style issues found',
        example: '[warn] Code style issues found in 2 files. Run Prettier with --write to fix.',
      },
    ],
  },
  {
    ...compiler,
    names: 'markdownlint markdownlint-cli2',
    errors: [
      {
        pattern:
          /^(?<file>[^\s:]{1,300}):(?<line>\d{1,7})(?::\d{1,7})? (?:error )?(?<code>MD\d{3})\/\S{1,120} (?<message>[^[]{3,300})/,
        example: 'R.md:2 error MD001/heading-increment Heading levels should only increment by one level at a time',
      },
    ],
  },
  {
    ...compiler,
    names: 'commitlint',
    errors: [
      {
        pattern: /^✖ {3}(?=Please add rules|.*[a-z]\]$)(?<message>\S.{3,400}?)(?: \[(?<code>[a-z]+(?:-[a-z]+)+)\])?$/,
        example: '✖   subject must not be sentence-case [subject-case]',
      },
    ],
  },
  {
    ...compiler,
    names: 'biome',
    errors: [
      {
        pattern: BIOME_HEADING,
        block: BIOME_BLOCK,
        only: [{ below: 3, pattern: /^\s{0,40}[×x✖]\s{1,2}(?<message>\S.{2,600})/ }],
        example: 'a.js:3:1 lint/suspicious/noDebugger ━━━\n  × This is an unexpected use of the debugger statement.',
      },
      {
        pattern: BIOME_HEADING,
        rank: WEIGHT.warning,
        block: BIOME_BLOCK,
        only: [{ below: 3, pattern: /^\s{0,40}[!⚠]\s{1,2}(?<message>\S.{2,600})/ }],
        example:
          'syn.js:1:7 lint/correctness/noUnusedVariables  FIXABLE  ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━\n  ! This variable a is unused.',
      },
    ],
    wrappers: [
      {
        pattern: /^ {2}× (?<message>Some (?:errors|warnings) were emitted .*)$/,
        example: '  × Some errors were emitted while running checks.',
      },
    ],
  },
  {
    ...compiler,
    names: 'jest mocha ava tap playwright',
    errors: [
      {
        pattern:
          /^\s*(?:● {2})?(?<message>No tests? (?:files )?found, exiting with code 1|process\.exit called with .{1,20})/,
        example: 'No tests found, exiting with code 1',
      },
      {
        pattern:
          /^Jest: (?<message>.{1,300} coverage threshold for .{1,60} not met.*|Coverage for .{1,60} does not meet .*)$/,
        example: 'Jest: Coverage for functions (50%) does not meet "global" threshold (80%)',
      },
      // This message is only advice; the actual error follows it, with a stack.
      {
        pattern: JEST_HEADING,
        rank: WEIGHT.labelled - 6,
        only: [{ below: 2, pattern: /^\s*(?<message>Jest encountered an unexpected.*)/ }],
        example: '  ● Test suite failed to run\n    Jest encountered an unexpected token',
      },
      {
        pattern: /^\s*● (?<type>[A-Z][\w ]{0,60}Warning):$/,
        rank: WEIGHT.warning,
        only: [NEXT_TEXT],
        example: '● Validation Warning:\n  Unknown option "moduleNameMapping" was found.',
      },
      {
        pattern: /^\s*● (?<type>[A-Z][\w ]{1,60}):$/,
        rank: WEIGHT.stack - 1,
        only: [NEXT_TEXT],
        join: JEST_SENTENCE,
        example: '● Validation Error:\n  Preset ts-jest not found.',
      },
      // An exception or an error of TypeScript below the heading is read by itself.
      {
        pattern: JEST_HEADING,
        rank: WEIGHT.stack - 1,
        block: /^(?!\s*● )(?:\s|$)/,
        only: [{ below: 2, pattern: /^ +(?!● )(?<message>\S.*?)(?: \/\/ [\w. ]{1,60})?$/ }],
        unless: {
          below: 2,
          pattern:
            /^\s*(?:[\w$.]*(?:Error|Exception)(?: \[\w+\])?: |The error below |(?:WARN|ERROR) |\S{1,300}:\d{1,7}$)| error TS\d/,
        },
        join: JEST_SENTENCE,
        example: '  ● Test suite failed to run\n    top level boom',
      },
    ],
  },
  // Vitest's summary of a failed test, which is all that its standard output has.
  {
    ...compiler,
    names: 'vitest',
    weak: [
      {
        pattern: /^ {3,12}→ (?<message>\S.{3,600}?)(?: \/\/ [\w. ]{1,60})?$/,
        only: [{ above: 1, pattern: /^\s+[❯×] / }],
        example: '  × oven > heats 3ms\n    → expected 180 to be 200 // Object.is equality',
      },
    ],
    wrappers: [
      {
        pattern: /^⎯{2,80} (?<message>Failed (?:Suites|Tests) \d+) ⎯{2,80}$/,
        example: '⎯⎯⎯⎯⎯⎯⎯ Failed Tests 1 ⎯⎯⎯⎯⎯⎯⎯',
      },
    ],
  },
  {
    ...js,
    names: 'mocha',
    errors: [
      {
        pattern: /^Error: (?<message>No test files found: .{1,300})/,
        example: 'Error: No test files found: "mo/none.js"',
      },
    ],
  },
  {
    ...compiler,
    names: 'jasmine',
    errors: [
      {
        pattern: /^ {2}Message:$/,
        block: /^ {2}(?!Message:)/,
        only: [{ below: 1, pattern: /^ {4}(?<message>Expected .*)/ }],
        example: '  Message:\n    Expected 3 to be 4.',
      },
    ],
  },
  {
    ...compiler,
    names: 'node:test',
    errors: [
      // The reason why a test was cancelled.
      {
        pattern:
          /^ {2}'(?<message>(?:test timed out after|test did not finish before|Promise resolution is still) .{1,200})'$/,
        example: "  'test timed out after 50ms'",
      },
      // The YAML block below `not ok`.
      {
        pattern: /^\s+error: (?:(['"`])(?<message>.{3,400})\1|\|-)$/,
        block: /^(?!\s*\.{3}$)(?:\s|$)/,
        read: [
          { after: /^\s+error: \|-$/, pattern: NEXT_LINE.pattern },
          { pattern: /^\s+name: '(?<type>\w{1,80})'$/ },
          { pattern: /^\s+code: '(?!ERR_TEST_FAILURE)(?<code>\w{1,80})'$/ },
        ],
        example: "  error: 'test timed out after 20ms'",
      },
    ],
  },
  {
    ...compiler,
    names: 'angular ng ngc',
    aside: / \[plugin angular-compiler\]/g,
    errors: [
      {
        pattern:
          /^(?:Error: |ERROR in )?(?<file>\S{1,300}):(?<line>\d+):\d+ - error (?<code>NG\d{4}): (?<message>.*)$/,
        example: "src/app/cart.html:4:25 - error NG8001: 'shop-line' is not a known element:",
      },
      // The compiler under esbuild, and the exception for a missing provider.
      {
        pattern: /(?:\berror|\[ERROR\]|ɵNotFound:) (?<code>NG\d{4}): (?<message>.*)$/,
        example: "✘ [ERROR] NG8001: 'shop-line' is not a known element: [plugin angular-compiler]",
      },
    ],
  },
  {
    ...compiler,
    names: 'less lessc',
    errors: [
      {
        pattern:
          /^(?<type>[A-Z][a-z]{1,20}Error): (?<message>.{3,2000}?) in (?<file>\S{1,300}\.less) on line (?<line>\d{1,7}), column \d{1,7}:$/,
        example: 'NameError: variable @brand is undefined in /srv/billing/invoice.less on line 8, column 19:',
      },
    ],
  },
  {
    ...compiler,
    names: 'esbuild',
    errors: [
      // Angular names its plugin after every error and warning, so that name tells nothing apart.
      {
        pattern:
          /^\s{0,40}[✘✗X] \[ERROR\] (?<message>.*?)(?: \[(?:plugin angular-compiler|(?<type>plugin [\w:@/-]{1,80}))\])?$/,
        example: '✘ [ERROR] Could not resolve "./nope"',
      },
      {
        pattern: /^(?<file>\S.{0,300}?\.(?:[cm]?[jt]sx?|css)):(?<line>\d{1,7}):\d{1,7}: ERROR: (?<message>.{3,600})$/,
        example: 'src/cart.ts:3:7: ERROR: Expected ";" but found "total"',
      },
    ],
    warnings: [
      {
        pattern: /^\s{0,40}▲ \[WARNING\] (?<message>.*?)(?: \[plugin [\w:@/-]{1,80}\])?$/,
        example:
          '▲ [WARNING] NG8113: HistoryPanel is not used within the template of Wallet [plugin angular-compiler]',
      },
    ],
  },
  {
    ...compiler,
    names: 'next',
    errors: [
      {
        pattern:
          /^\s{0,40}(?:> )?(?:⨯ )?\[?(?:Error: )?(?:> )?(?<message>(?:You're importing a |Couldn't find any `|Could not find a production build|Invalid next\.config|.{0,120} is not a valid (?:Page|Route) export|Export \S{1,200} doesn't exist in target module|Page ".{1,200}" (?:is missing|has an invalid)).{0,500})/,
        read: [PLACE_ABOVE],
        example:
          "Error: Could not find a production build in the '.next' directory. Try building your app with 'next build' before starting the production server. https://nextjs.org/docs/messages/production-start-no-build-id",
      },
    ],
  },
  {
    ...compiler,
    names: 'webpack rspack rsbuild',
    wording: [[/^(Module not found: )(?=Can't resolve \S{1,300} in )/, '$1Error: ']],
    errors: [
      {
        pattern:
          /^\[webpack-cli\] (?:✖ )?(?<message>Invalid (?:configuration|options) object\. .{1,200} API schema\.)$/,
        example:
          '[webpack-cli] Invalid configuration object. Webpack has been initialized using a configuration object that does not match the API schema.',
      },
      // The loader of Less shows the source first.
      {
        pattern: new RegExp(`${WEBPACK_LABEL}(?<message>Module build failed).*less-loader.*:$`),
        block: WEBPACK_BLOCK,
        only: [{ below: 8, last: true, after: /^ *\^$|^Less resolver error:$/, pattern: /^(?<reason>\S.*)/ }],
        read: [PLACE_ABOVE],
        example: 'Module build failed (from less-loader):\n  ^\nVariable @brand is undefined',
      },
      // The error of a loader stands below the headings of the loaders.
      {
        pattern: new RegExp(`${WEBPACK_LABEL}(?<message>Module build failed).*:$`),
        block: WEBPACK_BLOCK,
        only: [
          {
            below: 4,
            pattern: /^(?!ERROR|at |webpack \d|\w{1,40}Error: Module build failed \()(?<reason>[A-Za-z.#'].{3,400})/,
          },
        ],
        read: [PLACE_ABOVE],
        example: 'Module build failed (from ./node_modules/less-loader/dist/cjs.js):\na { color: @primary; }',
      },
      {
        pattern: new RegExp(
          String.raw`${WEBPACK_LABEL}(?<message>Module (?:not found|parse failed|build failed)(?::| \().*)$`,
        ),
        block: WEBPACK_BLOCK,
        read: [PLACE_ABOVE],
        example: 'Module parse failed: Unexpected token (1:10)',
      },
    ],
  },
  {
    ...js,
    names: 'node nodejs javascript swc babel deno',
    versions: { node: /^(?:Node\.js|node) <V>$|\bnode(?:js)? version <V>\b/ },
    errors: [
      // t3-env and envalid list the variables, before an exception without them.
      {
        pattern: /^(?:❌| ) ?(?<message>(?:Invalid|Missing) environment variables:)/,
        rank: WEIGHT.stack + 2,
        message: "$<message> '$<name>'",
        only: [{ pattern: /\b(?<name>[A-Z][A-Z\d_]{2,80})\b/ }],
        example: "❌ Invalid environment variables: { AUTH_SECRET: [ 'Required' ] }",
      },
      {
        pattern: /(?<type>FATAL) ERROR: .{1,200} - (?<message>JavaScript heap out of memory)/,
        example: 'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
      },
      {
        pattern: /^(?:\s*FATAL ERROR: |# Fatal error in )(?<message>.{3,300})$/,
        example: 'FATAL ERROR: v8::ToLocalChecked Empty MaybeLocal',
      },
      // A native module for another version, printed without its stack.
      {
        pattern: /Error: (?<message>The module '[^']{1,400}')$/,
        join: /^(?:was compiled|NODE_MODULE_VERSION).*/,
        example:
          " Exception during run: Error: The module '/srv/shop/node_modules/canvas/build/Release/canvas.node'\nwas compiled against a different Node.js version using\nNODE_MODULE_VERSION 115.",
      },
      // A thrown value that is no `Error`.
      {
        pattern: /^\(Use `node --trace-uncaught/,
        type: 'thrown',
        only: [{ above: 4, after: /^\s{0,40}\^+$/, pattern: NEXT_LINE.pattern }],
        example: '^\nconfig missing\n(Use `node --trace-uncaught ...` to show where the exception was thrown)',
      },
    ],
    warnings: [
      {
        pattern: /^\(node:\d+\) (?:\[(?<code>DEP\d{4})\] )?(?<type>\w*Warning): (?<message>.*)$/,
        example: '(node:18977) [DEP0999] DeprecationWarning: old thing',
      },
    ],
  },
  {
    ...js,
    names: 'pnpm pnpx',
    errors: [
      {
        pattern: /(?<code>ERR_PNPM_[A-Z0-9_]{1,80})[\]\s:\u2009\u202f]{1,9}(?<message>\S.*)$/,
        example: 'ERR_PNPM_PEER_DEP_ISSUES  Unmet peer dependencies',
      },
    ],
    wrappers: [
      {
        pattern: /^Error: (?<message>ERR_PNPM_EXECUTOR_LIFECYCLE_SCRIPT_FAILED)$/,
        block: /^$|^ {2}/,
        example: 'Error: ERR_PNPM_EXECUTOR_LIFECYCLE_SCRIPT_FAILED',
      },
      {
        pattern: /ERR_PNPM_RECURSIVE_RUN_FIRST_FAIL\W{1,9}?(?<message>[@\w].*)$/,
        example: ' ERR_PNPM_RECURSIVE_RUN_FIRST_FAIL  @acme/web@1.0.0 build: `tsc -b && vite build`',
      },
      {
        pattern:
          /^(?!npm )(?<message>.{0,80}(?:ELIFECYCLE|Command failed with exit code \d).*|error: script "[^"]{1,100}" (?:exited with code|was terminated by) .*)$/,
        example: 'error Command failed with exit code 1.',
      },
    ],
  },
  {
    ...js,
    names: 'yarn yarnpkg corepack',
    aside: /^An unexpected error occurred: "|"\.$/g,
    wording: [[/^(\S{1,200})@unknown(?= can't)/, "'$1'"]],
    errors: [
      // These codes are headings and progress. The details of a failed request do not name the package.
      // Yarn goes on after these: peer dependencies, deprecated or changed packages, skipped build scripts.
      {
        pattern: /➤ (?<code>YN00(?:02|04|05|08|32|60|61|76|85|86)): (?:[│└┌] )?(?<message>.*)$/,
        rank: WEIGHT.warning,
        example: '➤ YN0086: │ Some peer dependencies are incorrectly met',
      },
      {
        pattern:
          /➤ (?<code>YN(?!0000|0007|0013|0050)\d{4}): (?![│ ]*(?:Request |Response |Package not found$))(?:[│└┌] )?(?<message>.*)$/,
        example: "➤ YN0027: expres-sesion@unknown can't be resolved to a satisfying range",
      },
      {
        pattern:
          /^(?:error |(?=\S{1,200}@\d\S{0,60}: The engine))(?<message>(?:Couldn't find|An unexpected error|Command "|Your lockfile|Error: |Incorrect integrity|Failed to|Received malformed|Package "|Workspaces can|Cannot find|No command|\S{1,200}@\S{1,80}: The engine|Integrity check|Extracting tar|Outdated lockfile|Unexpected |https?:|\/\S{1,300}: Command failed|Missing |Did you mean|Invalid |This module).{0,400})/,
        example: 'error Command "webpack" not found.',
      },
    ],
  },
  {
    ...compiler,
    names: 'nx lerna',
    errors: [
      {
        pattern: /^(?<tool>lerna) ERR! (?<code>E[A-Z]{3,30}) (?<message>\S.{3,600})/,
        example: 'lerna ERR! ENOCOMMIT No commits in this repository. Please commit something before using version.',
      },
    ],
    weak: [
      {
        pattern: /^ ?(?:> {1,2})?NX {3}Failed to process project graph/,
        only: [NEXT_TEXT],
        example: ' NX   Failed to process project graph.\nThe following projects are defined in multiple locations:',
      },
      {
        pattern: /^ ?(?:> {1,2})?NX {3}(?!Running|Ran |Success|Generating|Falling)(?<message>\S.{3,600})/,
        example: "NX   Cannot find project 'shop'",
      },
      {
        pattern: /^(?:lerna )?ERR! [a-z-]{3,30} (?<message>[A-Z].{8,600})/,
        example: 'ERR! bootstrap Learn more about this change at https://lerna.js.org/docs/legacy-package-management',
      },
    ],
  },
  {
    ...js,
    names: 'bun',
    errors: [
      {
        pattern:
          /^error: (?<message>(?:GET https?:|\S{1,200} failed to resolve|Script not found|Module not found "|Cannot find (?:package|module) (?:"|'\S{1,300}' from ')|No version matching|lockfile had changes|Could not resolve: "|Workspace dependency|Unexpected |Expected (?!a JavaScript)|expect\(|Unterminated |Invalid (?:Bun|lockfile)|Missing ["']|bun ).{0,400})/,
        example: 'error: Script not found "nope"',
      },
      // Bun prints the properties of an error between its message and its stack.
      {
        pattern: /^(?:(?<type>\w{0,40}[Ee]rror): |(?=E[A-Z]{3,20}: ))(?<message>.{3,600})$/,
        tool: 'node',
        rank: WEIGHT.stack,
        block: /^ {0,20}\w{1,20}: \S|^$|^\s+at /,
        only: [
          {
            below: 1,
            pattern: /^ {0,20}(?:(?:path|fd|syscall|errno|input|address|port|length|severity): .*,|code: "\w+")$/,
          },
          { below: 10, pattern: /^ {0,20}code: "(?<code>\w{1,80})"$/ },
        ],
        example: 'TypeError: Invalid URL\n  code: "ERR_INVALID_URL"',
      },
      {
        pattern: /^(?<message>The following filters did not match any test files)/,
        example: 'The following filters did not match any test files:',
      },
    ],
  },
  {
    ...js,
    names: 'deno',
    errors: [
      {
        pattern: /^error: Uncaught (?:\(in promise\) )?(?<type>[A-Z]\w{2,80}): (?<message>.*)$/,
        example: "error: Uncaught (in promise) TypeError: Cannot read properties of null (reading 'b')",
      },
      {
        pattern: /^error\[(?<code>[a-z]+(?:-[a-z]+)+)\]: (?<message>.*)$/,
        only: [{ below: 1, pattern: /^\s*--> .*\.[cm]?[jt]sx?:/ }],
        example: 'error[no-explicit-any]: `any` type is not allowed\n --> /srv/shop/cart.ts:2:17',
      },
    ],
  },
  {
    ...js,
    names: 'node-gyp gyp',
    errors: [
      {
        pattern: /^gyp ERR! stack (?<type>\w{0,40}Error): (?:`gyp` )?(?<message>.{0,400}failed with exit code.*)/,
        rank: WEIGHT.wrapper + 5,
        example: 'gyp ERR! stack Error: `gyp` failed with exit code: 1',
      },
      {
        pattern: /^gyp ERR! stack (?<type>\w{0,40}Error): (?:`gyp` )?(?<message>.{3,400})/,
        example: 'gyp ERR! stack Error: bad port',
      },
      {
        pattern: /^gyp: (?!command not found)(?<message>.{3,400}?)(?: \(cwd: [^)]{1,300}\))?(?: while .*)?$/,
        example:
          'gyp: /usr/local/common.gypi not found (cwd: /srv/shop/pm/gyp) while reading includes of binding.gyp while trying to load binding.gyp',
      },
    ],
    weak: [
      {
        pattern:
          /^gyp ERR! find (?<type>Python|VS) (?<message>(?:You need to install|Could not|could not find|not found).{0,300})/,
        example: 'gyp ERR! find Python You need to install the latest version of Python.',
      },
    ],
  },
]
