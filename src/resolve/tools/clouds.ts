import { AWS_CALL } from '../clients.ts'
import { continued, findBelow, type ContextReader, type Tool } from '../parse/tool.ts'

/** Results of an Ansible task that give no reason. */
const NO_REASON = /^(?:non-zero return code|MODULE FAILURE|All items completed)|Unknown error\.$/
/** Text before the reason, which differs between versions of Ansible. */
const STAGES =
  /^(?:(?:Task|Module|Action) failed: |Finalization of task args for '\S{1,200}' failed: |Error while resolving value for '\S{1,200}': |Unexpected \w{1,80} error: |The task includes an option with an undefined variable\.+ (?:The error was: )?)+/g

/** Reads the message from the JSON result of an Ansible task. */
const readTaskResult: ContextReader = (draft, lines, at) => {
  const text = lines.slice(at, at + 40).join('\n')
  const candidates = ['msg', 'stderr', 'module_stderr', 'reason', 'message'].flatMap((field) => {
    const value = new RegExp(`"${field}": "((?:[^"\\\\\\n]|\\\\.){1,2000})`).exec(text)?.[1]?.replaceAll('\\"', '"')
    return value?.split(/\\[nrt]/).find((line) => line.trim() !== '') ?? []
  })
  const message = candidates.find((one) => !NO_REASON.test(one)) ?? candidates[0] ?? draft.message
  // Since version 2.19, the system's reason is only in a line above, which repeats the message.
  const above = findBelow(lines, Math.max(0, at - 12), /^\[ERROR\]: Task failed: Module failed: (.*)/, 12)?.[1]
  const full = above?.startsWith(message.replace(/\.$/, ': ')) ? above : message
  return { ...draft, message: full.replaceAll(STAGES, '') }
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
        /^(?:fatal|failed): \[[^\]\n]{1,200}\](?: \([^\n]{1,300}?\))?: (?:(?<type>FAILED|UNREACHABLE)! )?=> (?<message>.*)$/,
        readTaskResult,
      ],
      /^(?:ERROR! |\[ERROR\]: )(?<message>(?!Task failed: Module failed|- ).{3,600})/,
    ],
  },
]
