import type { FastifyRequest } from 'fastify'
import { badInput, iso } from '../common/index.ts'
import { isDocumentKey, type SettingView } from '../engine/index.ts'
import { expectedOf, idempotencyKeyIn, tagged, versionsIn } from './http.ts'
import type { GatewayParts } from './parts.ts'
import type { Mount } from './routes.ts'

/**
 * Mounts the routes for the swarm itself: leader, settings, members, and machines that ask to join. Every change is made by
 * the leader, wherever it is.
 */
export function mountSwarm(mount: Mount, { ask, checkLeader, swarmKeys }: GatewayParts): void {
  mount('GET /v1/leader', () => {
    checkLeader?.()
    return ask('leader', null)
  })
  mount('GET /v1/specialisations', async () => {
    const { leader, topics } = await ask('leader', null)
    return { leader, topics }
  })
  mount('POST /v1/leader/step-down', ({ audited, body: { to } }) =>
    audited({ action: 'leader-stepped-down', subject: to ?? 'any voter' }, () =>
      ask('step-down', { to: to ?? null }),
    ),
  )

  /** `If-Match` is a compare-and-set; `Idempotency-Key` makes a repeated write take effect once. */
  const conditions = async (
    { headers }: FastifyRequest,
    setting: string,
  ): Promise<{ expect: string | null; idempotencyKey: string | null }> => {
    const key = idempotencyKeyIn(headers)
    const present = async (): Promise<string> => (await ask('setting', { key: setting, local: false })).version
    return {
      expect: (await expectedOf(versionsIn(headers), present)) ?? null,
      idempotencyKey: key === undefined ? null : `client ${key}`,
    }
  }
  mount('GET /v1/settings', async () => ({ settings: (await ask('settings', null)).settings.map(settingView) }))
  mount('GET /v1/settings/:key', async (call) => {
    const setting = await ask('setting', { key: call.params.key, local: call.query.local })
    return tagged(call, `"${setting.version}"`, settingView(setting))
  })
  mount('PUT /v1/settings/:key', async ({ audited, body: { value }, params: { key }, reply, request }) => {
    refuseDocument(key)
    const write = { key, value, ...(await conditions(request, key)) }
    const auditEvent = { action: 'setting-changed', subject: key, detail: `set to ${JSON.stringify(value)}` } as const
    const setting = await audited(auditEvent, () => ask('write-setting', write))
    void reply.header('etag', `"${setting.version}"`)
    return settingView(setting)
  })
  mount('DELETE /v1/settings/:key', async ({ audited, params: { key }, request }) => {
    refuseDocument(key)
    const write = { key, value: undefined, ...(await conditions(request, key)) }
    const auditEvent = { action: 'setting-changed', subject: key, detail: 'returned to its default' } as const
    return settingView(await audited(auditEvent, () => ask('write-setting', write)))
  })

  mount('DELETE /v1/nodes/:node', ({ audited, params: { node } }) =>
    audited({ action: 'member-removed', subject: node }, () => ask('remove-node', { node })),
  )
  mount('PUT /v1/nodes/:node/drain', ({ audited, body: { on }, params: { node } }) =>
    audited({ action: 'member-drained', subject: node, detail: on ? 'out of service' : 'back in service' }, () =>
      ask('drain-node', { node, on }),
    ),
  )
  mount('PUT /v1/nodes/:node/guest', ({ audited, body: { on: guest }, params: { node } }) =>
    audited({ action: 'member-trusted', subject: node, detail: guest ? 'a guest' : 'trusted' }, () =>
      ask('set-guest', { node, guest }),
    ),
  )
  mount(
    'POST /v1/nodes/:node/revoke',
    ({ audited, body: { keep_items: keepItems, with_admitted: withAdmitted }, params: { node }, request }) => {
      const revoke = () => ask('revoke', { node, withAdmitted, keepItems, actor: request.caller.actor })
      // The engine records the revocation itself.
      return keepItems
        ? audited({ action: 'member-trusted', subject: node, detail: 'its items are kept' }, revoke)
        : revoke()
    },
  )
  mount('GET /v1/recover', () => ask('recover', { look: true }))
  mount('POST /v1/recover', ({ audited }) =>
    audited({ action: 'swarm-recovered', subject: 'the swarm' }, () => ask('recover', { look: false })),
  )
  mount('POST /v1/leave', async ({ audited }) => {
    const { why } = await audited(
      { action: 'member-left', subject: 'this node' },
      () => ask('leave', null),
      (reply) => (reply.why === null ? undefined : `still in the list of members: ${reply.why}`),
    )
    return { left: why === null, reason: why }
  })

  mount('GET /v1/newcomers', async () => {
    const { mayAdmit, pending } = await ask('newcomers', null)
    return {
      may_admit: mayAdmit,
      pending: pending.map((one) => ({ ...one, since: iso(one.since), seen: iso(one.seen) })),
    }
  })
  mount('POST /v1/newcomers/:name/approve', async ({ body: { guest, role = null }, params, request }) => {
    const { actor } = request.caller
    const { from, name, node, words } = await ask('approve', { name: params.name, role, guest, actor })
    return { node, name, from, words }
  })
  mount('POST /v1/newcomers/:name/ignore', async ({ params }) => {
    const { name, node } = await ask('ignore', { name: params.name })
    return { node, name }
  })
  mount('POST /v1/newcomers/:name/block', async ({ params: { name }, request }) => {
    const { node } = await ask('refuse-join', { name, actor: request.caller.actor })
    return { node }
  })
  mount('POST /v1/tokens', async ({ body: { ttl_ms: ttlMs, ...options }, request }) => {
    const made = await swarmKeys.token({ ...options, ttlMs, actor: request.caller.actor })
    return { ...made, expires: iso(made.expires) }
  })
  mount('POST /v1/rekey', async ({ body: { grace_ms: graceMs }, request }) => {
    const { until } = await swarmKeys.rekey({ graceMs, actor: request.caller.actor })
    return { old_key_counts_until: iso(until) }
  })
}

/** Documents have routes of their own, which validate their content. */
function refuseDocument(key: string): void {
  if (isDocumentKey(key))
    throw badInput(`${key} cannot be changed as a setting`, 'Use /v1/personalities and /v1/voices.')
}

const settingView = (setting: SettingView): object => ({ ...setting, at: iso(setting.at) })
