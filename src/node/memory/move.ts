import { sha256 } from '../../common/index.ts'
import type { MemoryStore, StoredVersion, VersionsPage } from './store.ts'

/** Versions read at once. */
const PAGE = 200
/** Size of one write, so that it takes seconds at most. Characters. */
const TAKEN_CHARS = 1024 * 1024
/** Limit of copy rounds. More than one, because other nodes may write to a shared store meanwhile. */
const ROUNDS = 3
/** Differing questions that are reported. */
const NAMED_MAX = 20
/** Enough to distinguish versions, and small enough for a million of them. Hex digits. */
const DIGEST = 24

type Source = Pick<MemoryStore, 'walk'>

export interface MoveCounts {
  /** Versions in the source store, deleted ones included. */
  readonly versions: number
  /** Versions that the target store lacked. */
  readonly added: number
  /** Versions that were read back from the target store and compared. */
  readonly verified: number
  /** Questions that were not copied in full, because the target store has other versions of them; at most 20. */
  readonly differ: readonly string[]
}

/**
 * Copies everything from one store to another, then reads it back and compares each version. Existing versions stay,
 * so an interrupted move can be repeated. Vectors are not copied: the node computes them again. Rejects with the
 * stores' errors.
 */
export async function moveMemories(
  from: Source,
  to: Pick<MemoryStore, 'walk' | 'take'>,
  onProgress: (versions: number) => void = () => {},
): Promise<MoveCounts> {
  let added = 0
  const separate = await separateQuestions(from, to)
  for (let round = 1; ; round++) {
    let taken = 0
    for await (const page of pagesOf(from)) {
      for (const part of partsOf(page.filter(({ questionId }) => !separate.has(questionId))))
        added += await to.take(part)
      onProgress((taken += page.length))
    }
    const there = new Set<string>()
    for await (const page of pagesOf(to)) for (const version of page) there.add(digestOf(version))
    const compared = await comparedWith(there, from)
    if (compared.versions === compared.verified || round === ROUNDS) return { ...compared, added }
  }
}

/**
 * Returns the questions of which the target has a memory that the source never had; the versions of one memory share
 * `created`. Their numbers say nothing about each other, so a copied version or deletion could replace a newer answer.
 */
async function separateQuestions(from: Source, to: Source): Promise<ReadonlySet<string>> {
  const keyOf = ({ created, questionId }: StoredVersion): string => `${created} ${questionId}`
  const unknown = new Map<string, string>()
  for await (const page of pagesOf(to)) for (const version of page) unknown.set(keyOf(version), version.questionId)
  if (unknown.size > 0)
    for await (const page of pagesOf(from)) for (const version of page) unknown.delete(keyOf(version))
  return new Set(unknown.values())
}

async function comparedWith(there: ReadonlySet<string>, from: Source): Promise<Omit<MoveCounts, 'added'>> {
  let versions = 0
  let verified = 0
  const differ = new Set<string>()
  for await (const page of pagesOf(from))
    for (const version of page) {
      versions += 1
      if (there.has(digestOf(version))) verified += 1
      else if (differ.size < NAMED_MAX) differ.add(version.questionId)
    }
  return { versions, verified, differ: [...differ] }
}

async function* pagesOf(store: Source): AsyncGenerator<readonly StoredVersion[]> {
  let after: string | null = null
  do {
    const page: VersionsPage = await store.walk(after, PAGE)
    yield page.versions
    after = page.next
  } while (after !== null)
}

function* partsOf(versions: readonly StoredVersion[]): Generator<readonly StoredVersion[]> {
  let part: StoredVersion[] = []
  let chars = 0
  for (const version of versions) {
    part.push(version)
    chars += version.question.length + version.response.length + (version.context?.length ?? 0)
    if (chars < TAKEN_CHARS) continue
    yield part
    part = []
    chars = 0
  }
  if (part.length > 0) yield part
}

/** Hashes all fields of a version, including `pinned`. */
const digestOf = (version: StoredVersion): string =>
  sha256(JSON.stringify(Object.entries(version).toSorted(([a], [b]) => (a < b ? -1 : 1)))).slice(0, DIGEST)
