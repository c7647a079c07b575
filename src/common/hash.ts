// Loaded at first use: every command loads this module, few of them hash anything, and loading takes 6 ms.
const crypto = (): typeof import('node:crypto') => process.getBuiltinModule('node:crypto')

/** SHA-256 as 64 hex digits. Text is hashed as UTF-8. */
export const sha256 = (data: string | Uint8Array): string => crypto().hash('sha256', data, 'hex')

const BASE32 = 'abcdefghijklmnopqrstuvwxyz234567'

/** The first `length` characters of the SHA-256 of `text` in lower-case base32 (RFC 4648, no padding). */
export function shortHash(text: string, length: number): string {
  // A binary string is three times as fast as a Buffer.
  const bytes = crypto().hash('sha256', text, 'binary')
  const codes: number[] = []
  for (let bit = 0; codes.length < length && bit + 5 <= 8 * bytes.length; bit += 5) {
    const two = (bytes.charCodeAt(bit >> 3) << 8) | bytes.charCodeAt((bit >> 3) + 1)
    codes.push(BASE32.charCodeAt((two >> (11 - (bit & 7))) & 31))
  }
  return String.fromCharCode(...codes)
}
