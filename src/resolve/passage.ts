import { type Block, blocksOf, matchesIn, remedyStart } from '../common/index.ts'
import { safeMarkdown } from '../safety/shown/index.ts'
import { sectionHeadings } from './match/sections.ts'
import { askedRoots, rootsOf } from './plain.ts'
import type { Problem } from './understand.ts'

/** Length of a passage: a short paragraph. */
const PASSAGE_CHARS = 300
/** Sentences of a passage; limits the work for a text of very short lines. */
const SENTENCES_MAX = 12
/** A text up to this length is shown from its beginning. */
const SHORT_CHARS = 2 * PASSAGE_CHARS
const RUN = String.raw`\S.{0,${PASSAGE_CHARS - 1}}`
/** A sentence or a line, or else as many characters as a passage holds. */
const SENTENCE = new RegExp(`${RUN}?(?:(?<=[a-z][.?!])(?= [A-Z])|$)|${RUN}`, 'gm')

/** Length of the passage of a known note, which has room for the advice below the error. */
const KNOWN_CHARS = 1_200
/** The heading of a remedy. A page about several problems repeats it. */
const REMEDY = /^\W*(?:the )?(?:fix|solution|resolution|workaround)\W*$/i

/**
 * Returns the part of a long text with most words of the question. Undefined for a short text, or one without them.
 * A known note is the answer as a whole, unless it is a page with sections on several topics.
 */
export function passageOf(markdown: string, { detail }: Problem, isKnown = false): string | undefined {
  const typed = askedRoots(detail)
  // Even a short page may not fit into the answer, so a typed question gets its section.
  const needsSection = !isKnown && typed.length > 0 && sectionHeadings(blocksOf(markdown)).length > 1
  if (!needsSection && markdown.length <= (isKnown ? KNOWN_CHARS : SHORT_CHARS)) return undefined
  // Hidden comments are removed first, because a passage that begins inside one would show its text.
  const text = safeMarkdown(markdown)
  const asked = new Set(typed.length > 0 ? typed : rootsOf(detail.message.join(' ')))
  // Finding the stems is most of the work, so it is done only for words that begin like one of the question.
  const starts = new Set([...asked].map((word) => word.slice(0, 2)))
  const blocks = blocksOf(text)
  const headingBlocks = new Set(sectionHeadings(blocks))
  const sentences = blocks.flatMap((block) => {
    const isHeading = headingBlocks.has(block)
    const isWhole = isHeading && block.text.length <= PASSAGE_CHARS
    const parts = isWhole ? [{ 0: block.text, index: 0 }] : matchesIn(block.text, SENTENCE)
    return parts.map(({ 0: sentence, index }) => ({
      start: block.start + index,
      end: block.start + index + sentence.length,
      isHeading: isHeading && index === 0,
      remedy: REMEDY.exec(block.heading?.text ?? '')?.[0],
      words: rootsOf(sentence, (word) => starts.has(word.slice(0, 2))).filter((word) => asked.has(word)),
    }))
  })
  const headings = sentences.filter(({ isHeading }) => isHeading)
  const remedies = headings.flatMap(({ remedy }) => remedy ?? [])
  const isOneProblem = remedies.length > 0 && new Set(remedies).size === remedies.length
  if (isKnown && (headings.length < 2 || isOneProblem)) return undefined
  // A word that the whole page repeats says little about a place in it.
  const places = Map.groupBy(
    sentences.flatMap(({ words }) => words),
    (word) => word,
  )
  const weightOf = (words: Iterable<string>): number =>
    [...words].reduce((sum, word) => sum + Math.log(1 + sentences.length / (places.get(word)?.length ?? 1)), 0)

  let best = { score: 0, start: 0, end: 0, above: '', isNamed: false }
  let heading: (typeof headings)[number] | undefined
  for (const [at, { isHeading: isNew, start, words }] of sentences.entries()) {
    if (isNew && typed.length > 0) heading = sentences[at]
    if (words.length === 0) continue
    const next = sentences.slice(at, at + SENTENCES_MAX)
    const first = next.find(({ isHeading }) => !isHeading)
    // A passage needs text below its headings.
    if (!first) continue
    const near = next.filter((one) => one.start <= first.start || one.end - start <= PASSAGE_CHARS)
    const nextSection = near.findIndex(({ isHeading }, n) => isHeading && near[n - 1]?.isHeading === false)
    const passage = nextSection < 0 ? near : near.slice(0, nextSection)
    // The first sentence counts twice, because a possible match may have room for no more. For a typed question, the
    // section's heading counts most, and is shown too.
    const all = new Set([heading, ...passage].flatMap((one) => one?.words ?? []))
    const score = weightOf(words) + weightOf(all) + 2 * weightOf(heading?.words ?? [])
    const above = heading && heading.start < start ? `${text.slice(heading.start, heading.end)}\n` : ''
    if (score > best.score)
      best = { score, start, end: passage.at(-1)?.end ?? start, above, isNamed: !!heading?.words.length }
  }
  if (best.score === 0) return undefined
  // A passage above the remedy would only repeat the symptom. It stays if the question has a word of its heading.
  const remedy = isKnown || best.isNamed ? 0 : (remedyStart(blocks) ?? 0)
  const last = sentences.findLast(({ end }) => end - remedy <= SHORT_CHARS)
  if (best.start < remedy) return partOf(text, blocks, remedy, last?.end ?? remedy).toWellFormed()
  if (!isKnown) return (best.above + partOf(text, blocks, best.start, best.end)).toWellFormed()
  const start =
    headings.findLast((one) => one.start <= best.start && best.start - one.start <= PASSAGE_CHARS)?.start ??
    best.start
  const part = text.slice(start, start + KNOWN_CHARS)
  const end = part.length < KNOWN_CHARS ? -1 : part.lastIndexOf('\n\n')
  return partOf(text, blocks, start, start + (end > SHORT_CHARS ? end : part.length)).toWellFormed()
}

/** Returns a part of a text. A short code block at either end is included whole, and a long one keeps its fences. */
function partOf(text: string, blocks: readonly Block[], start: number, end: number): string {
  const [first, last] = [start, end].map((at) =>
    blocks.find((one) => one.code && one.start < at && at < one.start + one.text.length),
  )
  const before = first?.text.slice(0, start - first.start) ?? ''
  const after = last?.text.slice(end - last.start) ?? ''
  return [
    before.length > PASSAGE_CHARS ? before.replace(/^(.{0,40})[^]*/, '$1\n…\n') : before,
    text.slice(start, end),
    after.length > PASSAGE_CHARS ? after.replace(/^(.{0,200})[^]*\n/, '$1\n…\n') : after,
  ].join('')
}
