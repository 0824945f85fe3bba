import type { Attack, AttackerHost, NodeId, RequestId } from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import {
  Batch,
  type Message,
  nullBatch,
  nullDigest,
  type PbftMessage,
  type PbftRecord,
  type PrePrepare,
} from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'
import { ForgesCheckpoints, SendsWrongState } from './checkpoints.attacks.ts'
import { SendsMalformedNewViews, SendsMalformedProofs } from './malformed.attacks.ts'
import {
  ForgesNewView,
  ForgesPrepared,
  ForgesViewChangeCheckpoint,
  ForgesViewChanges,
  OmitsPrepared,
  ReusesViewChanges,
} from './view-change.attacks.ts'

function accomplicesOf({ host }: Pbft): readonly NodeId[] {
  return (host as AttackerHost<PbftMessage, PbftRecord, string>).accomplices
}

/**
 * A primary that equivocates: it proposes two batches for one sequence number: the requests to one half of
 * the others, and an empty batch to the other half. All accomplices vote for both, and send each half the
 * votes for its own batch. With f Byzantine replicas only one half can make a quorum; with f + 1 both can.
 */
class Equivocates extends Pbft {
  override prePrepareBatch(batch: Batch): void {
    this.assigned += 1
    for (const value of [batch, nullBatch]) {
      const digest = this.digestOf(Batch, value)
      const prePrepare = this.signPrePrepare(this.view, this.assigned, digest)
      for (const to of this.sideOf(value)) {
        this.host.send(to, { kind: 'prePrepare', prePrepare, batch: value })
      }
      this.voteFor(prePrepare, value)
      if (value === batch) this.acceptPrePrepare(prePrepare, value)
    }
  }

  override onPrePrepare(message: Message<'prePrepare'>): void {
    const { prePrepare, batch } = message
    if (this.isAccomplice(this.primaryOf(prePrepare.view))) this.voteFor(prePrepare, batch)
    if (batch.requests.length > 0) super.onPrePrepare(message)
  }

  /** Sends all votes at once to the replicas that received this pre-prepare. */
  private voteFor({ view, sequence, digest }: PrePrepare, batch: Batch): void {
    for (const kind of ['prepare', 'commit'] as const) {
      if (kind === 'prepare' && this.primaryOf(view) === this.host.self) continue
      const signature = this.sign({ kind, view, sequence, digest })
      for (const to of this.sideOf(batch)) {
        this.host.send(to, { kind, view, sequence, digest, signature })
      }
    }
  }

  /** The accomplices, and the half of the others that is sent this batch. */
  private sideOf({ requests }: Batch): NodeId[] {
    const { peers, nodes } = this.host
    const others = nodes.filter((node) => !this.isAccomplice(node))
    const half = others.filter((_, index) => index % 2 === (requests.length > 0 ? 0 : 1))
    return peers.filter((peer) => this.isAccomplice(peer) || half.includes(peer))
  }

  private isAccomplice(node: NodeId): boolean {
    return accomplicesOf(this).includes(node)
  }

  /** `voteFor` has already sent all the votes on an accomplice's proposal. */
  override broadcast(message: PbftMessage): void {
    const isVote = message.kind === 'prepare' || message.kind === 'commit'
    if (isVote && this.isAccomplice(this.primaryOf(message.view))) return
    super.broadcast(message)
  }
}

/** A primary that ignores every other client. */
class StarvesClients extends Pbft {
  override onRequest(request: Request): void {
    if (!this.isPrimary || request.client % 2 === 0) super.onRequest(request)
  }
}

/** A primary that sends each pre-prepare to all but f of the backups, a different set each time. */
class WithholdsPrePrepares extends Pbft {
  override broadcast(message: PbftMessage): void {
    if (message.kind !== 'prePrepare') return super.broadcast(message)
    const { peers } = this.host
    for (const [index, to] of peers.entries()) {
      const turn = (index + message.prePrepare.sequence) % peers.length
      if (turn >= this.faulty) this.host.send(to, message)
    }
  }
}

/** A primary that orders a client's request a second time, in the name of a client that does not exist. */
class ForgesRequests extends Pbft {
  override prePrepareBatch({ requests }: Batch): void {
    const { body, signature } = requests[0] as Request
    const client = 1_000_000 + this.assigned
    const forged = Request({ client, sequence: 1, body, signature })
    const genuine = requests.slice(0, this.parameters.maxBatch - 1)
    super.prePrepareBatch(Batch({ requests: [...genuine, forged] }))
  }
}

