import { WEIGHT } from '../occurrence.ts'
import { type ContextReader, continued, findAbove, findBelow, NO_COMMAND, type Tool } from '../parse/tool.ts'

/** Reads the indented message below `CMake Error at CMakeLists.txt:3 (find_package):`. */
const readCmakeMessage: ContextReader = (draft, lines, at) => {
  const rest = lines.slice(at + 1, at + 13)
  // A post without a fence has lost the indentation.
  const isFlat = draft.message === '' && /^\S/.test(rest[0] ?? '')
  const end = rest.findIndex(
    (line) =>
      /^\s*(?:--|See also|Call Stack|CMake (?:Error|Warning)\b.*:) /.test(line) || (!isFlat && /^\S/.test(line)),
  )
  const below = end < 0 ? rest : rest.slice(0, end)
  const text = [draft.message, ...below.map((line) => line.trim())].filter((line) => line !== '').join(' ')
  // Older versions name the package only above the error.
  const missing =
    text === 'A required package was not found' &&
    findAbove(lines, at, /^[- ]{0,8}(?:No p|P)ackage '([^']{1,80})'/, 3)?.[1]
  const message = missing ? `The following required packages were not found: - ${missing}` : text
  // This message is a consequence of an earlier error.
  const weight = /^CMAKE_\w+ not set, after/.test(message) ? WEIGHT.minor : WEIGHT.tool
  return continued({ ...draft, message, weight, end: at + 1 + below.length }, lines, at + below.length)
}

/** Reads a low deployment target below CocoaPods' heading, unless the cause is the snapshot, `Podfile.lock`. */
const readPodReason: ContextReader = (draft, lines, at) => {
  const hit = findBelow(lines, at, /In snapshot|(Specs satisfying .*)/, 30)
  return hit?.[1] ? { ...draft, message: hit[1], end: lines.indexOf(hit.input, at) + 1 } : undefined
}

/** A location in a Bazel file. `ERROR: ` is optional: after a timestamp, it is removed as a log level. */
const BAZEL_PLACE = String.raw`^(?:ERROR: )?(?<file>\S{0,300}(?:\bBUILD|\bWORKSPACE|\.bazel|\.bzl)):(?<line>\d{1,7}):\d{1,7}: `

