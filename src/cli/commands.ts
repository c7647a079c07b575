import { FIXES_MAX, LOG_LEVELS, VISIBILITIES } from '../common/index.ts'
import type { Common } from './client.ts'
import {
  choices,
  between,
  collect,
  count,
  duration,
  list,
  port,
  read,
  required,
  type SetUp,
  states,
  type ValuesOf,
  withDefault,
} from './flags.ts'
import { EVERYDAY } from './help.ts'

/* All commands with their arguments and flags. */

/** Arguments and flags of a command: the help text of each, and optionally its parser. */
type Parts = Readonly<Record<string, string | readonly [about: string, set: SetUp]>>

/** The flags that a command is called with: `Flags<'memory store'>`. */
export type Flags<Name extends string> = Common &
  ValuesOf<Extract<(typeof COMMANDS)[number], { usage: Name | `${Name} ${'<' | '['}${string}` }>['parts']>

export interface CommandRow<Verb, Usage = string, Own = Parts> {
  /** Heading of the command in `help all`; undefined for a subcommand. */
  readonly group: string | undefined
  /** The name, and arguments that need no explanation. */
  readonly usage: Usage
  readonly about: string
  /** The file and the function that `dispatch.ts` runs. */
  readonly verb: Verb | undefined
  readonly parts: Own
}

const grouped =
  (group?: string) =>
  <Usage extends string, Own extends Parts, Verb extends string = never>(
    usage: Usage,
    about: string,
    verb?: Verb,
    parts = {} as Own,
  ): CommandRow<Verb, Usage, Own> => ({ group, usage, about, verb, parts })
const everyday = grouped(EVERYDAY)
const knowledgeCommand = grouped('Knowledge:')
const nodeCommand = grouped('Node:')
const swarmCommand = grouped('Swarm:')
const memoryCommand = grouped('Memory:')
const tool = grouped('Tools:')
const sub = grouped()

const GUEST = "admit as a guest: its items are unconfirmed, and its edits of others' items are proposals"
const KIND = choices('fix', 'guide', 'pitfall', 'note', 'qa')
const LEVEL = choices(...LOG_LEVELS)
const ROLE = choices('auto', 'leader', 'backup', 'worker', 'gateway')
const VISIBILITY = choices(...VISIBILITIES)
const repeatable = read(collect)

/** Flags of `start` and `restart`. */
const START_FLAGS = {
  '--role <role>': ['role of the node in the swarm', ROLE],
  '--open': 'admit every machine that asks, and join any swarm on this network that does the same',
  '--token-file <file>': 'file with a token for joining a swarm (or MCP_SWARM_TOKEN)',
  '--join <address>': [
    'address of another node: host:port, wss://host, SRV name or multiaddr; repeatable',
    repeatable,
  ],
  '--port <port>': ['TCP port of the local API on 127.0.0.1', read(port)],
  '--listen <address>': ['open the API to other machines at this address, with TLS; repeatable', repeatable],
  '--swarm-port <port>': ['TCP port for other nodes', read(port)],
  '--specialize <topics>': ['topics that this node knows well, comma separated: typescript,postgres', read(list)],
  '--with <modules>': ['modules to enable, comma separated: memory,personality', read(list)],
  '--timing <preset>': ['how long voters wait for a silent leader', choices('local', 'lan', 'wan')],
  '--no-mdns': 'do not use multicast DNS',
  '--no-beacon': 'do not use the UDP beacon',
  '--log-level <level>': ['lowest level that is logged', LEVEL],
} satisfies Parts

const SCOPE_FLAGS = {
  '--user': ['user service; needs no root', (flag) => flag.conflicts('system')],
  '--system': 'system service, which runs as its own user',
} satisfies Parts

const FILTER_FLAGS = {
  '--kind <kind>': ['', KIND],
  '--language <language>': 'language of the error, or where the item applies',
  '--tool <tool>': 'tool that printed the error',
  '--tag <word>': ['tag; repeat it to require several', repeatable],
  '--code <code>': 'error code, such as ENOSPC or TS2345',
  '--author <author>': 'author: name or id of a node, or the owner of several',
  '--node <node>': 'name or id of a node',
  '--since <time>': 'written since this date or age: 2026-11-22, 2026-11-22T16:00:00Z, 7d',
  '--until <time>': 'written before this date or age',
  '--status <states>': [
    'status on this node, comma separated: offered, failing, review …; or gone for deleted items',
    read(states),
  ],
  '--package <name>': ['package that the item applies to: typescript or typescript@5.7; repeatable', repeatable],
  '--runtime <name>': ['runtime that the item applies to: node or node@24; repeatable', repeatable],
  '--os <system>': 'operating system that the item applies to',
  '--visibility <who>': ['who can see it', VISIBILITY],
  '--project': 'only items of the project in this folder',
} satisfies Parts

