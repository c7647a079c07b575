import { homedir } from 'node:os'
import { sep } from 'node:path'
import { shellWord } from '../common/index.ts'
import { relativePath } from '../common/files/index.ts'
import { redact, redactOutput, riskOf } from '../privacy/safety/index.ts'
import { findRoot, resolveProjectLinks } from '../repository/index.ts'

/* Decides which commands may be a part of a fix, and which of them others may repeat. */

export interface Command {
  readonly command: string
  readonly cwd: string
}

/** Start and end of a command, milliseconds since 1970. */
export interface Period {
  readonly from: number
  readonly to: number
  /** The agent's session in which it ran, and for a subagent its id in a second line. None for a person's command. */
  readonly session?: string | undefined
  /** True if it may have failed unseen: it went on in the background, or a pipe hid its exit code. */
  readonly isUnfinished?: boolean | undefined
  /** True if a package manager says in its output that all was installed already. */
  readonly isUpToDate?: boolean | undefined
  /** True if the node got its event after the agent had gone on, so neither its time nor its files are known. */
  readonly isLate?: boolean | undefined
}

/** A command that succeeded between the failure and the success. */
export interface Step extends Period {
  readonly command: string
  /** False for a command that may have helped, but that others must not repeat. */
  readonly isRepeatable: boolean
  /** True if this step changed nothing, or is no usual fix for the error, which may have gone away by itself. */
  readonly isChance?: boolean
  /** True if the same error came again after it, or if it ended the failure of another command. */
  isSpent?: boolean
}

/** Matches a command that has one of these words. */
const commandWith = (...words: readonly string[]): RegExp =>
  new RegExp(String.raw`(?:^|[\s/:])(?:${words.join('|')})\b`)
/** Commands that only check the project. */
const CHECKS = commandWith(
  'tests?|test[A-Z]\\w*|e2e|verify|pytest|jest|vitest|mocha|cypress|rspec|phpunit|nextest|ctest|tox',
  'unittest|nox|coverage (?:run|report|html|xml)|py_compile|compileall|org\\.junit\\.(?:runner|platform)',
  'analyze|validate|check|type-?check|flake8|mypy|pyright|tsc|clippy|vet|status',
)
/** Formatters and linters. They rewrite the file that was just edited, so what they write counts as that edit. */
const FORMATS = commandWith(
  '\\w*lint|ruff|pre-commit|fmt|format|(?<=run |cargo |fixer )fix(?!\\S)|prettier|biome|dprint|black|isort',
  '(?:go|rust|ox|sh)fmt|goimports|clang-format|rubocop|pint|spotless\\w*',
)
/** Commands whose arguments may be named like a check: `pip install pytest`, `chmod +x test.sh`. */
const PREPARES =
  /^(?:sudo )?(?:(?:chmod|cp|ln|mkdir|touch|tar|g?unzip|dos2unix|createdb|protoc) |(?:[\w./][\w./-]* |-[my] ){1,3}(?:install\b|(?:add|i|generate|loaddata|submodule update) )|(?:\S+ -m |uv |\S*\/)?(?:pip3?|uv|poetry|pdm|pipenv)(?: -q)?[ -](?:(?:un)?install|remove|sync|compile) )/
/** Tasks that set up what checks need: `npm run db:test:prepare`, `make test-fixtures`. */
const SETS_UP =
  /^(?:(?:npm|pnpm|yarn|bun)(?: run)?|make|just|task|(?:bundle exec |bin\/)?(?:rails|rake)) (?:\w+[:-])*(?:prepare|setup|migrate|seed|fixtures|up)(?:[:-]\w+)*$/
