import { intersects, validRange } from 'semver'
import { rememberingWeakly } from '../../common/index.ts'
import { rivals } from '../concepts/index.ts'
import { tokensIn } from './words.ts'

/** Versions or ranges by the canonical name of their package. A monorepo may have several of one. */
export type StackVersions = ReadonlyMap<string, readonly string[]>

/** A name with a version: `react@18`, `Tailwind CSS v3`; not the one that an upgrade starts from. */
const VERSIONED =
  /(?<![\w@/.-])([@a-z][\w/.-]{0,60}(?: css)?)(?:@[\^~]?| v?)(\d{1,4}(?:\.\d{1,4})?)(?![\w.]* to )\b/gi

const nameOf = (written: string): string => tokensIn(written).join(' ')

/** Returns the versions that a text names. */
export function versionsIn(text: string): StackVersions {
  const byName = Map.groupBy(text.matchAll(VERSIONED), ([, name = '']) => nameOf(name))
  return new Map(byName.entries().map(([name, all]) => [name, all.flatMap(([, , version]) => version ?? [])]))
}

/** Returns the ranges that a guide needs: those that it declares, and the versions in its title, except a target after "to". */
export function needsOf(
  title: string,
  declared: readonly (readonly [name: string, range: string])[],
): ReadonlyMap<string, string> {
  const inTitle = [...versionsIn(title.replace(/\bto .*/i, ''))].map(
    ([name, all]) => [name, all.join(' || ')] as const,
  )
  return new Map([
    ...inTitle,
    ...declared.map(([name, range]) => [nameOf(name), range.replaceAll(/, */g, ' ')] as const),
  ])
}

/** Says for which packages a guide needs another version than ours. */
export const otherVersions = (ours: StackVersions, needs: ReadonlyMap<string, string>): readonly string[] =>
  [...needs].flatMap(([name, range]) => {
    const versions = ours.get(name)?.filter((version) => validRange(version) !== null) ?? []
    const isOther = validRange(range) !== null && !versions.some((version) => intersects(version, range))
    return versions.length > 0 && isOther ? `it is for ${name} ${range}, not ${versions.join(', ')}` : []
  })

/** Returns the groups of rivals of which a set has a name, each with that name. A goal is compared with every guide. */
const rivalsIn = rememberingWeakly((names: ReadonlySet<string>) =>
  rivals.flatMap((sides) => {
    const name = sides.flat().find((one) => names.has(one))
    return name ? [{ name, sides }] : []
  }),
)

/** Returns the pairs of technologies that exclude each other. */
export const rivalsBetween = (ours: ReadonlySet<string>, theirs: ReadonlySet<string>): ReadonlyMap<string, string> =>
  new Map(
    rivalsIn(theirs).flatMap(({ name: their, sides }) => {
      const our = rivalsIn(ours).find((one) => one.sides === sides)?.name
      const isShared = (side: readonly string[]): boolean =>
        side.some((name) => ours.has(name)) && side.some((name) => theirs.has(name))
      return our && !sides.some(isShared) ? [[our, their] as const] : []
    }),
  )
