import type { NodeId, StandIn, StandInHost } from '../../../model/index.ts'
import type { Handling } from '../../../model/stand-in.ts'
import { hasModelledPart, sharedBlock } from '../block-relay.ts'
import type { Message, NakamotoMessage } from '../nakamoto.messages.ts'
import type { Nakamoto } from '../nakamoto.ts'
import type { Block } from '../rules/block.ts'
import type { CompactBlock } from '../rules/compact-block.ts'
import { isQuiet, QuietNode } from './quiet-node.ts'
import { type RoutineBlock, routineBlockOf } from './routine-block.ts'

/**
 * Stands in for nodes that only pass on the next block. In a large network nearly all messages belong
 * to this exchange:
 *
 *   headers               a peer announces the block after the tip; later the other peers do too
 *   getData               the node asks the first of them for it
 *   compactBlock          it comes
 *   getBlockTransactions  by chance, the node asks for the rest
 *   blockTransactions     the rest comes
 *   headers               the node takes the block, and announces it
 *
 * It also announces the tip again, when no block has come for long.
 *
 * All else goes to the class: mining, forks, payments, overdue requests, and blocks that no node has validated
 * yet. This file is no part of the protocol, and only saves time. Each method names the function that it
 * must agree with, and `experiments/stand-in.test.ts` checks that it does.
 *
 * All nodes send the same objects for a block (see `BlockEntry`), so messages are compared by identity.
 */
export class RelayStandIn implements StandIn<Nakamoto> {
  /** By number, the nodes that it stands in for. */
  private readonly nodes: (QuietNode | undefined)[]
  /** The block that was last found to be routine. */
  private latest: RoutineBlock | undefined = undefined
  private readonly host: StandInHost
  /** `peerBest` by link: the height of a block that the peer has announced, or 0 if it is unchanged. */
  private readonly announced: Int32Array
  /** Room for the links that a message is sent on. */
  private readonly links: Int32Array

  constructor(host: StandInHost) {
    const { nodes, linkNumbers } = host.connections
    this.host = host
    this.announced = new Int32Array(linkNumbers)
    this.nodes = new Array<undefined>(nodes).fill(undefined)
    this.links = new Int32Array(nodes)
  }

  standsInFor(id: NodeId): boolean {
    return this.nodes[id] !== undefined
  }

  receive(to: NodeId, from: NodeId, link: number, message: NakamotoMessage): Handling {
    const quiet = this.nodes[to] as QuietNode
    // As `isOldNews`. Three messages of four end here.
    if (message === quiet.tip.announcement) return 'done'
    if (link < 0) return 'not routine'
    const next = quiet.next?.entry
    if (next === undefined || message !== next.announcement)
      return this.receiveNews(quiet, from, link, message)
    this.announced[link] = next.height
    return 'done'
  }

  private receiveNews(
    quiet: QuietNode,
    from: NodeId,
    link: number,
    message: NakamotoMessage,
  ): Handling {
    const { self, tip, next, compact } = quiet
    const { latest } = this
    // As `receiveGetData` and `receiveGetBlockTransactions`.
    if (message === tip.request && tip.compact !== undefined)
      return this.send(self, link, tip.compact)
    if (message === latest?.restRequest && tip === latest.entry)
      return this.send(self, link, latest.rest)
    if (next === undefined)
      return message.kind === 'headers' ? this.request(quiet, from, link, message) : 'not routine'
    if (from !== quiet.source) return 'not routine'
    if (compact !== undefined)
      return message === next.rest ? this.receiveRest(quiet, next, compact) : 'not routine'
    return message === next.entry.compact
      ? this.receiveCompact(quiet, link, next, message.compact)
      : 'not routine'
  }

  /** As `resync`, where the node has nothing to fetch. */
  timeout(id: NodeId, timer: string): boolean {
    const quiet = this.nodes[id]
    if (timer !== 'resync' || quiet === undefined || quiet.next !== undefined) return false
    const { node, tip, firstLink, endLink } = quiet
    if (node.headers.size + node.unconfirmed.size > 0) return false
    node.restartResync()
    for (let link = firstLink; link < endLink; link += 1) this.links[link - firstLink] = link
    this.host.sendOnLinks(id, this.links, endLink - firstLink, tip.announcement)
    return true
  }

