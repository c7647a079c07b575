import type { Item } from '../knowledge/index.ts'

/*
 * Finds the mentions of a value in a fix, and tells which of them can take another value. "Install gd" holds for any
 * extension. "node-sass is deprecated" and "rename force_text to force_str" become false with another name.
 */

/** Returns the action and the commands of a solution as one text. */
export const instructionsOf = (solution: Item['solution']): string =>
  [solution?.action, ...(solution?.commands ?? []).map(({ run }) => run)].join('\n')

/** Prefixes that package managers put before a name: `ext-gd`, `php-gd`. */
export const PREFIXES = String.raw`(?:ext|php\d?(?:\.\d)?|python3?|ruby|node)-`
export const PREFIXED = `(?:${PREFIXES})?`
const WORD_START = new RegExp(String.raw`(?<![\w@/.-])${PREFIXED}$`)
const WORD_END = /^(?![\w@-]|\/(?!(?:tcp|udp)\b)|\.\w)/
/** Characters on each side of a mention that are read. */
const CONTEXT_CHARS = 120

/** The text around one mention of a value. */
interface Mention {
  readonly before: string
  readonly after: string
}

const mentionAt = (text: string, at: number, value: string): Mention => ({
  before: text.slice(Math.max(0, at - CONTEXT_CHARS), at),
  after: text.slice(at + value.length, at + value.length + CONTEXT_CHARS),
})

/** Length of the longest prefix, `python3-`, plus the character before it. */
const PREFIX_CHARS_MAX = 9
const isWhole = ({ after, before }: Mention): boolean =>
  WORD_START.test(before.slice(-PREFIX_CHARS_MAX)) && WORD_END.test(after)

/** Returns the mentions that are not part of a longer name. Compiling a pattern for each value would be slow. */
function* mentionsOf(text: string, value: string): Generator<Mention> {
  for (let at = text.indexOf(value); at >= 0 && at < text.length; at = text.indexOf(value, at + 1)) {
    const mention = mentionAt(text, at, value)
    if (isWhole(mention)) yield mention
  }
}

/** Returns whether a text contains a value that is not part of a longer name. */
export const hasWhole = (text: string, value: string): boolean => value === '' || !mentionsOf(text, value).next().done

/** Replaces a value wherever it is not part of a longer name. */
export const replaceWhole = (text: string, from: string, to: string): string =>
  text.replaceAll(from, (found, at: number) => (isWhole(mentionAt(text, at, from)) ? to : found))

/** Returns whether a value is one of several in a list: "the usual ones are start, dev and build". */
export const isListed = (text: string, value: string): boolean =>
  mentionsOf(text, value).some(
    ({ after, before }) =>
      (before.endsWith(', ') && LIST_CONTINUES.test(after)) || (!/[\w-]$/.test(before) && LIST_FOLLOWS.test(after)),
  )
const LIST_CONTINUES = /^(?:,| and | or )/
const LIST_FOLLOWS = /^, [\w./-]+(?:,| and | or )/

