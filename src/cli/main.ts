import { preventHangAtExit, preventRestartByLaunchd } from './exit.ts'
import { ALONE, type Alone, FREQUENT, lendAlone, loadScript, RARE_FLAG, runScript } from './frequent.ts'

const [, , verb = '', ...rest] = process.argv

const isBuilt = import.meta.url.endsWith('.js')
const script = (name: string): unknown => runScript(loadScript(import.meta.dirname, name), import.meta.dirname)

async function main(): Promise<void> {
  if (process.platform === 'win32') (await import('./windows.ts')).ignoreProgramsHere()
  if (verb === 'start') {
    const { copyFor } = await import('./own-copy.ts')
    const copy = copyFor(rest)
    if (copy !== undefined) return void (await import(copy))
    preventRestartByLaunchd()
  }
  preventHangAtExit()
  let alone: Alone | undefined
  lendAlone(async () => (alone ??= isBuilt ? (script(ALONE) as Alone) : await import('./alone.ts')))
  // An agent waits for the first answer of `mcp`, so nothing else is loaded before it.
  if (verb === 'mcp' && rest.length === 0) {
    const { mcp } = await import('./verbs/mcp.ts')
    // The client is gone and reads no answer.
    process.stdout.on('error', () => process.exit(0))
    const code = await mcp({})
    process.stdout.write('', () => process.exit(code))
    return
  }
  if (isBuilt && FREQUENT.includes(verb) && !rest.some((arg) => RARE_FLAG.test(arg))) script(verb)
  else await import('./command-line.ts')
}

void main()
