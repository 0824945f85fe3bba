import { PairTable } from '../tables/pair-table.ts'
import { withRoom } from '../tables/with-room.ts'
import type { Inboxes } from './inboxes.ts'

/**
 * Interns the actor states of one slot. An actor state is a node's local state together with its inbox. It determines
 * nearly everything that can happen to the node. Most worlds have far fewer of them than global states.
 */
export class ActorStates {
  count = 0
  readonly #inboxes: Inboxes
  #ids = new PairTable()
  /** By id: the local state and the inbox. */
  #parts: Int32Array = new Int32Array(64)

  constructor(inboxes: Inboxes) {
    this.#inboxes = inboxes
  }

  get bytes(): number {
    return this.#ids.bytes + this.#parts.byteLength
  }

  clear(): void {
    this.count = 0
    this.#ids = new PairTable()
  }

  intern(local: number, inbox: number): number {
    const known = this.#ids.get(local, inbox)
    return known >= 0 ? known : this.#add(local, inbox)
  }

  localOf(actor: number): number {
    return this.#parts[2 * actor] as number
  }

  inboxOf(actor: number): number {
    return this.#parts[2 * actor + 1] as number
  }

  /** The envelopes in the inbox, sorted by link. */
  envelopesOf(actor: number): Int32Array {
    return this.#inboxes.envelopesOf(this.inboxOf(actor))
  }

  /** The actor state after an envelope was sent to it. */
  withEnvelope(actor: number, envelope: number): number {
    const inbox = this.#inboxes.afterArrival(this.inboxOf(actor), envelope)
    return this.intern(this.localOf(actor), inbox)
  }

  #add(local: number, inbox: number): number {
    const actor = this.count
    this.count += 1
    this.#parts = withRoom(this.#parts, 2 * this.count)
    this.#parts[2 * actor] = local
    this.#parts[2 * actor + 1] = inbox
    return this.#ids.add(local, inbox, actor)
  }
}
