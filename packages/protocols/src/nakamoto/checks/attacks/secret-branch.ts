import type { Block } from '@quorate/bitcoin-rules/block'
import { type Identifier, nullIdentifier } from '@quorate/bitcoin-rules/identifier'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import { blockType } from '@quorate/bitcoin-rules/wire-types'
import { list, natural, withFields } from '@quorate/protocol-api'
import { BlockEntry, forkPoint } from '../../block-index.ts'
import { acceptBlock } from '../../chain-selection.ts'
import { identifierType } from '../../chain-types.ts'
import { acceptHeader } from '../../header-tree.ts'
import { assemble, foundBlock } from '../../mining.ts'
import { Nakamoto } from '../../nakamoto.ts'

const NakamotoWithSecrets = withFields(Nakamoto, {
  /** The public block on which the secret branch begins. While it is null, the branch begins at the tip. */
  secretRoot: identifierType,
  /** The attacker's own branch from there on, lowest first. */
  secret: list(blockType),
  /** How many of its blocks have been published. The honest side has these too. */
  shown: natural,
})

/** The lengths of two branches from their fork point. */
export interface BranchLengths {
  readonly own: number
  readonly others: number
}

/**
 * An attacker that mines in secret. To its peers it is an honest node that follows the public chain
 * (`tip`). Behind that honest side, a miner extends a private branch. When the attack publishes some of
 * the branch, the honest side accepts and relays those blocks like any others.
 *
 * The attacker knows only what an honest node would receive. A crash loses the private branch, which is
 * never written to disk.
 */
export class SecretBranch extends NakamotoWithSecrets {
  /** Called when a block has been appended to the secret branch. */
  secretGrew(): void {}

  /** Called when the public chain has a new tip. */
  publicGrew(): void {}

  /** Where the secret branch ends: what the attacker works on. */
  get secretTip(): BlockEntry {
    if (this.secretRoot === nullIdentifier) return this.tip
    const last = this.secret[this.secret.length - 1]
    const known = last === undefined ? undefined : this.index.entries.get(last.id)
    return known ?? this.secretEntry(this.secret.length)
  }

  /** The index entry of secret block number `count`. */
  secretEntry(count: number): BlockEntry {
    let entry = this.entry(this.secretRoot)
    for (let i = 0; i < count; i += 1) {
      entry = this.index.add((this.secret[i] as Block).header, entry)
    }
    return entry
  }

  isSecret(id: Identifier): boolean {
    return this.secret.some((block) => block.id === id)
  }

  lengths(): BranchLengths {
    const { tip, secretTip } = this
    const fork = forkPoint(tip, secretTip)
    return { own: secretTip.height - fork.height, others: tip.height - fork.height }
  }

  /**
   * Whether other nodes would switch to the secret branch. Work decides, not length, because the
   * difficulty may differ.
   */
  get isAhead(): boolean {
    return this.isBetter(this.secretTip, this.tip)
  }

  /**
   * How many secret blocks to publish so that other nodes switch: one more than they have, or more if
   * that is not enough work.
   */
  countAhead(others: number): number {
    let count = Math.min(others + 1, this.secret.length)
    while (count < this.secret.length && !this.isBetter(this.secretEntry(count), this.tip)) {
      count += 1
    }
    return count
  }

  // The miner.

  override mineOn(_tip: BlockEntry): void {
    super.mineOn(this.secretTip)
  }

  override template(): Uint8Array {
    return assemble(this, this.secretTip, this.secretTransactions(), 0)
  }

  /** The transactions of the next secret block, other than its coinbase. They must pay no fees. */
  secretTransactions(): readonly Transaction[] {
    return []
  }

  override mined(bytes: Uint8Array): void {
    const block = foundBlock(this, bytes)
    const parent = this.secretTip
    if (block === undefined || block.header.previous !== parent.id) return
    const { id, height } = this.index.add(block.header, parent)
    this.host.output({ kind: 'mined', block: id, height })
    this.keepSecret(block)
  }

  /** Adds a block to the end of the secret branch. */
  keepSecret(block: Block): void {
    if (this.secretRoot === nullIdentifier) this.secretRoot = block.header.previous
    this.secret.push(block)
    this.secretGrew()
    this.mineOn(this.tip)
  }

  // The honest side.

  override tipChanged(before: BlockEntry, after: BlockEntry, fork: BlockEntry): void {
    super.tipChanged(before, after, fork)
    if (this.isSecret(after.id)) return
    this.dropAccepted()
    this.publicGrew()
    this.mineOn(this.tip)
  }

  /** Blocks of the secret branch that are in the public chain by now are no longer secret. */
  dropAccepted(): void {
    if (this.secret.length === 0) return
    const accepted = forkPoint(this.tip, this.secretTip)
    const count = accepted.height - this.entry(this.secretRoot).height
    if (count <= 0) return
    this.secret.splice(0, count)
    this.shown = Math.max(0, this.shown - count)
    this.secretRoot = this.secret.length === 0 ? nullIdentifier : accepted.id
  }

  /**
   * Passes the first `count` blocks to the honest side, which adopts and announces them if they make the
   * better chain.
   */
  show(count: number): void {
    for (let i = this.shown; i < count; i += 1) {
      const block = this.secret[i] as Block
      const entry = acceptHeader(this, block.header)
      if (!(entry instanceof BlockEntry)) throw new Error(`own block refused: ${entry.message}`)
      acceptBlock(this, entry, block)
    }
    this.shown = Math.max(this.shown, count)
    this.dropAccepted()
  }

  /** Abandons the secret branch for the public one. */
  abandon(): void {
    this.secret.length = 0
    this.shown = 0
    this.secretRoot = nullIdentifier
  }
}