const LIST_FLAGS = {
  ...FILTER_FLAGS,
  '--failed': 'only items that are reported to fail, also those that are still offered',
  '--starter': 'built-in fixes and guides; combine with --kind, --tool and --tag',
  '--limit <count>': ['items per page, 1 to 100 (default: 20)', read(between(1, 100))],
  '--cursor <cursor>': 'continue where the last page ended',
  '--all': 'print all pages',
} satisfies Parts

const ITEM_FLAGS = {
  '--action <text>': 'what to do',
  '--cause <text>': 'why it happens',
  '--title <text>': 'one line (default: the error message)',
  '--text <text>': 'text of a note',
  '--verify <command>': 'command that succeeds once the error is fixed',
  '--run <command>': ['command to run; repeatable', repeatable],
  '--avoid <text>': ['what does not help; repeatable', repeatable],
  '--tag <word>': ['tag; repeatable', repeatable],
  '--goal <text>': 'what a guide achieves (default: the title)',
  '--step <text>': ['step of a guide; repeatable', repeatable],
  '--done-when <text>': ['visible result of a guide; repeatable', repeatable],
  '--question <text>': 'a question',
  '--response <text>': 'answer to the question',
} satisfies Parts

const TOKEN_FLAGS = {
  '--role <role>': ['role of the machine (default: any)', ROLE],
  '--ttl <time>': ['how long the token is valid: 90s, 12h, up to 365d (default: 24h)', read(duration)],
  '--uses <count>': ['how many nodes can join with it: up to 256, or 0 for no limit (default: 1)', read(count)],
  '--guest': GUEST,
} satisfies Parts

