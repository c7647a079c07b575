import { failed, ok, type Result, SwarmError } from '../../common/index.ts'

/** The alphabet of Z85: characters that JSON does not escape. 4 bytes become 5 characters, with base64 5.33. */
const ALPHABET = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#'
const VALUES = new Int8Array(128).fill(-1)
for (let value = 0; value < 85; value++) VALUES[ALPHABET.charCodeAt(value)] = value

/** Encodes bytes, whose number must be a multiple of 4. */
export function base85(bytes: Uint8Array): string {
  const out = new Uint8Array((bytes.length / 4) * 5)
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  for (let from = 0, to = 0; from < bytes.length; from += 4, to += 5) {
    let value = words.getUint32(from)
    for (let digit = 4; digit >= 0; digit--) {
      out[to + digit] = ALPHABET.charCodeAt(value % 85)
      value = Math.floor(value / 85)
    }
  }
  return Buffer.from(out.buffer).toString('latin1')
}

/** Decodes text from another node; refuses everything that `base85` does not produce. */
export function fromBase85(text: string): Result<Uint8Array> {
  if (text.length % 5 !== 0) return refuse(`base85 text of ${text.length} characters, not a multiple of 5`)
  const words = new DataView(new ArrayBuffer((text.length / 5) * 4))
  for (let from = 0, to = 0; from < text.length; from += 5, to += 4) {
    let value = 0
    for (let digit = 0; digit < 5; digit++) {
      const code = text.charCodeAt(from + digit)
      const known = code < 128 ? (VALUES[code] as number) : -1
      if (known < 0) return refuse(`an invalid base85 character at ${from + digit}`)
      value = value * 85 + known
    }
    if (value > 0xffff_ffff) return refuse(`a base85 group at ${from} that exceeds four bytes`)
    words.setUint32(to, value)
  }
  return ok(new Uint8Array(words.buffer))
}

const refuse = (why: string): Result<never> =>
  failed(new SwarmError('SWARM_WIRE', why, 'Run the same version of mcp-swarm on all machines.'))
