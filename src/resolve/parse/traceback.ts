import { SPAN_LINES_MAX } from '../limits.ts'
import type { Draft } from '../occurrence.ts'
import { endOf, shortType } from './tool.ts'

const HEAD = /Traceback \(most recent call last\)/
/** Last line of a traceback: `package.SomeError: message`, or the type alone. */
const EXCEPTION = /^((?:[A-Za-z_]\w*\.){0,8}[A-Za-z_]\w*)(?::\s(.*)|:?$)/
const CHAIN = /^(?:The above exception was the direct cause|During handling of the above exception)|^$/
/** The frame around the exceptions of a group. */
const BOX = /^\s*(?:\| ?|\+-[+-].*$|\+ (?=Exception Group))/
const LINKS_MAX = 8
const ODD_MAX = 3

/** Reads a traceback of Python with its chain; the first exception is the root cause. */
export function traceback(lines: readonly string[], at: number, depth = 0): Draft | undefined {
  const view = (index: number): string => (lines[index] ?? '').replace(BOX, '')
  // IPython names the type before the word; rich draws a box around the frames.
  const named = /^\s*(\w{2,60})\s{2,}Traceback/.exec(lines[at] ?? '')?.[1]
  const indent = /^\s*/.exec(view(at))?.[0].length ?? 0
  let odd = 0
  for (let next = at + 1; next < Math.min(lines.length, at + SPAN_LINES_MAX); next++) {
    const line = view(next)
    if (/^[\s~^]*$|^[│╰└]/.test(line) || line.length - line.trimStart().length > indent) continue
    if (named !== undefined && !line.startsWith(named)) continue
    const [, type, said = ''] = EXCEPTION.exec(line.trim()) ?? []
    // Rows that a screen broke stand at the margin, too.
    if (type === undefined && (odd += 1) > ODD_MAX) return undefined
    if (type === undefined) continue
    const isBoxed = /^\s*[|+]/.test(lines[next] ?? '')
    const more = isBoxed ? next + 1 : endOf(lines, next + 1, /^\s{2,}(?!\[end of output\]|File "|[~^]+\s*$)\S/, 5)
    const message = [said, ...lines.slice(next + 1, more).map((one) => one.trim())].join('\n').trim()
    const isGroup = type.endsWith('ExceptionGroup')
    const inner = lines.slice(more, more + 6).findIndex((one) => HEAD.test(one))
    const found: Draft = {
      by: 'tool',
      tool: 'python',
      language: 'python',
      type: shortType(type),
      code: /^An error occurred \(([\w.]{1,80})\) when calling/.exec(said)?.[1],
      message: isGroup ? said : message,
      weight: 95,
      start: at,
      end: isGroup ? next + 1 : more,
      cause: isGroup && inner >= 0 && depth < LINKS_MAX ? traceback(lines, more + inner, depth + 1) : undefined,
    }
    const link = endOf(lines, found.end, CHAIN, 8)
    const last = depth < LINKS_MAX && HEAD.test(lines[link] ?? '') ? traceback(lines, link, depth + 1) : undefined
    return last ? rooted(last, found) : { ...found, end: found.cause?.end ?? found.end }
  }
  return undefined
}

/** Appends an exception to the end of a chain of causes. */
const rooted = (last: Draft, first: Draft): Draft => ({
  ...last,
  cause: last.cause ? rooted(last.cause, first) : first,
})
