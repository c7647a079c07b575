/* The form of a case, and the harmless updates that come with it. */

/** Texts by path. `null` deletes the file. */
export type Files = Readonly<Record<string, string | null>>
/** Exact versions by package name. */
export type Versions = Readonly<Record<string, string>>
export type Update = readonly [name: string, from: string, to: string]

/** The packages of a project, and the updates that arrive together. */
export interface Updates {
  readonly manager: 'npm' | 'pip'
  readonly harmless: readonly Update[]
  /** Packages that stay as they are. For pip, these include all indirect ones. */
  readonly unchanged?: Versions
}

export interface Commit {
  readonly subject: string
  readonly files: Files
}

export interface Project {
  /** Name of the repository; unique among all cases. */
  readonly name: string
  /** Without `package.json`, the lockfile and `requirements.txt`, which come with the packages. */
  readonly files: Files
  readonly scripts?: Readonly<Record<string, string>>
  /** Words separated by spaces. In a Python project the virtual environment is active. */
  readonly command: string
  /** Matches the output of the failure, which proves that the case fails for its own reason. */
  readonly error: RegExp
}

export interface BrokenProject extends Project {
  /** `packages` are installed with the repair. */
  readonly repair: Commit & { readonly packages?: Versions }
}

/** An upgrade that breaks two projects with different errors. */
export interface Upgrade extends Updates {
  readonly breaking: Update
  readonly projects: readonly [BrokenProject, BrokenProject]
}

/** A failure that follows harmless updates, and has another cause. */
export interface Innocent extends Updates, Project {
  readonly cause: string
  /** Things that are there while the command passes, and gone afterwards. Git ignores the folder `local`. */
  readonly loses?: { readonly variables?: Versions; readonly files?: Files; readonly databasePort?: number }
  /** The developer's own edit. */
  readonly edit?: Files
  /** A colleague's commit, which the developer pulls. */
  readonly pulled?: Commit
  /** A port that another program takes. */
  readonly takenPort?: number
}

/** Patches and minor versions. */
export const NPM_MINORS: Updates = {
  manager: 'npm',
  harmless: [
    ['dayjs', '1.11.23', '1.12.1'],
    ['lodash', '4.17.21', '4.18.1'],
    ['ms', '2.1.2', '2.1.3'],
    ['pg', '8.20.0', '8.23.1'],
    ['semver', '7.8.4', '7.8.6'],
    ['yaml', '2.8.4', '2.9.1'],
  ],
}

/** The same, and two major versions that break none of the projects. */
export const NPM_MAJORS: Updates = {
  manager: 'npm',
  harmless: [...NPM_MINORS.harmless, ['commander', '14.0.3', '15.1.0'], ['uuid', '13.0.2', '14.0.3']],
}

export const PIP_UPDATES: Updates = {
  manager: 'pip',
  harmless: [
    ['fsspec', '2026.7.0', '2026.9.0'],
    ['mpmath', '1.3.0', '1.4.1'],
    ['numpy', '2.4.1', '2.4.6'],
    ['pillow', '11.3.0', '12.3.0'],
    ['SQLAlchemy', '2.0.54', '2.1.1'],
  ],
  unchanged: { greenlet: '3.5.6', typing_extensions: '4.16.0' },
}
