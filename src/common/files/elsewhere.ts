import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { shortHash } from '../index.ts'
import { makeDirectory, tryRemove } from './basics.ts'
import { isProjectNode, statePaths } from './paths.ts'

/*
 * Records state directories that were set by a variable or a flag. Agents start their MCP servers without the user's
 * environment, so they could not find such a node: each one leaves a note in the user's home while it runs.
 */

const folder = (): string => join(homedir(), '.local', 'state', 'mcp-swarm', 'elsewhere')

const usualRoot = (): string => statePaths({}).root

/** Records that a node of this process uses this directory. Returns a function that removes the note. */
export function noteStateDir(root: string): () => void {
  // The node of a project must not be taken for the user's.
  if (root === usualRoot() || isProjectNode(root)) return () => {}
  const note = join(folder(), `${shortHash(root, 12)}-${process.pid}`)
  try {
    makeDirectory(folder())
    writeFileSync(note, root, { mode: 0o600 })
  } catch {
    // Services often have a home that cannot be written to; no agent starts there.
    return () => {}
  }
  return () => tryRemove(note)
}

/** State directories in which this user's nodes run, or ran until they were killed. */
export function listStateDirsElsewhere(): readonly string[] {
  try {
    return [...new Set(readdirSync(folder()).map((name) => readFileSync(join(folder(), name), 'utf8')))]
  } catch {
    return []
  }
}
