import type { Micros } from '@quorate/protocol-api'
import type { Simulator } from '@quorate/simulator/simulation/simulator'

/** A replica's progress through the entries that are measured. */
interface Replica {
  /** Its last committed entry, and when it committed it. */
  index: number
  committedMicros: Micros
  /** When it reached the first and the last of the measured entries. */
  fromMicros: Micros | undefined
  toMicros: Micros | undefined
  /** The entries that it committed during the measurement, and whether a snapshot replaced any. */
  committed: number
  hasSkipped: boolean
}

/**
 * Measures whether every replica keeps up with the clients. A leader needs only a quorum, so it can answer
 * faster by letting the others fall behind. No deployment can go on like that.
 */
export class ReplicaPace {
  readonly #simulator: Simulator
  readonly #replicas: Replica[]
  #fromIndex = Number.POSITIVE_INFINITY
  #toIndex = Number.POSITIVE_INFINITY
  #beganMicros: Micros = 0
  #hasBegun = false

  /** @param votingNodes only the first so many nodes count, since no quorum ever waits for a non-voter */
  constructor(simulator: Simulator, votingNodes: number) {
    this.#simulator = simulator
    this.#replicas = simulator.hosts.slice(0, votingNodes).map(() => ({
      index: 0,
      committedMicros: 0,
      fromMicros: undefined,
      toMicros: undefined,
      committed: 0,
      hasSkipped: false,
    }))
    const { onOutput } = simulator
    simulator.onOutput = (node, output) => {
      onOutput?.(node, output)
      if (output.kind !== 'committed' || node >= votingNodes) return
      const replica = this.#replicas[node] as Replica
      if (this.#hasBegun && output.index > replica.index + 1) replica.hasSkipped = true
      if (this.#hasBegun && this.#toIndex === Number.POSITIVE_INFINITY) replica.committed++
      replica.index = output.index
      replica.committedMicros = simulator.nowMicros
      this.#mark(replica)
    }
  }

  /** Starts the measurement at the last entry that any replica has committed. */
  begin(): void {
    this.#hasBegun = true
    this.#beganMicros = this.#simulator.nowMicros
    this.#fromIndex = this.#lastIndex()
    for (const replica of this.#replicas) this.#mark(replica)
  }

  /**
   * Ends the measurement at the last entry that any replica has committed, and lets the others catch up.
   * @returns the slowest replica's rate as a share of the clients' rate, at most 1
   */
  end(): number {
    const simulator = this.#simulator
    const elapsedMicros = simulator.nowMicros - this.#beganMicros
    this.#toIndex = this.#lastIndex()
    const entries = this.#toIndex - this.#fromIndex
    if (entries === 0) return 1
    for (const replica of this.#replicas) this.#mark(replica)
    const deadlineMicros = simulator.nowMicros + elapsedMicros
    const isBehind = ({ toMicros }: Replica) => toMicros === undefined
    const lastEvent = 2 * simulator.trace.length
    while (this.#replicas.some(isBehind) && simulator.trace.length < lastEvent) {
      if (simulator.advance(deadlineMicros, 100) !== 'events') break
    }
    return this.#replicas.reduce((slowest, { fromMicros, toMicros, committed, hasSkipped }) => {
      // Timing the same entries is more exact than counting in the same period, which cuts through batches.
      const share =
        fromMicros === undefined || toMicros === undefined || hasSkipped
          ? committed / entries
          : elapsedMicros / (toMicros - fromMicros)
      return Math.min(slowest, share)
    }, 1)
  }

  #mark(replica: Replica): void {
    if (replica.index >= this.#fromIndex) replica.fromMicros ??= replica.committedMicros
    if (replica.index >= this.#toIndex) replica.toMicros ??= replica.committedMicros
  }

  #lastIndex(): number {
    return this.#replicas.reduce((last, { index }) => Math.max(last, index), 0)
  }
}
