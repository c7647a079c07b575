import type { JSX } from 'preact'
import { leavesOf } from '../src/common/item-json.ts'
import { blocksOf } from '../src/common/markdown.ts'
import * as say from '../src/render/words.ts'
import { Badge, capitalised, Copy, Paragraphs, Time } from './parts.tsx'
import type { Guide, Item, Solution, Version } from './types.ts'

/** Returns whether an item comes with the program. An author can choose the name of a node, but not a version. */
export const isBuiltIn = ({ version }: Pick<Item, 'version'>): boolean => version === '0'.repeat(16)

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
        {[...leavesOf(applies)]
          .map(([name, text]) => `${name.replace(/^(?:packages|runtime)\./, '')} ${text.replaceAll('\n', ' or ')}`)
          .join(', ')}
      </p>
    )}
    {solution && <SolutionText solution={solution} />}
    {guide && <GuideText guide={guide} title={item.title} foldsChecks={isBuiltIn(item)} />}
    {qa && (
      <>
        {qa.question !== item.title && <p class="lead">{qa.question}</p>}
        <Text text={qa.response} />
      </>
    )}
    <Text text={text} />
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

/** Shows the marks of an item in a list, as `knowledge list` does. */
export const Marks = ({ item: { destructive, scope, suspicious, trust } }: { readonly item: Item }): JSX.Element => (
  <>
    {scope && <Badge kind="">{scope.visibility}</Badge>}{' '}
    {trust?.failed && <Badge kind="warn">{say.DOUBTS.failed}</Badge>}{' '}
    {suspicious.length > 0 && <Badge kind="warn">suspicious</Badge>}{' '}
    {destructive.length > 0 && <Badge kind="destructive">destructive</Badge>}
  </>
)

/** Warnings about the author of a version, by the standing that the API gives. */
const AUTHOR_WARNINGS: Partial<Record<Version['by']['standing'], string>> = {
  new: say.DOUBTS.guest,
  quarantined: 'author revoked',
  blocked: 'author blocked',
  withdrawn: 'author withdrawn',
}

/** Says who made a version, and when. */
export const VersionOrigin = ({ at, by, change, folded_into: into, private: isPrivate }: Version): JSX.Element => (
  <>
    {into ? 'folded' : change} by {by.name ?? by.node.slice(-6)}, <Time at={at} />{' '}
    {AUTHOR_WARNINGS[by.standing] && <Badge kind="warn">{AUTHOR_WARNINGS[by.standing]}</Badge>}{' '}
    {isPrivate && <Badge kind="">private</Badge>}
  </>
)

/** A span of code, or text that keeps its backticks: a fenced block, an indented line, or a span in two backticks. */
const CODE = /((?:```|~~~)[^]*?(?:```|~~~|(?![^]))|^(?: {4}|\t).*|``.*?``|`[^`\s][^`\n]*`)/m

/** Shows users' text. The only markup is code between backticks. */
const Prose = ({ text }: { readonly text: string }): JSX.Element => (
  <>
    {text
      .split(CODE)
      .map((part, at) => (at % 2 === 1 && /^`[^`]/.test(part) ? <code dir="ltr">{part.slice(1, -1)}</code> : part))}
  </>
)

/** The indentation and the lines of a code block. One with other words beside its fences is shown as it is. */
const FENCED = /^( *)[`~]+[\w+-]*\r?\n([^]*?)\r?\n *[`~]+\r?$/

