import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules } from '../parse/tool.ts'
import { pytest } from './pytest.ts'
import { NEXT_TEXT } from './shared.ts'

const py = { family: 'python', language: 'python' } as const
const lint = { ...py, isCompiler: true } as const
const PLACE = String.raw`^\s{0,40}(?<file>(?:[A-Za-z]:)?[^\s:]{1,300}\.pyi?):(?<line>\d{1,7}):`
/** A code such as `[arg-type]` that wrapped onto the next line. */
const WRAPPED_CODE: Near = {
  below: 1,
  pattern: /^(?!\s*\S{1,300}\.pyi?:\d).{0,600}[[(](?<code>[a-z]+-[a-z-]{2,40}|report\w{3,60})[\])]$/,
}

/** Python's linters and package managers; `traceback.ts` reads tracebacks. */
export const python: readonly ToolRules[] = [
  {
    ...py,
    names: 'pip pip3',
    standalone: 'pip pip3',
    errors: [
      {
        pattern: /^error: externally-managed-environment/,
        message: 'externally-managed-environment',
        example: 'error: externally-managed-environment',
      },
      // pip reports a package as missing when its last attempt to reach the index has failed.
      {
        pattern:
          /^ {0,4}WARNING: Retrying \(Retry\(total=0,.{1,100}? broken by '(?<type>\w{1,40})\([^'"]{0,200}['"](?:<[^>]{1,200}>: |\w{1,40}\(host=[^)]{1,200}\): )?(?<message>[^'"]{10,300})/,
        rank: WEIGHT.tool + 8,
        only: [{ below: 4, pattern: /\(from versions: none\)/ }],
        example:
          "WARNING: Retrying (Retry(total=0, read=None)) after connection broken by 'ProxyError('Cannot connect to proxy.')'\nERROR: Could not find a version that satisfies the requirement flask (from versions: none)",
      },
      {
        pattern:
          /^(?:ERROR: |(?=Could not (?:find a version|open requirements|install packages)|ResolutionImpossible|Cannot install .{1,200} because these|Directory '.{1,300} is not installable|Invalid requirement: |Package '.{1,200} requires a different Python))(?<message>(?!ResolutionImpossible: for help)(?:Could not (?:find a version|open requirements|install packages|detect requirement|fetch|resolve|parse)|Cannot (?:install|uninstall|find|determine|unpack)|ResolutionImpossible|Package '|Invalid requirement|Invalid wheel|unknown command|You must give|Directory '|File "|Double requirement|HTTP error|THESE PACKAGES|Hash|In --require-hashes|pip's dependency resolver|Exception:|Ignored the following|Can not (?:perform|execute)|Error (?:\[|while)|Requirements? |requirements|Wheel |.{1,100} (?:is not a supported wheel|is not a valid|does not appear to be a Python project|requires .{1,80}(?:but|, which))|Requested |Links are|Operation cancelled|To modify pip|Project |Neither).{0,600})/,
        example: 'ERROR: Could not find a version that satisfies the requirement zz (from versions: none)',
      },
    ],
    wording: [
      [/(the requirement |No matching distribution found for )(?!')(\S{1,200}?)(?= \(from|$)/g, "$1'$2'"],
      // The list grows with each release, and depends on the version of Python.
      [/\(from versions: \d.*/, '(from other versions)'],
    ],
  },
  {
    ...py,
    names: 'uv',
    errors: [
      // The first line is the same for a bad certificate and a 404.
      {
        pattern:
          /^error: (?<message>(?:No virtual environment found|No interpreter found|Failed to (?:spawn|download|fetch|extract|inspect|build|parse|read|initialize|prepare|install|query|resolve|lock|discover)|Project virtual environment|The lockfile at|No `?(?:pyproject\.toml|project)`? |Package `|Querying Python|The requested interpreter|The interpreter at|Distribution `|Extra `|Group `|Workspace member|Request failed|Could not connect|Unable to find lockfile|The wheel|Build backend|Requirements contain|Found conflicting|Missing version).{0,400})/,
        read: [{ last: true, after: /^\s+Caused by: /, pattern: /^\s+Caused by: (?<reason>.+)/ }],
        example: 'error: Failed to spawn: `nosuch`',
      },
    ],
  },
  {
    ...py,
    names: 'poetry',
    errors: [
      {
        pattern: /^(?<message>The Poetry configuration is invalid:)$/,
        unfinished: true,
        example:
          'The Poetry configuration is invalid:\n  - Either [project.name] or [tool.poetry.name] is required in package mode.',
      },
      {
        pattern:
          /^\s{0,40}(?<message>Because .{1,200} depends on \S{1,80} \(.{1,300}version solving failed\.?|pyproject\.toml changed significantly.*|Poetry could not find a pyproject\.toml.*|Current Python version \(.{1,60}\) is not (?:allowed|supported).*|The (?:command|"[^"]{1,60}" option|currently activated Python version) .{0,200}(?:not exist|not supported).*|\[tool\.poetry\] section not found.*|Could not find a matching version of package .*|Error: The current project could not be installed.*|poetry\.lock is not up to date.*)$/,
        example: "Because shop depends on requests (^9.0) which doesn't match any versions, version solving failed.",
      },
      {
        pattern: /^ {0,2}(?<type>[A-Z]\w{2,60}(?:Error|Exception|NotFound|Failure))$/,
        only: [{ below: 1, pattern: /^$/ }, { below: 7, pattern: /^\s*at \S{1,300}:\d{1,7} in / }, NEXT_TEXT],
        example:
          'PackageNotFound\n\nPackage left-pad (1.0.0) not found.\nat ~/.local/share/pypoetry/venv/lib/python3.11/site-packages/poetry/repositories/repository.py:132 in package',
      },
    ],
  },
  {
    ...py,
    names: 'conda mamba',
    wrappers: [
      {
        pattern: /^ERROR conda\.cli\.main_run:\S{1,40} (?<message>`conda run .{1,400}` failed)/,
        example: 'ERROR conda.cli.main_run:execute(125): `conda run pytest` failed.',
      },
    ],
    errors: [
      {
        pattern:
          /^(?<type>(?:PackagesNotFound|Unsatisfiable|LibMambaUnsatisfiable|Conda\w{2,40}|EnvironmentLocationNotFound|EnvironmentNameNotFound|EnvironmentNotWritable|EnvironmentFileNotFound|SpecsConfigurationConflict|InvalidArchive|NoWritable\w{2,30}|ResolvePackageNotFound|NotWritable|DirectoryNotACondaEnvironment|InvalidMatchSpec|ClobberVerification|ChecksumMismatch|UnavailableInvalidChannel|NoBaseEnvironment|RemoveError|CommandNotFound)(?:Error)?): ?(?<message>.*)$/,
        unfinished: true,
        example: "CommandNotFoundError: Your shell has not been properly configured to use 'conda activate'.",
      },
    ],
  },
  {
    ...py,
    names: 'pre-commit',
    errors: [
      {
        pattern: /^An error has occurred: (?<type>Invalid(?:Config|Manifest)Error): ?$/,
        block: /^=+> /,
        only: [{ last: true, pattern: /^=+> (?<message>.*)/ }],
        example: 'An error has occurred: InvalidConfigError:\n=====> Missing required key: repos',
      },
    ],
  },
  {
    ...lint,
    names: 'mypy',
    standalone: 'mypy',
    errors: [
      {
        pattern: new RegExp(
          `${PLACE}(?:\\d+:){0,3} error: (?<message>.*?)(?:\\s{1,8}\\[(?<code>[a-z][\\w-]{1,40})\\])?$`,
        ),
        read: [WRAPPED_CODE],
        example: 's.py:1: error: invalid syntax  [syntax]',
      },
    ],
  },
  {
    ...lint,
    names: 'pyright',
    standalone: 'pyright',
    errors: [
      // The hover of VS Code, whose parentheses may not be copied.
      {
        pattern: /^(?<message>\S.{2,600}?) ?Pylance ?\(?(?<code>report[A-Z]\w{3,60})\)?$/,
        example: 'Import "ledger" could not be resolvedPylancereportMissingImports',
      },
      {
        pattern:
          /^\s{0,40}(?<file>\S{1,300}\.pyi?):(?<line>\d{1,7}):\d{1,7} - error: (?<message>.{3,600}?)(?: \((?<code>report\w{3,60})\))?$/,
        read: [WRAPPED_CODE],
        example: '  /srv/shop/bu/a.py:5:7 - error: "y" is not defined (reportUndefinedVariable)',
      },
    ],
  },
  {
    ...lint,
    names: 'pylint',
    errors: [
      {
        pattern: new RegExp(String.raw`${PLACE}\d{1,5}: (?<code>[EF]\d{4}): (?<message>.{3,600}?) \([\w-]{3,60}\)$`),
        code: 'pylint:$<code>',
        example: "tariff.py:5:6: E0602: Undefined variable 'zone' (undefined-variable)",
      },
      {
        pattern: new RegExp(`${PLACE}\\d{1,5}: (?<code>[CEFRW]\\d{4}): (?<message>.{3,600}?) \\([\\w-]{3,60}\\)$`),
        code: 'pylint:$<code>',
        rank: WEIGHT.weak,
        example: 'tariff.py:1:0: W0611: Unused import os (unused-import)',
      },
    ],
  },
  {
    ...lint,
    names: 'ruff flake8 isort pyflakes',
    standalone: 'ruff',
    errors: [
      {
        pattern: /^unformatted: (?<message>File would be reformatted)$/,
        example: 'unformatted: File would be reformatted',
      },
      {
        pattern: new RegExp(`${PLACE}\\d{1,5}: (?<code>[A-Z]{1,4}\\d{3,4}):? (?:\\[\\*\\] )?(?<message>.{3,600})`),
        example: 'src/app.py:9:5: E722 Do not use bare `except`',
      },
      // The format `pylint`
      {
        pattern: new RegExp(`${PLACE} \\[(?<code>[A-Z]{1,4}\\d{3,4})\\] (?<message>.{3,600})`),
        example: 'cart.py:1: [F401] `os` imported but unused',
      },
      {
        pattern: /^(?<code>[A-Z]{1,4}\d{3,4}):? (?:\[\*\] )?(?<message>.{3,600})/,
        only: [{ below: 1, pattern: /^\s{0,40}--> \S/ }],
        example: 'F821 Undefined name `total`\n --> src/app.py:4:11',
      },
    ],
  },
  {
    ...lint,
    names: 'ty',
    errors: [
      {
        pattern: /^error\[(?<code>[a-z]{2,20}(?:-[a-z]{2,20}){1,6})\]: (?<message>.{3,600})/,
        only: [{ below: 1, pattern: /^\s{0,40}--> \S{1,300}\.pyi?:/ }],
        example: 'error[invalid-return-type]: Return type does not match returned value\n --> a.py:1:16',
      },
    ],
  },
  {
    ...py,
    names: 'celery',
    errors: [
      // The traceback below only shows the lookup of the task's name.
      {
        pattern: /^(?:ERROR )?(?<message>Received unregistered task of type .{3,300})/,
        rank: WEIGHT.stack + 2,
        example: "Received unregistered task of type 'shop.bake'.",
      },
    ],
  },
  {
    ...lint,
    names: 'django',
    errors: [
      {
        pattern: /^\S.{0,200}?: \((?<code>\w{1,40}\.E\d{3})\) (?<message>.{3,600})/,
        example:
          "depot.Van.a: (fields.E300) Field defines a relation with model 'Driver', which is either not installed, or is abstract.",
      },
      // Common exceptions whose names do not show that they are errors.
      {
        pattern: /^(?<type>\w{0,40}DoesNotExist|NoReverseMatch|ImproperlyConfigured|DisallowedHost): (?<message>.+)/,
        tool: 'python',
        rank: WEIGHT.typed,
        firstWins: false,
        example: "NoReverseMatch: Reverse for 'cart' not found.",
      },
    ],
  },
  {
    ...lint,
    names: 'cython',
    errors: [
      {
        pattern: /^(?<file>\S{1,300}\.p(?:yx|xd|xi)):(?<line>\d{1,7}):\d{1,6}: (?<message>.*)$/,
        example: 'cart.pyx:2:6: undeclared name not builtin: totl',
      },
    ],
  },
  {
    ...lint,
    names: 'black',
    errors: [
      {
        pattern: /^error: cannot format (?<file>[^\s:]{1,300}): (?<message>Cannot parse|.{3,400})/,
        example: 'error: cannot format s.py: Cannot parse: 1:6: def f(:',
      },
      {
        pattern: /^[Ww]ould reformat:? (?<file>\S{1,300})$/,
        message: 'would reformat $<file>',
        example: 'would reformat cart.py',
      },
    ],
  },
  {
    ...lint,
    names: 'shellcheck',
    language: 'shell',
    errors: [
      {
        pattern: /^\s{0,200}\^-*\^? (?<code>SC\d{4}) \(error\): (?<message>.{3,400})/,
        example: "^-- SC1046 (error): Couldn't find 'fi' for this 'if'.",
      },
    ],
    weak: [
      {
        pattern: /^\s{0,200}\^-*\^? (?<code>SC\d{4}) \(\w{4,7}\): (?<message>.{3,400})/,
        example: '   ^-- SC2086 (info): Double quote to prevent globbing and word splitting.',
      },
    ],
  },
  pytest,
  {
    ...py,
    names: 'python python3 unittest tox pipenv',
    versions: { python: /\bPython <V>\b|\/python<V>\// },
    wording: [[/(is an invalid keyword argument for )([A-Z]\w{0,200})$/, "$1'$2'"]],
    errors: [
      // `python -m` reports a missing module without a traceback, but it is the same problem as a failed import.
      {
        pattern: /^\S{0,200}python[\d.]{0,6}(?:\.exe)?: No module named '?(?<message>[\w.-]{1,120})/,
        type: 'ModuleNotFoundError',
        message: "No module named '$<message>'",
        example: '/opt/python3.11/bin/python3: No module named nosuchmod',
      },
      {
        pattern:
          /^\S{0,200}python[\d.]{0,6}(?:\.exe)?: (?<message>(?:can't open file|can't find|Error while finding module).{0,300})/,
        example:
          "/opt/python3.11/bin/python3: can't open file '/srv/shop/py/nofile.py': [Errno 2] No such file or directory",
      },
      // A syntax error can come without a traceback, below a `File "a.py"` line and a source excerpt.
      {
        pattern: /^\s*(?<type>(?:Syntax|Indentation|Tab)Error): (?<message>.*)$/,
        rank: WEIGHT.stack,
        only: [{ above: 6, last: true, pattern: /^\s*File "(?<file>[^"]{1,300})", line (?<line>\d{1,7})/ }],
        example: '  File "/srv/shop/a.py", line 3\nSyntaxError: \'(\' was never closed',
      },
    ],
    warnings: [
      {
        pattern:
          /^(?<file>(?:[A-Za-z]:)?[^\s:]{1,300}\.pyi?):(?<line>\d{1,7}): (?<type>\w{0,40}Warning): (?<message>.*)$/,
        example: 'C:\\shop\\a.py:3: DeprecationWarning: it cannot be used',
      },
    ],
  },
]
