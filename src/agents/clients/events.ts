import { resolve } from 'node:path'
import { type Fields, fields, readJson } from '../../common/index.ts'

/* Reads the values of hook events. */

export const first = (value: unknown): unknown =>
  Array.isArray(value) ? (value as readonly unknown[])[0] : undefined
export const parsed = (value: unknown): unknown => (typeof value === 'string' ? (readJson(value) ?? value) : value)

export const defined = (event: Fields): Fields =>
  Object.fromEntries(Object.entries(event).filter(([, value]) => value !== undefined))

/** Levels of JSON that are searched for output. */
const LEVELS_MAX = 32

/** Returns the output of a command, whatever fields it is in. */
export function textIn(value: unknown, levelsLeft = LEVELS_MAX): string {
  if (typeof value === 'string') return value
  if (levelsLeft === 0) return ''
  if (Array.isArray(value)) return value.map((one) => textIn(one, levelsLeft - 1)).join('\n')
  const parts = ['stdout', 'stderr', 'output', 'llmContent', 'text', 'text_result_for_llm', 'result', 'error']
  return parts
    .map((part) => textIn(fields(value)[part] ?? '', levelsLeft - 1))
    .filter(Boolean)
    .join('\n')
}

/** Returns the folder of a command: that of the session, unless the arguments of the agent's tool name another. */
export function folderOf(cwd: unknown, args: Fields): unknown {
  const folder =
    args['workdir'] ?? args['dir_path'] ?? args['directory'] ?? (args['cwd'] || args['working_directory'])
  return typeof cwd === 'string' && typeof folder === 'string' ? resolve(cwd, folder) : cwd
}

export const isEditTool = (event: Fields): boolean =>
  /^(?:edit|write|(?:apply_)?patch)$/i.test(textIn(event['tool_name']))

/** Returns the files that a patch of the tool `apply_patch` names. */
export const patchedFiles = (patch: unknown): readonly string[] =>
  textIn(patch).match(/(?<=^\*{3} (?:\w+ File|Move to): ).+/gm) ?? []
