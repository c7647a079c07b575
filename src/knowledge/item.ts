import { z } from 'zod'
import {
  type Fields,
  ITEM_LIMITS as MAX,
  type ItemId,
  itemId,
  joinLines,
  shortHash,
  VISIBILITIES,
} from '../common/index.ts'
import { fieldsOutside, notes, type Rewrite, withTexts } from './item-schema.ts'

/*
 * The schema of an item, one per kind; unknown fields are kept. `docs/schema` and the schemas of inputs and answers are
 * derived from these objects. The order of the fields is that of the signed text, and must not change.
 */

export const ITEM_KINDS = ['fix', 'guide', 'pitfall', 'note', 'qa'] as const
export type ItemKind = (typeof ITEM_KINDS)[number]

const PROJECT = /^p_[0-9a-f]{32}$/
/** Words of letters and digits of any script, joined by hyphens. */
const SLUG = /^[\p{L}\p{N}\p{M}]+(?:-[\p{L}\p{N}\p{M}]+)*$/u
const STEP_ID = /^[a-z0-9][a-z0-9_-]*$/

const short = (max: number): z.ZodString => z.string().trim().min(1).max(max)
const texts = (max: number, entriesMax: number): z.ZodOptional<z.ZodArray<z.ZodString>> =>
  z.array(short(max)).max(entriesMax).optional()

/** The risk of a command. Every reader classifies it again and uses the higher risk. */
export const Risk = z.enum(['none', 'writes', 'network', 'destructive'])

const Command = z.looseObject({
  run: short(MAX.commandMax).describe('Can contain slots.').register(notes, { text: 'shell' }),
  why: short(MAX.commandWhyMax).optional(),
  risk: Risk.optional(),
})
/** A command that succeeds when the step or fix is done. */
export const Check = z.looseObject({
  run: short(MAX.commandMax).register(notes, { text: 'shell' }),
  expect: short(MAX.expectMax).optional().register(notes, { text: 'literal' }),
  risk: Risk.optional(),
})

/** The problem an item is about. `sample` is redacted terminal text; every node computes the fingerprints from it. */
const ItemError = z.looseObject({
  sample: z.string().max(MAX.sampleMax).optional(),
  tool: short(MAX.toolMax).optional(),
  type: short(MAX.typeMax).optional(),
  code: short(MAX.codeMax).optional(),
  message: z.string().max(MAX.messageMax).optional(),
  fingerprints: texts(MAX.fingerprintMax, MAX.fingerprintEntriesMax),
  checksum: short(MAX.codeMax)
    .optional()
    .describe('Stands for the values and lines that were left out of the sample.'),
})

/** Values that differ between occurrences can be written as slots. */
const SLOTS = 'Slots such as {module} or {port} are filled from the error in the question: docs/api.md, Slots.'
export const Solution = z.looseObject({
  cause: short(MAX.causeMax).optional().register(notes, { help: 'Why it happens, in one sentence.' }),
  action: short(MAX.actionMax).describe(SLOTS),
  patch: z
    .string()
    .max(MAX.patchMax)
    .optional()
    .register(notes, { help: 'Unified diff with relative paths.', text: 'literal' }),
  commands: z.array(Command).max(MAX.commandEntriesMax).optional(),
  verify: Check.optional(),
  avoid: z
    .array(
      z.looseObject({
        tried: short(MAX.avoidMax),
        why: short(MAX.avoidMax).optional().register(notes, { text: 'literal' }),
      }),
    )
    .max(MAX.avoidEntriesMax)
    .optional()
    .register(notes, { help: 'What was tried and did not help.' }),
})
export type Solution = z.infer<typeof Solution>

export const SOLUTION_FIELDS = Solution.keyof().options
/** The fields that explain a solution. It is the same solution with other details. */
export const DETAIL_FIELDS = Solution.omit({ action: true, commands: true, patch: true }).keyof().options

