import { asSwarmError, authored, type Fields, firstChars, isWhole, SwarmError } from '../../common/index.ts'
import { call, type Common, type Reply } from '../client.ts'
import type { Flags } from '../commands.ts'
import { givenError, readInput } from '../input.ts'
import {
  change,
  checkScope,
  firstGiven,
  getItem,
  objectIn,
  patchBetween,
  readObject,
  showChanged,
  versionIn,
  solutionIn,
} from '../items.ts'
import { cannotCombine, plain, say, show, wrongUsage } from '../print.ts'
import { answerTo, editText, isAtTerminal, requireTerminal } from '../text-editor.ts'
import { getHistory } from './versions.ts'

const EXAMPLE = 'Use the format of `mcp-swarm knowledge get`, or the fields to change: {"title": "…"}.'

export async function knowledgeEdit(id: string, flags: Flags<'knowledge edit'>): Promise<number> {
  const given = firstGiven(flags)
  const { from } = flags
  if (from !== undefined && given !== undefined) throw cannotCombine('--from', given)
  const send = async (body: Fields, expected = flags.expected): Promise<number> =>
    showChanged('updated', await change(flags, 'PATCH /v1/items/:id', id, { body, expected }), flags)
  if (given !== undefined) return send(await patchOf(id, flags))
  if (from !== undefined) {
    const json = await readObject(from, EXAMPLE)
    if ('scope' in json) checkScope(id, json, await getItem(id, flags))
    // A complete item replaces the current one; anything else is a set of changes.
    if (!isWhole(json)) return send(authored(json))
    const { version } = json
    const patch = patchBetween(authored({ ...(await getItem(id, flags)) }), authored(json))
    return send(patch, flags.expected ?? (typeof version === 'string' ? version : undefined))
  }
  requireTerminal('no change is given, and ', 'Use flags (--title "…") or --from <file>.')
  const item = await getItem(id, flags)
  if (flags.expected !== undefined && versionIn(flags.expected) !== item.version)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `the current version is ${item.version}, not ${flags.expected}`,
      `See what has changed: mcp-swarm knowledge history ${id}`,
    )
  const before = authored({ ...item })
  return editText({
    name: `${id}.json`,
    text: `${JSON.stringify(before, null, 2)}\n`,
    again: (file) => `mcp-swarm knowledge edit ${id} --from ${file}`,
    expected: item.version,
    send: async (text) => {
      const json = objectIn(text, EXAMPLE)
      checkScope(id, json, item)
      const patch = patchBetween(before, authored(json))
      if (Object.keys(patch).length > 0) return send(patch, item.version)
      return show(flags, { schema: 1, id, changed: false }, () => 'nothing was changed')
    },
  })
}

/** Returns the patch that the flags describe. An empty value removes the field. */
async function patchOf(id: string, flags: Flags<'knowledge edit'>): Promise<Fields> {
  const { doneWhen, errorFile, goal, question, response, step, tag, text, title } = flags
  const solution = solutionIn(flags, null)
  const error = errorFile === undefined ? await givenError(flags) : (await readInput(errorFile)).text
  const needsItem =
    step !== undefined || title !== undefined || Object.keys(solution).some((field) => field !== 'action')
  const item = needsItem ? await getItem(id, flags) : undefined
  const implied = item && !item.newer && item.kind === 'guide' ? impliedByGuide(item, flags) : {}
  return (
    withoutUndefined({
      title: cleared(title),
      text: cleared(text),
      error: cleared(error),
      tags: list(tag, (one) => one),
      solution: withoutUndefined({
        ...solution,
        ...(implied.action !== undefined && { action: implied.action }),
        ...(implied.hasCheck && { verify: undefined }),
      }),
      guide: withoutUndefined({
        goal: cleared(goal ?? implied.goal),
        done_when: list(doneWhen, (one) => one),
        steps: 'steps' in implied ? implied.steps : list(step, (one) => ({ do: one })),
      }),
      qa: withoutUndefined({ question: cleared(question), response: cleared(response) }),
    }) ?? {}
  )
}

interface Implied {
  readonly action?: string | undefined
  readonly goal?: string | undefined
  /** True if --verify went into `steps`. */
  readonly hasCheck?: boolean
  readonly steps?: readonly Fields[] | null | undefined
}

type Guide = Extract<Reply<'GET /v1/items/:id'>, { readonly kind: 'guide' }>

/**
 * Returns the changes that make flags mean for a guide what they mean in `share`: the title stands for a missing goal
 * and action, and --verify is the check of the last step.
 */
function impliedByGuide({ guide, solution, title: oldTitle }: Guide, flags: Flags<'knowledge edit'>): Implied {
  const { action, step, title, verify } = flags
  const steps = step && withStepDetails(guide?.steps ?? [], step)
  if (!guide) return { steps }
  const hasAction = action !== undefined || (solution !== undefined && solution.action !== oldTitle)
  const hasCheck = verify !== undefined && !hasAction && solution?.verify === undefined && steps !== null
  const all: readonly Fields[] = steps ?? guide.steps
  const { verify: _verify, ...others } = solutionIn(flags, null)
  const needsAction = solution ? title : Object.values(others).some(Boolean)
  return {
    action: !hasAction && needsAction ? title || oldTitle : undefined,
    goal: title && guide.goal === oldTitle ? title : undefined,
    hasCheck,
    steps: hasCheck
      ? all.with(all.length - 1, { ...all.at(-1), verify: verify ? { run: verify } : undefined })
      : steps,
  }
}

