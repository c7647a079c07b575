import { SPAN_LINES_MAX } from '../limits.ts'
import { WEIGHT } from '../occurrence.ts'
import { languageOf } from '../parse/place.ts'
import {
  type ContextReader,
  endOf,
  findBelow,
  indent,
  indexBelow,
  messageBelow,
  type Rule,
  type Tool,
  type Wording,
} from '../parse/tool.ts'
import { withSymbol } from './java.ts'

/** The compilers that print `file:line: error: message`, by language. Other languages have rules of their own. */
const COMPILERS: Readonly<Record<string, string>> = {
  c: 'gcc',
  'c++': 'g++',
  cuda: 'nvcc',
  dart: 'dart',
  fortran: 'gfortran',
  haskell: 'ghc',
  java: 'javac',
  kotlin: 'kotlinc',
  'objective-c': 'clang',
  protobuf: 'protoc',
  scala: 'scalac',
  swift: 'swiftc',
  zig: 'zig',
}
const CLANG: Readonly<Record<string, string>> = { gcc: 'clang', 'g++': 'clang++' }
const PLACE = String.raw`^\s*(?:e: |\[(?:error|ERROR)\] |(?::[\w-]{1,60}){1,6}(?=\/))?(?<file>(?:\/?[A-Za-z]:)?[^\s:(][^:\n(]{0,300}):(?<line>\d{1,7})(?::\d{1,6})?: `
const MESSAGE = String.raw`(?<message>(?!runtime error).*?)(?: \[(?<code>-W[\w=+,-]{1,120})\])?$`

/** Identifies the compiler, and extends a diagnostic over the source excerpt and carets below it. */
const readDiagnostic: ContextReader = (draft, lines, at) => {
  const { code, file = '' } = draft
  // Headers of C++ and gcc's `<command-line>` have no extension.
  const language = file.includes('/c++/') ? 'c++' : /\.\w+$/.test(file) ? languageOf(file) : 'c'
  const compiler = language === undefined ? '' : COMPILERS[language]
  if (compiler === undefined) return undefined
  const isClang =
    findBelow(lines, at + 1, /^\d{1,6} (?:errors?|warnings?)(?: and \d{1,6} \w+)? generated\b/, 80) !== undefined
  const end = endOf(lines, at + 1, /^\s+\S|^[^\s:]+ [^:]*$/, 14)
  return {
    ...draft,
    tool: (isClang && CLANG[compiler]) || compiler,
    language,
    code: code?.replaceAll(/.*,|(?<=^-W)error=/g, ''),
    message: withSymbol(draft.message, lines, at, 5),
    end,
  }
}

