import type { Risk } from './risk.ts'
import { tableOf } from './table.ts'

/*
 * The risk of programs by their arguments. The first matching rule decides; rules are ordered from the highest risk
 * to the lowest, and match the arguments joined by single spaces, with one at each end. If none matches, the
 * program has its risk in `classes.ts`, or else writes.
 */

type Rule = readonly [pattern: RegExp, risk: Risk]

const D = 'destructive'
const N = 'network'
const W = 'writes'
const O = 'none'

/** Matches one of these words anywhere among the arguments. */
const any = (words: string): RegExp => new RegExp(`\\s(?:${words.trim().replaceAll(/\s+/g, '|')})(?=\\s)`, 'i')
/**
 * Matches a leading subcommand. Read-only rules need this, since the word may be any argument: `npm run deploy list`.
 */
const first = (words: string): RegExp =>
  new RegExp(String.raw`^\s(?:(?:-[gqrs]|--(?:global|user|json|silent|no-pager)) )*(?:${words})\s`)
/** Matches a short flag, also combined: -rf contains r and f. */
const flag = (letters: string): RegExp => new RegExp(`\\s-[a-zA-Z]*[${letters}][a-zA-Z]*(?=\\s)`)

/** Statements that delete data, in any quotes. */
export const SQL_LOSS =
  /\b(?:drop\s+(?:table|database|schema|view|index|user|role|owned|column|constraint|collection|keyspace|materialized|sequence|type|function|trigger|extension)|truncate\s+(?:table\s+)?["`\w]|delete\s+from|alter\s+table\s[^;]{0,200}\bdrop\b|detach\s+delete|repair_allow_data_loss|restore\s+database\s[^;]{0,400}\breplace\b|flushall|flushdb|dropdatabase|deletemany|update\s+["`\w.]+\s+set\b(?![^;]{0,2000}\bwhere\b))/i
/** Code of a scripting language that deletes, or runs text that cannot be checked. */
const CODE_LOSS =
  /rmtree|unlink|rmSync|rmdir|removeSync|\brm\(|rm_rf|rm_r\b|os\.remove|os\.system|subprocess|child_process|\bexec\w*\(|\bsystem\(|popen|shutil\.|File\.delete|FileUtils|eval\(|truncate|drop_all|DROP TABLE|requests\.delete|base64/i

/** Tasks of Rails that delete data. */
const RAILS_LOSS = /\sdb:(?:drop|reset|purge|schema:load|rollback|migrate:reset|setup|truncate_all|seed:replant)/

/** Flags that make a reading command write a file. */
const OUTPUT_FILE = /\s(?:-o|--output(?:-dir)?)[\s=]/
/** A second file is the output. */
const TWO_FILES = /(?:\s[^\s\d-]\S*(?:\s-\S+|\s\d+)*){2}\s$/

const SQL: readonly Rule[] = [
  [SQL_LOSS, D],
  [/\s(?:-f|-i|--file|<(?![>=])|\.read)/, D],
  [/^\s(?:(?:-[hpUu]) \S+ )*(?:-l|--list|--version)\s$/, O],
]
const CLOUD: readonly Rule[] = [
  [
    /\s(?:\S*-)?(?:delete|destroy|terminate|remove|rm|rb|purge|wipe|reset|deprovision|detach|drop|revoke|rotate|deregister)(?:-\S*)?(?=\s)|\S:(?:destroy|delete|reset|remove)(?=\s)|\sdatabase:set\s|--delete\b|\s-X ?DELETE\b/i,
    D,
  ],
  [/^\s(?:--?version|version|help|--help)\s/, O],
]
const PACKAGES: readonly Rule[] = [
  [any('unpublish deprecate'), D],
  [
    any(
      'install i ci add update upgrade up audit publish login logout view info outdated search create init dlx exec fund ping link dedupe import self-update fetch',
    ),
    N,
  ],
  [/^\s+$/, N],
  [first('ls|list|ll|why|explain|config (?:get|list|ls)|(?:pkg )?get|root|bin|prefix|help|licenses|pm ls'), O],
  [/^\s(?:-v|--version)\s$/, O],
]
const SYSTEM_PACKAGES: readonly Rule[] = [
  [/\s(?:remove|purge|autoremove|erase|uninstall|del|rm|zap|-R\w*|-e|--purge|autopurge|implode)(?=\s)/, D],
  [first('list|info|show|search|policy|depends|leaves|deps|services list'), O],
  [/^\s(?:-Q|-Qi|-qa|-l|-s|--version)\s/, O],
]
const INFRA: readonly Rule[] = [
  [/\s(?:destroy|-destroy|--destroy|-auto-approve|--auto-approve|force-unlock|--yes-really)(?=\s)/, D],
  [/\sstate (?:rm|push)\s|\sworkspace delete\s|\sstack rm\s|\sapply\b.*-replace/, D],
  [/^\s(?:fmt (?:\S+ )*-check|validate|version|show|output|graph|providers(?! lock| mirror))\s/, O],
]
const CONTAINERS: readonly Rule[] = [
  [any('prune rm rmi remove kill wipe'), D],
  [
    /\sdown\s(?:.*\s)?(?:-v|--volumes|--rmi\S*)(?=\s)|\svolume (?:rm|prune)\s|\s(?:system|machine) reset\s|\bswarm leave\b/,
    D,
  ],
  [/\sup\s(?:.*\s)?(?:-V|--renew-anon-volumes)\s/, D],
  [/\s--privileged\s|\s-v \/:|\s--volume[ =]\/:|docker\.sock/, D],
  [
    /^\s(?:ps|images|logs|inspect|version|info|stats|top|port|diff|history|events|context (?:ls|show|inspect)|--version)\s/,
    O,
  ],
  [/^\scompose config .*(?:-o|--output)[\s=]/, W],
  [/^\s(?:compose|image|container|network|volume) (?:ps|ls|list|logs|config|inspect|version|top|images)\s/, O],
  [any('pull push build run login search up create buildx exec'), N],
]
const CONDA: readonly Rule[] = [
  [/\s(?:remove|uninstall|env remove|clean)\s/, D],
  [/\s(?:install|create|update|env)\s/, N],
  [first('list|info'), O],
]
const READS: readonly Rule[] = [[/^\s(?:--version|-v|-V|--help|-h|version|help)\s$/, O]]

/** Gives several programs the same rules. */
const each = (programs: string, rules: readonly Rule[]) =>
  Object.fromEntries(programs.split(' ').map((program) => [program, rules]))

export const PROGRAMS: ReadonlyMap<string, readonly Rule[]> = tableOf<readonly Rule[]>({
  git: [
    [/\spush\s(?:.*\s)?(?:-f|-[a-z]*f|--force\S*|--mirror|--delete|-d|--prune|\+\S+|\S*:refs\/\S+|:\S+)(?=\s)/, D],
    [/\sreset\s(?:.*\s)?(?:--hard|--merge|--keep)(?=\s)/, D],
    [/\sclean\s(?:.*\s)?(?:-(?=[a-zA-Z]*[fFdxX])[a-zA-Z]+|--force)(?=\s)/, D],
    [/\s(?:checkout|switch)\s(?:.*\s)?(?:-f|--force|--discard-changes|--|\.|-B|-C|--ours|--theirs)(?=\s)/, D],
    [/\srestore\s(?!(?:.*\s)?--staged\s)|\srestore\s.*--worktree/, D],
    [
      /\sbranch\s(?:.*\s)?(?:-[a-zA-Z]*D|-[a-zA-Z]*d|--delete|-M|-f|--force)(?=\s)|\stag\s(?:.*\s)?(?:-d|--delete|-f|--force)(?=\s)/,
      D,
    ],
    [/\sstash (?:drop|clear)\s|\sreflog (?:expire|delete)\s|\sgc\s.*--prune|\sprune\s|\supdate-ref\s.*-d\s/, D],
    [
      /\s(?:filter-branch|filter-repo|lfs prune|lfs migrate (?:import|export)|replace|fast-import)\s|\sworktree (?:remove|prune)\s|^\s(?:-C \S+ )?rm\s(?!.*--cached)/,
      D,
    ],
    [
      /\ssubmodule (?:deinit|foreach)\s|\sremote (?:rm|remove)\s|\s-c \S*(?:alias|sshcommand|editor|pager|fsmonitor)/i,
      D,
    ],
    [/\srebase\s(?:.*\s)?(?:--root|--exec|-x)(?=\s)|--amend(?<=\scommit\s(?:.*?\s)?--amend)\s.*--no-verify/, D],
    [any('clone fetch pull push ls-remote archive submodule lfs'), N],
    [/\sremote (?:update|show)\s/, N],
    // Starts the named program.
    [/\sgrep\s(?:.*\s)?(?:-O|--open-files)/, D],
    [/\s--(?:output|ext-diff)[\s=]/, W],
    [
      /^\s(?:-C \S+ |--no-pager )*(?:stash (?:show|list)|worktree list|status|log|diff|show|blame|rev-parse|ls-files|ls-tree|describe|shortlog|grep|cat-file|reflog|whatchanged|--version|help|version|var|check-ignore|merge-base|name-rev|rev-list|range-diff|fsck|count-objects)\s/,
      O,
    ],
    [
      /^\s(?:-C \S+ |--no-pager )*(?:branch(?: -[avr]+| --show-current)?|tag|remote(?: -v)?|(?:remote get-url|(?:tag|branch) (?:-l|--list)|config(?: --global| --local)? --(?:get|list|show-origin)\S*)(?: \S+)?)\s$/,
      O,
    ],
    [/./, W],
  ],
  ...each('gh glab aws gcloud gsutil az doctl', CLOUD),
  ...each('fly flyctl heroku vercel netlify wrangler firebase railway', CLOUD),
  supabase: [[any('--no-backup'), D], ...CLOUD],
  etcdctl: [[/\s(?:del|rm|rmdir|defrag|compaction|snapshot restore|member remove)\s/, D]],
  consul: [[/\s(?:delete|leave|force-leave)\s/, D]],
  vault: [[/\s(?:delete|destroy|disable|revoke|seal|purge|undelete)\s/, D]],
  kubectl: [
    [any('delete drain replace cordon taint evict --prune --force --grace-period=0'), D],
    [/\s--replicas=0\s|\srollout undo\s|\sdebug\s/, D],
    // Without its finalizers, an object is deleted before its cleanup.
    [/\spatch\s.*\bfinalizers\b/, D],
    [/^\skustomize .*(?:-o|--output|--enable-)/, W],
    [/^\s(?:version --client|config (?:view|get-contexts|current-context)|explain|completion|kustomize)\s/, O],
  ],
  helm: [
    [any('uninstall delete del un rollback --force'), D],
    [/\s--(?:output-dir|post-renderer)[\s=]/, W],
    [/^\s(?:template|lint|version)\s/, O],
  ],
  ...each('terraform tofu terragrunt pulumi cdk', INFRA),
  serverless: [[/\sremove\s/, D]],
  vagrant: [[/\s(?:destroy|box remove)\s/, D]],
  ...each('docker docker-compose podman nerdctl crictl', CONTAINERS),
  minikube: [
    [/\sdelete\s/, D],
    [first('status'), O],
  ],
  kind: [[/\sdelete\s/, D]],
  npm: PACKAGES,
  pnpm: [[/\sstore prune\s/, W], ...PACKAGES],
  yarn: PACKAGES,
  bun: [...PACKAGES, [/\s(?:x|pm)\s/, N]],
  corepack: [[/\s(?:enable|prepare|use|install|up)\s/, N]],
  pip: [
    [/\s(?:install|download|index|search|wheel)\s/, N],
    [first('list|show|freeze|check|config list|debug|--version'), O],
  ],
  uv: [
    [/\s(?:sync|add|install|lock|run|tool|python|pip|venv|publish|self)\s/, N],
    [first('tree'), O],
  ],
  poetry: [
    [/\s(?:install|add|update|lock|publish|self)\s/, N],
    [first('show|check|env info'), O],
  ],
  pipenv: [
    [/\s(?:install|update|sync|lock)\s/, N],
    [/\s(?:--rm)\s/, D],
  ],
  pdm: [[/\s(?:install|add|update|sync|lock)\s/, N]],
  ...each('conda mamba micromamba', CONDA),
  gem: [
    [/\s(?:uninstall|cleanup|yank)\s/, D],
    [/\s(?:install|update|fetch|push)\s/, N],
    [first('list|env|which'), O],
  ],
  bundle: [
    [/\sclean\s/, W],
    [/\s(?:install|update|add|lock|outdated)\s|^\s+$/, N],
    [first('list|show|info|check'), O],
  ],
  composer: [
    [/\s(?:install|update|require|create-project|global|self-update)\s/, N],
    [first('show|validate|why'), O],
  ],
  cargo: [
    [/\s(?:yank|owner)\s/, D],
    [
      /\s(?:install|add|update|fetch|publish|search|build|run|test|check|bench|clippy|vendor|generate-lockfile|fix)\s/,
      N,
    ],
    [first('tree|metadata|--version|version|locate-project|fmt --check'), O],
  ],
  rustup: [
    [/\s(?:uninstall|remove)\s/, D],
    [/\s(?:update|install|add|default|self)\s/, N],
    [first('show|which'), O],
  ],
  go: [
    [/\sclean\s.*-modcache/, D],
    [/^\smod (?:graph|why)\s/, O],
    [/\s(?:get|install|mod|build|run|test|generate|work|vet)\s/, N],
    [first('env(?! (?:.* )?-[wu] )|version|list(?! .*-toolexec)|doc|help'), O],
  ],
  ...each('apt apt-get dnf yum zypper apk pacman brew port snap choco winget scoop', SYSTEM_PACKAGES),
  aptitude: SYSTEM_PACKAGES,
  dpkg: [
    [/\s(?:-r|-P|--remove|--purge|--force-\S+)\s/, D],
    [/\s-i\s/, W],
    [/\s(?:-l|-L|-s|-S|--list)\s/, O],
  ],
  curl: [
    [/\s(?:-X ?|--request[ =])DELETE\b|\/_delete_by_query\b/i, D],
    [/\s(?:-o|--output)[ =]?\/(?!dev\/(?:null|stdout)\s)(?:dev|etc|boot|usr|bin|sbin)\//, D],
  ],
  wget: [[/\s-O ?\/(?!dev\/(?:null|stdout)\s)(?:dev|etc|boot|usr|bin|sbin)\//, D]],
  ...each('http xh', [[/\sDELETE\s/, D]]),
  rsync: [[/\s--(?:delete\S*|remove-source-files|del)\s/, D]],
  rclone: [
    [/\s(?:delete|deletefile|purge|sync|rmdir|rmdirs|cleanup|move|dedupe)\s/, D],
    [/\s(?:ls|lsl|lsd|size)\s/, N],
  ],
  ...each('psql mysql mariadb sqlite3 sqlcmd sqlplus clickhouse-client cqlsh spark-sql duckdb', SQL),
  ...each('mongosh mongo', [[/drop|remove|delete|shutdown/i, D]]),
  mongorestore: [[/--drop/, D]],
  pg_restore: [[/\s(?:-c|--clean|-C|--create)\s/, D]],
  mysqladmin: [[/\s(?:drop|shutdown|flush\S*|kill)\s/, D]],
  'redis-cli': [
    [/\s(?:flushall|flushdb|del|unlink|shutdown|config set|eval|script|debug|--pipe|cluster|replicaof)\s/i, D],
  ],
  chmod: [
    [/\s(?:-(?=[a-zA-Z]*R)[a-zA-Z]+|--recursive|[0-7]?777|a\+rwx|o\+w|\+s|u\+s)(?=\s)/, D],
    [/\s\/(?:etc|usr|bin|boot|lib|var|dev)?(?:\/\S*)?\s$/, D],
  ],
  ...each('chown chgrp', [[/\s(?:-(?=[a-zA-Z]*R)[a-zA-Z]+|--recursive)(?=\s)/, D]]),
  setfacl: [[/\s(?:-(?=[a-zA-Z]*[Rbk])[a-zA-Z]+|--recursive)(?=\s)/, D]],
  icacls: [[/\/(?:reset|grant|remove|deny)/i, D]],
  find: [[/\s-(?:delete|fprint\S*|fls)\s/, D]],
  fd: [[/\s(?:-x|-X|--exec\S*)\s/, D]],
  sed: [
    [/\s(?:-[a-zA-Z]*i\S*|--in-place\S*)(?=\s)/, W],
    [/\/e\b|\bw /, W],
    [/[\s\d$/;{]e\s+[^-\s]/, D],
  ],
  awk: [
    [/system\s*\(|\|\s*"|getline/, D],
    [/>/, W],
  ],
  perl: [
    [CODE_LOSS, D],
    [flag('i'), W],
    [/^\s-[vV]/, O],
  ],
  ruby: [[CODE_LOSS, D], ...READS],
  python: [
    [CODE_LOSS, D],
    [/\s-m pip (?:install|download)\s|\s-m (?:ensurepip|venv)\s/, N],
    [/\smanage\.py (?:flush|reset_db|sqlflush|zero)|\smigrate \S+ zero\s/, D],
    [/^\s-m pip (?:list|show|freeze|check|--version)\s/, O],
    ...READS,
  ],
  node: [
    [CODE_LOSS, D],
    [/^\sace (?:migration:(?:fresh|reset|refresh|rollback)|db:(?:wipe|truncate))\s/, D],
    ...READS,
  ],
  deno: [
    [/\s(?:-A|--allow-all|--allow-run\S*)\s/, D],
    [/\s(?:run|install|cache|add)\s/, N],
    [first('lint|check|fmt --check|info'), O],
  ],
  ...each('php sail', [
    [CODE_LOSS, D],
    [/\sartisan (?:migrate:(?:fresh|reset|refresh|rollback)|db:wipe|queue:(?:clear|flush)|cache:clear --all)/, D],
    // A new key makes encrypted data unreadable.
    [/\sartisan key:generate\s(?!.*--show)/, D],
    [/\sdoctrine:(?:(?:database|schema):drop|fixtures:load(?!.*--append))\s/, D],
    ...READS,
  ]),
  rails: [
    [RAILS_LOSS, D],
    [first('routes|about|stats|-v|--version'), O],
  ],
  rake: [
    [RAILS_LOSS, D],
    [/\sclobber/, D],
    [/^\s-T\s/, O],
  ],
  prisma: [
    [/\smigrate reset\s|--force-reset|--accept-data-loss|\sdb execute\s/, D],
    [first('validate|version'), O],
  ],
  ...each('sequelize sequelize-cli', [[/\sdb:(?:drop|migrate:undo\S*|seed:undo\S*)/, D]]),
  typeorm: [[/\s(?:schema:drop|migration:revert|schema:sync)\s/, D]],
  knex: [[/\smigrate:(?:rollback|down)/, D]],
  alembic: [
    [/\sdowngrade\s/, D],
    [first('current|history|heads'), O],
  ],
  flyway: [[/\sclean\s/, D]],
  liquibase: [[/\s(?:dropAll|drop-all|rollback\S*)\s/i, D]],
  ansible: [[/\s-m (?:shell|command|raw|script)\s|\bstate=absent\b/, D]],
  systemctl: [
    [/\s(?:poweroff|reboot|halt|kexec|rescue|emergency|isolate|mask|disable|kill|suspend|reset-failed)\s/, D],
    [first(String.raw`status|is-active|is-enabled|list-\S+|show|cat`), O],
  ],
  launchctl: [
    [/\s(?:remove|bootout|unload|disable)\s/, D],
    [first('list'), O],
  ],
  service: [[/^\s\S+ status\s$/, O]],
  sc: [
    [/\sdelete\s/i, D],
    [/\squery/i, O],
  ],
  kill: [
    [/\s(?:-9|-KILL|-SIGKILL|-s KILL|-s 9|-1)(?=\s)|\s-1\s/, D],
    [/\s-l\s/, O],
  ],
  fuser: [[/\s(?:-[a-zA-Z\d]*k|--kill)/, D]],
  crontab: [
    [/\s-[a-z]*r/, D],
    [/\s-l\s/, O],
  ],
  iptables: [
    [/\s(?:-F|-X|-Z|-P|-D|--flush|--delete\S*|--policy)(?=\s)/, D],
    [/\s(?:-L|-S|--list)/, O],
  ],
  ufw: [
    [/\s(?:reset|disable|delete|default allow)\s/, D],
    [first('status'), O],
  ],
  nft: [
    [/\s(?:flush|delete|destroy)\s/, D],
    [first('list'), O],
  ],
  ip: [
    [/\s(?:del|delete|flush)\s|\sset \S+ down\s/, D],
    [/^\s(?:-\S+ )*(?:a|addr|address|r|route|link|neigh|rule|-V)(?: show\b.*| list\b.*| get\b.*)?\s$/, O],
  ],
  zfs: [
    [/\s(?:destroy|rollback)\s/, D],
    [first('list|get'), O],
  ],
  zpool: [
    [/\s(?:destroy|labelclear|remove|offline|create|export)\s/, D],
    [first('list|status|get'), O],
  ],
  btrfs: [[/\s(?:delete|--repair|device remove)\s/, D]],
  mdadm: [[/\s(?:--stop|--zero-superblock|--remove|--fail|--create)/, D]],
  cryptsetup: [[/\s(?:luksFormat|luksErase|erase|reencrypt|luksKillSlot|luksRemoveKey)\s/i, D]],
  diskutil: [
    [/\s(?:erase\S*|partitionDisk|apfs delete\S*|zeroDisk|secureErase|reformat)\s/i, D],
    [first('list|info'), O],
  ],
  reg: [
    [/\s(?:delete|import|restore|unload)\s/i, D],
    [/\squery\s/i, O],
  ],
  vssadmin: [[/\sdelete\s/i, D]],
  bcdedit: [[/\/(?:delete|deletevalue|set)/i, D]],
  wsl: [
    [/--unregister/, D],
    [/\s(?:-l|--list|--status)/, O],
  ],
  gpg: [
    [/--delete\S*/, D],
    [/--(?:recv-keys|send-keys|refresh-keys|keyserver)/, N],
    [/--(?:list\S*|verify|version)/, O],
  ],
  'ssh-keygen': [
    [/\s-[a-zA-Z]*R\s/, W],
    [/\s-l/, O],
  ],
  tar: [
    [/\s(?:--remove-files|-P|--absolute-names|--to-command\S*|--checkpoint-action\S*)/, D],
    [/^\s-{0,1}[a-z]*t/, O],
  ],
  unzip: [
    [/\s-[a-z]*o/, D],
    [/\s-[a-z]*[lt]/, O],
  ],
  robocopy: [[/\s\/(?:mir|purge|move?)\s/i, D]],
  netsh: [[/\s(?:delete|reset|state off)\s/i, D]],
  csrutil: [[/\sdisable\s/, D]],
  spctl: [[/\s--(?:master|global)-disable\s/, D]],
  tmutil: [[/\s(?:delete|thin)\w*\s/, D]],
  rmdir: [[/\s\/s(?=\s)|-recurse|--ignore-fail/i, D]],
  mv: [[/\s\/dev\/null\s|^\s(?:-\S+ )*\/\S* /, D]],
  cp: [[/^\s(?:-\S+ )*\/dev\/(?:null|zero|u?random) /, D]],
  ln: [[/\s\/(?:etc|usr|bin|sbin|lib|boot)\//, D]],
  tee: [[/\s\/(?:dev\/(?:sd|nvme|vd|hd|disk|mem)|etc|proc|sys|boot)\S*/, D]],
  sysctl: [[/\s(?:-w|-p|--system|\S+=\S+)(?=\s)/, W]],
  ldconfig: [[/^\s(?:-p|--print-cache)\s$/, O]],
  'pkg-config': [[/\s--log-file/, W]],
  hdparm: [[/--(?:security|dco|trim|make-bad|write)\S*/, D]],
  nvme: [[/\s(?:format|sanitize|write\S*)\s/, D]],
  make: [
    [/\s(?:distclean|mrproper|purge|nuke|uninstall|drop\S*|reset\S*|destroy)\s/, D],
    [/\s(?:-n|--dry-run|--version)\s/, O],
  ],
  openssl: [
    [/\ss_client\s/, N],
    [first('version|x509 (?!.*-out ).*-noout|verify'), O],
  ],
  eslint: [[/--fix/, W]],
  prettier: [[/\s(?:-w|--write)\s/, W]],
  tsc: [[/\s(?:--noEmit|--version|-v|--showConfig)\s/, O]],
  ruff: [[/--fix|\sformat\s(?!.*--check)/, W]],
  black: [[/--check|--diff|--version/, O]],
  adb: [
    [/\s(?:uninstall|wipe\S*|format|erase|shell .*\brm\b|pm clear|reboot|root|remount)\s/, D],
    [first('devices|logcat|version'), O],
  ],
  history: [
    [/\s-[cdw]/, D],
    [/./, O],
  ],
  alias: [[/=/, W]],
  hash: [[flag('p'), W]],
  yq: [[/\s(?:-[a-z]*[is]|--inplace|--in-place|--split-exp)\b/, W]],
  uniq: [[TWO_FILES, W]],
  xxd: [[TWO_FILES, W]],
  tree: [[OUTPUT_FILE, W]],
  base64: [[OUTPUT_FILE, W]],
  less: [[/\s(?:-[oO]|--log-file|\+)/i, W]],
  man: [[/\s(?:-[PH]|--pager|--html)/, W]],
  mypy: [[/--install-types/, N]],
  dmesg: [[/\s(?:-[cC]|--clear|--read-clear)\s/, W]],
  journalctl: [[/\s--(?:vacuum|rotate|flush)/, D]],
  ss: [[/\s(?:-[a-zA-Z]*K|--kill)/, D]],
  ifconfig: [[/^\s\S+ \S/, W]],
  ipconfig: [[/\/(?!all\b)/i, W]],
  route: [[any('add del delete change flush'), W]],
  arp: [[flag('dsf'), W]],
  hostname: [
    [/\s\S+\s$/, W],
    [/./, O],
  ],
  date: [[/\s(?:-s|--set)/, D]],
  env: [[/./, O]],
  rg: [[/\s--(?:pre|hostname-bin)[\s=]/, D]],
  sort: [[/\s(?:-o|--output)/, W]],
  nginx: [[/\s-[tTvV]\s/, O]],
  java: [[/^\s-version\s$/, O], ...READS],
  dotnet: [
    [/\snuget delete|\sef database (?:drop|update 0\s)/, D],
    [/\s(?:restore|add|build|run|test|publish|tool|workload|nuget|new)\s/, N],
    [first(String.raw`--info|--version|--list-\S+`), O],
  ],
  mix: [[/\secto\.(?:drop|reset|rollback)\s/, D]],
  'drizzle-kit': [[/\spush\s.*--force\s/, D]],
  mc: [[first('rm|rb'), D]],
  emulator: [[any('-wipe-data'), D]],
  // Deletes android/ and ios/, since SDK 57 also without --clean.
  expo: [[/^\sprebuild\s(?!.*--no-clean)/, D]],
  ...each('dvc mlflow', [[first('gc'), D]]),
  ...each('p4 svn hg', [[any('revert obliterate purge strip delete rm clean --clean -C'), D]]),
  'update-database': [[/\s0\s/, D]],
  ...each('gradle gradlew', [[any('flywayClean'), D]]),
  // `nx reset` clears only a cache.
  nx: [[first('reset'), W]],
  mvn: [
    [/\s(?:flyway:clean|liquibase:dropAll)\s/, D],
    [/\s-v\s|--version/, O],
  ],
  'mcp-swarm': [
    [/\s(?:recover|remove|leave|--leave|forget)\s/, D],
    [
      /^\s(?:(?:status|resolve|doctor|logs|version|knowledge (?:list|get))\s|(?:nodes|knowledge|leader)\s(?:--json\s)?$)/,
      O,
    ],
  ],
})
