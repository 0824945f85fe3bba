import { type Block, maxBlockWeight } from '../../bitcoin-rules/block.ts'
import { checkBlock, checkBlockInContext } from '../../bitcoin-rules/block-rules.ts'
import type { Coin } from '../../bitcoin-rules/coins.ts'
import type { BlockHeader } from '../../bitcoin-rules/header.ts'
import { LinkedHistory } from '../../bitcoin-rules/header-history.ts'
import { earliestOfPeriod } from '../../bitcoin-rules/header-rules.ts'
import type { Identifier } from '../../bitcoin-rules/identifier.ts'
import { checkTransaction } from '../../bitcoin-rules/ledger.ts'
import { checkOwners, type VerifySignature } from '../../bitcoin-rules/ownership.ts'
import { requiredBits } from '../../bitcoin-rules/retarget.ts'
import type { RuleViolation } from '../../bitcoin-rules/rule-violation.ts'
import { mempoolScriptFlags } from '../../bitcoin-rules/script/script-flags.ts'
import { checkScripts } from '../../bitcoin-rules/script-rules.ts'
import { subsidyAt } from '../../bitcoin-rules/subsidy.ts'
import type { Outpoint, Transaction } from '../../bitcoin-rules/transaction.ts'
import { microsPerSecond, type NodeId, type RequestId } from '../../model/index.ts'
import { type BlockEffects, ledgerContext } from './block-effects.ts'
import { BlockEntry } from './block-index.ts'
import {
  announcementOf,
  compactMessage,
  isOwnBlock,
  isStale,
  receiveBlock,
  receiveBlockTransactions,
  receiveCompactBlock,
  receiveGetBlockTransactions,
  receiveGetData,
  setPush,
} from './block-relay.ts'
import { BlockStore } from './block-store.ts'
import {
  acceptBlock,
  activateBest,
  invalidate,
  reconsider,
  restoreActiveChain,
} from './chain-selection.ts'
import { acceptHeader } from './header-tree.ts'
import {
  addToMempool,
  ancestry,
  evict,
  hasHigherFeeRate,
  isInMempool,
  type MempoolRejection,
  maxAncestry,
  removeFromMempool,
  spendable,
  updateMempool,
} from './mempool.ts'
import {
  assemble,
  type BlockOrder,
  coinbaseOf,
  foundBlock,
  mempoolGrew,
  refreshCandidate,
} from './mining.ts'
import type { Message, NakamotoCommand, NakamotoMessage } from './nakamoto.messages.ts'
import type { MempoolEntry } from './nakamoto.state.ts'
import { nodeOfKey, ownerNode } from './node-owner.ts'
import {
  armRequestTimer,
  bestOf,
  disarmRequestTimer,
  dropPeer,
  initializePeers,
  isExpecting,
  releaseRequests,
  settleRequest,
  stopPushing,
} from './peer-state.ts'
import { checkConflicts, checkReplacement, conflictsOf } from './replace-by-fee.ts'
import {
  type AcceptedHeaders,
  fetchFromAll,
  isKnownAnnouncement,
  receiveGetHeaders,
  receiveHeaders,
  receiveHello,
  receiveNotFound,
  releaseOverdue,
  requestBlocks,
  requestHeadersFromNextPeer,
} from './synchronisation.ts'
import {
  expireTransactions,
  isWitnessFailure,
  offer,
  provesMisbehaviour,
  receiveGetTransactions,
  receiveInventory,
} from './transaction-relay.ts'
import { effectsOf, scriptFlagsOf } from './utxo-set.ts'
import {
  decline,
  pay,
  rebroadcast,
  replyWithBalance,
  sendReceipt,
  submit,
  updatePayments,
  watchPayments,
} from './wallet.ts'

/** Room in a block for the header, the count and the coinbase. */
const reservedWeight = 4_000
/** Bitcoin allows 80,000, four a legacy operation; some are left for the coinbase. */
const maxSignatureOperations = 19_900

