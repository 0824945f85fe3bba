import { utf8Bytes } from '@quorate/primitives/utf8'
import {
  bool,
  durable,
  encode,
  machine,
  map,
  microsUntilSlot,
  type NodeId,
  natural,
  nodeSet,
  perNode,
  type RequestId,
  sha256,
  slotAt,
  text,
} from '@quorate/protocol-api'
import { adopt, finalise, isOnChain, startChain } from '../chains/active-chain.ts'
import { ChainCommand, chainState } from '../chains/chain-node.ts'
import { addToMempool, fitsInBlock, submit, transactionsToPropose } from '../chains/mempool.ts'
import {
  addAnswer,
  beginPoll,
  endPoll,
  holderAt,
  isPolling,
  type Poll,
  pollState,
} from './polls.ts'
import { maxClockOffsetMicros, snowmanParameters } from './snow.parameters.ts'
import {
  addChoice,
  isFinalised,
  preferenceOf,
  recordVotes,
  SnowflakeTree,
} from './snowflake-tree.ts'
import {
  Block,
  genesis,
  idOf,
  type Message,
  SnowmanMessage,
  SnowmanRecord,
} from './snowman.messages.ts'

/** A reply to `getBlocks` goes at most this far above the height that it asks for. */
const maxBlocksPerReply = 256
/** A proposer adds no block to a chain with this many that are not accepted. */
const maxProcessingDepth = 6

/**
 * Snowman, Avalanche's chain: Aaron Buchwald, Stephen Buttolph, Andrew Lewis-Pye, Patrick O'Grady and Kevin
 * Sekniqi, "Frosty: Bringing Strong Liveness Guarantees to the Snow Family of Consensus Protocols" (2024), and
 * avalanchego's `snow/consensus/snowman`. The model is that of Snowball (snowball.ts).
 *
 * Each block has an instance of Snowflake that chooses among its children (snowflake-tree.ts). One poll serves
 * them all: an answer names the end of a node's preferred chain, and is a vote for every block on it. A block
 * is accepted once it is chosen and its parent is accepted.
 *
 * The consensus works whoever proposes, but conflicts slow it down. So, as in Snowman++, each slot has one
 * proposer, drawn by stake.
 */
