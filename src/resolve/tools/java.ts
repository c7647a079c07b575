import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules, Wording } from '../parse/tool.ts'
import { JAVAC_REASON, NEXT_LINE, ONE_LINE, STEP } from './shared.ts'
import { surefire } from './surefire.ts'

const java = { family: 'java', language: 'java' } as const
/** Summaries, headings and help. */
const SUMMARY = String.raw`\[Help|To see the full|Re-run Maven|For more information|After correcting|-> \[Help|Some problems were|Error executing Maven\.$|\d+ problems? w\w+ encountered while|The build could not|\s+The project |\s*For project|COMPILATION ERROR|-{5,}|\s+Position: \d|SQL State |Error Code |Tests run:|Failures: ?$|Errors: ?$|There are test failures|Please refer to|See dump files|\s+mvn |BUILD |Crashed tests|\s*(?:location|symbol|required|found|reason):|T E S T S|Try downloading|realm = |strategy = |urls\[\d|Number of foreign imports|import: Entry\[|\s*\d+\) `

/** Quotes the names in messages from javac, kotlinc and the JVM. */
const WORDING: readonly Wording[] = [
  [/^(?:error: )?';' expected$/, 'expected semicolon'],
  [/(incompatible types: )([^':;\n]{1,160}?) (cannot be converted to )([^':;\n]{1,160})$/, "$1'$2' $3'$4'"],
  [/^(cannot find symbol: (?:variable|class|method|constructor|interface|package|static) )(.{1,200})$/, "$1'$2'"],
  [/(^cannot access (?=\S{1,300}: class file)|class file for )([\w.$]{1,300})/g, "$1'$2'"],
  [/^(package |unreported exception |exception )([\w.$]{1,160})(?=[; ])/, "$1'$2'"],
  [/^([Uu]nresolved reference):? '?([^\s'.]{1,120})'?\.?$/, "$1: '$2'"],
  [/^(reference to )(\w{1,200})(?= is ambiguous)/, "$1'$2'"],
  [/^([Tt]ype mismatch:? inferred type is )(\S{1,160}) but (\S{1,160}) was expected/, "$1'$2' but '$3' was expected"],
  // The message of NoClassDefFoundError is the name of a class, not a path.
  [/^(?:[a-z]\w{0,40}\/){1,12}[A-Z][\w$]{1,200}$/, "'$&'"],
  [/^(Could not find or load main class )([\w.$/-]{1,200})$/, "$1'$2'"],
]
/** Gradle's report: a line that says what failed, and a chain of reasons that begin with `>`. */
const GRADLE_REPORT = {
  pattern:
    /^\* What went wrong:$|^(?:Execution failed for task|A problem occurred (?:evaluating|configuring)|Could not determine the dependencies of) /,
  block: /^(?!\* |BUILD FAILED|={10})/,
}
const GRADLE_REASON = String.raw`(?!${STEP.source.slice(1)}|\d+ actionable task)(?:(?<type>(?:\w+\.)+\w+(?:Error|Exception)): )?(?<message>\S.*)`
/** After "startup failed:" and the like, the detail is indented below. After "like so:" it is only an example. */
const GRADLE_DETAIL: Near = {
  last: true,
  after:
    /^(?:\s*> |\S)(?!.*\b(?:like so|like this|as follows|for example|e\.g\.|for instance|following(?: [\w-]+){0,4}):$).*(?::| failed|initialization error)$(?<!went wrong:)/i,
  pattern:
    /^\s+(?:[^\s>].{0,300}?:(?: |(?=\d))\d+: )?(?:error: |(?<type>[\w.]{1,200}(?:Error|Exception)): )?(?<message>[^\s>].*)/,
}
const GRADLE_CARET: Near = { pattern: /^\s*\^ (?!.* is deprecated)(?<message>.+)$/ }
const GRADLE_PLACE: Near = { above: 4, pattern: /^\w[\w ]{1,30} file '(?<file>.{1,300})' line: (?<line>\d{1,7})$/ }

