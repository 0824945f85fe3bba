import { hash } from 'node:crypto'
import {
  type ActivationHeights,
  Block,
  type ChainParameters,
  decodeHeader,
  encodeHeader,
  headerOffset,
  type Identifier,
  identifierAt,
  meetsTarget,
  type RuleViolation,
  regtest,
  type Transaction,
  withoutHashing,
} from '@quorate/bitcoin-rules'
import { scriptVerifier } from '@quorate/bitcoin-rules/script'
import type { NodeId } from '@quorate/protocol-api'
import {
  type BlockEntry,
  type BlockOrder,
  type MempoolEntry,
  type MempoolRejection,
  Nakamoto,
  type NakamotoMessage,
  offer,
  transactionsBetween,
} from '@quorate/protocols/nakamoto'
import { curve } from '../keys/curve.ts'
import { acceptTransaction } from '../policy/acceptance.ts'
import { removeConfirmed, restoreDisconnected } from '../policy/chain-update.ts'
import { Mempool } from '../policy/mempool.ts'
import { parentsFirst } from '../policy/mempool-graph.ts'
import { Orphanage } from '../policy/orphanage.ts'
import { acceptPackage, type PackageResult } from '../policy/package-acceptance.ts'
import type { Rejection } from '../policy/rejection.ts'
import { selectByFeeRate } from './block-assembly.ts'
import { submitBlock } from './block-validation.ts'
import type { MachineHost } from './machine-host.ts'
import { systemSeconds } from './node-clock.ts'
import { handleRejection, retryOrphans } from './orphan-resolution.ts'
import { isSegwitActive, versionAfter } from './segwit-activation.ts'

type TransactionMessage = Extract<NakamotoMessage, { kind: 'transaction' }>

/** Bitcoin's own parameters, on regtest. */
export const regtestValues = { chain: 1, targetSpacingSeconds: 600, miners: 0 }

/** Regtest, with Script. The host verifies proof of work, as it does for every node. */
export function regtestChain(activationHeights: Partial<ActivationHeights> = {}): ChainParameters {
  const activation = { ...regtest.activation, ...activationHeights }
  return { ...withoutHashing(regtest), activation, verifyScripts: scriptVerifier(curve) }
}

/**
 * Nakamoto consensus for regtest: blocks are mined on demand, and their timestamps come from a settable
 * clock.
 */
export class RegtestMachine extends Nakamoto {
  get mempool(): Mempool {
    const { policy, clock } = this.host as MachineHost
    return inArena(this, 'mempool', () => new Mempool(this, policy, clock))
  }

  get orphanage(): Orphanage {
    return inArena(this, 'orphanage', () => new Orphanage())
  }

  override get chosenChain(): ChainParameters {
    return (this.host as MachineHost).chain
  }

  /**
   * The time against which timestamps are checked. A mock time in the past must not reject peers'
   * blocks.
   */
  override nowSeconds(): number {
    return Math.max((this.host as MachineHost).clock.seconds, systemSeconds())
  }

  override candidateTime(tip: BlockEntry): number {
    return Math.max(this.earliestTime(tip), (this.host as MachineHost).clock.seconds)
  }

  /** Announces every new tip, however old its timestamp is. */
  override announce(tip: BlockEntry): void {
    const host = this.host as MachineHost
    for (const peer of host.connectedPeers) host.sendEagerly(peer, tip.announcement)
  }

  override mines(): boolean {
    return false
  }

  override acceptTransaction(transaction: Transaction): Rejection | undefined {
    if (this.pool.get(transaction.id)?.transaction.witnessId === transaction.witnessId) return
    const result = acceptTransaction(this.mempool, transaction)
    return 'kind' in result ? result : undefined
  }

  override receiveTransaction(from: NodeId, message: TransactionMessage): void {
    const { transaction } = message
    // It may have been requested by its wtxid.
    if (transaction.hasWitness) this.wanted.delete(transaction.witnessId)
    super.receiveTransaction(from, message)
    if (this.pool.has(transaction.id)) retryOrphans(this, [transaction])
  }

  /** As in Bitcoin Core 30, no transaction costs a peer its connection. */
  override transactionRejected(from: NodeId, transaction: Transaction, refused: Rejection): void {
    handleRejection(this, from, transaction, refused)
  }