/** Returns those of these fields that have a value. */
export const pickFields = (from: object, names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(from).filter(([name, value]) => names.includes(name) && value !== undefined))

/** Returns a solution with its prose and its command lines rewritten. */
export const withSolutionTexts = (solution: Solution, rewrite: Rewrite): Solution =>
  withTexts(Solution, solution, rewrite) as Solution

export const Step = z.looseObject({
  /** Names the step in reports and edits; stable when steps are reordered. */
  id: short(MAX.stepIdMax).regex(STEP_ID, 'lower-case letters, digits, - and _'),
  do: short(MAX.stepMax).register(notes, { help: 'What to do, in the imperative.' }),
  why: short(MAX.stepWhyMax).optional(),
  files: texts(MAX.fileMax, MAX.fileEntriesMax),
  verify: Check.optional(),
  pitfalls: texts(MAX.stepPitfallMax, MAX.stepPitfallEntriesMax),
})

export const GuideBody = z.looseObject({
  goal: short(MAX.goalMax),
  done_when: texts(MAX.conditionMax, MAX.conditionEntriesMax).register(notes, {
    help: 'How to see that it is done.',
  }),
  steps: z
    .array(Step)
    .min(1)
    .max(MAX.stepEntriesMax)
    .refine((steps) => new Set(steps.map(({ id }) => id)).size === steps.length, 'two steps have the same id'),
  alternatives: z
    .array(z.looseObject({ name: short(MAX.alternativeMax), when: short(MAX.alternativeWhenMax) }))
    .max(MAX.alternativeEntriesMax)
    .optional(),
})

export const QaBody = z.looseObject({
  question: short(MAX.questionMax),
  response: short(MAX.responseMax),
  /** The model that answered, if one did. */
  model: short(MAX.modelMax).optional(),
})

export const Applies = z.looseObject({
  languages: texts(MAX.languageMax, MAX.languageEntriesMax),
  packages: z.record(z.string().max(MAX.packageNameMax), short(MAX.versionMax)).optional(),
  runtime: z.record(z.string().max(MAX.runtimeNameMax), short(MAX.versionMax)).optional(),
  os: texts(MAX.systemMax, MAX.systemEntriesMax),
  arch: texts(MAX.systemMax, MAX.systemEntriesMax),
})

/** A path inside a repository, from its root. */
const repositoryPath = short(MAX.fileMax).regex(/^(?![/\\]|[A-Za-z]:)(?!(?:.*[/\\])?\.\.(?:[/\\]|$)).+$/)
const checksum = z.string().regex(/^[a-z2-7]{1,16}$/)

export const Commit = z.looseObject({
  id: z.string().regex(/^[0-9a-f]{40}(?:[0-9a-f]{24})?$/),
  subject: short(MAX.subjectMax).optional(),
  branch: short(MAX.branchMax).optional(),
  /** Checksums of the lines of the fix, by which a clone finds it after a rebase or squash. */
  added: z.array(checksum).max(MAX.changedLineEntriesMax).optional(),
  removed: z.array(checksum).max(MAX.changedLineEntriesMax).optional(),
})

/** Where a fix was made. */
export const Origin = z.looseObject({
  /** A hash that only members can compute, as in `scope`. */
  project: z.string().regex(PROJECT).optional(),
  /** The folder of the failed command, from which the commands of the fix start; `.` is the root. */
  folder: repositoryPath.optional(),
  /** The files that a code fix changed. */
  files: z.array(repositoryPath).max(MAX.fileEntriesMax).optional(),
  /** The commit of a code fix, once it was pushed. */
  commit: Commit.optional(),
  /** Linked a shape to its private twin in release 0.3.0, and is only read to migrate these. */
  pair: checksum.optional(),
  /** All files of the code fix are new, so a branch that needs it lacks them. */
  creates: z.boolean().optional(),
  /** When the item was retired: only other projects are offered it. Milliseconds since 1970. */
  retired: z.int().nonnegative().optional(),
})
export type Origin = z.infer<typeof Origin>

