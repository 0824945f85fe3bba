import { pow } from '@quorate/primitives/exact-math'
import { utf8Bytes } from '@quorate/primitives/utf8'
import {
  bytes,
  durable,
  encode,
  expiringKeysOf,
  lotteryOf,
  type Micros,
  machine,
  map,
  microsUntilSlot,
  type NodeId,
  natural,
  perNode,
  type RequestId,
  sha256,
  slotAt,
  stakesOf,
  struct,
  text,
} from '@quorate/protocol-api'
import { adopt, finalise, forkHeight, startChain } from '../chains/active-chain.ts'
import { ChainCommand, chainState } from '../chains/chain-node.ts'
import { addToMempool, fitsInBlock, submit, transactionsToPropose } from '../chains/mempool.ts'
import { announceTip, fetchFrom, onFetch, onTip } from './diffusion.ts'
import { Block, genesis, idOf, PraosMessage, PraosRecord, ValidBlock } from './praos.messages.ts'
import { praosParameters, slotMicrosOf } from './praos.parameters.ts'

/**
 * Ouroboros Praos: Bernardo David, Peter Gaži, Aggelos Kiayias and Alexander Russell, "Ouroboros Praos: An
 * Adaptively-Secure, Semi-synchronous Proof-of-Stake Blockchain" (Eurocrypt 2018), with Cardano's constants.
 * Stakes do not change during a run.
 *
 * Model: clocks are synchronised, and messages arrive within a bound that is short compared with the time
 * between blocks. Correct nodes hold more than half of the stake that is online, with a margin for that delay.
 * Agreement is probabilistic: a block is undone with a probability that falls exponentially with its depth.
 *
 * It is Nakamoto's longest chain with a lottery by stake instead of mining. Winning costs nothing, so a winner
 * can sign many blocks, and an attacker can build a chain at any time. Four rules make up for that: slots must
 * rise, an epoch has one nonce, old keys are erased, and no node undoes more than k blocks.
 *
 * The paper diffuses whole chains. Here a node sends only the end that the receiver lacks (diffusion.ts).
 */
