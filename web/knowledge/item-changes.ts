import { signal } from '@preact/signals'
import type { Lines } from '../../src/answer/render/words.ts'
import { api } from '../shared/api.ts'
import type { Changed, Item, Reply } from '../shared/types.ts'

/** What the page of an item cannot show of its last change. */
export const notes = signal<
  { readonly id: string; readonly lines: Lines; readonly isResolved?: boolean } | undefined
>(undefined)

export const redactedLines = ({ redacted }: Pick<Changed, 'redacted'>): Lines =>
  redacted.map(({ count, kind }) => `redacted: ${count} × ${kind}`)

export const PROPOSAL = 'this node is a guest, so this is a proposal; a member accepts it under Conflicts.'

/** Notes that a change is only a proposal, adopts a guest's item, lost a secret, or resolved a conflict. */
export function noteChange(changed: Changed, before: Item | undefined): void {
  const { counts, follows, id, note } = changed
  // The node's notes name flags of the command line.
  const adopted = before?.trust?.author === 'new' && note?.split('; ')[0]
  const lines = [counts ? adopted : PROPOSAL, ...redactedLines(changed)]
  notes.value = { id, lines, isResolved: counts && follows.length > 1 }
}

/** Restores a version of an item. Throws if `present` is outdated, or if the result is only a guest's proposal. */
export async function restore(id: string, version: string, present: string): Promise<Changed> {
  const request = { body: { version }, headers: { 'if-match': `"${present}"` } }
  const changed = await api<Changed>('POST', `/v1/items/${id}/restore`, request)
  if (!changed.counts) throw new Error(`Not restored yet: ${PROPOSAL}`)
  return changed
}

/** Undoes the deletion of an item, unless that would replace an edit. */
export async function undelete(id: string): Promise<Changed> {
  const { last_text, present, versions } = await api<Reply<'GET /v1/items/:id/versions'>>(
    'GET',
    `/v1/items/${id}/versions`,
  )
  if (last_text === undefined)
    throw new Error('This item was changed or erased meanwhile. Open it to see its versions.')
  if (versions.some(({ state }) => state === 'other'))
    throw new Error('This item has a conflicting version. Open it and choose a version.')
  return restore(id, last_text, present)
}
