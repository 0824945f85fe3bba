import { decisionChecker } from '@quorate/properties/specification/decision-monitors'
import type { NodeId } from '@quorate/protocol-api'
import {
  BenOr,
  type BenOrMessage,
  type Bit,
  bits,
  bytesOf,
  countOf,
} from '@quorate/protocols/ben-or/ben-or'
import { Cluster } from '../../kit/cluster.ts'

export type Step = BenOrMessage['kind']

/** With this seed, the coins first agree in round 3 if all three nodes toss in every round. */
const seed = 52
const startingBits: readonly Bit[] = ['0', '0', '1']

/** What one node has sent, heard and done in one round. */
export interface NodeRound {
  /** A proposal without a bit says that the node has none to make. */
  readonly sent: { report: Bit; proposal?: Bit | undefined }
  /** The node whose message arrived first. */
  readonly heard: { [step in Step]?: NodeId }
  outcome?: { readonly kind: 'tossed' | 'adopted' | 'decided'; readonly bit: Bit }
}

/** Three nodes of Ben-Or's protocol, which all finish a step before any of them hears the next one's messages. */
export class BenOrRounds {
  readonly cluster: Cluster<BenOr, BenOrMessage>
  readonly hasCommonCoin: boolean
  /** By round, and then by node. */
  readonly rounds: NodeRound[][] = []
  /** The node that the last move delivered to, if there was only one. */
  lastReceiver: NodeId | undefined

  constructor(hasCommonCoin: boolean) {
    this.hasCommonCoin = hasCommonCoin
    this.cluster = new Cluster({
      nodeClass: BenOr,
      nodes: startingBits.length,
      parameters: { commonCoin: Number(hasCommonCoin) },
      checkers: [decisionChecker('agreement')],
      seed,
    })
    for (const [id, bit] of startingBits.entries())
      this.cluster.propose(
        id,
        { kind: 'propose', value: bytesOf(bit) },
        { client: id, sequence: 1 },
      )
    this.beginRound()
  }

  get current(): NodeRound[] {
    return this.rounds.at(-1) as NodeRound[]
  }

  of(id: NodeId): NodeRound {
    return this.current[id] as NodeRound
  }

  /** Undefined once the round is over. */
  get step(): Step | undefined {
    return (['report', 'proposal'] as const).find((step) =>
      this.current.some(({ heard }) => heard[step] === undefined),
    )
  }

  /** The nodes that still wait for a message of this step. */
  get waiting(): NodeId[] {
    const { step } = this
    return this.cluster.nodes.filter((id) => step && this.of(id).heard[step] === undefined)
  }

  get haveAllDecided(): boolean {
    return this.cluster.nodes.every((id) => this.cluster.node(id).decided !== undefined)
  }

  others(id: NodeId): NodeId[] {
    return this.cluster.nodes.filter((other) => other !== id)
  }

  beginRound(): void {
    const { cluster, rounds } = this
    // A scheduler may delay a message but not lose it, so the late ones arrive now.
    cluster.deliverAll(({ message }) => message.round <= rounds.length)
    rounds.push(
      cluster.nodes.map((id) => ({ sent: { report: cluster.node(id).value }, heard: {} })),
    )
  }

  hear(id: NodeId, sender: NodeId): void {
    const [step, round, node] = [this.step as Step, this.rounds.length, this.cluster.node(id)]
    // The node discards this tally when it ends the round.
    const { proposals } = node.arrivedIn(round)
    this.cluster.deliver(
      ({ from, to, message }) =>
        from === sender && to === id && message.kind === step && message.round === round,
    )
    const own = this.of(id)
    own.heard[step] = sender
    if (step === 'report') {
      own.sent.proposal = node.proposed
      return
    }
    const hasAdopted = bits.some((bit) => node.mustAdopt(countOf(proposals, bit)))
    own.outcome = {
      kind: node.decided ? 'decided' : hasAdopted ? 'adopted' : 'tossed',
      bit: node.value,
    }
  }
}