/** Reads an uncaught exception. Its message follows the heading, in Flutter on the same line. */
const readDartException: ContextReader = (draft, lines, at) => {
  const stack = endOf(lines, at + 1, /^(?!\s*#0 )/, 12)
  // PHP numbers its frames too, but with one space, and has the message on the heading's line.
  const hasStack = (draft.message ? /^\s*#0 {2}/ : /^\s*#0 /).test(lines[stack] ?? '')
  const text = draft.message || (lines[at + 1] ?? '')
  const { enclosed, message = '', type } = DART_EXCEPTION.exec(text)?.groups ?? {}
  if (!hasStack && enclosed === undefined) return undefined
  const end = hasStack ? endOf(lines, stack, /^\s*(?:#\d+ |<asynchronous suspension>)/, SPAN_LINES_MAX) : at + 1
  return { ...draft, type, message: enclosed ?? message, weight: WEIGHT.stack, firstWins: false, end }
}
/** `FormatException: message`, or `PlatformException(message)`. */
const DART_EXCEPTION =
  /^(?:(?<type>\w{0,80}(?:Error|Exception))(?:(?: \(\w+\))?: |\((?<enclosed>.+)\)$))?(?<message>.*)/

/** Returns the rules for a line of `flutter analyze` and of `dart analyze`. The indented lines below are other problems. */
const analyzerRules = (flutterLabel: string, dartLabel: string): readonly Rule[] =>
  [
    String.raw`^${flutterLabel} (?<message>.{3,2000}?) [-•] (?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,6} [-•] (?<code>\w{3,80})$`,
    String.raw`^${dartLabel} (?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,6} - (?=.{3,4000} - (?<code>\w{3,80})$)(?<message>.{3,2000}?)(?: Try | - \w{3,80}$)`,
  ].map((pattern) => [new RegExp(pattern), (draft, _, at) => ({ ...draft, end: at + 1 })])

/** Reads the message below a file, unless it is a warning, or refers to the errors below it. */
const readDartMessage: ContextReader = (draft, lines, at) => {
  const row = indexBelow(lines, at + 1, /\S/, 2) ?? at + 1
  const message = /^(?!Warning: |Info: |Hint: |This builder requires)(?:Error: )?(\S.+)/.exec(lines[row] ?? '')?.[1]
  return message ? { ...draft, message, end: row + 1 } : undefined
}

/** Reads the message below the name of a failed test, unless it only refers to an error that was printed elsewhere. */
const readDartTest: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^ {2}(?:Expected|  Actual): /, 2)
  const rows = lines.slice(at + 1, Math.max(end, at + 2))
  const message = rows.map((row) => row.trim()).join('\n')
  if (!rows[0]?.startsWith('  ') || /^(?:Test failed\. See|Failed to load )/.test(message)) return undefined
  return { ...draft, message, end: at + 1 + rows.length }
}

/** Reads the message of a failed test of .NET: an exception, or else an assertion. */
const readDotnetTest: ContextReader = (draft, lines, at) => {
  if (indent(lines[at] ?? '') === 0 && !lines[at - 1]?.startsWith('Failed ')) return undefined
  const text = (lines[at + 1] ?? '').trim()
  const [, type = 'assertion', message = text] = /^(?:\w{1,80}\.){1,8}(\w{0,80}Exception) : (.+)/.exec(text) ?? []
  return { ...draft, type, message, end: at + 2 }
}

/** The start of an MSBuild diagnostic: `1>Cart.cs(12,5): ` or `CSC : `. */
const MSBUILD_LOCATION = String.raw`^(?=.{0,700}?(?:rror|warning) [A-Z]{1,6}\d{4})\s*(?:\d{1,3}(?::\d{1,3})?>)?(?:(?<file>(?:[A-Za-z]:)?[^\s:(][^:\n(]{0,300})\((?<line>\d{1,7})(?:,\d{1,7}){0,3}\)|[^\s:][^\n:]{0,300}(?::\\[^\n:]{0,300})?)?\s?:? ?`
const PROJECT_SUFFIX = String.raw`(?: \[[^\]\n]{1,400}\])?$`
const DOTNET_CODE = '(?:CS|MSB|NU|NETSDK|FS|BC|CA|IDE|RZ|IL|MC|XA)\\d{4,5}'

/** Normalizes the different wordings that gcc, clang and linkers use for the same error. */
const C_WORDING: readonly Wording[] = [
  [/[‘’`](?=[^‘’'`\n]{0,300}[’'])|’/g, "'"],
  [/ ?(?:\{aka [^}\n]{1,300}\}|\(aka [^)\n]{1,300}\))/g, ''],
  [
    /^(?:'([^'\n]{1,300})' file not found|(\S{1,300}?): No such file or directory)$/,
    "'$1$2': No such file or directory",
  ],
  [
    /^(?:use of undeclared (?:identifier|label) '([^'\n]{1,300})'|'([^'\n]{1,300})' (?:undeclared|was not declared)).*$/,
    "'$1$2' was not declared",
  ],
  [
    /^(?:no member named '([^'\n]{1,300})' in '([^'\n]{1,300})'|'(?:struct |class |union |const )?([^'\n]{1,300})' has no member named '([^'\n]{1,300})').*$/,
    "no member named '$1$4' in '$2$3'",
  ],
  [/^expected (?=(?:(?! before )[^\n]){0,60}';').*$/, 'expected semicolon'],
  [/^undefined (?:symbol: (.{1,300})|reference to '([^'\n]{1,300})')$/, "undefined reference to '$1$2'"],
  [/^(?:multiple definition of|duplicate symbol:?) '?(.{1,300}?)'?(?:;.*)?$/, "multiple definition of '$1'"],
  [/^(?:cannot find|unable to find library|library not found for) (-l[^\s:]{1,100}).*$/, "cannot find library '$1'"],
]
/** Compilers of C, C++, .NET and other languages, sanitizers, and errors of the C runtime. */
export const compilers: readonly Tool[] = [
  {
    names: 'dotnet msbuild nuget csc',
    versions: { dotnet: /\.NET SDK <V>|\.NET(?: Core)? <V>\b/ },
    language: 'csharp',
    isCompiler: true,
    errors: [
      [
        new RegExp(`${MSBUILD_LOCATION}[Ee]rror (?<code>${DOTNET_CODE}) ?: (?<message>.*?)${PROJECT_SUFFIX}`),
        (draft, lines, at) => {
          // NuGet gives the reason in a further, indented message.
          const reason = /error NU\d{4}: {3}(\S.{0,400}?)(?: \[\S{1,400}\])?$/.exec(lines[at + 1] ?? '')?.[1]
          const weight = /^MSB(?:3073|3721|4181|8066)$/.test(draft.code ?? '') ? WEIGHT.minor : WEIGHT.tool + 2
          return { ...draft, weight, ...(reason && { message: `${draft.message} ${reason}`, end: at + 2 }) }
        },
      ],
      // An error without a code.
      new RegExp(
        String.raw`^\s*(?<file>\S.{0,300}?\.(?:(?:cs|fs|vb)proj|targets|props))(?:\(\d{1,7},\d{1,7}\)| ): error : (?<message>\S.*?)${PROJECT_SUFFIX}`,
      ),
      // A row copied from Visual Studio's Error List.
      new RegExp(`^Error(?: \\(active\\))?\\t(?<code>${DOTNET_CODE})\\t(?<message>[^\\t]{3,2000})`),
      [/^\s*Error Message:$/, readDotnetTest],
      /^(?<message>(?:Could not execute because the|Couldn't find a project|It was not possible to find any installed|Process terminated\.|Stack overflow\.).*)$/,
      /^(?<message>The framework '[\w.]{1,80}', version '[^'\n]{1,40}').*/,
      // The text above this line also suggests a missing application, which is not the cause.
      /^\s+(?<message>(?:A compatible \.NET SDK was not found|No \.NET SDKs were found)\.)$/,
      // Since .NET 6, the required framework is named on a later line.
      [
        /^(?:Message: )?(?<message>You must install (?:or update )?\.NET.*)$/,
        (draft, lines, at) => {
          const wanted = findBelow(lines, at + 1, /^Framework: ('[\w.]{1,80}', version '[^'\n]{1,40}')/, 8)?.[1]
          return wanted === undefined ? draft : { ...draft, message: `The framework ${wanted}` }
        },
      ],
    ],
    warnings: [new RegExp(`${MSBUILD_LOCATION}warning (?<code>${DOTNET_CODE}) ?: (?<message>.*?)${PROJECT_SUFFIX}`)],
  },
  {
    names: 'msvc cl link',
    family: 'c',
    language: 'c++',
    isCompiler: true,
    errors: [
      new RegExp(
        `${MSBUILD_LOCATION}(?:fatal )?error (?<code>(?:C|LNK|D|RC)\\d{4}): (?<message>.*?)${PROJECT_SUFFIX}`,
      ),
    ],
  },
  {
    names: 'ghc cabal stack',
    language: 'haskell',
    isCompiler: true,
    errors: [
      [
        /^(?<file>\S{1,300}\.l?hs):\(?(?<line>\d{1,7})[\d:,()-]{1,30}: error:(?: \[(?<code>GHC-\d{5})\])?(?: \[-W.*)?$/,
        (draft, lines, at) => ({ ...draft, message: (lines[at + 1] ?? '').replace(/^\s+(?:[•*] )?/, '') }),
      ],
    ],
  },
  {
    names: 'gcc g++ clang clang++ cc swiftc',
    standalone: 'gcc g++ clang',
    versions: {
      gcc: /^gcc(?: version|.{0,60}\)) <V>|The C(?:XX)? compiler identification is GNU <V>/,
      clang: /\bclang version <V>/,
    },
    family: 'c',
    isCompiler: true,
    errors: [
      [new RegExp(`${PLACE}(?:fatal error|error|Error|Fatal [Ee]rror): ${MESSAGE}`), readDiagnostic],
      [
        /^e: (?:file:\/\/(?:\/(?=[A-Z]:))?)?(?<file>[^\n(]{1,300}\.kts?): ?\(?(?<line>\d{1,7})[:,] ?\d{1,6}\)?:? (?<message>.*)$/,
        readDiagnostic,
      ],
      [/^e: \S[^\n]{1,600}\.kotlin_module: (?<message>.*)$/, { tool: 'kotlinc' }],
      // The format of xcpretty and xcbeautify.
      [/^❌ {1,2}(?<file>\/[^:\n]{1,300}):(?<line>\d{1,7}):\d{1,6}: (?<message>.*)$/, readDiagnostic],
      // Expo prints the message beside a caret in the excerpt.
      [
        /^❌ {1,2}\((?<file>[^:\n]{1,300}):(?<line>\d{1,7}):\d{1,6}\)$/,
        (draft, lines, at) => {
          const message = findBelow(lines, at + 1, /^ +\| +\^ (\S.*)$/, 8)?.[1]
          return message === undefined ? undefined : readDiagnostic({ ...draft, message }, lines, at)
        },
      ],
      // The compiler driver's own errors: `gcc: error: unrecognized command-line option`.
      /^(?:\S{0,200}\/)?(?:cc1(?:plus)?|(?<tool>gcc|g\+\+|c\+\+|cc|clang\+\+|clang|nvcc|gfortran)(?:-\d{1,2})?(?:\.exe)?): (?:fatal )?error: (?<message>(?!linker command failed).*)$/,
    ],
    warnings: [[new RegExp(`${PLACE}(?:warning|Warning): ${MESSAGE}`), readDiagnostic]],
    wording: C_WORDING,
  },
  {
    names: 'nim nimble',
    language: 'nim',
    isCompiler: true,
    errors: [
      /^(?<file>\S{1,300}\.nims?)\((?<line>\d{1,7}), \d{1,6}\) Error: (?<message>.*)$/,
      [
        /^\s*(?<file>\S{1,300}\.nim)\((?<line>\d{1,7}), \d{1,6}\): (?<message>Check failed: .+)$/,
        { type: 'assertion' },
      ],
      /^Error: unhandled exception: (?<message>.*) \[(?<type>\w{1,80})\]$/,
    ],
  },
  {
    names: 'zig',
    language: 'zig',
    errors: [[/^thread \d{1,9} panic: (?<message>.*)$/, { type: 'panic', weight: WEIGHT.stack }]],
  },
  {
    names: 'latex pdflatex xelatex lualatex latexmk',
    isCompiler: true,
    errors: [
      /^(?:! |(?<file>\S{1,300}\.(?:tex|sty|cls)):(?<line>\d{1,7}): )(?<message>(?:(?:LaTeX|Package \S{1,40}|Class \S{1,40}) Error: |Undefined control sequence|Missing |Extra |Misplaced |Illegal |Too many |File ended |Paragraph ended |I can't find file|Font ).{0,400})/,
    ],
  },
  {
    names: 'dart flutter',
    language: 'dart',
    isCompiler: true,
    errors: [
      ...analyzerRules(String.raw`\s*(?:(?:error|ERROR) [-•]|•)`, String.raw`\s*(?:error )?-`),
      // The compiler for the web, and the generators of build_runner.
      [/^(?<file>\S{1,300}\.dart):(?<line>\d{1,7}):\d{1,6}:$/, readDartMessage],
      [/^\[SEVERE\] \S{1,200} on (?<file>\S{1,300}\.dart)(?: \(cached\))?:$/, readDartMessage],
      [/^Unhandled [Ee]xception:(?: (?<message>.+))?$/, readDartException],
      // Bundler and Poetry explain conflicts in the same words, but have no SDK.
      /^(?<message>Because .{1,600}(?: from sdk\b| (?:\^?\d\S{1,40}|any) which doesn't match any versions).{0,600})/,
      [/^(?:\d\d:\d\d )?\+\d{1,6}(?: ~\d{1,6})? -\d{1,6}: .{1,600} \[E\]\s*$/, readDartTest],
      [/^The following (?<type>\w{1,80}) was thrown .{1,300}:$/, messageBelow],
    ],
    // Only the project itself is named without a version.
    wording: [[/^Because \w{1,80} (depends on \w{1,80}) (any )?/, 'Because the project $1 ']],
    // The analyzer fails on warnings too.
    weak: analyzerRules('warning [-•]', 'warning -'),
  },
  {
    names: 'objc',
    language: 'objective-c',
    errors: [
      [
        /\*\*\* Terminating app due to uncaught exception '(?<type>\w{1,80})', reason: '(?<message>.{1,600}?)'?$/,
        { weight: WEIGHT.stack },
      ],
    ],
  },
  {
    names: 'asan lsan msan tsan',
    family: 'c',
    language: 'c',
    aside: /(?:[: ]{1,8}on (?:unknown )?address.*| \(pid=\d+\).*| in thread T\d.*|: 0x[0-9a-f]+.*| at pc 0x.*)$/g,
    errors: [
      [
        /^(?:==\d{1,9}==\s?|=+\s?)?(?:ERROR|WARNING): (?<type>\w{1,30}Sanitizer): (?<message>.*)$/,
        (draft) => ({ ...draft, weight: WEIGHT.stack + 2, end: draft.start + 10 }),
      ],
    ],
  },
  {
    names: 'ubsan',
    family: 'c',
    language: 'c',
    isCompiler: true,
    errors: [/^\s*(?<file>[^\s:][^:\n]{0,300}):(?<line>\d{1,7}):\d{1,6}: runtime error: (?<message>.*)$/],
  },
  {
    names: 'valgrind',
    versions: { valgrind: /Using Valgrind-<V>/ },
    family: 'c',
    language: 'c',
    isCompiler: true,
    errors: [
      /^==\d{1,9}== (?<message>(?:Invalid (?:read|write|free)|Mismatched free|Conditional jump or move|Use of uninitialised|Syscall param|Jump to the invalid|Process terminating with|Possible data race).*)$/,
    ],
    weak: [
      /^==\d{1,9}== \s*(?<message>[\d,]{1,15} (?:\([\d,]+ direct, [\d,]+ indirect\) )?bytes in [\d,]+ blocks are (?:definitely|possibly|indirectly) lost.*)$/,
    ],
  },
  {
    names: 'glibc',
    family: 'c',
    language: 'c',
    aside: /\*\*\* ?|: terminated\s*$|: 0x[0-9a-f]+ \*\*\*$/g,
    errors: [
      /^(?:\*\*\* Error in [`'].{1,300}': )?(?<message>(?:free\(\)|double free|malloc\(\)|munmap_chunk|corrupted|realloc\(\)|\*\*\* (?:stack smashing|buffer overflow)).*)$/,
    ],
  },
  {
    names: 'c c++',
    family: 'c',
    language: 'c',
    errors: [
      [
        /^terminate called after throwing an instance of '(?<type>[^'\n]{1,200})'$/,
        (draft, lines, at) => ({
          ...draft,
          tool: 'c++',
          message: /^\s+what\(\): {1,2}(.*)$/.exec(lines[at + 1] ?? '')?.[1] ?? '',
        }),
      ],
      [
        /^(?:\S{1,200}: )?(?<file>\S{1,200}):(?<line>\d{1,7}): .{1,300}?: Assertion [`'](?<said>.{1,300})' failed\.?/,
        "Assertion '$<said>' failed",
      ],
    ],
  },
]