/** Returns whether a command gives a value its own version or content: `numpy==1.26.4`, `DATABASE_URL=postgres://…`. */
export const isPinnedIn = (command: string, value: string): boolean => mentionsOf(command, value).some(isPinned)
const isPinned = ({ after }: Mention): boolean => PINNED.test(after)
const PINNED =
  /^(?:[`'"]? ?(?:[<>=!~^]=|[<>~^] ?\d|[-=]>|→)|=(?![{$<.…]|\s|$)|=\$(?:\(|\{?\w+\}?\/)|[`'"]?(?:[ :]| (?:to|below|at) (?:version )?)v?\d)/

/** Returns whether all that a text says about a value also holds for another value. */
export function holdsForAny(text: string, value: string): boolean {
  return mentionsOf(text, value).every((mention) => {
    const sentence = within(mention, SENTENCE_END)
    if (isPinned(mention) || ABOUT_CHANGE.test(`${sentence.before} ${sentence.after}`)) return false
    const clause = within(mention, CLAUSE_END)
    if (MISSING.test(clause.after)) return true
    if (PREDICATE.test(clause.after)) return false
    return isCode(sentence) || (isArgument(clause) && !isOrdinaryWord(clause, value))
  })
}

const SENTENCE_END = /[.!?](?:\s|$)|\n/
const CLAUSE_END = /[.!?;:,](?:\s|$)|\n| \(| (?:since|because|so|but|if|when|which|that) /i
const within = ({ after, before }: Mention, end: RegExp): Mention => ({
  before: before.split(end).at(-1) ?? '',
  after: after.split(end, 1)[0] ?? '',
})

/** Words about the history or the successor of a name. */
const ABOUT_CHANGE =
  /\b(?:replac|renam|deprecat|obsolet|swap|downgrad)|\b(?:instead of (?!\w+ing\b)|rather than|in place of|no longer|removed|dropped|pin(?:ned)?\b|switch to|remove .* (?:install|add|use)\b)/i

/** Returns whether a mention is part of an expression or a command, not the whole of it: `user?.name`. */
function isCode({ after, before }: Mention): boolean {
  const isInBackticks = before.split('`').length % 2 === 0
  if (isInBackticks) return !before.endsWith('`') || !after.startsWith('`')
  return /(?:\S[(:]|[&<=]|\{ ?|\bif \()['"]?$/.test(before) || /^['"]?[?!@][.:'"]/.test(after)
}

/** A verb after the value: the clause states a fact about it. */
const PREDICATE = /^\S* (?:is|are|was|has|needs|uses|requires)\b/
/** Facts that only repeat the error. */
const MISSING =
  /^[`'"]?(?: \w+)? (?:(?:is|was) (?:missing|undefined|unset|in use)|(?:is|was|does|did)(?: not|n't| never) (?:installed|set|defined|created|enabled|imported|exist))\b/

/** Returns whether a mention is the object of an instruction that fits any value, or the argument of a command. */
const isArgument = ({ after, before }: Mention): boolean =>
  (INSTRUCTION.test(before) || (COMMAND.test(before) && COMMAND_END.test(after))) &&
  !STATEMENT.test(before) &&
  !(/\bset /i.test(before) && TO_VALUE.test(after))
/** Verbs without their ending: a fix may say "Install gd" or "Installed gd". */
const VERBS =
  '(?:re)?(?:install|start|buil[dt]|creat|r[au]n)|add|allow|check|cop[yi]|declar|defin|delet|download|enabl|export|fetch|find|fre|grant|import|insert|kill|ma[kd]|mov|pass|publish|pull|push|put|register|remov|set|stopp?|trust|updat|upgrad'
const INSTRUCTION = new RegExp(
  String.raw`^\W*(?:(?:and|or|then|first|just|also|please|I) )*(?:${VERBS})e{0,2}d?\b`,
  'i',
)
/** A command begins with a program in lower case, and has no articles or prepositions. */
const COMMAND = /^[\s`$]*(?!.*\b(?:an?|the|use|not?|we|it|from|with|to)\b)[a-z][\w.-]* /
/** Only options or another command follow its argument. */
const COMMAND_END = /^\S*(?:$| [-|&;/])/
const STATEMENT = /\b(?:is|are|was|were|has|have|had|needs?|uses|requires|listens|runs)\b/
/** "Set NODE_ENV to production", but not "to your key". */
const TO_VALUE = /^[`'"]? to (?!the|your|an? )/

/** Returns whether a value is used as an English word: "fix the name", but not "install the gd extension". */
const isOrdinaryWord = ({ after, before }: Mention, value: string): boolean =>
  /^[a-z]+$/.test(value) && /\b(?:the|an?|another|any|each|its|your|to) $/i.test(before) && !CATEGORY.test(after)
const CATEGORY =
  /^ (?:extension|package|module|library|gem|crate|plugin|table|column|database|role|branch|remote|script|variable|network|volume|namespace|container|image|service|secret|folder|directory|file|command|binary)\b/
