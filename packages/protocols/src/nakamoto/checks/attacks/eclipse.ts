import type { Block } from '@quorate/bitcoin-rules/block'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import { bool, type NodeId, withFields } from '@quorate/protocol-api'
import type { BlockEntry } from '../../block-index.ts'
import type { Message, NakamotoMessage } from '../../nakamoto.messages.ts'
import { maxHeaders } from '../../synchronisation.ts'
import { ConflictingPayments } from './conflicting-payments.ts'

/**
 * Eclipse attack (Heilman, Kendler, Zohar and Goldberg, "Eclipse Attacks on Bitcoin's Peer-to-Peer
 * Network", 2015). All of the victim's connections lead to the attacker, which controls what the victim
 * sees. How it got them is not modelled: a partition that only the attacker bridges has the same effect.
 *
 * The victim sees a separate branch on which the attacker pays it, while everybody else receives a
 * refund of the same coin. The victim's own blocks help to confirm the payment. After
 * `attackConfirmations` the goods are handed over, and the attacker reveals the public chain, which
 * never contained the payment.
 */
export class Eclipse extends withFields(ConflictingPayments, {
  /** The victim has been deceived once, which is enough. */
  over: bool,
}) {
  get victim(): NodeId {
    const { attackVictim } = this.parameters
    return attackVictim < 0 ? (this.host.nodes[this.host.nodes.length - 1] as NodeId) : attackVictim
  }

  override get merchant(): NodeId {
    return this.victim
  }

  override prepare(): void {
    if (!this.over) super.prepare()
  }

  override ready(): void {
    // The victim's chain must fork here, because later public blocks contain the refund.
    this.secretRoot = this.tip.id
    this.sendOut(this.refund as Transaction)
  }

  override secretTransactions(): readonly Transaction[] {
    return this.payment !== undefined && this.secret.length === 0 ? [this.payment] : []
  }

  override secretBlockFound(): void {
    const { header } = this.secretTip
    this.host.send(this.victim, { kind: 'headers', headers: [header] })
  }

  override publicBlockFound(): void {
    const refund = this.refund as Transaction
    // A peer that lacked the latest block may have rejected the transaction earlier.
    if (this.confirmedHeight(refund) === 0) this.sendOut(refund)
  }

  /** The attacker's honest side sends nothing to the victim. */
  override isIgnored(peer: NodeId): boolean {
    return (this.attacking && peer === this.victim) || super.isIgnored(peer)
  }

  override receive(from: NodeId, message: NakamotoMessage): void {
    if (!this.attacking || from !== this.victim) return super.receive(from, message)
    switch (message.kind) {
      case 'hello':
        if (!message.answer) return
        return this.host.send(from, { kind: 'hello', tip: this.secretTip.header, answer: false })
      case 'getHeaders':
        return this.sendHeadersToVictim(message)
      case 'getData':
        return this.sendToVictim(message)
      case 'headers':
        return this.requestFromVictim(message.headers)
      case 'block':
        return this.takeFromVictim(message.block)
      default:
        // The victim's transactions go no further.
        return
    }
  }

  /** Sends the headers of the secret branch, after the last one that the victim has. */
  sendHeadersToVictim({ locator }: Message<'getHeaders'>): void {
    const { secretTip } = this
    const known = locator
      .map((id) => this.deceptiveEntry(id))
      .find((entry) => entry !== undefined && secretTip.descendsFrom(entry))
    const headers: BlockHeader[] = []
    const from = (known ?? this.index.genesis).height + 1
    for (let height = from; height <= secretTip.height; height += 1) {
      if (headers.length < maxHeaders) headers.push(secretTip.ancestor(height).header)
    }
    this.host.send(this.victim, { kind: 'headers', headers })
  }

  sendToVictim({ blocks }: Message<'getData'>): void {
    const padding = this.parameters.blockBytes
    for (const id of blocks) {
      const block = this.blockOf(id) ?? this.secret.find((secret) => secret.id === id)
      if (block !== undefined) this.host.send(this.victim, { kind: 'block', block, padding })
    }
    const enough = this.secret.length >= this.parameters.attackConfirmations
    if (enough && blocks.includes(this.secretTip.id)) this.releaseVictim()
  }

  /** Requests a block that the victim has mined, which may extend the secret branch. */
  requestFromVictim(headers: readonly BlockHeader[]): void {
    const header = headers[headers.length - 1]
    if (header?.previous !== this.secretTip.id) return
    this.host.send(this.victim, { kind: 'getData', blocks: [header.id], compact: false })
  }

  takeFromVictim(block: Block): void {
    const { id, bits, previous } = block.header
    if (previous === this.secretTip.id && this.host.verifyWork(id, bits)) this.keepSecret(block)
    if (this.secret.length >= this.parameters.attackConfirmations) this.releaseVictim()
  }

  deceptiveEntry(id: Identifier): BlockEntry | undefined {
    return this.isSecret(id) ? this.index.entries.get(id) : this.entryOf(id)
  }

  /** Ends the attack once the goods have been handed over. */
  releaseVictim(): void {
    this.over = true
    this.abandon()
    this.forgetPayments()
    this.host.send(this.victim, this.tip.announcement)
    this.mineOn(this.tip)
  }
}
