import {
  type Attack,
  coalitionOf,
  list,
  lotteryOf,
  map,
  type NodeId,
  natural,
  text,
  toHex,
  withFields,
} from '@quorate/protocol-api'
import { Block, genesis, type PraosMessage, ValidBlock } from '../praos.messages.ts'
import { Praos } from '../praos.ts'

const noTransactions = () => []

/** A run’s report counts only the blocks that are output. */
function report({ host }: Praos, { id, height }: Block): void {
  host.output({ kind: 'mined', block: id, height })
}

/** The correct nodes that are up, and a way to reach them before anybody else does. */
function victimsOf({ host }: Praos) {
  const coalition = coalitionOf<PraosMessage, Praos>(host)
  return host.nodes.flatMap((id) => {
    const node = coalition.members.includes(id) ? undefined : coalition.observe(id)
    const show = (blocks: Block[]) => coalition.deliverAfter(id, { kind: 'chain', blocks }, 0)
    return node ? [{ id, node, show }] : []
  })
}

/** The attacker tries the lottery on this many of its highest blocks. */
const maxLeaves = 128
/** It starts again when it is this many blocks behind. */
const maxDeficit = 12

/** Its counts are read by `quorate reproduce`. */
export class PrivateChain extends withFields(Praos, {
  secret: map(text, ValidBlock),
  /** The highest secret blocks, highest first. */
  leaves: list(ValidBlock),
  forkHeight: natural,
  attempts: natural,
  successes: natural,
}) {
  override onSlot(): void {
    if (this.leaves.length === 0) this.forkHeight = this.head.block.height
    this.extendLeaves(this.leaves.length === 0 ? [this.head] : this.leaves)
    const [best] = this.leaves
    if (best === undefined) return
    const { height } = this.head.block
    const wins =
      best.block.height > height && height - this.forkHeight >= this.parameters.attackDepth
    if (wins) this.publish()
    else if (height - best.block.height < maxDeficit) return
    this.attempts += 1
    this.leaves = []
    this.secret.clear()
  }

  /** Each nonce is another chance. While an epoch has only one, only the highest block is worth extending. */
  private extendLeaves(parents: readonly ValidBlock[]): void {
    const tried = new Set<string>()
    const made = parents.flatMap((parent) => {
      const nonce = toHex(this.nonceAfter(parent, this.slot))
      if (tried.has(nonce)) return []
      tried.add(nonce)
      return this.forge(parent, this.slot, noTransactions) ?? []
    })
    if (made.length === 0) return
    for (const valid of made) this.secret.set(valid.block.id, valid)
    const leaves = [...made, ...this.leaves].sort((a, b) => b.block.height - a.block.height)
    const lowest = (leaves[0] as ValidBlock).block.height - 5
    this.leaves = leaves.filter(({ block }) => block.height >= lowest).slice(0, maxLeaves)
  }

  /** The secret blocks up to the highest, oldest first. */
  get branch(): Block[] {
    const blocks: Block[] = []
    for (let valid = this.leaves[0]; valid; valid = this.secret.get(valid.block.parent))
      blocks.push(valid.block)
    return blocks.reverse()
  }

  private publish(): void {
    const blocks = this.branch
    this.successes += 1
    for (const block of blocks) report(this, block)
    this.broadcast({ kind: 'chain', blocks })
  }
}

/** Uses each slot that it wins twice: once on the chain of the even nodes, and once on that of the odd ones. */
class NothingAtStake extends Praos {
  override onSlot(): void {
    for (const side of [0, 1]) {
      const victims = victimsOf(this).filter((_, i) => i % 2 === side)
      const parent = victims[0]?.node.head
      const made = parent && this.forge(parent, this.slot, () => [Uint8Array.of(side)])
      if (made === undefined) continue
      report(this, made.block)
      for (const { show } of victims) show([made.block])
    }
  }

  /** It helps nobody to catch up. */
  override receive(): void {}
}

