import { type Candidate, isUnixProgram, levelOf, type Problem, related, unpackMeta } from '../resolve/index.ts'

/* Hundreds of fixes quote "No such file or directory", but few of them are for `cat` or a shell. */

/** Reasons that the operating system gives for a file. */
const REASON =
  /(?:: |\()(no such file|permission denied|operation not permitted|(?:not|is) a directory|file exists)(?: or directory)?\)?$/i
/** Tools of the fixes that apply to any program. Those of `shell` are about running a file. */
const GENERAL = /^(?:linux|bash)$/
const reasonOf = (template: string): string | undefined => REASON.exec(template)?.[1]?.toLowerCase()

/**
 * Returns the candidates that can apply to a text with only such a reason, from a Unix program or an unknown one: fixes
 * for the same message, and those for the same reason and that program or any. Other errors keep all candidates.
 */
export function fittingRefusal(problem: Problem, candidates: readonly Candidate[]): readonly Candidate[] {
  const { excerpt, primary } = problem.detail
  const { template = '', tool = '' } = primary ?? {}
  const reason = reasonOf(template)
  const isBare = problem.occurrences.every((one) => (one.tool ? isUnixProgram(one.tool) : one.type === undefined))
  if (reason === undefined || !isBare) return candidates
  // A name and a reason have the template of a missing header, a missing script and much else.
  const isNameOnly = /^<\w+>: [\w ]+$/.test(template)
  const fits = (other: string): boolean =>
    related(tool, other) || (other !== '' && excerpt.includes(other)) || GENERAL.test(other)
  return candidates.filter(({ fingerprints, meta }) => {
    if (fingerprints.some((print) => !isNameOnly || levelOf(print) === 'exact')) return true
    const [theirs] = unpackMeta(meta).faces
    return reasonOf(theirs.template) === reason && fits(theirs.tool)
  })
}
