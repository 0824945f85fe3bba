import { isByzantineQuorum } from '@quorate/properties/byzantine-quorum'
import type { Checker, Invariant, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { HotStuffRecord, Signatures } from '../hotstuff.messages.ts'
import type { HotStuff } from '../hotstuff.ts'

const property = 'certificates have a quorum'

function defectInRecord(record: HotStuffRecord, nodes: number): string | undefined {
  switch (record.kind) {
    case 'block':
      return defectIn(record.block.justify.view, record.block.justify.votes, nodes)
    case 'lock':
      return defectIn(record.certificate.view, record.certificate.votes, nodes)
    case 'timeout':
      return defectIn(record.certificate.view, record.certificate.signatures, nodes)
    case 'checkpoint':
      return defectIn(record.checkpoint.view, record.checkpoint.votes, nodes)
    case 'vote':
      return undefined
  }
}

/**
 * Describes a certificate's defect, if any. It has its own quorum formula, because the protocol's may be the
 * bug. The certificate of view 0 has no signatures.
 */
function defectIn(view: number, signatures: Signatures, nodes: number): string | undefined {
  if (view === 0) return undefined
  let signers = 0
  let last = -1
  for (let i = 0; i < signatures.length; i += 1) {
    const { node } = signatures[i] as Signatures[number]
    // Signers must be in ascending order, so that none counts twice.
    if (node > last) signers += 1
    last = Math.max(last, node)
  }
  if (isByzantineQuorum(signers, nodes)) return undefined
  return `relies on a certificate of view ${view} that only ${signers} of ${nodes} nodes have signed`
}

/**
 * A correct node accepts only what a quorum has signed: any two quorums share a correct node (paper, lemma
 * 1).
 */
export class CertificatesHaveQuorum implements Checker<HotStuff> {
  readonly property = property
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly nodes: number

  constructor(nodes: number) {
    this.nodes = nodes
  }

  recorded(node: NodeId, record: unknown, { event }: Moment): void {
    if (this.violation !== undefined) return
    const defect = defectInRecord(record as HotStuffRecord, this.nodes)
    if (defect === undefined) return
    this.violation = { property, message: `node ${node} ${defect}`, nodes: [node], events: [event] }
  }
}

/** The same property as an invariant, for the model checker. */
export const certificatesHaveQuorum: Invariant<HotStuff> = {
  property,
  broken(nodes) {
    for (const [id, { genericQC, lockedQC, timeoutCertificate, checkpoint, host }] of nodes) {
      const { length } = host.nodes
      const defect =
        defectIn(genericQC.view, genericQC.votes, length) ??
        defectIn(lockedQC.view, lockedQC.votes, length) ??
        defectIn(checkpoint.view, checkpoint.votes, length) ??
        (timeoutCertificate &&
          defectIn(timeoutCertificate.view, timeoutCertificate.signatures, length))
      if (defect !== undefined) return { nodes: [id], message: `node ${id} ${defect}` }
    }
    return undefined
  },
}
