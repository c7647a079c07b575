/* Checks of command-line values. A misspelt value must stop a script, not make it pass without doing anything. */

function refuse(reason: string): never {
  process.stderr.write(`error: ${reason}\n`)
  process.exit(2)
}

/** Returns the value of a flag as a whole number. Exits with 2 if it is none, or below `min`. */
export function wholeNumber(flag: string, text: string | undefined, min = 1): number {
  const value = Number(text)
  if (!Number.isSafeInteger(value) || value < min) refuse(`--${flag} takes a whole number of at least ${min}`)
  return value
}

/** Returns `given`. Exits with 2 if one of its words is not in `known`. */
export function oneOf(what: string, given: readonly string[], known: readonly string[]): readonly string[] {
  const unknown = given.find((word) => !known.includes(word))
  if (unknown !== undefined)
    refuse(`there is no ${what} "${unknown}"${known.length > 40 ? '' : `; use ${known.join(', ')}`}`)
  return given
}
