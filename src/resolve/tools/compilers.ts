import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules, Wording } from '../parse/tool.ts'
import { JAVAC_REASON, NEXT_LINE, NEXT_TYPED, ONE_LINE } from './shared.ts'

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
const PLACE = String.raw`^\s*(?:e: |\[(?:error|ERROR)\] |(?::[\w-]{1,60}){1,6}(?=\/))?(?<file>(?:\/?[A-Za-z]:)?[^\s:(][^:\n(]{0,300}):(?<line>\d{1,7})(?::\d{1,6})?: `
const MESSAGE = String.raw`(?<message>(?!runtime error).*?)(?: \[(?<code>-W[\w=+,-]{1,120})\])?$`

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
/** A diagnostic with the excerpt of the source below it. */
const DIAGNOSTIC = { block: /^\s+\S|^[^\s:]+ [^:]*$/, compilers: COMPILERS }
const ERROR = new RegExp(`${PLACE}(?:fatal error|error|Error|Fatal [Ee]rror): ${MESSAGE}`)
const FLUTTER_PROBLEM = String.raw` (?<message>.{3,2000}?) [-•] (?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,6} [-•] (?<code>\w{3,80})$`
const DART_PROBLEM = String.raw` (?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,6} - (?=.{3,4000} - (?<code>\w{3,80})$)(?<message>.{3,2000}?)(?: Try | - \w{3,80}$)`
const DART_MESSAGE: Near = {
  below: 2,
  pattern: /^(?:Error: |(?!Warning: |Info: |Hint: |This builder requires))(?<message>[A-Z].+)/,
}
const DART_STACK = { rank: WEIGHT.stack, firstWins: false, block: /^\s*(?:#\d+ |<asynchronous suspension>)/ }

/** Compilers of C, C++, .NET and other languages, sanitizers, and errors of the C runtime. */
export const compilers: readonly ToolRules[] = [
  {
    names: 'dotnet msbuild nuget csc',
    versions: { dotnet: /\.NET SDK <V>|\.NET(?: Core)? <V>\b/ },
    language: 'csharp',
    isCompiler: true,
    errors: [
      // These only say that another program failed.
      {
        pattern: new RegExp(
          `${MSBUILD_LOCATION}error (?<code>MSB(?:3073|3721|4181|8066)) ?: (?<message>.*?)${PROJECT_SUFFIX}`,
        ),
        rank: WEIGHT.minor,
        example: 'Shop.csproj(12,5): error MSB3073: The command "npm run build" exited with code 1.',
      },
      {
        pattern: new RegExp(
          `${MSBUILD_LOCATION}[Ee]rror (?<code>${DOTNET_CODE}) ?: (?<message>.*?)${PROJECT_SUFFIX}`,
        ),
        rank: WEIGHT.tool + 2,
        join: /error NU\d{4}: {3}(\S.{0,400}?)(?: \[\S{1,400}\])?$/,
        example: 'Shop.csproj : error NU1301:   No such host is known.',
      },
      // An error without a code.
      {
        pattern: new RegExp(
          String.raw`^\s*(?<file>\S.{0,300}?\.(?:(?:cs|fs|vb)proj|targets|props))(?:\(\d{1,7},\d{1,7}\)| ): error : (?<message>\S.*?)${PROJECT_SUFFIX}`,
        ),
        example: 'C:\\shop\\Shop.csproj : error : No oven is set. [C:\\shop\\Shop.sln]',
      },
      // A row copied from Visual Studio's Error List.
      {
        pattern: new RegExp(`^Error(?: \\(active\\))?\\t(?<code>${DOTNET_CODE})\\t(?<message>[^\\t]{3,2000})`),
        example: 'Error\tNETSDK1045\tThe current .NET SDK does not support .NET 9.0\tApp',
      },
      {
        pattern: /^\s+Error Message:$/,
        only: [{ below: 1, pattern: /^\s*(?<type>[\w.]{1,200}Exception) : (?<message>.+)/ }],
        example: '  Error Message:\n   System.InvalidOperationException : The cart is closed',
      },
      {
        pattern: /^\s+Error Message:$/,
        type: 'assertion',
        only: [NEXT_LINE],
        example: '  Error Message:\n   Assert.Equal() Failure: Values differ',
      },
      {
        pattern:
          /^(?<message>(?:Could not execute because the|Couldn't find a project|It was not possible to find any installed|Process terminated\.|Stack overflow\.).*)$/,
        example: "Couldn't find a project to run.",
      },
      {
        pattern: /^(?<message>The framework '[\w.]{1,80}', version '[^'\n]{1,40}').*/,
        example: "The framework 'Microsoft.NETCore.App', version '6.0.0' was not found.",
      },
      // The text above this line also suggests a missing application, which is not the cause.
      {
        pattern: /^\s+(?<message>(?:A compatible \.NET SDK was not found|No \.NET SDKs were found)\.)$/,
        example: '      A compatible .NET SDK was not found.',
      },
      // Since .NET 6, the required framework is named on a later line.
      {
        pattern: /^(?:Message: )?(?<message>You must install (?:or update )?\.NET.*)$/,
        message: 'The framework $<wanted>',
        only: [{ below: 8, pattern: /^Framework: (?<wanted>'[\w.]{1,80}', version '[^'\n]{1,40}')/ }],
        example:
          "You must install or update .NET to run this application.\nFramework: 'Microsoft.AspNetCore.App', version '8.0.0' (x64)",
      },
      {
        pattern: /^(?:Message: )?(?<message>You must install (?:or update )?\.NET.*)$/,
        example: 'You must install .NET to run this application.',
      },
    ],
    warnings: [
      {
        pattern: new RegExp(`${MSBUILD_LOCATION}warning (?<code>${DOTNET_CODE}) ?: (?<message>.*?)${PROJECT_SUFFIX}`),
        example: "Old.cs(9,1): warning CS0168: The variable 'sum' is declared but never used",
      },
    ],
  },
  {
    names: 'msvc cl link',
    family: 'c',
    language: 'c++',
    isCompiler: true,
    errors: [
      {
        pattern: new RegExp(
          `${MSBUILD_LOCATION}(?:fatal )?error (?<code>(?:C|LNK|D|RC)\\d{4}): (?<message>.*?)${PROJECT_SUFFIX}`,
        ),
        example: 'shop.exe : fatal error LNK1120: 1 unresolved externals',
      },
    ],
  },
  {
    names: 'ghc cabal stack',
    language: 'haskell',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^(?<file>\S{1,300}\.l?hs):\(?(?<line>\d{1,7})[\d:,()-]{1,30}: error:(?: \[(?<code>GHC-\d{5})\])?(?: \[-W.*)?$/,
        only: [{ below: 1, pattern: /^\s+(?:[•*] )?(?<message>.*)/ }],
        example: "cart.hs:3:5: error:\n    • Couldn't match expected type ‘Int’ with actual type ‘[Char]’",
      },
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
      {
        pattern: new RegExp(`${PLACE}error: (?<message>cannot (?:find symbol|access .*))$`),
        ...DIAGNOSTIC,
        read: [JAVAC_REASON],
        example: 'Main.java:1: error: cannot find symbol\n  symbol:   class Foo',
      },
      {
        pattern: ERROR,
        ...DIAGNOSTIC,
        compilers: { c: 'clang', 'c++': 'clang++' },
        only: [{ below: 80, pattern: /^\d{1,6} (?:errors?|warnings?)(?: and \d{1,6} \w+)? generated\b/ }],
        example: "a.c:1:10: fatal error: 'cart.h' file not found\n1 error generated.",
      },
      { pattern: ERROR, ...DIAGNOSTIC, example: 'A.scala:1: error: type mismatch;' },
      {
        pattern:
          /^e: (?:file:\/\/(?:\/(?=[A-Z]:))?)?(?<file>[^\n(]{1,300}\.kts?): ?\(?(?<line>\d{1,7})[:,] ?\d{1,6}\)?:? (?<message>.*)$/,
        ...DIAGNOSTIC,
        example: "e: file:///srv/Oven.kt:3:9 Unresolved reference 'heat'.",
      },
      {
        pattern: /^e: \S[^\n]{1,600}\.kotlin_module: (?<message>.*)$/,
        tool: 'kotlinc',
        example:
          'e: /srv/shop/libs/cart.jar!/META-INF/cart.kotlin_module: Module was compiled with an incompatible version of Kotlin.',
      },
      // The format of xcpretty and xcbeautify.
      {
        pattern: /^❌ {1,2}(?<file>\/[^:\n]{1,300}):(?<line>\d{1,7}):\d{1,6}: (?<message>.*)$/,
        ...DIAGNOSTIC,
        example: "❌  /shop/Tea.swift:3:9: cannot find 'scales' in scope",
      },
      // Expo prints the message beside a caret in the excerpt.
      {
        pattern: /^❌ {1,2}\((?<file>[^:\n]{1,300}):(?<line>\d{1,7}):\d{1,6}\)$/,
        ...DIAGNOSTIC,
        only: [{ below: 8, pattern: /^ +\| +\^ (?<message>\S.*)$/ }],
        example: "❌  (ios/Shop/Cart.swift:4:9)\n    |   ^ cannot find 'bake' in scope",
      },
      // The compiler driver's own errors: `gcc: error: unrecognized command-line option`.
      {
        pattern:
          /^(?:\S{0,200}\/)?(?:cc1(?:plus)?|(?<tool>gcc|g\+\+|c\+\+|cc|clang\+\+|clang|nvcc|gfortran)(?:-\d{1,2})?(?:\.exe)?): (?:fatal )?error: (?<message>(?!linker command failed).*)$/,
        example: "clang: error: unknown argument: '-fno-such-flag'",
      },
    ],
    warnings: [
      {
        pattern: new RegExp(`${PLACE}(?:warning|Warning): ${MESSAGE}`),
        ...DIAGNOSTIC,
        example: 'a.c:1:16: warning: Variable »x« wird nicht verwendet',
      },
    ],
    wording: C_WORDING,
  },
  {
    names: 'nim nimble',
    language: 'nim',
    isCompiler: true,
    errors: [
      {
        pattern: /^(?<file>\S{1,300}\.nims?)\((?<line>\d{1,7}), \d{1,6}\) Error: (?<message>.*)$/,
        example: "/srv/shop/cart.nim(2, 6) Error: undeclared identifier: 'totl'",
      },
      {
        pattern: /^\s*(?<file>\S{1,300}\.nim)\((?<line>\d{1,7}), \d{1,6}\): (?<message>Check failed: .+)$/,
        type: 'assertion',
        example: 'tests/cart.nim(4, 10): Check failed: total == 3',
      },
      {
        pattern: /^Error: unhandled exception: (?<message>.*) \[(?<type>\w{1,80})\]$/,
        example: 'Error: unhandled exception: index 3 not in 0 .. 0 [IndexDefect]',
      },
    ],
  },
  {
    names: 'zig',
    language: 'zig',
    errors: [
      {
        pattern: /^thread \d{1,9} panic: (?<message>.*)$/,
        type: 'panic',
        rank: WEIGHT.stack,
        example: 'thread 18 panic: integer overflow',
      },
    ],
  },
  {
    names: 'latex pdflatex xelatex lualatex latexmk',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^(?:! |(?<file>\S{1,300}\.(?:tex|sty|cls)):(?<line>\d{1,7}): )(?<message>(?:(?:LaTeX|Package \S{1,40}|Class \S{1,40}) Error: |Undefined control sequence|Missing |Extra |Misplaced |Illegal |Too many |File ended |Paragraph ended |I can't find file|Font ).{0,400})/,
        example: '! Undefined control sequence.',
      },
    ],
  },
  {
    names: 'dart flutter',
    language: 'dart',
    isCompiler: true,
    errors: [
      {
        pattern: new RegExp(String.raw`^\s*(?:(?:error|ERROR) [-•]|•)${FLUTTER_PROBLEM}`),
        block: ONE_LINE,
        example: "  error - Undefined name 'heat' - lib\\a.dart:3:9 - undefined_identifier",
      },
      {
        pattern: new RegExp(String.raw`^\s*(?:error )?-${DART_PROBLEM}`),
        block: ONE_LINE,
        example:
          "  error - cart.dart:23:12 - The method 'pay' isn't defined for the type 'Cart'. Try correcting the name. - undefined_method",
      },
      // The compiler for the web, and the generators of build_runner.
      {
        pattern: /^(?<file>\S{1,300}\.dart):(?<line>\d{1,7}):\d{1,6}:$/,
        only: [DART_MESSAGE],
        example: "lib/a.dart:3:9:\nError: Undefined name 'heat'",
      },
      {
        pattern: /^\[SEVERE\] \S{1,200} on (?<file>\S{1,300}\.dart)(?: \(cached\))?:$/,
        only: [DART_MESSAGE],
        example: "[SEVERE] json_generator on lib/a.dart:\nUndefined name 'heat'",
      },
      {
        pattern: /^Unhandled [Ee]xception:$/,
        ...DART_STACK,
        only: [{ below: 12, pattern: /^\s*#0 {2}/ }, NEXT_TYPED],
        example:
          'Unhandled exception:\nNull check operator used on a null value\n#0      main (file:///srv/shop/cart.dart:2:56)',
      },
      {
        pattern: /^Unhandled [Ee]xception: (?:(?<type>\w{0,80}(?:Error|Exception))(?: \(\w+\))?: )?(?<message>.+)$/,
        ...DART_STACK,
        only: [{ below: 12, pattern: /^\s*#0 {2}/ }],
        example:
          'Unhandled Exception: FormatException: the scales cannot weigh while the shop is closed\n#0      Scales.weigh (package:shop/scales.dart:3:9)',
      },
      // Bundler and Poetry explain conflicts in the same words, but have no SDK.
      {
        pattern:
          /^(?<message>Because .{1,600}(?: from sdk\b| (?:\^?\d\S{1,40}|any) which doesn't match any versions).{0,600})/,
        example:
          'Because shop depends on flutter_test from sdk which depends on meta 1.15.0, meta 1.15.0 is required.',
      },
      {
        pattern: /^(?:\d\d:\d\d )?\+\d{1,6}(?: ~\d{1,6})? -\d{1,6}: .{1,600} \[E\]\s*$/,
        only: [{ below: 1, pattern: /^ {2}(?!Test failed\. See|Failed to load )(?<message>\S.*)/ }],
        join: /^ {4}Actual: .*/,
        example: '00:03 +4 -1: /srv/shop/test/cart_test.dart: adds an item [E]\n  Expected: <3>\n    Actual: <2>',
      },
      {
        pattern: /^The following (?<type>\w{1,80}) was thrown .{1,300}:$/,
        only: [NEXT_LINE],
        example:
          'The following assertion was thrown during layout:\nA RenderFlex overflowed by 3 pixels on the bottom.',
      },
    ],
    // Only the project itself is named without a version.
    wording: [[/^Because \w{1,80} (depends on \w{1,80}) (any )?/, 'Because the project $1 ']],
    // The analyzer fails on warnings too.
    weak: [
      {
        pattern: new RegExp(`^warning [-•]${FLUTTER_PROBLEM}`),
        block: ONE_LINE,
        example: "warning - Unused import: 'dart:io' - lib\\a.dart:1:8 - unused_import",
      },
      {
        pattern: new RegExp(`^warning -${DART_PROBLEM}`),
        block: ONE_LINE,
        example:
          "warning - cart.dart:1:8 - Unused import: 'dart:io'. Try removing the import directive. - unused_import",
      },
    ],
  },
  {
    names: 'objc',
    language: 'objective-c',
    errors: [
      {
        pattern:
          /\*\*\* Terminating app due to uncaught exception '(?<type>\w{1,80})', reason: '(?<message>.{1,600}?)'?$/,
        rank: WEIGHT.stack,
        example:
          "shop[1:2] *** Terminating app due to uncaught exception 'NSRangeException', reason: 'index 2 beyond bounds'",
      },
    ],
  },
  {
    names: 'asan lsan msan tsan',
    family: 'c',
    language: 'c',
    aside: /(?:[: ]{1,8}on (?:unknown )?address.*| \(pid=\d+\).*| in thread T\d.*|: 0x[0-9a-f]+.*| at pc 0x.*)$/g,
    errors: [
      {
        pattern: /^(?:==\d{1,9}==\s?|=+\s?)?(?:ERROR|WARNING): (?<type>\w{1,30}Sanitizer): (?<message>.*)$/,
        rank: WEIGHT.stack + 2,
        block: /^(?:\s|$|READ |WRITE |==\d+==[A-Z][a-z]|(?:Direct|Indirect) leak)/,
        example: '==6910==ERROR: LeakSanitizer: detected memory leaks',
      },
    ],
  },
  {
    names: 'ubsan',
    family: 'c',
    language: 'c',
    isCompiler: true,
    errors: [
      {
        pattern: /^\s*(?<file>[^\s:][^:\n]{0,300}):(?<line>\d{1,7}):\d{1,6}: runtime error: (?<message>.*)$/,
        example: "cart.c:2:51: runtime error: index 5 out of bounds for type 'int [3]'",
      },
    ],
  },
  {
    names: 'valgrind',
    versions: { valgrind: /Using Valgrind-<V>/ },
    family: 'c',
    language: 'c',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^==\d{1,9}== (?<message>(?:Invalid (?:read|write|free)|Mismatched free|Conditional jump or move|Use of uninitialised|Syscall param|Jump to the invalid|Process terminating with|Possible data race).*)$/,
        example: '==7162== Invalid read of size 4',
      },
    ],
    weak: [
      {
        pattern:
          /^==\d{1,9}== \s*(?<message>[\d,]{1,15} (?:\([\d,]+ direct, [\d,]+ indirect\) )?bytes in [\d,]+ blocks are (?:definitely|possibly|indirectly) lost.*)$/,
        example: '==7184== 40 bytes in 1 blocks are definitely lost in loss record 1 of 1',
      },
    ],
  },
  {
    names: 'glibc',
    family: 'c',
    language: 'c',
    aside: /\*\*\* ?|: terminated\s*$|: 0x[0-9a-f]+ \*\*\*$/g,
    errors: [
      {
        pattern:
          /^(?:\*\*\* Error in [`'].{1,300}': )?(?<message>(?:free\(\)|double free|malloc\(\)|munmap_chunk|corrupted|realloc\(\)|\*\*\* (?:stack smashing|buffer overflow)).*)$/,
        example: 'free(): invalid pointer',
      },
    ],
  },
  {
    names: 'c c++',
    family: 'c',
    language: 'c',
    errors: [
      {
        pattern: /^terminate called after throwing an instance of '(?<type>[^'\n]{1,200})'$/,
        tool: 'c++',
        read: [{ below: 1, pattern: /^\s+what\(\): {1,2}(?<message>.*)$/ }],
        example: "terminate called after throwing an instance of 'std::bad_alloc'\n  what():  std::bad_alloc",
      },
      {
        pattern:
          /^(?:\S{1,200}: )?(?<file>\S{1,200}):(?<line>\d{1,7}): .{1,300}?: Assertion [`'](?<said>.{1,300})' failed\.?/,
        message: "Assertion '$<said>' failed",
        example: "a: a.c:2: main: Assertion `c > 5' failed.",
      },
    ],
  },
]