/**
 * Nakamoto consensus (Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System", 2008), with the
 * consensus rules and the formats of Bitcoin.
 *
 * Model: nodes come and go as they like. The network is synchronous, by the measure of the time between
 * blocks. Any number of nodes may be malicious, as long as honest ones have the majority of the hash
 * power (Garay, Kiayias and Leonardos, 2015). How much more they need depends on the network: if messages
 * take up to Δ, and honest nodes find λ blocks in a unit of time, an attacker must find fewer than
 * λ/(1 + λΔ) (Dembo and others, 2020). Nothing is ever decided: a block is final with a probability that
 * grows with the blocks on top of it.
 *
 * This class is section 5 of the paper, step by step, with what decides in each. The parts are functions
 * over a node's state:
 *
 *   block-store        the blocks and headers that a node has, and what is durable: the base class
 *   transaction-relay  step 1: transactions named, asked for and sent
 *   transaction-pool   step 2: the transactions that wait for a block
 *   mining             steps 2 and 3: the block under work
 *   block-relay        step 4: blocks announced, asked for and sent (BIP130, BIP152)
 *   header-tree        step 5: headers accepted, with their work and their times
 *   coin-keeping       step 5: the unspent coins, and who may spend them
 *   chain-selection    steps 5 and 6: which chain is the active one
 *   synchronisation    how a node catches up, which the paper leaves open
 *   peer-keeping       what each peer has, and what it was asked for
 *   wallet             payments, and when they are final
 *
 * The rules of Bitcoin that look at no node are in `rules/`.
 */
export class Nakamoto extends BlockStore {
  start(): void {
    initializePeers(this)
    restoreActiveChain(this)
    watchPayments(this)
    // A better block may have been stored before the crash, and not yet have become the tip.
    activateBest(this)
    this.mineOn(this.tip)
    this.restartResync()
    const hello = { kind: 'hello', tip: this.tip.header, answer: true } as const
    for (const to of this.host.peers) this.host.sendEagerly(to, hello)
    rebroadcast(this)
  }

  receive(from: NodeId, message: NakamotoMessage): void {
    if (this.isIgnored(from) || isKnownAnnouncement(this, from, message)) return
    if (!this.host.peers.includes(from)) return
    switch (message.kind) {
      case 'hello':
        return receiveHello(this, from, message)
      case 'getHeaders':
        return receiveGetHeaders(this, from, message)
      case 'headers':
        return receiveHeaders(this, from, message.headers)
      case 'sendCompact':
        return setPush(this, from, message.push)
      case 'getData':
        return receiveGetData(this, from, message)
      case 'block':
        return receiveBlock(this, from, message)
      case 'compactBlock':
        return receiveCompactBlock(this, from, message)
      case 'getBlockTransactions':
        return receiveGetBlockTransactions(this, from, message)
      case 'blockTransactions':
        return receiveBlockTransactions(this, from, message)
      case 'notFound':
        return receiveNotFound(this, from, message)
      case 'inventory':
        return receiveInventory(this, from, message)
      case 'getTransactions':
        return receiveGetTransactions(this, from, message)
      case 'transaction':
        return this.receiveTransaction(from, message)
    }
  }

  timeout(timer: 'request' | 'resync' | 'refresh'): void {
    switch (timer) {
      case 'request':
        return this.requestTimedOut()
      case 'resync':
        return this.resync()
      case 'refresh':
        return refreshCandidate(this)
    }
  }

  propose(command: NakamotoCommand, request: RequestId): void {
    switch (command.kind) {
      case 'pay':
        return pay(this, command, request)
      case 'submit':
        return submit(this, command, request)
      case 'balance':
        return replyWithBalance(this, command, request)
      case 'tip':
        return sendReceipt(this, request, this.tip)
      case 'invalidate':
      case 'reconsider':
        return this.judge(command.kind, command.block, request)
    }
  }

