import type { EventEmitter } from 'node:events'
import { type Argument, Command, type CommanderError, Option } from 'commander'
import { nearest, type SwarmError } from '../common/index.ts'
import { caller } from '../common/files/index.ts'
import { findImplicitFlags } from './client.ts'
import { COMMANDS, type CommandRow } from './commands.ts'
import { dispatch, type VerbName } from './dispatch.ts'
import { COMMON_OPTIONS, inFlagTerms } from './flags.ts'
import { SHORT_HELP } from './help.ts'
import { UNSET_VARIABLE, warn, wrongUsage } from './print.ts'
import { meantCommand, meantFlag } from './synonyms.ts'
import { VERSION } from './version.ts'

/** Commands without the flags that all others have. */
const PLAIN: ReadonlySet<string> = new Set(['completion', 'knowledge', 'simulate', 'version'])

/**
 * Builds the program; its commands set the exit code of the process. `only`: the command that will run, because
 * building all of them takes a tenth of a short command's time. If it is missing or unknown, all commands are built.
 */
export function createProgram(only?: string): Command {
  const program = new Command('mcp-swarm')
    .description('Fixes that worked on one machine, answered on every other.')
    .version(VERSION, '-V, --version')
    .option('--verbose', 'print the stack of an error')
    .helpCommand(true)
    // Errors are thrown, and printed like all others; subcommands inherit both.
    .configureOutput({ outputError: () => {}, writeOut: (text) => caller().stdout.write(text) })
    .exitOverride()
    .enablePositionalOptions()
    .configureHelp(SHORT_HELP)
    .hook('preAction', (all, command) => {
      if (all.opts()['verbose']) command.setOptionValue('verbose', true)
    })
  for (const row of COMMANDS) if (only === undefined || row.usage.split(' ', 1)[0] === only) add(program, row)
  return program.commands.length > 0 ? program : createProgram()
}

function add(program: Command, { about, group, parts, usage, verb }: CommandRow<VerbName>): void {
  const path = usage.split(' ').filter((word) => /^[a-z]/.test(word))
  const name = path.join(' ')
  const parent = path.slice(0, -1).reduce((at, word) => at.commands.find((one) => one.name() === word) ?? at, program)
  // Arguments that are not a subcommand of `knowledge`, flags included, go to `list`.
  const isDefault = name === 'knowledge list'
  const command = parent.command(usage.slice(name.length - (path.at(-1) ?? '').length), { isDefault })
  command.description(about)
  if (group !== undefined) command.helpGroup(group)
  if (!PLAIN.has(name)) for (const option of COMMON_OPTIONS.values()) command.addOption(option)
  for (const [flags, part] of Object.entries(parts)) {
    const [text, set] = typeof part === 'string' ? [part] : part
    const made = flags.startsWith('-') ? new Option(flags, text) : command.createArgument(flags, text)
    set?.(made as Option & Argument)
    if (made instanceof Option) command.addOption(made)
    else command.addArgument(made)
  }
  command.hook('preSubcommand', passFlagsOn)
  warnOfRepeats(command)
  if ('<command...>' in parts || '[command...]' in parts) command.passThroughOptions()
  else refuseFlagAsValue(command)
  if (takesText(command)) acceptLeadingHyphen(command)
  if (verb)
    command.action(async (...given: readonly unknown[]) => {
      // An empty path would stand for the current folder.
      if (
        command.registeredArguments.some((one, at) => /^(?:file|path)$/.test(one.name()) && command.args[at] === '')
      )
        throw wrongUsage('the path is empty', UNSET_VARIABLE)
      if (!FOR_ALL_FOLDERS.test(verb)) Object.assign(command.opts(), findImplicitFlags(command.opts()))
      caller().exitCode = await dispatch(verb, [...given, createProgram]).catch((error: unknown) => {
        throw inFlagTerms(error, command)
      })
    })
}

/** Commands that do not use the node of the current folder's project, or that learn their folder from an agent. */
const FOR_ALL_FOLDERS = /^(?:completion|connect|dev|hook|mcp|simulate|uninstall|version)\./

/** Gives a subcommand the flags that stand before it, as in `token --guest new`. Commander would drop them. */
function passFlagsOn(parent: Command, subcommand: Command): void {
  for (const option of parent.options) {
    const key = option.attributeName()
    if (parent.getOptionValueSource(key) !== 'cli') continue
    if (subcommand.options.some(({ long }) => long === option.long))
      subcommand.setOptionValueWithSource(key, parent.getOptionValue(key), 'cli')
    else warn(`${option.long} is ignored: \`${parent.name()} ${subcommand.name()}\` has no such flag`)
  }
}

/** Warns of `--author a --author b`, where Commander keeps only the last value. Repeatable flags have lists. */
function warnOfRepeats(command: Command): void {
  // Commander's types omit that a command is an EventEmitter.
  const events = command as unknown as EventEmitter
  for (const option of command.options.filter(({ required }) => required))
    events.prependListener(`option:${option.name()}`, (text: string) => {
      const key = option.attributeName()
      const before: unknown = command.getOptionValue(key)
      if (command.getOptionValueSource(key) === 'cli' && !Array.isArray(before) && String(before) !== text)
        warn(`${option.long} is given more than once, and only the last value is used`)
    })
}

