import type { NodeId } from '../../model/identity.ts'

/** Knows which deliveries lead to a state that the search reaches in another way. */
export interface Commuting {
  /**
   * A new state was reached by a step of the node or copy at `place`.
   * @param traces 1 if the step may change the history, else 0
   * @param received the envelope that the step received, or −1; 0 if no node took a step
   * @param leastSent the least envelope that it sent, if any; `greatestSent` likewise
   */
  add(
    place: number,
    traces: number,
    received: number,
    leastSent?: number,
    greatestSent?: number,
  ): void
  /** For a delivery to the node or copy at `place`. */
  leadsToKnown(place: number, traces: number, envelope: number): boolean
}

/** Is told of each transition from a state that is expanded. */
export interface Visitor {
  /** Given by a search that needs only the places of new states. */
  readonly commuting?: Commuting | undefined
  /**
   * @param next the place of the state that it leads to; may be −1 if that is not new
   * @param added whether that state is new
   */
  reached(next: number, added: boolean): void
  /** The protocol threw, so that the transition leads nowhere. */
  threw(message: string, node: NodeId): void
}
