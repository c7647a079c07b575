import { WARNINGS } from '../common/index.ts'
import { FAILED_BEFORE, hasWhole } from '../resolve/index.ts'
import type { Fix } from './answers/index.ts'

/** Returns the fixes of an answer in the order in which to try them. Some readers see only the first. */
export const inOrderOfUse = (fixes: readonly Fix[]): readonly Fix[] =>
  fixes.length < 2 ? fixes : warningsFirst(surestFirst(fixes))

const commandsOf = ({ solution }: Fix): readonly string[] => solution?.commands?.map(({ run }) => run.trim()) ?? []

/** The places of fixes, from first to last. Within one, the ranking decides. */
const PLACES = [
  'adapted',
  'known',
  'repeated',
  'reported to fail',
  'adapted, unconfirmed',
  'other',
  'failed here',
  'suspicious',
] as const

function surestFirst(fixes: readonly Fix[]): readonly Fix[] {
  const hasExact = fixes.some(({ band, differs }) => band === 'known' && differs.length === 0)
  const byCommands = Map.groupBy(
    fixes.filter(({ band }) => band !== 'similar'),
    (fix) => commandsOf(fix).join('\n') || fix.id,
  )
  /** Untried wordings of the same commands must not hide another fix, nor a failure of these commands. */
  const isRepeated = (fix: Fix): boolean => {
    if (fix.evidence.worked) return false
    const same = byCommands.get(commandsOf(fix).join('\n')) ?? [fix]
    return same.some(({ doubt }) => doubt === 'failed') || same.find(isKnown) !== fix
  }
  const placeOf = (fix: Fix): (typeof PLACES)[number] => {
    const { adapted, band, differs, doubt, suspicious } = fix
    if (band === 'known' && doubt === 'failed') return 'reported to fail'
    if (band === 'known') return adapted && !hasExact ? 'adapted' : isRepeated(fix) ? 'repeated' : 'known'
    if (suspicious.length > 0) return 'suspicious'
    if (differs.includes(FAILED_BEFORE)) return 'failed here'
    return adapted && band === 'unconfirmed' ? 'adapted, unconfirmed' : 'other'
  }
  const places = new Map(fixes.map((fix) => [fix, PLACES.indexOf(placeOf(fix))]))
  return fixes.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0))
}

const isKnown = ({ band }: Fix): boolean => band === 'known'

/** Puts the items that warn of another fix first, and marks that fix. */
export function warningsFirst(fixes: readonly Fix[]): readonly Fix[] {
  const mayWarn = fixes.filter((one) => isKnown(one) && !one.doubt && (one.pitfall || one.solution?.avoid))
  const warnings = mayWarn.filter((one) => fixes.some((fix) => warnsOf(one, fix)))
  const first = warnings.filter((fix) => !warnings.some((one) => warnsOf(one, fix)))
  return [...first, ...fixes.filter((fix) => !first.includes(fix))].map((fix) => {
    const warning = warnings.find((one) => warnsOf(one, fix))
    const note = warning?.pitfall ? WARNINGS.pitfall : WARNINGS.newerFix
    return warning && !fix.differs.includes(note) ? { ...fix, differs: [note, ...fix.differs] } : fix
  })
}

/**
 * Returns whether an item names a command of a fix as the wrong one: a pitfall anywhere, and another fix under `avoid`,
 * if it is newer than the fix and its last verified success.
 */
function warnsOf(warning: Fix, fix: Fix): boolean {
  const { action, avoid = [] } = warning.solution ?? {}
  const isNewer = warning.from.at > Math.max(fix.from.at, fix.evidence.verified ?? 0)
  if (fix.pitfall || !(warning.pitfall || isNewer)) return false
  const avoided = avoid.map(({ tried }) => tried.trim())
  const isAvoided = (run: string): boolean =>
    warning.pitfall
      ? hasWhole([action, warning.text, ...avoided].join('\n'), run.replace(/^(?:sudo|export) /, ''))
      : avoided.some((tried) => tried === run || tried.includes(`\`${run}\``))
  const isNamed = (run: string): boolean => isAvoided(run) && !commandsOf(warning).includes(run)
  const { from = '', to = '' } = fix.adapted ?? {}
  // A fix without commands may have one as its action.
  const runs = commandsOf(fix).length > 0 ? commandsOf(fix) : commandsIn(fix.solution?.action ?? '')
  return runs.some((run) => isNamed(run) || isNamed(run.replaceAll(to, from)))
}

/** Returns what an action says to run: the whole text, or the code after "run". A single word is too common. */
const commandsIn = (action: string): readonly string[] =>
  [action.replace(/^run /i, '').replace(/\.$/, ''), ...(action.match(/(?<=\brun `)[^`]+/gi) ?? [])].filter((one) =>
    /[ /]/.test(one),
  )
