import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import { clientSigner, encode, type NodeId, signedRequest, text } from '@quorate/protocol-api'
import type { CommitRule, SlotStatus } from '@quorate/protocols/mysticeti/commit-rule'
import { blockBy, blocksOf } from '@quorate/protocols/mysticeti/dag'
import { Mysticeti } from '@quorate/protocols/mysticeti/mysticeti'
import type { Block, MysticetiMessage } from '@quorate/protocols/mysticeti/mysticeti.messages'
import { Cluster } from '../../kit/cluster.ts'

export const nodeIds: readonly NodeId[] = [0, 1, 2, 3]

/** Every block carries one request, from a client of its own, by which the log names the block. */
const clientOf = (author: NodeId, round: number) => round * nodeIds.length + author

/** Four Mysticeti nodes in lockstep. Between moves, the blocks of the newest round have not been delivered. */
export class DagNodes {
  readonly cluster = new Cluster<Mysticeti, MysticetiMessage>({
    nodeClass: Mysticeti,
    nodes: nodeIds.length,
    checkers: [new StateMachineSafety()],
  })
  /** Its node 0 makes no blocks, and holds each block as soon as it is made. The picture shows its decisions. */
  readonly #observer = new Cluster<Mysticeti, MysticetiMessage>({
    nodeClass: Mysticeti,
    nodes: nodeIds.length,
    byzantine: nodeIds.slice(1),
  })

  constructor() {
    for (const id of nodeIds) this.#submit(id, 1)
    this.#observe(1)
  }

  get newestRound(): number {
    return this.#observer.node(0).highestRound
  }

  /** The log has the verdicts on all rounds up to this one. */
  get decidedRound(): number {
    return this.#observer.node(0).decidedRound
  }

  get rule(): CommitRule {
    return this.#observer.node(0).commitRule()
  }

  get living(): NodeId[] {
    return [...this.cluster.living.keys()]
  }

  blocksIn(round: number): readonly Block[] {
    return blocksOf(this.rule.dag, round)
  }

  statusOf(round: number): SlotStatus {
    return this.rule.tryDecide(round, this.newestRound)[0] as SlotStatus
  }

  /** The leader's block of a round, and the blocks that count as votes and certificates for it. */
  evidenceFor(round: number) {
    const { rule } = this
    const [proposal] = rule.proposals(round)
    const votes = proposal ? rule.votes(proposal) : []
    const certificates = proposal ? rule.certificates(proposal, this.blocksIn(round + 2)) : []
    return { proposal, votes, certificates, nonVotes: rule.nonVotes(round) }
  }

  /** The block's position in the log, and the round of the leader that put it there. */
  entryOf({ author, round }: Block): { position: number; leaderRound: number } | undefined {
    for (const { output } of this.#observer.outputs)
      if (output.kind === 'committed' && output.request?.client === clientOf(author, round))
        return { position: output.index, leaderRound: output.term }
    return undefined
  }

  /** Delivers the newest round, so that every living node makes its next block. */
  addRound(lateAt: ReadonlySet<NodeId>): void {
    const { cluster, newestRound: round } = this
    const leader = this.rule.leaderOf(round)
    for (const id of this.living) {
      const others = this.blocksIn(round).filter(({ author }) => author !== id)
      const late = others.filter(({ author }) => author === leader && lateAt.has(id))
      this.#submit(id, round + 1)
      this.#deliver(
        id,
        others.filter((block) => !late.includes(block)),
      )
      if (cluster.node(id).ownRound === round) cluster.timeout(id, 'leader')
      this.#deliver(id, late)
    }
    this.#observe(round + 1)
  }

  /** In one message, so that the node does not move on as soon as it has a quorum of them. */
  #deliver(to: NodeId, blocks: readonly Block[]): void {
    const from = blocks[0]?.author
    if (from !== undefined)
      this.cluster.hand({ from, to, message: { kind: 'blocks', blocks, hasMore: false } })
  }

  #submit(id: NodeId, round: number): void {
    const request = { client: clientOf(id, round), sequence: 1 }
    const body = encode(text, `${request.client}`)
    const { signatures } = this.cluster
    const signature = signatures.sign(clientSigner(request.client), signedRequest(request, body))
    this.cluster.propose(id, { kind: 'execute', body, signature }, request)
  }

  #observe(round: number): void {
    this.cluster.drop()
    this.#observer.step(0, (observer) => {
      for (const [id, { dag }] of this.cluster.living)
        observer.apply({ kind: 'block', block: blockBy(dag, id, round) as Block })
      observer.tryCommit(false)
    })
  }
}
