import type { JSX } from 'preact'
import { Badge, Copy } from './parts.tsx'
import type { Command, Item, Solution } from './types.ts'

/** Shows the content of an item of any kind. */
export const ItemText = ({ item: { error, guide, qa, solution, text } }: { readonly item: Item }): JSX.Element => (
  <>
    {error?.sample && <pre>{error.sample}</pre>}
    {solution && <SolutionText solution={solution} />}
    {guide && (
      <ol>
        {guide.steps.map((step) => (
          <li key={step.do}>
            {step.do} {step.verify && <code>{step.verify.run}</code>}
          </li>
        ))}
      </ol>
    )}
    {qa && (
      <>
        <p class="lead">{qa.question}</p>
        <p class="text">{qa.response}</p>
      </>
    )}
    {text && <p class="text">{text}</p>}
  </>
)

export const SolutionText = ({
  solution: { action, avoid = [], cause, commands = [], patch, verify },
}: {
  readonly solution: Solution
}): JSX.Element => (
  <>
    {cause && <p>{cause}</p>}
    <p class="lead">{action}</p>
    {patch && <pre>{patch}</pre>}
    <Commands commands={[...commands, ...(verify ? [{ ...verify, why: 'checks that it worked' }] : [])]} />
    {avoid.map(({ tried, why }) => (
      <p key={tried}>
        Does not help: {tried} {why && <small>{why}</small>}
      </p>
    ))}
  </>
)

export const Commands = ({ commands }: { readonly commands: readonly Command[] }): JSX.Element => (
  <>
    {commands.map(({ risk, run, why }) => (
      <div key={run} class="command">
        <code>{run}</code>
        {risk && risk !== 'none' && <Badge kind={risk}>{risk}</Badge>}
        <Copy text={run} />
        {why && <small>{why}</small>}
      </div>
    ))}
  </>
)
