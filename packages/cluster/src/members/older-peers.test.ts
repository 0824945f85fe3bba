// Versions up to 0.7.0 tell our refusals apart by their words, so rewording one would change what those nodes do.
import { KnownMembers } from '@quorate/core/members/known-members'
import type { MemberIdentity } from '@quorate/core/members/member-identity'
import { expect, test } from 'vitest'
import { kindOfOlderRefusal } from '../network/older-refusals.ts'
import { MembershipError, membershipReasons, unlistedAddressRefusal } from './membership.ts'

test.for([
  unlistedAddressRefusal('127.0.0.1:2380'),
  ...membershipReasons.map((reason) => new MembershipError(reason)),
])('an older peer knows the kind of the refusal $message', ({ kind, message }) => {
  expect(kindOfOlderRefusal(message)).toBe(kind)
})

function identityOf(self: number, directoryIds: readonly string[], backup = ''): MemberIdentity {
  const entries = directoryIds.map((_, node) => {
    const address = `127.0.0.1:${2380 + node}`
    return { node, address, firstAddress: address, role: 'voter' as const, hasJoined: true }
  })
  const nodes = entries.length
  return {
    self,
    initialCluster: { protocol: 'raft', cluster: '', nodes, voters: nodes, learners: 0, backup },
    table: { version: 0, nextNode: nodes, entries },
    directories: directoryIds.map((id, node) => ({ node, id })),
  }
}

test.for([
  ['it has lost its data', identityOf(1, ['earlier', 'b', 'c'])],
  ['a third node has lost its data', identityOf(1, ['a', 'b', 'later'])],
  ['they began with different backups', identityOf(1, ['a', 'b', 'c'], 'backup')],
] as const)(
  'an older peer suspects another cluster if a node refuses it because %s',
  ([, peer]) => {
    const events = { changed() {}, evicted() {}, hasData: () => true }
    const known = new KnownMembers(identityOf(0, ['a', 'b', 'c']), events, () => 'new')
    expect(kindOfOlderRefusal(known.checkPeer(1, peer, true) ?? '')).toBe('other cluster')
  },
)
