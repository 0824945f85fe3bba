import type { NodeId } from '@quorate/protocol-api/contract/identity'

/** Knows which deliveries lead to a state that the search reaches in another way. */
export interface Commuting {
  /**
   * Records that a step of the node in `slot` reached a new state.
   * @param visible 1 if the step may change the history, else 0
   * @param received the envelope that the step received, or −1; 0 if no node took a step
   * @param leastSent the least envelope that it sent, if any; `greatestSent` likewise
   */
  add(
    slot: number,
    visible: number,
    received: number,
    leastSent?: number,
    greatestSent?: number,
  ): void
  /** For a delivery to the node in `slot`. */
  leadsToKnown(slot: number, visible: number, envelope: number): boolean
}

/** Receives each transition from the state being expanded. */
export interface Visitor {
  /** Provided by a search that needs only the ids of new states. */
  readonly commuting?: Commuting | undefined
  /**
   * @param next the id of the successor; may be −1 if it is not new
   * @param added whether the successor is new
   */
  reached(next: number, added: boolean): void
  /** The protocol threw, so the transition has no successor. */
  threw(message: string, node: NodeId): void
}
