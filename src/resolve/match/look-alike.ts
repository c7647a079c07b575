import { mask } from '../mask.ts'
import type { Param } from '../occurrence.ts'
import type { Face, Shown } from '../search/meta.ts'
import type { Detail } from '../understand.ts'
import { hasNames, namesChecksum, namesDiffer, phrasesDiffer, sharesName } from './names.ts'
import { highestVersion, UNREACHED, unreachedService } from './numbers.ts'
import {
  hashesOf,
  hasWord,
  isRare,
  massOf,
  otherReason,
  otherWord,
  shareIn,
  templateWords,
  unpackWords,
} from './words.ts'

/** An error of an item, with what the item's output says. */
export interface Known {
  readonly face: Face
  /** The error that the item shows; `face` is another one when others met it. */
  readonly own: Face | undefined
  readonly shown: Shown
  /** All words of the item, and the share of the question's words among them. */
  readonly words: ReadonlySet<number>
  readonly around: number
  /** The message of the question is that of the item, letter by letter. */
  readonly isExact: boolean
  /** The item helped against this message with these names, or with many. */
  readonly isConfirmed: boolean
}

/** Headings, and reasons of the operating system: each has many causes. */
const REASON =
  /(?::|permission denied|access is denied|no such file or directory|connection refused|exec format error|timed out|operation not permitted)\W*$/i
/** Reasons of the operating system or of a web server, before the file or address that they are about. */
const REFUSAL =
  /(?:permission denied|access is denied|no such file or directory|operation not permitted|find the (?:file|path) specified)(?:, \w+|:) <path>|\b(?:unauthorized|forbidden|not found|too many requests)\b[^<]{1,12}<url>/i
/** Messages that say only that something failed: the text around them tells what. */
const VERDICT =
  /^(?:killed|aborted|terminated|segmentation fault|internal server error|http error <n>.*|deadlock detected|.*(?:exit code \d+|(?:status code|returned error:?) [45]\d\d|heap (?:space|out of memory)|originated either by .*|validation errors? for \S+|identified some issues|migrations have failed validation|not found for architecture \w+)|image not found|(?:execution failed for task|command failed:) .*)\W*$/i
/** Share of the text's words that an item with the same verdict must have. */
const AROUND_MIN = 0.9
/** Faults that the runtime of a language finds in any program: the file that threw one tells which it is. */
const FAULT =
  /^(?:KeyError|IndexError|ZeroDivisionError|RecursionError|UnboundLocalError|NullPointerException|NullReferenceException|\w*IndexOutOf(?:Bounds|Range)Exception|ArithmeticException|ConcurrentModificationException|StackOverflowError|NoSuchElementException|NumberFormatException): |^\w+Exception: $|'NoneType' object|values to unpack|invalid literal for int|Cannot (?:read|set) propert|undefined is not an object|: \w+ is not (?:a function|iterable)|is not valid JSON|in JSON at position|Maximum call stack|nil pointer|nil map|index out of (?:range|bounds)|`None` value|Result::unwrap|already (?:mutably )?borrowed|for nil|on null|Undefined (?:array key|index|variable|offset)|divi(?:sion|de) by zero|contains no elements|expect\(received\)|Type '(?:string|number|boolean|undefined|null|void)' is not assignable to type '(?:string|number|boolean|undefined|null|void)'/
/** Share of a title's words that must stand in the error for an item to be about such a message as a whole. */
const TITLED_MIN = 0.4
/** Message of Maven that refers to a reason above. Where that is missing, the text around is the same each time. */
const SUMMARY = /^some enforcer rules have failed/i
/** Names that differ for each person: accounts, branches and containers. */
const PERSONAL = /\b(?:user|role|account|login|owner|current branch|container)(?: name)?:? <q>|<q> -> <q>/i
/** Share of detail words that both errors must have. */
const NOTES_MIN = 0.4

/** Least weight of the words by which a message without names identifies its problem. */
const TELLING_MIN = 12

/** Returns whether a message identifies its problem without its names. */
export const isTelling = (template: string): boolean =>
  !REASON.test(template) && massOf(templateWords(template)) >= TELLING_MIN

/** Returns whether a message is about the same problem with any port or path in it. */
export const isAboutAnyPlace = (template: string): boolean =>
  isTelling(template) && ![REFUSAL, UNREACHED, VERDICT].some((pattern) => pattern.test(template))

