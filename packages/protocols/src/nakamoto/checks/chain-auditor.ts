import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import type { ParameterValues } from '@quorate/protocol-api'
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
  /** Why the block or an ancestor is invalid, in one line; undefined if it is valid. */
  readonly fault: string | undefined
  /** How the block changes the UTXO set; empty if it is invalid. */
  readonly change: MoneyChange
  /** The total supply after this block, in satoshis, and the number of coins. */
  readonly supply: number
  readonly coins: number
}

const noChange: MoneyChange = { spent: new Map(), created: new Map() }

/**
 * Validates every block once with an independent implementation of the rules (`specification/`), and
 * uses nothing that a node has computed. It therefore catches a mistake that all nodes share, including
 * one in `bitcoin-rules`. It trusts proof of work and signatures, which only hosts can verify.
 */
export class ChainAuditor {
  readonly chain: ChainParameters
  readonly genesis: AuditedBlock
  private readonly blocks = new Map<Identifier, AuditedBlock>()
  /** The UTXO set after the block `at`. */
  private readonly money: AuditedCoins = new Map()
  private at: AuditedBlock
  /** The block audited last, cached because all nodes record the newest block. */
  private last: AuditedBlock
  private readonly checksDifficulty: boolean

  constructor(parameters: ParameterValues, checksDifficulty = true) {
    this.checksDifficulty = checksDifficulty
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
   * Validates a block whose parent has been audited.
   * @returns the result for this body. Two bodies can share a block hash; the first valid one is kept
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

  /** The UTXO set after this block. The caller must not change it, and the next call invalidates it. */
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

  /** The block's change to the UTXO set, or why the block is invalid. */
  private changeBy(block: Block, parent: AuditedBlock): MoneyChange | string {
    const height = parent.height + 1
    const fault =
      parent.fault ??
      faultOfHeader(block.header, parent, this.chain, this.checksDifficulty) ??
      faultOfBody(block, height, medianTimeOf(parent), this.chain)
    if (fault !== undefined) return fault
    this.moveTo(parent)
    const medianTimeAt = (at: number) => medianTimeOf(ancestorOf(parent, at))
    return moneyAfter(this.money, block, height, medianTimeAt, this.chain)
  }

  /** Moves the UTXO set to the state after this block. */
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
