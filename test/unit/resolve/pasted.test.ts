import assert from 'node:assert/strict'
import { test } from 'node:test'
import { redactedOutput, showsError, understand } from '../../../src/resolve/index.ts'
import { clean } from '../../../src/resolve/text/clean.ts'
import { longTest } from '../../support/effort.ts'

type Form = (text: string) => string
const each =
  (change: (line: string, number: number) => string): Form =>
  (text) =>
    text
      .split('\n')
      .map((line, at) => change(line, at + 57))
      .join('\n')
const html: Form = (text) =>
  text.replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;').replaceAll("'", '&#39;')
const post: Form = (text) => `Since the update I get this:\n\n${text}\n\nAny idea?`

const FORMS: Readonly<Record<string, Form>> = {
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
  'backticks on each line': each((line) => line && `\`${line}\``),
  'a comment of a shell': each((line) => `# ${line}`),
  'a comment of JavaScript': each((line) => `// ${line}`),
  'a cell of a spreadsheet': (text) => `"${text.replaceAll('"', '""')}"`,
  bold: (text) => `**${text}**`,
  'a block of Jira': (text) => `{code:java}\n${text}{code}`,
  'a quotation in a post': (text) => post(each((line) => `> ${line}`)(text)),
  'an indented block in a post': (text) => post(each((line) => `    ${line}`)(text)),
  'words before it': (text) => `I cannot deploy, I'm getting this error: ${text}`,
  'one line': (text) => text.replaceAll(/\s*\n\s*/g, ' '),
  'cat -n': each((line, number) => `${String(number).padStart(6)}\t${line}`),
  'grep -n': each((line, number) => `${number}${/error/i.test(line) ? ':' : '-'}${line}`),
  'grep -rn': each((line, number) => `logs/app.log:${number}:${line}`),
  'numbers above the lines': each((line, number) => `${number}\n${line}`),
  'numbers as links': each((line, number) => `[${number}](https://ci.example/-/jobs/1#L${number})${line}`),
  'the times of a web page': each((line) => `Tue, 03 Feb 2026 17:06:39 GMT ${line}`),
  'ctest -V': each((line) => `3: ${line}`),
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
      each((line) => `│ ${line.padEnd(90)} │`)(`x  Shell ./start\n\n${text}`),
      `╰${'─'.repeat(92)}╯`,
    ].join('\n'),
  'a bar at the left': (text) => each((line) => `┃ ${line}`)(`$ ./start\n${text}`),
  'each time in its own line': (text) =>
    each((line, number) => `Dec 01 10:00:${number - 40}\n${line}`)(`$ ./start\n${text}`),
  'the newest line first': (text) =>
    each((line, number) => `2026-12-01 10:00:${number - 40} ${line}`)(`$ ./start\n${text}`)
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
  'the line numbers of Cursor': each((line, number) => `${String(number).padStart(6)}|${line}`),
  bat: each((line, number) => `${String(number).padStart(4)}   │ ${line}`),
  'visible carriage returns': each((line) => `${line}^M`),
}

const TRACEBACK = `Traceback (most recent call last):
  File "/srv/shop/main.py", line 3, in <module>
    load_prices()
  File "/srv/shop/prices.py", line 1, in load_prices
    import price_list
ModuleNotFoundError: No module named 'price_list'`
const ERRORS = [
  TRACEBACK,
  `TypeError: Cannot read properties of undefined (reading 'total')
    at sum (/srv/shop/cart.js:3:18)
    at Object.<anonymous> (/srv/shop/cart.js:9:1)`,
  `cart.c:1:10: fatal error: zlib.h: No such file or directory
compilation terminated.
make: *** [Makefile:4: cart.o] Error 1`,
  `npm error code E404
npm error 404 Not Found - GET https://packages.example/prices - Not found`,
]

function read(text: string) {
  const { fingerprints, message, tool } = understand({ text }).primary ?? {}
  return { fingerprints, message, tool }
}

