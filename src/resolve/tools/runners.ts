import { WEIGHT } from '../occurrence.ts'
import { endOf, findBelow, type Tool } from '../parse/tool.ts'

const FAILED_TESTS_MAX = 200

/** Task runners and CI services. They print a line of their own after the error of the command that they ran. */
export const runners: readonly Tool[] = [
  {
    names: 'just',
    wrappers: [/^error: (?<message>[Rr]ecipe `\S{1,200}` failed (?:on line \d+ )?with exit code \d+)$/],
  },
  { names: 'task', wrappers: [/^task: (?<message>Failed to run task ".{1,600}": exit status \d+)$/] },
  {
    names: 'tox',
    wrappers: [
      /^(?<message>[\w.-]{1,80}: exit -?\d+) \([\d.]+ seconds\) /,
      /^ERROR: {3}(?<message>[\w.-]{1,80}: commands failed)$/,
      /^ERROR: (?<message>InvocationError(?::| for command) .*)$/,
      /^ {2}(?<message>[\w.-]{1,80}: FAIL code -?\d+|evaluation failed) (?::\( )?\(/,
    ],
  },
  {
    names: 'nox',
    wrappers: [/^nox > (?<message>Command .{1,600} failed with exit code \d+|Session \S{1,200} failed)/],
  },
  { names: 'doit', wrappers: [/^(?<message>Task(?:Failed|Error) - taskid:.*)$/] },
  {
    names: 'wireit',
    wrappers: [
      /^❌ (?<message>\[.{1,200}\] (?:exited with exit code|Failed with exit status) \d+|\d+ scripts? failed)/,
    ],
  },
  { names: 'gulp', wrappers: [/^(?:\[[\d:]{8}\] )?(?<message>'.{1,200}' errored) after \d/] },
  {
    names: 'grunt',
    wrappers: [/^(?:Warning: )?(?<message>Task ".{1,200}" failed(?=\. Use --force)|Aborted due to warnings)/],
  },
  { names: 'ant', wrappers: [/^\S{1,300}\.xml:\d{1,7}: (?<message>(?:exec|apply|Java) returned: \d+)$/] },
  {
    names: 'dvc',
    wrappers: [/^ERROR: (?<message>failed to reproduce '.{1,200}': failed to run: .* exited with \d+)$/],
  },
  { names: 'nodemon', wrappers: [/^(?:\[nodemon\] )?(?<message>app crashed) - waiting for file changes/] },
  { names: 'lint-staged', wrappers: [/^✖ (?<message>Failed to run tasks for staged files)!$/] },
  {
    names: 'ctest',
    weak: [
      [
        /^ *\d+\/\d+ Test +#\d+: (?<name>\S.{0,200}?) \.{3,200}(?<how>[\w ]{0,40})\*{3}(?:Exception: ?(?<why>[A-Za-z-]*)|(?<why>Timeout|Not Run))/,
        "test '$<name>': $<how>$<why>",
      ],
    ],
    wrappers: [
      /^ *\d+\/\d+ Test +#\d+: (?<message>\S.{0,200}?) \.{3,200}\*{3}Failed /,
      [
        /^(?<message>The following tests FAILED):$/,
        (draft, lines, at) => ({ ...draft, end: endOf(lines, at + 1, /^\s+\d+ - /, FAILED_TESTS_MAX) }),
      ],
      /^(?<message>\d+% tests passed, [1-9]\d* tests failed|Errors while running CTest)/,
    ],
  },
  {
    names: 'turbo',
    wrappers: [
      /^\s*ERROR\s+(?<message>run failed: command\s+exited.*|command \(.{1,600} exited \(\d+\))$/,
      /^(?<message>Failed: {2,}\S{1,200}#\S.*)$/,
    ],
  },
  {
    names: 'ci',
    wrappers: [
      /^(?<message>\s*(?:> )?(?:NX|Lerna \(powered by Nx\))\s+(?:Running|Ran) target.* failed.*|Failed tasks:)$/,
      /^(?:##\[error\]|Error: )?(?<message>Process completed with exit code \d+)\.?$/,
      /^(?:##\[error\])?(?<message>(?:The process '.{1,200}' failed with|Bash exited with|Cmd\.exe exited with|PowerShell exited with|Exited with code|CircleCI received exit).*)$/,
      /^(?:ERROR: )?(?<message>(?:Job failed(?!: \[?(?:\w{0,60}Error|[A-Z]{4}))|Command failed|script returned|The command .{0,300} (?:exited|returned)).*)$/,
      /^ERROR: (?<message>".{1,200}" exited with \d+)\.$/,
      // Higher codes have a meaning of their own: see `shells.ts`.
      /^(?<message>(?:exit status|Exit code|(?!.{1,200}: )\S.{0,200} exited with code) [1-9]\d?)$/,
      // `kubectl exec`, `time`, Xcode, Visual Studio, VS Code, and the scripts of Composer.
      /^(?<message>(?:command terminated|Command exited|Program ended|\S{1,300} \(process \d+\) exited| \* {2}The terminal process .{1,600} terminated) with [\w -]{4,20}:? [1-9]\d?)\.?$/,
      /^(?<message>Script .{1,600} handling the \S{1,80} event returned with error code \d+)$/,
      // Ranks above the warnings that pre-commit prints around its hooks.
      [
        /^(?<message>\S.{0,200}?)\.{3,200}Failed$/,
        (draft, lines, at) => ({
          ...draft,
          message: `hook failed: ${draft.message}`,
          // A hook that corrects files has failed for that, whatever it prints.
          ...(findBelow(lines, at + 1, /^- files were modified by this hook$/, 4)
            ? { weight: WEIGHT.weak, wrapper: false }
            : { weight: WEIGHT.fallback }),
        }),
      ],
      /^(?<message>husky - [\w-]{1,40} (?:script failed|hook exited).*|\[FAILED\] .{1,300} \[FAILED\])$/,
      /^(?:\[[\w:-]{1,60}\] |mise )?ERROR (?<message>task failed|Version: \d.*|Run with --verbose .*)$/,
      /^(?:ERROR:? )?(?<message>Error during SonarScanner (?:CLI )?execution)$/,
    ],
  },
]
