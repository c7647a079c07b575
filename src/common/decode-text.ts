/*
 * Decodes text as tools write it: UTF-8 with or without a byte-order mark, and UTF-16, which `>` of Windows
 * PowerShell writes. Console output may also be in a code page of Windows.
 */

type Decoded =
  | { readonly ok: true; readonly text: string }
  /** `line`: line of the first byte that is not UTF-8, from 1. */
  | { readonly ok: false; readonly line: number }

/** Bytes examined for UTF-16 without a byte-order mark. */
const LOOK_BYTES = 4096
/** In Latin text as UTF-16 nearly every second byte is 0; in UTF-8 none is. */
const ZEROS_MIN = 0.6

/** Detects UTF-16 by its byte-order mark, or by the positions of zero bytes. */
function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le'
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be'
  const pairs = Math.min(bytes.length, LOOK_BYTES) >> 1
  let first = 0
  let second = 0
  for (let at = 0; at < 2 * pairs; at += 2) {
    if (bytes[at] === 0) first += 1
    if (bytes[at + 1] === 0) second += 1
  }
  // Binary data has zeros in both positions.
  if (second >= ZEROS_MIN * pairs && first === 0 && pairs > 0) return 'utf-16le'
  if (first >= ZEROS_MIN * pairs && second === 0 && pairs > 0) return 'utf-16be'
  return 'utf-8'
}

/** Decodes a document: settings, JSON, a token. Refuses text that is neither UTF-8 nor UTF-16 instead of guessing. */
export function decodeText(bytes: Uint8Array): Decoded {
  const encoding = encodingOf(bytes)
  if (encoding !== 'utf-8') return { ok: true, text: decodeUtf16(bytes, encoding) }
  try {
    return { ok: true, text: new TextDecoder('utf-8', { fatal: true }).decode(bytes) }
  } catch {
    return { ok: false, line: lineOfFirstBroken(bytes) }
  }
}

/** Code pages of Windows, with words of its errors in their language. Any bytes are valid in most, so only words tell. */
const CODE_PAGES = [
  ['gbk', /错误|失败|找不到|内部或外部命令/],
  ['big5', /錯誤|失敗|找不到|內部或外部命令/],
  ['shift_jis', /エラー|失敗|見つかりません|内部コマンド/],
  ['euc-kr', /오류|실패|없습니다|외부 명령/],
  ['ibm866', /шибка|не удается|не является/i],
  ['windows-1251', /шибка|не удается|не является/i],
] as const

/** Returns the code page that shows such a word near either end of the bytes. */
function codePageOf(bytes: Uint8Array): string | undefined {
  const ends = [bytes.subarray(0, SAMPLE_CHARS), bytes.subarray(SAMPLE_CHARS).subarray(-SAMPLE_CHARS)]
  return CODE_PAGES.find(([page, words]) => ends.some((end) => words.test(new TextDecoder(page).decode(end))))?.[0]
}

/** Decodes console output: bytes that are not UTF-8 are read in their code page, or else as Windows-1252. */
export function decodeConsole(bytes: Uint8Array): string {
  const decoded = decodeText(bytes)
  if (decoded.ok) return decoded.text
  const page = codePageOf(bytes)
  if (page !== undefined) return new TextDecoder(page).decode(bytes)
  // Maps each byte to one character, so that a regular expression finds valid UTF-8 sequences.
  const latin = new TextDecoder('windows-1252')
  const utf8 = new TextDecoder('utf-8')
  return Buffer.from(bytes)
    .toString('latin1')
    .replaceAll(HIGH_BYTES, (run: string, sequences: string | undefined) =>
      (sequences === undefined ? latin : utf8).decode(Buffer.from(run, 'latin1')),
    )
}

/** Group 1: a valid UTF-8 sequence (RFC 3629, table 3-7 of Unicode); else a single byte that belongs to none. */
const HIGH_BYTES =
  /((?:[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xed[\x80-\x9f][\x80-\xbf]|\xf0[\x90-\xbf][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|\xf4[\x80-\x8f][\x80-\xbf]{2})+)|[\x80-\xff]/g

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
  let decoder: InstanceType<typeof TextDecoder> | null | undefined
  for await (const chunk of chunks) {
    if (decoder === undefined) {
      const encoding = encodingOf(chunk)
      decoder = encoding === 'utf-8' ? null : new TextDecoder(encoding)
    }
    yield decoder ? new TextEncoder().encode(decoder.decode(chunk, { stream: true })) : chunk
  }
}

function decodeUtf16(bytes: Uint8Array, encoding: 'utf-16le' | 'utf-16be'): string {
  // Ignores half a character at the end of a file that is still being written.
  return new TextDecoder(encoding).decode(bytes.subarray(0, bytes.length - (bytes.length % 2)))
}

function lineOfFirstBroken(bytes: Uint8Array): number {
  const text = new TextDecoder('utf-8').decode(bytes)
  return text.slice(0, text.indexOf('\u{fffd}')).split('\n').length
}
