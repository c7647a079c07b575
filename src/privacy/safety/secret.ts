/** One kind of private text. */
export interface Secret {
  readonly kind: string
  /** Every text with such a secret contains one of these: a cheap test before the pattern. */
  readonly hints: readonly string[]
  /** Uses only bounded repetitions, so that matching is linear. */
  readonly pattern: RegExp
  /** `before`: the few characters before the match. */
  readonly replace: (hit: string, groups: Readonly<Record<string, string | undefined>>, before: string) => string
}

/** A word boundary, also after `\n` in JSON, whose letter is no part of the next word. */
export const BOUNDARY = String.raw`(?:\b|(?<=\\[nrt]))`

/** A command that fetches a secret, and so has none: `$(cat key)`. Others may take one, as `mkpasswd` does. */
export const FETCHED = String.raw`\$\((?:cat|gh auth|gcloud (?:auth|secrets)|pass show|op read|openssl rand|aws (?:secretsmanager|ssm) get-[a-z-]{1,30}|az keyvault secret show|vault (?:kv get|read)) [\w ~./:-]{1,200}\)`

export const put = (instead: string) => (): string => instead

/** Placeholders and ordinary words that appear where a secret could; a fix needs them kept. */
const HARMLESS =
  /^(?:<[\w -]*>|\*+|\.{3}|x{3,}|null|none|undefined|true|false|nil|""|''|\$\{?[\w.]+\}?|\$\{?env:\w+\}?|%\w+%|process\.env\.\w+!?|os\.environ.*|string|str|number|invalid|expired|missing|required|hashed|<\|\w+\|>|empty|not|is|was|seems|must|could|cannot|has|in|for|to|of|and|or|the|that|here|at|with)$/i

/** A reference in a template: `${{ secrets.NPM_TOKEN }}`, `{{ .Values.password }}`, or only `${{` in an unquoted value. */
const REFERENCE = /^(?:\$\{\{(?:secrets\.\w+)?|\$?\{\{ ?\w*\.[\w.]+(?: \| \w+)* ?\}\}|\{\{ [a-z_]+ \}\})$/

/** The path of a file that holds a secret. */
const KEY_FILE = /^(?:~|\.|\$HOME|\/[a-z]+)\/(?:[\w.-]+\/)*(?:[\w.-]+\.(?:json|pem|key|p12)|id_(?:rsa|ed25519))$/

/** The escape of a quote, which the value only follows. */
const BACKSLASHES = /^\\+$/

export const isHarmless = (value: string): boolean =>
  value.length < 3 || [HARMLESS, REFERENCE, KEY_FILE, BACKSLASHES].some((form) => form.test(value))
