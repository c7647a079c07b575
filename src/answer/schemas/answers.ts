import { z } from 'zod'
import { type ItemId, type NodeId, VISIBILITIES } from '../../common/index.ts'
import { answerFields, GuideBody, Origin, Risk, Solution as StoredSolution, Step } from '../../knowledge/index.ts'
import { ITEM_STATES } from '../../knowledge/trust/index.ts'
import { Precedent, RepositoryFacts } from './precedent.ts'
import { Upgrade } from './upgrade.ts'

/*
 * Schemas of the answers to knowledge requests. The engine's types, the OpenAPI document and the command line's types
 * are all derived from them.
 */

/** The type of a declared answer, deeply readonly. */
export type DeepReadonly<Value> = unknown extends Value
  ? Value
  : Value extends string | number | boolean | null | undefined
    ? Value
    : Value extends readonly (infer One)[]
      ? readonly DeepReadonly<One>[]
      : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> }

/** An array of objects with this shape. */
export const list = <Shape extends z.core.$ZodLooseShape>(shape: Shape): z.ZodArray<z.ZodObject<Shape>> =>
  z.array(z.object(shape))
export const count = z.int().min(0)
/** Milliseconds since 1970. */
export const millis = z.int()
export const itemId = z.string().regex(/^k_[a-z2-7]{16}$/) as unknown as z.ZodType<ItemId>
export const version = z.string().regex(/^[0-9a-f]{16}$/)
const nodeId = z.string() as unknown as z.ZodType<NodeId>

const texts = z.array(z.string())
/** Standing of an author on this node; `new` is a guest. */
export const standing = z.enum(['local', 'same-owner', 'member', 'new', 'quarantined', 'blocked', 'withdrawn'])
/** `known`: the same problem. `unconfirmed`: the same, without a confirmation yet. `similar`: compare `differs`. */
const band = z.enum(['known', 'unconfirmed', 'similar'])
const doubt = z
  .enum(['failed', 'guest'])
  .optional()
  .describe(
    '`failed`: it failed for this owner, failed for members and never worked, or failed for two since it last worked. `guest`: a guest wrote it, and it is not confirmed.',
  )
const level = z.enum(['exact', 'near', 'lexical'])
const foundBy = z.enum(['exact', 'near', 'lexical', 'none'])

export const Solution = z.object(answerFields(StoredSolution.shape))

/** Summary of the outcomes reported for an item. */
export const Evidence = z.object({
  text: z.string().nullable().describe('A short summary; null if there are no reports.'),
  tried: count,
  worked: count,
  partly: count,
  people: count.describe('Number of owners, not nodes.'),
  inapplicable: count,
  newcomers: z
    .object({ tried: count, worked: count, partly: count, people: count })
    .describe('Reports of guests, which neither confirm nor remove an item.'),
  verified: millis.nullable().describe('The latest success with a checked exit code.'),
})
export type Evidence = DeepReadonly<z.output<typeof Evidence>>

/** This node's judgement of an item. */
export const ItemTrust = z.object({
  state: z.enum(ITEM_STATES),
  why: z.string().nullable(),
  author: standing,
  belief: z.number(),
  confirmed: z.boolean(),
  failed: z.literal(true).optional().describe('It is reported to fail: in an answer, its `doubt` is `failed`.'),
  folded: z.literal(true).optional().describe('Another item was folded into it.'),
  evidence: Evidence,
  notes: list({ by: z.string().nullable(), result: z.string(), note: z.string(), at: millis })
    .optional()
    .describe('The newest notes of members who tried the item.'),
})
export type ItemTrust = DeepReadonly<z.output<typeof ItemTrust>>

const { commit, files, folder, project } = answerFields(Origin.shape)

const FixOrigin = z.object({
  here: z.literal(true).optional().describe("It comes from the asker's project."),
  project: project.describe('The hash of another project that it comes from.'),
  name: z.string().optional().describe('The name of its project, if the asker has a clone of it.'),
  folder,
  files,
  commit,
  applied: z.boolean().optional().describe("Whether the asker's files have the change of the commit."),
  changes: z.string().optional().describe("The lines of the fix, read from a clone on the asker's machine."),
})

