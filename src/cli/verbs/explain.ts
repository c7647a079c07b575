import { DOUBTS } from '../../answer/render/index.ts'
import type { Explanation } from '../../answer/schemas/index.ts'
import { firstChars, oneLine } from '../../common/index.ts'
import { findProject } from '../../repository/index.ts'
import { call } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readError } from '../input.ts'
import { dim, joinLines, joinParagraphs, paint, plain, show, table } from '../print.ts'

type Occurrence = Explanation['occurrences'][number]
type Candidate = Explanation['candidates'][number]

const EXIT_NO_ERROR = 4

export async function explain(words: readonly string[], flags: Flags<'explain'>): Promise<number> {
  const { text } = await readError(words, flags.file)
  const body = { error: text, command: flags.command || undefined, project: await findProject() }
  const explanation = await call(flags, 'POST /v1/explain', { body })
  show(flags, explanation, explanationText)
  return explanation.recognised ? 0 : EXIT_NO_ERROR
}

const MESSAGE_CHARS = 72
const TITLE_CHARS = 44
/** Weights shown per candidate; the JSON has all. */
const WEIGHTS_MAX = 8
const OCCURRENCES_MAX = 8
const CANDIDATES_MAX = 12
const TERMS_MAX = 16

function explanationText({ candidates, environment, floors, occurrences, recognised, terms }: Explanation): string {
  const primary = occurrences[0]
  return joinParagraphs(
    !recognised && paint('yellow', 'no error found in this text'),
    occurrences.length > 0 &&
      `${title('errors in this text')}\n${table([
        ['ROLE', 'LINES', 'TOOL', 'TYPE', 'CODE', 'MESSAGE'],
        ...occurrences.slice(0, OCCURRENCES_MAX).map(occurrenceRow),
      ])}${moreOf(occurrences.length, OCCURRENCES_MAX)}`,
    primary && primaryText(primary),
    environment.length > 0 &&
      `${title('with')}\n  ${environment.map(({ name, version }) => plain(`${name} ${version}`)).join(', ')}`,
    `${title('search terms')}\n  ${terms.slice(0, TERMS_MAX).join(' ') || '-'}${moreOf(terms.length, TERMS_MAX)}`,
    candidates.length === 0
      ? `${title('candidates')}\n  none: no item shares a fingerprint or a distinctive word`
      : `${title('candidates')}\n${table([
          ['CONFIDENCE', 'BAND', 'BELIEVED', 'BY', 'ITEM', 'TITLE'],
          ...candidates.slice(0, CANDIDATES_MAX).map(candidateRow),
        ])}${moreOf(candidates.length, CANDIDATES_MAX)}`,
    ...candidates.slice(0, CANDIDATES_MAX).map(weightsText),
    dim(`a known fix needs ${floors.known}; all details: --json`),
  )
}

const moreOf = (count: number, max: number): string => (count > max ? `\n  … ${count - max} more` : '')
const cut = (text: string, max: number): string => {
  const line = oneLine(text)
  return line.length > max ? `${firstChars(line, max - 1)}…` : line
}

const occurrenceRow = ({ code, message, role, span, tool, type }: Occurrence): readonly string[] => [
  role,
  span[0] === span[1] ? String(span[0]) : `${span[0]}-${span[1]}`,
  plain(tool) || '-',
  plain(type ?? '-'),
  plain(code ?? '-'),
  cut(message, MESSAGE_CHARS) || '-',
]

function primaryText({ fingerprints, operation, params, template }: Occurrence): string {
  const values = params.map(({ kind, value }) => `${kind}=${cut(value, 60)}`)
  return joinLines(
    title('the main error'),
    `  template    ${cut(template, 160) || '-'}`,
    operation !== undefined && `  operation   ${plain(operation)}`,
    `  parameters  ${values.join('  ') || '-'}`,
    ...fingerprints.map((print) => {
      const [version = '', level = '', hash = ''] = print.split(':')
      return `  ${level.padEnd(10)}  ${version}:${hash}`
    }),
  )
}

function candidateRow(candidate: Candidate): readonly string[] {
  const { band, believed, confidence, doubt, fingerprints, held, item, level, title: about } = candidate
  return [
    confidence.toFixed(3),
    held === null ? (band === 'known' && doubt ? 'unconfirmed' : (band ?? 'below the limit')) : 'not offered',
    believed.toFixed(3),
    fingerprints.length > 0 ? fingerprints.join(' ') : level,
    item,
    cut(about, TITLE_CHARS),
  ]
}

function weightsText(candidate: Candidate): string {
  const { capped, confidence, differs, doubt, held, item, score, starter, weights, why } = candidate
  return joinLines(
    `${item}  ${partsText(weights)}`,
    dim(`  why: ${why.join(', ')}; BM25 ${score.toFixed(2)}`),
    starter &&
      dim('  built into mcp-swarm: further rules set its confidence, and it must be higher to count as known'),
    capped &&
      dim(`  lowered to ${confidence.toFixed(2)}: the text shows signs of another cause, such as other values`),
    differs.length > 0 && dim(`  different here: ${plain(differs.join(', '))}`),
    doubt && dim(`  not confirmed: ${DOUBTS[doubt]}`),
    held !== null && dim(`  not offered: ${plain(held)}`),
  )
}

const partsText = (parts: Candidate['weights']): string =>
  parts
    .slice(0, WEIGHTS_MAX)
    .map(({ adds, name }) => `${name} ${adds > 0 ? '+' : ''}${adds.toFixed(2)}`)
    .join('  ') + (parts.length > WEIGHTS_MAX ? '  …' : '')

const title = (text: string): string => paint('bold', text)