/** Rewrites history with its old keys, and shows the result to any node that has no chain yet. */
class LongRange extends withFields(Praos, { history: list(Block) }) {
  override receive(from: NodeId, message: PraosMessage): void {
    if (message.kind !== 'tip' || message.height > 0) return super.receive(from, message)
    victimsOf(this)
      .find(({ id }) => id === from)
      ?.show([...this.history])
  }

  override start(): void {
    super.start()
    let parent = genesis
    for (let slot = 1; slot < this.slot; slot++) {
      const made = this.forge(parent, slot, () => [Uint8Array.of(0)])
      if (made) this.history.push(made.block)
      parent = made ?? parent
    }
  }
}

/** Withholds a block near the end of the nonce's window if the next epoch is better without it. */
export class GrindsNonce extends withFields(Praos, { chosenEpochs: list(natural) }) {
  override onSlot(): void {
    const { slot, head } = this
    const slotsPerBlock = Math.ceil(1 / this.parameters.activeSlotCoefficient)
    const mayBeLast =
      this.contributesToNonce(slot) && !this.contributesToNonce(slot + slotsPerBlock)
    const made = mayBeLast ? this.forge(head, slot, noTransactions) : undefined
    // Withholding costs this block, so it must gain more than one.
    const gains = made && this.slotsWonAfter(head) > this.slotsWonAfter(made) + 1
    if (gains) this.chosenEpochs.push(this.epochOf(slot) + 1)
    else super.onSlot()
  }

  /** The slots that this node would lead in the next epoch, if no later block changed the nonce. */
  private slotsWonAfter(last: ValidBlock): number {
    const { epochSlots } = this.parameters
    const first = (this.epochOf(this.slot) + 1) * epochSlots
    const nonce = this.nonceAfter(last, first)
    const lottery = lotteryOf(this.host)
    let won = 0
    for (let slot = first; slot < first + epochSlots; slot++) {
      if (this.isLeader(this.host.self, lottery.draw(nonce, slot).value)) won += 1
    }
    return won
  }
}

/** In every slot, sends a block that breaks one rule, and otherwise follows the protocol. */
class InvalidBlocks extends Praos {
  override onSlot(): void {
    super.onSlot()
    const block = this.invalidBlock()
    if (block) this.broadcast({ kind: 'chain', blocks: [block] })
  }

  private invalidBlock(): Block | undefined {
    const { head, slot } = this
    const withTicket = (round: number) => {
      const { proof } = lotteryOf(this.host).draw(this.nonceAfter(head, round), round)
      return this.signed(head, { slot: round, proof, transactions: [] })
    }
    // A slot that it has just won is used again.
    if (head.block.issuer === this.host.self && head.block.slot === slot) return withTicket(slot)
    switch (slot % 3) {
      case 0:
        return this.forge(head, slot + 20, noTransactions)?.block
      case 1:
        return this.forge(head, slot, noTransactions) ? undefined : withTicket(slot)
      default: {
        const { block } = head
        const twin = this.signed(head, { slot, proof: block.proof, transactions: [] })
        return twin && Block({ ...twin, issuer: block.issuer })
      }
    }
  }
}

export const praosAttacks: readonly Attack<Praos>[] = [
  {
    name: 'private-chain',
    what: 'builds a chain in secret, trying every nonce that it can reach, and publishes it once it undoes attackDepth blocks (Bagaria et al. 2019)',
    node: PrivateChain,
    inChaos: true,
  },
  {
    name: 'nothing-at-stake',
    what: 'signs a block on two branches in every slot that it wins, to keep them level',
    node: NothingAtStake,
    inChaos: true,
  },
  {
    name: 'long-range',
    what: 'once corrupted, as in 0=long-range@10min, rewrites history with its old keys and shows it to a new node',
    node: LongRange,
    inChaos: false,
  },
  {
    name: 'grinds-nonce',
    what: 'withholds one of the last blocks that make the next nonce, if that wins it more slots (Cardano’s CPS-0021)',
    node: GrindsNonce,
    inChaos: true,
  },
  {
    name: 'invalid-blocks',
    what: 'sends blocks of slots that it lost, has used already, or that have not begun',
    node: InvalidBlocks,
    inChaos: true,
  },
]