  /** A client orders that a block is held invalid, or no longer is. */
  judge(kind: 'invalidate' | 'reconsider', id: Identifier, request: RequestId): void {
    const entry = this.entryOf(id)
    if (kind === 'reconsider' && this.marks.has(id)) reconsider(this, id)
    else if (entry === undefined) return decline(this, request, `block ${id} is not known`)
    else if (kind === 'invalidate') {
      if (entry.height === 0)
        return decline(this, request, 'the genesis block is valid by definition')
      invalidate(this, entry)
    }
    sendReceipt(this, request, this.tip)
  }

  // 1. New transactions are broadcast to all nodes.

  receiveTransaction(from: NodeId, { transaction }: Message<'transaction'>): void {
    const { id } = transaction
    const isNew = !this.pool.has(id)
    const refused = this.acceptTransaction(transaction)
    // A copy that somebody added a witness to has the same name: the good one is still wanted.
    if (!isWitnessFailure(refused)) this.wanted.delete(id)
    disarmRequestTimer(this)
    if (refused !== undefined) {
      if (provesMisbehaviour(refused)) this.ignore(from)
    } else if (isNew) {
      offer(this, [id], from)
      mempoolGrew(this)
    }
  }

  /**
   * Takes a transaction into the pool if it could be in the next block.
   * @returns why it was refused, if it was
   */
  acceptTransaction(transaction: Transaction): MempoolRejection | undefined {
    if (isInMempool(this, transaction)) return undefined
    const conflicts = conflictsOf(this, transaction)
    const barred = checkConflicts(this, transaction, conflicts)
    if (barred !== undefined) return barred
    const accepted = checkTransaction(
      { get: (outpoint) => spendable(this, outpoint) },
      transaction,
      ledgerContext(this.tip, this.chain),
    )
    if (accepted.kind === 'violation') return accepted
    const coins = transaction.spends.map((outpoint) => spendable(this, outpoint) as Coin)
    const unwanted = this.refuseByPolicy(transaction, coins, accepted.fee)
    if (unwanted !== undefined) return unwanted
    const unsigned = this.checkOwners(transaction, coins)
    if (unsigned !== undefined) return unsigned
    if (ancestry(this, transaction).size >= maxAncestry) {
      return {
        kind: 'policy',
        core: 'too-long-mempool-chain',
        message: `transaction ${transaction.id} builds on too many that wait themselves`,
      }
    }
    const pooled = { transaction, fee: accepted.fee, weight: accepted.weight }
    const outbid = conflicts.size > 0 ? checkReplacement(this, pooled, conflicts) : undefined
    if (outbid !== undefined) return outbid
    for (const id of conflicts) evict(this, id)
    addToMempool(this, pooled)
    if (this.pool.has(transaction.id)) return undefined
    return {
      kind: 'policy',
      core: 'mempool full',
      message: `the fee of transaction ${transaction.id} is too low for a full pool`,
    }
  }

  /** What a host does not want in the pool, though a block may have it. */
  refuseByPolicy(
    _transaction: Transaction,
    _coins: readonly Coin[],
    _fee: number,
  ): MempoolRejection | undefined {
    return undefined
  }

  // 2. Each node collects new transactions into a block.

  mines(): boolean {
    return this.host.self < this.parameters.miners
  }

  /**
   * Starts over on top of this block, since the tip or the pool changed. That is cheap: the block is
   * assembled only when the host asks for it, in `template`.
   */
  mineOn(tip: BlockEntry): void {
    this.candidate = undefined
    if (this.refreshDue) {
      this.refreshDue = false
      this.host.cancelTimer('refresh')
    }
    if (this.mines()) this.host.mine(this.requiredBits(tip, this.candidateTime(tip)))
  }

  /** @param order what the block is to be like, where a client has a say in it */
  override template(order: BlockOrder = {}): Uint8Array {
    const { parent = this.tip, payTo } = order
    if (order.transactions !== undefined) {
      return assemble(this, parent, order.transactions, 0, payTo)
    }
    const chosen = this.chooseTransactions()
    let fees = 0
    for (const { fee } of chosen) fees += fee
    const transactions = chosen.map(({ transaction }) => transaction)
    return assemble(this, parent, transactions, fees, payTo)
  }

