import { stripVTControlCharacters } from 'node:util'

/** Changes what surrounds an error: every line may change, but the error stays. */
export type Wrapping = (text: string) => string
type Line = (line: string, at: number) => string

const each =
  (wrap: Line): Wrapping =>
  (text) =>
    text.trimEnd().split('\n').map(wrap).join('\n')
const around =
  (before: string, after: string): Wrapping =>
  (text) =>
    `${before}${text.trimEnd()}\n${after}`
const both =
  (inner: Wrapping, outer: Wrapping): Wrapping =>
  (text) =>
    outer(inner(text))
const two = (at: number): string => String(at % 60).padStart(2, '0')
const quoted = (line: string): string => JSON.stringify(line)
const teamcity = (line: string): string => line.replaceAll(/['|[\]]/g, '|$&')

/** Log collectors that must not hide more than 0.5 % of real errors. */
const collectors: Readonly<Record<string, Wrapping>> = {
  'carriage returns': each((line) => `${line}\r`),
  colour: each((line) => `\u001b[31m${line}\u001b[39m`),
  fence: around('```console\n', '```\n'),
  compose: each((line) => `api-1  | ${line}`),
  actions: each((line, at) => `2026-11-19T02:00:${two(at)}.1234567Z ${line}`),
  k8s: each((line) => `2026-02-10T04:39:25.091827375Z stderr F ${line}`),
  journal: each((line) => `Nov 13 15:50:10 prod-15 etl[88217]: ${line}`),
  turbo: each((line) => `web:build: ${line}`),
  pnpm: each((line) => `packages/web build: ${line}`),
  buildkit: each((line) => `#12 0.310 ${line}`),
  lerna: each((line) => `[web] ${line}`),
  indentation: each((line) => `    ${line}`),
  quotation: each((line) => `> ${line}`),
  logger: each((line) => `2026-01-02 03:04:05,123 ERROR ${line}`),
  pino: each((line) => JSON.stringify({ level: 50, time: 1, msg: line })),
}

const services: Readonly<Record<string, Wrapping>> = {
  'gh run view': each((line, at) => `build (20)\tRun npm test\t2026-11-19T02:00:${two(at)}.1234567Z ${line}`),
  'gitlab sections': around(
    'section_start:1763517600:step_script\r\u001b[0K\u001b[0K\u001b[36;1mExecuting "step_script" stage of the job script\u001b[0;m\n$ ./build.sh\n',
    'section_end:1763517600:step_script\r\u001b[0K\u001b[31;1mERROR: Job failed: exit code 1\n\u001b[0;m',
  ),
  'gitlab stamps': each((line, at) => `2026-11-19T02:00:${two(at)}.123456Z 01E ${line}`),
  'jenkins stage': each((line) => `[Unit tests] ${line}`),
  'jenkins stamps': each((line, at) => `[2026-11-19T02:00:${two(at)}.123Z] ${line}`),
  'jenkins end': around(
    'Started by user admin\nRunning on agent-3 in /var/jenkins/workspace/shop\n[Pipeline] sh\n+ ./build.sh\n',
    '[Pipeline] }\n[Pipeline] // stage\n[Pipeline] End of Pipeline\nERROR: script returned exit code 1\nFinished: FAILURE\n',
  ),
  circleci: around(
    '#!/bin/bash -eo pipefail\n./build.sh\n',
    '\nExited with code exit status 1\n\nCircleCI received exit code 1\n',
  ),
  'azure errors': each((line, at) => `2026-11-19T02:00:${two(at)}.1234567Z ##[error]${line}`),
  'azure end': around(
    '##[section]Starting: CmdLine\n==============================================================================\nTask         : Command line\n==============================================================================\nGenerating script.\n========================== Starting Command Output ===========================\n',
    "##[error]Bash exited with code '1'.\n##[section]Finishing: CmdLine\n",
  ),
  'teamcity log': each((line, at) => `[02:00:${two(at)}]E:\t [Step 2/3] ${line}`),
  bazel: around(
    "INFO: Analyzed target //shop:app (12 packages loaded, 40 targets configured).\nERROR: /srv/shop/BUILD:3:10: Compiling cart.c failed: (Exit 1): gcc failed: error executing command /usr/bin/gcc -U_FORTIFY_SOURCE -fstack-protector '-std=c++0x' ... (remaining 17 arguments skipped)\n\nUse --sandbox_debug to see verbose messages from the sandbox\n",
    'Target //shop:app failed to build\nUse --verbose_failures to see the command lines of failed build steps.\nINFO: Elapsed time: 0.412s, Critical Path: 0.12s\nINFO: 2 processes: 2 internal.\nFAILED: Build did NOT complete successfully\n',
  ),
  nx: around(
    '\n> nx run web:build\n\n',
    '\n———————————————————————————————————————————————\n\n NX   Running target build for project web failed\n\nFailed tasks:\n\n- web:build\n\nHint: run the command with --verbose for more details.\n',
  ),
  gradle: around(
    '> Task :app:generate UP-TO-DATE\n> Task :app:check FAILED\n',
    "\nFAILURE: Build failed with an exception.\n\n* What went wrong:\nExecution failed for task ':app:check'.\n> Process 'command './check.sh'' finished with non-zero exit value 1\n\n* Try:\n> Run with --stacktrace option to get the stack trace.\n\nBUILD FAILED in 3s\n2 actionable tasks: 1 executed, 1 up-to-date\n",
  ),
  make: around(
    "make[1]: Entering directory '/srv/shop/core'\n",
    "make[1]: *** [Makefile:12: all] Error 1\nmake[1]: Leaving directory '/srv/shop/core'\nmake: *** [Makefile:3: core] Error 2\n",
  ),
  npm: around(
    '\n> shop@1.2.3 build\n> ./build.sh\n\n',
    'npm error Lifecycle script `build` failed with error:\nnpm error code 1\nnpm error path /srv/shop\nnpm error workspace shop@1.2.3\nnpm error command failed\nnpm error command sh -c ./build.sh\n',
  ),
  systemd: both(
    around('', ''),
    (text) =>
      `Nov 13 15:50:09 prod-15 systemd[1]: Started shop.service - The shop.\n${each((line) => `Nov 13 15:50:10 prod-15 shop[88217]: ${line}`)(text)}\nNov 13 15:50:10 prod-15 systemd[1]: shop.service: Main process exited, code=exited, status=1/FAILURE\nNov 13 15:50:10 prod-15 systemd[1]: shop.service: Failed with result 'exit-code'.\n`,
  ),
  'docker build': around(
    '#8 [4/5] RUN ./build.sh\n',
    '------\n > [4/5] RUN ./build.sh:\n------\nDockerfile:9\n--------------------\n   7 |     COPY . .\n   8 |\n   9 | >>> RUN ./build.sh\n--------------------\nERROR: failed to solve: process "/bin/sh -c ./build.sh" did not complete successfully: exit code: 1\n',
  ),
  'actions end': around('Run ./build.sh\n', 'Error: Process completed with exit code 1.\n'),
}

const loggers: Readonly<Record<string, Wrapping>> = {
  log4j: each((line) => `2026-01-02 03:04:05,123 ERROR [main] com.shop.App - ${line}`),
  logback: each((line) => `03:04:05.123 [main] ERROR com.shop.App -- ${line}`),
  spring: each(
    (line) =>
      `2026-01-02T03:04:05.123+01:00 ERROR 12345 --- [shop] [           main] com.shop.App                             : ${line}`,
  ),
  'python logging': each((line) => `ERROR:shop.cart:${line}`),
  'python stamped': each((line) => `2026-01-02 03:04:05,123 - shop.cart - ERROR - ${line}`),
  celery: each((line) => `[2026-01-02 03:04:05,123: ERROR/MainProcess] ${line}`),
  nlog: each((line) => `2026-01-02 03:04:05.1234|ERROR|Shop.Cart|${line}`),
  spdlog: each((line) => `[2026-01-02 03:04:05.123] [shop] [error] ${line}`),
  'pino-pretty': each((line) => `[03:04:05.123] ERROR (shop/123): ${line}`),
  flask: each((line) => `[2026-01-02 03:04:05,123] ERROR in app: ${line}`),
  'airflow page': each((line) => `[2026-01-02, 03:04:05 UTC] {cart.py:12} ERROR - ${line}`),
  serilog: each((line) => `[03:04:05 ERR] ${line}`),
  tracing: each((line) => `2026-01-02T03:04:05.123456Z ERROR shop::cart: ${line}`),
  env_logger: each((line) => `[2026-01-02T03:04:05Z ERROR shop::cart] ${line}`),
  klog: each((line) => `E0102 03:04:05.123456   12345 main.go:12] ${line}`),
  'go log': each((line) => `2026/01/02 03:04:05 ${line}`),
  slog: each((line) => `time=2026-01-02T03:04:05.123Z level=ERROR msg=${quoted(line)} shop=2`),
  monolog: each((line) => `[2026-01-02T03:04:05.123456+00:00] app.ERROR: ${line.trimEnd()} {"id":3} []`),
  rails: each((line) => `E, [2026-01-02T03:04:05.123456 #12345] ERROR -- : ${line}`),
  elixir: each((line) => `03:04:05.123 [error] ${line}`),
  nginx: each((line) => `2026/01/02 03:04:05 [error] 123#123: ${line}`),
  bunyan: each((line) =>
    JSON.stringify({
      name: 'shop',
      hostname: 'a',
      pid: 1,
      level: 50,
      msg: line,
      time: '2026-01-02T03:04:05.123Z',
      v: 0,
    }),
  ),
  zap: each((line) => JSON.stringify({ level: 'error', ts: 1.5, caller: 'shop/main.go:12', msg: line })),
  'docker json': each((line) =>
    JSON.stringify({ log: `${line}\n`, stream: 'stderr', time: '2026-01-02T03:04:05.123456789Z' }),
  ),
  'journal json': each((line) => JSON.stringify({ PRIORITY: '3', MESSAGE: line, _PID: '1' })),
  ecs: each((line) =>
    JSON.stringify({
      '@timestamp': '2026-01-02T03:04:05.123Z',
      'log.level': 'ERROR',
      message: line,
      ecs: { version: '1.2.0' },
    }),
  ),
  'cloud logging': each((line) =>
    JSON.stringify({ severity: 'ERROR', textPayload: line, timestamp: '2026-01-02T03:04:05.123Z' }),
  ),
  'one record': (text) => JSON.stringify({ level: 50, time: 1, msg: text.trimEnd() }),
}

const screens: Readonly<Record<string, Wrapping>> = {
  'wide screen': (text) => cut(text, 120),
  'compose over actions': both(collectors['compose'] as Wrapping, collectors['actions'] as Wrapping),
  'stack in json in compose': both(loggers['one record'] as Wrapping, collectors['compose'] as Wrapping),
  'mail of a fence': both(collectors['fence'] as Wrapping, collectors['quotation'] as Wrapping),
  'compose beside others': (text) =>
    `Attaching to api-1, db-1\n${each((line) => `api-1  | ${line}`)(text)}\n${each((line) => line)('db-1   | LOG:  database system is ready to accept connections\napi-1 exited with code 1')}\n`,
  'compose at the end': (text) =>
    `${Array.from({ length: 60 }, (_, at) => ` => [build ${at}/60] COPY src/${at} src/${at}`).join('\n')}\n${each((line) => `api-1  | ${line}`)(text)}\n`,
}

/** Breaks lines at the width of a terminal, as when its text is copied. */
function cut(text: string, width: number): string {
  return stripVTControlCharacters(text)
    .replaceAll('\r\n', '\n')
    .trimEnd()
    .split('\n')
    .flatMap((line) => line.match(new RegExp(`.{1,${width}}`, 'g')) ?? [''])
    .join('\n')
}

export const WRAPPINGS = { ...collectors, ...services, ...loggers, ...screens } as const
/** A line that is exactly as long as the width may also end there by itself. */
export const SCREEN: Wrapping = (text) => cut(text, 80)

/** Like `each`, with line numbers from the middle of a log. */
const numbered = (wrap: Line): Wrapping => each((line, at) => wrap(line, at + 57))
const html: Wrapping = (text) =>
  text.replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;').replaceAll("'", '&#39;')
const post: Wrapping = (text) => `Since the update I get this:\n\n${text}\n\nAny idea?`

/** The ways in which people and agents paste an output. Not all are undone, but none may hide a secret. */
export const PASTINGS: Readonly<Record<string, Wrapping>> = {
  'a string of JSON': (text) => JSON.stringify(text),
  'escaped line breaks': (text) => JSON.stringify(text).slice(1, -1),
  'bytes of Python': (text) => `b'${text.replaceAll("'", "\\'").replaceAll('\n', '\\n')}\\n'`,
  'the result of a tool': (text) => JSON.stringify({ exit_code: 1, stdout: '', stderr: text }, null, 2),
  'a result in a fence': (text) => ['```json', JSON.stringify({ exit_code: 1, stderr: text }), '```'].join('\n'),
  'a result that is cut off': (text) => JSON.stringify({ job_id: 7, logs_content: text }).slice(0, -2),
  HTML: (text) => `<pre>${html(text).replaceAll('\n', '<br>')}</pre>`,
  'a JUnit report': (text) =>
    `<?xml version="1.0"?>\n<testsuite errors="0"><testcase name="cannot pay twice"/>\n<testcase name="b"><failure message="failed">${html(text)}</failure></testcase></testsuite>`,
  'a JUnit report with CDATA': (text) =>
    `<testcase name="b">\n<error type="x"><![CDATA[${text}]]></error>\n</testcase>`,
  backticks: (text) => `\`${text}\``,
  'backticks on each line': numbered((line) => line && `\`${line}\``),
  'a comment of a shell': numbered((line) => `# ${line}`),
  'a comment of JavaScript': numbered((line) => `// ${line}`),
  'a cell of a spreadsheet': (text) => `"${text.replaceAll('"', '""')}"`,
  bold: (text) => `**${text}**`,
  'a block of Jira': (text) => `{code:java}\n${text}{code}`,
  'a quotation in a post': (text) => post(numbered((line) => `> ${line}`)(text)),
  'an indented block in a post': (text) => post(numbered((line) => `    ${line}`)(text)),
  'words before it': (text) => `I cannot deploy, I'm getting this error: ${text}`,
  'one line': (text) => text.replaceAll(/\s*\n\s*/g, ' '),
  'cat -n': numbered((line, number) => `${String(number).padStart(6)}\t${line}`),
  'grep -n': numbered((line, number) => `${number}${/error/i.test(line) ? ':' : '-'}${line}`),
  'grep -rn': numbered((line, number) => `logs/app.log:${number}:${line}`),
  'numbers above the lines': numbered((line, number) => `${number}\n${line}`),
  'numbers as links': numbered((line, number) => `[${number}](https://ci.example/-/jobs/1#L${number})${line}`),
  'the times of a web page': numbered((line) => `Tue, 03 Feb 2026 17:06:39 GMT ${line}`),
  'ctest -V': numbered((line) => `3: ${line}`),
  'the screen of Claude Code': (text) =>
    `⏺ Bash(./start ||\n      echo failed)\n  ⎿ \u00a0Error: Exit code 1\n${text.replaceAll(/^/gm, '     ')}\n     … +4 lines (ctrl+o to expand)`,
  'a part of that screen': (text) => `⎿  ${text.replaceAll('\n', '\n     ')}`,
  'a transcript of Claude Code': (text) =>
    `<bash-input>./start</bash-input><bash-stdout>Starting</bash-stdout><bash-stderr>${text}</bash-stderr>`,
  'the screen of Codex': (text) => `• Ran ./start ||\n  │ echo failed\n  └ ${text.replaceAll('\n', '\n    ')}`,
  'links of Markdown': (text) => text.replaceAll(/https:\S+/g, '[$&]($&)').replaceAll(/\w+\.py/g, '[$&](http://$&/)'),
  'links of Slack': (text) => text.replaceAll(/https:\S+/g, '<$&|$&>').replaceAll(/\w+\.py/g, '<http://$&|$&>'),
  'links of VS Code': (text) => text.replaceAll(/\b\w+\.(?:c|h|js|py)\b/g, '[$&](http://_vscodecontentref_/1)'),
  'the box of Gemini CLI': (text) =>
    [
      `╭${'─'.repeat(92)}╮`,
      numbered((line) => `│ ${line.padEnd(90)} │`)(`x  Shell ./start\n\n${text}`),
      `╰${'─'.repeat(92)}╯`,
    ].join('\n'),
  'a bar at the left': (text) => numbered((line) => `┃ ${line}`)(`$ ./start\n${text}`),
  'each time in its own line': (text) =>
    numbered((line, number) => `Dec 01 10:00:${number - 40}\n${line}`)(`$ ./start\n${text}`),
  'the newest line first': (text) =>
    numbered((line, number) => `2026-12-01 10:00:${number - 40} ${line}`)(`$ ./start\n${text}`)
      .split('\n')
      .reverse()
      .join('\n'),
  'a list of JSON': (text) => JSON.stringify(text.split('\n'), null, 2),
  'a sum of strings': (text) =>
    text
      .split('\n')
      .map((line) => JSON.stringify(`${line}\n`))
      .join(' +\n'),
  rsyslog: (text) => `Dec  1 10:00:00 web shop[812]: Starting#012${text.replaceAll('\n', '#012')}`,
  'the line numbers of Cursor': numbered((line, number) => `${String(number).padStart(6)}|${line}`),
  bat: numbered((line, number) => `${String(number).padStart(4)}   │ ${line}`),
  'the messages of TeamCity': each((line) => `##teamcity[message text='${teamcity(line)}' status='ERROR']`),
  'visible carriage returns': numbered((line) => `${line}^M`),
}
