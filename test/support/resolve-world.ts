import { itemId } from '../../src/common/index.ts'
import { Item } from '../../src/knowledge/index.ts'
import { type Match, type ProblemInput, rank, toDocument, understand } from '../../src/resolve/index.ts'
import { openMemorySearch } from '../../src/node/storage/index.ts'

export const fix = (sample: string, action = 'do the right thing', more: object = {}): Item =>
  Item.parse({
    v: 1,
    kind: 'fix',
    title: 'a fix',
    error: { sample },
    solution: { action },
    provenance: { node: 'a', source: 'cli', at: 0 },
    ...more,
  })

export const note = (error: object, text: string, title = 'a note'): Item =>
  Item.parse({ v: 1, kind: 'note', title, error, text, provenance: { node: 'a', source: 'import', at: 0 } })

/** Returns a function that answers from these items, whose names are their ids. Everything happens at once. */
export function knowing(items: Readonly<Record<string, Item>>): (input: ProblemInput) => readonly Match[] {
  const index = openMemorySearch({ defer: (run) => run() })
  const documents = Object.entries(items).map(([name, item], at) => toDocument(item, itemId(name), at + 1))
  index.index(documents, [], documents.length, () => {})
  return (input) => {
    const problem = understand(input)
    let matches: readonly Match[] = []
    index.find(problem.query, (result) => {
      if (result.ok) matches = rank(problem, result.value)
    })
    return matches
  }
}
