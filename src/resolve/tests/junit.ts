import { withoutEntities } from '../text/escaped.ts'
import type { PrintedFailure } from './failures.ts'

/* Reads the failed tests of a JUnit report. */

const ATTRIBUTES = String.raw`((?:\s+[\w:]+="[^"<]*")*)\s*`
const CASE = new RegExp(String.raw`<testcase${ATTRIBUTES}(?:/>|>([^]*?)(?:</testcase>|$))`, 'g')
const FAILURE = new RegExp(
  String.raw`<(failure|error|flakyFailure|flakyError)${ATTRIBUTES}/?>(?:\s*<!\[CDATA\[([^]*?)\]\]>|([^<]*))`,
)

const valueOf = (attributes: string, name: string): string =>
  withoutEntities(new RegExp(String.raw`\s${name}="([^"]*)`).exec(attributes)?.[1] ?? '')

export function readJunit(report: string): { readonly all: readonly PrintedFailure[]; readonly ran: number } {
  const cases = [...report.matchAll(CASE)].filter(([, , body = '']) => !body.includes('<skipped'))
  const all = cases.flatMap(([, attributes = '', body = '']) => {
    const [, kind, own = '', data, plain = ''] = FAILURE.exec(body) ?? []
    if (kind === undefined) return []
    const parts = [valueOf(attributes, 'classname'), valueOf(attributes, 'name')].filter(Boolean)
    const text = (data ?? withoutEntities(plain)).trim() || valueOf(own, 'message')
    return { parts, key: parts.join(' > '), text, isRetried: kind.startsWith('flaky') }
  })
  return { all, ran: cases.length }
}
