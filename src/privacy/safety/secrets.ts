import { IN_ARGUMENTS, PIPED } from './arguments.ts'
import { IN_ASSIGNMENTS, IN_TRANSLATIONS } from './assignments.ts'
import { HOSTS } from './hosts.ts'
import { AFTER_NAMES, GENERATED_VALUES } from './near-names.ts'
import { BOUNDARY, isHarmless, put, type Secret, FETCHED } from './secret.ts'

/** A name of words in a Windows path, whose first letter only looks like an escape: `C:\tsk-name-of-a-folder`. */
const FOLDER = String.raw`(?<=\\[nrt])sk(?:[-_](?:[A-Za-z][a-z]{0,14}\d{0,4}|\d{1,8})){2,40}(?![\w-])`

const token = (hints: readonly string[], source: string): Secret => ({
  kind: 'token',
  hints,
  // The letter before a token may belong to an escaped line break.
  pattern: new RegExp(String.raw`(?<![\w-](?<!\\[nrt]))(?:${source})(?![\w-])`, 'g'),
  replace: put('<token>'),
})

const VARIABLE = /^\$\{?[A-Z_][A-Z_\d]*\}?$/
/** User names that git hosts prescribe for a token. */
const TOKEN_USER = /^(?:oauth2|x-access-token|x-token-auth|gitlab-ci-token|__token__)$/

/** True if the user and password of a URL are only placeholders or standard names, such as `git`. */
function isPublicLogin(user: string, pass: string | undefined): boolean {
  if (pass === undefined) return /^(?:git|hg|ssh|root|admin|)$/.test(user) || VARIABLE.test(user)
  return (
    (VARIABLE.test(pass) && (VARIABLE.test(user) || TOKEN_USER.test(user))) ||
    /^(?:USER)?:PASSWORD$/.test(`${user}:${pass}`)
  )
}

