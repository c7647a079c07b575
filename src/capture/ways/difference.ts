import { basename } from 'node:path/posix'
import { shellWord } from '../../common/index.ts'
import { isSafeToRepeat } from '../steps.ts'
import { callOf, familyOf, isOption, nameOfOption, placeOf, type ProgramCall } from './call.ts'

/* Decides whether two calls do the same job, and finds the shortest forms that carry their difference. */

export interface Way {
  /** The start of a command line, without what it works on. */
  readonly fails: string
  readonly works: string
  /** It is about this machine's programs, and so holds in all its projects and on no other machine. */
  readonly isOfMachine: boolean
  /** For a habit: the character that the shell reads itself, unless its argument is quoted. See `habits.ts`. */
  readonly quotes?: string | undefined
}

/** Longest form. A longer one is a script, which an agent would not type again. */
export const FORM_CHARS_MAX = 100
/** Share of their words that the targets of two test runners must have in common. */
const SAME_TESTS = 0.6

/** Errors that say that something was not found, which may be so only in this folder. */
const MISSING =
  /not found|no such|missing|(?:cannot|could not|can't) (?:find|open)|\bno \w+ (?:\w+ )?found|\bnone of\b|ENOENT/i
/** Errors about a word of the command. */
const REFUSED = /unknown|unrecognized|invalid|unexpected|no such|missing script|no rule|replaced|removed|not found/i
/** Options and variables that do another job: they select, skip, accept or repair instead of checking. */
const DOES_LESS =
  /^-[ghkmntuV]$|help|version|list|dry|collect|grep|filter|pattern|only|skip|ignore|exclude|force|verify|pass|update|fix|write|warn|strict|check/i
const ONLY_PRINTS = /^(?:CI|TERM|COLUMNS|PYTHONUNBUFFERED)$|DEBUG|VERBOSE|TRACE|COLOR|PAGER|LOG/
const TEST_RUNNER = /^(?:(?:py|unit|vi|run_?|doc)?tests?(?::\w+)?|jest|mocha|rspec|phpunit|tox)(?:\.\w+)?$/
const NO_TARGET = /^(?:tests?|spec|src|run|\w{1,2}|\d+)$/

const isPath = (word: string): boolean => /[./]/.test(word)
const nameOf = (word: string): string => familyOf(basename(word.replaceAll(/["']/g, '')))
const wordsOf = ({ launcher, tool }: ProgramCall): readonly string[] => [...launcher, tool]
/** `./gradlew` and `gradle` are one tool. */
const toolOf = ({ tool }: ProgramCall): string => nameOf(tool).replace(/(?<=^(?:gradle|mvn))w$/, '')
const runsTests = (call: ProgramCall): boolean => TEST_RUNNER.test(toolOf(call)) || call.args[0] === 'test'

/** `docker-compose` is another installation of `docker compose`. */
const joined = (call: ProgramCall, other: ProgramCall): ProgramCall =>
  other.tool === `${call.tool}-${call.args[0]}`
    ? { ...call, tool: `${call.tool} ${call.args[0]}`, args: call.args.slice(1) }
    : call

/** Returns the options that only `call` has, each with its value, and the other arguments. */
function argumentsOf({ args }: ProgramCall, other: ProgramCall): Record<'options' | 'targets', readonly string[]> {
  const [options, targets] = [[] as string[], [] as string[]]
  for (const [at, word] of args.entries()) {
    const before = args[at - 1] ?? ''
    const isNew = !other.args.includes(word)
    if (isOption(word)) options.push(...(isNew ? [word] : []))
    else if (isNew && options.at(-1) === before && /^--[^=]+$|^-.$/.test(before) && !/\//.test(word))
      options.push(`${options.pop()} ${word}`)
    else if (!/^\d$/.test(word)) targets.push(word)
  }
  return { options, targets }
}

const stemsOf = (targets: readonly string[]): ReadonlySet<string> =>
  new Set(targets.flatMap((word) => word.split(/[^\p{L}\p{N}]+/u)).filter((stem) => stem && !NO_TARGET.test(stem)))

function isSameJob(failed: ProgramCall, passed: ProgramCall, error: string): boolean {
  const [before, after] = [argumentsOf(failed, passed).targets, argumentsOf(passed, failed).targets]
  const [old, now] = [toolOf(failed).replace(' ', '-'), toolOf(passed).replace(' ', '-')]
  if (old === now || (isRefused(failed.tool, error) && isRenamed(old, now)))
    return before.map(nameOf).join() === after.map(nameOf).join()
  if (!runsTests(failed) || !runsTests(passed)) return false
  const [some, others] = [stemsOf(before), stemsOf(after)]
  // Without a target, only the project's own script is known to run the same tests.
  if (some.size + others.size === 0) return isPath(passed.tool) || now === 'test'
  return some.intersection(others).size >= SAME_TESTS * Math.max(some.size, others.size)
}

/** Returns whether two names begin alike, as `type-check` and `typecheck` do. */
const isRenamed = (old: string, now: string): boolean => {
  const [one, other] = [old, now].map((word) => word.replaceAll(/[^a-z]/g, '').slice(0, 4))
  return one === other
}

const isRefused = (word: string, error: string): boolean =>
  REFUSED.test(error) && error.includes(nameOfOption(word).replace(/^-+/, ''))

/** Returns a variable as others may see it: with its value only if that cannot be a secret. */
const variableText = ([name, value]: readonly [string, string]): string =>
  `${name}=${isSafeToRepeat(`${name}=${value} true`) ? value : '…'}`

/** Returns the start of a call: its launcher, its tool and the subcommand that both calls have. */
function headOf(call: ProgramCall, other: ProgramCall): readonly string[] {
  const [subcommand = ''] = call.args
  const isKept = /^[a-z]+$/.test(subcommand) && (subcommand === other.args[0] || subcommand === 'test')
  // Another machine has the same program in another place and version.
  const words = wordsOf(call).map((word) => word.replace(/^[/~]\S*\//, '').replace(/^(python\d)\.\d+$/, '$1'))
  return isKept ? [...words, subcommand] : words
}

/** Returns the way from a call that failed with `error` to another one; undefined unless they do the same job. */
export function wayBetween(one: ProgramCall, other: ProgramCall, error: string): Way | undefined {
  const [failed, passed] = [joined(one, other), joined(other, one)]
  if (!isSameJob(failed, passed, error)) return undefined
  const files = [failed.tool, ...failed.args].filter((word) => isPath(word) && !isOption(word))
  // A wrong path is a slip of the moment.
  if (MISSING.test(error) && files.some((word) => error.includes(basename(word)))) return undefined
  const isElsewhere = placeOf(failed) !== placeOf(passed)
  const isMoved = isElsewhere && MISSING.test(error)
  if (isElsewhere && files.length === 0 && (!isMoved || (placeOf(failed) && placeOf(passed)))) return undefined
  const refused = argumentsOf(failed, passed).options.filter((word) => isRefused(word, error))
  const { options } = argumentsOf(passed, failed)
  const variables = [...passed.variables].filter(
    ([name, value]) => failed.variables.get(name) !== value && !ONLY_PRINTS.test(name),
  )
  const settings = [...variables.map(([name]) => name), ...options.map(nameOfOption)]
  if (settings.some((name) => DOES_LESS.test(name) && !refused.some((old) => isRenamed(old, name)))) return undefined
  const [[program = ''], [replacement = '']] = [wordsOf(failed), wordsOf(passed)]
  const [old, now] = [failed, passed].map((call) => wordsOf(call).map((word) => familyOf(word).replace(' ', '-')))
  const isSameStart = old?.[0] === now?.[0] && old?.map(nameOf).join() === now?.map(nameOf).join()
  // It runs another installation of the program, or only leaves out what was refused.
  if (isSameStart && settings.length === 0 && !isMoved)
    return refused.length > 0 || program.replace(/^\.\//, '') === replacement.replace(/^\.\//, '')
      ? undefined
      : { fails: program, works: replacement, isOfMachine: true }
  const folder = isMoved && failed.folder !== passed.folder ? passed.folder : undefined
  const withoutValue = (option: string): string => (refused.length > 0 ? nameOfOption(option) : option)
  const works = [
    ...(folder === undefined ? [] : [`cd ${shellWord(folder || '.')} &&`]),
    ...variables.map(variableText),
    ...headOf(passed, failed),
    ...options.map(withoutValue),
  ].join(' ')
  const fails = [...headOf(failed, passed), ...refused.map(withoutValue)].join(' ')
  const isShort = [fails, works].every((form) => form.length <= FORM_CHARS_MAX && !/[\n`]/.test(form))
  return isShort && isSafeToRepeat(works.replaceAll(/\w+=…/g, '')) ? { fails, works, isOfMachine: false } : undefined
}

/** Programs that come with a machine, and not with a project. */
const OF_SYSTEM = /^(?:py|python|pip|node|nodejs|ruby|perl|php|java|docker(?:[ -]compose)?)[\d.]*$/

/** Returns whether a way is told in all projects. One about a tool such as `pytest`, or about a path, is told where it was found. */
export const holdsEverywhere = ({ fails, isOfMachine, works }: Way): boolean =>
  isOfMachine && OF_SYSTEM.test(fails) && OF_SYSTEM.test(works)

/** Returns whether a call begins as a form does, and has its folder, variables and options. */
function fits(form: ProgramCall, call: ProgramCall): boolean {
  const names = (one: ProgramCall): string =>
    `${[...wordsOf(one), ...one.args.filter((word) => !isOption(word))].map(nameOf).join(' ')} `
  const options = (one: ProgramCall): ReadonlySet<string> => new Set(one.args.filter(isOption).map(nameOfOption))
  const subcommand = { ...form, args: form.args.slice(0, 1) }
  return (
    names(call).startsWith(names(subcommand)) &&
    // `.venv/bin/python` is not `python`.
    isPath(familyOf(wordsOf(form)[0] ?? '')) === isPath(familyOf(wordsOf(call)[0] ?? '')) &&
    (form.folder === undefined || form.folder === (call.folder || '.')) &&
    form.variables.keys().every((name) => call.variables.has(name)) &&
    options(form).isSubsetOf(options(call))
  )
}

/** Returns whether a call has the form that failed, and not the one that works. */
export function hasFailingForm({ fails, isOfMachine, works }: Way, call: ProgramCall): boolean {
  if (isOfMachine) return `${[...wordsOf(call), ...call.args].join(' ')} `.startsWith(`${fails} `)
  const [failing, working] = [callOf(fails), callOf(works)]
  if (!failing || !working || !fits(failing, call)) return false
  // The working form may only lack an option.
  return !fits(working, call) || !fits(failing, working)
}

export function hasWorkingForm({ isOfMachine, works }: Way, call: ProgramCall): boolean {
  if (isOfMachine) return `${[...wordsOf(call), ...call.args].join(' ')} `.startsWith(`${works} `)
  const working = callOf(works)
  return working !== undefined && fits(working, call)
}

/** Returns whether the error of a call says that the working form of a way is gone. */
export function isGone({ works }: Way, call: ProgramCall, error: string): boolean {
  const working = callOf(works)
  const isNamed = (word: string): boolean => error.split(/[\s'"`:]+/).includes(word)
  return working !== undefined && fits(working, call) && MISSING.test(error) && wordsOf(working).some(isNamed)
}

/** Returns the key of a way. Two ways between the same two tools are one, whatever options came with them. */
export function keyOf({ fails, isOfMachine, quotes, works }: Way): string {
  if (quotes) return `quotes ${quotes}`
  const [failing, working] = [callOf(fails), callOf(works)]
  if (isOfMachine || !failing || !working) return `${fails}\n${works}`
  const [old, now] = [failing, working].map((call) => wordsOf(call).map(nameOf).join(' '))
  const settings = (call: ProgramCall): string =>
    [call.folder, ...call.variables.keys(), ...call.args.filter(isOption).map(nameOfOption)].join(' ')
  return old === now ? `${old} ${settings(failing)}\n${settings(working)}` : `${old}\n${now}`
}
