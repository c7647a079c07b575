import type { SwarmError } from '../../common/index.ts'
import type { BuiltIn } from '../../node/engine/context/index.ts'
import { FOLDER_CHECK } from '../../repository/origin/index.ts'
import { guideAlone, resolveAlone } from '../items/index.ts'
import type { TeamKnowledge } from '../parts.ts'
import { CHECKOUT } from '../starter/index.ts'

/** Knows only the built-in items. `absent` is thrown for a guide that only a node has. */
export const withoutTeam = (builtIn: () => BuiltIn | undefined, absent: () => SwarmError): TeamKnowledge => ({
  resolve: async (input) => resolveAlone({ builtIn, checkout: CHECKOUT, folderCheck: FOLDER_CHECK }, input),
  async guide(input) {
    const answer = guideAlone(builtIn(), input)
    if (!answer) throw absent()
    return answer
  },
})
