import { findTrackedTexts } from '../../repository/index.ts'
import { readPackages } from '../../repository/packages/index.ts'
import { type Repository, withPackages } from '../shape/index.ts'

/** Texts in one search, and the length of each. Ordinary words are not searched for, so a long note has fewer. */
const TEXTS_MAX = 2_000
const TEXT_CHARS_MAX = 200
/** Any large repository has a short number somewhere, as in a hash or a lockfile. */
const BY_CHANCE = /^[\d\W]{0,7}$/

/**
 * Calls `make` with what a repository's tracked files, paths and dependencies contain. It runs twice: the first call only
 * collects the texts that it asks for, so that Git searches once.
 */
export async function searchRepository<Made>(root: string, make: (repository: Repository) => Made): Promise<Made> {
  const dependencies = withPackages({ root, tracks: () => false }, readPackages(root).keys())
  const asked = new Set<string>()
  const first = make({ root, tracks: (text) => dependencies.tracks(text) || (asked.add(text) && false) })
  const texts = [...asked].filter(
    (text) =>
      text.length <= TEXT_CHARS_MAX && !/[\r\n\0]/.test(text) && (!BY_CHANCE.test(text) || /\p{L}/u.test(text)),
  )
  if (texts.length === 0) return first
  const tracked = await findTrackedTexts(root, texts.slice(0, TEXTS_MAX))
  return make({ root, tracks: (text) => dependencies.tracks(text) || tracked.has(text) })
}
