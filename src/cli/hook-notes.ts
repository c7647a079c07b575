import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { codeOf, sha256 } from '../common/index.ts'
import { listNames, makeDirectory } from '../common/files/index.ts'
import { HOOK_NOTE } from './own-files.ts'

/**
 * Returns true for only one of today's calls with a key, also among processes that run at the same time: an agent may
 * have the hook from the user, the project and the plugin.
 */
export function isFirst(folder: string, key: string): boolean {
  const today = new Date().toISOString().slice(0, 10)
  try {
    makeDirectory(folder)
    for (const name of listNames(folder))
      if (HOOK_NOTE.test(name) && name < today) rmSync(join(folder, name), { force: true })
    writeFileSync(join(folder, `${today}.${sha256(key)}`), '', { flag: 'wx' })
    return true
  } catch (error) {
    return codeOf(error) !== 'EEXIST'
  }
}
