import { OTHER_BROWSERS } from './other-browsers.ts'
import type { Wording } from './parse/tool.ts'

/**
 * Messages that another version or implementation of a tool words differently, each with the usual wording. A message
 * belongs here only if the same fix holds for both.
 */
export const OTHER_VERSIONS: readonly Wording[] = [
  // Python
  [/\. Did you (?:mean:|forget to import) '[\w.]{1,100}'(?:\?(?: Or did you .{1,130})?| instead of .{1,130})?$/, ''],
  [/(unexpected keyword argument '\w{1,100}')\. Did you mean .*/, '$1'],
  [/^(No module named )([\w.]{1,200})$/, "$1'$2'"],
  [/^cannot use '[\w.]{1,200}' as a [a-z ]{1,20} \((unhashable type: .{1,200})\)$/, '$1'],
  [
    /^(local variable '\w{1,200}') referenced before assignment$/,
    'cannot access $1 where it is not associated with a value',
  ],
  [
    /^(Can't instantiate abstract class \S{1,200}) with abstract methods? (\w{1,200})$/,
    "$1 without an implementation for abstract method '$2'",
  ],
  [
    /^Can't (?:get|pickle) local object (?:<(?:function|class) )?'?([\w.<>]{1,300}).*/,
    "Can't pickle local object '$1'",
  ],
  [/^'(\w{1,200})' object can't be awaited$/, "object $1 can't be used in 'await' expression"],
  // Node.js, Bun, Deno and browsers
  ...OTHER_BROWSERS,
  [/^Cannot read property ('[^']{1,200}') of (undefined|null)$/, 'Cannot read properties of $2 (reading $1)'],
  [/^(Cannot find package '[^']{1,200}') from '([^']{1,400})'$/, '$1 imported from $2'],
  [
    /^Export named ('[^']{1,200}') not found in module ('[^']{1,400}')\.?$/,
    'The requested module $2 does not provide an export named $1',
  ],
  [/^\[ERR_(?:INVALID_|UNSUPPORTED_)?(?:MODULE|PACKAGE|DIR|ESM)_[A-Z_]{1,60}\] /, ''],
  [/^Executable not found in \$PATH: "([^"]{1,200})"$/, 'spawn $1 ENOENT'],
  // Vite, Jest and pnpm
  [
    /^(?:Roll(?:up|down) f|F)ailed to resolve import (\S{1,300}) from (".{1,400}?").*/,
    'Failed to resolve import $1 from $2',
  ],
  [/^(Could not resolve '[^']{1,300}') in (\S{1,400})$/, "$1 from '$2'"],
  [/^The symbol ("\S{1,200}" has already been declared)$/, 'Identifier $1'],
  [/^Failed to resolve dependency tree: /, ''],
  [/^(No matching version found for \S{1,200}) while fetching it from \S{1,400}$/, '$1'],
  [/^(Preset \S{1,200} not found) relative to rootDir .*/, '$1'],
  // gcc and clang
  [/^call to undeclared (?:library )?function ('\w{1,200}').*/, 'implicit declaration of function $1'],
  [/^unknown argument: ('-[^']{1,200}')$/, 'unrecognized command-line option $1'],
  [/^no member named ('\w{1,200}') in namespace ('[\w:]{1,200}')/, '$1 is not a member of $2'],
  [/^(too (?:few|many) arguments to function '\w{1,200}'); expected .*/, '$1'],
  [/^no template named ('\w{1,200}' in namespace '[\w:]{1,200}')/, '$1 does not name a template type'],
  // Before version 3.3, Ruby printed the whole receiver of a missing method.
  [/^(undefined [\w ]{6,24} \S{1,200} for )([A-Z][\w:]{0,200}):Class$/, '$1class $2'],
  [/^(undefined [\w ]{6,24} \S{1,200} for )([A-Z][\w:]{0,200}):Module$/, '$1module $2'],
  [
    /^(undefined [\w ]{6,24} \S{1,200} for )#<(?!Class:)([A-Z]\w{0,80}(?:::\w{1,80}){0,8})[: >].*/,
    '$1an instance of $2',
  ],
  [
    /^(undefined [\w ]{6,24} \S{1,200} for )(?=[\d"[{:-]).{1,3000}?(?<!:):([A-Z][\w:]{1,200})$/,
    '$1an instance of $2',
  ],
  // Dart
  [/(isn't defined for the )class /, '$1type '],
  // Java, Go, Rust and PHP
  [/\b(Connection (?:refused|timed out)) \(\1\)$/, '$1'],
  [/^no ([\w.+-]{1,200}) in java\.library\.path(?::.*)?$/, "no '$1' in java.library.path"],
  [/Exec failed, error: (\d{1,3}) \(([^()]{1,80})\)/, 'error=$1, $2'],
  [/^(missing return) at end of function$/, '$1'],
  [/^(environment variable \S{1,200} not defined) at compile time$/, '$1'],
  [/(implement the remaining method) \(/, '$1s ('],
]
