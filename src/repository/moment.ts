/*
 * Several readers ask Git about a checkout after each command, and `git status` takes 0.1 s for 10,000 files. While the
 * end of a command is handled, they share each reading.
 */

const moments = new Map<string, Map<string, Promise<unknown>>>()

/** Begins a moment in a checkout, in place of an earlier one. It lasts until `over` settles, or until `endMoment`. */
export function beginMoment(root: string, over: Promise<unknown>): void {
  const readings = new Map<string, Promise<unknown>>()
  const end = (): unknown => moments.get(root) === readings && moments.delete(root)
  moments.set(root, readings)
  over.then(end, end)
}

/** Must be called when the files of a checkout may change. */
export const endMoment = (root: string): void => void moments.delete(root)

/** Calls `read` once in a moment, and outside of one each time. */
export const oncePerMoment = <Value>(root: string, name: string, read: () => Promise<Value>): Promise<Value> =>
  (moments.get(root)?.getOrInsertComputed(name, read) as Promise<Value> | undefined) ?? read()