export const COMMANDS = [
  everyday('start', 'start a node, which joins the others on this network', 'start.start', {
    ...START_FLAGS,
    '-d, --detach': 'run in the background; returns when the node answers',
    // Passed by `--detach` to the background process, which no supervisor watches.
    '--restart-after-fault': ['', (flag) => flag.hideHelp()],
  }),
  nodeCommand('restart', 'restart the node in the background, adding any new flags', 'start.restart', START_FLAGS),
  nodeCommand('service', 'run the node as a service of systemd or macOS', 'service.serviceStatus', SCOPE_FLAGS),
  sub('service install', 'install and start the service; takes the flags of `start`', 'service.serviceInstall', {
    ...START_FLAGS,
    ...SCOPE_FLAGS,
    '--print': 'print the unit file and change nothing',
  }),
  sub('service status', 'show whether the service is running and enabled', 'service.serviceStatus', SCOPE_FLAGS),
  sub(
    'service uninstall',
    "stop the service and remove its unit; the node's files stay",
    'service.serviceUninstall',
    SCOPE_FLAGS,
  ),
  nodeCommand('stop', 'stop the node', 'stop.stop', {
    '--all': 'all nodes that you run on this machine',
    '--leave': 'leave the swarm for good',
  }),
  everyday('status', 'show the state of the node and the swarm', 'status.status'),
  everyday('dashboard', 'open the dashboard in a browser', 'status.dashboard', {
    '--print': 'print its address, which works once, within a minute',
  }),
  swarmCommand('jobs', 'show background jobs', 'status.jobs'),
  everyday('nodes', 'list the nodes of the swarm', 'nodes.nodes'),
  sub('nodes remove', 'remove a node from the swarm', 'nodes.nodesRemove', {
    '<node>': 'name or id of the node',
    '--revoke': 'exclude it for good: its certificate becomes invalid, and all nodes disconnect it',
    '--with-admitted': 'with --revoke: also the nodes that it admitted',
    '--keep-items': 'with --revoke: keep its items, edits, outcomes and memories, as for a colleague who leaves',
  }),
  sub('nodes pending', 'list machines that ask to join', 'nodes.pending'),
  sub('nodes approve', 'let machines join, after comparing the four words', 'nodes.approve', {
    '[machines...]': 'name, id or quoted four words of each machine',
    '--all': 'all machines in `nodes pending`',
    '--role <role>': ['role of the machine (default: the one it asked for)', ROLE],
    '--guest': GUEST,
  }),
  sub('nodes trust', 'make guests full members', 'nodes.nodesTrust', { '<nodes...>': 'name or id of each node' }),
  sub('nodes guest', 'make a member a guest: its items are marked unconfirmed', 'nodes.nodesGuest', {
    '<node>': 'name or id of the node',
  }),
  sub('nodes ignore', 'hide a machine that asks to join', 'nodes.ignore', {
    '<machine>': 'name, id or four words of the machine',
  }),
  sub('nodes block', 'reject a machine that asks to join, for good', 'nodes.block', {
    '<machine>': 'name, id or four words of the machine',
  }),
  sub('nodes rekey', 'replace the key of the swarm', 'nodes.rekey', {
    '--grace <time>': ['how long the old key stays valid: 90s, 12h, up to 365d (default: 7d)', read(duration)],
  }),
  sub('nodes new-identity', 'give a copied, renamed or revoked node a new identity', 'nodes.newIdentity'),
  sub('nodes drain', 'take a node out of service, or return it with --off', 'nodes.nodesDrain', {
    '<node>': 'name or id of the node',
    '--off': 'return it to service',
  }),
  swarmCommand('token', 'create a token that lets a machine join without approval', 'nodes.tokenNew', TOKEN_FLAGS),
  sub('token new', 'the same as `token`', 'nodes.tokenNew', TOKEN_FLAGS),
  swarmCommand('leader', 'show the leader and the voters', 'leader.leader'),
  sub('leader step-down', 'hand leadership to another voter', 'leader.stepDown', {
    '--to <node>': 'name or id of the next leader',
  }),
  swarmCommand('config', 'show and change settings of the node or the swarm', 'config.configList', {
    '--swarm': 'settings of the whole swarm',
  }),
  sub('config list', 'list all settings', 'config.configList', { '--swarm': 'settings of the whole swarm' }),
  sub('config get <key>', 'show one setting and where it comes from', 'config.configGet', {
    '--swarm': 'settings of the whole swarm',
    '--local': "read this node's copy, without asking the leader",
  }),
  sub('config set <key>', 'change a setting in your settings file, or of the whole swarm', 'config.configSet', {
    '<value>': 'JSON, or a word',
    '--swarm': 'settings of the whole swarm',
    '--if-version <version>': 'fail if the setting has another version (0: it was never set)',
  }),
  sub('config unset <key>', 'return a setting to its default', 'config.configUnset', {
    '--swarm': 'settings of the whole swarm',
    '--if-version <version>': 'fail if the setting has another version',
  }),
  sub('config edit', 'edit your settings file; it is checked before it is saved', 'config.configEdit'),
  sub(
    'config validate [file]',
    'check a settings file, or all files that the next start reads',
    'config.configValidate',
  ),
  sub('config history', 'list earlier versions of your settings file', 'config.configHistory'),
  sub('config rollback', 'restore an earlier version of your settings file', 'config.configRollback', {
    '[number]': ['number from `config history`; 1 is the previous version', read(count)],
  }),
  swarmCommand('recover', 'restore leadership when most voters are lost', 'leader.recover', {
    '--yes': 'recover; without this, only show what would happen',
  }),
  nodeCommand('logs', 'show the log of the node', 'logs.logs', {
    '-f, --follow': 'print new lines as they come',
    '--all': 'merge the logs of all connected nodes by time',
    '-n, --lines <count>': ['number of recent lines (default: 50)', read(count)],
    '--since <time>': 'only lines since this date or age: 2026-11-22T16:00:00Z, 10m, 7d',
    '--level <level>': ['lowest level shown', LEVEL],
  }),
  nodeCommand('report', 'show recurring errors, what agents were told, and what came of it', 'status.report', {
    '--days <count>': ['number of days, 1 to 7 (default: 7)', read(count)],
    '--week': 'the last 7 days',
  }),
  nodeCommand('doctor', 'find problems, and say how to solve them', 'doctor.doctor', {
    '--secrets':
      'search all stored items and memories for secrets, however long it takes, and name all that have one',
    '--acknowledge': 'stop reporting the damage that the node has repaired so far',
  }),
  nodeCommand('keys', 'manage API keys', 'keys.keysList'),
  sub('keys list', 'list API keys', 'keys.keysList'),
  sub('keys new', 'create an API key; it is printed once', 'keys.keysNew', {
    '--label <text>': ['who or what uses the key', required],
    '--scope <scopes>': ['read, contribute, admin or metrics; comma separated (default: read)', read(list)],
    '--ttl <time>': ['how long the key is valid: 90d, 12h (default: 90d)', read(duration)],
    '--same': 'accept a key of another node, read from standard input',
  }),
  sub('keys rotate', 'replace the secret of a key; the old one stays valid for a while', 'keys.keysRotate', {
    '<id>': 'id of the key',
    '--grace <time>': ['how long the old secret stays valid: 0s, 12h, up to 30d (default: 24h)', read(duration)],
  }),
  sub('keys revoke', 'revoke a key', 'keys.keysRevoke', { '<id>': 'id of the key' }),
  nodeCommand('audit', 'show the audit log: who changed what', 'audit.audit', {
    '--limit <count>': ['number of entries, 1 to 1000 (default: 50)', read(between(1, 1000))],
    '--action <word>': 'only this action',
    '--since <time>': 'only entries since this date or age: 2026-11-22, 2026-11-22T16:00:00Z, 7d',
    '--verify': 'only check that the log was not changed',
  }),
  everyday('ask', 'answer an error, a goal or a question (text, file or pipe)', 'ask.ask', {
    '[text...]': 'an error, a goal or a question',
    '-f, --file <file>': 'read the text from a file (- is standard input)',
    '--limit <count>': [`number of fixes, 1 to ${FIXES_MAX}`, read(between(1, FIXES_MAX))],
  }),
  everyday('resolve', 'find the known fix for an error (text, file or pipe)', 'resolve.resolve', {
    '[text...]': 'the error',
    '-f, --file <file>': 'read the output of the command from a file (- is standard input)',
    '--limit <count>': [`number of fixes, 1 to ${FIXES_MAX}`, read(between(1, FIXES_MAX))],
    '--strict': 'only known fixes; exit code 4 if there is none',
    '--command <command>': 'the command that failed',
    '--max-tokens <count>': ['limit the output, 50 to 100000 tokens', read(between(50, 100_000))],
  }),
  everyday('guide', 'show the steps to build something', 'guide.guide', {
    '[goal...]': 'what you want to build, or the id of a guide',
    '--stack <names>': [
      'languages and tools of the project, comma separated, such as node,react@19 (default: read from its files)',
      read(list),
    ],
    '--step <number>': ['only this step', read(between(1, 1000))],
    '--save': 'save what earlier commits have done alike as a guide of this project',
    '--from-commits <range>': 'draft a guide from the commits of a branch, such as main..feature',
    '--check': 'run the checks of its steps in this project, and show what is done',
    '--allow <risk>': [
      'what checks may do besides reading: writes (tests, builds) or network',
      choices('none', 'writes', 'network'),
    ],
    '--max-tokens <count>': ['limit the output, 50 to 100000 tokens', read(between(50, 100_000))],
  }),
  knowledgeCommand('explain', 'show how an error was parsed and matched', 'explain.explain', {
    '[text...]': 'the error, or a file that contains it',
    '-f, --file <file>': 'read the output of the command from a file (- is standard input)',
    '--command <command>': 'the command that failed',
  }),
  everyday('run', 'run a command, and show the known fix when it fails', 'run.run', {
    '<command...>': 'the command and its arguments, after --',
    '--no-pty': 'do not run the command in a pseudo-terminal',
  }),
  everyday('why', 'find what broke a command, by running it again in a copy', 'why.why', {
    '[command...]': 'the command and its arguments, after -- (default: the last one that failed here)',
    '--test <name>': 'a part of the name of the failed test to explain',
    '--max-runs <count>': ['stop after this many runs', withDefault(60, read(between(1, 1_000)))],
    '--max-time <time>': ['stop after this time: 90s, 10m, 2h (default: 30m)', read(duration)],
  }),
  knowledgeCommand('tests', "list this project's flaky and failing tests", 'tests.tests'),
  knowledgeCommand('compare', 'compare the machines where a command fails and passes', 'compare.compare', {
    '<command...>': 'the command and its arguments, after --',
  }),
  knowledgeCommand('forecast', 'show which of your package upgrades broke other projects', 'forecast.forecast', {
    '[range]': 'Git revision or range, such as main...HEAD, or the old lockfile (default: HEAD)',
    '[file]': 'the new lockfile',
    '--node <url>': 'address of the node to ask; its API key is read from SWARM_API_KEY',
    '--code-quality <file>': 'write the result as a GitLab Code Quality report',
  }),
  knowledgeCommand('ci', 'run a build in CI, and annotate its failure with the known fix', 'ci.ci', {
    '<command...>': 'the command and its arguments, after --',
    '--node <url>': 'address of the node to ask; its API key is read from SWARM_API_KEY',
    '--code-quality <file>': 'write the known fix as a GitLab Code Quality report',
    '--junit <file>': 'read the tests from this JUnit report, which the command writes',
    '--cache-dir <folder>': 'a folder that lasts until the next build (default: the temporary folder)',
  }),
  knowledgeCommand(
    'captures',
    "list this project's last failures, and why each fix was saved or not",
    'captures.captures',
    {
      '--limit <count>': ['number of failures, 1 to 100 (default: 10)', read(between(1, 100))],
    },
  ),
  knowledgeCommand('learn', 'import fixes from past agent sessions and the Git history', 'learn.learn', {
    '--yes': 'save all found fixes without asking',
  }),
  everyday('share', 'save a fix, guide or note for everyone (flags, JSON file or pipe)', 'share.share', {
    '[file]': 'JSON file (- is standard input)',
    ...ITEM_FLAGS,
    '--from <file>': 'the same as the argument FILE',
    '--slug <name>': 'short name of a guide; a guide with the same name is updated',
    '--error <text>': 'the error that it fixes (or pipe the output in)',
    '--error-file <file>': 'file with the output that contains the error',
    '--kind <kind>': ['', KIND],
    '--private': 'keep it on this node; it is never sent',
    '--project': 'offer it only in clones of this project',
    '--visibility <who>': ['who can see it', VISIBILITY],
  }),
  knowledgeCommand('knowledge', 'list (the default), search and edit the shared knowledge'),
  sub('knowledge list', 'list items, newest first; filter them by flags', 'knowledge.knowledgeList', {
    ...LIST_FLAGS,
    '--stale': "this project's items whose scripts, files or versions are gone",
  }),
  sub(
    'knowledge search <words...>',
    'search items that contain all words, best match first',
    'knowledge.knowledgeSearch',
    LIST_FLAGS,
  ),
  sub(
    'knowledge publish <id>',
    'show an item to the whole swarm, or limit it to this project',
    'knowledge.knowledgePublish',
    { '--project': 'offer it only in clones of this project; moves an item of another project here' },
  ),
  sub('knowledge get <id>', 'show one item', 'knowledge.knowledgeGet'),
  sub('knowledge edit <id>', 'edit an item by flags, from a file, or in $EDITOR', 'edit.knowledgeEdit', {
    ...ITEM_FLAGS,
    '--from <file>': 'a whole item, or the fields to change, as JSON (- is standard input)',
    '--error <text>': 'the error that it fixes',
    '--error-file <file>': 'file with the output that contains the error',
    '--expected <version>': 'fail if the current version is another one',
  }),
  sub('knowledge delete <id>', 'delete an item on every node', 'edit.knowledgeDelete', {
    '--erase': 'also remove its texts from every node; nothing brings them back',
    '--yes': 'do not ask',
    '--expected <version>': 'fail if the current version is another one',
  }),
  sub('knowledge retire', 'stop offering stale items in this project', 'stale.knowledgeRetire', {
    '[ids...]': 'default: all stale items',
    '--undo': 'offer them again (default: those retired last)',
    '--any-branch': 'also if your checkout differs from the default branch',
    '--yes': 'do not ask',
  }),
  sub(
    'knowledge fold <id>',
    'merge two items: the error of the first is added to the second',
    'knowledge.knowledgeFold',
    { '--into <id>': ['id of the item that stays', required] },
  ),
  sub('knowledge split <id>', 'move one error of an item into a new item', 'knowledge.knowledgeSplit', {
    '--error-file <file>': ['file with the output that contains the error (- is standard input)', required],
    '--action <text>': ['what to do about it', required],
    '--title <text>': 'title of the new item',
  }),
  sub('knowledge alike', 'list items with similar errors, which may be duplicates', 'knowledge.knowledgeAlike', {
    '--tool <name>': 'only errors of this tool',
  }),
  sub('knowledge history <id>', 'list the versions of an item', 'versions.knowledgeHistory'),
  sub('knowledge diff <id>', 'compare two versions (default: the latest two)', 'versions.knowledgeDiff', {
    '[a]': 'a version, or its first characters',
    '[b]': 'another version (default: the current one)',
  }),
  sub('knowledge restore <id>', 'restore an earlier version, or a deleted item', 'versions.knowledgeRestore', {
    '[version]': 'a version, or its first characters (default for a deleted item: its last text)',
  }),
  sub(
    'knowledge conflicts [id]',
    'list items edited on two nodes at once, or compare the versions',
    'versions.knowledgeConflicts',
  ),
  sub('knowledge merge <id>', 'resolve a conflict by picking or merging versions', 'versions.knowledgeMerge', {
    '--take <version>': 'use the text of this version',
    '--from <file>': 'use the text in this JSON file (- is standard input)',
    '--expected <versions>': [
      'fail if the current version is another one; with a list (A,B), if any version is',
      read(list),
    ],
  }),
  sub('knowledge dismiss <id>', 'keep the current version and drop a conflicting one', 'versions.knowledgeDismiss', {
    '<version>': 'a version, or its first characters',
  }),
  sub('knowledge review', 'list items that wait for review', 'knowledge.reviewList'),
  sub('knowledge review accept [id]', 'accept one item, or all of them', 'knowledge.reviewAccept', {
    '--all': 'all items that wait',
    '--author <author>': 'all waiting items of this node or owner',
  }),
  sub('knowledge review reject <id>', 'reject an item', 'knowledge.reviewReject'),
  knowledgeCommand('backup', 'back up the knowledge of the running node', 'bulk.backup', {
    '[file]': "file to write (default: in the node's folder)",
    '--force': 'replace an existing file',
  }),
  knowledgeCommand('restore', 'restore a backup; newer items are kept', 'bulk.restore', {
    '<file>': 'file written by `mcp-swarm backup`',
    '--from-another-swarm': 'accept a backup of another swarm',
    '--private': 'restore the private items of another node, or of this machine before it was reinstalled',
  }),
  knowledgeCommand('export', 'export items as JSON lines, or as pages for the repository', 'bulk.exportItems', {
    '[file]': 'file to write (default: standard output)',
    ...FILTER_FLAGS,
    '--private': 'include private items of this node',
    '--force': 'replace an existing file',
    '--markdown <folder>': "write this project's items as Markdown pages, such as to docs/fixes",
    '--skills <folder>': "write this project's guides as Agent Skills, such as to .agents/skills",
    '--all': 'with --markdown or --skills: also the items that name no project',
  }),
  knowledgeCommand('import', 'import items from JSON lines, Markdown or other memory tools', 'bulk.importItems', {
    '[file]': 'file written by `mcp-swarm export`, or a folder of notes (default: standard input)',
    '--visibility <who>': ['who can see them, also those that are private in the file', VISIBILITY],
    '--project': 'offer them only in clones of this project; private items stay private',
    '--restore': 'replace newer and deleted items too',
    '--prune': 'delete the items of Markdown sections and pages that were removed',
  }),
  knowledgeCommand('outcome', 'report whether a fix worked', 'trust.outcome', {
    '<of>': 'receipt of an answer (r_…) or id of an item (k_…)',
    '<result>': [
      'inapplicable: the fix was for another problem',
      choices('worked', 'partly', 'failed', 'inapplicable'),
    ],
    '--verified': 'the command was run again and succeeded or failed',
    '--note <text>': 'what was different, in one sentence',
    '--item <id>': 'id of the item, if the answer had several',
    '--error-file <file>': 'output with the error that it was tried on (- is standard input)',
  }),
  knowledgeCommand('purge', 'withdraw everything by an author from the whole swarm', 'trust.purge', {
    '--author <author>': 'name or id of a node, or the owner of several',
    '--dry-run': 'show what would be withdrawn, and who has seen it',
    '--reason <text>': 'reason, shown to others',
    '--show <id>': 'show the effect of a purge on this node',
    '--undo <id>': 'undo a purge',
  }),
  knowledgeCommand('block', 'ignore an author on your nodes, or list the blocked ones', 'trust.block', {
    '[author]': 'name or id of a node, or the owner of several',
  }),
  knowledgeCommand('unblock', 'unblock an author', 'trust.unblock', { '<author>': 'the author, as it was blocked' }),
  knowledgeCommand('project', 'show whether errors and fixes from here reach the team', 'project.project'),
  sub('project list', 'list your repositories, and which are team projects', 'project.projectList'),
  sub('project share', 'make this repository a team project, and share its waiting fixes', 'project.projectShare'),
  sub('project keep', 'keep everything of this repository on this machine', 'project.projectKeep'),
  sub(
    'project withdraw',
    'take back your automatic items that should not be on other nodes',
    'project.projectWithdraw',
    {
      '--yes': 'do not ask',
    },
  ),
  memoryCommand('folders', "keep agents' memories and instructions equal on your machines", 'folders.folders'),
  sub('folders add <path>', 'share a folder or file with your other machines', 'folders.foldersAdd', {
    '--as <name>': 'its name on all machines (default: the path in your home directory)',
    '--key <file>': 'file with the key of another machine of yours (- is standard input)',
  }),
  sub('folders remove', 'stop sharing a folder; its files stay', 'folders.foldersRemove', {
    '<path>': 'path or name',
  }),
  sub('folders confirm', 'confirm a deletion of many files, or a skill with hooks', 'folders.foldersConfirm', {
    '<path>': 'path or name',
  }),
  sub('folders restore', 'get back the files whose deletion waits for a confirmation', 'folders.foldersRestore', {
    '<path>': 'path or name',
  }),
  sub('folders key', 'print the key that your other machines need', 'folders.foldersKey'),
  memoryCommand('memory', 'manage past questions and answers (module memory)', 'memory.memoryStatus'),
  sub('memory status', 'show the state of the memory', 'memory.memoryStatus'),
  sub('memory search <words...>', 'search past questions', 'memory.memorySearch', {
    '--mode <mode>': [
      'exact: the same question; semantic: similar ones; hybrid: both, and by words',
      choices('exact', 'semantic', 'hybrid'),
    ],
    '--tag <word>': 'only questions with this tag',
    '--project': 'only questions of the project in this folder',
    '--limit <count>': ['number of results, 1 to 100 (default: 10)', read(between(1, 100))],
  }),
  sub('memory show <question_id>', 'show a question with its answer', 'memory.memoryShow', {
    '--rev <number>': ['an earlier version', read(between(1, 1_000_000))],
    '--history': 'all versions, newest first',
  }),
  sub('memory store', 'save a question with its answer', 'memory.memoryStore', {
    '--question <text>': 'the question',
    '--response <text>': 'the answer (default: standard input)',
    '--id <question_id>': "your own name for it (default: made from the question's words)",
    '--context <text>': 'background of the question',
    '--tag <word>': ['tag; repeatable', repeatable],
    '--model <name>': 'model that answered',
    '--tokens <count>': ['number of tokens of the answer', read(count)],
    '--agent <name>': 'agent that asked',
    '--private': 'keep it on this node; it is never sent',
    '--project': 'show it only in clones of this project, and only on the node that stores it',
    '--visibility <who>': ['who can see it', VISIBILITY],
  }),
  sub('memory forget <question_id...>', 'delete questions for good', 'memory.memoryForget'),
  sub('memory pin <question_id>', 'exempt a question from expiry', 'memory.memoryPin', {
    '--off': 'let it expire again',
  }),
  sub('memory export', 'export memories as JSON lines', 'bulk.memoryExport', {
    '[file]': 'file to write (default: standard output)',
    '--force': 'replace an existing file',
  }),
  sub('memory import', 'import memories from JSON lines', 'bulk.memoryImport', {
    '[file]': 'file written by `mcp-swarm memory export` (default: standard input)',
    '--restore': 'replace newer and deleted questions too',
  }),
  sub('memory migrate', 'move the memory to another database, while the node is stopped', 'migration.memoryMigrate', {
    '--to <url>': "postgres://user@host/database, or `file` for the node's own file",
    '--to-file <file>': 'file that contains the address',
  }),
  swarmCommand('personality', 'list personalities and show the active one', 'personality.personalityList'),
  sub('personality list', 'list all personalities', 'personality.personalityList'),
  sub(
    'personality show [name]',
    'show a personality with its prompt (default: the one used here)',
    'personality.personalityShow',
    {
      '--lang <language>': 'language, if the personality has it: de, pt-BR',
      '--prompt': 'only the prompt',
      '--versions': 'list the stored versions',
    },
  ),
  sub('personality use', 'choose a personality for the swarm, a project or an agent', 'personality.personalityUse', {
    '[name]': 'name of a personality; not with --off',
    '--project': 'for the project in this folder',
    '--agent <name>': 'for the agent with this name',
    '--off': 'remove the choice',
  }),
  sub(
    'personality edit <name>',
    'change a personality in your editor or from a file',
    'personality.personalityEdit',
    {
      '-f, --from <file>': 'read it from this file, YAML or JSON (- is standard input)',
      '--if-version <version>': 'fail if it has another version',
    },
  ),
  sub('personality new', 'create a personality in your editor or from a file', 'personality.personalityNew', {
    '<name>': 'up to 32 characters: a-z, 0-9 and -, starting with a letter',
    '-f, --from <file>': 'read it from this file, YAML or JSON (- is standard input)',
  }),
  sub(
    'personality delete <name>',
    'delete a personality; a built-in one returns to its original text',
    'personality.personalityDelete',
    { '--if-version <version>': 'fail if it has another version' },
  ),
  tool('mcp', 'run the MCP server on standard input and output', 'mcp.mcp', {
    '--unless-connected <agent>': 'for the plugin: offer no tools if `connect` has given them to this agent',
  }),
  everyday('connect', 'set up your coding agents (Claude Code, Codex, Cursor …)', 'connect.connect', {
    '[agent...]': 'claude, codex, cursor, vscode, copilot, opencode, gemini, antigravity, qwen, cline or agents-md',
    '--all': 'all agents found on this machine',
    '--scope <scope>': [
      'connect for this user, or for all who clone the project in this folder',
      withDefault('user', choices('user', 'project')),
    ],
    '--dry-run': 'show what would be written',
    '--no-hooks': 'do not install the hooks that show known fixes and save new ones',
    '--no-test': 'do not start the server as a test',
  }),
  tool('disconnect', 'undo `connect`', 'connect.disconnect', {
    '[agent...]': 'default: all connected agents',
    '--dry-run': 'show what would be written',
  }),
  tool('hook', 'handle a hook event of a coding agent', 'hook.hook', {
    '--client <form>': 'format of the answer: cline, copilot or cursor (default: Claude Code)',
  }),
  tool('dev', 'run several nodes on this machine, to try things out', 'dev.dev', {
    '--nodes <count>': ['number of nodes', withDefault(3, read(count))],
  }),
  tool('simulate', 'run a deterministic cluster simulation', 'simulate.simulate', {
    '--seed <number>': ['seed of the random events', withDefault(1, read(count))],
    '--nodes <count>': ['number of nodes', withDefault(5, read(count))],
    '--runs <count>': ['number of seeds, counting up from --seed', withDefault(1, read(count))],
    '--life <kind>': ['part of the system to test', withDefault('knowledge', choices('knowledge', 'coordination'))],
    '--json': 'print JSON',
  }),
  tool('bench', 'measure how fast the node and its swarm answer', 'bench.bench', {
    '--seconds <count>': ['duration, 1 to 600 (default: 20)', read(between(1, 600))],
  }),
  tool('top', 'show the nodes and the newest requests, refreshed every second', 'status.top'),
  tool('bugreport', 'write the state and log of the node to a file, redacted', 'bugreport.bugreport', {
    '[file]': 'default: mcp-swarm-report-DATE.txt in this folder',
  }),
  tool('uninstall', 'remove all files, the service and the settings of agents', 'uninstall.uninstall', {
    '--yes': 'remove them; without this, only show what would be removed',
    '--force': 'also if other machines lack changes of this one',
  }),
  tool('completion', 'print a completion script for your shell', 'completion.completion', {
    '<shell>': ['', choices('bash', 'zsh', 'fish')],
  }),
  tool('version', 'show the versions of mcp-swarm and Node.js', 'version.version', {
    '--json': 'print one JSON object',
  }),
]
