/**
 * A cluster of templates by Drain (He, Zhu, Zheng, Lyu: "Drain: An Online Log Parsing Approach with Fixed Depth
 * Tree", ICWS 2017): they have the same length, the same first words, and most other words in common. A template is
 * compared only with the clusters of its branch of the tree.
 */
export interface Cluster<One> {
  /** Words of the members; `<*>` where they differ. */
  readonly words: readonly string[]
  readonly members: readonly One[]
}

/** Share of words that members of a cluster have in common. */
const SIMILARITY_MIN = 0.7
/** Number of leading words that select the branch. */
const DEPTH = 2
/** Clusters per branch; a template that fits none in a full branch is dropped. */
const CLUSTERS_MAX = 1024
const ANY = '<*>'
const WORDS_MAX = 80

/** Groups templates, in the order of their first members. */
export function clusters<One>(all: Iterable<One>, templateOf: (one: One) => string): readonly Cluster<One>[] {
  const found: { words: string[]; members: One[] }[] = []
  const branches = new Map<string, typeof found>()
  for (const one of all) {
    const words = templateOf(one).split(/\s+/, WORDS_MAX)
    const key = [words.length, ...words.slice(0, DEPTH).map((word) => (/[\d<]/.test(word) ? ANY : word))].join(' ')
    const branch = branches.getOrInsert(key, [])
    const scores = branch.map((cluster) => similarity(cluster.words, words))
    const best = branch[scores.indexOf(Math.max(SIMILARITY_MIN, ...scores))]
    if (best) {
      best.members.push(one)
      best.words = best.words.map((word, at) => (word === words[at] ? word : ANY))
    } else if (branch.length < CLUSTERS_MAX) {
      const cluster = { words, members: [one] }
      branch.push(cluster)
      found.push(cluster)
    }
  }
  return found
}

const similarity = (a: readonly string[], b: readonly string[]): number =>
  a.filter((word, at) => word === b[at]).length / Math.max(1, a.length)
