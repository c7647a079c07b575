import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { orUndefined } from './errors.ts'

/*
 * Turns bytes into text as the WHATWG Encoding Standard does. A byte-order mark names the encoding; `>` of Windows
 * PowerShell writes one before its UTF-16.
 */

type Decoded =
  | { readonly ok: true; readonly text: string }
  /** `line`: line of the first byte that is not UTF-8, from 1. */
  | { readonly ok: false; readonly line: number }

/** Decodes a document: settings, JSON, a token. Refuses text that is neither UTF-8 nor UTF-16. */
export function decodeText(bytes: Uint8Array): Decoded {
  const text = legacyHookDecode(bytes)
  const broken = text.indexOf('\u{fffd}')
  if (broken < 0 || getBOMEncoding(bytes)?.startsWith('utf-16') || isUtf8(bytes)) return { ok: true, text }
  return { ok: false, line: text.slice(0, broken).split('\n').length }
}

const isUtf8 = (bytes: Uint8Array): boolean =>
  orUndefined(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes)) !== undefined

/** Decodes console output. It is UTF-8 even if a character was cut; output without any UTF-8 is Windows-1252. */
export function decodeConsole(bytes: Uint8Array): string {
  const isUnicode = isUtf8(bytes) || /[\u0080-\ufffc]/.test(new TextDecoder().decode(bytes))
  return legacyHookDecode(bytes, isUnicode ? 'utf-8' : 'windows-1252')
}

const SAMPLE_CHARS = 64 * 1024
// oxlint-disable-next-line no-control-regex -- control characters that no console prints
const CONTROL = /[\x00-\x06\x0e-\x1a\x1c-\x1f]/g
const UNDECODED = /[\x80-\x9f\ufffd]/g

/** Returns whether a text was an image or an archive. Text in a wrong code page lacks their control characters. */
export function isBinary(text: string): boolean {
  const sample = text.slice(0, SAMPLE_CHARS)
  const shareOf = (pattern: RegExp): number => (sample.match(pattern)?.length ?? 0) / sample.length
  const controls = shareOf(CONTROL)
  return controls > 0.01 && controls + shareOf(UNDECODED) > 0.1
}

/** Passes bytes on as they arrive, converting UTF-16 to UTF-8. */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? 'utf-8')
    yield decoder.encoding === 'utf-8' ? chunk : new TextEncoder().encode(decoder.decode(chunk, { stream: true }))
  }
}
