import {
  bytes,
  clientSigner,
  type Host,
  type Infer,
  natural,
  shared,
  signedRequest,
} from '@quorate/protocol-api'

/** A request signed by its client, so that no node can forge one. */
export const Request = shared('Request', {
  client: natural,
  sequence: natural,
  body: bytes,
  signature: bytes,
})
export type Request = Infer<typeof Request>

/** Verifies the client's signature. */
export function isSignedByClient(
  host: Pick<Host<unknown, unknown, string>, 'verify'>,
  request: Request,
): boolean {
  const { client, body, signature } = request
  return host.verify(clientSigner(client), signedRequest(request, body), signature)
}
