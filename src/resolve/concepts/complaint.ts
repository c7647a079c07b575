/** Returns a regular expression for any pattern of a comma-separated list. */
const anyOf = (patterns: string): string => `(?:${patterns.split(', ').join('|')})`

/** Words that make any text a complaint. */
const COMPLAINT =
  /\b(?:(?:ca|does|wo|is)n['’]?t|cannot|(?:does|is) not|not working|fails|failing|crashes|hangs|(?:is|are) (?:\w+ )?(?:broken|flaky|slow|stuck))\b/i

/** Words for a problem that goals use too: "retry failed requests". */
const SYMPTOM = anyOf(
  "not, didn['’]?t, never, unable, fail(?:ed)?, crashed, denied, refused, rejected, forbidden, unauthori[sz]ed, blocked, locked, expired, exceeded, invalid, missing, undefined, unknown, unexpected, obsolete, deprecated, conflicts?, mismatch, too (?:many|few|long|large|big|old|slow), time[sd]? out, out of memory, no space, no such, in use, keeps \\w+ing",
)
/** Words for a problem only at the end of a text, or before a colon: "error tracking" is a goal. */
const LAST_SYMPTOM = anyOf('\\w*error, \\w*exception, fatal, failure, problem, timeout, required, [45]\\d\\d')
const PROBLEM = new RegExp(`\\b(?:${SYMPTOM}\\b|${LAST_SYMPTOM}(?::|\\W*$))`, 'i')

const GOAL_VERB = anyOf(
  'add, alert, allow, block, build, call, configure, create, delete, detect, enable, generate, handle, implement, keep, let, limit, log, make, notify, prevent, protect, publish, redirect, refresh, reject, remove, report, retry, return, run, send, serve, set, show, support, track, use, validate, write',
)
/** A goal begins with a verb, but "build failed" is not a goal. */
const GOAL = new RegExp(
  `^\\s*(?:how (?:to|(?:do|can) (?:i|we)) )?${GOAL_VERB} (?!(?:failed|error|failure|timed|times)\\W*(?:out\\b|with\\b|in\\b|on\\b|$))`,
  'i',
)

/** Returns whether a text says that something does not work: a guide on its subject need not help. */
export const isComplaint = (text: string): boolean => COMPLAINT.test(text) || (PROBLEM.test(text) && !GOAL.test(text))
