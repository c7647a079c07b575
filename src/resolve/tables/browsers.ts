import type { TextRewrite } from '../rewrite.ts'

const ORIGIN = "'Access-Control-Allow-Origin' header"
const WITH_CREDENTIALS = "when the request's credentials mode is 'include'"
const PREFLIGHT = "Response to preflight request doesn't pass access control check"

/** The words before the reason for blocking a request, without the addresses, which only Chrome names. */
const BLOCKED = 'Request blocked by CORS policy: '
const BLOCKED_ELSEWHERE = String.raw`^(?:Cross-Origin Request Blocked: .{1,900} \(Reason: )?`

/** Messages of Firefox, Safari, Bun and React Native, each with the wording of Chrome. The same fix must hold for both. */
export const OTHER_BROWSERS: readonly TextRewrite[] = [
  // Missing values and names. Firefox has one message for reading and for setting a property.
  {
    pattern: /^can't access property Symbol\.iterator, (?<name>\S{1,200}) is (?:undefined|null)$/,
    to: '$<name> is not iterable',
    example: "can't access property Symbol.iterator, items is undefined",
  },
  {
    pattern:
      /^can't access property ["']?(?<name>[^"'\s,]{1,200})["']?(?:, .{1,300} is| of) (?<value>undefined|null)$/,
    to: "Cannot read properties of $<value> (reading '$<name>')",
    example: 'can\'t access property "address", order.items is undefined',
  },
  {
    pattern:
      /^(?<value>undefined|null) is not an object \(evaluating '[^=]{1,300}?(?:\.|\[(?=\d))(?<name>[\w$]{1,200})\]?'\)$/,
    to: "Cannot read properties of $<value> (reading '$<name>')",
    example: "null is not an object (evaluating 'null.x')",
  },
  {
    pattern: /^(?<value>undefined|null) is not an object \(evaluating '[^=]{1,300}?\.(?<name>[\w$]{1,200}) ?=[^=>].*/,
    to: "Cannot set properties of $<value> (setting '$<name>')",
    example: "undefined is not an object (evaluating 'cart.total = 1')",
  },
  {
    pattern: /^Cannot set property '(?<name>[^']{1,200})' of (?<value>undefined|null)$/,
    to: "Cannot set properties of $<value> (setting '$<name>')",
    example: "Cannot set property 'total' of undefined",
  },
  {
    pattern: /^can't convert (?:undefined|null) to object$/,
    to: 'Cannot convert undefined or null to object',
    example: "can't convert undefined to object",
  },
  {
    pattern: /^(?:undefined|null) is not an object \(evaluating 'Object\.keys\(.*/,
    to: 'Cannot convert undefined or null to object',
    example: "undefined is not an object (evaluating 'Object.keys(cart)')",
  },
  {
    pattern: /^Can't find variable: (?<name>[\w$]{1,200})$/,
    to: '$<name> is not defined',
    example: "Can't find variable: total",
  },
  {
    pattern: /^Property '(?<name>[\w$]{1,200})' doesn't exist$/,
    to: '$<name> is not defined',
    example: "Property 'styles' doesn't exist",
  },
  {
    pattern: /^can't access lexical declaration [`'](?<name>[\w$]{1,200})' before initialization$/,
    to: "Cannot access '$<name>' before initialization",
    example: "can't access lexical declaration 'cart' before initialization",
  },
  {
    pattern: /^invalid assignment to const .{1,200}$/,
    to: 'Assignment to constant variable.',
    example: "invalid assignment to const 'total'",
  },
  // Functions and classes
  {
    pattern: /^(?<name>.{1,300}?) is not a function\. \(In '.*/,
    to: '$<name> is not a function',
    example: "pay is not a function. (In 'pay()', 'pay' is undefined)",
  },
  {
    pattern: /^(?<call>[\w$.]{1,200})\(.{1,300}\)(?<rest>\.[\w$.]{1,200} is not a function)$/,
    to: '$<call>(...)$<rest>',
    example: 'load(id).then is not a function',
  },
  {
    pattern: /^.{1,200} is not a constructor \(evaluating 'new (?<name>[\w$.]{1,200}).*/,
    to: '$<name> is not a constructor',
    example: "undefined is not a constructor (evaluating 'new Cart()')",
  },
  {
    pattern: /^class constructors must be invoked with .new.$/,
    to: "Class constructor <q> cannot be invoked without 'new'",
    example: "class constructors must be invoked with 'new'",
  },
  {
    pattern: /^Cannot call a class constructor (?:[\w$]{1,200} )?without \|new\|$/,
    to: "Class constructor <q> cannot be invoked without 'new'",
    example: 'Cannot call a class constructor Cart without |new|',
  },
  {
    pattern: /^class heritage \S{1,200} is not an object or null$/,
    to: 'Class extends value undefined is not a constructor or null',
    example: 'class heritage Base is not an object or null',
  },
  {
    pattern: /^The superclass is not a constructor\.$/,
    to: 'Class extends value undefined is not a constructor or null',
    example: 'The superclass is not a constructor.',
  },
  {
    pattern: /^must call super constructor before using .*/,
    to: "Must call super constructor in derived class before accessing 'this' or returning from derived constructor",
    example: "must call super constructor before using 'this' in derived class constructor",
  },
  {
    pattern: /^'super\(\)' must be called in derived constructor .*/,
    to: "Must call super constructor in derived class before accessing 'this' or returning from derived constructor",
    example: "'super()' must be called in derived constructor before accessing |this| or returning non-object.",
  },
  {
    pattern: /^invalid 'instanceof' operand .*/,
    to: "Right-hand side of 'instanceof' is not an object",
    example: "invalid 'instanceof' operand Cart",
  },
  {
    pattern: /^Right hand side of instanceof is not an object$/,
    to: "Right-hand side of 'instanceof' is not an object",
    example: 'Right hand side of instanceof is not an object',
  },
  // Values
  {
    pattern: /^can't define property "?(?<name>[^"]{1,200})"?: \w{1,20} is not extensible$/,
    to: 'Cannot add property $<name>, object is not extensible',
    example: 'can\'t define property "total": Object is not extensible',
  },
  {
    pattern: /^Array (?:length must be a positive|size is not a small enough positive) integer.*/,
    to: 'Invalid array length',
    example: 'Array length must be a positive integer of safe magnitude.',
  },
  {
    pattern: /^can't convert BigInt to number$/,
    to: 'Cannot mix BigInt and other types, use explicit conversions',
    example: "can't convert BigInt to number",
  },
  {
    pattern: /^Invalid mix of BigInt and other type.*/,
    to: 'Cannot mix BigInt and other types, use explicit conversions',
    example: 'Invalid mix of BigInt and other type in addition.',
  },
  {
    pattern: /^date value is not finite in DateTimeFormat.*/,
    to: 'Invalid time value',
    example: 'date value is not finite in DateTimeFormat.format()',
  },
  { pattern: /^malformed URI sequence$/, to: 'URI malformed', example: 'malformed URI sequence' },
  { pattern: /^URI error$/, to: 'URI malformed', example: 'URI error' },
  // JSON
  {
    pattern: /^JSON Parse error: Unrecognized token '<'$/,
    to: 'Unexpected token < in JSON at position 0',
    example: "JSON Parse error: Unrecognized token '<'",
  },
  {
    pattern: /^JSON Parse error: Unexpected (?:token|character): <$/,
    to: 'Unexpected token < in JSON at position 0',
    example: 'JSON Parse error: Unexpected character: <',
  },
  {
    pattern: /^JSON\.parse: unexpected end of data .*/,
    to: 'Unexpected end of JSON input',
    example: 'JSON.parse: unexpected end of data at line 1 column 1 of the JSON data',
  },
  {
    pattern: /^JSON Parse error: Unexpected (?:EOF|end of input)$/,
    to: 'Unexpected end of JSON input',
    example: 'JSON Parse error: Unexpected EOF',
  },
  {
    pattern: /^JSON Parse error: Unexpected identifier "undefined"$/,
    to: '"undefined" is not valid JSON',
    example: 'JSON Parse error: Unexpected identifier "undefined"',
  },
  {
    pattern: /^JSON Parse error: Unexpected identifier "object"$/,
    to: '"[object Object]" is not valid JSON',
    example: 'JSON Parse error: Unexpected identifier "object"',
  },
  {
    pattern: /^cyclic object value$|^cyclical structure in JSON object$/,
    to: 'Converting circular structure to JSON',
    example: 'cyclic object value',
  },
  {
    pattern: /^JSON\.stringify cannot serialize cyclic structures\.$/,
    to: 'Converting circular structure to JSON',
    example: 'JSON.stringify cannot serialize cyclic structures.',
  },
  {
    pattern: /^BigInt value can't be serialized in JSON$/,
    to: 'Do not know how to serialize a BigInt',
    example: "BigInt value can't be serialized in JSON",
  },
  {
    pattern: /^JSON\.stringify cannot serialize BigInt\.$/,
    to: 'Do not know how to serialize a BigInt',
    example: 'JSON.stringify cannot serialize BigInt.',
  },
  // Syntax and modules
  {
    pattern: /^expected expression, got (?<token>'.{1,3}')$/,
    to: 'Unexpected token $<token>',
    example: "expected expression, got '<'",
  },
  {
    pattern: /^Unexpected keyword (?<token>'export')$/,
    to: 'Unexpected token $<token>',
    example: "Unexpected keyword 'export'",
  },
  {
    pattern: /^export declarations may only appear at top level of a module$/,
    to: "Unexpected token 'export'",
    example: 'export declarations may only appear at top level of a module',
  },
  {
    pattern: /^Unexpected .{1,220}\. Expected '\)' to end an argument list\.$/,
    to: 'missing ) after argument list',
    example: "Unexpected identifier 'b'. Expected ')' to end an argument list.",
  },
  {
    pattern: /^redeclaration of (?:let|const|class) (?<name>[\w$]{1,200})$/,
    to: "Identifier '$<name>' has already been declared",
    example: 'redeclaration of let total',
  },
  {
    pattern:
      /^(?:Cannot declare a (?:let variable|const variable|class) twice|Can't create duplicate variable): '(?<name>[\w$]{1,200})'\.?$/,
    to: "Identifier '$<name>' has already been declared",
    example: "Cannot declare a let variable twice: 'total'.",
  },
  {
    pattern: /^await is only valid in async functions, async generators and modules$/,
    to: 'await is only valid in async functions and the top level bodies of modules',
    example: 'await is only valid in async functions, async generators and modules',
  },
  {
    pattern: /^import declarations may only appear at top level of a module$/,
    to: 'Cannot use import statement outside a module',
    example: 'import declarations may only appear at top level of a module',
  },
  {
    pattern: /^Unexpected .{1,220}\. import call expects .*/,
    to: 'Cannot use import statement outside a module',
    example: "Unexpected token '{'. import call expects one or two arguments.",
  },
  {
    pattern: /^import\.meta (?:may only appear in a module|is only valid inside modules\.)$/,
    to: "Cannot use 'import.meta' outside a module",
    example: 'import.meta may only appear in a module',
  },
  {
    pattern:
      /^The requested module '(?:https?:\/\/[^/]{1,260})?(?<path>\S{1,600})' doesn't provide an export named: (?<name>'.*')$/,
    to: "The requested module '$<path>' does not provide an export named $<name>",
    example: "The requested module 'http://localhost:5173/cart.js' doesn't provide an export named: 'total'",
  },
  {
    pattern:
      /^Importing binding name (?<name>'[\w$]{1,200}') (?:is not found|cannot be resolved by star export entries)\.$/,
    to: 'The requested module <path> does not provide an export named $<name>',
    example: "Importing binding name 'total' is not found.",
  },
  {
    pattern: /^The specifier .(?<name>\S{1,300}). was a bare specifier, but was not remapped.*/,
    to: 'Failed to resolve module specifier "$<name>". Relative references must start with either "/", "./", or "../".',
    example: 'The specifier “vue” was a bare specifier, but was not remapped to anything.',
  },
  {
    pattern: /^Module name, '(?<name>\S{1,300})' does not resolve to a valid URL\.$/,
    to: 'Failed to resolve module specifier "$<name>". Relative references must start with either "/", "./", or "../".',
    example: "Module name, 'vue' does not resolve to a valid URL.",
  },
  // Pages
  {
    pattern:
      /^(?<on>[A-Z]\w{1,60})\.(?<call>\w{1,60}): Argument (?<nth>\d) (?:is not an object|does not implement interface \w+)\.$/,
    to: "Failed to execute '$<call>' on '$<on>': parameter $<nth> is not of type <q>",
    example: 'Node.appendChild: Argument 1 is not an object.',
  },
  {
    pattern: /^Argument (?<nth>\d) \('\w{1,60}'\) to (?<on>\w{1,60})\.(?<call>\w{1,60}) must be an instance of \w+$/,
    to: "Failed to execute '$<call>' on '$<on>': parameter $<nth> is not of type <q>",
    example: "Argument 1 ('node') to Node.appendChild must be an instance of Node",
  },
  {
    pattern: /^URL constructor: .{0,600} is not a valid URL\.$/,
    to: "Failed to construct 'URL': Invalid URL",
    example: 'URL constructor: cart is not a valid URL.',
  },
  {
    pattern: /^".{0,600}" cannot be parsed as a URL.*/,
    to: "Failed to construct 'URL': Invalid URL",
    example: '"cart" cannot be parsed as a URL.',
  },
  {
    pattern: /violates the following directive: (?<rule>.*)/,
    to: 'violates the following Content Security Policy directive: $<rule>',
    example: "The script was blocked because it violates the following directive: “script-src 'self'”",
  },
  {
    pattern: /does not appear in the (?<rule>[a-z-]{1,30}) directive of the Content Security Policy/,
    to: 'violates the following Content Security Policy directive: $<rule>',
    example:
      'Refused to load a.js because it does not appear in the script-src directive of the Content Security Policy.',
  },
  {
    pattern: /^NetworkError when attempting to fetch resource\.$/,
    to: 'Failed to fetch',
    example: 'NetworkError when attempting to fetch resource.',
  },
  {
    pattern: /^error loading dynamically imported module: (?<url>\S+)$/,
    to: 'Failed to fetch dynamically imported module: $<url>',
    example: 'error loading dynamically imported module: https://shop.example/cart.js',
  },
  {
    pattern: /^Importing a module script failed\.$/,
    to: 'Failed to fetch dynamically imported module: <url>',
    example: 'Importing a module script failed.',
  },
  {
    pattern:
      /^The loading of .(?<url>\S{1,600}). in a frame is denied by .X-Frame-Options. directive set to .(?<value>\w{1,20}).*/,
    to: "Refused to display '$<url>' in a frame because it set 'X-Frame-Options' to '$<value>'",
    example:
      'The loading of “https://shop.example/” in a frame is denied by “X-Frame-Options“ directive set to “deny“.',
  },
  // Requests to another origin
  {
    pattern: new RegExp(String.raw`${BLOCKED_ELSEWHERE}CORS header .Access-Control-Allow-Origin. missing.*`),
    to: `${BLOCKED}No ${ORIGIN} is present on the requested resource`,
    example:
      'Cross-Origin Request Blocked: The Same Origin Policy disallows reading the remote resource at http://localhost:8000/a. (Reason: CORS header ‘Access-Control-Allow-Origin’ missing).',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Origin \S{1,300} is not allowed by Access-Control-Allow-Origin.*`,
    ),
    to: `${BLOCKED}No ${ORIGIN} is present on the requested resource`,
    example: 'Origin http://localhost:5173 is not allowed by Access-Control-Allow-Origin. Status code: 200',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}CORS header .Access-Control-Allow-Origin. does not match .(?<value>\S{1,300}).\).*`,
    ),
    to: `${BLOCKED}The ${ORIGIN} has a value '$<value>' that is not equal to the supplied origin`,
    example: 'CORS header ‘Access-Control-Allow-Origin’ does not match ‘https://shop.example’).',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Multiple CORS header .Access-Control-Allow-Origin. not allowed.*`,
    ),
    to: `${BLOCKED}The ${ORIGIN} contains multiple values <q>, but only one is allowed`,
    example: 'Multiple CORS header ‘Access-Control-Allow-Origin’ not allowed',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Access-Control-Allow-Origin cannot contain more than one origin.*`,
    ),
    to: `${BLOCKED}The ${ORIGIN} contains multiple values <q>, but only one is allowed`,
    example: 'Access-Control-Allow-Origin cannot contain more than one origin.',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Credential is not supported if the CORS header .Access-Control-Allow-Origin. is .\*.*`,
    ),
    to: `${BLOCKED}The value of the ${ORIGIN} in the response must not be the wildcard '*' ${WITH_CREDENTIALS}`,
    example: 'Credential is not supported if the CORS header ‘Access-Control-Allow-Origin’ is ‘*’',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Cannot use wildcard in Access-Control-Allow-Origin when credentials flag is true.*`,
    ),
    to: `${BLOCKED}The value of the ${ORIGIN} in the response must not be the wildcard '*' ${WITH_CREDENTIALS}`,
    example: 'Cannot use wildcard in Access-Control-Allow-Origin when credentials flag is true.',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}expected .true. in CORS header .Access-Control-Allow-Credentials.*`,
    ),
    to: `${BLOCKED}The value of the 'Access-Control-Allow-Credentials' header in the response is '' which must be 'true' ${WITH_CREDENTIALS}`,
    example: 'expected ‘true’ in CORS header ‘Access-Control-Allow-Credentials’',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Credentials flag is true, but Access-Control-Allow-Credentials is not.*`,
    ),
    to: `${BLOCKED}The value of the 'Access-Control-Allow-Credentials' header in the response is '' which must be 'true' ${WITH_CREDENTIALS}`,
    example: 'Credentials flag is true, but Access-Control-Allow-Credentials is not "true".',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}header .(?<name>[\w-]{1,100}). is not allowed according to header .Access-Control-Allow-Headers.*`,
    ),
    to: `${BLOCKED}Request header field $<name> is not allowed by Access-Control-Allow-Headers in preflight response`,
    example:
      'Cross-Origin Request Blocked: The Same Origin Policy disallows reading the remote resource at http://localhost:8000/a. (Reason: header ‘x-tenant’ is not allowed according to header ‘Access-Control-Allow-Headers’ from CORS preflight response).',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Request header field (?<name>[\w-]{1,100}) is not allowed by Access-Control-Allow-Headers.*`,
    ),
    to: `${BLOCKED}Request header field $<name> is not allowed by Access-Control-Allow-Headers in preflight response`,
    example: 'Request header field x-tenant is not allowed by Access-Control-Allow-Headers.',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Method (?<name>[A-Z]{3,10}) is not allowed by Access-Control-Allow-Methods.*`,
    ),
    to: `${BLOCKED}Method $<name> is not allowed by Access-Control-Allow-Methods in preflight response`,
    example: 'Method PUT is not allowed by Access-Control-Allow-Methods.',
  },
  {
    pattern: new RegExp(
      String.raw`${BLOCKED_ELSEWHERE}Did not find method in CORS header .Access-Control-Allow-Methods.*`,
    ),
    to: `${BLOCKED}Method <q> is not allowed by Access-Control-Allow-Methods in preflight response`,
    example: 'Did not find method in CORS header ‘Access-Control-Allow-Methods’',
  },
  {
    pattern: new RegExp(String.raw`${BLOCKED_ELSEWHERE}CORS preflight (?:response|channel) did not succeed.*`),
    to: `${BLOCKED}${PREFLIGHT}: It does not have HTTP ok status`,
    example:
      'Cross-Origin Request Blocked: The Same Origin Policy disallows reading the remote resource at http://localhost:8000/a. (Reason: CORS preflight response did not succeed).',
  },
  {
    pattern: new RegExp(String.raw`${BLOCKED_ELSEWHERE}Preflight response is not successful.*`),
    to: `${BLOCKED}${PREFLIGHT}: It does not have HTTP ok status`,
    example: 'Preflight response is not successful. Status code: 401',
  },
  {
    pattern: new RegExp(String.raw`${BLOCKED_ELSEWHERE}CORS request external redirect not allowed.*`),
    to: `${BLOCKED}${PREFLIGHT}: Redirect is not allowed for a preflight request`,
    example: 'CORS request external redirect not allowed',
  },
  {
    pattern: /^Access to (?:fetch|XMLHttpRequest) at .{1,1600}has been blocked by CORS policy: /,
    to: BLOCKED,
    example:
      "Access to fetch at 'https://a.example/' from origin 'https://b.example' has been blocked by CORS policy: No header",
  },
  // Only some versions of Chrome give this advice.
  {
    pattern: /\. (?:Have the server send the header with a valid value|If an opaque response serves your needs).*/,
    to: '',
    example: "No header is present. If an opaque response serves your needs, set the request's mode",
  },
]
