import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { NO_COMMAND } from './shared.ts'

/** A location in a Bazel file. `ERROR: ` is optional: after a timestamp, it is removed as a log level. */
const BAZEL_PLACE = String.raw`^(?:ERROR: )?(?<file>\S{0,300}(?:\bBUILD|\bWORKSPACE|\.bazel|\.bzl)):(?<line>\d{1,7}):\d{1,7}: `

/** Build tools, linkers and loaders. */
export const native: readonly ToolRules[] = [
  {
    names: 'ld.so dyld',
    family: 'c',
    language: 'c',
    errors: [
      {
        pattern: /(?<message>(?:symbol lookup error|error while loading shared libraries): .*)$/,
        example: './a: symbol lookup error: ./a: undefined symbol: cart',
      },
      // The lines below list the places where dyld looked.
      {
        pattern: /(?<message>Library not loaded: '?[^\s'"]{1,400}'?)/,
        tool: 'dyld',
        example: 'dyld[7]: Library not loaded: @rpath/libomp.dylib',
      },
      {
        pattern: /^(?:\S{1,300}: ){1,2}(?<message>version [`'].{1,100}' not found) \(required by .*\)$/,
        example: "shop: /lib/x86_64-linux-gnu/libc.so.6: version `GLIBC_2.38' not found (required by shop)",
      },
    ],
    wording: [[/^(Library not loaded: )\S{0,400}\/([\w+-]{1,80})[^\s/]{0,80}$/, "$1'$2'"]],
  },
  {
    names: 'ld lld mold collect2',
    standalone: 'ld',
    family: 'c',
    language: 'c',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^(?!\s*(?:Import|OS)Error: )(?=.{0,600}?(?:undefined |hidden s|unresolved e))(?:.{0,300}?(?:(?<file>[\w./+-]{1,200}\.\w{1,5}):(?<line>\d{1,7}): |\): |: ))?(?:error: |warning: )?(?<message>(?:undefined reference to|undefined symbol:|hidden symbol|unresolved external symbol) .*)$/,
        example: 'ld.lld: error: undefined symbol: total',
      },

      {
        pattern: /(?<message>(?:multiple definition of|duplicate symbol:?) [^;]{1,400})/,
        example: 'ld.lld: error: duplicate symbol: total',
      },

      {
        pattern: /^(?!.{0,300}warning: ).{0,300}?(?<message>relocation (?:R_|against|truncated).*)$/,
        example:
          "/usr/bin/ld: a.o: relocation R_X86_64_PC32 against undefined symbol `x' can not be used when making a shared object; recompile with -fPIC",
      },
      {
        pattern:
          /^(?:\S*[\\/])?(?:[\w-]{0,40}-)?(?:ld|ld\.lld|lld|ld\.gold|ld\.bfd|ld64|mold)(?:\.exe)?: (?:error: |fatal error: )?(?<message>(?!command not found|.*in function|NOTE: |.{0,200}warning: ).*)$/,
        example: '/usr/bin/ld: final link failed: bad value',
      },
    ],
  },
  {
    // The path of the node comes before the message, and only says where the fault is.
    names: 'dtc',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^(?:(?<file>[^\s:]{1,300})(?::(?<line>\d{1,7})[\d.-]{1,30})?: )?ERROR \([a-z]{1,20}(?:_[a-z]{1,20}){1,6}\): (?:\/\S{0,300}: )?(?<message>.{3,400})/,
        example: 'orders.dts:1.33-36: ERROR (duplicate_node_names): /orders: Duplicate node name',
      },
    ],
  },
  {
    names: 'make gmake',
    errors: [
      {
        pattern: /^(?<file>[^\s:]{1,200}):(?<line>\d{1,7}): \*\*\* (?<message>.{0,600}?\S)\.? {0,4}Stop\.$/,
        example: 'Makefile:2: *** missing separator.  Stop.',
      },
      {
        pattern: /^(?:g|mingw32-)?make(?:\[\d+\])?: \*\*\* (?!\[)(?<message>.{0,600}?\S)\.?(?: {0,4}Stop\.)?$/,
        example: "make: *** No rule to make target 'biuld'.  Stop.",
      },
      {
        pattern: /^g?make(?:\[\d+\])?: (?<name>[^\s:]{1,200}): (?:No such file or directory|Command not found)$/,
        message: NO_COMMAND,
        example: 'make: cartc: No such file or directory',
      },
    ],
    wrappers: [
      // No other line reports the signal if make ran the program without a shell.
      {
        pattern: /^(?:g|mingw32-)?make(?:\[\d+\])?: \*\*\* \[.*\] (?<message>Killed|Segmentation fault)/,
        example: 'make: *** [Makefile:2: all] Killed',
      },
      {
        pattern:
          /^(?:g|mingw32-)?make(?:\[\d+\])?: (?:\*\*\* \[(?<message>.*)\] (?:Error \d+.*|Interrupt|Terminated)|Target '.{1,200}' not remade.*|\*\*\* Waiting for unfinished jobs.*)$/,
        example: 'make: *** [Makefile:2: all] Error 1',
      },
      {
        pattern: /^\S{1,300}:\d{1,7}: (?<message>recipe for target '.{1,300}' failed)$/,
        example: "Makefile:2: recipe for target 'all' failed",
      },
    ],
  },
  {
    names: 'bazel bazelisk',
    isCompiler: true,
    wrappers: [
      {
        pattern: new RegExp(
          String.raw`${BAZEL_PLACE}(?<message>.{1,600} (?:failed:? (?:\(|not all outputs|Worker process |\S{1,200} failed: error executing).*|fetch of repository \S{1,300}))$`,
        ),
        example: 'ERROR: /srv/shop/BUILD:3:10: Executing genrule //docs:docs failed: not all outputs were created',
      },
      {
        pattern:
          /^(?:ERROR: |FAILED: )?(?<message>Build did NOT complete.*|.{1,400} failed; build aborted.*|command succeeded, but .*|.{0,600}': Package '\S{0,300}' contains errors|Target \/\/\S+ failed to build)$/,
        example: 'Target //services:billing failed to build',
      },
    ],
    errors: [
      {
        pattern: new RegExp(String.raw`${BAZEL_PLACE}(?<message>(?!in \S+$).{3,})$`),
        example:
          "ERROR: /home/dev/billing/services/BUILD:1:1: name 'go_binary' is not defined (did you mean 'cc_binary'?)",
      },
    ],
    // Removes the name of the user's target or action, if the rest of the message says what is wrong.
    aside:
      /^(?:(?:in|fetching) [\w ]{1,80} rule )?[@\w.+~-]{0,80}\/\/\S{1,300}: |^[A-Z].{1,300}? failed: (?=missing input|undeclared inclusion)| and referenced by '\S{1,300}'$/g,
  },
  {
    names: 'scons platformio pio',
    wrappers: [
      { pattern: /^(?:scons: )?\*\*\* \[(?<message>.{1,300})\] Error \d+$/, example: 'scons: *** [deploy] Error 1' },
      {
        pattern: /^scons: (?<message>building terminated because of errors)/,
        example: 'scons: building terminated because of errors.',
      },
    ],
  },
  {
    names: 'pod',
    errors: [
      {
        pattern: /(?:CocoaPods could not find compatible|\[!\] Unable to satisfy the) /,
        only: [{ below: 30, pattern: /(?<message>Specs satisfying .*)/ }],
        unless: { below: 4, pattern: /In snapshot/ },
        example:
          '[!] CocoaPods could not find compatible versions for pod "Firebase/CoreOnly":\nSpecs satisfying the `Firebase/CoreOnly (= 10.3.0)` dependency were found, but they required a higher minimum deployment target.',
      },
    ],
  },
  {
    names: 'ninja',
    errors: [
      { pattern: /^ninja: (?:fatal|error): (?<message>.*)$/, example: "ninja: error: unknown target 'biuld'" },
    ],
    wrappers: [
      {
        pattern: /^(?<message>FAILED: (?:\[code=\d{1,4}\] |\S{0,300}(?:CMakeFiles|\.(?:o|obj|so|a)\b)).*)$/,
        example: 'FAILED: CMakeFiles/check_size /srv/shop/build/CMakeFiles/check_size',
      },
      {
        pattern: /^ninja: (?<message>build stopped: subcommand failed)/,
        example: 'ninja: build stopped: subcommand failed.',
      },
    ],
  },
  {
    names: 'meson',
    errors: [
      {
        pattern:
          /^(?<file>\S{0,300}meson(?:\.build|_options\.txt|\.options)):(?<line>\d{1,7}):\d{1,6}: ERROR: (?<message>.*)$/,
        example: 'meson.build:2:0: ERROR: File missing.c does not exist.',
      },
    ],
  },
  {
    names: 'cmake',
    versions: { cmake: /^cmake version <V>|running version <V>$/ },
    isCompiler: true,
    errors: [
      // This follows from an earlier error.
      {
        pattern: /^\s{0,12}CMake Error: (?<message>CMAKE_\w+ not set, after.*)/,
        rank: WEIGHT.minor,
        example: 'CMake Error: CMAKE_C_COMPILER not set, after EnableLanguage',
      },
      {
        pattern:
          /^\s{0,12}CMake (?:Fatal )?Error(?: (?:at|in) (?<file>(?:[A-Za-z]:)?[^:\n]{1,300})(?::(?<line>\d+))?)?(?: \((?<operation>\w+)\))?: ?(?<message>.*)$/,
        join: /^$|^\s+(?!--|See also|Call Stack|CMake (?:Error|Warning)\b.*:)\S.*/,
        read: [{ below: 2, after: /:$/, pattern: /^(?!--|CMake (?:Error|Warning))(?<reason>\S.*)/ }],
        example: 'CMake Error at CMakeLists.txt:3 (message):\n  cart is not configured',
      },
    ],
    wording: [[/(packages were not found:) - (\S{1,80})/, "$1 '$2'"]],
  },
]
