import { basename, dirname } from 'node:path/posix'
import { isComplaint } from '../../resolve/concepts/index.ts'
import { ADDS, type Similar } from './features.ts'
import type { Past, View } from './history.ts'
import type { Ranking } from './rank.ts'
import { DAY_MS, stemmedWords } from '../../common/index.ts'

/* Finds the earlier commits that did the same kind of work as a goal, and the new files that it needs by analogy. */

export interface Pattern {
  /** The closest first. */
  readonly commits: readonly Past[]
  /** They changed the same places, and say what the goal says apart from a name. Otherwise there is one commit. */
  readonly isRepeated: boolean
  /** The goal without that name. */
  readonly kind?: string | undefined
  readonly added: readonly { readonly path: string; readonly like: string; readonly times: number }[]
}

/** Similar commits among which the closest is chosen, and files that it is compared with. */
const CLOSEST_AMONG = 8
const FIRST_FILES = 5
/** Share of the closest commit's score, and of its files, that a commit of the same kind has. */
const [LIKE_WORDS, LIKE_FILES] = [0.5, 0.5]
/** A commit that is this much older fits half as well. Milliseconds. */
const HALF_LIFE_MS = 730 * DAY_MS
/** Without a new file, a pattern needs this many commits. */
const HABIT_MIN = 3
/** Words of the name of what is built. */
const NAME_WORDS_MAX = 3
const ADDED_MAX = 3
const REPEATED_MIN = 2
/** Work on what exists, which is no kind of its own. */
const CHANGES = /^\W*(?:fix|remove|delete|rename|refactor|update|upgrade|improve|change|bump)/i
const isRepair = (text: string): boolean => CHANGES.test(text) || isComplaint(text)
/** Stems that any goal may have. */
const GENERAL: ReadonlySet<string> = new Set(
  stemmedWords(
    'add added new create make build implement support introduce allow use feat feature option another other others repo need want let help',
  ).map(({ stem }) => stem),
)

const stemsOf = (text: string): ReadonlySet<string> => new Set(stemmedWords(text).map(({ stem }) => stem))

