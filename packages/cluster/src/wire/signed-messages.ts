import { hash } from 'node:crypto'
import { bytes, type Infer, natural, struct, text, union } from '@quorate/core/model'

/** The only method by which clients reach the store of a Byzantine cluster. */
export const signedMethod = '/quorate.Signed/Request'

/** Blocks are limited by their number of requests, 256 by default, and must fit into one message between nodes. */
export const maxSignedBytes = 64 << 10

export const SignedCall = struct({
  client: natural,
  sequence: natural,
  body: bytes,
  signature: bytes,
})
export type SignedCall = Infer<typeof SignedCall>

/** The outcome of a request. It is identical on all honest nodes, so the client can compare the bytes. */
export const RequestOutcome = union({ done: { result: bytes }, refused: { reason: text } })
export type RequestOutcome = Infer<typeof RequestOutcome>

export const SignedReply = struct({ verdict: bytes, signature: bytes })

export const unknownClient = "the client's key is not in the nodes' client-keys"

/** The bytes that a node signs for a reply. The label separates this domain from the protocol's own signatures. */
export function replyStatement(call: Uint8Array, verdict: Uint8Array): Uint8Array {
  return Buffer.from(`quorate reply ${hash('sha256', call)} ${hash('sha256', verdict)}`)
}
