import type { Transaction } from '@quorate/bitcoin-rules'
import { maxOf } from '@quorate/primitives/long-lists'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { allBalances, balanceOf } from './balances.ts'
import { formatCoins } from './coin-amount.ts'
import { DismissedAlerts } from './dismissed-alerts.ts'
import type { NetworkControls } from './network-controls.ts'
import { PaymentRefused } from './network-errors.ts'
import type { ChainNode } from './network-machine.ts'
import type { Balance, NetworkStatus, Notice, Party, Payment } from './network-status.ts'
import { NodeMiner } from './node-miner.ts'
import {
  clockNotice,
  futureChainNotice,
  noPeersNotice,
  offlineNotice,
  offsetOfMajority,
  partitionNotice,
  slowBlocksNotice,
  takeBackNotice,
} from './notices.ts'
import { paceOf } from './pace.ts'
import { minerOf } from './parties.ts'
import { draftPayment, scriptOfPayee } from './paying.ts'
import { PaymentSender } from './payment-sender.ts'
import { PaymentTracker, referenceTo } from './payment-tracker.ts'
import { ticksPerSecond } from './peer-link.ts'
import type { PeerNetwork } from './peer-network.ts'
import { SharedChain } from './shared-chain.ts'
import type { StoredNode } from './stored-node.ts'
import { TakeBack } from './take-back.ts'

/** A peer may have refused a payment for a reason that has passed, such as a block that it lacked. */
const reannounceSeconds = 10
/** The time that a node takes to connect before it says that it has no peers. */
const connectSeconds = 5
/** If the clock jumps by more than this between two ticks, the computer has slept or its clock was set. */
const maxTickGapSeconds = 30

/** A node's part in a private network: it follows the chain, mines, pays, and reports. A subclass opens its ports. */
export abstract class Participant implements NetworkControls {
  readonly node: ChainNode
  readonly dismissedAlerts: DismissedAlerts
  protected readonly stored: StoredNode
  protected readonly network: PeerNetwork
  protected readonly sender: PaymentSender
  readonly #miner: NodeMiner
  readonly #tracker: PaymentTracker
  readonly #shared: SharedChain
  readonly #log: (line: string) => void
  readonly #ownBalance: () => Balance
  readonly #undonePayments: () => Payment[]
  readonly ownPayments: () => Payment[]
  #timer: NodeJS.Timeout | undefined
  #ticks = 0
  #ticksWithoutPeers = 0
  #tickSeconds = 0
  #runningSince = { seconds: 0, height: 0 }
  /** The greatest height that a peer has claimed, which still holds when that peer has left. */
  #targetHeight = 0
  /** The kinds of the notices and the txids of the undone payments that are in the log, and still hold. */
  #logged: ReadonlySet<string>

  abstract readonly url: string
  abstract readonly peerAddress: string

