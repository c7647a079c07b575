import { ago, firstChars, FIXES_MAX, joinLines, joinParagraphs, type Part, plain } from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import { safeMarkdown } from '../../privacy/shown/index.ts'
import type { Answer, Fix, GuideAnswer } from '../schemas/index.ts'
import { type BriefFix, briefsWithin } from './brief.ts'
import {
  type Guide,
  layOutAdvice,
  layOutAnswer,
  layOutDraft,
  layOutGuide,
  type LayoutWording,
  nextStep,
} from './layout.ts'
import { factRows, isWorthShowing, precedentHead, precedentRows } from './precedent.ts'
import * as say from './words.ts'

/* Text for people. It names commands of the command line, and text of other machines cannot control the terminal. */

type Style = 'bold' | 'dim' | 'green' | 'red' | 'yellow'

export interface Terminal {
  /** Milliseconds since 1970. */
  readonly now: number
  /** Styles a text, if the output supports that. */
  readonly paint: (style: Style, text: string) => string
}

function riskMark(risk: string | undefined): string {
  if (risk === 'destructive') return '   (destructive: check it before you run it)'
  return risk && risk !== 'none' ? `   (${risk})` : ''
}

const WORDING: LayoutWording = {
  labels: say.LABELS,
  prose: safeMarkdown,
  fixMark: riskMark,
  stepMark: riskMark,
  step: ({ do: what, n, why }, of) => `${n}/${of}  ${safeMarkdown(what)}${why ? `  (${why})` : ''}`,
  stepIndent: '     ',
  draftStep: ({ do: what, why }, n) => `${n}  ${safeMarkdown(what)}${why ? `  (${safeMarkdown(why)})` : ''}`,
  lease: plain,
  foreign: (_source, text) => text,
  avoid: ({ evidence, item, tried }) =>
    indented(say.avoidText(tried, evidence === null ? item : `${evidence}, ${item}`)),
}

/** A question for a fact. "Why does …" is usually about an error. */
const QUESTION = /^(?:who|where|when|which|what) /i

/** Renders an answer. `words`: the question, when it was typed and not printed by a program. `limitFlag`: how to get more. */
export function answerForTerminal(answer: Answer, terminal: Terminal, words = '', limitFlag = '--limit'): string {
  const { elsewhere, fixes, more, omitted, problem, recalled = [], receipt } = answer
  const { paint } = terminal
  const about = problem?.message ?? words
  if (fixes.length === 0 && about === '' && !answer.tests)
    return `${paint('yellow', 'no error found in this text')}\nPipe in all output of the failed command, stderr included: npm test 2>&1 | mcp-swarm resolve`
  const hints = [
    more > 0 &&
      `${more} more${fixes.length < FIXES_MAX ? `: ${limitFlag} ${Math.min(FIXES_MAX, fixes.length + more)}` : ''}`,
    omitted && omittedText(omitted),
    ...recalled.map(
      ({ question, question_id: id }) => `asked before: ${firstLine(question, 100)} (mcp-swarm memory show ${id})`,
    ),
    receipt !== null &&
      `did it work? mcp-swarm outcome ${receipt} worked|failed${fixes.length > 1 ? ' --item ID' : ''}`,
  ]
  return layOutAnswer(answer, WORDING, {
    nothing: {
      head: [
        `${paint('yellow', 'nothing known')} about: ${firstLine(about, 120)}`,
        elsewhere && say.elsewhereText(elsewhere, ago(elsewhere.ago_s * 1_000)),
      ],
      end: [
        QUESTION.test(words)
          ? 'When you know the answer, save it: mcp-swarm share --question "…" --response "…"'
          : 'When you have found a fix, save it: mcp-swarm share --error "…" --action "…"',
      ],
    },
    fix: (fix) => fixText(fix, terminal),
    also: (other) =>
      joinLines(
        `${paint('bold', 'another error')} in this output: ${firstLine(other.problem?.message ?? '', 120)}`,
        answerForTerminal(other, terminal),
      ),
    possible: (possible, isAlone) => possibleText(possible, isAlone, terminal),
    held: paint('yellow', `${say.HELD}\n  see why, and decide: mcp-swarm knowledge review`),
    end: hints.map((hint) => hint && paint('dim', hint)),
  })
}

const fixText = (fix: Fix, terminal: Terminal): string =>
  joinLines(
    headline(fix, terminal),
    indented(layOutAdvice({ ...fix, text: fix.passage ?? fix.text }, WORDING)),
    fix.passage && indented(terminal.paint('dim', `the whole page: mcp-swarm knowledge get ${fix.id}`)),
    aboutText(fix, terminal, originText(fix, terminal)),
  )

