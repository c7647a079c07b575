/** A message that is the same for many faults, and where its reason stands. */
interface Heading {
  /** Is tried on `Type: message`. */
  readonly heading: RegExp
  /**
   * Is tried on each line below, together with the next one. Its last group replaces the message; the groups `type`,
   * `code` and `field` are optional.
   */
  readonly reason: RegExp
  /** Lines that are searched. */
  readonly below: number
  readonly example: string
}

export const HEADINGS: readonly Heading[] = [
  // Clients that are generated from OpenAPI, such as that of Kubernetes.
  {
    heading: /^\w*ApiException: /,
    reason: /^HTTP response body: (.+)/,
    below: 4,
    example: 'ApiException: (403)\nHTTP response body: pods is forbidden',
  },
  // Django's checks, which the development server prints with a traceback.
  {
    heading: /^SystemCheckError: /,
    reason: /^\S.{0,200}?: \((?<code>\w{1,40}\.E\d{3})\) (.+)/,
    below: 40,
    example:
      'SystemCheckError: System check identified some issues:\nshop.Cart.owner: (fields.E304) Reverse accessor clashes',
  },
  // Pydantic, also in a report of pytest.
  {
    heading: /^ValidationError: \d{1,6} validation errors? for /,
    reason: /^(?:E {2,20})?(?<field>\S.{0,200})\n(?:E {3,20}| {2})(\S.{0,600}?)(?: [[(]type=.*)?$/,
    below: 1,
    example: 'ValidationError: 1 validation error for Cart\nprice\n  Field required [type=missing]',
  },
  // FastAPI prints the errors of Pydantic as dictionaries.
  {
    heading: /^(?:Response|Request)ValidationError: \d{1,6} validation errors?:/,
    reason:
      /^(?:E {2,20}| {2})\{'type': .{1,80}?'loc': \(.{0,200}?'(?<field>\w{1,80})'[\d, ]{0,20}\), 'msg': ["'](.{1,400}?)["'], '/,
    below: 1,
    example:
      "ResponseValidationError: 1 validation errors:\n  {'type': 'missing', 'loc': ('response', 'price'), 'msg': 'Field required', 'input': {}}",
  },
  // Jest met an error that it did not expect, or a value that the matcher cannot check.
  {
    heading: /^expect\(received\)\.not\.toThrow\(\)$/,
    reason: /^\s*Error name: +"(?<type>\w{1,80})"\n\s*Error message: "(.+)"/,
    below: 2,
    example: 'expect(received).not.toThrow()\nError name:    "RangeError"\nError message: "no price"',
  },
  {
    heading: /^expect\(received\)\.resolves\.\w{1,40}\(\)$/,
    reason: /^\s*Rejected to value: \[(?<type>\w{1,80}): (.+)\]/,
    below: 3,
    example: 'expect(received).resolves.toBe()\nRejected to value: [RangeError: no price]',
  },
  {
    heading: /^(?:\w*Error: )?expect\(.{0,80}\)\.\w/,
    reason: /^\s*(Matcher error: .+)/,
    below: 2,
    example: 'expect(received).toContain(expected)\nMatcher error: received value must not be null',
  },
  // PyYAML and SnakeYAML say first what they were reading.
  {
    heading: /^(?:Scanner|Parser|Constructor|DuplicateKey)(?:Error|Exception): while [a-z]+ing /,
    reason: /^([a-z].+)/,
    below: 4,
    example: "ScannerError: while scanning a simple key\ncould not find expected ':'",
  },
  // Ansible before version 2.19.
  {
    heading: /We were unable to read either as JSON nor YAML|^Syntax Error while loading YAML/,
    reason: /^ {2}([a-z].+)/,
    below: 5,
    example: 'Syntax Error while loading YAML.\n  mapping values are not allowed in this context',
  },
  // The client of AWS checks a request before it sends it.
  {
    heading: /Parameter validation failed:$/,
    reason: /^((?:Invalid|Missing|Unknown) .+)/,
    below: 1,
    example: 'Parameter validation failed:\nMissing required parameter in input: "Bucket"',
  },
  // A place alone, as in EJS, Pug and Stylus, and the templates of Nunjucks.
  {
    heading: /^\w*Error: (?:\S{1,300}\.[a-z]{2,8}|ejs|pug)(?::\d{1,7}){1,2}(?:\n|$)/,
    reason: /^([A-Za-z].+)/,
    below: 12,
    example: 'Error: views/cart.ejs:3\nprice is not defined',
  },
  {
    heading: /^\((?:unknown path|[^()]{1,300}\.(?:njk|html))\)(?: \[Line [^\]]{1,40}\])?$/,
    reason: /^ {2}(\S.+)/,
    below: 1,
    example: '(unknown path) [Line 1, Column 4]\n  unknown block tag: price',
  },
  // NumPy.
  {
    heading: /^ImportError: IMPORTANT: /,
    reason: /^Original error was: (.+)/,
    below: 30,
    example:
      'ImportError: IMPORTANT: PLEASE READ THIS\nOriginal error was: libopenblas.so.0: cannot open shared object file',
  },
  // Hugging Face.
  {
    heading: / Client Error\. \(Request ID: /,
    reason: /^([A-Z].{8,80} for url.+)/,
    below: 2,
    example: '401 Client Error. (Request ID: Root=1)\nCannot access gated repo for url https://hub.example/model',
  },
  {
    heading: /^RuntimeError: Failed to import \S{1,200} because of the following error/,
    reason: /^(\S.+)/,
    below: 1,
    example:
      "RuntimeError: Failed to import transformers.trainer because of the following error:\nNo module named 'torch'",
  },
  // TensorFlow and Keras, and NCCL under PyTorch.
  {
    heading: /^\w+Error: (?:in user code:|Exception encountered when calling )/,
    reason:
      /^(?!.*(?:in user code:|Exception encountered when))(?: {0,8}\w{1,80}Error: |(?=[A-Z][a-z]* ))(?!Call arguments)(\S.+)/,
    below: 200,
    example: 'ValueError: in user code:\n    ValueError: Shapes (None, 1) and (None, 3) are incompatible',
  },
  {
    heading: /^\w+Error: \d{1,3} root error\(s\) found/,
    reason: /^ {0,2}\(0\) [A-Za-z_ ]{1,40}: {1,2}(\S.+)/,
    below: 1,
    example: 'UnknownError: 2 root error(s) found.\n  (0) Unknown: Failed to get convolution algorithm',
  },
  {
    heading: /^\w+Error: Graph execution error:/,
    reason: /^(?: {2}\(0\) [A-Z_]{1,40}: {1,2})?(\S.+)\n\s+\[\[/,
    below: 200,
    example: 'InvalidArgumentError: Graph execution error:\nIncompatible shapes: [2] vs. [3]\n   [[{{node add}}]]',
  },
  {
    heading: /^\w+Error: NCCL error in: /,
    reason: /^Last error:\n(\S.+)/,
    below: 3,
    example: 'DistBackendError: NCCL error in: NCCLUtils.hpp:275\nLast error:\nDuplicate GPU detected',
  },
  // Numba.
  {
    heading: /^TypingError: Failed in nopython mode pipeline /,
    reason: /^(\S.+)/,
    below: 1,
    example: "TypingError: Failed in nopython mode pipeline (step: nopython frontend)\nUntyped global name 'price'",
  },
  // PySpark.
  {
    heading: /^Py4JJavaError: An error occurred while calling /,
    reason: /^: (?:[\w.]{1,200}\.(?<type>[A-Z][\w$]{1,80}): )?(.+)/,
    below: 1,
    example:
      'Py4JJavaError: An error occurred while calling o1.load.\n: java.lang.ClassNotFoundException: org.postgresql.Driver',
  },
  // The Serverless Framework.
  {
    heading: /^(?:CREATE|UPDATE)_FAILED: \w{1,255} \(AWS::/,
    reason: /^(?:Resource handler returned message: ")?(.+?)(?: \(Service: |\n)/,
    below: 1,
    example: 'CREATE_FAILED: Bucket (AWS::S3::Bucket)\nshop already exists',
  },
  // Drizzle, if the cause was printed without a stack.
  {
    heading: /^\w*Error: Failed query: /,
    reason: /^\s*\[?cause\]?: \[?(?:(?<type>\w{0,80}[Ee]rror): )?([^\n{ ]{1,200} [^\n{]{1,600}?)(?:\]? \{|\])?\n/,
    below: 40,
    example: 'Error: Failed query: select 1\n  cause: error: relation "carts" does not exist',
  },
  // Convex.
  {
    heading: /\[CONVEX \S{1,200}\] \[Request ID: \w{1,40}\] Server Error$/,
    reason: /^(?:Uncaught )?(?:(?<type>\w{0,80}Error): )?([A-Z].+)/,
    below: 1,
    example: '[CONVEX Q(carts:list)] [Request ID: 1a] Server Error\nUncaught Error: The cart is closed',
  },
  // Gradle.
  {
    heading: /^(?:A problem was|Some problems were) found with the configuration of task /,
    reason: /^ {2}- (.+)/,
    below: 1,
    example: "A problem was found with the configuration of task ':jar'.\n  - File 'cart.txt' does not exist",
  },
  {
    heading: /- Problem: In version catalog /,
    reason: /^ +Reason: (?:In file .{1,400}?, column \d+: )?(.+)/,
    below: 8,
    example: '- Problem: In version catalog libs, parsing failed.\n  Reason: Unexpected end of line',
  },
  // The command line of GitHub.
  {
    heading: /^HTTP 422: Validation Failed/,
    reason: /^([\w.]{1,80} (?:already|is|must) .+)/,
    below: 1,
    example: 'HTTP 422: Validation Failed\nRelease.tag_name already exists',
  },
  {
    heading: /^Certbot failed to authenticate /,
    reason: /^ *Detail: (?:[\da-f.:]{7,39}: )?(.+)/,
    below: 4,
    example: 'Certbot failed to authenticate some domains.\n  Detail: no valid A records found',
  },
]
