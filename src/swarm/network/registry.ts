import { type Clock, firstChars, messageOf, type NodeId, readJson } from '../../common/index.ts'
import { addresses, node } from './hello.ts'
import {
  existsSync,
  readdirSync,
  readlinkSync,
  renameSync,
  statSync,
  utimesSync,
  watch,
  writeFileSync,
} from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { isRunning, makeDirectory, readText, tryRemove } from '../../common/files/index.ts'
import { discovery, type DiscoverySource, peersText, type Timers } from './transport.ts'

/** A node's entry for other nodes of this user on this machine. */
const Entry = z.object({
  v: z.literal(1),
  id: node,
  name: z.string().transform((name) => firstChars(name, 80)),
  pid: z.int().min(1),
  /** The process namespace of `pid`: containers may share a directory but not their processes. */
  space: z.string(),
  addresses,
  tag: z.string(),
})
export type RegistryEntry = Readonly<z.infer<typeof Entry>>

/** An entry has a few lines; anything longer was written by something else. Bytes. */
const ENTRY_BYTES_MAX = 8 * 1024

/** Returns undefined for anything that is not an entry of this version. */
export const parseEntry = (text: string): RegistryEntry | undefined => Entry.safeParse(readJson(text)).data

/** Scan interval with and without file system notifications. Milliseconds. */
const SCAN_MS = { reported: 5_000, unreported: 1_000 }
/** Interval for touching this node's file, so that a node in another container can tell it is not stale. */
const TOUCH_MS = 10_000
/** A file from another process namespace that was not touched for this long is a leftover. */
const STALE_MS = 45_000
/** Leftovers are removed after a day, so that a person can see which nodes ran. */
const REMOVE_MS = 86_400_000
/** Files examined in one scan. */
const FILES_MAX = 512

interface RegistryOptions {
  readonly directory: string
  readonly self: NodeId
  readonly name: string
  readonly tag: string
  readonly clock: Clock
  readonly timers: Timers
  addresses(): readonly string[]
  /** Called for a new peer, or one whose file changed. */
  seen(peer: NodeId, addresses: readonly string[]): void
  note(level: 'debug' | 'info' | 'warn', text: string): void
}

/** Lets one user's nodes on one machine find each other through files. An unusable directory is logged, not fatal. */
export function startRegistry(options: RegistryOptions): DiscoverySource {
  const { directory, self, clock, timers } = options
  const own = join(directory, `${self}.json`)
  const space = processSpace()
  /** Last content of each file, so that an unchanged one is not read again. */
  const versions = new Map<string, { mtimeMs: number; text: string; entry: RegistryEntry | undefined }>()
  const found = new Set<NodeId>()
  let error: string | undefined
  let otherSwarmNodes = 0
  let written = ''
  let touched = 0

  function write(): void {
    const { name, tag } = options
    const entry: RegistryEntry = {
      v: 1,
      id: self,
      name,
      pid: process.pid,
      space,
      addresses: options.addresses(),
      tag,
    }
    const text = `${JSON.stringify(entry, undefined, 2)}\n`
    if (text !== written || !existsSync(own)) {
      // A state directory that was deleted, moved or unmounted must not be created again.
      if (written === '' || existsSync(dirname(directory))) makeDirectory(directory)
      // Renamed into place, so that readers never see half an entry.
      const draft = `${own}.${process.pid}.new`
      writeFileSync(draft, text, { mode: 0o600 })
      renameSync(draft, own)
      written = text
      touched = clock.now()
    } else if (Math.abs(clock.now() - touched) >= TOUCH_MS) {
      touched = clock.now()
      utimesSync(own, touched / 1000, touched / 1000)
    }
  }

  function scan(): void {
    const files = readdirSync(directory)
      .filter((file) => file.endsWith('.json'))
      .slice(0, FILES_MAX)
    for (const file of versions.keys()) if (!files.includes(file)) versions.delete(file)
    otherSwarmNodes = 0
    for (const file of files) {
      if (file !== `${self}.json`) readEntry(file)
    }
  }

  function readEntry(file: string): void {
    const path = join(directory, file)
    const { mtimeMs, size } = statSync(path, { throwIfNoEntry: false }) ?? { mtimeMs: 0, size: 0 }
    if (size === 0 || size > ENTRY_BYTES_MAX) return
    let known = versions.get(file)
    let changed = false
    if (known?.mtimeMs !== mtimeMs) {
      const text = readText(path)
      // Touching a file changes its time but not its text.
      changed = known?.text !== text
      versions.set(file, (known = { mtimeMs, text, entry: parseEntry(text) }))
    }
    const { entry } = known
    if (entry === undefined || entry.id === self || file !== `${entry.id}.json`) return
    if (!alive(entry, mtimeMs)) {
      versions.delete(file)
      if (Math.abs(clock.now() - mtimeMs) > REMOVE_MS) tryRemove(path)
    } else if (entry.tag !== options.tag) otherSwarmNodes++
    else if (changed) {
      found.add(entry.id)
      options.seen(entry.id, entry.addresses)
    }
  }

  const alive = (entry: RegistryEntry, touchedAt: number): boolean =>
    entry.space === space ? isRunning(entry.pid) : Math.abs(clock.now() - touchedAt) < STALE_MS

  function beat(): void {
    try {
      write()
      scan()
      error = undefined
    } catch (thrown) {
      const why = messageOf(thrown)
      if (error !== why) options.note('warn', `the registry of this machine cannot be used: ${why}`)
      error = why
    }
  }

  beat()
  // Writing a removed entry again at once would make a running `rm -r` fail.
  const unwatch = watchQuietly(directory, timers, () => existsSync(own) && beat())
  const cancelScan = timers.every(unwatch ? SCAN_MS.reported : SCAN_MS.unreported, beat)

  return {
    report() {
      const others = otherSwarmNodes > 0 ? `; ${otherSwarmNodes} of another swarm` : ''
      const text = error ?? `${peersText(found.size)} named in ${directory}${others}`
      return discovery('registry', found.size, text, error === undefined)
    },
    stop() {
      cancelScan()
      unwatch?.()
      // A successor with the same identity may have written its own entry already.
      if (parseEntry(readText(own))?.pid === process.pid) tryRemove(own)
    },
  }
}

/** Calls `changed` when an entry file changes. Returns a stop function, or undefined if watching is unsupported. */
function watchQuietly(directory: string, timers: Timers, changed: () => void): (() => void) | undefined {
  let cancel = (): void => {}
  try {
    const watcher = watch(directory, { persistent: false }, (event, file) => {
      // Entries are renamed into place; `change` is only a touch.
      if (event !== 'rename' || !file?.endsWith('.json')) return
      cancel()
      cancel = timers.after(5, changed)
    })
    watcher.on('error', () => watcher.close())
    return () => {
      cancel()
      watcher.close()
    }
  } catch {
    // No watches are left, or the file system has none.
    return undefined
  }
}

/** The host and its process namespace: pids can be compared only within both. */
function processSpace(): string {
  try {
    return `${hostname()} ${readlinkSync('/proc/self/ns/pid')}`
  } catch {
    return hostname()
  }
}
