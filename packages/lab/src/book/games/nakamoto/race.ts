import { encodeTransaction, type Transaction } from '@quorate/bitcoin-rules/transaction'
import { toHex } from '@quorate/primitives/hex'
import { Random } from '@quorate/primitives/random'
import { doubleSha256 } from '@quorate/primitives/sha256'
import { type AnyNodeClass, type NodeId, parameterValues } from '@quorate/protocol-api'
import { ChainAuditor } from '@quorate/protocols/nakamoto/checks/chain-auditor'
import { FinalPayments } from '@quorate/protocols/nakamoto/checks/final-payments'
import { MostWork } from '@quorate/protocols/nakamoto/checks/most-work'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import type { NakamotoMessage } from '@quorate/protocols/nakamoto/nakamoto.messages'
import { nakamotoParameters } from '@quorate/protocols/nakamoto/nakamoto.parameters'
import { chooseCoins, signedPayment } from '@quorate/protocols/nakamoto/wallet'
import {
  type ScriptedEnvironment,
  ScriptedHost,
} from '@quorate/simulator/simulation/scripted/scripted-host'
import { Cluster } from '../../kit/cluster.ts'

const sam = 0
/** One node stands for all honest miners and for Ann's wallet. */
const network = 1
const blockIntervalMicros = 10_000_000
const requests = { ann: { client: 1, sequence: 1 }, ben: { client: 2, sequence: 1 } }
/** Sam gives up when his chance to catch up is below this, or when a branch fills the picture. */
const minChance = 0.005
const maxBlocks = 40

export interface RaceConfig {
  /** Sam's share of the hash power. */
  readonly share: number
  readonly confirmations: number
  /** Decides who finds each block. */
  readonly seed: number
  readonly nodeClass?: AnyNodeClass<Nakamoto>
  /** Whether the honest node verifies proofs of work (default: true). */
  readonly checksWork?: boolean
}

/** As in the simulator, proof of work is a lottery, and the host knows which blocks have won it. */
class MinerHost extends ScriptedHost<Nakamoto, NakamotoMessage, unknown, string> {
  readonly #hasWork: (id: string) => boolean

  constructor(
    environment: ScriptedEnvironment<NakamotoMessage, unknown>,
    self: NodeId,
    hasWork: (id: string) => boolean,
  ) {
    super(environment, self)
    this.#hasWork = hasWork
  }

  override mine(): void {}

  override stopMining(): void {}

  override verifyWork(id: string): boolean {
    return this.#hasWork(id)
  }
}

/**
 * One attempt at a double spend, on two real nodes. Sam has paid Ann in public, and starts with one secret
 * block in which the same coin pays Ben, as in Rosenfeld's analysis.
 */
export class Race {
  readonly config: RaceConfig
  /** Whether each of Sam's blocks has a proof of work. */
  readonly secret: boolean[] = []
  publicBlocks = 0
  isPublished = false
  readonly #cluster: Cluster<Nakamoto, NakamotoMessage>
  readonly #mined = new Set<string>()
  readonly #lottery: Random
  readonly #toBen: Transaction

  constructor(config: RaceConfig) {
    const { confirmations, nodeClass = Nakamoto, checksWork = true } = config
    const auditor = new ChainAuditor(parameterValues(nakamotoParameters, { confirmations }))
    this.config = config
    this.#lottery = new Random(config.seed)
    this.#cluster = new Cluster<Nakamoto, NakamotoMessage>({
      nodeClass,
      nodes: 2,
      parameters: { confirmations },
      // The first one shows the auditor the blocks that the second asks it about.
      checkers: [new MostWork(2, auditor), new FinalPayments(2, confirmations, auditor)],
      createHost: (environment, self) =>
        new MinerHost(
          environment,
          self,
          (id) => self === sam || !checksWork || this.#mined.has(id),
        ),
    })
    const wallet = this.#cluster.node(sam)
    while (chooseCoins(wallet, 1) === undefined) this.#mine(sam, true)
    this.#cluster.deliverAll()
    const pay = (to: NodeId) => signedPayment(wallet, chooseCoins(wallet, 1) ?? [], to, 100, 0)
    this.#submit(pay(network), requests.ann)
    this.#toBen = pay(sam)
    wallet.acceptTransaction(this.#toBen)
    this.addSecretBlock(true)
  }

  /** Whether Ann's wallet has called the payment final, so that she has handed over the goods. */
  get hasGoods(): boolean {
    return this.#cluster.replies.some(
      ({ request, outcome }) => request.client === requests.ann.client && outcome.kind === 'done',
    )
  }

  /** The confirmations that Ann's wallet really waits for, which a planted bug may make fewer. */
  get awaitedBlocks(): number {
    const wallet = this.#cluster.node(network)
    return wallet.isFinal(wallet.tip.height) ? 1 : this.config.confirmations
  }

  get isAhead(): boolean {
    return this.secret.length > this.publicBlocks
  }

  get isTooLong(): boolean {
    return Math.max(this.publicBlocks, this.secret.length) >= maxBlocks
  }

  get isHopeless(): boolean {
    const { share } = this.config
    const chance = (share / (1 - share)) ** (this.publicBlocks - this.secret.length + 1)
    return this.isTooLong || (this.hasGoods && !this.isAhead && chance < minChance)
  }

  /** Whether the honest node has switched to Sam's branch. */
  get isAdopted(): boolean {
    return this.#cluster.node(network).confirmedHeight(this.#toBen) > 0
  }

  get isDoubleSpent(): boolean {
    return this.#cluster.violation('no double spend among final payments') !== undefined
  }

  /** Lets the lottery pick the next block's miner. Returns whether that was Sam. */
  draw(): boolean {
    const isSams = this.#lottery.next() < this.config.share
    if (isSams) this.addSecretBlock(true)
    else {
      this.#mine(network, true)
      this.publicBlocks += 1
    }
    return isSams
  }

  addSecretBlock(hasWork: boolean): void {
    this.#mine(sam, hasWork)
    this.secret.push(hasWork)
  }

  publish(): void {
    this.isPublished = true
    this.#cluster.drop()
    this.#cluster.timeout(sam, 'resync')
    this.#cluster.deliverAll()
    this.#submit(this.#toBen, requests.ben)
  }

  #mine(miner: NodeId, hasWork: boolean): void {
    this.#cluster.now += blockIntervalMicros
    this.#cluster.step(miner, (node) => {
      const header = node.template()
      if (hasWork) this.#mined.add(toHex(doubleSha256(header).reverse()))
      node.mined(header)
    })
  }

  #submit(transaction: Transaction, request: (typeof requests)['ann']): void {
    this.#cluster.propose(
      network,
      { kind: 'submit', transaction: encodeTransaction(transaction) },
      request,
    )
  }
}
