import { randomInt } from 'node:crypto'
import { mixNumber, type Outcome, type RequestId } from '@quorate/protocol-api'

type Answer = (outcome: Outcome) => void

interface Waiting {
  readonly request: RequestId
  readonly answer: Answer
}

/**
 * The reply callbacks of pending requests. They are keyed by a hash of the request id, which is cheaper
 * than a string key.
 */
export class PendingReplies {
  readonly #byHash = new Map<number, Waiting[]>()
  readonly #seed = randomInt(2 ** 30)

  /** Replaces any earlier callback for the same request. */
  set(request: RequestId, answer: Answer): void {
    const hash = this.#hashOf(request)
    const others = this.#byHash.get(hash)?.filter((one) => !isSame(one.request, request))
    this.#byHash.set(hash, others ? [...others, { request, answer }] : [{ request, answer }])
  }

  /**
   * Removes a callback and returns it.
   * @param only if given, any other callback is left in place
   */
  take(request: RequestId, only?: Answer): Answer | undefined {
    const hash = this.#hashOf(request)
    const all = this.#byHash.get(hash) ?? []
    const found = all.find((one) => isSame(one.request, request))
    if (found === undefined || (only !== undefined && only !== found.answer)) return undefined
    if (all.length === 1) this.#byHash.delete(hash)
    else all.splice(all.indexOf(found), 1)
    return found.answer
  }

  clear(): void {
    this.#byHash.clear()
  }

  #hashOf({ client, sequence }: RequestId): number {
    return mixNumber(mixNumber(this.#seed, client), sequence) >>> 12
  }
}

function isSame(one: RequestId, other: RequestId): boolean {
  return one.client === other.client && one.sequence === other.sequence
}
