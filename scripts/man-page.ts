import type { Option } from 'commander'
import { COMMON_OPTIONS } from '../src/cli/flags.ts'
import { manualOf } from '../src/cli/manual.ts'
import { createProgram } from '../src/cli/program.ts'
import { VERSION } from '../src/cli/version.ts'
import { commandsOf } from './cli-page.ts'

const SIGNS: Readonly<Record<string, string>> = {
  '…': '...',
  '✓': '+',
  '✗': 'x',
  '●': '*',
  '→': '->',
  '×': 'x',
  '·': '|',
}

/** Escapes what is special in roff: backslashes, hyphens, and a dot or quote at the start of a line. */
const roff = (text: string): string =>
  text
    .replaceAll(/[^\n\x20-\x7e]/g, (sign) => SIGNS[sign] ?? '?')
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll(/^(?=[.'])/gm, '\\&')

/** Returns the manual page in roff: each command with its flags and an example. */
export function manPage(): string {
  const program = createProgram()
  const help = program.createHelp()
  const flagText = (option: Option): string =>
    `.TP\n.B ${roff(option.flags)}\n${roff(help.optionDescription(option))}`
  const sections = commandsOf(program).map(({ command, name }) => {
    const flags = command.options
      .filter(({ hidden, long }) => !hidden && !COMMON_OPTIONS.has(long ?? ''))
      .map(flagText)
    const { details, example } = manualOf(name)
    return [
      `.SS ${roff(`${name} ${command.usage()}`)}`,
      roff(command.description()),
      ...(details === '' ? [] : details.split(/\n+/).map((paragraph) => `.PP\n${roff(paragraph)}`)),
      ...flags,
      `.PP\n.EX\n${roff(example)}\n.EE`,
    ].join('\n')
  })
  const parts = [
    `.TH MCP\\-SWARM 1 "" "mcp\\-swarm ${VERSION}"`,
    `.SH NAME\nmcp\\-swarm \\- ${roff(program.description())}`,
    '.SH SYNOPSIS\n.B mcp\\-swarm\n.I command\n[options]',
    `.SH OPTIONS OF EVERY COMMAND\n${[...COMMON_OPTIONS.values()].map(flagText).join('\n')}`,
    `.SH COMMANDS\n${sections.join('\n')}`,
    '.SH FILES\n.TP\n.I ~/.local/state/mcp\\-swarm\nall files of the nodes\n.TP\n.I ~/.config/mcp\\-swarm/config.yaml\nsettings',
  ]
  return `${parts.join('\n')}\n`
}
