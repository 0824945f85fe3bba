import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Certificate } from '../hotstuff.messages.ts'
import type { HotStuff } from '../hotstuff.ts'

/** The state that a node must not forget, because others have relied on it. */
interface Promised {
  /** The latest view in which it voted for a block that was certified. */
  votedView: number
  /** The view of the lock that this block required. */
  lockedView: number
  /** When this was counted. */
  event: number
}

/**
 * A voter remembers, even across crashes, any vote that is part of a certificate, and the lock that went with
 * it. Safety rests on this. A forgotten vote violates safety only occasionally, so this check finds the bug
 * sooner.
 */
export class VoteDurability implements Checker<HotStuff> {
  readonly property = 'vote durability'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly promised: Promised[] = []
  /** By node: its highest certificate when last seen. */
  private readonly latest: Certificate[] = []

  stepped(id: NodeId, node: HotStuff, moment: Moment): void {
    const certificate = node.genericQC
    if (this.latest[id] === certificate) return
    this.latest[id] = certificate
    const block = node.blockOf(certificate)
    const lockedView = (block && node.lockOf(block)?.view) ?? 0
    for (const { node: voter } of certificate.votes) {
      this.promised[voter] ??= { votedView: 0, lockedView: 0, event: 0 }
      const promised = this.promised[voter]
      if (promised.votedView >= certificate.view) continue
      promised.votedView = certificate.view
      promised.lockedView = Math.max(promised.lockedView, lockedView)
      promised.event = moment.event
    }
  }

  restarted(id: NodeId, node: HotStuff, moment: Moment): void {
    const promised = this.promised[id]
    if (promised === undefined || this.violation) return
    const { votedView, lockedView, event } = promised
    const forgot =
      node.votedView < votedView
        ? `voted in view ${votedView}, and restarted as if view ${node.votedView} had been its last`
        : node.lockedQC.view < lockedView
          ? `was locked on view ${lockedView}, and restarted locked on view ${node.lockedQC.view}`
          : undefined
    if (forgot === undefined) return
    this.violation = {
      property: this.property,
      message: `node ${id} ${forgot}`,
      nodes: [id],
      events: [event, moment.event],
    }
  }
}
