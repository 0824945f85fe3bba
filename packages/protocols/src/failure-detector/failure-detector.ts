/**
 * The eventually perfect failure detector ◊P, as in Tushar Chandra and Sam Toueg, "Unreliable Failure
 * Detectors for Reliable Distributed Systems" (Journal of the ACM 43(2), 1996), section 9.1, figure 10.
 *
 * Model: processes crash permanently, any number of them. There are bounds on how long messages take and
 * how fast clocks tick, but nobody knows them, and they hold only after some time GST, which nobody
 * knows either (partial synchrony). Until then messages may be late or lost.
 *
 *   Strong completeness: eventually every process that crashed is permanently suspected by every process
 *   that did not.
 *   Eventual strong accuracy: there is a time after which no correct process is suspected.
 *
 * Silence does not distinguish a crashed process from a slow one. So a timeout may be too short, and every
 * mistake makes it longer. After GST there is a bound to be reached, and then the mistakes end, though
 * nobody ever knows that they have. Without a bound, as in an asynchronous system, they need not end.
 */

import {
  type Infer,
  machine,
  microsPerMillisecond,
  type NodeId,
  natural,
  nodeSet,
  type ParameterValues,
  perNode,
  union,
} from '@quorate/protocol-api'

const DetectorMessage = union({
  /** The paper's "p-is-alive". */
  alive: {},
})
export type DetectorMessage = Infer<typeof DetectorMessage>

export const detectorParameters = {
  tickMs: {
    what: 'length of one tick, the unit in which a process measures silence',
    unit: 'ms',
    initial: 20,
    minimum: 0.1,
    maximum: 3_600_000,
  },
  heartbeatTicks: {
    what: 'heartbeat interval',
    unit: 'ticks',
    initial: 5,
    minimum: 1,
    maximum: 100,
  },
  timeoutTicks: {
    what: 'initial timeout Δ_p(q): a process is suspected after this much silence',
    unit: 'ticks',
    initial: 8,
    minimum: 1,
    maximum: 1_000_000,
  },
} as const
export type DetectorParameters = ParameterValues<typeof detectorParameters>

/** One tick, in microseconds of a process's own clock. */
export function tickMicros({ tickMs }: DetectorParameters): number {
  return Math.round(tickMs * microsPerMillisecond)
}

const schema = {
  state: {
    /** output_p: the processes that this one suspects. */
    suspects: nodeSet,
    /** Δ_p(q), in ticks, of each process that was suspected wrongly. For all others it is `timeoutTicks`. */
    timeouts: perNode(natural),
    /** For each other process, the number of ticks since its last heartbeat. */
    silentTicks: perNode(natural),
    /** Ticks until the next heartbeat of this process. */
    ticksToHeartbeat: natural,
  },
  message: DetectorMessage,
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: detectorParameters,
} as const

/**
 * Figure 10. Time is counted in ticks of the process's own clock, and no clock is read: a clock may be
 * wrong by any amount, as long as it ticks at a bounded rate.
 */
export class FailureDetector extends machine(schema) {
  start(): void {
    this.sendHeartbeats()
    this.host.setTimer('tick', tickMicros(this.parameters))
  }

  timeout(_timer: 'tick'): void {
    this.ticksToHeartbeat -= 1
    if (this.ticksToHeartbeat === 0) this.sendHeartbeats()
    this.suspectSilent()
    this.host.setTimer('tick', tickMicros(this.parameters))
  }

  /** Task 1: periodically send "p-is-alive" to all. */
  sendHeartbeats(): void {
    this.ticksToHeartbeat = this.parameters.heartbeatTicks
    this.broadcast({ kind: 'alive' })
  }

  /** Task 2: suspect every process that has been silent for longer than its timeout. */
  suspectSilent(): void {
    for (const q of this.host.peers) {
      const silent = (this.silentTicks.get(q) ?? 0) + 1
      this.silentTicks.set(q, silent)
      if (silent > this.timeoutOf(q)) this.suspects.add(q)
    }
  }

  /** Δ_p(q), in ticks. */
  timeoutOf(q: NodeId): number {
    return this.timeouts.get(q) ?? this.parameters.timeoutTicks
  }

  /** Task 3: q is alive. */
  receive(q: NodeId, _message: DetectorMessage): void {
    this.silentTicks.set(q, 0)
    if (this.suspects.has(q)) this.onSuspectAlive(q)
  }

  /** The suspicion was a mistake: q is trusted again, and given more time. */
  onSuspectAlive(q: NodeId): void {
    this.suspects.delete(q)
    this.timeouts.set(q, this.timeoutOf(q) + 1)
  }

  /** There are no commands. A user of the detector reads `suspects`. */
  propose(_command: never): void {}

  /** There is no durable state, because crashes are permanent. */
  apply(_record: never): void {}
}
