import type {
  ActivationHeights,
  Block,
  ChainParameters,
  Coin,
  Identifier,
  Outpoint,
  RuleViolation,
  Transaction,
  TransactionOutput,
} from '@quorate/bitcoin-rules'
import { type NodeId, type Output, parameterValues } from '@quorate/protocol-api'
import {
  type BlockEntry,
  type BlockOrder,
  effectsOf,
  type MempoolRejection,
  type NakamotoMessage,
  nakamotoParameters,
  prefer,
  spendable,
} from '@quorate/protocols/nakamoto'
import { mempoolFull } from '../policy/acceptance.ts'
import { type MempoolPolicy, policyWith } from '../policy/mempool-policy.ts'
import type { PackageResult } from '../policy/package-acceptance.ts'
import { History } from './history.ts'
import { MachineHost } from './machine-host.ts'
import { NodeClock } from './node-clock.ts'
import { type NodeSnapshot, restoreMachine, snapshotMachine } from './node-snapshot.ts'
import { RegtestMachine, regtestChain, regtestValues } from './regtest-machine.ts'
import { scriptHashOf } from './script-hash.ts'
import { SeededRandom } from './seeded-random.ts'
import { Sightings } from './sightings.ts'

/** A change in the node: a new tip, a new mempool transaction, or a restored snapshot. */
export type NodeEvent =
  | {
      readonly kind: 'tip'
      /** The blocks that were added to the active chain, lowest first. */
      readonly connected: readonly BlockEntry[]
      /** The blocks that were removed from the active chain, highest first. */
      readonly disconnected: readonly BlockEntry[]
    }
  | { readonly kind: 'transaction'; readonly transaction: Transaction }
  | { readonly kind: 'reverted' }

export interface RegtestNodeOptions {
  /** The same seed gives the same blocks, given the same calls at the same times. */
  readonly seed: string
  /** The mock time, in seconds since 1970; undefined follows the system clock. */
  readonly time?: number | undefined
  /** The heights from which soft forks are enforced (default: the first block). */
  readonly activationHeights?: Partial<ActivationHeights> | undefined
  /** Changes to the mempool policy (default: Bitcoin Core 30's). */
  readonly policy?: Partial<MempoolPolicy> | undefined
  /** The initial block download ends with a tip this recent (default: one day). */
  readonly maxTipAgeSeconds?: number | undefined
}

/** What a node of another chain has in place of regtest's. */
interface OtherChain {
  readonly chain: ChainParameters
  readonly clock: NodeClock
  readonly Machine: typeof RegtestMachine
}

const daySeconds = 86_400

/** The node's side of a connection. */
export interface ConnectedPeer {
  readonly id: NodeId
  /** Takes a message from the peer to the node. */
  receive(message: NakamotoMessage): void
  leave(): void
}

/** An unspent output, confirmed or in the mempool. */
export interface UnspentOutput {
  readonly id: Identifier
  readonly index: number
  readonly outpoint: Outpoint
  readonly coin: Coin
  /** The height of its block; 0 in the mempool. */
  readonly height: number
}

/**
 * An in-process regtest node. Its methods return immediately: nothing waits for a clock, a miner or
 * another process.
 */
export class RegtestNode {
  readonly seed: string
  readonly clock: NodeClock
  readonly history = new History()
  sightings = new Sightings()
  readonly random: SeededRandom
  /** The fee rate that `estimatesmartfee` returns and wallets pay, in satoshis per 1,000 virtual bytes. */
  feeRate = 1_000
  readonly host: MachineHost
  /** The consensus state machine. Other code may read its state, but must change it only through this class. */
  readonly machine: RegtestMachine
  /** On a node with a disk, it stores the transactions of clients before the mempool takes them. It may throw. */
  storeSubmitted: ((transactions: readonly Transaction[]) => void) | undefined
  /** Whether an evicted transaction returns when the mempool has room, as it does on a network's node. */
  revivesEvicted = false
  /** The active chain as `history` has it, by height. */
  readonly #active: BlockEntry[]
  readonly #watchers = new Set<(event: NodeEvent) => void>()
  readonly #maxTipAgeSeconds: number
  readonly #unsettled = new Set<(failure: Error) => void>()
  #hasCaughtUp = false
  #failure: Error | undefined

