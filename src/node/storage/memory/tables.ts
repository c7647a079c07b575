import type { Visibility } from '../../../common/index.ts'
import type { Memory, MemoryAudience, MemoryDraft, StoredVersion } from '../../memory/index.ts'

export type Backend = 'sqlite' | 'postgresql'

/**
 * The columns of a version, with their PostgreSQL types; those with `?` may be null. `realm` says who may see it
 * (`realmOf`). Among the versions of one question in one realm the one with the greatest `rev` is `newest`, so a
 * private version never hides a shared one. Booleans are 0 or 1, and `tags` is JSON.
 */
export const COLUMNS = {
  question_id: 'text',
  rev: 'integer',
  realm: 'text',
  newest: 'integer',
  forgotten: 'integer',
  pinned: 'integer',
  question: 'text',
  response: 'text',
  context: 'text?',
  tags: 'text',
  project: 'text?',
  visibility: 'text',
  model: 'text?',
  tokens: 'bigint?',
  source: 'text',
  agent: 'text?',
  node: 'text',
  created: 'bigint',
  updated: 'bigint',
  content: 'text',
} as const
type ValueOf<Type> = Type extends `${infer Given}?` ? ValueOf<Given> | null : Type extends 'text' ? string : number
export type NewVersion = { -readonly [Column in keyof typeof COLUMNS]: ValueOf<(typeof COLUMNS)[Column]> }

export type VersionRow = NewVersion & { readonly id: number }

/** PostgreSQL accepts neither NUL nor half a surrogate pair in text. */
const asText = (text: string): string => text.replaceAll('\0', '\u{fffd}').toWellFormed()
const maybeText = (text: string | null): string | null => (text === null ? null : asText(text))

/** Returns a memory's realm, the audience that may see it: everyone, a project, or the owner of one node. */
export function realmOf({ node, project, visibility }: Pick<Memory, 'node' | 'project' | 'visibility'>): string {
  if (visibility === 'swarm') return ''
  return visibility === 'project' && project !== null ? `p:${project}` : `n:${node}`
}

export const realmsOf = ({ formerNodes = [], node, projects, seesPrivate }: MemoryAudience): readonly string[] => [
  '',
  ...projects.map((project) => `p:${project}`),
  ...(seesPrivate ? [node, ...formerNodes].map((id) => `n:${id}`) : []),
]

/** The realms that the writer may see, and so may widen or add versions to. */
export const realmsOfWriter = ({ node, project }: MemoryDraft): readonly string[] =>
  realmsOf({ node, projects: project === null ? [] : [project], seesPrivate: true })

/** The first version of a question. */
export const rowOfDraft = (draft: MemoryDraft): NewVersion => {
  const { agent = null, at, context = null, model = null, tags = [], tokens = null, ...given } = draft
  const fields = { rev: 1, forgotten: false, pinned: draft.pinned ?? false, created: at, updated: at }
  return { ...rowOfVersion({ ...given, ...fields, agent, context, model, tags, tokens }), newest: 1 }
}

/** Converts a version from another store. `newest` is set after all versions are imported. */
export const rowOfVersion = (memory: StoredVersion): NewVersion => ({
  question_id: asText(memory.questionId),
  rev: memory.rev,
  realm: asText(realmOf(memory)),
  newest: 0,
  forgotten: Number(memory.forgotten),
  pinned: Number(memory.pinned),
  question: asText(memory.question),
  response: asText(memory.response),
  context: maybeText(memory.context),
  tags: JSON.stringify(memory.tags.map(asText)),
  project: maybeText(memory.project),
  visibility: memory.visibility,
  model: maybeText(memory.model),
  tokens: memory.tokens,
  source: memory.source,
  agent: maybeText(memory.agent),
  node: asText(memory.node),
  created: memory.created,
  updated: memory.updated,
  content: memory.content,
})

export const memoryOf = (row: NewVersion): Memory => ({
  questionId: row.question_id,
  rev: row.rev,
  question: row.question,
  response: row.response,
  context: row.context,
  tags: JSON.parse(row.tags) as readonly string[],
  project: row.project,
  visibility: row.visibility as Visibility,
  model: row.model,
  tokens: row.tokens,
  source: row.source,
  agent: row.agent,
  node: row.node,
  pinned: row.pinned === 1,
  created: row.created,
  updated: row.updated,
  forgotten: row.forgotten === 1,
})
