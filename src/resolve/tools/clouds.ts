import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { AWS_CALL } from '../tables/clients.ts'

/** Text before the reason, which differs between versions of Ansible. */
const STAGES =
  /^(?:(?:Task|Module|Action) failed: |Finalization of task args for '\S{1,200}' failed: |Error while resolving value for '\S{1,200}': |Unexpected \w{1,80} error: |The task includes an option with an undefined variable\.+ (?:The error was: )?)+/g
const TASK_FAILED =
  /^(?:fatal|failed): \[[^\]\n]{1,200}\](?: \([^\n]{1,1000}?\))?(?::|(?= => ?(?:\{|changed=|$))) (?:(?<type>FAILED|UNREACHABLE)! )?=> ?(?<message>.*)$/
/** The first line of a text in JSON. */
const JSON_LINE = String.raw`"(?:\\[nr])*(?!non-zero return code|MODULE FAILURE|All items completed|Shared connection to )(?<message>(?:[^"\\]|\\[^nr]){3,1000})`

/** Cloud provider CLIs and Ansible. */
export const clouds: readonly ToolRules[] = [
  {
    names: 'aws',
    errors: [
      {
        pattern: new RegExp(`${AWS_CALL.source}(?<message>.{0,600})`),
        example: 'An error occurred (AccessDenied) when calling the ListObjectsV2 operation: Access Denied',
      },
      {
        pattern:
          /(?:^|: )(?<message>(?:Unable to locate credentials|Could not connect to the endpoint URL|Partial credentials found|You must specify a region|The config profile \(.{1,80}\) could not|Error loading SSO Token|Error when retrieving token from sso: Token has expired|The SSO session|Could not load credentials from any providers).{0,300})/,
        example: 'Unable to locate credentials. You can configure credentials by running "aws configure".',
      },
    ],
  },
  // `ERROR: (gcloud.compute.instances.create) message`: gcloud puts the command in parentheses, az the error code.
  {
    names: 'gcloud',
    errors: [
      {
        pattern: /^(?:ERROR: )?\((?<operation>gcloud[\w.-]{0,120})\) (?:[A-Z_]{3,40}: )?(?<message>.{3,600})/,
        unfinished: true,
        example:
          "ERROR: (gcloud.compute.instances.describe) Could not fetch resource:\n - The resource 'projects/shop/zones/europe-west1-b/instances/api' was not found",
      },
    ],
  },
  {
    names: 'az',
    errors: [
      {
        pattern: /^(?:ERROR: )?\((?<code>[A-Z][a-z][A-Za-z]{3,60})\) (?<message>.{3,600})/,
        example: "ERROR: (ResourceGroupNotFound) Resource group 'shop-prod' could not be found.",
      },
    ],
  },
  {
    names: 'gh',
    errors: [
      {
        pattern:
          /^(?:gh: |failed to .{1,120}?: )?(?<message>(?:.{3,200} \(HTTP [45]\d\d\)|HTTP [45]\d\d: .{0,200}?)(?: \(https?:\S{1,300}\))?|To get started with GitHub CLI, please run: {1,2}gh auth login.*)$/,
        example: 'HTTP 404: Not Found (https://api.github.example/repos/acme/shop)',
      },
    ],
  },
  {
    names: 'ansible ansible-playbook ansible-galaxy',
    aside: STAGES,
    errors: [
      // Of the fields of a result, the last one in this list is the best.
      // The reason is in a line above.
      {
        pattern: /^(?:fatal|failed): \[.{1,2000}"msg": "(?<message>[^"]{0,200}Unknown error)\./,
        rank: WEIGHT.minor,
        example:
          'fatal: [shop]: FAILED! => {"ansible_facts": {}, "ansible_included_var_files": [], "changed": false, "message": "Attempting to decrypt but no vault secrets found.", "msg": "Task failed: Action failed: Unknown error."}',
      },
      {
        pattern: TASK_FAILED,
        escaped: true,
        read: [
          { pattern: new RegExp(`"(?:module_)?stderr": ${JSON_LINE}`) },
          { pattern: new RegExp(`"(?:msg|reason)": ${JSON_LINE}`) },
          {
            pattern:
              /^ +(?:msg|stderr): (?![|>]|non-zero return code)(?<quote>['"]?)(?<message>.{3,1000}?)\k<quote>$/,
          },
        ],
        example: 'fatal: [a]: FAILED! => {"msg": "\\u001b[31mno oven \\"left\\" in C:\\\\temp\\\\new"}',
      },
      {
        pattern: /^(?:ERROR! |\[ERROR\]: )(?<message>(?!Task failed: Module failed|- ).{3,600})/,
        example: 'ERROR! the playbook: nope.yml could not be found',
      },
    ],
  },
]
