import type { NewGuide, NewItem } from '../../answer/schemas/index.ts'
import {
  badInput,
  type Fields,
  firstChars,
  isDeeper,
  isObject,
  issueText,
  ITEM_BYTES_MAX,
  ITEM_DEPTH_MAX,
  ITEM_LIMITS,
  SwarmError,
  utf8Length,
} from '../../common/index.ts'
import { plainDeep, redact, redactDeep, redactFix, summed } from '../../privacy/safety/index.ts'
import { importedOutputOf, outputOf, packagesNamed } from '../../resolve/index.ts'
import { Item, pickFields, SOLUTION_FIELDS } from '../index.ts'
import { withRisks } from './item-view.ts'

/** draftItem builds an item from a caller's input: it redacts secrets and parses the error. */
export function draftItem(
  input: NewItem,
  by: {
    readonly node: string
    readonly at: number
    readonly scope?: Item['scope']
    readonly sectionKey?: string | undefined
    /** The key of the caller's project. */
    readonly project?: string | undefined
  },
) {
  const { addition: _addition, installed = {}, project: _project, source, visibility: _visibility, ...fields } = input
  // Everything is redacted first, so that no derived field can contain a secret.
  const { clean, found, read } = redacted(fields)
  const { qa, slug, tags, text } = clean
  const title = clean.title ?? titleOf(clean, read ? [headline(read.error), read.firstLine] : [])
  const applies = clean.applies ?? (read && packagesNamed(messageOf(read.error), wordsOfFix(clean), installed))
  const item = {
    v: 1 as const,
    kind: kindOf(clean),
    title,
    tags,
    solution: solutionOf(clean, title),
    text,
    slug,
    guide: clean.guide && guideOf(withLastCheck(withAvoided(clean.guide, clean), clean), title),
    qa,
    ...withRisks(clean.content),
    error: withExported(read?.error, clean.content?.error),
    applies,
    scope: by.scope,
    provenance: {
      node: by.node,
      source,
      agent: clean.agent || undefined,
      derived_from: clean.derived_from,
      at: by.at,
      section_key: by.sectionKey,
    },
    origin: clean.origin && { project: by.project, ...clean.origin },
  }
  const [kept, of] = [read?.error.sample?.length ?? 0, read?.shortenedFrom]
  return {
    /** Not validated yet. */
    item,
    /** The exact fingerprint of the error, if one was recognised. */
    problem: read?.problem,
    redacted: found,
    shortened: of === undefined ? [] : [{ field: 'error' as const, kept, of }],
  }
}

/** Redacts a caller's input, and reads its error. That keeps its control characters, because they mark line ends. */
function redacted({ error: output, ...fields }: DraftInput) {
  const read = output === undefined ? undefined : (fields.imported ? importedOutputOf : outputOf)(output)
  // A wrong guess must not change the items of an export, or the examples on a page.
  const redactText = fields.imported ? redact : (text: string) => redactFix(text, read?.secrets)
  const { value, found } = redactDeep(plainDeep(fields), redactText)
  return { clean: value, found: summed([...found, ...(read?.found ?? [])]), read }
}

/**
 * Returns a parsed error with the fields of its export, which may have been set by hand. A message that the sample lacks
 * means that the sample was edited in the file; the old fields would keep what the user removed from it.
 */
function withExported(parsed: Item['error'], exported: Item['error']): Item['error'] {
  if (!parsed || !exported) return parsed ?? exported
  const { sample = '' } = parsed
  if (exported.message === undefined) return { ...parsed, ...exported, sample }
  return exported.message === parsed.message || sample.includes(exported.message) ? { ...exported, sample } : parsed
}

type DraftInput = Omit<NewItem, 'installed' | 'source' | 'visibility' | 'project'>

const messageOf = ({ message = '', type = '' }: NonNullable<Item['error']>): string => `${type} ${message}`
const wordsOfFix = ({ action = '', commands = [], patch = '' }: DraftInput): string =>
  [action, patch, ...commands.map(({ run }) => run)].join('\n')

function kindOf({ action, guide, kind, qa }: DraftInput): Item['kind'] {
  if (kind !== undefined) return kind
  if (guide) return 'guide'
  if (qa) return 'qa'
  return action === undefined ? 'note' : 'fix'
}

/** Returns the solution of an item. For a guide with only other parts of one, its title stands for the action. */
function solutionOf(input: DraftInput, title: string) {
  const { action, commands, guide, verify } = input
  if (action !== undefined) return withRisks(withCheck(pickFields(input, SOLUTION_FIELDS)))
  // The steps take what they can: see `withAvoided` and `withLastCheck`.
  const check = guide?.steps.at(-1)?.verify === undefined ? undefined : verify
  const rest = { ...input, avoid: undefined, commands: commands?.length ? commands : undefined, verify: check }
  const parts = pickFields(rest, SOLUTION_FIELDS)
  return guide && Object.values(parts).some(Boolean) ? withRisks(withCheck({ ...parts, action: title })) : undefined
}

