import type { NodeId } from '@quorate/protocol-api'
import {
  CommittedCertificate,
  type Message,
  NewView,
  nullBatch,
  nullDigest,
  type PbftMessage,
  type PrePrepare,
  StableCertificate,
  type Statement,
  type ViewChange,
  type Vote,
} from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'
import { ForgesCheckpoints } from './checkpoints.attacks.ts'

/**
 * Answers a replica that asks it for help with malformed proofs. Each has a single defect, so that
 * each check of the receiver is the only one that rejects some message.
 */
export class SendsMalformedProofs extends ForgesCheckpoints {
  override onStatus(from: NodeId, status: Message<'status'>): void {
    if (status.helper === this.host.self) {
      for (const message of this.malformedCommits(status.executed + 1))
        this.host.send(from, message)
      for (const message of this.malformedCheckpoints()) this.host.send(from, message)
    }
    super.onStatus(from, status)
  }

  /** Claims that the null request is committed at this sequence number. */
  private malformedCommits(sequence: number): PbftMessage[] {
    const genuine = this.log.get(sequence)?.committed
    const claim = { view: genuine?.view ?? this.view, sequence, digest: nullDigest }
    const certificates = this.malformedVotes({ kind: 'commit', ...claim }, genuine?.commits).map(
      (commits) => CommittedCertificate({ ...claim, commits }),
    )
    const kind = 'committed'
    const messages = certificates.map(
      (certificate): PbftMessage => ({ kind, certificate, batch: nullBatch, more: false }),
    )
    if (genuine === undefined) return messages
    return [
      ...messages,
      // A valid certificate, sent with the wrong batch, or followed by it.
      { kind, certificate: genuine, batch: nullBatch, more: false },
      { kind, certificate: genuine, batch: undefined, more: false },
      { kind: 'batch', sequence, batch: nullBatch },
    ]
  }

  /** Claims that a forged state is stable. */
  private malformedCheckpoints(): PbftMessage[] {
    const { sequence, digest } = this.forgedCertificate()
    const statement = { kind: 'checkpoint', sequence, digest } as const
    const messages = this.malformedVotes(statement, this.stable?.checkpoints).map(
      (checkpoints): PbftMessage => ({
        kind: 'stable',
        certificate: StableCertificate({ sequence, digest, checkpoints }),
      }),
    )
    // As many votes for the state as a quorum has, each for another sequence number.
    for (let ahead = this.quorum - 1; ahead >= 0; ahead -= 1) {
      const vote = { ...statement, sequence: sequence + ahead * this.parameters.checkpointInterval }
      messages.push({ ...vote, signature: this.sign(vote) })
    }
    return messages
  }

  /**
   * Too few signers, one signer repeated, forged signatures, and votes for another statement.
   * @param borrowed valid votes for another statement, if there are any
   */
  private malformedVotes(statement: Statement, borrowed: readonly Vote[] | undefined): Vote[][] {
    const own = { replica: this.host.self, signature: this.sign(statement) }
    const quorum = this.host.nodes.slice(0, this.quorum)
    return [
      [own],
      quorum.map(() => own),
      quorum.map((replica) => ({ ...own, replica })),
      ...(borrowed ? [borrowed.slice()] : []),
    ]
  }
}

/** A new primary that sends malformed new views before the valid one. Each has a single defect. */
export class SendsMalformedNewViews extends Pbft {
  override broadcast(message: PbftMessage): void {
    if (message.kind === 'newView') {
      for (const newView of this.malformed(message.newView)) {
        super.broadcast({ kind: 'newView', newView })
      }
    }
    super.broadcast(message)
  }

  private malformed({ view, viewChanges, prePrepares }: NewView): NewView[] {
    const signed = (shown: readonly ViewChange[], ordered: readonly PrePrepare[]) => {
      const content = { view, viewChanges: shown.slice(), prePrepares: ordered.slice() }
      return NewView({ ...content, signature: this.sign({ kind: 'newView', ...content }) })
    }
    const moved = (views: number, sequences: number) =>
      prePrepares.map(({ sequence, digest }) =>
        this.signPrePrepare(view + views, sequence + sequences, digest),
      )
    const tooFew = viewChanges.slice(1)
    const wrongV = [tooFew, [...tooFew, ...tooFew.slice(-1)]]
    // This replica is the primary again |R| views later, so its signature is valid for that view.
    const wrongO = [prePrepares.slice(0, -1), moved(0, 1), moved(this.host.nodes.length, 0)]
    return [
      ...wrongV.map((shown) => signed(shown, prePrepares)),
      ...(prePrepares.length > 0 ? wrongO.map((ordered) => signed(viewChanges, ordered)) : []),
    ]
  }
}
