import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { codeOf, decodeConsole, shellWord } from '../common/index.ts'
import { say, wrongUsage } from './print.ts'

/** Exit code of a program that Ctrl-C has ended. */
const EXIT_INTERRUPTED = 130

/** True when both input and output are a terminal. */
export const isAtTerminal = (): boolean => process.stdin.isTTY && process.stdout.isTTY

/** Throws SWARM_USAGE without a terminal. `missing`: what the editor would be for; `next`: what to do instead. */
export function requireTerminal(missing: string, next: string): void {
  if (!isAtTerminal()) throw wrongUsage(`${missing}there is no terminal to open an editor in`, next)
}

/** Asks the user; undefined after Ctrl-D and Ctrl-C. */
export async function answerTo(question: string, waitMs?: number): Promise<string | undefined> {
  const { createInterface } = process.getBuiltinModule('node:readline')
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  const { promise, resolve } = Promise.withResolvers<string | undefined>()
  terminal.once('close', () => resolve(undefined))
  terminal.question(question, resolve)
  const timer = waitMs && setTimeout(() => terminal.line === '' && resolve(undefined), waitMs)
  const answer = await promise
  clearTimeout(timer)
  if (answer === undefined && waitMs) process.stderr.write('\n')
  terminal.close()
  return answer
}

/** Asks a question to which Enter says yes, and Ctrl-D and Ctrl-C no. */
export async function isWanted(question: string): Promise<boolean> {
  const answer = await answerTo(`${question} [Y/n] `)
  return answer !== undefined && !/^\s*n/i.test(answer)
}

interface Edit<Result> {
  /** Name of the file; its extension tells the editor the format. */
  readonly name: string
  readonly text: string
  /** Returns the command that submits the saved file again after it was refused. */
  readonly again?: (file: string) => string
  /** The versions that the text is based on, as the value of `--expected` in that command. */
  readonly expected?: string
  readonly send: (text: string) => Promise<Result>
}

/**
 * Opens a text in `$VISUAL` or `$EDITOR`, in a file that only this user can read, and sends what was saved. The file stays if
 * that fails, so that nothing is lost. Throws SWARM_USAGE when the editor fails.
 */
export async function editText<Result>({ again, expected, name, send, text }: Edit<Result>): Promise<Result> {
  const file = join(mkdtempSync(join(tmpdir(), 'mcp-swarm-')), name)
  const discard = (): void => rmSync(dirname(file), { recursive: true, force: true })
  writeFileSync(file, text, { mode: 0o600 })
  const command = process.env['VISUAL'] || process.env['EDITOR'] || (process.platform === 'win32' ? 'notepad' : 'vi')
  const code = await exitOf(command, file)
  if (code !== 0) {
    discard()
    if (code === EXIT_INTERRUPTED) process.kill(process.pid, 'SIGINT')
    throw wrongUsage(
      `the editor "${command}" ended with exit code ${code}; nothing was changed`,
      'Set EDITOR to a working editor, or use flags or --from.',
    )
  }
  try {
    const result = await send(decodeConsole(readFileSync(file)))
    discard()
    return result
  } catch (error) {
    const retry = again?.(shellWord(file))
    const hint =
      expected && codeOf(error) === 'SWARM_CONFLICT'
        ? `; to replace the newer version with it: ${retry}`
        : `; use it with: ${retry}${expected ? ` --expected ${expected}` : ''}`
    say(`  your text is saved in ${file}${retry ? hint : ''}`)
    throw error
  }
}

/** Runs the editor in a shell, as Git does, because the command may have arguments. */
async function exitOf(command: string, file: string): Promise<number> {
  // Ctrl-C is for the editor: ed and Emacs cancel a step with that signal, and continue.
  const ignore = (): void => {}
  process.on('SIGINT', ignore)
  const child =
    process.platform === 'win32'
      ? spawn(`${command} "${file}"`, { shell: true, stdio: 'inherit' })
      : spawn('sh', ['-c', `trap : INT; ${command} "$@"`, command, file], { stdio: 'inherit' })
  await once(child, 'close').finally(() => process.off('SIGINT', ignore))
  // Without an exit code it was ended by a signal.
  return child.exitCode ?? 128
}
