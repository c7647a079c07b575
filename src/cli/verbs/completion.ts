import type { Command, Option } from 'commander'
import { CLIENTS } from '../../agents/connect/index.ts'
import { out } from '../print.ts'

/*
 * Completion scripts for shells. They list all commands, so that the tab key does not start Node.js. The shell completes
 * the command after `--` itself.
 */

type Shell = 'bash' | 'zsh' | 'fish'

/** Words that can follow a command. */
interface CommandNode {
  /** `/nodes/approve`; empty for the program itself. */
  readonly path: string
  /** Subcommands, and values of arguments. */
  readonly words: readonly { readonly text: string; readonly about: string }[]
  readonly flags: readonly Option[]
}

export function completion(shell: Shell, _flags: object, { parent }: Command): number {
  out(WRITERS[shell](placesOf(parent as Command, '')).trimEnd())
  return 0
}

function placesOf(command: Command, path: string): readonly CommandNode[] {
  const help = command.createHelp()
  const commands = help.visibleCommands(command)
  // The agent argument declares no choices, because it accepts other spellings too.
  const values = command.registeredArguments.flatMap((one) =>
    one.name() === 'agent' ? CLIENTS.map(({ id }) => id) : (one.argChoices ?? []),
  )
  const place = {
    path,
    words: [
      ...commands.map((one) => ({ text: one.name(), about: one.description() })),
      ...values.map((text) => ({ text, about: '' })),
    ],
    flags: help.visibleOptions(command),
  }
  return [place, ...commands.flatMap((one) => placesOf(one, `${path}/${one.name()}`))]
}

/** Quotes a text for bash and zsh. */
const shellText = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`
const fishText = (text: string): string => `'${text.replaceAll(/['\\]/g, String.raw`\$&`)}'`

/** Returns all command paths as the pattern of a `case`. */
const paths = (places: readonly CommandNode[], separator: string): string =>
  places
    .map(({ path }) => path)
    .filter(Boolean)
    .join(separator)

/** Branches of `case "$at $prev"` for flags with a value. Without choices, the shell completes files. */
const valueCases = (places: readonly CommandNode[], body: (choices: readonly string[]) => string): string =>
  places
    .flatMap(({ flags, path }) =>
      flags
        .filter(({ required }) => required)
        .map(({ argChoices: choices = [], long, short }) => {
          const names = [long, ...(short === undefined ? [] : [short])].map((name) => `'${path} ${name}'`)
          return `    ${names.join(' | ')}) ${body(choices)} ;;`
        }),
    )
    .join('\n')

const WRITERS: Readonly<Record<Shell, (places: readonly CommandNode[]) => string>> = {
  bash: (places) => `# Completion of mcp-swarm for bash. Load it in ~/.bashrc: eval "$(mcp-swarm completion bash)"
_mcp_swarm() {
  local cur=\${COMP_WORDS[COMP_CWORD]} prev=\${COMP_WORDS[COMP_CWORD-1]} at= words= flags= i
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    if [[ \${COMP_WORDS[i]} == -- ]]; then
      declare -F _command_offset >/dev/null && _command_offset $((i + 1))
      return
    fi
    case "$at/\${COMP_WORDS[i]}" in
      ${paths(places, ' | ')}) at=$at/\${COMP_WORDS[i]} ;;
    esac
  done
  # bash splits --flag=value into three words.
  if [[ $cur == = ]]; then cur=; elif [[ $prev == = ]]; then prev=\${COMP_WORDS[COMP_CWORD-2]}; fi
  case "$at $prev" in
${valueCases(places, (choices) => `COMPREPLY=($(compgen -W '${choices.join(' ')}' -- "$cur")); return`)}
  esac
  case "$at" in
${places
  .map(
    ({ flags, path, words }) =>
      `    '${path}') words='${words.map(({ text }) => text).join(' ')}' flags='${flags.map(({ long }) => long).join(' ')}' ;;`,
  )
  .join('\n')}
  esac
  [[ $cur == -* ]] && words=$flags
  COMPREPLY=($(compgen -W "$words" -- "$cur"))
}
complete -o default -F _mcp_swarm mcp-swarm
`,
  zsh: (
    places,
  ) => `# Completion of mcp-swarm for zsh. Load it in ~/.zshrc, after compinit: source <(mcp-swarm completion zsh)
_mcp_swarm() {
  local at= word prev=\${words[CURRENT-1]}
  local -a found flags
  local -i end=\${words[(ie)--]}
  if (( end < CURRENT )); then
    shift end words; (( CURRENT -= end )); _normal; return
  fi
  for word in "\${(@)words[2,CURRENT-1]}"; do
    case "$at/$word" in
      ${paths(places, ' | ')}) at=$at/$word ;;
    esac
  done
  [[ $PREFIX == --*=* ]] && compset -P 1 '*=' && prev=\${IPREFIX%=}
  case "$at $prev" in
${valueCases(places, (choices) => (choices.length === 0 ? '_files; return' : `found=(${choices.join(' ')}); _describe value found; return`))}
  esac
  case "$at" in
${places
  .map(({ flags, path, words }) => {
    const items = words.map(({ about, text }) => shellText(about === '' ? text : `${text}:${about}`))
    return `    '${path}')
      found=(${items.join(' ')})
      flags=(${flags.map(({ description, long }) => shellText(`${long}:${description}`)).join(' ')}) ;;`
  })
  .join('\n')}
  esac
  if [[ \${words[CURRENT]} == -* ]]; then
    _describe -o flag flags
  elif (( \${#found} )); then
    _describe command found
  else
    _files
  fi
}
compdef _mcp_swarm mcp-swarm
`,
  fish: (
    places,
  ) => `# Completion of mcp-swarm for fish. Save it: mcp-swarm completion fish > ~/.config/fish/completions/mcp-swarm.fish
function __mcp_swarm_at
  set -l at ''
  for word in (commandline -opc)[2..-1]
    test "$word" = --; and return 1
    switch "$at/$word"
      case ${paths(places, ' ')}
        set at "$at/$word"
    end
  end
  test "$at" = "$argv[1]"
end
complete -c mcp-swarm -n 'contains -- -- (commandline -opc)' -a '(complete -C (commandline -cp | string replace -r "^.*? -- " ""))'
${places.flatMap(fishLines).join('\n')}
`,
}

function fishLines({ flags, path, words }: CommandNode): readonly string[] {
  const start = `complete -c mcp-swarm -n "__mcp_swarm_at '${path}'"`
  return [
    ...words.map(({ about, text }) => `${start} -f -a ${text} -d ${fishText(about)}`),
    ...flags.map(({ argChoices: choices = [], description: about, long = '', required: takesValue, short }) => {
      const letter = short === undefined ? '' : ` -s ${short.slice(1)}`
      const value = choices.length > 0 ? ` -x -a '${choices.join(' ')}'` : takesValue ? ' -r' : ''
      return `${start} -l ${long.slice(2)}${letter}${value} -d ${fishText(about)}`
    }),
  ]
}
