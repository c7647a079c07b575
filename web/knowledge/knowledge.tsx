import { Plus } from 'lucide-preact'
import type { JSX } from 'preact'
import { Conflicts } from './conflicts.tsx'
import { write } from './draft.ts'
import { NewItem } from './editor.tsx'
import { EditPage, ItemPage } from './item.tsx'
import { Heading, Tabs, useApi } from '../shared/parts.tsx'
import { route } from '../shared/route.ts'
import { Search } from './search.tsx'
import { Transfer } from './transfer.tsx'
import type { Reply } from '../shared/types.ts'

export function Knowledge(): JSX.Element {
  const [part = '', verb] = route.value.rest
  const { data, reload } = useApi<Reply<'GET /v1/conflicts'>>('/v1/conflicts?limit=50', 15_000)
  const count = data?.conflicts.length ?? 0
  if (part === 'new') return <NewItem />
  if (part.startsWith('k_'))
    return verb === 'edit' ? <EditPage key={part} id={part} /> : <ItemPage key={part} id={part} />
  return (
    <>
      <Heading title="Knowledge" about="The fixes, guides and notes of your team.">
        <button type="button" class="primary" onClick={() => write({ kind: 'fix' })}>
          <Plus /> Write
        </button>
      </Heading>
      <Tabs
        current={part === '' ? '#/knowledge' : `#/knowledge/${part}`}
        tabs={[
          ['#/knowledge', 'All'],
          ['#/knowledge/conflicts', count > 0 ? `Conflicts (${count}${data?.next ? '+' : ''})` : 'Conflicts'],
          ['#/knowledge/deleted', 'Deleted'],
          ['#/knowledge/transfer', 'Import and export'],
        ]}
      />
      {part === 'conflicts' ? (
        <Conflicts onResolved={reload} />
      ) : part === 'transfer' ? (
        <Transfer />
      ) : (
        <Search key={part} isDeleted={part === 'deleted'} />
      )}
    </>
  )
}
