import type { Item } from '../../knowledge/index.ts'
import type { Caller } from '../../node/engine/context/index.ts'
import { isFromWindows, platformsOf } from '../../resolve/index.ts'

/* Chooses the commands of a built-in fix that fit an error and the system on which it occurred. */

type Shell = 'Linux' | 'macOS' | 'PowerShell' | 'Git Bash'

/** The labels that may follow a command, as in `brew install git # macOS`, and where such a command runs. */
const LABELS: Readonly<Record<string, readonly Shell[]>> = {
  Linux: ['Linux'],
  macOS: ['macOS'],
  Unix: ['Linux', 'macOS'],
  sh: ['Linux', 'macOS', 'Git Bash'],
  Windows: ['PowerShell', 'Git Bash'],
  PowerShell: ['PowerShell'],
  'Git Bash': ['Git Bash'],
}

/** Prefix of the words of the errors that a command is limited to. In its `why`, they follow the label. */
const ONLY_FOR = 'only for: '

/** Returns a command of an entry as that of an item, with its conditions in `why`. Throws for an unknown label. */
export function commandOf(written: string | readonly [words: string, run: string]): { run: string; why?: string } {
  const [words, line] = typeof written === 'string' ? ['', written] : written
  const [run = '', label = ''] = line.split(' # ')
  if (label && !LABELS[label]) throw new Error(`${line}: the label must be one of ${Object.keys(LABELS).join(', ')}`)
  const why = `${label}${words && ` ${ONLY_FOR}${words}`}`.trimStart()
  return why ? { run, why } : { run }
}

/** Error numbers and programs that show a system where no path does, as in the log of a container. */
const SIGNS = [
  ['linux', /\[Errno (?:98|111)\]|\/usr\/bin\/ld: |-linux-gnu-g/],
  ['darwin', /\[Errno (?:48|61)\]/],
] as const

/** Returns the shells in which an error may have occurred: by its text, else by the caller's system, else those of Unix. */
function shellsOf(error: string, { command = '', env = {}, text = error }: Caller): readonly Shell[] {
  // A client that asks "Is the server running?" is not on a server itself.
  const shown = `${command}\n${text}`.replaceAll('the server', '')
  const os = SIGNS.find(([, sign]) => sign.test(error))?.[0] ?? env.os
  const platforms = platformsOf(shown, os)
  if (platforms.length === 0) return ['Linux', 'macOS']
  const shells: Shell[] = []
  if (platforms.includes('linux')) shells.push('Linux')
  if (platforms.includes('darwin')) shells.push('macOS')
  if (platforms.includes('win32') && !shown.includes('/mnt/c/')) {
    const isBash = /MINGW|\bbash: /.test(shown)
    if (!isBash) shells.push('PowerShell')
    // Coding agents run Git Bash, whose output seldom shows it.
    if (isBash || !/\b[A-Z]:\\[^\n>]{0,200}>|is not recognized as|CategoryInfo/.test(shown)) shells.push('Git Bash')
  }
  return shells
}

/** Commands that run in neither PowerShell nor cmd. Fixes for errors of Unix have them without a label. */
const UNIX_ONLY =
  /^(?:echo "?\$[A-Z]|(?:ls|rm|ps) -[a-z]|(?:sudo|apt|apt-file|apk|brew|source|env|ch(?:mod|own)|d[fu]|dmesg|findmnt|getent|ldd|lsof|perl -pi|pgrep|sed|ss|ulimit|which) )/

/** Returns a fix without the commands that are for other errors than this one, or for another system. */
export function withCommandsFor(item: Item, error: string, caller: Caller): Item {
  let shells: readonly Shell[] | undefined
  if (!item.solution?.commands) return item
  const forLinux: { run: string; why: string }[] = []
  const commands = item.solution.commands.flatMap(({ run, why = '' }) => {
    const [before = '', words] = why.split(ONLY_FOR)
    if (words?.split('|').some((word) => error.includes(word)) === false) return []
    const label = before.trim()
    if (!label) return UNIX_ONLY.test(run) && isFromWindows(error) ? [] : [{ run }]
    if (LABELS[label]?.includes('Linux')) forLinux.push({ run, why: label })
    shells ??= shellsOf(error, caller)
    const fitting = shells.filter((shell) => LABELS[label]?.includes(shell))
    if (fitting.length === 0) return []
    // PowerShell is only a guess: the caller may use cmd.
    return fitting.length < shells.length || label === 'PowerShell' ? [{ run, why: label }] : [{ run }]
  })
  // An error for which the caller's system has no command may come from a server, a container or WSL.
  if (commands.length === 0 && platformsOf(error, undefined).length === 0) commands.push(...forLinux)
  return { ...item, solution: { ...item.solution, commands } }
}
