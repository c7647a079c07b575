import { itemId, nodeId, originId, ok, shortHash, type Identity } from '../../src/common/index.ts'
import {
  type CommitReport,
  Replica,
  type ReplicaEffect,
  type Revision,
  type StoredRevision,
  type StoreState,
} from '../../src/knowledge/index.ts'

/** An identity whose signatures depend only on node and text. */
export const fakeIdentity = (name: string): Identity => {
  const sign = (node: string, text: string): string => shortHash(`${node}|${text}`, 40)
  return {
    self: nodeId(name),
    sign: (text) => sign(name, text),
    verify: (node, text, sig) => sign(node, text) === sig,
  }
}

export const emptyState: StoreState = {
  have: new Map(),
  hlcMax: 0,
  items: 0,
  conflicts: 0,
  row: 0,
  claims: [],
  records: [],
  sum: { hex: '0'.repeat(64), count: 0 },
  gone: { sure: new Map(), reported: new Map() },
  sideTable: [],
}
export const emptyReport: CommitReport = { stored: [], refused: [], displaced: [], items: 0, conflicts: 0 }

export const newReplica = (
  name: string,
  now: () => number = () => 1_000_000,
  state: Partial<StoreState> = {},
  mayGovern: (node: string) => boolean = () => true,
): Replica =>
  new Replica({
    identity: fakeIdentity(name),
    origin: originId(nodeId(name), '00000001'),
    priority: 50,
    clock: { now },
    mayGovern,
    state: { ...emptyState, ...state },
  })

export const draft = (name: string) => ({
  item: itemId(`k_${shortHash(name, 16)}`),
  body: JSON.stringify({ name }),
  deleted: false,
})

export const of = <Do extends ReplicaEffect['do']>(
  effects: readonly ReplicaEffect[],
  kind: Do,
): Extract<ReplicaEffect, { do: Do }>[] =>
  effects.filter((effect): effect is Extract<ReplicaEffect, { do: Do }> => effect.do === kind)

/** The store's answer to a commit in which everything was new. */
export const committed = (revisions: readonly Revision[]) => {
  const stored: StoredRevision[] = revisions.map((revision, index) => ({ row: index + 1, revision }))
  return ok({ ...emptyReport, stored, items: stored.length })
}
