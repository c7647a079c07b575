import { safeMarkdown, stepDetails } from '../safety/shown/index.ts'
import type { DraftedGuide, FoundGuide, GuideAnswer } from '../engine/index.ts'
import { aboutText, headline, indented, originText, riskMark } from './answer.ts'
import { type CheckedStep, failurePitfall, type FittedStep, maybeDone } from './guide-check.ts'
import type { PlacedFile } from './guide-files.ts'
import { dim, joinLines, joinParagraphs, paint, plain } from './print.ts'

const LABELS = { known: '✓ known guide', unconfirmed: '? unconfirmed guide', similar: '~ similar goal' } as const

/** Renders a guide for standard output. `here`: the state of its steps in the project of this folder. */
export function renderGuide(
  { draft, guide, omitted, others, receipt }: GuideAnswer,
  goal: string,
  here: readonly FittedStep[] = [],
): string {
  if (!guide)
    return joinLines(
      `${paint('yellow', 'nothing known')} about how to: ${plain(goal).slice(0, 120)}`,
      draft && draftText(draft),
      'When you know how, save it: mcp-swarm share --kind guide --title "…" --step "…" --step "…"',
    )
  const last = guide.steps.at(-1)?.n ?? 0
  return joinParagraphs(
    head(guide, here),
    ...others.map(({ id, title }) => dim(`another guide: ${plain(title)}  mcp-swarm guide ${id}`)),
    omitted && dim(`left out to fit --max-tokens: ${omitted.join(', ')}`),
    last < guide.of && dim(`next step: mcp-swarm guide ${guide.id} --step ${last + 1}`),
    receipt !== null && dim(`did it help? mcp-swarm outcome ${receipt} worked|failed`),
  )
}

/** Renders a guide without its steps. */
export const renderSimilarGoal = (guide: FoundGuide): string =>
  joinLines(
    head({ ...guide, steps: [], done_when: [], alternatives: [], text: '' }, []),
    dim(`  show its steps: mcp-swarm guide ${guide.id}`),
  )

const draftText = ({ model, steps }: DraftedGuide): string =>
  joinLines(
    paint('yellow', `draft by ${plain(model)}, not checked by a person:`),
    indented(
      steps.flatMap(({ do: what, risk, run, why }, at) => [
        `${at + 1}  ${safeMarkdown(what)}${why ? `  (${safeMarkdown(why)})` : ''}`,
        run && `   run: ${run}${riskMark(risk)}`,
      ]),
    ),
  )

function head(guide: FoundGuide, here: readonly FittedStep[]): string {
  return joinLines(
    headline(guide, LABELS[guide.band]),
    indented([
      guide.goal !== guide.title && safeMarkdown(guide.goal),
      ...guide.steps.map((step) => stepText(step, guide.of, here)),
      ...guide.done_when.map((condition) => `done when: ${safeMarkdown(condition)}`),
      ...(guide.alternatives ?? []).map(({ name, when }) => `instead: ${name}, when ${when}`),
      guide.text && safeMarkdown(guide.text),
    ]),
    aboutText(guide, process.stdout, `${originText(guide, Date.now())}${guide.starter ? `, ${guide.id}` : ''}`),
  )
}

function stepText(
  { do: what, files, n, pitfalls = [], verify, why }: FoundGuide['steps'][number],
  of: number,
  fitted: readonly FittedStep[],
): string {
  const here = fitted.find((step) => step.n === n)
  const head = `${n}/${of}  ${safeMarkdown(what)}${why ? `  (${why})` : ''}`
  const found = here && maybeDone(fitted).includes(here) ? [`may be done: ${here.evidence}`] : []
  const details = stepDetails(
    {
      files: here?.files?.map(placeText) ?? files,
      verify,
      pitfalls: [...(here?.failures ? [failurePitfall(here.failures)] : []), ...pitfalls],
    },
    riskMark,
  )
  return joinLines(head, ...[...found, ...details].map((line) => `     ${line}`))
}

const placeText = ({ here, isNew }: PlacedFile): string => (isNew ? `${here} (new)` : here)

const STATES = {
  done: ['green', '✓'],
  open: ['yellow', '○'],
  failed: ['red', '✗'],
  unchecked: ['dim', '?'],
} as const

/** Renders the steps of a guide with the results of their checks. */
export function renderChecks(guide: FoundGuide, steps: readonly CheckedStep[]): string {
  const done = steps.filter(({ state }) => state === 'done').length
  const next = steps.find(({ state }) => state === 'open' || state === 'failed')
  return joinLines(
    `${paint('bold', plain(guide.title))}: ${done} of ${steps.length} steps done`,
    ...steps.flatMap(({ check, evidence, n, state }) => {
      const [colour, mark] = STATES[state]
      const what = guide.steps.find((step) => step.n === n)?.do ?? ''
      return [
        `${paint(colour, `${mark} ${state.padEnd(9)}`)} ${n}  ${safeMarkdown(what)}`,
        ...((state === 'failed' || state === 'unchecked') && check ? [dim(`              $ ${plain(check)}`)] : []),
        ...evidence.split('\n').map((line) => dim(`              ${line}`)),
      ]
    }),
    next && `\nnext: mcp-swarm guide ${guide.id} --step ${next.n}`,
  )
}
