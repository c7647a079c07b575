import type { Answer, Fix } from '../engine/index.ts'
import {
  type Advice,
  adviceText,
  brief,
  fixTokensWithin,
  possibleTokens,
  safeMarkdown,
} from '../safety/shown/index.ts'
import { ago, counted, joinLines, joinParagraphs, paint, type Part, plain } from './print.ts'

/** A question for a fact. "Why does …" is usually about an error. */
const QUESTION = /^(?:who|where|when|which|what) /i

/** Renders an answer for a terminal. `words`: the question, when it was typed and not printed by a program. */
export function renderAnswer(answer: Answer, now: number, stream: NodeJS.WriteStream, words = ''): string {
  const { elsewhere, fixes, lease, more, omitted, receipt } = answer
  const dim = (text: string): string => paint('dim', text, stream)
  const avoid = (answer.avoid ?? []).map(({ evidence, item, tried }) =>
    indented([`does not help: ${tried} (${evidence === null ? item : `${evidence}, ${item}`})`]),
  )
  const held = answer.held !== undefined && paint('yellow', heldText(answer.held), stream)
  const differences = (answer.differences ?? []).map((text) => plain(`the same command ${text}`))
  const holder = lease && plain(lease.text)
  if (fixes.length === 0) {
    const about = answer.problem?.message ?? words
    if (about === '')
      return `${paint('yellow', 'no error found in this text', stream)}\nPipe in all output of the failed command, stderr included: npm test 2>&1 | mcp-swarm resolve`
    return joinLines(
      `${paint('yellow', 'nothing known', stream)} about: ${plain(about).split('\n')[0]?.slice(0, 120)}`,
      elsewhere &&
        `asked about on ${counted(elsewhere.nodes, 'other node')}, last ${ago(elsewhere.ago_s * 1_000)} ago`,
      holder,
      ...differences,
      held,
      ...avoid,
      QUESTION.test(words)
        ? 'When you know the answer, save it: mcp-swarm share --question "…" --response "…"'
        : 'When you have found a fix, save it: mcp-swarm share --error "…" --action "…"',
    )
  }
  const same = fixes.filter(({ band }) => band !== 'similar')
  const possible = fixes.filter(({ band }) => band === 'similar')
  const which = fixes.length > 1 ? ' --item ID' : ''
  return joinParagraphs(
    ...same.map((fix) => renderFix(fix, now, stream)),
    possible.length > 0 && renderPossible(possible, same.length === 0, stream),
    holder,
    ...differences,
    ...avoid,
    held,
    more > 0 && dim(`${more} more: --limit ${fixes.length + more}`),
    omitted && dim(`left out to fit --max-tokens: ${omitted.join(', ')}`),
    ...(answer.recalled ?? []).map(({ question, question_id: id }) =>
      dim(`asked before: ${plain(question).split('\n', 1)[0]?.slice(0, 100)} (mcp-swarm memory show ${id})`),
    ),
    // Built-in fixes collect no outcomes.
    receipt !== null && dim(`did it work? mcp-swarm outcome ${receipt} worked|failed${which}`),
  )
}

/** Renders possible matches in two lines each, so that the reader can judge whether it is the same problem. */
function renderPossible(fixes: readonly Fix[], isAlone: boolean, stream: NodeJS.WriteStream): string {
  const written = (fixTokens: number, style: typeof paint): string =>
    [
      `${style('yellow', isAlone ? '~ no known fix, possible matches' : '~ possible matches', stream)}  ${style('dim', 'show one: mcp-swarm knowledge get ID', stream)}`,
      ...fixes.flatMap((fix) => {
        const { fix: help, problem } = brief(fix, fixTokens)
        return [
          `  ${style('bold', safeMarkdown(problem), stream)}  ${style('dim', fix.id, stream)}`,
          `    ${safeMarkdown(help)}`,
          ...fix.suspicious.map((reason) => style('yellow', `    ! suspicious: it ${reason}`, stream)),
        ]
      }),
    ].join('\n')
  const fixTokens = fixTokensWithin(possibleTokens(fixes.length), (tokens) => written(tokens, (_style, text) => text))
  return written(fixTokens, paint)
}

