import type { RecordedBallot } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'

/** The state of a ballot at one time. */
export interface BallotAt extends Omit<RecordedBallot, 'promised' | 'accepted'> {
  readonly promised: readonly NodeId[]
  readonly accepted: readonly NodeId[]
  /** The earlier ballot whose value it had to adopt, and the acceptors that reported it. */
  readonly bound: { readonly ballot: number; readonly by: readonly NodeId[] } | undefined
}

/** The ballots that have begun by then, the lowest first. */
export function ballotsAt(ballots: readonly RecordedBallot[], micros: Micros): BallotAt[] {
  const by = (moments: RecordedBallot['promised']) =>
    moments
      .filter(({ atMicros }) => atMicros <= micros)
      .map(({ node }) => node)
      .sort((left, right) => left - right)
  const begun: BallotAt[] = []
  for (const ballot of ballots) {
    const promised = by(ballot.promised)
    const accepted = by(ballot.accepted)
    if (promised.length + accepted.length === 0) continue
    // A promise reports the value that the acceptor accepted earlier. The highest such ballot determines
    // the value.
    const before = begun.findLast((earlier) =>
      earlier.accepted.some((node) => hadAccepted(ballots, earlier.number, ballot, node)),
    )
    const value = accepted.length > 0 ? ballot.value : undefined
    const reporters =
      before?.accepted.filter((node) => hadAccepted(ballots, before.number, ballot, node)) ?? []
    begun.push({
      ...ballot,
      value,
      promised,
      accepted,
      bound:
        before && value === before.value ? { ballot: before.number, by: reporters } : undefined,
    })
  }
  return begun
}

/** Whether a node had accepted in an earlier ballot when it promised this one. */
function hadAccepted(
  ballots: readonly RecordedBallot[],
  earlier: number,
  { promised }: RecordedBallot,
  node: NodeId,
): boolean {
  const first = ballots.find(({ number }) => number === earlier)
  const accepted = first?.accepted.find((moment) => moment.node === node)
  const promise = promised.find((moment) => moment.node === node)
  return accepted !== undefined && promise !== undefined && accepted.atMicros <= promise.atMicros
}
