import { type ClientPlace, CLIENTS, REMOTE_VARIABLES } from '../clients/index.ts'
import { withHook } from './entry.ts'
import { WITH_TOOLS } from './instructions.ts'
import { PORTABLE, portableArgs } from './portable.ts'

/*
 * The files that make this repository a marketplace with one plugin; `scripts/docs.ts` writes them. Each agent has its own
 * manifest, because their hooks differ.
 */

const NAME = 'mcp-swarm'
const DESCRIPTION = "Shows your team's known fix after a failed command, and how a task was done here before."
const NOWHERE: ClientPlace = { home: '', project: '', env: {}, platform: 'linux' }

const SKILL = `---
name: ${NAME}
description: Use when a command, build or test fails, or before you build a feature, to get this team's known fix or guide.
---

${WITH_TOOLS}

Without these tools, the program \`mcp-swarm\` is not on the PATH. Tell the user once, and go on without it.
`

const jsonText = (value: object): string => `${JSON.stringify(value, null, 2)}\n`

/** Returns the hooks that `connect --scope project` writes for an agent, as one file. */
const hooksOf = (id: string): string =>
  (CLIENTS.find((one) => one.id === id)?.hooks?.('project', NOWHERE, PORTABLE.hook) ?? []).reduce(
    (text, hook) => ('text' in hook ? hook.text : withHook(text, hook)),
    '',
  )

/** Returns the content of each file by its path in the repository. */
export function pluginFiles(version: string): readonly (readonly [file: string, text: string])[] {
  const { args, command } = PORTABLE
  const agents = [
    // Claude Code would list a second set of tools. The others keep one server of each name.
    { id: 'claude', folder: '.claude-plugin', server: { command, args: portableArgs(' --unless-connected claude') } },
    { id: 'codex', folder: '.codex-plugin', server: { command, args, env_vars: REMOTE_VARIABLES } },
    { id: 'copilot', folder: '.github/plugin', server: { command, args } },
  ]
  const plugins = [{ name: NAME, description: DESCRIPTION, source: './plugin' }]
  const about = { name: NAME, version, description: DESCRIPTION, author: { name: NAME }, license: 'Apache-2.0' }
  return [
    [
      '.claude-plugin/marketplace.json',
      jsonText({ name: NAME, description: DESCRIPTION, owner: { name: NAME }, plugins }),
    ],
    [`plugin/skills/${NAME}/SKILL.md`, SKILL],
    ...agents.flatMap(({ folder, id, server }) => [
      [
        `plugin/${folder}/plugin.json`,
        jsonText({ ...about, hooks: `./${id}/hooks.json`, mcpServers: `./${id}/mcp.json` }),
      ] as const,
      [`plugin/${id}/hooks.json`, hooksOf(id)] as const,
      [`plugin/${id}/mcp.json`, jsonText({ mcpServers: { [NAME]: server } })] as const,
    ]),
  ]
}
