import type { Command } from 'commander'

/* Finds the command or flag that a user means by a word from another tool. By spelling, `setup` is closest to `stop`. */

/** Subcommands and flags that mean the same. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['get', 'show', 'view', 'info'],
  ['delete', 'remove', 'rm', 'forget', 'revoke', 'unset'],
  ['new', 'add', 'create', 'store'],
  ['list', 'ls'],
  ['search', 'find', 'grep'],
  ['--detach', '--daemon', '--background'],
  ['--join', '--peer'],
  ['--action', '--fix', '--solution'],
  ['--run', '--command'],
  ['--lines', '--tail'],
  ['--yes', '-y', '--force'],
  ['--json', '--format'],
  ['--ttl', '--expires'],
  ['--version', '-v'],
]

/** Commands, and what users type for them. */
const GUESSES: Readonly<Record<string, readonly string[]>> = {
  start: ['up', 'init'],
  'start --join': ['join'],
  stop: ['down'],
  'stop --leave': ['leave', 'nodes leave'],
  connect: ['setup', 'install'],
  dashboard: ['ui', 'web', 'open'],
  resolve: ['fix'],
  share: ['add', 'save', 'knowledge add', 'knowledge new', 'knowledge create'],
  'knowledge edit': ['edit'],
  'knowledge restore': ['knowledge undelete', 'knowledge undo'],
  'knowledge alike': ['knowledge duplicates'],
  nodes: ['peers', 'members', 'ps', 'nodes list', 'nodes ls'],
  'nodes approve': ['approve', 'nodes add'],
  'nodes remove --revoke': ['revoke', 'ban', 'nodes revoke', 'nodes ban'],
  'token new': ['invite'],
  'config list': ['config show'],
  folders: ['folders list', 'folders ls'],
}

/** Returns the command that is meant by an unknown word, alone or after the command `verb`. */
export function meantCommand(program: Command, word: string, verb?: string): string | undefined {
  const typed = verb === undefined ? word : `${verb} ${word}`
  const guess = Object.keys(GUESSES).find((command) => GUESSES[command]?.includes(typed))
  if (guess) return guess
  const parent = program.commands.find((one) => one.name() === (verb ?? 'knowledge'))
  const found = parent?.commands.find((one) => areSynonyms(word, one.name()))
  return found && `${parent?.name()} ${found.name()}`
}

/** Returns the flag of a command that is meant by an unknown one. */
export function meantFlag({ options }: Command, given: string): string | undefined {
  // By spelling, --token is closer to --open than to --token-file.
  const end = given === '--file' ? '-file' : `${given}-file`
  return options.find(({ long = '' }) => long.endsWith(end) || areSynonyms(given, long))?.long
}

const areSynonyms = (a: string, b: string): boolean =>
  SYNONYMS.some((words) => words.includes(a) && words.includes(b))
