import type { Links } from '../node/links.ts'
import { PairTable } from '../tables/pair-table.ts'
import { VectorTable } from '../tables/vector-table.ts'

/** The id of the inbox without envelopes. */
export const emptyInbox = 0

/** The changes of an inbox. Each concerns one envelope. */
const arrival = 0
/** The oldest envelope of a link is delivered or lost. A set network keeps it. */
export const removal = 1
/** The oldest envelope of a link is duplicated. */
export const duplication = 2
/** The newest envelope of a link is lost with its sender. */
export const withdrawal = 3

/** Interns inboxes. An inbox is the list of the envelopes in flight to one slot, sorted by link (`Links`). */
export class Inboxes {
  readonly #links: Links
  readonly #isSet: boolean
  #table = new VectorTable()
  #arrivals = new PairTable()

  /** @param isSet whether the network is a set, which holds an envelope once and for ever */
  constructor(links: Links, isSet: boolean) {
    this.#links = links
    this.#isSet = isSet
    this.intern([])
  }

  get bytes(): number {
    return this.#table.bytes + this.#arrivals.bytes
  }

  /** Forgets all inboxes. The arrays that `envelopesOf` has returned stay as they are. */
  clear(): void {
    this.#table = new VectorTable()
    this.forgetArrivals()
    this.intern([])
  }

  forgetArrivals(): void {
    this.#arrivals = new PairTable()
  }

  /** @param envelopes sorted by link */
  intern(envelopes: ArrayLike<number>): number {
    this.#table.reserve(envelopes.length).set(envelopes, this.#table.end)
    return this.#table.enter(envelopes.length)
  }

  envelopesOf(inbox: number): Int32Array {
    const table = this.#table
    return table.wordsOf(inbox).subarray(table.start(inbox), table.stop(inbox))
  }

  /** Cached, since a search asks for it whenever a message is sent. The lists of moves cache the other changes. */
  afterArrival(inbox: number, envelope: number): number {
    const known = this.#arrivals.get(inbox, envelope)
    return known >= 0
      ? known
      : this.#arrivals.add(inbox, envelope, this.after(inbox, arrival, envelope))
  }

  /** The inbox after a change. */
  after(inbox: number, change: number, envelope: number): number {
    const before = this.envelopesOf(inbox)
    if (this.#isSet && change !== withdrawal && before.includes(envelope)) return inbox
    const at = this.#positionOf(before, change, envelope)
    const isAdded = change === arrival || change === duplication
    const table = this.#table
    const words = table.reserve(before.length + 1)
    let end = table.end
    for (let i = 0; i < at; i += 1) words[end++] = before[i] as number
    if (isAdded) words[end++] = envelope
    for (let i = isAdded ? at : at + 1; i < before.length; i += 1)
      words[end++] = before[i] as number
    return table.enter(end - table.end)
  }

  #positionOf(envelopes: Int32Array, change: number, envelope: number): number {
    if (change === withdrawal) return envelopes.lastIndexOf(envelope)
    if (change !== arrival) return envelopes.indexOf(envelope)
    const link = this.#links.of(envelope)
    let at = envelopes.length
    while (at > 0 && this.#links.of(envelopes[at - 1] as number) > link) at -= 1
    return at
  }
}
