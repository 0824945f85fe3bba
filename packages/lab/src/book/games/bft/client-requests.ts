import { clientSigner, encode, signedRequest, text } from '@quorate/protocol-api'
import type { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { Request } from '@quorate/state-machines/signed-request'
import { type Value, values } from '../../kit/values.ts'

/** The only request of a client. A Byzantine node can pass it on, but cannot forge it. */
export function requestOf(signatures: IdealSignatures, client: number, command: string): Request {
  const id = { client, sequence: 1 }
  const body = encode(text, command)
  const signature = signatures.sign(clientSigner(client), signedRequest(id, body))
  return Request({ ...id, body, signature })
}

export function requestFor(signatures: IdealSignatures, value: Value): Request {
  return requestOf(signatures, values.indexOf(value), value)
}
