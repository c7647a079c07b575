import { z } from 'zod'
import { FILES_MAX, FolderView } from '../../agents/folders/index.ts'
import { count, line } from '../../answer/schemas/index.ts'
import { SwarmError } from '../../common/index.ts'
import { OWNER } from '../http/index.ts'
import { operation } from './operation.ts'

export const foldersOperations = [
  operation('GET /v1/folders', {
    summary: "List folders that are synchronised across the owner's machines.",
    scope: 'admin',
    answer: {
      folders: z.array(FolderView),
      key: z.string().nullable().describe('For other machines; only on the unix socket.'),
    },
    handle: ({ request }, { folders }) => ({
      folders: folders.list(),
      // This key gives read and write access to the shared folders on all machines.
      key: request.caller === OWNER ? folders.key : null,
    }),
  }),
  operation('POST /v1/folders', {
    summary:
      "Share a folder or file with the owner's other machines. A folder whose deletions wait gets those files back.",
    scope: 'admin',
    body: z.strictObject({
      name: line(300).describe('The same on all machines: `.claude/memory`.'),
      path: line(4096).describe('Absolute path of a folder or a file.'),
      key: line(100).optional().describe('Key of another machine that shares it.'),
    }),
    answer: FolderView,
    statuses: [201],
    errors: ['SWARM_CONFLICT'],
    handle: async ({ body, reply, request: { caller } }, { audit, folders }) => {
      // With a key of its own choice, a caller could read and write any file of the owner from another member.
      if (body.key !== undefined && caller !== OWNER)
        throw new SwarmError(
          'SWARM_FORBIDDEN',
          'an API key cannot set the key for folders',
          'Run `mcp-swarm folders add PATH --key -` on the machine of this node.',
        )
      const folder = await folders.add(body)
      await audit.record({ action: 'folder-shared', actor: caller.actor, subject: folder.name, detail: folder.path })
      void reply.code(201)
      return folder
    },
  }),
  operation('POST /v1/folders/:name/confirm', {
    summary: 'Delete the files on the other machines whose deletion waits for a confirmation.',
    scope: 'admin',
    answer: FolderView.extend({ deleted: count }),
    params: { name: 'Name of the folder.' },
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
    handle: async ({ params, request: { caller } }, { audit, folders }) => {
      const folder = await folders.confirm(params.name)
      const detail = `${folder.deleted} files`
      await audit.record({ action: 'folder-deletion-confirmed', actor: caller.actor, subject: folder.name, detail })
      return folder
    },
  }),
  operation('POST /v1/folders/:name/skills', {
    summary: 'Confirm skills with hooks from another machine, which writes them on this one.',
    scope: 'admin',
    body: z.strictObject({
      files: z.array(line(4096)).min(1).max(FILES_MAX).describe('Each `file` as in `skills` of the folder.'),
    }),
    answer: FolderView,
    params: { name: 'Name of the folder.' },
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
    handle: async ({ body: { files }, params, request: { caller } }, { audit, folders }) => {
      const { deleted: _none, ...folder } = await folders.confirm(params.name, files)
      for (const subject of files)
        await audit.record({ action: 'folder-skill-confirmed', actor: caller.actor, subject })
      return folder
    },
  }),
  operation('DELETE /v1/folders/:name', {
    summary: 'Stop sharing a folder; its files stay.',
    scope: 'admin',
    answer: { folders: z.array(FolderView) },
    params: { name: 'Name of the folder.' },
    errors: ['SWARM_NOT_FOUND'],
    handle: async ({ params, request }, { audit, folders }) => {
      await folders.remove(params.name)
      await audit.record({ action: 'folder-unshared', actor: request.caller.actor, subject: params.name })
      return { folders: folders.list() }
    },
  }),
]
