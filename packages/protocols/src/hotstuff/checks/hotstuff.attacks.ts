import {
  type Attack,
  type AttackerHost,
  bool,
  decode,
  encode,
  type NodeId,
  option,
  withFields,
} from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { CheckpointContent } from '../../bft-log/execution.ts'
import { oldestPending } from '../../bft-log/requests.ts'
import {
  Block,
  Certificate,
  Checkpoint,
  type HotStuffMessage,
  type HotStuffRecord,
  type Message,
  TimeoutCertificate,
} from '../hotstuff.messages.ts'
import { HotStuff } from '../hotstuff.ts'

function accomplicesOf({ host }: HotStuff): readonly NodeId[] {
  return (host as AttackerHost<HotStuffMessage, HotStuffRecord, string>).accomplices
}

/** The certificate that is `blocks` blocks further down the branch of this one, or the lowest that is here. */
function certificateBelow(node: HotStuff, certificate: Certificate, blocks: number): Certificate {
  let below = certificate
  for (let i = 0; i < blocks; i += 1) {
    const block = node.blockOf(below)
    if (block === undefined || !node.holds(block.justify)) break
    below = block.justify
  }
  return below
}

/**
 * Equivocation: two blocks in one view, each sent to one half of the others. Accomplices get both, and vote
 * for both.
 */
class Equivocates extends HotStuff {
  override sendBlock(block: Block): void {
    if (block.requests.length === 0) return super.sendBlock(block)
    const { view, height, justify } = block
    const content = { view, height, justify, requests: [] }
    const empty = Block({ id: this.idOf(content), ...content })
    const accomplices = accomplicesOf(this)
    for (const [index, to] of this.host.peers.entries()) {
      const both = accomplices.includes(to)
      if (both || index % 2 === 0) this.sendTo(to, block)
      if (both || index % 2 === 1) this.sendTo(to, empty)
    }
    this.accept(block)
    this.sendVote(this.voteFor(block, 0))
    this.sendVote(this.voteFor(empty, 0))
  }

  private sendTo(to: NodeId, block: Block): void {
    this.host.send(to, { kind: 'generic', block, timeout: this.viewProof })
  }

  override onGeneric(from: NodeId, message: Message<'generic'>): void {
    super.onGeneric(from, message)
    if (accomplicesOf(this).includes(from)) this.sendVote(this.voteFor(message.block, 0))
  }
}

/** Shows a certificate, and the block that carries it, to one other node only, which may be the only one to lock on it. */
class SendsToOne extends HotStuff {
  override broadcast(message: HotStuffMessage): void {
    if (message.kind !== 'generic') return super.broadcast(message)
    const { peers } = this.host
    const leadsAgainAfter = this.host.nodes.length
    const turn = Math.floor(message.block.view / leadsAgainAfter)
    this.host.send(peers[turn % peers.length] as NodeId, message)
  }
}

class WithholdsVotes extends HotStuff {
  override prepare(): void {}
}

class ReportsOldCertificates extends HotStuff {
  override genericQCToReport(): Certificate {
    return certificateBelow(this, this.genericQC, 4)
  }
}

/**
 * The forking attack. Withholds the certificate for the votes that it collects, until the previous view times
 * out. Then it extends an older block. If the others vote for that, the blocks after the older one are
 * orphaned.
 */
class Forks extends HotStuff {
  override certify(): void {}

  override genericQCToExtend(): Certificate {
    return certificateBelow(this, this.genericQC, Math.floor(this.host.random() * 5))
  }
}

/**
 * Certifies a block in secret. It shows the block to f + 1 of the others, whose votes come with their
 * new-view messages; with the attackers' own votes they are enough. The next time that it leads it extends
 * the hidden block, long after others were certified on another branch.
 */
class ExtendsHiddenBlock extends withFields(HotStuff, { hidden: option(Certificate) }) {
  override proposeBlock(): void {
    const { hidden, genericQC } = this
    if (hidden !== undefined && hidden.view > this.lockedQC.view && this.holds(hidden)) {
      this.hidden = undefined
      this.proposedView = this.curView
      return this.sendBlock(this.createLeaf(hidden))
    }
    const below = certificateBelow(this, genericQC, 1)
    if (below === genericQC) return super.proposeBlock()
    this.proposedView = this.curView
    this.hide(this.createLeaf(below))
  }

