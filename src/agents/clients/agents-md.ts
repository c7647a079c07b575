import { join } from 'node:path'
import type { Client } from './client.ts'

/** Stands for any other agent that reads AGENTS.md. It gets instructions for the command line. */
export const agentsMd: Client = {
  id: 'agents-md',
  title: 'AGENTS.md',
  programs: [],
  folders: ({ project }) => [join(project, 'AGENTS.md')],
  entry: () => undefined,
  instructions: (_scope, { project }) => join(project, 'AGENTS.md'),
}
