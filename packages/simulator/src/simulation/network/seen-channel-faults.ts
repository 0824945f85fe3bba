import type { Micros, NodeId } from '@quorate/protocol-api'
import type { DeclaredFault } from '@quorate/protocol-api/system-model/declared-faults'

/** Finds out what the network does to the messages between nodes. A calm network does none of it, and is not watched. */
export class SeenChannelFaults {
  readonly #nodes: number
  readonly #boundMicros: Micros
  /** The earliest time at which each fault takes effect. The run may end before that. */
  readonly #dueMicros = new Map<DeclaredFault, Micros>()
  /** The latest arrival on each link. */
  readonly #latestMicros = new Map<number, Micros>()

  /** @param boundMicros a message that takes this long counts as a `delay` */
  constructor(nodes: number, boundMicros: Micros) {
    this.#nodes = nodes
    this.#boundMicros = boundMicros
  }

  /** Called with the outcome of `Network.plan`. */
  planned(from: NodeId, to: NodeId, leaves: Micros, copies: number, arrivals: Float64Array): void {
    if (copies === 0) return this.#note('loss', leaves)
    const link = from * this.#nodes + to
    const arrival = arrivals[0] as number
    const latest = this.#latestMicros.get(link) ?? 0
    if (arrival < latest) this.#note('reordering', latest)
    else this.#latestMicros.set(link, arrival)
    if (copies > 1) this.#note('duplication', arrivals[1] as number)
    if (arrival - leaves >= this.#boundMicros) this.#note('delay', arrival)
  }

  /** The faults that have taken effect by this time. */
  until(nowMicros: Micros): DeclaredFault[] {
    return [...this.#dueMicros].flatMap(([fault, micros]) => (micros <= nowMicros ? [fault] : []))
  }

  #note(fault: DeclaredFault, micros: Micros): void {
    if (micros < (this.#dueMicros.get(fault) ?? Number.POSITIVE_INFINITY))
      this.#dueMicros.set(fault, micros)
  }
}
