import type { NodeId } from '@quorate/protocol-api/contract/identity'

/** Receives each transition from the state being expanded. */
export interface Visitor {
  /**
   * @param next the id of the successor; may be −1 if it is not new
   * @param added whether the successor is new
   */
  reached(next: number, added: boolean): void
  /** The protocol threw, so the transition has no successor. */
  threw(message: string, node: NodeId): void
}