/** The check of a guide without an action becomes that of its last step, if that has none. */
function withLastCheck(guide: NewGuide, { action, verify }: DraftInput): NewGuide {
  const last = guide.steps.at(-1)
  if (!last || last.verify !== undefined || action !== undefined || verify === undefined) return guide
  return { ...guide, steps: [...guide.steps.slice(0, -1), { ...last, verify }] }
}

/** Expands a `verify` that was given as a plain command. */
export const withCheck = (part: Fields): Fields =>
  typeof part['verify'] === 'string' ? { ...part, verify: { run: part['verify'] } } : part

/** An item without an action has no `solution.avoid`, so `avoid` becomes pitfalls of the guide's first step. */
function withAvoided(guide: NewGuide, { action, avoid = [] }: DraftInput): NewGuide {
  const [first, ...later] = guide.steps
  if (!first || action !== undefined || avoid.length === 0) return guide
  const added = avoid.map(({ tried, why }) =>
    firstChars(`Does not help: ${tried}${why ? ` (${why})` : ''}`, ITEM_LIMITS.stepPitfallMax),
  )
  const pitfalls = [...(first.pitfalls ?? []), ...added].slice(0, ITEM_LIMITS.stepPitfallEntriesMax)
  return { ...guide, steps: [{ ...first, pitfalls }, ...later] }
}

const guideOf = ({ goal = '', steps, ...rest }: NewGuide, title: string): object => ({
  goal: goal === '' ? title : goal,
  ...rest,
  steps: withStepIds(steps.map((step) => withRisks(withCheck(step)))),
})

/** Gives an id to each step that has none. */
export function withStepIds(steps: readonly unknown[]): readonly unknown[] {
  const taken = new Set(steps.map((step) => (isObject(step) ? step['id'] : undefined)))
  let count = 0
  const nextId = (): string => {
    do count += 1
    while (taken.has(`step-${count}`))
    return `step-${count}`
  }
  return steps.map((step) => (isObject(step) ? { ...step, id: step['id'] ?? nextId() } : step))
}

/**
 * Returns the error's message as a title. It gets its type if it is little more than a name, `KeyError: 'name'`, and
 * the next line if it only introduces that.
 */
function headline({ message = '', sample = '', type }: NonNullable<Item['error']>): string {
  const isIntroduction = /^[^\n]*:$/.test(message) && sample.includes(message)
  const next = isIntroduction
    ? sample
        .slice(sample.indexOf(message) + message.length)
        .trimStart()
        .split('\n', 1)
    : []
  const whole = [message, ...next].join(' ').trim()
  return type !== undefined && SINGLE_WORD.test(whole)
    ? [type, whole].filter((part) => part !== '').join(': ')
    : whole
}
const SINGLE_WORD = /^\W*(?:\w(?:[.-]*\w)*\W*)?$/

/** titleOf returns the first non-empty line of the input. */
function titleOf({ action, guide, qa, text }: DraftInput, ofError: readonly string[]): string {
  const lines = [guide?.goal, qa?.question, ...ofError, action, text].flatMap((part) => part?.split('\n') ?? [])
  return asTitle(lines)
}

/** Returns the title that a fix gets from its error if it is given none. */
export const titleFrom = (error: NonNullable<Item['error']>): string =>
  asTitle([headline(error), error.sample ?? ''].flatMap((part) => part.split('\n')))

function asTitle(lines: readonly string[]): string {
  const line = (lines.find((one) => one.trim() !== '') ?? '').trim()
  if (line.length <= ITEM_LIMITS.titleMax) return line
  // Readers redact the title again, and a placeholder that was cut grows back.
  for (let end = ITEM_LIMITS.titleMax - 1; ; end--) {
    const title = `${firstChars(line, end)}…`
    if (redact(title).text.length <= ITEM_LIMITS.titleMax) return title
  }
}

const FIELDS = 'See docs/schema for the fields of each kind and their limits.'

/**
 * checkedItem validates an item and returns the text to sign. Fields are in schema order, so equal versions have equal
 * texts. Throws an error that names the field, the value and the limit.
 */
export function checkedItem(value: object): { readonly item: Item; readonly body: string } {
  if (isDeeper(value, ITEM_DEPTH_MAX))
    throw badInput(`the item is nested deeper than ${ITEM_DEPTH_MAX} levels`, FIELDS)
  const checked = Item.safeParse(value, { reportInput: true })
  if (!checked.success) throw badInput(issueText(checked.error.issues[0]), FIELDS)
  const body = JSON.stringify(checked.data)
  const bytes = utf8Length(body)
  if (bytes > ITEM_BYTES_MAX)
    throw new SwarmError(
      'SWARM_TOO_LARGE',
      `the item has ${bytes} bytes, the maximum is ${ITEM_BYTES_MAX}`,
      'Shorten the text or the sample of the error.',
    )
  return { item: checked.data, body }
}
