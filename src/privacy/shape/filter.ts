import { consistsOf, HOST, isBasic, isEnglish, isTechnical, isWritten, partsOf } from './words.ts'

/** What the colleagues of a project can read anyway. */
export interface Repository {
  /** Its folder on this machine. */
  readonly root?: string | undefined
  /** Returns whether a tracked file, a tracked path or the name of a dependency contains this text. */
  readonly tracks: (text: string) => boolean
}

export const NO_REPOSITORY: Repository = { tracks: () => false }

/** Package managers ignore case, and which sign joins the words of a name. */
const packageKey = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, '-')

/** Returns a repository that also has these dependencies: their names, and the words of those. */
export function withPackages(repository: Repository, names: Iterable<string>): Repository {
  const parts = [...names].flatMap((name) => [name, ...name.split(/[/:]/), ...name.split(/[^A-Za-z\d]/)])
  const keys = new Set(parts.filter((part) => /[a-z]/i.test(part)).map(packageKey))
  return { ...repository, tracks: (text) => keys.has(packageKey(text)) || repository.tracks(text) }
}

/** The place of a removed value of no particular kind. */
export const VALUE = '<value>'

/** Where a word stands: at the start of a sentence, in running text, or where programs print data. */
export type WordPosition = 'start' | 'text' | 'data'

/** The part of a path from the folder of installed packages on. */
const IN_PACKAGE = /^.*(?:^|\/)((?:node_modules|(?:site|dist)-packages)\/.+)$/
/** Forms in which a capital does not mark a proper name: `readFile`, `MAX_SIZE`, `io::Read`, `java.util.List`. */
const CODE_FORM = /^(?=.*(?:[a-z][A-Z]|[A-Z]_[A-Z]|__|::|\.\w+\.[A-Z]))[\w$.:<>]+$/
export const CAPITAL = /^\p{Lu}\p{Ll}+$/u

/** Decides which words travel, and remembers the others. */
export class Filter {
  readonly removed = new Set<string>()
  readonly #repository: Repository
  readonly #data: ReadonlySet<string>

  /** `values`: texts that are known to be data. The dictionary does not count for their words. */
  constructor(repository: Repository, values: Iterable<string> = []) {
    this.#repository = repository
    this.#data = new Set([...values].flatMap(partsOf).map((word) => word.toLowerCase()))
  }

  tracks(text: string): boolean {
    return this.#repository.tracks(text)
  }

  /** Returns whether a word was part of a value. */
  isData(word: string): boolean {
    return this.#data.has(word) && !isBasic(word)
  }

  /** The one rule: a word or a name travels if it is ordinary, in the vocabulary, or in the repository. */
  allows(name: string, position: WordPosition): boolean {
    if (isWritten(name)) return true
    if (name.match(HOST)?.some((host) => !isWritten(host))) return this.tracks(name)
    if (this.#isOrdinary(name, position) || this.tracks(name)) return true
    if (position === 'start' && CAPITAL.test(name)) return this.tracks(name.toLowerCase())
    // A qualified name is seldom written out. All parts are asked for, because one search answers for all.
    const parts = name.split(position === 'data' ? /::|[./@]/ : /::|[./@-]/).filter((part) => part !== '')
    const allowed = parts.map((part) => this.#isOrdinary(part, position) || this.tracks(part))
    return parts.length > 1 && !/\d\W\d/.test(name) && allowed.every(Boolean)
  }

  #isOrdinary(name: string, position: WordPosition): boolean {
    const isWord = (word: string): boolean => isEnglish(word) && !this.isData(word)
    if (CODE_FORM.test(name)) return consistsOf(name, (part) => isWord(part.toLowerCase()))
    if (position === 'data') return consistsOf(name)
    const word = position === 'start' ? name.replace(/^\p{Lu}(?=\p{Ll})/u, (first) => first.toLowerCase()) : name
    // A capital makes a name of an ordinary word, but not of `Webpack`.
    if (CAPITAL.test(word)) return isWritten(word) || (isTechnical(word) && !isEnglish(word.toLowerCase()))
    return consistsOf(word, isWord)
  }

  remove(value: string, placeholder = VALUE): string {
    this.removed.add(value)
    return placeholder
  }

  /** Returns a name if it may travel, and else a placeholder. */
  name(name: string, position: WordPosition, placeholder = VALUE): string {
    return this.allows(name, position) ? name : this.remove(name, placeholder)
  }

  /** Returns a path of the repository, of a package or of the system, without this machine's folders. */
  path(given: string): string | undefined {
    const [, file = '', line = ''] = /^(.*?)((?::\d+){0,2})$/s.exec(given) ?? []
    const { root } = this.#repository
    const path = root !== undefined && file.startsWith(`${root}/`) ? file.slice(root.length + 1) : file
    const inPackage = IN_PACKAGE.exec(path)?.[1]
    if (inPackage !== undefined) return inPackage + line
    const isUsual = consistsOf(path) && (path.match(HOST) ?? []).every(isWritten)
    return isUsual || this.tracks(path.replace(/^(?:\.\.?\/)+/, '').replace(/\/$/, '')) ? path + line : undefined
  }
}
