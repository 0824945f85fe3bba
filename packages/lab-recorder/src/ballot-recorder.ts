import type { BallotSummary, Micros, NodeId } from '@quorate/protocol-api'
import type { BallotMoment, RecordedBallot } from './family-recording.ts'

interface Ballot extends RecordedBallot {
  value: string | undefined
  readonly promised: BallotMoment[]
  readonly accepted: BallotMoment[]
}

/** Records which nodes promised each ballot, and which accepted a value in it. */
export class BallotRecorder {
  readonly #ballots = new Map<number, Ballot>()

  observe(node: NodeId, summary: BallotSummary, atMicros: Micros): void {
    const { accepted, promised } = summary
    // Accepting a ballot implies a promise, but the node never sent that promise separately.
    if (promised > 0 && accepted?.ballot !== promised) {
      note(this.#ballot(promised, summary).promised, node, atMicros)
    }
    if (!accepted) return
    const ballot = this.#ballot(accepted.ballot, summary)
    ballot.value = accepted.value
    note(ballot.accepted, node, atMicros)
  }

  get recorded(): RecordedBallot[] {
    const ballots = [...this.#ballots.values()].sort((left, right) => left.number - right.number)
    return ballots.map((ballot) => ({
      ...ballot,
      promised: [...ballot.promised],
      accepted: [...ballot.accepted],
    }))
  }

  #ballot(number: number, { needed, proposerOf }: BallotSummary): Ballot {
    const known = this.#ballots.get(number)
    if (known) return known
    const ballot = {
      number,
      proposer: proposerOf(number),
      needed,
      value: undefined,
      promised: [],
      accepted: [],
    }
    this.#ballots.set(number, ballot)
    return ballot
  }
}

function note(moments: BallotMoment[], node: NodeId, atMicros: Micros): void {
  if (!moments.some((moment) => moment.node === node)) moments.push({ node, atMicros })
}
