import { anyOf } from '../common/index.ts'
import { hasNames } from './match/names.ts'
import { isDistinctive } from './match/words.ts'
import { WEIGHT } from './occurrence.ts'
import { parse } from './parse.ts'
import { isOneLine } from './plain.ts'

/*
 * Finds the error in one line that a person or an agent wrote about it: `The build fails with "X" after the upgrade`.
 * Programs use the same words, so each rule needs a second sign.
 */

/** Longest line that is taken for a description. UTF-16 units. */
const CHARS_MAX = 600

/** The label of a report in an issue tracker. */
const TAG = /^\[(?:\S{1,2} )?(?:bug(?: report)?|question|help|issue)\]:? ?/i

/** Words that introduce an error. Programs use the past tense: "failed with". */
const INTRODUCING = anyOf([
  /[^:"]{2,80}? (?:fails|crashes|dies|errors(?: out)?|(?:is|keeps) (?:failing|crashing)) with/,
  /(?:[Ww]hy do )?(?:I|[Ww]e)(?:'m|'re| am| are| keep| still)? (?:get|getting|see|seeing)/,
  /[Hh]ow (?:to|(?:do|can) (?:I|we|you)) (?:fix|solve|resolve|deal with|get rid of)(?! it\b)/,
  /(?=[^:"]{0,250}\b(?:[Ii]|[Ww]e|[Mm]y|[Ss]ee|this) )[^:"]{8,250} error\b[^:"]{0,60}(?=: )/,
])
const LEAD_IN = new RegExp(
  `^(?:${INTRODUCING.source})(?: (?:the|this|an)(?: following)? (?:error|message):?| error(?= )|:)? `,
)
/** Words that do so only before quotes or a label. */
const WEAK_LEAD_IN = /^(?:[^:"]{0,80} )?(?:getting|seeing|fix|what does|gives(?: me)?|says|shows|throws|raises):? $/i
/** Words that do so only before quotes. */
const BEFORE_QUOTES = /^(?:error |(?:[^:"]{0,80} )?(?:(?<= )errors?|(?:failed|problems?) with):? )$/i
const LABEL = /(?<= )(?:\S{0,100}(?:Error|Exception)|error|fatal)(?:\[\w{1,20}\])?: /

/** Words after an error that say when or where it happened. */
const CIRCUMSTANCE = anyOf([
  /(?:when|whenever|while|after|since|although|even though|but) (?:I|we)\b/,
  /(?:after|since) (?:the |an? )?(?:upgrade|update)\b|(?:only )?happens (?:only|when|in|on)/,
  /(?:when|while|after) (?:running(?! out)|building|starting|installing|deploying|upgrading|updating|pulling|pushing)\b/,
  /(?:on|in) (?:startup|Windows|mac[oO]S|Ubuntu|WSL|Docker|CI)(?: [\d.]{1,8})?(?=[.)]?$|,| when | after )/,
])
/** Words after which a circumstance is a part of the message: "not supported on Windows". */
const RESTRICTION = /(?:supported|available|implemented|allowed|run|running|works?|used|only)$/
const TRAILER = anyOf([
  new RegExp(String.raw`(?:,| [-–—])? \(?(?:${CIRCUMSTANCE.source})[^:]{0,200}$`),
  /(?<=[.!?]) (?:I|We|(?:It|This) (?:started|worked)|Any ideas?|How do I)\b[^:]{0,200}$/,
  / \(exit code:? \d{1,3}\)\.?$/,
])

/** Text in quotes, up to the last closing one. Quotes within it must open before they close, unlike in `"a" is "b"`. */
const QUOTATIONS = ['""', '“”', '``', "''"].map(([open, close]) => ({
  whole: new RegExp(String.raw`^(|.{0,260}? )${open}(\S.*)${close}(?!\w)([^:]*)$`),
  closesEarly: new RegExp(String.raw`^[^${open}${close}]*[^\s(=[{]${close}(?!\w)`),
}))
/** Words after a quotation at the start of a line that show it to be a message, and not a name. */
const AFTER_QUOTES =
  /^ (?:errors?|issue|message|when|while|after|since|even|I|(?:on|for|with)(?!.* (?:is|was|has|must|not|cannot|failed|exited)\b))\b/

/** An English message between Chinese words: "reports the error X", "how to solve X". */
const IN_CHINESE =
  /^(?:.{0,80}?(?:报错|报|提示|出现|显示|解决)[:：\s“]{0,3})?(?<error>[!-~][ -~]{8,}?)[\s”]{0,2}(?:(?=\p{sc=Han}).{0,20}(?:解决|怎么|问题|修复|原因).{0,20})?$/u

/** A message that only says that something went wrong. */
const VAGUE = /^(?:\S+ ){0,2}(?:error|exception|failed|failure|occurred|problem)$|^(?:failed|unable) to \w+ <\w+>$/i

/** Returns the words of the program in a description; undefined for any other text. */
export function describedError(text: string): string | undefined {
  if (text.length > CHARS_MAX || !isOneLine(text)) return undefined
  const given = text.trim()
  const line = given.replace(TAG, '')
  const error = quotedIn(line) ?? withoutTrailer(withoutLeadIn(withoutChinese(line)))
  return error === given || error === '' ? undefined : error
}

function quotedIn(line: string): string | undefined {
  for (const { closesEarly, whole } of QUOTATIONS) {
    const [, before = '', inner, after = ''] = whole.exec(line) ?? []
    if (inner === undefined || closesEarly.test(inner)) continue
    const isIntroduced =
      before === ''
        ? AFTER_QUOTES.test(after)
        : LEAD_IN.exec(before)?.[0] === before || WEAK_LEAD_IN.test(before) || BEFORE_QUOTES.test(before)
    if (isIntroduced && (inner.split(' ').length > 2 || LABEL.test(` ${inner}`))) return inner
  }
  return undefined
}

function withoutChinese(line: string): string {
  const error = /\p{sc=Han}/u.test(line) ? IN_CHINESE.exec(line)?.groups?.['error'] : undefined
  return error !== undefined && isSpecific(error) ? error : line
}

function withoutLeadIn(line: string): string {
  const label = Math.max(0, line.search(LABEL))
  const start = LEAD_IN.exec(line)?.[0].length ?? (WEAK_LEAD_IN.test(line.slice(0, label)) ? label : 0)
  const [words, rest] = [line.slice(0, start), line.slice(start)]
  return start > 0 && (/(?:error|message): $/.test(words) || isSpecific(rest)) ? rest : line
}

function withoutTrailer(line: string): string {
  const rest = line.replace(TRAILER, '')
  return rest !== line && !RESTRICTION.test(rest) && isSpecific(rest) ? rest : line
}

/** Returns whether a text names a problem by itself, unlike "Error: timeout" or "exit code 1". */
function isSpecific(text: string): boolean {
  const [error] = parse(text).occurrences
  if (error === undefined || VAGUE.test(error.template)) return false
  return (
    isDistinctive(error.template) || (error.weight >= WEIGHT.labelled && (error.strong || hasNames(error.params)))
  )
}
