import { type Block, blocksOf, firstChars, joinLines, matchesIn, remedyStart } from '../common/index.ts'
import { safeMarkdown } from '../privacy/shown/index.ts'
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
  const blocks = blocksOf(text)
  const sentences = sentencesOf(
    blocks,
    new Set(
      typed.length > 0
        ? typed
        : rootsOf(
            detail.primary
              ? joinLines(detail.primary.code, detail.primary.type, detail.primary.message)
              : detail.context,
          ),
    ),
  )
  const headings = sentences.filter(({ isHeading }) => isHeading)
  if (isKnown && hasOneTopic(headings)) return undefined
  const { end, heading, score, start } = bestPassage(sentences, typed.length > 0)
  if (score === 0) return undefined
  if (isKnown) return partOf(text, blocks, ...knownSpan(text, headings, start)).toWellFormed()
  // A passage above the remedy would only repeat the symptom. It stays if the question has a word of its heading.
  const remedy = heading?.words.length ? 0 : (remedyStart(blocks) ?? 0)
  const last = sentences.findLast((one) => one.end - remedy <= SHORT_CHARS)
  if (start < remedy) return partOf(text, blocks, remedy, last?.end ?? remedy).toWellFormed()
  const above = heading && heading.start < start ? `${text.slice(heading.start, heading.end)}\n` : ''
  return (above + partOf(text, blocks, start, end)).toWellFormed()
}

type Sentence = ReturnType<typeof sentencesOf>[number]

/** Splits a page into sentences and headings, each with its place in the text and the asked words in it. */
function sentencesOf(blocks: readonly Block[], asked: ReadonlySet<string>) {
  // Finding the stems is most of the work, so it is done only for words that begin like one of the question.
  const starts = new Set([...asked].map((word) => word.slice(0, 2)))
  const headingBlocks = new Set(sectionHeadings(blocks))
  return blocks.flatMap((block) => {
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
}

function hasOneTopic(headings: readonly Sentence[]): boolean {
  const remedies = headings.flatMap(({ remedy }) => remedy ?? [])
  return headings.length < 2 || (remedies.length > 0 && new Set(remedies).size === remedies.length)
}

/** Returns the passage with the most weight of asked words, and for a typed question the heading of its section. */
function bestPassage(sentences: readonly Sentence[], isTyped: boolean) {
  // A word that the whole page repeats says little about a place in it.
  const places = Map.groupBy(
    sentences.flatMap(({ words }) => words),
    (word) => word,
  )
  const weightOf = (words: Iterable<string>): number =>
    [...words].reduce((sum, word) => sum + Math.log(1 + sentences.length / (places.get(word)?.length ?? 1)), 0)

  let heading: Sentence | undefined
  let best = { score: 0, start: 0, end: 0, heading }
  for (const [at, { isHeading, start, words }] of sentences.entries()) {
    if (isHeading && isTyped) heading = sentences[at]
    const passage = words.length > 0 ? passageFrom(start, sentences.slice(at, at + SENTENCES_MAX)) : []
    const last = passage.at(-1)
    if (!last) continue
    // The first sentence counts twice, because a possible match may have room for no more. The heading counts most.
    const all = new Set([heading, ...passage].flatMap((one) => one?.words ?? []))
    const score = weightOf(words) + weightOf(all) + 2 * weightOf(heading?.words ?? [])
    if (score > best.score) best = { score, start, end: last.end, heading }
  }
  return best
}

/** Returns the next sentences that fit into a passage, up to the end of their section. None if all are headings. */
function passageFrom(start: number, next: readonly Sentence[]): readonly Sentence[] {
  const first = next.find(({ isHeading }) => !isHeading)
  if (!first) return []
  const near = next.filter((one) => one.start <= first.start || one.end - start <= PASSAGE_CHARS)
  const nextSection = near.findIndex(({ isHeading }, n) => isHeading && near[n - 1]?.isHeading === false)
  return nextSection < 0 ? near : near.slice(0, nextSection)
}

/** Widens the passage of a known note: back to a heading just above it, and on to the end of a paragraph. */
function knownSpan(text: string, headings: readonly Sentence[], at: number): readonly [start: number, end: number] {
  const start = headings.findLast((one) => one.start <= at && at - one.start <= PASSAGE_CHARS)?.start ?? at
  const part = firstChars(text.slice(start), KNOWN_CHARS)
  const end = text.length - start < KNOWN_CHARS ? -1 : part.lastIndexOf('\n\n')
  return [start, start + (end > SHORT_CHARS ? end : part.length)]
}

/** Returns a part of a text. A short code block at either end is included whole, and a long one keeps its fences. */
function partOf(text: string, blocks: readonly Block[], start: number, end: number): string {
  const [first, last] = [start, end].map((at) =>
    blocks.find((one) => one.code && one.start < at && at < one.start + one.text.length),
  )
  const before = first?.text.slice(0, start - first.start) ?? ''
  const after = last?.text.slice(end - last.start) ?? ''
  return [
    before.length > PASSAGE_CHARS ? before.replace(/^(.{0,40})[^]*/u, '$1\n…\n') : before,
    text.slice(start, end),
    after.length > PASSAGE_CHARS ? after.replace(/^(.{0,200})[^]*\n/, '$1\n…\n') : after,
  ].join('')
}
