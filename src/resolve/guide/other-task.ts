import { isAction, isLanguage, type Word, wordsIn } from './words.ts'

/* A goal can have nearly all words of a guide and still ask for another task. */

/** The verb that a goal starts with, recognised by the article after it: "how do I roll back the release". */
const VERB =
  /^(?:how (?:do|can|should) (?:i|we|you) |how to )?([a-z]+(?: (?:back|up|down|out|off|over))?) (?:the|an?|our|my) /
/** Words before something that is not wanted. */
const EXCLUDES = /\b(?:without|but (?:not|keep)|except|excluding|zero|no)\b/
/** A number, except the one that an upgrade starts from. */
const NUMBER = /(?<![\w.]|\bfrom |\bfrom [a-z.]{1,20} (?=[\d.]{1,20} to ))\d+(?:\.\d+)*(?!\w)/g
/** Verbs that only say "do". */
const GENERAL = /^(?:adding|setting\b|running|getting|making|prepar|bootstrap|execut(?!able)|perform(?!ance))/

/** Verbs for work on a thing that exists. A goal that names only the thing means another task: "make a backup". */
const MAINTAINS =
  /^(?:how (?:do (?:i|we) |to ))?((?:cancel|debug|downgrad|recover|renew|reset|restart|restor|revok|rotat)(?:e|[a-z]?ing)?|roll(?:ing)? ?back) /

/** A question for a fact: "where are the logs", "how do I deploy here". One for advice is a goal: "where to keep secrets". */
const FACT =
  /^(?!\w+ to |.*\badd\b)(?:(?:what|where|which|who|when (?:do|does|is|are)|how (?:does|is|are))\b(?!.*\b(?:i|should|can|best|way|need|library)\b)|.* here\W*$)/
/** Running a thing that the project has. */
const RUNNING =
  /^(?:how (?:do|can|should) (?:i|we|you) |how to )?(?:(?:re-?)?run|execute|(?:start|launch) (?:the|our|my)) (?!an? )/
/** Words on where, when or how a thing is to run, which make that a goal: "run the tests in CI", "run cron jobs". */
const SETTING =
  /\b(?:after|as|at|before|behind|each|every|from|in|inside|on|pre|under|using|via|when|with|(?<!the )(?:background|cron|scheduled)|asynchronously|automatically|periodically)\b(?! (?:this|(?:our|my) (?:project|repo|machine|laptop)))/
/** The side of a protocol that a goal is to build: "a GraphQL client", but not "per client" or "client side". */
const ROLE = /\w(?<!\b(?:an?|each|every|my|one|our|per|the)) (client|server)\W*$/

const NOT_ENGLISH = /\P{ASCII}/u
const PREPOSITION = /\b(?:as|for|from|in|on|to|with)\b/
const REASON = '(?:so|because|without) '
/** Details of the user's own case: "the checkout flow", "for recipes", "so that …", "quickly", and the prefix of a commit. */
const DETAIL = new RegExp(
  String.raw`\b(?:the|our|my|this|for|every|each)(?: (?!${PREPOSITION.source}|${REASON})[\w-]+){1,3}|\b${REASON}.*|\b\w{4,}ly\b|^\S+:`,
  'g',
)

/** The parts of a goal or title that say which task it is. */
export interface Task {
  /** Its verb, unless that is as general as "add". */
  readonly verb: { readonly keys: readonly string[]; readonly written: string } | undefined
  /** Its verb, if that is one of `MAINTAINS`. */
  readonly maintains: Task['verb']
  /** The first word of each thing that it excludes. */
  readonly excluded: readonly string[]
  readonly numbers: readonly string[]
  readonly keys: ReadonlySet<string>
  /** True if the goal asks about something that the project has, and not how to add it. */
  readonly isAboutExisting: boolean
  /** "client" or "server", if the goal is to build one. */
  readonly role: string | undefined
}

const keysIn = (text: string): readonly string[] => wordsIn(text).map(({ key }) => key)

/** Returns the verb of a goal with its object. */
const objectOf = (lower: string): string => lower.split(PREPOSITION, 1).join('').trim()

export function taskOf(text: string): Task {
  const lower = text.toLowerCase()
  const written = VERB.exec(lower)?.[1] ?? ''
  const keys = keysIn(GENERAL.test(written) ? '' : written).filter((key) => !isAction(key))
  const [, maintains] = MAINTAINS.exec(lower) ?? []
  const [, ...excluded] = lower.split(EXCLUDES)
  return {
    verb: keys.length > 0 ? { keys, written } : undefined,
    maintains: maintains === undefined ? undefined : { keys: keysIn(maintains), written: maintains },
    excluded: excluded.flatMap((text) => keysIn(text).slice(0, 1)),
    numbers: lower.match(NUMBER) ?? [],
    keys: new Set(keysIn(text)),
    isAboutExisting: FACT.test(lower) || (RUNNING.test(lower) && !SETTING.test(lower)),
    role: ROLE.exec(objectOf(lower))?.[1],
  }
}

/**
 * Returns the words of a goal that a guide must deal with. No guide knows the details of a project, and languages have
 * rules of their own.
 */
export function essentialWords(text: string): readonly Word[] {
  const lower = text.toLowerCase()
  // Words between the verb and the last noun only narrow that noun: "send order confirmation mails".
  const modifiers = objectOf(lower).split(/\s+/).slice(1, -1)
  const details = new Set(keysIn([...modifiers, ...(lower.match(DETAIL) ?? [])].join(', ')))
  return wordsIn(text).filter(({ key, tech, written }) =>
    tech ? !isLanguage(key) : !details.has(key) && !GENERAL.test(written) && !NOT_ENGLISH.test(written),
  )
}

/** Returns how a goal differs from the task in a guide's title, in words. `head`: the words of all names of the guide. */
export function otherTask(goal: Task, title: Task, head: ReadonlySet<string>): string | undefined {
  const isIn = (keys: ReadonlySet<string>, verb: Task['verb']): boolean =>
    verb?.keys.some((key) => keys.has(key)) ?? true
  if (goal.verb && !isIn(head, goal.verb)) return `it does not say how to ${goal.verb.written}`
  if (goal.verb && title.verb && !isIn(goal.keys, title.verb)) return `it says how to ${title.verb.written}`
  if (!isIn(goal.keys, title.maintains)) return `only the guide says "${title.maintains?.written}"`
  const isForServer = title.keys.has('backend') && !title.keys.has('client') && !title.keys.has('call')
  if (goal.role === 'client' ? isForServer : goal.role && !head.has('backend'))
    return `it is not about a ${goal.role}`
  if (title.excluded.length === 0 && goal.excluded.some((key) => title.keys.has(key)))
    return 'it includes what the goal leaves out'
  const hasOtherNumber = goal.numbers.length > 0 && title.numbers.some((number) => !goal.numbers.includes(number))
  return hasOtherNumber ? `it is for ${title.numbers.join(', ')}, not ${goal.numbers.join(', ')}` : undefined
}
