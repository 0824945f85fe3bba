import type { NodeId, RequestId } from './identity.ts'
import { bytes, encode, natural, struct } from './schema/index.ts'

/** The identity under which a client signs: a number below zero, which no node has. */
export function clientSigner(client: number): NodeId {
  return -1 - client
}

const SignedRequest = struct({ client: natural, sequence: natural, body: bytes })

/**
 * Returns the bytes that a client signs: the request id and the request. This prevents another request from
 * being submitted under that id.
 */
export function signedRequest({ client, sequence }: RequestId, body: Uint8Array): Uint8Array {
  return encode(SignedRequest, { client, sequence, body })
}
