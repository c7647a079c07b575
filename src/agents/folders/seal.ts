import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto'
import { redact } from '../../privacy/safety/index.ts'

/*
 * Encrypts the messages that one user's machines exchange about their folders, so that other members cannot read them.
 * Decrypting a request is also the proof that a machine has the key.
 */

const KEY = /^folders-[A-Za-z0-9_-]{43}$/
const [NONCE_BYTES, TAG_BYTES] = [12, 16]

export const newKey = (): string => `folders-${randomBytes(32).toString('base64url')}`
export const isKey = (text: string): boolean => KEY.test(text)

const cipherKey = (key: string): Buffer => hash('sha256', `mcp-swarm folders 1 ${key}`, 'buffer')

/** Returns an encrypted value as text. */
export function seal(key: string, value: unknown): string {
  const nonce = randomBytes(NONCE_BYTES)
  const cipher = createCipheriv('aes-256-gcm', cipherKey(key), nonce)
  const text = Buffer.concat([cipher.update(JSON.stringify(value), 'utf8'), cipher.final()])
  const sealed = Buffer.concat([nonce, cipher.getAuthTag(), text]).toString('base64')
  // Messages are redacted, and one in 25 megabytes of random text contains something like a token.
  return redact(sealed).found.length === 0 ? sealed : seal(key, value)
}

/** Returns undefined for text that was sealed with another key, or tampered with. */
export function unseal(key: string, sealed: string): unknown {
  try {
    const bytes = Buffer.from(sealed, 'base64')
    const decipher = createDecipheriv('aes-256-gcm', cipherKey(key), bytes.subarray(0, NONCE_BYTES))
    decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES))
    const text = Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), decipher.final()])
    return JSON.parse(text.toString('utf8'))
  } catch {
    return undefined
  }
}
