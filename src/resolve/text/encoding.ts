/** Characters 0x80 to 0xff of the Windows code pages in which UTF-8 is misread. */
const CODE_PAGES: readonly string[] = [
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0',
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0',
  new TextDecoder('windows-1252').decode(Uint8Array.from({ length: 128 }, (_, at) => at + 128)),
]
const BYTES = CODE_PAGES.map((page) => new Map(Array.from(page, (char, at) => [char, at + 128])))

/** A run of characters that begins like misread UTF-8. */
const GARBLED = /[┬├ΓÔ≡∩´ÂÃâðï\u00ad][\u0080-\uffff]{1,200}/g
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Restores UTF-8 that was read in a Windows code page: `ÔùÅ` becomes a bullet. Linear. */
export const repaired = (text: string): string =>
  text.replaceAll(GARBLED, (run) => {
    for (const page of BYTES) {
      // What does not go on as UTF-8 does is not tried: a failed attempt costs much.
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