export class Praos extends machine({
  state: {
    /** Every block that has been on this node's chain, by id. */
    tree: durable(map(text, ValidBlock)),
    /** The id of the last block of the chain C; empty for the genesis block. */
    headId: durable(text),
    /** The slot that has begun most recently. */
    slot: natural,
    /** From each peer, a block that came one slot too early. */
    early: perNode(Block),
    ...chainState,
  },
  message: PraosMessage,
  record: PraosRecord,
  command: ChainCommand,
  timers: ['slot'],
  parameters: praosParameters,
}) {
  // ── Leader election. ──

  /**
   * φ(α) = 1 − (1 − f)^α: the probability that a node with the share α of the stake leads a slot. With this
   * function, splitting stake among several nodes gains nothing.
   */
  thresholdOf(node: NodeId): number {
    const { arena } = this.host
    let thresholds = arena.get('praos thresholds') as readonly number[] | undefined
    if (thresholds === undefined) {
      const stakes = stakesOf(this.host)
      const total = stakes.reduce((sum, stake) => sum + stake, 0)
      const f = this.parameters.activeSlotCoefficient
      thresholds = stakes.map((stake) => 1 - pow(1 - f, stake / total))
      arena.set('praos thresholds', thresholds)
    }
    return thresholds[node] ?? 0
  }

  epochOf(slot: number): number {
    return Math.floor(slot / this.parameters.epochSlots)
  }

  /** η for a slot after this block. It is fixed for a whole epoch, so a leader cannot choose its successors. */
  nonceAfter({ block, nonce, candidateNonce }: ValidBlock, slot: number): Uint8Array {
    const epoch = this.epochOf(slot)
    return epoch === this.epochOf(block.slot) ? nonce : hashOf(candidateNonce, epoch)
  }

  /** Only the first 6k/f slots of an epoch make the next nonce, so all nodes agree on it when it is needed. */
  contributesToNonce(slot: number): boolean {
    const { epochSlots } = this.parameters
    return 10 * (slot % epochSlots) < 6 * epochSlots
  }

  // ── Chain extension. ──

  /** At the start of a slot: a leader extends its chain. */
  onSlot(): void {
    const made = this.forge(this.head, this.slot, transactionsToPropose)
    if (made === undefined) return
    const { block } = made
    this.host.output({ kind: 'mined', block: block.id, height: block.height })
    this.switchTo([made])
    this.broadcast({ kind: 'chain', blocks: [block] })
  }

  /** @returns a block on this parent, or undefined if this node does not lead the slot on that chain */
  forge(
    parent: ValidBlock,
    slot: number,
    transactionsOf: (node: Praos) => Uint8Array[],
  ): ValidBlock | undefined {
    const { self: issuer } = this.host
    if (slot <= parent.block.slot) return undefined
    const { value, proof } = lotteryOf(this.host).draw(this.nonceAfter(parent, slot), slot)
    if (value >= this.thresholdOf(issuer)) return undefined
    const block = this.signed(parent, { slot, proof, transactions: transactionsOf(this) })
    return block && this.withNonces(parent, block, value)
  }

  /** @returns undefined if the key for that slot has been erased */
  signed(
    { block: parent }: ValidBlock,
    { slot, proof, transactions }: Pick<Block, 'slot' | 'proof' | 'transactions'>,
  ): Block | undefined {
    const { self: issuer } = this.host
    const content = {
      parent: parent.id,
      height: parent.height + 1,
      slot,
      issuer,
      proof,
      transactions,
    }
    const id = idOf(content)
    const signature = expiringKeysOf(this.host).sign(this.keyExpiryOf(slot), utf8Bytes(id))
    return signature && Block({ id, ...content, signature })
  }

  keyExpiryOf(slot: number): Micros {
    const { keyPeriodSlots } = this.parameters
    const periods = Math.floor(slot / keyPeriodSlots) + 1
    return periods * keyPeriodSlots * slotMicrosOf(this.parameters)
  }

  withNonces(parent: ValidBlock, block: Block, value: number): ValidBlock {
    const nonce = this.nonceAfter(parent, block.slot)
    const isSameEpoch = this.epochOf(block.slot) === this.epochOf(parent.block.slot)
    const before = isSameEpoch ? parent.candidateNonce : nonce
    const candidateNonce = this.contributesToNonce(block.slot)
      ? hashOf(before, Math.floor(value * 2 ** 48))
      : before
    return ValidBlock({ block, nonce, candidateNonce })
  }

  // ── Chain validation. ──

  /** @returns undefined if the block is not a valid child of this parent */
  validate(parent: ValidBlock, block: Block): ValidBlock | undefined {
    if (block.parent !== parent.block.id || block.height !== parent.block.height + 1)
      return undefined
    if (!this.slotsRise(parent.block, block) || this.isFromFuture(block)) return undefined
    if (!fitsInBlock(this, block.transactions) || !this.isSigned(block)) return undefined
    const { issuer, slot, proof } = block
    const value = lotteryOf(this.host).verify(issuer, this.nonceAfter(parent, slot), slot, proof)
    if (value === undefined || !this.isLeader(issuer, value)) return undefined
    return this.withNonces(parent, block, value)
  }

  /** The blocks up to the first that is not valid. */
  private validPrefixOf(blocks: readonly Block[]): ValidBlock[] {
    const branch: ValidBlock[] = []
    for (const block of blocks) {
      const parent = branch.at(-1) ?? this.validBlockOf(block.parent)
      const valid = parent && this.validate(parent, block)
      if (valid === undefined) break
      branch.push(valid)
    }
    return branch
  }

  /** Otherwise one winning slot would make a chain of any length. */
  slotsRise(parent: Block, block: Block): boolean {
    return block.slot > parent.slot
  }

  /** Otherwise a leader could use all its slots of the epoch at once. */
  isFromFuture(block: Block): boolean {
    return block.slot > this.slot
  }

  isSigned(block: Block): boolean {
    const { id, issuer, slot, signature } = block
    const keys = expiringKeysOf(this.host)
    return (
      id === idOf(block) && keys.verify(issuer, this.keyExpiryOf(slot), utf8Bytes(id), signature)
    )
  }

  isLeader(issuer: NodeId, value: number): boolean {
    return value < this.thresholdOf(issuer)
  }

  // ── Chain selection. ──

  /** maxvalid: adopts a valid chain that is longer than C and undoes at most k blocks. In a tie, C stays. */
  onChain(from: NodeId, blocks: readonly Block[]): void {
    const [first, last] = [blocks[0], blocks.at(-1)]
    if (first === undefined || last === undefined || !this.isLonger(last)) return
    if (this.validBlockOf(first.parent) === undefined) return fetchFrom(this, from)
    // The sender's clock may be a little ahead of this one.
    if (last.slot === this.slot + 1) this.early.set(from, last)
    const branch = this.validPrefixOf(blocks.filter((block) => !this.tree.has(block.id)))
    const [oldest, newest] = [branch[0], branch.at(-1)]
    if (oldest === undefined || newest === undefined || !this.isLonger(newest.block)) return
    const fork = forkHeight(this, this.blockOf(oldest.block.parent) as Block)
    if (!this.mayUndo(this.head.block.height - fork)) return
    this.switchTo(branch)
    announceTip(this, from)
  }

  isLonger({ height }: Block): boolean {
    return height > this.head.block.height
  }

  /** An old fork may have been built cheaply and at leisure, so a node that was present trusts its own past. */
  mayUndo(blocks: number): boolean {
    return blocks <= this.parameters.k
  }

  switchTo(blocks: ValidBlock[]): void {
    this.record({ kind: 'chain', blocks })
    this.followHead()
  }

  /** A block with k blocks after it is final at this node. */
  private followHead(): void {
    adopt(this, this.head.block)
    const height = this.head.block.height - this.parameters.k
    if (height > 0) finalise(this, { id: this.activeChain[height] as string, height })
  }

  get head(): ValidBlock {
    return this.tree.get(this.headId) ?? genesis
  }

  validBlockOf(id: string): ValidBlock | undefined {
    return id === genesis.block.id ? genesis : this.tree.get(id)
  }

  blockOf(id: string): Block | undefined {
    return this.validBlockOf(id)?.block
  }

  // ── Event handlers. ──

  /** A node does not lead the slot in which it starts: it may have done so before a crash. */
  start(): void {
    startChain(this, genesis.block)
    this.followHead()
    this.enterSlot()
    if (this.slot > 0) announceTip(this)
  }

  timeout(): void {
    this.enterSlot()
    // A leader makes its block first, since it could not extend another block of the same slot.
    this.onSlot()
    if (this.early.size === 0) return
    const early = [...this.early].sort(([left], [right]) => left - right)
    this.early.clear()
    for (const [from, block] of early) this.onChain(from, [block])
  }

  private enterSlot(): void {
    const slotMicros = slotMicrosOf(this.parameters)
    this.slot = slotAt(this.host, slotMicros)
    this.host.setTimer('slot', microsUntilSlot(this.host, this.slot + 1, slotMicros))
  }

  receive(from: NodeId, message: PraosMessage): void {
    switch (message.kind) {
      case 'chain':
        return this.onChain(from, message.blocks)
      case 'tip':
        return onTip(this, from, message.height)
      case 'fetch':
        return onFetch(this, from, message)
      case 'transaction':
        addToMempool(this, message.transaction)
    }
  }

  propose(command: ChainCommand, request: RequestId): void {
    submit(this, command, request)
  }

  apply({ blocks }: PraosRecord): void {
    for (const valid of blocks) {
      this.tree.set(valid.block.id, valid)
      this.headId = valid.block.id
    }
  }
}

const NonceInput = struct({ nonce: bytes, number: natural })

function hashOf(nonce: Uint8Array, number: number): Uint8Array {
  return sha256(encode(NonceInput, { nonce, number }))
}
