import { ChevronLeft, ChevronRight, FolderGit2, Search as SearchIcon } from 'lucide-preact'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { counted } from '../../src/common/text.ts'
import { undelete } from './item-changes.ts'
import { isBuiltIn, Marks } from './item-text.tsx'
import { kindOf, KINDS } from './kinds.ts'
import { Inline } from '../shared/markdown.tsx'
import { Action, capitalised, Empty, fieldsOf, Problem, Time, useApi } from '../shared/parts.tsx'
import { shortName, useProjectNames } from '../projects/projects.tsx'
import { go, lastList, route } from '../shared/route.ts'
import type { Item, Page } from '../shared/types.ts'

const PAGE = 30
/** Built-in items that are shown below the team's. */
const BUILT_IN = 8
const SORTS = { best: 'Newest', oldest: 'Oldest', worked: 'Worked most', failed: 'Failed most' }
const SOURCES = { '': 'All sources', team: 'Your team', starter: 'Built in' }
const FILTERS = ['q', 'kind', 'tool', 'tag']

/** Searches the team's items and the built-in ones. The address has the filters, and the cursors of all pages so far. */
export function Search({ isDeleted }: { readonly isDeleted: boolean }): JSX.Element {
  const screen = isDeleted ? '/knowledge/deleted' : '/knowledge'
  const [restored, setRestored] = useState<Pick<Item, 'id' | 'title'>>()
  const { query } = route.value
  const [cursors, from] = [query.getAll('cursor'), query.get('from') ?? '']
  const filters = [...query].filter(([name, value]) => FILTERS.includes(name) && value !== '')
  const pathWith = (more: Readonly<Record<string, string>>): string =>
    `/v1/items?${new URLSearchParams([...filters, ...Object.entries(more)])}`
  const source = sourceOf(isDeleted, query)
  const last = cursors.at(-1)
  const { data, error, reload } = useApi<Page<Item>>(
    pathWith({ limit: `${PAGE}`, ...source, ...(last && { cursor: last }) }),
  )
  const isOverAll = !isDeleted && from === '' && filters.length > 0 && !last
  const { data: builtIn } = useApi<Page<Item>>(
    isOverAll ? pathWith({ limit: `${BUILT_IN}`, starter: '1' }) : null,
    null,
  )
  const linkTo = (some: readonly string[], other = from): string => {
    const kept = [...query].filter(([name]) => name !== 'cursor' && name !== 'from')
    return `#${screen}?${new URLSearchParams([...kept, ['from', other], ...some.map((cursor) => ['cursor', cursor])])}`
  }
  const restore = async ({ id, title }: Item): Promise<void> => {
    await undelete(id)
    setRestored({ id, title })
    reload()
  }
  return (
    <>
      <Filters screen={screen} isDeleted={isDeleted} onSearch={reload} />
      {/* The team may have no item with a tool or tag that built-in ones have. */}
      <Problem error={builtIn?.items.length ? undefined : error} />
      {restored && (
        <p class="notice good" role="status">
          Restored: <a href={`#/knowledge/${restored.id}`}>{restored.title}</a>
        </p>
      )}
      {data?.items.length === 0 && !builtIn?.items.length && (
        <NoItems isPaged={Boolean(last ?? data.next)} isFiltered={filters.length > 0} isDeleted={isDeleted} />
      )}
      {data && data.items.length > 0 && (
        <>
          <h2 class="count" aria-live="polite">
            {countOf(
              data,
              last === undefined,
              from === 'starter' ? 'built-in item' : isDeleted ? 'deleted item' : 'item',
            )}
            {from !== 'starter' && ' of your team'}
            {builtIn?.total ? (
              <>
                , and <a href={linkTo([], 'starter')}>{builtIn.total} built in</a>
              </>
            ) : null}
          </h2>
          <Items items={data.items} restore={isDeleted ? restore : undefined} />
        </>
      )}
      <p class="row">
        {last && (
          <a class="button" href={linkTo(cursors.slice(0, -1))}>
            <ChevronLeft /> Previous page
          </a>
        )}
        {data?.next && (
          <a class="button" href={linkTo([...cursors, data.next])}>
            Next page <ChevronRight />
          </a>
        )}
      </p>
      {builtIn && <BuiltIn page={builtIn} all={linkTo([], 'starter')} />}
    </>
  )
}

const sourceOf = (isDeleted: boolean, query: URLSearchParams): Readonly<Record<string, string>> =>
  isDeleted
    ? { status: 'gone' }
    : query.get('from') === 'starter'
      ? { starter: '1' }
      : { sort: query.get('sort') || 'best' }

