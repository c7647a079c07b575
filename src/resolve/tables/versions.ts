import type { TextRewrite } from '../rewrite.ts'

/**
 * Messages that another version or implementation of a tool words differently, each with the usual wording. A message
 * belongs here only if the same fix holds for both.
 */
export const OTHER_VERSIONS: readonly TextRewrite[] = [
  // Python
  {
    pattern:
      /\. Did you (?:mean:|forget to import) '[\w.]{1,100}'(?:\?(?: Or did you .{1,130})?| instead of .{1,130})?$/,
    to: '',
    example: "name 'cart' is not defined. Did you forget to import 'cart'?",
  },
  {
    pattern: /(unexpected keyword argument '\w{1,100}')\. Did you mean .*/,
    to: '$1',
    example: "total() got an unexpected keyword argument 'taxx'. Did you mean 'tax'?",
  },
  { pattern: /^(No module named )([\w.]{1,200})$/, to: "$1'$2'", example: 'No module named acme' },
  {
    pattern: /^cannot use '[\w.]{1,200}' as a [a-z ]{1,20} \((unhashable type: .{1,200})\)$/,
    to: '$1',
    example: "cannot use 'tuple' as a dict key (unhashable type: 'dict')",
  },
  {
    pattern: /^(local variable '\w{1,200}') referenced before assignment$/,
    to: 'cannot access $1 where it is not associated with a value',
    example: "local variable 'total' referenced before assignment",
  },
  {
    pattern: /^(Can't instantiate abstract class \S{1,200}) with abstract methods? (\w{1,200})$/,
    to: "$1 without an implementation for abstract method '$2'",
    example: "Can't instantiate abstract class Cart with abstract method total",
  },
  {
    pattern: /^Can't (?:get|pickle) local object (?:<(?:function|class) )?'?([\w.<>]{1,300}).*/,
    to: "Can't pickle local object '$1'",
    example: "Can't get local object 'main.<locals>.total'",
  },
  {
    pattern: /^'(\w{1,200})' object can't be awaited$/,
    to: "object $1 can't be used in 'await' expression",
    example: "'int' object can't be awaited",
  },
  // Node.js, Bun and Deno
  {
    pattern: /^Cannot read property ('[^']{1,200}') of (undefined|null)$/,
    to: 'Cannot read properties of $2 (reading $1)',
    example: "Cannot read property 'replace' of undefined",
  },
  {
    pattern: /^(Cannot find package '[^']{1,200}') from '([^']{1,400})'$/,
    to: '$1 imported from $2',
    example: "Cannot find package 'left-pad' from '/srv/shop/app.js'",
  },
  {
    pattern: /^Export named ('[^']{1,200}') not found in module ('[^']{1,400}')\.?$/,
    to: 'The requested module $2 does not provide an export named $1',
    example: "Export named 'total' not found in module '/srv/shop/cart.js'.",
  },
  {
    pattern: /^\[ERR_(?:INVALID_|UNSUPPORTED_)?(?:MODULE|PACKAGE|DIR|ESM)_[A-Z_]{1,60}\] /,
    to: '',
    example: "[ERR_MODULE_NOT_FOUND] Cannot find module 'cart'",
  },
  {
    pattern: /^Executable not found in \$PATH: "([^"]{1,200})"$/,
    to: 'spawn $1 ENOENT',
    example: 'Executable not found in $PATH: "git"',
  },
  // Vite, Jest and pnpm
  {
    pattern: /^(?:Roll(?:up|down) f|F)ailed to resolve import (\S{1,300}) from (".{1,400}?").*/,
    to: 'Failed to resolve import $1 from $2',
    example: 'Rollup failed to resolve import "tea" from "/srv/oven.ts".',
  },
  {
    pattern: /^(Could not resolve '[^']{1,300}') in (\S{1,400})$/,
    to: "$1 from '$2'",
    example: "Could not resolve './nope' in imp.js",
  },
  {
    pattern: /^The symbol ("\S{1,200}" has already been declared)$/,
    to: 'Identifier $1',
    example: 'The symbol "total" has already been declared',
  },
  {
    pattern: /^Failed to resolve dependency tree: /,
    to: '',
    example: 'Failed to resolve dependency tree: No matching version found for ms@99.0.0',
  },
  {
    pattern: /^(No matching version found for \S{1,200}) while fetching it from \S{1,400}$/,
    to: '$1',
    example: 'No matching version found for ms@99.0.0 while fetching it from https://registry.example.com/',
  },
  {
    pattern: /^(Preset \S{1,200} not found) relative to rootDir .*/,
    to: '$1',
    example: 'Preset ts-jest not found relative to rootDir /srv/shop',
  },
  // gcc and clang
  {
    pattern: /^call to undeclared (?:library )?function ('\w{1,200}').*/,
    to: 'implicit declaration of function $1',
    example: "call to undeclared function 'total'; ISO C99 and later do not support implicit function declarations",
  },
  {
    pattern: /^unknown argument: ('-[^']{1,200}')$/,
    to: 'unrecognized command-line option $1',
    example: "unknown argument: '-fno-such-flag'",
  },
  {
    pattern: /^no member named ('\w{1,200}') in namespace ('[\w:]{1,200}')/,
    to: '$1 is not a member of $2',
    example: "no member named 'cout' in namespace 'std'",
  },
  {
    pattern: /^(too (?:few|many) arguments to function '\w{1,200}'); expected .*/,
    to: '$1',
    example: "too few arguments to function 'total'; expected 2, have 1",
  },
  {
    pattern: /^no template named ('\w{1,200}' in namespace '[\w:]{1,200}')/,
    to: '$1 does not name a template type',
    example: "no template named 'vector' in namespace 'std'",
  },
  // Before version 3.3, Ruby printed the whole receiver of a missing method.
  {
    pattern: /^(undefined [\w ]{6,24} \S{1,200} for )([A-Z][\w:]{0,200}):Class$/,
    to: '$1class $2',
    example: "undefined method `rat' for Tax:Class",
  },
  {
    pattern: /^(undefined [\w ]{6,24} \S{1,200} for )([A-Z][\w:]{0,200}):Module$/,
    to: '$1module $2',
    example: "undefined method `totl' for Tax:Module",
  },
  {
    pattern: /^(undefined [\w ]{6,24} \S{1,200} for )#<(?!Class:)([A-Z]\w{0,80}(?:::\w{1,80}){0,8})[: >].*/,
    to: '$1an instance of $2',
    example: "undefined method `totl' for #<Shop::Cart:0x000055d5 @items=[1]>",
  },
  {
    pattern: /^(undefined [\w ]{6,24} \S{1,200} for )(?=[\d"[{:-]).{1,3000}?(?<!:):([A-Z][\w:]{1,200})$/,
    to: '$1an instance of $2',
    example: "undefined method `totl' for {:tea=>3}:Hash",
  },
  // Dart
  {
    pattern: /(isn't defined for the )class /,
    to: '$1type ',
    example: "The method 'total' isn't defined for the class 'Cart'.",
  },
  // Java, Go, Rust and PHP
  {
    pattern: /\b(Connection (?:refused|timed out)) \(\1\)$/,
    to: '$1',
    example: 'Connection refused (Connection refused)',
  },
  {
    pattern: /^no ([\w.+-]{1,200}) in java\.library\.path(?::.*)?$/,
    to: "no '$1' in java.library.path",
    example: 'no shop in java.library.path: /usr/lib',
  },
  {
    pattern: /Exec failed, error: (\d{1,3}) \(([^()]{1,80})\)/,
    to: 'error=$1, $2',
    example: 'Exec failed, error: 2 (No such file or directory)',
  },
  { pattern: /^(missing return) at end of function$/, to: '$1', example: 'missing return at end of function' },
  {
    pattern: /^(environment variable \S{1,200} not defined) at compile time$/,
    to: '$1',
    example: 'environment variable `PORT` not defined at compile time',
  },
  {
    pattern: /(implement the remaining method) \(/,
    to: '$1s (',
    example: 'Class Cart must be declared abstract or implement the remaining method (Order::total)',
  },
]
