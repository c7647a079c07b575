/* The names that an error is about, and whether a text mentions them. */

export interface FailureText {
  readonly message: string
  readonly output: string
}

/** A longer line is minified code. */
const SOURCE_CHARS_MAX = 300
const NAMES_MAX = 12

/** Ways in which tools quote the line that failed. */
const SOURCE_LINES = [
  // Node.js: the place, the line, a caret.
  /^(?<file>\S.*):\d+\n(?<line>.*)\n\s*\^/gm,
  // Python's traceback.
  /^ *File "(?<file>.*)", line \d+.*\n {4}(?<line>.*)/gm,
  // Jest, Vitest, tsc and bundlers: a numbered line above its marker.
  /^[ >]*\d+ ?[|│ ](?<line>.*)\n[ |│╵]*[\^~]/gm,
  // pytest.
  /^> {3,}(?<line>.*)/gm,
]
const FOREIGN_FILE = /node_modules|site-packages|^node:|^</

/** Names that the errors and changelogs of any package have. */
const COMMON =
  /^(?:\w*(?:Error|Exception|Warning)|ERR_\w+|TS\d+|node_modules|NoneType|undefined|null|None|true|false|require|import|exports|default|console|log|print|self|this|js|ts|py)$/

/** Returns whether a name cannot be an English word: `deepPartial`, `model_dump`, `--no-eslintrc`. */
const isDistinct = (name: string): boolean => /[a-z][A-Z]|\w_\w|^--/.test(name)

const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, one = '']) => one)

/** Returns the project's own line that failed. */
function sourceLine(output: string): string {
  const quoted = SOURCE_LINES.flatMap((pattern) => [...output.matchAll(pattern)].map(({ groups }) => groups ?? {}))
  const own = quoted.findLast(
    ({ file = '', line = '' }) => !FOREIGN_FILE.test(file) && line.length <= SOURCE_CHARS_MAX,
  )
  return own?.['line'] ?? ''
}

function namesInMessage(message: string): readonly string[] {
  // Links, paths, suggestions and the types that lack a member are not what the error is about.
  const text = message.replaceAll(
    /\S*[/\\]\S*|(?:Did|perhaps) you mean.*|\b(?:[io]n type|module) '[^']*'|'\w+' object/g,
    ' ',
  )
  return [
    ...captures(text, /['"`](?:[\w$]+\.)*([\w$-]+)(?:=\w+|\(\))?['"`]/g),
    ...captures(text, /([\w$]+)\)? is not (?:a function|a constructor|iterable|defined)/g),
    ...captures(text, /(?<![\w$-])((?:--[\w-]+|[\w$]+))(?![\w$]|[.(]\S)/g).filter(isDistinct),
  ]
}

/** Returns the names that the message blames, or else those that the failed line uses. */
export function namesOf({ message, output }: FailureText): readonly string[] {
  const line = sourceLine(output)
  const specific = (names: readonly string[]): string[] =>
    [...new Set(names)].filter((name) => /^-*[a-z_$].+/i.test(name) && !COMMON.test(name)).slice(0, NAMES_MAX)
  // In `a.b.c`, "reading 'c'" means that `b` is missing.
  const read = /\(reading '(\w+)'\)/.exec(message)?.[1]
  const owners = read ? captures(line, new RegExp(`([\\w$]+)(?:\\([^()]*\\))?\\.${read}\\b`, 'g')) : []
  const blamed = specific(owners.length > 0 ? owners : namesInMessage(message))
  if (blamed.length > 0) return blamed
  return specific(captures(line.replaceAll(/(['"`]).*?\1/g, ''), /((?<=[.@])[\w$]+|[\w$]+(?=[(=:]))/g))
}

/** Returns a test for whether a text mentions one of the names. A plain word counts only where it is written as code. */
export function mentioning(names: readonly string[]): (text: string) => boolean {
  const patterns = names.map((name) => {
    const word = `(?<![\\w$-])${RegExp.escape(name)}(?![\\w$-])`
    return new RegExp(isDistinct(name) ? word : `[.#@\`]${word}|${word}[(\`]|['"]${word}['"]`)
  })
  return (text) => patterns.some((pattern) => pattern.test(text))
}
