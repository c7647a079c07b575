import type { Region } from '../text/clean.ts'
import { EXIT } from '../tools/logs.ts'

/* Finds the parts of a long log in which its failure is usually explained, without reading its lines. */

/** Length of the text above an end that belongs to its region. */
const REGION_CHARS = 24 * 1024
/** Failed steps at the beginning of a log that have a region. The last one always has. */
const FIRST_STEPS = 2
/** The end of a failed step, behind whatever its line begins with. */
const STEP_END = new RegExp(EXIT.source.slice(1), 'g')
/** JSON and XML cannot be read in parts. */
const STRUCTURED = /^\s{0,200}(?:[{<]|\[\s{0,200}[{"])/

/**
 * Returns the lines above the ends of failed steps, or else above the end of the text, in their order; and the first
 * line, which may name columns. Returns none unless they leave out at least half of the text.
 */
export function failingRegions(text: string): readonly Region[] {
  if (text.length < 2 * REGION_CHARS || STRUCTURED.test(text)) return []
  const lineAfter = (at: number): number => text.indexOf('\n', at) + 1 || text.length
  const steps = Array.from(text.matchAll(STEP_END), ({ index }) => index)
  const regions = [{ from: 0, to: lineAfter(0) }]
  for (const end of [...steps.slice(0, FIRST_STEPS), steps.at(-1) ?? text.length]) {
    const [from, to] = [lineAfter(Math.max(0, end - REGION_CHARS)), lineAfter(end)]
    const above = regions.at(-1)
    if (above && from <= above.to) above.to = to
    else regions.push({ from, to })
  }
  return regions.reduce((sum, { from, to }) => sum + to - from, 0) > text.length / 2 ? [] : regions
}
