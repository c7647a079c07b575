import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { NEXT_LINE } from './shared.ts'

/** States of a failed container. */
const STATES =
  'CrashLoopBackOff|ImagePullBackOff|ErrImagePull|ErrImageNeverPull|InvalidImageName|CreateContainerConfigError|CreateContainerError|RunContainerError|OOMKilled|ContainerCannotRun'
const EVENT = String.raw`^(?:[\s*]{0,40}|.{1,300}?(?: {2}|\t))Warning[ \t]{1,20}(?<type>[A-Z]\w{2,40})[ \t]{1,20}(?:\S[^\t]{0,60}?(?: {2,}|\t+)){0,2}(?:Error syncing pod, skipping: )?`

/** Docker, runc, Kubernetes and Helm. */
export const containers: readonly ToolRules[] = [
  {
    names: 'docker-compose compose',
    family: 'docker',
    errors: [
      {
        pattern:
          /^(?:ERROR: |validating \S{1,300}: |error: )?(?<message>(?:service "?[\w.-]{1,80}"? (?:depends on|refers to|has neither)|(?:(?!\S{1,200}\.proto:)\S{1,200} )?(?:services|volumes|networks|secrets)\.\w\S{0,200} |(?:\(root\) )?[Aa]dditional propert|no configuration file provided|required variable \S{1,80} is missing|dependency failed to start|no such service|Unsupported config option|Version in "|The Compose file).{0,400})/,
        example: 'dependency failed to start: container shop-db-1 is unhealthy',
      },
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
      {
        pattern:
          /(?<message>(?:process "|The command '|executor failed running \[).{1,600}(?:did not complete successfully|returned a non-zero code|: exit code).{0,60})$/,
        example: "The command '/bin/sh -c b' returned a non-zero code: 1",
      },
      {
        pattern: /^Error: (?<message>building at STEP ".{1,600}): while running runtime: exit status \d{1,3}$/,
        example: 'Error: building at STEP "RUN b": while running runtime: exit status 1',
      },
      // A RUN instruction may be of any length.
      {
        pattern: /(?<message>(?:process "|The command '|executor failed running \[)\/bin\/(?:ba)?sh .{600})/,
        example: `process "/bin/sh -c ${'make && '.repeat(80)}`,
      },
    ],
    errors: [
      {
        pattern:
          /Cannot connect to the Docker daemon|\/\/\.\/pipe\/docker\w{0,30}: The system cannot find|[Tt]he docker daemon is not running/,
        message: 'Cannot connect to the Docker daemon',
        example: 'Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?',
      },
      {
        pattern: /(?:^|: |Got )permission denied while trying to connect to the Docker daemon/,
        message: 'permission denied while trying to connect to the Docker daemon',
        example:
          'permission denied while trying to connect to the Docker daemon socket at unix:///var/run/docker.sock',
      },

      {
        pattern:
          /^(?:docker: )?(?:'(?<name>[^']{1,100})' is not a docker command|unknown (?:docker )?command: "?(?:docker )?(?<name>[\w-]{1,60}))/,
        message: "is not a docker command: '$<name>'",
        example: 'docker: unknown command: docker imge',
      },
      {
        pattern: /^(?:[\w./ -]{0,80}: |.{0,40} )?Error response from daemon: (?<message>.{3,800})/,
        example: 'Error response from daemon: Bind for 0.0.0.0:5432 failed: port is already allocated',
      },
      {
        pattern: /^(?:#\d{1,4} )?(?:ERROR: |error: )?(?:failed to build: )?(?<message>failed to solve.{3,800})/,
        read: [{ above: 30, pattern: /^(?<file>\S{1,200}):(?<line>\d{1,6})$/ }],
        example: 'ERROR: failed to solve: target stage "bake" could not be found',
      },
      {
        pattern:
          /^(?:ERROR: |failed to solve: )?(?<message>(?:Error: )?(?:[Dd]ockerfile parse error|(?:COPY|ADD) failed|unable to prepare context|failed to read dockerfile|failed to build: ).{1,400})/,
        example:
          'unable to prepare context: unable to evaluate symlinks in Dockerfile path: lstat /srv/shop/k/Dockerfile: no such file or directory',
      },

      {
        pattern: /^(?<message>(?:toomanyrequests|denied): .{3,400})/,
        example: 'denied: the repository shop does not exist',
      },
      {
        pattern: /^standard_init_linux\.go:\d+: exec user process caused "(?<why>.{3,200})"$/,
        message: 'exec user process caused: $<why>',
        example: 'standard_init_linux.go:190: exec user process caused "exec format error"',
      },
      {
        pattern: /^(?<message>manifest for \S{1,300} not found.{0,200}|pull access denied for .{1,400})/,
        example: 'pull access denied for tea, repository does not exist',
      },
      {
        pattern:
          /^(?:standard_init_linux\.go:\d+: )?(?<message>exec (?:user process caused:?|(?!error:)\S{1,200}:) .{3,200})/,
        example: 'standard_init_linux.go:228: exec user process caused: exec format error',
      },
    ],
  },
  {
    names: 'helm',
    standalone: 'helm',
    family: 'kubernetes',
    errors: [
      {
        pattern:
          /^(?:Error: )?(?:(?:INSTALLATION|UPGRADE) FAILED: )?(?:template|parse error at|execution error at)(?:: | \()(?<file>[^\s:]{1,300}):(?<line>\d{1,7})(?::\d{1,7})?\)?:? (?:executing "[^"]{1,300}" at <.{1,200}?>: )?(?<message>.{3,600})/,
        example:
          'Error: template: shop/templates/deployment.yaml:14:28: executing "shop/templates/deployment.yaml" at <.Values.image.tag>: nil pointer evaluating interface {}.tag',
      },
      // Since Helm 4, the location, the expression and the reason are on separate lines.
      {
        pattern:
          /^(?:Error: (?:\w+ FAILED: )?|\[ERROR\] templates\/: )(?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,7}$/,
        only: [{ last: true, after: /^ {2}executing "/, pattern: NEXT_LINE.pattern }],
        unfinished: true,
        example:
          'Error: c/templates/service.yaml:16:15\n  executing "c/templates/service.yaml" at <.Values.db.host>:\n    nil pointer evaluating interface {}.host',
      },
      {
        pattern: /^Error: \w{1,20} FAILED: .{0,200}\d errors? occurred:$/,
        only: [{ below: 1, pattern: /^\s*\* (?<message>.*)/ }],
        example:
          'Error: INSTALLATION FAILED: 1 error occurred:\n\t* exceeded quota: the namespace allows no more pods',
      },
      {
        pattern:
          /^Error: (?:(?:INSTALLATION|UPGRADE|ROLLBACK|UNINSTALL(?:ATION)?) FAILED: )(?:failed to create resource: )?(?<message>.{3,800})/,
        example: 'Error: INSTALLATION FAILED: cannot re-use a name that is still in use',
      },
      {
        pattern:
          /^Error: (?<message>(?:chart |Chart\.yaml|template: |YAML parse error|parse error at|execution error at|failed to (?:download "|(?:parse|download|fetch|load|create|render|install)(?=.{0,300}(?:[Cc]hart|values|CRD|resource|\.tgz)))|repo(?:sitory)? |no repositories|release: |release "|query: |values don't meet|cannot re-use|unable to build kubernetes objects|Kubernetes cluster unreachable|rendered manifests contain|path "|non-absolute URLs|looks like "|found in Chart|could not find (?:protocol handler|template|tiller|a ready tiller)|plugin "|[Aa]n error occurred while checking for chart dependencies|"helm \w+" requires|another operation|UPGRADE).{0,800})/,
        example:
          'Error: YAML parse error on shop/templates/service.yaml: error converting YAML to JSON: yaml: line 9: mapping values are not allowed in this context',
      },
    ],
  },
  {
    names: 'kubectl kubernetes k8s minikube kind kubelet',
    standalone: 'kubectl',
    runsOthers: 'exec logs run debug attach',
    family: 'kubernetes',
    errors: [
      // A short error needs the operation that failed.
      {
        pattern: /"(?!Unhandled)(?<what>[^"]{1,120})"(?: \w{1,40}="[^"]{0,200}"){0,6} err="(?<why>[^" ]{3,40})"/,
        message: '$<what>: $<why>',
        example: '"Failed to sync pod" pod="a/b" err="EOF"',
      },
      {
        pattern:
          /^(?:[EF]\d{4} [\d:.]{8,16} +\d{1,8} [\w.]{1,40}:\d{1,5}\] )?"(?!Unhandled)(?<operation>[^"]{1,120})"(?: \w{1,40}="[^"]{0,200}"){0,6} err="(?<message>.{3,600}?)"(?: \w{1,40}=.{0,300})?$/,
        escaped: true,
        example: '"command failed" err="required flag(s) \\"replicas\\" not set"',
      },
      {
        pattern: /^\s*\[ERROR [A-Z][\w.-]{1,100}\]: (?<message>.{3,600})/,
        tool: 'kubeadm',
        example: '\t[ERROR CRI]: container runtime is not running',
      },
      {
        pattern:
          /^(?:\S{1,60}: )?Error from server(?: \((?<type>\w{1,40})\))?: (?:error when \w{1,20} "[^"]{1,200}": )?(?<message>.{3,600})/,
        example: 'Error from server (NotFound): pods "api-7c9d" not found',
      },
      {
        pattern:
          /^(?:error: )?(?<message>(?:The connection to the server .{1,200} was refused|Unable to connect to the server: |You must be logged in to the server).{0,400})/,
        example: 'The connection to the server localhost:8080 was refused - did you specify the right host or port?',
      },
      {
        pattern:
          /^(?:[Ee]rror(?: in configuration)?: )?(?:context was not found for specified context: |no context exists with the name: |context (?=.* does not exist)|cannot locate context )"?(?<name>[\w.@:/-]{1,120}?)"?(?: does not exist)?$/,
        message: "no such context: '$<name>'",
        example: 'Error in configuration: context was not found for specified context: prod',
      },
      {
        pattern: /^(?:\* )?The (?<kind>[A-Z]\w{1,60}) "[^"\n]{1,200}" is invalid:(?<message>.{0,600})/,
        message: '$<kind> is invalid: $<message>',
        read: [{ below: 1, pattern: /^\* (?!The )(?<message>.*)/ }],
        example: 'The Job "a" is invalid:\n* spec.selector: Required value',
      },
      {
        pattern:
          /^error: (?<message>(?:error (?:parsing|validating|converting|executing|reading|loading|when|upgrading)|unable to (?:recognize|read|upgrade|forward|load|find|decode|match|connect|retrieve)|resource mapping not found|no matches for kind|the server doesn't have|Required resource not|the path "|no objects passed|no current context|must specify|timed out waiting|You must (?:provide|specify|be logged)|exactly one|one or more|a container name must be|container \S{1,80} (?:is not valid|not found)|cannot (?:exec|attach|delete|set|use)|pod\b|pods? "|deployment "|arguments in resource|there is no need|no kind "|stat \S|selector|expected '|TYPE\/NAME|source and destination|lost connection|Internal error|'[\w./=-]{1,80}' already has a value|accumulating resources|at least one).{0,600})/,
        example: 'error: error reading lib/billing.jar; zip END header not found',
      },
      // A row of an event table. Another event says why a container is in its state.
      {
        pattern: new RegExp(String.raw`${EVENT}(?<message>Error: \w+$|Back-off .{1,600})`),
        rank: WEIGHT.weak,
        example: '  Warning  BackOff  5s  kubelet  Back-off restarting failed container',
      },
      {
        pattern: new RegExp(String.raw`${EVENT}(?<message>\S.{3,600})`),
        example: '  Warning  Failed     44s   kubelet   Failed to pull image "api:1.2": not found',
      },
      {
        pattern: new RegExp(
          String.raw`^\s{0,40}(?:Reason:\s+|Error: |\S{1,120}\s+\d{1,3}\/\d{1,3}\s+(?:Init:)?)(?<type>${STATES})\b`,
        ),
        message: '$<type>',
        example: 'api-5d4f8c7b9-x2k4q   0/1     CrashLoopBackOff   7 (12s ago)   11m',
      },
    ],
  },
]
