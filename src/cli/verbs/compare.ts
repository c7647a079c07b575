import { shellWord } from '../../common/index.ts'
import { call, type Common, environmentHeader } from '../client.ts'
import { counted, paint, plain, show } from '../print.ts'
import { unansweredText } from './nodes.ts'
import { NOT_ASKED } from './project.ts'
import { EXIT_NOTHING_KNOWN } from './resolve.ts'

const LITERAL = /'[^']*'|"[^"$`]*"|\\./g
/** Syntax that the user's shell would apply to `mcp-swarm run` instead of passing it on. */
const SHELL_SYNTAX = /[&|;<>()$`*\n]|^\s*\w+=/

/** Returns how to run a command line so that it is recorded. */
function runText(command: string): string {
  if (!SHELL_SYNTAX.test(command.replaceAll(LITERAL, ''))) return `mcp-swarm run -- ${command}`
  const inShell = `sh -c ${shellWord(command)}`
  return `mcp-swarm run -- ${inShell}\nSuch runs count as another command: mcp-swarm compare -- ${inShell}`
}

export async function compare(words: readonly string[], flags: Common): Promise<number> {
  // A single argument is a whole command line that the user quoted.
  const command = words.length === 1 ? words.join('') : words.map(shellWord).join(' ')
  const reply = await call(flags, 'POST /v1/compare', { body: { command }, headers: environmentHeader() })
  const { differences, fails, missing, passes, recorded } = reply
  const isLocal = (await call(flags, 'GET /v1/status')).questions === 'local'
  const off =
    recorded && fails + passes === 0 && (await (await import('../../node/index.ts')).explainCaptureOff(process.cwd()))
  const title = paint('bold', plain(command))
  const hint = (how: string): string => `${how}: ${plain(runText(command))}`
  const where = isLocal || reply.local ? 'this machine' : `any machine${missing.length > 0 ? ' that answered' : ''}`
  const text = (): string => {
    if (!recorded) return `${title} cannot be compared: commands such as ls, git and curl are not recorded`
    if (fails + passes === 0)
      return off
        ? `${title} has no recorded run in this project on ${where}`
        : `${title} has not run in this project on ${where}\n${hint("Change to the project's folder, or run it through mcp-swarm")}`
    const lines = [
      `${title} fails on ${counted(fails, 'machine')} and passes on ${passes}`,
      ...differences.map((one) => `  ${plain(one.text)}`),
    ]
    if (fails === 0 || passes === 0)
      lines.push(hint(`To compare, run it where it ${fails === 0 ? 'fails' : 'passes'}`))
    else if (differences.length === 0) lines.push('  no difference between them has a link to the error')
    return lines.join('\n')
  }
  show(flags, reply, text, [
    off && `runs in this folder are not recorded: ${plain(off.why)}`,
    ...(isLocal
      ? ['other machines were not asked, because the setting questions is local']
      : await unansweredText(flags, missing)),
    !isLocal && reply.local && NOT_ASKED,
  ])
  return differences.length > 0 ? 0 : EXIT_NOTHING_KNOWN
}
