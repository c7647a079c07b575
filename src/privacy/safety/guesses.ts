import { type TextKind, withoutLikelySecrets } from './likely.ts'
import { type Redacted, redactWithValues, summed } from './redact.ts'
import { shapeOf } from './shapes.ts'

/* Redaction that goes beyond the rules of `redact`: it removes likely secrets, and each repetition of a secret. */

/** The redacted output of a program. */
export interface RedactedOutput extends Redacted {
  /** Secrets that must be removed from the fix of this output too. */
  readonly secrets: readonly string[]
}

/** Redacts the output of a program. `known`: the secrets of other output. */
export const redactOutput = (text: string, known: readonly string[] = []): RedactedOutput =>
  redactWithGuesses(text, known, 'output')

/** Redacts a part of a new fix or note. `known`: the secrets of its error. */
export const redactFix = (text: string, known: readonly string[] = []): Redacted =>
  redactWithGuesses(text, known, 'fix')

function redactWithGuesses(text: string, known: readonly string[], kind: TextKind): RedactedOutput {
  const { values, ...byRules } = redactWithValues(text)
  // A password may be a word such as "postgres", which has to stay in other places.
  const encoded = decodedSecrets(byRules.text).filter((value) => UNUSUAL.test(value))
  const certain = [...known, ...values.map(withoutUser).filter(shapeOf), ...encoded]
  const rest = withoutArguments(without(certain, byRules))
  const guessed = withoutLikelySecrets(rest.text, kind)
  const likely = guessed.values.filter(shapeOf)
  return {
    ...without(likely, { text: guessed.text, found: withSecrets(rest.found, guessed.values.length) }),
    // A guess of the shape `chosen` may be the name of a database or a user, which a fix needs.
    secrets: [...certain, ...likely.filter((value) => shapeOf(value) !== 'chosen')],
  }
}

/** Returns the password of `user:password`, and any other secret as it is. */
const withoutUser = (secret: string): string => secret.replace(/^[\w.@-]{0,200}:/, '')

/** Secrets whose repetitions are searched for. Each costs a pass over the text. */
const REPEATED_MAX = 20

const withSecrets = (found: Redacted['found'], count: number): Redacted['found'] =>
  count === 0 ? found : summed([...found, { kind: 'secret', count }])

/** Removes secrets from a redacted text, also in the form that they have in a URL. */
function without(secrets: readonly string[], { found, text }: Redacted): Redacted {
  let [rest, count] = [text, 0]
  for (const secret of new Set(secrets).values().take(REPEATED_MAX))
    for (const form of [secret, encodeURIComponent(secret.toWellFormed())]) {
      const parts = rest.split(form)
      count += parts.length - 1
      rest = parts.join('<secret>')
    }
  return { text: rest, found: withSecrets(found, count) }
}

/** The gap between two arguments in a list, a doubled quote of CSV, or an escape of a URL. */
const ENCODED = /["'](?:,\s{0,40}| )["']|(?<=[\w{])""|""(?=\w)|%[0-7][\dA-F]/g
const decoded = (code: string): string =>
  code.startsWith('%') ? decodeURIComponent(code) : code === '""' ? '"' : ' '
/** A value of eight characters or more that is not only a name or a path. A list of names may read like a command. */
const UNUSUAL = /^(?=[^]*(?:[^A-Za-z_./ -]|(?:-[a-z]+){3}))[^]{8}/

/** Returns the secrets that only the decoded text shows. */
function decodedSecrets(text: string): readonly string[] {
  const plain = text.replaceAll(ENCODED, decoded)
  return plain === text ? [] : redactWithValues(plain).values.map(withoutUser)
}

/** A list of texts. With an option in it, it is a command: `['mysql', '-pPASSWORD']`. */
const LIST = /(?<=\[)\s{0,40}["'][^[\]]{1,4000}(?=\])/g
const OPTION = /["']-/

/** Removes the passwords of commands that are written as lists. They may be words, which stay outside the list. */
function withoutArguments({ found, text }: Redacted): Redacted {
  let count = 0
  const rest = text.replaceAll(LIST, (list) => {
    const secrets = OPTION.test(list) ? decodedSecrets(list).filter(Boolean).slice(0, REPEATED_MAX) : []
    if (secrets.length === 0) return list
    count += secrets.length
    return list.replaceAll(new RegExp(`(?:${secrets.map(RegExp.escape).join('|')})(?=["'])`, 'g'), '<secret>')
  })
  return { text: rest, found: rest === text ? found : withSecrets(found, count) }
}