/** The private copy of a shared fix is counted but not listed, so a single page is counted here. */
function countOf({ items, next, total }: Page<Item>, isFirst: boolean, noun: string): string {
  const count = isFirst && !next ? items.length : total
  return count === undefined ? capitalised(`${noun}s`) : counted(count, noun)
}

function NoItems({
  isDeleted,
  isFiltered,
  isPaged,
}: Readonly<Record<'isDeleted' | 'isFiltered' | 'isPaged', boolean>>): JSX.Element {
  if (isPaged) return <Empty>No items on this page.</Empty>
  if (isFiltered) return <Empty>No item matches. Try fewer words or filters.</Empty>
  if (isDeleted)
    return (
      <Empty>No deleted items. They can be restored here for a day, unless the swarm has set another time.</Empty>
    )
  return (
    <Empty>
      No items yet. Write one, or see the <a href="#/knowledge?from=starter">built-in items</a>.
    </Empty>
  )
}

const BuiltIn = ({ all, page }: { readonly page: Page<Item>; readonly all: string }): JSX.Element | null =>
  page.items.length === 0 ? null : (
    <>
      <h2 class="count">{countOf(page, true, 'built-in item')}</h2>
      <Items items={page.items} />
      {page.next && <a href={all}>Show all built-in matches</a>}
    </>
  )

function Filters({
  isDeleted,
  onSearch,
  screen,
}: {
  readonly screen: string
  readonly isDeleted: boolean
  readonly onSearch: () => void
}): JSX.Element {
  const { query } = route.value
  const form = useRef<HTMLFormElement>(null)
  // The fields follow the URL, which the back button also changes.
  useLayoutEffect(() => {
    lastList.value = location.hash
    for (const field of form.current?.querySelectorAll<HTMLInputElement>('[name]') ?? [])
      field.value = query.get(field.name) ?? (field.name === 'sort' ? 'best' : '')
  }, [query])
  const search = (event: SubmitEvent): void => {
    event.preventDefault()
    go(`${screen}?${new URLSearchParams(Object.entries(fieldsOf(event)).filter(([, value]) => value !== ''))}`)
    onSearch()
  }
  const select = (name: string, label: string, options: Readonly<Record<string, string>>): JSX.Element => (
    <select name={name} aria-label={label} onChange={() => form.current?.requestSubmit()}>
      {Object.entries(options).map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  )
  const kinds = Object.fromEntries(Object.entries(KINDS).map(([kind, [name]]) => [kind, name]))
  const hasSort = !isDeleted && query.get('from') !== 'starter'
  return (
    <form ref={form} class="row filters" role="search" onSubmit={search}>
      <input type="search" name="q" aria-label="Words" placeholder="Search by words" />
      <input name="tool" aria-label="Tool" placeholder="Tool" size={7} />
      <input name="tag" aria-label="Tag" placeholder="Tag" size={7} />
      {select('kind', 'Kind', { '': 'All kinds', ...kinds })}
      {!isDeleted && select('from', 'Source', SOURCES)}
      {hasSort &&
        select('sort', 'Order', query.has('q') ? { ...SORTS, best: 'Best match', oldest: 'Worst match' } : SORTS)}
      <button type="submit">
        <SearchIcon /> Search
      </button>
    </form>
  )
}

const excerptOf = ({ guide, qa, solution, text }: Item): string | undefined =>
  guide?.steps.map((step) => step.do).join(' → ') ?? solution?.action ?? qa?.response ?? text

function Items({
  items,
  restore,
}: {
  readonly items: readonly Item[]
  readonly restore?: (item: Item) => Promise<void>
}): JSX.Element {
  const projectOf = useProjectNames()
  return (
    <ul class="list items">
      {items.map((item) => {
        const { id, kind, provenance, title, trust } = item
        const [name, Icon] = kindOf(kind)
        const project = projectOf(item)
        return (
          <li key={id}>
            <Icon />
            <div class="entry">
              <a class="title" href={`#/knowledge/${id}`}>
                {title}
              </a>{' '}
              <Marks item={item} />
              <p class="excerpt">
                <Inline text={excerptOf(item)?.slice(0, 400)} />
              </p>
              <p class="meta">
                <span>{name}</span>
                {project && (
                  <span>
                    <FolderGit2 /> {shortName(project)}
                  </span>
                )}
                {isBuiltIn(item) ? (
                  <span>built in</span>
                ) : (
                  <span>
                    {restore && 'deleted by '}
                    {provenance.node}, <Time at={provenance.at} />
                  </span>
                )}
                {trust?.evidence.text && <span>{trust.evidence.text}</span>}
              </p>
            </div>
            {restore && <Action run={() => restore(item)}>Restore</Action>}
          </li>
        )
      })}
    </ul>
  )
}
