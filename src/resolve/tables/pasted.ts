import type { RewriteRow, TextRewrite } from '../rewrite.ts'

/**
 * Marks that a chat, an editor or a coding agent adds to output. They are removed before redaction. A row keeps the
 * number of lines; U+2028 starts a line that has the number of the one before it.
 */
export const PASTED: readonly TextRewrite[] = [
  // The name of a stream, as agents and wrappers print it
  { pattern: /^(?:[Ss]td(?:out|err)|STD(?:OUT|ERR)): (?= *\S)/gm, to: '', example: 'Stderr: no such file' },
  // Claude Code's transcript and screen
  { pattern: /<bash-input>/g, to: '$ ', example: '<bash-input>npm test' },
  {
    pattern: /(?:<\/bash-(?:input|stdout|stderr)>|<bash-std(?:out|err)>){1,6}/g,
    to: '\u2028',
    example: '<bash-stderr>no such file</bash-stderr>',
  },
  { pattern: /^ {0,14}⎿[ \u00a0]{1,2}/gm, to: '     ', example: '  ⎿  Error: no such file' },
  // Links that a chat or an editor has made of an address or a file
  {
    pattern:
      /\[([^[\]\n]{1,300})\]\((?:(?:https?:\/\/)?\1\/?|(?:http:\/\/_vscodecontentref_|file:)[^\s()]{1,800})\)/g,
    to: '$1',
    example: '[cart.py](http://cart.py/)',
  },
  { pattern: /<(?:https?:\/\/)?([^\s<>|]{1,800})\|\1>/g, to: '$1', example: '<http://cart.py|cart.py>' },
  // Marks around the whole text, unlike those in "`a` is not `b`"
  { pattern: /^(`|```(?![\w+.-]*\s*\n))([^`]+)\1\s*$/, to: '$2', example: '`Error: no such file`' },
  { pattern: /^\*\*(?![* ])([^*]+)\*\*\s*$/, to: '$1', example: '**Error: no such file**' },
  { pattern: /^"([^"]+)"\s*$/, to: '$1', example: '"Error: no such file"' },
  // A cell of a spreadsheet doubles its quotes.
  { pattern: /(?<=[\s:=])""([^"\s][^"\n]{0,400})""/g, to: '"$1"', example: 'password: ""a b""' },
  // Markdown escapes the underscores of a variable.
  { pattern: /(?<=[A-Z])\\_(?=[A-Z])/g, to: '_', example: 'DB\\_PASSWORD=x' },
  // TeamCity's service messages, with their escapes
  {
    pattern: /\|(['|[\]])(?<=^##teamcity\[message .{0,400})/gm,
    to: '$1',
    example: "##teamcity[message text='no |'cart|''",
  },
  {
    pattern: /^##teamcity\[message text='(.*)' status='\w{1,10}'\]$/gm,
    to: '$1',
    example: "##teamcity[message text='no cart' status='ERROR']",
  },
  // Jira
  { pattern: /\{(?:code(?::\w{1,20})?|noformat)\}$/gm, to: '', example: '{code:java}' },
  // A person's words before the error
  {
    pattern:
      /^((?:[^:\n]{0,200} )?(?:I|[Ww]e)(?:'m| am| keep)? (?:get|got|getting|see) [^:\n]{0,40}error ?:) +(?=\S)/,
    to: '$1\u2028',
    example: "I cannot deploy, I'm getting this error: no such file",
  },
]

/** Marks that are removed only if every line has them. */
export const MARGINS: readonly TextRewrite[] = [
  // The JVM and V8 print their crashes as comments too, but with lines that have only the mark.
  { pattern: /^(?:#|\/\/) /, to: '', example: '# Error: no such file' },
  { pattern: /^`(.*)`$/, to: '$1', example: '`Error: no such file`' },
  // The pages of GitHub Actions and GitLab
  {
    pattern: /^\[\d{0,7}\]\(https?:[^\s)]{1,300}#(?:step:|L)[\d:]{1,20}\)/,
    to: '',
    example: '[12](https://ci.example/jobs/1#L12)Error: no such file',
  },
]

/** Line numbers before each line. The number is the first group. */
export const LINE_NUMBERS: readonly RewriteRow[] = [
  // `cat -n`, and the file tools of coding agents
  { pattern: /^ {0,8}(\d{1,7})(?:[\t→]|$)/, example: '    12\tError: no such file' },
  // Cursor, bat, and the excerpts of Codex
  {
    pattern: /^(?=[ \d]{6}\||[ \d]{6,8} │|L\d) *L?(\d{1,7})(?:\|| {1,4}│ ?|: )/,
    example: '    12|Error: no such file',
  },
  // `grep -n`, also with the name of a log. Excludes a position, a time, OpenSSL, Redis, an IPv6 address and a date.
  {
    pattern:
      /^(?:\S{1,200}?\.(?:log|out|err)[:-]|(?!\d+:(?:\d+(?::?\s|[AP]M)|\d\d:\d\d(?!:\d\d\b)|error:\w{8}:|[CMSX] |(?:[\da-f]{1,4}:){0,6}:[\da-f]|(?:[\da-f]{1,4}:){6})|\d+-\d\d-))(\d{1,7})[:-]/,
    example: 'logs/app.log:12:Error: no such file',
  },
]
