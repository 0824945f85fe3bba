import type { Micros, NodeId } from './identity.ts'

/**
 * The Byzantine nodes as one adversary, with the powers that papers usually assume. The adversary controls all
 * Byzantine nodes and the timing of their messages, and it sees everything. However, it cannot sign for a correct node.
 */
export interface Coalition<Message, Node> {
  /** The nodes that have become Byzantine so far, in ascending order. */
  readonly members: readonly NodeId[]
  /** Memory that all members share. It survives their crashes. */
  readonly memory: Map<string, unknown>
  /** Returns the current state of any node, or undefined while that node is down. Do not modify the state. */
  observe(node: NodeId): Node | undefined
  /**
   * Sends a message that arrives exactly `delayMicros` later. The message does not wait for the disk, and no partition
   * or loss affects it.
   */
  deliverAfter(to: NodeId, message: Message, delayMicros: Micros): void
  /** @throws RangeError if the signer is not a member */
  signAs(member: NodeId, bytes: Uint8Array): Uint8Array
}

/**
 * Returns an attacker's coalition. Call it as `coalitionOf<Message, Node>(this.host)`.
 * @throws Error if the host is not the simulator. The model checker has no coalition, because it treats each step as a
 * function of one node's state. It explores all delivery times anyway.
 */
export function coalitionOf<Message, Node = unknown>(host: object): Coalition<Message, Node> {
  const { coalition } = host as { readonly coalition?: Coalition<Message, Node> }
  if (coalition) return coalition
  throw new Error('only a Byzantine node in the simulator has a coalition')
}
