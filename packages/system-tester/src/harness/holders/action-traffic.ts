import type { Micros } from '@quorate/protocol-api'
import type { Moment } from './holder-records.ts'

/** A host needs a moment to handle a reply, and the replies to its other traffic, such as renewals, may come meanwhile. */
const handlingMicros = 10_000

/**
 * The data that a host has exchanged while one of its actions was under way. The harness cannot tell which of that data
 * belongs to the action, but it can bound the time of the action's effect.
 */
export class ActionTraffic {
  readonly #requests: { readonly peer: string; readonly moment: Moment }[] = []
  /** Each with the request that it probably answers. */
  readonly #replies: { readonly request: Moment; readonly micros: Micros }[] = []

  /** A partition can hold back a write that was sent in time. No action has an effect before this arrival. */
  get firstRequest(): Moment | undefined {
    return this.#requests[0]?.moment
  }

  /** The arrival of the request whose reply has ended the action. Of several candidates, this is the earliest. */
  get lastRequest(): Moment | undefined {
    const sinceMicros = (this.#replies.at(-1)?.micros ?? 0) - handlingMicros
    const recent = this.#replies.filter(({ micros }) => micros >= sinceMicros)
    return recent
      .map(({ request }) => request)
      .sort((one, other) => one.position - other.position)[0]
  }

  requestArrived(peer: string, moment: Moment): void {
    this.#requests.push({ peer, moment })
  }

  replyArrived(peer: string, sentMicros: Micros, nowMicros: Micros): void {
    const request = this.#requests.findLast(
      (one) => one.peer === peer && one.moment.micros <= sentMicros,
    )
    if (request) this.#replies.push({ request: request.moment, micros: nowMicros })
  }
}
