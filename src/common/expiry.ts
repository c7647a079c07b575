import { DAY_MS, dayText, momentOf } from './moment.ts'

/* Warnings about keys and certificates that expire, for the log, the command line and the dashboard. */

/** Users are warned this long before a key or the certificate of the API expires. Milliseconds. */
export const API_NOTICE_MS = 14 * DAY_MS

/** A key as `GET /v1/keys` lists it. */
interface ListedKey {
  readonly id: string
  readonly name: string
  readonly last_used: string | null
  readonly local: boolean
  readonly state: string
  readonly expires: string | null
}

/** Returns a warning if other machines have no valid API key, or soon will have none. */
function lanKeyWarning(keys: readonly ListedKey[], now: number): string | undefined {
  const ends = keys
    .filter(({ local, state }) => !local && state === 'valid')
    .map(({ expires }) => (expires === null ? Infinity : momentOf(expires, now)))
  if (ends.length === 0) return 'all API keys for other machines have expired or were revoked'
  const last = Math.max(...ends)
  return last - now < API_NOTICE_MS ? `the last API key for other machines expires on ${dayText(last)}` : undefined
}

/** The dates of the API's certificate, as `GET /v1/status` gives them. */
interface Validity {
  readonly valid_from?: string | undefined
  readonly expires?: string | null | undefined
}

/** Returns a warning if the certificate of the API is not valid, or soon expires. `flags` select the node. */
export function apiCertificateWarning(lan: Validity | null, now: number, flags = ''): Warning | undefined {
  const name = 'API certificate'
  const restart = `mcp-swarm restart ${flags}, and give the new tls.crt to the clients`
  if (lan?.valid_from && momentOf(lan.valid_from, now) > now)
    return {
      name,
      why: `the certificate of the API is not valid before ${lan.valid_from.slice(0, 10)}`,
      next: `if the clock is right, replace api.tlsCert if it is set; otherwise remove tls.crt from the node's folder, run ${restart}`,
    }
  const left = lan?.expires ? momentOf(lan.expires, now) - now : Infinity
  if (left >= API_NOTICE_MS) return undefined
  return {
    name,
    why: `the certificate of the API ${left > 0 ? 'expires' : 'expired'} on ${dayText(now + left)}`,
    next: `renew api.tlsCert if it is set; otherwise run ${restart}`,
  }
}

/** Returns the warnings about API keys and the certificate. `lan` is null if the API is closed to other machines. */
export function apiExpiryWarnings(
  keys: readonly ListedKey[],
  lan: Validity | null,
  now: number,
  { flags, newKey }: { readonly flags: string; readonly newKey: string },
): readonly Warning[] {
  const isNear = (time: string | null): boolean =>
    time !== null && Math.abs(momentOf(time, now) - now) < API_NOTICE_MS
  const last = lan && lanKeyWarning(keys, now)
  const warnings: Warning[] = last
    ? [{ name: 'API keys', why: last, next: newKey }]
    : keys
        .filter(({ expires, last_used: used, state }) => state === 'valid' && isNear(expires) && isNear(used))
        .map(({ expires, id, name }) => ({
          name: 'API keys',
          why: `the key "${name}" is in use and expires on ${expires?.slice(0, 10)}`,
          next: `mcp-swarm keys rotate ${id} ${flags}`,
        }))
  return warnings.concat(apiCertificateWarning(lan, now, flags) ?? [])
}

export interface Warning {
  readonly name: string
  readonly why: string
  readonly next: string
}

/** The warning for a machine that replaced the swarm's key, and does not have the new one. */
export const LOST_KEY: Warning = {
  name: 'swarm key',
  why: 'swarm.key is older than the last `nodes rekey`, as after a restore from an earlier backup',
  next: 'put the newest swarm.key into the state directory and restart the node; if it is lost: mcp-swarm nodes rekey',
}

/**
 * Certificates are renewed at half of their lifetime: less than a third means that no member was reachable for weeks.
 * Milliseconds.
 */
const CERTIFICATE_MS_MIN = 30 * DAY_MS

/**
 * Returns a warning in the last month of a membership. The swarm's key delegates the right to admit nodes for a year at
 * a time, so all memberships end if it is lost. `flags` select the node.
 */
export function membershipWarning(
  { admits_until: admits, expires }: { readonly admits_until: string | null; readonly expires: string },
  now: number,
  flags = '',
): Warning | undefined {
  const isSoon = (time: string): boolean => momentOf(time, now) - now < CERTIFICATE_MS_MIN
  if (admits && isSoon(admits))
    return {
      name: 'swarm key',
      why: `this node's right to admit nodes ends on ${admits.slice(0, 10)}, and so do the memberships that it renews`,
      next: `connect it to the machine that has the swarm's key; if that machine is lost: mcp-swarm nodes rekey${flags}`,
    }
  if (!isSoon(expires) || momentOf(expires, now) <= now) return undefined
  return {
    name: 'membership',
    why: `the certificate expires on ${expires.slice(0, 10)} and was not renewed`,
    next: 'connect it to a node whose role is auto, leader or backup, and run there: mcp-swarm doctor',
  }
}
