import { isHarmless, type Secret } from './secret.ts'

/* Secrets that are recognisable only by their position in a command line. Login commands are often saved as fixes. */

/** Further arguments of the same command. */
const MORE = String.raw`\b[^\n|;&]{0,120}? `
const ARGUMENT = String.raw`[^\s"'-]\S{0,200} `
const FLAGS = String.raw`(?:--?[a-zA-Z-]{1,20} ){0,3}`
/** Not the options of a compiler that builds a driver: `gcc -I/usr/include/mysql -pthread`. */
const MYSQL_PASSWORD = String.raw`-p(?!(?:thread|ipe|edantic)\b)`
/** The name of a setting that holds a secret. */
const SETTING = String.raw`["']?[^\s=]{0,200}?(?:[Pp]assword|[Ss]ecret(?:_access_key)?|[Tt]oken(?:\.[\w-]{1,40})?|_auth|AuthIdent|[Aa]pi[_-]?[Kk]ey)["']? `

/** Patterns for the text that precedes a secret, keyed by a hint that every match contains. */
const BEFORE: Readonly<Record<string, string>> = {
  sshpass: 'sshpass -p ?',
  mysql: `mysql(?:dump|admin)?${MORE}${MYSQL_PASSWORD}`,
  mariadb: `mariadb(?:dump|admin)?${MORE}${MYSQL_PASSWORD}`,
  mongo: `mongo(?:sh|dump|restore)?${MORE}-p `,
  'redis-cli': `redis-cli${MORE}-a `,
  'cypher-shell': `cypher-shell${MORE}-p `,
  'influx ': `influx${MORE}-t `,
  lftp: String.raw`lftp${MORE}-u ["']?[\w.@-]{1,80},`,
  nmcli: `nmcli${MORE}(?:password|wifi-sec\\.psk) `,
  sqlcmd: `sqlcmd${MORE}-P ?`,
  mosquitto_: `mosquitto_[ps]ub${MORE}-P `,
  sqlplus: String.raw`sqlplus ${FLAGS}\w{1,40}/`,
  'thin:': String.raw`oracle:thin:\w{1,40}/`,
  requirepass: 'requirepass (?=\\S*\\d|["\'])',
  masterauth: 'masterauth (?=\\S*\\d|["\'])',
  'SecureString ': 'ConvertTo-SecureString (?:-String )?(?=["\'])',
  'curl ': String.raw`curl\b[^\n|;&]{0,120}? (?:-b|--cookie) (?=["']?[\w.-]{1,80}=[^$])`,
  ldap: `ldap(?:search|add|modify|delete|whoami)${MORE}-w `,
  ' login': `(?:docker|podman|az|oc|cf|registry) login${MORE}-p |vault login (?=\\S*\\d)`,
  'cargo login': String.raw`cargo login (?:--registry[ =]${ARGUMENT})?(?=["']\w|\w{20}|(?=\S{0,200}\d)[\w.-]{6})`,
  'npmAuthIdent: ': String.raw`npmAuthIdent: (?=["']?(?:[\w.@-]{1,80}:|\w{12}))`,
  '_AUTH_IDENT=': 'YARN_NPM_AUTH_IDENT=',
  ' unseal ': 'vault operator unseal ',
  twine: `twine upload${MORE}-p `,
  nuget: `nuget push${MORE}-k |nuget (?:add|update) source${MORE}-p `,
  signtool: `signtool${MORE}/p `,
  'net use': String.raw`(?<!\.)net (?:user ${ARGUMENT}|use (?:\S{1,2} )?\\\\${ARGUMENT}(?:/u(?:ser)?:${ARGUMENT})?)(?!/|\d?>)(?=\S{0,200}\d)`,
  'security ': `security (?:(?:create|unlock)-keychain${MORE}-p|import${MORE}-P|set-key-partition-list${MORE}-k|add-(?:generic|internet)-password${MORE}-w) `,
  'zip -': '(?:un)?zip -P ',
  '7z': `7za? [aetx]${MORE}-p`,
  smbclient: String.raw`smbclient${MORE}-U ?[\w\\.-]{1,80}%`,
  htpasswd: `htpasswd -[a-zA-Z]{0,4}b[a-zA-Z]{0,4} ${ARGUMENT}${ARGUMENT}`,
  rabbitmqctl: `rabbitmqctl (?:add_user|change_password) ${ARGUMENT}`,
  'machine ': String.raw`machine \S{1,200}\s{1,3}login \S{1,200}\s{1,3}password `,
  'pass:': 'pass(?:in|out|word)? pass:',
  'pass ': '(?<=-)(?:src|dest)?(?:store|key)pass ',
  'authtoken ': 'ngrok (?:config add-)?authtoken ',
  'secret set': `gh secret set${MORE}(?:--body|-b) `,
  'user-secrets': `user-secrets set ["']?${ARGUMENT}`,
  'create secret': String.raw`create secret${MORE}--from-literal[= ][\w.-]{1,80}=`,
  ' config': [
    `(?:npm|pnpm|yarn|pip|git|poetry|aws) config(?:ure)? (?:set )?${FLAGS}${SETTING}`,
    `(?:composer|poetry) config ${FLAGS}http-basic\\.${ARGUMENT}${ARGUMENT}`,
    `composer config ${FLAGS}(?:github-oauth|gitlab-token|bearer)\\.${ARGUMENT}`,
    String.raw`bundle config (?:set )?${FLAGS}\S{1,200}\.[a-z]{2,20}/? [\w.-]{1,80}:(?!//)`,
  ].join('|'),
  'echo ': String.raw`echo (?:-n )?(?=[^|\n]{1,200}\| ?(?:sudo -S|(?:sudo )?chpasswd|[^|\n]{0,120}--(?:password-stdin|with-token)))`,
  "PASSWORD '": "(?:USER|ROLE)\\b[^\\n;]{0,120}? PASSWORD (?=')",
  "password '": "(?:alter|create) (?:user|role)\\b[^\\n;]{0,120}? password (?=')",
  'IDENTIFIED ': "IDENTIFIED (?:WITH \\w{1,40} )?BY (?=')",
  '_PW=': '[A-Z][A-Z\\d_]{0,60}_PW=',
  '_PASS=': '[A-Z][A-Z\\d_]{0,60}_PASS=(?!\\d+\\b|https?:)',
}

