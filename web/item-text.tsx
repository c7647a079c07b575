import type { JSX } from 'preact'
import { leavesOf } from '../src/common/item-json.ts'
import * as say from '../src/render/words.ts'
import { Badge, capitalised, Copy, Paragraphs, Time } from './parts.tsx'
import type { Guide, Item, Solution, Version } from './types.ts'

/** Shows the content of an item of any kind. */
export const ItemText = ({
  item: { applies, error, guide, qa, solution, text, ...item },
}: {
  readonly item: Item
}): JSX.Element => (
  <>
    <Warnings destructive={item.destructive} suspicious={item.suspicious} />
    {error?.sample && <pre>{error.sample}</pre>}
    {applies && (
      <p>
        Applies to:{' '}
        {[...leavesOf(applies)].map(([name, text]) => `${name} ${text.replaceAll('\n', ' or ')}`).join(', ')}
      </p>
    )}
    {solution && <SolutionText solution={solution} />}
    {guide && <GuideText guide={guide} title={item.title} />}
    {qa && (
      <>
        {qa.question !== item.title && <p class="lead">{qa.question}</p>}
        <p class="text">{qa.response}</p>
      </>
    )}
    {text && <p class="text">{text}</p>}
  </>
)

/** Warns of prompt injection and destructive commands anywhere in an item. */
export const Warnings = ({ destructive, suspicious }: Pick<Item, 'destructive' | 'suspicious'>): JSX.Element => (
  <Paragraphs
    kind="notice bad"
    lines={[...suspicious.map(say.suspiciousText), destructive.length > 0 && say.destructiveText(destructive)]}
  />
)

/** Says that an item has concurrent versions. */
export const OtherVersions = ({ copies = 0 }: Pick<Item, 'copies'>): JSX.Element | null =>
  copies === 0 ? null : (
    <p class="notice warn">
      {capitalised(say.versionsText(copies))}. <a href="#/knowledge/conflicts">Choose a version</a>.
    </p>
  )

/** Says who made a version, and when. The API calls a guest `new`. */
export const VersionOrigin = ({ at, by, change }: Version): JSX.Element => (
  <>
    {change} by {by.name ?? by.node.slice(-6)}, <Time at={at} />{' '}
    {by.standing === 'new' && <Badge kind="warn">{say.DOUBTS.guest}</Badge>}
  </>
)

/** Shows the steps of a guide, and its goal unless `title` says the same. */
export const GuideText = ({
  guide: { goal, steps, ...guide },
  title,
}: {
  readonly guide: Guide
  readonly title?: string
}): JSX.Element => (
  <>
    {goal !== title && <p class="lead">{goal}</p>}
    <ol>
      {steps.map(({ do: what, files, pitfalls = [], risk, run, verify, why }) => (
        <li key={what}>
          <bdi>
            {what} {why && <small>{why}</small>}
          </bdi>
          <Paragraphs lines={[files && say.filesText(files), ...pitfalls.map(say.pitfallText)]} />
          {run && <Command run={run} risk={risk} />}
          {verify && <Check {...verify} />}
        </li>
      ))}
    </ol>
    <Paragraphs lines={say.endLines(guide)} />
  </>
)

export const SolutionText = ({
  solution: { action, avoid = [], cause, commands = [], patch, verify },
}: {
  readonly solution: Solution
}): JSX.Element => (
  <>
    {cause && <p class="text">{cause}</p>}
    <p class="lead">{action}</p>
    {patch && <pre>{patch}</pre>}
    {commands.map((command) => (
      <Command key={command.run} {...command} />
    ))}
    {verify && <Check {...verify} />}
    <Paragraphs lines={avoid.map(({ tried, why }) => say.avoidText(tried, why))} />
  </>
)

const Check = ({ expect, ...command }: NonNullable<Solution['verify']>): JSX.Element => (
  <Command {...command} why={`checks that it worked${expect ? `; ${say.LABELS.expect}${expect}` : ''}`} />
)

const Command = ({ risk, run, why }: NonNullable<Solution['commands']>[number]): JSX.Element => (
  <div class="command">
    <code>{run}</code>
    {risk && risk !== 'none' && <Badge kind={risk}>{risk}</Badge>}
    <Copy text={run} />
    {why && <small>{why}</small>}
  </div>
)
