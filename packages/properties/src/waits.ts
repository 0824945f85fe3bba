import type { Micros, NodeId, RequestId } from '@quorate/protocol-api'

/** The latest request of a client that waits, so that the report of a stall can name it. */
export interface LastRequest {
  readonly request: RequestId
  /** In words: `put k0 = v5`. */
  readonly command: string
  /** When the client first sent it. */
  readonly calledMicros: Micros
  /** The node that it first went to. Undefined if it went to all. */
  readonly node: NodeId | undefined
}

/** Measures how long each of several parties waits, for liveness. Only the time after `restart` counts. */
export class Waits {
  /** By party: when its wait began. Infinite if it is not waiting. */
  readonly sinceMicros: Float64Array
  /** The number of waits that have ended. */
  ended = 0
  /** When the first of them ended. */
  firstEndMicros = Number.POSITIVE_INFINITY
  /** The longest of them. */
  maxMicros = 0
  /** The longest of those that also began after `restart`, and so include no recovery from a fault. */
  maxUndisturbedMicros = 0
  #fromMicros = Number.POSITIVE_INFINITY

  constructor(parties: number) {
    this.sinceMicros = new Float64Array(parties).fill(Number.POSITIVE_INFINITY)
  }

  restart(nowMicros: Micros): void {
    this.#fromMicros = nowMicros
    this.firstEndMicros = Number.POSITIVE_INFINITY
    this.ended = this.maxMicros = this.maxUndisturbedMicros = 0
  }

  /** A party that is waiting already goes on with its wait. */
  begin(party: number, nowMicros: Micros): void {
    if (nowMicros < (this.sinceMicros[party] as Micros)) this.sinceMicros[party] = nowMicros
  }

  /** @internal The party stops waiting, although it has had no answer. */
  cancel(party: number): void {
    this.sinceMicros[party] = Number.POSITIVE_INFINITY
  }

  end(party: number, nowMicros: Micros): void {
    const sinceMicros = this.sinceMicros[party] as Micros
    const micros = nowMicros - Math.max(sinceMicros, this.#fromMicros)
    this.sinceMicros[party] = Number.POSITIVE_INFINITY
    if (this.ended++ === 0) this.firstEndMicros = nowMicros
    if (micros > this.maxMicros) this.maxMicros = micros
    if (micros > this.maxUndisturbedMicros && sinceMicros >= this.#fromMicros)
      this.maxUndisturbedMicros = micros
  }
}
