import type { ComponentChildren, JSX } from 'preact'
import { leavesOf } from '../../src/common/item-json.ts'
import * as say from '../../src/answer/render/words.ts'
import { Markdown } from '../shared/markdown.tsx'
import { Badge, capitalised, Copy, Paragraphs, Time } from '../shared/parts.tsx'
import type { Guide, Item, Solution, Version } from '../shared/types.ts'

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
    {error?.sample && (
      <Labelled label="Error">
        <pre>{error.sample}</pre>
      </Labelled>
    )}
    {solution && <SolutionText solution={solution} />}
    {guide && <GuideText guide={guide} title={item.title} foldsChecks={isBuiltIn(item)} />}
    {qa && qa.question !== item.title && (
      <Labelled label="Question">
        <Text text={qa.question} />
      </Labelled>
    )}
    {qa && (
      <Labelled label="Answer">
        <Text text={qa.response} />
      </Labelled>
    )}
    {text && (solution ?? guide ?? qa ?? error) ? (
      <Labelled label="Notes">
        <Text text={text} />
      </Labelled>
    ) : (
      <Text text={text} />
    )}
    {applies && (
      <Labelled label="Applies to">
        <p>
          {[...leavesOf(applies)]
            .map(
              ([name, value]) => `${name.replace(/^(?:packages|runtime)\./, '')} ${value.replaceAll('\n', ' or ')}`,
            )
            .join(', ')}
        </p>
      </Labelled>
    )}
  </>
)

/** A part of an item, with its name beside it. */
export const Labelled = ({
  children,
  label,
}: {
  readonly label: string
  readonly children: ComponentChildren
}): JSX.Element => (
  <div class="labelled">
    <span>{label}</span>
    <div>{children}</div>
  </div>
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

/** Shows users' text, if there is any. Its code can be copied. `kind`: classes around it. */
export const Text = ({
  kind,
  text,
}: {
  readonly text: string | undefined
  readonly kind?: string
}): JSX.Element | null =>
  text ? (
    <div class={kind}>
      <Markdown text={text} code={(run) => <Command run={run} />} />
    </div>
  ) : null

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
    {goal && goal !== title && (
      <Labelled label="Goal">
        <Text text={goal} />
      </Labelled>
    )}
    <Labelled label="Steps">
      <ol class="steps">
        {steps.map(({ do: what, files, pitfalls = [], risk, run, verify, why }, at) => (
          <li key={at}>
            <Text text={what} />
            <Text kind="about" text={why} />
            {pitfalls.map((pitfall) => (
              <Text key={pitfall} kind="pitfall" text={capitalised(say.pitfallText(pitfall))} />
            ))}
            <Paragraphs kind="about" lines={[files && files.length > 0 && say.filesText(files)]} />
            {run && <Command run={run} risk={risk} />}
            {verify && (foldsChecks ? <FoldedCheck {...verify} /> : <Check {...verify} />)}
          </li>
        ))}
      </ol>
    </Labelled>
    <List title="Done when" lines={conditions} />
    <List title="Other ways" lines={alternatives.map(({ name, when }) => `${name}, when ${when}`)} />
  </>
)

const List = ({ lines, title }: { readonly title: string; readonly lines: readonly string[] }): JSX.Element | null =>
  lines.length === 0 ? null : (
    <Labelled label={title}>
      <ul>
        {lines.map((line) => (
          <li key={line} dir="auto">
            <Markdown text={line} />
          </li>
        ))}
      </ul>
    </Labelled>
  )

/** Shows the command of a check on request. Users' commands are never folded, so that none escapes a review. */
const FoldedCheck = (check: NonNullable<Solution['verify']>): JSX.Element => (
  <details>
    <summary class="about">Check: {say.checkText(check.run)}</summary>
    <Command {...check} />
  </details>
)

export function SolutionText({ solution }: { readonly solution: Solution }): JSX.Element {
  const { action, avoid = [], cause, commands = [], patch, verify } = solution
  return (
    <>
      {cause && (
        <Labelled label="Cause">
          <Text text={cause} />
        </Labelled>
      )}
      <Labelled label="Remedy">
        <Text text={action} />
        {patch && <pre>{patch}</pre>}
        {commands.map((command) => (
          <Command key={command.run} {...command} />
        ))}
      </Labelled>
      {verify && (
        <Labelled label="Check">
          <Command {...verify} why={verify.expect && `${say.LABELS.expect}${verify.expect}`} />
        </Labelled>
      )}
      <List title="Does not help" lines={avoid.map(({ tried, why }) => say.avoidText(tried, why, ''))} />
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