  constructor(
    { seed, time, activationHeights, policy, maxTipAgeSeconds }: RegtestNodeOptions,
    other?: OtherChain,
  ) {
    this.seed = seed
    this.#maxTipAgeSeconds = maxTipAgeSeconds ?? daySeconds
    this.clock = other?.clock ?? new NodeClock(time)
    this.random = new SeededRandom(seed)
    this.host = new MachineHost({
      chain: other?.chain ?? regtestChain(activationHeights),
      policy: policyWith(policy),
      clock: this.clock,
      random: this.random,
      output: (event) => this.#follow(event),
      pooled: (transaction) => {
        this.recordSighting(transaction)
        this.#emit({ kind: 'transaction', transaction })
      },
    })
    const Machine = other?.Machine ?? RegtestMachine
    this.machine = new Machine(this.host, parameterValues(nakamotoParameters, regtestValues))
    this.machine.mempool.watch(({ kind, transaction, cause }) => {
      if (kind === 'added' && cause !== 'revert') this.host.pooled(transaction)
    })
    this.host.adopt(this.machine)
    this.#active = [this.machine.index.genesis]
  }

  /** Starts the node. Any records of an earlier run must have been applied first. */
  start(): void {
    this.host.step(() => this.machine.start())
    this.#catchUp()
  }

