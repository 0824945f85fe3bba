import {
  durable,
  list,
  machine,
  map,
  microsPerMillisecond,
  type NodeId,
  type RequestId,
  text,
} from '@quorate/protocol-api'
import { adopt, finalise, startChain } from '@quorate/protocols/chains/active-chain'
import { ChainCommand, chainParameters, chainState } from '@quorate/protocols/chains/chain-node'
import {
  addToMempool,
  fitsInBlock,
  submit,
  transactionsToPropose,
} from '@quorate/protocols/chains/mempool'
import { LinkedBlock } from './block.ts'
import type { ChainDeclaration, ChainView } from './declaration.ts'
import {
  ChainMessage,
  ChainRecord,
  type Content,
  genesisBlock,
  idOf,
  type NodeBlock,
  SealedBlock,
  sealedOf,
} from './messages.ts'
import { ownBlockRejected } from './own-block.ts'
import { onMessage, publish, repeatHead } from './relay.ts'
import { Rules } from './rules.ts'

export type ChainTimer = 'repeat head' | 'sign' | 'update target'

/** A schema cannot hold objects that point to each other. A linked block follows from its id, so it is in the arena. */
interface Linked {
  readonly rules: Rules
  readonly blocks: Map<string, NodeBlock>
}

/**
 * The node that `defineChain` gives an author's rules. It stores every valid block, follows the head that the
 * rules choose, and keeps a mempool. `Miner` and `Signer` add how blocks are made and verified.
 */
