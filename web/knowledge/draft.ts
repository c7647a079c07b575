import { signal } from '@preact/signals'
import { go } from '../shared/route.ts'

/** What a form for a new item begins with. It is not in the address, because an error may contain secrets. */
export interface Draft {
  readonly kind: 'fix' | 'guide' | 'note' | 'qa'
  /** The error of a fix, the goal of a guide, or the question of an answer. */
  readonly about?: string
}

export const draft = signal<Draft>({ kind: 'fix' })

/** Opens the form for a new item. */
export function write(given: Draft): void {
  draft.value = given
  go('/knowledge/new')
}
