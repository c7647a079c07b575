/** Data of one entry of the live topics; `type` decides which fields are set. */
export interface EventData {
  readonly type?: string
  readonly node?: { readonly name: string } | string | null
  readonly why?: string
  readonly stage?: string
  readonly leader?: string | null
  readonly own?: boolean
  readonly reason?: string | null
  readonly term?: number
  readonly items?: number
  readonly from?: readonly string[] | string
  readonly error?: string
  readonly count?: number
  readonly actor?: string
  readonly action?: string
  readonly subject?: string
  readonly job?: string
  readonly state?: string
  readonly text?: string | null
  readonly level?: string
  readonly id?: string
}

/** Shortens node ids to their last six characters. */
const shortIds = (text: string): string => text.replaceAll(/12D3KooW\w{38}(\w{6})/g, '…$1')

const JOBS: Readonly<Record<string, string>> = {
  horizon: 'cleanup of deleted items',
  fold: 'search for duplicates',
  digest: 'daily digest',
}

/** Returns an event of the node as a sentence. */
export function sentence(event: EventData): string {
  const {
    action,
    actor,
    error,
    from,
    items,
    job,
    leader,
    node,
    own,
    reason,
    stage,
    state,
    subject,
    term,
    text,
    type,
    why,
  } = event
  const name = (typeof node === 'object' ? node?.name : node) ?? 'a node'
  const task = JOBS[job ?? ''] ?? `job ${job}`
  const because = reason ? `: ${reason}` : ''
  switch (type) {
    case 'joined':
      return `${name} is connected`
    case 'left':
      return `${name} left: ${why}`
    case 'stage':
      return `this node is ${stage}${because}`
    case 'leader':
      return leader === null ? `no leader${because}` : `${own ? 'this node' : leader} leads, term ${term}`
    case 'learned':
      return `learned ${items === 1 ? '1 item' : `${items} items`} from ${[from].flat().join(', ')}`
    case 'fixed':
      return `fix by ${[from].flat().join()} for: ${error}`
    case 'conflicts':
      return 'an item was changed on two nodes at once'
    case 'audit':
      return shortIds(`${actor}: ${action?.replaceAll('-', ' ')}, ${subject}`)
    case 'job':
      if (state === 'begun') return `this node runs the ${task}`
      return state === 'given-up' ? `this node stopped the ${task}` : `${task}: ${text ?? 'done'}`
    default:
      return text ?? type ?? ''
  }
}