const MAVEN = String.raw`^(?:\[ERROR\] )?\[(?:ERROR|FATAL)\] `
const MAVEN_SOURCE = String.raw`${MAVEN}(?<file>(?:(?:[A-Za-z]:)?[/\\].{1,300}?|\S{1,300})\.(?:java|kt|scala|groovy)):\[(?<line>\d{1,7}),\d{1,6}\] (?:error: )?`
const GOAL = String.raw`${MAVEN}Failed to execute goal (?:(?:[\w.-]{1,200}:(?<plugin>[\w.-]{1,80}):[\w.-]{1,40}(?<goal>:[\w-]{1,80})|\S{1,200}) (?:\([^)\n]{0,100}\) )?)?on project \S{1,120}: `
const MAVEN_MESSAGE = String.raw`(?<message>\S.*?)(?: -> \[Help \d+\])?$`
/** Since 3.9.8, Maven prints the reason for a missing dependency in a line of its own. */
const ARTIFACT_REASON: Near = {
  below: 6,
  pattern:
    /^\[ERROR\]\s{1,12}(?:Caused by: )?(?<reason>(?:The following artifacts|Could not (?:find|transfer) artifact|Cannot access|\S{1,300} (?:was not found in|failed to transfer from)) .*?)(?: -> \[Help \d\])?$/,
}
/** The type in the link to Maven's help, unless it is the same for unrelated faults. */
const HELP_TYPE: Near = {
  below: 40,
  pattern:
    /\[Help 1\] https?:\/\/\S{1,200}\/(?!Mojo(?:Execution|Failure)|\w*ResolutionException)(?<type>\w+Exception)$/,
}
const MAVEN_ERROR = {
  operation: '$<plugin>$<goal>',
  rank: WEIGHT.tool - 1,
  block: ONE_LINE,
  read: [HELP_TYPE],
  unfinished: true,
} as const

