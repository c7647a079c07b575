import {
  appendFileSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { orUndefined, shortHash, SwarmError } from '../../common/index.ts'
import { isRunning, isWithin, listNames, makeTemporaryFolder, relativePath } from '../../common/files/index.ts'
import { runGit, splitNames, tryGit, withoutRepository } from '../git.ts'
import { findGitFolders } from '../location.ts'
import { readIndex, readWorkingTree } from '../working-tree.ts'
import { localizeFile, mirror, type Mirroring, remove, sizeOf } from './mirror.ts'

/*
 * A temporary copy of a checkout, which can show any commit with any of the uncommitted edits.
 * 1. It is a repository of its own that only reads the user's objects. A worktree would share refs, stash and settings.
 * 2. It has the ignored files as they were when it was made. What a run adds is removed before the next.
 */

/** Larger ignored folders are left out, except for installed packages. */
const IGNORED_BYTES_MAX = 1024 ** 3
const PACKAGES = /(?:^|\/)(?:node_modules|\.?venv|vendor)$/
/** With this many files, the packages of the last checkout are kept for its next copy. */
const KEPT_FILES_MIN = 2_000
const GIT = { msMax: 600_000 }
/** Settings of the copy: files are written on all cores. */
const FAST_CHECKOUTS = '[checkout]\n\tworkers = 0\n'

export class CheckoutCopy implements Disposable {
  /** The root of the copy, and a folder beside it that is removed with it. */
  readonly root: string
  readonly scratch: string
  /** The uncommitted files of the checkout, and its ignored folders that were too large. */
  edits: readonly string[] = []
  readonly leftOut: string[] = []
  readonly #original: string
  readonly #kept: string
  readonly #mirroring: Mirroring
  #ignored: ReadonlySet<string> = new Set()
  /** Tracked files that name the checkout's path. */
  #naming: readonly string[] = []
  #isWorthKeeping = false

  /** Also removes what killed processes have left. `original`: the root of a checkout. */
  constructor(original: string) {
    const folder = join(realpathSync(makeTemporaryFolder()), 'why')
    const root = realpathSync(original)
    if (isWithin(root, folder))
      throw new SwarmError('SWARM_USAGE', 'the temporary folder is inside the checkout', 'Set TMPDIR to another one.')
    mkdirSync(folder, { recursive: true })
    this.#kept = join(folder, `kept-${shortHash(root, 12)}`)
    for (const path of listNames(folder).map((name) => join(folder, name)))
      if (path !== this.#kept && !isRunning(Number.parseInt(basename(path)))) remove(path)
    this.#original = root
    this.scratch = mkdtempSync(join(folder, `${process.pid}-`))
    this.root = join(this.scratch, 'copy', basename(root))
    const fromHome = relativePath(homedir(), original)
    const spellings = [original, root, ...['~', '$HOME', '${HOME}'].map((home) => `${home}/${fromHome}`)]
    const paths = new RegExp(String.raw`(?<![\w.~-])(?:${spellings.map(RegExp.escape).join('|')})(?![\w.-])`, 'g')
    this.#mirroring = { root, localize: (text) => text.replaceAll(paths, () => this.root) }
  }

  /** Returns a word of a command with its paths into the checkout leading into the copy, also through other links. */
  localize(word: string): string {
    const real = word.startsWith('/') ? orUndefined(() => realpathSync(word)) : undefined
    const direct = this.#mirroring.localize(word)
    return direct === word && real && isWithin(this.#original, real) ? this.#mirroring.localize(real) : direct
  }

  /** Returns the variables of a command for the copy. */
  localizeVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
    const own = Object.entries(withoutRepository(env)).map(([name, value = '']) => [name, this.localize(value)])
    // Python takes a source of the same size and second for the one that it has compiled.
    return { ...Object.fromEntries(own), PYTHONDONTWRITEBYTECODE: '1' }
  }

  /** Reads the checkout, which may change afterwards. */
  async fill(): Promise<void> {
    const [from, git] = [this.#original, join(this.root, '.git')]
    const [tree, { submodules }, format, tags, naming] = await Promise.all([
      readWorkingTree(from),
      readIndex(from),
      runGit(from, ['rev-parse', '--show-object-format']),
      tryGit(from, ['for-each-ref', '--format=%(objectname) %(refname)', 'refs/tags']),
      tryGit(from, ['grep', '-zlIF', '-e', from]),
    ])
    mkdirSync(join(git, 'info'), { recursive: true })
    const repository = { GIT_DEFAULT_REF_FORMAT: 'files' }
    await runGit(this.root, ['init', '-q', '--template=', `--object-format=${format.trim()}`], { repository })
    const { common } = findGitFolders(from)
    writeFileSync(join(git, 'objects/info/alternates'), `${join(common, 'objects')}\n`)
    writeFileSync(join(git, 'packed-refs'), tags)
    appendFileSync(join(git, 'config'), FAST_CHECKOUTS)
    await mirror(join(common, 'shallow'), join(git, 'shallow'), this.#mirroring)

    this.#naming = splitNames(naming)
    this.edits = tree.edits.flatMap(({ file, submodule }) => (submodule === '' ? file : []))
    for (const file of this.edits) await this.#put(join(from, file), join(this.scratch, 'edits', file))
    const ignored = tree.ignored.filter((path) => !submodules.some((one) => path.startsWith(`${one}/`)))
    this.#ignored = new Set(ignored.map((path) => path.replace(/\/$/, '')))
    // An older commit may ignore less.
    const patterns = [...this.#ignored].map((path) => `/${path.replaceAll(/[*?[\\ ]/g, String.raw`\$&`)}`)
    writeFileSync(join(git, 'info/exclude'), ['node_modules', ...patterns, ''].join('\n'))
    if (this.#ignored.has('node_modules')) orUndefined(() => renameSync(this.#kept, join(this.root, 'node_modules')))
    for (const path of [...this.#ignored, ...submodules]) {
      // Worktrees often link their packages or builds to those of the main checkout.
      const real = orUndefined(() => realpathSync(join(from, path))) ?? join(from, path)
      const isLarge = !PACKAGES.test(path) && sizeOf(real, IGNORED_BYTES_MAX) > IGNORED_BYTES_MAX
      if (isLarge) this.leftOut.push(path)
      const count = isLarge ? 0 : await this.#put(real, join(this.root, path), path === 'node_modules' ? real : from)
      if (path === 'node_modules') this.#isWorthKeeping = count >= KEPT_FILES_MIN
    }
  }

  #put(from: string, to: string, root = this.#original): Promise<number> {
    mkdirSync(dirname(to), { recursive: true })
    return mirror(from, to, { ...this.#mirroring, root: isWithin(this.#original, root) ? this.#original : root })
  }

  /** Checks out a commit with some of the edits. Returns the folders named `node_modules`, from the root. */
  async show(commit: string, files: readonly string[]): Promise<readonly string[]> {
    await runGit(this.root, ['checkout', '--quiet', '--force', '--detach', commit], GIT)
    await runGit(this.root, ['clean', '-ffdq'], GIT)
    const ignored = (await readWorkingTree(this.root)).ignored.map((path) => path.replace(/\/$/, ''))
    const { packages = [], others = [] } = Object.groupBy(ignored, (path) =>
      basename(path) === 'node_modules' ? 'packages' : 'others',
    )
    for (const path of others) if (!this.#isCopied(path)) remove(join(this.root, path))
    for (const file of this.#naming) localizeFile(join(this.root, file), this.#mirroring)
    // Deleted files go first, because a folder may have taken the place of one.
    const edited = files.map((file) => [join(this.scratch, 'edits', file), join(this.root, file)] as const)
    for (const [, to] of edited) orUndefined(() => remove(to))
    for (const [from, to] of edited) {
      if (!orUndefined(() => lstatSync(from))) continue
      mkdirSync(dirname(to), { recursive: true })
      // The file gets a new time, so that a build notices it.
      cpSync(from, to, { verbatimSymlinks: true, recursive: true })
    }
    return packages
  }

  /** An older commit may ignore the whole folder around a copied file. */
  #isCopied(path: string): boolean {
    return this.#ignored.has(path) || this.#ignored.values().some((one) => one.startsWith(`${path}/`))
  }

  [Symbol.dispose](): void {
    // The user's own packages may have been moved aside for those of another commit.
    const own = [join(this.scratch, OWN_PACKAGES, 'node_modules'), join(this.root, 'node_modules')].find(existsSync)
    if (this.#isWorthKeeping && own) orUndefined(() => renameSync(own, this.#kept))
    remove(this.scratch)
  }
}

/** The folder in `scratch` for the checkout's own packages, while the copy has others. */
export const OWN_PACKAGES = 'packages-own'
