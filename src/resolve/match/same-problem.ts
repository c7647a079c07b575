import type { Param } from '../occurrence.ts'
import { KEYWORD } from '../parse/generic.ts'
import { isExit } from '../parse/noise.ts'
import type { Shown, Variant } from '../search/meta.ts'
import type { Detail } from '../understand.ts'
import { isAboutAnyPlace, isFault, REFUSAL, VERDICT } from './generic.ts'
import { areInterchangeable, isAboutItsNames } from './names.ts'
import { notesComparer } from './notes.ts'
import {
  areSameTemplate,
  DISTINCTIVE_WEIGHT_MIN,
  REASON,
  weightOf,
  templateWords,
  unpackWords,
  UNREACHED,
} from './words.ts'

/* Finds the same problem in two messages that are not equal. `look-alike.ts` does the opposite. */

/** Minimum weight of a reason that identifies a problem whatever the program was doing: about four rare words. */
export const SHARED_REASON_WEIGHT_MIN = 20
/** Such a reason is longer than this, which allows a quick first test. */
const SHARED_END_CHARS = 16
/** Minimum weight of a message that identifies its problem together with its tool or its names: one rare word. */
const TOOL_WEIGHT_MIN = 5
/** Share of an item's detail words that an error with other names must have. */
const NOTES_MIN = 0.9

/**
 * Returns whether two messages give the same reason: one contains the other, or both end in it. A contained message
 * may be short if the other begins with it and both have names, which the caller compares.
 */
export function haveSameReason(ours: string, theirs: string, areNamed: boolean): boolean {
  const inner = contained(ours, theirs) ?? contained(theirs, ours)
  const reason = inner ?? sharedEnd(ours, theirs)
  if (reason === '') return false
  const weight = weightOf(templateWords(reason))
  const isStart = inner?.includes('<q>') && ours.startsWith(inner) && theirs.startsWith(inner)
  if (areNamed && isStart && !REASON.test(reason) && !VERDICT.test(reason)) return weight >= TOOL_WEIGHT_MIN
  return weight >= SHARED_REASON_WEIGHT_MIN && isAboutAnyPlace(reason)
}

/** Punctuation or a place before a message. After a word it would be part of another sentence: `No MESSAGE`. */
const BEFORE_MESSAGE = /(?:^|[:.!\])] | - |[([]|<(?:url|path|time)> )$/
/** The end of a message with its closing brackets and its place, or advice. Any other sentence may give a reason. */
const AFTER_MESSAGE =
  /^(?:\W{0,8}(?:(?:at |in )?<(?:url|path)>\W{0,8})?$|[.!]? (?-i:If) |; (?:please|try) |[.!] (?:please|try|see|check|make sure|ensure|verify|use|run|consider|contact|visit|refer|for more|you (?:can|may|should))\b)/i

/** Returns a message if another has all of it, and no further reason: `(provider: MESSAGE)`, `MESSAGE. Try again`. */
function contained(inner: string, outer: string): string | undefined {
  const at = outer.toLowerCase().indexOf(inner.toLowerCase())
  if (at < 0 || !BEFORE_MESSAGE.test(outer.slice(0, at))) return undefined
  const rest = outer.slice(at + inner.length)
  return AFTER_MESSAGE.test(rest) && !KEYWORD.test(rest) ? inner : undefined
}

/** Returns the last parts that two messages share: `open db: REASON` and `migrate: connect: REASON`. */
function sharedEnd(ours: string, theirs: string): string {
  if (ours.slice(-SHARED_END_CHARS) !== theirs.slice(-SHARED_END_CHARS)) return ''
  const [a, b] = [ours.split(': ').reverse(), theirs.split(': ').reverse()]
  const differs = a.findIndex((part, at) => part !== b[at])
  return a
    .slice(0, differs < 0 ? a.length : differs)
    .reverse()
    .join(': ')
}

/**
 * Returns a test for whether an error is that of an item with other names or files, which only say where it happened.
 * The message must say what is wrong without them, and the item's title must not name them.
 */
export function renamedTest({ notes, primary, vocabulary }: Detail): (own: Variant, shown: Shown) => boolean {
  if (primary === null) return () => false
  const { params, template, tool } = primary
  const valuesDecide =
    isAboutItsNames(template) ||
    [REASON, REFUSAL, UNREACHED, VERDICT].some((pattern) => pattern.test(template)) ||
    isExit(primary) ||
    isFault(primary)
  const weight = weightOf(templateWords(template))
  const shareOfNotes = notesComparer(notes, vocabulary)
  return (own, shown) => {
    // A patch or a captured command may hold only for its own place.
    if (valuesDecide || shown.fix !== undefined || !areSameTemplate(own.template, template)) return false
    if (weight < (tool !== '' && tool === own.tool ? TOOL_WEIGHT_MIN : DISTINCTIVE_WEIGHT_MIN)) return false
    if (shareOfNotes(shown.notes) < NOTES_MIN) return false
    const titled = shown.isUntitled ? [] : unpackWords(shown.title).filter((word) => !vocabulary.has(word))
    const isTitled = ({ value }: Param): boolean => templateWords(value).some((word) => titled.includes(word))
    const changes = params.flatMap((ours, at) => {
      const theirs = own.params[at]
      if (theirs?.value === ours.value) return []
      return theirs !== undefined && areInterchangeable(primary, ours, theirs) && !isTitled(theirs)
    })
    return changes.length > 0 && changes.every(Boolean)
  }
}
