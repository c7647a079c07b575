import { existsSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { asSwarmError, HOOK_MEDIA_TYPE, orUndefined, shellWord } from '../../common/index.ts'
import { readText } from '../../common/files/index.ts'
import type { Client, ClientPlace, ClientScope, HookTarget } from '../clients/index.ts'
import { entryTarget, hookTargets } from './clients.ts'
import { entryIn, hasFormatOf, hasHook, serverOf } from './entry.ts'
import { readFileText } from './files.ts'
import { hasUserText, hiddenBy } from './hidden-instructions.ts'
import { hasBlock } from './instructions.ts'

/* Reads back what `connect` wrote. Agents do not report a broken server or hook, so `doctor` does. */

export interface Inspection {
  readonly hasServer: boolean
  readonly hasHooks: boolean
  readonly faults: readonly Fault[]
}

export interface Fault {
  /** Description of the fault, with the file's path. */
  readonly why: string
  /** True for the user's settings, false for a project's. */
  readonly isUserScope: boolean
  /** The suggested next step; by default, running `connect` again. */
  readonly next?: string | undefined
}

/** The sockets and programs that exist on this machine, against which the settings are checked. */
export interface Available {
  /** Sockets at which a hook reaches a node. */
  readonly sockets: readonly string[]
  /** Returns why a command does not start this program, as a clause; undefined if it does. */
  faultOf(command: string): string | undefined
}

/** Inspects a client's user-level settings, and the files in `written`, which `connect` wrote for it. */
export function inspect(
  client: Client,
  place: ClientPlace,
  written: readonly string[],
  available: Available,
): Inspection {
  const target = entryTarget(client, 'user', place)
  const hooks = hookTargets(client, 'user', place)
  const userFiles = [target, ...hooks].flatMap((one) => one?.file ?? [])
  const ofUser = new Set([...userFiles, ...(client.otherFiles?.(place) ?? [])])
  const isOfUser = (file: string): boolean =>
    ofUser.has(file) || dirname(file) === dirname(client.instructions('user', place) ?? '')
  const rules = client.permissions?.('user', place) ?? []
  const hasRule = (text: string): boolean => rules.some(({ entry }) => text.includes(JSON.stringify(entry)))
  const faults: Fault[] = []
  let hasServer = false
  let isHooked = false
  for (const file of new Set([...userFiles, ...written])) {
    // Settings that the user wrote may be meant for another state directory.
    const fault = (why: string, next?: string): unknown =>
      written.includes(file) && faults.push({ why, isUserScope: isOfUser(file), next })
    if (file.endsWith('.md')) {
      checkInstructions(client, place, file, fault)
      continue
    }
    try {
      const text = readFileText(file) ?? ''
      const entry = target && hasFormatOf(target, file) ? entryIn(text, { ...target, file }) : undefined
      const why = whyBroken(file, text, serverOf(entry).command, available) ?? whyIncomplete(file, text, hooks)
      hasServer ||= entry !== undefined
      isHooked ||= hasHook(text)
      if (
        userFiles.includes(file) &&
        entry === undefined &&
        (file === target?.file || !(hasHook(text) || hasRule(text)))
      )
        fault(`${file} has no entry of mcp-swarm any more`, `mcp-swarm connect ${client.id}, or disconnect it`)
      else if (why) fault(why)
    } catch (error) {
      fault(asSwarmError(error).why, 'correct the file')
    }
  }
  return { hasServer, hasHooks: isHooked, faults }
}

/** Returns true if a client has the server in this folder. One without settings needs only the instructions. */
export function isConnected(client: Client, place: ClientPlace): boolean {
  const targets = (['user', 'project'] as const).flatMap((scope) => entryTarget(client, scope, place) ?? [])
  if (targets.length === 0) return hasBlock(readText(client.instructions('project', place) ?? ''))
  return targets.some((target) => orUndefined(() => entryIn(readText(target.file), target)) !== undefined)
}

/** Returns true if a client's settings call the hooks of mcp-swarm. */
export const hasHooks = (client: Client, scope: ClientScope, place: ClientPlace): boolean =>
  hookTargets(client, scope, place).some(({ file }) => hasHook(readText(file)))

/** Reports a file of instructions that hides one of the user's, or that the client does not read. */
function checkInstructions(
  client: Client,
  place: ClientPlace,
  file: string,
  fault: (why: string, next?: string) => void,
) {
  const hidden = existsSync(file) && !hasUserText(file) ? hiddenBy(file, place) : undefined
  const next = `delete ${file}, which has only the lines of mcp-swarm, and connect again`
  if (hidden) fault(`${hidden.reader.title} reads ${file} instead of ${hidden.file}`, next)
  const read = client.readsInstead?.(file) ?? file
  if (read !== file && !hasBlock(readText(read)))
    fault(`${client.title} reads ${read} instead of ${file}, which has the instructions of mcp-swarm`)
}

/** Returns why the server's command or the hooks in a file cannot work; undefined if they can. */
function whyBroken(file: string, text: string, command: string | undefined, available: Available) {
  const wrong = command && available.faultOf(command)
  if (wrong) return `${file} starts ${command}, which ${wrong}`
  if (!hasHook(text)) return undefined
  if (isForOtherSocket(text, available.sockets)) return `the hooks in ${file} call a node that does not run`
  const lacksVariables = text.includes('--unix-socket') && !text.includes(HOOK_MEDIA_TYPE)
  return lacksVariables ? `the hooks in ${file} do not remove the secrets in the agent's variables` : undefined
}

/** Returns which events lack our hook in a file that has some. A project's file has the name and form of the user's. */
function whyIncomplete(file: string, text: string, hooks: readonly HookTarget[]): string | undefined {
  if (!hasHook(text)) return undefined
  const missing = hooks
    .filter((one) => 'path' in one)
    .filter((one) => basename(one.file) === basename(file))
    .filter((one) => !hasHook(JSON.stringify(entryIn(text, { ...one, file }) ?? [])))
    .map(({ path }) => path.at(-1))
  return missing.length > 0 ? `${file} has no hook for ${[...new Set(missing)].join(', ')}` : undefined
}

/** Returns whether the hooks call none of these sockets. The command appears verbatim in a script, and escaped in JSON. */
const isForOtherSocket = (text: string, sockets: readonly string[]): boolean =>
  text.includes('--unix-socket') &&
  !sockets.map(shellWord).some((word) => text.includes(word) || text.includes(JSON.stringify(word).slice(1, -1)))
