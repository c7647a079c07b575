/**
 * Drain (He, Zhu, Zheng, Lyu: "Drain: An Online Log Parsing Approach with Fixed Depth Tree", ICWS 2017), over templates:
 * messages of as many words that begin alike and share most of the rest are one cluster. The depth is fixed, so that a
 * message is placed in time linear in its words, however many clusters there are.
 */
export interface Cluster<One> {
  /** Words of the members; `<*>` where they differ. */
  readonly words: readonly string[]
  readonly members: readonly One[]
}

/** Share of words that members of a cluster have in common. */
const SIMILARITY_MIN = 0.7
/** Words by which the tree branches. */
const DEPTH = 2
/** Clusters per branch. */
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
    const branch = branches.get(key) ?? []
    branches.set(key, branch)
    const scores = branch.map((cluster) => likeness(cluster.words, words))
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

const likeness = (a: readonly string[], b: readonly string[]): number =>
  a.filter((word, at) => word === b[at]).length / Math.max(1, a.length)
