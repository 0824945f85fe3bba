import type { Block } from '../../../bitcoin-rules/block.ts'
import type { ChainParameters } from '../../../bitcoin-rules/chain-parameters.ts'
import type { BlockHeader } from '../../../bitcoin-rules/header.ts'
import type { Identifier } from '../../../bitcoin-rules/identifier.ts'
import type { Outpoint } from '../../../bitcoin-rules/transaction.ts'
import type { ParameterValues } from '../../../model/index.ts'
import { chainOf, type NakamotoParameters } from '../nakamoto.parameters.ts'
import { faultOfBody } from './specification/bodies.ts'
import {
  ancestorOf,
  faultOfHeader,
  type LinkedHeader,
  medianTimeOf,
  workOf,
} from './specification/headers.ts'
import {
  type AuditedCoin,
  type AuditedCoins,
  addChange,
  type MoneyChange,
  moneyAfter,
  sumOf,
  takeBackChange,
} from './specification/money.ts'

/** A block as the auditor sees it. */
export interface AuditedBlock extends LinkedHeader {
  readonly id: Identifier
  readonly header: BlockHeader
  readonly block: Block
  readonly parent: AuditedBlock | undefined
  readonly chainWork: bigint
  /** What is wrong with the block or its ancestors, in one line; undefined if nothing is. */
  readonly fault: string | undefined
  /** What the block does to the money of its branch; nothing if it has a fault. */
  readonly change: MoneyChange
  /** All money after this block, in satoshis, and in how many coins. */
  readonly supply: number
  readonly coins: number
}

const noChange: MoneyChange = { spent: new Map(), created: new Map() }

/**
 * Judges every block once, by formulas of its own (`specification/`), and uses nothing that a node
 * has computed. So it sees a mistake even if all nodes make it, also one in `rules/`. Proof of work
 * and signatures it takes on trust, since only hosts can judge them.
 */
export class ChainAuditor {
  readonly chain: ChainParameters
  readonly genesis: AuditedBlock
  private readonly blocks = new Map<Identifier, AuditedBlock>()
  /** The money after the block `at`. */
  private readonly money: AuditedCoins = new Map()
  private at: AuditedBlock
  /** The block asked about last: all nodes record the newest. */
  private last: AuditedBlock

  constructor(parameters: ParameterValues) {
    this.chain = chainOf(parameters as NakamotoParameters)
    const { genesis } = this.chain
    const { id, header } = genesis
    this.genesis = {
      id,
      header,
      block: genesis,
      height: 0,
      parent: undefined,
      chainWork: workOf(header.bits),
      fault: undefined,
      change: noChange,
      supply: 0,
      coins: 0,
    }
    this.blocks.set(id, this.genesis)
    this.at = this.genesis
    this.last = this.genesis
  }

  /** A block that was audited before. */
  get(id: Identifier): AuditedBlock | undefined {
    return this.blocks.get(id)
  }

  /**
   * Judges a block whose parent was judged before.
   * @returns the judgement. Two bodies may have the same name: then it is that of the body given.
   * It is kept only if it is the first without a fault
   */
  audit(block: Block): AuditedBlock {
    if (block === this.last.block) return this.last
    this.last = this.auditOf(block)
    return this.last
  }

  private auditOf(block: Block): AuditedBlock {
    const known = this.blocks.get(block.id)
    if (known !== undefined && (known.block === block || haveSameBody(known.block, block))) {
      return known
    }
    const parent = this.blocks.get(block.header.previous)
    if (parent === undefined) throw new Error(`block ${block.id} was recorded before its parent`)
    const judged = this.judge(block, parent)
    if (known?.fault !== undefined || known === undefined) this.blocks.set(block.id, judged)
    return judged
  }

  /** The coins after this block. The caller must not change them. The next call does. */
  coinsAfter(block: AuditedBlock): ReadonlyMap<Outpoint, AuditedCoin> {
    this.moveTo(block)
    return this.money
  }

  private judge(block: Block, parent: AuditedBlock): AuditedBlock {
    const { id, header } = block
    const height = parent.height + 1
    const chainWork = parent.chainWork + workOf(header.bits)
    const change = this.changeBy(block, parent)
    const placed = { id, header, block, height, parent, chainWork }
    if (typeof change === 'string') {
      const { supply, coins } = parent
      return { ...placed, fault: change, change: noChange, supply, coins }
    }
    const { spent, created } = change
    const supply = parent.supply + sumOf(created) - sumOf(spent)
    const coins = parent.coins + created.size - spent.size
    return { ...placed, fault: undefined, change, supply, coins }
  }

  /** What a block does to the money, or what is wrong with it. */
  private changeBy(block: Block, parent: AuditedBlock): MoneyChange | string {
    const height = parent.height + 1
    const fault =
      parent.fault ??
      faultOfHeader(block.header, parent, this.chain) ??
      faultOfBody(block, height, medianTimeOf(parent), this.chain)
    if (fault !== undefined) return fault
    this.moveTo(parent)
    const medianTimeAt = (at: number) => medianTimeOf(ancestorOf(parent, at))
    return moneyAfter(this.money, block, height, medianTimeAt, this.chain)
  }

  /** Brings the money from where it is to after this block. */
  private moveTo(target: AuditedBlock): void {
    const ahead: AuditedBlock[] = []
    let goal = target
    while (goal !== this.at) {
      if (goal.height > this.at.height) {
        ahead.push(goal)
        goal = goal.parent as AuditedBlock
      } else {
        takeBackChange(this.money, this.at.change)
        this.at = this.at.parent as AuditedBlock
      }
    }
    for (const { change } of ahead.reverse()) addChange(this.money, change)
    this.at = target
  }
}

function haveSameBody(one: Block, other: Block): boolean {
  return (
    one.transactions.length === other.transactions.length &&
    one.transactions.every(({ witnessId }, i) => witnessId === other.transactions[i]?.witnessId)
  )
}

/** A short name, for sentences: the last digits, in which names differ. */
export function brief(id: Identifier): string {
  return `…${id.slice(-8)}`
}
