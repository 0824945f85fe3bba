import { isByzantineQuorum } from '@quorate/properties/byzantine-quorum'
import type { Checker, Invariant, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Certificate, TendermintRecord } from '../tendermint.messages.ts'
import type { Tendermint } from '../tendermint.ts'

const property = 'certificates have a quorum'

function certificateIn(record: TendermintRecord): Certificate | undefined {
  switch (record.kind) {
    case 'lock':
    case 'valid':
      return record.polka
    case 'commit':
    case 'install':
      return record.commit.certificate
    default:
      return undefined
  }
}

/**
 * Describes a certificate's defect, if any. It has its own quorum formula, because the protocol's may be the
 * bug.
 */
function defectIn(
  { type, height, round, signatures }: Certificate,
  validators: number,
  heaviestWeight: number,
): string | undefined {
  const all = validators - 1 + heaviestWeight
  let power = 0
  let last = -1
  for (const { voter } of signatures) {
    // Signers must be in ascending order, so that none counts twice.
    if (voter > last) power += voter === 0 ? heaviestWeight : 1
    last = Math.max(last, voter)
  }
  if (isByzantineQuorum(power, all)) return undefined
  return `relies on ${type}s of height ${height}, round ${round}, that carry only ${power} of ${all} votes`
}

/** A correct validator locks and decides only by a quorum of votes: any two quorums share a correct voter. */
export class CertificatesHaveQuorum implements Checker<Tendermint> {
  readonly property = property
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly validators: number
  private readonly heaviestWeight: number

  constructor(validators: number, heaviestWeight: number) {
    this.validators = validators
    this.heaviestWeight = heaviestWeight
  }

  recorded(node: NodeId, record: unknown, { event }: Moment): void {
    const certificate = this.violation ? undefined : certificateIn(record as TendermintRecord)
    const defect = certificate && defectIn(certificate, this.validators, this.heaviestWeight)
    if (defect === undefined) return
    this.violation = { property, message: `node ${node} ${defect}`, nodes: [node], events: [event] }
  }
}

/** The same property as an invariant, for the model checker. */
export const certificatesHaveQuorum: Invariant<Tendermint> = {
  property,
  broken(nodes) {
    for (const [id, { validPolka, commits, host, parameters }] of nodes) {
      const { heaviestWeight } = parameters
      let defect = validPolka && defectIn(validPolka, host.nodes.length, heaviestWeight)
      for (const { certificate } of commits) {
        defect ??= defectIn(certificate, host.nodes.length, heaviestWeight)
      }
      if (defect !== undefined) return { nodes: [id], message: `node ${id} ${defect}` }
    }
    return undefined
  },
}
