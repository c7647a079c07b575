import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'

/** System package managers. */
export const systems: readonly ToolRules[] = [
  {
    names: 'apt apt-get aptitude',
    standalone: 'apt apt-get',
    errors: [
      // The warning gives the reason why a repository "is not signed".
      {
        pattern:
          /^W: (?:GPG|OpenPGP signature verification) (?:error|failed): (?:\S{1,300} ){1,3}(?:In)?Release: (?<message>.{3,400})/,
        block: /^E: The repository /,
        only: [{ below: 1, pattern: /^E: The repository .* is not signed/ }],
        example:
          "W: GPG error: https://packages.shop.example stable InRelease: At least one invalid signature was encountered.\nE: The repository 'https://packages.shop.example stable InRelease' is not signed.",
      },
      // Before apt 1.1, the reason for this error was a warning.
      {
        pattern: /^W: (?<message>Failed to fetch .{3,400})/,
        only: [{ below: 40, pattern: /^E: Some index files / }],
        example:
          'W: Failed to fetch http://a.example/dists/old/Packages  404  Not Found\nE: Some index files failed to download.',
      },
      {
        pattern:
          /^E: (?<message>(?!Sub-process |mkinitramfs failure|Unable to (?:correct problems|fetch some)|Some (?:index )?files failed|Couldn't find any package by|Unable to lock directory).{3,400})/,
        example: 'E: Unable to locate package nope-zz-q',
      },
      {
        pattern:
          /^(?<message>The following packages have unmet dependencies|Do you want to continue\? \[Y\/n\] Abort)/,
        example: 'The following packages have unmet dependencies:',
      },
    ],
    // These follow the reason: "Unable to locate package" for a name with a dot, or why a lock is refused.
    weak: [
      {
        pattern: /^E: (?<message>(?:Couldn't find any package by|Unable to lock directory) .{3,400})/,
        example: "E: Couldn't find any package by regex 'tea1.2'",
      },
    ],
    wrappers: [
      {
        pattern:
          /^E: (?<message>(?:Sub-process \S{1,100} returned an error code|Unable to fetch some archives|Some (?:index )?files failed).*)/,
        example: 'E: Some index files failed to download.',
      },
    ],
    wording: [[/^(Unable to locate package |Invalid operation )(\S{1,200})$/, "$1'$2'"]],
  },
  {
    names: 'dpkg',
    errors: [
      // A script of the package has printed its own error above.
      {
        pattern: /^dpkg: error processing /,
        rank: WEIGHT.aside + 1,
        only: [{ pattern: /^ (?<message>(?:dependency problems|.{1,300} returned error exit status).*)/ }],
        example:
          'dpkg: error processing package tax (--install):\n installed tax package post-installation script subprocess returned error exit status 1',
      },
      {
        pattern:
          /^dpkg(?:-\w{1,12})?: (?:error: |error processing (?:package |archive )?\S{1,200}(?: \(--\w+\))?:? ?|unrecoverable fatal error, aborting:)(?<message>.{0,300})/,
        read: [{ after: /^dpkg.{1,400}:$/, pattern: /^ (?<message>\S.*)/ }],
        example: "dpkg: error: cannot access archive 'nope.deb': No such file or directory",
      },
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
      {
        pattern: /^(?:Error:)? ?(?<message>Problem(?: \d{1,3})?: conflicting requests)$/,
        read: [{ below: 1, pattern: /^\s*- (?<reason>.+)/ }],
        example: ' Problem: conflicting requests\n  - nothing provides oven needed by shop',
      },
      {
        pattern:
          /^(?:Error: )?(?<message>(?:No match for argument: |Unable to find a match: |No such command: |Problem: |- nothing provides |Cannot find a valid baseurl|Failed to download metadata for repo|No package .{1,80} available|Cannot prepare internal mirrorlist|GPG check FAILED|Cannot retrieve repository).{0,300}?)(?:\. Please use .*)?$/,
        example: 'No match for argument: htop',
      },
    ],
  },
  {
    names: 'apk',
    wording: [[/^(unable to select packages: \S{1,200}) \(missing\)$/, '$1 (no such package)']],
    errors: [
      {
        pattern: /^ERROR: (?<message>unable to select packages|unsatisfiable constraints):$/,
        message: "unable to select packages: '$<name>'$<why>",
        only: [{ below: 1, pattern: /^ {2}(?<name>\S{1,200})(?<why> \(.{1,40}\))?:$/ }],
        example: 'ERROR: unable to select packages:\n  python (no such package):',
      },
    ],
  },
  {
    names: 'brew',
    standalone: 'brew',
  },
]
