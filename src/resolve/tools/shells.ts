import { WEIGHT } from '../occurrence.ts'
import { KEYWORD } from '../parse/generic.ts'
import { type ContextReader, findBelow, NO_COMMAND, type Tool } from '../parse/tool.ts'
import { FOREIGN_FAILURE } from '../tables/translations.ts'

/** Messages that a shell prints when a signal ends a program. */
const SIGNALS: Readonly<Record<string, string>> = {
  Killed: 'SIGKILL',
  'Segmentation fault': 'SIGSEGV',
  Aborted: 'SIGABRT',
  'Bus error': 'SIGBUS',
  Terminated: 'SIGTERM',
  'Floating point exception': 'SIGFPE',
  'Illegal instruction': 'SIGILL',
}
/** Meanings of exit codes; 128 + n means signal n. */
const CODES: Readonly<Record<string, string>> = {
  126: 'not executable',
  127: 'command not found',
  134: 'SIGABRT',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
}

/** Reads the type, code and location from the lines below: `+ FullyQualifiedErrorId : PathNotFound,...`. */
const readPowershellDetails: ContextReader = (draft, lines, at) => {
  const place = findBelow(lines, at + 1, /^At (\S{1,300}):(\d{1,7}) char:\d+$/, 14)
  const type = findBelow(lines, at + 1, /^\s{0,40}\+ CategoryInfo\s+: (\w{3,60}): /, 14)?.[1]
  const code = findBelow(lines, at + 1, /^\s{0,40}\+ FullyQualifiedErrorId : ([\w.]{3,120})/, 14)?.[1]
  if (!place && !code) return undefined
  return { ...draft, type, code, file: place?.[1], line: Number(place?.[2] ?? 0) || undefined, end: at + 6 }
}

/**
 * Reads the message above `+ CategoryInfo`, in any language and without the name of a cmdlet. A syntax error has its
 * message below the quoted command; other errors have it above their location.
 */
const readPowershellMessage: ContextReader = (draft, lines, at) => {
  const above = lines.slice(Math.max(0, at - 8), at)
  const unquoted = above.findLastIndex((line) => !/^\s*\+ /.test(line))
  // A long location takes two rows.
  const place = above[unquoted - 1]?.startsWith('At ') ? unquoted - 1 : unquoted
  const row = unquoted === above.length - 1 ? unquoted : place - 1
  const message = above[row]?.split(' : ').at(-1)?.trim()
  return message
    ? { ...draft, message, start: at - above.length + row, weight: WEIGHT.typed + 2, firstWins: true }
    : undefined
}

/** Signs of systemd in a line. Any program may say "Failed to get the user". */
const OF_SYSTEMD =
  /^(?!Failed to )|\.(?:socket|mount|timer|target)\b|\b(?:service|units?|bus|daemon)\b|^Failed to (?:start|mount|listen) [^:]+\.$/i

const readSystemdMessage: ContextReader = (draft, lines, at) => {
  if (!OF_SYSTEMD.test(lines[at] ?? '')) return undefined
  return {
    ...draft,
    message: draft.message.replace(/^Failed to \w+ \S{1,120}: (?=Unit )/, ''),
    // In the journal, "Failed to start Shop." has its reason in the lines of the service.
    weight: /^Failed to start (?!.* because )[^:]+\.$/.test(draft.message) ? WEIGHT.minor : WEIGHT.typed,
  }
}

/** Programs whose errors have the form `program: message`. */
const PROGRAMS = new Set(
  '[ ar awk gawk mawk base64 basename bzip2 cat chattr chgrp chmod chown chroot cmp comm cp cpio crontab cut date dd df diff dirname dmesg du env expr fdisk file find findmnt flock fuser getent gpg gpg2 grep egrep groupadd gunzip gzip head hostname iconv id ifconfig install ip iptables join jq kill killall ln locale ls lsof md5sum mkdir mkfifo mkfs mknod mktemp modprobe more mount mv nano nc netstat nice nohup nproc nslookup objcopy objdump passwd paste patch pgrep pidof ping pkill ps readelf readlink realpath renice rm rmdir rsync screen sed seq setfacl sha1sum sha256sum shred shuf sleep sort split ss stat strace strip stty su sudo swapon sync sysctl tac tail tar tee telnet test time timeout tmux top touch tr truncate tty ulimit umount uniq unlink unshare unxz unzip useradd userdel usermod vi vim watch wc which who xargs xmllint xz yq zcat zip zstd'.split(
    ' ',
  ),
)
/** Returns whether a program is a shell, or one of the Unix programs that scripts are made of. */
export const isUnixProgram = (name: string): boolean => PROGRAMS.has(name) || /^(?:ba|da|z)?sh$/.test(name)