for (const [name, form] of Object.entries(FORMS))
  test(`${name}: an error is read as it was printed`, () => {
    for (const text of ERRORS) assert.deepEqual(read(form(text)), read(text))
  })

test('undoes the changes of an editor', () => {
  const changed = [
    TRACEBACK.replaceAll('\n', '\n\n'),
    TRACEBACK.replaceAll(/^ +/gm, ''),
    TRACEBACK.replaceAll(/[_<>]/g, '\\$&'),
    TRACEBACK.replaceAll(/"(.*?)"/g, '“$1”').replace(/'(.*)'/, '‘$1’'),
  ]
  for (const text of changed) assert.equal(clean(text).lines.join('\n'), TRACEBACK)
})

test('leaves output alone that only resembles these forms', () => {
  const texts = [
    String.raw`Error: cannot open C:\new\tmp for writing now`,
    String.raw`ValueError: could not convert 'tea\n' to a price`,
    '`Cart` is not a subtype of `Order`',
    "3:9  error  `'` can be escaped with `&apos;`\n12:5  error  Unexpected any",
    '2001:db8::1 is unreachable',
    '# apt-get install oven',
    '{"stdout":"","stderr":"","status":"timed out"}',
    '429: Too Many Requests',
    '530-5.7.0 Authentication Required',
    'cart.c:3: undefined reference to `tax`\ncart.c:9: undefined reference to `sum`',
    'cart.c:3:1: error: unknown type name ‘price’',
    '{"error":"the step has no output","output":"none"}',
    '{"error":"the disk is full","exit_code":1,"stdout":"Compiling"}',
    '{"exit_code":0,"stdout":"ok"}\nError: the disk is full',
    String.raw`Login failed for CORP\nancy because the account is locked`,
    String.raw`error: expected \r\n at the end of the header`,
    String.raw`error: invalid escape \[ in pattern`,
    'error: unknown option --force^M',
    '401: Unauthorized\n403: Forbidden',
    '500\nInternal Server Error',
    "12:5: error: expected ';'",
    'The upload failed because it got: 413',
    'Expected a list but I got: None',
    '<p> cannot be a descendant of <p>.',
    "AssertionError: 'a<br>b' != 'a b'",
    "AssertionError: assert 'a &lt; b' == 'a < b'",
    'Error: Expected a closing tag for <br>.\n  4 | Hello<br>',
    'git push says error: failed to push some refs',
    '<failure><reason>Access denied</reason></failure>',
    '<testsuite><testcase name="b"/></testsuite>\nError: cannot upload the report',
  ]
  for (const text of texts) assert.equal(clean(text).lines.join('\n'), text)
})

test('an hour is no line number, and a letter is no log level', () => {
  for (const text of ['9:15AM ERR cannot pay', '10:15:01: error: cannot pay'])
    assert.equal(redactedOutput(text).text, text)
  assert.ok(!showsError('A modifier is either\nE to use the alternate forms, or\nO to use other digits.'))
})

test('bytes that are decoded already stay as they are', () => {
  assert.equal(read("b'error: no file 文件'").message, 'no file 文件')
})

test('a result is decoded before redaction whatever its other fields hold', () => {
  const text = JSON.stringify({ cwd: '/home/ann', token: 'Zq81hhTr55aaPP', stderr: 'password="ab<Xk39fQ2vLm"' })
  assert.doesNotMatch(redactedOutput(text).text, /Xk39|Zq81/)
})

test('an error keeps its line numbers in the text as it was given', () => {
  const spanOf = (form: string) => understand({ text: FORMS[form]?.(TRACEBACK) }).primary?.span
  assert.deepEqual(spanOf('numbers above the lines'), [2, 12])
  assert.deepEqual(spanOf('a JUnit report'), [3, 8])
  assert.deepEqual(spanOf('one line'), [1, 1])
})

test('a secret is redacted after the text is decoded', () => {
  const text = 'error: the login failed\nconfig: {db_password: "Xk39fQ2vLm"}'
  for (const [name, form] of Object.entries(FORMS)) assert.doesNotMatch(redactedOutput(form(text)).text, /Xk39/, name)
})

