import { WEIGHT } from '../occurrence.ts'
import { type ContextReader, continued, endOf, findBelow, onlyAbove, type Tool } from '../parse/tool.ts'
import { pytest } from './pytest.ts'

const py = { family: 'python', language: 'python' } as const
const lint = { ...py, isCompiler: true } as const
const PLACE = String.raw`^\s{0,40}(?<file>(?:[A-Za-z]:)?[^\s:]{1,300}\.pyi?):(?<line>\d{1,7}):`

/** Appends the last reason in a chain of `Caused by:`. The first line is the same for a bad certificate and a 404. */
const withRootCause: ContextReader = (draft, lines, at) => {
  const causes = lines.slice(at + 1, draft.end).flatMap((line) => /^\s+Caused by: (.+)/.exec(line)?.[1] ?? [])
  return causes.length > 1 ? { ...draft, message: `${draft.message}: ${causes.at(-1)}` } : draft
}

/** Reads an error code, such as `[arg-type]`, that wrapped onto a line above the next diagnostic. */
const readWrappedCode: ContextReader = (draft, lines, at) => {
  if (draft.code !== undefined) return draft
  const below = lines.slice(at + 1, endOf(lines, at + 1, /^(?!\s*\S{1,300}\.pyi?:\d)/, 4))
  const next = at + 1 + below.findIndex((line) => /[[(](?:[a-z][\w-]{2,40}|report\w{3,60})[\])]$/.test(line))
  const [, rest = '', code] = /^(.*?)(?<! ) *[[(]([a-z][\w-]{2,60})[\])]$/.exec(lines[next]?.trimStart() ?? '') ?? []
  return next === at
    ? draft
    : {
        ...draft,
        code,
        message: /^\s/.test(lines[next] ?? '') ? draft.message : `${draft.message} ${rest}`.trim(),
        end: next + 1,
      }
}

