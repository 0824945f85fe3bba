import {
  type BlockHeader,
  type Coin,
  decodeHeader,
  type RuleViolation,
  type Transaction,
} from '@quorate/bitcoin-rules'
import type { NodeId } from '@quorate/protocol-api'
import {
  type BlockEntry,
  type BlockOrder,
  bestOf,
  type NakamotoMessage,
  type Presync,
} from '@quorate/protocols/nakamoto'
import {
  type AcceptedHeaders,
  evictHeaders,
  keepBranches,
  maxHeaders,
} from '@quorate/protocols/nakamoto/synchronisation'
import { provesMisbehaviour } from '@quorate/protocols/nakamoto/transaction-relay'
import type { MachineHost } from '../node/machine-host.ts'
import { inArena, RegtestMachine } from '../node/regtest-machine.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { Rejection } from '../policy/rejection.ts'
import { withName } from './miner-name.ts'

/** What the node's owner has decided about mining. */
interface MiningPolicy {
  name: string
  isMining: boolean
  /** The next block's reward script. During an attack, also its parent and its transactions. */
  order(): BlockOrder
  /** Called within the step in which the node has stored a block of its own. */
  mined?(entry: BlockEntry): void
}

/** Nakamoto consensus on a private network: it mines all the time, and its peers are strangers. */
export class NetworkMachine extends RegtestMachine {
  get policy(): MiningPolicy {
    return inArena(this, 'mining plan', () => ({ name: '', isMining: false, order: () => ({}) }))
  }

  /** The timestamp of the last header that was too far ahead of the clock. */
  get refusedAsTooNew(): { timeSeconds: number } {
    return inArena(this, 'refused as too new', () => ({ timeSeconds: 0 }))
  }

  override nowSeconds(): number {
    return (this.host as MachineHost).clock.seconds
  }

  // Mining.

  override mines(): boolean {
    return this.policy.isMining
  }

  override mineOn(tip: BlockEntry): void {
    super.mineOn(this.policy.order().parent ?? tip)
  }

  override template(order = this.policy.order()): Uint8Array {
    return super.template(order)
  }

  override mined(header: Uint8Array): void {
    super.mined(header)
    const entry = this.entryOf(decodeHeader(header).id)
    if (entry !== undefined) this.policy.mined?.(entry)
    // A block beside the active chain changes no tip, but the next one may need another difficulty.
    this.mineOn(this.tip)
  }

  override coinbase(height: number, fees: number, payTo?: Uint8Array): Transaction {
    return withName(super.coinbase(height, fees, payTo), this.policy.name)
  }

  override commitsToWitnesses(_parent: BlockEntry, chosen: readonly Transaction[]): boolean {
    return chosen.some(({ hasWitness }) => hasWitness)
  }

  // Invalid transactions.

  /** A peer that relays a forged or malformed transaction is dropped. */
  override transactionRejected(from: NodeId, transaction: Transaction, refused: Rejection): void {
    if (provesMisbehaviour(refused) || this.isForged(transaction, refused)) this.ignore(from)
    else super.transactionRejected(from, transaction, refused)
  }

  /** The mempool has stricter rules for scripts than blocks have, and only those of blocks count here. */
  isForged(transaction: Transaction, refused: Rejection): boolean {
    if (refused.kind !== 'violation' || refused.rule !== 'script') return false
    const coins = transaction.spends.map((outpoint) => this.mempool.coin(outpoint) as Coin)
    return this.checkOwners(transaction, coins, this.tip) !== undefined
  }

  // Headers. The difficulty is so low that their proof of work does not limit them, as it does in Bitcoin.

  /** Leaves out the headers for which there is no room. They are requested again when blocks have arrived. */
  override acceptHeaders(headers: readonly BlockHeader[]): AcceptedHeaders {
    const wanted = this.hasRoomForHeaders() ? headers : headers.filter(({ id }) => this.isKnown(id))
    const result = super.acceptHeaders(wanted)
    if (result.broken?.rule === 'future-time')
      this.refusedAsTooNew.timeSeconds = wanted.find(({ id }) => !this.isKnown(id))?.time ?? 0
    return result
  }

  override sumHeader(presync: Presync, header: BlockHeader): RuleViolation | undefined {
    const broken = super.sumHeader(presync, header)
    if (broken?.rule === 'future-time') this.refusedAsTooNew.timeSeconds = header.time
    return broken
  }

  override receive(from: NodeId, message: NakamotoMessage): void {
    // No node prunes, so a correct peer has every block that it has announced.
    if (
      message.kind === 'notFound' &&
      message.blocks.some((id) => this.requests.get(id)?.peer === from)
    )
      return this.ignore(from)
    // A block that nobody has asked for brings a header too.
    const isExcess =
      message.kind === 'block' && !this.hasRoomForHeaders() && !this.isKnown(message.block.id)
    if (!isExcess) super.receive(from, message)
    else evictHeaders(this)
  }

  hasRoomForHeaders(): boolean {
    return this.headers.size < this.parameters.headersAhead + maxHeaders
  }

  /** A correct peer hardly ever has a reorg across a commitment during a presync, and it can connect again. */
  override branchSwapped(peer: NodeId): void {
    this.ignore(peer)
  }

  /** Forgets the headers that no remaining peer has, so that they no longer count against the limit. */
  override peerLeft(peer: NodeId): void {
    super.peerLeft(peer)
    if (this.headers.size === 0) return
    const { connectedPeers } = this.host as MachineHost
    keepBranches(
      this,
      connectedPeers.map((other) => bestOf(this, other)),
    )
  }
}

/** The rules and the state of a node of a private network. */
export type ChainNode = RegtestNode & { readonly machine: NetworkMachine }
