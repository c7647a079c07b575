import { WEIGHT } from '../occurrence.ts'
import { type ContextReader, findBelow, type Tool } from '../parse/tool.ts'

/** Reads the reason below dpkg's heading. A script of the package that failed has printed its own error above. */
const readDpkgReason: ContextReader = (draft, lines, at) => {
  const message = draft.message || (/^ (\S.*)/.exec(lines[at + 1] ?? '')?.[1] ?? '')
  const isConsequence = /^$|returned error exit status|^dependency problems/.test(message)
  return {
    ...draft,
    message: message || 'error processing package',
    ...(isConsequence ? { weight: WEIGHT.aside + 1 } : {}),
  }
}

/** Lines of failed downloads above apt's closing line. */
const FETCH_LINES_MAX = 40

/** System package managers. */
export const systems: readonly Tool[] = [
  {
    names: 'apt apt-get aptitude',
    standalone: 'apt apt-get',
    errors: [
      // The warning gives the reason why a repository "is not signed".
      [
        /^W: (?:GPG|OpenPGP signature verification) (?:error|failed): (?:\S{1,300} ){1,3}(?:In)?Release: (?<message>.{3,400})/,
        (draft, lines, at) =>
          findBelow(lines, at + 1, /^E: The repository .* is not signed/, 1) && { ...draft, end: at + 2 },
      ],
      // Before apt 1.1, the reason for this error was a warning.
      [
        /^W: (?<message>Failed to fetch .{3,400})/,
        (draft, lines, at) => findBelow(lines, at + 1, /^E: Some index files /, FETCH_LINES_MAX) && draft,
      ],
      /^E: (?<message>(?!Sub-process |mkinitramfs failure|Unable to (?:correct problems|fetch some)|Some (?:index )?files failed|Couldn't find any package by|Unable to lock directory).{3,400})/,
      /^(?<message>The following packages have unmet dependencies|Do you want to continue\? \[Y\/n\] Abort)/,
    ],
    // These follow the reason: "Unable to locate package" for a name with a dot, or why a lock is refused.
    weak: [/^E: (?<message>(?:Couldn't find any package by|Unable to lock directory) .{3,400})/],
    wrappers: [
      /^E: (?<message>(?:Sub-process \S{1,100} returned an error code|Unable to fetch some archives|Some (?:index )?files failed).*)/,
    ],
    wording: [[/^(Unable to locate package |Invalid operation )(\S{1,200})$/, "$1'$2'"]],
  },
  {
    names: 'dpkg',
    errors: [
      [
        /^dpkg(?:-\w{1,12})?: (?:error: |error processing (?:package |archive )?\S{1,200}(?: \(--\w+\))?:? ?|unrecoverable fatal error, aborting:)(?<message>.{0,300})/,
        readDpkgReason,
      ],
    ],
    wording: [
      [/^(installed |new |old )(\S{1,100})(?= package )/, "$1'$2'"],
      [/(also in package )(\S{1,100}).*/, "$1'$2'"],
    ],
  },
  {
    names: 'dnf yum rpm',
    standalone: 'dnf yum',
    errors: [
      [
        /^(?:Error:)? ?(?<message>Problem(?: \d{1,3})?: conflicting requests)$/,
        (draft, lines, at) => {
          const reason = findBelow(lines, at + 1, /^\s*- (.+)/, 1)?.[1]
          return reason ? { ...draft, message: `${draft.message}: ${reason}` } : draft
        },
      ],
      /^(?:Error: )?(?<message>(?:No match for argument: |Unable to find a match: |No such command: |Problem: |- nothing provides |Cannot find a valid baseurl|Failed to download metadata for repo|No package .{1,80} available|Cannot prepare internal mirrorlist|GPG check FAILED|Cannot retrieve repository).{0,300}?)(?:\. Please use .*)?$/,
    ],
  },
  {
    names: 'apk',
    errors: [
      [
        /^ERROR: (?<message>unable to select packages|unsatisfiable constraints):$/,
        (draft, lines, at) => {
          const [, name, reason = ''] = findBelow(lines, at + 1, /^ {2}(\S{1,200})( \(.{1,40}\))?:$/, 1) ?? []
          const message = `unable to select packages: '${name}'${reason.replace('missing', 'no such package')}`
          return name ? { ...draft, message, end: at + 2 } : draft
        },
      ],
    ],
  },
  {
    names: 'brew',
    standalone: 'brew',
  },
]