/** Refuses `--tag $TAG --private` with an empty variable. Commander would take `--private` as the tag. */
function refuseFlagAsValue(command: Command): void {
  const parse = command.parseOptions.bind(command)
  const optionOf = (arg?: string): Option | undefined => command.options.find(({ long }) => long === arg)
  command.parseOptions = (args) => {
    const end = args.includes('--') ? args.indexOf('--') : args.length
    const at = args.slice(0, end).findIndex((arg, index) => optionOf(arg)?.required && optionOf(args[index + 1]))
    if (at < 0) return parse(args)
    const [flag, next] = args.slice(at)
    throw wrongUsage(
      `${flag} needs a value, but is followed by the flag ${next}`,
      `${UNSET_VARIABLE} If ${next} is the value, write ${flag}=${next}`,
    )
  }
}

const takesText = (command: Command | undefined): boolean =>
  /^(?:text|goal|words)$/.test(command?.registeredArguments[0]?.name() ?? '')

/** Reads an argument such as "-bash: x: command not found" as text: the name of a flag has no spaces. */
function acceptLeadingHyphen(command: Command): void {
  const parse = command.parseOptions.bind(command)
  command.parseOptions = (args) => {
    const { operands, unknown } = parse(args)
    const [first = '', ...others] = unknown
    if (!/^[^=]*\s/.test(first)) return { operands, unknown }
    const rest = command.parseOptions(others)
    return { operands: [...operands, first, ...rest.operands], unknown: rest.unknown }
  }
}

/** Converts an error of Commander: what is wrong, the likely intention, and where to look. */
export function usageError({ message }: CommanderError, program: Command, args: readonly string[]): SwarmError {
  const [first = '', ...rest] = message.replace(/^error: /, '').split('\n')
  const verbs = program.commands.map((command) => command.name())
  const verb = first.startsWith(`unknown command '${args[0]}'`) ? undefined : args.find((arg) => verbs.includes(arg))
  const command = program.commands.find((one) => one.name() === verb)
  const after = commandAfterFlag(first, command, args)
  if (after) return wrongUsage('a flag stands before its command', `Put flags after \`mcp-swarm ${after}\`.`)
  const word = args.slice(args.indexOf(verb ?? '') + 1).find((arg) => !arg.startsWith('-'))
  const subcommands = command?.commands.map((one) => one.name()) ?? []
  const isUnknown = word !== undefined && subcommands.length > 0 && !subcommands.includes(word)
  // Commander reports the flags of an unknown subcommand first.
  if (isUnknown && (first.startsWith('too many arguments') || word === args[1])) {
    const close = nearest(word, subcommands)
    const other = meantCommand(program, word, verb) ?? (close && `${verb} ${close}`)
    return wrongUsage(
      `unknown command '${verb} ${word}'`,
      `${other ? `Did you mean ${other}? ` : ''}See \`mcp-swarm ${verb} --help\`.`,
    )
  }
  const subcommand = command?.commands.find((one) => one.name() === word)
  const flag = /^unknown option '(-[-a-z]+)['=]/.exec(first)?.[1]
  const meant =
    (verb === undefined ? meantCommand(program, args[0] ?? '') : undefined) ??
    (flag && meantFlag(subcommand ?? command ?? program, flag)) ??
    /\(Did you mean (?:one of )?(.+)\?\)/.exec(rest.join('\n'))?.[1] ??
    nearestChoice(first)
  const named = subcommand ? `${verb} ${word}` : verb
  const help = named === undefined ? '`mcp-swarm help all` lists the commands.' : `See \`mcp-swarm ${named} --help\`.`
  return wrongUsage(first, `${meant === undefined ? '' : `Did you mean ${meant}? `}${quoting(first, command)}${help}`)
}

const quoting = (message: string, command: Command | undefined): string =>
  message.startsWith('unknown option') && takesText(command)
    ? 'If it is part of the text, put the text in quotes, or after --. '
    : ''

/** Returns the command of a line that was refused because a flag stands before that command. */
function commandAfterFlag(
  message: string,
  command: Command | undefined,
  args: readonly string[],
): string | undefined {
  if (!command) return undefined
  const subcommand = args.find((arg) => command.commands.some((one) => one.name() === arg))
  const name = subcommand === undefined ? command.name() : `${command.name()} ${subcommand}`
  const [flag = ''] = args[0]?.split('=') ?? []
  if (COMMON_OPTIONS.has(flag) && message.startsWith(`unknown option '${flag}`)) return name
  // `knowledge` passes flags on to `list`, which then takes the subcommand for an argument.
  const isArgument = command.name() === 'knowledge' && message.startsWith("too many arguments for 'list'")
  return isArgument && subcommand !== undefined && args[1]?.startsWith('-') ? name : undefined
}

/** Commander suggests commands and flags, but not values of a flag. */
function nearestChoice(message: string): string | undefined {
  const [, given, choices] = /argument '(.*)' is invalid\. Allowed choices are (.*)\.$/.exec(message) ?? []
  return given === undefined || choices === undefined ? undefined : nearest(given, choices.split(', '))
}
