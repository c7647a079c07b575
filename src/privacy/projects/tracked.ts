import { findTrackedTexts } from '../../repository/index.ts'
import type { Repository } from '../shape/index.ts'

/** Texts in one search, and the length of each. */
const TEXTS_MAX = 200
const TEXT_CHARS_MAX = 200
/** Any large repository has a short number somewhere, as in a hash or a lockfile. */
const BY_CHANCE = /^[\d\W]{0,7}$/

/**
 * Calls `make` with what a repository's tracked files and paths contain. It runs twice: the first call only collects the
 * texts that it asks for, so that Git searches once.
 */
export async function searchRepository<Made>(root: string, make: (repository: Repository) => Made): Promise<Made> {
  const asked = new Set<string>()
  const first = make({ root, tracks: (text) => asked.add(text) && false })
  const texts = [...asked].filter(
    (text) => text.length <= TEXT_CHARS_MAX && !/[\n\0]/.test(text) && !BY_CHANCE.test(text),
  )
  if (texts.length === 0) return first
  const tracked = await findTrackedTexts(root, texts.slice(0, TEXTS_MAX))
  return make({ root, tracks: (text) => tracked.has(text) })
}
