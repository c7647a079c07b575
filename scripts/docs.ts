/**
 * Writes documents that are generated from the code: docs/config.md, config/default.yaml, docs/item.schema.json,
 * docs/schema, docs/errors.md, docs/cli.md, docs/mcp-swarm.1, docs/openapi.json, src/privacy/shape/vocabulary.json,
 * src/api/gateway/mcp/tools.json.
 * With `--check` it only compares, and exits with 1 when a file is out of date.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { z } from 'zod'
import { pluginFiles } from '../src/agents/connect/index.ts'
import { openapi } from '../src/api/gateway/openapi.ts'
import { tools } from '../src/api/operations/index.ts'
import { VERSION } from '../src/cli/version.ts'
import { errorTable } from '../src/common/index.ts'
import { itemJsonSchema, kindJsonSchemas } from '../src/knowledge/index.ts'
import { Config, leafKeys, settingFields } from '../src/node/config/index.ts'
import { cliPage } from './cli-page.ts'
import { manPage } from './man-page.ts'
import { vocabularyJson } from './vocabulary.ts'

/** The tools that every node has. */
const usualTools = tools.flatMap(({ definition, name, needsMemory }) => (needsMemory ? [] : { name, ...definition }))

const ROOT = new URL('../', import.meta.url)
const WRITTEN = 'This file is written by `node scripts/docs.ts`; change the source instead.'

/** Fields of one setting in the JSON Schema. */
interface Leaf {
  readonly key: string
  readonly type?: string
  readonly enum?: readonly string[]
  readonly items?: { readonly enum?: readonly string[] }
  readonly minimum?: number
  readonly maximum?: number
  readonly maxItems?: number
  readonly pattern?: string
  readonly default?: unknown
  readonly description?: string
}

/** Settings with a flag of `mcp-swarm start`. */
const FLAGS = Object.fromEntries(settingFields().map(({ flag, key }) => [key, flag]))

/** Meaning of each exit code. Every code of the error table must be here. */
const EXITS: Readonly<Record<number, string>> = {
  0: 'Success.',
  1: 'Failed; see the printed code.',
  2: 'The command line or the input is not valid.',
  3: 'No node is running, or the swarm has no leader.',
  4: 'Nothing found: no known fix, or no such item, log or key.',
  5: 'Not allowed: a key or token is missing or wrong.',
  6: 'The state has changed, or does not allow this.',
  7: 'No answer in time.',
  10: '`doctor` found problems.',
  69: 'Overloaded, starting or stopping. Try again in a moment.',
  78: 'The configuration is not valid, this Node.js cannot run mcp-swarm, or the folder of a running node was deleted.',
}

export const variableOf = (key: string): string =>
  `MCP_SWARM_${key
    .replaceAll(/([A-Z])/g, '_$1')
    .replaceAll('.', '_')
    .toUpperCase()}`

function leaves(): readonly Leaf[] {
  const schema = z.toJSONSchema(Config, { io: 'input' }) as { readonly properties: Record<string, unknown> }
  return leafKeys().map((key) => {
    const [group = '', leaf] = key.split('.')
    const outer = schema.properties[group] as { readonly properties?: Record<string, object> }
    return { key, ...(leaf === undefined ? outer : outer.properties?.[leaf]) }
  })
}

function valuesOf({ enum: words, items, maximum, maxItems, minimum, pattern, type }: Leaf): string {
  if (words) return words.map((word) => `\`${word}\``).join(', ')
  if (items?.enum) return `list of ${items.enum.map((word) => `\`${word}\``).join(', ')}`
  if (type === 'array') return `list of at most ${maxItems} texts`
  if (type === 'boolean') return '`true`, `false`'
  // zod gives every whole number the limits of a safe integer, which are not limits of the setting.
  const upper = maximum !== undefined && maximum < Number.MAX_SAFE_INTEGER ? ` to ${maximum}` : ' or more'
  if (type === 'integer') return `${minimum ?? 0}${upper}`
  return pattern === undefined ? 'text' : `text like \`${pattern}\``
}

function configPage(): string {
  const rows = leaves().map((leaf) => {
    const variable = `\`${variableOf(leaf.key)}\``
    const flag = FLAGS[leaf.key] ? `\`${FLAGS[leaf.key]}\`` : ''
    const value = leaf.default === undefined ? '' : `\`${JSON.stringify(leaf.default)}\``
    return `| \`${leaf.key}\` | ${value} | ${valuesOf(leaf)} | ${variable} | ${flag} | ${leaf.description ?? ''} |`
  })
  return `# Settings

${WRITTEN}

No setting is needed. With an empty configuration a node finds the others on this machine and on the network.

## Where settings come from

The first source that has a value wins. Lists are replaced, not merged.

1. flags of \`mcp-swarm start\`
2. environment variables; an empty one counts as not set, and lists are separated by commas
3. \`.mcp-swarm.yaml\` in the working directory; it [can set only a few](privacy.md#configuration-in-a-project), and most of them also apply to the folders below
4. your settings file: \`MCP_SWARM_CONFIG\`, else \`$XDG_CONFIG_HOME/mcp-swarm/config.yaml\`, else \`~/.config/mcp-swarm/config.yaml\`
5. \`config.yaml\` in \`$CONFIGURATION_DIRECTORY\` (set by systemd) or \`/etc/mcp-swarm\`
6. the default

\`mcp-swarm config list\` shows all settings of the running node and where they come from; \`mcp-swarm config set\` changes your settings file.
Changes apply after \`mcp-swarm restart\`. An unknown setting or an invalid value is an error with exit code 78.

For completion and checks in an editor with a YAML language server, begin the file with
\`# yaml-language-server: $schema=PATH/docs/schema/settings.schema.json\` ([schema](schema/settings.schema.json)).

In a file, the part before the dot is a group: see [default.yaml](../config/default.yaml) with every setting, and
[example.yaml](../config/example.yaml).

## All settings

| Setting | Default | Values | Variable | Flag | Meaning |
|---|---|---|---|---|---|
${rows.join('\n')}

A port of 0 means any free one. A configured port that is in use is an error.

Other variables: \`MCP_SWARM_STATE_DIR\` (or \`--state-dir\`) is the folder of all files, see
[the state directory](files.md); \`NO_COLOR\` disables colours.
`
}

