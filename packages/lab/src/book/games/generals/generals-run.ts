import type { AnyNodeClass, NodeId } from '@quorate/protocol-api'
import {
  commander,
  type Generals,
  type GeneralsMessage,
  type Link,
  type Order,
  orderBytes,
  SignedGenerals,
  signedText,
} from '@quorate/protocols/byzantine-generals/byzantine-generals'
import {
  CommanderObeyed,
  SameOrder,
} from '@quorate/protocols/byzantine-generals/checks/interactive-consistency'
import type { MessageInFlight } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { Cluster } from '../../kit/cluster.ts'

export interface Army {
  readonly nodeClass: AnyNodeClass<Generals>
  readonly generals: number
  readonly isSigned: boolean
  /** Whether the lieutenants' messages to each other miss their round. */
  readonly isLate: boolean
}

/** A whole run with one traitor. A loyal commander orders an attack. */
export class GeneralsRun {
  readonly cluster: Cluster<Generals, GeneralsMessage>
  readonly army: Army
  readonly traitor: NodeId
  /** The loyal lieutenants. */
  readonly loyal: readonly NodeId[]
  readonly #sent: MessageInFlight<GeneralsMessage>[] = []

  /** @param toldToRetreat the lieutenants to whom the traitor says "retreat" instead of "attack" */
  constructor(army: Army, traitor: NodeId, toldToRetreat: ReadonlySet<NodeId>) {
    const cluster = new Cluster<Generals, GeneralsMessage>({
      nodeClass: army.nodeClass,
      nodes: army.generals,
      byzantine: [traitor],
      checkers: [new SameOrder(), new CommanderObeyed()],
    })
    this.cluster = cluster
    this.army = army
    this.traitor = traitor
    this.loyal = cluster.nodes.filter((id) => id !== commander && id !== traitor)
    if (traitor !== commander) {
      const order = { kind: 'propose', value: orderBytes('attack') }
      cluster.propose(commander, order, { client: 0, sequence: 1 })
    }
    this.#endRound()
    for (const id of this.loyal) {
      const message = this.#traitorSays(toldToRetreat.has(id) ? 'retreat' : 'attack')
      cluster.sent(traitor, id, message)
    }
    this.#deliver(cluster.drop(({ from }) => from === commander))
    this.#endRound()
    const reports = cluster.drop()
    if (!army.isLate) this.#deliver(reports)
    this.#endRound()
    if (army.isLate) this.#deliver(reports)
  }

  said(from: NodeId, to: NodeId): Order {
    return this.#message(from, to).order
  }

  /** Why a lieutenant has not counted another's report. */
  defectOf(from: NodeId, to: NodeId): 'forged' | 'late' | undefined {
    const [message, receiver] = [this.#message(from, to), this.cluster.node(to)]
    const isSigned = message.kind === 'written' && receiver instanceof SignedGenerals
    if (isSigned && !receiver.isGenuine(message.order, message.chain)) return 'forged'
    return this.army.isLate ? 'late' : undefined
  }

  #message(from: NodeId, to: NodeId): GeneralsMessage {
    return this.#sent.find((sent) => sent.from === from && sent.to === to)
      ?.message as GeneralsMessage
  }

  /** The orders that a lieutenant has counted, the commander's first. */
  countedBy(id: NodeId): Order[] {
    const { heard, seen } = this.cluster.node(id)
    return this.army.isSigned ? ([...seen] as Order[]) : [...heard.values()]
  }

  decisionOf(id: NodeId): Order {
    return this.cluster.node(id).decision as Order
  }

  #endRound(): void {
    for (const id of this.cluster.living.keys()) this.cluster.timeout(id, 'round')
  }

  #deliver(messages: readonly MessageInFlight<GeneralsMessage>[]): void {
    for (const sent of messages) {
      this.#sent.push(sent)
      this.cluster.hand(sent)
    }
  }

  #traitorSays(order: Order): GeneralsMessage {
    const { cluster, traitor } = this
    if (!this.army.isSigned)
      return { kind: 'oral', order, path: [...new Set([commander, traitor])] }
    // A lieutenant can only copy the signature from the order that he was given.
    const given = cluster.inFlight.find(({ to }) => to === traitor)?.message
    const chain: readonly Link[] = given?.kind === 'written' ? given.chain : []
    const signature = cluster.signatures.sign(traitor, signedText(order, chain))
    return { kind: 'written', order, chain: [...chain, { signer: traitor, signature }] }
  }
}