export class Snowman extends machine({
  state: {
    /** Every valid block, by id. Votes were cast for these and for the preference, so they survive a crash. */
    blocks: durable(map(text, Block)),
    /** The end of the preferred chain, and the last accepted block. Empty for the genesis block. */
    preferredId: durable(text),
    acceptedId: durable(text),
    /** For the last accepted block and each descendant that may still be accepted: the choice of its child. */
    instances: map(text, SnowflakeTree),
    /** The second choice of each node that has answered the current poll. */
    preferredAtHeight: perNode(text),
    /** The peers that were asked for blocks in this slot, and those of them that have not replied. */
    asked: nodeSet,
    expected: nodeSet,
    /** A node polls at least once in a slot, or it might never learn of a block that it missed. */
    owesPoll: bool,
    /** The latest slot whose proposal has arrived. */
    lastProposalSlot: natural,
    ...pollState,
    ...chainState,
  },
  message: SnowmanMessage,
  record: SnowmanRecord,
  command: ChainCommand,
  timers: ['poll', 'slot'],
  parameters: snowmanParameters,
}) {
  // ── Consensus. ──

  /** Adds a valid block. One that does not descend from the last accepted block is already rejected. */
  add(block: Block): void {
    const siblings = this.instances.get(block.parent)
    if (siblings === undefined) return
    addChoice(siblings, block.id)
    this.instances.set(block.id, SnowflakeTree.initial())
  }

  /** Applies a poll to each instance on the way up from the last accepted block, as far as one child has a quorum. */
  recordPoll({ answers }: Poll): void {
    const votes = new Map<string, number>()
    for (const answer of answers) {
      let block = this.blocks.get(answer.choice)
      for (; block && block.height > this.finalisedHeight; block = this.blocks.get(block.parent)) {
        votes.set(block.id, (votes.get(block.id) ?? 0) + answer.votes)
      }
    }
    const reached = new Set<string>()
    for (let id: string | undefined = this.accepted.id; id !== undefined; ) {
      reached.add(id)
      id = recordVotes(this.instances.get(id) as SnowflakeTree, votes, this.parameters)
    }
    for (const [id, instance] of this.instances) if (!reached.has(id)) this.falter(instance)
    this.followPreference()
    this.acceptDecided()
  }

  /** A poll that fails for a block fails for all its descendants too. */
  falter(instance: SnowflakeTree): void {
    instance.confidence = []
  }

  private followPreference(): void {
    let { id } = this.accepted
    for (let next: string | undefined = id; next !== undefined; ) {
      id = next
      next = preferenceOf(this.instances.get(id) as SnowflakeTree)
    }
    if (id !== this.preferred.id) this.record({ kind: 'prefer', id })
    adopt(this, this.preferred)
  }

  private acceptDecided(): void {
    let { id } = this.accepted
    for (;;) {
      const instance = this.instances.get(id) as SnowflakeTree
      if (!isFinalised(instance)) break
      id = instance.path
    }
    if (id === this.accepted.id) return
    this.record({ kind: 'accept', id })
    finalise(this, this.accepted)
    // Only the accepted block and the descendants that are still among the choices keep their instances.
    const instances = new Map([[id, this.instances.get(id) as SnowflakeTree]])
    for (const { choices } of instances.values()) {
      for (const child of choices) instances.set(child, this.instances.get(child) as SnowflakeTree)
    }
    this.instances = instances
  }

  get preferred(): Block {
    return this.blocks.get(this.preferredId) ?? genesis
  }

  get accepted(): Block {
    return this.blocks.get(this.acceptedId) ?? genesis
  }

  blockOf(id: string): Block | undefined {
    return id === genesis.id ? genesis : this.blocks.get(id)
  }

  // ── Polls. ──

  private keepPolling(): void {
    if (isPolling(this) || !(this.owesPoll || this.preferred.height > this.finalisedHeight)) return
    this.owesPoll = false
    const { id, height } = this.preferred
    const sample = beginPoll(this, id)
    const query = { kind: 'query', poll: this.poll, height } as const
    for (const node of sample) this.host.send(node, query)
  }

  onQuery(from: NodeId, { poll, height }: Message<'query'>): void {
    const preferred = this.preferred.id
    const preferredAtHeight = this.activeChain[height] ?? preferred
    this.host.send(from, { kind: 'chits', poll, preferred, preferredAtHeight })
  }

  /** A poll ends early once a quorum names the same block. */
  onChits(from: NodeId, { poll, preferred, preferredAtHeight }: Message<'chits'>): void {
    if (!this.isCurrent(poll) || !addAnswer(this, from, poll, preferred)) return
    const isKnown = this.blockOf(preferred) !== undefined
    if (!isKnown) {
      this.preferredAtHeight.set(from, preferredAtHeight)
      this.fetchFrom(from)
    }
    const hasQuorum = (this.tally.get(preferred) ?? 0) >= this.parameters.alphaConfidence
    if ((isKnown && hasQuorum) || this.awaitedVotes === 0) this.concludePoll()
  }

  isCurrent(poll: number): boolean {
    return poll === this.poll
  }

  private concludePoll(): void {
    const poll = endPoll(this, ({ node, choice }) =>
      this.blockOf(choice) ? choice : (this.preferredAtHeight.get(node) ?? ''),
    )
    this.preferredAtHeight.clear()
    this.recordPoll(poll)
  }

  // ── Blocks. ──

  /** The schedule is public, and the same in every run with these stakes. */
  proposerOf(slot: number): NodeId {
    const digest = sha256(encode(natural, slot))
    return holderAt(this, new DataView(digest.buffer, digest.byteOffset).getUint32(0) / 2 ** 32)
  }

  proposeBlock(slot: number): void {
    const block = this.signed(slot, transactionsToPropose(this))
    this.host.output({ kind: 'mined', block: block.id, height: block.height })
    this.store([block])
    this.broadcast({ kind: 'block', block })
  }

  signed(slot: number, transactions: Uint8Array[]): Block {
    const { id: parent, height } = this.preferred
    const content = { parent, height: height + 1, slot, proposer: this.host.self, transactions }
    const id = idOf(content)
    return Block({ id, ...content, signature: this.host.sign(utf8Bytes(id)) })
  }

  /** Only the first proposal of a slot is taken unasked, so a Byzantine proposer cannot fill the disk. */
  onBlock(from: NodeId, block: Block): void {
    if (block.slot <= this.lastProposalSlot) return
    if (this.blockOf(block.parent) === undefined) return this.fetchFrom(from)
    if (!this.blocks.has(block.id) && this.store([block])) this.lastProposalSlot = block.slot
  }

  /**
   * Stores the blocks up to the first that is not valid or cannot be accepted any more. They must be one chain,
   * so a reply adds at most one block per slot.
   * @returns whether all were stored
   */
  store(blocks: readonly Block[]): boolean {
    const areStored = blocks.every((block, i) => {
      if (i > 0 && block.parent !== blocks[i - 1]?.id) return false
      if (this.blocks.has(block.id)) return true
      if (!this.instances.has(block.parent) || !this.isValid(block)) return false
      this.record({ kind: 'block', block })
      this.add(block)
      return true
    })
    this.followPreference()
    return areStored
  }

  isValid(block: Block): boolean {
    const { id, height, slot, proposer, transactions, signature } = block
    const parent = this.blockOf(block.parent)
    if (parent === undefined || height !== parent.height + 1) return false
    // The proposer's clock may be ahead of this one.
    const isEarly = slot * this.slotMicros > this.host.now() + 2 * maxClockOffsetMicros
    if (slot <= parent.slot || isEarly || !this.mayPropose(proposer, slot)) return false
    return (
      fitsInBlock(this, transactions) &&
      id === idOf(block) &&
      this.host.verify(proposer, utf8Bytes(id), signature)
    )
  }

  mayPropose(node: NodeId, slot: number): boolean {
    return node === this.proposerOf(slot)
  }

  private fetchFrom(peer: NodeId): void {
    if (this.asked.has(peer)) return
    this.asked.add(peer)
    this.expected.add(peer)
    this.host.send(peer, { kind: 'getBlocks', above: this.finalisedHeight })
  }

  onGetBlocks(from: NodeId, above: number): void {
    const ids = this.activeChain.slice(above + 1, above + 1 + maxBlocksPerReply)
    this.host.send(from, { kind: 'blocks', blocks: ids.map((id) => this.blockOf(id) as Block) })
  }

  get slot(): number {
    return slotAt(this.host, this.slotMicros)
  }

  private get slotMicros(): number {
    return Math.round(this.parameters.slotMs * 1_000)
  }

  private onSlot(): void {
    const { slot, preferred } = this
    this.host.setTimer('slot', microsUntilSlot(this.host, slot + 1, this.slotMicros))
    this.owesPoll = true
    this.asked.clear()
    const hasRoom = preferred.height - this.finalisedHeight < maxProcessingDepth
    if (hasRoom && slot > preferred.slot && this.proposerOf(slot) === this.host.self)
      this.proposeBlock(slot)
  }

  // ── Event handlers. ──

  /** Confidence is lost in a crash. The preferred blocks are added first, so they are preferred again. */
  start(): void {
    const { accepted } = this
    startChain(this, genesis)
    adopt(this, this.preferred)
    finalise(this, accepted)
    this.instances.set(accepted.id, SnowflakeTree.initial())
    const rank = (block: Block) => 2 * block.height + (isOnChain(this, block) ? 0 : 1)
    const processing = [...this.blocks.values()].filter(({ height }) => height > accepted.height)
    processing.sort((left, right) => rank(left) - rank(right) || (left.id < right.id ? -1 : 1))
    for (const block of processing) this.add(block)
    this.followPreference()
    this.host.setTimer('slot', microsUntilSlot(this.host, this.slot + 1, this.slotMicros))
    this.keepPolling()
  }

  propose(command: ChainCommand, request: RequestId): void {
    submit(this, command, request)
  }

  receive(from: NodeId, message: SnowmanMessage): void {
    this.handle(from, message)
    this.keepPolling()
  }

  private handle(from: NodeId, message: SnowmanMessage): void {
    switch (message.kind) {
      case 'query':
        return this.onQuery(from, message)
      case 'chits':
        return this.onChits(from, message)
      case 'block':
        return this.onBlock(from, message.block)
      case 'getBlocks':
        return this.onGetBlocks(from, message.above)
      case 'blocks':
        if (this.expected.delete(from)) this.store(message.blocks.slice(0, maxBlocksPerReply))
        return
      case 'transaction':
        addToMempool(this, message.transaction)
    }
  }

  timeout(timer: 'poll' | 'slot'): void {
    if (timer === 'poll') this.concludePoll()
    else this.onSlot()
    this.keepPolling()
  }

  apply(record: SnowmanRecord): void {
    if (record.kind === 'block') this.blocks.set(record.block.id, record.block)
    else if (record.kind === 'prefer') this.preferredId = record.id
    else this.acceptedId = record.id
  }
}
