import { remembering } from '../../common/index.ts'
import { codeKeyOf, type Level } from '../fingerprint.ts'
import type { Occurrence, Param } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { type Face, type Meta, type Shown, unpackMeta } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import {
  alike,
  hashesOf,
  hasWord,
  massOf,
  otherReason,
  otherWord,
  shareIn,
  templateWords,
  unpackWords,
} from './words.ts'

/** How a face of an item compares with a problem. */
export interface Comparison {
  readonly face: Face
  /** The face is the error as the item shows it. */
  readonly isShown: boolean
  /** The title of the item only repeats its error. */
  readonly isUntitled: boolean
  /** Levels at which a fingerprint of the problem's primary meets the item, and those of its other errors. */
  readonly levels: ReadonlySet<Level>
  readonly beside: ReadonlySet<Level>
  readonly isSameTemplate: boolean
  /** Another value or reason decides: see `elsewhere`. */
  readonly isElsewhere: boolean
  /** The message stands in what the item shows: one line of several, say. */
  readonly isPart: boolean
  /** Share of the libraries in the problem's text that the item names. */
  readonly libraries: number
  /** What each weight is multiplied with, see `weights.ts`. */
  readonly signs: Readonly<Record<Sign, number>>
}

export type Sign =
  | 'bias'
  | 'lead'
  | 'rank'
  | 'title'
  | 'ownTitle'
  | 'missing'
  | 'around'
  | 'same'
  | 'exact'
  | 'whole'
  | 'template'
  | 'alike'
  | 'code'
  | 'strongCode'
  | 'meaning'
  | 'conflict'
  | 'codeConflict'
  | 'commandConflict'

/** Compares a problem with each candidate; of each candidate one comparison per face. */
export function compared(problem: Problem, candidates: readonly Candidate[]): readonly (readonly Comparison[])[] {
  const ahead = leads(problem, candidates)
  const best = Math.max(...candidates.map(({ score }) => score), 1e-9)
  const { detail } = problem
  const { primary, program, said } = detail
  const template = templateWords(primary?.template ?? '')
  const key = primary === null ? undefined : codeKeyOf(primary)
  const isNameless = primary?.params.length === 0
  const isReason = REASON.test(primary?.template ?? '')
  const isSummary = SUMMARY.test(primary?.template ?? '')
  const isVerdict = VERDICT.test(primary?.template ?? '')
  const isFault = FAULT.test(`${primary?.type}: ${primary?.message}`)
  // What could not be opened or run decides, and is not named; of a fault, the file that threw it does.
  const isCommon = (around: number, levels: ReadonlySet<Level>, { thrower }: Shown): boolean =>
    (isReason && isNameless && !levels.has('exact')) ||
    (isVerdict && around < AROUND_MIN) ||
    (isFault && thrower !== detail.thrower)
  // With its names, and without them. Of a longer text the other words tell more.
  const asked = [hashesOf(detail.message), template].filter(
    (words) => massOf(words) >= Math.max(PART_MASS, massOf(detail.hashes) / 2),
  )
  return candidates.map((candidate, at) => {
    const { message, meta, title, words } = unpacked(candidate.meta)
    const { shown } = meta
    const isUntitled = shown?.isUntitled === true
    const hits = hitLevels(problem, candidate)
    const { levels } = hits
    const around = shareIn(detail.hashes, words)
    const libraries = shareIn(detail.libraries, words)
    const isPart = asked.some((said) => shareIn(said, words) >= PART_MIN)
    return meta.faces.map((face, nth): Comparison => {
      const isShown = nth === 0 && shown !== undefined
      const isSameTemplate = face.template !== '' && face.template === primary?.template
      const theirKey = codeKeyOf({
        ...face,
        strong: face.strong ?? false,
        code: face.code,
        operation: face.operation,
      })
      const differs = namesDiffer(primary, face)
      const theirTemplate = templateWords(face.template)
      const isElsewhere =
        shown !== undefined &&
        (isSummary ||
          (isCommon(around, levels, shown) && (isUntitled || shown.titled < TITLED_MIN)) ||
          elsewhere(problem, meta, shown, face, nth) ||
          otherReason(template, theirTemplate) ||
          otherWord(template, theirTemplate, said, words))
      const isSame =
        levels.has('exact') ||
        (isSameTemplate &&
          !differs &&
          !isElsewhere &&
          (hasNames(primary) || (!isReason && massOf(template) >= TELLING_MIN)))
      const stated = isSame ? 1 : shareIn(message, said)
      const likeness = alike(template, theirTemplate)
      // Of few items one is always the best. An error that the item solved too counts only if it resembles this one.
      const isOther = shown !== undefined && nth > 0 && likeness === 0 && !isSameTemplate
      const lead = ahead[at] ?? 0
      return {
        ...hits,
        face,
        isShown,
        isUntitled,
        isSameTemplate,
        isElsewhere,
        isPart: isPart && isShown,
        libraries,
        signs: {
          bias: 1,
          // To be far ahead of the others says little of an item that has little to do with the text.
          lead: lead > 0 ? lead * stated : lead,
          rank: isOther ? 0 : candidate.score / best,
          title: shareIn(title, said),
          ownTitle: shown?.titled ?? 0,
          missing: isSame ? 0 : Math.log(1 + massOf(message.filter((word) => !said.has(word)))),
          around,
          same: Number(isSame),
          // Clients of one service wrap its message in types of their own.
          exact: Number(levels.has('exact') || (isSame && isNameless)),
          whole: Number(levels.has('exact') && around > WHOLE_MIN),
          template: Number(isSameTemplate || levels.has('template') || levels.has('message')),
          alike: likeness,
          code: Number(key !== undefined && key === theirKey),
          strongCode: Number(key !== undefined && key === theirKey && primary?.strong === true),
          meaning: candidate.meaning ?? 0,
          conflict: Number(isShown && conflicts(primary, face)),
          codeConflict: Number(
            differ(primary?.code, face.code) || (key !== undefined && theirKey !== undefined && key !== theirKey),
          ),
          commandConflict: Number(
            program.name !== '' && face.tool !== '' && program.isLeaf && !related(program.name, toolName(face.tool)),
          ),
        },
      }
    })
  })
}

