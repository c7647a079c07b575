import type { JSX } from 'preact'
import { counted } from '../../src/common/text.ts'
import { api } from '../shared/api.ts'
import { Action, useApi } from '../shared/parts.tsx'
import type { Reply } from '../shared/types.ts'

/** Offers to take back the fixes of projects that are kept by now, and names the nodes that have yet to erase something. */
export function Exposed(): JSX.Element | null {
  const { data, reload } = useApi<Reply<'GET /v1/projects/exposed'>>('/v1/projects/exposed', 3_000)
  if (!data) return null
  const fixes = counted(data.items.length, 'automatic item', 'automatic items')
  const withdraw = async (): Promise<void> => {
    const { failed } = await api<Reply<'POST /v1/projects/withdraw'>>('POST', '/v1/projects/withdraw').finally(reload)
    if (failed[0]) throw new Error(`${counted(failed.length, 'fix', 'fixes')} could not be erased: ${failed[0].why}`)
  }
  return (
    <>
      {data.pending.length > 0 && (
        <p class="notice warn" role="status">
          Waiting for {data.pending.join(', ')} to erase what you took back or erased. A machine that is offline keeps
          its copy until it connects.
        </p>
      )}
      {data.items.length > 0 && (
        <div class="notice warn">
          Other nodes still have {fixes} that would not be shared today.
          <div class="row">
            <Action kind="danger" run={withdraw} confirm={`Erase ${fixes} from the other nodes? You keep them.`}>
              Take them back
            </Action>
          </div>
        </div>
      )}
    </>
  )
}
