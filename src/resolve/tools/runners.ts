import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'

/** Task runners and CI services. They print a line of their own after the error of the command that they ran. */
export const runners: readonly ToolRules[] = [
  {
    names: 'just',
    wrappers: [
      {
        pattern: /^error: (?<message>[Rr]ecipe `\S{1,200}` failed (?:on line \d+ )?with exit code \d+)$/,
        example: 'error: Recipe `deploy` failed on line 2 with exit code 1',
      },
    ],
  },
  {
    names: 'task',
    wrappers: [
      {
        pattern: /^task: (?<message>Failed to run task ".{1,600}": exit status \d+)$/,
        example: 'task: Failed to run task "deploy": exit status 1',
      },
    ],
  },
  {
    names: 'tox',
    wrappers: [
      {
        pattern: /^(?<message>[\w.-]{1,80}: exit -?\d+) \([\d.]+ seconds\) /,
        example: 'deploy: exit 1 (0.01 seconds) /srv/shop> ./deploy.sh pid=4924',
      },
      { pattern: /^ERROR: {3}(?<message>[\w.-]{1,80}: commands failed)$/, example: 'ERROR:   py39: commands failed' },
      {
        pattern: /^ERROR: (?<message>InvocationError(?::| for command) .*)$/,
        example: 'ERROR: InvocationError for command /usr/bin/check (exited with code 1)',
      },
      {
        pattern: /^ {2}(?<message>[\w.-]{1,80}: FAIL code -?\d+|evaluation failed) (?::\( )?\(/,
        example: '  evaluation failed :( (0.76 seconds)',
      },
    ],
  },
  {
    names: 'nox',
    wrappers: [
      {
        pattern: /^nox > (?<message>Command .{1,600} failed with exit code \d+|Session \S{1,200} failed)/,
        example: 'nox > Session deploy failed.',
      },
    ],
  },
  {
    names: 'doit',
    wrappers: [{ pattern: /^(?<message>Task(?:Failed|Error) - taskid:.*)$/, example: 'TaskFailed - taskid:deploy' }],
  },
  {
    names: 'wireit',
    wrappers: [
      {
        pattern:
          /^❌ (?<message>\[.{1,200}\] (?:exited with exit code|Failed with exit status) \d+|\d+ scripts? failed)/,
        example: '❌ [deploy] exited with exit code 1.',
      },
    ],
  },
  {
    names: 'gulp',
    wrappers: [
      {
        pattern: /^(?:\[[\d:]{8}\] )?(?<message>'.{1,200}' errored) after \d/,
        example: "[10:00:01] 'build' errored after 12 ms",
      },
    ],
  },
  {
    names: 'grunt',
    wrappers: [
      {
        pattern: /^(?:Warning: )?(?<message>Task ".{1,200}" failed(?=\. Use --force)|Aborted due to warnings)/,
        example: 'Warning: Task "deploy" failed. Use --force to continue.',
      },
    ],
  },
  {
    names: 'ant',
    wrappers: [
      {
        pattern: /^\S{1,300}\.xml:\d{1,7}: (?<message>(?:exec|apply|Java) returned: \d+)$/,
        example: '/srv/shop/build.xml:1: exec returned: 1',
      },
    ],
  },
  {
    names: 'dvc',
    wrappers: [
      {
        pattern: /^ERROR: (?<message>failed to reproduce '.{1,200}': failed to run: .* exited with \d+)$/,
        example: "ERROR: failed to reproduce 'deploy': failed to run: ./deploy.sh, exited with 1",
      },
    ],
  },
  {
    names: 'nodemon',
    wrappers: [
      {
        pattern: /^(?:\[nodemon\] )?(?<message>app crashed) - waiting for file changes/,
        example: '[nodemon] app crashed - waiting for file changes before starting...',
      },
    ],
  },
  {
    names: 'lint-staged',
    wrappers: [
      {
        pattern: /^✖ (?<message>Failed to run tasks for staged files)!$/,
        example: '✖ Failed to run tasks for staged files!',
      },
    ],
  },
  {
    names: 'ctest',
    weak: [
      {
        pattern:
          /^ *\d+\/\d+ Test +#\d+: (?<name>\S.{0,200}?) \.{3,200}(?<how>[\w ]{0,40})\*{3}(?:Exception: ?(?<why>[A-Za-z-]*)|(?<why>Timeout|Not Run))/,
        message: "test '$<name>': $<how>$<why>",
        example: '2/2 Test #2: adds ....***Exception: SegFault  0.00 sec',
      },
    ],
    wrappers: [
      {
        pattern: /^ *\d+\/\d+ Test +#\d+: (?<message>\S.{0,200}?) \.{3,200}\*{3}Failed /,
        example: '1/1 Test #1: deploy ...........................***Failed    0.00 sec',
      },
      {
        pattern: /^(?<message>The following tests FAILED):$/,
        block: /^\s+\d+ - /,
        example: 'The following tests FAILED:',
      },
      {
        pattern: /^(?<message>\d+% tests passed, [1-9]\d* tests failed|Errors while running CTest)/,
        example: '0% tests passed, 1 tests failed out of 1',
      },
    ],
  },
  {
    names: 'turbo',
    wrappers: [
      {
        pattern: /^\s*ERROR\s+(?<message>run failed: command\s+exited.*|command \(.{1,600} exited \(\d+\))$/,
        example: ' ERROR  run failed: command  exited (1)',
      },
      { pattern: /^(?<message>Failed: {2,}\S{1,200}#\S.*)$/, example: 'Failed:    //#deploy' },
    ],
  },
  {
    names: 'ci',
    wrappers: [
      {
        pattern:
          /^(?<message>\s*(?:> )?(?:NX|Lerna \(powered by Nx\))\s+(?:Running|Ran) target.* failed.*|Failed tasks:)$/,
        example: ' NX   Running target build for project shop failed',
      },
      {
        pattern: /^(?:##\[error\]|Error: )?(?<message>Process completed with exit code \d+)\.?$/,
        example: 'Process completed with exit code 1.',
      },
      {
        pattern:
          /^(?:##\[error\])?(?<message>(?:The process '.{1,200}' failed with|Bash exited with|Cmd\.exe exited with|PowerShell exited with|Exited with code|CircleCI received exit).*)$/,
        example: "##[error]The process '/usr/bin/git' failed with exit code 128",
      },
      {
        pattern:
          /^(?:ERROR: )?(?<message>(?:Job failed(?!: \[?(?:\w{0,60}Error|[A-Z]{4}))|Command failed|script returned|The command .{0,300} (?:exited|returned)).*)$/,
        example: "Command failed: './deploy.sh' returned 1",
      },
      { pattern: /^ERROR: (?<message>".{1,200}" exited with \d+)\.$/, example: 'ERROR: "deploy" exited with 1.' },
      // Higher codes have a meaning of their own: see `shells.ts`.
      {
        pattern: /^(?<message>(?:exit status|Exit code|(?!.{1,200}: )\S.{0,200} exited with code) [1-9]\d?)$/,
        example: 'npm run deploy exited with code 1',
      },
      // `kubectl exec`, `time`, Xcode, Visual Studio, VS Code, and the scripts of Composer.
      {
        pattern:
          /^(?<message>(?:command terminated|Command exited|Program ended|\S{1,300} \(process \d+\) exited| \* {2}The terminal process .{1,600} terminated) with [\w -]{4,20}:? [1-9]\d?)\.?$/,
        example: 'command terminated with exit code 1',
      },
      {
        pattern: /^(?<message>Script .{1,600} handling the \S{1,80} event returned with error code \d+)$/,
        example: 'Script ./deploy.sh handling the deploy event returned with error code 1',
      },
      // Ranks above the warnings that pre-commit prints around its hooks.
      // A hook that corrects files has failed for that, whatever it prints.
      {
        pattern: /^(?<message>\S.{0,200}?)\.{3,200}Failed$/,
        message: 'hook failed: $<message>',
        rank: WEIGHT.weak,
        isWrapper: false,
        only: [{ below: 4, pattern: /^- files were modified by this hook$/ }],
        example: 'black....................Failed\n- files were modified by this hook',
      },
      {
        pattern: /^(?<message>\S.{0,200}?)\.{3,200}Failed$/,
        message: 'hook failed: $<message>',
        rank: WEIGHT.fallback,
        example: 'Lint.....................................................................Failed',
      },
      {
        pattern: /^(?<message>husky - [\w-]{1,40} (?:script failed|hook exited).*|\[FAILED\] .{1,300} \[FAILED\])$/,
        example: '[FAILED] markdownlint --fix [FAILED]',
      },
      {
        pattern: /^(?:\[[\w:-]{1,60}\] |mise )?ERROR (?<message>task failed|Version: \d.*|Run with --verbose .*)$/,
        example: 'ERROR task failed',
      },
      {
        pattern: /^(?:ERROR:? )?(?<message>Error during SonarScanner (?:CLI )?execution)$/,
        example: 'ERROR: Error during SonarScanner execution',
      },
    ],
  },
]
