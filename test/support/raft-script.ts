import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import type { Random } from '../../src/common/index.ts'
import {
  type Entry,
  type GroupConfig,
  type HardState,
  type MemberId,
  Raft,
  type RaftEffect,
  type RaftLimits,
  type RaftMessage,
  type Snapshot,
  type Timing,
} from '../../src/swarm/raft/index.ts'
import { entryWords, messageWords, stateWords, writeWords } from './raft-words.ts'

/*
 * A group of bare Raft cores driven by hand: no timer ticks, no message arrives and no disk writes unless the script
 * says so, and every step is recorded in words. The scenarios of test/golden/raft and test/mutants and the tests of
 * test/unit/swarm/raft are written with it; random runs with faults are in raft-world.ts.
 *
 * 1. A message waits until `deliver`. Over a cut link, or to a member that is down, it is lost.
 * 2. A disk writes at once, unless `hang` was called; then it writes at `flush`, in order (R2).
 * 3. After each step two invariants are checked: one leader per term, and all nodes apply the same entries.
 */

type Persist = Extract<RaftEffect, { do: 'persist' }>
type Send = Extract<RaftEffect, { do: 'send' }>

export interface Flight {
  readonly from: MemberId
  readonly to: MemberId
  readonly message: RaftMessage
}

interface Member {
  readonly id: MemberId
  /** Makes the random numbers of each member differ, and repeat in each run. */
  readonly rank: number
  disk: { hard: HardState; snapshot: Snapshot; entries: readonly Entry[] }
  raft: Raft | undefined
  hangs: boolean
  writes: Persist[]
  written: number
  held: Send[]
  applied: number
}

/** Short timings, so that scripts need few ticks. */
export const scriptTiming: Timing = {
  heartbeat: 2,
  calmMin: 10,
  calmMax: 20,
  electionMin: 10,
  electionMax: 20,
  retryMin: 3,
  retryMax: 9,
}

export interface ScriptOptions {
  readonly voters: readonly string[]
  readonly learners?: readonly string[]
  /** Initial logs, as the terms of their entries. */
  readonly logs?: Readonly<Record<string, readonly number[]>>
  readonly hard?: Readonly<Record<string, HardState>>
  readonly timing?: Timing
  readonly limits?: Partial<RaftLimits>
  readonly patience?: Readonly<Record<string, number>>
}

export const memberId = (name: string): MemberId => name as MemberId

export const groupOf = (voters: readonly string[], learners: readonly string[] = []): GroupConfig => ({
  voters: voters.map(memberId),
  outgoing: [],
  learners: learners.map(memberId),
  learnersNext: [],
})

/** Returns entries with these terms, from index 1 on. */
export const entriesOf = (terms: readonly number[]): readonly Entry[] =>
  terms.map((term, at) => ({ index: at + 1, term, body: { kind: 'data', key: `e${at + 1}t${term}`, data: '' } }))

const chanceOf = (rank: number): Random => ({ next: () => 0, below: (bound) => Math.min(bound - 1, rank * 2) })

export class RaftScript {
  readonly #members = new Map<MemberId, Member>()
  readonly #timing: Timing
  readonly #limits: Partial<RaftLimits>
  readonly #patience: Readonly<Record<string, number>>
  readonly #cuts = new Set<string>()
  readonly #leaders = new Map<number, MemberId>()
  readonly #applied = new Map<number, string>()
  readonly #lines: string[] = []
  readonly #isQuiet: (message: RaftMessage) => boolean = ({ kind }) => this.#passing && kind.startsWith('heartbeat')
  #passing = false
  flights: Flight[] = []

  constructor(options: ScriptOptions) {
    const { hard = {}, learners = [], limits = {}, logs = {}, patience = {}, timing = scriptTiming, voters } = options
    this.#timing = timing
    this.#limits = limits
    this.#patience = patience
    const config = groupOf(voters, learners)
    for (const [rank, name] of [...voters, ...learners].entries()) {
      const id = memberId(name)
      const entries = entriesOf(logs[name] ?? [])
      const disk = {
        hard: hard[name] ?? { term: entries.at(-1)?.term ?? 0, vote: null },
        snapshot: { index: 0, term: 0, config, data: '' },
        entries,
      }
      const member: Member = {
        id,
        rank,
        disk,
        raft: undefined,
        hangs: false,
        writes: [],
        written: 0,
        held: [],
        applied: 0,
      }
      this.#members.set(id, member)
      this.#start(member)
    }
  }

