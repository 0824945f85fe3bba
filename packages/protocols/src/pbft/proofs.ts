/** Signatures and quorum certificates, with which a replica proves its claims to others (§4.3, §4.4). */

import { encode, type NodeId, type Signature } from '@quorate/protocol-api'
import {
  type CommittedCertificate,
  type NewView,
  type PrePrepare,
  PreparedCertificate,
  StableCertificate,
  Statement,
  type Vote,
} from './pbft.messages.ts'
import type { Pbft } from './pbft.ts'

export function isSigned(
  { host }: Pbft,
  by: NodeId,
  statement: Statement,
  signature: Signature,
): boolean {
  if (by >= host.nodes.length) return false
  return host.verify(by, encode(Statement, statement), signature)
}

export function isPrePrepareSigned(replica: Pbft, prePrepare: PrePrepare): boolean {
  const { view, sequence, digest, signature } = prePrepare
  const statement = { kind: 'prePrepare', view, sequence, digest } as const
  return isSigned(replica, replica.primaryOf(view), statement, signature)
}

export function isNewViewSigned(replica: Pbft, newView: NewView): boolean {
  const { view, viewChanges, prePrepares, signature } = newView
  const statement = { kind: 'newView', view, viewChanges, prePrepares } as const
  return isSigned(replica, replica.primaryOf(view), statement, signature)
}

/** Have `needed` different replicas, and no more, signed this? */
function areSigned(
  replica: Pbft,
  votes: readonly Vote[],
  needed: number,
  statement: Statement,
): boolean {
  if (votes.length !== needed) return false
  let last = -1
  for (const { replica: by, signature } of votes) {
    if (by <= last || !isSigned(replica, by, statement, signature)) return false
    last = by
  }
  return true
}

/** prepared(m, v, n), shown by another replica: the pre-prepare, and prepares of 2f backups. */
export function isPreparedProof(replica: Pbft, certificate: PreparedCertificate): boolean {
  const { prePrepare, prepares } = certificate
  const { view, sequence, digest } = prePrepare
  // A signature need not be verified again, but only if it is identical to the byte. All replicas must agree
  // on whether a proof is valid, or a Byzantine replica could make some of them reject a new view.
  const own = replica.log.get(sequence)?.prepared
  if (own !== undefined && PreparedCertificate.equal(own, certificate)) return true
  if (prepares.some((vote) => vote.replica === replica.primaryOf(view))) return false
  if (!isPrePrepareSigned(replica, prePrepare)) return false
  const statement = { kind: 'prepare', view, sequence, digest } as const
  return areSigned(replica, prepares, replica.preparesNeeded, statement)
}

export function isCommittedProof(replica: Pbft, certificate: CommittedCertificate): boolean {
  const { view, sequence, digest, commits } = certificate
  const statement = { kind: 'commit', view, sequence, digest } as const
  return areSigned(replica, commits, replica.quorum, statement)
}

export function isStableProof(replica: Pbft, certificate: StableCertificate): boolean {
  const { sequence, digest, checkpoints } = certificate
  const { stable, stableQuorum } = replica
  if (stable !== undefined && StableCertificate.equal(stable, certificate)) return true
  return areSigned(replica, checkpoints, stableQuorum, { kind: 'checkpoint', sequence, digest })
}