  /** Those that pay most a byte come first, but none before the transactions that it builds on. */
  chooseTransactions(): MempoolEntry[] {
    const waiting = [...this.pool.values()].sort((left, right) =>
      hasHigherFeeRate(left, right) ? -1 : 1,
    )
    const chosen: MempoolEntry[] = []
    const ids = new Set<Identifier>()
    let weight = reservedWeight
    let operations = 0
    for (let grew = true; grew; ) {
      grew = false
      for (const pooled of waiting) {
        const { transaction } = pooled
        if (ids.has(transaction.id)) continue
        const built = transaction.inputs.every(
          ({ previousId }) => !this.pool.has(previousId) || ids.has(previousId),
        )
        const fits =
          weight + pooled.weight <= maxBlockWeight &&
          operations + transaction.signatureOperations <= maxSignatureOperations
        if (!built || !fits) continue
        chosen.push(pooled)
        ids.add(transaction.id)
        weight += pooled.weight
        operations += transaction.signatureOperations
        grew = true
      }
    }
    return chosen
  }

  /** Pays new money and the fees to this node, or to whom this script belongs (section 6). */
  coinbase(height: number, fees: number, payTo?: Uint8Array): Transaction {
    return coinbaseOf(this, height, subsidyAt(height, this.chain) + fees, payTo)
  }

  /** The time of the block after `tip`: the clock's, or the earliest allowed if that is later. */
  candidateTime(tip: BlockEntry): number {
    return Math.max(this.earliestTime(tip), this.nowSeconds())
  }

  /** The earliest time that the block after `tip` may have. */
  earliestTime(tip: BlockEntry): number {
    const { chain } = this
    const afterMedian = this.medianTime(tip) + 1
    return Math.max(afterMedian, earliestOfPeriod(tip.header.time, tip.height + 1, chain))
  }

  /** The node's clock as headers have it: in seconds since 1970. */
  nowSeconds(): number {
    return this.originSeconds() + Math.floor(this.host.now() / microsPerSecond)
  }

  /** When the node's clock read zero, in seconds since 1970. */
  originSeconds(): number {
    const { clockOriginSeconds } = this.parameters
    return clockOriginSeconds < 0 ? this.index.genesis.header.time : clockOriginSeconds
  }

  // 3. Each node works on finding a difficult proof of work for its block: the host does.

  // 4. When a node finds a proof of work, it broadcasts the block to all nodes.

  override mined(bytes: Uint8Array): void {
    const block = foundBlock(this, bytes)
    if (block === undefined) return
    const { height } = this.entry(block.header.previous)
    this.host.output({ kind: 'mined', block: block.id, height: height + 1 })
    const entry = acceptHeader(this, block.header)
    if (entry instanceof BlockEntry) acceptBlock(this, entry, block)
  }

  /**
   * Tells the peers of a new tip, except those that have it.
   *
   * To pass a block on, a node need not wait for its disk: if it forgets the block, it gets it back from
   * those it was sent to. Only the finder waits until the block is durable, and with it the payments of
   * its own wallet that the block may hold.
   */
  announce(tip: BlockEntry, fork: BlockEntry): void {
    if (isStale(this, tip)) return
    const { host, peerBest } = this
    // Only then can a peer have the block and more on top of it.
    const behind = this.bestHeader !== tip.id
    const own = isOwnBlock(this, tip)
    const announcement = announcementOf(fork, tip)
    for (let i = 0; i < host.peers.length; i += 1) {
      if (peerBest[i] === tip.id) continue
      const to = host.peers[i] as NodeId
      if (this.isIgnored(to) || (behind && bestOf(this, to).descendsFrom(tip))) continue
      const pushed = this.pushTo.length > 0 && this.pushTo.includes(to)
      const message = pushed ? compactMessage(this, tip) : announcement
      if (own) host.send(to, message)
      else host.sendEagerly(to, message)
    }
  }

