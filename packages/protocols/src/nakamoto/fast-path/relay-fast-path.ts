import type { Block } from '@quorate/bitcoin-rules/block'
import type { FastPath, FastPathHost, NodeId } from '@quorate/protocol-api'
import type { Handling } from '@quorate/protocol-api/contract/fast-path'
import type { BlockEntry } from '../block-index.ts'
import { sharedBlock } from '../block-relay.ts'
import type { Message, NakamotoMessage } from '../nakamoto.messages.ts'
import { Nakamoto } from '../nakamoto.ts'
import { IdleNodes, isIdle } from './idle-nodes.ts'
import { isRestOf, type RoutineBlock, routineBlockOf } from './routine-block.ts'

const requestTimer = Nakamoto.schema.timers.indexOf('request')
const resyncTimer = Nakamoto.schema.timers.indexOf('resync')

/**
 * The fast path for nodes that only pass on the next block. In a large network nearly all messages belong
 * to this exchange:
 *
 *   headers               a peer announces the block after the tip; later the other peers do too
 *   getData               the node asks the first of them for it
 *   compactBlock          it comes
 *   getBlockTransactions  by chance, the node asks for the rest
 *   blockTransactions     the rest comes
 *   headers               the node takes the block, and announces it
 *
 * It also announces the tip again, when no block has arrived for a long time.
 *
 * All else goes to the class: mining, forks, payments, overdue requests, and blocks that no node has validated
 * yet. This file is not part of the protocol, and only saves time. Each method names the function that it
 * must agree with, and `experiments/fast-path.slow.test.ts` checks that it does.
 *
 * All nodes send the same objects for a block (see `BlockEntry`), so messages are compared by identity.
 */
export class RelayFastPath implements FastPath<Nakamoto> {
  private readonly host: FastPathHost
  private readonly idle: IdleNodes
  /** The latest block that qualified as routine. */
  private latest: RoutineBlock | undefined = undefined
  /** Room for the links that a message is sent on. */
  private readonly links: Int32Array

  constructor(host: FastPathHost) {
    this.host = host
    this.idle = new IdleNodes(host.connections)
    this.links = new Int32Array(host.connections.nodes)
  }

  /**
   * Takes over an idle node that receives the announcement of the next block, or a request for the
   * newest one.
   */
  takeOver(node: Nakamoto, message: NakamotoMessage): boolean {
    if (message.kind === 'headers') {
      if (message.headers[0]?.previous !== node.activeTip) return false
      if (!isIdle(node) || this.routine(node, message) === undefined) return false
    } else {
      const newest = this.latest?.entry
      if (message !== newest?.request || newest.compact === undefined) return false
      if (node.tip !== newest || !isIdle(node)) return false
    }
    this.idle.read(node)
    return true
  }

  handBack(id: NodeId): readonly unknown[] {
    return this.idle.writeBack(id, this.host.connections.firstLinkOf(id))
  }

  /** As `isKnownAnnouncement`. Three messages of four end here. */
  takesAsOldNews(to: NodeId, link: number, message: NakamotoMessage): boolean {
    const { idle } = this
    if (message === (idle.tips[to] as BlockEntry).announcement) return true
    const next = idle.next[to]
    if (next === undefined || message !== next.entry.announcement) return false
    idle.announced[link] = next.entry.height
    return true
  }

  receive(to: NodeId, from: NodeId, link: number, message: NakamotoMessage): Handling {
    const { idle, latest } = this
    const tip = idle.tips[to] as BlockEntry
    const next = idle.next[to]
    // As `receiveGetData` and `receiveGetBlockTransactions`.
    if (message === tip.request && tip.compact !== undefined)
      return this.send(to, link, tip.compact)
    if (message === latest?.restRequest && tip === latest.entry)
      return this.send(to, link, latest.rest)
    if (next === undefined)
      return message.kind === 'headers' ? this.request(to, from, link, message) : 'not routine'
    return from === idle.sources[to] ? this.receiveAnswer(to, link, next, message) : 'not routine'
  }

