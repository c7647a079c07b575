import type { Tool } from '../parse/tool.ts'

/** System package managers. */
export const systems: readonly Tool[] = [
  {
    names: 'apt apt-get aptitude',
    standalone: 'apt apt-get',
    errors: [
      /^E: (?<message>(?!Sub-process |Unable to correct problems|Some index files).{3,400})/,
      /^(?<message>The following packages have unmet dependencies)/,
    ],
    wording: [[/^(Unable to locate package |Invalid operation )(\S{1,200})$/, "$1'$2'"]],
  },
  {
    names: 'dpkg',
    errors: [
      /^dpkg(?:-\w{1,12})?: (?:error: |error processing (?:package|archive) .{1,200}(?: \(--\w+\))?:?|unrecoverable fatal error, aborting:)(?<message>.{0,300})/,
    ],
  },
  {
    names: 'dnf yum rpm',
    standalone: 'dnf yum',
    errors: [
      /^(?:Error: )?(?<message>(?:No match for argument: |Unable to find a match: |No such command: |Problem: |- nothing provides |Cannot find a valid baseurl|Failed to download metadata for repo|No package .{1,80} available|Cannot prepare internal mirrorlist|GPG check FAILED|Cannot retrieve repository).{0,300}?)(?:\. Please use .*)?$/,
    ],
  },
  {
    names: 'brew',
    standalone: 'brew',
  },
]
