import { Captures } from '../../src/capture/index.ts'
import type { Ask } from '../../src/node/engine/index.ts'
import type { GatewayParts } from '../../src/api/gateway/parts.ts'
import { localTable } from './local.ts'

export const TEAM_PROJECT = 'git.example.com/acme/shop'

/** A boundary that lets everything pass, for tests of the parts before it. `unit/privacy/projects` has the real one. */
export const openBoundary = (ask: Ask): GatewayParts['boundary'] => ({
  failed: () => {},
  isTeam: async () => true,
  projectOf: async () => TEAM_PROJECT,
  release: async () => {},
  report: (outcome) => ask('outcome', outcome),
  save: (item) => ask('share', item),
  itemsOf: () => [],
  listExposed: async () => [],
  withdraw: (id) => ask('erase', { id, keepPrivate: true }),
  withoutValues: async ({ error: _error, ...fields }) => ({
    fields: fields as never,
    error: undefined,
    withheld: [],
  }),
})

/** Returns the parts of a `Capture` that lead to a node. */
export const captureParts = (ask: unknown) => ({
  ask: ask as never,
  boundary: {
    ...openBoundary(ask as Ask),
    amend: async (id: string, patch: object) => (ask as Ask)('edit', { id, patch } as never).then(() => ({})),
  },
  captures: new Captures(localTable('captures')),
})