  /** Resolves once all changes so far would survive `kill -9`. If the node has no disk, it resolves immediately. */
  async settled(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#unsettled.add(reject)
      this.host.afterRecords(() => {
        this.#unsettled.delete(reject)
        resolve()
      })
      if (this.#failure) reject(this.#failure)
    })
  }

  /** The disk has failed, so `settled` rejects where it would have to wait. */
  fail(failure: Error): void {
    this.#failure = failure
    for (const reject of this.#unsettled) reject(failure)
  }

  stop(): void {
    this.host.stop()
    this.#watchers.clear()
  }

  // Queries.

  get chain(): ChainParameters {
    return this.machine.chain
  }

  get tip(): BlockEntry {
    return this.machine.tip
  }

  /**
   * Whether the node is in its initial block download, which lasts until the node first has a recent tip. As in Bitcoin
   * Core, once this value is false, it stays false until the node restarts.
   */
  get isInInitialDownload(): boolean {
    return !(this.#hasCaughtUp || this.#isTipRecent())
  }

  /** The block of the active chain at this height. */
  blockAt(height: number): BlockEntry | undefined {
    return this.#active[height]
  }

  /** The unspent output at this outpoint, in the chain or the mempool. */
  coin(outpoint: Outpoint): Coin | undefined {
    return spendable(this.machine, outpoint)
  }

  /** The unspent outputs with this script, on the chain and in the mempool, the oldest first. */
  unspent(scriptHash: string): UnspentOutput[] {
    const { machine, history } = this
    const confirmed = history.ofScript(scriptHash).map(({ transaction }) => transaction)
    const waiting = [...machine.pool.values()].map(({ transaction }) => transaction)
    return [...confirmed, ...waiting]
      .flatMap((transaction) => this.unspentOf(transaction))
      .filter(({ coin }) => scriptHashOf(coin.lockingScript) === scriptHash)
  }

  /** The outputs of a transaction that neither the chain nor the mempool spends. */
  unspentOf({ id, creates }: Transaction): UnspentOutput[] {
    const height = this.history.get(id)?.block.height ?? 0
    return creates.flatMap((outpoint, index) => {
      const coin = this.machine.spenders.has(outpoint) ? undefined : this.coin(outpoint)
      return coin === undefined ? [] : [{ id, index, outpoint, coin, height }]
    })
  }

  /** The output at this outpoint, spent or not. */
  output(outpoint: Outpoint): TransactionOutput | undefined {
    const [id = '', index] = outpoint.split(':')
    return this.everSeen(id)?.outputs[Number(index)]
  }

  /** The outputs that a transaction spends, as far as the node knows them. */
  spentBy({ spends }: Transaction): TransactionOutput[] {
    return spends.flatMap((outpoint) => this.output(outpoint) ?? [])
  }

  /** The transaction of the chain or the mempool that spends an output. */
  spenderOf(outpoint: Outpoint): Identifier | undefined {
    return this.history.spenderOf(outpoint) ?? this.machine.spenders.get(outpoint)
  }

  /**
   * The transactions in the chain or the mempool that conflict with the given transaction, because they spend the same
   * coins.
   */
  conflictsOf({ id, spends }: Transaction): Identifier[] {
    const spenders = new Set(spends.flatMap((outpoint) => this.spenderOf(outpoint) ?? []))
    return [...spenders].filter((spender) => spender !== id)
  }

  /** Finds a transaction that is in the active chain or the mempool, or that was there earlier. */
  everSeen(id: Identifier): Transaction | undefined {
    return this.transaction(id) ?? this.sightings.get(id)?.transaction
  }

  /** A transaction of the active chain or of the mempool. */
  transaction(id: Identifier): Transaction | undefined {
    return this.machine.pool.get(id)?.transaction ?? this.history.get(id)?.transaction
  }

  /**
   * The number of confirmations that a transaction has. It is 0 if the transaction is in the mempool, and undefined if
   * the transaction is in neither the mempool nor the active chain.
   */
  confirmations(id: Identifier): number | undefined {
    const block = this.history.get(id)?.block
    if (block !== undefined) return this.tip.height - block.height + 1
    return this.machine.pool.has(id) ? 0 : undefined
  }

  // Commands.

  /**
   * Submits a client's transaction to the mempool.
   * @returns the reason for a rejection, or undefined if the transaction was accepted
   */
  submit(transaction: Transaction): MempoolRejection | undefined {
    const refused = this.#storingFirst(() => this.machine.submitTransaction(transaction))
    // A full mempool takes a transaction and evicts it at once. If it returns later, a client that was told of a
    // rejection would pay twice.
    return this.revivesEvicted && refused?.core === mempoolFull.core ? undefined : refused
  }

  /** @param maxFeeRate in satoshis per 1,000 virtual bytes; 0 for no limit */
  submitPackage(transactions: readonly Transaction[], maxFeeRate: number): PackageResult {
    return this.#storingFirst(() =>
      this.machine.submitPackage(transactions, maxFeeRate, this.revivesEvicted),
    )
  }

  /**
   * Submits transactions that are stored already, parents first. A transaction that is rejected stays out of the
   * mempool.
   */
  resubmit(transactions: readonly Transaction[]): void {
    const waiting = new Map(transactions.map((transaction) => [transaction.id, transaction]))
    // A transaction whose parent is still waiting moves to the end.
    for (const [id, transaction] of waiting) {
      waiting.delete(id)
      if (transaction.inputs.some(({ previousId }) => waiting.has(previousId)))
        waiting.set(id, transaction)
      else if (!this.transaction(id))
        this.host.step(() => this.machine.submitTransaction(transaction))
    }
  }

  recordSighting(transaction: Transaction): void {
    this.sightings.note({ transaction, timeSeconds: this.clock.seconds, height: this.tip.height })
  }

  /**
   * Tests mempool acceptance of these transactions in order, without changing the mempool.
   * @returns for each transaction, its fee in satoshis or the reason for its rejection
   */
  tryOut(transactions: readonly Transaction[]): (MempoolRejection | number)[] {
    return this.host.step(() => this.machine.tryOut(transactions))
  }

  /**
   * Invalidates or reconsiders a block and its descendants. If several chains are then equally good, the chain that the
   * node received first becomes active.
   */
  judge(kind: 'invalidate' | 'reconsider', id: Identifier): void {
    this.host.step(() => this.machine.propose({ kind, block: id }, { client: 0, sequence: 0 }))
    const { machine, tip } = this
    const earliest = machine.blocks.find(
      (block) => !machine.marks.has(block.id) && !machine.isBetter(tip, machine.entry(block.id)),
    )
    if (earliest) this.host.step(() => prefer(machine, machine.entry(earliest.id)))
  }

  submitBlock(block: Block): RuleViolation | undefined {
    return this.host.step(() => this.machine.submitBlock(block))
  }

  /** Builds and mines a block, without submitting it to any node. */
  makeBlock({ payTo, parent, transactions }: BlockOrder): Block {
    // Mempool transactions may depend on blocks that another branch lacks.
    const chosen = transactions ?? (parent === undefined || parent === this.tip ? undefined : [])
    const order = {
      ...(payTo && { payTo }),
      ...(parent && { parent }),
      ...(chosen && { transactions: chosen }),
    }
    return this.host.step(() => this.machine.makeBlock(order))
  }

  /**
   * Mines a block and submits it.
   * @throws BlockRefused if the requested transactions are invalid
   */
  mine(order: BlockOrder): BlockEntry {
    const block = this.makeBlock(order)
    const broken = this.submitBlock(block)
    if (broken !== undefined) throw new BlockRefused(broken)
    return this.machine.entry(block.id)
  }

  /**
   * Forces a reorg: replaces the last `depth` blocks with a branch that is one block longer. The transactions of the
   * replaced blocks return to the mempool, unless they conflict with the new branch.
   * @param transactions the transactions for the first block of the new branch, such as a double spend
   * @throws BlockRefused if `transactions` are invalid
   */
  reorganise(depth: number, payTo: Uint8Array, transactions: readonly Transaction[] = []): void {
    const { tip } = this
    if (!Number.isInteger(depth) || depth < 1 || depth > tip.height) {
      throw new RangeError(`a depth of ${depth}: there are ${tip.height} blocks to replace`)
    }
    let parent = tip.ancestor(tip.height - depth)
    for (let i = 0; i <= depth; i += 1) {
      parent = this.mine({ payTo, parent, transactions: i === 0 ? transactions : [] })
    }
  }

  /** Captures the node's state. A snapshot shares its blocks with the node, so it takes little memory. */
  snapshot(): NodeSnapshot {
    return {
      ...snapshotMachine(this.machine),
      drawn: this.random.drawn,
      time: this.clock.fixed,
      feeRate: this.feeRate,
      sightings: this.sightings.all,
    }
  }

  /**
   * Restores the blocks, mempool, clock and random state of a snapshot. The same snapshot can be restored again later.
   */
  revert({ drawn, time, feeRate, sightings, ...machine }: NodeSnapshot): void {
    this.host.step(() => restoreMachine(this.machine, machine))
    this.random.drawn = drawn
    this.clock.set(time)
    this.feeRate = feeRate
    this.#catchUp()
    this.sightings = new Sightings(sightings)
    this.#emit({ kind: 'reverted' })
    // The snapshot includes requests to the peers of that time, so reset every peer.
    for (const peer of this.host.peers) this.host.step(() => this.machine.peerJoined(peer))
  }

  /**
   * Calls `watcher` on every change.
   * @returns a function that unsubscribes
   */
  watch(watcher: (event: NodeEvent) => void): () => void {
    this.#watchers.add(watcher)
    return () => this.#watchers.delete(watcher)
  }

  // Peers.

  /**
   * Connects a peer. The node and the peer each send a `hello` message immediately.
   * @param deliver sends the node's messages to the peer
   * @returns the connected peer, or undefined if the node already has its maximum number of peers
   */
  join(deliver: (message: NakamotoMessage) => void): ConnectedPeer | undefined {
    const id = this.host.join(deliver)
    if (id === undefined) return undefined
    this.host.step(() => this.machine.peerJoined(id))
    return {
      id,
      receive: (message) => this.host.receive(id, message),
      leave: () => {
        if (this.host.leave(id)) this.host.step(() => this.machine.peerLeft(id))
      },
    }
  }

  // Following the chain.

  #follow(event: Output): void {
    if (event.kind === 'adopted') this.#catchUp()
  }

  /** Updates `history` to match the active chain, and notifies the watchers. */
  #catchUp(): void {
    const { machine } = this
    const { tip } = machine
    const disconnected: BlockEntry[] = []
    while (!tip.descendsFrom(this.#active.at(-1) as BlockEntry)) {
      const last = this.#active.pop() as BlockEntry
      for (const transaction of this.history.disconnect()) this.recordSighting(transaction)
      disconnected.push(last)
    }
    const connected: BlockEntry[] = []
    for (let height = this.#active.length; height <= tip.height; height += 1) {
      const entry = tip.ancestor(height)
      this.history.connect(
        entry,
        machine.bodyOf(entry) as Block,
        effectsOf(machine, entry).inputCoins,
      )
      this.#active.push(entry)
      connected.push(entry)
    }
    this.#hasCaughtUp ||= this.#isTipRecent()
    if (connected.length + disconnected.length > 0)
      this.#emit({ kind: 'tip', connected, disconnected })
  }

  #isTipRecent(): boolean {
    return this.tip.header.time >= this.clock.seconds - this.#maxTipAgeSeconds
  }

  #storingFirst<T>(submit: () => T): T {
    const { mempool } = this.machine
    return this.host.step(() => {
      mempool.beforeAdmitting = this.storeSubmitted
      try {
        return submit()
      } finally {
        mempool.beforeAdmitting = undefined
      }
    })
  }

  #emit(event: NodeEvent): void {
    for (const watcher of this.#watchers) watcher(event)
  }
}

/** A requested block violates a consensus rule. */
export class BlockRefused extends Error {
  override readonly name = 'BlockRefused'
  readonly broken: RuleViolation

  constructor(broken: RuleViolation) {
    super(broken.message)
    this.broken = broken
  }
}
