import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules } from '../parse/tool.ts'
import { NO_COMMAND } from './shared.ts'

const NPM = String.raw`^\s*npm (?:error|ERR!)`
/** npm prints one error as a block of such lines. */
const NPM_ERROR = { pattern: new RegExp(NPM), block: /^\s*npm |^\s*$/ }
const NPM_FIELD = String.raw`(?:errno|syscall|path|dest|file|cwd|command|code|signal|workspace|location|stack|host|port|hostname)\b|A complete log|Lifecycle script|in workspace|at location|(?:Linux|Darwin|Windows_NT|System \w+) \d|argv |(?:node|npm) +-?v|Please include the |\S*-debug(?:-\d+)?\.log$`
const NPM_LABEL = String.raw`(?:E\d{3}|\d{3}|notarget|notsup|ERESOLVE|enoent|peer|nospc|engine|network|audit|JSON\.parse|EINVALIDPACKAGENAME)\b`
/** The first line of the block that is no field. If the block was pasted as one line, the message follows the code. */
const NPM_MESSAGE: Near = {
  pattern: new RegExp(
    String.raw`${NPM} +(?:code E[A-Z\d]+ )?(?!${NPM_FIELD}|${NPM_LABEL}$)(?:${NPM_LABEL} *)?(?<message>\S.*?)(?: while parsing ['"].*)?$`,
  ),
}
/** An error of a script, which npm quotes. */
const NPM_QUOTES = { ...NPM_ERROR, rank: WEIGHT.tool - 2 }

/** The chain of `× error`, `├─▶ cause` and `╰─▶ root cause`. */
const ARROWS = {
  pattern:
    /^(?:\s{0,6}×|\s{1,8}x|Error: {3}[×x]) (?<message>(?!.*did not run successfully|.*externally managed|Failed to build installable|Encountered error while)\S.{2,600})$/,
  block: /^\s{0,40}[│├╰|`,╭]|^\s{3,}(?!help: |note: |hint: )\S/,
  join: /^\s{0,40}(?:│ {1,40}| {4})(?!help: |note: |hint: |,-|╭─|\d+ [|│])([^\s│|].{0,600})$/,
}
const ROOT_ARROW: Near = {
  last: true,
  pattern: /^\s{0,40}(?:├─▶|╰─▶|\|->|`->|├─>|╰─>) (?: {1,4}[×x] )?(?<message>.{1,600})$/,
}
const BOX_PLACE: Near = {
  below: 4,
  pattern: /^\s{0,40}(?:,-|╭─)+\[\s?(?<file>[^\s\]]{1,300}?):(?<line>\d{1,7}):\d{1,7}\s?\]/,
}

const TERRAFORM = {
  block: /^(?!│? ?(?:Error|Warning): |exit status|Exited with code|╵|For more help)/,
  // The first sentence of the explanation, unless it only introduces details.
  read: [
    {
      after: /^(?!.*Error message: )/,
      pattern:
        /^(?:│ )?(?!Error(?: message)?: |Lock Info:|on \S{1,200} line \d|with \S{1,200},$|\d{1,6}: )(?<reason>[^\s│├╷].*)/,
    },
  ],
  join: /^(?:│ )?([^\s│╵].*)/,
}

