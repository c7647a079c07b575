import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { asSwarmError, type ItemId, sha256, SwarmError } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import type { BuiltIn, Caller } from '../../node/engine/context/index.ts'
import { openPreparedSearch, type PreparedSearch } from '../../node/storage/index.ts'
import { checkFor } from '../../repository/checkout/index.ts'
import { withCommandsFor } from './commands.ts'
import { readGuides } from './guides.ts'
import { contentOf, packOf, readEntries } from './pack.ts'

/** Returns the built-in items of a pack, which is given by its path or its content. */
export const starterOf = (pack: string | Buffer): BuiltIn => builtInOf(openPreparedSearch(pack))

function builtInOf({ attachment, find }: PreparedSearch): BuiltIn {
  const { fixes, guides } = contentOf(attachment)
  return {
    items: new Map([...fixes, ...guides].map((one) => [one.id, one])),
    guides,
    find: (query) =>
      find(query).map((candidate) => ({ ...candidate, item: candidate.item.replace(/\.\d+$/, '') as ItemId })),
    fitted: (item, error, caller) =>
      item.kind === 'guide' ? withChecksFor(item, caller) : withCommandsFor(item, error, caller),
  }
}

/** Returns a guide whose checks run in the environment of the caller's project. */
function withChecksFor(item: Item & { readonly kind: 'guide' }, caller: Caller): Item {
  if (!item.guide) return item
  const steps = item.guide.steps.map((step) =>
    step.verify ? { ...step, verify: { ...step.verify, run: checkFor(step.verify.run, caller) } } : step,
  )
  return { ...item, guide: { ...item.guide, steps } }
}

/** Set by the build: the hash of the items in the generated file. */
declare const STARTER_SHA256: string | undefined

/** Opens the pack next to the program, or builds it from the entries when running from source. */
function openStarter(): BuiltIn | undefined {
  if (typeof STARTER_SHA256 === 'undefined') {
    const folder = join(import.meta.dirname, '../../../knowledge')
    return existsSync(folder) ? starterOf(packOf(readEntries(folder), readGuides(folder)).file) : undefined
  }
  const file = join(import.meta.dirname, 'starter.db')
  const pack = openPreparedSearch(file)
  if (sha256(pack.attachment) === STARTER_SHA256) return builtInOf(pack)
  throw new SwarmError(
    'SWARM_STORE_CORRUPT',
    `${file} belongs to another version of this program`,
    'Install mcp-swarm again.',
  )
}

/** Returns a function that opens the pack with the first question, so that a start does not wait for it. */
export function lazyStarter(log: (text: string) => void): () => BuiltIn | undefined {
  let starter: BuiltIn | undefined
  let hasFailed = false
  return () => {
    try {
      return (starter ??= openStarter())
    } catch (error) {
      // Answers from the swarm do not depend on it, and the next question tries again.
      if (!hasFailed) log(`the built-in fixes cannot be read: ${asSwarmError(error).message}`)
      hasFailed = true
      return undefined
    }
  }
}
