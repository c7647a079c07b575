import { prefilter } from '../common/index.ts'
import type { Wording } from './parse/tool.ts'

/** A message of Chrome and Node.js, and those for the same fault in Firefox, Safari, Bun and React Native. */
type Row = readonly [chrome: string, ...others: RegExp[]]

const LANGUAGE: readonly Row[] = [
  // Missing values and names. Firefox has one message for reading and for setting a property.
  ['$<name> is not iterable', /^can't access property Symbol\.iterator, (?<name>\S{1,200}) is (?:undefined|null)$/],
  [
    "Cannot read properties of $<value> (reading '$<name>')",
    /^can't access property ["']?(?<name>[^"'\s,]{1,200})["']?(?:, .{1,300} is| of) (?<value>undefined|null)$/,
    /^(?<value>undefined|null) is not an object \(evaluating '[^=]{1,300}?(?:\.|\[(?=\d))(?<name>[\w$]{1,200})\]?'\)$/,
  ],
  [
    "Cannot set properties of $<value> (setting '$<name>')",
    /^(?<value>undefined|null) is not an object \(evaluating '[^=]{1,300}?\.(?<name>[\w$]{1,200}) ?=[^=>].*/,
    /^Cannot set property '(?<name>[^']{1,200})' of (?<value>undefined|null)$/,
  ],
  [
    'Cannot convert undefined or null to object',
    /^can't convert (?:undefined|null) to object$/,
    /^(?:undefined|null) is not an object \(evaluating 'Object\.keys\(.*/,
  ],
  [
    '$<name> is not defined',
    /^Can't find variable: (?<name>[\w$]{1,200})$/,
    /^Property '(?<name>[\w$]{1,200})' doesn't exist$/,
  ],
  [
    "Cannot access '$<name>' before initialization",
    /^can't access lexical declaration [`'](?<name>[\w$]{1,200})' before initialization$/,
  ],
  ['Assignment to constant variable.', /^invalid assignment to const .{1,200}$/],
  // Functions and classes
  ['$<name> is not a function', /^(?<name>.{1,300}?) is not a function\. \(In '.*/],
  ['$<call>(...)$<rest>', /^(?<call>[\w$.]{1,200})\(.{1,300}\)(?<rest>\.[\w$.]{1,200} is not a function)$/],
  ['$<name> is not a constructor', /^.{1,200} is not a constructor \(evaluating 'new (?<name>[\w$.]{1,200}).*/],
  [
    "Class constructor <q> cannot be invoked without 'new'",
    /^class constructors must be invoked with .new.$/,
    /^Cannot call a class constructor (?:[\w$]{1,200} )?without \|new\|$/,
  ],
  [
    'Class extends value undefined is not a constructor or null',
    /^class heritage \S{1,200} is not an object or null$/,
    /^The superclass is not a constructor\.$/,
  ],
  [
    "Must call super constructor in derived class before accessing 'this' or returning from derived constructor",
    /^must call super constructor before using .*/,
    /^'super\(\)' must be called in derived constructor .*/,
  ],
  [
    "Right-hand side of 'instanceof' is not an object",
    /^invalid 'instanceof' operand .*/,
    /^Right hand side of instanceof is not an object$/,
  ],
  // Values
  [
    'Cannot add property $<name>, object is not extensible',
    /^can't define property "?(?<name>[^"]{1,200})"?: \w{1,20} is not extensible$/,
  ],
  ['Invalid array length', /^Array (?:length must be a positive|size is not a small enough positive) integer.*/],
  [
    'Cannot mix BigInt and other types, use explicit conversions',
    /^can't convert BigInt to number$/,
    /^Invalid mix of BigInt and other type.*/,
  ],
  ['Invalid time value', /^date value is not finite in DateTimeFormat.*/],
  ['URI malformed', /^malformed URI sequence$/, /^URI error$/],
  // JSON
  [
    'Unexpected token < in JSON at position 0',
    /^JSON Parse error: Unrecognized token '<'$/,
    /^JSON Parse error: Unexpected (?:token|character): <$/,
  ],
  [
    'Unexpected end of JSON input',
    /^JSON\.parse: unexpected end of data .*/,
    /^JSON Parse error: Unexpected (?:EOF|end of input)$/,
  ],
  ['"undefined" is not valid JSON', /^JSON Parse error: Unexpected identifier "undefined"$/],
  ['"[object Object]" is not valid JSON', /^JSON Parse error: Unexpected identifier "object"$/],
  [
    'Converting circular structure to JSON',
    /^cyclic object value$|^cyclical structure in JSON object$/,
    /^JSON\.stringify cannot serialize cyclic structures\.$/,
  ],
  [
    'Do not know how to serialize a BigInt',
    /^BigInt value can't be serialized in JSON$/,
    /^JSON\.stringify cannot serialize BigInt\.$/,
  ],
  // Syntax and modules
  [
    'Unexpected token $<token>',
    /^expected expression, got (?<token>'.{1,3}')$/,
    /^Unexpected keyword (?<token>'export')$/,
  ],
  ["Unexpected token 'export'", /^export declarations may only appear at top level of a module$/],
  ['missing ) after argument list', /^Unexpected .{1,220}\. Expected '\)' to end an argument list\.$/],
  [
    "Identifier '$<name>' has already been declared",
    /^redeclaration of (?:let|const|class) (?<name>[\w$]{1,200})$/,
    /^(?:Cannot declare a (?:let variable|const variable|class) twice|Can't create duplicate variable): '(?<name>[\w$]{1,200})'\.?$/,
  ],
  [
    'await is only valid in async functions and the top level bodies of modules',
    /^await is only valid in async functions, async generators and modules$/,
  ],
  [
    'Cannot use import statement outside a module',
    /^import declarations may only appear at top level of a module$/,
    /^Unexpected .{1,220}\. import call expects .*/,
  ],
  [
    "Cannot use 'import.meta' outside a module",
    /^import\.meta (?:may only appear in a module|is only valid inside modules\.)$/,
  ],
  [
    "The requested module '$<path>' does not provide an export named $<name>",
    /^The requested module '(?:https?:\/\/[^/]{1,260})?(?<path>\S{1,600})' doesn't provide an export named: (?<name>'.*')$/,
  ],
  [
    'The requested module <path> does not provide an export named $<name>',
    /^Importing binding name (?<name>'[\w$]{1,200}') (?:is not found|cannot be resolved by star export entries)\.$/,
  ],
  [
    'Failed to resolve module specifier "$<name>". Relative references must start with either "/", "./", or "../".',
    /^The specifier .(?<name>\S{1,300}). was a bare specifier, but was not remapped.*/,
    /^Module name, '(?<name>\S{1,300})' does not resolve to a valid URL\.$/,
  ],
]

const PAGE: readonly Row[] = [
  [
    "Failed to execute '$<call>' on '$<on>': parameter $<nth> is not of type <q>",
    /^(?<on>[A-Z]\w{1,60})\.(?<call>\w{1,60}): Argument (?<nth>\d) (?:is not an object|does not implement interface \w+)\.$/,
    /^Argument (?<nth>\d) \('\w{1,60}'\) to (?<on>\w{1,60})\.(?<call>\w{1,60}) must be an instance of \w+$/,
  ],
  [
    "Failed to construct 'URL': Invalid URL",
    /^URL constructor: .{0,600} is not a valid URL\.$/,
    /^".{0,600}" cannot be parsed as a URL.*/,
  ],
  [
    'violates the following Content Security Policy directive: $<rule>',
    /violates the following directive: (?<rule>.*)/,
    /does not appear in the (?<rule>[a-z-]{1,30}) directive of the Content Security Policy/,
  ],
  ['Failed to fetch', /^NetworkError when attempting to fetch resource\.$/],
  ['Failed to fetch dynamically imported module: $<url>', /^error loading dynamically imported module: (?<url>\S+)$/],
  ['Failed to fetch dynamically imported module: <url>', /^Importing a module script failed\.$/],
  [
    "Refused to display '$<url>' in a frame because it set 'X-Frame-Options' to '$<value>'",
    /^The loading of .(?<url>\S{1,600}). in a frame is denied by .X-Frame-Options. directive set to .(?<value>\w{1,20}).*/,
  ],
]

const ORIGIN = "'Access-Control-Allow-Origin' header"
const WITH_CREDENTIALS = "when the request's credentials mode is 'include'"
const PREFLIGHT = "Response to preflight request doesn't pass access control check"

/** The reasons for blocking a request to another origin. */
const CORS: readonly Row[] = [
  [
    `No ${ORIGIN} is present on the requested resource`,
    /CORS header .Access-Control-Allow-Origin. missing/,
    /Origin \S{1,300} is not allowed by Access-Control-Allow-Origin/,
  ],
  [
    `The ${ORIGIN} has a value '$<value>' that is not equal to the supplied origin`,
    /CORS header .Access-Control-Allow-Origin. does not match .(?<value>\S{1,300}).\)/,
  ],
  [
    `The ${ORIGIN} contains multiple values <q>, but only one is allowed`,
    /Multiple CORS header .Access-Control-Allow-Origin. not allowed/,
    /Access-Control-Allow-Origin cannot contain more than one origin/,
  ],
  [
    `The value of the ${ORIGIN} in the response must not be the wildcard '*' ${WITH_CREDENTIALS}`,
    /Credential is not supported if the CORS header .Access-Control-Allow-Origin. is .\*/,
    /Cannot use wildcard in Access-Control-Allow-Origin when credentials flag is true/,
  ],
  [
    `The value of the 'Access-Control-Allow-Credentials' header in the response is '' which must be 'true' ${WITH_CREDENTIALS}`,
    /expected .true. in CORS header .Access-Control-Allow-Credentials/,
    /Credentials flag is true, but Access-Control-Allow-Credentials is not/,
  ],
  [
    'Request header field $<name> is not allowed by Access-Control-Allow-Headers in preflight response',
    /header .(?<name>[\w-]{1,100}). is not allowed according to header .Access-Control-Allow-Headers/,
    /Request header field (?<name>[\w-]{1,100}) is not allowed by Access-Control-Allow-Headers/,
  ],
  [
    'Method $<name> is not allowed by Access-Control-Allow-Methods in preflight response',
    /Method (?<name>[A-Z]{3,10}) is not allowed by Access-Control-Allow-Methods/,
  ],
  [
    'Method <q> is not allowed by Access-Control-Allow-Methods in preflight response',
    /Did not find method in CORS header .Access-Control-Allow-Methods/,
  ],
  [
    `${PREFLIGHT}: It does not have HTTP ok status`,
    /CORS preflight (?:response|channel) did not succeed/,
    /Preflight response is not successful/,
  ],
  [`${PREFLIGHT}: Redirect is not allowed for a preflight request`, /CORS request external redirect not allowed/],
]
/** The words before such a reason, without the addresses, which only Chrome names. */
const BLOCKED = 'Request blocked by CORS policy: '
const BLOCKED_ELSEWHERE = String.raw`^(?:Cross-Origin Request Blocked: .{1,900} \(Reason: )?`

/** The messages of other browsers, each with the wording of Chrome. The same fix must hold for both. */
export const OTHER_BROWSERS: readonly Wording[] = [
  ...[...LANGUAGE, ...PAGE].flatMap(([chrome, ...others]) => others.map((other): Wording => [other, chrome])),
  ...CORS.flatMap(([chrome, ...others]) =>
    others.map(({ source }): Wording => [new RegExp(`${BLOCKED_ELSEWHERE}${source}.*`), BLOCKED + chrome]),
  ),
  [/^Access to (?:fetch|XMLHttpRequest) at .{1,1600}has been blocked by CORS policy: /, BLOCKED],
  // Only some versions of Chrome give this advice.
  [/\. (?:Have the server send the header with a valid value|If an opaque response serves your needs).*/, ''],
]
const likelyWordings = prefilter(OTHER_BROWSERS, ([pattern]) => pattern)

/** Returns a message as Chrome words it, without the values that it does not show. Other messages stay as they are. */
export function inWordsOfChrome(message: string): string {
  const text = likelyWordings(message).reduce((text, wording) => text.replace(...wording), message)
  return text === message ? text : text.replaceAll(/<(?:q|path|url)>/g, '')
}