export const Fix = z.object({
  id: itemId,
  title: z.string(),
  match: level,
  /** Likelihood that both problems are the same. Equal on every node. */
  confidence: z.number().min(0).max(1),
  /** Credibility of the item on this node. Fixes are ordered by confidence times belief. */
  belief: z.number().min(0).max(1),
  band,
  why: texts,
  /** Differences between this error and that of the fix. */
  differs: texts,
  solution: Solution.optional(),
  pitfall: z.literal(true).optional().describe('It says what not to do.'),
  starter: z.literal(true).optional().describe('Built into the program, not shared by a node.'),
  file: z
    .string()
    .optional()
    .describe("The page of the asker's checkout that has it, under the heading `title`. No item has its id."),
  general: z
    .literal(true)
    .optional()
    .describe('General advice: built in, for a message with many causes. It is never known.'),
  adapted: z
    .object({ from: z.string(), to: z.string(), action: z.string() })
    .optional()
    .describe(
      '`solution` was adapted: it has `to`, from this error, in place of `from`; the original action is given too.',
    ),
  text: z.string().optional(),
  passage: z.string().optional().describe('For a long note: the part of `text` that has most words of the question.'),
  /** Destructive commands anywhere in the item, as this node judges them. */
  destructive: texts,
  /** Reasons why the text seems to instruct agents. Such an item is never offered as known. */
  suspicious: texts,
  overwrites: texts.optional().describe("Existing files in the asker's folder that its commands would overwrite."),
  origin: FixOrigin.optional(),
  only_for: z.string().optional().describe('The systems and versions that the item applies to, in words.'),
  from: z.object({ node: z.string(), id: nodeId.optional(), at: millis, editor: z.string().optional() }),
  visibility: z.enum(['private', 'project']).optional().describe('Who can see it; missing if everyone can.'),
  /** Standing of the author, or the lowest standing among the authors of the items it was derived from. */
  trust: standing,
  doubt,
  failure_note: z.string().optional().describe('The newest note of a member for whom it failed.'),
  /** Number of conflicting versions: see `conflicts`. */
  copies: count,
  /** Shortened to fit a token limit: only the text is always present. */
  evidence: Evidence.partial().required({ text: true }),
})
export type Fix = DeepReadonly<z.output<typeof Fix>>

export const behind = count
  .optional()
  .describe('Number of changes on other nodes, or in a backup being restored, that this node lacks.')

export const stalled = z
  .boolean()
  .optional()
  .describe('True if those changes cannot arrive, because this node cannot write, as on a full disk.')

export const unindexed = count
  .optional()
  .describe(
    'Number of stored changes that cannot be found yet, if the search index is far behind or cannot be written.',
  )

const limits = {
  receipt: z.string().nullable().describe('Use it to report an outcome; null if nothing was shown.'),
  omitted: texts.optional().describe('Parts left out so that the answer fits `max_tokens`.'),
  behind,
  stalled,
  unindexed,
  nodes: list({ id: nodeId, name: z.string(), found: count, ms: count })
    .optional()
    .describe('Nodes that searched, with their number of matches and milliseconds.'),
  recalled: list({ question_id: z.string(), question: z.string(), score: z.number() })
    .optional()
    .describe("Similar past questions from this node's memory."),
}

const TestVerdict = z.object({
  name: z.string(),
  verdict: z
    .enum(['new', 'before', 'flaky', 'here', 'unknown'])
    .describe('What earlier runs say: see docs/tests.md.'),
  message: z.string().describe('The first line of its error.'),
  why: z.string().optional().describe('The evidence, in words.'),
  excused: z.literal(true).optional().describe("It has also failed without the asker's change, or passes elsewhere."),
  proven: z.literal(true).optional().describe('The evidence is an experiment of `mcp-swarm why`.'),
  seen: z
    .object({ by: z.string(), at: z.string(), commit: z.string() })
    .optional()
    .describe('The run that shows it.'),
  commits: z
    .array(z.string())
    .optional()
    .describe('The commits between its last pass and its first failure, the newest first.'),
  mended: z.string().optional().describe('A later commit of the default branch at which it passes.'),
  differences: z
    .array(z.string())
    .optional()
    .describe('For `here`: what differs from the machine on which it passes.'),
  job: z.string().optional().describe("Its job, in a build's log."),
})
export type TestVerdict = DeepReadonly<z.output<typeof TestVerdict>>

