import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  statSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, sep } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { codeOf, decodeText, sha256, SwarmError } from '../../common/index.ts'
import {
  fileReason,
  readReason,
  readSecret,
  readText,
  replaceSecret,
  restore,
  statePaths,
  replaceFile,
  tryRemove,
} from '../../common/files/index.ts'
import { type Client, type ClientPlace, CLIENTS, type ClientScope, type ServerEntry } from '../clients/index.ts'
import { entryTarget, hookTargets } from './clients.ts'
import {
  entryIn,
  hasFormatOf,
  hasHook,
  isOverHttp,
  serverOf,
  withEntry,
  withFile,
  withHook,
  withoutEntry,
  withoutFile,
  withoutHook,
} from './entry.ts'
import { hiddenBy } from './hidden-instructions.ts'
import { startOf, withBlock, withoutBlock } from './instructions.ts'

/** A planned change to one of an agent's files. */
export interface SettingsChange {
  readonly client: string
  readonly file: string
  /** Undefined when there is no such file. */
  readonly before: string | undefined
  /** Undefined if the file is deleted. */
  readonly after: string | undefined
  /** A step that is left to the user. */
  readonly next?: string
  /** The reason why the file was skipped. */
  readonly error?: unknown
}

/** The record of one written file, kept so that `disconnect` can undo it. */
interface WrittenFile {
  readonly file: string
  readonly clients: readonly string[]
  /** Previous content of the file in base64; null if the file did not exist. */
  readonly before: string | null
  /** Hash of the file as written; empty if `before` must not be restored. */
  readonly sha256: string
  /** The topmost of the file's folders that `connect` created. */
  readonly folder?: string | undefined
}

/** Name of `connections.json` in error messages. */
const DESCRIPTION = 'the list of changed settings'

function recordedIn(file: string): readonly WrittenFile[] {
  const bytes = readSecret(file, DESCRIPTION, Infinity)
  if (bytes === undefined) return []
  try {
    return [...(JSON.parse(bytes.toString()) as { written: WrittenFile[] }).written]
  } catch {
    throw new SwarmError('SWARM_STATE_DIR', `${DESCRIPTION} ${file} is damaged`, restore(file))
  }
}

/** Returns the changes that connect a client. Throws SWARM_BAD_CONFIG for unreadable files. */
export function planConnect(
  client: Client,
  scope: ClientScope,
  place: ClientPlace,
  server: ServerEntry,
): readonly SettingsChange[] {
  const changes = new Map<string, SettingsChange>()
  const edit = (file: string, change: (text: string) => string, more: Pick<SettingsChange, 'next'> = {}): void => {
    const before = changes.has(file) ? changes.get(file)?.before : readFileText(file)
    if (before === undefined && lstatSync(file, { throwIfNoEntry: false }))
      throw new SwarmError(
        'SWARM_BAD_CONFIG',
        `${file} is a link to a file that does not exist`,
        'Create that file or remove the link, and try again. This file was not changed.',
      )
    const after = change(changes.get(file)?.after ?? before ?? '')
    changes.set(file, { ...changes.get(file), ...more, client: client.id, file, before, after })
  }
  const target = client.entry(scope, place, server)
  const hooks = server.hook === undefined ? [] : (client.hooks?.(scope, place, server.hook) ?? [])
  const notes = client.instructions(scope, place)
  const others = (scope === 'user' && client.otherFiles?.(place)) || []
  if (target)
    for (const file of [target.file, ...others])
      try {
        const own = { ...target, file }
        const next = `${file} keeps your entry with a URL. To use the node of this machine, remove it and connect again.`
        if (isOverHttp(readFileText(file) ?? '', own)) edit(file, (text) => text, { next })
        else edit(file, (text) => withEntry(text, own))
      } catch (error) {
        if (others.length === 0) throw error
        // The other profiles work without this one.
        changes.set(file, { client: client.id, file, before: undefined, after: undefined, error })
      }
  for (const hook of hooks)
    edit(hook.file, (text) =>
      'text' in hook ? withFile(text, hook.text) : withHook(text === '' ? (hook.start ?? '') : text, hook),
    )
  for (const rule of client.permissions?.(scope, place) ?? []) edit(rule.file, (text) => withHook(text, rule))
  for (const hook of hooks) {
    const change = changes.get(hook.file)
    if (!change || !('text' in hook) || hasHook(change.after ?? '')) continue
    const next = `${hook.file} is your own script, so it has no hook. Let it pass its input to this command, and print the output:\n  ${hook.text.split('\n').find(hasHook)}`
    changes.set(hook.file, { ...change, next })
  }
  if (notes !== undefined) {
    const hidden = existsSync(notes) ? undefined : hiddenBy(notes, place)
    // A file above the project also instructs the agents of other projects, and may belong to another user.
    if (hidden && dirname(notes) === place.project && dirname(hidden.file) !== place.project) {
      const next = `${notes} was not created: ${hidden.reader.title} would read it instead of ${hidden.file}. To add the instructions of mcp-swarm, create it with the rules that this project needs, and connect again.`
      changes.set(notes, { client: client.id, file: notes, before: undefined, after: undefined, next })
    } else edit(hidden?.file ?? notes, (text) => withBlock(text || startOf(notes), target !== undefined, scope))
  }
  return [...changes.values()]
}