export function patternOf(view: View, goal: string, { files, similar }: Ranking): Pattern {
  const first = files.slice(0, FIRST_FILES)
  const asked = stemmedWords(goal).filter(({ stem }) => !GENERAL.has(stem))
  const fit = ({ past, score }: Similar): number =>
    score *
    0.5 ** (((view.history[0]?.commit.at ?? 0) - past.commit.at) / HALF_LIFE_MS) *
    first.reduce((sum, { at, probability }) => sum + (past.files.includes(at) ? probability : 0), 0)
  const isAbout = ({ past }: Similar): boolean => asked.some(({ stem }) => stemsOf(past.commit.subject).has(stem))
  const related = similar.filter(isAbout)
  const [closest] = related
    .slice(0, CLOSEST_AMONG)
    .filter((one) => fit(one) > 0)
    .toSorted((a, b) => fit(b) - fit(a))
  if (!closest) return { commits: [], isRepeated: false, added: [] }
  const own = placesOf(view, closest.past)
  const isLike = ({ past, score }: Similar): boolean => {
    const other = placesOf(view, past)
    return (
      score >= LIKE_WORDS * closest.score &&
      other.intersection(own).size >= LIKE_FILES * Math.max(own.size, other.size)
    )
  }
  const alike = [closest, ...related.filter((one) => one !== closest && isLike(one))].map(({ past }) => past)
  const says = ({ commit }: Past, stem: string): boolean => stemsOf(commit.subject).has(stem)
  const shared = asked.filter(({ stem }) => 2 * alike.filter((one) => says(one, stem)).length > alike.length)
  const name = asked.filter((one) => !shared.includes(one)).map(({ word }) => word.toLowerCase())
  const isAnalogous = shared.length > 0 && name.length <= NAME_WORDS_MAX && !isRepair(goal)
  const isOnlyRenamed = ({ commit: { subject } }: Past): boolean => {
    const words = stemsOf(subject.replace(/^\S+: |#\d+/g, '')).difference(GENERAL)
    return (
      ADDS.test(subject) &&
      shared.every(({ stem }) => words.has(stem)) &&
      words.size <= shared.length + NAME_WORDS_MAX
    )
  }
  const named = alike.filter((one) => shared.some(({ stem }) => says(one, stem)) && !isRepair(one.commit.subject))
  const added = isAnalogous && name.length > 0 ? addedFor(view, named, name, stemsOf(goal)) : []
  // Commits on one subject change the same files too. Without a new file, only their wording tells a kind of work.
  const same = added.length > 0 ? named : named.filter(isOnlyRenamed)
  const isRepeated = added.length > 0 || (isAnalogous && name.length > 0 && own.size > 1 && same.length >= HABIT_MIN)
  if (!isRepeated) return { commits: [closest.past], isRepeated, added: [] }
  const start = name.length > 0 ? goal.toLowerCase().indexOf(name[0] ?? '') : -1
  // Only a name at the end of a goal can be left out.
  const isAtEnd = start > 0 && stemmedWords(goal.slice(start)).length === name.length
  const kind = isAtEnd ? goal.slice(0, start).replace(/(?:\s+(?:for|to|of|in|on|the|an?))*\s*$/i, '') : undefined
  // The commit to look at is the one that added the example.
  const isExample = (past: Past): number => Number(addedBy(view, past).includes(added[0]?.like ?? ''))
  return { commits: same.toSorted((a, b) => isExample(b) - isExample(a)), added, kind, isRepeated }
}

const addedBy = ({ renamed: moved }: View, { commit }: Past): readonly string[] =>
  commit.changes.flatMap(({ path, status }) => (status === 'added' ? (moved.get(path) ?? path) : []))

/** Returns the place of a new file without its name, which differs each time. */
const kindOf = (path: string, words: ReadonlySet<string>): string =>
  renamed(path, words, ['x']) ?? `${dirname(path)}/`

/** Returns what a commit has changed, with the kinds of its new files in place of their paths. */
function placesOf(view: View, past: Past): ReadonlySet<string> {
  const added = new Set(addedBy(view, past))
  const paths = past.files.map((at) => view.files[at]?.path ?? '')
  return new Set(
    paths.map((path) => (added.has(path) ? `${dirname(dirname(path))}/*${/\.\w+$/.exec(path)?.[0]}` : path)),
  )
}

function addedFor(
  view: View,
  commits: readonly Past[],
  name: readonly string[],
  goal: ReadonlySet<string>,
): Pattern['added'] {
  const all = commits.map((past) => {
    const present = new Set(past.files.map((at) => view.files[at]?.path))
    const words = stemsOf(past.commit.subject).difference(goal).difference(GENERAL)
    return addedBy(view, past).flatMap((like) => {
      const path = present.has(like) && renamed(like, words, name)
      return path ? [{ path, like, kind: kindOf(like, words) }] : []
    })
  })
  const existing = new Set(view.files.map(({ path }) => path))
  return (all.find(({ length }) => length > 0) ?? [])
    .map(({ kind, like, path }) => ({
      path,
      like,
      times: all.filter((some) => some.some((one) => one.kind === kind)).length,
    }))
    .filter(({ path, times }) => !existing.has(path) && times >= REPEATED_MIN)
    .slice(0, ADDED_MAX)
}

/** Replaces the run of old words in a file's name, and in its folder, by a new name. Undefined if there is none. */
function renamed(path: string, old: ReadonlySet<string>, name: readonly string[]): string | undefined {
  const inPart = (part: string): string => {
    const all = stemmedWords(part.replace(/(?<=.)\..*/, ''))
    // `body-limit` and "rate limit" have a word in common.
    const found = all.some(({ stem }) => old.has(stem))
      ? all.filter(({ stem, word }) => old.has(stem) || name.includes(word.toLowerCase()))
      : []
    const [first, last] = [found[0]?.word, found.at(-1)?.word]
    if (first === undefined || last === undefined) return part
    const [from, to] = [
      part.indexOf(first),
      part.lastIndexOf(last, part.replace(/(?<=.)\..*/, '').length) + last.length,
    ]
    const isCapital = /^\p{Lu}/u.test(first)
    const gap =
      /[-_]/.exec(part)?.[0] ?? (isCapital || path.endsWith('.go') ? '' : /\.(?:py|rb|rs)$/.test(path) ? '_' : '-')
    const words = name.map((word) => (isCapital ? word.charAt(0).toUpperCase() + word.slice(1) : word))
    return part.slice(0, from) + words.join(gap) + part.slice(to)
  }
  const folder = dirname(path)
  const file = inPart(basename(path))
  const parent = inPart(basename(folder))
  if (file === basename(path) && parent === basename(folder)) return undefined
  // A numbered file, such as a migration, gets another number.
  return [dirname(folder), parent, file.replace(/^\d+/, (digits) => 'N'.repeat(digits.length))]
    .filter((one) => one !== '.')
    .join('/')
}
