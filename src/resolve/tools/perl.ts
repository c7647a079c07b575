import { type ContextReader, endOf, type Tool } from '../parse/tool.ts'

/** Reads the values that Test::More prints below a failed test without a name. */
const readUnnamedPerlTest: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^# {2}(?! *Failed test)/, 4)
  const values = lines.slice(at + 1, end).map((line) => line.slice(1).trim())
  return { ...draft, type: 'assertion', message: values.join(' ') || 'test failed', end }
}

/** Perl and Test::More. */
export const perl: readonly Tool[] = [
  {
    names: 'perl',
    versions: { perl: /This is perl \d, version \d+, subversion \d+ \(<V>\)/ },
    language: 'perl',
    isCompiler: true,
    // The directories in `@INC` differ on every machine.
    aside: / \(@INC (?:contains|entries checked):.*$| \(you may need to install the .* module\)/g,
    errors: [
      [/^Can't open perl script "(?<file>[^"\n]{1,300})": (?<why>.*)$/, "Can't open perl script: $<why>"],
      [/^# {1,8}Failed test '(?!No tests run for)(?<name>.{1,300})'$/, 'test failed: $<name>'],
      [/^# {1,8}Failed test at (?<file>\S{1,300}) line (?<line>\d{1,7})\.$/, readUnnamedPerlTest],
      /^(?<message>(?!# |BEGIN failed|Compilation failed|Use of uninit|.* had compilation)\S.{2,800}?) at (?<file>\(eval \d+\)|-e|\S{1,300}\.(?:pl|pm|t|cgi|psgi|PL)) line (?<line>\d{1,7})\b.{0,300}$/,
    ],
    wording: [[/(?<!['"\w$@%&])([$@%&][\w:]{1,100}(?:[[{][^\]}\n]{0,100}[\]}])?)/g, "'$1'"]],
  },
]
