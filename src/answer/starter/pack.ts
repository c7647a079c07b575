import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { type ItemId, itemId, readJson, sha256, shortHash } from '../../common/index.ts'
import { Item } from '../../knowledge/index.ts'
import type { BuiltInItem } from '../../knowledge/items/index.ts'
import { prepareSearch } from '../../node/storage/index.ts'
import { BUILT_IN, type SearchDocument, toDocument, understand } from '../../resolve/index.ts'
import { commandOf } from './commands.ts'
import { type GuideEntry, packedGuide } from './guides.ts'

const command = z.string().max(300)

/** One fix as written in `knowledge/*.jsonl`, one file for each family of tools. */
export const FixEntry = z.strictObject({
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
  /** Words that show the tool, if other programs print the same message: `"helm|templates/"`. Unlike `near`, a bare line needs none. */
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
  /** Its message has many unrelated causes: it is general advice, and never known. */
  general: z.literal(true).optional(),
})
export type FixEntry = z.infer<typeof FixEntry> & {
  /** Place in its file, from 0 to 1. A file lists common errors first. */
  readonly rarity?: number
}

const COMMON = { v: 1, kind: 'fix', provenance: { node: BUILT_IN, source: 'import', at: 0 } } as const

/** Returns the item of an entry. `place`: index of the error that becomes its sample. */
function itemOf({ avoid, cause, errors, fix, run = [], title, tool, verify }: FixEntry, place: number): Item {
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
export function readEntries(folder: string): readonly FixEntry[] {
  return globSync(join(folder, '*.jsonl'))
    .sort()
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split('\n')
        .flatMap((line, at, lines) => {
          if (line.trim() === '') return []
          const entry = FixEntry.safeParse(readJson(line))
          if (entry.success) return [{ ...entry.data, rarity: Math.round((100 * at) / lines.length) / 100 }]
          const [issue] = entry.error.issues
          throw new Error(`${basename(file)}:${at + 1}: ${issue?.path.join('.')}: ${issue?.message}`)
        }),
    )
}

/** Returns the id of the item of an entry. */
export const idOf = (entry: string): ItemId => itemId(`k_${shortHash(`starter ${entry}`, 16)}`)

const templateOf = (text: string): string => understand({ text }).primary?.template ?? text

/**
 * Returns one document for each error of an entry. Their ids are that of the item, with a dot and a number. `common`: the
 * messages of general advice.
 */
function documentsOf(entry: FixEntry, row: number, common: ReadonlySet<string>): readonly SearchDocument[] {
  const { anyName, general, names, near, phrase, rarity, signs } = entry
  const builtIn = { anyName, general, names, near, phrase, rarity, signs }
  const isSpecial = (text: string): true | undefined => common.has(templateOf(text)) || undefined
  return entry.errors.map((text, place) => ({
    ...toDocument(itemOf(entry, place), `${idOf(entry.id)}.${place}` as ItemId, row, {
      builtIn: { ...builtIn, isSpecial: isSpecial(text) },
    }),
    facets: [],
  }))
}

/** The items of a pack. Fixes lack the fields that are the same for all. */
interface Content {
  readonly fixes: readonly BuiltInItem[]
  readonly guides: readonly BuiltInItem[]
}

/** Returns the search index of the entries with all items in it, and the hash of these. */
export function packOf(
  entries: readonly FixEntry[],
  guides: readonly GuideEntry[] = [],
): { readonly file: Buffer; readonly hash: string } {
  const fixes = entries.map((entry) => {
    const { kind: _kind, provenance: _provenance, v: _v, ...item } = itemOf(entry, 0)
    return { id: idOf(entry.id), item, general: entry.general, verified: entry.verified }
  })
  const common = new Set(entries.flatMap(({ errors, general }) => (general ? errors.map(templateOf) : [])))
  const content = JSON.stringify({ fixes, guides: guides.map((guide) => packedGuide(guide)) })
  return {
    file: prepareSearch(
      entries.flatMap((entry, at) => documentsOf(entry, at + 1, common)),
      content,
    ),
    hash: sha256(content),
  }
}

export function contentOf(text: string): Content {
  const { fixes, guides } = JSON.parse(text) as Content
  return { fixes: fixes.map((one) => ({ ...one, item: { ...COMMON, ...one.item } })), guides }
}
