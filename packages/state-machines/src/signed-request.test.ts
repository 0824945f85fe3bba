import { Random } from '@quorate/primitives/random'
import { clientSigner, type NodeId, type Signature, signedRequest } from '@quorate/protocol-api'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isSignedByClient, Request } from './signed-request.ts'

const signatures = new IdealSignatures(new Random(1))
const host = {
  verify: (signer: NodeId, signed: Uint8Array, signature: Signature) =>
    signatures.verify(signer, signed, signature),
}

const content = fc.record({
  client: fc.nat(3),
  sequence: fc.nat(3),
  body: fc.uint8Array({ maxLength: 2 }),
})

describe('a signed request', () => {
  test('is valid only for its own client, number and body', () => {
    fc.assert(
      fc.property(content, content, (asked, told) => {
        const signature = signatures.sign(
          clientSigner(asked.client),
          signedRequest(asked, asked.body),
        )
        const same = String(Object.values(asked)) === String(Object.values(told))
        expect(isSignedByClient(host, Request({ ...told, signature }))).toBe(same)
        expect(isSignedByClient(host, Request({ ...asked, signature }))).toBe(true)
      }),
    )
  })

  test('is not valid with the signature of a node', () => {
    const request = { client: 0, sequence: 1, body: new Uint8Array(1) }
    const signature = signatures.sign(0, signedRequest(request, request.body))
    expect(isSignedByClient(host, Request({ ...request, signature }))).toBe(false)
  })
})