/** Data of the items that were last compared: those that many errors resemble are candidates again and again. */
const unpacked = remembering(
  (text) => {
    const meta = unpackMeta(text)
    const { shown, words } = meta
    return {
      meta,
      message: shown ? unpackWords(shown.message) : [],
      title: shown ? unpackWords(shown.title) : [],
      words: new Set(unpackWords(words)),
    }
  },
  { charsMax: 10_000, totalMax: 300_000 },
)

const differ = (a: string | undefined, b: string | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b

/** Returns `gradlew` for `./gradlew`. */
const toolName = (tool: string): string => tool.split(/[/\\]/).at(-1) ?? tool

/** Headings, and reasons of the operating system: each has many causes. */
const REASON =
  /(?::|permission denied|access is denied|no such file or directory|connection refused|exec format error|timed out|operation not permitted)\W*$/i
/** Messages that say only that something failed: the text around them tells what. */
const VERDICT =
  /^(?:killed|aborted|terminated|segmentation fault|internal server error|http error <n>.*|deadlock detected|.*(?:exit code \d+|(?:status code|returned error:?) [45]\d\d|heap (?:space|out of memory)|originated either by .*|validation errors? for \S+|identified some issues|not found for architecture \w+)|image not found|(?:execution failed for task|command failed:) .*)\W*$/i
/** Message of Maven that refers to a reason above. Where that is missing, the text around is the same each time. */
const SUMMARY = /^some enforcer rules have failed/i
/** Share of the text's words that an item with the same verdict must have. */
const AROUND_MIN = 0.9
/**
 * Faults that the runtime of a language finds in any program. The place tells which one it is, unless the item's
 * title is about the fault itself.
 */
const FAULT =
  /^(?:KeyError|IndexError|ZeroDivisionError|RecursionError|UnboundLocalError|NullPointerException|NullReferenceException|\w*IndexOutOf(?:Bounds|Range)Exception|ArithmeticException|ConcurrentModificationException|StackOverflowError|NoSuchElementException|NumberFormatException): |^\w+Exception: $|'NoneType' object|values to unpack|invalid literal for int|Cannot (?:read|set) propert|undefined is not an object|: \w+ is not (?:a function|iterable)|is not valid JSON|in JSON at position|Maximum call stack|nil pointer|nil map|index out of (?:range|bounds)|`None` value|Result::unwrap|already (?:mutably )?borrowed|for nil|on null|Undefined (?:array key|index|variable|offset)|divi(?:sion|de) by zero|contains no elements|expect\(received\)|Type '(?:string|number|boolean|undefined|null|void)' is not assignable to type '(?:string|number|boolean|undefined|null|void)'/
/** Share of a title's words that must stand in the error for an item to be about it. */
const TITLED_MIN = 0.4
/** Least weight of the words by which a message without names identifies its problem. */
const TELLING_MIN = 12
/** Least weight of a message, and share of its words, by which it counts as a part of the item's output. */
const PART_MASS = 15
const PART_MIN = 0.9
/** Share of the text's words from which an item with the same message shows the same output. */
const WHOLE_MIN = 0.99

/** Largest lead: with few items, nearly each is far ahead of the others. */
const LEAD_MAX = 0.6
const SAME: ReadonlySet<Level> = new Set(['exact', 'template', 'message'])

/** Returns how far each candidate is ahead by BM25; fixes of the same message are no rivals. */
function leads({ detail: { prints } }: Problem, candidates: readonly Candidate[]): readonly number[] {
  const isSame = candidates.map(({ fingerprints }) =>
    fingerprints.some((print) => SAME.has(prints.get(print)?.level ?? 'code')),
  )
  const best = Math.max(...candidates.map(({ score }) => score), 1e-9)
  const others = Math.max(0, ...candidates.flatMap(({ score }, at) => (isSame[at] ? [] : [score])))
  return candidates.map(({ item, score }, at) => {
    const rivals = isSame[at] ? [others] : candidates.flatMap((one) => (one.item === item ? [] : [one.score]))
    return Math.min(LEAD_MAX, (score - Math.max(0, ...rivals)) / best)
  })
}

function hitLevels(
  { detail: { prints } }: Problem,
  { fingerprints }: Candidate,
): Pick<Comparison, 'levels' | 'beside'> {
  const levels = new Set<Level>()
  const beside = new Set<Level>()
  for (const print of fingerprints) {
    const hit = prints.get(print)
    if (hit) (hit.at === 0 ? levels : beside).add(hit.level)
  }
  return { levels, beside }
}

/** Share of detail words that both errors must have. */
const NOTES_MIN = 0.4

/**
 * Returns whether the item is meant for another value: one that its solution names, another name in the same
 * message, or other detail lines below it. Paths, addresses, numbers and accounts are ignored.
 */
function elsewhere({ detail }: Problem, meta: Meta, shown: Shown, face: Face, nth: number): boolean {
  const { notes, primary, said } = detail
  const isSame = face.template !== '' && face.template === primary?.template
  // An error met elsewhere is kept without its names: those of the item's own error decide.
  if (nth > 0) return isSame && !sharesName(primary, meta.faces[0])
  const text = `${primary?.message}\n${detail.context}`.toLowerCase()
  const theirs = unpackWords(shown.notes)
  return (
    shown.bound.some((value) => !hasWord(text, value)) ||
    (isSame && !PERSON.test(face.template) && (namesDiffer(primary, face) || phrasesDiffer(primary, face))) ||
    (!hasNames(primary) && notes.length > 0 && theirs.length > 0 && shareIn(theirs, said) < NOTES_MIN)
  )
}

const PERSON = /\b(?:user|role|account|login|owner)(?: name)?:? <q>/i
const NAMING: ReadonlySet<Param['kind']> = new Set(['name', 'function', 'package'])
const namesOf = (params: readonly Param[] = []): readonly string[] =>
  params.flatMap(({ kind, value }) => (NAMING.has(kind) && isName(value) ? [unversioned(value)] : []))
/** Returns false for quoted data, `[MCP] Sta`, and for names that a program made up: `stmt_1`, `7c3f90ab41de`. */
const isName = (value: string): boolean => /^[\w@$./:#\\=-]{2,}$/.test(value) && !MADE.test(value)
const MADE = /^(?=.*\d)[\da-f]{7,}$|^(?!x86_64$)(?:[a-z]|[a-z_]+_)\d+_*$/
const hasNames = (primary: Occurrence | null): boolean => namesOf(primary?.params).length > 0

/** Returns a name in lower case, without a version in it: `glibc` for `GLIBC_2.34`. */
const unversioned = (name: string): string => name.toLowerCase().replaceAll(/(?:[ @_-]|==)?v?\d+(?:\.\d+)+/g, '')

function namesDiffer(primary: Occurrence | null, { params }: Face): boolean {
  const theirs = new Set(params.map(({ value }) => unversioned(value)))
  return theirs.size > 0 && namesOf(primary?.params).some((name) => !theirs.has(name))
}
/** Words in quotes: the message of another program, which the template lacks. */
const PHRASE = /(?:^| )[A-Za-z][a-z]+:? [a-z]{2,}(?![\w.])/
/** Least similarity of two quoted messages that say the same, 0 to 1. */
const PHRASES_MIN = 0.5
const phrasesOf = (params: readonly Param[] = []): readonly number[] =>
  templateWords(
    params.flatMap(({ kind, value }) => (kind === 'name' && PHRASE.test(value) ? [value] : [])).join('\n'),
  )

function phrasesDiffer(primary: Occurrence | null, { params }: Face): boolean {
  const [ours, theirs] = [phrasesOf(primary?.params), phrasesOf(params)]
  return ours.length > 0 && theirs.length > 0 && alike(ours, theirs) < PHRASES_MIN
}

function sharesName(primary: Occurrence | null, face: Face | undefined): boolean {
  const ours = namesOf(primary?.params)
  const theirs = new Set(namesOf(face?.params))
  return ours.length === 0 || theirs.size === 0 || ours.some((name) => theirs.has(name))
}

/**
 * Returns whether two messages contradict each other: another word that identifies the problem (`'self'`,
 * `NoneType`), or a package where the other has a path.
 */
function conflicts(primary: Occurrence | null, { template: theirs }: Face): boolean {
  const ours = primary?.template ?? ''
  if (ours === '' || theirs === '' || ours === theirs) return false
  return quoted(ours) !== quoted(theirs) || bare(ours) === bare(theirs)
}
/** Returns quoted words that identify the problem, in order. */
const quoted = (template: string): string => (template.match(/'\w+'/g) ?? []).join(' ')
const bare = (template: string): string => template.replaceAll(/<[a-z]+>/g, '').toLowerCase()
