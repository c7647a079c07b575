import { answerFailure, answerGoal, type AnswerParts, choose } from '../../answer/index.ts'
import type { Answer, GuideAnswer } from '../../answer/schemas/index.ts'
import { shellIn } from '../../common/index.ts'
import { readBody, SCHEMA } from '../http/index.ts'
import { AskBody, questionsIn } from './ask.ts'
import {
  budgetedGuide,
  budgetedView,
  GuideBody,
  guideInput,
  inFolder,
  isTyped,
  ResolveBody,
  resolveInput,
} from './questions.ts'

/* Serves the operations that answer in the process of a command, on a machine where no node runs. */

export interface AloneCall {
  readonly parts: AnswerParts
  /** The asker's folder. */
  readonly folder: string | undefined
  /** The user has named the node that gets the whole output, also if no person has typed the question. */
  readonly mayQuote?: boolean | undefined
}

async function resolve(body: ReturnType<typeof ResolveBody.parse>, call: AloneCall): Promise<Answer> {
  const input = inFolder(resolveInput(body, 'api'), call.folder)
  const shell =
    call.folder === undefined
      ? undefined
      : { command: input.command ?? '', cwd: call.folder, ...shellIn(process.env) }
  const place = input.command === undefined ? undefined : shell
  return (await answerFailure({ ...input, place, shell, isLocal: !call.mayQuote && !isTyped(input) }, call.parts))
    .answer
}

const guide = async (body: ReturnType<typeof GuideBody.parse>, { folder, parts }: AloneCall): Promise<GuideAnswer> =>
  (await answerGoal({ ...guideInput(body, 'api'), folder }, parts)).answer

export const WITHOUT_NODE = {
  async 'POST /v1/ask'(given: unknown, call: AloneCall): Promise<object> {
    const body = readBody(AskBody, given)
    const { error, goal } = questionsIn(body)
    const [fixes, steps] = await Promise.all([resolve(error, call), goal ? guide(goal, call) : null])
    return { schema: SCHEMA, ...choose({ resolve: fixes, guide: steps, memories: [] }, body.text) }
  },
  async 'POST /v1/resolve'(given: unknown, call: AloneCall): Promise<object> {
    const body = readBody(ResolveBody, given)
    return budgetedView(await resolve(body, call), body.max_tokens)
  },
  async 'POST /v1/guide'(given: unknown, call: AloneCall): Promise<object> {
    const body = readBody(GuideBody, given)
    return budgetedGuide(await guide(body, call), body.max_tokens)
  },
}
