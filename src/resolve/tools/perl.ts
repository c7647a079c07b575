import type { ToolRules } from '../parse/tool.ts'

/** Perl and Test::More. */
export const perl: readonly ToolRules[] = [
  {
    names: 'perl',
    versions: { perl: /This is perl \d, version \d+, subversion \d+ \(<V>\)/ },
    language: 'perl',
    isCompiler: true,
    // The directories in `@INC` differ on every machine.
    aside: / \(@INC (?:contains|entries checked):.*$| \(you may need to install the .* module\)/g,
    errors: [
      {
        pattern: /^Can't open perl script "(?<file>[^"\n]{1,300})": (?<why>.*)$/,
        message: "Can't open perl script: $<why>",
        example: 'Can\'t open perl script "missing.pl": No such file or directory',
      },
      {
        pattern: /^# {1,8}Failed test '(?!No tests run for)(?<name>.{1,300})'$/,
        message: 'test failed: $<name>',
        example: "#   Failed test 'rounds up'",
      },
      {
        pattern: /^# {1,8}Failed test at (?<file>\S{1,300}) line (?<line>\d{1,7})\.$/,
        type: 'assertion',
        join: /^# {2}(?! *Failed test)(.*)/,
        example: "#   Failed test at t/cart.t line 72.\n#          got: '3'\n#     expected: '4'",
      },
      {
        pattern:
          /^(?<message>(?!# |BEGIN failed|Compilation failed|Use of uninit|.* had compilation)\S.{2,800}?) at (?<file>\(eval \d+\)|-e|\S{1,300}\.(?:pl|pm|t|cgi|psgi|PL)) line (?<line>\d{1,7})\b.{0,300}$/,
        example: 'cannot open cart at app.pl line 2.',
      },
    ],
    wording: [[/(?<!['"\w$@%&])([$@%&][\w:]{1,100}(?:[[{][^\]}\n]{0,100}[\]}])?)/g, "'$1'"]],
  },
]
