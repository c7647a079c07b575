import {
  answerForTerminal,
  factsForTerminal,
  goalForTerminal,
  guideForTerminal,
  MEMORY_BANDS,
  pageForTerminal,
  precedentForTerminal,
  SIGNS,
} from '../../answer/render/index.ts'
import { pastedId } from '../../common/index.ts'
import { findProject } from '../../repository/index.ts'
import { readStack } from '../../repository/stack/index.ts'
import { answeringNode, call, type Reply, sayIfAlone } from '../client.ts'
import type { Flags } from '../commands.ts'
import { fitGuide, fittedGuide } from '../guide-check.ts'
import { readError } from '../input.ts'
import { joinParagraphs, paint, plain, say, sayMessage, show, terminal } from '../print.ts'
import { whileWaiting } from '../progress.ts'
import { HISTORY_MS_MAX, READING_HISTORY } from './guide.ts'
import { renderMemory } from './memory.ts'
import { EXIT_NOTHING_KNOWN, searchText } from './resolve.ts'

const MEMORY_CHARS = 300

export async function ask(words: readonly string[], flags: Flags<'ask'>): Promise<number> {
  const { text } = await readError(words, flags.file)
  const node = await answeringNode(flags)
  const [project, stack] = await Promise.all([findProject(), readStack()])
  const body = { text, max_fixes: flags.limit, project, stack: stack.length > 0 ? stack : undefined }
  const answer = await whileWaiting(READING_HISTORY, call(node, 'POST /v1/ask', { body, timeoutMs: HISTORY_MS_MAX }))
  const { guide, memories, note, order, resolve, verdict } = answer
  const steps = order.includes('guide') && guide?.guide && fittedGuide(guide.guide, await fitGuide(guide.guide, node))
  const parts = {
    precedent: () => guide?.precedent && precedentForTerminal(guide.precedent, terminal()),
    facts: () => guide?.facts && factsForTerminal(guide.facts, terminal()),
    page: () => guide?.page && pageForTerminal(guide.page, terminal()),
    fixes: () => answerForTerminal(resolve, terminal(), words.join(' ')),
    guide: () =>
      steps && guideForTerminal({ ...guide, guide: steps, page: undefined, precedent: undefined }, terminal(), text),
    'guide-title': () => guide?.guide && goalForTerminal(guide.guide, terminal()),
    memories: () => joinParagraphs(...memories.map(remembered)),
  }
  sayIfAlone(node)
  if (note) say(plain(note))
  sayMessage(flags, answer)
  const written = (): string => joinParagraphs(...order.map((part) => parts[part]()))
  show(flags, answer, written, searchText({ ...resolve, nodes: undefined }))
  const id = pastedId(text)
  if (id && verdict === 'nothing') say(`to see the item with this id: mcp-swarm knowledge get ${id}`)
  return verdict === 'nothing' ? EXIT_NOTHING_KNOWN : 0
}

function remembered({ band, ...memory }: Reply<'POST /v1/ask'>['memories'][number]): string {
  const head = paint(band === 'known' ? 'green' : 'yellow', `${SIGNS[band]} ${MEMORY_BANDS[band]}`)
  return `${head}\n${renderMemory(memory, MEMORY_CHARS)}`
}
