import { WEIGHT } from '../occurrence.ts'
import { STEP } from '../parse/exception.ts'
import { isFrame } from '../parse/frames.ts'
import {
  type ContextReader,
  continued,
  endOf,
  findAbove,
  findBelow,
  indexBelow,
  placeIn,
  type Tool,
  type Wording,
} from '../parse/tool.ts'
import { surefire } from './surefire.ts'

const java = { family: 'java', language: 'java' } as const

/** Lines of the standard output that CI services mix into the report. */
const INTERLEAVED = /^(?:\d+ actionable task|Configuration cache entry )/

/** Reads the chain of reasons below Gradle's "What went wrong". */
const readWhatWentWrong: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^(?!\* |BUILD FAILED|={10})/, 40)
  const block = lines.slice(at + 1, end).filter((line) => line.trim() !== '' && !INTERLEAVED.test(line))
  const reasons = block.flatMap((line, row) => {
    const reason = row === 0 ? line : /^\s*> (.*)$/.exec(line)?.[1]
    if (reason === undefined) return []
    // After "startup failed:" and the like, the detail is indented below. After "like so:" it is only an example.
    const below =
      /:$| failed$|initialization error$/.test(reason) && !EXAMPLE.test(reason)
        ? detailBelow(block.slice(row + 1))
        : undefined
    return [below ?? reason.trim()]
  })
  const rootCause = reasons.findLast((reason) => !STEP.test(reason))
  const place = findAbove(lines, at, /^\w[\w ]{1,30} file '(.{1,300})' line: (\d{1,7})$/, 4)
  const found = { ...draft, ...placeIn(place), end }
  return rootCause === undefined
    ? { ...found, message: reasons.at(-1) ?? '', weight: WEIGHT.fallback, wrapper: true }
    : {
        ...found,
        ...(/^(?:\w+\.)+(?<type>\w+(?:Error|Exception)): (?<message>.+)$/s.exec(rootCause)?.groups ?? {
          message: rootCause,
        }),
      }
}
/** Returns the detail below a reason: the text after a caret, or else the next line without its location. */
function detailBelow(lines: readonly string[]): string | undefined {
  const [next = ''] = lines
  const afterCarets = lines.slice(0, 20).map((line) => /^\s*\^ (?!.* is deprecated)(.+)$/.exec(line)?.[1])
  return (
    afterCarets.find((one) => one !== undefined) ??
    (/^\s+(?!>)\S/.test(next) ? next.trim().replace(/^(?:.{0,300}?:(?: |(?=\d))\d+: )?(?:error: )?/, '') : undefined)
  )
}
const EXAMPLE = /\b(?:like so|like this|as follows|for example|e\.g\.|for instance|following(?: [\w-]+){0,4}):$/i

/** An exception as Gradle shortens it below a failed test. */
const SHORT_EXCEPTION = /^\s+(?:Caused by: )?(?:\w{1,80}\.){1,20}(?:\w{1,200}\$)?(\w{1,200})(?: at \S{1,200})?$/

/** Reads a failed test with the type of its root cause. If its exception has a message, that is read on its own. */
const readFailedTest: ContextReader = (draft, lines, at) => {
  const type = SHORT_EXCEPTION.exec(lines[endOf(lines, at + 1, SHORT_EXCEPTION, 20) - 1] ?? '')?.[1]
  return {
    ...draft,
    message: `test failed: ${draft.message}${type ? ` threw '${type}'` : ''}`,
    end: /^\s+[\w.$]{1,300}: \S/.test(lines[at + 1] ?? '') ? at + 1 : draft.end,
  }
}

