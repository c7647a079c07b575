import type { Draft } from '../occurrence.ts'

/** Files of runtimes, standard libraries and test runners, which appear in the stacks of unrelated errors. */
const RUNTIME =
  /^node:|^internal\/|^<|lib\/python[\d.]+\/(?!site-|dist-)|\/rustc\/|\/src\/(?:runtime|sync|testing|time)\/\w+\.go$|^_testmain|node_modules\/(?:jest-|@?vitest)|libsanitizer|sysdeps|csu\//
/** Files of installed packages. */
const INSTALLED = /node_modules|site-packages|dist-packages|\.cargo\/|\/go\/pkg\/|\/usr\/(?:lib|local\/lib)/
/** `File "a.py", line 3`, `a.js:3:1`, `(Cart.java:12)`, `in /srv/Cart.cs:line 14`, `at a.pl line 2`. */
const PLACE =
  /\bFile "(?<file>[^"\n]{1,300})", line (?<line>\d{1,7})|(?:^|[\s("'])(?:file:\/\/)?(?<file>(?:[A-Za-z]:)?[^\s:("'|,]{1,300}\.[A-Za-z]\w{0,7}|\[worker eval\]):(?:line )?(?<line>\d{1,7})(?=[:)\s]|$)| (?:on|at) (?<file>[^\s:]{1,200}) line (?<line>\d{1,7})/
const LINES_MAX = 200
/** Number of lines around an error that are searched for its file. */
const LINES_ABOVE = 8
const LINES_BELOW = 3

interface Place {
  readonly file: string
  readonly line: number
}
/** Returns the source locations in these lines, except those in the runtime. */
const placesIn = (lines: readonly string[]): readonly Place[] =>
  lines.flatMap((line) => {
    const { file, line: row } = PLACE.exec(line.slice(0, 600))?.groups ?? {}
    return file === undefined || RUNTIME.test(file) ? [] : [{ file, line: Number(row) }]
  })
const basename = (file: string): string => file.split(/[/\\]/).at(-1) ?? file

/**
 * Returns the name of the file that threw an error, whether in the user's code or in an installed package; undefined
 * if the text names none.
 */
export function throwerOf(
  lines: readonly string[],
  { end, file = '', language, start }: Pick<Draft, 'end' | 'file' | 'language' | 'start'>,
): string | undefined {
  const within = placesIn(lines.slice(start, Math.min(end, start + LINES_MAX)))
  return basename(within.at(language === 'python' ? -1 : 0)?.file ?? file) || undefined
}

/** Returns the location of an error in the user's own code. */
export function placeOf(lines: readonly string[], { end, language, start }: Draft): Partial<Place> {
  const userPlaces = (from: number, to: number): readonly Place[] =>
    placesIn(lines.slice(from, to))
      .filter(({ file }) => !INSTALLED.test(file))
      // An absolute path is cut to the file name, to keep the project's location private.
      .map(({ file, line }) => ({ file: /^(?:[A-Za-z]:)?[/\\]/.test(file) ? basename(file) : file, line }))
  const within = userPlaces(start, Math.min(end, start + LINES_MAX))
  return (
    within.at(language === 'python' ? -1 : 0) ??
    userPlaces(end, end + LINES_BELOW)[0] ??
    userPlaces(Math.max(0, start - LINES_ABOVE), start).at(-1) ??
    {}
  )
}