/** Placeholders for the reader's own secret (`TOKEN`, `your-password`, `$(cat key)`), and Java's default password. */
const PLACEHOLDER =
  /^(?:(?:[A-Z]+_)*(?:PASS(?:WORD)?|TOKEN|SECRET|KEY|VALUE)$|\$[({A-Z]|[<`…]|\.\.\.|your[_-]|changeit$)/

export const IN_ARGUMENTS: Secret = {
  kind: 'flag',
  hints: Object.keys(BEFORE),
  pattern: new RegExp(
    String.raw`(?<before>\b(?:${Object.values(BEFORE).join('|')}))(?:(?<quote>["'])(?<quoted>[^\n]{1,200}?)(?:\k<quote>|$)|(?<bare>[^\s'"\`|;&-][^\s'"\`]{0,400}))`,
    'gm',
  ),
  replace: (hit, { bare, before = '', quote = '', quoted }) => {
    const value = quoted ?? bare ?? ''
    const isLiteral = quote === "'" && value.startsWith('$')
    return (isHarmless(value) && !isLiteral) || PLACEHOLDER.test(value) ? hit : `${before}${quote}<secret>${quote}`
  },
}

/** A password that is piped into the command of PowerShell that protects it. */
export const PIPED: Secret = {
  kind: 'flag',
  hints: ['ConvertTo-SecureString'],
  pattern: /(?:'[^'\n]{1,200}'|"(?!\$)[^"\n]{1,200}")(?= ?\| ?ConvertTo-SecureString[^\n;|]{0,20} -AsPlainText)/g,
  replace: (hit) => (PLACEHOLDER.test(hit.slice(1, -1)) && hit[1] !== '$' ? hit : `${hit[0]}<secret>${hit[0]}`),
}
