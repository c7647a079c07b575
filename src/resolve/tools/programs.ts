import { WEIGHT } from '../occurrence.ts'
import { KEYWORD } from '../parse/generic.ts'
import type { ContextReader, Tool } from '../parse/tool.ts'

/** A usage line or help hint: `Usage: docker run [OPTIONS]`, `See 'kubectl get --help'`. */
const USAGE =
  /^(?:\s*(?:usage|Usage|USAGE):?\s+|(?:See|Try|Run|For more information.{0,20}try) ['"`])(?:\.{0,2}\/)?(?:[\w./-]{1,120}\/)?([a-z][\w-]{1,30})\b/
/** Takes the program's name from a nearby usage line. */
const readProgramName: ContextReader = (draft, lines, at) => {
  const around = [...lines.slice(at + 1, at + 12), ...lines.slice(Math.max(0, at - 12), at).toReversed()]
  const tool = around.map((line) => USAGE.exec(line)?.[1]).find((one) => one !== undefined)
  return { ...draft, tool: draft.tool || tool || '', weight: WEIGHT.typed }
}

/** Reads the complaint that a program prints directly above its usage, whose rows may have any word. */
const readAboveUsage: ContextReader = (draft, lines, at) => {
  const message = lines[at - 1] ?? ''
  // After another complaint, the line describes the program. Gradle and npm begin their own lines with ">".
  const earlier = lines.slice(Math.max(0, at - 4), Math.max(0, at - 1))
  if (earlier.some((line) => !line.startsWith('> ') && KEYWORD.test(line))) return undefined
  return /^[a-z]+(?: [a-z]+){2}/.test(message) && !/version|copyright/i.test(message)
    ? { ...draft, by: 'generic', message, weight: WEIGHT.keyword + 2, start: at - 1, end: at }
    : undefined
}

/** Usage errors from argparse, click, cobra, clap and getopt. */
export const programs: readonly Tool[] = [
  {
    names: '',
    errors: [
      [
        /^(?:(?:Usage )?Error: |error: )?(?<message>(?:No such (?:option|command)|Missing (?:argument|option|command)|Got unexpected extra|[Uu]nknown (?:flag|shorthand flag|option|command)\b|required flag|flag needs an argument|unexpected argument|unrecognized subcommand|the following required arguments|Found argument).{0,400})/,
        readProgramName,
      ],
      [/^[Uu]sage(?: of \S{1,200})?:(?! {0,8}\d)/, readAboveUsage],
    ],
  },
  {
    // Qt prints the cause first, and then the same lines about its platform plugin for every cause.
    names: 'qt',
    isCompiler: true,
    errors: [
      [
        /^qt\.qpa\.\w{1,20}: (?<message>could not connect to display|.{1,80} is needed(?= to load ))/,
        'Could not load the Qt platform plugin: $<message>',
      ],
    ],
  },
]
