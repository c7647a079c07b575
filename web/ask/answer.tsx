import { MessageCircle, Plus } from 'lucide-preact'
import { Fragment, type JSX } from 'preact'
import { ago } from '../../src/common/moment.ts'
import * as say from '../../src/answer/render/words.ts'
import { FoundCard } from './answer-card.tsx'
import { Changes, Facts, Page, Precedent, Verdicts } from './answer-project.tsx'
import type { Asked, Question } from './asking.ts'
import { type Draft, write } from '../knowledge/draft.ts'
import { GuideText, SolutionText, Text, Warnings } from '../knowledge/item-text.tsx'
import { Badge, capitalised, number, Paragraphs, Time } from '../shared/parts.tsx'
import type { Answer, Fix, GuideAnswer } from '../shared/types.ts'

interface Shown {
  readonly answer: Asked
  readonly question: Question
}

/** Shows the parts of an answer in the order that the node has chosen. */
export function WholeAnswer({ answer, question }: Shown): JSX.Element {
  const { guide, memories, message, note, order, resolve, verdict } = answer
  const { also = [], behind = 0, unindexed = 0 } = resolve
  const isKnown = verdict === 'known' || resolve.tests?.some(({ why }) => why) === true
  const parts = {
    precedent: guide?.precedent && <Precedent precedent={guide.precedent} />,
    facts: guide?.facts && <Facts facts={guide.facts} />,
    page: guide?.page && <Page page={guide.page} />,
    fixes: <Fixes answer={resolve} isSettled={isKnown} />,
    guide: guide && <Guide answer={guide} />,
    'guide-title': guide && <Guide answer={guide} isFolded />,
    memories: memories.map((memory) => <Memory key={memory.question_id} memory={memory} />),
  }
  const others = also.map((other) => (
    <Fragment key={other.fixes[0]?.id}>
      <Problem label="Another error in this output" answer={other} />
      <Fixes answer={other} />
    </Fragment>
  ))
  return (
    <>
      {message && (
        <p class="personality">
          <MessageCircle /> {message}
        </p>
      )}
      <Paragraphs
        kind="notice warn"
        lines={[
          behind + unindexed > 0 &&
            'This node is still receiving or indexing items, so the answer may be incomplete.',
          note,
        ]}
      />
      <Verdicts answer={resolve} />
      <Changes answer={resolve} />
      {!isKnown && others}
      {also.length > 0 && <Problem label="The main error" answer={resolve} />}
      {order.map((part) => (
        <Fragment key={part}>{parts[part]}</Fragment>
      ))}
      {guide?.draft && (
        <article>
          <Paragraphs kind="notice warn" lines={[say.draftText(guide.draft.model)]} />
          <GuideText guide={{ steps: guide.draft.steps }} />
        </article>
      )}
      {isKnown && others}
      {(!isKnown || resolve.fixes[0]?.doubt === 'failed') && <Unanswered answer={answer} question={question} />}
    </>
  )
}

const Problem = ({ answer, label }: { readonly label: string; readonly answer: Answer }): JSX.Element => (
  <p class="problem">
    {label}: <code>{answer.problem?.message}</code>
  </p>
)

/** `isSettled`: an answer is known, so possible matches are folded away. */
function Fixes({ answer, isSettled }: { readonly answer: Answer; readonly isSettled?: boolean }): JSX.Element {
  const { avoid = [], elsewhere, fixes, held, lease, more, receipt } = answer
  const card = (fix: Fix): JSX.Element => (
    <FoundCard key={fix.id} found={fix} receipt={receipt} nodes={answer.nodes}>
      {fix.solution && <SolutionText solution={fix.solution} />}
      <Text text={fix.passage ?? fix.text} />
    </FoundCard>
  )
  const folded = fixes.filter(({ band }) => isSettled && band === 'similar')
  return (
    <>
      {fixes.filter((fix) => !folded.includes(fix)).map(card)}
      {folded.length > 0 && (
        <details>
          <summary>{folded.length === 1 ? 'A possible match' : `${folded.length} possible matches`}</summary>
          {folded.map(card)}
        </details>
      )}
      {more > 0 && <p class="about">Further matches that are not shown: {number(more)}</p>}
      <Paragraphs kind="notice" lines={[elsewhere && say.elsewhereText(elsewhere, ago(elsewhere.ago_s * 1_000))]} />
      {lease && <p class="notice">{lease.text}</p>}
      {avoid.map(({ evidence, item, tried }) => (
        <p key={item} class="notice warn">
          {capitalised(say.avoidText(tried, evidence))} <a href={`#/knowledge/${item}`}>See the item</a>
        </p>
      ))}
      {held !== undefined && (
        <p class="notice warn">
          {capitalised(say.HELD)}. <a href="#/review/guests">Review</a>
        </p>
      )}
    </>
  )
}

function Guide({
  answer,
  isFolded,
}: {
  readonly answer: GuideAnswer
  readonly isFolded?: boolean
}): JSX.Element | null {
  const { guide, nodes, others, receipt } = answer
  if (!guide) return null
  const steps = (
    <>
      {guide.solution && <SolutionText solution={guide.solution} />}
      <GuideText guide={guide} title={guide.title} foldsChecks={guide.starter} />
      <Text text={guide.text} />
    </>
  )
  return (
    <>
      <FoundCard found={guide} receipt={receipt} nodes={nodes}>
        {isFolded ? (
          <details>
            <summary>Show its steps</summary>
            {steps}
          </details>
        ) : (
          steps
        )}
      </FoundCard>
      {others.map(({ id, title }) => (
        <p key={id} class="about">
          Another guide: <a href={`#/knowledge/${id}`}>{title}</a>
        </p>
      ))}
    </>
  )
}

function Memory({ memory }: { readonly memory: Asked['memories'][number] }): JSX.Element {
  const { agent, band, context, destructive = [], question, response, suspicious = [], updated } = memory
  return (
    <article>
      <h2>
        {question} <Badge kind={band}>{capitalised(say.MEMORY_BANDS[band])}</Badge>
      </h2>
      <p class="meta">
        {agent && <span>{agent}</span>}
        <Time at={updated} />
      </p>
      <Warnings destructive={destructive} suspicious={suspicious} />
      <Text text={context ?? undefined} />
      <Text text={response} />
    </article>
  )
}

const WRITE: readonly (readonly [Draft['kind'], string])[] = [
  ['fix', 'Write a fix'],
  ['guide', 'Write a guide'],
  ['qa', 'Write an answer'],
]

/** Offers to write what is missing. The output of a program can only get a fix. */
function Unanswered({ answer: { guide, verdict }, question }: Shown): JSX.Element {
  return (
    <div class="empty">
      <h2>{verdict === 'nothing' ? 'Nothing is known about this yet' : 'Not what you need?'}</h2>
      <p>
        When you know more, write it down for the next person.{' '}
        {!question.project && "A project's own fixes, pages and commits are searched only if you ask in it."}
      </p>
      <p class="row">
        {WRITE.slice(0, guide ? undefined : 1).map(([kind, label]) => (
          <button key={kind} type="button" onClick={() => write({ kind, about: question.text })}>
            <Plus /> {label}
          </button>
        ))}
      </p>
    </div>
  )
}
