import { firstChars } from '../../common/index.ts'
import { showsError } from '../../resolve/index.ts'

/* Finds the task in what a user has typed to an agent. The other sentences would only mislead the search. */

/** Length of the part of a prompt that is read, and of a task. */
const PROMPT_CHARS = 10_000
const TASK_CHARS = 200
/** A shorter task, such as "fix tests", needs the conversation to be understood. */
const TASK_WORDS_MIN = 3

/** A command for the agent's program: `/review`, `!ls`. */
const COMMAND = /^\s*(?:\/[\w:-]+(?:\s|$)|!)/
/** Code, and the tagged blocks that the agent's program adds. */
const NOT_TYPED = /```[\s\S]*?(?:```|$(?![\s\S]))|^<([\w:-]+)[^>\n]*>[\s\S]*?(?:<\/\1>|$(?![\s\S]))/gm
const QUOTED = /^(?:>| {4}|\t)/
const SENTENCE_END = /(?<=[.!?])\s+/

const anyOf = (words: string): string => `(?:${words.trim().split(/,\s+/).join('|')})`

const VERB = anyOf(`add, allow, build, bump, change, configure, convert, create, delete, deploy, deprecate, disable,
  document, enable, expose, extend, fix, generate, handle, implement, install, integrate, introduce, make, migrate, move,
  port, publish, refactor, register, release, remove, rename, replace, set up, support, switch, translate, update,
  upgrade, wire up, write`)
/** Words after which a verb asks for something. */
const LEAD_IN = anyOf(`please, pls, (?:can|could|would|will) (?:you|we), let'?s, help me, (?:we|you) (?:should|must),
  (?:needs?|wants?|have|like|is|going|time)(?: you| us)? to, and, now, then, also, just, first, next, so, ok, okay`)
/** A request, from its verb on: "could you add a page", or "we need a page". Its object is named, and not only in the conversation. */
const REQUEST = new RegExp(
  String.raw`(?:^(?:[-*] |\d+[.)] )?|[,:;–—-] |\b${LEAD_IN} )(?<task>${VERB} (?!(?:it|that|this|them|these|those|sure|for)\b|#?\d).+)` +
    String.raw`|\b(?:I|we)(?: also| now| still)?(?: need| want|'d like| would like) (?<thing>(?:an?|another) .+)`,
  'i',
)
const QUESTION = /^(?:how|why|what|where|which|who|is|are|does|did|should)\b|\?$/i
const POLITE = /\b(?:can|could|would|will) (?:you|we)(?: \w+)?\b ?$|\bplease\b/i
/** Words before a verb, in its clause, that make it no request. */
const NOT_ASKED = /(?:\b(?:no|not|never|if|how|why|whether)|n't)\b[^,:;]*$/i
/** Reasons and courtesies after the task. */
const AFTERTHOUGHT =
  /(?:[,;]| [(–—-]| (?:because|since|so|but|please|thanks|for me|(?:just )?like (?:the|we))\b).*|[.!?]+$/i

/** Returns the words that state the first task of a prompt; undefined if it asks for no work. */
export function taskIn(prompt: string): string | undefined {
  if (COMMAND.test(prompt)) return undefined
  return firstChars(prompt, PROMPT_CHARS)
    .replaceAll('’', "'")
    .replaceAll(NOT_TYPED, '')
    .split(/\n\s*\n/)
    .values()
    .filter((paragraph) => !isLog(paragraph))
    .flatMap((paragraph) => paragraph.split('\n'))
    .filter((line) => !QUOTED.test(line))
    .flatMap((line) => line.split(SENTENCE_END))
    .map((sentence) => requestIn(sentence.trim()))
    .find(Boolean)
}

const isLog = (paragraph: string): boolean => paragraph.trim().includes('\n') && showsError(paragraph)

function requestIn(sentence: string): string | undefined {
  const { task, thing } = REQUEST.exec(sentence)?.groups ?? {}
  const asked = task ?? thing
  if (asked === undefined) return undefined
  const before = sentence.slice(0, -asked.length)
  if (NOT_ASKED.test(before) || (QUESTION.test(sentence) && !POLITE.test(before))) return undefined
  const words = (task ?? `add ${thing}`).replace(AFTERTHOUGHT, '')
  return words.split(' ').length >= TASK_WORDS_MIN ? firstChars(words, TASK_CHARS) : undefined
}