const OneAnswer = z.object({
  verdict: z
    .enum(['known', 'possible', 'nothing'])
    .describe('`known`: a known fix is included. `possible`: one of them may be about the same problem.'),
  match: foundBy,
  problem: z
    .object({
      tool: z.string().nullable(),
      type: z.string().nullable(),
      code: z.string().nullable(),
      message: z.string(),
    })
    .nullable()
    .describe('Null if no error was found in the text.'),
  elsewhere: z
    .object({ nodes: count, ago_s: count })
    .optional()
    .describe(
      'If nothing is known: number of other nodes that were asked about the same error in the last day, and seconds since the last question.',
    ),
  lease: z
    .object({ node: z.string(), ago_s: count, solved: z.boolean(), text: z.string() })
    .optional()
    .describe(
      'Without a known fix: the node that hit this error first and is working on it. `ago_s` counts from then or, if `solved`, from when its command passed again.',
    ),
  since: z.string().optional().describe('The state from which `differences` count.'),
  upgrade: Upgrade.optional(),
  differences: texts.optional().describe('What has changed since the command passed, the likeliest cause first.'),
  notes: list({ kind: z.string(), text: z.string() })
    .optional()
    .describe('Findings of one line, such as the `way` that works here.'),
  tests: z.array(TestVerdict).optional().describe('The failed tests of the output, or its diagnostics.'),
  notLoaded: texts.optional().describe('Files whose tests did not run, because they failed to load.'),
  fixes: z.array(Fix),
  /** Further fixes that matched. */
  more: count,
  others: list({ id: itemId, problem: z.string(), fix: z.string() })
    .optional()
    .describe(
      'Further matches in short form, if `max_tokens` has no room for them in `fixes`. `more` counts them too.',
    ),
  held: count.optional().describe("Number of guests' items about this problem that wait for review."),
  /** Fixes of this problem that failed too often. */
  avoid: list({ item: itemId, tried: z.string(), evidence: z.string().nullable() }).optional(),
  ...limits,
})

export const Answer = OneAnswer.extend({
  also: z
    .array(OneAnswer.pick({ verdict: true, match: true, problem: true, fixes: true, more: true, receipt: true }))
    .optional()
    .describe('Other errors of the text that have a known fix.'),
})
export type Answer = DeepReadonly<z.output<typeof Answer>>
export type FailedAttempt = NonNullable<Answer['avoid']>[number]
export type AskedNode = NonNullable<Answer['nodes']>[number]

const FoundGuide = Fix.omit({
  adapted: true,
  file: true,
  passage: true,
  copies: true,
  failure_note: true,
  origin: true,
  overwrites: true,
}).extend({
  copies: count.optional().describe('Number of conflicting versions; missing if there are none.'),
  goal: z.string(),
  done_when: texts,
  steps: list({ n: z.int(), ...answerFields(Step.shape) }),
  of: count.describe('Number of steps.'),
  alternatives: answerFields(GuideBody.shape).alternatives,
})

export const GuideAnswer = z.object({
  match: foundBy,
  precedent: Precedent.optional(),
  facts: RepositoryFacts.optional(),
  guide: FoundGuide.nullable(),
  others: list({ id: itemId, title: z.string(), confidence: z.number(), band, starter: Fix.shape.starter }),
  page: z
    .object({
      id: itemId.optional().describe('The note of the team; missing for a page of the checkout.'),
      file: z.string().optional().describe("The page of the asker's checkout."),
      title: z.string(),
      passage: z.string(),
      fits: z.boolean().describe('It is about the goal, so no built-in guide is shown.'),
      destructive: texts.optional(),
      suspicious: texts.optional(),
    })
    .optional()
    .describe(
      "The page of the checkout, or else the team's note, that fits the goal best, unless a guide of the team is known.",
    ),
  draft: z
    .object({
      model: z.string(),
      steps: list({
        do: z.string(),
        why: z.string().optional(),
        run: z.string().optional(),
        risk: Risk.optional(),
      }),
    })
    .optional()
    .describe('Steps written by a language model for a goal without a guide; no person has checked them.'),
  ...limits,
})
export type GuideAnswer = DeepReadonly<z.output<typeof GuideAnswer>>
export type FoundGuide = NonNullable<GuideAnswer['guide']>
export type DraftedGuide = NonNullable<GuideAnswer['draft']>

