import { WEIGHT } from '../occurrence.ts'
import { continued, findAbove, placeIn, type Tool } from '../parse/tool.ts'
import { saysLittle } from '../text/response-body.ts'

/** States of a failed container. */
const STATES =
  'CrashLoopBackOff|ImagePullBackOff|ErrImagePull|ErrImageNeverPull|InvalidImageName|CreateContainerConfigError|CreateContainerError|RunContainerError|OOMKilled|ContainerCannotRun'

/** Docker, runc, Kubernetes and Helm. */
export const containers: readonly Tool[] = [
  {
    names: 'docker-compose compose',
    family: 'docker',
    errors: [
      /^(?:ERROR: |validating \S{1,300}: |error: )?(?<message>(?:service "?[\w.-]{1,80}"? (?:depends on|refers to|has neither)|(?:(?!\S{1,200}\.proto:)\S{1,200} )?(?:services|volumes|networks|secrets)\.\w\S{0,200} |(?:\(root\) )?[Aa]dditional propert|no configuration file provided|required variable \S{1,80} is missing|dependency failed to start|no such service|Unsupported config option|Version in "|The Compose file).{0,400})/,
    ],
  },
  {
    names: 'docker podman buildx buildkit dockerd containerd runc',
    standalone: 'docker podman',
    runsOthers: 'build buildx run exec compose logs start attach',
    versions: { docker: /^Docker version <V>/ },
    family: 'docker',
    wording: [
      // BuildKit repeats the name of the image before each step.
      [
        /^(?:\S{1,300}: )?(?:failed to resolve source metadata for \S{1,300}: )?([\w./-]{1,300}:[\w.-]{1,128}): not found$/,
        "manifest for '$1' not found",
      ],
      [/^(manifest for )([^\s']{1,300})( not found).*/, "$1'$2'$3"],
      [/^(\S{1,300}): (?:failed to resolve source metadata for \S{1,300}: )?(pull access denied),.*/, "$2 for '$1'"],
      [/^(pull access denied for )([^\s',]{1,300}),.*/, "$1'$2'"],
    ],
    aside:
      /\.?\s*See 'docker [\w ]{0,40}--help'\.?$|^(?:failed to solve(?: with frontend [\w.:-]{1,60})?: |rpc error: code = \w{1,20} desc = ){1,4}| of ref [\w:-]{8,120}| on endpoint \S{1,120} \([0-9a-f]{8,64}\)|^failed to create (?:task|shim).{0,500}?: (?=exec: |error mounting |exec )|^(?:OCI runtime |unable to start container).{0,400}?(?=exec: ")|: unknown\.?$/g,
    wrappers: [
      /(?<message>(?:process "|The command '|executor failed running \[).{1,600}(?:did not complete successfully|returned a non-zero code|: exit code).{0,60})$/,
      /^Error: (?<message>building at STEP ".{1,600}): while running runtime: exit status \d{1,3}$/,
      // A RUN instruction may be of any length.
      /(?<message>(?:process "|The command '|executor failed running \[)\/bin\/(?:ba)?sh .{600})/,
    ],
    errors: [
      [
        /Cannot connect to the Docker daemon|\/\/\.\/pipe\/docker\w{0,30}: The system cannot find|[Tt]he docker daemon is not running/,
        'Cannot connect to the Docker daemon',
      ],
      [
        /(?:^|: |Got )permission denied while trying to connect to the Docker daemon/,
        'permission denied while trying to connect to the Docker daemon',
      ],

      [
        /^(?:docker: )?(?:'(?<name>[^']{1,100})' is not a docker command|unknown (?:docker )?command: "?(?:docker )?(?<name>[\w-]{1,60}))/,
        "is not a docker command: '$<name>'",
      ],
      /^(?:[\w./ -]{0,80}: |.{0,40} )?Error response from daemon: (?<message>.{3,800})/,
      [
        /^(?:#\d{1,4} )?(?:ERROR: |error: )?(?:failed to build: )?(?<message>failed to solve.{3,800})/,
        // BuildKit prints the location (`Dockerfile:12`) above its final error line.
        (draft, lines, at) => ({ ...draft, ...placeIn(findAbove(lines, at, /^(\S{1,200}):(\d{1,6})$/, 30)) }),
      ],
      /^(?:ERROR: |failed to solve: )?(?<message>(?:Error: )?(?:[Dd]ockerfile parse error|(?:COPY|ADD) failed|unable to prepare context|failed to read dockerfile|failed to build: ).{1,400})/,

      /^(?<message>(?:toomanyrequests|denied): .{3,400})/,
      [
        /^standard_init_linux\.go:\d+: exec user process caused "(?<reason>.{3,200})"$/,
        'exec user process caused: $<reason>',
      ],
      /^(?<message>manifest for \S{1,300} not found.{0,200}|pull access denied for .{1,400})/,
      /^(?:standard_init_linux\.go:\d+: )?(?<message>exec (?:user process caused:?|(?!error:)\S{1,200}:) .{3,200})/,
    ],
  },
  {
    names: 'helm',
    standalone: 'helm',
    family: 'kubernetes',
    errors: [
      /^(?:Error: )?(?:(?:INSTALLATION|UPGRADE) FAILED: )?(?:template|parse error at|execution error at)(?:: | \()(?<file>[^\s:]{1,300}):(?<line>\d{1,7})(?::\d{1,7})?\)?:? (?:executing "[^"]{1,300}" at <.{1,200}?>: )?(?<message>.{3,600})/,
      [
        // Since Helm 4, the location, the expression and the reason are on separate lines.
        /^(?:Error: (?:\w+ FAILED: )?|\[ERROR\] templates\/: )(?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,7}$/,
        (draft, lines, at) => {
          const reason =
            lines.slice(at + 1, draft.end).findLastIndex((line) => line.startsWith('  executing "')) + at + 2
          const message = lines[reason]?.trim()
          return message && reason > at + 1 ? continued({ ...draft, message }, lines, reason) : undefined
        },
      ],
      [
        /^Error: \w{1,20} FAILED: .{0,200}\d errors? occurred:$/,
        (draft, lines, at) => ({ ...draft, message: (lines[at + 1] ?? '').replace(/^\s*\* /, '') }),
      ],
      /^Error: (?:(?:INSTALLATION|UPGRADE|ROLLBACK|UNINSTALL(?:ATION)?) FAILED: )(?:failed to create resource: )?(?<message>.{3,800})/,
      /^Error: (?<message>(?:chart |Chart\.yaml|template: |YAML parse error|parse error at|execution error at|failed to (?:download "|(?:parse|download|fetch|load|create|render|install)(?=.{0,300}(?:[Cc]hart|values|CRD|resource|\.tgz)))|repo(?:sitory)? |no repositories|release: |release "|query: |values don't meet|cannot re-use|unable to build kubernetes objects|Kubernetes cluster unreachable|rendered manifests contain|path "|non-absolute URLs|looks like "|found in Chart|could not find (?:protocol handler|template|tiller|a ready tiller)|plugin "|[Aa]n error occurred while checking for chart dependencies|"helm \w+" requires|another operation|UPGRADE).{0,800})/,
    ],
  },
  {
    names: 'kubectl kubernetes k8s minikube kind kubelet',
    standalone: 'kubectl',
    runsOthers: 'exec logs run debug attach',
    family: 'kubernetes',
    errors: [
      [
        /^(?:[EF]\d{4} [\d:.]{8,16} +\d{1,8} [\w.]{1,40}:\d{1,5}\] )?"(?!Unhandled)(?<operation>[^"]{1,120})"(?: \w{1,40}="[^"]{0,200}"){0,6} err="(?<message>.{3,600}?)"(?: \w{1,40}=.{0,300})?$/,
        ({ message, operation = '', ...draft }) => ({
          ...draft,
          message: (saysLittle(message, operation) ? `${operation}: ${message}` : message).replaceAll('\\"', '"'),
        }),
      ],
      [/^\s*\[ERROR [A-Z][\w.-]{1,100}\]: (?<message>.{3,600})/, { tool: 'kubeadm' }],
      /^(?:\S{1,60}: )?Error from server(?: \((?<type>\w{1,40})\))?: (?:error when \w{1,20} "[^"]{1,200}": )?(?<message>.{3,600})/,
      /^(?:error: )?(?<message>(?:The connection to the server .{1,200} was refused|Unable to connect to the server: |You must be logged in to the server).{0,400})/,
      [
        /^(?:[Ee]rror(?: in configuration)?: )?(?:context was not found for specified context: |no context exists with the name: |context (?=.* does not exist)|cannot locate context )"?(?<name>[\w.@:/-]{1,120}?)"?(?: does not exist)?$/,
        "no such context: '$<name>'",
      ],
      [
        /^(?:\* )?The (?<message>[A-Z]\w{1,60} "[^"\n]{1,200}" is invalid:.{0,600})/,
        (draft, lines, at) => {
          // Several reasons are listed below.
          const first = draft.message.endsWith(':') ? /^\*( .*)/.exec(lines[at + 1] ?? '')?.[1] : undefined
          return { ...draft, message: draft.message.replace(/ "[^"]*"/, '') + (first ?? '') }
        },
      ],
      /^error: (?<message>(?:error (?:parsing|validating|converting|executing|reading|loading|when|upgrading)|unable to (?:recognize|read|upgrade|forward|load|find|decode|match|connect|retrieve)|resource mapping not found|no matches for kind|the server doesn't have|Required resource not|the path "|no objects passed|no current context|must specify|timed out waiting|You must (?:provide|specify|be logged)|exactly one|one or more|a container name must be|container \S{1,80} (?:is not valid|not found)|cannot (?:exec|attach|delete|set|use)|pod\b|pods? "|deployment "|arguments in resource|there is no need|no kind "|stat \S|selector|expected '|TYPE\/NAME|source and destination|lost connection|Internal error|'[\w./=-]{1,80}' already has a value|accumulating resources|at least one).{0,600})/,
      [
        // A row of an event table. Since 1.21 the type comes first; older versions put age, count and source before
        // it.
        /^(?:[\s*]{0,40}|.{1,300}?(?: {2}|\t))Warning[ \t]{1,20}(?<type>[A-Z]\w{2,40})[ \t]{1,20}(?:\S[^\t]{0,60}?(?: {2,}|\t+)){0,2}(?:Error syncing pod, skipping: )?(?<message>\S.{3,600})/,
        // Another event says why the container is in this state.
        (draft) => (/^(?:Error: \w+$|Back-off )/.test(draft.message) ? { ...draft, weight: WEIGHT.weak } : draft),
      ],
      [
        new RegExp(
          String.raw`^\s{0,40}(?:Reason:\s+|Error: |\S{1,120}\s+\d{1,3}\/\d{1,3}\s+(?:Init:)?)(?<type>${STATES})\b`,
        ),
        '$<type>',
      ],
    ],
  },
]
