import { Archive, Bug, GitMerge, ListChecks, type LucideIcon, Server, UserCheck } from 'lucide-preact'
import type { ComponentChildren, JSX } from 'preact'
import { counted } from '../../src/common/text.ts'
import { write } from '../knowledge/draft.ts'
import { shortName } from '../projects/projects.tsx'
import { useClones, useStale } from '../review/review.tsx'
import { needsReview, type WeekFix } from '../review/week.tsx'
import { Empty, useApi } from '../shared/parts.tsx'
import type { Reply, Report } from '../shared/types.ts'

const ERRORS_SHOWN = 4
/** Times from which an error recurs. */
const RECURRING_MIN = 2
/** Clones that are searched for stale items, the last used ones. */
const CLONES_MAX = 5

function Need({
  about,
  children,
  Icon,
  title,
}: {
  readonly Icon: LucideIcon
  readonly title: string
  readonly about?: string
  readonly children: ComponentChildren
}): JSX.Element {
  return (
    <li class="warn">
      <Icon />
      <div class="entry">
        <span class="title excerpt">{title}</span>
        {about && <p class="meta">{about}</p>}
      </div>
      {children}
    </li>
  )
}

/** Replaces the masked words of another node's error with the placeholder that matches any value. */
const withPlaceholders = (message: string): string => message.replaceAll(/[^\s'"`(]*[#…][^\s'"`),]*/g, '<value>')

const link = (href: string, text: string): JSX.Element => (
  <a class="button small" href={href}>
    {text}
  </a>
)

export function Needs({
  fixes,
  report,
}: {
  readonly fixes: readonly WeekFix[]
  readonly report: Report | undefined
}): JSX.Element {
  const { data: joining } = useApi<Reply<'GET /v1/newcomers'>>('/v1/newcomers', 3_000)
  const { data: guests } = useApi<Reply<'GET /v1/review'>>('/v1/review', 30_000)
  const { data: conflicts } = useApi<Reply<'GET /v1/conflicts'>>('/v1/conflicts', 15_000)
  const clones = useClones()?.slice(-CLONES_MAX) ?? []
  const unreviewed = fixes.filter(needsReview).length
  const recurring = report?.errors.filter(({ count, known }) => !known && count >= RECURRING_MIN) ?? []
  return (
    <>
      <ul class="list needs">
        {joining?.pending.map(({ name, node }) => (
          <Need key={node} Icon={Server} title={`${name} asks to join`}>
            {link('#/nodes', 'Decide')}
          </Need>
        ))}
        {conflicts?.conflicts[0] && (
          <Need
            Icon={GitMerge}
            title={`${conflicts.next ? 'At least ' : ''}${counted(conflicts.conflicts.length, 'item has', 'items have')} versions to choose from`}
          >
            {link('#/knowledge/conflicts', 'Choose')}
          </Need>
        )}
        {guests?.items[0] && (
          <Need
            Icon={UserCheck}
            title={`${guests.more ? 'More than ' : ''}${counted(guests.items.length, 'item from a guest needs', 'items from guests need')} a review`}
          >
            {link('#/review/guests', 'Review')}
          </Need>
        )}
        {unreviewed > 0 && (
          <Need
            Icon={ListChecks}
            title={`${counted(unreviewed, 'captured fix is', 'captured fixes are')} not reviewed`}
          >
            {link('#/review', 'Review')}
          </Need>
        )}
        {clones.map((name) => (
          <StaleNeed key={name} project={name} />
        ))}
        {recurring.slice(0, ERRORS_SHOWN).map(({ count, message, nodes: where, sample }) => (
          <Need
            key={message}
            Icon={Bug}
            title={message}
            about={`${count} times without a fix, on ${where.join(', ')}`}
          >
            <button
              type="button"
              class="small"
              onClick={() => write({ kind: 'fix', about: sample ?? withPlaceholders(message) })}
            >
              Write a fix
            </button>
          </Need>
        ))}
      </ul>
      {/* Shown by CSS while the list is empty: its stale items arrive by themselves. */}
      <Empty>Nothing needs you.</Empty>
    </>
  )
}

function StaleNeed({ project }: { readonly project: string }): JSX.Element | null {
  const count = useStale(project).data?.items.filter(({ kept }) => kept === null).length ?? 0
  return count === 0 ? null : (
    <Need Icon={Archive} title={`${counted(count, 'item is', 'items are')} stale in ${shortName(project)}`}>
      {link('#/review/stale', 'Review')}
    </Need>
  )
}
