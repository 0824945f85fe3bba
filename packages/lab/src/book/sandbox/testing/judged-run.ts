import type { SecretBranch } from '@quorate/protocols/nakamoto/checks/attacks/secret-branch'
import type { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import type { Pbft } from '@quorate/protocols/pbft/pbft'
import type { PbftMessage } from '@quorate/protocols/pbft/pbft.messages'
import type { Raft } from '@quorate/protocols/raft/raft'
import type { RaftMessage } from '@quorate/protocols/raft/raft.messages'
import type { Action, ProtocolName } from '../network/actions.ts'
import { startNetwork } from '../network/networks.ts'
import type { SandboxNetwork } from '../network/sandbox-network.ts'
import { accountOf, type Payee, PlainReplay, payeeInCommand } from './plain-replay.ts'

/** A run of the sandbox, with the facts against which its screen is judged. Whether the bank works follows from theory. */
export class JudgedRun {
  readonly protocol: ProtocolName
  readonly network: SandboxNetwork
  readonly replay: PlainReplay
  /** The number of blocks before the reader's first action. */
  readonly firstBlocks: number
  readonly running = new Set([0, 1, 2, 3, 4])
  readonly sentMicros = new Map<Payee, number>()
  /** Has `A3` if the reader has paid Ann at node 3. */
  readonly #paidAt = new Set<string>()
  /** The payments that Sam's node has proposed for each position of a log. */
  readonly #proposals = new Map<string, Set<Payee>>()
  isCut = false
  hasEverStopped = false
  hasStrangerReachedMember = false
  stepMicros = 0

  constructor(protocol: ProtocolName, seed: number) {
    this.protocol = protocol
    this.replay = new PlainReplay(protocol)
    this.network = startNetwork(protocol, { seed, checkers: [this.replay] })
    this.firstBlocks = this.replay.ledgerOf(this.node(0)).miners.length
    const { transmission } = this.network.simulator
    const send = transmission.message.bind(transmission)
    transmission.message = (from, hostIndex, to, message, ...rest) => {
      if (from === 0) this.#noteProposals(message as RaftMessage | PbftMessage)
      if (from === 5 && to !== 5 && this.running.has(to) && (!this.isCut || to > 2))
        this.hasStrangerReachedMember = true
      send(from, hostIndex, to, message, ...rest)
    }
  }

  act(action: Action): void {
    const { simulator } = this.network
    const startMicros = simulator.nowMicros
    const send = (payee: Payee) =>
      this.sentMicros.has(payee) || this.sentMicros.set(payee, startMicros)
    if (action.kind === 'cut' || action.kind === 'heal') this.isCut = action.kind === 'cut'
    if (action.kind === 'on') this.running.add(action.node)
    if (action.kind === 'off') this.running.delete(action.node)
    if (action.kind === 'pay' && this.running.has(action.node)) {
      send(action.payee)
      this.#paidAt.add(action.payee + action.node)
    }
    if (action.kind === 'cheat') {
      this.replay.isSamHonest = false
      send('A')
      send('B')
    }
    this.replay.dropped.clear()
    this.network.act(action)
    this.stepMicros = simulator.nowMicros - startMicros
    this.hasEverStopped ||= this.bank === 'stopped'
  }

  node<N extends Raft | Pbft | Nakamoto>(id: number): N {
    return this.network.simulator.hostOf(id).node as N
  }

  get quorum(): number {
    return { raft: 3, pbft: 4, nakamoto: 1 }[this.protocol]
  }

  get bank(): string {
    const voters = [...this.running].filter((id) => id !== 5 || this.protocol === 'nakamoto')
    if (!voters.some((id) => id !== 0 || this.replay.isSamHonest)) return 'off'
    const left = voters.filter((id) => id < 3 || !this.isCut).length
    return Math.max(left, voters.length - left) >= this.quorum ? 'working' : 'stopped'
  }

  /** The most blocks that back the payee's $100 at a running honest node. It is 0 if the payee has $0 at all of them. */
  depthOf(payee: Payee): number {
    const depths = [...this.running]
      .filter((id) => id !== 0 || this.replay.isSamHonest)
      .map((id) => this.replay.ledgerOf(this.node(id)))
      .map(({ balances, paid }) => (balances[payee] ? Number(paid?.depth) : 0))
    return depths.reduce((max, depth) => Math.max(max, depth), 0)
  }

  /** Whom the first block of Sam's branch pays, or will pay, until he publishes the branch. */
  get secretPayee(): string | undefined {
    if (this.protocol !== 'nakamoto' || this.replay.isSamHonest || this.hasSamPublished)
      return undefined
    const sam = this.node<SecretBranch>(0)
    const payment = sam.secret[0]?.transactions[1] ?? sam.secretTransactions()[0]
    return payment?.outputs.map(({ lockingScript }) => accountOf(lockingScript)).join()
  }

  get hasSamPublished(): boolean {
    return this.replay.samsBlocks.some((block) => this.node<SecretBranch>(0).isKnown(block))
  }

  get hasSamLied(): boolean {
    return [...this.#proposals.values()].some(({ size }) => size === 2)
  }

  #noteProposals(message: RaftMessage | PbftMessage): void {
    const note = (position: string, body: Uint8Array | undefined) => {
      const payee = body && payeeInCommand(body)
      if (payee) this.#proposals.set(position, new Set(this.#proposals.get(position)).add(payee))
    }
    if (message.kind === 'prePrepare')
      note(
        `${message.prePrepare.view} ${message.prePrepare.sequence}`,
        message.batch.requests[0]?.body,
      )
    if (message.kind !== 'appendEntries') return
    for (const [offset, sent] of message.entries.entries()) {
      const index = message.prevLogIndex + 1 + offset
      for (const { term, content } of [sent, this.node<Raft>(0).entryAt(index)])
        if (content.kind === 'write') note(`${term} ${index}`, content.body)
    }
  }

  /** The statuses that would be true. A node need not remember a payment that it only heard of and then dropped. */
  statusesOf(payee: Payee, id: number): (string | undefined)[] {
    const { paid, refused } = this.replay.ledgerOf(this.node(id))
    const isPaidHere = this.#paidAt.has(payee + id)
    if (paid?.payee === payee) return [paid.depth >= 6 ? 'final' : 'pending']
    if (id === 0 && this.secretPayee === payee) return ['secret']
    if (refused.has(payee)) return ['refused']
    const waiting = this.#waitingAt(id)
    if (waiting.includes(payee)) return ['pending']
    if (this.protocol !== 'nakamoto') return [isPaidHere ? 'pending' : undefined]
    if (!paid && waiting.length === 0) return [undefined]
    if (this.replay.everPaid.has(payee + id)) return ['undone']
    if (isPaidHere) return ['refused']
    return this.sentMicros.has(payee) ? ['refused', undefined] : [undefined]
  }

  #waitingAt(id: number): (string | undefined)[] {
    if (this.protocol === 'pbft')
      return [...this.node<Pbft>(id).requests.values()].map(({ body }) => payeeInCommand(body))
    if (this.protocol === 'raft')
      return this.node<Raft>(id).log.map(({ content }) =>
        content.kind === 'write' ? payeeInCommand(content.body) : undefined,
      )
    return [...this.node<Nakamoto>(id).pool.values()].flatMap(({ transaction }) =>
      transaction.outputs.map(({ lockingScript }) => accountOf(lockingScript)),
    )
  }
}