  private hide(block: Block): void {
    this.record({ kind: 'block', block })
    const accomplices = accomplicesOf(this)
    const others = this.host.peers.filter((node) => !accomplices.includes(node))
    for (const to of others) {
      // This brings them to the current view.
      this.host.send(to, { kind: 'sync', justify: this.genericQC, timeout: this.viewProof })
    }
    for (const to of [...others.slice(0, this.weakQuorum), ...accomplices]) {
      if (to !== this.host.self)
        this.host.send(to, { kind: 'generic', block, timeout: this.viewProof })
    }
    this.votes.set(this.host.self, this.voteFor(block, 0))
  }

  /** Accomplices send their votes to each other only. */
  override onGeneric(from: NodeId, message: Message<'generic'>): void {
    super.onGeneric(from, message)
    if (!accomplicesOf(this).includes(from)) return
    const { view, block, signature } = this.voteFor(message.block, 0)
    this.host.send(from, { kind: 'vote', view, block, signature })
  }

  override onVote(from: NodeId, vote: Message<'vote'>): void {
    if (accomplicesOf(this).includes(from)) this.collectVote(from, vote)
    else super.onVote(from, vote)
  }

  override certify(certificate: Certificate): void {
    if (this.leaderOf(certificate.view) === this.host.self) this.hidden = certificate
    else super.certify(certificate)
  }
}

/**
 * Shows the certificate of its view to one node, which locks on it. Then it has all others extend an older
 * block, and falls silent as soon as that is certified. Progress now requires the locked node's vote.
 */
class LocksOneNode extends withFields(HotStuff, { silent: bool }) {
  override sendBlock(block: Block): void {
    if (this.viewProof !== undefined) return super.sendBlock(block)
    const accomplices = accomplicesOf(this)
    const victim = this.host.peers.find((node) => !accomplices.includes(node))
    for (const to of this.host.peers) {
      if (to === victim || accomplices.includes(to)) {
        this.host.send(to, { kind: 'generic', block, timeout: undefined })
      }
    }
    this.accept(block)
  }

  override genericQCToExtend(): Certificate {
    const steps = this.viewProof === undefined ? 0 : 2
    return certificateBelow(this, this.genericQC, steps)
  }

  override learn(certificate: Certificate): void {
    super.learn(certificate)
    const block = this.blockOf(certificate)
    if (block === undefined || block.view - block.justify.view < 4) return
    if (accomplicesOf(this).includes(this.leaderOf(block.view))) this.silent = true
  }

  override receive(from: NodeId, message: HotStuffMessage): void {
    if (!this.silent) super.receive(from, message)
  }

  override timeout(timer: 'view' | 'fetch'): void {
    if (!this.silent) super.timeout(timer)
  }
}

/** Extends a block that never existed, with a certificate that it made up. */
class UnavailableParents extends HotStuff {
  override genericQCToExtend(): Certificate {
    const view = this.curView - 1
    const block = this.host.hash(this.genericQC.block)
    const signature = this.signed({ kind: 'vote', view, block })
    const votes = this.host.nodes.slice(0, this.quorum).map((node) => ({ node, signature }))
    return Certificate({ view, block, votes })
  }
}

/**
 * Certifies a block that nobody saw: it lists its own vote as often as a quorum needs. The block is of the
 * view before, so that by the liveness rule it would override every lock.
 */
class PadsCertificates extends HotStuff {
  override proposeBlock(): void {
    const justify = certificateBelow(this, this.genericQC, 4)
    const view = this.curView - 1
    if (justify.view >= view) return super.proposeBlock()
    this.proposedView = this.curView
    const content = { view, height: this.heightOf(justify) + 1, justify, requests: [] }
    const hidden = Block({ id: this.idOf(content), ...content })
    // A node that accepts the certificate requests the block from its signer.
    this.record({ kind: 'block', block: hidden })
    const signature = this.signed({ kind: 'vote', view, block: hidden.id })
    const vote = { node: this.host.self, signature }
    const votes = Array.from({ length: this.quorum }, () => vote)
    this.sendBlock(this.createLeaf(Certificate({ view, block: hidden.id, votes })))
  }
}

