import { blocksOf, distinctTerms, isObject, sha256 } from '../../common/index.ts'
import { DETAIL_FIELDS, type Item, pickFields, type Solution, SOLUTION_ID_CHARS } from '../index.ts'

/** Advice that keeps less than this share of its words is other advice. */
const KEPT_SHARE_MIN = 0.5

const runsOf = (commands: readonly { readonly run: string }[] = []): string =>
  commands.map(({ run }) => run.trim()).join('\n')
const stepsOf = (item: Item) => (item.kind === 'guide' && item.guide?.steps) || []

/** Returns what a user runs or applies. */
const instructionsOf = ({ solution }: Item): string => [runsOf(solution?.commands), solution?.patch].join('\n').trim()

/** Returns what an item says to do, in words. */
const adviceOf = (item: Item): string =>
  [item.solution?.action, ...stepsOf(item).map((step) => step.do), item.kind === 'qa' ? item.qa?.response : '']
    .join('\n')
    .trim() ||
  (item.text ?? '')

/** Returns the code blocks of an action, in which an imported fix has its commands. */
const codeOf = ({ solution }: Item): string =>
  blocksOf(solution?.action ?? '')
    .flatMap(({ code }) => code?.text ?? [])
    .join('\n')

/** Returns the settings, versions and numbers in the advice: `BUCKET=dev`, `3.11`. A link may move, so it does not count. */
const valuesOf = (item: Item): ReadonlySet<string> =>
  new Set(
    adviceOf(item)
      .replaceAll(/^ *\d+[.)] |https?:\S+/gm, '')
      .split(/[\s`'",;()]+/)
      .filter((word) => /[\d=]/.test(word))
      .map((word) => word.replace(/[.:!?]$/, '')),
  )

/** Returns whether those who tried one version have not tried the other. A reworded solution is the same one. */
function isReplaced(old: Item, next: Item): boolean {
  if (instructionsOf(old) !== '') return instructionsOf(old) !== instructionsOf(next)
  if (codeOf(old) !== '' && codeOf(old) !== codeOf(next) && instructionsOf(next) === '') return true
  const added = instructionsOf(next).split('\n')
  if (added.some((line) => !adviceOf(old).includes(line))) return true
  const [was, is] = [valuesOf(old), valuesOf(next)]
  if (!was.isSubsetOf(is) && !is.isSubsetOf(was)) return true
  const [before, after] = [distinctTerms(adviceOf(old)), new Set(distinctTerms(adviceOf(next)))]
  return before.length === 0
    ? adviceOf(old) !== adviceOf(next)
    : before.filter((word) => after.has(word)).length < KEPT_SHARE_MIN * before.length
}

const hashOf = (item: Item): bigint =>
  BigInt(`0x${sha256(instructionsOf(item) || adviceOf(item)).slice(0, SOLUTION_ID_CHARS)}`)

/**
 * Returns the next version of an item with the id of its solution, by which outcomes name what was tried. The id is the
 * XOR of the hashes of the first solution and this one, so a solution that comes back gets its id again, and the first
 * one has none.
 */
export function withSolutionId(old: Item, next: Item, isSame = false): Item {
  const before = BigInt(`0x${/^[\da-f]+$/.exec(old.provenance.solution_id ?? '')?.[0] ?? 0}`)
  const id = !isSame && isReplaced(old, next) ? before ^ hashOf(old) ^ hashOf(next) : before
  return id === 0n ? next : { ...next, provenance: { ...next.provenance, solution_id: id.toString(16) } }
}

/** Returns a solution whose action and cause quote other commands, each in the place of the one that is its key. */
export function withCommandsReplaced(solution: Solution, commands: ReadonlyMap<string, string>): Solution {
  const { action, cause } = solution
  return { ...solution, action: requoted(action, commands), ...(cause && { cause: requoted(cause, commands) }) }
}

/** Replaces commands in backticks, and those of several words that end a clause. */
function requoted(text: string, commands: ReadonlyMap<string, string>): string {
  const all = [...commands.keys()].toSorted((a, b) => b.length - a.length)
  const anyOf = (some: readonly string[]): string => some.map((one) => RegExp.escape(one)).join('|') || '(?!)'
  const bare = String.raw`(?<!\S)(?:${anyOf(all.filter((one) => one.includes(' ')))})(?=[.,;:]?$|[.,;:]\s| (?:and|then|first|before|to|in)\b)`
  return text.replaceAll(new RegExp(`\`[^\`]*\`|${bare}`, 'gm'), (found) => {
    const quoted = found.startsWith('`') && commands.get(found.slice(1, -1))
    return quoted ? `\`${quoted}\`` : (commands.get(found) ?? found)
  })
}

