import { basename } from 'node:path'
import { decodeConsole } from '../../common/index.ts'
import { frontAndBodyOf } from '../../repository/markdown/index.ts'
import { absolutePath, folded, readContent } from './disk.ts'

/* Finds the skills whose front matter has hooks. An agent runs those without asking, so they wait for the user. */

const FRONT_MATTER = /^---.*?(?:\n---|$)/s
/** Agents also accept front matter that is no valid YAML. */
const HOOKS_KEY = /(?:^|[{,])[ \t]*["']?hooks["']?[ \t]*:/m

function hasHooks(content: Buffer | undefined): boolean {
  const text = content ? decodeConsole(content).trimStart() : ''
  return HOOKS_KEY.test(FRONT_MATTER.exec(text)?.[0] ?? '') || 'hooks' in frontAndBodyOf(text).front
}

/**
 * Returns the arriving files that need a confirmation, each with the file that has the hooks. That is all of a skill's
 * folder, because hooks run its scripts. Commands and subagents, which can have hooks too, are single files.
 */
export function findHooked(
  root: string,
  present: Iterable<string>,
  arriving: ReadonlyMap<string, Buffer>,
): ReadonlyMap<string, string> {
  const hooked = new Map<string, string>()
  if (arriving.size === 0) return hooked
  const nameOf = (path: string): string => folded(basename(absolutePath(root, path)))
  const skills = [...new Set([...present, ...arriving.keys()])].filter(
    (path) => nameOf(path) === 'skill.md' && (hasHooks(arriving.get(path)) || hasHooks(readContent(root, path))),
  )
  for (const [path, content] of arriving) {
    const skill = skills.find((one) => path.startsWith(one.slice(0, one.lastIndexOf('/') + 1)))
    if (skill !== undefined || (/\.mdc?$/.test(nameOf(path)) && hasHooks(content))) hooked.set(path, skill ?? path)
  }
  return hooked
}
