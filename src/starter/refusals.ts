import { type Candidate, isUnixProgram, levelOf, type Problem, related, unpackMeta } from '../resolve/index.ts'

/* Hundreds of fixes quote "No such file or directory", but few of them are for `cat` or a shell. */

/** Reasons that the operating system gives for a file. */
const REASON =
  /(?:: |\()(no such file|permission denied|operation not permitted|(?:not|is) a directory|file exists)(?: or directory)?\)?$/i
/** Tools of the fixes that apply to any program. Those of `shell` are about running a file. */
const GENERAL = /^(?:linux|bash)$/
const reasonOf = (template: string): string | undefined => REASON.exec(template)?.[1]?.toLowerCase()

/**
 * Returns the candidates that can apply if a text has only such a reason from a Unix program: fixes for the same reason that are for
 * this program, for any program on Linux, or for the same message. Other errors keep all candidates.
 */
export function fittingRefusal(
  { detail, occurrences }: Problem,
  candidates: readonly Candidate[],
): readonly Candidate[] {
  const { template = '', tool = '' } = detail.primary ?? {}
  const reason = reasonOf(template)
  if (reason === undefined || !occurrences.every((one) => isUnixProgram(one.tool))) return candidates
  const isNameOnly = /^<\w+>: [\w ]+$/.test(template)
  return candidates.filter(({ fingerprints, meta }) => {
    const { template: theirs = '', tool: their = '' } = unpackMeta(meta).faces[0] ?? {}
    if (fingerprints.some((print) => !isNameOnly || levelOf(print) === 'exact')) return true
    return reasonOf(theirs) === reason && (related(tool, their) || GENERAL.test(their))
  })
}
