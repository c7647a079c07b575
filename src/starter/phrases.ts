import { distinctTerms, type ItemId } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import { isOneLine, type Match, PLAIN_CONFIDENCE, type Problem, shareInText } from '../resolve/index.ts'
import { idOf } from './pack.ts'
import { isQuestion } from './questions.ts'

/* Any program may print "Error: Forbidden", which is also the whole message of one error of Spring. */

/** Such messages, and the general fix for each, if there is one. */
const PHRASES: readonly (readonly [says: RegExp, fix?: string])[] = [
  [/^(?:no such file or directory|file not found)$/i, 'bash-no-such-file'],
  [/^(?:permission denied|operation not permitted)$/i, 'file-permission'],
  [/^forbidden$/i, 'http-403'],
  [/^(?:access denied|bad request|invalid token|stack overflow|division by zero|aborted|error|failed)$/i],
]
const GENERAL: Omit<Match, 'item'> = {
  row: 0,
  level: 'near',
  confidence: 0.45,
  band: 'similar',
  why: ['same reason'],
  differs: [],
}
/** Share of the other words of the text, by weight, that a fix needs if its tool is not named. */
const CONTEXT_SHARE_MIN = 0.4

/**
 * Returns the matches for such a message from an unknown program: the fixes that the rest of the text speaks for, then
 * the general one. A typed question also gets the others, as weak matches. Other errors keep their matches.
 */
export function forPhrase(
  problem: Problem,
  matches: readonly Match[],
  items: ReadonlyMap<ItemId, Item>,
  signs: ReadonlyMap<ItemId, string>,
): readonly Match[] {
  const { context, primary, program } = problem.detail
  const isBare = primary?.tool === '' && primary.type === undefined && primary.code === undefined
  const phrase = isBare && PHRASES.find(([says]) => says.test(primary.template))
  if (!phrase) return matches
  const own = distinctTerms(`error ${primary.template}`)
  const around = distinctTerms(context).filter((word) => !own.includes(word))
  const isIndicated = ({ item }: Match): boolean => {
    const { error: { sample, tool = '' } = {}, title } = items.get(item) ?? {}
    const isNamed = tool !== '' && [program.name, ...around].includes(tool)
    return (
      isNamed || hasSign(problem, signs.get(item)) || shareInText(around, `${title}\n${sample}`) >= CONTEXT_SHARE_MIN
    )
  }
  const id = phrase[1] && idOf(phrase[1])
  const indicated = matches.filter(isIndicated)
  const general = id && items.has(id) && !indicated.some(({ item }) => item === id) ? [{ ...GENERAL, item: id }] : []
  const others = isQuestion(problem) ? matches.filter((one) => one.item !== id && !indicated.includes(one)) : []
  return [
    ...indicated,
    ...general,
    ...others.map((one): Match => ({ ...one, band: 'similar', confidence: PLAIN_CONFIDENCE })),
  ]
}

/** Returns whether a tool printed the error, or its name is in the text or the command. */
export function namesTool({ detail: { context, primary, program } }: Problem, tool = ''): boolean {
  const words = `${program.name} ${context}`.toLowerCase().split(/[^a-z\d]+/)
  // A short name is part of other words by chance, unlike that in `rdkafka`.
  const isNamed = words.some((word) => word === tool || (tool.length > 4 && word.includes(tool)))
  return tool !== '' && (tool === primary?.tool || isNamed)
}

/** Returns whether the lines around an error, or the name of the failed program, have one of a tool's `signs`. */
function hasSign({ detail: { excerpt, program } }: Problem, signs: string | undefined): boolean {
  const text = `${program.name} ${excerpt}`.toLowerCase()
  return signs?.split('|').some((word) => text.includes(word)) === true
}

/**
 * Returns whether a fix needs a sign of its tool and has none. A bare line needs none, since it may be copied from that
 * tool, unless it begins with a label or a program that the fix's sample lacks.
 */
export function lacksSigns(problem: Problem, signs: string | undefined, sample = ''): boolean {
  if (signs === undefined || hasSign(problem, signs)) return false
  const { excerpt, primary, program } = problem.detail
  const label = /^\s*([\w-]+:) /.exec(excerpt)?.[1]
  const isCopied = label === undefined || sample.split(/\s/).includes(label)
  return !(program.name === '' && !primary?.type && isOneLine(excerpt) && isCopied)
}