  handBack(id: NodeId): void {
    this.nodes[id]?.writeBack(this.announced)
    this.nodes[id] = undefined
  }

  /** It begins to stand in for a quiet node when that hears of the next block. */
  takeOver(node: Nakamoto, message: NakamotoMessage): boolean {
    if (message.kind !== 'headers' || message.headers[0]?.previous !== node.activeTip) return false
    if (!isQuiet(node) || this.routine(node, message) === undefined) return false
    const quiet = new QuietNode(node, this.host.connections.firstLinkOf(node.host.self))
    this.nodes[quiet.self] = quiet
    return true
  }

  private routine(node: Nakamoto, message: Message<'headers'>): RoutineBlock | undefined {
    if (message === this.latest?.entry.announcement) return this.latest
    const block = routineBlockOf(node, message)
    if (block !== undefined) this.latest = block
    return block
  }

  /** As `receiveHeaders` and `requestNext`. */
  private request(
    quiet: QuietNode,
    from: NodeId,
    link: number,
    message: Message<'headers'>,
  ): Handling {
    const { self, host } = quiet
    const next = this.routine(quiet.node, message)
    if (next?.entry.parent !== quiet.tip || next.finder === self) return 'not routine'
    const now = host.now()
    if (now < next.earliestMicros || quiet.late?.includes(from)) return 'not routine'
    this.announced[link] = next.entry.height
    quiet.next = next
    quiet.source = from
    quiet.deadline = now + next.requestMicros
    quiet.compact = undefined
    host.setTimer('request', next.requestMicros)
    return this.send(self, link, next.entry.request)
  }

  /** As `receiveCompactBlock` and `askForRest`. */
  private receiveCompact(
    quiet: QuietNode,
    link: number,
    next: RoutineBlock,
    compact: CompactBlock,
  ): Handling {
    const { self, host } = quiet
    const block = sharedBlock(next.entry, compact)
    if (block === undefined) return 'not routine'
    if (hasModelledPart(host, next.parameters)) return this.take(quiet, next, block)
    quiet.deadline = host.now() + next.requestMicros
    quiet.compact = compact
    return this.send(self, link, next.restRequest)
  }

  /** As `receiveBlockTransactions`. */
  private receiveRest(quiet: QuietNode, next: RoutineBlock, compact: CompactBlock): Handling {
    const block = sharedBlock(next.entry, compact)
    return block === undefined ? 'not routine' : this.take(quiet, next, block)
  }

  /** As `takeBlock`, `extend` and `tipChanged`. */
  private take(quiet: QuietNode, next: RoutineBlock, block: Block): Handling {
    const { self, host } = quiet
    const { entry } = next
    quiet.tip = entry
    quiet.next = undefined
    // First of all: whoever is told of the block may look at the node, which hands it back.
    const count = this.chooseLinks(quiet)
    host.cancelTimer('request')
    host.persist(entry.extension(block))
    host.output(entry.extended)
    if (host.now() < next.pastMicros)
      this.host.sendOnLinks(self, this.links, count, entry.announcement)
    if (self < next.parameters.miners) host.mine(next.nextBits)
    host.setTimer('resync', next.resyncMicros)
    return 'recorded'
  }

  /** As `announce`: puts the links to the peers that lack the tip into `links`, and counts them. */
  private chooseLinks({ tip, firstLink, endLink }: QuietNode): number {
    let count = 0
    for (let link = firstLink; link < endLink; link += 1) {
      if (this.announced[link] !== tip.height) this.links[count++] = link
    }
    return count
  }

  private send(from: NodeId, link: number, message: NakamotoMessage): Handling {
    this.links[0] = link
    this.host.sendOnLinks(from, this.links, 1, message)
    return 'done'
  }
}
