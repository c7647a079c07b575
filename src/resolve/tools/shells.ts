import { anyOf } from '../../common/index.ts'
import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules } from '../parse/tool.ts'
import { FOREIGN_FAILURE } from '../tables/translations.ts'
import { KEYWORD, NO_COMMAND, ONE_LINE } from './shared.ts'

/** Words besides `KEYWORD` that indicate an error from a GNU program. */
const GNU_KEYWORD =
  /error|\bnot\b|operand|only |expects?\b|extra |range|overwrite|same file|itself|must |too |bad |exists|Is a |looks like/i

/** A launcher that cannot find the program to run: `sudo: foo: command not found`. */
const NOT_STARTED =
  /^(?:sudo|xargs|(?:timeout|nohup): failed to run command):? ['‘]?(?<name>[\w.+-]{1,80})['’]?: (?:command not found|No such file or directory)$/
/** Programs whose errors have the form `program: message`. */
const UNIX_PROGRAMS =
  'ar|awk|gawk|mawk|base64|basename|bzip2|cat|chattr|chgrp|chmod|chown|chroot|cmp|comm|cp|cpio|crontab|cut|date|dd|df|diff|dirname|dmesg|du|env|expr|fdisk|file|find|findmnt|flock|fuser|getent|gpg|gpg2|grep|egrep|groupadd|gunzip|gzip|head|hostname|iconv|id|ifconfig|install|ip|iptables|join|jq|kill|killall|ln|locale|ls|lsof|md5sum|mkdir|mkfifo|mkfs|mknod|mktemp|modprobe|more|mount|mv|nano|nc|netstat|nice|nohup|nproc|nslookup|objcopy|objdump|passwd|paste|patch|pgrep|pidof|ping|pkill|ps|readelf|readlink|realpath|renice|rm|rmdir|rsync|screen|sed|seq|setfacl|sha1sum|sha256sum|shred|shuf|sleep|sort|split|ss|stat|strace|strip|stty|su|sudo|swapon|sync|sysctl|tac|tail|tar|tee|telnet|test|time|timeout|tmux|top|touch|tr|truncate|tty|ulimit|umount|uniq|unlink|unshare|unxz|unzip|useradd|userdel|usermod|vi|vim|watch|wc|which|who|xargs|xmllint|xz|yq|zcat|zip|zstd'
/** Such a program, and the labels that add nothing to its message. */
const UNIX_PROGRAM = String.raw`^(?:[\w.~-]{0,40}/[\w./+-]{0,200}/)?(?<tool>\[|${UNIX_PROGRAMS}): (?:(?:jq: )?error(?: \(at [^)]{1,60}\))?: |-e expression #\d+, char \d+: )?`
const POWERSHELL_DETAILS: readonly Near[] = [
  { below: 14, pattern: /^At (?<file>\S{1,300}):(?<line>\d{1,7}) char:\d+$/ },
  { below: 14, pattern: /^\s{0,40}\+ CategoryInfo\s+: (?<type>\w{3,60}): / },
  { below: 14, pattern: /^\s{0,40}\+ FullyQualifiedErrorId : (?<code>[\w.]{3,120})/ },
]
const POWERSHELL = { block: /^At \S|^\s*\+ /, read: POWERSHELL_DETAILS }
/** The start and the end of a shell's message for a program that a signal ended. */
const JOB = String.raw`^(?:(?<file>[^\s:]{1,200}): line (?<line>\d+):\s+\d+ )?`
const JOB_END = String.raw`(?: +\(core dumped\))?(?:$| {2,}\S|\(core dumped\)|\./)`
const SIGNALLED = { rank: WEIGHT.typed - 4, block: ONE_LINE }
const EXIT_CODE = String.raw`(?:[Ee]xit(?:ed)?(?: with)?(?: exit)? (?:code|status):?|exited with|non-zero exit status|Exit Code:|returned(?! \d+ [a-z]{3,20}s\b)) `
const EXITED = { rank: WEIGHT.fallback + 2 }

