import type { Draft } from '../occurrence.ts'

/** Files of runtimes, standard libraries and test runners, which report the faults of any code. */
const RUNTIME =
  /^node:|^internal\/|^<|lib\/python[\d.]+\/(?!site-|dist-)|\/rustc\/|\/src\/(?:runtime|sync|testing|time)\/\w+\.go$|^_testmain|node_modules\/(?:jest-|@?vitest)|libsanitizer|sysdeps|csu\//
/** Files of installed packages. */
const INSTALLED = /node_modules|site-packages|dist-packages|\.cargo\/|\/go\/pkg\/|\/usr\/(?:lib|local\/lib)/
/** `File "a.py", line 3`, `a.js:3:1`, `(Cart.java:12)`, `in /srv/Cart.cs:line 14`, `at a.pl line 2`. */
const PLACE =
  /\bFile "(?<file>[^"\n]{1,300})", line (?<line>\d{1,7})|(?:^|[\s("'])(?:file:\/\/)?(?<file>(?:[A-Za-z]:)?[^\s:("'|,]{1,300}\.[A-Za-z]\w{0,7}|\[worker eval\]):(?:line )?(?<line>\d{1,7})(?=[:)\s]|$)| (?:on|at) (?<file>[^\s:]{1,200}) line (?<line>\d{1,7})/
const LINES_MAX = 200
/** Lines above an error that may name its file. */
const ABOVE = 8
const BELOW = 3

interface Place {
  readonly file: string
  readonly line: number
}
/** Leaves out places in the runtime. */
const placesIn = (lines: readonly string[]): readonly Place[] =>
  lines.flatMap((line) => {
    const { file, line: row } = PLACE.exec(line.slice(0, 600))?.groups ?? {}
    return file === undefined || RUNTIME.test(file) ? [] : [{ file, line: Number(row) }]
  })
const nameOf = (file: string): string => file.split(/[/\\]/).at(-1) ?? file

/** Returns the name of the file that threw an error, of the user or of an installed package; undefined when none is named. */
export function throwerOf(
  lines: readonly string[],
  { end, file = '', language, start }: Pick<Draft, 'end' | 'file' | 'language' | 'start'>,
): string | undefined {
  const within = placesIn(lines.slice(start, Math.min(end, start + LINES_MAX)))
  return nameOf(within.at(language === 'python' ? -1 : 0)?.file ?? file) || undefined
}

/** Returns the place of an error in the user's own code. */
export function placeOf(lines: readonly string[], { end, language, start }: Draft): Partial<Place> {
  const own = (from: number, to: number): readonly Place[] =>
    placesIn(lines.slice(from, to))
      .filter(({ file }) => !INSTALLED.test(file))
      // The folder of the project stays private.
      .map(({ file, line }) => ({ file: /^(?:[A-Za-z]:)?[/\\]/.test(file) ? nameOf(file) : file, line }))
  const within = own(start, Math.min(end, start + LINES_MAX))
  return (
    within.at(language === 'python' ? -1 : 0) ??
    own(end, end + BELOW)[0] ??
    own(Math.max(0, start - ABOVE), start).at(-1) ??
    {}
  )
}
