import type { NodeId } from './identity.ts'

/** A node's result in one round of the lottery. */
interface Ticket {
  /** Uniform in [0, 1). A protocol compares it with a threshold: the lower values win. */
  readonly value: number
  /** Convinces other nodes of the value. */
  readonly proof: Uint8Array
}

/**
 * A verifiable random function (VRF) of each node. A node has exactly one value for each seed and round. No
 * other node can predict that value, but every node can verify it.
 */
export interface VerifiableLottery {
  draw(seed: Uint8Array, round: number): Ticket
  /** @returns the node's value, or undefined if the proof is not valid */
  verify(node: NodeId, seed: Uint8Array, round: number, proof: Uint8Array): number | undefined
}

/**
 * Returns the host's lottery: a verifiable random function (VRF) for each node, with which a protocol can choose its
 * leaders.
 * @throws Error if the host has no lottery
 */
export function lotteryOf(host: { readonly lottery?: VerifiableLottery }): VerifiableLottery {
  const { lottery } = host
  if (lottery) return lottery
  throw new Error('only the simulator and the model checker have a verifiable lottery')
}
