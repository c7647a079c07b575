import { DAY_MS, dayText, momentOf } from './moment.ts'

/** Users are warned this long before the last API key expires. Milliseconds. */
const NOTICE_MS = 14 * DAY_MS

/** A key as `GET /v1/keys` lists it. */
interface ListedKey {
  readonly local: boolean
  readonly state: string
  readonly expires: string | null
}

/** Returns a warning if other machines have no valid API key, or soon will have none. */
export function lanKeyWarning(keys: readonly ListedKey[], now: number): string | undefined {
  const ends = keys
    .filter(({ local, state }) => !local && state === 'valid')
    .map(({ expires }) => (expires === null ? Infinity : momentOf(expires, now)))
  if (ends.length === 0) return 'all API keys for other machines have expired or were revoked'
  const last = Math.max(...ends)
  return last - now < NOTICE_MS ? `the last API key for other machines expires on ${dayText(last)}` : undefined
}
