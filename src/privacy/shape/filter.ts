import { isTechnicalName } from './words.ts'

/** What the colleagues of a project can read anyway. */
export interface Repository {
  /** Its folder on this machine. */
  readonly root?: string | undefined
  /** Returns whether a tracked file or path contains this text. */
  readonly tracks: (text: string) => boolean
}

export const NO_REPOSITORY: Repository = { tracks: () => false }

/** The place of a removed value of no particular kind. */
export const VALUE = '<value>'

/** The part of a path from the folder of installed packages on. */
const IN_PACKAGE = /^.*(?:^|\/)((?:node_modules|(?:site|dist)-packages)\/.+)$/

/** Replaces values by placeholders, and remembers them. */
export class Filter {
  readonly removed = new Set<string>()
  readonly #repository: Repository

  constructor(repository: Repository) {
    this.#repository = repository
  }

  tracks(text: string): boolean {
    return this.#repository.tracks(text)
  }

  remove(value: string, placeholder = VALUE): string {
    this.removed.add(value)
    return placeholder
  }

  /** Returns a path of the repository, of a package or of the system, without this machine's folders. */
  path(given: string): string | undefined {
    const [, file = '', line = ''] = /^(.*?)((?::\d+){0,2})$/s.exec(given) ?? []
    const { root } = this.#repository
    const path = root !== undefined && file.startsWith(`${root}/`) ? file.slice(root.length + 1) : file
    const inPackage = IN_PACKAGE.exec(path)?.[1]
    if (inPackage !== undefined) return inPackage + line
    const isKnown = isTechnicalName(path) || this.tracks(path.replace(/^(?:\.\.?\/)+/, '').replace(/\/$/, ''))
    return isKnown ? path + line : undefined
  }
}
