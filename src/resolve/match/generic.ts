import { anyOf } from '../../common/index.ts'
import { mask } from '../mask.ts'
import { type Occurrence, WEIGHT } from '../occurrence.ts'
import { isCommonAssertion } from '../parse/failed-tests.ts'
import { isSymptom } from '../parse/noise.ts'
import { namesChecksum } from './names.ts'
import { unreachedService } from './services.ts'
import { DISTINCTIVE_WEIGHT_MIN, isDistinctive, isRare, REASON, templateWords, UNREACHED, weightOf } from './words.ts'

/** Messages that say only that something failed: the cause is in the text around them. */
const VERDICT =
  /^(?:killed|aborted|terminated|segmentation fault|.*double free.*|internal server error|http error <n>.*|deadlock detected|.*(?:exit(?:ed with)? (?:code|status):? (?:\d+|<n>: .*)|non-zero code: <n>|(?:status code|returned error:?) [45]\d\d|heap (?:space|out of memory)|originated either by .*|validation errors? for \S+|identified some issues|rules have failed\b.*|(?:logged|found|with) <n> errors?(?:\(s)?|migrations have failed validation|not found for architecture \w+)|image not found|(?:execution failed for task|command failed:|bad exit status from) .*)\W*$/i
/** Faults that any program can have: only the file that threw them tells them apart. */
const FAULT = anyOf([
  // By their type
  /^(?:KeyError|IndexError|ZeroDivisionError|RecursionError|UnboundLocalError|NullPointerException|NullReferenceException|\w*IndexOutOf(?:Bounds|Range)Exception|ArithmeticException|ConcurrentModificationException|StackOverflowError|NoSuchElementException|NumberFormatException|std::(?:out_of_range|length_error|bad_\w+)): /,
  /^\w*(?:Error|Exception): $|^BoundsError: /,
  // The same, where a test runner of C++ prints only the message
  /: (?:std::(?:exception|bad_\w+)|\w+::at|Unknown exception|SIG[A-Z]+ - [\w ]+)$|::_M_range_check/,
  // A missing value
  /'NoneType' object|Cannot (?:read|set) propert|undefined is not an object|nil pointer|nil map|`None` value/,
  /Result::unwrap|for nil|on null|Undefined (?:array key|index|variable|offset)|Null check operator/,
  /attempt to (?:index|call|concatenate|compare|perform)/,
  /^TypeError: (?:Right side of assignment cannot|Attempted to assign to readonly)/,
  // A value of the wrong type or form
  /: sto[ildf]+$|values to unpack|invalid literal for int|: \w+ is not (?:a function|iterable)/,
  /is not valid JSON|in JSON at position|end of JSON input|^JSONDecodeError: Expecting value|: JSON\.parse: /,
  /Invalid time value|interface conversion: |no case clause matching/,
  /\{case_clause,|no match of right hand side value(?!.*eaddrinuse)|expect\(received\)/,
  /Type '(?:string|number|boolean|undefined|null|void)' is not assignable to type '(?:string|number|boolean|undefined|null|void)'/,
  // A mistake in the syntax that names nothing
  /: (?:Unexpected token(?:, expected ".{1,3}")?|Unterminated string(?: \w+)?|Expression expected|Missing semicolon)$/,
  // Indexes and arithmetic
  /index out of (?:range|bounds)|divi(?:sion|de) by zero|contains no elements|Bad state: No element/,
  /integer overflow|attempt to \w+ with overflow/,
  // Limits and deadlocks
  /Maximum call stack|stack level too deep|already (?:mutably )?borrowed|goroutines are asleep/,
  /Allowed memory size of|Maximum execution time of|timeout in gen_\w+:call$/,
])

/** Reasons of the operating system or of a web server, before the file or address that they are about. */
const REFUSAL =
  /(?:permission denied|access is denied|no such file or directory|operation not permitted|find the (?:file|path) specified)(?:, \w+|:| @ \w+ -) <path>|<path>: (?:(?:cannot execute: required file )?not found|the system cannot find the)|<path>, missing and no known rule|(?:can't locate|cannot load such file --|no rule to make target) <path>|\b(?:unauthorized|forbidden|not found|too many requests)\b[^<]{1,12}<url>/i

/** Returns whether a message is about the same problem with any port or path in it. */
export const isAboutAnyPlace = (template: string): boolean =>
  isDistinctive(template) && ![REFUSAL, UNREACHED, VERDICT].some((pattern) => pattern.test(template))

interface ErrorFields {
  readonly message: string
  readonly tool: string | null | undefined
  readonly type?: string | null | undefined
}

/** Returns whether a message has many unrelated causes, so that two projects with it rarely have the same problem. */
export function isGeneric({ message, tool, type }: ErrorFields): boolean {
  const { params, template } = mask(message)
  if (FAULT.test(`${type}: ${message}`) || VERDICT.test(template)) return true
  const isNamed = namesChecksum(params) !== undefined || unreachedService({ params, template }) !== undefined
  // One rare word is enough in a project's own message: "schema check failed".
  const isOwn = (!tool || type === 'Error') && !REASON.test(template) && templateWords(template).some(isRare)
  return !(isNamed || isOwn || isDistinctive(template))
}

/** Returns whether a message is generic, or is an assertion, which any test may fail with. */
export const hasManyCauses = (error: ErrorFields): boolean =>
  isGeneric(error) || isCommonAssertion(error.message, error.type ?? undefined, true)

/** Phrases of countless errors, whose words the weights take for rare ones. */
const STOCK =
  /^(?:(?:permission|access) (?:is )?denied|connection (?:refused|reset)|operation not permitted|timed? ?out|unauthorized|forbidden|traceback \(.*)$/i

/** Returns whether an error is only a few common words, which many messages contain: "command not found". */
export function isStockPhrase(error: Pick<Occurrence, 'code' | 'params' | 'template' | 'type'>): boolean {
  const { code, params, template, type } = error
  if (code !== undefined || type !== undefined || params.length > 0) return false
  const words = templateWords(template)
  return STOCK.test(template) || (!words.some(isRare) && weightOf(words) < DISTINCTIVE_WEIGHT_MIN)
}

/**
 * Returns whether an error is the line with which a tool ends after any failure: "failed to push some refs". One that
 * names a package which cannot be installed says enough.
 */
export const isClosingLine = (error: Occurrence | null): boolean =>
  error !== null &&
  (error.weight <= WEIGHT.wrapper || isSymptom(error)) &&
  !/\binstalling \S|\bwheels? for \S/.test(error.message)