/** The JVM and its build tools; `exception.ts` reads exceptions. */
export const jvm: readonly ToolRules[] = [
  {
    ...java,
    names: 'java javac kotlinc scalac spring junit',
    standalone: 'javac',
    versions: { java: /\b(?:openjdk|java) version "<V>"|Java version: <V>|\(build <V>\)/ },
    wording: WORDING,
    aside: /, please define.*/g,
    errors: [
      {
        pattern:
          /^(?:Error: )?(?<message>(?:Could not find or load main class|Main method not found in class|Unable to access jarfile|no main manifest attribute|Unrecognized VM option|Unrecognized option:|Invalid (?:maximum|initial) heap size|Could not reserve enough space|JAVA_HOME(?! ?[=:])|The JAVA_HOME environment|Error opening zip file|Invalid or corrupt jarfile).*)$/,
        example: "Unrecognized VM option 'NoSuchFlag'",
      },
      {
        pattern: /^#? ?A fatal error has been detected by the Java Runtime Environment:$/,
        rank: WEIGHT.stack,
        block: /^#/,
        message: "The Java runtime crashed with $<signal> in '$<library>'",
        read: [
          { pattern: /^#? {0,2}(?<signal>SIG[A-Z]{3,4}|EXCEPTION_\w{1,40}|Internal Error) \(/ },
          { pattern: /^#? ?[CV] {2}\[(?<library>[^\]+]{1,100})/ },
        ],
        example:
          '# A fatal error has been detected by the Java Runtime Environment:\n#  SIGSEGV (0xb) at pc=0x00007f3a1c0b2d10, pid=4711, tid=4712\n# C  [libacme.so+0x1d10]  add+0x10',
      },
      {
        pattern: /^#? ?(?<message>There is insufficient memory for the Java Runtime Environment to continue\.)$/,
        rank: WEIGHT.stack,
        block: /^#/,
        example: '# There is insufficient memory for the Java Runtime Environment to continue.',
      },
      // Mockito prints a failed verification without a type.
      {
        pattern:
          /^(?:Exception in thread "\w{1,40}" )?(?<message>Wanted but not invoked:|Argument\(s\) are different! Wanted:)$/,
        unfinished: true,
        example: 'Wanted but not invoked:\noven.bake();',
      },
      // Spring logs an exception that it has turned into a response.
      {
        pattern: /\bResolved \[(?:\w{1,40}\.){1,8}(?<type>\w{1,80}Exception)(?:\$\w{1,40})?: (?<message>.{3,}?)\]?$/,
        example:
          ".w.s.m.s.DefaultHandlerExceptionResolver : Resolved [org.springframework.web.HttpMediaTypeNotSupportedException: Content-Type 'text/plain' is not supported]",
      },
      {
        pattern: /^APPLICATION FAILED TO START$/,
        tool: 'spring',
        rank: WEIGHT.stack + 1,
        only: [{ below: 9, after: /^Description:$/, pattern: NEXT_LINE.pattern }],
        join: /^(?!Action:)/,
        example:
          'APPLICATION FAILED TO START\nDescription:\nWeb server failed to start. Port 8080 was already in use.',
      },
    ],
    wrappers: [
      {
        pattern:
          /^(?:Error: )?(?<message>Could not create the Java Virtual Machine|A fatal exception has occurred)\./,
        example: 'Error: Could not create the Java Virtual Machine.',
      },
      // Hibernate logs the codes of a database before its message.
      { pattern: /\b(?<message>SQL Error: -?\d{1,7}, SQLState: \w{4,5})$/, example: 'SQL Error: 0, SQLState: 08001' },
    ],
  },
  {
    ...java,
    names: 'gradle gradlew kotlin scala',
    versions: { gradle: /^(?:Welcome to )?Gradle <V>/ },
    errors: [
      {
        ...GRADLE_REPORT,
        only: [{ last: true, pattern: new RegExp(String.raw`^\s*> ${GRADLE_REASON}`) }],
        read: [GRADLE_DETAIL, GRADLE_CARET, GRADLE_PLACE],
        example: '* What went wrong:\n> cart is broken',
      },
      {
        ...GRADLE_REPORT,
        only: [{ after: /^\* What went wrong:$/, pattern: new RegExp(`^${GRADLE_REASON}`) }],
        read: [GRADLE_DETAIL, GRADLE_CARET, GRADLE_PLACE],
        example: "* What went wrong:\nCould not determine java version from '21.0.1'.",
      },
      {
        ...GRADLE_REPORT,
        rank: WEIGHT.fallback,
        isWrapper: true,
        only: [{ last: true, pattern: new RegExp(String.raw`^(?:\s*> )?(?<message>${STEP.source.slice(1)}.*)`) }],
        example: '* What went wrong:\n   > Compilation error. See log for more details',
      },
      // The same block, copied without its heading.
    ],
    weak: [
      {
        pattern: /^(?:Error: |Exception: )?(?<message>Gradle task \w{1,80} failed with exit code \d{1,4})$/,
        example: 'Error: Gradle task assembleDebug failed with exit code 1',
      },
      // If the exception of a test has a message, that is read by itself.
      {
        pattern: /^[\w.$]{1,200} > (?<message>.{1,300}) FAILED$/,
        message: "test failed: $<message> threw '$<thrown>'",
        block: /^\s+(?:Caused by: )?[\w.$]{1,300}(?: at \S{1,200})?$/,
        only: [
          {
            last: true,
            pattern:
              /^\s+(?:Caused by: )?(?:\w{1,80}\.){1,20}(?:\w{1,200}\$)?(?<thrown>\w{1,200})(?: at \S{1,200})?$/,
          },
        ],
        example: 'CartTest > adds() FAILED\n    java.lang.AssertionError at CartTest.java:8',
      },
      {
        pattern: /^[\w.$]{1,200} > (?<message>.{1,300}) FAILED$/,
        message: 'test failed: $<message>',
        block: ONE_LINE,
        example: 'CartTest > addsCoupon() FAILED',
      },
    ],
    wording: [
      // The arguments differ in every build script.
      [/^(Could not find method \w{1,80}\(\)) for arguments \[.{0,600}\] on /, '$1 on '],
      // Kotlin's build scripts print nothing but the version of a Java that is too new for them.
      [/^(\d\d\.0\.\d{1,2})$/, "Could not determine java version from '$1'."],
    ],
    wrappers: [
      // `> Task :test FAILED` is the only sign of failure when just stdout was captured, so it outranks warnings.
      {
        pattern: /^(?:> Task )?(?<message>:[\w:-]{1,200} FAILED)$/,
        rank: WEIGHT.aside + 2,
        example: '> Task :app:compileDebugKotlin FAILED',
      },
      // Alone, the summary is vague, so that the text around it decides.
      {
        pattern: /^(?:FAILURE: )?(?<message>Build failed with an exception|BUILD FAILED in \d.{0,20})/,
        by: 'generic',
        example: 'FAILURE: Build failed with an exception.',
      },
    ],
  },
  {
    ...java,
    names: 'sbt',
    language: 'scala',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^(?:\[error\] )?(?<file>\S{1,300}\.scala):(?<line>\d{1,7}):(?:\d{1,6}:)? (?!warning: |error: )(?<message>.+)$/,
        example: '[error] /srv/shop/src/main/scala/Main.scala:5:3: not found: value cart',
      },
      // Scala 3 prints the message below the source.
      {
        pattern:
          /^(?:\[error\] )?-- (?:\[(?<code>E\d{3})\] )?[\w ]{0,40}Error: (?<file>\S{1,300}\.scala):(?<line>\d{1,7}):/,
        only: [{ below: 12, pattern: /^(?:\[error\])? +\| *(?<message>[^\s^].*)$/ }],
        example:
          '[error] -- [E006] Not Found Error: /srv/shop/src/main/scala/Main.scala:5:2 -------------\n[error]   |  Not found: cart',
      },
      {
        pattern: /^(?:\[info\] )?- .{1,300} \*{3} FAILED \*{3}/,
        only: [
          {
            below: 1,
            pattern:
              /^(?:\[info\])? *(?:(?<type>[\w.]{1,200}(?:Error|Exception)): )?(?<message>.{1,600}?)(?: \(\w{1,200}\.scala:\d{1,7}\))?$/,
          },
        ],
        example: '[info] - adds an item *** FAILED ***\n[info]   3 did not equal 4 (CartSpec.scala:12)',
      },
    ],
    wrappers: [
      {
        pattern:
          /^(?:\[error\] )?(?<message>Total time: \d+ s\b.*|\([\w ]{1,80}[/:][\w /:]{1,80}\) .*(?:failed|unsuccessful))$/,
        example: '[error] (Compile / compileIncremental) Compilation failed',
      },
    ],
    wording: [[/^([Nn]ot found: (?:(?:value|type|object) )?)(\w{1,200})$/, "$1'$2'"]],
  },
  surefire,
  {
    ...java,
    names: 'maven mvn',
    versions: { maven: /^Apache Maven <V>/ },
    isCompiler: true,
    errors: [
      {
        pattern: new RegExp(`${MAVEN_SOURCE}(?<message>cannot (?:find symbol|access .*))$`),
        tool: 'javac',
        rank: WEIGHT.tool + 2,
        read: [{ ...JAVAC_REASON, below: 2 }],
        example: '[ERROR] /srv/shop/Cart.java:[3,9] cannot find symbol\n  symbol:   method ledger()',
      },
      {
        pattern: new RegExp(`${MAVEN_SOURCE}(?<message>.*)$`),
        rank: WEIGHT.tool + 2,
        compilers: { java: 'javac', kotlin: 'kotlinc', scala: 'javac', groovy: 'javac' },
        example: '[ERROR] /shop/Tea.java:[2,8] package scales does not exist',
      },
      // The failed rule or test is printed above. If it was cut off, this line must outrank the remaining warnings.
      {
        pattern: new RegExp(
          String.raw`(?:${GOAL}|${MAVEN})(?=Some Enforcer rules|There \w+ test failures)${MAVEN_MESSAGE}`,
        ),
        rank: WEIGHT.weak + 2,
        isWrapper: true,
        block: ONE_LINE,
        example:
          '[ERROR] Failed to execute goal org.apache.maven.plugins:maven-surefire-plugin:3.0.0:test (default-test) on project shop: There are test failures.',
      },
      {
        pattern: new RegExp(`(?:${GOAL}|${MAVEN})(?=Compilation failure|Failed tests)${MAVEN_MESSAGE}`),
        rank: WEIGHT.fallback + 2,
        isWrapper: true,
        block: ONE_LINE,
        example: '[ERROR] Failed to execute goal on project shop: Compilation failure',
      },
      {
        pattern: new RegExp(
          String.raw`${GOAL}(?<message>Could not (?:resolve|collect) dependencies for project \S{1,300}|.{1,600} could not be resolved:?)$`,
        ),
        ...MAVEN_ERROR,
        only: [ARTIFACT_REASON],
        example:
          '[ERROR] Failed to execute goal on project shop: Could not resolve dependencies for project shop:shop:jar:1\n[ERROR] \tCould not find artifact com.acme:money:jar:2.0 in acme (https://repo.example.com/maven)',
      },
      {
        pattern: new RegExp(`${GOAL}${MAVEN_MESSAGE}`),
        ...MAVEN_ERROR,
        example:
          '[ERROR] Failed to execute goal on project shop: Could not resolve dependencies for project shop:shop:jar:1: Could not find artifact com.acme:money:jar:2.0 in acme (https://repo.example.com/maven) -> [Help 1]',
      },
      // The reason follows in the next lines.
      {
        pattern: new RegExp(`${MAVEN}(?<message>Failed to execute goal .*)`),
        rank: WEIGHT.fallback + 2,
        isWrapper: true,
        block: ONE_LINE,
        example: '[ERROR] Failed to execute goal org.jetbrains.kotlin:kotlin-maven-plugin:2.0.21:compile',
      },
      // Many loggers have this label, so more evidence of Maven is needed.
      {
        pattern: new RegExp(
          String.raw`${MAVEN}\s*(?=\S)(?!\[ERROR\]|${SUMMARY}|at \S.*\(|\S{1,300} .*<<< (?:FAILURE|ERROR)!|(?:\w+\.){1,10}[A-Z]\w*(?:Error|Exception)\b)${MAVEN_MESSAGE}`,
        ),
        ...MAVEN_ERROR,
        only: [
          {
            above: 40,
            below: 40,
            pattern:
              /^\[(?:INFO|ERROR)\] (?:BUILD |-{10}|Building |Scanning for|Total time|\[Help|Failed to execute)/,
          },
        ],
        example: '[INFO] BUILD FAILURE\n[ERROR] first',
      },
      {
        pattern: new RegExp(
          String.raw`${MAVEN}\s*(?=.{0,600}\b(?:pom|POM|goal|[Pp]lugins?|artifacts?|dependenc(?:y|ies)|repository|lifecycle|reactor|[Mm]aven|project)\b)(?!\[ERROR\]|at \S)${MAVEN_MESSAGE}`,
        ),
        ...MAVEN_ERROR,
        example: '[ERROR] Failed to execute goal',
      },
      // The message of a plugin may start below an empty label.
      {
        pattern: /^\[ERROR\] ?$/,
        ...MAVEN_ERROR,
        only: [{ below: 2, after: /^\[ERROR\] ?$/, pattern: /^\s*(?!\[[A-Z]+\]|at )(?<message>\S.*)/ }],
        example: '[ERROR]\nSome dependencies of Maven Plugins are expected to be in provided scope.',
      },
    ],
    wrappers: [
      // Headings and help text rank below every other line.
      {
        pattern: new RegExp(
          String.raw`^(?:\[ERROR\] )?\[(?:ERROR|FATAL)\] (?<message>(?:${SUMMARY}|\S{1,300} .*<<<).*)$`,
        ),
        rank: 1,
        example: '[ERROR] SQL State  : 42501',
      },
    ],
    wording: [
      // Maven chains its reasons. The last is the actionable one; the others only say what needed the artifact.
      [
        /^(?=.{0,400}?(?:Could not (?:resolve|collect) dependencies|could not be resolved|Non-resolvable (?:parent|import) POM|Failed to read artifact descriptor)).{1,3000}: (?=Cannot access|Could not (?:find|transfer) artifact|Failure to (?:find|transfer)|\S{1,300} was not found in )/,
        '',
      ],
      // The second attempt has another message than the first.
      [
        /^(?:Failure to find )?(\S{1,300}) (?:was not found )?in (\S{1,300}) (?:during a previous attempt|was cached).{1,200} interval of (\S{1,80}) has elapsed or updates are forced/,
        'Could not find artifact $1 in $3 ($2)',
      ],
      [/(artifacts? |descriptor for |find |for )((?!\d)[\w.-]{1,160}(?::[\w.-]{1,120}){2,4})(?= |$|:|,)/g, "$1'$2'"],
      [
        /(Cannot access |from\/to |transfer .{1,200} from |find artifact \S{1,400} in )([\w.-]{1,80})(?= \()/,
        "$1'$2'",
      ],
      [/ ?\(position: .*$| @ line \d+, column \d+\s*@?\s*$/, ''],
    ],
  },
]
