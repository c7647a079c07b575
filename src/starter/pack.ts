import { existsSync, globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { type ItemId, itemId, readJson, sha256, shortHash, SwarmError } from '../common/index.ts'
import { Item } from '../knowledge/index.ts'
import { BUILT_IN, toDocument } from '../resolve/index.ts'
import { commandOf } from './commands.ts'
import { type FixedIndex, fixedIndexOf, keyOf } from './fixed-index.ts'
import { generalFixes } from './general-fixes.ts'
import { type GuideEntry, type PackedGuide, packedGuide, readGuides } from './guides.ts'
import { isSpecial, type SpecialCase, specialCaseOf } from './special-cases.ts'

const command = z.string().max(300)

/** One fix as written in `knowledge/*.jsonl`, one file for each family of tools. */
export const Entry = z.strictObject({
  id: z.string().regex(/^[a-z0-9]+(?:-[a-z0-9]+)*$/),
  title: z.string().min(8).max(120),
  tool: z.string().min(1).max(40).optional(),
  /** Messages as the tool prints them; the first is shown as the error of the fix. */
  errors: z.array(z.string().min(4).max(4_000)).min(1).max(8),
  /**
   * Limits the fix to these names in the message: `["vite", "jest"]`. `"@/*"` and `"*.map"` match a prefix and a
   * suffix; with `"*"`, `near` alone decides.
   */
  names: z.array(z.string().min(1)).min(1).optional(),
  /** The fix applies to any name or path, also if its text mentions the one in its error. */
  anyName: z.literal(true).optional(),
  /** Limits the fix to errors with one of these words nearby, if the message has other causes too: `"ollama|11434"`. */
  near: z.string().min(2).lowercase().optional(),
  /** Words that show the tool, if other programs print the same message: `"helm|templates/"`. See `lacksSigns`. */
  signs: z.string().min(2).lowercase().optional(),
  /** The type or the words that identify a message with unquoted names: `"Nest can't resolve dependencies"`. */
  phrase: z.string().min(16).optional(),
  cause: z.string().min(8).max(600).optional(),
  /** The fix in a sentence or two. */
  fix: z.string().min(8).max(1_200),
  /**
   * Commands. One that fits only some of the errors is paired with words of those errors: `["yaml|YAML", "pip install
   * PyYAML"]`. One for some systems ends with a label of `commands.ts`: `"brew install git # macOS"`.
   */
  run: z
    .array(z.union([command, z.tuple([z.string().min(2), command])]))
    .max(8)
    .optional(),
  verify: command.optional(),
  /** Common attempts that do not help, with the reason. */
  avoid: z.string().max(400).optional(),
  /** `scripts/try-fixes.ts` has verified it. */
  verified: z.literal(true).optional(),
})
export type Entry = z.infer<typeof Entry> & {
  /** Place in its file, from 0 to 1. A file lists common errors first. */
  readonly rarity?: number
}

/** Search data built from the entries, so that a node need not parse them. */
export interface Pack {
  /** Without the fields that are the same for all: see `itemsOf`. */
  readonly items: readonly (readonly [id: ItemId, item: Pick<Item, 'error' | 'solution' | 'title'>])[]
  /** The rarity of each item, in the order of `items`. */
  readonly rarities: readonly number[]
  /** Each error of a fix is one document. */
  readonly index: FixedIndex
  readonly guides: readonly PackedGuide[]
  /** Fixes that were tried on a small project: it failed before and passed afterwards. */
  readonly verified: readonly ItemId[]
  /**
   * Fixes that apply to a message with any names, or to a code, by `keyOf` its fingerprint. If there are several, each is a
   * possible match.
   */
  readonly general: readonly (readonly [key: string, items: readonly ItemId[]])[]
  readonly special: readonly (readonly [id: ItemId, SpecialCase])[]
  readonly phrases: readonly (readonly [id: ItemId, phrase: string])[]
  readonly signs: readonly (readonly [id: ItemId, words: string])[]
}

const COMMON = { v: 1, kind: 'fix', provenance: { node: BUILT_IN, source: 'import', at: 0 } } as const
/** Set by the build: the hash of the generated file. */
declare const STARTER_SHA256: string | undefined

/** Returns the item of an entry. `place`: index of the error that becomes its sample. */
function itemOf({ avoid, cause, errors, fix, run = [], title, tool, verify }: Entry, place: number): Item {
  return Item.parse({
    ...COMMON,
    title,
    error: { sample: errors[place], ...(tool === undefined ? {} : { tool }) },
    solution: {
      action: fix,
      ...(cause === undefined ? {} : { cause }),
      ...(run.length > 0 ? { commands: run.map(commandOf) } : {}),
      ...(verify === undefined ? {} : { verify: { run: verify } }),
      ...(avoid === undefined ? {} : { avoid: [{ tried: avoid }] }),
    },
  })
}

/** Reads the entries of a folder. Throws with the file and the invalid line. */
export function readEntries(folder: string): readonly Entry[] {
  return globSync(join(folder, '*.jsonl'))
    .sort()
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .flatMap((line, at, lines) => {
          if (line.trim() === '') return []
          const entry = Entry.safeParse(readJson(line))
          if (entry.success) return [{ ...entry.data, rarity: Math.round((100 * at) / lines.length) / 100 }]
          const [issue] = entry.error.issues
          throw new Error(`${basename(file)}:${at + 1}: ${issue?.path.join('.')}: ${issue?.message}`)
        }),
    )
}