/** Tools that print errors as blocks: npm, Terraform, and pnpm, uv, swc and oxlint. */
export const boxes: readonly ToolRules[] = [
  {
    names: 'npm npx',
    standalone: 'npm',
    runsOthers:
      'run run-script test t tst start stop restart exec x ci install i add rebuild init create publish pack version update link',
    versions: { npm: /\bnpm(?:@|\/| version )<V>/ },
    family: 'javascript',
    language: 'javascript',
    errors: [
      {
        ...NPM_ERROR,
        only: [{ pattern: new RegExp(String.raw`${NPM} code +(?!ELIFECYCLE|\d{1,3}$)(?<code>\S+)`) }],
        read: [
          NPM_MESSAGE,
          { pattern: new RegExp(String.raw`${NPM} syscall +(?<operation>\w+)`) },
          { after: /flags?:$/, pattern: new RegExp(`${NPM} +- (?<reason>.+)`) },
        ],
        example: 'npm error code ERESOLVE unable to resolve dependency tree',
      },
      {
        ...NPM_QUOTES,
        tool: 'gcc',
        only: [
          { pattern: new RegExp(String.raw`${NPM} \S{1,300}:\d+:\d+: (?:fatal )?error: (?<message>.{3,400})$`) },
        ],
        example: 'npm error ../src/cart.cc:3:10: fatal error: cairo.h: No such file or directory',
      },
      {
        ...NPM_QUOTES,
        tool: 'node-gyp',
        only: [
          {
            pattern: new RegExp(
              String.raw`${NPM} gyp ERR! (?:stack \w{0,40}Error: (?!.*failed with exit code)|(?=Could not find any|You need to install))(?<message>.{3,400})$`,
            ),
          },
        ],
        example: 'npm error gyp ERR! stack Error: Could not find any Python installation to use',
      },
      {
        ...NPM_QUOTES,
        tool: 'git',
        only: [
          {
            pattern: new RegExp(
              String.raw`${NPM} (?:remote: )?(?:fatal|error): (?!Could not read from remote|\[Circular )(?<message>.{3,400})$`,
            ),
          },
        ],
        example:
          "npm error fatal: unable to access 'https://127.0.0.1:9/x.git/': Failed to connect to 127.0.0.1 port 9 after 0 ms: Couldn't connect to server",
      },
      {
        ...NPM_QUOTES,
        only: [
          {
            pattern: new RegExp(
              String.raw`${NPM} +(?:<ref \S{1,9} )?(?<message>(?:[\w-]{1,40}: )?(?:\w{0,60}Error|ERR!|error): .{3,400})$`,
            ),
          },
        ],
        example: 'npm error   error: [Circular *1],',
      },
      {
        ...NPM_QUOTES,
        tool: 'bash',
        message: NO_COMMAND,
        only: [
          {
            pattern: new RegExp(
              String.raw`${NPM} sh: (?:(?:line )?\d+: )?(?<name>[\w.+/@-]{1,200}): (?:command )?not found$`,
            ),
          },
        ],
        example: 'npm error sh: 1: patch-package: not found',
      },
      // npm only repeats the exit code of a script; the cause is in that script's output.
      {
        ...NPM_ERROR,
        rank: WEIGHT.fallback,
        isWrapper: true,
        message: 'Lifecycle script failed',
        only: [
          { pattern: new RegExp(String.raw`${NPM} (?:code |Lifecycle script|\S{1,200}@\S{0,40} \S{1,80}: \x60)`) },
        ],
        example: 'npm ERR! site@1.2.0 build: `webpack --mode production`',
      },
      { ...NPM_ERROR, rank: WEIGHT.typed - 2, only: [NPM_MESSAGE], example: 'npm error   --install-strategy' },
    ],
    warnings: [
      {
        pattern: /^npm warn install-scripts \d{1,4} packages? had (?<message>.*):$/,
        example:
          'npm warn install-scripts 1 package had install scripts blocked because they are not covered by allowScripts:',
      },
    ],
  },
  {
    names: 'uv pnpm swc oxlint',
    isCompiler: true,
    errors: [
      {
        ...ARROWS,
        tool: 'pnpm',
        only: [{ above: 2, pattern: /^(?:Error: )?(?<code>ERR_PNPM_\w{2,60})\s*$/ }],
        read: [ROOT_ARROW],
        example: 'Error: ERR_PNPM_NO_SCRIPT\n  × Missing script: nope',
      },
      {
        ...ARROWS,
        tool: 'oxlint',
        only: [BOX_PLACE, { pattern: /[×x] [a-z][\w-]{1,40}\([\w/-]{1,60}\): / }],
        example: '  x eslint(no-debugger): `debugger` statement is not allowed\n   ,-[a.js:1:1]',
      },
      {
        ...ARROWS,
        tool: 'swc',
        only: [BOX_PLACE],
        read: [ROOT_ARROW],
        unless: { below: 4, pattern: /\.(?:json|toml|ya?ml):\d/ },
        example: '  x Unexpected token\n   ,-[b.js:1:9]',
      },
      {
        ...ARROWS,
        only: [
          ROOT_ARROW,
          { pattern: /requirement|resolving|(?<!`|Module )build|distribution|wheel|`pyproject|Python|registry/ },
        ],
        example:
          '× Failed to build `shop @ file:///srv/shop`\n╰─▶ Call to `setuptools.build_meta.build_wheel` failed (exit status: 1)',
      },
      {
        ...ARROWS,
        tool: '',
        only: [ROOT_ARROW],
        example: ' x Missing tasks in project\n `->   x Could not find task `build` in project',
      },
      {
        ...ARROWS,
        tool: '',
        only: [BOX_PLACE],
        example: ' x Found `pipeline` field instead of `tasks`.\n  ,-[turbo.json:1:13]',
      },
      // The reason for an error in a TOML file stands below the excerpt.
      {
        pattern: /^error: Failed to parse/,
        block: /^ {2}cause: |^ {3,}\S/,
        only: [
          { pattern: /^ {2}cause: (?<message>TOML parse error .*)/ },
          { last: true, pattern: /^ {3,}(?<why>[^\s\d|].*)/ },
        ],
        message: '$<message> $<why>',
        example:
          'error: Failed to parse: `uv.toml`\n  cause: TOML parse error at line 1, column 9\n         unclosed table',
      },
      // An error of the system does not say which operation failed, so another row reads the first line instead.
      {
        pattern: /^error: \S/,
        block: /^ {2}cause: |^ {3,}\S/,
        only: [{ last: true, pattern: /^ {2}cause: (?<message>.+)/ }],
        unless: { pattern: /\(os error \d+\)$/ },
        join: /^ {3,}([^\s\d|].*)/,
        example: 'error: Failed to parse: `pyproject.toml`\n  cause: TOML parse error at line 1, column 1',
      },
    ],
  },
  {
    names: 'terraform tofu opentofu terragrunt',
    // Of an explanation, only the first sentence counts.
    aside: /(?<=: .{10,400})(?<!with error|exited with \d+\.|exit status \d+\.)(?<=[.!]) [A-Z].*|:$/g,
    standalone: 'terraform',
    runsOthers: 'apply destroy plan init',
    versions: { terraform: /^Terraform <V>/ },
    isCompiler: true,
    errors: [
      {
        pattern: /^(?:Terraform|OpenTofu) has no command named (?<name>"[^"]{1,80}")/,
        message: 'there is no command named $<name>',
        example: 'Terraform has no command named "nope".',
      },
      // Many programs print `Error: message`, so more evidence of Terraform is needed.
      {
        pattern: /^(?:[│╷╵>] ?)?Error: (?<message>.{3,300})$/,
        ...TERRAFORM,
        only: [
          {
            below: 4,
            pattern:
              /^(?:│ )? {0,4}on (?<file>\S{1,200}) line (?<line>\d{1,6})|^(?:│ )? {2,4}with \S{1,200},$|\bregistry\.(?:terraform\.io|opentofu\.org)\//,
          },
        ],
        example:
          'Error: Call to unknown function\n  on main.tf line 1, in output "x":\nThere is no function named "nofunc".',
      },
      {
        pattern:
          /^(?:[│╷╵>] ?)?Error: (?!Terraform encountered)(?=.{0,300}(?:Terraform|OpenTofu|state lock)|Backend |Module not installed|Inconsistent dependency|Initialization required|Failed to (?:query available provider|install provider|load plugin|get existing workspaces))(?<message>.{3,300})$/,
        ...TERRAFORM,
        example: 'Error: Error acquiring the state lock',
      },
      // Without its box, a usual title above a sentence. A usage error of click has no explanation.
      {
        pattern:
          /^Error: (?!(?:Missing (?:option|argument)|Invalid value for) ')(?<message>(?:Failed to|Error|Unsupported|Invalid|Required|No(?! such )|Missing|Resource|Plugin|Provider|Saved plan|Reference|Duplicate|Argument|Unclosed) .{3,300})$/,
        ...TERRAFORM,
        only: [
          { below: 1, pattern: /^$/ },
          { below: 2, pattern: /^(?!I\b)[A-Z]\S* \S+ \S/ },
        ],
        example: 'Error: No configuration files\n\nPlan requires configuration to be present.',
      },
      { pattern: /^│ Error: (?<message>.{3,300})$/, ...TERRAFORM, example: '│ Error: Cycle: aws_vpc.a, aws_vpc.b' },
    ],
  },
]
