import { computed, signal } from '@preact/signals'

/** Hash of the URL: a path with parameters, so that every view has a link. */
const hash = signal(location.hash)
addEventListener('hashchange', () => (hash.value = location.hash))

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
  // An unchanged hash fires no event.
  hash.value = location.hash
}