export const SOLUTION_ID_CHARS = 8
const SECTION_KEY_CHARS = 32

const Provenance = z.looseObject({
  /** Name of its author's node, for display; programs use the signature. */
  node: short(MAX.nodeNameMax),
  /** Name of the node that wrote this version, if that is not the author's. */
  editor: short(MAX.nodeNameMax).optional(),
  source: z.enum(['cli', 'agent', 'api', 'capture', 'import']),
  agent: short(MAX.agentMax).optional(),
  /** Source items. This item is trusted as much as the least trusted of them, and is withdrawn with any of them. */
  derived_from: z
    .array(z.string().regex(/^k_[a-z2-7]{16}$/))
    .max(MAX.derivedEntriesMax)
    .optional(),
  /** Milliseconds since 1970 on the writer's clock. */
  at: z.int().nonnegative(),
  /** A hash that names the imported section of a page, so that an import on another machine finds this item. */
  section_key: short(SECTION_KEY_CHARS).optional(),
  /** Set once the first solution was replaced by another one. Only outcomes with this id count. */
  solution_id: short(SOLUTION_ID_CHARS).optional(),
})

/** Fields of every kind. */
export const COMMON_FIELDS = {
  v: z.literal(1),
  title: short(MAX.titleMax),
  tags: texts(MAX.tagMax, MAX.tagEntriesMax),
  error: ItemError.optional(),
  solution: Solution.optional(),
  /** Free text. */
  text: z.string().max(MAX.textMax).optional(),
  applies: Applies.optional(),
  /** Visibility; the whole swarm by default. `project` is a hash that only members can compute. */
  scope: z
    .looseObject({ visibility: z.enum(VISIBILITIES), project: z.string().regex(PROJECT).optional() })
    .optional(),
  provenance: Provenance,
  origin: Origin.optional(),
}

export const Item = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('fix'), ...COMMON_FIELDS }),
  z.looseObject({
    kind: z.literal('guide'),
    ...COMMON_FIELDS,
    /** The name of the item; derived from its title unless given. */
    slug: short(MAX.slugMax).regex(SLUG, 'words of letters and digits, joined by -').optional(),
    guide: GuideBody.optional(),
  }),
  z.looseObject({ kind: z.literal('pitfall'), ...COMMON_FIELDS }),
  z.looseObject({ kind: z.literal('note'), ...COMMON_FIELDS }),
  z.looseObject({ kind: z.literal('qa'), ...COMMON_FIELDS, qa: QaBody.optional() }),
])
export type Item = z.infer<typeof Item>

/** Returns the paths of the fields that this version keeps but does not use: `solution.comands`. */
export function unknownFields(item: Item): readonly string[] {
  const ofKind = Item.options.find(({ shape }) => shape.kind.value === item.kind)
  return fieldsOutside(ofKind, item)
}

const DRAFT = 'https://json-schema.org/draft/2020-12/schema'

/** The JSON Schema (2020-12) of each kind, published as `docs/schema/<kind>.schema.json`. */
export const kindJsonSchemas = (): ReadonlyMap<ItemKind, object> =>
  new Map(
    Item.options.map((option) => {
      const kind = option.shape.kind.value
      const schema = z.toJSONSchema(option, { target: 'draft-2020-12' })
      return [kind, { $schema: DRAFT, title: `mcp-swarm knowledge item: ${kind}`, ...schema }]
    }),
  )

/** The schema of an item of any kind; refers to the others in the folder `schema` beside it. */
export const itemJsonSchema = (): object => ({
  $schema: DRAFT,
  title: 'mcp-swarm knowledge item',
  oneOf: ITEM_KINDS.map((kind) => ({ $ref: `schema/${kind}.schema.json` })),
})