/** Build tools, linkers and loaders. */
export const native: readonly Tool[] = [
  {
    names: 'ld.so dyld',
    family: 'c',
    language: 'c',
    errors: [
      /(?<message>(?:symbol lookup error|error while loading shared libraries): .*)$/,
      // The lines below list the places where dyld looked.
      [/(?<message>Library not loaded: '?[^\s'"]{1,400}'?)/, { tool: 'dyld' }],
      /^(?:\S{1,300}: ){1,2}(?<message>version [`'].{1,100}' not found) \(required by .*\)$/,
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
      /^(?!\s*(?:Import|OS)Error: )(?=.{0,600}?(?:undefined |hidden s|unresolved e))(?:.{0,300}?(?:(?<file>[\w./+-]{1,200}\.\w{1,5}):(?<line>\d{1,7}): |\): |: ))?(?:error: |warning: )?(?<message>(?:undefined reference to|undefined symbol:|hidden symbol|unresolved external symbol) .*)$/,

      /(?<message>(?:multiple definition of|duplicate symbol:?) [^;]{1,400})/,

      /^(?!.{0,300}warning: ).{0,300}?(?<message>relocation (?:R_|against|truncated).*)$/,
      /^(?:\S*[\\/])?(?:[\w-]{0,40}-)?(?:ld|ld\.lld|lld|ld\.gold|ld\.bfd|ld64|mold)(?:\.exe)?: (?:error: |fatal error: )?(?<message>(?!command not found|.*in function|NOTE: |.{0,200}warning: ).*)$/,
    ],
  },
  {
    // The path of the node comes before the message, and only says where the fault is.
    names: 'dtc',
    isCompiler: true,
    errors: [
      /^(?:(?<file>[^\s:]{1,300})(?::(?<line>\d{1,7})[\d.-]{1,30})?: )?ERROR \([a-z]{1,20}(?:_[a-z]{1,20}){1,6}\): (?:\/\S{0,300}: )?(?<message>.{3,400})/,
    ],
  },
  {
    names: 'make gmake',
    errors: [
      /^(?<file>[^\s:]{1,200}):(?<line>\d{1,7}): \*\*\* (?<message>.{0,600}?\S)\.? {0,4}Stop\.$/,
      /^(?:g|mingw32-)?make(?:\[\d+\])?: \*\*\* (?!\[)(?<message>.{0,600}?\S)\.?(?: {0,4}Stop\.)?$/,
      [/^g?make(?:\[\d+\])?: (?<name>[^\s:]{1,200}): (?:No such file or directory|Command not found)$/, NO_COMMAND],
    ],
    wrappers: [
      // No other line reports the signal if make ran the program without a shell.
      /^(?:g|mingw32-)?make(?:\[\d+\])?: \*\*\* \[.*\] (?<message>Killed|Segmentation fault)/,
      /^(?:g|mingw32-)?make(?:\[\d+\])?: (?:\*\*\* \[(?<message>.*)\] (?:Error \d+.*|Interrupt|Terminated)|Target '.{1,200}' not remade.*|\*\*\* Waiting for unfinished jobs.*)$/,
      /^\S{1,300}:\d{1,7}: (?<message>recipe for target '.{1,300}' failed)$/,
    ],
  },
  {
    names: 'bazel bazelisk',
    isCompiler: true,
    wrappers: [
      new RegExp(
        String.raw`${BAZEL_PLACE}(?<message>.{1,600} (?:failed:? (?:\(|not all outputs|Worker process |\S{1,200} failed: error executing).*|fetch of repository \S{1,300}))$`,
      ),
      /^(?:ERROR: |FAILED: )?(?<message>Build did NOT complete.*|.{1,400} failed; build aborted.*|command succeeded, but .*|.{0,600}': Package '\S{0,300}' contains errors|Target \/\/\S+ failed to build)$/,
    ],
    errors: [new RegExp(String.raw`${BAZEL_PLACE}(?<message>(?!in \S+$).{3,})$`)],
    // Removes the name of the user's target or action, if the rest of the message says what is wrong.
    aside:
      /^(?:(?:in|fetching) [\w ]{1,80} rule )?[@\w.+~-]{0,80}\/\/\S{1,300}: |^[A-Z].{1,300}? failed: (?=missing input|undeclared inclusion)| and referenced by '\S{1,300}'$/g,
  },
  {
    names: 'scons platformio pio',
    wrappers: [
      /^(?:scons: )?\*\*\* \[(?<message>.{1,300})\] Error \d+$/,
      /^scons: (?<message>building terminated because of errors)/,
    ],
  },
  { names: 'pod', errors: [[/(?:CocoaPods could not find compatible|\[!\] Unable to satisfy the) /, readPodReason]] },
  {
    names: 'ninja',
    errors: [/^ninja: (?:fatal|error): (?<message>.*)$/],
    wrappers: [
      /^(?<message>FAILED: (?:\[code=\d{1,4}\] |\S{0,300}(?:CMakeFiles|\.(?:o|obj|so|a)\b)).*)$/,
      /^ninja: (?<message>build stopped: subcommand failed)/,
    ],
  },
  {
    names: 'meson',
    errors: [
      /^(?<file>\S{0,300}meson(?:\.build|_options\.txt|\.options)):(?<line>\d{1,7}):\d{1,6}: ERROR: (?<message>.*)$/,
    ],
  },
  {
    names: 'cmake',
    versions: { cmake: /^cmake version <V>|running version <V>$/ },
    isCompiler: true,
    errors: [
      [
        /^\s{0,12}CMake (?:Fatal )?Error(?: (?:at|in) (?<file>(?:[A-Za-z]:)?[^:\n]{1,300})(?::(?<line>\d+))?)?(?: \((?<operation>\w+)\))?: ?(?<message>.*)$/,
        readCmakeMessage,
      ],
    ],
    wording: [[/(packages were not found:) - (\S{1,80})/, "$1 '$2'"]],
  },
]