/** Renders possible matches in short, so that the reader can judge whether it is the same problem. */
function possibleText(fixes: readonly Fix[], isAlone: boolean, terminal: Terminal): string {
  const written = (briefs: readonly BriefFix[], paint: Terminal['paint']): string =>
    joinLines(
      `${paint('yellow', isAlone ? '~ no known fix, possible matches' : '~ possible matches')}  ${paint('dim', 'show one: mcp-swarm knowledge get ID')}`,
      ...briefs.flatMap(({ fix, id, problem, suspicious }) => [
        `  ${paint('bold', safeMarkdown(problem))}  ${paint('dim', id)}`,
        safeMarkdown(fix).replaceAll(/^/gm, '    '),
        ...suspicious.map((reason) => paint('yellow', `    ! ${say.suspiciousText(reason)}`)),
      ]),
    )
  // Colours do not count towards the budget.
  const briefs = briefsWithin(fixes, (tried) => written(tried, (_style, text) => text))
  return written(briefs, terminal.paint)
}

/** Renders the answer to a goal. */
export function guideForTerminal(
  {
    draft,
    facts,
    guide,
    omitted,
    others,
    page,
    precedent,
    receipt,
  }: Omit<GuideAnswer, 'guide'> & { readonly guide: Guide | null },
  terminal: Terminal,
  goal: string,
): string {
  const { paint } = terminal
  const pageText = page && pageForTerminal(page, terminal)
  const done = facts
    ? factsForTerminal(facts, terminal)
    : isWorthShowing(precedent) && precedentForTerminal(precedent, terminal)
  const isDone = facts ? facts.kind !== 'scripts' : precedent?.strong
  if (!guide && isDone) return joinParagraphs(done, pageText)
  if (!guide && (facts || page?.fits)) return joinParagraphs(pageText, done)
  if (!guide)
    return joinLines(
      `${paint('yellow', page || done ? 'no guide' : 'nothing known')} about how to: ${firstChars(plain(goal), 120)}`,
      done,
      pageText,
      draft && paint('yellow', `${say.draftText(plain(draft.model))}:`),
      draft && indented(layOutDraft(draft, WORDING)),
      'When you know how, save it: mcp-swarm share --kind guide --title "…" --step "…" --step "…"',
    )
  const next = nextStep(guide)
  const hints = [
    ...others.map(({ id, title }) => `another guide: ${plain(title)}  mcp-swarm guide ${id}`),
    omitted && omittedText(omitted),
    next !== undefined && `next step: mcp-swarm guide ${guide.id} --step ${next}`,
    receipt !== null && `did it help? mcp-swarm outcome ${receipt} worked|failed`,
  ]
  const parts = [pageText, guideText(guide, terminal)]
  const ordered = isDone ? [done, ...parts] : [...parts, done]
  return joinParagraphs(...ordered, ...hints.map((hint) => hint && paint('dim', hint)))
}

export function pageForTerminal(page: NonNullable<GuideAnswer['page']>, terminal: Terminal): string {
  const { fits, id, passage, title } = page
  const { paint } = terminal
  const label = `${fits ? '✓' : '~'} page of ${id ? 'the team' : 'this repository'}`
  return joinLines(
    `${paint(fits ? 'green' : 'yellow', label)}  ${paint('bold', safeMarkdown(title))}`,
    indented(safeMarkdown(passage)),
    warnings(page, terminal),
    id && indented(paint('dim', `the whole page: mcp-swarm knowledge get ${id}`)),
  )
}

export const factsForTerminal = (facts: NonNullable<GuideAnswer['facts']>, { paint }: Terminal): string =>
  joinLines(paint('green', `${plain(facts.title)}:`), factRows(facts))

export const precedentForTerminal = (
  precedent: NonNullable<GuideAnswer['precedent']>,
  { now, paint }: Terminal,
): string =>
  joinLines(paint(precedent.strong ? 'green' : 'yellow', precedentHead(precedent, now)), precedentRows(precedent))

/** Renders a guide without its steps. */
export const goalForTerminal = (guide: Guide, terminal: Terminal): string =>
  joinLines(
    guideText({ ...guide, solution: undefined, steps: [], done_when: [], alternatives: [], text: '' }, terminal),
    terminal.paint('dim', `  show its steps: mcp-swarm guide ${guide.id}`),
  )

/** Shortens the checks of a built-in guide. A single step keeps its whole command. */
function withShortSearches(guide: Guide): Guide {
  if (!guide.starter || guide.steps.length === 1) return guide
  const steps = guide.steps.map((step) =>
    step.verify ? { ...step, verify: { ...step.verify, run: say.checkText(step.verify.run) } } : step,
  )
  return { ...guide, steps }
}