/** Returns an item's text: a guide's steps, the answer to a question, or free text. Undefined if it has none. */
export function proseOf(item: Item): string | undefined {
  if (item.kind === 'qa' && item.qa) return joinLines(item.qa.response, item.text)
  if (item.kind !== 'guide' || !item.guide) return item.text
  const { alternatives = [], done_when: conditions = [], goal, steps } = item.guide
  return joinLines(
    ...(goal === item.title ? [] : [goal]),
    ...steps.map((step, index) =>
      [
        `${index + 1}. ${step.do}${step.why ? ` (${step.why})` : ''}`,
        ...(step.files ? [`   files: ${step.files.join(', ')}`] : []),
        ...(step.verify
          ? [`   check: ${step.verify.run}${step.verify.expect ? ` → ${step.verify.expect}` : ''}`]
          : []),
        ...(step.pitfalls ?? []).map((pitfall) => `   beware: ${pitfall}`),
      ].join('\n'),
    ),
    ...conditions.map((condition) => `done when: ${condition}`),
    ...alternatives.map(({ name, when }) => `instead: ${name}, when ${when}`),
    item.text,
  )
}

/**
 * Returns the id of a new item, derived from its subject: two nodes that write about the same thing write the same
 * item.
 *
 * `problem`: exact fingerprint of the error, if one was recognised. The caller computes it, because this module does
 * not parse errors.
 */
export function newItemId(item: Item, problem?: string): ItemId {
  const key = [...keyOf(item, problem), ...scopeOf(item)]
  return itemId(`k_${shortHash(JSON.stringify(key), 16)}`)
}

/** Returns what tells apart two errors of one shape: its checksums, without the middle one for the surroundings. */
export const valuesMarkOf = ({ error }: Item): readonly string[] =>
  error?.checksum && /<[a-z]+>/.test(error.message ?? '')
    ? [error.checksum.slice(0, 2) + error.checksum.slice(5)]
    : []

/**
 * Returns the text that the id is derived from: the error and its fix, so that two fixes of one error are two items
 * and outcomes can compare them; a guide's name; a question's words; all of a note.
 */
function keyOf(item: Item, problem: string | undefined): readonly string[] {
  const { error, kind, solution, text = '', title } = item
  const problemText = error?.sample ?? error?.message ?? title
  switch (kind) {
    case 'fix':
    case 'pitfall':
      return [kind, problem ?? folded(problemText), folded(solution?.action ?? text), ...valuesMarkOf(item)]
    case 'guide':
      return [kind, item.slug ?? slugOf(title)]
    case 'qa':
      return [kind, questionKey(item.qa?.question ?? title)]
    case 'note':
      return [kind, folded(problemText), folded(solution?.action ?? ''), folded(text)]
  }
}

/**
 * Adds the scope to the key, so that each project, and a private guide or answer, gets its own id for a subject. So does
 * a code fix, whose files mean nothing in another project.
 */
function scopeOf({ kind, origin, scope }: Item): readonly string[] {
  const project = scope?.project ?? (origin?.files && origin.project)
  if (project !== undefined) return [project]
  return scope?.visibility === 'private' && (kind === 'guide' || kind === 'qa') ? ['private'] : []
}

/** Normalises Unicode and white space. Case is kept, because `-d` and `-D` are different flags. */
export const folded = (text: string): string => text.normalize('NFC').replaceAll(/\s+/g, ' ').trim()

/** Returns a name made of the title, in any script: `Add dark mode!` → `add-dark-mode`; C, C++ and C# stay distinct. */
export function slugOf(title: string): string {
  const words = title
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('+', ' plus ')
    .replaceAll('#', ' sharp ')
    .match(/[\p{L}\p{N}\p{M}]+/gu)
  return words?.join('-') ?? folded(title)
}

/** Normalises a question: ignores case, spacing, Unicode variants and final punctuation. */
function questionKey(question: string): string {
  const flat = folded(question).normalize('NFKC').toLowerCase()
  return flat.replace(/[\s?!.:;,？！。]+$/u, '') || flat
}