/** Converts the settings of a checker to its new version. */
const MIGRATES = /\b(?:golangci-lint|biome) migrate\b/
/** Cmdlets of PowerShell that only look at files. */
export const READING_CMDLET = String.raw`\b(?:Get-(?:ChildItem|Command|Content|Item|Location)|(?:Resolve|Test)-Path|(?:Measure|Select|Sort|Where)-Object|Select-String|Format-(?:Hex|List|Table)|Write-(?:Host|Output)|Out-String|Import-Csv)\b`
/** Commands that investigate the failure or commit the work. They contain private text, and seldom fix anything. */
const INVESTIGATES = new RegExp(
  [
    String.raw`^git (?:add|branch|(?:checkout|switch)(?: -q)? (?:-[bc]|--create)|commit|push|show-ref|for-each-ref|ls-remote|merge-tree|tag|config (?:.*--(?:get|list)|[\w.]+$))`,
    String.raw`^gh (?:api|pr|issue|run|search|repo set-default|\w+ (?:view|list))\b|^command -v |^/tmp/`,
    String.raw`^[\w.-]+ (?:list|show|info|print)(?:-\w+)?(?!\S)| --(?:body|title|message|description)[ =]`,
    // Parts of a PowerShell script mean nothing alone.
    String.raw`(?:^\(?|\| )(?:${READING_CMDLET}|Get-\w|Test-(?:Net)?Connection)`,
    String.raw`^(?:\$(?!env:)\w+ ?[-+=.]|\[[\w.]+\]|\}|(?:if|foreach) ?\(|try ?\{)|^Invoke-(?:RestMethod|WebRequest) (?!.*-OutFile)`,
    String.raw`^go build(?: -tags[ =]\S+)? \S*\.\.\.$|^(?:ba|z|fi)?sh -n |^nc -\w*z`,
    String.raw`^(?:npm|pnpm|yarn) (?:view |info |outdated|audit$)|^kubectl (?:get|describe|logs) | dependency:tree| -version$`,
    String.raw`\bgradlew?(?: -\S+)* (?:\S*:)?(?:help|tasks|projects|properties|dependencies|dependencyInsight)(?!\S)|\bmvnw? .*help:`,
    String.raw`\bmvnw? .*(?:dependency:(?:list|build-classpath)(?!.*outputFile)|versions:display-|flyway:info)`,
    String.raw`^(?:javap|jdeps|jps|jstack|jar (?:-?t[vf]*|-?[vf]+t[vf]*)|keytool -(?:list|printcert)|sdk current|update-alternatives --(?:display|query))(?!\S)`,
    String.raw`^(?:\S+ -m |uv |\S*/)?(?:pipdeptree|pip3? (?:freeze|index|debug|config debug|cache (?:dir|info))|pyenv (?:versions?|which))(?!\S)`,
    String.raw`\bpython[\d.]* (?:-m (?:site|sysconfig|pydoc|pdb|json\.tool)|manage\.py (?:diffsettings|sqlmigrate|migrate --plan))(?!\S)`,
    String.raw`^curl\b(?!.*(?: -\w*[doOTX]| --(?:data|output|request)|\| ?(?:sudo|tar|\w*sh)\b))|["'](?:select |\\d)|[ "']\.(?:schema|tables)\b| showmigrations\b`,
    String.raw` (?:--(?:help|check|explain|dry-run|list[\w-]*)|-fsyntax-only)(?!\S)|^php -(?:[ilmr]|-ini)\b`,
    String.raw`^(?:bundle|cargo|composer|gem|conda|(?:micro)?mamba) (?:search|outdated|diagnose|doctor|platform|repoquery|why-not)\b`,
    String.raw`^(?:conda|(?:micro)?mamba|rustup) \w+ (?:list|--show)\b|^bundle (?:env|config)$|^composer config -l\b| artisan \w+:list\b`,
    String.raw`^R(?:script)? (?:CMD config|(?:-\S+ )*-e ["'](?!.*install[._])(?:library\([\w.]+\);? ?)*(?:["']|(?:sessionInfo|packageVersion|\.libPaths|installed\.packages|print|cat|Sys\.getenv|R\.version|renv::status)\b))`,
    String.raw`^cmake (?:-L[AH]*|--system-information)(?!\S)|^\S+ --?print-|^git (?:submodule$|worktree (?!prune|repair))`,
    String.raw`\b(?:python[\d.]*|node|bun|ruby|tsx) (?:-[cep] |/tmp/|\S*\b(?:debug|repro|scratch)\w*\.)`,
  ].join('|'),
  'i',
)
/** A sentence as an argument, such as a comment on a ticket. */
const SENTENCE = /["'][A-Z][a-z]+:?(?: [a-z][\w,.-]*){3}/
/** Readiness checks use the network but change nothing. They often follow the command that starts a service. */
const READINESS = /^pg_isready\b/
/** One command of a line. */
const PART = /(?:'[^']*'|"[^"]*"|[^;&\n]|(?<!&)&(?!&))+/g
/** The shell's operator that starts a command in the background. */
const IN_BACKGROUND = /(?<![&|])&(?![^\s)])/
/** Commands that edit files. Their effect is visible in the diff. */
const EDITS =
  /^\s*(?:sed|tee|echo|cat|printf|perl|patch|(?:git )?mv|ed|awk)\b|\bxargs (?:-\S+ )*(?:sed|perl) |(?:[;&]|\bdo|-exec) (?:sed|perl) -\w*i|[^-=0-9&](?<!<secret)>(?![=\d])\s*[^&\s]|<<|\b(?:(?:Set|Add)-Content|Out-File)\b|::WriteAll/
