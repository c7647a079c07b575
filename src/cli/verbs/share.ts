import { existsSync } from 'node:fs'
import { firstLine } from '../../answer/render/index.ts'
import { asShared, shellWord, SwarmError } from '../../common/index.ts'
import { findProject, removeOwnSecrets } from '../../repository/index.ts'
import { answeringNode, call, type Common } from '../client.ts'
import type { Flags } from '../commands.ts'
import { visibilityIn } from '../flags.ts'
import { givenError, readInput } from '../input.ts'
import { firstGiven, getItem, readObject, solutionIn, weaknessOf } from '../items.ts'
import { type Part, plain, redactedText, say, sayMessage, show, wrongUsage } from '../print.ts'

/** Flags that each supply enough content for an item. */
const CONTENT_FLAGS = ['action', 'text', 'step', 'question'] as const

/**
 * Reads the item from flags (the error by --error, --error-file or standard input), from a JSON file, or from JSON on
 * standard input (`share -`, or no flags at all).
 */
export async function share(named: string | undefined, flags: Flags<'share'>): Promise<number> {
  if (named !== undefined && flags.from !== undefined && named !== flags.from)
    throw wrongUsage('two files are named', 'Use one of them.')
  const file = named ?? flags.from
  const hasContent = CONTENT_FLAGS.some((flag) => flags[flag] !== undefined)
  if (file !== undefined && hasContent)
    throw wrongUsage('a JSON file cannot be combined with --action, --text, --step or --question', 'Use one of them.')
  const otherFlag = firstGiven(flags)
  if (!hasContent && otherFlag !== undefined)
    throw wrongUsage(
      `${otherFlag} needs --action, --text, --step or --question`,
      'Add --action "what helped", or put everything into a JSON file.',
    )
  const visibility = visibilityIn(flags)
  const { value: body, variables } = removeOwnSecrets(
    hasContent ? await fromFlags(flags) : await readJsonItem(file, visibility),
  )
  const shared = await call(await answeringNode(flags), 'POST /v1/items', {
    body: { source: 'cli', project: await findProject(), ...body, ...(visibility ? { visibility } : {}) },
  })
  const { duplicate, id, near = [], note, shortened = [], unsaved, updated } = shared
  const done = duplicate ? 'known already:' : updated ? 'updated' : 'kept'
  // The visibility may also come from the JSON or the settings. The node's note then warns of an edit.
  const mayEdit = note === undefined && (visibility === undefined || visibility === shared.visibility)
  const canFold = shared.visibility === 'swarm' && !flags.json
  const folds = canFold ? await Promise.all(near.map((known) => foldHints(flags, id, known.id))) : []
  const howToSave = `; change that fix with \`mcp-swarm knowledge edit ${id}\`, or share another --action`
  sayMessage(flags, shared)
  return show(flags, shared, () => `${done} ${id}${VISIBILITY_NOTES[shared.visibility]}`, [
    unsaved && `  not saved: ${unsaved.join(', ')}${mayEdit ? howToSave : ''}`,
    note && `  ${plain(note)}`,
    ...variables.map((name) => `  redacted: the value of ${plain(name)}`),
    ...redactedText(shared),
    ...shortened.map(
      ({ field, kept, of }) => `  shortened ${field}: kept ${kept} of ${of} characters, around the error`,
    ),
    ...near.flatMap((known, at) => [
      `  also known for this error: ${known.id}  ${firstLine(known.action, 100)}`,
      ...(folds[at] ?? []),
    ]),
  ])
}

/** Returns the folds of two fixes that are not refused. The fix is saved already, so a failed request only omits them. */
async function foldHints(flags: Common, id: string, knownId: string): Promise<readonly Part[]> {
  const [own, known] = await Promise.all([id, knownId].map((one) => getItem(one, flags).catch(() => undefined)))
  if (!own || !known) return []
  return [
    !weaknessOf(known, own) && `    if both are the same fix: mcp-swarm knowledge fold ${id} --into ${knownId}`,
    !weaknessOf(own, known) && `    if yours replaces it: mcp-swarm knowledge fold ${knownId} --into ${id}`,
  ]
}

const VISIBILITY_NOTES = { private: '  on this machine only', project: '  for this project only', swarm: '' } as const

async function fromFlags(flags: Flags<'share'>): Promise<object> {
  const { action, errorFile, kind, question, response, slug, step, text, title } = flags
  const isPiped = errorFile !== undefined || !process.stdin.isTTY
  const error = (await givenError(flags)) ?? (isPiped ? await pipedError(errorFile) : undefined)
  if (question !== undefined && response === undefined)
    throw wrongUsage('--question needs an answer', 'Add --response "…".')
  if (action?.trim() && ![error?.trim(), question, step, text, title].some(Boolean))
    throw wrongUsage(
      'the error that this action fixes is missing',
      'Add --error "…" or --title "…", or pipe the output in: npm test 2>&1 | mcp-swarm share --action "…"',
    )
  if (step && ![title, flags.goal, error, action, question, text].some((one) => one?.trim()))
    throw wrongUsage('the guide has no title', 'Add --title "…", with what its steps achieve.')
  if ([error, action].some((one) => /^(?:…|\.{3})$/.test(one?.trim() ?? '')))
    throw wrongUsage('"…" is only a placeholder', 'Put the message of the error, and what helped, in its place.')
  // In a loop or a Git hook, standard input holds lines that are meant for the script.
  if (error && errorFile === undefined && flags.error === undefined && action === undefined)
    say('standard input is taken as the error that this solves; in a script without one, add < /dev/null')
  if (!step && (flags.goal ?? flags.doneWhen)) say('not saved: --goal and --done-when need --step')
  if (question === undefined && response) say('not saved: --response needs --question')
  const steps = step?.map((words) => ({ do: words }))
  return {
    error,
    ...solutionIn(flags),
    kind,
    slug,
    text,
    title,
    tags: flags.tag,
    guide: steps && { goal: flags.goal, done_when: flags.doneWhen, steps },
    qa: question === undefined ? undefined : { question, response },
  }
}

/** With flags the error is optional, so empty standard input is not an error. */
async function pipedError(file: string | undefined): Promise<string | undefined> {
  try {
    return (await readInput(file)).text
  } catch (error) {
    if (file === undefined && error instanceof SwarmError && error.code === 'SWARM_EMPTY_INPUT') return undefined
    throw error
  }
}

async function readJsonItem(file: string | undefined, visibility: string | undefined): Promise<object> {
  if (file === undefined && process.stdin.isTTY)
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      'no fix is given',
      'Try: mcp-swarm share --error "…" --action "…", or mcp-swarm share fix.json',
    )
  if (file !== undefined && file !== '-' && !existsSync(file))
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `there is no file ${file}`,
      'Name an existing one, or type the fix: mcp-swarm share --error "…" --action "…"',
    )
  const example =
    file !== undefined && /\.(?:md|markdown)$/i.test(file)
      ? `For Markdown, use: mcp-swarm import ${visibility ? `--visibility ${visibility} ` : ''}${shellWord(file)}`
      : 'Give one object: {"error": "…", "action": "…"}. To pipe an error\'s text, add --action "…".'
  return asShared(await readObject(file, example))
}