const redacted = list({ kind: z.string(), count }).describe('Secrets that were removed.')
export const Shared = z.object({
  id: itemId,
  duplicate: z.boolean().describe('The item was known; nothing was written.'),
  updated: z.boolean().optional().describe('The item existed, and this is its new version.'),
  note: z
    .string()
    .optional()
    .describe("Says that a guest's version is only a proposal, or that a private one was replaced."),
  unsaved: texts.optional().describe('Fields that differ from the known fix, and were not saved.'),
  visibility: z.enum(VISIBILITIES),
  redacted,
  shortened: list({ field: z.literal('error'), kept: count, of: count })
    .optional()
    .describe('Terminal text that was shortened, in characters.'),
  near: list({ id: itemId, title: z.string(), action: z.string(), confidence: z.number() })
    .optional()
    .describe('Known fixes of the same problem.'),
  /** This node has a newer version or deletion of an imported item; nothing was written. */
  kept: z.boolean().optional().describe('With the source `import` or `capture`: the item was deleted, and stays so.'),
})
export type Shared = DeepReadonly<z.output<typeof Shared>>
export type SimilarItem = NonNullable<Shared['near']>[number]

/** Result of a change. */
export const Changed = z.object({
  id: itemId,
  /** The new version, or the current one if nothing was written. */
  version,
  /** False when the item had this text already. */
  changed: z.boolean(),
  deleted: z.boolean(),
  /** The replaced versions, the current one first. */
  follows: z.array(version),
  visibility: z.enum(VISIBILITIES),
  redacted,
  /** True if the new version is the current one. False for a guest's change to another node's item. */
  counts: z.boolean(),
  /** Conflicting versions that remain. */
  others: z.array(version),
  /** A note for the author; null for most changes. */
  note: z.string().nullable(),
})
export type Changed = DeepReadonly<z.output<typeof Changed>>

/** A version without its text. */
export const VersionHead = z.object({
  version,
  /** Time by the author's clock. */
  at: millis,
  by: z.object({ node: nodeId, name: z.string().nullable(), standing }),
  /** Null for a deletion and for an unreadable version, like `agent` and `title`. */
  source: z.string().nullable(),
  agent: z.string().nullable(),
  title: z.string().nullable(),
  /**
   * created: the first known one. merged: it replaces several. restored: it has the text of an earlier version, or
   * replaces a deletion. confirmed: it repeats the text before it. published: more people may see it.
   */
  change: z.enum(['created', 'edited', 'merged', 'restored', 'confirmed', 'published', 'deleted']),
  /** Set on a deletion by `knowledge fold`: the item that stays. */
  folded_into: z.string().optional(),
  /** Set on a version that dismisses a guest's proposal: the version of that proposal. */
  dismissed: z.string().optional(),
  /** The versions that this one replaced directly, as far as it names them. */
  follows: z.array(version),
  /** present: the current version on this node. other: a conflicting version. past: a replaced version. */
  state: z.enum(['present', 'other', 'past']),
  /** The version stays on this node. */
  private: z.boolean(),
})
export type VersionHead = DeepReadonly<z.output<typeof VersionHead>>

/** Id of a node, or an owner with all their nodes. */
export const Author = z.object({ author: z.string(), name: z.string().nullable() })
export type Author = DeepReadonly<z.output<typeof Author>>

/** A recorded outcome. `trust` is the item's verdict including that outcome. */
export const Reported = z.object({
  id: z.string(),
  item: itemId,
  result: z.string(),
  trust: ItemTrust,
  note: z.string().optional().describe('Why the report counts differently.'),
})
export type Reported = DeepReadonly<z.output<typeof Reported>>

export const OwnOutcome = z.object({ outcome: z.object({ result: z.string(), at: millis }).nullable() })
export type OwnOutcome = DeepReadonly<z.output<typeof OwnOutcome>>

/** `name` null: the node is not in the roster any more. */
export const Named = z.object({ id: nodeId, name: z.string().nullable() })
export type Named = DeepReadonly<z.output<typeof Named>>
const ConnectedMember = Named.extend({ connected: z.boolean() })

