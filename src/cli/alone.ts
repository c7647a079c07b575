import { CHECKOUT, lazyStarter } from '../answer/starter/index.ts'
import { askWithoutNode, guideWithoutNode, resolveWithoutNode } from '../api/operations/index.ts'
import { asSwarmError } from '../common/index.ts'
import { currentFolder } from '../repository/index.ts'
import type { ProblemReply } from './client.ts'
import { say } from './print.ts'
import { configHere } from './verbs/config.ts'

export { answerHook } from './hook-alone.ts'

const ANSWERS = {
  'POST /v1/ask': askWithoutNode,
  'POST /v1/resolve': resolveWithoutNode,
  'POST /v1/guide': guideWithoutNode,
}

const starter = lazyStarter(say)

/**
 * Answers a question in this process, as a node would without the team's items. The reply is undefined if only a node
 * has it. A refusal is returned as data, because the frequent commands have their own copy of the error class.
 */
export async function answerAlone(
  route: keyof typeof ANSWERS,
  body: unknown,
  precedents: string,
  folder = currentFolder(),
): Promise<{ readonly reply?: object | undefined; readonly problem?: ProblemReply }> {
  // Invalid settings are reported by `start`.
  const usesStarter = (await configHere().catch(() => undefined))?.config.starter ?? true
  const builtIn = usesStarter ? starter : () => undefined
  try {
    return { reply: await ANSWERS[route](body, { folder, precedents, builtIn, checkout: CHECKOUT }) }
  } catch (error) {
    const { code, next, why } = asSwarmError(error)
    return { problem: { code, detail: why, next } }
  }
}
