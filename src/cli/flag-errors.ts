import type { Command } from 'commander'
import { DAY_MS, FIELDS_HINT, HOUR_MS, SwarmError } from '../common/index.ts'

/** Flags whose field in the API has another name. */
const FLAG_OF: Readonly<Record<string, string>> = { name: 'label', tags: 'tag', scopes: 'scope', question_id: 'id' }
const UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['m', 60_000],
  ['s', 1_000],
] as const

/** Formats milliseconds as flags take them: `365d`. */
function durationText(ms: number): string {
  const [unit, size] = UNITS.find(([, one]) => ms >= one && ms % one === 0) ?? ['s', 1_000]
  return `${ms / size}${unit}`
}

const fullName = (command: Command): string =>
  command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name()

/**
 * Rewrites a node's refusal of an API field in the words of the command: the flag that set the field, its unit, and the
 * command's help. The node checks the limits, so they are declared once. Other errors are returned unchanged.
 */
export function inFlagTerms(error: unknown, command: Command): unknown {
  if (!(error instanceof SwarmError) || error.next !== FIELDS_HINT) return error
  const help = `See \`${fullName(command)} --help\`.`
  const [, path = '', reason = ''] = /^([\w.]+): (.*)$/s.exec(error.why) ?? []
  const field = path.split('.').findLast((step) => !/^\d+$/.test(step)) ?? ''
  const long = `--${FLAG_OF[field] ?? field.replace(/_ms$/, '').replaceAll('_', '-')}`
  const flag = command.options.find((option) => option.long === long)
  if (flag && command.getOptionValueSource(flag.attributeName()) === 'cli') {
    const text = field.endsWith('_ms') ? reason.replace(/\d+/, (ms) => durationText(Number(ms))) : reason
    return new SwarmError(error.code, `${long}: ${text}`, help)
  }
  // A command with --from may have read the field from the user's JSON.
  return command.options.some((option) => option.long === '--from')
    ? error
    : new SwarmError(error.code, error.why, help)
}