/** A primary that sends one digest with two batches: the second lacks the first request. */
class SwapsBatches extends Pbft {
  override broadcast(message: PbftMessage): void {
    if (message.kind !== 'prePrepare') return super.broadcast(message)
    const batch = Batch({ requests: message.batch.requests.slice(1) })
    for (const to of this.host.peers) {
      this.host.send(to, to % 2 === 0 ? message : { ...message, batch })
    }
  }
}

/** A primary that orders null requests under sequence numbers which a stable checkpoint has covered. */
class ReusesSequenceNumbers extends Pbft {
  override prePrepareBatch(batch: Batch): void {
    super.prePrepareBatch(batch)
    if (this.lowWatermark === 0) return
    const prePrepare = this.signPrePrepare(this.view, this.lowWatermark, nullDigest)
    this.broadcast({ kind: 'prePrepare', prePrepare, batch: nullBatch })
  }
}

/** Replies to clients with wrong results. */
class RepliesWrongly extends Pbft {
  override replyDone(request: RequestId, result: Uint8Array): void {
    const wrong = new Uint8Array(result.length + 1).fill(1)
    wrong.set(result)
    super.replyDone(request, wrong)
  }
}

/** One attack for each of the paper's defences. */
export const pbftAttacks: readonly Attack<Pbft>[] = [
  {
    name: 'equivocates',
    what: 'a primary equivocates: it sends different batches for one sequence number to two halves, and its accomplices vote for both (§4.2)',
    node: Equivocates,
    inChaos: true,
  },
  {
    name: 'starves-clients',
    what: 'a primary starves every other client (§4.5.2)',
    node: StarvesClients,
    inChaos: true,
  },
  {
    name: 'withholds-pre-prepares',
    what: 'a primary sends each pre-prepare to all but f of the backups (§4.2; thesis, §5.2)',
    node: WithholdsPrePrepares,
    inChaos: true,
  },
  {
    name: 'omits-prepared',
    what: 'a replica changes views as if it had no checkpoint and had prepared nothing (§4.4)',
    node: OmitsPrepared,
    inChaos: true,
  },
  {
    name: 'forges-new-view',
    what: 'a new primary replaces all prepared batches with null requests (§4.4)',
    node: ForgesNewView,
    inChaos: true,
  },
  {
    name: 'forges-view-change-checkpoint',
    what: 'a replica sends a view change with a forged checkpoint, and serves its state (§4.4)',
    node: ForgesViewChangeCheckpoint,
    inChaos: true,
  },
  {
    name: 'forges-prepared',
    what: 'a replica’s view change claims that null requests were prepared instead of the real batches (§4.4)',
    node: ForgesPrepared,
    inChaos: true,
  },
  {
    name: 'reuses-view-changes',
    what: 'a new primary replays view changes from an earlier view (§4.4)',
    node: ReusesViewChanges,
    inChaos: true,
  },
  {
    name: 'forges-view-changes',
    what: 'a new primary forges the view changes of other replicas (§4.4)',
    node: ForgesViewChanges,
    inChaos: true,
  },
  {
    name: 'forges-requests',
    what: 'a primary orders requests that no client has made (§4.1)',
    node: ForgesRequests,
    inChaos: true,
  },
  {
    name: 'swaps-batches',
    what: 'a primary sends one digest with different batches (§4.2)',
    node: SwapsBatches,
    inChaos: true,
  },
  {
    name: 'reuses-sequence-numbers',
    what: 'a primary orders null requests under sequence numbers that are already discarded (§4.3)',
    node: ReusesSequenceNumbers,
    inChaos: true,
  },
  {
    name: 'sends-wrong-state',
    what: 'a replica answers state transfer with a wrong state (thesis, §5.3.2)',
    node: SendsWrongState,
    inChaos: true,
  },
  {
    name: 'forges-checkpoints',
    what: 'a replica offers a forged state as a stable checkpoint (§4.3)',
    node: ForgesCheckpoints,
    inChaos: true,
  },
  {
    name: 'replies-wrongly',
    what: 'a replica replies with wrong results; clients accept a result only from f + 1 matching replies (§4.1)',
    node: RepliesWrongly,
    inChaos: true,
  },
  {
    name: 'sends-malformed-proofs',
    what: 'a replica sends certificates with too few, repeated or forged signers, and batches with the wrong digest (§4.3; thesis, §5.2)',
    node: SendsMalformedProofs,
    inChaos: true,
  },
  {
    name: 'sends-malformed-new-views',
    what: 'a new primary sends new views with too few view changes, or with missing or misnumbered pre-prepares (§4.4)',
    node: SendsMalformedNewViews,
    inChaos: true,
  },
]
