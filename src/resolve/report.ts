import { type DraftOccurrence, WEIGHT } from './occurrence.ts'
import { parse } from './parse.ts'
import { shortType } from './parse/span.ts'

/** An error as structured data. */
export interface ErrorReport {
  readonly type?: string | undefined
  readonly message: string
  readonly stack?: string | undefined
  readonly code?: string | undefined
  readonly tool?: string | undefined
  readonly language?: string | undefined
  readonly cause?: ErrorReport | undefined
}

const CAUSES_MAX = 8
const JAVASCRIPT = /^(?:javascript|typescript|node|js|ts)$/i

/** Returns the tool that would have printed the error. */
function toolOf({ tool, language, type }: ErrorReport): string {
  if (tool !== undefined && tool !== '') return tool
  if (language !== undefined) return JAVASCRIPT.test(language) ? 'node' : language.toLowerCase()
  return /(?:Error|Exception)$/.test(type ?? '') ? 'node' : ''
}

/** Returns the draft that the printed form of the error would give. */
export function draftOf(report: ErrorReport, depth = 0): DraftOccurrence {
  const type = report.type === undefined ? undefined : shortType(report.type)
  // The format of the stack identifies the tool.
  const printed = report.stack === undefined ? [] : parse(report.stack).occurrences
  const same = printed.find((one) => one.type === type && one.by !== 'generic')
  return {
    by: 'report',
    tool: same?.tool ?? toolOf(report),
    language: same?.language ?? report.language,
    type,
    code: report.code,
    // A report may have only the stack, which begins with the message.
    message: report.message.trim() === '' ? ((same ?? printed[0])?.message ?? '') : report.message,
    weight: WEIGHT.stack + 1,
    start: 0,
    end: 0,
    cause: report.cause === undefined || depth >= CAUSES_MAX ? undefined : draftOf(report.cause, depth + 1),
  }
}
