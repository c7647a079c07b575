import { Archive, Download } from 'lucide-preact'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { counted } from '../../src/common/text.ts'
import { api, send } from '../shared/api.ts'
import { Action, Field, number, Problem, useTask } from '../shared/parts.tsx'
import type { Reply } from '../shared/types.ts'

type Imported = Reply<'POST /v1/knowledge'>

const MARKDOWN = /\.(?:mdx?|markdown)$/i

/** Returns the JSON lines of a file. A page that is marked as private stays on this machine. */
async function linesOf(file: File): Promise<Blob | string> {
  if (!MARKDOWN.test(file.name)) return file
  const [page, { isPrivatePage, itemsOfPage, readItemPage }] = await Promise.all([
    file.text(),
    import('../../src/repository/markdown/index.ts'),
  ])
  const { id } = readItemPage(page) ?? {}
  const known = id && (await api('GET', `/v1/items/${id}`).catch(() => undefined))
  // The page of an item that this node has would become a second one.
  if (known) return JSON.stringify(known)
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

export function Transfer(): JSX.Element {
  const [result, setResult] = useState<Imported>()
  const [backup, setBackup] = useState<Reply<'POST /v1/backups'>>()
  const task = useTask()
  const upload = (input: HTMLInputElement): void => {
    const files = [...(input.files ?? [])]
    // Without this, choosing the same file again fires no event.
    input.value = ''
    if (files.length === 0) return
    setResult(undefined)
    task.start(async () => {
      const parts = (await Promise.all(files.map(linesOf))).flatMap((part, at) => (at === 0 ? [part] : ['\n', part]))
      setResult(await api<Imported>('POST', '/v1/knowledge', { body: new Blob(parts) }))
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
        </div>
      </section>
    </div>
  )
}