/** Unix programs, shells, systemd and the kernel. */
export const shells: readonly ToolRules[] = [
  {
    names: 'unix',
    standalone:
      'cat ls cp mv rm rmdir mkdir touch ln chmod chown head tail less grep rg sed awk sort cut tr wc diff tar unzip zip gzip ps kill df du mount ip ifconfig ping',
    errors: [
      // Follow-up messages, warnings and hints
      {
        pattern: new RegExp(
          String.raw`${UNIX_PROGRAM}(?<message>(?:\d+ compile errors?|Exiting with failure|Error is not recoverable|Child returned|Error exit delayed|connection unexpectedly|Removing leading|WARNING: |warning: |[Tt]ry |option may|file changed as we read it|see |[Uu]sage).{0,600})`,
        ),
        rank: WEIGHT.fallback - 4,
        isWrapper: true,
        example: 'tar: Child returned status 1',
      },
      {
        pattern: new RegExp(
          String.raw`${UNIX_PROGRAM}(?!The term '|(?:\d{1,6}: \S{1,200}: |command )not found$)(?<message>\S.{2,600}?)(?: \((?:os error )?\d{1,3}\))?$`,
        ),
        rank: WEIGHT.typed - 3,
        only: [
          { pattern: anyOf([KEYWORD, GNU_KEYWORD, FOREIGN_FAILURE], { before: /^\S+: .{0,600}?/, flags: 'i' }) },
        ],
        unless: { pattern: NOT_STARTED },
        example: 'gzip: stdin: not in gzip format',
      },
    ],
  },
  {
    names: 'bash sh dash zsh shell fish ksh ash',
    family: 'shell',
    language: 'shell',
    errors: [
      {
        pattern:
          /^\s*(?!node: \S*\.env|(?:[Ee]rror|ERROR|\d+): (?:\S{1,200}: )?not found)(?:[\w./@~-]+: (?:(?:line )?\d+:\s+)?){0,2}(?:eval: )?(?<name>\[{0,2}[\w.+/@~-]{1,200})(?:: (?:command )?| command )not found$/,
        message: NO_COMMAND,
        example: 'nocmd.sh: 1: deployx: not found',
      },
      {
        pattern:
          /^(?:(?:[\w./~-]{1,120}|\(eval\)):(?:\d+:)? ?)?(?:command not found:|Unknown command:?) '?(?<name>[^\s']{1,200}?)'?$/,
        message: NO_COMMAND,
        example: 'fish: Unknown command: nopecmd',
      },
      {
        pattern: /^Command '(?<name>[^\s']{1,200})' not found(?:, did you mean:|, but can be installed with:)?$/,
        message: NO_COMMAND,
        example: "Command 'jq' not found, but can be installed with:",
      },
      // After a label, only a well-known program counts: `Error: user: not found` is about data.
      {
        pattern:
          /^(?:[Ee]rror|ERROR): (?<name>[jy]q|curl|wget|git|bash|c?make|gcc|np[mx]|pnpm|yarn|pip3?|python3?|docker|kubectl|unzip|rsync|psql): not found$/,
        message: NO_COMMAND,
        example: 'Error: jq: not found',
      },
      // A plugin that protoc cannot start.
      {
        pattern: /^(?<name>[\w./-]{1,200}): program not found or is not executable$/,
        message: NO_COMMAND,
        example: 'protoc-gen-go: program not found or is not executable',
      },
      { pattern: NOT_STARTED, message: NO_COMMAND, example: 'xargs: jq: No such file or directory' },
      {
        pattern:
          /^(?<file>[^\s:]{1,200}):(?: line (?<line>\d+):| \d+:|\d+:)? (?<name>\w{1,80}): (?:parameter not set|unbound variable)$/,
        message: '$<name>: unbound variable',
        example: 'zsh:1: NOPE: parameter not set',
      },
      {
        pattern:
          /^(?:zsh|\(eval\))(?::\d{1,7})?: (?<message>(?:no matches found:|read-only variable:|parse error near|bad \w+|unmatched) ?.*)$/,
        tool: 'zsh',
        example: '(eval):1: no matches found: *.log',
      },
      {
        pattern: /^(?:zsh|\(eval\)):(?:\w{1,30}:)?(?:\d{1,7}:)? no such file or directory: (?<name>\S.{0,300})$/,
        message: '$<name>: No such file or directory',
        example: 'zsh: no such file or directory: ./build.sh',
      },
      // Bash names no line for the command of `-c`.
      {
        pattern: /^\/bin\/(?:ba)?sh: (?<name>\S{1,300}): No such file or directory$/,
        message: '$<name>: No such file or directory',
        example: '/bin/sh: ./build.sh: No such file or directory',
      },
      // zsh puts the reason before the name; the template restores bash's order.
      {
        pattern:
          /^(?:(?:[\w./~-]{1,120}|\(eval\)):(?:\w{1,30}:)?(?:\d{1,6})?:? )?permission denied: (?<name>\S.{0,300})$/,
        message: '$<name>: Permission denied',
        example: 'zsh:1: permission denied: ./x.bin',
      },

      {
        pattern:
          /^(?<file>[^\s:]{1,200}): (?:-c: )?line (?<line>\d+):\s+(?<message>(?![\s`]|\d+ (?:Killed|Segm|Abort|Term|Bus|Float|Illegal|Trace|Hangup)|warning: ).*)$/,
        example: 'isdir.sh: line 1: ./d: Is a directory',
      },
      {
        pattern:
          /^(?<file>(?:[\w./~-]{1,200}\.\w{1,8}|[\w./~-]{0,120}\/[\w.-]{1,80}|\w{0,10}sh|eval|entrypoint\S{0,40})): (?:line )?(?<line>\d{1,6}): (?<message>(?:(?:[\w.[/=!<>-]{1,120}|\.): ){0,2}(?:Syntax error|syntax error|cannot (?:open|create)|can't (?:cd|shift)|Permission denied|bad |Bad |Illegal |is read only|not in a function|unexpected operator|arithmetic expression|division by zero|parameter |Directory nonexistent|Is a directory|Exec format error|No such file|not enough|too many|expected |missing |invalid ).{0,300})/,
        example: 'isdir.sh: 1: ./d: Permission denied',
      },
    ],
    weak: [
      {
        pattern: new RegExp(`${JOB}(?<message>Killed)${JOB_END}`),
        type: 'SIGKILL',
        ...SIGNALLED,
        example: 'killed.sh: line 1: 21421 Killed                  sleep 5',
      },
      {
        pattern: new RegExp(`${JOB}(?<message>Segmentation fault)${JOB_END}`),
        type: 'SIGSEGV',
        ...SIGNALLED,
        example: 'segv2.sh: line 1: 21428 Segmentation fault      bash -c "kill -SEGV \\$\\$"',
      },
      {
        pattern: new RegExp(`${JOB}(?<message>Aborted)${JOB_END}`),
        type: 'SIGABRT',
        ...SIGNALLED,
        example: 'bash: line 1:  7248 Aborted                 ./a',
      },
      {
        pattern: new RegExp(`${JOB}(?<message>Illegal instruction)${JOB_END}`),
        type: 'SIGILL',
        ...SIGNALLED,
        example: 'Illegal instruction (core dumped)',
      },
      {
        pattern: new RegExp(
          `${JOB}(?<message>Bus error|Terminated|Floating point exception|Trace/breakpoint trap|Hangup)${JOB_END}`,
        ),
        ...SIGNALLED,
        example: 'run.sh: line 1: 22779 Trace/breakpoint trap   chromium',
      },
    ],
    wrappers: [
      {
        pattern: new RegExp(String.raw`${EXIT_CODE}126\b`),
        message: 'exit code 126: not executable',
        ...EXITED,
        example: 'shop exited with code 126',
      },
      {
        pattern: new RegExp(String.raw`${EXIT_CODE}127\b`),
        message: 'exit code 127: command not found',
        ...EXITED,
        example: '  ╰─▶ /srv postinstall: `cart` exited with exit status: 127',
      },
      {
        pattern: new RegExp(String.raw`${EXIT_CODE}134\b`),
        message: 'exit code 134: SIGABRT',
        ...EXITED,
        example: 'shop exited with code 134',
      },
      {
        pattern: new RegExp(String.raw`${EXIT_CODE}137\b`),
        message: 'exit code 137: SIGKILL',
        ...EXITED,
        example: 'command returned 137 as status',
      },
      {
        pattern: new RegExp(String.raw`${EXIT_CODE}139\b`),
        message: 'exit code 139: SIGSEGV',
        ...EXITED,
        example: 'shop exited with code 139',
      },
      {
        pattern: new RegExp(String.raw`${EXIT_CODE}143\b`),
        message: 'exit code 143: SIGTERM',
        ...EXITED,
        example: 'FATAL: export exited with code 143',
      },
    ],
  },
  {
    names: 'cmd',
    family: 'shell',
    errors: [
      {
        pattern:
          /^(?:Der Befehl )?['"](?<name>.{1,200})['"] (?:is not recognized as an internal or external command|ist entweder falsch geschrieben)/,
        message: NO_COMMAND,
        example: "'webpack' is not recognized as an internal or external command,",
      },
    ],
  },
  {
    names: 'powershell pwsh',
    family: 'shell',
    language: 'powershell',
    aside: /\s+For more information\b.*$/gs,
    errors: [
      {
        pattern:
          /^(?:[^\n:]{1,200} ?: )?The term '(?<message>[^']{1,200})' is not recognized as (?:a|the) name of a cmdlet/,
        message: "command not found: '$<message>'",
        ...POWERSHELL,
        example: "tea : The term 'tea' is not recognized as the name of a cmdlet",
      },
      // The console wraps this sentence.
      {
        pattern: /cannot be loaded(?: because|\.) ?(?<message>.{0,200})/,
        message: 'cannot be loaded because $<message>',
        ...POWERSHELL,
        join: /^[a-z][^.]*\..*/,
        example:
          '.\\Activate.ps1 : File D:\\shop\\Activate.ps1 cannot be loaded because running\nscripts is disabled on this system. For more information, see about_Execution_Policies at',
      },
      // A transcript.
      {
        pattern:
          /^(?:PS>|>> )?TerminatingError\((?<operation>[\w.-]{1,80})?\): "(?:The running command stopped .{1,120}? set to Stop: )?(?<message>.{3,600}?)"?$/,
        example:
          'PS>TerminatingError(Get-Item): "The running command stopped because the preference variable "ErrorActionPreference" or common parameter is set to Stop: Cannot find path \'C:\\shop\' because it does not exist."',
      },
      {
        pattern: /^(?<operation>[A-Za-z][\w.-]{1,80}) : (?<message>.{3,600})/,
        ...POWERSHELL,
        only: [{ below: 14, pattern: /^At \S{1,300}:\d{1,7} char:|\+ FullyQualifiedErrorId : / }],
        example:
          'Get-Content : 找不到路径“cart.txt”，因为该路径不存在。\n    + CategoryInfo          : ObjectNotFound: (cart.txt:String) [Get-Content], ItemNotFoundException\n    + FullyQualifiedErrorId : PathNotFound,Microsoft.PowerShell.Commands.GetContentCommand',
      },
      // A message in any language, without the name of a cmdlet
      {
        pattern: /^\s{0,40}\+ CategoryInfo\s{1,40}: (?<type>\w{3,60}): /,
        rank: WEIGHT.typed + 2,
        firstWins: true,
        only: [
          { above: 8, last: true, pattern: /^(?!\s*\+ |At |.{1,300}:\d+ \S+:\d+$)(?:.{1,200} : )?(?<message>\S.*)/ },
        ],
        example:
          '所在位置 行:1 字符: 1\n    + CategoryInfo          : ObjectNotFound: (cart.txt:String) [Get-Content], ItemNotFoundException',
      },
      {
        pattern:
          /^(?<operation>(?:Get|Set|New|Remove|Add|Invoke|Import|Export|Start|Stop|Copy|Move|Test|Write|Read|Out|Select|ConvertFrom|ConvertTo|Install|Uninstall|Update|Enable|Disable|Register|Resolve|Connect|Expand|Compress|Enter|Rename|Clear)-[A-Z]\w{1,60}): (?<message>.{3,600})/,
        example: "Get-Item: Cannot find path '/srv/shop/settings.json' because it does not exist.",
      },
    ],
  },
  {
    names: 'systemd systemctl journalctl service',
    aside: /^Failed to \w+ \S{1,120}: (?=Unit )/g,
    standalone: 'systemctl journalctl',
    errors: [
      {
        pattern:
          /(?:^|: )(?<message>(?:Failed at step [A-Z_]+ spawning|Failed to (?:execute(?= command| \/)|locate executable|load environment files?)) .{1,300})/,
        example: 'shop.service: Failed to execute /srv/shop/bin/serve: No such file or directory',
      },
      // In the journal, the reason for this stands in the lines of the service.
      {
        pattern: /^(?:systemctl: |systemd\[\d+\]: )?(?<message>Failed to start (?!.* because )[^:]+\.)$/,
        rank: WEIGHT.minor,
        example: 'Failed to start Shop server.',
      },
      // Any program may say "Failed to get the user".
      {
        pattern:
          /^(?:systemctl: |systemd\[\d+\]: )?(?<message>(?:Failed to (?:start|stop|restart|reload|enable|disable|mask|unmask|get |issue method|list |set |mount |listen |add )|Unit \S{1,120} (?:not found|could not be found|has a bad|is masked|not loaded)|System has not been booted|Unknown (?:command verb|operation)).{0,300})/,
        rank: WEIGHT.typed,
        only: [
          { pattern: /^(?!Failed to |\s)|\.(?:socket|mount|timer|target)\b|\b(?:service|units?|bus|daemon)\b/i },
        ],
        example: 'Failed to enable unit, unit nope.service does not exist.',
      },
    ],
    // Weak, because a more specific reason may be printed above it.
    weak: [
      { pattern: /^(?<message>Failed to connect to bus.{0,300})/, example: 'Failed to connect to bus: Host is down' },
    ],
    wrappers: [
      {
        pattern:
          /(?<message>(?:(?:Main|Control) process exited, code=exited, status=\d+|Failed with result '[\w-]+'|Job for \S{1,120} failed because|Start request repeated too quickly|entered failed state).{0,120})/,
        example: "shop.service: Failed with result 'exit-code'.",
      },
    ],
  },
  {
    names: 'kernel',
    errors: [
      {
        pattern: /[Oo]ut of memory: Kill(?:ed)? process \d+ \((?<name>[^)\n]{1,40})\)/,
        type: 'OOM',
        message: "Out of memory: Killed process: '$<name>'",
        example: '[ 8123.456789] Out of memory: Killed process 991 (java) total-vm:8123456kB, anon-rss:4100000kB',
      },
      {
        pattern:
          /oom-kill:constraint=|\binvoked oom-killer|A process of this unit has been killed by the OOM killer|Failed with result 'oom-kill'/,
        type: 'OOM',
        message: 'Out of memory: Killed process',
        example:
          '[12345.678901] node invoked oom-killer: gfp_mask=0x140cca(GFP_HIGHUSER_MOVABLE|__GFP_COMP), order=0, oom_score_adj=0',
      },
      {
        pattern: /(?:^|\] |: )[^\s[\]:]{1,40}\[\d+\]:? (?<message>segfault at|general protection fault)/,
        type: 'SIGSEGV',
        example:
          'worker[2214]: segfault at 0 ip 000055d0c0a3b1c4 sp 00007ffd6a2b1c40 error 4 in worker[55d0c0a3a000+1000]',
      },
    ],
  },
]