/** Returns an edited item whose unedited texts quote its new commands instead of the old ones. */
export function withEditedQuotes(old: Item, next: Item): Item {
  const [before = [], after = []] = [old, next].map(({ solution }) => solution?.commands?.map(({ run }) => run))
  if (!old.solution || !next.solution || after.length === 0 || before.join('\n') === after.join('\n')) return next
  const [gone, added] = [before.filter((run) => !after.includes(run)), after.filter((run) => !before.includes(run))]
  const pairs = new Map(gone.length === added.length ? gone.map((run, at) => [run, added[at] ?? run]) : [])
  const [was, is] = [before, after].map((runs) => runs.map((run) => `\`${run}\``).join(', then ')) as [string, string]
  const updated = (text: string, earlier: string | undefined): string => {
    if (text !== earlier) return text
    return before.length > 0 && text.includes(was) ? text.replaceAll(was, () => is) : requoted(text, pairs)
  }
  const { action, cause } = next.solution
  return {
    ...next,
    title: updated(next.title, old.title),
    ...(next.text && { text: updated(next.text, old.text) }),
    solution: {
      ...next.solution,
      action: updated(action, old.solution.action),
      ...(cause && { cause: updated(cause, old.solution.cause) }),
    },
  }
}

/** Returns whether two versions differ in their advice or instructions, however little. */
export const saysOther = (known: Item, given: Item): boolean =>
  adviceOf(known) !== adviceOf(given) || instructionsOf(known) !== instructionsOf(given)

/** Returns what identifies a detail, or an entry of its list: its first field, such as `run` or `tried`. */
const keyOf = (detail: unknown): unknown => (isObject(detail) ? Object.values(detail)[0] : detail)
const entriesOf = (detail: unknown): readonly unknown[] => [detail ?? []].flat()

/** Returns the fields of a fix that another one with the same action lacks, or has with other values. */
export function addedFields(known: Item, { applies, solution: given, text }: Item): readonly string[] {
  if (!given || !known.solution) return []
  const { commands, patch } = known.solution
  const isAdded = {
    commands: given.commands?.length && runsOf(given.commands) !== runsOf(commands),
    patch: given.patch && given.patch !== patch,
    text: text && text !== known.text,
    // Packages are not compared, because they are also read from the caller's lockfile.
    applies: (['os', 'arch', 'runtime'] as const).some(
      (key) => applies?.[key] && JSON.stringify(applies[key]) !== JSON.stringify(known.applies?.[key]),
    ),
  }
  const details = DETAIL_FIELDS.filter((field) => {
    const keys = entriesOf(known.solution?.[field]).map(keyOf)
    return entriesOf(given[field]).some((one) => !keys.includes(keyOf(one)))
  })
  return [...Object.entries(isAdded).flatMap(([field, added]) => (added ? [field] : [])), ...details]
}

/** Returns a fix with these fields of another one. A list of details, such as `avoid`, is added to its own. */
export function withFields(known: Item, given: Item, fields: readonly string[]): Item {
  if (!known.solution) return known
  const solution = { ...known.solution, ...pickFields(given.solution ?? {}, fields) }
  for (const field of DETAIL_FIELDS.filter((one) => Array.isArray(solution[one]))) {
    const entries = [known.solution[field], given.solution?.[field]].flatMap(entriesOf)
    Object.assign(solution, { [field]: [...new Map(entries.map((one) => [keyOf(one), one])).values()] })
  }
  const { derived_from } = known.provenance
  return {
    ...known,
    ...pickFields(given, fields),
    solution,
    provenance: { ...given.provenance, ...(derived_from && { derived_from }) },
  }
}

/** Returns the parts that a guide has and its next version lacks altogether. */
export function droppedParts(old: Item, next: Item): readonly string[] {
  const partsOf = (item: Item) => ({
    text: item.text,
    checks: stepsOf(item).some(({ verify }) => verify),
    pitfalls: stepsOf(item).some(({ pitfalls }) => pitfalls?.length),
    commands: item.solution?.commands?.length,
  })
  const kept: Readonly<Record<string, unknown>> = partsOf(next)
  return Object.entries(partsOf(old)).flatMap(([part, value]) => (value && !kept[part] ? part : []))
}
