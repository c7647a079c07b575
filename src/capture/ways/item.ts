import type { Fix } from '../../answer/schemas/index.ts'
import { WAY_TAG } from '../../common/index.ts'
import type { Way } from './difference.ts'
import { habitOf } from './habits.ts'

/* A way is stored as a fix. Its command is the form that works, and what it avoids is the form that fails. */

/** Marks a way that a second session has found. Outcomes cannot say so, because an author's own count for no one else. */
export const AGREED_TAG = 'agreed'

const actionOf = ({ fails, isOfMachine, quotes, works }: Way): string =>
  quotes
    ? `Put quotes around an argument that has \`${quotes}\`.`
    : `Use \`${works}\` instead of \`${fails}\`${isOfMachine ? ' on this machine' : ', with your arguments'}.`

/** Returns the item of a way. Only a project with a remote can be named to the team, and a habit is about one shell. */
export const fixOfWay = (way: Way, error: string, project: string | undefined) => ({
  kind: 'fix' as const,
  error,
  action: actionOf(way),
  commands: way.quotes ? [] : [{ run: way.works }],
  avoid: [{ tried: way.fails }],
  tags: [WAY_TAG],
  visibility: way.isOfMachine || way.quotes || project === undefined ? ('private' as const) : ('project' as const),
})

/** Returns the way that a fix states; undefined for any other fix. */
export function wayIn({ solution }: Pick<Fix, 'solution'>): Way | undefined {
  const [fails, works] = [solution?.avoid?.[0]?.tried, solution?.commands?.[0]?.run]
  if (fails === undefined) return undefined
  const ways =
    works === undefined ? [habitOf(fails)] : [true, false].map((isOfMachine) => ({ fails, works, isOfMachine }))
  return ways.find((way) => actionOf(way) === solution?.action)
}