  /** As `resync`, where the node has nothing to fetch. */
  timeout(id: NodeId, timer: number): boolean {
    const { idle, host } = this
    const node = idle.nodes[id] as Nakamoto
    if (timer !== resyncTimer || idle.next[id] !== undefined) return false
    if (node.headers.size + node.unconfirmed.size > 0) return false
    host.setTimer(id, resyncTimer, node.resyncMicros())
    const count = this.chooseLinks(id, -1)
    host.sendOnLinks(id, this.links, count, (idle.tips[id] as BlockEntry).announcement)
    return true
  }

  private routine(node: Nakamoto, message: Message<'headers'>): RoutineBlock | undefined {
    if (message === this.latest?.entry.announcement) return this.latest
    const block = routineBlockOf(node, message)
    if (block !== undefined) this.latest = block
    return block
  }

  /** As `receiveHeaders` and `requestNext`. */
  private request(self: NodeId, from: NodeId, link: number, message: Message<'headers'>): Handling {
    const { idle, host } = this
    const next = this.routine(idle.nodes[self] as Nakamoto, message)
    if (next === undefined || next.entry.parent !== idle.tips[self]) return 'not routine'
    if (next.miner === self || host.isSyncing(self)) return 'not routine'
    const now = host.now(self)
    if (now < next.earliestMicros || idle.late[self]?.includes(from)) return 'not routine'
    idle.announced[link] = next.entry.height
    idle.next[self] = next
    idle.sources[self] = from
    idle.deadlines[self] = now + next.requestMicros
    idle.hasCompact[self] = 0
    host.setTimer(self, requestTimer, next.requestMicros)
    return this.send(self, link, next.entry.request)
  }

  /** As `receiveCompactBlock`, `requestMissingTransactions` and `receiveBlockTransactions`. */
  private receiveAnswer(
    self: NodeId,
    link: number,
    next: RoutineBlock,
    message: NakamotoMessage,
  ): Handling {
    const { idle, host } = this
    const { entry } = next
    const block = entry.compact && sharedBlock(entry, entry.compact.compact)
    const hasCompact = idle.hasCompact[self] === 1
    const isAwaited = hasCompact ? isRestOf(next, message) : message === entry.compact
    if (block === undefined || !isAwaited) return 'not routine'
    const usage = next.parameters.compactBlockUsage
    if (hasCompact || usage === 1 || host.random(self) < usage) return this.take(self, next, block)
    idle.deadlines[self] = host.now(self) + next.requestMicros
    idle.hasCompact[self] = 1
    return this.send(self, link, next.restRequest)
  }

  /** As `takeBlock`, `extend` and `tipChanged`. */
  private take(self: NodeId, next: RoutineBlock, block: Block): Handling {
    const { idle, host } = this
    const { entry } = next
    idle.tips[self] = entry
    idle.next[self] = undefined
    // This must come first: an observer of the block may inspect the node, which hands it back.
    const count = this.chooseLinks(self, entry.height)
    host.cancelTimer(self, requestTimer)
    host.persist(self, entry.extension(block))
    host.output(self, entry.extended)
    if (host.now(self) < next.pastMicros)
      host.sendOnLinks(self, this.links, count, entry.announcement)
    if (self < next.parameters.miners) host.mine(self, next.nextBits)
    host.setTimer(self, resyncTimer, next.resyncMicros)
    return 'recorded'
  }

  /** As `announce`: puts the links to the peers that have not announced this height into `links`, and counts them. */
  private chooseLinks(self: NodeId, height: number): number {
    const { links } = this
    const { announced, peerCounts } = this.idle
    const first = this.host.connections.firstLinkOf(self)
    const end = first + (peerCounts[self] as number)
    let count = 0
    for (let link = first; link < end; link += 1) {
      links[count] = link
      // Adds 1 if they differ. A branch here could not be predicted.
      count += 1 - (Math.clz32((announced[link] as number) ^ height) >> 5)
    }
    return count
  }

  private send(from: NodeId, link: number, message: NakamotoMessage): Handling {
    this.links[0] = link
    this.host.sendOnLinks(from, this.links, 1, message)
    return 'done'
  }
}