  // --- Queries

  get names(): readonly MemberId[] {
    return [...this.#members.keys()]
  }

  core(name: string): Raft {
    const { raft } = this.#member(name)
    assert.ok(raft, `${name} is down`)
    return raft
  }

  /** There can be two while an old leader has not heard of the new one. */
  get leaders(): readonly MemberId[] {
    return this.names.filter((name) => this.#member(name).raft?.status.role === 'leader')
  }

  disk(name: string): Member['disk'] {
    return this.#member(name).disk
  }

  /** Returns the terms of its log, to compare with the figures of the paper. */
  log(name: string): readonly number[] {
    const { log } = this.core(name)
    return log.slice(log.snapshot.index + 1, log.last, Number.POSITIVE_INFINITY).map(({ term }) => term)
  }

  /** Returns waiting messages, of one kind if given. */
  waiting<K extends RaftMessage['kind']>(kind: K, to?: string): readonly Extract<RaftMessage, { kind: K }>[] {
    return this.flights
      .filter((flight) => flight.message.kind === kind && (to === undefined || flight.to === to))
      .map(({ message }) => message as Extract<RaftMessage, { kind: K }>)
  }

  // --- Time

  tick(name: string, ticks = 1): RaftEffect[] {
    const effects: RaftEffect[] = []
    for (let tick = 0; tick < ticks; tick++) effects.push(...this.#perform(name, this.core(name).tick()))
    return effects
  }

  /**
   * Lets time pass for all running members, or for those named, and delivers everything at once. The transcript
   * leaves out heartbeats.
   */
  pass(ticks: number, names?: readonly string[]): this {
    this.say(`> ${ticks} ticks${names ? ` for ${names.join(' ')}` : ''}`)
    this.#passing = true
    for (let tick = 0; tick < ticks; tick++) {
      for (const { id, raft } of this.#members.values()) if (raft && (names?.includes(id) ?? true)) this.tick(id)
      this.deliver()
    }
    this.#passing = false
    return this
  }

  /** Lets the election timeout of this member expire, and of no other. */
  campaign(name: string): this {
    this.say(`> ${name} hears no node for too long`)
    this.#untilCampaign(name)
    return this
  }

  /** The same as `campaign`, and delivers everything that follows. */
  elect(name: string): this {
    return this.campaign(name).deliver()
  }

  // --- Network

  /** Delivers all waiting messages and all replies to them, or only those that `which` selects. */
  deliver(which: (flight: Flight) => boolean = () => true): this {
    for (let steps = 0; steps < 5000; steps++) {
      const at = this.flights.findIndex(which)
      const [flight] = at === -1 ? [] : this.flights.splice(at, 1)
      if (!flight) return this
      this.#arrive(flight)
    }
    assert.fail('the message queue never drains')
  }

  /** Delivers the messages that wait at this moment, and none of the replies. */
  deliverOnce(which: (flight: Flight) => boolean = () => true): this {
    const now = new Set(this.flights.filter(which))
    return this.deliver((flight) => now.has(flight))
  }

  lose(which: (flight: Flight) => boolean = () => true): this {
    for (const { from, message, to } of this.flights.filter(which)) this.#hear(`${from} -x ${to}`, message)
    this.flights = this.flights.filter((flight) => !which(flight))
    return this
  }

  isolate(...names: readonly string[]): this {
    this.say(`> ${names.join(' ')} cut off`)
    for (const name of names)
      for (const other of this.names)
        if (!names.includes(other)) this.#cuts.add(`${name} ${other}`).add(`${other} ${name}`)
    return this
  }

  /** Cuts the link between two members in both directions. */
  part(one: string, other: string): this {
    this.say(`> ${one} and ${other} no longer hear each other`)
    this.#cuts.add(`${one} ${other}`).add(`${other} ${one}`)
    return this
  }

  /** Cuts one direction: messages from `from` do not reach `to`. */
  mute(from: string, to: string): this {
    this.say(`> ${from} is no longer heard by ${to}`)
    this.#cuts.add(`${from} ${to}`)
    return this
  }

  heal(): this {
    this.say('> the network heals')
    this.#cuts.clear()
    return this
  }

  /** Hands a message to a member as if `from` had sent it. Performs its effects and returns them. */
  hear(name: string, from: string, message: RaftMessage): readonly RaftEffect[] {
    return this.#perform(name, this.core(name).receive(memberId(from), message))
  }

  peerLost(name: string, lost: string): this {
    this.say(`> ${name} loses its connection to ${lost}`)
    this.#perform(name, this.core(name).peerLost(memberId(lost), this.#member(name).rank))
    return this
  }

  // --- Requests to a member

  propose(name: string, key: string): number | null {
    this.say(`> ${key} is proposed to ${name}`)
    const { effects, index } = this.core(name).propose(key, '')
    if (index === null) this.say(`  ${name} refuses it`)
    this.#perform(name, effects)
    return index
  }

  change(name: string, voters: readonly string[], learners: readonly string[] = []): number | null {
    this.say(`> ${name} is asked for the voters ${voters.join(' ')}`)
    const target = { voters: voters.map(memberId), learners: learners.map(memberId) }
    const { effects, index } = this.core(name).change(target)
    if (index === null) this.say(`  ${name} refuses it`)
    this.#perform(name, effects)
    return index
  }

  transfer(name: string, to: string): boolean {
    this.say(`> ${name} is asked to hand over to ${to}`)
    const { effects, ok } = this.core(name).transfer(memberId(to))
    if (!ok) this.say(`  ${name} refuses it`)
    this.#perform(name, effects)
    return ok
  }

  read(name: string, id: number): boolean {
    this.say(`> read ${id} is asked of ${name}`)
    const { effects, ok } = this.core(name).read(id)
    if (!ok) this.say(`  ${name} refuses it`)
    this.#perform(name, effects)
    return ok
  }

  compact(name: string, data = ''): this {
    this.say(`> ${name} compacts its log`)
    this.#perform(name, this.core(name).compact(data))
    return this
  }

  resumed(name: string): readonly RaftEffect[] {
    this.say(`> ${name} wakes from sleep`)
    return this.#perform(name, this.core(name).resumed())
  }

  wake(name: string): this {
    this.say(`> ${name} needs the leader`)
    this.#perform(name, this.core(name).wake())
    return this
  }

  // --- Disk and process

  hang(name: string): this {
    this.say(`> the disk of ${name} hangs`)
    this.#member(name).hangs = true
    return this
  }

  /** Completes this many of the waiting writes, all by default; the disk keeps hanging. */
  flush(name: string, count = Number.POSITIVE_INFINITY): RaftEffect[] {
    const member = this.#member(name)
    const effects: RaftEffect[] = []
    for (let done = 0; done < count; done++) {
      const write = member.writes.shift()
      if (!write) break
      this.#write(member, write)
      for (const held of member.held.filter(({ after }) => after <= write.id)) this.#post(member, held)
      member.held = member.held.filter(({ after }) => after > write.id)
      effects.push(...this.#perform(name, this.core(name).persisted(write.id)))
    }
    return effects
  }

  /**
   * Like kill -9: writes that wait for the disk are lost, and messages already sent may still arrive. The connections
   * close, so that no node keeps it as its leader (R6, R7).
   */
  crash(name: string): this {
    this.say(`> ${name} crashes, its connections close`)
    this.#member(name).raft = undefined
    for (const { id, raft, rank } of this.#members.values())
      if (raft) this.#perform(id, raft.peerLost(memberId(name), rank))
    return this
  }

  restart(name: string): this {
    this.say(`> ${name} starts again`)
    this.#start(this.#member(name))
    return this
  }

  // --- Transcript

  say(line: string): this {
    this.#lines.push(line)
    return this
  }

  /** Drops the transcript so far, for scripts that begin in the middle. */
  forget(): this {
    this.#lines.length = 0
    return this
  }

  get transcript(): string {
    return this.#lines.join('\n')
  }

  expectTranscript(t: TestContext, name: string): void {
    const file = join(import.meta.dirname, `../golden/raft/${name}.txt`)
    for (const { id, raft } of this.#members.values()) {
      const { commit, last, leader, role, term } = raft?.status ?? {}
      this.say(
        raft
          ? `= ${id}: ${role}, term ${term}, leader ${leader ?? 'none'}, commit ${commit} of ${last}`
          : `= ${id}: down`,
      )
    }
    t.assert.fileSnapshot(this.transcript, file, { serializers: [String] })
  }

  // --- Internals

  #member(name: string): Member {
    const member = this.#members.get(memberId(name))
    assert.ok(member, `there is no member ${name}`)
    return member
  }

  #start(member: Member): void {
    const { disk, id, rank } = member
    Object.assign(member, { writes: [], written: 0, held: [], applied: disk.snapshot.index, hangs: false })
    const given = { timing: this.#timing, limits: this.#limits, patience: this.#patience[id] ?? 0 }
    member.raft = new Raft({ self: id, random: chanceOf(rank), ...given, ...disk })
  }

  #untilCampaign(name: string): void {
    const { term } = this.core(name).status
    for (let ticks = 0; ticks < 100; ticks++) {
      const said = this.tick(name).some(({ do: what }) => what === 'send')
      const { role, term: now } = this.core(name).status
      if ((said && role !== 'follower' && role !== 'leader') || now > term) return
    }
    assert.fail(`${name} does not campaign`)
  }

  #arrive({ from, message, to }: Flight): void {
    const isLost = this.#cuts.has(`${from} ${to}`) || !this.#members.get(to)?.raft
    this.#hear(`${from} ${isLost ? '-x' : '->'} ${to}`, message)
    if (!isLost) this.hear(to, from, message)
  }

  #hear(who: string, message: RaftMessage): void {
    if (!this.#isQuiet(message)) this.say(`  ${who}  ${messageWords(message)}`)
  }

  #post({ id }: Member, { message, to }: Send): void {
    // A copy, because the sender may change the object later.
    this.flights.push({ from: id, to, message: structuredClone(message) })
  }

  #write({ disk, id }: Member, write: Persist): void {
    const { entries, hard, snapshot } = write
    this.say(`  ${id} has on disk: ${writeWords(write)}`)
    if (hard) disk.hard = hard
    if (snapshot) {
      const held = disk.entries.find(({ index }) => index === snapshot.index)
      const follows = snapshot.index === disk.snapshot.index || held?.term === snapshot.term
      disk.entries = follows ? disk.entries.filter(({ index }) => index > snapshot.index) : []
      disk.snapshot = snapshot
    }
    const first = entries?.[0]
    if (entries && first) disk.entries = [...disk.entries.filter(({ index }) => index < first.index), ...entries]
    this.#member(id).written = write.id
  }

  #perform(name: string, effects: readonly RaftEffect[]): readonly RaftEffect[] {
    const member = this.#member(name)
    for (const effect of effects) this.#do(member, effect)
    return member.hangs ? effects : [...effects, ...this.flush(name)]
  }