/** Returns the schema with which editors complete and check a settings file. */
function settingsSchema(): string {
  const schema = z.toJSONSchema(Config, { io: 'input' })
  return `${JSON.stringify({ title: 'mcp-swarm settings', ...schema }, null, 2)}\n`
}

function defaultYaml(): string {
  const lines = [
    '# yaml-language-server: $schema=../docs/schema/settings.schema.json',
    '# Every setting of mcp-swarm with its default; what is commented out has none. Meaning: docs/config.md.',
    '# Written by `node scripts/docs.ts`. Copy what you change to ~/.config/mcp-swarm/config.yaml.',
  ]
  const all = leaves()
  for (const group of new Set(all.map(({ key }) => key.split('.')[0] ?? ''))) {
    const members = all.filter(({ key }) => key === group || key.startsWith(`${group}.`))
    const nested = members.some(({ key }) => key.includes('.'))
    lines.push('')
    // A group without any setting would be empty, which is an error.
    const start = nested && members.every((leaf) => leaf.default === undefined) ? '# ' : ''
    const indent = nested ? `${start}  ` : ''
    if (nested) lines.push(`${start}${group}:`)
    for (const { default: value, description, key } of members) {
      const word = key.split('.').at(-1) ?? key
      lines.push(`${indent}# ${description ?? ''}`)
      lines.push(
        value === undefined
          ? `${indent}${start === '' ? '# ' : ''}${word}:`
          : `${indent}${word}: ${JSON.stringify(value)}`,
      )
    }
  }
  return `${lines.join('\n')}\n`
}

function errorsPage(): string {
  const entries = Object.entries(errorTable)
  for (const [code, { exit }] of entries)
    if (!(exit in EXITS)) throw new Error(`${code} has exit code ${exit}, which EXITS does not explain`)
  const rows = entries.map(
    ([code, { exit, http, retry, title }]) =>
      `| \`${code}\` | ${http} | ${exit} | ${retry ? 'yes' : 'no'} | ${title} |`,
  )
  const exits = Object.entries(EXITS).map(([exit, meaning]) => `| ${exit} | ${meaning} |`)
  return `# Errors

${WRITTEN}

Every failure has one of these codes: in the last line of a command's error, in the field \`code\` of the REST API, and at the start of an MCP
tool's error. The meaning of a code never changes. "Retry": the same call may work later.

| Code | HTTP | Exit | Retry | Title |
|---|---|---|---|---|
${rows.join('\n')}

## Exit codes of the command line

| Exit | Meaning |
|---|---|
${exits.join('\n')}

\`mcp-swarm run\` ends with the exit code of the command it ran: 126 when it cannot be executed, 127 when it is not
found, and 128 plus the number of the signal that ended it.
`
}

/** Returns the generated files: path in the repository → content. */
function generated(): ReadonlyMap<string, string> {
  return new Map([
    ['docs/config.md', configPage()],
    ['config/default.yaml', defaultYaml()],
    ['docs/item.schema.json', `${JSON.stringify(itemJsonSchema(), null, 2)}\n`],
    ['docs/schema/settings.schema.json', settingsSchema()],
    ...[...kindJsonSchemas()].map(
      ([kind, schema]) => [`docs/schema/${kind}.schema.json`, `${JSON.stringify(schema, null, 2)}\n`] as const,
    ),
    ['docs/errors.md', errorsPage()],
    ['docs/cli.md', cliPage(WRITTEN)],
    ['docs/mcp-swarm.1', manPage()],
    ['docs/openapi.json', `${JSON.stringify(openapi(VERSION), null, 2)}\n`],
    ['src/privacy/shape/vocabulary.json', vocabularyJson()],
    ['src/api/gateway/mcp/tools.json', `${JSON.stringify(usualTools, null, 2)}\n`],
    ...pluginFiles(VERSION),
  ])
}

/** Returns the files whose committed text is out of date. */
export function outdated(): readonly string[] {
  return [...generated()].filter(([file, text]) => readIfPresent(file) !== text).map(([file]) => file)
}

function readIfPresent(file: string): string | undefined {
  try {
    return readFileSync(new URL(file, ROOT), 'utf8')
  } catch {
    return undefined
  }
}

function main(): void {
  const stale = outdated()
  if (process.argv.includes('--check')) {
    for (const file of stale) console.error(`${file} is out of date; run: node scripts/docs.ts`)
    process.exitCode = stale.length === 0 ? 0 : 1
    return
  }
  const files = generated()
  for (const file of stale) {
    const target = new URL(file, ROOT)
    mkdirSync(new URL('.', target), { recursive: true })
    writeFileSync(target, files.get(file) ?? '')
    console.log(`wrote ${file}`)
  }
}

if (import.meta.main) main()
