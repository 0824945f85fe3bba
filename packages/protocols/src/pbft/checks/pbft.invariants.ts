import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import { LeaderRotation, leaderRotation, type Turns } from '@quorate/properties/leader-rotation'
import { ReplicasCatchUp } from '@quorate/properties/replicas-catch-up'
import { replicatedStateAgrees } from '@quorate/properties/replicated-state'
import { SnapshotsAgree } from '@quorate/properties/snapshots-agree'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Goal,
  type Invariant,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import type { PbftRecord } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'
import { quietTicks } from '../status.ts'
import { CommittedCertificatesAgree, PreparedCertificatesAgree } from './certificates-agree.ts'
import { CertificatesHaveQuorum, certificatesHaveQuorum } from './certificates-have-quorum.ts'
import {
  CommitsSurviveViewChanges,
  commitsSurviveViewChanges,
} from './commits-survive-view-changes.ts'
import { NewViewsValid, newViewsValid } from './new-views-valid.ts'
import { OnePrePrepare } from './one-pre-prepare.ts'
import { PhasesInOrder, phasesInOrder } from './phases-in-order.ts'
import { ViewChangesComplete } from './view-changes-complete.ts'

/** The paper's invariants on certificates. The checkers common to all log protocols are added later. */
export function pbftCheckers(context: CheckerContext): Checker<Pbft>[] {
  const { viewChangeTimeoutMs = 0, longestTimeoutMs = 0 } = context.parameters
  return [
    new CertificatesHaveQuorum(context.nodes.length),
    new PreparedCertificatesAgree(),
    new CommitsSurviveViewChanges(),
    new CommittedCertificatesAgree(),
    new LeaderRotation(turnsOf),
    new SnapshotsAgree((record: PbftRecord) => {
      if (record.kind !== 'stable') return undefined
      return { after: record.certificate.sequence, content: record.content }
    }),
    new BoundedTimeouts<Pbft>(context, {
      // A replica waits for a request to execute, or for a new view.
      waitingFor: ({ awaited, newViewAwaited, view }) => (newViewAwaited ? view : awaited),
      // The timeout doubles with every failed view after the first (§4.5.2).
      timeoutMs: ({ consecutiveViewChanges }) =>
        Math.min(
          longestTimeoutMs,
          viewChangeTimeoutMs * 2 ** Math.max(0, consecutiveViewChanges - 1),
        ),
    }),
    new ViewChangesComplete(context),
    new OnePrePrepare(),
    new NewViewsValid(),
    new PhasesInOrder(context),
    ...(context.hasLastingFaults ? [] : [replicasCatchUp(context)]),
  ]
}

function replicasCatchUp(context: CheckerContext): Checker<Pbft> {
  const { nodes, parameters, boundMicros = 0 } = context
  const { statusMs = 0, viewChangeTimeoutMs = 0 } = parameters
  // An idle replica asks one peer for help per `quietTicks`, and only the last may have what it lacks.
  const askingAllMs = nodes.length * quietTicks * statusMs
  return new ReplicasCatchUp<Pbft>(context, {
    executed: ({ executed }) => executed,
    // Under load a transfer may start over with every new checkpoint, so that counts as progress too.
    transferred: ({ transfer }) => transfer?.parts.at(-1) ?? transfer?.certificate,
    allowedMicros: micros(askingAllMs + viewChangeTimeoutMs) + 4 * boundMicros,
  })
}

/** Each replica is the primary of one view in |R| (§4). */
function turnsOf(replica: Pbft): Turns {
  return {
    leaderAt: (turn) => replica.primaryOf(replica.view + turn),
    shares: replica.host.nodes.map(() => 1),
  }
}

/** Compares every two replicas' logs, sequence number by sequence number. */
function forEveryPair(
  property: string,
  conflict: (left: Pbft, right: Pbft, sequence: number) => boolean,
  what: string,
): Invariant<Pbft> {
  return {
    property,
    broken(nodes) {
      for (const [leftId, left] of nodes) {
        for (const [rightId, right] of nodes) {
          if (rightId <= leftId) continue
          for (const sequence of left.log.keys()) {
            if (!conflict(left, right, sequence)) continue
            return {
              nodes: [leftId, rightId],
              message: `nodes ${leftId} and ${rightId} ${what} ${sequence}`,
            }
          }
        }
      }
      return undefined
    },
  }
}

const preparedCertificatesAgree = forEveryPair(
  'prepared certificates agree',
  (left, right, sequence) => {
    const one = left.log.get(sequence)?.prepared?.prePrepare
    const other = right.log.get(sequence)?.prepared?.prePrepare
    if (one === undefined || other === undefined || one.view !== other.view) return false
    return !equalBytes(one.digest, other.digest)
  },
  'have prepared different batches in the same view for sequence number',
)

const committedCertificatesAgree = forEveryPair(
  'committed certificates agree',
  (left, right, sequence) => {
    const one = left.log.get(sequence)?.committed
    const other = right.log.get(sequence)?.committed
    return one !== undefined && other !== undefined && !equalBytes(one.digest, other.digest)
  },
  'have committed different batches for sequence number',
)

/**
 * A replica counts no more votes for its pre-prepare than it holds. An overcount forms a certificate without a
 * quorum only if just enough other votes are missing, which few small worlds arrange.
 */
const votesAreCounted: Invariant<Pbft> = {
  property: 'counted votes exist',
  broken(replicas) {
    for (const [id, { ballots, log }] of replicas) {
      for (const [sequence, { prepares, commits, matchingPrepares, matchingCommits }] of ballots) {
        const accepted = log.get(sequence)?.prePrepare
        if (accepted === undefined) continue
        const held = (votes: typeof prepares) =>
          votes.filter(
            (vote) => vote?.view === accepted.view && equalBytes(vote.digest, accepted.digest),
          ).length
        if (matchingPrepares <= held(prepares) && matchingCommits <= held(commits)) continue
        const message = `node ${id} counts more votes for sequence number ${sequence} than it holds`
        return { nodes: [id], message }
      }
    }
    return undefined
  },
}

/** The safety properties as predicates over one state, for the model checker. */
export const pbftInvariants: readonly Invariant<Pbft>[] = [
  certificatesHaveQuorum,
  preparedCertificatesAgree,
  commitsSurviveViewChanges,
  committedCertificatesAgree,
  leaderRotation(turnsOf),
  replicatedStateAgrees<Pbft>(
    ({ executed }) => executed,
    (left, right) =>
      left.lowWatermark === right.lowWatermark &&
      !equalBytes(left.stableContent, right.stableContent) &&
      'stable checkpoints',
  ),
  newViewsValid,
  phasesInOrder,
  votesAreCounted,
]

/** Every correct replica executes a request. */
export const pbftProgress: Goal<Pbft> = {
  property: 'progress',
  reached: (nodes) => [...nodes.values()].every(({ executed }) => executed > 0),
}
