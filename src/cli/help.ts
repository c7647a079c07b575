import { type Command, Help, type HelpConfiguration, type Option } from 'commander'
import { COMMON_OPTIONS } from './flags.ts'
import { manualOf } from './manual.ts'

/** Characters per line of the help's paragraphs and lists of commands. */
const TEXT_WIDTH = 80
/** Heading of the commands that `mcp-swarm --help` shows. */
export const EVERYDAY = 'Everyday:'

/** Makes Commander's help short: one line for each command, and only the beginning of the manual's entry. */
export const SHORT_HELP: HelpConfiguration = {
  visibleOptions: ownOptionsFirst,
  groupItems: (_, visible, groupOf) => Help.prototype.groupItems(visible, visible, groupOf),
  formatHelp(command: Command, help: Help): string {
    // Commander would align the commands with the flags, which wraps most of their lines.
    const withoutCommands = Object.assign(Object.create(help) as Help, { visibleCommands: () => [] })
    const head = Help.prototype.formatHelp.call(withoutCommands, command, withoutCommands).trimEnd()
    const rest = command.parent ? commandParts(command, help) : programParts(command, help)
    return `${[head, ...rest].join('\n\n')}\n`
  },
}

/** Returns the text of `mcp-swarm help all`. */
export function allCommands(program: Command): string {
  const lists = commandLists(program.commands, program.createHelp())
  return [...lists, '`mcp-swarm help COMMAND` explains one.'].join('\n\n')
}

function programParts(program: Command, help: Help): readonly string[] {
  const everyday = program.commands.filter((command) => command.helpGroup() === EVERYDAY)
  return [
    ...commandLists(everyday, help),
    '`mcp-swarm help all` lists all commands, `mcp-swarm help COMMAND` explains one.',
  ]
}

function commandParts(command: Command, help: Help): readonly string[] {
  const name = nameOf(command)
  const { details, example } = manualOf(name)
  const [summary = '', ...more] = details.split('\n\n')
  // The list of subcommands takes the place of an example.
  const isGroup = command.commands.length > 0
  const typed = example.split('\n').filter((line) => line.startsWith('$ '))
  return [
    ...commandLists(command.commands, help),
    help.boxWrap(summary, TEXT_WIDTH),
    isGroup ? '' : ['Example:', ...typed].join('\n  '),
    more.length > 0 ? `More: man mcp-swarm, or docs/cli.md#${name.replaceAll(' ', '-')}` : '',
  ].filter((part) => part !== '')
}

const nameOf = (command: Command): string =>
  command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name()

/** Returns one list for each heading. */
function commandLists(commands: readonly Command[], help: Help): readonly string[] {
  const width = Math.max(...commands.map((command) => command.name().length))
  const line = (command: Command): string => help.formatItem(command.name(), width, command.description(), help)
  const groups = Map.groupBy(commands, (command) => command.helpGroup() || 'Commands:')
  return [...groups].map(([heading, group]) => [heading, ...group.map(line)].join('\n'))
}

/** Flags that every command has come last in its help. */
function ownOptionsFirst(this: Help, command: Command): Option[] {
  const options = Help.prototype.visibleOptions.call(this, command)
  return options.toSorted(
    (a, b) => Number(COMMON_OPTIONS.has(a.long ?? '')) - Number(COMMON_OPTIONS.has(b.long ?? '')),
  )
}
