import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { ReportedHolder } from './holder-records.ts'
import type { Stalls } from './stalls.ts'

/** A host may need this many messages in a row to learn its grant and its token. */
const messagesPerGrant = 4
/** Libraries back off for many seconds even after a short fault, and a watch may deliver an old grant only then. */
const backoffMicros = 30 * microsPerSecond

/** A grant is later than all grants that were reported before `position`. */
interface GrantBound {
  readonly position: number
  /** A sentence that says why. */
  readonly proof: string
}

/**
 * Tells which grants certainly came before another. The order of the reports is not enough, because a correct host that
 * is paused or cut off reports its grant after its successor has. The time at which the grant's message was sent is not
 * enough either, because a watch that reconnects gets a new message about an old grant.
 */
export class GrantOrder {
  readonly #stalls: Stalls
  readonly #leaseMicros: Micros
  /** When data last arrived so late that a few such messages would outlast a lease. */
  #slowDataMicros: Micros = Number.NEGATIVE_INFINITY
  /** By host: the position at which its previous process ended. */
  readonly #crashes = new Map<string, number>()

  constructor(stalls: Stalls, leaseMicros: Micros) {
    this.#stalls = stalls
    this.#leaseMicros = leaseMicros
  }

  dataArrived(sentMicros: Micros, nowMicros: Micros): void {
    if (messagesPerGrant * (nowMicros - sentMicros) >= this.#leaseMicros)
      this.#slowDataMicros = nowMicros
  }

  crashed(host: string, position: number): void {
    this.#crashes.set(host, position)
  }

  /**
   * The bound on a grant that is being reported now, if there is one.
   * @param isRepeated whether its host has reported the same token before
   * @param isUndisturbed whether the run has no faults, and no process has exited yet
   */
  boundOf(
    { host, acquired }: ReportedHolder,
    isRepeated: boolean,
    isUndisturbed: boolean,
  ): GrantBound | undefined {
    const faultMicros = isUndisturbed ? Number.NEGATIVE_INFINITY : this.#stalls.disturbedUntil(host)
    const disturbedMicros = Math.max(this.#slowDataMicros, faultMicros)
    // A later grant can overtake this one only if this report is a whole lease late.
    if (acquired.micros > disturbedMicros + backoffMicros + this.#leaseMicros)
      return { position: acquired.position, proof: 'No fault can have delayed the later report' }
    const position = isRepeated ? undefined : this.#crashes.get(host)
    if (position === undefined) return undefined
    return { position, proof: `The process of ${host} had started only after that` }
  }
}
