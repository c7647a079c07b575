import { basename } from 'node:path'
import { type RaftFs, type RaftHandle, systemFs } from '../../src/node/storage/raft-store.ts'

/**
 * Wraps the system's file system. `before` is called before each operation (`write raft.wal`), and may throw instead.
 */
export function watchedFs(before: (call: string) => void): RaftFs {
  const reported = <Args extends readonly unknown[], T>(
    name: string,
    call: (...args: Args) => Promise<T>,
  ): ((...args: Args) => Promise<T>) => {
    return async (...args) => {
      before(typeof args[0] === 'string' ? `${name} ${basename(args[0])}` : name)
      return call(...args)
    }
  }
  const handleOf = (handle: RaftHandle, file: string): RaftHandle => ({
    write: reported(`write ${file}`, (...args: Parameters<RaftHandle['write']>) => handle.write(...args)),
    truncate: reported(`truncate ${file}`, (size: number) => handle.truncate(size)),
    sync: reported(`sync ${file}`, () => handle.sync()),
    datasync: reported(`datasync ${file}`, () => handle.datasync()),
    close: reported(`close ${file}`, () => handle.close()),
  })
  return {
    open: reported('open', async (...args: Parameters<RaftFs['open']>) =>
      // Writes to the draft of a file count as writes to the file.
      handleOf(await systemFs.open(...args), basename(args[0]).replace(/\.new$/, '')),
    ),
    readFile: reported('readFile', (file: string) => systemFs.readFile(file)),
    readdir: reported('readdir', (directory: string) => systemFs.readdir(directory)),
    link: reported('link', (file: string, other: string) => systemFs.link(file, other)),
    rename: reported('rename', (file: string, other: string) => systemFs.rename(file, other)),
    unlink: reported('unlink', (file: string) => systemFs.unlink(file)),
  }
}

export const systemError = (code: string): Error =>
  Object.assign(new Error(`${code}: simulated system error`), { code })
