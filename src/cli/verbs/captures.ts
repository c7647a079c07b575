import { call, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { ageText, dim, joinLines, joinParagraphs, paint, plain, show } from '../print.ts'

type Entry = Reply<'GET /v1/captures'>['captures'][number]

const HEADS: Readonly<Record<string, string>> = {
  open: 'open',
  'maybe-passed': 'open',
  saved: 'saved',
  worked: 'known fix',
}

const entryText = ({ at, command, item, problem, result, why }: Entry): string =>
  joinLines(
    `${paint('bold', plain(command) || '(not recorded)')}  ${dim(ageText(at))}`,
    problem !== '' && `  ${plain(problem)}`,
    `  ${paint(item ? 'green' : 'yellow', HEADS[result] ?? 'not saved')}: ${why}${item ? dim(` See: mcp-swarm knowledge get ${item}`) : ''}`,
  )

export const captures = async (flags: Flags<'captures'>): Promise<number> =>
  show(flags, await call(flags, 'GET /v1/captures', { query: { limit: flags.limit } }), ({ captures: all, off }) =>
    joinParagraphs(
      off !== null && plain(off),
      ...all.map(entryText),
      all.length === 0 && "no command has failed in this project under `mcp-swarm run` or an agent's hooks",
    ),
  )
