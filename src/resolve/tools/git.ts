import { WEIGHT } from '../occurrence.ts'
import { type ContextReader, continued, findAbove, indexBelow, type Tool } from '../parse/tool.ts'

/** Messages that identify git after `error: `, a label that other programs use too. */
const GIT_MESSAGES =
  'pathspec |did you mean `|src refspec |could not (?:lock config|delete reference)|cannot (?:rebase|pull|lock ref|cherry-pick|revert|stash|spawn|overwrite|update|delete|run|apply|open)|Cannot delete branch|Your local changes to|The following untracked working|Entry .*(?:overwritten|uptodate)|(?:Merging|Committing|Pulling|Cherry-picking|Reverting|Rebasing) is not possible|You have (?:not concluded|unstaged|unmerged)|commit .* is a merge|(?:corrupt )?patch |.*: (?:patch does not apply|already exists in|does not match index)|(?:remote|branch|tag) .*(?:not found|already exists)|No such remote|[Tt]he branch .* is not fully merged|unable to (?:create|write|unlink|read|resolve|delete|push|access)|object file|loose object|bad (?:index|config|ref|tree|object)|RPC failed|server certificate|unknown (?:option|switch) `|gpg failed to sign|you need to resolve|invalid key|dst ref|insufficient permission|submodule |the following files? ha|failed to (?:execute prompt|delete)'

/** A sentence of a server, without its progress and the label of GitLab. */
const HOOK_OUTPUT = /^ {0,4}remote: (?!Resolving deltas)(?:GitLab: )?(\p{L}\S* \S+ \S.{0,300})/u

/** Appends the first sentence that a hook printed. A clear error in the hook's output ranks higher. */
const readRejection: ContextReader = (draft, lines, at) => {
  if (!draft.message.endsWith('hook declined)')) return draft
  const reason = findAbove(lines, at, HOOK_OUTPUT, 4)?.[1]?.trim()
  return { ...draft, message: reason ? `${draft.message}: ${reason}` : draft.message, weight: WEIGHT.weak }
}

/** git and its servers. */
export const git: readonly Tool[] = [
  {
    names: 'git',
    standalone: 'git',
    runsOthers: 'commit push merge rebase am cherry-pick bisect submodule pull clone filter-branch checkout switch',
    isCompiler: true,
    family: 'ssh',
    errors: [
      /^(?<message>CONFLICT \(.*)$/,
      // gpg gives the reason below.
      [/^error: (?<message>gpg failed to sign the data):$/, { weight: WEIGHT.keyword }],
      // The server gives the reason for a rejection; git only reports that it happened.
      [
        /^ {0,4}remote: (?:error: |fatal: |ERROR: )?(?<message>(?:GH\d{3}: )?\S.{0,200}\b(?:denied|not found|removed|violations? found|exceeds|not allowed|protected|suspended|disabled|declined|expired|must)\b.{0,300})$/,
        { weight: WEIGHT.tool + 1 },
      ],
      [/^\s{0,40}! (?<message>\[(?:remote )?rejected\] .*)$/, readRejection],
      [
        /^(?:\*\*\* Please tell me who you are\.|(?:Author|Committer) identity unknown)$/,
        (draft, lines, at) => {
          const last = indexBelow(lines, at, /^fatal: /, 16) ?? at
          return { ...draft, message: 'Please tell me who you are', end: last + 1 }
        },
      ],
      [/^git: '(?<name>[^']{1,100})' is not a git command/, "is not a git command: '$<name>'"],
      /^(?<message>The following paths are ignored by one of your \.gitignore files|There is no tracking information for the current branch)/,
      [/^warning: Not a git repository\. Use --no-index/, 'not a git repository'],
      /^(?<file>[^:]{1,300}):(?<line>\d{1,7}): (?<message>trailing whitespace|new blank line at EOF|leftover conflict marker)\.?$/,
      [/^fatal: (?<message>remote error:) ?$/, continued],
      // Ansible prints `fatal: [host]: FAILED!`.
      /^fatal: (?<message>(?!\[|Could not read from remote|Exiting because|early EOF|fetch-pack|index-pack|[Tt]he remote end|clone of).{3,600})/,
      new RegExp(`^error: (?<message>(?:${GIT_MESSAGES}).{0,400})`),
    ],
    wrappers: [
      /^(?:error: |fatal: )?(?<message>(?:failed to push some refs|Could not read from remote|Exiting because of|Automatic merge failed|could not apply [0-9a-f]+|clone of .* into submodule path|early EOF|fetch-pack: |index-pack failed|[Tt]he remote end hung up|Failed to clone|could not fetch ).*)$/,
    ],
    wording: [
      [/^(CONFLICT \([\w/]{1,30}\): Merge conflict in )(?!')(.{1,300})$/, "$1'$2'"],
      [/^([Cc]ouldn't find remote ref )(?!')(\S{1,300})$/, "$1'$2'"],
      [/^(src refspec )(?!')(\S{1,300})( (?:does not match|matches))/, "$1'$2'$3"],
    ],
  },
]
