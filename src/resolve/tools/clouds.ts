import { plain } from '../../common/index.ts'
import { AWS_CALL } from '../tables/clients.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { KEYWORD } from '../parse/generic.ts'
import { continued, endOf, findAbove, findBelow, type ContextReader, type Tool } from '../parse/tool.ts'
import { stringAfter } from '../text/escaped.ts'

/** Results of an Ansible task that give no reason. */
const NO_REASON =
  /^(?:non-zero return code|MODULE FAILURE|All items completed|Shared connection to )|Unknown error\.$/
/** Text before the reason, which differs between versions of Ansible. */
const STAGES =
  /^(?:(?:Task|Module|Action) failed: |Finalization of task args for '\S{1,200}' failed: |Error while resolving value for '\S{1,200}': |Unexpected \w{1,80} error: |The task includes an option with an undefined variable\.+ (?:The error was: )?)+/g

/** Fields of a task's result that may have the reason, best first. */
const FIELDS = ['msg', 'stderr', 'module_stderr', 'reason', 'message', 'stdout', 'module_stdout']
const RESULT_LINES_MAX = 100
/** Weight of the first line of a quoted output: below an error with a label in that output. */
const FIRST_LINE_WEIGHT = WEIGHT.labelled - 10

type Reason = Pick<Draft, 'message'> & Partial<Draft>

/** Returns the line of a field that gives the reason. Standard output begins with progress, and may have no reason. */
const reasonIn = (rows: readonly string[], field: string): string | undefined =>
  field.endsWith('stdout')
    ? rows.findLast((row) => /\berror:/i.test(row) || KEYWORD.test(row))?.replace(/^error: /i, '')
    : rows.find(Boolean)

/** Returns the reason in a field in JSON, or the exception of a traceback in it. */
function inJson(text: string, field: string): Reason | undefined {
  const value = stringAfter(text, new RegExp(`"${field}": "(?!")`)) ?? ''
  const rows = value.split(/[\n\r\t]/).flatMap((row) => plain(row).trimEnd() || [])
  const start = rows.findLastIndex((row) => row.includes('Traceback (most'))
  const thrown = start < 0 ? undefined : findBelow(rows, start + 1, /^(?:\w+\.)*([A-Z]\w+): (.+)/, rows.length)
  if (thrown) return { type: thrown[1], message: thrown[2] ?? '' }
  const message = reasonIn(rows, field)
  return message === undefined ? undefined : { message }
}

/** Returns a field of the YAML below a line. A block of several lines is read like a text of its own. */
function inYaml(lines: readonly string[], at: number, field: string): Reason | undefined {
  const end = endOf(lines, at + 1, /^ |^$/, RESULT_LINES_MAX)
  const indent = /^ */.exec(lines[at + 1] ?? '')?.[0] ?? ''
  const row = at + lines.slice(at, end).findIndex((line) => line.startsWith(`${indent}${field}: `))
  if (row < at) return undefined
  const to = endOf(lines, row + 1, new RegExp(`^${indent} |^$`), end - row - 1)
  const [head = '', ...rest] = lines.slice(row, to).map((line) => line.trim())
  const output = { from: row + 1, to, indent: indent + indent }
  const first = reasonIn(rest, field)
  if (/^\w+: \|/.test(head)) return first ? { message: first, weight: FIRST_LINE_WEIGHT, end, output } : undefined
  const value = [head.replace(/^\w+: (?:[|>][\d+-]*$)?/, ''), ...rest].join(' ').trim()
  const message = reasonIn([value.replace(/^(['"])(.*)\1$/, '$2').replaceAll("''", "'")], field)
  return message === undefined ? undefined : { message, end }
}

/** Reads the message from the result of an Ansible task. */
const readTaskResult: ContextReader = (draft, lines, at) => {
  // The item of a loop may have fields with the same names.
  const text = lines
    .slice(at, at + 40)
    .join('\n')
    .replace(/"item": \{[^{}]{0,2000}\}/, '')
  const isYaml = /^(?:changed=\w+)?$/.test(draft.message)
  const reasons = FIELDS.flatMap((field) => (isYaml ? inYaml(lines, at, field) : inJson(text, field)) ?? [])
  if (draft.message === '' && reasons.length === 0) return undefined
  const { message, ...more } = reasons.find((one) => !NO_REASON.test(one.message)) ?? reasons[0] ?? draft
  // Since version 2.19, the system's reason is only in a line above, which repeats the message.
  const above = findAbove(lines, at, /^\[ERROR\]: Task failed: Module failed: (.*)/, 12)?.[1]
  const full = above?.startsWith(message.replace(/\.$/, ': ')) ? above : message
  return { ...draft, ...more, message: full.replaceAll(STAGES, '') }
}

/** Cloud provider CLIs and Ansible. */
export const clouds: readonly Tool[] = [
  {
    names: 'aws',
    errors: [
      new RegExp(`${AWS_CALL.source}(?<message>.{0,600})`),
      /(?:^|: )(?<message>(?:Unable to locate credentials|Could not connect to the endpoint URL|Partial credentials found|You must specify a region|The config profile \(.{1,80}\) could not|Error loading SSO Token|Error when retrieving token from sso: Token has expired|The SSO session|Could not load credentials from any providers).{0,300})/,
    ],
  },
  // `ERROR: (gcloud.compute.instances.create) message`: gcloud puts the command in parentheses, az the error code.
  {
    names: 'gcloud',
    errors: [
      [/^(?:ERROR: )?\((?<operation>gcloud[\w.-]{0,120})\) (?:[A-Z_]{3,40}: )?(?<message>.{3,600})/, continued],
    ],
  },
  {
    names: 'az',
    errors: [/^(?:ERROR: )?\((?<code>[A-Z][a-z][A-Za-z]{3,60})\) (?<message>.{3,600})/],
  },
  {
    names: 'gh',
    errors: [
      /^(?:gh: |failed to .{1,120}?: )?(?<message>(?:.{3,200} \(HTTP [45]\d\d\)|HTTP [45]\d\d: .{0,200}?)(?: \(https?:\S{1,300}\))?|To get started with GitHub CLI, please run: {1,2}gh auth login.*)$/,
    ],
  },
  {
    names: 'ansible ansible-playbook ansible-galaxy',
    aside: STAGES,
    errors: [
      [
        /^(?:fatal|failed): \[[^\]\n]{1,200}\](?: \([^\n]{1,1000}?\))?(?::|(?= => ?(?:\{|changed=|$))) (?:(?<type>FAILED|UNREACHABLE)! )?=> ?(?<message>.*)$/,
        readTaskResult,
      ],
      /^(?:ERROR! |\[ERROR\]: )(?<message>(?!Task failed: Module failed|- ).{3,600})/,
    ],
  },
]
