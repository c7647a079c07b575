import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'

/** Usage errors from argparse, click, cobra, clap and getopt. */
export const programs: readonly ToolRules[] = [
  {
    names: '',
    errors: [
      {
        pattern:
          /^(?:(?:Usage )?Error: |error: )?(?<message>(?:No such (?:option|command)|Missing (?:argument|option|command)|Got unexpected extra|[Uu]nknown (?:flag|shorthand flag|option|command)\b|required flag|flag needs an argument|unexpected argument|unrecognized subcommand|the following required arguments|Found argument).{0,400})/,
        rank: WEIGHT.typed,
        read: [
          {
            above: 12,
            below: 12,
            pattern:
              /^(?:\s*(?:usage|Usage|USAGE):?\s+|(?:See|Try|Run|For more information.{0,20}try) ['"`])(?:\.{0,2}\/)?(?:[\w./-]{1,120}\/)?(?<tool>[a-z][\w-]{1,30})\b/,
          },
        ],
        example: 'Error: No such option: --nosuch',
      },
    ],
  },
  {
    // Qt prints the cause first, and then the same lines about its platform plugin for every cause.
    names: 'qt',
    isCompiler: true,
    errors: [
      {
        pattern: /^qt\.qpa\.\w{1,20}: (?<message>could not connect to display|.{1,80} is needed(?= to load ))/,
        message: 'Could not load the Qt platform plugin: $<message>',
        example: 'qt.qpa.xcb: could not connect to display :0',
      },
    ],
  },
]