const guideText = (guide: Guide, terminal: Terminal): string =>
  joinLines(
    headline(guide, terminal),
    indented(layOutGuide(withShortSearches(guide), WORDING)),
    aboutText(guide, terminal, originText(guide, terminal)),
  )

/** Renders a stored item. `text`: its prose, with the steps of a guide. */
export function itemForTerminal(
  item: Exclude<ItemView, { newer: true }>,
  text: string | undefined,
  terminal: Terminal,
): string {
  const { applies, error, origin, provenance, solution, tags, title, trust } = item
  const age = provenance.at === 0 ? '' : `, ${ago(terminal.now - provenance.at)} ago`
  return joinParagraphs(
    `${itemMarks(item, terminal)}${terminal.paint('bold', plain(title))}`,
    styled('dim', terminal, error?.sample ?? error?.message),
    joinLines(indented(layOutAdvice({ origin, solution, text }, WORDING)), warnings(item, terminal)),
    styled(
      'dim',
      terminal,
      applies && `applies to: ${JSON.stringify(applies)}`,
      tags && `tags: ${tags.join(', ')}`,
      trust.evidence.text && `evidence: ${trust.evidence.text}`,
      ...(trust.notes ?? []).map(({ by, note, result }) => `  ${result}${by === null ? '' : ` on ${by}`}: ${note}`),
      `from: ${say.authorText(provenance)}${age}; all fields: --json`,
    ),
  )
}

/** Returns the marks that stand before the title of an item, each followed by a blank. */
export const itemMarks = ({ destructive, newer, scope, suspicious, trust }: ItemView, { paint }: Terminal): string =>
  [
    newer && paint('dim', '(written by a newer version)'),
    trust.state !== 'offered' && paint('yellow', `(${trust.state})`),
    trust.state === 'offered' && trust.failed && paint('yellow', `(${say.DOUBTS.failed})`),
    scope && scope.visibility !== 'swarm' && paint('dim', `(${scope.visibility})`),
    suspicious.length > 0 && paint('yellow', '(suspicious)'),
    destructive.length > 0 && paint('red', '(destructive)'),
  ]
    .flatMap((mark) => (mark ? [`${mark} `] : []))
    .join('')

type Found = Fix | Guide

export const SIGNS = { known: '✓', unconfirmed: '?', similar: '~' }

const headline = (found: Found, { paint }: Terminal): string =>
  `${paint(found.band === 'known' ? 'green' : 'yellow', `${SIGNS[found.band]} ${say.bandText(found)}${say.failedText(found)}`)}  ${paint('bold', plain(found.title).replaceAll(/\s+/g, ' '))}`

/** Renders the warnings of a fix or guide, and why it matched. */
const aboutText = (found: Found, terminal: Terminal, origin: string): string =>
  joinLines(
    warnings(found, terminal),
    styled(
      'dim',
      terminal,
      ...say.matchLines(found),
      origin,
      found.copies ? copiesText(found.id, found.copies) : undefined,
    ),
  )

function originText(found: Found, { now }: Terminal): string {
  const { from, id, starter } = found
  const project = 'origin' in found && say.projectText(found)
  if ('file' in found && found.file) return `from: ${found.file} in this repository`
  return starter
    ? `built into ${from.node}, ${id}`
    : `from: ${say.authorText(from)}${project ? ` in ${project}` : ''}, ${ago(now - from.at)} ago, ${id}`
}

type Screened = { readonly [Kind in 'destructive' | 'suspicious']?: readonly string[] | undefined }

/** Renders warnings about text that seems to instruct agents, and about destructive commands. */
export const warnings = ({ destructive = [], suspicious = [] }: Screened, terminal: Terminal): string =>
  joinLines(
    styled('yellow', terminal, ...suspicious.map((reason) => `! ${say.suspiciousText(reason)}`)),
    destructive.length > 0 && styled('red', terminal, `! ${say.destructiveText(destructive)}`),
  )

const omittedText = (parts: readonly string[]): string => `left out to fit --max-tokens: ${parts.join(', ')}`

/** Says that an item has concurrent versions. */
export const copiesText = (id: string, copies: number): string =>
  `${say.versionsText(copies)}: mcp-swarm knowledge conflicts ${id}`

/** Returns the beginning of an untrusted text, safe to print. */
export const firstLine = (text: string, charsMax: number): string =>
  firstChars(plain(text).split('\n', 1)[0] ?? '', charsMax)

/** Joins and indents the parts that are not empty, and removes their control characters. */
export function indented(...parts: readonly Part[]): string {
  const text = plain(joinLines(...parts))
  return text && text.replaceAll(/^/gm, '  ')
}

/** Like `indented`, with a style for each line. */
const styled = (style: Style, { paint }: Terminal, ...parts: readonly Part[]): string =>
  indented(...parts).replaceAll(/^.+$/gm, (line) => paint(style, line))
