import { realpathSync } from 'node:fs'
import { type NewItem, ShareBody } from '../../answer/schemas/index.ts'
import { orUndefined } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import { findDotGit, findRoot } from '../../repository/index.ts'
import { filesIn } from '../../repository/origin/index.ts'
import { packageCalled } from '../../resolve/index.ts'

/** Returns where in its repository a fix was made; the engine adds the project. Other items, and other places, have none. */
export function locateOrigin(
  { action, guide, origin, patch }: NewItem,
  given: string | undefined,
): NewItem['origin'] {
  if (origin || action === undefined || guide || given === undefined || !findDotGit(given)) return origin
  const real = orUndefined(() => realpathSync(given)) ?? given
  const [folder, files] = [relativePath(findRoot(real), real) || '.', filesIn(patch ?? '')]
  const creates = files.length > 0 && patch?.match(/^--- \/dev\/null/gm)?.length === files.length
  // A path that an item cannot have must not keep the fix from being saved.
  return ShareBody.shape.origin.safeParse({ folder, ...(files.length > 0 && { files }), ...(creates && { creates }) })
    .data
}

/** Adds the origin of a fix, and the version that its code is written for. Its shape has no stack that would show that. */
export function addGround(item: NewItem, folder: string | undefined): NewItem {
  const origin = locateOrigin(item, folder)
  const applies =
    item.applies ?? (origin?.files && packageCalled(item.error ?? '', origin.files, item.installed ?? {}))
  return { ...item, origin, ...(applies && { applies }) }
}
