import type { ClientScope } from '../clients/index.ts'

/* A block of Markdown between two markers, in a file that an agent reads at the start of a session. */

const BEGIN = '<!-- mcp-swarm: begin; `mcp-swarm disconnect` removes this block -->'
const END = '<!-- mcp-swarm: end -->'
/**
 * The block and the empty line above it. A start marker without its end marker does not match: the user's text
 * follows it.
 */
const BLOCK =
  /(?:(?<=\n)\r?\n)?<!-- mcp-swarm: begin[^\n]*\n(?:(?!<!-- mcp-swarm: begin)[\s\S])*?<!-- mcp-swarm: end -->\r?\n?/

export const WITH_TOOLS = `When a command, build or test fails, first call the tool \`resolve_error\` of the MCP server \`mcp-swarm\` with its output:
a colleague may have fixed it already. Say with \`report_outcome\` whether the fix worked. When you fixed an error that it
did not know, keep the fix with \`share_knowledge\`. Before you build a feature, call \`guide_feature\` with the goal: it
shows how this team did it before.`

const WITH_COMMANDS = `When a command, build or test fails, first run \`mcp-swarm resolve < OUTPUT\`, or run the command as \`mcp-swarm run -- COMMAND\`:
a colleague may have fixed it already. When you fixed an error that it did not know, keep the fix:
\`mcp-swarm share --error "..." --action "..."\`. Before you build a feature, run \`mcp-swarm guide "GOAL"\`: it shows how
this team did it before.`

/** Everyone who clones a project gets its instructions. */
const IF_INSTALLED = 'Skip this paragraph if mcp-swarm is not installed.'

/** Returns the text of a new file. VS Code and Copilot CLI load a file of this kind only if it says where it applies. */
export const startOf = (file: string): string =>
  file.endsWith('.instructions.md') ? "---\napplyTo: '**'\n---\n" : ''

/** Adds the instructions. `hasTools` is true if the agent has the MCP server. */
export function withBlock(text: string, hasTools: boolean, scope: ClientScope = 'user'): string {
  const eol = text.includes('\r\n') ? '\r\n' : '\n'
  const start = scope === 'project' ? [BEGIN, IF_INSTALLED] : [BEGIN]
  const block = [...start, hasTools ? WITH_TOOLS : WITH_COMMANDS, END, ''].join('\n').replaceAll('\n', eol)
  const known = BLOCK.exec(text)?.[0]
  // Several agents may read the file. Instructions for the tools are not replaced by those for commands.
  if (known !== undefined)
    return hasTools ? text.replace(known, () => (/^\r?\n/.test(known) ? eol : '') + block) : text
  return text === '' ? block : `${text}${text.endsWith('\n') ? '' : eol}${eol}${block}`
}

export const withoutBlock = (text: string): string => text.replace(BLOCK, '')

export const hasBlock = (text: string): boolean => BLOCK.test(text)