const renderFix = (fix: Fix, now: number, stream: NodeJS.WriteStream): string =>
  joinLines(
    headline(fix, `${fix.band === 'known' ? '✓ known' : '? unconfirmed'} ${fix.solution ? 'fix' : 'note'}`, stream),
    renderAdvice(fix),
    aboutText(fix, stream, originText(fix, now), fix.copies > 0 && copiesText(fix.id, fix.copies)),
  )

/** Returns the first line of a fix or guide. */
export const headline = ({ band, title }: ShownItem, label: string, stream?: NodeJS.WriteStream): string =>
  `${paint(band === 'known' ? 'green' : 'yellow', label, stream)}  ${paint('bold', plain(title).replaceAll(/\s+/g, ' '), stream)}`

/** Renders what a fix or an item says to do, indented. */
export const renderAdvice = (advice: Advice): string =>
  indented([
    adviceText(advice, {
      cause: 'cause: ',
      check: 'check: ',
      expect: 'expect: ',
      avoid: 'does not help: ',
      prose: safeMarkdown,
      risk: riskMark,
    }),
  ])

type ShownItem = Omit<Fix, 'copies' | 'solution'>

/** Renders the warnings of a fix or guide, and why it matched. `more`: further lines. */
export const aboutText = (found: ShownItem, stream: NodeJS.WriteStream, ...more: readonly Part[]): string =>
  joinLines(
    warnings(found, stream),
    indented(
      [
        `why: ${found.why.join(', ')} (${found.match}, confidence ${found.confidence.toFixed(2)})`,
        found.differs.length > 0 && `different here: ${found.differs.join(', ')}`,
        found.only_for && `only for: ${found.only_for}`,
        found.adapted && `adapted: ${found.adapted.to} in place of ${found.adapted.from}`,
        found.evidence.text !== null && `evidence: ${found.evidence.text}`,
        ...more,
      ],
      'dim',
      stream,
    ),
  )

export const originText = ({ from, id, starter }: ShownItem, now: number): string =>
  starter ? `built into ${from.node}` : `from: ${from.node}, ${ago(now - from.at)} ago, ${id}`

/** Renders warnings about an item's destructive commands, and about text that seems to instruct agents. */
export const warnings = (
  {
    destructive = [],
    suspicious = [],
  }: { readonly [Kind in 'destructive' | 'suspicious']?: readonly string[] | undefined },
  stream?: NodeJS.WriteStream,
): string =>
  joinLines(
    indented(
      suspicious.map((reason) => `! suspicious: it ${reason}`),
      'yellow',
      stream,
    ),
    destructive.length > 0 &&
      indented([`! destructive, check it before you run it: ${destructive.join(' ; ')}`], 'red', stream),
  )

const heldText = (held: number): string =>
  `waiting for review: ${counted(held, 'item')} of guests about this error\n  show them: mcp-swarm knowledge review; accept all: mcp-swarm knowledge review accept --all`

/** Tells a person that an item has concurrent versions. */
export const copiesText = (id: string, copies: number): string =>
  `${copies === 1 ? 'another version exists' : `${copies} other versions exist`}: mcp-swarm knowledge conflicts ${id}`

export const riskMark = (risk: string | undefined): string =>
  risk === 'destructive'
    ? '   (destructive: check it before you run it)'
    : risk && risk !== 'none'
      ? `   (${risk})`
      : ''

/** Joins and indents the parts that are not empty. */
export function indented(
  parts: readonly Part[],
  colour?: 'dim' | 'red' | 'yellow',
  stream?: NodeJS.WriteStream,
): string {
  const text = plain(joinLines(...parts))
  return text && text.replaceAll(/^.*$/gm, (line) => (colour ? paint(colour, `  ${line}`, stream) : `  ${line}`))
}
