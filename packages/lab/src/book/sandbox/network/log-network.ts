import {
  type AnyNode,
  type AnyNodeClass,
  clientSigner,
  microsPerSecond,
  type NodeId,
  signedRequest,
} from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { bytesOf, type Value, values } from '../../kit/values.ts'
import { members, stranger } from './actions.ts'
import { bankOf } from './bank.ts'
import { actionMicros, clients, SandboxNetwork } from './sandbox-network.ts'
import type { Cheating, NodeView, Snapshot } from './snapshot.ts'

const retryMicros = microsPerSecond

/** What Sam's node needs to lie as a leader. */
export interface LeaderAttack {
  /** Sam is the client of both payments, so both have valid signatures. */
  readonly payments: Readonly<Record<Value, Request>>
  hasLied: boolean
}

/**
 * The sandbox under a protocol with members and a log. After each action, every member also gets a probe, which is an
 * empty command. The bank works if an honest node commits the probe.
 */
export abstract class LogNetwork<Node extends AnyNode> extends SandboxNetwork<Node> {
  readonly #attack: LeaderAttack = {
    payments: {
      A: this.#signed(clients.A, 1, bytesOf('A')),
      B: this.#signed(clients.B, 1, bytesOf('B')),
    },
    hasLied: false,
  }
  /** The nodes at which the reader has paid. A client keeps trying there until that node has an answer. */
  readonly #paidAt = { A: new Set<NodeId>(), B: new Set<NodeId>() }
  #probes = 0
  #isProbeCommitted = false

  protected abstract commandOf(request: Request): unknown
  protected abstract isLeader(node: Node): boolean
  /** The nodes to which this node passes a client's request. */
  protected abstract receiversFor(node: Node): readonly NodeId[]
  /** Whether a request of this client is waiting in the node's log or queue. */
  protected abstract isWaiting(client: number, node: Node): boolean
  protected abstract lyingLeader(attack: LeaderAttack): AnyNodeClass

  /** Starts the five members. */
  protected start(): void {
    const { simulator } = this
    for (const id of members) this.#admitOnlyMembers(id)
    // This never happens while the hosts refuse the stranger, but the verdict must come from the run.
    simulator.deliveryListeners.push((to, from) => {
      if (from === stranger && to !== stranger) this.stranger = 'has a say'
    })
    simulator.onOutput = (id, output) => {
      const request = output.kind === 'committed' && this.isHonest(id) ? output.request : undefined
      if (request?.client === clients.probe && request.sequence === this.#probes)
        this.#isProbeCommitted = true
    }
    for (const id of members) simulator.hostOf(id).restart()
    this.passTimeAfter()
    this.handOver()
  }

  /**
   * As in a real cluster, a member's host knows only the members, and drops the messages of any other node. The
   * stranger runs the same class, with a list to which it has added itself.
   */
  #admitOnlyMembers(id: NodeId): void {
    const host = this.simulator.hostOf(id)
    const peers = members.filter((peer) => peer !== id)
    Object.defineProperties(host, { nodes: { value: members }, peers: { value: peers } })
    host.accepts = (from) => {
      const isMember = members.includes(from)
      if (!isMember) this.stranger = 'refused'
      return isMember
    }
  }

  #signed(client: number, sequence: number, body: Uint8Array): Request {
    const id = { client, sequence }
    const signature = this.simulator.signatures.sign(clientSigner(client), signedRequest(id, body))
    return Request({ ...id, body, signature })
  }

  protected pay(payee: Value, id: NodeId): void {
    this.#paidAt[payee].add(id)
  }

  protected cheat(): void {
    if (!this.isCheating) this.corruptSamsNode(this.lyingLeader(this.#attack))
  }

  protected passTimeAfter(): void {
    this.#probes += 1
    this.#isProbeCommitted = false
    const probe = this.#signed(clients.probe, this.#probes, new Uint8Array(0))
    for (let passed = 0; passed < actionMicros; passed += retryMicros) {
      for (const payee of values)
        this.#submit(this.#attack.payments[payee], this.#unanswered(payee))
      if (!this.#isProbeCommitted) this.#submit(probe, members)
      this.advance(retryMicros)
    }
  }

  #unanswered(payee: Value): NodeId[] {
    return members.filter((id) => {
      const node = this.nodeAt(id)
      return node && this.#paidAt[payee].has(id) && bankOf(node).statusOf(payee) === undefined
    })
  }

  /** A request reaches only the nodes that its entry node can reach. */
  #submit(request: Request, entryNodes: readonly NodeId[]): void {
    const { simulator } = this
    const receivers = entryNodes.flatMap((id) => {
      const node = this.nodeAt(id)
      return node ? this.receiversFor(node).filter((to) => simulator.network.connected(id, to)) : []
    })
    const { client, sequence } = request
    const command = this.commandOf(request)
    for (const to of new Set(receivers))
      simulator.request(client, to, command, { client, sequence })
  }

  protected isFinal(payee: Value, node: Node): boolean {
    return bankOf(node).statusOf(payee) === 'final'
  }

  protected viewOf(id: NodeId, node: Node): NodeView {
    const bank = bankOf(node)
    const statusOf = (payee: Value) =>
      bank.statusOf(payee) ??
      (this.#paidAt[payee].has(id) || this.isWaiting(clients[payee], node) ? 'pending' : undefined)
    return { balances: bank.balances, payments: { A: statusOf('A'), B: statusOf('B') } }
  }

  protected get cheating(): Cheating {
    return { stage: this.#attack.hasLied ? 'lied' : 'waiting' }
  }

  protected get bank(): Snapshot['bank'] {
    if (this.#isProbeCommitted) return 'working'
    return members.some((id) => this.nodeAt(id) && this.isHonest(id)) ? 'stopped' : 'off'
  }

  /** A stopped bank has no leader, even if a node still believes that it leads. */
  protected get leader(): NodeId | undefined {
    if (!this.#isProbeCommitted) return undefined
    return members.find((id) => {
      const node = this.nodeAt(id)
      return node && this.isLeader(node)
    })
  }
}
