import { bytes, flag, int64, message, nested, text } from '@quorate/state-machines/etcd'
import { block } from './chain-status.ts'

/**
 * Gives a transaction to a node of a chain. It is a long poll: the node answers within `submitPollMs`, and the
 * client repeats the call until it has its receipt. A chain knows a transaction by its bytes, so the call is idempotent.
 */
export const submitMethod = '/quorate.Chain/Submit'

/** It is below the client's timeout for one attempt, so that the client can tell a slow chain from a hung node. */
export const submitPollMs = 1_000

export const submitRequest = message({
  transaction: bytes(1),
  awaitsFinal: flag(2),
  /** Without it, a node of 0.8 answers with an error in place of `refusal`. */
  readsRefusal: flag(3),
})

export const submitResponse = message({
  /** Absent while no block of the node's active chain has the transaction. */
  block: nested(1, block),
  isFinal: flag(2),
  /** The chain's target time between blocks; 0 if it declares none. */
  intervalMs: int64(3),
  // Only a chain with a state sets the remaining fields.
  /** Why the chain's rules refuse the transaction. */
  refusal: text(4),
  /** A block that had the transaction until a reorg undid it. */
  undoneBlock: nested(5, block),
  /** Whether the node had the transaction before this call. */
  wasKnown: flag(6),
})
