import { TOOLS } from '../parse/all.ts'

export interface Program {
  readonly name: string
  /** True when all errors in its output are its own. */
  readonly isStandalone: boolean
}

/** Standalone programs, each with the subcommands that run others. */
const STANDALONE = new Map(
  TOOLS.flatMap(
    ({ runsOthers, standalone }) =>
      standalone?.split(' ').map((name) => [name, runsOthers?.split(' ') ?? []] as const) ?? [],
  ),
)

/** Reads which program a command line runs. */
export function programOf(command = ''): Program {
  const words = command.split(/\s+/).filter((word) => !/^\w+=|^-|^$/.test(word))
  const at = words.findIndex((word) => !/^(?:sudo|env|time|exec|command)$/.test(word))
  const [path = '', subcommand = ''] = at < 0 ? [] : words.slice(at)
  const name = path.split(/[/\\]/).at(-1)?.toLowerCase() ?? ''
  return { name, isStandalone: STANDALONE.get(name)?.includes(subcommand) === false }
}
