import type { JSX } from 'preact'
import { Badge, Copy } from './parts.tsx'
import type { Command, Item, Solution, Step } from './types.ts'

/** Shows the content of an item of any kind. */
export const ItemText = ({
  item: { error, guide, qa, solution, text, ...item },
}: {
  readonly item: Item
}): JSX.Element => (
  <>
    <Warnings destructive={item.destructive} suspicious={item.suspicious} />
    {error?.sample && <pre>{error.sample}</pre>}
    {solution && <SolutionText solution={solution} />}
    {guide && <Steps steps={guide.steps} />}
    {qa && (
      <>
        <p class="lead">{qa.question}</p>
        <p class="text">{qa.response}</p>
      </>
    )}
    {text && <p class="text">{text}</p>}
  </>
)

/** Warns of prompt injection and destructive commands anywhere in an item. */
export const Warnings = ({ destructive, suspicious }: Pick<Item, 'destructive' | 'suspicious'>): JSX.Element => (
  <>
    {[
      ...suspicious.map((reason) => `Suspicious: ${reason}`),
      ...destructive.map((run) => `Destructive, check it before you run it: ${run}`),
    ].map((text) => (
      <p key={text} class="notice bad">
        {text}
      </p>
    ))}
  </>
)

export const Steps = ({ steps }: { readonly steps: readonly Step[] }): JSX.Element => (
  <ol>
    {steps.map((step) => (
      <li key={step.do}>
        {step.do} {step.why && <small>{step.why}</small>}
        {step.pitfalls?.map((pitfall) => (
          <p key={pitfall}>Pitfall: {pitfall}</p>
        ))}
        {step.verify && <Commands commands={[step.verify]} />}
      </li>
    ))}
  </ol>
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
    <Commands commands={[...commands, ...(verify ? [{ ...verify, why: 'checks that it worked' }] : [])]} />
    {avoid.map(({ tried, why }) => (
      <p key={tried}>
        Does not help: {tried} {why && <small>{why}</small>}
      </p>
    ))}
  </>
)

const Commands = ({ commands }: { readonly commands: readonly Command[] }): JSX.Element => (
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
