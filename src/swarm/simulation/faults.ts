import type { Random } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'

/** Faults of a simulation and how often they occur. Probabilities are per occasion, in [0, 1]. */
export interface Faults {
  /** A frame on a connection is lost. */
  readonly frameLoss: number
  /** A frame on a connection comes twice, the second time out of order. */
  readonly frameTwice: number
  /** A gossiped frame does not reach one peer. */
  readonly gossipLoss: number
  /** A gossiped frame comes twice. */
  readonly gossipTwice: number
  /** Longest delay in one direction, milliseconds. */
  readonly delayMsMax: number
  /** Longest time from a write to its sync, milliseconds. */
  readonly diskMsMax: number
  /** Longest answer of the index, milliseconds; 0: as long as the disk. */
  readonly indexMsMax: number
  /** Largest error of a node's clock, milliseconds. */
  readonly skewMsMax: number
  /** Probability of a crash per node and second. */
  readonly crash: number
  /** Probability per second that some nodes are cut off from the rest. */
  readonly cut: number
}

/** No faults: for tests of one scenario. */
export const NO_FAULTS: Faults = {
  frameLoss: 0,
  frameTwice: 0,
  gossipLoss: 0,
  gossipTwice: 0,
  delayMsMax: 3,
  diskMsMax: 2,
  indexMsMax: 0,
  skewMsMax: 0,
  crash: 0,
  cut: 0,
}

/** Draws the fault mix for a seed. A fixed mix would find only the bugs that it favours. */
export function drawFaults(random: Random): Faults {
  const upTo = (most: number): number => (random.next() < 0.3 ? 0 : random.next() * most)
  return {
    frameLoss: upTo(0.05),
    frameTwice: 0,
    gossipLoss: upTo(0.6),
    gossipTwice: upTo(0.3),
    delayMsMax: 1 + random.below(200),
    diskMsMax: 1 + random.below(60),
    indexMsMax: 0,
    skewMsMax: random.below(40_000),
    crash: upTo(0.03),
    cut: upTo(0.1),
  }
}

/** Probabilities of faults and operator actions in the coordination simulation, per virtual second. */
export interface FaultRates {
  readonly crash: number
  /** A crash between two effects of one input. */
  readonly cutShort: number
  readonly restart: number
  /** A graceful stop. */
  readonly stop: number
  /** All nodes are restarted, one after the other. */
  readonly rolling: number
  readonly cut: number
  readonly mute: number
  readonly unplug: number
  readonly heal: number
  readonly pause: number
  readonly sleep: number
  /** Sleep for longer than the connection timeout. */
  readonly overnight: number
  readonly clock: number
  readonly full: number
  readonly stall: number
  /** A disk that comes back empty or with a corrupted log. */
  readonly damage: number
  readonly power: number
  readonly bridge: number
  readonly stepDown: number
  readonly drain: number
  /** A node leaves for good, and a new one comes. */
  readonly churn: number
  /** A setting that coordination itself uses is changed. */
  readonly tune: number
  /** An operator recovers a swarm without a leader. */
  readonly recover: number
  readonly assign: number
  readonly write: number
  /** Share of crashes, cuts and pauses that hit the leader. */
  readonly aimed: number
}

export function drawFaultRates(random: Random): FaultRates {
  const upTo = (most: number): number => (random.next() < 0.4 ? 0 : random.next() * most)
  return {
    crash: upTo(0.15),
    cutShort: upTo(0.15),
    restart: 0.1 + upTo(0.5),
    stop: upTo(0.1),
    rolling: upTo(0.03),
    cut: upTo(0.15),
    mute: upTo(0.1),
    unplug: upTo(0.05),
    heal: 0.05 + upTo(0.3),
    pause: upTo(0.15),
    sleep: upTo(0.05),
    overnight: upTo(0.02),
    clock: upTo(0.05),
    full: upTo(0.05),
    stall: upTo(0.05),
    damage: upTo(0.05),
    power: upTo(0.02),
    bridge: 0.02 + upTo(0.1),
    stepDown: upTo(0.1),
    drain: upTo(0.05),
    churn: upTo(0.03),
    tune: upTo(0.03),
    recover: upTo(0.05),
    assign: upTo(0.3),
    write: 0.2 + random.next(),
    aimed: random.next(),
  }
}

export function drawFrames(random: Random): Faults {
  const upTo = (most: number): number => (random.next() < 0.4 ? 0 : random.next() * most)
  return {
    ...NO_FAULTS,
    frameLoss: upTo(0.2),
    frameTwice: upTo(0.1),
    delayMsMax: 1 + random.below(random.next() < 0.5 ? 20 : 150),
    diskMsMax: 1 + random.below(40),
    skewMsMax: random.below(20_000),
  }
}

export const SIMULATED_ROLES: readonly Role[] = [
  'auto',
  'auto',
  'auto',
  'auto',
  'leader',
  'backup',
  'gateway',
  'worker',
]