  /** No other node shares this host's index, so the entry can go too. */
  override forgetHeader(id: Identifier): void {
    const previous = this.headers.get(id)?.previous ?? ''
    const siblings = this.early.get(previous)?.filter((block) => block.id !== id) ?? []
    if (siblings.length > 0) this.early.set(previous, siblings)
    else this.early.delete(previous)
    super.forgetHeader(id)
    this.index.remove(id)
  }

  override peerLeft(peer: NodeId): void {
    this.orphanage.deleteFrom(peer)
    super.peerLeft(peer)
  }

  override updateMempool(before: BlockEntry, fork: BlockEntry): void {
    const { mempool, tip } = this
    const confirmed = transactionsBetween(this, fork, tip)
    this.orphanage.deleteConfirmed(confirmed)
    mempool.followChain('tip', () => {
      if (tip !== fork) removeConfirmed(mempool, confirmed)
      if (before !== fork) restoreDisconnected(mempool, transactionsBetween(this, fork, before))
    })
  }

  override chooseTransactions(): MempoolEntry[] {
    return selectByFeeRate(this.mempool)
  }

  /**
   * A block without witness transactions needs no commitment. Its coinbase then has no witness either,
   * so nodes that are still waiting for segwit to activate can relay it.
   */
  override commitsToWitnesses(parent: BlockEntry, chosen: readonly Transaction[]): boolean {
    return isSegwitActive(parent) || chosen.some(({ hasWitness }) => hasWitness)
  }

  /** Announces the whole mempool to the peers. */
  offerPool(): void {
    const ids = parentsFirst(this, this.pool.values()).map(({ transaction }) => transaction.id)
    offer(this, ids, undefined)
  }

  /** Accepts a transaction from a client and announces it. */
  submitTransaction(transaction: Transaction): Rejection | undefined {
    const refused = this.acceptTransaction(transaction)
    if (refused === undefined) offer(this, [transaction.id], undefined)
    return refused
  }

  /**
   * Accepts what it can of a client's package and announces that.
   * @param maxFeeRate in satoshis per 1,000 virtual bytes; 0 for no limit
   */
  submitPackage(
    transactions: readonly Transaction[],
    maxFeeRate: number,
    revivesEvicted = false,
  ): PackageResult {
    const result = acceptPackage(this.mempool, transactions, maxFeeRate, revivesEvicted)
    const accepted = transactions.map(({ id }) => id).filter((id) => this.pool.has(id))
    if (accepted.length > 0) offer(this, accepted, undefined)
    return result
  }

  /** Tests mempool acceptance without changing the mempool. Returns each transaction's fee or rejection. */
  tryOut(transactions: readonly Transaction[]): (MempoolRejection | number)[] {
    const scratch = this.mempool.scratch(this.mempool.pool.values())
    return transactions.map((transaction) => {
      const known = scratch.pool.get(transaction.id)
      if (known?.transaction.witnessId === transaction.witnessId) return known.fee
      const result = acceptTransaction(scratch, transaction)
      return 'kind' in result ? result : result.fee
    })
  }

  /** Builds and mines a block, without submitting it to any node. */
  makeBlock(order: BlockOrder): Block {
    const { parent = this.tip } = order
    this.template(order)
    const draft = this.candidate as Block
    this.candidate = undefined
    const header = encodeHeader({ ...draft.header, version: versionAfter(parent) })
    findNonce(header)
    return new Block(decodeHeader(header), draft.transactions)
  }

  /**
   * Accepts a block from a client or from this node's miner.
   * @returns the violated rule, if any
   */
  submitBlock(block: Block): RuleViolation | undefined {
    return submitBlock(this, block)
  }
}

/** A state machine has no fields beyond its declared state, so its host keeps other objects for it. */
export function inArena<T>({ host: { arena } }: Nakamoto, key: string, create: () => T): T {
  if (!arena.has(key)) arena.set(key, create())
  return arena.get(key) as T
}

/** Sets the first nonce that meets the header's target. On regtest this takes about two hashes. */
export function findNonce(header: Uint8Array): void {
  const view = new DataView(header.buffer, header.byteOffset)
  const bits = view.getUint32(headerOffset.bits, true)
  for (let nonce = 0; ; nonce += 1) {
    view.setUint32(headerOffset.nonce, nonce, true)
    const digest = hash('sha256', hash('sha256', header, 'buffer'), 'buffer')
    if (meetsTarget(identifierAt(digest, 0), bits)) return
  }
}
