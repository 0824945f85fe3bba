import { compared } from '@quorate/properties/compared'
import type { Micros, NodeId } from '@quorate/protocol-api'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import type { Simulator } from '../../simulation/simulator.ts'

/**
 * A longer pause between two entries counts as only this long. A follower may learn of a commit only with the next
 * entry, so it cannot be blamed for the time in which the log is idle.
 */
export const maxCommitGapMicros = 1_000_000

/** A replica that stays at one index while the others commit. */
export interface Lag {
  readonly node: NodeId
  readonly index: number
  readonly micros: Micros
}

/**
 * Finds the replicas of a log that have stopped committing. A replica is a node that has committed before, and that
 * still gets messages from other replicas. So neither a configuration service nor a removed member is one.
 */
export class LaggingReplicas {
  readonly #simulator: Simulator
  /** By node: the last index that it has output, or 0. */
  readonly #indexes: Float64Array
  /** By node: the value of `#busyMicros` at its last commit, and at its last message from a replica. */
  readonly #committedMicros: Float64Array
  readonly #heardMicros: Float64Array
  #highestIndex = 0
  #grewMicros = 0
  /** A clock that runs only while the log grows. */
  #busyMicros = 0
  #isListening = false

  constructor(simulator: Simulator) {
    const { nodes } = simulator.options
    this.#simulator = simulator
    this.#indexes = new Float64Array(nodes)
    this.#committedMicros = new Float64Array(nodes)
    this.#heardMicros = new Float64Array(nodes)
  }

  /** A correct node has committed up to this index, or installed a snapshot of it. */
  reached(node: NodeId, index: number): void {
    if (index > this.#highestIndex) {
      this.#highestIndex = index
      this.#busyMicros = this.#busyNowMicros()
      this.#grewMicros = this.#simulator.nowMicros
    }
    this.#indexes[node] = index
    this.#committedMicros[node] = this.#busyMicros
  }

  /** Starts to measure, now that the faults are over. */
  restart(): void {
    this.#committedMicros.fill(this.#busyNowMicros())
    if (!this.#isListening) this.#simulator.deliveryListeners.push(this.#delivered.bind(this))
    this.#isListening = true
  }

  get examined(): Examined {
    return compared([...this.#indexes], 'entry', 'entries')
  }

  /** The longest lag of a running replica that has not ended. */
  longest(): Lag | undefined {
    let longest: Lag | undefined
    for (const node of this.#simulator.correct().keys()) {
      const index = this.#indexes[node] as number
      const sinceMicros = this.#committedMicros[node] as Micros
      const micros = this.#busyNowMicros() - sinceMicros
      const isMember = index > 0 && (this.#heardMicros[node] as Micros) > sinceMicros + micros / 2
      if (
        isMember &&
        !this.#isRemoved(node) &&
        index < this.#highestIndex &&
        micros > (longest?.micros ?? 0)
      )
        longest = { node, index, micros }
    }
    return longest
  }

  /** A protocol may change its members by itself. A replica that has committed everything knows who they are. */
  #isRemoved(node: NodeId): boolean {
    const { protocol } = this.#simulator.options
    return [...this.#simulator.correct()].some(([id, replica]) => {
      const members = this.#indexes[id] === this.#highestIndex && protocol.membershipOf?.(replica)
      return (
        members && ![...members.voters, ...members.oldVoters, ...members.learners].includes(node)
      )
    })
  }

  #delivered(to: NodeId, from: NodeId): void {
    if (from !== to && this.#indexes[from]) this.#heardMicros[to] = this.#busyMicros
  }

  #busyNowMicros(): Micros {
    return (
      this.#busyMicros + Math.min(this.#simulator.nowMicros - this.#grewMicros, maxCommitGapMicros)
    )
  }
}
