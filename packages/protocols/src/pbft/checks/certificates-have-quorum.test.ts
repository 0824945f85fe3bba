import type { Moment } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { PrePrepare, PreparedCertificate, ViewChange } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'
import { CertificatesHaveQuorum } from './certificates-have-quorum.ts'

/** What the checker says of a replica that holds a view change with these prepares for view 0. */
function violationWith(signers: readonly number[]): string | undefined {
  const signature = new Uint8Array(0)
  const certificate = PreparedCertificate({
    prePrepare: PrePrepare({ view: 0, sequence: 1, digest: new Uint8Array(32), signature }),
    prepares: signers.map((replica) => ({ replica, signature })),
  })
  const viewChange = ViewChange({
    view: 1,
    replica: 0,
    stable: undefined,
    prepared: [certificate],
    signature,
  })
  const checker = new CertificatesHaveQuorum(4)
  checker.stepped(1, { viewChanges: [viewChange] } as Pbft, { event: 7 } as Moment)
  return checker.violation?.message
}

test('a replica must not accept a view change whose proof counts the primary twice', () => {
  expect(violationWith([1, 2])).toBeUndefined()
  expect(violationWith([0, 2])).toBe(
    'node 1 accepts a prepared batch that only 2 of 4 replicas have signed',
  )
})