export const Erased = z.object({
  id: itemId,
  /** False if there was nothing left to erase. */
  changed: z.boolean(),
  /** True if this node has a private copy. */
  kept: z.boolean(),
  /** Nodes that have not erased it yet, this one included. */
  pending: z.array(ConnectedMember),
  /** A note for the caller; null for most erasures. */
  note: z.string().nullable(),
})
export type Erased = DeepReadonly<z.output<typeof Erased>>

/** The leadership as a node knows it. */
export const LeaderView = z.object({
  leader: Named.nullable(),
  /** Why there is no leader, or why the Raft group makes no progress. */
  reason: z.string().nullable(),
  recover_on: Named.nullable().describe(
    'The node on which `mcp-swarm recover` helps if the missing voters are lost.',
  ),
  /** `none`: not in the Raft group yet. */
  seat: z.enum(['voter', 'standby', 'observer', 'none']),
  state: z.enum(['follower', 'pre-candidate', 'candidate', 'leader', 'none']),
  term: count,
  voted_for: Named.nullable(),
  /** Null for nodes that receive no heartbeats. */
  last_heartbeat_ms: z.number().nullable(),
  elections: z.object({ started: count, won: count, seen: count }),
  voters: z.array(ConnectedMember),
  standbys: z.array(ConnectedMember),
  members: count,
  lineage: z.string().nullable(),
  generation: count,
  frozen: z.boolean(),
  commit: count,
  applied: count,
  topics: z.record(z.string(), z.array(Named)),
  jobs: z.record(z.string(), Named).describe('`horizon`: the node that runs it for all; others: this node.'),
  conflicts: list({ key: z.string(), kept: z.string().nullable(), lost: z.string().nullable() }),
  draining: z.array(Named),
})
export type LeaderView = DeepReadonly<z.output<typeof LeaderView>>

export const SettingView = z.object({
  key: z.string(),
  value: z.unknown().describe('Null if it was never set.'),
  /** For a compare-and-set; `0` for the default. */
  version: z.string(),
  by: nodeId.nullable(),
  at: millis.nullable(),
  /** True if read from this node's copy, which may be stale; otherwise the read is linearizable. */
  local: z.boolean(),
})
export type SettingView = DeepReadonly<z.output<typeof SettingView>>

const adds = list({ name: z.string(), adds: z.number() })
/** Describes how a text was read and matched. */
export const Explanation = z.object({
  recognised: z.boolean().describe('Something in the text looks like an error.'),
  occurrences: list({
    tool: z.string(),
    language: z.string().optional(),
    type: z.string().optional(),
    code: z.string().optional(),
    operation: z.string().optional().describe('The failing call, such as `listen`.'),
    message: z.string(),
    file: z.string().optional(),
    line: z.number().optional(),
    template: z.string(),
    params: list({ kind: z.string(), value: z.string() }).describe('Values of the slots in the template.'),
    role: z.string(),
    span: z.tuple([z.int(), z.int()]).describe('First and last line, counted from 1.'),
    fingerprints: texts,
  }).describe('The primary error first.'),
  environment: list({ name: z.string(), version: z.string() }),
  terms: texts,
  floors: z
    .object({ similar: z.number(), known: z.number() })
    .describe('Lowest confidence of a similar match, and of the same problem.'),
  candidates: list({
    item: itemId,
    title: z.string(),
    kind: z.string(),
    level,
    confidence: z.number(),
    band: z.enum(['known', 'similar']).nullable(),
    belief: z.number(),
    doubt: doubt.describe('Why an item is unconfirmed: it has failed, or a guest wrote it.'),
    believed: z.number().describe('Confidence times belief.'),
    score: z.number().describe('BM25 of the index.'),
    fingerprints: texts,
    weights: adds.describe('Contributions to the confidence, largest first.'),
    /** Always null; kept because clients of release 0.1 read it. */
    reading: adds.nullable(),
    capped: z.boolean().describe('The item is meant for other values than those of this text.'),
    why: texts,
    differs: texts,
    state: z.enum(ITEM_STATES),
    held: z.string().nullable().describe('Why the item is not offered; null when it is.'),
    starter: z.literal(true).optional().describe('Built into the program.'),
  }).describe('Best first.'),
})
export type Explanation = DeepReadonly<z.output<typeof Explanation>>
export type ExplainedCandidate = Explanation['candidates'][number]
