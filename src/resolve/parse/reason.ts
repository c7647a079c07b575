import type { DraftOccurrence } from '../occurrence.ts'
import { HEADINGS } from '../tools/headings.ts'

/** Replaces a message that is the same for many faults by the reason below it. */
export function withReason(draft: DraftOccurrence, lines: readonly string[]): DraftOccurrence {
  const { end, message, start, type } = draft
  const text = type === undefined ? message : `${type}: ${message}`
  const known = HEADINGS.find(({ heading }) => heading.test(text))
  if (!known) return draft
  const [firstLine = ''] = message.split('\n', 1)
  const row = lines.slice(start, end).findLastIndex((line) => line.includes(firstLine))
  const from = start + Math.max(0, row) + 1
  for (let at = from; at < Math.min(lines.length, from + known.below); at++) {
    const hit = known.reason.exec(`${lines[at]}\n${lines[at + 1] ?? ''}`)
    if (!hit) continue
    const { code = draft.code, field, type: ownType = type } = hit.groups ?? {}
    const reason = { code, type: ownType, message: `${field ? `Invalid '${field}': ` : ''}${hit.at(-1)}` }
    return { ...draft, ...reason, end: Math.max(end, at + hit[0].trimEnd().split('\n').length) }
  }
  return draft
}
