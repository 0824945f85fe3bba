import type { NodeId } from '@quorate/protocol-api'
import { HeightAgreement } from '@quorate/protocols/tendermint/checks/height-agreement'
import { Tendermint } from '@quorate/protocols/tendermint/tendermint'
import type {
  Block,
  TendermintMessage,
  Vote,
  VoteType,
} from '@quorate/protocols/tendermint/tendermint.messages'
import { Cluster } from '../../kit/cluster.ts'
import { type Value, valueIn } from '../../kit/values.ts'
import { requestFor } from '../bft/client-requests.ts'

/** Every node is the proposer once. */
const lastRound = 3

export function valueOfBlock({ requests }: Block): Value {
  return valueIn(requests[0]?.body as Uint8Array)
}

/**
 * Four correct Tendermint nodes at their first height. Node 0 has the command A, and the others have B. The moves
 * are the deliveries `propose2`, `prevote2` and `precommit2`, and `timeout` for the nodes that are furthest behind.
 */
export class TendermintRounds {
  readonly cluster = new Cluster<Tendermint, TendermintMessage>({
    nodeClass: Tendermint,
    nodes: 4,
    checkers: [new HeightAgreement()],
  })
  round = 0

  constructor() {
    for (const id of this.cluster.nodes) {
      const request = requestFor(this.cluster.signatures, id === 0 ? 'A' : 'B')
      this.cluster.propose(id, { kind: 'request', ...request }, request)
    }
    this.#dropOtherMessages()
  }

  get proposer(): NodeId {
    return this.cluster.node(0).proposer(0, this.round)
  }

  get quorum(): number {
    return this.cluster.node(0).quorum
  }

  get undecided(): NodeId[] {
    return this.cluster.nodes.filter((id) => this.decisionOf(id) === undefined)
  }

  /** The earliest step in which a node still waits. */
  get step(): 'propose' | VoteType {
    const steps = this.undecided.map((id) => this.cluster.node(id).step)
    return steps.includes('propose')
      ? 'propose'
      : steps.includes('prevote')
        ? 'prevote'
        : 'precommit'
  }

  /** The block of this round, unless its proposer had decided before. */
  get proposal(): Value | undefined {
    const { ownProposals, commits } = this.cluster.node(this.proposer)
    const own = ownProposals.find(({ height, round }) => height === 0 && round === this.round)
    const decided = commits[0]?.certificate.round === this.round ? commits[0].block : undefined
    const block = own?.value ?? decided
    return block && valueOfBlock(block)
  }

  decisionOf(id: NodeId) {
    return this.cluster.node(id).commits[0]
  }

  lockOf(id: NodeId): { value: Value; round: number } | undefined {
    const { lockedValue, lockedRound } = this.cluster.node(id)
    return lockedValue && { value: valueOfBlock(lockedValue), round: lockedRound }
  }

  hasProposal(id: NodeId): boolean {
    return (this.cluster.node(id).rounds.get(this.round)?.proposals.length ?? 0) > 0
  }

  votesAt(id: NodeId, type: VoteType): Vote[] {
    const round = this.cluster.node(id).rounds.get(this.round)
    return [...(round?.[`${type}s`].byVoter.values() ?? [])]
  }

  inFlightTo(id: NodeId, type: VoteType): Vote[] {
    return this.cluster.inFlight.flatMap(({ to, message }) =>
      to === id && message.kind === 'vote' && message.vote.type === type ? [message.vote] : [],
    )
  }

  /** Whether a node has prevoted nil because of its lock. */
  hasRefused(id: NodeId): boolean {
    const lock = this.lockOf(id)
    const isNil = this.votesAt(id, 'prevote').some((vote) => vote.voter === id && !vote.id)
    return isNil && this.hasProposal(id) && lock !== undefined && lock.value !== this.proposal
  }

  moves(): string[] {
    const deliveries = this.undecided.flatMap((id) => {
      const { step } = this.cluster.node(id)
      const isVoting = step === 'prevote' || step === 'precommit'
      return [
        ...(this.proposal && !this.hasProposal(id) ? [`propose${id}`] : []),
        ...(isVoting && this.inFlightTo(id, step).length > 0 ? [`${step}${id}`] : []),
      ]
    })
    return this.step !== 'precommit' || this.#mayStartRound
      ? [...deliveries, 'timeout']
      : deliveries
  }

  get #mayStartRound(): boolean {
    return this.round < lastRound && this.undecided.length >= this.quorum
  }

  play(move: string): void {
    const [verb, id] = [move.slice(0, -1), Number(move.at(-1))]
    if (move === 'timeout') this.#timeOut()
    else
      this.cluster.deliverAll(
        ({ to, message }) =>
          to === id && (message.kind === 'vote' ? message.vote.type : 'propose') === verb,
      )
    this.#dropOtherMessages()
  }

  #timeOut(): void {
    const { cluster, step } = this
    const waiting = () => this.undecided.filter((id) => cluster.node(id).step === step)
    if (step !== 'propose') for (const id of waiting()) this.#startTimer(id, step)
    if (step === 'precommit') {
      if (!this.#mayStartRound) return
      this.round += 1
    }
    for (const id of waiting()) cluster.timeout(id, step)
  }

  /** A timer starts once any three votes have arrived. Those for nil come first, since they decide nothing. */
  #startTimer(id: NodeId, type: VoteType): void {
    const lacking = Math.max(0, this.quorum - this.votesAt(id, type).length)
    const votes = this.inFlightTo(id, type).sort(
      (one, other) => Number(!!one.id) - Number(!!other.id),
    )
    for (const vote of votes.slice(0, lacking))
      this.cluster.deliver(({ message }) => message.kind === 'vote' && message.vote === vote)
  }

  /** The figure shows one round at a time, and no gossip. */
  #dropOtherMessages(): void {
    this.cluster.drop(({ to, message }) => {
      if (this.decisionOf(to)) return true
      // A certificate comes with a proposal that repeats an earlier block.
      if (message.kind === 'certificate') return message.certificate.height > 0
      if (message.kind !== 'vote' && message.kind !== 'proposal') return true
      const { height, round } = message.kind === 'vote' ? message.vote : message.proposal
      return height > 0 || round < this.round
    })
  }
}
