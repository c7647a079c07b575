import { Archive, Download } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { counted } from '../../src/common/text.ts'
import type { ItemContent } from '../../src/repository/markdown/index.ts'
import { api, send } from '../shared/api.ts'
import { Action, Field, number, Problem, useApi, useTask } from '../shared/parts.tsx'
import { useProjectNames } from '../projects/projects.tsx'
import type { Item, Page, Reply } from '../shared/types.ts'

type Imported = Reply<'POST /v1/knowledge'>

const MARKDOWN = /\.(?:mdx?|markdown)$/i

/**
 * Returns the JSON lines of a file; undefined for an exported page that differs from its item, because only the
 * repository shows which of the two is newer. A page that is marked as private stays on this machine.
 */
async function linesOf(file: File): Promise<Blob | string | undefined> {
  if (!MARKDOWN.test(file.name)) return file
  const [page, { isPageOf, isPrivatePage, itemsOfPage, readItemPage }] = await Promise.all([
    file.text(),
    import('../../src/repository/markdown/index.ts'),
  ])
  const exported = readItemPage(page)
  const known = exported && (await api<ItemContent>('GET', `/v1/items/${exported.id}`).catch(() => undefined))
  // The page of an item that this node has would become a second one.
  if (known) return isPageOf(exported, known) ? JSON.stringify(known) : undefined
  const visibility = isPrivatePage(page) ? 'private' : undefined
  return itemsOfPage(file.name.replace(MARKDOWN, ''), page)
    .map((item) => JSON.stringify({ ...item, visibility }))
    .join('\n')
}

/** Returns the counts of an import, which add up to its items. */
function countsOf({ added, failed, kept, known, lines, updated = 0 }: Imported): string {
  const parts = {
    added: added - updated,
    updated,
    'known already': known - kept,
    'skipped (newer or deleted here)': kept,
    refused: failed,
  }
  const named = Object.entries(parts).flatMap(([name, count]) => (count > 0 ? `${number(count)} ${name}` : []))
  return `${counted(lines, 'item')}: ${named.join(', ')}.`
}

/** Lists imported items whose project key matches no project here, as that of another swarm never does. */
function Unassigned(): JSX.Element | null {
  const nameOf = useProjectNames()
  const { data } = useApi<Page<Item>>('/v1/items?visibility=project&limit=100')
  const items = data?.items.filter((item) => item.provenance.source === 'import' && !nameOf(item)) ?? []
  if (items.length === 0) return null
  return (
    <div class="notice warn">
      These items are for a project that this machine does not have. If they come from another swarm, they are not
      offered until you open them and choose who gets them.
      <ul>
        {items.map(({ id, title }) => (
          <li key={id}>
            <a href={`#/knowledge/${id}/edit`}>{title}</a>
          </li>
        ))}
      </ul>
    </div>
  )
}

export function Transfer(): JSX.Element {
  const [result, setResult] = useState<Imported>()
  const [edited, setEdited] = useState<readonly string[]>([])
  const [backup, setBackup] = useState<Reply<'POST /v1/backups'>>()
  const task = useTask()
  const upload = (input: HTMLInputElement): void => {
    const files = [...(input.files ?? [])]
    // Without this, choosing the same file again fires no event.
    input.value = ''
    if (files.length === 0) return
    setResult(undefined)
    task.start(async () => {
      const lines = await Promise.all(files.map(linesOf))
      setEdited(files.flatMap(({ name }, at) => (lines[at] === undefined ? name : [])))
      const parts = lines
        .filter((part) => part !== undefined)
        .flatMap((part, at) => (at === 0 ? [part] : ['\n', part]))
      if (parts.length > 0) setResult(await api<Imported>('POST', '/v1/knowledge', { body: new Blob(parts) }))
    })
  }
  const save = async (): Promise<void> => {
    const url = URL.createObjectURL(await (await send('GET', '/v1/knowledge')).blob())
    Object.assign(document.createElement('a'), { href: url, download: 'knowledge.ndjson' }).click()
    URL.revokeObjectURL(url)
  }
  return (
    <div class="columns">
      <section class="card">
        <h2>Export</h2>
        <p>
          An export has the present text of all items, except private, withdrawn and blocked ones.{' '}
          <b>Authors, outcomes and earlier versions are lost when it is imported.</b> A backup keeps them.
        </p>
        <div class="row">
          <Action run={save}>
            <Download /> Save as file
          </Action>
          <Action run={() => api<typeof backup>('POST', '/v1/backups', { body: {} }).then(setBackup)}>
            <Archive /> Make a backup
          </Action>
        </div>
        {backup && (
          <p class="notice good" role="status">
            The backup is <code>{backup.file}</code> on the machine of this node, with its private items. To use it:{' '}
            <code>mcp-swarm restore FILE</code>
          </p>
        )}
        <p>
          <small>
            To keep a project's items in its repository, run in a clone:{' '}
            <code>mcp-swarm export --markdown docs/fixes</code>
          </small>
        </p>
      </section>
      <section class="card">
        <h2>Import</h2>
        <Field
          label="An export, or Markdown pages"
          hint={
            <>
              Quoted errors become fixes, and numbered steps guides. For pages that change, use{' '}
              <code>mcp-swarm import</code>, which updates their items.
            </>
          }
        >
          {(control) => (
            <input
              {...control}
              type="file"
              multiple
              disabled={task.isBusy}
              onChange={({ currentTarget }) => upload(currentTarget)}
            />
          )}
        </Field>
        <Problem error={task.error} />
        <div role="status">
          {task.isBusy && 'Importing …'}
          {result && (
            <div class={`notice ${result.failed > 0 ? 'warn' : 'good'}`}>
              {countsOf(result)}{' '}
              {result.added > 0 && 'This node counts as their author, and they have no outcomes yet.'}
              {result.errors.slice(0, 5).map(({ detail, line }) => (
                <p key={line}>
                  Line {line}: {detail}
                </p>
              ))}
            </div>
          )}
          {result?.of_projects && <Unassigned />}
          {edited.length > 0 && (
            <p class="notice warn">
              Not imported, because the page differs from its item: {edited.join(', ')}. To take the edits of a page,
              run in its repository: <code>mcp-swarm import FILE</code>
            </p>
          )}
        </div>
      </section>
    </div>
  )
}