  // 5. Nodes accept the block only if all transactions in it are valid and not already spent.

  /**
   * Accepts headers up to the first that breaks a rule. Those before it are good all the same. So a node
   * whose clock is behind follows the chain up to the first block that seems to be from the future. It
   * asks for the rest when the next block is announced, or the tip is announced again.
   */
  acceptHeaders(headers: readonly BlockHeader[]): AcceptedHeaders {
    let end: BlockEntry | undefined
    for (const header of headers) {
      const accepted = acceptHeader(this, header)
      if (!(accepted instanceof BlockEntry)) return { end, broken: accepted }
      end = accepted
    }
    return { end, broken: undefined }
  }

  /** The difficulty, as `nBits`, that the block after `parent` must have if it has this time. */
  requiredBits(parent: BlockEntry, time: number): number {
    return requiredBits(new LinkedHistory(parent), parent.height + 1, time, this.chain)
  }

  /** The time that the block after `parent` must exceed. */
  medianTime(parent: BlockEntry): number {
    return parent.medianTime
  }

  /** Which rule the body of a block breaks, if any; except for those of money, which need the coins. */
  checkBody(entry: BlockEntry, block: Block): RuleViolation | undefined {
    if (entry.sound === block) return undefined
    const { chain } = this
    const parent = entry.parent as BlockEntry
    const broken =
      checkBlock(block, chain) ?? checkBlockInContext(block, entry.height, parent.medianTime, chain)
    if (broken === undefined) entry.sound = block
    return broken
  }

  /**
   * Is the block invalid for ever? Not if only this copy of its body is bad: a good one may have the
   * same name (CVE-2012-2459).
   */
  isRemembered(broken: RuleViolation): boolean {
    return broken.permanent
  }

  /**
   * Did the owners of the coins sign? On a real chain the coins' scripts say so.
   * @param coins those that the inputs spend, in order
   * @param block the block that holds the transaction; undefined for one that waits for a block
   */
  checkOwners(
    transaction: Transaction,
    coins: readonly Coin[],
    block?: BlockEntry,
  ): RuleViolation | undefined {
    const { verifyScripts } = this.chain
    if (verifyScripts !== undefined) {
      const flags = block === undefined ? mempoolScriptFlags : scriptFlagsOf(this, block)
      return checkScripts(transaction, coins, verifyScripts, flags)
    }
    const verify: VerifySignature = (key, digest, signature) => {
      const node = nodeOfKey(key)
      return this.host.nodes.includes(node) && this.host.verify(node, digest, signature)
    }
    return checkOwners(transaction, coins, verify)
  }

  // 6. Nodes express their acceptance of the block by working on creating the next block in the chain.

  /**
   * Is the first branch to be preferred? It is if it has more work, which is not always the longer one
   * (section 4).
   */
  isBetter(one: BlockEntry, other: BlockEntry): boolean {
    return one.chainWork > other.chainWork
  }

  /** The active chain has a new end. `fork` is the last block that it has in common with the old one. */
  tipChanged(before: BlockEntry, after: BlockEntry, fork: BlockEntry): void {
    updateMempool(this, before, fork)
    updatePayments(this, before, fork)
    this.announce(after, fork)
    this.mineOn(after)
    this.restartResync()
  }

  /** Removes from the pool what a block contains, and what conflicts with it. */
  removeConfirmed({ transactions }: Block): void {
    for (let i = 1; i < transactions.length; i += 1) {
      const transaction = transactions[i] as Transaction
      removeFromMempool(this, transaction.id)
      for (const outpoint of transaction.spends) {
        const conflict = this.spenders.get(outpoint)
        if (conflict !== undefined) evict(this, conflict)
      }
    }
  }

  // A better branch won: blocks of the old one are disconnected.

  /** Takes the last block off the active chain. */
  disconnect(end: BlockEntry): void {
    this.disconnectCoins(effectsOf(this, end))
    this.sideBlocks.set(end.id, this.arrivalIndexOf(end) as number)
    this.activeChain.pop()
  }

