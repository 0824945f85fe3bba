import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import {
  type AnyNodeClass,
  type Digest,
  encode,
  equalBytes,
  type NodeId,
  sha256,
} from '@quorate/protocol-api'
import { votesFor } from '@quorate/protocols/pbft/ballots'
import { PreparedCertificatesAgree } from '@quorate/protocols/pbft/checks/certificates-agree'
import type { Pbft } from '@quorate/protocols/pbft/pbft'
import {
  Batch,
  type PbftMessage,
  PrePrepare,
  Statement,
} from '@quorate/protocols/pbft/pbft.messages'
import { Cluster } from '../../kit/cluster.ts'
import { type Value, valueIn, values } from '../../kit/values.ts'
import { requestFor } from '../bft/client-requests.ts'

export type Phase = 'prepare' | 'commit'

/** Every figure is about the first position of the log. */
export const sequence = 1

/** Four PBFT replicas: what the correct ones hold, and the messages that the Byzantine ones can sign. */
export class PbftReplicas {
  readonly cluster: Cluster<Pbft, PbftMessage>
  readonly correct: readonly NodeId[]
  readonly #digests: readonly Digest[]

  constructor(nodeClass: AnyNodeClass<Pbft>, byzantine: readonly NodeId[]) {
    const checkers = [new StateMachineSafety(), new PreparedCertificatesAgree()]
    this.cluster = new Cluster({ nodeClass, nodes: 4, byzantine, checkers })
    this.cluster.drop()
    this.correct = this.cluster.nodes.filter((id) => !byzantine.includes(id))
    this.#digests = values.map((value) => sha256(encode(Batch, this.batchOf(value))))
  }

  // ── What a correct replica holds. ──

  entryOf(id: NodeId) {
    return this.cluster.node(id).log.get(sequence)
  }

  valueWith(digest: Digest): Value {
    return values[this.#digests.findIndex((known) => equalBytes(known, digest))] as Value
  }

  /** What it has accepted in its current view. */
  proposalAt(id: NodeId): Value | undefined {
    const prePrepare = this.entryOf(id)?.prePrepare
    return prePrepare?.view === this.cluster.node(id).view
      ? this.valueWith(prePrepare.digest)
      : undefined
  }

  isPrepared(id: NodeId): boolean {
    return this.entryOf(id)?.prepared?.prePrepare.view === this.cluster.node(id).view
  }

  executedBy(id: NodeId): Value | undefined {
    for (const { node, output } of this.cluster.outputs)
      if (node === id && output.kind === 'committed') return valueIn(output.command)
    return undefined
  }

  /** Whose votes for its proposal it has counted. The primary's pre-prepare counts as its prepare. */
  signersAt(id: NodeId, phase: Phase): NodeId[] {
    const node = this.cluster.node(id)
    const proposal = this.proposalAt(id)
    if (proposal === undefined) return []
    const cast = node.ballots.get(sequence)?.[`${phase}s`] ?? []
    const voters = votesFor(cast, node.view, this.#digestOf(proposal), cast.length)
    const signers = voters.map(({ replica }) => replica)
    return phase === 'prepare' ? [node.primaryOf(node.view), ...signers] : signers
  }

  // ── What a Byzantine replica can send. ──

  batchOf(value: Value): Batch {
    return Batch({ requests: [requestFor(this.cluster.signatures, value)] })
  }

  sign(signer: NodeId, statement: Statement) {
    return this.cluster.signatures.sign(signer, encode(Statement, statement))
  }

  prePrepare(primary: NodeId, view: number, value: Value): PrePrepare {
    const content = { view, sequence, digest: this.#digestOf(value) }
    const signature = this.sign(primary, { kind: 'prePrepare', ...content })
    return PrePrepare({ ...content, signature })
  }

  sendProposal(from: NodeId, to: NodeId, view: number, value: Value): void {
    const prePrepare = this.prePrepare(from, view, value)
    this.cluster.sent(from, to, { kind: 'prePrepare', prePrepare, batch: this.batchOf(value) })
  }

  sendVote(from: NodeId, to: NodeId, kind: Phase, view: number, value: Value): void {
    const vote = { kind, view, sequence, digest: this.#digestOf(value) }
    this.cluster.sent(from, to, { ...vote, signature: this.sign(from, vote) })
  }

  #digestOf(value: Value): Digest {
    return this.#digests[values.indexOf(value)] as Digest
  }
}