/** Shows users' text, if there is any, with its headings and code blocks. Only their marks are left out. */
export function Text({
  kind = 'text',
  text = '',
}: {
  readonly text: string | undefined
  readonly kind?: string
}): JSX.Element {
  const paragraph = (part: string, style = kind): JSX.Element | false =>
    part.trim() !== '' && (
      <p class={style}>
        <Prose text={part.replace(/^\s*\n/, '').trimEnd()} />
      </p>
    )
  let end = 0
  const parts = blocksOf(text).flatMap(({ code, heading, start, text: block }) => {
    const [, indent = '', lines] = (code && FENCED.exec(block)) ?? []
    if ((!heading && lines === undefined) || !text.startsWith(block, start)) return []
    const before = paragraph(text.slice(end, start))
    end = start + block.length
    if (lines === undefined) return [before, paragraph(block.replace(/^#+\s|\n[=-]+ *$/, ''), 'lead')]
    return [before, <Command run={lines.replaceAll(new RegExp(`^${indent}`, 'gm'), '')} />]
  })
  return <>{[...parts, paragraph(text.slice(end))]}</>
}

/** Shows the steps of a guide, and its goal unless `title` says the same. */
export const GuideText = ({
  guide: { alternatives = [], done_when: conditions = [], goal, steps },
  foldsChecks = false,
  title,
}: {
  readonly guide: Guide
  readonly title?: string
  readonly foldsChecks?: boolean
}): JSX.Element => (
  <>
    {goal !== title && <Text kind="lead" text={goal} />}
    <ol class="steps">
      {steps.map(({ do: what, files, pitfalls = [], risk, run, verify, why }, at) => (
        <li key={at}>
          <Text text={what} />
          <Text kind="text about" text={why} />
          {pitfalls.map((pitfall) => (
            <Text key={pitfall} kind="text pitfall" text={capitalised(say.pitfallText(pitfall))} />
          ))}
          <Paragraphs kind="about" lines={[files && files.length > 0 && say.filesText(files)]} />
          {run && <Command run={run} risk={risk} />}
          {verify && (foldsChecks ? <FoldedCheck {...verify} /> : <Check {...verify} />)}
        </li>
      ))}
    </ol>
    <List title="Done when" lines={conditions} />
    <List title="Other ways" lines={alternatives.map(({ name, when }) => `${name}, when ${when}`)} />
  </>
)

const List = ({ lines, title }: { readonly title: string; readonly lines: readonly string[] }): JSX.Element | null =>
  lines.length === 0 ? null : (
    <>
      <h3>{title}</h3>
      <ul>
        {lines.map((line) => (
          <li key={line} dir="auto">
            <Prose text={line} />
          </li>
        ))}
      </ul>
    </>
  )

/** Shows the command of a check on request. Users' commands are never folded, so that none escapes a review. */
const FoldedCheck = (check: NonNullable<Solution['verify']>): JSX.Element => (
  <details>
    <summary class="about">Check: {say.checkText(check.run)}</summary>
    <Command {...check} />
  </details>
)

export function SolutionText({ solution }: { readonly solution: Solution }): JSX.Element {
  const { action, cause, commands = [], patch, verify } = solution
  return (
    <>
      <Text text={cause} />
      <Text kind="lead" text={action} />
      {patch && <pre>{patch}</pre>}
      {commands.map((command) => (
        <Command key={command.run} {...command} />
      ))}
      {verify && <Check {...verify} />}
      <Paragraphs lines={say.detailLines(solution)} />
    </>
  )
}

const Check = ({ expect, ...command }: NonNullable<Solution['verify']>): JSX.Element => (
  <Command {...command} why={`checks that it worked${expect ? `; ${say.LABELS.expect}${expect}` : ''}`} />
)

/** A command after a prompt, with the lines that continue it. */
const PROMPTED = /(?<=^\$ )(?:.*\\\n)*.+/gm

/**
 * Returns the commands of a terminal session without prompts and output. A text with `<<` stays whole, because the lines
 * after it belong to the command although they have no prompt.
 */
const withoutOutput = (text: string): string =>
  (text.startsWith('$ ') && !text.includes('<<') && text.match(PROMPTED)?.join('\n')) || text

const Command = ({ risk, run, why }: NonNullable<Solution['commands']>[number]): JSX.Element => (
  <div class="command">
    <code>{run}</code>
    {risk && risk !== 'none' && <Badge kind={risk}>{risk}</Badge>}
    <Copy text={withoutOutput(run)} />
    {why && <small>{why}</small>}
  </div>
)
