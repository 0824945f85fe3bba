import { Block } from '@quorate/bitcoin-rules/block'
import { isMature } from '@quorate/bitcoin-rules/coins'
import { BlockHeader, encodeHeader } from '@quorate/bitcoin-rules/header'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { BlockEntry } from '../../block-index.ts'
import { assemble, foundBlock } from '../../mining.ts'
import { Nakamoto } from '../../nakamoto.ts'
import { chooseCoins, signedPayment } from '../../wallet.ts'

/** The smallest possible violations of the consensus rules. */
const offences = [
  'a satoshi too much',
  'a second too early',
  'a coin spent too early',
  'a satoshi more paid than spent',
  'a coin spent twice',
  'the height of the next block',
  'a target a little lower',
] as const
type Offence = (typeof offences)[number]

/**
 * The coinbase's claim minus the allowed reward, in satoshis. A node without coins for its
 * violation claims too large a reward instead.
 */
function excessOf(offence: Offence, hasPayments: boolean): number {
  switch (offence) {
    case 'a satoshi too much':
      return 1
    case 'a satoshi more paid than spent':
      // The coinbase claims one satoshi less, so that only the payment is invalid, and not the block's total.
      return hasPayments ? -1 : 1
    case 'a coin spent too early':
    case 'a coin spent twice':
      return hasPayments ? 0 : 1
    default:
      return 0
  }
}

/**
 * Mines blocks that violate one rule by the smallest possible margin, to find nodes that do not enforce
 * it. The previous block determines which rule. Correct nodes ignore the attacker afterwards, so it
 * mines honestly until it has a coin to use.
 */
export class InvalidBlocks extends Nakamoto {
  offenceAfter({ header }: BlockEntry): Offence | undefined {
    if (this.ownCoins.size === 0) return undefined
    return offences[header.fingerprint % offences.length] as Offence
  }

  override candidateTime(tip: BlockEntry): number {
    if (this.offenceAfter(tip) === 'a second too early') return this.medianTime(tip)
    return super.candidateTime(tip)
  }

  override mineOn(tip: BlockEntry): void {
    super.mineOn(tip)
    if (this.mines()) this.host.mine(this.bitsAfter(tip))
  }

  /** The difficulty that this node works at. */
  bitsAfter(tip: BlockEntry): number {
    const bits = this.requiredBits(tip, this.candidateTime(tip))
    return this.offenceAfter(tip) === 'a target a little lower' ? bits - 1 : bits
  }

  override template(): Uint8Array {
    const { tip } = this
    const offence = this.offenceAfter(tip)
    if (offence === undefined) return super.template()
    const invalid = this.invalidPayments(offence)
    const excess = excessOf(offence, invalid.length > 0)
    if (invalid.length > 0) assemble(this, tip, invalid, excess)
    else {
      const pooled = this.chooseTransactions()
      const fees = pooled.reduce((sum, { fee }) => sum + fee, 0)
      const payments = pooled.map(({ transaction }) => transaction)
      assemble(this, tip, payments, fees + excess)
    }
    const { header, transactions } = this.candidate as Block
    const { version, previous, merkleRoot, time, nonce } = header
    const bits = this.bitsAfter(tip)
    const worked = new BlockHeader({ version, previous, merkleRoot, time, bits, nonce })
    this.candidate = new Block(worked, transactions)
    return encodeHeader(worked)
  }

  override coinbase(height: number, fees: number): Transaction {
    const isOther = this.offenceAfter(this.tip) === 'the height of the next block'
    return super.coinbase(isOther ? height + 1 : height, fees)
  }

  invalidPayments(offence: Offence): Transaction[] {
    const { self } = this.host
    if (offence === 'a coin spent too early') {
      const height = this.tip.height + 1
      const young = [...this.ownCoins].find(([, coin]) => !isMature(coin, height, this.chain))
      return young === undefined ? [] : [signedPayment(this, [young], self, young[1].value, 0)]
    }
    const coins = chooseCoins(this, 1)?.slice(0, 1) ?? []
    const [coin] = coins
    if (coin === undefined) return []
    const { value } = coin[1]
    switch (offence) {
      case 'a satoshi more paid than spent':
        return [signedPayment(this, coins, self, value + 1, -1)]
      case 'a coin spent twice':
        return [1, 2].map((amount) => signedPayment(this, coins, self, amount, 0))
      default:
        return []
    }
  }

  /** Sends the block to all peers without validating it, and does not build on it. */
  override mined(bytes: Uint8Array): void {
    if (this.offenceAfter(this.tip) === undefined) return super.mined(bytes)
    const block = foundBlock(this, bytes)
    if (block === undefined) return
    this.host.output({ kind: 'mined', block: block.id, height: this.tip.height + 1 })
    for (const to of this.host.peers) {
      this.host.sendEagerly(to, { kind: 'block', block, padding: this.parameters.blockBytes })
    }
  }
}