  constructor(stored: StoredNode, network: PeerNetwork, log: (line: string) => void) {
    const { node, key, wallet } = stored
    this.node = node
    this.stored = stored
    this.network = network
    this.dismissedAlerts = new DismissedAlerts(stored)
    this.#shared = new SharedChain(node, key.scriptPubKey)
    this.#log = log
    this.#miner = new NodeMiner(stored, log)
    this.#tracker = new PaymentTracker(wallet, stored.wallets)
    stored.wallets.tracker = this.#tracker
    this.sender = new PaymentSender(stored, this.#tracker)
    this.#ownBalance = cachedUntilChange(stored, () =>
      balanceOf(node, key.scriptPubKey, this.#tracker.reserved()),
    )
    this.#undonePayments = cachedUntilChange(stored, () => this.#tracker.undone())
    this.ownPayments = cachedUntilChange(stored, () => this.#tracker.own())
    this.#logged = new Set(this.#undonePayments().map(({ id }) => id))
  }

  protected begin(hashesPerSecond: number): void {
    this.setHashRate(hashesPerSecond)
    this.#timer = setInterval(() => this.#tick(), 1_000 / ticksPerSecond)
    this.#tick()
  }

  protected async end(): Promise<void> {
    clearInterval(this.#timer)
    await this.#miner.close()
    await this.sender.whenIdle(() => {})
  }

  // Queries.

  get name(): string {
    return this.stored.settings.name
  }

  get address(): string {
    return this.stored.key.address
  }

  get genesis(): string {
    return this.stored.settings.genesis
  }

  status(): NetworkStatus {
    const { name, address, genesis, url, peerAddress, network } = this
    const { tip, machine } = this.node
    const peers = network.status
    const measured = this.#pace()
    const download = { height: tip.height, targetHeight: this.#updateTargetHeight() }
    return {
      name,
      address,
      genesis,
      url,
      peerAddress,
      tip: referenceTo(tip),
      sharedHeight: this.#shared.update(this.#peerTips()),
      download: this.stored.settings.hasChain ? undefined : download,
      hashesPerSecond: this.#miner.hashesPerSecond,
      isOnline: network.manager.isActive,
      side: network.side,
      balance: { ...this.#ownBalance(), name },
      pendingPayments: machine.pool.size,
      staleBlocks: machine.sideBlocks.size,
      undonePayments: this.#undonePayments(),
      peers,
      pace: measured.pace,
      takeBack: this.#miner.takeBack?.status,
      notices: this.#notices(measured),
    }
  }

  balance(address: string): Balance {
    return address === this.address
      ? this.#ownBalance()
      : balanceOf(this.node, scriptOfPayee(address), this.#tracker.reserved())
  }

  balances(): Balance[] {
    return allBalances(this.node, this.#tracker.reserved())
  }

  payment(id: string): Payment | undefined {
    return this.#tracker.get(id)
  }

  minerOf(entry: BlockEntry): Party | undefined {
    return minerOf(this.node, entry)
  }

  // Commands.

  async pay(address: string, satoshis: number, formKey?: string): Promise<Payment> {
    const { key, wallet } = this.stored
    const form = formKey && `${formKey} ${address} ${satoshis}`
    return (await this.sender.whenIdle(
      () =>
        this.#paymentOf(form) ??
        this.#send(wallet.sign(this.#draft(key.publicKey, address, satoshis)), form),
    )) as Payment
  }

  /** The payment that was accepted with this idempotency key, if any. */
  paymentOf(formKey: string): Promise<Payment | undefined> {
    return this.sender.whenIdle(() => this.#paymentOf(formKey))
  }

  /** See `draftPayment`. */
  draft(payerPublicKey: Uint8Array, address: string, satoshis: number): Promise<Transaction> {
    return this.sender.whenIdle(() => this.#draft(payerPublicKey, address, satoshis))
  }

  /** See `PaymentSender.send`. @returns the payment, or undefined if it must be drafted again */
  accept(signed: Transaction, formKey?: string): Promise<Payment | undefined> {
    return this.sender.whenIdle(() => this.#paymentOf(formKey) ?? this.#send(signed, formKey))
  }

  setHashRate(hashesPerSecond: number): void {
    this.#miner.hashesPerSecond = hashesPerSecond
  }

  setOnline(isOnline: boolean): void {
    this.network.setOnline(isOnline)
  }

  takeBack(id: string): void {
    this.#miner.takeBack = new TakeBack(this.stored.wallet, id)
  }

  giveUp(): void {
    this.#miner.takeBack = undefined
  }

  #draft(payerPublicKey: Uint8Array, address: string, satoshis: number): Transaction {
    if (!this.stored.settings.hasChain)
      throw new PaymentRefused('this node is still downloading the chain')
    // A new payment must not take the coins of an earlier one that a reorg has just made valid again.
    this.#tracker.revive()
    return draftPayment(this.node, payerPublicKey, address, satoshis, this.#tracker.reserved())
  }

  #paymentOf(formKey: string | undefined): Payment | undefined {
    const id = formKey && this.stored.transactions.paymentOf(formKey)
    return id ? this.payment(id) : undefined
  }

  async #send(signed: Transaction, formKey?: string): Promise<Payment | undefined> {
    if (!(await this.sender.send(signed, formKey))) return undefined
    this.#miner.restart()
    return this.payment(signed.id)
  }

  // Upkeep.

  #updateTargetHeight(): number {
    const heights = this.network.peers.map(({ info }) => info.height)
    this.#targetHeight = maxOf([...heights, this.node.tip.height], this.#targetHeight)
    return this.#targetHeight
  }

  #tick(): void {
    const { clock, host, machine } = this.node
    const { network } = this
    if (Math.abs(clock.seconds - this.#tickSeconds) > maxTickGapSeconds)
      this.#runningSince = { seconds: clock.seconds, height: this.node.tip.height }
    this.#tickSeconds = clock.seconds
    this.#ticks += 1
    if (!this.stored.settings.hasChain) this.#updateTargetHeight()
    network.tick()
    const isAlone =
      network.manager.isActive && network.side === undefined && network.peers.length === 0
    this.#ticksWithoutPeers = isAlone ? this.#ticksWithoutPeers + 1 : 0
    if (!this.stored.settings.hasChain && this.#hasCaughtUp()) {
      try {
        this.stored.save({ hasChain: true })
      } catch (error) {
        this.stored.directory.logs.fail(error)
      }
      this.#miner.restart()
    }
    const peerTips = this.#peerTips()
    this.#miner.takeBack?.update(peerTips)
    this.#shared.update(peerTips)
    if (this.#miner.takeBack?.isOver) this.giveUp()
    this.#tracker.revive()
    this.dismissedAlerts.prune()
    if (this.#ticks % (reannounceSeconds * ticksPerSecond) === 0 && machine.pool.size > 0)
      host.step(() => machine.offerPool())
    if (this.#ticks % ticksPerSecond === 0) this.#logNews()
  }

  #peerTips(): string[] {
    return this.network.peers.map(({ info }) => info.tip)
  }

  /** One peer that has the chain is enough, so that no other can hold the node back by claiming a longer one. */
  #hasCaughtUp(): boolean {
    const { machine } = this.node
    const hasAllOfPeer = this.network.peers.some(
      ({ info }) => info.hasChain && machine.blockOf(info.tip),
    )
    return hasAllOfPeer && machine.requests.size === 0
  }

  #pace(): ReturnType<typeof paceOf> {
    const { chain, tip, clock, machine } = this.node
    // Timestamps follow the clocks of most miners.
    const offset = offsetOfMajority(this.network.status) ?? 0
    return paceOf({
      chain,
      tip,
      nextBits: machine.requiredBits(tip, clock.seconds),
      nowSeconds: clock.seconds + offset,
      sinceSeconds: this.#runningSince.seconds + offset,
      sinceHeight: this.#runningSince.height,
    })
  }

  #notices({ pace, isSlow } = this.#pace()): Notice[] {
    const { status, side, dialler } = this.network
    const { machine, tip, clock } = this.node
    const { hasChain } = this.stored.settings
    const lacksPeersTip = this.network.peers.some(({ info }) => !machine.isKnown(info.tip))
    const refusedTime = lacksPeersTip ? machine.refusedAsTooNew.timeSeconds : 0
    const neededTime = Math.max(machine.earliestTime(tip), refusedTime)
    const attack = this.#miner.takeBack?.status.state
    const futureChain = futureChainNotice(neededTime - clock.seconds)
    const canJudgePace = hasChain && !futureChain && offsetOfMajority(status) === undefined
    return [
      clockNotice(status) ?? futureChain,
      side !== undefined && partitionNotice,
      this.#ticksWithoutPeers > connectSeconds * ticksPerSecond &&
        noPeersNotice(dialler.lastFailure),
      !this.network.manager.isActive && offlineNotice,
      (attack === 'behind' || attack === 'ahead') && takeBackNotice,
      isSlow && canJudgePace && attack !== 'behind' && slowBlocksNotice(pace),
    ].flatMap((notice) => notice || [])
  }

  #logNews(): void {
    const lines = new Map<string, string>(this.#notices().map(({ kind, text }) => [kind, text]))
    for (const { id, from, to, amount, reason } of this.#undonePayments())
      lines.set(
        id,
        `Undone on this node: the payment of ${formatCoins(amount)} from ${from.address} to ${to.address}, because ${reason}.`,
      )
    for (const [key, line] of lines) if (!this.#logged.has(key)) this.#log(line)
    this.#logged = new Set(lines.keys())
  }
}

/** The page asks twice a second, and the answer changes only with the tip, the mempool, or a new or abandoned payment. */
function cachedUntilChange<T>({ node, wallets }: StoredNode, compute: () => T): () => T {
  let cached: { readonly state: string; readonly value: T } | undefined
  return () => {
    const abandoned = wallets.all.map(({ notes }) => notes.abandoned.size)
    const state = [
      node.tip.id,
      node.machine.mempool.sequence,
      node.sightings.size,
      ...abandoned,
    ].join()
    if (cached?.state !== state) cached = { state, value: compute() }
    return cached.value
  }
}