  /** Takes back what a block did to the coins. */
  disconnectCoins(effects: BlockEffects): void {
    const restored = this.coinsToRestore(effects)
    this.coins = this.coins.undo(effects, restored)
    for (const outpoint of effects.created) this.ownCoins.delete(outpoint)
    for (const [outpoint, coin] of restored) {
      if (this.isOwn(coin)) this.ownCoins.set(outpoint, coin)
    }
  }

  /** What has to come back when a block is disconnected: every coin that it spent. */
  coinsToRestore({ spent, spentCoins }: BlockEffects): (readonly [Outpoint, Coin])[] {
    return spent.map((outpoint, i) => [outpoint, spentCoins[i] as Coin] as const)
  }

  isOwn(coin: Coin): boolean {
    return ownerNode(coin.lockingScript) === this.host.self
  }

  // Nothing is decided, but the deeper a payment is in the chain, the surer it is (section 11).

  /** Is what the active chain holds at this height final? */
  isFinal(height: number): boolean {
    return height > 0 && this.tip.height - height + 1 >= this.parameters.confirmations
  }

  /** The height of the block that holds a transaction, as far as its unspent coins tell; 0 if none does. */
  confirmedHeight(transaction: Transaction): number {
    for (const outpoint of transaction.creates) {
      const coin = this.coins.get(outpoint)
      if (coin !== undefined) return coin.height
    }
    return 0
  }

  // Where strangers come and go, `host.peers` are places for them. A place is free, or somebody is there.

  /** Somebody new is at this place: both say hello. */
  peerJoined(peer: NodeId): void {
    dropPeer(this, peer)
    this.host.sendEagerly(peer, { kind: 'hello', tip: this.tip.header, answer: true })
  }

  /** The place is free again. What its last peer owed is asked of others. */
  peerLeft(peer: NodeId): void {
    const owedHeaders = this.headersRequest?.peer === peer
    dropPeer(this, peer)
    if (owedHeaders) requestHeadersFromNextPeer(this)
    fetchFromAll(this)
  }

  // Peers that send what no correct node would are ignored. Whoever comes to the place next is not: to keep
  // somebody away for longer is up to the host, which knows addresses.

  isIgnored(peer: NodeId): boolean {
    return this.misbehaving.length > 0 && this.misbehaving.includes(peer)
  }

  /** Ignores a peer from now on, and asks others for what it was asked for. */
  ignore(peer: NodeId): void {
    this.shun(peer)
    fetchFromAll(this)
  }

  shun(peer: NodeId): void {
    if (this.misbehaving.includes(peer)) return
    this.misbehaving.push(peer)
    this.misbehaving.sort((left, right) => left - right)
    stopPushing(this, peer)
    releaseRequests(this, peer)
  }

  // Messages may be lost: what is missing is asked for again.

  /** Gives up what is overdue, and asks others for it. */
  requestTimedOut(): void {
    this.requestTimerArmed = false
    releaseOverdue(this)
    expireTransactions(this)
    fetchFromAll(this)
    if (isExpecting(this)) armRequestTimer(this)
  }

  /** A compact block could not be put together: asks for the whole block. */
  requestWhole(from: NodeId, id: Identifier): void {
    settleRequest(this, id)
    requestBlocks(this, from, [id])
  }

  restartResync(): void {
    this.host.setTimer('resync', this.resyncMicros())
  }

  resyncMicros(): number {
    const seconds = this.parameters.staleTipSpacings * this.chain.targetSpacingSeconds
    return Math.round(seconds * microsPerSecond)
  }

  /**
   * There was no new tip for several block intervals: tells all peers of the present one again.
   * Announcements get lost, and a partition loses those of both its sides. So the nodes agree after it
   * has healed, even if nobody finds another block.
   */
  resync(): void {
    this.restartResync()
    for (const to of this.host.peers) {
      if (!this.isIgnored(to)) this.host.sendEagerly(to, this.tip.announcement)
    }
    rebroadcast(this)
    fetchFromAll(this)
  }
}