/** Words besides `KEYWORD` that indicate an error from a GNU program. */
const GNU_KEYWORD =
  /error|\bnot\b|operand|only |expects?\b|extra |range|overwrite|same file|itself|must |too |bad |exists|Is a |looks like/i
/** File names in a message; they may be in any language. */
const FILE_NAMES = / ['‘][^'‘’]*['’]|^\S*\.\w+: /g
/** Follow-up messages, warnings and usage hints, which are not errors in themselves. */
const SECONDARY =
  /^(?:\d+ compile errors?|Exiting with failure|Error is not recoverable|Child returned|Error exit delayed|connection unexpectedly|Removing leading|WARNING: |warning: |[Tt]ry |option may|file changed as we read it|see |[Uu]sage)/

/** A launcher that cannot find the program to run: `sudo: foo: command not found`. */
const NOT_STARTED =
  /^(?:sudo|xargs|(?:timeout|nohup): failed to run command):? ['‘]?(?<name>[\w.+-]{1,80})['’]?: (?:command not found|No such file or directory)$/

/** Unix programs, shells, systemd and the kernel. */
export const shells: readonly Tool[] = [
  {
    names: 'unix',
    standalone:
      'cat ls cp mv rm rmdir mkdir touch ln chmod chown head tail less grep rg sed awk sort cut tr wc diff tar unzip zip gzip ps kill df du mount ip ifconfig ping',
    errors: [
      [
        /^(?:[\w.~-]{0,40}\/[\w./+-]{0,200}\/)?(?<tool>\[|[a-z][\w.+-]{0,20}): (?!The term '|\d{1,6}: \S{1,200}: not found$)(?<message>\S.{2,600})$/,
        (draft) => {
          // Strips error numbers, jq's label and sed's position, which add nothing to the reason.
          const message = draft.message.replaceAll(
            / \((?:os error )?\d{1,3}\)$|^(?:jq: )?error(?: \(at [^)]{1,60}\))?: |^-e expression #\d+, char \d+: /g,
            '',
          )
          const isError =
            PROGRAMS.has(draft.tool) &&
            (KEYWORD.test(message) ||
              GNU_KEYWORD.test(message) ||
              FOREIGN_FAILURE.test(message.replaceAll(FILE_NAMES, ' ')))
          if (!isError || message === 'command not found' || NOT_STARTED.test(`${draft.tool}: ${message}`))
            return undefined
          return SECONDARY.test(message)
            ? { ...draft, message, weight: WEIGHT.fallback - 4, wrapper: true }
            : { ...draft, message, weight: WEIGHT.typed - 3 }
        },
      ],
    ],
  },
  {
    names: 'bash sh dash zsh shell fish ksh ash',
    family: 'shell',
    language: 'shell',
    errors: [
      [
        /^\s*(?!node: \S*\.env|(?:[Ee]rror|ERROR|\d+): (?:\S{1,200}: )?not found)(?:[\w./@~-]+: (?:(?:line )?\d+:\s+)?){0,2}(?:eval: )?(?<name>\[{0,2}[\w.+/@~-]{1,200})(?:: (?:command )?| command )not found$/,
        NO_COMMAND,
      ],
      [
        /^(?:(?:[\w./~-]{1,120}|\(eval\)):(?:\d+:)? ?)?(?:command not found:|Unknown command:?) '?(?<name>[^\s']{1,200}?)'?$/,
        NO_COMMAND,
      ],
      [/^Command '(?<name>[^\s']{1,200})' not found(?:, did you mean:|, but can be installed with:)?$/, NO_COMMAND],
      // After a label, only a well-known program counts: `Error: user: not found` is about data.
      [
        /^(?:[Ee]rror|ERROR): (?<name>[jy]q|curl|wget|git|bash|c?make|gcc|np[mx]|pnpm|yarn|pip3?|python3?|docker|kubectl|unzip|rsync|psql): not found$/,
        NO_COMMAND,
      ],
      // A plugin that protoc cannot start.
      [/^(?<name>[\w./-]{1,200}): program not found or is not executable$/, NO_COMMAND],
      [NOT_STARTED, NO_COMMAND],
      [
        /^(?<file>[^\s:]{1,200}):(?: line (?<line>\d+):| \d+:|\d+:)? (?<name>\w{1,80}): (?:parameter not set|unbound variable)$/,
        '$<name>: unbound variable',
      ],
      [
        /^(?:zsh|\(eval\))(?::\d{1,7})?: (?<message>(?:no matches found:|read-only variable:|parse error near|bad \w+|unmatched) ?.*)$/,
        // Coding agents run their commands with `eval`, which zsh then prints instead of its name.
        { tool: 'zsh' },
      ],
      [
        /^(?:zsh|\(eval\)):(?:\w{1,30}:)?(?:\d{1,7}:)? no such file or directory: (?<name>\S.{0,300})$/,
        '$<name>: No such file or directory',
      ],
      // Bash names no line for the command of `-c`.
      [/^\/bin\/(?:ba)?sh: (?<name>\S{1,300}): No such file or directory$/, '$<name>: No such file or directory'],
      // zsh puts the reason before the name; the template restores bash's order.
      [
        /^(?:(?:[\w./~-]{1,120}|\(eval\)):(?:\w{1,30}:)?(?:\d{1,6})?:? )?permission denied: (?<name>\S.{0,300})$/,
        '$<name>: Permission denied',
      ],

      /^(?<file>[^\s:]{1,200}): (?:-c: )?line (?<line>\d+):\s+(?<message>(?![\s`]|\d+ (?:Killed|Segm|Abort|Term|Bus|Float|Illegal|Trace|Hangup)|warning: ).*)$/,
      /^(?<file>(?:[\w./~-]{1,200}\.\w{1,8}|[\w./~-]{0,120}\/[\w.-]{1,80}|\w{0,10}sh|eval|entrypoint\S{0,40})): (?:line )?(?<line>\d{1,6}): (?<message>(?:(?:[\w.[/=!<>-]{1,120}|\.): ){0,2}(?:Syntax error|syntax error|cannot (?:open|create)|can't (?:cd|shift)|Permission denied|bad |Bad |Illegal |is read only|not in a function|unexpected operator|arithmetic expression|division by zero|parameter |Directory nonexistent|Is a directory|Exec format error|No such file|not enough|too many|expected |missing |invalid ).{0,300})/,
    ],
    weak: [
      [
        /^(?:(?<file>[^\s:]{1,200}): line (?<line>\d+):\s+\d+ )?(?<message>Killed|Segmentation fault|Aborted|Bus error|Terminated|Floating point exception|Illegal instruction|Trace\/breakpoint trap|Hangup)(?: +\(core dumped\))?(?:$| {2,}\S|\(core dumped\)|\.\/)/,
        (draft) => ({ ...draft, type: SIGNALS[draft.message], weight: WEIGHT.typed - 4, end: draft.start + 1 }),
      ],
    ],
    wrappers: [
      [
        /(?:[Ee]xit(?:ed)?(?: with)?(?: exit)? (?:code|status):?|exited with|non-zero exit status|Exit Code:|returned(?! \d+ [a-z]{3,20}s\b)) (?<code>126|127|134|137|139|143)\b/,
        ({ code = '', ...draft }) => ({
          ...draft,
          weight: WEIGHT.fallback + 2,
          message: `exit code ${code}: ${CODES[code] ?? ''}`,
        }),
      ],
    ],
  },
  {
    names: 'cmd',
    family: 'shell',
    errors: [
      [
        /^(?:Der Befehl )?['"](?<name>.{1,200})['"] (?:is not recognized as an internal or external command|ist entweder falsch geschrieben)/,
        NO_COMMAND,
      ],
    ],
  },
  {
    names: 'powershell pwsh',
    family: 'shell',
    language: 'powershell',
    aside: /\s+For more information\b.*$/gs,
    errors: [
      [
        /^(?:[^\n:]{1,200} ?: )?The term '(?<message>[^']{1,200})' is not recognized as (?:a|the) name of a cmdlet/,
        (draft, lines, at) => {
          const found = { ...draft, message: `command not found: '${draft.message}'` }
          return readPowershellDetails(found, lines, at) ?? found
        },
      ],
      [
        /cannot be loaded(?: because|\.) ?(?<message>.{3,200})/,
        (draft, lines, at) => {
          // The console wraps this sentence, and people often copy it without the lines below.
          const rest = draft.message.includes('.') ? '' : ` ${/^[a-z][^.]*\./.exec(lines[at + 1] ?? '')?.[0] ?? ''}`
          const found = { ...draft, message: `cannot be loaded because ${draft.message}${rest}`.trim() }
          return readPowershellDetails(found, lines, at) ?? found
        },
      ],
      // A transcript.
      /^(?:PS>|>> )?TerminatingError\((?<operation>[\w.-]{1,80})?\): "(?:The running command stopped .{1,120}? set to Stop: )?(?<message>.{3,600}?)"?$/,
      [/^(?<operation>[A-Za-z][\w.-]{1,80}) : (?<message>.{3,600})/, readPowershellDetails],
      [/^\s{0,40}\+ CategoryInfo\s{1,40}: (?<type>\w{3,60}): /, readPowershellMessage],
      /^(?<operation>(?:Get|Set|New|Remove|Add|Invoke|Import|Export|Start|Stop|Copy|Move|Test|Write|Read|Out|Select|ConvertFrom|ConvertTo|Install|Uninstall|Update|Enable|Disable|Register|Resolve|Connect|Expand|Compress|Enter|Rename|Clear)-[A-Z]\w{1,60}): (?<message>.{3,600})/,
    ],
  },
  {
    names: 'systemd systemctl journalctl service',
    standalone: 'systemctl journalctl',
    errors: [
      /(?:^|: )(?<message>(?:Failed at step [A-Z_]+ spawning|Failed to (?:execute(?= command| \/)|locate executable|load environment files?)) .{1,300})/,
      [
        /^(?:systemctl: |systemd\[\d+\]: )?(?<message>(?:Failed to (?:start|stop|restart|reload|enable|disable|mask|unmask|get |issue method|list |set |mount |listen |add )|Unit \S{1,120} (?:not found|could not be found|has a bad|is masked|not loaded)|System has not been booted|Unknown (?:command verb|operation)).{0,300})/,
        readSystemdMessage,
      ],
    ],
    // Weak, because a more specific reason may be printed above it.
    weak: [/^(?<message>Failed to connect to bus.{0,300})/],
    wrappers: [
      /(?<message>(?:(?:Main|Control) process exited, code=exited, status=\d+|Failed with result '[\w-]+'|Job for \S{1,120} failed because|Start request repeated too quickly|entered failed state).{0,120})/,
    ],
  },
  {
    names: 'kernel',
    errors: [
      [
        /(?:[Oo]ut of memory: Kill(?:ed)? process \d+ \((?<message>[^)\n]{1,40})\)|oom-kill:constraint=|\binvoked oom-killer|A process of this unit has been killed by the OOM killer|Failed with result 'oom-kill')/,
        ({ message: name, ...draft }) => ({
          ...draft,
          type: 'OOM',
          message: `Out of memory: Killed process${name && `: '${name}'`}`,
        }),
      ],
      [/(?:^|\] |: )[^\s[\]:]{1,40}\[\d+\]:? (?<message>segfault at|general protection fault)/, { type: 'SIGSEGV' }],
    ],
  },
]
