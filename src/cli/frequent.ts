import type { Script } from 'node:vm'

/*
 * Commands that a user or an agent waits for many times a day. The build makes one more file for each, and compiles it: to
 * load the twenty files that it shares with other commands and to compile them takes a third of its time. These files are
 * scripts, because Node.js accepts saved bytecode only for scripts. Their code cannot call `import()`.
 */

/** Each has a file of its name in `verbs/`. */
export const FREQUENT: readonly string[] = ['ask', 'guide', 'hook', 'resolve', 'run']
/** Flags whose code is imported on demand, and so is in no script. */
export const RARE_FLAG = /^--(?:from-commits|save)\b/
/** The script of `alone.ts`. */
export const ALONE = 'alone'

/** Returns the files of a script. Bytecode fits only the kind of system that made it, and V8 does not check that. */
export const filesOfScript = (name: string): { readonly source: string; readonly cache: string } => ({
  source: `frequent-${name}.js`,
  cache: `frequent-${name}.${process.platform}-${process.arch}.cache`,
})

/** Loads a script from the folder of a build. V8 compiles it again if the bytecode is from another version. */
export function loadScript(folder: string, name: string): Script {
  const { existsSync, readFileSync } = process.getBuiltinModule('node:fs')
  const vm = process.getBuiltinModule('node:vm')
  const { cache, source } = filesOfScript(name)
  const cachedData = existsSync(`${folder}/${cache}`) ? readFileSync(`${folder}/${cache}`) : undefined
  const filename = `${folder}/${source}`
  return new vm.Script(readFileSync(filename, 'utf8'), { filename, cachedData })
}

/** Runs a script, which is a function of its folder, and returns its exports. */
export const runScript = (script: Script, folder: string): unknown => script.runInThisContext()(folder)

/** The exports of `alone.ts`: the code that answers without a node, which is large and seldom needed. */
export interface Alone {
  answerAlone(
    route: 'POST /v1/ask' | 'POST /v1/guide' | 'POST /v1/resolve',
    body: unknown,
    flags: { readonly stateDir?: string; readonly node?: string | undefined; readonly prefix?: string },
    folder?: string,
  ): Promise<{ readonly reply?: object | undefined; readonly problem?: object; readonly hasTeam?: boolean }>
  answerHook(event: unknown, flags: object): Promise<object | undefined>
}
const LOAD_ALONE = Symbol.for('mcp-swarm: alone')

/** Tells the scripts how to load that code. */
export const lendAlone = (load: () => Promise<Alone>): void => void Reflect.set(globalThis, LOAD_ALONE, load)
export const importAlone = (): Promise<Alone> => Reflect.get(globalThis, LOAD_ALONE)()