/** Returns new steps of a guide. One whose text is unchanged keeps its check, files and pitfalls. */
function withStepDetails(
  old: NonNullable<Guide['guide']>['steps'],
  texts: readonly string[],
): readonly Fields[] | null | undefined {
  for (const [at, { do: text, id: _id, ...details }] of old.entries())
    if (!texts.includes(text) && Object.keys(details).length > 0)
      say(`step ${at + 1} loses its ${Object.keys(details).join(', ')}; to keep them, edit without flags`)
  const byText = Map.groupBy(old, (one) => one.do)
  return list(texts, (text) => byText.get(text)?.shift() ?? { do: text })
}

const cleared = (text: string | undefined): string | null | undefined => (text === '' ? null : text)

/** A single empty entry clears the list. */
const list = <One>(
  entries: readonly string[] | undefined,
  make: (entry: string) => One,
): readonly One[] | null | undefined => (entries?.every((entry) => entry === '') ? null : entries?.map(make))

function withoutUndefined(fields: Fields): Fields | undefined {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined)
  return given.length === 0 ? undefined : Object.fromEntries(given)
}

export async function knowledgeDelete(id: string, flags: Flags<'knowledge delete'>): Promise<number> {
  if (flags.erase) return knowledgeErase(id, flags)
  const shown = flags.yes ? undefined : await getItem(id, flags)
  if (shown && !(await confirmDeletion(shown, flags))) {
    show(flags, { schema: 1, id, changed: false }, () => 'nothing was deleted')
    return 1
  }
  // The item may have changed while the question was open.
  const reply = await change(flags, 'DELETE /v1/items/:id', id, { expected: flags.expected ?? shown?.version })
  const { changed, counts, follows, note, visibility } = reply
  const done = counts ? 'deleted' : 'proposed to delete'
  return show(flags, reply, () => (changed ? `${done} ${id}` : `${id} was deleted already`), [
    note === null
      ? changed && visibility !== 'private' && '  other nodes delete it too; those that are offline when they return'
      : `  ${plain(note)}`,
    follows[0] !== undefined && `  undo: mcp-swarm knowledge restore ${id} ${follows[0]}`,
  ])
}

const confirmDeletion = ({ scope, title }: Reply<'GET /v1/items/:id'>, flags: Common): Promise<boolean> =>
  confirm(`delete ${quoted(title)}${scope?.visibility === 'private' ? '' : ' on every node'}`, flags)

async function knowledgeErase(id: string, flags: Flags<'knowledge delete'>): Promise<number> {
  if (!flags.yes && !(await confirmErasure(id, flags))) {
    show(flags, { schema: 1, id, changed: false }, () => 'nothing was erased')
    return 1
  }
  const reply = await call(flags, 'POST /v1/items/:id/erase', { params: { id }, expected: flags.expected })
  const { changed, note, pending } = reply
  const names = (connected: boolean): string =>
    pending.flatMap((one) => (one.connected === connected ? plain(one.name ?? one.id) : [])).join(', ')
  const [offline, connected] = [names(false), names(true)]
  const text = [
    changed ? `erased ${id}` : `${id} was erased already`,
    offline && `  not yet on ${offline}: offline nodes erase it when they return`,
    connected && `  not yet on ${connected}: busy nodes erase it shortly`,
    pending.length === 0 && '  every node has erased it',
  ]
  return show(flags, reply, () => text.filter(Boolean).join('\n'), [
    note !== null && `  ${plain(note)}`,
    pending.length > 0 && '  run this command again to see the present state',
  ])
}

async function confirmErasure(id: string, flags: Common): Promise<boolean> {
  // An item without versions may still have outcomes.
  const history = await getHistory(id, flags).catch((error: unknown) => {
    if (asSwarmError(error).code !== 'SWARM_NOT_FOUND') throw error
  })
  const texts = history?.versions.filter(({ change: what }) => what !== 'deleted') ?? []
  const title = texts[0]?.title
  const where = texts.length > 0 && texts.every((one) => one.private) ? '' : ' on every node'
  return confirm(`erase ${title ? quoted(title) : plain(id)} for good${where}, with its versions and outcomes`, flags)
}

const quoted = (title: string): string => `"${firstChars(plain(title), 100)}"`

export async function confirm(what: string, flags: Common): Promise<boolean> {
  if (!isAtTerminal() || flags.json) throw wrongUsage(`this would ${what}`, 'Confirm with --yes.')
  return /^y(?:es)?$/i.test((await answerTo(`${what}? [y/N] `))?.trim() ?? '')
}