/** Output that is discarded, or written to a log. */
const LOGGED = /[\d&]?>>? ?(?:\/dev\/null|[\w./-]+\.log\b)/g
export const SWITCHES =
  /\bgit\s+(?:-\S+\s+)*(?:checkout|switch|pull|merge|rebase|reset|stash|restore|revert|cherry-pick|am|apply)(?![\w-])(?! (?:list|show)\b|(?: -q)? (?:-[bc]|--create) ["']?[\w./-]+["']?(?: 2>&1)?(?:$|;| &&))/
/** Commands with the name of one person, the id of one process or container, or the choice of a cluster or workspace. */
const PERSONAL =
  /\bgit\s+config\b.*\suser\.\w+\s|\bkill\s+(?:-\w+\s+)?\d|\b(?:docker|podman)\s+\w+\s+[\da-f]{12,64}\b| (?:createsuperuser|changepassword|use-context)\b|\b(?:terraform|tofu) (?:-\S+ )?workspace (?:new|select) /

/** Commands that replace a check of a package, which may only hide its failure. */
const SILENCES = /\bpkg set ['"]?scripts\.(?:(?:test|lint|check)\b|[\w:-]+=['"]?(?:true|echo|exit 0|:)(?!\w))/

/** Commands that publish something or act on another machine. Repeating them does not repair a colleague's project. */
const PUBLISHES =
  /\b(?:(?:npm|pnpm|yarn|bun|cargo|poetry|uv|pub) publish|twine upload|(?:docker|podman|gem) push|gh (?:release create|workflow run|secret set))\b|(?:^|[;&|] *)(?:ssh|scp) |(?<!migrate)[ :]deploy(?![\w./-])|\b(?:gradlew?|mvnw?) (?:.*[ :])?(?:publish|release:(?:prepare|perform)|jib(?::build)?)(?!\S)/
/** Commands that change a project's infrastructure. The same line in another project changes something else. */
const PROVISIONS =
  /\b(?:terraform|tofu|terragrunt) (?:-\S+ |run-all )?(?:apply|destroy|import)\b|\bpulumi up\b|\bansible-playbook (?!.*--(?:syntax-)?check\b)/
/** Commands that change a cluster. They may be a step, such as installing a CRD, but are no check. */
const CHANGES_CLUSTER =
  /\b(?:helm (?:install|upgrade)|kubectl (?:-\S+ \S+ )*(?:apply|create|delete|patch)) (?!.*--dry-run)/
/** Options and settings that turn a protection off: of TLS, against install scripts, or of Terraform's state. */
const UNPROTECTS =
  /\b(?:strict-?ssl|ssl_?verify)[ =]false|--(?:insecure|trusted-host|no-check-certificate)\b|\bdangerously-?allow|-(?:force-copy|lock=false)\b/i
/** Commands that record or send the work. They hold private text, and do not check a fix. */
const RECORDS = /\bgit (?:-C \S+ )?(?:commit|push)\b|\bgh \w+ (?:create|comment|edit|merge)\b/

/** An argument or a value with both cases and several digits. */
const GENERATED_WORD = /[ ='"@](?=\w*[a-z])(?=\w*[A-Z])(?=(?:[A-Za-z]*\d){2})[A-Za-z\d]{8,}(?![^\s'"])/
/** Returns whether a line has a word that may be a password, although nothing names it as one. */
export const mayHavePassword = (line: string): boolean =>
  GENERATED_WORD.test(line) || redactOutput(line).text !== redact(line).text
/** Texts that a command stores in a database or sends as JSON, which may be about people. */
const RECORD = /\b(?:values ?\(|update \S+ set ).*['"].|\s(?:-d|--data\S*|--json) ['"][[{].*": ?\\?"/i

/** Returns whether a colleague can run a command to check a fix. */
export const isCheck = (command: string): boolean =>
  !command.includes('\n') &&
  ![PUBLISHES, PROVISIONS, CHANGES_CLUSTER, RECORDS, UNPROTECTS].some((form) => form.test(command)) &&
  !mayHoldSecret(command) &&
  !hasPersonalPath(command)

/** Files and folders that tools regenerate, or anything inside them. */
export const GENERATED =
  /^(?:[\w-]+\/)*(?:node_modules|dist|build|target|_build|cmake-build-\w+|CMakeFiles|CMakeCache\.txt|[\w*-]+\.o|__pycache__|[\w.-]+\.tsbuildinfo|\.?venv|\.(?:next|nuxt|angular|vite|svelte-kit|turbo|gradle|(?:[a-z]+[-_])?cache))(?:\/(?!\.\.)[\w.@-]+)*\/?$/
const REMOVES = /^rm(?:\s+-[rRfv-]+)*\s+(.+)$/
/** Temporary folders of Linux and macOS, and anything inside them. */
export const TEMPORARY = /^(?:(?:\/private)?\/(?:tmp|var\/tmp|var\/folders)|\$\{?TMPDIR\}?)(?:\/|$)/
const SOURCE_EXTENSION = String.raw`\.(?:[cm]?[jt]sx?|py|rb|php|go|rs|java|kt|vue|[ch](?:pp)?|R|sh|sql)`
/** Files that an agent writes to try something, and source code, whose removal is visible in the diff. */
const SCRATCH = new RegExp(
  [
    TEMPORARY.source,
    String.raw`(?:${SOURCE_EXTENSION}|\.(?:md|txt|html|png|log|out|tmp|bak|backup|orig|pyc|class))$`,
    String.raw`(?:^|[/_-])(?:te?mp|debug|scratch|repro|try|test|output|coverage)(?:[_-][\w-]{1,40}|\d*)(?:\.(?:json|ya?ml|csv)|/)?$`,
  ].join('|'),
)

const isScratch = (path: string): boolean => SCRATCH.test(path.replaceAll(/["']/g, ''))

/** `NAME=value` before a command or after `export`. */
const VARIABLE = /(?<!\S)([A-Za-z_]\w*)=("[^"]*"|'[^']*'|\S*)/g
const ASSIGNS = new RegExp(String.raw`^(?:(?:export|env|sudo) +|${VARIABLE.source} *)+`)
/** A command that sets a variable for the rest of the line. */
const SETS_VARIABLE = new RegExp(String.raw`^(?:export |set "?\w+=|${VARIABLE.source}$)`)
/** Variables that only change what is printed. */
export const OUTPUT_VARIABLES =
  /^(?:CI|TERM|COLUMNS|PYTHONUNBUFFERED)$|DEBUG|VERBOSE|TRACE|COLOR|PAGER|(?:^|_)LOG(?:_?LEVEL)?$/
/** Variables of build tools and runtimes. The value of any other may be a secret, unless it is on or off. */
const TOOL_VARIABLES =
  /^(?:[A-Z]+_ENV|NODE_(?:OPTIONS|PATH)|DEBIAN_FRONTEND|PYTHON(?:PATH|IOENCODING)|GO(?:OS|ARCH|TOOLCHAIN|111MODULE)|(?:C|CXX|CPP|LD|GO|RUST)FLAGS|CC|CXX|JAVA_HOME|LANG|LC_ALL|TZ|DOCKER_DEFAULT_PLATFORM)$/
const PLAIN_VALUE = /^["']?[\w./=:+, -]{1,100}["']?$/
const ON_OR_OFF = /^(?:0|1|true|false)$/i
/** Variables that turn a check off, which hides an error. */
const SKIPS = /SKIP|IGNORE|VERIFY|INSECURE|UNSAFE|UNAUTHORIZED|FORCE|HUSKY|BREAK/i

const ABOUT_LOGIN =
  /(?<![a-z])(?:log-?in|sign-?in|auth|pass(?:w|\b)|secret|token|credential|(?:api-?)?key\b|licen[cs]e)/i
/** Commands that store the login of a package registry. */
const STORES_LOGIN = new RegExp(
  [
    String.raw`\b(?:composer|poetry) config .*\b(?:http-basic|bearer|pypi-token)\.|\bcargo login (?:--registry[ =]\S+ )?[^\s-]`,
    String.raw`\byarn config set .*npmAuth`,
    String.raw`\bbundle config (?:set )?(?:--\w+ )?(?!(?:build|mirror|local|path)\.)[^\s.]+\.\S+ \S`,
  ].join('|'),
)
/** Commands that write a text from their arguments into a file, which may be `.env`. */
const WRITES_TEXT = new RegExp(
  [
    String.raw`\b(?:g?sed|perl|ruby|g?awk|yq)(?: [^\s&;]+){0,6}? (?:-[aEnprz0]{0,3}i[ .'"e]|--in-?place)`,
    String.raw`(?:^|[;&|(] ?|sudo )(?:sd|ex|n?vim?|crudini) |\bdotenvx? set `,
    String.raw`\b(?:echo|printf|sed|jq) (?:'[^']*'|"[^"]*"|[^'";&\n])*?(?:(?<![-=\d])>|\| *(?:sudo )?(?:sponge|tee(?! \S+\.log))\b)`,
  ].join('|'),
)
const writesText = (line: string): boolean => WRITES_TEXT.test(line.replaceAll(LOGGED, ''))
/** Package installations, which are exempt because package names contain words such as "auth" too. */
export const INSTALLS = /^(?:\S+ ){1,3}(?:install|add|i) [\w@/.=<>^~ -]+$/
/**
 * A password-like argument: it mixes letters with digits or symbols, or starts with a capital, and is not a path,
 * host, version or region.
 */
const RANDOM_WORD =
  /[\s='"](?![a-z-]+-\d\b)(?=[A-Z][a-z]|[^\s./]*[\d!#%*])(?=[^\s./]*[A-Za-z])[^\s./='"-][^\s./='"]{7,}(?![^\s'"])/

type Use = 'none' | 'repeatable' | 'unrepeatable'

/** Characters that separate the parts of a path on this system, for a pattern. */
const SLASHES = `/${RegExp.escape(sep)}`

/** Returns a pattern for a path. On Windows it matches `C:\a`, `c:/a`, and the `/c/a` of Git Bash. */
const pathPattern = (path: string): string =>
  path
    .split(sep)
    .map((part, at) => (at === 0 && part[1] === ':' ? `(?i:${part}|/${part[0]})` : RegExp.escape(part)))
    .join(`[${SLASHES}]`)

/** Returns a command with relative paths for the files of its project, so that it works in other clones. */
export function inAnyClone({ command, cwd }: Command, root: string): string {
  // After `cd` and in a link, a relative path means something else.
  if (/\b(?:cd|ln) /.test(command)) return command
  const spellings = [root, withTilde(root), withTilde(root).replace(/^~/, '$HOME')].map(pathPattern).join('|')
  const paths = new RegExp(
    String.raw`(?<=^|[\s='"])(?:${spellings})([${SLASHES}][\w.${SLASHES}@-]*)?(?![\w./@-])`,
    'g',
  )
  return command
    .replaceAll(paths, (_, path = '') => `./${relativePath(cwd, root + path)}`.replace(/^\.\/(?=\.\.(?:\/|$))/, ''))
    .replaceAll('git -C ./ ', 'git ')
}

const READIES =
  /install|\b(?:add|i|ci|up|rm|cp)\b|dep|build|compile|gen|schema|migrat|seed|fixture|load|sync|update|set-?up|reset|init|prepare|config|create|clea[nr]|flush|fix|start|serve|db/i
/** Git depends on servers, locks and signing agents, which come back by themselves. */
const OF_GIT = /^(?:git|gh) /

/** Errors that may go away by themselves, each with the commands that can end it all the same. */
const BY_CHANCE: readonly (readonly [error: RegExp, remedy: RegExp])[] = [
  // A time-out needs a service, a setting or another version.
  [
    /\b(?:timed out|Timeout(?:Error|Exception)(?!['"])|timeout (?:of )?\d+ ?m?s|i\/o timeout|deadline exceeded|ETIMEDOUT|ECONNRESET|EAI_AGAIN|connection reset|socket hang up|temporary failure|too many requests|bad gateway|service unavailable|did not (?:answer|respond))\b/i,
    /\b(?:(?:re)?start|up|setup|serve|server|service|systemctl|docker|podman|kubectl|config|export|env)\b|timeout|proxy|registry|index-url|mirror|vpn|dns|\w(?:@[v^~]?|==)\d/i,
  ],
  // An assertion may be flaky, and needs a command that prepares something.
  [/\bassert|\bexpect(?:ed)?\b.*\b(?:to|got|but|received)|\bwant\b/i, READIES],
]
const ONLY_INSTALLS = /^(?:(?:npm|pnpm|yarn) (?:install|i)|yarn)$/
/** Errors that an installation may end although it adds no package: it also writes the lockfile, and links programs. */
const ABOUT_PACKAGES = /lock|package|module|depend|install|import|resolve|not found|not recognized|ENOENT/i
/** `tsc` is a check, unless the error is about the files that it emits. */
const EMITS = /^(?:npx |bunx |yarn |pnpm (?:exec )?)?tsc(?: -[bp]| --build| --project| --force| [\w.][\w./-]*)*$/
const NOT_BUILT = /cannot find .*\b(?:dist|build|out)\/|has not been built|failed to resolve entry/i

/** The rest of a line that repeats the failed command, with options or before a further command. */
const AFTER_RERUN = /^(?: -\S*)+$|^ && /
const MAKES_TEMPORARY = /^mkdir (?:-p )?\/tmp\/(\S+)$/

/** Returns a command as a step if it may be a part of a fix, in a form that works in the folder of the failure. */
export function stepsIn(
  { problem = '', ran, root }: { readonly problem?: string; readonly ran: Command; readonly root: string },
  line: Command,
  period: Period,
): readonly Step[] {
  const isRerun = line.cwd === ran.cwd && line.command.startsWith(ran.command)
  if (isRerun && AFTER_RERUN.test(line.command.slice(ran.command.length))) return []
  const command = inAnyClone(line, root)
  const use = EMITS.test(command) && NOT_BUILT.test(problem) ? 'repeatable' : useOf(command)
  if (use === 'none' || !problem.includes(MAKES_TEMPORARY.exec(command)?.[1] ?? '')) return []
  const path = relativePath(ran.cwd, line.cwd)
  const inFolder = path === '' || command.startsWith('export ') ? command : `(cd ${shellWord(path)} && ${command})`
  const isUnfinished = period.isUnfinished || IN_BACKGROUND.test(command)
  const isIdle = period.isUpToDate && ONLY_INSTALLS.test(command) && !ABOUT_PACKAGES.test(problem)
  const isBeside =
    OF_GIT.test(ran.command) && !OF_GIT.test(command) && !READIES.test(command.replaceAll(/"[^"]*"/g, ''))
  const isUnlikely = isBeside || BY_CHANCE.some(([error, remedy]) => error.test(problem) && !remedy.test(command))
  const isChance = isIdle || (isUnlikely && !isUnfinished)
  return [{ command: inFolder, isRepeatable: use === 'repeatable', isChance, ...period, isUnfinished }]
}

/** Returns the last argument of a command that is not an option. */
export const lastArgumentOf = (command: string): string | undefined =>
  command.match(/(?<![^\s(])[^-\s(][^\s)]*/g)?.at(-1)

/** Returns whether a command edits files. */
export const isEditing = (command: string): boolean =>
  EDITS.test(withoutMessages(command).replaceAll(LOGGED, '')) && riskOf(command) !== 'none'

/** Returns whether a command does what a person does in an editor: it edits, formats or deletes files, and is no step. */
export const isHandEdit = (command: string): boolean =>
  isEditing(command) || ((REMOVES.test(command) || FORMATS.test(command)) && useOf(command) === 'none')

/** Replaces the texts that agents pass to `git commit` and `gh` as `"$(cat <<EOF …)"`. */
const withoutMessages = (command: string): string =>
  command.replaceAll(/"\$\(cat <<["']?(\w+)["']?\n[\s\S]*?\n\1\n\s*\)"/g, '""')

const HEREDOC_BODY = /(<<-? ?["']?(\w+)\b[^\n]*)\n[\s\S]*?\n[^\S\n]*\2$/gm

/** Parts of an editing line that are not steps: loops, conditions, and making the folder of a new file. */
const AROUND_EDIT = /^(?:for|while|do|done|if|then|else|fi|mkdir)\b/
const SOURCE_FILE = new RegExp(String.raw`(?<=[ >])[\w./-]+${SOURCE_EXTENSION}(?![\w.])`, 'g')
/** An edit of a file in the home folder, `/etc` or `node_modules`. The file follows `>` or `mv`, or is the last argument. */
const EDITS_OUTSIDE =
  /(?:>|^mv) *["']?(?:~|\/etc|[\w$@./-]*node_modules)\/|(?<!-path) ["']?(?:~|\/etc|[\w$@./-]*node_modules)\/\S*(?: <<.*)?$/

/**
 * Returns whether the project's diff shows everything that an editing line changed. It does not if the line edits a file
 * outside the project, or also runs a step. Running a script that the line has just edited is an experiment, not a step.
 */
function isCoveredByDiff(command: string): boolean {
  const line = withTilde(command.replaceAll(HEREDOC_BODY, '$1').replaceAll(LOGGED, ''))
  const parts = (line.match(PART) ?? []).map((part) => part.trim())
  const scripts = parts.filter(isEditing).flatMap((part) => part.match(SOURCE_FILE) ?? [])
  return parts.every((part) => {
    if (isEditing(part)) return !EDITS_OUTSIDE.test(part)
    if (AROUND_EDIT.test(part) || scripts.some((script) => part.includes(script))) return true
    return ['none', 'aside'].includes(useOfPart(part))
  })
}

/** Replaces each spelling of the user's home folder by `~`. */
const withTilde = (command: string): string =>
  command.replaceAll(
    new RegExp(String.raw`(?:\$HOME|\$\{HOME\}|(?<![\w.:])${pathPattern(homedir())})"?(?=[${SLASHES}])`, 'g'),
    '~',
  )

/** Returns whether a command names a path in the home folder, other than in a hidden or well-known folder of a tool. */
const hasPersonalPath = (command: string): boolean =>
  /~[/\\](?!\.|(?:go|bin|Library|R|\w*(?:conda|mamba|forge)\d?)(?![\w-]))/.test(withTilde(command))

function useOf(line: string): Use {
  const command = withoutMessages(line).replaceAll(
    /\bgit (?:(?:-C \S+|-c [\w.]+=(?:"[^"]*"|\S*)|--no-pager) )+/g,
    'git ',
  )
  if (SWITCHES.test(command) || PERSONAL.test(command) || SILENCES.test(command)) return 'unrepeatable'
  if (isEditing(command)) return isCoveredByDiff(command) ? 'none' : 'unrepeatable'
  // The parts of a loop cannot be judged alone.
  if (!/\bexport /.test(command) && riskOf(command) === 'none') return 'none'
  const uses = (command.replaceAll(LOGGED, '').match(PART) ?? []).map((part) => useOfPart(part.trim()))
  if (uses.includes('unrepeatable')) return 'unrepeatable'
  if (!uses.includes('repeatable')) return 'none'
  return uses.includes('aside') || command.includes('\n') || writesText(command) ? 'unrepeatable' : 'repeatable'
}

/**
 * Classifies one command of a line. `aside` is a check, an investigation, or the removal of a probable scratch
 * file: on its own it is ignored, and it makes a line with real steps unrepeatable.
 */
function useOfPart(command: string): Use | 'aside' {
  const removed = REMOVES.exec(command)?.[1]?.split(/\s+/)
  if (removed) {
    const others = removed.filter((path) => !GENERATED.test(path.replace(/^\.\//, '')))
    if (others.length === 0) return 'repeatable'
    return others.length === removed.length && others.every(isScratch) ? 'aside' : 'unrepeatable'
  }
  if (INVESTIGATES.test(command) || SENTENCE.test(command)) return 'aside'
  const isChecking = CHECKS.test(command) || FORMATS.test(command)
  if (isChecking && ![PREPARES, SETS_UP, MIGRATES].some((form) => form.test(command))) return 'aside'
  const isChange = SETS_VARIABLE.test(command)
    ? variablesOf(command).some(([, name = '']) => !OUTPUT_VARIABLES.test(name))
    : riskWithoutSudo(command) !== 'none' && !READINESS.test(command)
  if (!isChange) return 'none'
  return isSafeToRepeat(command) ? 'repeatable' : 'unrepeatable'
}

/** Ignores `sudo`, because answers flag every command that uses it anyway. */
const riskWithoutSudo = (command: string): string => riskOf(command.replace(/^sudo /, ''))

export const isSafeToRepeat = (command: string): boolean =>
  riskWithoutSudo(command) !== 'destructive' &&
  ![PUBLISHES, PROVISIONS, UNPROTECTS].some((form) => form.test(command)) &&
  !mayHoldSecret(command) &&
  !hasPersonalPath(command)

const variablesOf = (line: string): readonly RegExpExecArray[] =>
  line
    .replaceAll(/(?:\$env:|\bset "?)(\w+) ?= ?/gi, '$1=')
    .split(/&&|[;\n]|sh -\w*c ['"]/)
    .flatMap((part) => [...(ASSIGNS.exec(part.trim())?.[0] ?? '').matchAll(VARIABLE)])

/** Returns whether a line may have a secret that redaction does not know: in a variable, a login, or a text to store. */
export const mayHoldSecret = (line: string): boolean =>
  variablesOf(line).some(([, name = '', value = '']) => !isPublic(name, value)) ||
  line.includes('<secret>') ||
  STORES_LOGIN.test(line) ||
  writesText(line) ||
  RECORD.test(line) ||
  (!INSTALLS.test(line) && (mayHavePassword(line) || (ABOUT_LOGIN.test(line) && RANDOM_WORD.test(line))))

const isPublic = (name: string, value: string): boolean =>
  !SKIPS.test(name) && (ON_OR_OFF.test(value) || (TOOL_VARIABLES.test(name) && PLAIN_VALUE.test(value)))

/** Returns a command with the real path of its project, which an agent may reach both directly and through a symbolic link. */
export function resolveCommandLinks<Line extends Command>(line: Line): Line {
  const cwd = resolveProjectLinks(line.cwd)
  return cwd === line.cwd ? line : { ...line, cwd, command: inAnyClone(line, findRoot(line.cwd)) }
}