/** Returns whether a message has many unrelated causes, so that two projects with it hardly have the same problem. */
export function isGeneric({ message, tool, type }: Said): boolean {
  const { params, template } = mask(message)
  if (FAULT.test(`${type}: ${message}`) || VERDICT.test(template)) return true
  const isNamed = namesChecksum(params) !== undefined || unreachedService({ params, template }) !== undefined
  // One rare word is enough in a project's own message: "schema check failed".
  const isOwn = (!tool || type === 'Error') && !REASON.test(template) && templateWords(template).some(isRare)
  return !(isNamed || isOwn || isTelling(template))
}
interface Said {
  readonly message: string
  readonly tool: string | null | undefined
  readonly type: string | null | undefined
}

/** Returns a test for items whose error resembles that of the question, but whose fix may be for another problem. */
export function lookAlikeTest(detail: Detail): (known: Known) => boolean {
  const { context, notes, primary, said, thrower } = detail
  const { message = '', params = [], template = '', tool, type } = primary ?? {}
  const text = `${message}\n${context}`.toLowerCase()
  const asked = templateWords(template)
  const version = highestVersion(detail)
  const service = unreachedService({ params, template })
  const target = REFUSAL.test(template) ? targetOf(params) : undefined
  const isBareReason = REASON.test(template) && params.length === 0
  const isVerdict = VERDICT.test(template)
  const isFault = FAULT.test(`${type}: ${message}`)
  const mark = markOf(template)
  const isSummary = SUMMARY.test(template)
  // Without a file, only the text around a generic message tells which problem it is.
  const needsContext = thrower === undefined && isGeneric({ message, tool, type })
  const hasContext = massOf([...said]) - massOf(hashesOf(detail.message)) >= TELLING_MIN

  /** One patch is for one line: the next failed test of that file has the same message, and another cause. */
  const isOfOtherPlace = ({ fix, line, thrower: theirs }: Shown): boolean =>
    fix === 'edit'
      ? theirs !== thrower || line !== primary?.line
      : theirs !== thrower && (isFault || (fix === 'seen' && namesChecksum(params) === undefined))

  /** The message has many causes, and what stands with it differs. */
  const hasOtherCause = ({ around, face, isConfirmed, isExact, shown }: Known): boolean =>
    (shown.isUntitled || shown.titled < TITLED_MIN) &&
    ((isBareReason && !isExact) ||
      (target !== undefined && !isConfirmed && differ(target, targetOf(face.params))) ||
      (isVerdict && around < AROUND_MIN) ||
      (shown.fix === 'seen' && needsContext && (!hasContext || around < AROUND_MIN)) ||
      isOfOtherPlace(shown))

  /** The fix is meant for another value, or the same message has other names or detail lines. */
  const hasOtherValues = ({ face, isConfirmed, own, shown }: Known): boolean => {
    const isSame = face.template !== '' && face.template === template
    // An error met elsewhere is kept without its names: those of the item's own error decide.
    if (face !== own) return isSame && !isConfirmed && !sharesName(params, own?.params)
    const theirNotes = unpackWords(shown.notes)
    return (
      shown.bound.some((value) => !hasWord(text, value)) ||
      (isSame &&
        !isConfirmed &&
        !PERSONAL.test(template) &&
        (namesDiffer(params, face.params) || phrasesDiffer(params, face.params))) ||
      (!hasNames(params) && notes.length > 0 && theirNotes.length > 0 && shareIn(theirNotes, said) < NOTES_MIN)
    )
  }

  return (known) => {
    const theirs = templateWords(known.face.template)
    return (
      isSummary ||
      differ(version, known.shown.version) ||
      (service !== undefined && differ(service, unreachedService(known.own ?? known.face))) ||
      differ(mark, markOf(known.face.template)) ||
      hasOtherCause(known) ||
      hasOtherValues(known) ||
      otherReason(asked, theirs) ||
      otherWord(asked, theirs, said, known.words)
    )
  }
}

/** Parts of a message that are no words, but decide: an HTTP status, an operator, a carriage return after `#!`. */
const MARK = /\b[45]\d\d\b|(?<= for )[-+*/%|&^@]{1,2}=?(?=:)|(?:\^M)?(?=: bad interpreter)/
const markOf = (template: string): string | undefined => MARK.exec(template)?.[0]

/** Returns whether two values are both known, and not equal. */
export const differ = (a: string | undefined, b: string | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b

/** Returns the host of the first address, or the name of the first file. All files below `/usr` count as one. */
function targetOf(params: readonly Param[]): string | undefined {
  const { kind, value } = params.find((one) => one.kind === 'path' || one.kind === 'url') ?? {}
  const parts = value?.split(/[/\\]/).filter(Boolean)
  return kind === 'url' ? parts?.[1] : value?.startsWith('/usr/') ? '/usr' : parts?.at(-1)
}