export const isChanged = ({ after, before }: SettingsChange): boolean => after !== before

/** Longest time for which a file that another program keeps writing is tried. Milliseconds. */
const BUSY_MS_MAX = 5_000
/** Readings of settings that are not valid, since their agent may be half-way through writing them. */
const READINGS_MAX = 3
/** Time in which a write that an agent has begun is complete. Milliseconds. */
const WRITE_MS = 50
/** Time for which an empty file may be one that a program has emptied to write it in place. Milliseconds. */
const EMPTY_MS = 1_000

const isJustEmptied = ({ before, file }: SettingsChange): boolean =>
  before === '' && Math.abs(Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0)) < EMPTY_MS

/** Another program has written a file since its change was planned. */
class ChangedMeanwhile extends SwarmError {
  constructor(file: string) {
    super('SWARM_CONFLICT', `another program keeps writing ${file}`, 'Close the agent, and try again.')
  }
}

/**
 * Calls `write` with each change of a plan. A running agent writes these files too, so a file is planned again if it has changed
 * before our write, or if the agent undoes that write with content that it had read earlier.
 */
export async function carryOut(
  plan: () => readonly SettingsChange[],
  write: (change: SettingsChange) => void,
): Promise<void> {
  const written = new Map<string, string | undefined>()
  const isLeft = (change: SettingsChange): boolean =>
    !written.has(change.file) ||
    (change.before !== written.get(change.file) && (isChanged(change) || isJustEmptied(change)))
  const until = performance.now() + BUSY_MS_MAX
  for (let pauseMs = 0; ; await sleep(pauseMs)) {
    const left = (await planned(plan)).filter(isLeft)
    if (left[0] && performance.now() > until) throw new ChangedMeanwhile(left[0].file)
    try {
      for (const change of left) {
        if (isJustEmptied(change)) throw new ChangedMeanwhile(change.file)
        write(change)
        written.set(change.file, change.after)
      }
      if (!left.some(isChanged)) return
      pauseMs = WRITE_MS
    } catch (error) {
      if (!(error instanceof ChangedMeanwhile)) throw error
      pauseMs = 1
    }
  }
}

async function planned(plan: () => readonly SettingsChange[]): Promise<readonly SettingsChange[]> {
  for (let reading = 1; ; reading++) {
    try {
      return plan()
    } catch (error) {
      if (reading === READINGS_MAX) throw error
      await sleep(WRITE_MS)
    }
  }
}

/** The files written by `connect`, recorded in the state directory. */
export class Connections {
  readonly #file: string
  #written: readonly WrittenFile[]
  #isSaved = false

