import { hash } from 'node:crypto'
import { bytes, type Infer, natural, struct, text, union } from '@quorate/protocol-api'
import { calls } from '@quorate/state-machines/etcd'

/** Submits a signed request to the store of a Byzantine cluster, and returns the node's signed reply. */
export const signedMethod = '/quorate.Signed/Request'

/**
 * The same, for a request that the client has submitted to another node. If the protocol's clients ask one node,
 * this node only reports the outcome. If they ask all, it submits the request too, so clients need not know which.
 */
export const awaitMethod = '/quorate.Signed/Await'

/** Blocks are limited by their number of requests, 256 by default, and must fit into one message between nodes. */
export const maxSignedBytes = 64 << 10

export const SignedCall = struct({
  client: natural,
  sequence: natural,
  body: bytes,
  signature: bytes,
})
export type SignedCall = Infer<typeof SignedCall>

/** The command that opens a session: it revokes lease 0, which never exists, so it changes nothing. */
export const openingCommand = Uint8Array.of(calls.leaseRevoke)

/** The outcome of a request. Except for `opened`, it is identical on all honest nodes, so the client can compare the bytes. */
export const RequestOutcome = union({
  done: { result: bytes },
  refused: { reason: text },
  /** The node has run `openingCommand`. */
  opened: { appliedIndex: natural },
})
export type RequestOutcome = Infer<typeof RequestOutcome>

export const SignedReply = struct({ verdict: bytes, signature: bytes })

export const unknownClient = "the client's key is not in the nodes' client-keys"

/** The bytes that a node signs for a reply. The label separates this domain from the protocol's own signatures. */
export function replyStatement(call: Uint8Array, verdict: Uint8Array): Uint8Array {
  return Buffer.from(`quorate reply ${hash('sha256', call)} ${hash('sha256', verdict)}`)
}
