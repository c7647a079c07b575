import { dirname } from 'node:path'
import { readText } from '../../common/files/index.ts'
import { type Client, type ClientPlace, CLIENTS } from '../clients/index.ts'
import { isInstalled } from './clients.ts'
import { withoutBlock } from './instructions.ts'

/*
 * Some agents read another agent's instructions only while they have no file of their own. Creating that file would
 * silently turn off the user's instructions.
 */

export interface HiddenInstructions {
  readonly file: string
  /** The agent that does not read them. */
  readonly reader: Client
}

/** Returns the user's instructions that an installed agent reads only if `file` does not exist. */
export function hiddenBy(file: string, place: ClientPlace): HiddenInstructions | undefined {
  const isOfUser = CLIENTS.some(({ home }) => home?.of(place) === dirname(file))
  for (const reader of CLIENTS) {
    const fallback = reader.fallbacks?.(file, place, isOfUser).find(hasUserText)
    if (fallback !== undefined && isInstalled(reader, place)) return { file: fallback, reader }
  }
  return undefined
}

/** Returns true if a file has more than the lines of mcp-swarm. */
export const hasUserText = (file: string): boolean => withoutBlock(readText(file)).trim() !== ''