  constructor(stateDir: string, written?: readonly WrittenFile[]) {
    this.#file = statePaths({}, stateDir).connections
    this.#written = written ?? recordedIn(this.#file)
  }

  /** Returns a copy that keeps the records which `release` removes from this one. */
  snapshot(): Connections {
    return new Connections(dirname(this.#file), this.#written)
  }

  get clients(): readonly string[] {
    return [...new Set(this.#written.flatMap(({ clients }) => clients))]
  }

  filesOf({ id }: Client): readonly string[] {
    return this.#written.filter(({ clients }) => clients.includes(id)).map(({ file }) => file)
  }

  /** Writes a change, and saves the content that the file had before our first change. */
  apply(change: SettingsChange): void {
    const { after = '', client, file } = change
    if (!isChanged(change)) return this.#share(change)
    const known = this.#written.find((one) => one.file === file)
    const bytes = change.before === undefined ? undefined : Buffer.from(change.before)
    const isOurs = known !== undefined && bytes !== undefined && known.sha256 === sha256(bytes)
    const before = isOurs ? known.before : (bytes?.toString('base64') ?? null)
    // Throws if the record cannot be written, before a change that `disconnect` would not know.
    if (!this.#isSaved) this.#keep(this.#written)
    const created = replace({ ...change, after })
    const folder = this.#written.find((one) => one.folder && file.startsWith(one.folder + sep))?.folder ?? created
    const clients = [...new Set([...(known?.clients ?? []), client])]
    const others = this.#written.filter((one) => one !== known)
    // If the user edited the file after our first change, the saved copy contains our entries and must not be restored.
    const isEdited = known !== undefined && bytes !== undefined && !isOurs
    this.#keep([...others, { file, clients, before, sha256: isEdited ? '' : sha256(after), folder }])
  }

  /** Returns the changes that disconnect a client. */
  disconnecting(client: Client, place: ClientPlace): readonly SettingsChange[] {
    if (this.filesOf(client).length === 0) return this.#unrecorded(client, place)
    const recorded = this.#written
      .filter(({ clients }) => clients.includes(client.id))
      .map(({ before, clients, file, sha256: written }) => {
        const text = readFileText(file)
        const change = { client: client.id, file, before: text }
        // Another client reads it too.
        if (clients.length > 1 || text === undefined) return { ...change, after: text }
        if (sha256(text) === written)
          return { ...change, after: before === null ? undefined : Buffer.from(before, 'base64').toString('utf8') }
        return { ...change, after: cleaned(text, file, client, place) }
      })
    // A profile of VS Code that was copied from another has the entry, but no record.
    const isForUser = recorded.some(({ file }) => file === entryTarget(client, 'user', place)?.file)
    return [...recorded, ...this.#cleaning((isForUser && client.otherFiles?.(place)) || [], client, place)]
  }

  /** Returns the changes for user settings that came from another machine, or whose state directory was removed. */
  #unrecorded(client: Client, place: ClientPlace): readonly SettingsChange[] {
    if (hasOtherOwner(client, place)) return []
    const targets = [entryTarget(client, 'user', place), ...hookTargets(client, 'user', place)]
    const others = client.otherFiles?.(place) ?? []
    const files = new Set([...targets.map((one) => one?.file), ...others, client.instructions('user', place)])
    return this.#cleaning([...files], client, place)
  }

  /** Returns the changes that remove mcp-swarm from those of the files that have no record. */
  #cleaning(files: readonly (string | undefined)[], client: Client, place: ClientPlace): readonly SettingsChange[] {
    return files.flatMap((file) => {
      const before = file && !this.#recordOf(file) && readText(file)
      if (!before || !(before.includes('mcp-swarm') || hasHook(before))) return []
      const change = {
        client: client.id,
        file,
        before,
        after: cleaned(readFileText(file) ?? '', file, client, place),
      }
      return isChanged(change) ? [change] : []
    })
  }

  /** Applies a change from `disconnecting`, unless `isDryRun`, and removes its record. Call `save` afterwards. */
  release(change: SettingsChange, isDryRun = false): void {
    const { client, file } = change
    if (isChanged(change) && !isDryRun) replace(change)
    const folder = this.#written.find((one) => one.file === file)?.folder
    if (folder !== undefined && !isDryRun) removeEmptyFolders(file, folder)
    this.#written = this.#written.flatMap((one) => {
      if (one.file !== file) return [one]
      const clients = one.clients.filter((other) => other !== client)
      return clients.length > 0 ? [{ ...one, clients }] : []
    })
  }

  /** Saves the records that are left. Without any it needs no space, so that `uninstall` works on a full disk. */
  save(): void {
    if (this.#written.length > 0 || !tryRemove(this.#file)) this.#keep(this.#written)
  }

  /** Records one more client for a file that is already written. Our entries stay until all its clients are disconnected. */
  #share({ client, file }: SettingsChange): void {
    const known = this.#recordOf(file)
    if (!known || known.clients.includes(client)) return
    const shared = { ...known, clients: [...known.clients, client] }
    this.#keep(this.#written.map((one) => (one === known ? shared : one)))
  }

  /** Returns the record of a file. Agents often share their instructions through links. */
  #recordOf(file: string): WrittenFile | undefined {
    const records = this.#written
    return (
      records.find((one) => one.file === file) ?? records.find((one) => resolveFile(one.file) === resolveFile(file))
    )
  }

  #keep(written: readonly WrittenFile[]): void {
    this.#written = written
    // The saved settings may contain API keys.
    replaceSecret(this.#file, JSON.stringify({ v: 1, written }), DESCRIPTION)
    this.#isSaved = true
  }
}

/**
 * Returns true if the entry in a client's user settings must stay although there is no record of it here: it starts no
 * program, so the user wrote it, or the state directory that it names has a record.
 */
export function hasOtherOwner(client: Client, place: ClientPlace): boolean {
  const target = entryTarget(client, 'user', place)
  try {
    const entry = target && entryIn(readText(target.file), target)
    if (!target || entry === undefined) return false
    const { command, env } = serverOf(entry)
    return command === undefined || new Connections(statePaths(env).root).filesOf(client).includes(target.file)
  } catch {
    // The settings or that record cannot be read.
    return true
  }
}

/** Removes the folders of a file up to `top`, while they are empty. An agent's folder counts as its installation. */
function removeEmptyFolders(file: string, top: string): void {
  try {
    for (let folder = dirname(file); folder.startsWith(top); folder = dirname(folder)) rmdirSync(folder)
  } catch {
    // It has other files.
  }
}

/** Returns the text without the entry, the hooks and the instructions of mcp-swarm. */
function cleaned(text: string, file: string, client: Client, place: ClientPlace): string | undefined {
  if (file.endsWith('.md')) return basename(file).startsWith('mcp-swarm.') ? undefined : withoutBlock(text)
  const target = entryTarget(client, 'user', place)
  const listed = [...hookTargets(client, 'user', place), ...(client.permissions?.('user', place) ?? [])]
  const hooks = listed.filter((hook) => basename(hook.file) === basename(file))
  if (hooks.some((hook) => 'text' in hook)) return withoutFile(text, file)
  const left = hooks.reduce((all, hook) => ('path' in hook ? withoutHook(all, { ...hook, file }) : all), text)
  return target && hasFormatOf(target, file) ? withoutEntry(left, { ...target, file }) : left
}

/** Returns undefined if there is no such file. Throws SWARM_BAD_CONFIG for an unreadable one. */
export function readFileText(file: string): string | undefined {
  let bytes: Buffer
  try {
    bytes = readFileSync(file)
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${file} cannot be read: ${readReason(error)}`,
      'This file was not changed.',
    )
  }
  const text = decodeText(bytes)
  // Writing it back as UTF-8 would change the file.
  if (!text.ok || !Buffer.from(bytes.toString('utf8')).equals(bytes))
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${file} is not UTF-8`,
      'Save it as UTF-8 and try again. This file was not changed.',
    )
  return bytes.toString('utf8')
}

const resolveFile = (file: string): string => (existsSync(file) ? realpathSync(file) : file)

/** Returns a text that changes with each write of a file. */
function readFileVersion(file: string): string {
  const found = statSync(file, { bigint: true, throwIfNoEntry: false })
  return `${found?.ino} ${found?.size} ${found?.mtimeNs}`
}

/** Throws unless a file still has the content that its change was planned for. */
function refuseChanged({ before, file }: SettingsChange): void {
  const version = readFileVersion(file)
  const isSame = existsSync(file)
    ? before !== undefined && readFileSync(file).equals(Buffer.from(before))
    : before === undefined
  // Reading a large file takes long enough for another write.
  if (!isSame || readFileVersion(file) !== version) throw new ChangedMeanwhile(file)
}

/** Throws for a file that the user has protected. A rename would replace it all the same, and root may write any file. */
function refuseReadOnly(file: string): void {
  if (!existsSync(file)) return
  if ((statSync(file).mode & 0o222) === 0) throw new Error('it is read-only')
  accessSync(file, constants.W_OK)
}

/**
 * Replaces a file, atomically if possible, or deletes it if there is no text. Links and file modes are preserved. Returns
 * the topmost folder that it created.
 */
function replace(change: SettingsChange): string | undefined {
  const { after: text, file } = change
  try {
    refuseReadOnly(file)
    if (text === undefined) {
      refuseChanged(change)
      unlinkSync(file)
      return undefined
    }
    const created = mkdirSync(dirname(file), { recursive: true })
    const real = resolveFile(file)
    const mode = statSync(real, { throwIfNoEntry: false })?.mode
    try {
      replaceFile(real, (draft) => {
        writeFileSync(draft, text, { mode: mode ?? (text.startsWith('#!') ? 0o755 : 0o644), flush: true })
        // The umask applies to new files only.
        if (mode !== undefined) chmodSync(draft, mode & 0o777)
        refuseChanged(change)
      })
    } catch (error) {
      // Containers often get the agent's settings as a mount of one file, which cannot be replaced.
      if (codeOf(error) !== 'EBUSY') throw error
      refuseChanged(change)
      overwrite(real, text)
    }
    return created
  } catch (error) {
    if (error instanceof ChangedMeanwhile) throw error
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${file} cannot be written: ${fileReason(error)}`,
      codeOf(error) === 'ENOSPC'
        ? 'Free some space on that disk.'
        : 'Check its permissions. If a tool such as Nix generates it, add there what the same command shows with --dry-run.',
    )
  }
}

/** Writes a file in place. If that fails half-way, as on a full disk, it gets its content back. */
function overwrite(file: string, text: string): void {
  const before = readFileSync(file)
  try {
    // Truncating first would give up the space that the old content needs.
    writeFileSync(file, text, { flag: 'r+' })
    truncateSync(file, Buffer.byteLength(text))
  } catch (error) {
    writeFileSync(file, before, { flag: 'r+' })
    truncateSync(file, before.length)
    throw error
  }
}

/** Returns the clients with these names. Throws SWARM_USAGE for an unknown name. */
export function clientsNamed(names: readonly string[]): readonly Client[] {
  return names.map((name) => {
    // Accepts "Claude Code", "vs-code" and "gemini-cli".
    const plain = plainName(name)
    const found = CLIENTS.find(({ id }) => plain.startsWith(plainName(id)))
    if (found) return found
    const all = CLIENTS.map(({ id }) => id).join(', ')
    throw new SwarmError('SWARM_USAGE', `there is no agent "${name}"`, `The agents are: ${all}.`)
  })
}

const plainName = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '')