/** Returns the id of the item of an entry. */
export const idOf = (entry: string): ItemId => itemId(`k_${shortHash(`starter ${entry}`, 16)}`)

export function packOf(entries: readonly Entry[], guides: readonly GuideEntry[] = []): Pack {
  const fixes = entries.map((entry, at) => {
    const id = idOf(entry.id)
    // With these alternatives, the ranking would take a fix for all systems for that of one.
    const indexed = {
      ...entry,
      run: entry.run?.filter((one) => !/ # (?:macOS|Windows|PowerShell)$/.test(String(one))),
    }
    return { ...entry, id, documents: entry.errors.map((_, place) => toDocument(itemOf(indexed, place), id, at + 1)) }
  })
  return {
    items: fixes.map((fix) => {
      const { kind: _kind, provenance: _provenance, v: _v, ...content } = itemOf(fix, 0)
      return [fix.id, content]
    }),
    rarities: fixes.map(({ rarity = 0 }) => rarity),
    index: fixedIndexOf(fixes.flatMap(({ documents }) => documents)),
    guides: guides.map((guide) => packedGuide(guide)),
    verified: fixes.filter(({ verified }) => verified).map(({ id }) => id),
    general: generalFixes(fixes.filter((fix) => !isSpecial(fix))).map(([print, ids]) => [keyOf(print), ids]),
    special: fixes.filter(isSpecial).map((fix) => [fix.id, specialCaseOf(fix)]),
    signs: fixes.flatMap(({ id, signs }) => (signs ? [[id, signs] as const] : [])),
    phrases: fixes.flatMap(({ id, phrase }) => (phrase ? [[id, phrase]] : [])),
  }
}

/** Returns the fixes and guides of a pack by their ids. */
export const itemsOf = ({ guides, items }: Pack): ReadonlyMap<ItemId, Item> =>
  new Map<ItemId, Item>([
    ...items.map(([id, content]) => [id, { ...COMMON, ...content }] as const),
    ...guides.map(({ id, item }) => [id, item] as const),
  ])

/**
 * Loads the pack next to the program, or builds it from the entries when running from source. Undefined when there is
 * none.
 */
export function loadPack(from: string): Pack | undefined {
  if (typeof STARTER_SHA256 === 'undefined') {
    const folder = join(from, '../../knowledge')
    return existsSync(folder) ? packOf(readEntries(folder), readGuides(folder)) : undefined
  }
  const file = join(from, 'starter.json')
  const text = readFileSync(file, 'utf8')
  if (sha256(text) !== STARTER_SHA256)
    throw new SwarmError(
      'SWARM_STORE_CORRUPT',
      `${file} belongs to another version of this program`,
      'Install mcp-swarm again.',
    )
  return JSON.parse(text) as Pack
}
