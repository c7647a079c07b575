/** Words that say nothing about a goal, although they may in code or in an error. */
export const FILLERS = `
done let need off once one only onto out over per show some somebody someone something thing too up use used user
using via want wants within without yourself people everybody everyone each every any all no not new own same also
now whenever way possible may many between behind beside before after first last later often soon doesn don isn aren
won didn couldn ll ve re get gets getting help make makes made making write put turn set setup give whether instead
here
`

/** Verbs, which say little about a goal. */
export const ACTIONS = `
add build create implement introduce install configure enable support integrate develop provide start begin run
generate publish expose call handle manage keep track work move switch convert change split serve send automatically
automatic own
`

/** Words that apply to every project. */
export const COMMON = `
app application project program tool code file page website web frontend backend feature function system module
component button screen data value item list table row column client request name platform repository team company
product version simple basic big large small several multiple many few different custom good best public private
external internal time live production development local
`

/** Verbs that remove something. */
export const AGAINST = 'remove delete drop disable uninstall deactivate stop revert rid undo'

/* The lists below are patterns, separated by commas. */

/** Words that make any text a complaint. */
export const COMPLAINTS = String.raw`
(?:ca|does|wo|is)n['’]?t, cannot, (?:does|is) not, not working, fails, failing, crashes, hangs,
(?:is|are) (?:\w+ )?(?:broken|flaky|slow|stuck)
`

/** Words for a problem that goals use too: "retry failed requests". */
export const SYMPTOMS = String.raw`
not, didn['’]?t, never, unable, fail(?:ed)?, crashed, denied, refused, rejected, forbidden, unauthori[sz]ed,
blocked, locked, expired, exceeded, invalid, missing, undefined, unknown, unexpected, obsolete, deprecated,
conflicts?, mismatch, too (?:many|few|long|large|big|old|slow), time[sd]? out, out of (?:memory|date), outdated,
no space, no such, in use, keeps \w+ing
`

/** Words for a problem only at the end of a text, or before a colon: "error tracking" is a goal. */
export const LAST_SYMPTOMS = String.raw`\w*error, \w*exception, fatal, failure, problem, timeout, required, [45]\d\d`

/** Verbs that a goal begins with. */
export const GOAL_VERBS = `
add, alert, allow, block, build, call, configure, create, delete, detect, enable, generate, handle, implement, keep,
let, limit, log, make, notify, prevent, protect, publish, redirect, refresh, reject, remove, report, retry, return,
run, send, serve, set, show, support, track, use, validate, write
`
