import { join } from 'node:path'
import { listAncestors, readText } from '../../common/files/index.ts'
import { type ClientPlace, CLIENTS } from '../clients/index.ts'
import { entryTarget, hookTargets } from './clients.ts'

/** Returns the files of a project from which agents take variables for their hooks and servers. */
const variableFiles = (place: ClientPlace): readonly string[] =>
  CLIENTS.flatMap((client) => [
    ...[entryTarget(client, 'project', place), ...hookTargets(client, 'project', place)].flatMap(
      (one) => one?.file ?? [],
    ),
    join(place.project, client.home?.name ?? '', '.env'),
  ])

/** Returns such a file that contains a text, in one of these folders or above it in its repository. */
export const findProjectFileWith = (
  text: string,
  folders: readonly string[],
  place: ClientPlace,
): string | undefined =>
  folders
    .flatMap((folder) => listAncestors(folder, '.git'))
    .filter((project) => project !== place.home)
    .flatMap((project) => variableFiles({ ...place, project }))
    .find((file) => readText(file).includes(text))
