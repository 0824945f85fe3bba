import { type Block, maxBlockWeight } from '@quorate/bitcoin-rules/block'
import { checkBlock, checkBlockInContext } from '@quorate/bitcoin-rules/block-rules'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { LinkedHistory } from '@quorate/bitcoin-rules/header-history'
import { earliestOfPeriod } from '@quorate/bitcoin-rules/header-rules'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { checkTransaction } from '@quorate/bitcoin-rules/ledger'
import { checkOwners, type VerifySignature } from '@quorate/bitcoin-rules/ownership'
import { requiredBits } from '@quorate/bitcoin-rules/retarget'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import { mempoolScriptFlags } from '@quorate/bitcoin-rules/script/script-flags'
import { checkScripts } from '@quorate/bitcoin-rules/script-rules'
import { subsidyAt } from '@quorate/bitcoin-rules/subsidy'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { Coin, Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import { microsPerSecond, type NodeId, type RequestId } from '@quorate/protocol-api'
import { type BlockEffects, ledgerContext } from './block-effects.ts'
import { BlockEntry } from './block-index.ts'
import {
  announcementOf,
  compactMessage,
  isOwnBlock,
  isTooOldToAnnounce,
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
import type { MempoolEntry, Presync } from './nakamoto.state.ts'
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
import { sumHeader } from './presync.ts'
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
  resumeHeaders,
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
/** Bitcoin allows a sigop cost of 80,000, at four per legacy sigop. Some are reserved for the coinbase. */
const maxSignatureOperations = 19_900

/**
 * Nakamoto consensus (Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System", 2008), with the
 * consensus rules and the formats of Bitcoin.
 *
 * Model: nodes come and go as they like. The network is synchronous relative to the block
 * interval. Any number of nodes may be malicious, as long as honest ones have the majority of the hash
 * power (Garay, Kiayias and Leonardos, 2015). How much more they need depends on the network: if messages
 * take up to Δ, and honest nodes find λ blocks in a unit of time, an attacker must find fewer than
 * λ/(1 + λΔ) (Dembo and others, 2020). Nothing is ever decided: a block is final with a probability that
 * grows with the blocks on top of it.
 *
 * This class is section 5 of the paper, step by step, and makes the decisions of each. The other
 * files are functions over a node's state:
 *
 *   block-store        the blocks and headers that a node has, and what is durable: the base class
 *   transaction-relay  step 1: announcing, requesting and sending transactions
 *   mempool            step 2: unconfirmed transactions
 *   mining             steps 2 and 3: assembling the candidate block
 *   block-relay        step 4: announcing, requesting and sending blocks (BIP130, BIP152)
 *   header-tree        step 5: validating headers
 *   utxo-set           step 5: the UTXO set and signature checks
 *   chain-selection    steps 5 and 6: which chain is the active one
 *   synchronisation    how a node catches up, which the paper leaves open
 *   presync            how it compares a branch that is too long to store on trust
 *   peer-state         each peer's blocks and outstanding requests
 *   wallet             payments, and when they are final
 *
 * The consensus rules, which depend on no node, are in `bitcoin-rules`.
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

  /** Handles a client's request to invalidate or reconsider a block. */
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
    // A witness-malleated copy has the same txid, so keep requesting the original.
    if (!isWitnessFailure(refused)) this.wanted.delete(id)
    disarmRequestTimer(this)
    if (refused !== undefined) this.transactionRejected(from, transaction, refused)
    else if (isNew) {
      offer(this, [id], from)
      mempoolGrew(this)
    }
  }

  /** Ignores a peer that sent a transaction which no correct node would relay. */
  transactionRejected(from: NodeId, _transaction: Transaction, refused: MempoolRejection): void {
    if (provesMisbehaviour(refused)) this.ignore(from)
  }

  /**
   * Adds a transaction to the mempool if it is valid in the next block.
   * @returns why it was rejected, if it was
   */
  acceptTransaction(transaction: Transaction): MempoolRejection | undefined {
    if (isInMempool(this, transaction)) return undefined
    const conflicts = conflictsOf(this, transaction)
    const conflictRejection = checkConflicts(this, transaction, conflicts)
    if (conflictRejection !== undefined) return conflictRejection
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
        message: `transaction ${transaction.id} has too many unconfirmed ancestors`,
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
      message: `the fee of transaction ${transaction.id} is too low for a full mempool`,
    }
  }

  /** A hook for mempool policy: rejects transactions that would be valid in a block. */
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
   * Restarts mining on top of this block, after the tip or the mempool has changed. This is cheap,
   * because the block is assembled only when the host calls `template`.
   */
  mineOn(tip: BlockEntry): void {
    this.candidate = undefined
    if (this.refreshDue) {
      this.refreshDue = false
      this.host.cancelTimer('refresh')
    }
    if (this.mines()) this.host.mine(this.requiredBits(tip, this.candidateTime(tip)))
  }

  /** @param order a client's options for the block */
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

  /** Selects transactions by fee rate, and never one before its ancestors. */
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

  /** Pays the subsidy and the fees to this node, or to the given scriptPubKey (section 6). */
  coinbase(height: number, fees: number, payTo?: Uint8Array): Transaction {
    return coinbaseOf(this, height, subsidyAt(height, this.chain) + fees, payTo)
  }

  /** Whether a new block with these transactions has a witness commitment (BIP141). */
  commitsToWitnesses(_parent: BlockEntry, _chosen: readonly Transaction[]): boolean {
    return this.chain.verifyScripts !== undefined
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
   * Announces a new tip to the peers that do not have it.
   *
   * A node can relay a block without waiting for its disk: if it loses the block, it gets it back from
   * its peers. Only the miner waits until the block is durable, along with any payments of its own
   * wallet that the block contains.
   */
  announce(tip: BlockEntry, fork: BlockEntry): void {
    if (isTooOldToAnnounce(this, tip)) return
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
   * Accepts headers up to the first invalid one. A node whose clock is behind therefore follows the
   * chain up to the first block that seems to be from the future. It requests the rest at the next
   * announcement.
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

  /** Validates a header of a deep branch, and adds its work to the branch's sum without storing it. */
  sumHeader(presync: Presync, header: BlockHeader): RuleViolation | undefined {
    return sumHeader(this, presync, header)
  }

  /**
   * A hook for a peer that has sent other headers in the second pass of a presync than in the first. That
   * proves no misbehaviour, because the peer may have had a reorg in between.
   */
  branchSwapped(_peer: NodeId): void {}

  /** The difficulty, as `nBits`, that the block after `parent` must have if it has this time. */
  requiredBits(parent: BlockEntry, time: number): number {
    return requiredBits(new LinkedHistory(parent), parent.height + 1, time, this.chain)
  }

  /** The time that the block after `parent` must exceed. */
  medianTime(parent: BlockEntry): number {
    return parent.medianTime
  }

  /** Checks a block's body against every rule that does not need the UTXO set. */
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
   * Whether the block is permanently invalid. It is not if only this copy of its body is bad, because a
   * valid body may have the same block hash (CVE-2012-2459).
   */
  isRemembered(broken: RuleViolation): boolean {
    return broken.permanent
  }

  /**
   * Verifies a transaction's signatures, or its scripts on a real chain.
   * @param coins the coins that the inputs spend, in order
   * @param block the block that contains the transaction; undefined for a mempool transaction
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

  /** Whether the first branch has more work. That is not always the longer one (section 4). */
  isBetter(one: BlockEntry, other: BlockEntry): boolean {
    return one.chainWork > other.chainWork
  }

  /** Called when the active chain has a new tip. `fork` is the last block in common with the old chain. */
  tipChanged(before: BlockEntry, after: BlockEntry, fork: BlockEntry): void {
    this.updateMempool(before, fork)
    updatePayments(this, before, fork)
    this.announce(after, fork)
    this.mineOn(after)
    this.restartResync()
  }

  /** Removes confirmed transactions from the mempool, and returns disconnected ones to it. */
  updateMempool(before: BlockEntry, fork: BlockEntry): void {
    updateMempool(this, before, fork)
  }

  /** Removes from the mempool what a block contains, and what conflicts with it. */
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

  // Reorgs: the blocks of the old branch are disconnected.

  /** Takes the last block off the active chain. */
  disconnect(end: BlockEntry): void {
    this.disconnectCoins(effectsOf(this, end))
    this.sideBlocks.set(end.id, this.arrivalIndexOf(end) as number)
    this.activeChain.pop()
  }

  /** Undoes a block's change to the UTXO set. */
  disconnectCoins(effects: BlockEffects): void {
    const restored = this.coinsToRestore(effects)
    this.coins = this.coins.undo(effects, restored)
    for (const outpoint of effects.created) this.ownCoins.delete(outpoint)
    for (const [outpoint, coin] of restored) {
      if (this.isOwn(coin)) this.ownCoins.set(outpoint, coin)
    }
  }

  /** The coins to restore when a block is disconnected: every coin that it spent. */
  coinsToRestore({ spent, spentCoins }: BlockEffects): (readonly [Outpoint, Coin])[] {
    return spent.map((outpoint, i) => [outpoint, spentCoins[i] as Coin] as const)
  }

  isOwn(coin: Coin): boolean {
    return ownerNode(coin.lockingScript) === this.host.self
  }

  // Finality is probabilistic: the deeper a payment is, the less likely it is to be reversed (section
  // 11).

  /** Whether the block at this height of the active chain is final. */
  isFinal(height: number): boolean {
    return height > 0 && this.tip.height - height + 1 >= this.parameters.confirmations
  }

  /**
   * The height of the block that contains a transaction, found through its unspent outputs; 0 if there
   * is none.
   */
  confirmedHeight(transaction: Transaction): number {
    for (const outpoint of transaction.creates) {
      const coin = this.coins.get(outpoint)
      if (coin !== undefined) return coin.height
    }
    return 0
  }

  // Where peers connect and disconnect, `host.peers` are slots. Each is free or occupied.

  /** A new peer has taken this slot. Both sides send `hello`. */
  peerJoined(peer: NodeId): void {
    dropPeer(this, peer)
    this.host.sendEagerly(peer, { kind: 'hello', tip: this.tip.header, answer: true })
  }

  /** The slot is free again. Requests to its last peer go to other peers. */
  peerLeft(peer: NodeId): void {
    const owedHeaders = this.headersRequest?.peer === peer
    dropPeer(this, peer)
    if (owedHeaders) requestHeadersFromNextPeer(this)
    else resumeHeaders(this)
    fetchFromAll(this)
  }

  // Peers that misbehave are ignored. The next peer in the same slot is not: banning is up to the host,
  // which knows addresses.

  isIgnored(peer: NodeId): boolean {
    return this.misbehaving.length > 0 && this.misbehaving.includes(peer)
  }

  /** Ignores a peer from now on, and sends its outstanding requests to others. */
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

  // Messages may be lost, so requests are retried.

  /** Cancels overdue requests, and retries them with other peers. */
  requestTimedOut(): void {
    this.requestTimerArmed = false
    releaseOverdue(this)
    expireTransactions(this)
    fetchFromAll(this)
    if (isExpecting(this)) armRequestTimer(this)
  }

  /** Requests the full block after a compact block could not be reconstructed. */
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
   * Announces the tip again after several block intervals without a new one. Announcements can be lost,
   * for example in a partition. This makes the nodes agree after it heals, even if nobody mines another
   * block.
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
