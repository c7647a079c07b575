import { listNames } from '../../../common/files/index.ts'
import { byVersion } from '../versions.ts'
import { type Package, readPackageFile } from './on-disk.ts'

/* The entries of a package's changelog and migration notes, in Markdown or reStructuredText. */

export interface ChangelogEntry {
  readonly file: string
  /** Missing in migration notes whose headings name none. */
  readonly version: string | undefined
  readonly text: string
  readonly isBreaking: boolean
}

const PAGES_MAX = 5
const PAGE = /^(?:change|history|news|release|migrat|upgrad|breaking|readme)[\w.-]*?(?<!\.[cm]?[jt]s|\.json|\.map)$/i
const MIGRATION = /migrating|migration (?:guide|from|to)|^migrat|upgrad(?:ing|e guide|e\.)|breaking/i
const BREAKING_HEADING = /breaking|major changes|remov|incompatib/i
const BREAKING = /\bbreaking\b|^\w+(?:\(.*?\))?!:|\b(?:remove[ds]?|drop(?:ped|s)?|rename[ds]?|moved|no longer)\b/i
/** A heading's last version: "Migrating from v3 to v4" describes 4. */
const VERSION = /(?<![\w.-])(?:v?(\d+\.\d+(?:\.\d+)?)|(?:v|version |to )(\d+)\b)/gi

/** A heading, with `#` or underlined; or else an item of a list or a paragraph, with its continuation lines. */
const BLOCK =
  /^(?<hashes>#+) (?<title>.*)|^(?<underlined>\S.*)\n(?<rule>[=~^-])\k<rule>{2,}$|^(?<indent> *)(?:[*+-] +)?(?<text>\S.*(?:\n *(?![*+-] |#|.*\n[=~^-]{3})\S.*)*)/gm

/** Removes the targets of links, emphasis, commit hashes and credits. */
const plainText = (text: string): string =>
  text
    .replaceAll(/\[([^[\]]*)\]\([^()]*\)/g, '$1')
    .replaceAll(/\*\*|\s\((?:#\d+|[\da-f]{7,40})\)|\sby @.*|^.*Thanks @\S+ -|^[\da-f]{7}: /g, '')
    .replaceAll('``', '`')
    .trim()

function* changesIn(file: string, page: string): Generator<ChangelogEntry> {
  let headings: { level: number; title: string; version: string | undefined }[] = []
  let items: { depth: number; text: string }[] = []
  const prose = page.replaceAll('\r', '').replaceAll(/^ *```[^]*?^ *```/gm, '')
  for (const { groups: { hashes, indent, rule = '', text, title, underlined } = {} } of prose.matchAll(BLOCK)) {
    if (text === undefined) {
      const words = plainText(title ?? underlined ?? '')
      const level = hashes?.length ?? '=-~^'.indexOf(rule) + 1
      const [, full, version = full] = [...words.matchAll(VERSION)].at(-1) ?? []
      headings = [...headings.filter((one) => one.level < level), { level, title: words, version }]
      items = []
      continue
    }
    const depth = indent?.length ?? 0
    const parents = items.filter((one) => one.depth < depth)
    items = [...parents, { depth, text }]
    const version = headings.findLast((one) => one.version)?.version
    const titles = [...headings.map((one) => one.title), ...parents.map((one) => one.text)]
    if (version === undefined && ![file, ...titles].some((one) => MIGRATION.test(one))) continue
    const isBreaking = BREAKING.test(text) || titles.some((one) => BREAKING_HEADING.test(one))
    yield { file, version, text, isBreaking }
  }
}

/** Returns the entries for the versions after `from`, up to `to`. */
export function readChangelog(installed: Package, from: string, to: string): readonly ChangelogEntry[] {
  const { root } = installed
  const pages =
    installed.language === 'python'
      ? [['METADATA', `${installed.info}/METADATA`]]
      : listNames(root).flatMap((file) => (PAGE.test(file) ? [[file, file]] : []))
  return pages
    .slice(0, PAGES_MAX)
    .flatMap(([file = '', path = '']) => [...changesIn(file, readPackageFile(root, path))])
    .filter(({ version }) => version === undefined || (byVersion(version, from) > 0 && byVersion(version, to) <= 0))
    .map((change) => ({ ...change, text: plainText(change.text.replaceAll(/\s+/g, ' ')) }))
    .filter(({ text }) => text.includes(' ') && !text.endsWith(':'))
}