export class RulesNode extends machine({
  state: {
    blocks: durable(map(text, SealedBlock)),
    /** The ids of each block's children, in order of arrival. */
    childIds: durable(map(text, list(text))),
    /** Empty until the first block. */
    headId: durable(text),
    /** The block that was last fetched because a peer announced it. */
    requested: text,
    ...chainState,
  },
  message: ChainMessage,
  record: ChainRecord,
  command: ChainCommand,
  timers: ['repeat head', 'sign', 'update target'],
  parameters: chainParameters,
}) {
  /** `defineChain` sets it on a subclass. */
  static readonly chain: ChainDeclaration

  /** Begins to mine or sign on the current head. */
  extend(): void {}

  /** Whether the id is right, and the seal proves the work or the maker. */
  isSealed(_block: SealedBlock, _difficulty: number): boolean {
    return false
  }

  start(): void {
    startChain(this, genesisBlock)
    this.followHead()
    repeatHead(this)
  }

  timeout(_timer: ChainTimer): void {
    repeatHead(this)
  }

  receive(from: NodeId, message: ChainMessage): void {
    onMessage(this, from, message)
  }

  propose(command: ChainCommand, request: RequestId): void {
    submit(this, command, request)
  }

  /** Adds a transaction that a peer has relayed to the mempool. */
  admit(transaction: Uint8Array): void {
    addToMempool(this, transaction)
  }

  apply(record: ChainRecord): void {
    if (record.kind !== 'block') return
    const { id, parent } = record.block
    this.blocks.set(id, record.block)
    this.childIds.set(parent, [...(this.childIds.get(parent) ?? []), id])
    this.headId = record.head
  }

  /** Stores a new block from a peer if it connects and is valid, and otherwise warns of it. */
  accept(sealed: SealedBlock, from: NodeId): boolean {
    const reason = this.structuralFlawOf(sealed) ?? this.storeIfSealed(sealed)
    if (reason === undefined) return true
    // The peer chose the id, so it may have any length.
    const block = `block ${sealed.id.slice(0, 64)} at height ${sealed.height}`
    this.host.warn?.(`node ${from}`, `rejected ${block} from node ${from}: ${reason}`)
    return false
  }

  private structuralFlawOf(sealed: SealedBlock): string | undefined {
    const { parent, height, maker, transactions } = sealed
    if (!this.connects(sealed)) return 'its parent or one of its uncles is unknown'
    if (this.blockOf(parent)?.height !== height - 1)
      return "its height does not follow its parent's"
    if (maker >= this.rules.nodes) return `its maker ${maker} is not a node of this chain`
    if (fitsInBlock(this, transactions)) return undefined
    return 'it has more transactions than maxTransactionsPerBlock, or one of them is too large'
  }

  /** @returns why the node rejects the block, or undefined if it has stored the block */
  private storeIfSealed(sealed: SealedBlock): string | undefined {
    const block = this.link(sealed)
    if (this.isSealed(sealed, block.difficulty)) return this.storeIfValid(block)
    return this.rules.declared.signAtMs
      ? "it does not have its maker's signature"
      : 'it does not prove the work that the rule difficulty requires'
  }

  /** Whether the node has the blocks that this one refers to. */
  connects({ parent, uncles }: SealedBlock): boolean {
    return [parent, ...uncles].every((id) => id === genesisBlock.id || this.blocks.has(id))
  }

  /**
   * A block that is invalid now is not remembered, since it may only be early.
   * @returns why the node rejects the block, or undefined if it has stored the block
   */
  storeIfValid(block: NodeBlock): string | undefined {
    const reason = this.flawOf(block)
    if (reason === undefined) this.store(this.cached(block))
    return reason
  }

  /** Why the rules reject a block whose seal has been verified, or undefined if they accept it. */
  flawOf(block: NodeBlock): string | undefined {
    if (this.rules.valid(block, this.view())) return undefined
    return block.uncles.length > 0 && !this.rules.declared.uncles
      ? 'it cites uncles, but this chain has no rule uncles'
      : 'the rule valid returned false'
  }

  /** Adopts and publishes a block that this node has just made. */
  onOwnBlock(block: NodeBlock): void {
    // Its timestamp may be ahead of this clock, because it has to follow its parent's.
    const view = this.view(Math.max(this.nowMs, block.timeMs))
    if (!this.rules.valid(block, view)) throw ownBlockRejected('valid', block)
    const before = this.head
    this.store(block)
    if (this.head === before) throw ownBlockRejected('head', block)
    publish(this, [sealedOf(block)])
  }

  made(sealed: SealedBlock): void {
    this.host.output({ kind: 'mined', block: sealed.id, height: sealed.height })
    this.onOwnBlock(this.cached(this.link(sealed)))
  }

  store(block: NodeBlock): void {
    const { rules, head: before } = this
    // No step needs the reward, but a run should report a rule that throws.
    rules.reward(block)
    const { nowMs, children, receivedAtMs } = this.view()
    const view = rules.viewAt(nowMs, {
      children: (one) => (one === block.parent ? [...children(one), block] : children(one)),
      receivedAtMs,
    })
    const head = rules.head(before, block, view)
    this.recordBlock(block, head)
    if (head !== before) this.followHead()
  }

  recordBlock(block: NodeBlock, head: NodeBlock): void {
    this.record({ kind: 'block', block: sealedOf(block), head: idOf(head) })
  }

  /** `withReceivedTimes` overrides it for a chain that is known to read it. */
  receivedAtMs(_block: NodeBlock, _nowMs: number): number {
    throw new RangeError(
      'it calls receivedAtMs, but the nodes store those times only for a chain that is known to read them: name receivedAtMs in the rule itself, as in head(current, added, { receivedAtMs })',
    )
  }

  followHead(): void {
    adopt(this, sealedOf(this.head))
    const final = this.rules.final(this.head, this.view())
    if (final) finalise(this, sealedOf(final))
    this.extend()
  }

  contentOf({ parent, height, maker, timeMs, uncles }: NodeBlock): Content {
    const transactions = parent === this.head ? transactionsToPropose(this) : []
    return { parent: idOf(parent), height, maker, timeMs, uncles: uncles.map(idOf), transactions }
  }

  get head(): NodeBlock {
    return this.linked(this.headId || genesisBlock.id)
  }

  get nowMs(): number {
    return Math.floor(this.host.now() / microsPerMillisecond)
  }

  view(nowMs = this.nowMs): ChainView {
    return this.rules.viewAt(nowMs, {
      children: (block) => {
        const ids = this.childIds.get((block as NodeBlock).data?.id ?? '') ?? []
        return ids.map((id) => this.linked(id))
      },
      receivedAtMs: (block) => this.receivedAtMs(block as NodeBlock, nowMs),
    })
  }

  blockOf(id: string): SealedBlock | undefined {
    return id === genesisBlock.id ? genesisBlock : this.blocks.get(id)
  }

  get rules(): Rules {
    return this.arena.rules
  }

  /** A block that this node has. After a restart the chain may be too long to link by recursion. */
  linked(id: string): NodeBlock {
    const { blocks } = this.arena
    for (const pending = [id]; !blocks.has(id); ) {
      const sealed = this.blockOf(pending.at(-1) as string) as SealedBlock
      const missing = [sealed.parent, ...sealed.uncles].find((one) => !blocks.has(one))
      if (missing === undefined) blocks.set(pending.pop() as string, this.link(sealed))
      else pending.push(missing)
    }
    return blocks.get(id) as NodeBlock
  }

  private link(sealed: SealedBlock): NodeBlock {
    const { id, maker, timeMs } = sealed
    const parent = this.linked(sealed.parent)
    // Work makes the beginning of an id small, but leaves its end uniform.
    const hash = Number.parseInt(id.slice(-8), 16) / 0x1_0000_0000
    const block = this.rules.newBlock(parent, maker, timeMs, hash)
    block.uncles = sealed.uncles.map((uncle) => this.linked(uncle))
    block.data = sealed
    return block
  }

  /** The one object for a block whose id has been verified. */
  cached(block: NodeBlock): NodeBlock {
    const { blocks } = this.arena
    if (!blocks.has(idOf(block))) blocks.set(idOf(block), block)
    return blocks.get(idOf(block)) as NodeBlock
  }

  private get arena(): Linked {
    const { arena, nodes } = this.host
    if (!arena.has('linked blocks')) {
      const { chain } = this.constructor as typeof RulesNode
      const blocks = new Map([[genesisBlock.id, LinkedBlock.genesis(genesisBlock)]])
      arena.set('linked blocks', { rules: new Rules(chain, nodes.length, this.parameters), blocks })
    }
    return arena.get('linked blocks') as Linked
  }
}