test('a password that was escaped twice for HTML is redacted', () => {
  const text = html('Error: login failed with password="hunter2x"').replaceAll('&', '&amp;')
  assert.doesNotMatch(redactedOutput(text).text, /hunter/)
})

test('a password with a backslash is not split into two lines', () => {
  const text = String.raw`error: login with password=ab12cd\nXk39fQ2vLm was refused`
  assert.doesNotMatch(redactedOutput(text).text, /Xk39/)
})

test('a result without output has nothing to search for', () => {
  for (const more of [{}, { command: 'npm test', exit_code: 1 }]) {
    const { query } = understand({ text: JSON.stringify({ stdout: '', stderr: '', ...more }) })
    assert.deepEqual([query.terms, query.fingerprints], [[], []])
  }
})

test('the standard error in a JUnit report is read only for a failed test', () => {
  const failed = '<testcase name="a"><failure message="exit code 1"/>'
  const output = `<system-err>${html(TRACEBACK)}</system-err></testcase>`
  assert.deepEqual(read(`${failed}${output}`), read(TRACEBACK))
  assert.deepEqual(read(`${failed}</testcase><testcase name="b">${output}`), read(failed))
})

test('a sentence in double quotes is a message, and a key is a name', () => {
  assert.deepEqual(read('TypeError: "the oven is cold"'), read('TypeError: the oven is cold'))
  for (const key of ['unit price', "['net', 'tax'] not in index"])
    assert.equal(understand({ text: `KeyError: "${key}"` }).primary?.template, '<q>')
})

test('the number before a single line is stored, unless it hides a secret', () => {
  const text = "1045:Access denied for user 'ann'"
  assert.equal(redactedOutput(text).text, text)
  assert.deepEqual(read(text), read("Access denied for user 'ann'"))
  assert.doesNotMatch(redactedOutput('12:DB_PASSWORD=ab12;Xk39fQ').text, /Xk39/)
})

test('only the traceback of a notebook is read and stored, even if its middle is missing', () => {
  const traceback = ['ValueError    Traceback (most recent call last)', 'Cell In[2], line 1', 'ValueError: no "a[0]"']
  const cells = [{ outputs: [{ text: ['salaries'] }] }, { outputs: [{ output_type: 'error', traceback }] }]
  const notebook = JSON.stringify({ cells }, null, 1)
  for (const text of [notebook, notebook.replace('"text": [', '')]) {
    assert.equal(understand({ text }).primary?.message, 'no "a[0]"')
    assert.equal(redactedOutput(text).text, traceback.join('\n'))
  }
})

longTest('a traceback of 8 MiB in a notebook does not overflow the stack', () => {
  assert.doesNotThrow(() => redactedOutput(JSON.stringify({ cells: [{ traceback: ['\n'.repeat(4_190_000)] }] })))
})

const CODE = `\`\`\`js\n${'const total = 1;\n'.repeat(12)}\`\`\``
/** Texts around an error; `%s` stands for the error. */
const POSTS: Readonly<Record<string, string>> = {
  'a question': "%s\n\nIt doesn't happen on my laptop and I cannot figure out why. Any idea?",
  'a fence between complaints': 'The build is not working.\n\n```\n%s\n```\n\nThe cache is not the reason.',
  'source code and a question': `Here is the code:\n\n${CODE}\n\nIt prints:\n\n\`\`\`\n%s\n\`\`\`\n\nWhat am I missing?`,
  'the form of an issue': `### Steps\n\n${'1. Start the service on the staging server\n'.repeat(12)}
### Logs\n\n\`\`\`shell\n%s\n\`\`\`\n\n### Context\n\nIt worked last week, and nothing is missing.`,
  'the name of a stream': 'Command: npm run deploy\nStdout: (empty)\nStderr: %s',
}

