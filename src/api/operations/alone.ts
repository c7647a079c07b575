import { addPage, addPrecedent, choose } from '../../answer/index.ts'
import { guideAlone, resolveAlone } from '../../answer/items/index.ts'
import type { Answer, GuideAnswer, ResolveInput } from '../../answer/schemas/index.ts'
import { describeBranchChanges } from '../../capture/runs/index.ts'
import { isUserQuestion } from '../../common/index.ts'
import type { BuiltIn, Checkout } from '../../node/engine/context/index.ts'
import { addOrigins, FOLDER_CHECK } from '../../repository/origin/index.ts'
import { addPageFixes } from '../../repository/pages/index.ts'
import { Precedents } from '../../repository/precedents/index.ts'
import { readBody, SCHEMA } from '../http/index.ts'
import { AskBody, questionsIn } from './ask.ts'
import {
  addEnvironment,
  budgetedGuide,
  budgetedView,
  GuideBody,
  guideInput,
  ResolveBody,
  resolveInput,
} from './questions.ts'

/* Answers questions without a node: from the pages and the history of a checkout, and from what is built in. */

export interface AloneParts {
  /** The asker's folder. */
  readonly folder: string | undefined
  /** Holds the indexes of histories. */
  readonly precedents: string
  readonly builtIn: () => BuiltIn | undefined
  readonly checkout: Checkout
}

/** Answers the body of `POST /v1/ask`. */
export async function askWithoutNode(given: unknown, parts: AloneParts): Promise<object> {
  const body = readBody(AskBody, given)
  const { error, goal } = questionsIn(body)
  const resolve = (await resolveWithoutNode(error, parts)) as Answer
  const guide = goal ? ((await guideWithoutNode(goal, parts)) as GuideAnswer) : null
  return { schema: SCHEMA, ...choose({ resolve, guide, memories: [] }, body.text) }
}

/** Answers the body of `POST /v1/resolve`. */
export async function resolveWithoutNode(given: unknown, parts: AloneParts): Promise<object> {
  const body = readBody(ResolveBody, given)
  const input = await addEnvironment(resolveInput(body, 'api'), parts.folder)
  const answer = resolveAlone({ ...parts, folderCheck: FOLDER_CHECK }, input)
  return budgetedView(await withBranchChanges(await withPages(answer, input), input), body.max_tokens)
}

/** Adds the pages of the asker's checkout to an answer that was made without them. */
export async function withPages(answer: Answer, input: ResolveInput): Promise<Answer> {
  // This process has no next question, which the pages that a hook does not wait for would serve.
  return addOrigins(await addPageFixes(answer, { ...input, agent: undefined }), input, () => undefined)
}

/** Adds the packages that the asker's branch has changed, unless the answer says what has changed. */
export async function withBranchChanges(answer: Answer, input: ResolveInput): Promise<Answer> {
  const { agent, command = '', folder: cwd, text: output = '' } = input
  const { differences, problem } = answer
  if (differences !== undefined || problem === null || cwd === undefined || !isUserQuestion(agent)) return answer
  return { ...answer, ...(await describeBranchChanges({ command, cwd, output, problem })) }
}

/** Answers the body of `POST /v1/guide`. Returns undefined if it names a guide that only a node has. */
export async function guideWithoutNode(given: unknown, parts: AloneParts): Promise<object | undefined> {
  const { builtIn, folder } = parts
  const body = readBody(GuideBody, given)
  const input = { ...guideInput(body, 'api'), folder, agent: undefined }
  const found = guideAlone(builtIn(), input)
  if (!found) return undefined
  const precedents = new Precedents({ folder: parts.precedents, clones: () => [] })
  const answer = await addPrecedent(
    { precedents, log: () => {} },
    await addPage(undefined, input, found),
    input,
    folder,
  )
  await precedents.saved()
  return budgetedGuide(answer, body.max_tokens)
}