/** Gives nodes that lack old blocks a state in which no request has ever run, with the signatures for the true state. */
class ForgesCheckpoints extends HotStuff {
  override onFetch(from: NodeId, message: Message<'fetch'>): void {
    const { checkpoint } = this
    if (checkpoint.height <= message.above) return super.onFetch(from, message)
    const { index, machine } = decode(CheckpointContent, checkpoint.content)
    const content = encode(CheckpointContent, { index, sessions: new Map(), machine })
    this.host.send(from, { kind: 'snapshot', checkpoint: Checkpoint({ ...checkpoint, content }) })
  }
}

/** Claims that views far ahead have timed out, with its own signature as the only proof. */
class ForgesTimeouts extends HotStuff {
  override onNewView(from: NodeId, message: Message<'newView'>): void {
    super.onNewView(from, message)
    const view = this.curView + 100
    const signatures = [{ node: this.host.self, signature: this.signed({ kind: 'newView', view }) }]
    const timeout = TimeoutCertificate({ view, signatures })
    this.host.send(from, { kind: 'sync', justify: this.genericQC, timeout })
  }
}

/** Proposes one client's command under another client's id. */
class ForgesRequests extends HotStuff {
  override createLeaf(justify: Certificate): Block {
    const honest = super.createLeaf(justify)
    const { view, height } = honest
    const requests = honest.requests.map((request) => this.forged(request))
    const content = { view, height, justify, requests }
    return Block({ id: this.idOf(content), ...content })
  }

  private forged({ client, sequence, body, signature }: Request): Request {
    // The same kind of command, given by the first byte, so that the reply looks plausible to the client.
    const other = oldestPending(
      this,
      (pending) => pending.client === client || pending.body[0] !== body[0],
    )[0]
    return Request({ client, sequence, body: other?.body ?? body.subarray(1), signature })
  }
}

export const hotStuffAttacks: readonly Attack<HotStuff>[] = [
  {
    name: 'equivocates',
    what: 'a leader equivocates: it proposes different blocks to two halves of the nodes, and its accomplices vote for both',
    node: Equivocates,
    inChaos: true,
  },
  {
    name: 'sends-to-one',
    what: 'a leader sends its block and its quorum certificate to only one node (the lock of section 4.4, for which two phases are too few)',
    node: SendsToOne,
    inChaos: true,
  },
  {
    name: 'withholds-votes',
    what: 'never votes',
    node: WithholdsVotes,
    inChaos: true,
  },
  {
    name: 'reports-old-certificates',
    what: 'reports a stale quorum certificate in its new-view messages',
    node: ReportsOldCertificates,
    inChaos: true,
  },
  {
    name: 'forks',
    what: 'withholds votes and extends an older block, which orphans the blocks that are not locked (Gai et al., Dissecting the Performance of Chained-BFT, 2021)',
    node: Forks,
    inChaos: true,
  },
  {
    name: 'extends-hidden-block',
    what: 'certifies a block in secret, and extends it when others have long been certified on another branch',
    node: ExtendsHiddenBlock,
    inChaos: true,
  },
  {
    name: 'locks-one-node',
    what: 'makes only one node lock and the others extend an older block, then falls silent so that they need the locked node',
    node: LocksOneNode,
    inChaos: true,
  },
  {
    name: 'unavailable-parents',
    what: 'proposes blocks that extend one that nobody can fetch',
    node: UnavailableParents,
    inChaos: true,
  },
  {
    name: 'pads-certificates',
    what: 'certifies its own block by repeating one vote',
    node: PadsCertificates,
    inChaos: true,
  },
  {
    name: 'forges-checkpoints',
    what: 'sends a forged state to nodes that are far behind',
    node: ForgesCheckpoints,
    inChaos: true,
  },
  {
    name: 'forges-timeouts',
    what: 'claims that views far ahead have timed out, with only its own signature',
    node: ForgesTimeouts,
    inChaos: true,
  },
  {
    name: 'forges-requests',
    what: 'proposes requests that clients did not make',
    node: ForgesRequests,
    inChaos: true,
  },
]
