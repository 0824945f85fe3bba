import type { FastPathHost, NodeId } from '@quorate/protocol-api'
import type { BlockEntry } from '../block-index.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { isExpecting, peerOf } from '../peer-state.ts'
import type { RoutineBlock } from './routine-block.ts'
import { RoutineChain } from './routine-chain.ts'

/** Whether this node is only waiting for the next block. */
export function isIdle(node: Nakamoto): boolean {
  return (
    node.bestHeader === node.activeTip &&
    !isExpecting(node) &&
    node.pool.size === 0 &&
    node.payments.size === 0 &&
    node.early.size === 0 &&
    node.marks.size === 0 &&
    node.misbehaving.length === 0 &&
    node.moreHeadersAt.length === 0 &&
    node.presyncs.size === 0 &&
    node.headers.size < node.parameters.headersAhead &&
    node.parameters.pushingPeers === 0 &&
    node.pushTo.length === 0 &&
    node.candidate === undefined &&
    !node.refreshDue &&
    !node.requestTimerArmed &&
    // A header that was forgotten could be that of the next block.
    node.peerBest.every((id) => node.isKnown(id))
  )
}

/**
 * The little state that changes in idle nodes as they accept one block after another. It is kept in
 * arrays indexed by node id, so that it stays in the CPU cache.
 */
export class IdleNodes {
  /** Their fields are out of date until `writeBack`. */
  readonly nodes: (Nakamoto | undefined)[]
  readonly tips: (BlockEntry | undefined)[]
  /** The block after the tip, while it is in flight. */
  readonly next: (RoutineBlock | undefined)[]
  /** The peers that have left a request unanswered; undefined if none has. */
  readonly late: (readonly NodeId[] | undefined)[]
  readonly peerCounts: Int32Array
  // The request for `next`: who was asked, until when, and whether the compact block has come.
  readonly sources: Int32Array
  readonly deadlines: Float64Array
  readonly hasCompact: Uint8Array
  /** `peerBest` by link: the height of a block that the peer has announced, or 0 if it is unchanged. */
  readonly announced: Int32Array
  private readonly chain = new RoutineChain()

  constructor({ nodes, linkNumbers }: FastPathHost['connections']) {
    const column = () => new Array<undefined>(nodes).fill(undefined)
    this.nodes = column()
    this.tips = column()
    this.next = column()
    this.late = column()
    this.peerCounts = new Int32Array(nodes)
    this.sources = new Int32Array(nodes)
    this.deadlines = new Float64Array(nodes)
    this.hasCompact = new Uint8Array(nodes)
    this.announced = new Int32Array(linkNumbers)
  }

  read(node: Nakamoto): void {
    const { self, peers } = node.host
    const late = peers.filter((_, index) => node.peers[index]?.unanswered !== 0)
    this.nodes[self] = node
    this.tips[self] = node.tip
    this.next[self] = undefined
    this.late[self] = late.length > 0 ? late : undefined
    this.peerCounts[self] = peers.length
  }

  /** Gives a node's fields the values that the class would have given them by now. Returns the records of that. */
  writeBack(id: NodeId, firstLink: number): readonly unknown[] {
    const node = this.nodes[id] as Nakamoto
    const tip = this.tips[id] as BlockEntry
    const next = this.next[id]?.entry
    const records = this.chain.extend(node, tip)
    node.bestHeader = (next ?? tip).id
    for (let index = 0; index < node.peerBest.length; index += 1) {
      const height = this.announced[firstLink + index] as number
      if (height > 0) node.peerBest[index] = node.activeChain[height] ?? node.bestHeader
      this.announced[firstLink + index] = 0
    }
    if (next === undefined) return records
    const peer = this.sources[id] as NodeId
    const compact = this.hasCompact[id] === 1 ? next.compact?.compact : undefined
    node.headers.set(next.id, next.header)
    node.requests.set(next.id, { peer, deadline: this.deadlines[id] as number, compact })
    peerOf(node, peer).inFlight += 1
    node.requestTimerArmed = true
    return records
  }
}
