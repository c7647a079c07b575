import { ago, counted } from '../../common/index.ts'
import { call, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { ageText, dim, joinLines, paint, plain, show } from '../print.ts'

type Trouble = Reply<'GET /v1/tests'>['tests'][number]

function troubleText({
  failed,
  first_commit: commit,
  last_at: at,
  lost_ms: lost,
  name,
  runs,
  state,
}: Trouble): string {
  const what =
    state === 'flaky'
      ? `failed ${failed} of ${runs} times on unchanged code`
      : `failed in ${counted(failed, 'run')} on the default branch`
  return joinLines(
    `${paint(state === 'flaky' ? 'yellow' : 'red', state.padEnd(7))}  ${paint('bold', plain(name))}`,
    dim(`         ${what}; first at ${commit.slice(0, 7)}, last ${ageText(at)}; ${ago(lost)} lost`),
  )
}

export const tests = async (flags: Flags<'tests'>): Promise<number> =>
  show(
    flags,
    await call(flags, 'GET /v1/tests'),
    (reply) =>
      joinLines(...reply.tests.map(troubleText)) ||
      "no flaky or failing test is known in this project; runs under `mcp-swarm run`, `ci` and agents' hooks count",
  )
