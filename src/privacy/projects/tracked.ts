import { runGit } from '../../repository/index.ts'
import type { Repository } from '../shape/index.ts'

/** Time limit of a search. What was not found by then counts as private. Milliseconds. */
const SEARCH_MS_MAX = 5_000
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024
/** Texts in one search, and the length of each. */
const TEXTS_MAX = 200
const TEXT_CHARS_MAX = 200
/** Any large repository has a short number somewhere, as in a hash or a lockfile. */
const BY_CHANCE = /^[\d\W]{0,7}$/

/** Searches run one after the other, because each uses all cores. They never reject. */
let lastSearch: Promise<unknown> = Promise.resolve()

/**
 * Calls `make` with what a repository's tracked files and paths contain. It runs twice: the first call only collects the
 * texts that it asks for, so that Git searches once.
 */
export async function withRepository<Made>(root: string, make: (repository: Repository) => Made): Promise<Made> {
  const asked = new Set<string>()
  const first = make({ root, tracks: (text) => asked.add(text) && false })
  const texts = [...asked].filter(
    (text) => text.length <= TEXT_CHARS_MAX && !/[\n\0]/.test(text) && !BY_CHANCE.test(text),
  )
  if (texts.length === 0) return first
  const searched = texts.slice(0, TEXTS_MAX).flatMap((text) => ['-e', text])
  // The index, because the working tree may have a value that was pasted to try something.
  const grep = ['grep', '--cached', '--no-color', '--no-line-number', '--no-column', '-IhowF', ...searched]
  const search = lastSearch.then(() => Promise.all([git(root, grep), git(root, ['ls-files', '-z'])]))
  lastSearch = search.then(() => {})
  const [words, files] = await search
  const [found, paths] = [new Set(words.split('\n')), `/${files.replaceAll('\0', '/\0/')}`]
  // A module is named without its extension.
  const isPath = (text: string): boolean => paths.includes(`/${text}/`) || paths.includes(`/${text}.`)
  const tracked = new Set(texts.filter((text) => found.has(text) || isPath(text)))
  return make({ root, tracks: (text) => tracked.has(text) })
}

/** Returns the output of Git, also if it found nothing or was stopped. A partial clone must not download files for it. */
const git = (root: string, args: readonly string[]): Promise<string> =>
  runGit(root, ['-c', 'core.fsmonitor=false', ...args], {
    env: { ...process.env, GIT_DIR: undefined, GIT_INDEX_FILE: undefined, GIT_NO_LAZY_FETCH: '1' },
    timeout: SEARCH_MS_MAX,
    maxBuffer: OUTPUT_BYTES_MAX,
  }).catch(({ stdout = '' }: { readonly stdout?: string }) => stdout.slice(0, stdout.lastIndexOf('\n') + 1))
