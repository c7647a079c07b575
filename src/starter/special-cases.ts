import type { ItemId } from '../common/index.ts'
import { type Candidate, type OccurrenceSummary, type Problem, understand } from '../resolve/index.ts'
import { generalFingerprints } from './general-fixes.ts'

/*
 * Special cases: fixes for one of several causes of a message, such as "No module named 'torch'" while building
 * flash-attn.
 */

interface Conditions {
  readonly names?: readonly string[] | undefined
  readonly near?: string | undefined
}

export interface SpecialCase extends Conditions {
  /** Name-independent fingerprints of the messages to which `names` applies. */
  readonly prints: readonly string[]
}

export const isSpecial = ({ names, near }: Conditions): boolean => names !== undefined || near !== undefined

export function specialCaseOf({
  errors,
  names,
  near,
}: Conditions & { readonly errors: readonly string[] }): SpecialCase {
  const named = errors.map((text) => understand({ text })).filter(({ detail }) => hasName(detail.primary, names))
  return { names, near, prints: [...new Set(named.flatMap(templatesOf))] }
}

/** Returns a function that lists the special cases among the candidates, and those of the error's message. */
export function specialFinder(all: readonly (readonly [id: ItemId, SpecialCase])[]) {
  const byKey = Map.groupBy(
    all.flatMap(([id, { prints }], at) => [id, ...prints].map((key) => ({ at, key }))),
    ({ key }) => key,
  )
  return ({ detail }: Problem, candidates: readonly Candidate[]): typeof all => {
    const keys = [...candidates.map(({ item }) => item), ...detail.prints.keys(), detail.primary?.type ?? '']
    const places = new Set(keys.flatMap((key) => byKey.get(key) ?? []).map(({ at }) => at))
    return all.filter((_, at) => places.has(at))
  }
}

/**
 * Returns how an error relates to a special case. `named`: it has the message with one of the names. `other`: it has
 * another name, or none of the `near` words. `open`: nothing rules the case out.
 */
export function caseOf(problem: Problem, { names, near, prints }: SpecialCase): 'named' | 'open' | 'other' {
  const { excerpt, primary, prints: asked, program } = problem.detail
  if (near !== undefined) {
    const text = `${program.name} ${excerpt}`.toLowerCase()
    if (!near.split('|').some((word) => text.includes(word))) return 'other'
  }
  if (prints.some((print) => asked.get(print)?.at === 0 || print === primary?.type))
    return hasName(primary, names) ? 'named' : 'other'
  const others = prints.flatMap((print) => problem.occurrences[asked.get(print)?.at ?? -1] ?? [])
  return others.length === 0 || others.some((other) => hasName(other, names)) ? 'open' : 'other'
}

const templatesOf = ({ detail }: Problem): readonly string[] =>
  generalFingerprints(
    [...detail.prints].flatMap(([print, { at }]) => (at === 0 ? [print] : [])),
    () => detail.primary?.type,
  )

/** The first value of a message is its subject; later ones say where it was needed. */
function hasName(error: Pick<OccurrenceSummary, 'params'> | null, names: readonly string[] = []): boolean {
  const value = error?.params[0]?.value ?? ''
  return names.some((name) => {
    if (name.startsWith('*')) return value.endsWith(name.slice(1))
    return name.endsWith('*') ? value.startsWith(name.slice(0, -1)) : value === name
  })
}
