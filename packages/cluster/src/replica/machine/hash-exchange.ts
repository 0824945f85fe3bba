import {
  bool,
  decode,
  encode,
  type Infer,
  list,
  type NodeId,
  natural,
  option,
  struct,
} from '@quorate/protocol-api'
import { type MemberView, peersOf } from '../status.ts'
import type { StateSummary } from '../values/hash.ts'
import type { DivergenceDetector } from './divergence-detector.ts'
import type { CodeReport } from './fingerprints.ts'
import type { MachineParts } from './machine-parts.ts'
import type { Span } from './outcome-exchange.ts'
import type { Rollout } from './rollout.ts'
import type { StateHash, StateHashes } from './state-hashes.ts'
import { type HashRound, type HashVote, isComparable } from './votes.ts'

// The messages with which replicas compare their states.

const timeoutMs = 10_000
/** Once a peer has no hash yet, the others get this long to answer. A silent one must not delay asking that peer again. */
const graceMs = 500

const method = 'machine.vote'
/** The same without the report on changed code, for peers of release 0.8. */
const previousMethod = 'machine.compare'
const Vote = struct({
  /** 0 for a replica without a machine. */
  version: natural,
  hash: natural,
  /** Release 0.8 sends a second hash here, and needs none from its peers. */
  unusedHash: option(natural),
  keyOrder: natural,
  contradictedAt: natural,
  agreedAt: natural,
  witnessedAt: natural,
})
type Vote = Infer<typeof Vote>
/**
 * Asks for the state after `to` commands, and for the outcomes of those after `from`. It has the caller's own vote,
 * since a replica that differs may stop before anybody asks it.
 */
const Question = struct({ from: natural, to: natural, vote: Vote })
type Question = Infer<typeof Question>
const PreviousAnswer = struct({ vote: option(Vote), outcomes: option(natural) })
const Answer = struct({
  vote: option(Vote),
  outcomes: option(natural),
  unvouched: list(natural),
  mayHaveAnswered: bool,
})
type Answer = Infer<typeof Answer>
const noChanges: CodeReport = { unvouched: [], mayHaveAnswered: true }

export interface ExchangeParts extends MachineParts {
  readonly hashes: StateHashes
  readonly detector: DivergenceDetector
  readonly rollout: Rollout
  /** Resolves once the detector knows how the replay so far compares with this replica's past. */
  checkReplay(): Promise<void>
}

/** Asks the peers for their hashes, and answers them. */
export class HashExchange {
  readonly #parts: ExchangeParts

  constructor(parts: ExchangeParts) {
    this.#parts = parts
    const { calls } = parts.node.transport
    calls.serve(method, async (body, from) =>
      encode(Answer, await this.#answer(decode(Question, body), from)),
    )
    calls.serve(previousMethod, async (body, from) => {
      const { vote, outcomes, unvouched } = await this.#answer(decode(Question, body), from)
      // The caller would take any vote as one that vouches.
      return encode(PreviousAnswer, { vote: unvouched.length > 0 ? undefined : vote, outcomes })
    })
  }

  /** Ends as soon as the verdict is certain, so that one slow peer holds nobody up. The detector hears the rest later. */
  collect(hash: StateHash, own: StateSummary): Promise<HashRound> {
    const { node, machine, detector } = this.#parts
    const { commandsRun, changes } = hash
    const from = Math.min(commandsRun, Math.max(detector.comparedAt, machine.history.start))
    const question = { from, to: commandsRun, vote: this.#voteOn(hash, own) }
    const voters = node.members.list().filter(({ isLearner }) => !isLearner)
    const isVoter = voters.some((member) => member.node === node.host.self)
    const votes: HashVote[] = []
    const { version } = question.vote
    const peers = peersOf(node)
    const round = {
      commandsRun,
      version,
      own,
      changes,
      isVoter,
      voters: voters.length,
      peers: peers.length,
      votes,
      isIncomplete: false,
    }
    // A learner has no say in the majority, but it can vouch.
    const needsVoucher = detector.reportOn(changes).unvouched.length > 0
    const awaited = new Set(peers.filter(({ isLearner }) => needsVoucher || !isLearner))
    return new Promise((resolve) => {
      let isOver = false
      const end = () => {
        isOver = true
        resolve({ ...round, votes: [...votes] })
      }
      const endIfDecided = () => {
        if (awaited.size === 0 || detector.isDecided(round)) end()
        else if (!isOver) detector.undecided(round)
      }
      const ask = async (peer: MemberView) => {
        const vote = await this.#ask(peer, question).catch(() => 'no vote' as const)
        if (typeof vote === 'object') {
          votes.push(vote)
          detector.hear(vote)
        }
        if (awaited.delete(peer) && vote === 'not yet') {
          round.isIncomplete = true
          setTimeout(end, graceMs).unref()
        }
        endIfDecided()
      }
      endIfDecided()
      for (const peer of peers) void ask(peer)
    })
  }

  async #ask(peer: MemberView, question: Question): Promise<PeerAnswer> {
    const { vote, outcomes, ...report } = await this.#call(peer.node, encode(Question, question))
    if (vote === undefined) return 'not yet'
    if (!isComparable(question.to, vote.version, question.vote.version)) return 'no vote'
    return voteOf(
      peer,
      question.to,
      { ...vote, ...report },
      this.#hasOtherOutcomes(outcomes, question),
    )
  }

  async #call(peer: NodeId, body: Uint8Array): Promise<Answer> {
    const { node, rollout } = this.#parts
    const call = (name: string) => node.transport.calls.call(peer, name, body, timeoutMs)
    if (rollout.hasFingerprints(peer)) return decode(Answer, await call(method))
    return { ...decode(PreviousAnswer, await call(previousMethod)), ...noChanges }
  }

  async #answer({ from, to, vote }: Question, caller: NodeId): Promise<Answer> {
    const { machine, detector, hashes, briefWaitFor, checkReplay } = this.#parts
    await briefWaitFor(to)
    const outcomes = machine.history.hashOf(from, to)
    const hash = hashes.at(to)
    const summary = await hash?.reader.result()
    if (hash) await checkReplay()
    const peer = peersOf(this.#parts.node).find(({ node }) => node === caller)
    if (peer) detector.hear(voteOf(peer, to, { ...vote, ...noChanges }, false))
    if (!(hash && summary)) return { vote: undefined, outcomes, ...noChanges }
    return { vote: this.#voteOn(hash, summary), outcomes, ...detector.reportOn(hash.changes) }
  }

  #voteOn({ version }: StateHash, { hash, keyOrder }: StateSummary): Vote {
    const { contradictedAt, agreedAt, witnessedAt } = this.#parts.detector
    const number = version.commands.size === 0 ? 0 : version.number
    return {
      version: number,
      hash,
      unusedHash: undefined,
      keyOrder,
      contradictedAt,
      agreedAt,
      witnessedAt,
    }
  }

  #hasOtherOutcomes(outcomes: number | undefined, { from, to }: Span): boolean {
    const own = this.#parts.machine.history.hashOf(from, to)
    return own !== undefined && outcomes !== undefined && outcomes !== own
  }
}

type PeerAnswer = HashVote | 'not yet' | 'no vote'

function voteOf(
  { address, isLearner }: MemberView,
  commandsRun: number,
  vote: Vote & CodeReport,
  hasOtherOutcomes: boolean,
): HashVote {
  return { ...vote, member: address, isVoter: !isLearner, commandsRun, hasOtherOutcomes }
}
