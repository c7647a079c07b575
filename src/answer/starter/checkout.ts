import type { Caller, Checkout } from '../../node/engine/context/index.ts'
import { riskOf } from '../../privacy/safety/index.ts'
import {
  ABOUT_TOOLS,
  checkFor,
  declaresPackage,
  explainNotInstalled,
  forProject,
  otherManager,
} from '../../repository/checkout/index.ts'
import { instructionText } from '../items/index.ts'
import type { Fix } from '../schemas/index.ts'
import { idOf } from './pack.ts'

/** Reads the project in the caller's folder, which only a node on the same machine can. */
export const CHECKOUT: Checkout = {
  declares: declaresPackage,
  causeOf({ primary }, caller) {
    const { action, entry, run } = explainNotInstalled(primary?.message ?? '', caller) ?? {}
    if (action === undefined) return undefined
    return { ...(entry && { fix: idOf(entry) }), solution: { action, commands: run ? [{ run }] : [] } }
  },
  fitted: (fix, caller) => (fix.starter ? withOwnManager(fix, caller) : withOtherManager(fix, caller)),
}

function withOwnManager(fix: Fix, caller: Caller): Fix {
  const { solution } = fix
  if (!solution || solution.commands?.some(({ run }) => ABOUT_TOOLS.test(run))) return fix
  const commands = solution.commands?.map((one) => {
    const { note, run } = forProject(one.run, caller)
    const why = [one.why, note].filter(Boolean).join('; ')
    return { ...one, ...(run !== one.run && { run, risk: riskOf(run) }), ...(why && { why }) }
  })
  const check = solution.verify && checkFor(solution.verify.run, caller)
  const verify = check && { ...solution.verify, run: check, risk: riskOf(check) }
  return { ...fix, solution: { ...solution, commands, ...(verify && { verify }) } }
}

/** The commands of a shared fix stay as they were written. */
function withOtherManager(fix: Fix, caller: Caller): Fix {
  const difference = fix.solution && otherManager(instructionText(fix.solution), caller)
  return difference ? { ...fix, differs: [...fix.differs, difference] } : fix
}