  #do(member: Member, effect: RaftEffect): void {
    const { id } = member
    switch (effect.do) {
      case 'persist':
        member.writes.push(effect)
        return
      case 'send':
        if (effect.after > member.written) member.held.push(effect)
        else this.#post(member, effect)
        return
      case 'state': {
        this.say(`  ${id} ${stateWords(effect)}`)
        if (effect.role !== 'leader') return
        const known = this.#leaders.get(effect.term) ?? id
        assert.equal(id, known, `two leaders of term ${effect.term}`)
        this.#leaders.set(effect.term, id)
        return
      }
      case 'apply':
        this.say(`  ${id} applies ${effect.entries.map(entryWords).join(', ')}`)
        for (const entry of effect.entries) this.#apply(member, entry)
        return
      case 'restore':
        this.say(`  ${id} takes over the state up to ${effect.snapshot.index}`)
        member.applied = effect.snapshot.index
        return
      case 'read':
        this.say(`  ${id} may answer read ${effect.id} with the state at ${effect.index}`)
        return
      case 'read-lost':
        this.say(`  ${id} cannot answer read ${effect.id}`)
    }
  }

  #apply(member: Member, entry: Entry): void {
    assert.equal(entry.index, member.applied + 1, `${member.id} applies out of order`)
    member.applied = entry.index
    const text = entryWords(entry)
    assert.equal(
      text,
      this.#applied.get(entry.index) ?? text,
      `${member.id} applies a conflicting entry at index ${entry.index}`,
    )
    this.#applied.set(entry.index, text)
  }
}
