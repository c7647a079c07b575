/** Characters 0x80 to 0xff of the Windows code pages that UTF-8 is often misread as: 437, 850 and 1252. */
const CODE_PAGES: readonly string[] = [
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0',
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0',
  new TextDecoder('windows-1252').decode(Uint8Array.from({ length: 128 }, (_, at) => at + 128)),
]
const BYTES = CODE_PAGES.map((page) => new Map(Array.from(page, (char, at) => [char, at + 128])))

/** A run of characters that begins like misread UTF-8. */
const GARBLED = /[┬├ΓÔ≡∩´ÂÃâðï\u00ad][\u0080-\uffff]{1,200}/g
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Repairs mojibake, UTF-8 that was decoded with a Windows code page: `ÔùÅ` becomes `●`. Runs in linear time. */
export const repaired = (text: string): string =>
  text.replaceAll(GARBLED, (run) => {
    for (const page of BYTES) {
      // A failed decode is expensive, so first check that the second byte is a UTF-8 continuation byte.
      if (((page.get(run.charAt(1)) ?? 0) & 0xc0) !== 0x80) continue
      const bytes = Array.from(run, (char) => page.get(char))
      if (bytes.includes(undefined)) continue
      try {
        return strict.decode(Uint8Array.from(bytes, (byte) => byte ?? 0))
      } catch {
        // Ordinary text, or another code page.
      }
    }
    return run
  })