/** Python's linters and package managers; `traceback.ts` reads tracebacks. */
export const python: readonly Tool[] = [
  {
    ...py,
    names: 'pip pip3',
    standalone: 'pip pip3',
    errors: [
      [/^error: externally-managed-environment/, 'externally-managed-environment'],
      // pip reports a package as missing when its last attempt to reach the index has failed.
      [
        /^ {0,4}WARNING: Retrying \(Retry\(total=0,.{1,100}? broken by '(?<type>\w{1,40})\([^'"]{0,200}['"](?:<[^>]{1,200}>: |\w{1,40}\(host=[^)]{1,200}\): )?(?<message>[^'"]{10,300})/,
        (draft, lines, at) =>
          findBelow(lines, at + 1, /\(from versions: none\)/, 4) && { ...draft, weight: draft.weight + 8 },
      ],
      /^(?:ERROR: |(?=Could not (?:find a version|open requirements|install packages)|ResolutionImpossible|Cannot install .{1,200} because these|Directory '.{1,300} is not installable|Invalid requirement: |Package '.{1,200} requires a different Python))(?<message>(?!ResolutionImpossible: for help)(?:Could not (?:find a version|open requirements|install packages|detect requirement|fetch|resolve|parse)|Cannot (?:install|uninstall|find|determine|unpack)|ResolutionImpossible|Package '|Invalid requirement|Invalid wheel|unknown command|You must give|Directory '|File "|Double requirement|HTTP error|THESE PACKAGES|Hash|In --require-hashes|pip's dependency resolver|Exception:|Ignored the following|Can not (?:perform|execute)|Error (?:\[|while)|Requirements? |requirements|Wheel |.{1,100} (?:is not a supported wheel|is not a valid|does not appear to be a Python project|requires .{1,80}(?:but|, which))|Requested |Links are|Operation cancelled|To modify pip|Project |Neither).{0,600})/,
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
      [
        /^error: (?<message>(?:No virtual environment found|No interpreter found|Failed to (?:spawn|download|fetch|extract|inspect|build|parse|read|initialize|prepare|install|query|resolve|lock|discover)|Project virtual environment|The lockfile at|No `?(?:pyproject\.toml|project)`? |Package `|Querying Python|The requested interpreter|The interpreter at|Distribution `|Extra `|Group `|Workspace member|Request failed|Could not connect|Unable to find lockfile|The wheel|Build backend|Requirements contain|Found conflicting|Missing version).{0,400})/,
        withRootCause,
      ],
    ],
  },
  {
    ...py,
    names: 'poetry',
    errors: [
      [/^(?<message>The Poetry configuration is invalid:)$/, continued],
      /^\s{0,40}(?<message>Because .{1,200} depends on \S{1,80} \(.{1,300}version solving failed\.?|pyproject\.toml changed significantly.*|Poetry could not find a pyproject\.toml.*|Current Python version \(.{1,60}\) is not (?:allowed|supported).*|The (?:command|"[^"]{1,60}" option|currently activated Python version) .{0,200}(?:not exist|not supported).*|\[tool\.poetry\] section not found.*|Could not find a matching version of package .*|Error: The current project could not be installed.*|poetry\.lock is not up to date.*)$/,
      [
        /^ {0,2}(?<type>[A-Z]\w{2,60}(?:Error|Exception|NotFound|Failure))$/,
        (draft, lines, at) =>
          lines[at + 1] === '' && findBelow(lines, at + 2, /^\s*at \S{1,300}:\d{1,7} in /, 6)
            ? { ...draft, message: (lines[at + 2] ?? '').trim(), end: at + 3 }
            : undefined,
      ],
    ],
  },
  {
    ...py,
    names: 'conda mamba',
    wrappers: [/^ERROR conda\.cli\.main_run:\S{1,40} (?<message>`conda run .{1,400}` failed)/],
    errors: [
      [
        /^(?<type>(?:PackagesNotFound|Unsatisfiable|LibMambaUnsatisfiable|Conda\w{2,40}|EnvironmentLocationNotFound|EnvironmentNameNotFound|EnvironmentNotWritable|EnvironmentFileNotFound|SpecsConfigurationConflict|InvalidArchive|NoWritable\w{2,30}|ResolvePackageNotFound|NotWritable|DirectoryNotACondaEnvironment|InvalidMatchSpec|ClobberVerification|ChecksumMismatch|UnavailableInvalidChannel|NoBaseEnvironment|RemoveError|CommandNotFound)(?:Error)?): ?(?<message>.*)$/,
        continued,
      ],
    ],
  },
  {
    ...py,
    names: 'pre-commit',
    errors: [
      [
        /^An error has occurred: (?<type>Invalid(?:Config|Manifest)Error): ?$/,
        (draft, lines, at) => {
          const end = endOf(lines, at + 1, /^=+> /, 12)
          return { ...draft, message: lines[end - 1]?.replace(/^=+> /, '') ?? '', end }
        },
      ],
    ],
  },
  {
    ...lint,
    names: 'mypy',
    standalone: 'mypy',
    errors: [
      [
        new RegExp(`${PLACE}(?:\\d+:){0,3} error: (?<message>.*?)(?:\\s{1,8}\\[(?<code>[a-z][\\w-]{1,40})\\])?$`),
        readWrappedCode,
      ],
    ],
  },
  {
    ...lint,
    names: 'pyright',
    standalone: 'pyright',
    errors: [
      // The hover of VS Code, whose parentheses may not be copied.
      /^(?<message>\S.{2,600}?) ?Pylance ?\(?(?<code>report[A-Z]\w{3,60})\)?$/,
      [
        /^\s{0,40}(?<file>\S{1,300}\.pyi?):(?<line>\d{1,7}):\d{1,7} - error: (?<message>.{3,600}?)(?: \((?<code>report\w{3,60})\))?$/,
        readWrappedCode,
      ],
    ],
  },
  {
    ...lint,
    names: 'pylint',
    errors: [
      [
        new RegExp(`${PLACE}\\d{1,5}: (?<code>[CEFRW]\\d{4}): (?<message>.{3,600}?) \\([\\w-]{3,60}\\)$`),
        ({ code = '', ...draft }) => ({
          ...draft,
          code: `pylint:${code}`,
          weight: /^[EF]/.test(code) ? WEIGHT.tool : WEIGHT.weak,
        }),
      ],
    ],
  },
  {
    ...lint,
    names: 'ruff flake8 isort pyflakes',
    standalone: 'ruff',
    errors: [
      /^unformatted: (?<message>File would be reformatted)$/,
      new RegExp(`${PLACE}\\d{1,5}: (?<code>[A-Z]{1,4}\\d{3,4}):? (?:\\[\\*\\] )?(?<message>.{3,600})`),
      // The format `pylint`
      new RegExp(`${PLACE} \\[(?<code>[A-Z]{1,4}\\d{3,4})\\] (?<message>.{3,600})`),
      [/^(?<code>[A-Z]{1,4}\d{3,4}):? (?:\[\*\] )?(?<message>.{3,600})/, onlyAbove(/^\s{0,40}--> \S/)],
    ],
  },
  {
    ...lint,
    names: 'ty',
    errors: [
      [
        /^error\[(?<code>[a-z]{2,20}(?:-[a-z]{2,20}){1,6})\]: (?<message>.{3,600})/,
        onlyAbove(/^\s{0,40}--> \S{1,300}\.pyi?:/),
      ],
    ],
  },
  {
    ...py,
    names: 'celery',
    errors: [
      [
        /^(?:ERROR )?(?<message>Received unregistered task of type .{3,300})/,
        (draft, lines, at) => {
          // The traceback below only shows the lookup of the task's name.
          const last = endOf(lines, at + 1, /^(?!\w+Error: )/, 40)
          const key = /^KeyError: (.+)/.exec(lines[last] ?? '')?.[1]
          return key && draft.message.includes(key) ? { ...draft, weight: WEIGHT.stack, end: last + 1 } : draft
        },
      ],
    ],
  },
  {
    ...lint,
    names: 'django',
    errors: [
      /^\S.{0,200}?: \((?<code>\w{1,40}\.E\d{3})\) (?<message>.{3,600})/,
      // Common exceptions whose names do not show that they are errors.
      [
        /^(?<type>\w{0,40}DoesNotExist|NoReverseMatch|ImproperlyConfigured|DisallowedHost): (?<message>.+)/,
        { tool: 'python', weight: WEIGHT.typed, firstWins: false },
      ],
    ],
  },
  {
    ...lint,
    names: 'cython',
    errors: [/^(?<file>\S{1,300}\.p(?:yx|xd|xi)):(?<line>\d{1,7}):\d{1,6}: (?<message>.*)$/],
  },
  {
    ...lint,
    names: 'black',
    errors: [
      /^error: cannot format (?<file>[^\s:]{1,300}): (?<message>Cannot parse|.{3,400})/,
      [/^[Ww]ould reformat:? (?<file>\S{1,300})$/, 'would reformat $<file>'],
    ],
  },
  {
    ...lint,
    names: 'shellcheck',
    language: 'shell',
    errors: [/^\s{0,200}\^-*\^? (?<code>SC\d{4}) \(error\): (?<message>.{3,400})/],
    weak: [/^\s{0,200}\^-*\^? (?<code>SC\d{4}) \(\w{4,7}\): (?<message>.{3,400})/],
  },
  pytest,
  {
    ...py,
    names: 'python python3 unittest tox pipenv',
    versions: { python: /\bPython <V>\b|\/python<V>\// },
    wording: [[/(is an invalid keyword argument for )([A-Z]\w{0,200})$/, "$1'$2'"]],
    errors: [
      // `python -m` reports a missing module without a traceback, but it is the same problem as a failed import.
      [
        /^\S{0,200}python[\d.]{0,6}(?:\.exe)?: No module named '?(?<message>[\w.-]{1,120})/,
        (draft) => ({ ...draft, type: 'ModuleNotFoundError', message: `No module named '${draft.message}'` }),
      ],
      /^\S{0,200}python[\d.]{0,6}(?:\.exe)?: (?<message>(?:can't open file|can't find|Error while finding module).{0,300})/,
      // A syntax error can come without a traceback, below a `File "a.py"` line and a source excerpt.
      [
        /^\s*(?<type>(?:Syntax|Indentation|Tab)Error): (?<message>.*)$/,
        (draft, lines, at) => {
          const back = lines.slice(Math.max(0, at - 6), at).toReversed()
          const start = at - 1 - back.findIndex((line) => /^\s*File "/.test(line))
          return start === at ? undefined : { ...draft, start, weight: WEIGHT.stack }
        },
      ],
    ],
    warnings: [
      /^(?<file>(?:[A-Za-z]:)?[^\s:]{1,300}\.pyi?):(?<line>\d{1,7}): (?<type>\w{0,40}Warning): (?<message>.*)$/,
    ],
  },
]
