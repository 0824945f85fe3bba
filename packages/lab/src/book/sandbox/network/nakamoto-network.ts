import { encodeTransaction, type Transaction } from '@quorate/bitcoin-rules/transaction'
import { microsPerSecond, type NodeId, parameterValues } from '@quorate/protocol-api'
import type { SecretBranch } from '@quorate/protocols/nakamoto/checks/attacks/secret-branch'
import type { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import {
  expectedHashes,
  initialHashesPerSecond,
  nakamotoParameters,
} from '@quorate/protocols/nakamoto/nakamoto.parameters'
import { effectsOf } from '@quorate/protocols/nakamoto/utxo-set'
import { chooseCoins, signedPayment } from '@quorate/protocols/nakamoto/wallet'
import { type Value, values } from '../../kit/values.ts'
import { type Action, allNodes, members, samsNode, stranger } from './actions.ts'
import { HonestMiner, type MinerAttack, secretMiner } from './miners.ts'
import { actionMicros, clients, type RunOptions, SandboxNetwork } from './sandbox-network.ts'
import {
  type BlockView,
  type Cheating,
  finalDepth,
  type NodeView,
  type Snapshot,
  type Status,
  samsDollars,
  shownBlocks,
} from './snapshot.ts'

const parameters = parameterValues(nakamotoParameters, {
  targetSpacingSeconds: 600,
  confirmations: finalDepth,
})
const hashRatePerNode = initialHashesPerSecond(parameters) / members.length

/** Ann and Ben run no node, so their keys are numbers that no node has. */
const keys = { A: 100, B: 101 }

/** A wait lasts until everything is settled, but at most `max`. With nothing to wait for, it lasts `idle`. */
const waitMinutes = { idle: 60, max: 6 * 60 }
const minuteMicros = 60 * microsPerSecond

export class NakamotoNetwork extends SandboxNetwork<Nakamoto> {
  readonly #hashRates: number[]
  readonly #attack: MinerAttack
  /** The transaction that gave Sam his $100, and the height of the chain when the reader took over. */
  readonly #funding: Transaction
  readonly #startHeight: number
  /** For each payment, the nodes that have ever received it, and those that have ever had it in their chain. */
  readonly #receivedBy = { A: new Set<NodeId>(), B: new Set<NodeId>() }
  readonly #confirmedBy = { A: new Set<NodeId>(), B: new Set<NodeId>() }
  /** For each payment, the honest nodes that have ever called it final. */
  readonly #finalAt = { A: new Set<NodeId>(), B: new Set<NodeId>() }
  readonly #strangersBlocks = new Set<string>()
  readonly #heightsByTip = new Map<string, Record<Value, number>>()
  #requests = 0

  constructor(options: RunOptions) {
    const hashesPerSecond = allNodes.map(() => hashRatePerNode)
    const protocol = { name: 'nakamoto', shape: 'chain', expectedHashes } as const
    super({ ...options, protocol, node: HonestMiner, parameters, hashesPerSecond })
    const { simulator } = this
    this.#hashRates = hashesPerSecond
    simulator.start()
    const wallet = this.nodeAt(samsNode) as Nakamoto
    this.#funding = this.#fund(wallet)
    const coins = [...wallet.ownCoins].filter(([, { coinbase }]) => !coinbase)
    const payment = (payee: Value) => signedPayment(wallet, coins, keys[payee], samsDollars, 0)
    this.#attack = { payments: { A: payment('A'), B: payment('B') }, hasPublished: false }
    // The stranger has the blocks so far, so that no branch can lack Sam's $100.
    this.advance(actionMicros)
    simulator.hostOf(stranger).crash()
    this.#startHeight = wallet.tip.height
    this.handOver()
    simulator.onOutput = (id, output) => {
      if (output.kind === 'mined' && id === stranger) this.#strangersBlocks.add(output.block)
      if (output.kind !== 'adopted' || id === stranger || !this.isHonest(id)) return
      if (output.connected.some((block) => this.#strangersBlocks.has(block)))
        this.stranger = 'has a say'
    }
  }

  /** Sam mines the first blocks, and turns a reward into the only coin that is not a reward. */
  #fund(wallet: Nakamoto): Transaction {
    const host = this.simulator.hostOf(samsNode)
    while (chooseCoins(wallet, samsDollars) === undefined) host.mined()
    const coins = chooseCoins(wallet, samsDollars) ?? []
    const fee = coins.reduce((sum, [, { value }]) => sum + value, -samsDollars)
    const funding = signedPayment(wallet, coins, samsNode, samsDollars, fee)
    wallet.acceptTransaction(funding)
    host.mined()
    return funding
  }

  protected pay(payee: Value, id: NodeId): void {
    const client = clients[payee]
    const command = { kind: 'submit', transaction: encodeTransaction(this.#attack.payments[payee]) }
    this.#receivedBy[payee].add(id)
    this.#requests += 1
    this.simulator.request(client, id, command, { client, sequence: this.#requests })
  }

  /** The other nodes keep their hash power, and Sam gets as much as his share needs. */
  protected cheat(percent: number): void {
    const others = allNodes.filter((id) => id !== samsNode && this.nodeAt(id)).length
    this.#hashRates[samsNode] = (Math.max(1, others) * hashRatePerNode * percent) / (100 - percent)
    if (!this.isCheating) return this.#corrupt()
    // The lottery reads a node's hash rate when the node starts to mine.
    this.simulator.mining.stop(samsNode)
    this.fireTimer(samsNode, 'refresh')
  }

  /** The restart empties the mempool, and Sam must not forget which payment is public. */
  #corrupt(): void {
    const { payments } = this.#attack
    const isBenFirst = this.nodeAt(samsNode)?.pool.has(payments.B.id) === true
    this.corruptSamsNode(secretMiner(this.#attack, isBenFirst ? 'B' : 'A'))
  }

  protected passTimeAfter({ kind }: Action): void {
    // Real peers exchange their tips when they reconnect. The simulator has no connections that would tell them.
    if (kind === 'heal') for (const id of allNodes) this.fireTimer(id, 'resync')
    if (kind !== 'wait') return this.advance(actionMicros)
    if (!this.#isUnsettled()) return this.advance(waitMinutes.idle * minuteMicros)
    for (let minutes = 0; minutes < waitMinutes.max && this.#isUnsettled(); minutes += 1)
      this.advance(minuteMicros)
  }

  #isUnsettled(): boolean {
    if (this.isCheating && this.cheating.stage === 'mining') return true
    if (this.nodeAt(stranger) && this.stranger !== 'has a say') return true
    return allNodes.some((id) => {
      const node = this.nodeAt(id)
      return node && values.some((payee) => this.#statusOf(payee, id, node) === 'pending')
    })
  }

  protected override observe(id: NodeId, node: Nakamoto): void {
    super.observe(id, node)
    for (const payee of values) {
      if (this.#isInMempool(payee, node)) this.#receivedBy[payee].add(id)
      if (this.#heightOf(payee, node) > 0) this.#confirmedBy[payee].add(id)
      if (!this.isHonest(id)) continue
      if (this.isFinal(payee, node)) this.#finalAt[payee].add(id)
      else if (this.#finalAt[payee].has(id)) this.reverted.add(payee)
    }
  }

  /** The nodes share one UTXO table, which is slow to move between branches, so each tip is looked up only once. */
  #heightOf(payee: Value, node: Nakamoto): number {
    let heights = this.#heightsByTip.get(node.activeTip)
    if (!heights) {
      const { A, B } = this.#attack.payments
      heights = { A: node.confirmedHeight(A), B: node.confirmedHeight(B) }
      this.#heightsByTip.set(node.activeTip, heights)
    }
    return heights[payee]
  }

  #isInMempool(payee: Value, node: Nakamoto): boolean {
    return node.pool.has(this.#attack.payments[payee].id)
  }

  protected isFinal(payee: Value, node: Nakamoto): boolean {
    return node.isFinal(this.#heightOf(payee, node))
  }

  /** The payment in the node's chain or mempool. A node never has both. */
  #paymentAt(node: Nakamoto): Value | undefined {
    return values.find((payee) => this.#heightOf(payee, node) > 0 || this.#isInMempool(payee, node))
  }

  #statusOf(payee: Value, id: NodeId, node: Nakamoto): Status | undefined {
    const held = this.#paymentAt(node)
    if (held === undefined) return undefined
    if (held === payee) return this.isFinal(payee, node) ? 'final' : 'pending'
    if (!this.isHonest(id) && !this.#attack.hasPublished) return 'secret'
    if (this.#confirmedBy[payee].has(id)) return 'undone'
    return this.#receivedBy[payee].has(id) ? 'refused' : undefined
  }

  protected viewOf(id: NodeId, node: Nakamoto): NodeView {
    const { payments } = this.#attack
    const unspent = ({ creates }: Transaction) =>
      creates.reduce((sum, outpoint) => sum + (node.coins.get(outpoint)?.value ?? 0), 0)
    const rates = this.#hashRates.map((rate, miner) => (this.nodeAt(miner) ? rate : 0))
    const { height } = node.tip
    const paymentHeight = Math.max(this.#heightOf('A', node), this.#heightOf('B', node))
    const firstShown = Math.max(this.#startHeight, height - shownBlocks) + 1
    return {
      balances: { Sam: unspent(this.#funding), A: unspent(payments.A), B: unspent(payments.B) },
      payments: { A: this.#statusOf('A', id, node), B: this.#statusOf('B', id, node) },
      chain: {
        length: height - this.#startHeight,
        lastBlocks: node.activeChain.slice(firstShown).map((block) => this.#blockView(block, node)),
        depth: paymentHeight > 0 ? height - paymentHeight + 1 : 0,
        percent: Math.round((100 * (rates[id] ?? 0)) / rates.reduce((sum, rate) => sum + rate)),
      },
    }
  }

  #blockView(id: string, node: Nakamoto): BlockView {
    const entry = node.entry(id)
    const payee = values.find((one) => this.#heightOf(one, node) === entry.height)
    return { id, payee, miner: effectsOf(node, entry).miner }
  }

  protected get cheating(): Cheating {
    if (this.#attack.hasPublished) return { stage: 'published' }
    const node = this.nodeAt(samsNode) as SecretBranch | undefined
    if (!node) return { stage: 'waiting' }
    const { own, others } = node.lengths()
    const secretPayee = this.#paymentAt(node) === 'B' ? 'A' : 'B'
    return { stage: 'mining', secretPayee, secretBlocks: own, publicBlocks: others }
  }

  protected get bank(): Snapshot['bank'] {
    return allNodes.some((id) => this.isHonest(id) && this.nodeAt(id)?.mines()) ? 'working' : 'off'
  }

  protected get leader(): undefined {
    return undefined
  }
}
