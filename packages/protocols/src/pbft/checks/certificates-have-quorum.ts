import { isByzantineQuorum } from '@quorate/properties/byzantine-quorum'
import type { Checker, Invariant, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type {
  NewView,
  PbftRecord,
  PreparedCertificate,
  StableCertificate,
  ViewChange,
  Vote,
} from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'

const property = 'certificates have a quorum'

/**
 * The paper's requirements for each certificate (§4.2 to §4.4). Signers are counted independently of the
 * replicas' code, to catch a replica that counts wrongly. The methods return a description of the defect.
 */
class Signers {
  private readonly nodes: number

  constructor(nodes: number) {
    this.nodes = nodes
  }

  defectIn(record: PbftRecord): string | undefined {
    switch (record.kind) {
      case 'prepared':
        return this.ofPrepared(record.certificate)
      case 'committed':
        return this.of(record.certificate.commits, 'a committed batch')
      case 'stable':
        return this.ofStable(record.certificate)
      case 'newView':
        return this.ofNewView(record.newView)
      default:
        return undefined
    }
  }

  /** Checks the certificates in a replica's current state. */
  defectAt({ log, stable, newView }: Pbft): string | undefined {
    for (const { prepared, committed } of log.values()) {
      const defect =
        (prepared && this.ofPrepared(prepared)) ??
        (committed && this.of(committed.commits, 'a committed batch'))
      if (defect !== undefined) return defect
    }
    return (stable && this.ofStable(stable)) ?? (newView && this.ofNewView(newView))
  }

  private ofPrepared({ prePrepare, prepares }: PreparedCertificate): string | undefined {
    return this.of(prepares, 'a prepared batch', prePrepare.view % this.nodes)
  }

  private ofStable({ checkpoints }: StableCertificate): string | undefined {
    return this.of(checkpoints, 'a checkpoint')
  }

  ofViewChange({ stable, prepared }: ViewChange): string | undefined {
    let defect = stable && this.ofStable(stable)
    for (const certificate of prepared) defect ??= this.ofPrepared(certificate)
    return defect
  }

  /** A new view needs view changes that were made for it, and these need proofs of their claims. */
  private ofNewView({ view, viewChanges }: NewView): string | undefined {
    let leavers = 0
    let last = -1
    for (const viewChange of viewChanges) {
      if (viewChange.view === view && viewChange.replica > last) leavers += 1
      last = viewChange.replica
      const defect = this.ofViewChange(viewChange)
      if (defect !== undefined) return defect
    }
    return this.enough(leavers, 'a change to this view')
  }

  /** @param primary the replica whose pre-prepare counts as its vote, once */
  private of(
    votes: readonly Pick<Vote, 'replica'>[],
    what: string,
    primary?: NodeId,
  ): string | undefined {
    let signers = primary === undefined ? 0 : 1
    let last = -1
    for (let i = 0; i < votes.length; i += 1) {
      const { replica } = votes[i] as Pick<Vote, 'replica'>
      // Signers must be in ascending order, so that none counts twice.
      if (replica <= last || replica === primary) continue
      signers += 1
      last = replica
    }
    return this.enough(signers, what)
  }

  private enough(signers: number, what: string): string | undefined {
    if (isByzantineQuorum(signers, this.nodes)) return undefined
    return `accepts ${what} that only ${signers} of ${this.nodes} replicas have signed`
  }
}

/** A quorum has signed every certificate that a correct replica relies on: any two quorums share a correct one (§4.2). */
export class CertificatesHaveQuorum implements Checker<Pbft> {
  readonly property = property
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly signers: Signers
  /** For each replica, the view changes that it held after its last step. */
  private readonly checked: (ViewChange | undefined)[][] = []

  constructor(nodes: number) {
    this.signers = new Signers(nodes)
  }

  recorded(node: NodeId, record: unknown, { event }: Moment): void {
    this.report(node, this.signers.defectIn(record as PbftRecord), event)
  }

  /** A view change is checked as soon as a replica accepts it, since few of them get into a new view. */
  stepped(node: NodeId, { viewChanges }: Pbft, { event }: Moment): void {
    this.checked[node] ??= []
    const checked = this.checked[node]
    for (let from = 0; from < viewChanges.length; from += 1) {
      const viewChange = viewChanges[from]
      if (viewChange === undefined || viewChange === checked[from]) continue
      checked[from] = viewChange
      this.report(node, this.signers.ofViewChange(viewChange), event)
    }
  }

  private report(node: NodeId, defect: string | undefined, event: number): void {
    if (defect === undefined || this.violation !== undefined) return
    this.violation = { property, message: `node ${node} ${defect}`, nodes: [node], events: [event] }
  }
}

/** The same property as an invariant, for the model checker. */
export const certificatesHaveQuorum: Invariant<Pbft> = {
  property,
  broken(replicas) {
    for (const [id, replica] of replicas) {
      const defect = new Signers(replica.host.nodes.length).defectAt(replica)
      if (defect !== undefined) return { nodes: [id], message: `node ${id} ${defect}` }
    }
    return undefined
  },
}