/** Returns whether Maven wrote an `[ERROR]` line, a label that many loggers use. */
const isMaven = (lines: readonly string[], at: number): boolean =>
  /\b(?:pom|goal|plugins?|artifacts?|dependenc(?:y|ies)|repository|lifecycle|reactor|maven|project)\b/i.test(
    lines[at] ?? '',
  ) ||
  lines
    .slice(Math.max(0, at - 40), at + 40)
    .some((line) =>
      /^\[(?:INFO|ERROR)\] (?:BUILD |-{10}|Building |Scanning for|Total time|\[Help|Failed to execute)/.test(line),
    )

const MISSING_SYMBOL = /^(?:\[ERROR\])?\s*symbol: +(\S.*)/
const BAD_CLASS_FILE = /^(?:\[ERROR\])?\s*(class file (?:for|has wrong version) .*)/

/** Appends the missing symbol, which javac prints in one of the next `max` lines, or why it cannot read a class. */
export function withSymbol(message: string, lines: readonly string[], at: number, max: number): string {
  const hit = message.startsWith('cannot access ')
    ? findBelow(lines, at + 1, BAD_CLASS_FILE, max + 1)
    : message === 'cannot find symbol' && findBelow(lines, at + 1, MISSING_SYMBOL, max)
  return hit ? `${message}: ${hit[1]}` : message
}

/** Since 3.9.8, Maven prints the reason for a missing dependency below this line, and not at its end. */
const UNRESOLVED = /(?:Could not (?:resolve|collect) dependencies for project \S{1,300}|could not be resolved:?)$/
const ARTIFACT_REASON =
  /^\[ERROR\]\s{1,12}(?:Caused by: )?((?:The following artifacts|Could not (?:find|transfer) artifact|Cannot access|\S{1,300} (?:was not found in|failed to transfer from)) .*?)(?: -> \[Help \d\])?$/

/** Reads the message of a failed goal, also from the lines below it. */
const readFailedGoal: ContextReader = (draft, lines, at) => {
  if (isFrame(draft.message) && draft.message.includes('(')) return { ...draft, weight: 0 }
  const [, failedGoal, reason = draft.message] =
    /^Failed to execute goal (?:(\S{1,200}) (?:\([^)\n]{0,100}\) )?)?on project \S{1,120}: (.*)$/.exec(
      draft.message,
    ) ?? []
  if (
    (draft.message !== '' && !isMaven(lines, at)) ||
    /^(?:\w+\.){1,10}[A-Z]\w*(?:Error|Exception)\b/.test(draft.message)
  )
    return undefined
  let message = reason.replace(/ -> \[Help \d+\]$/, '').trim()
  // A plugin's multi-line message starts below an empty `[ERROR]` label.
  const unfinished = message === '' ? /(?:)/ : /[:[]$/
  for (let next = at + 1; next < at + 5 && unfinished.test(message); next++) {
    const line = (lines[next] ?? '').trim()
    if (/^\[[A-Z]+\]/.test(line) || isFrame(line) || (line === '' && message !== '')) break
    message = `${message} ${line}`.trim()
  }
  if (message === '') return undefined
  const row = UNRESOLVED.test(message) ? indexBelow(lines, at + 1, ARTIFACT_REASON, 6) : undefined
  if (row !== undefined) message = `${message.replace(/:$/, '')}: ${ARTIFACT_REASON.exec(lines[row] ?? '')?.[1]}`
  const isSummary =
    /^(?:Compilation failure|There (?:are|were) test failures|Some Enforcer rules have failed|Failed to execute goal|Failed tests)/.test(
      message,
    )
  const type = findBelow(lines, at, /\[Help 1\] https?:\/\/\S{1,200}\/(\w+Exception)$/, 40)?.[1]
  return {
    ...draft,
    // Drops unhelpful types: a download fails for the same reason whether it is a plugin, a dependency or a parent
    // POM, and the Mojo types are generic.
    type: /^(?:Mojo(?:Execution|Failure)Exception|\w*ResolutionException)$/.test(type ?? '') ? undefined : type,
    operation:
      failedGoal
        ?.split(':')
        .filter((part) => !/^[\d.]+|\./.test(part))
        .join(':') || undefined,
    message,
    // The failed rule or test is printed above. If it was cut off, this line must outrank the remaining warnings.
    weight: /^(?:Some Enforcer rules|There \w+ test failures)/.test(message)
      ? WEIGHT.weak + 2
      : isSummary
        ? WEIGHT.fallback + 2
        : WEIGHT.tool - 1,
    wrapper: isSummary,
    end: row === undefined ? at + 1 : endOf(lines, row + 1, ARTIFACT_REASON, 20),
  }
}
/** Summaries, headings and help. */
const SUMMARY = String.raw`\[Help|To see the full|Re-run Maven|For more information|After correcting|-> \[Help|Some problems were|Error executing Maven\.$|\d+ problems? w\w+ encountered while|The build could not|\s+The project |\s*For project|COMPILATION ERROR|-{5,}|\s+Position: \d|SQL State |Error Code |Tests run:|Failures: ?$|Errors: ?$|There are test failures|Please refer to|See dump files|\s+mvn |BUILD |Crashed tests|\s*(?:location|symbol|required|found|reason):|T E S T S|Try downloading|realm = |strategy = |urls\[\d|Number of foreign imports|import: Entry\[|\s*\d+\) `

const SCALA_MESSAGE = /^(?:\[error\])? +\| *([^\s^].*)$/
const SCALATEST_FAILURE =
  /^(?:\[info\])? *(?:(?:\w{1,40}\.){1,8}(?<type>\w{1,80}(?:Error|Exception)): )?(?<message>.{1,600}?)(?: \(\w{1,200}\.scala:\d{1,7}\))?$/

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

/** The JVM and its build tools; `exception.ts` reads exceptions. */
export const jvm: readonly Tool[] = [
  {
    ...java,
    names: 'java javac kotlinc scalac spring junit',
    standalone: 'javac',
    versions: { java: /\b(?:openjdk|java) version "<V>"|Java version: <V>|\(build <V>\)/ },
    wording: WORDING,
    aside: /, please define.*/g,
    errors: [
      /^(?:Error: )?(?<message>(?:Could not find or load main class|Main method not found in class|Unable to access jarfile|no main manifest attribute|Unrecognized VM option|Unrecognized option:|Invalid (?:maximum|initial) heap size|Could not reserve enough space|JAVA_HOME(?! ?[=:])|The JAVA_HOME environment|Error opening zip file|Invalid or corrupt jarfile).*)$/,
      [
        /^#? ?A fatal error has been detected by the Java Runtime Environment:$/,
        (draft, lines, at) => {
          const signal = findBelow(lines, at, /^#? {0,2}(SIG[A-Z]{3,4}|EXCEPTION_\w{1,40}|Internal Error) \(/, 4)?.[1]
          const library = findBelow(lines, at, /^#? ?[CV] {2}\[([^\]+]{1,100})/, 12)?.[1]
          const message = `The Java runtime crashed with ${signal ?? 'a fatal error'}${library ? ` in '${library}'` : ''}`
          return { ...draft, message, weight: WEIGHT.stack, end: endOf(lines, at, /^#/, 20) }
        },
      ],
      [
        /^#? ?(?<message>There is insufficient memory for the Java Runtime Environment to continue\.)$/,
        (draft, lines, at) => ({ ...draft, weight: WEIGHT.stack, end: endOf(lines, at, /^#/, 30) }),
      ],
      // Mockito prints a failed verification without a type.
      [
        /^(?:Exception in thread "\w{1,40}" )?(?<message>Wanted but not invoked:|Argument\(s\) are different! Wanted:)$/,
        continued,
      ],
      // Spring logs an exception that it has turned into a response.
      /\bResolved \[(?:\w{1,40}\.){1,8}(?<type>\w{1,80}Exception)(?:\$\w{1,40})?: (?<message>.{3,}?)\]?$/,
      [
        /^APPLICATION FAILED TO START$/,
        (draft, lines, at) => {
          const heading = indexBelow(lines, at + 1, /^Description:$/, 7)
          if (heading === undefined) return undefined
          const end = endOf(lines, heading + 1, /^(?!Action:)/, 12)
          const rows = lines.slice(heading + 1, end).filter((line) => line !== '')
          return { ...draft, tool: 'spring', message: rows.slice(0, 3).join(' '), weight: WEIGHT.stack + 1, end }
        },
      ],
    ],
    wrappers: [
      /^(?:Error: )?(?<message>Could not create the Java Virtual Machine|A fatal exception has occurred)\./,
      // Hibernate logs the codes of a database before its message.
      /\b(?<message>SQL Error: -?\d{1,7}, SQLState: \w{4,5})$/,
    ],
  },
  {
    ...java,
    names: 'gradle gradlew kotlin scala',
    versions: { gradle: /^(?:Welcome to )?Gradle <V>/ },
    errors: [
      [/^\* What went wrong:$/, readWhatWentWrong],
      // The same block, copied without its heading.
      [
        /^(?:Execution failed for task|A problem occurred (?:evaluating|configuring)|Could not determine the dependencies of) /,
        (draft, lines, at) => (lines[at + 1]?.startsWith('> ') ? readWhatWentWrong(draft, lines, at - 1) : undefined),
      ],
    ],
    weak: [
      /^(?:Error: |Exception: )?(?<message>Gradle task \w{1,80} failed with exit code \d{1,4})$/,
      [/^[\w.$]{1,200} > (?<message>.{1,300}) FAILED$/, readFailedTest],
    ],
    wording: [
      // The arguments differ in every build script.
      [/^(Could not find method \w{1,80}\(\)) for arguments \[.{0,600}\] on /, '$1 on '],
      // Kotlin's build scripts print nothing but the version of a Java that is too new for them.
      [/^(\d\d\.0\.\d{1,2})$/, "Could not determine java version from '$1'."],
    ],
    wrappers: [
      // `> Task :test FAILED` is the only sign of failure when just stdout was captured, so it outranks warnings.
      [/^(?:> Task )?(?<message>:[\w:-]{1,200} FAILED)$/, { weight: WEIGHT.aside + 2 }],
      // Alone, the summary is vague, so that the text around it decides.
      [/^(?:FAILURE: )?(?<message>Build failed with an exception|BUILD FAILED in \d.{0,20})/, { by: 'generic' }],
    ],
  },
  {
    ...java,
    names: 'sbt',
    language: 'scala',
    isCompiler: true,
    errors: [
      /^(?:\[error\] )?(?<file>\S{1,300}\.scala):(?<line>\d{1,7}):(?:\d{1,6}:)? (?!warning: |error: )(?<message>.+)$/,
      // Scala 3 prints the message below the source.
      [
        /^(?:\[error\] )?-- (?:\[(?<code>E\d{3})\] )?[\w ]{0,40}Error: (?<file>\S{1,300}\.scala):(?<line>\d{1,7}):/,
        (draft, lines, at) => ({ ...draft, message: findBelow(lines, at + 1, SCALA_MESSAGE, 12)?.[1] ?? '' }),
      ],
      [
        /^(?:\[info\] )?- .{1,300} \*{3} FAILED \*{3}/,
        (draft, lines, at) => ({ ...draft, ...SCALATEST_FAILURE.exec(lines[at + 1] ?? '')?.groups, end: at + 2 }),
      ],
    ],
    wrappers: [
      /^(?:\[error\] )?(?<message>Total time: \d+ s\b.*|\([\w ]{1,80}[/:][\w /:]{1,80}\) .*(?:failed|unsuccessful))$/,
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
      [
        /^(?:\[ERROR\] )?\[(?:ERROR|FATAL)\] (?<file>(?:(?:[A-Za-z]:)?[/\\].{1,300}?|\S{1,300})\.(?:java|kt|scala|groovy)):\[(?<line>\d{1,7}),\d{1,6}\] (?:error: )?(?<message>.*)$/,
        (draft, lines, at) => ({
          ...draft,
          tool: draft.file?.endsWith('.kt') ? 'kotlinc' : 'javac',
          message: withSymbol(draft.message, lines, at, 1),
          weight: WEIGHT.tool + 2,
        }),
      ],
      [
        new RegExp(
          String.raw`^(?:\[ERROR\] )?\[(?:ERROR|FATAL)\](?: |$)(?<message>(?!\[ERROR\]|${SUMMARY}|\S{1,300} .*<<< (?:FAILURE|ERROR)!).*)$`,
        ),
        readFailedGoal,
      ],
    ],
    wrappers: [
      // Headings and help text rank below every other line.
      [
        new RegExp(String.raw`^(?:\[ERROR\] )?\[(?:ERROR|FATAL)\] (?<message>(?:${SUMMARY}|\S{1,300} .*<<<).*)$`),
        { weight: 1 },
      ],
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
