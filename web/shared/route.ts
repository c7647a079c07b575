import { computed, signal } from '@preact/signals'
import { confirmed } from './confirm.tsx'

/** Hash of the URL: a path with parameters, so that every view has a link. */
const hash = signal(location.hash)

/** Ticket of the sign-in link that was opened last. */
export const ticket = signal<string | undefined>(undefined)

/** Forms have the attribute `data-unsaved` while they hold changes. */
const hasUnsaved = (): boolean => document.querySelector('[data-unsaved="true"]') !== null
/** Does something that loses unsaved changes, if there are none or the user agrees. */
export function ifDiscarded(leave: () => unknown): void {
  if (hasUnsaved())
    void confirmed('Discard your unsaved changes?', 'Discard', 'danger').then((isAgreed) => isAgreed && leave())
  else leave()
}
addEventListener('beforeunload', (event) => {
  if (hasUnsaved()) event.preventDefault()
})

/** Follows the URL. A sign-in link is removed from the history, and keeps the current screen with its unsaved edits. */
function readHash(): void {
  const found = /^#ticket=([\w-]+)$/.exec(location.hash)?.[1]
  if (found !== undefined) {
    history.replaceState(null, '', hash.value.startsWith('#/') ? hash.value : '#/')
    ticket.value = found
  } else if (location.hash !== hash.value && hasUnsaved()) {
    const wanted = location.hash
    history.pushState(null, '', hash.value)
    ifDiscarded(() => location.replace((hash.value = wanted) || '#'))
  }
  hash.value = location.hash
}
readHash()
addEventListener('hashchange', readHash)

/** A link that was cut off may end in the middle of an escape. */
function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

export const route = computed(() => {
  const [path = '/', query = ''] = hash.value.replace(/^#/, '').split('?')
  const [screen = '', ...rest] = path.split('/').filter(Boolean).map(decoded)
  return { screen, rest, query: new URLSearchParams(query) }
})

export function go(address: string): void {
  location.hash = address
  // The hashchange event comes later.
  readHash()
}

/** The address of the list of items that was shown last, with its search. */
export const lastList = signal('#/knowledge')
