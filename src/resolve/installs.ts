import type { Item } from '../knowledge/index.ts'
import { hasWhole, instructionsOf } from './mentions.ts'
import type { Detail } from './understand.ts'
import { NPM_PACKAGES, PYTHON_MODULES } from './well-known-packages.ts'

/* Anyone can publish a package under the name that an error prints, so installing that name is a guess. */

type Solution = NonNullable<Item['solution']>

/** A command that installs packages from the registry of npm or of Python. */
const INSTALL =
  /\b(?:(npm|pnpm|yarn|bun)|pip3?|uv|poetry|pdm|pipenv) (?:pip )?(?:install|add|i)((?: +(?:-{1,2}[\w-]+|["']?[\w@][^\s;&|`]*))+)/g

/** Returns the packages that a text installs, without their versions. */
const installedBy = (text: string): readonly { readonly name: string; readonly isNpm: boolean }[] =>
  [...text.matchAll(INSTALL)].flatMap(([, npm, names = '']) =>
    (names.match(/(?<= ["']?)@?\w(?:[\w./-]*\w)?/g) ?? []).map((name) => ({ name, isNpm: npm !== undefined })),
  )

/** The file that asked for a module: the last of a traceback, or the one that Node.js or a bundler names. */
const IMPORTER = /(?<=File "|Require stack:\n\W*|imported from |' in '|["'] from ["'])[^"'<\n]+/g
const INSTALLED = /node_modules|(?:site|dist)-packages/

function isImportedByPackage({ excerpt, primary }: Detail): boolean {
  const files = (excerpt.match(IMPORTER) ?? []).filter((file) => !file.includes('importlib'))
  return INSTALLED.test(files.at(primary?.language === 'python' ? -1 : 0) ?? '')
}

/**
 * Returns a solution that installs no name of the error, unless that is well known or `isDeclared`, and the project itself
 * imports it. Returns undefined if it would. `met`: the error and the instructions that a colleague saved.
 */
export function withoutGuesses(
  solution: Solution,
  met: string,
  detail: Detail,
  isDeclared: (name: string) => boolean,
): Solution | undefined {
  const message = detail.primary?.message.toLowerCase() ?? ''
  const guesses = installedBy(instructionsOf(solution)).filter(
    ({ name }) => !hasWhole(met, name) && message.includes(name.replace('@types/', '').toLowerCase()),
  )
  if (guesses.length === 0) return solution
  const isKnown = ({ isNpm, name }: (typeof guesses)[number]): boolean =>
    (isNpm ? NPM_PACKAGES.has(name.replace('@types/', '')) : PYTHON_MODULES.has(name)) ||
    isDeclared(name.replace('@types/', ''))
  if (isImportedByPackage(detail) || !guesses.every(isKnown)) return undefined
  const named = (run: string): string =>
    guesses.reduce(
      (text, { isNpm, name }) =>
        isNpm ? text : text.replace(`install ${name}`, `install ${PYTHON_MODULES.get(name) ?? name}`),
      run,
    )
  return {
    ...solution,
    action: named(solution.action),
    commands: solution.commands?.map((one) => ({ ...one, run: named(one.run) })),
  }
}

/** Returns a solution without the commands for which `withoutGuesses` has no safe form. */
export const withoutGuessedCommands = (
  solution: Solution,
  detail: Detail,
  isDeclared: (name: string) => boolean,
): Solution => ({
  ...solution,
  commands: solution.commands?.flatMap(
    (one) => withoutGuesses({ action: '', commands: [one] }, '', detail, isDeclared)?.commands ?? [],
  ),
})