/** Home directories of service accounts. They are kept: they hold no person's name, and `~` would be a wrong path. */
const SERVICE_HOME = /^\/home\/(?:node|app|appuser|nonroot|linuxbrew|vscode|jovyan|gradle|airflow|gitlab-runner)$/
/** Text before a path inside a container, where Docker does not expand `~`. */
const IN_CONTAINER = /(?:\b(?:WORKDIR|VOLUME|COPY|ADD|ENV) .*|\btarget=|\bmountPath: "?|[/.~][\w.-]*:)$/

/** Matches the name of a home directory; with spaces, up to `more` further words if a path follows. */
const userName = (more: number): string =>
  String.raw`(?:[^\s\\/:'"\`<>()[\]{},;|]{1,80}(?: [^\s\\/:'"\`<>()[\]{},;|]{1,40}){1,${more}}(?=[\\/])|[^\s\\/:'"\`<>()[\]{},;|]{1,80})`

/** Token patterns, keyed by prefix. */
const PREFIXES: Readonly<Record<string, string>> = {
  hf_: '[A-Za-z0-9]{20,100}',
  gsk_: '[A-Za-z0-9]{20,100}',
  r8_: '[A-Za-z0-9]{20,100}',
  'xai-': '[A-Za-z0-9]{20,200}',
  'pplx-': '[A-Za-z0-9]{20,100}',
  dop_v1_: '[a-f0-9]{40,100}',
  shp: '(?:at|ca|pa|ss)_[a-fA-F0-9]{20,64}',
  dckr_pat_: '[A-Za-z0-9_-]{16,100}',
  figd_: '[A-Za-z0-9_-]{20,100}',
  lin_api_: '[A-Za-z0-9]{20,100}',
  'nvapi-': '[A-Za-z0-9_-]{20,120}',
  ATATT: '[A-Za-z0-9_=-]{20,300}',
  'hvs.': '[A-Za-z0-9_-]{20,200}',
  'tskey-': '[a-z]{2,20}-[A-Za-z0-9-]{10,100}',
  sntrys_: '[A-Za-z0-9_=+/]{20,400}',
  'key-': '[0-9a-f]{32}',
  phc_: '[A-Za-z0-9]{30,60}',
  phx_: '[A-Za-z0-9]{30,60}',
  'PMAK-': '[a-f0-9-]{30,80}',
  EAA: '[A-Za-z0-9]{40,300}',
  glsa_: '[A-Za-z0-9_]{20,100}',
}

/** Text in the form of an address that names no person: `git@host`, a file, a label in Kotlin, an algorithm of SSH. */
const NO_ADDRESS =
  /^git@|\.(?:js|ts|json|png|jpe?g|svg|py|so|service|socket|target|mount)$|^(?:this|super)@[A-Z]|^\+?[a-z\d]+(?:-[a-z\d]+)+@(?:openssh\.com|libssh\.org)$/

/** A command whose next argument is a login on another machine, which looks like an address. */
const BEFORE_LOGIN = /\b(?:ssh|sftp|ssh-copy-id|mosh)(?: -\w+(?: [^\s-]\S*)?){0,4} $/

export const SECRETS: readonly Secret[] = [
  {
    kind: 'private-key',
    hints: ['PRIVATE KEY'],
    pattern:
      /-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----(?:[^-]|-(?!----)){0,20000}(?:-----END [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----|)/g,
    replace: put('<private-key>'),
  },
  {
    kind: 'private-key',
    // An end that is left belongs to a key whose start was cut off, or stands below it in a log with the newest line
    // first. Any row of Base64 may be a part of that key.
    hints: ['PRIVATE KEY-----', 'PRIVATE KEY BLOCK-----'],
    pattern: /(?<![A-Za-z\d+/])[A-Za-z\d+/]{16,80}={0,2}(?=[\s\\"'│]|$)/g,
    replace: (hit) => (/[a-z]/.test(hit) && /[A-Z]/.test(hit) && /[\d+=]/.test(hit) ? '<private-key>' : hit),
  },
  {
    kind: 'url-credentials',
    hints: ['://'],
    // A password with a slash that was not encoded. `/@` starts the scope of a package, and `@1` its version.
    pattern:
      /(?<=\b(?:https?|smtps?|ftps?|socks5h?):\/\/)[\w.@-]{1,100}:(?!\d+\/|[$%{])[^\s/@'"<>]{1,200}\/[^\s@'"<>]{0,200}(?<!\/)(?=@[A-Za-z][\w-]{0,60}[.:]|@\d{1,3}(?:\.\d{1,3}){3})/g,
    replace: put('<credentials>'),
  },
  {
    kind: 'url-credentials',
    hints: ['://<credentials>@'],
    // Release 0.1.0 left the password after an e-mail address.
    pattern: /(?<=:\/\/)<credentials>@[\w.-]{1,200}:[^\s/'"<>]{1,2000}(?=@)/g,
    replace: put('<credentials>'),
  },
  {
    kind: 'url-credentials',
    hints: ['://', String.raw`:\/\/`],
    // The user may be an e-mail address. PHP escapes the slashes in JSON.
    pattern:
      /(?<scheme>\b[a-zA-Z][a-zA-Z0-9+.-]{1,20}:\\?\/\\?\/)(?<user>[^\s:/@'"<>]{0,200}(?:@[\w.-]{1,200}(?=:[^\s/'"<>]{1,2000}@))?)(?::(?<pass><secret>|[^\s/'"<>]{0,2000}))?@/g,
    replace: (hit, { scheme = '', user = '', pass }) => (isPublicLogin(user, pass) ? hit : `${scheme}<credentials>@`),
  },
  {
    kind: 'url-credentials',
    hints: ['://', '@tcp('],
    // A database's password with a slash that was not encoded, and the form of Go's MySQL driver.
    pattern:
      /(?<=\b(?:postgres(?:ql)?|mysql|mongodb|redis|amqp)(?:s|\+\w{1,20})?:\/\/)[\w.-]{0,100}:(?!\d+\/|\$)[^\s/@'"<>]{0,200}\/[^\s@'"<>]{0,200}(?=@)|\b\w{1,100}:(?![$%])[^\s'"<>]{1,200}(?=@tcp\()/g,
    replace: put('<credentials>'),
  },
  {
    kind: 'url-credentials',
    hints: ['…'],
    // A URL that an assertion has shortened before its host.
    pattern: /(?<=:\/\/)[\w.-]{0,100}:(?![\d$])[^\s/@'"<>…]{1,200}(?=…)/g,
    replace: put('<credentials>'),
  },
  {
    kind: 'token',
    hints: ['.cloudsmith.io/', '.fury.io/', 'anaconda.org/t/'],
    // Registries that take a token as the first part of the path.
    pattern:
      /(?<=\.(?:cloudsmith|fury)\.io\/)(?=[\w-]{0,80}[A-Z])[\w-]{12,80}(?=\/)|(?<=anaconda\.org\/t\/)[\w-]{12,80}/g,
    replace: put('<token>'),
  },
  {
    kind: 'jwt',
    hints: ['eyJ'],
    // A second start in one word would fail like the first.
    pattern: new RegExp(
      String.raw`${BOUNDARY}eyJ(?<!\beyJ[\w-]{1,200}?eyJ)[\w-]{8,4000}\.[\w-]{2,8000}(?:\.[\w-]{0,2000}){0,3}`,
      'g',
    ),
    replace: put('<jwt>'),
  },
  {
    kind: 'bot-token',
    hints: [':AA'],
    pattern: new RegExp(String.raw`(?:${BOUNDARY}|(?<=/bot))\d{8,10}:AA[\w-]{30,40}\b`, 'g'),
    replace: put('<token>'),
  },
  {
    kind: 'token',
    hints: ['Q~'],
    pattern: /(?<![\w~.-](?<!\\[nrt]))[\w~.]{3}\dQ~[\w~.-]{30,33}[\w~-]/g,
    replace: put('<token>'),
  },
  {
    kind: 'authorization',
    hints: ['earer ', 'asic ', 'uthorization', 'oken ', 'EARER ', 'UTHORIZATION'],
    pattern: new RegExp(
      `${BOUNDARY}(?<scheme>Bearer|Basic|Digest|Token) {1,4}(?<value>[A-Za-z0-9._~+/=-]{8,4000})`,
      'gi',
    ),
    replace: (hit, { scheme = '', value }) =>
      /\d|^[^A-Z]*[A-Z][^a-z]*[a-z][^A-Z]*[A-Z]|=$/.test(value ?? '') && !isHarmless(value ?? '')
        ? `${scheme} <secret>`
        : hit,
  },
  token(['gh', 'github_pat'], 'gh[pousr]_[A-Za-z0-9]{20,255}|github_pat_[A-Za-z0-9_]{20,255}'),
  token(['glpat', 'gldt', 'glrt'], 'gl(?:pat|dt|rt|ptt|cbt)-[A-Za-z0-9_-]{16,255}'),
  token(['mcps', 'SWMTKN-'], 'mcps(?:t|_[0-9a-f]{8})_[A-Za-z0-9_-]{20,8192}|SWMTKN-1-[a-z0-9-]{40,120}'),
  token(['npm_'], 'npm_[A-Za-z0-9]{30,60}'),
  token(['pypi-'], 'pypi-[A-Za-z0-9_-]{40,400}'),
  token(
    ['sk-', 'sk_', 'rk_', 'pk_', 'whsec_'],
    `(?!${FOLDER})sk-(?:ant-|proj-|svcacct-|or-)?[A-Za-z0-9_-]{16,400}|(?:sk|rk|pk)_(?:live|test)_[A-Za-z0-9]{10,200}|whsec_[A-Za-z0-9+/=]{16,200}`,
  ),
  token(['AKIA', 'ASIA', 'ABIA', 'ACCA', 'AROA', 'AIDA'], '(?:AKIA|ASIA|ABIA|ACCA|AROA|AIDA)[A-Z0-9]{16}'),
  token(
    ['AIza', 'ya29.', 'GOCSPX-'],
    'AIza[A-Za-z0-9_-]{30,45}|ya29\\.[A-Za-z0-9_-]{20,400}|GOCSPX-[A-Za-z0-9_-]{20,60}',
  ),
  token(['xox', 'xapp-'], 'xox[abeoprs]-[A-Za-z0-9-]{10,300}|xapp-[A-Za-z0-9-]{10,300}'),
  token(['hooks.slack.com'], 'hooks\\.slack\\.com/(?:services|workflows)/[A-Za-z0-9/_-]{10,200}'),
  {
    kind: 'token',
    hints: ['/api/webhooks/', '.webhook.office.com/'],
    pattern:
      /(?<=discord(?:app)?\.com\/api\/webhooks\/)\d{10,25}\/[\w-]{30,120}|(?<=\.webhook\.office\.com\/)[\w@/-]{30,300}/g,
    replace: put('<token>'),
  },
  token(['SG.'], 'SG\\.[A-Za-z0-9_-]{16,64}\\.[A-Za-z0-9_-]{16,128}'),
  token(
    Object.keys(PREFIXES),
    Object.entries(PREFIXES)
      .map(([start, rest]) => `${start.replace('.', '\\.')}${rest}`)
      .join('|'),
  ),
  {
    kind: 'cookie',
    hints: ['ookie:', 'OOKIE:'],
    pattern: /(?:\b|(?<=\\n))(?<name>(?:Set-)?Cookie: {1,2})(?!<)(?=[^\r\n\s=;]{1,200}=)[^\r\n]{3,4000}/gi,
    replace: (_hit, { name = '' }) => `${name}<secret>`,
  },
  {
    kind: 'cookie',
    hints: ['ookie'],
    // A cookie as a field of an object, which HTTP clients print with their errors.
    pattern:
      /(?<name>\bcookie["']?: ?(?:\[\s{0,20})?(?<quote>["']))(?=[\w.-]{1,200}=[^$])[^\n]{3,4000}?(?=\k<quote>|$)/gim,
    replace: (_hit, { name = '' }) => `${name}<secret>`,
  },
  {
    kind: 'token',
    hints: ['.infura.io/', '.alchemy.com/'],
    pattern: /(?<=\.(?:infura\.io|alchemy\.com)\/(?:ws\/)?v\d\/)[\w-]{18,64}/g,
    replace: put('<token>'),
  },
  IN_ASSIGNMENTS,
  IN_TRANSLATIONS,
  AFTER_NAMES,
  GENERATED_VALUES,
  {
    kind: 'secret',
    hints: ['$2', '$5$', '$6$', '$y$', '$argon2', '{SSHA}'],
    // Password hashes, which can be cracked offline.
    pattern:
      /\$2[abxy]\$\d\d\$[./A-Za-z0-9]{53}|\$(?:5|6|y)\$[./A-Za-z0-9=$]{20,160}|\$argon2(?:id|i|d)\$[\w=,$+/]{30,300}|\{SSHA\}[A-Za-z0-9+/=]{20,80}/g,
    replace: put('<secret>'),
  },
  {
    kind: 'curl-user',
    hints: ['-u ', '--user ', '--user=', '-U '],
    // The pattern skips `date -u +%H:%M`, `psql -U ${NAME:-shop}` and `pip install -U git+https://…`.
    pattern:
      /(?<flag>(?<![\w-])(?:-[uU] {0,3}|--(?:proxy-)?user[ =]))(?!["']?(?:\+%|\$\{\w{1,60}:))(?<user>["']?[^\s:'"<]{1,100}):(?!\/\/)(?<pass>(?<=[ =]["'][^\s:]{1,100}:)\w[^\n'"]{2,200}(?=["'])|[^\s'"]{3,200})/g,
    // Keeps values that are not passwords: `docker run -u 1000:1000`, owner:group, a port, a variable.
    replace: (hit, { flag = '', user = '', pass = '' }) =>
      /^\d{1,6}$|^\$|^</.test(pass) || pass === user.replace(/^["']/, '') ? hit : `${flag}${user}:<secret>`,
  },
  IN_ARGUMENTS,
  PIPED,
  {
    kind: 'flag',
    hints: ['--'],
    pattern: new RegExp(
      String.raw`(?<flag>--(?:[a-z]{1,20}-){0,3}(?:password|passwd|pass|passphrase|token|secret|api-?key|access-key|secret-key|private-key|auth-token|access-token)(?: |=)["']?)(?!id=\w|(?<!')${FETCHED}(?![^\s"]))(?<value>(?<=["'])\w[^\n'"]{2,400}(?=["'])|[^\s'"<-][^\s'"]{2,400})`,
      'g',
    ),
    replace: (hit, { flag = '', value = '' }) => (isHarmless(value) ? hit : `${flag}<secret>`),
  },
  {
    kind: 'aws-secret',
    hints: ['aws', 'AWS'],
    pattern: /(?<name>aws.{0,30}?["'\s:=]{1,6})(?<value>[A-Za-z0-9/+]{40})(?![A-Za-z0-9/+=])/gi,
    replace: (_hit, { name = '' }) => `${name}<secret>`,
  },
  {
    kind: 'email',
    hints: ['@'],
    // Not before a line and a column: `render@App.vue:15:9` is a stack frame.
    pattern:
      /(?<![\w.+/:@-]|:\$)[\w.+-]{1,64}@(?!\d)(?:[A-Za-z0-9-]{1,63}\.){1,6}[A-Za-z]{2,24}(?![\w-]|(?:\.[\w-]{1,63}){0,6}:\d{1,7}:\d)(?<path>:[~/])?/g,
    replace: (hit, { path = '' }, before) => {
      if (NO_ADDRESS.test(hit.slice(0, hit.length - path.length))) return hit
      return path !== '' || BEFORE_LOGIN.test(before) ? `<user>@<host>${path}` : '<email>'
    },
  },
  {
    kind: 'email',
    hints: ['%40'],
    // In a URL. The scope of a package, `/%40acme`, has no name before it.
    pattern: /(?<![\w.+%-])(?:[\w.+-]|%2B){1,64}%40(?!\d)(?:[A-Za-z0-9-]{1,63}\.){1,6}[A-Za-z]{2,24}(?![\w-])/g,
    replace: put('<email>'),
  },
  // Drive letters first: a later rule would leave `C:` before its replacement.
  {
    kind: 'home',
    hints: ['Users\\', 'Users/', 'USERS\\', 'Documents and Settings'],
    pattern: new RegExp(
      String.raw`(?:\\\\\?\\)?\b[A-Za-z]:(?:\\{1,8}|\/)(?:Users|Documents and Settings)(?:\\{1,8}|\/)(?!Public\b|Default\b|All Users\b)${userName(3)}`,
      'gi',
    ),
    replace: put('~'),
  },
  {
    kind: 'home',
    hints: ['/home/', '/Users/', '/root'],
    // Only at the start of a path, since a project may have a folder of that name. Windows drives are mounted at
    // /mnt/c (WSL), /c (Git Bash) and /cygdrive/c.
    pattern: new RegExp(
      String.raw`(?<![\w.~-])(?<![\w.~-]\/)(?:\/(?:(?:var|export|usr)\/)?home\/${userName(1)}|(?:(?:\/mnt|\/cygdrive)?\/[a-z])?\/Users\/(?!Shared\b|Public\b|Default\b)${userName(1)}|\/root(?=[/\s:'"\`),;|]|$))`,
      'g',
    ),
    replace: (hit, _groups, before) =>
      SERVICE_HOME.test(hit) || (hit === '/root' && IN_CONTAINER.test(before)) ? hit : '~',
  },
  {
    kind: 'home',
    hints: ['..\\Users\\', '../Users/'],
    // As pytest prints the path of an installed package.
    pattern: /(?<![\w.\\/])(?:\.\.[\\/]){1,20}Users[\\/][^\\/\n]{1,60}(?=[\\/](?:AppData|Library)[\\/])/g,
    replace: put('~'),
  },
  // The folder of pytest's temporary files has the user's name.
  {
    kind: 'home',
    hints: ['pytest-of-'],
    pattern: /(?<=pytest-of-)(?!user[\\/])[^\\/\n]{1,60}(?=[\\/]{1,8}pytest-\d)/g,
    replace: put('user'),
  },
  ...HOSTS,
]
