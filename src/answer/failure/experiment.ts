import { whyNotRepeat } from '../../capture/proofs/index.ts'
import { plainCommand } from '../../capture/runs/index.ts'
import { shellWord } from '../../common/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'
import { findRoot, readEditState } from '../../repository/index.ts'
import type { FailureFinding, FailureSource } from './finding.ts'

/* Suggests `why` for a command that has passed before, if nothing else explains its failure. */

const COMMAND_CHARS_MAX = 100

export const experiment: FailureSource = {
  name: 'the last success of a command',
  async find({ proofs, question: { agent, place: given, ran } }) {
    const place = ran && given && plainCommand(given)
    const pass = place && (await proofs?.lastPass(place))
    if (!pass?.head || !place || place.command.length > COMMAND_CHARS_MAX || whyNotRepeat(place.command)) return []
    // An agent knows what it has edited since.
    const edits = agent === 'hook' ? await readEditState(findRoot(place.cwd), Date.now()) : ''
    const words = /[&|;<>()$`*]|^\w+=/.test(place.command) ? shellWord(place.command) : place.command
    const text = `It passed before. To find what broke it: mcp-swarm why -- ${withoutKeys(words)}`
    return edits === '' || edits === pass.edits ? [{ kind: 'experiment', text }] : []
  },
}

export const isExplanation = ({ fix, isDoubtful, kind, tests = [] }: FailureFinding): boolean =>
  fix?.band === 'known' || tests.some(({ why }) => why) || (!isDoubtful && (kind === 'change' || kind === 'way'))
