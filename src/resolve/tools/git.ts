import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'

/** Messages that identify git after `error: `, a label that other programs use too. */
const GIT_MESSAGES =
  'pathspec |did you mean `|src refspec |could not (?:lock config|delete reference)|cannot (?:rebase|pull|lock ref|cherry-pick|revert|stash|spawn|overwrite|update|delete|run|apply|open)|Cannot delete branch|Your local changes to|The following untracked working|Entry .*(?:overwritten|uptodate)|(?:Merging|Committing|Pulling|Cherry-picking|Reverting|Rebasing) is not possible|You have (?:not concluded|unstaged|unmerged)|commit .* is a merge|(?:corrupt )?patch |.*: (?:patch does not apply|already exists in|does not match index)|(?:remote|branch|tag) .*(?:not found|already exists)|No such remote|[Tt]he branch .* is not fully merged|unable to (?:create|write|unlink|read|resolve|delete|push|access)|object file|loose object|bad (?:index|config|ref|tree|object)|RPC failed|server certificate|unknown (?:option|switch) `|gpg failed to sign|you need to resolve|invalid key|dst ref|insufficient permission|submodule |the following files? ha|failed to (?:execute prompt|delete)'

/** git and its servers. */
export const git: readonly ToolRules[] = [
  {
    names: 'git',
    standalone: 'git',
    runsOthers: 'commit push merge rebase am cherry-pick bisect submodule pull clone filter-branch checkout switch',
    isCompiler: true,
    family: 'ssh',
    errors: [
      { pattern: /^(?<message>CONFLICT \(.*)$/, example: 'CONFLICT (content): Merge conflict in f' },
      // gpg gives the reason below.
      {
        pattern: /^error: (?<message>gpg failed to sign the data):$/,
        rank: WEIGHT.keyword,
        example: 'error: gpg failed to sign the data:',
      },
      // The server gives the reason for a rejection; git only reports that it happened.
      {
        pattern:
          /^ {0,4}remote: (?:error: |fatal: |ERROR: )?(?<message>(?:GH\d{3}: )?\S.{0,200}\b(?:denied|not found|removed|violations? found|exceeds|not allowed|protected|suspended|disabled|declined|expired|must)\b.{0,300})$/,
        rank: WEIGHT.tool + 1,
        example: 'remote: Permission to acme/shop.git denied to deploy-bot.',
      },
      // A clear error in the output of the hook ranks higher.
      {
        pattern: /^\s{0,40}! (?<message>\[(?:remote )?rejected\] .*hook declined\))$/,
        rank: WEIGHT.weak,
        read: [
          {
            above: 4,
            pattern: /^ {0,4}remote: (?!Resolving deltas)(?:GitLab: )?(?<reason>\p{L}\S* \S+ \S.{0,300})/u,
          },
        ],
        example: ' ! [remote rejected] main -> main (pre-receive hook declined)',
      },
      {
        pattern: /^\s{0,40}! (?<message>\[(?:remote )?rejected\] .*)$/,
        example: ' ! [rejected]        HEAD -> main (fetch first)',
      },
      {
        pattern: /^(?:\*\*\* Please tell me who you are\.|(?:Author|Committer) identity unknown)$/,
        message: 'Please tell me who you are',
        block: /^(?:$|\s|\*\*\* |Run$|to set your|Omit --global|fatal: (?:unable to auto|empty ident|no email))/,
        example: '*** Please tell me who you are.',
      },
      {
        pattern: /^git: '(?<name>[^']{1,100})' is not a git command/,
        message: "is not a git command: '$<name>'",
        example: "git: 'comit' is not a git command. See 'git --help'.",
      },
      {
        pattern:
          /^(?<message>The following paths are ignored by one of your \.gitignore files|There is no tracking information for the current branch)/,
        example: 'There is no tracking information for the current branch.',
      },
      {
        pattern: /^warning: Not a git repository\. Use --no-index/,
        message: 'not a git repository',
        example: 'warning: Not a git repository. Use --no-index to compare two paths outside a working tree',
      },
      {
        pattern:
          /^(?<file>[^:]{1,300}):(?<line>\d{1,7}): (?<message>trailing whitespace|new blank line at EOF|leftover conflict marker)\.?$/,
        example: 'src/cart.js:12: trailing whitespace.',
      },
      {
        pattern: /^fatal: (?<message>remote error:) ?$/,
        unfinished: true,
        example: 'fatal: remote error:\n  The repository of the shop is archived.',
      },
      // Ansible prints `fatal: [host]: FAILED!`.
      {
        pattern:
          /^fatal: (?<message>(?!\[|Could not read from remote|Exiting because|early EOF|fetch-pack|index-pack|[Tt]he remote end|clone of).{3,600})/,
        example: 'fatal: failed to write commit object',
      },
      {
        pattern: new RegExp(`^error: (?<message>(?:${GIT_MESSAGES}).{0,400})`),
        example: 'error: gpg failed to sign the data',
      },
    ],
    wrappers: [
      {
        pattern:
          /^(?:error: |fatal: )?(?<message>(?:failed to push some refs|Could not read from remote|Exiting because of|Automatic merge failed|could not apply [0-9a-f]+|clone of .* into submodule path|early EOF|fetch-pack: |index-pack failed|[Tt]he remote end hung up|Failed to clone|could not fetch ).*)$/,
        example: 'fatal: Could not read from remote repository.',
      },
    ],
    wording: [
      [/^(CONFLICT \([\w/]{1,30}\): Merge conflict in )(?!')(.{1,300})$/, "$1'$2'"],
      [/^([Cc]ouldn't find remote ref )(?!')(\S{1,300})$/, "$1'$2'"],
      [/^(src refspec )(?!')(\S{1,300})( (?:does not match|matches))/, "$1'$2'$3"],
    ],
  },
]