for (const [title, post] of Object.entries(POSTS))
  test(`an error has the same message beside ${title}`, () => {
    for (const text of [
      'the input device is not a TTY',
      'Could not find Nx modules in this workspace.',
      "LINK : fatal error LNK1104: cannot open file 'shop.exe'",
    ])
      assert.equal(
        understand({ text: post.replace('%s', text) }).primary?.message,
        understand({ text }).primary?.message,
      )
  })

test("a person's sentence is not the explanation of an error of Terraform", () => {
  const text = 'Error: Could not open the device\n\nI already cleared the cache, but that does not help.'
  assert.equal(understand({ text }).primary?.message, 'Could not open the device')
})

test('a message in the first person is an error if there is no other', () => {
  const message = 'I cannot find a `total` variable:'
  assert.equal(understand({ text: `Compiling\n${message}` }).primary?.message, message)
})

test('CMake, javac and Terraform are read without their indentation, which a post without a fence loses', () => {
  for (const text of [
    'CMake Error at CMakeLists.txt:1 (cmake_minimum_required):\n  CMake 3.30 or higher is required.\n\n-- Configuring incomplete, errors occurred!',
    'Cart.java:3: error: cannot find symbol\n    return totl;\n           ^\n  symbol:   variable totl\n  location: class Cart',
    'Error: Invalid index\n\n  on main.tf line 4, in locals:\n   4:   first = var.names[0]\n\nElements of a set are identified only by their value.',
  ])
    assert.deepEqual(read(text.replaceAll(/^ +/gm, '')), read(text))
})

test('a word of source in a traceback without indentation is not its exception', () => {
  const text = `Traceback (most recent call last):
File "/srv/shop/cart.py", line 8, in total
raise
File "<string>", line 1, in <module>
re.error: nothing to repeat at position 0`
  assert.equal(read(text).message, 'nothing to repeat at position 0')
})

test('the cause of an exception is found after a forum has made an ellipsis of three dots', () => {
  const text = `java.lang.IllegalStateException: cannot start
\tat shop.Main.main(Main.java:9)
Caused by: java.lang.RuntimeException: cannot load the cart
\tat shop.Cart.load(Cart.java:4)
\t... 1 more
Caused by: java.io.FileNotFoundException: cart.json (No such file or directory)
\t... 2 more`
  assert.deepEqual(read(text.replaceAll('...', '…')), read(text))
})

test('a log past midnight, a table, a list of names and an address stay as they are', () => {
  for (const text of [
    '23:59:58 a\n23:59:59 b\n00:00:00 c\n00:00:01 d',
    '┌────┬────┐\n│ id │ ok │\n│ 1  │ no │\n│ 2  │ no │\n└────┴────┘',
    '["cart", "stock"]',
    'Error: GET https://shop.example/find?text=a%0Ab%0Ac failed',
  ])
    assert.deepEqual(
      clean(text).lines,
      text.split('\n').map((line) => line.replace(/^[\d:]{8} /, '')),
    )
})

test('a password with encoded line breaks is not split before it is redacted', () => {
  const text =
    'Error: cannot reach postgres://shop:Xk29%0AvLq8%0ATz41@db.example/shop%0Apassword: Qm77rPw3Yd%0A at a%0A at b'
  assert.doesNotMatch(
    JSON.stringify([understand({ text }).primary, redactedOutput(text).text]),
    /Xk29|vLq8|Tz41|Qm77/,
  )
})

test("a secret in the line below its name is redacted behind a log's prefix", () => {
  for (const setting of [
    '- name: DB_PASSWORD\n  value: Xk29vLq8Tz41',
    'db:\n  password: |\n    Xk29vLq8Tz41',
    'db:\n  password: sunflower',
  ]) {
    const printed = `${setting}\n${'Waiting\n'.repeat(20)}${TRACEBACK}`
    const { text } = redactedOutput(printed.replaceAll(/^/gm, '2026-12-01T10:00:00.1234567Z '))
    assert.doesNotMatch(text, /Xk29|sunflower/)
    assert.deepEqual(read(text), read(TRACEBACK))
  }
})
