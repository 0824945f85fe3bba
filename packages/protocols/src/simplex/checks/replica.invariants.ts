import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import { LeaderRotation, leaderRotation, type Turns } from '@quorate/properties/leader-rotation'
import { ReplicasCatchUp } from '@quorate/properties/replicas-catch-up'
import { SnapshotsAgree } from '@quorate/properties/snapshots-agree'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  microsPerMillisecond,
  microsPerSecond,
  type Protocol,
} from '@quorate/protocol-api'
import type { Certificate, ReplicaRecord, Statement } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'
import { CheckpointsBecomeStable } from './checkpoints-become-stable.ts'
import { NotarisedBlocksAreSupported, VoteDurability } from './signing-checkers.ts'
import {
  CertificateChecker,
  type CertificateRule,
  certificateInvariant,
  StatementChecker,
  type StatementRule,
  statementInvariant,
} from './view-rules.ts'

/** A protocol's rules, stated again for the checkers, because the protocol's own formulas may be the bug. */
interface Specification {
  maximumFaulty(nodes: number): number
  isEnough(kind: Certificate['kind'], signers: number, nodes: number): boolean
  readonly finalisedBy: Statement['kind']
  /** The view timeout, as a multiple of Δ. */
  readonly timeoutDeltas: number
  readonly certificateRules: readonly CertificateRule[]
  /** What is wrong with signing both in one view, apart from two votes. */
  readonly contradiction: StatementRule['defect']
}

/** With the rule for parents, this lemma implies that all final blocks are on one branch. */
const finalisedViewsAreExclusive: CertificateRule = {
  property: 'finalised views are exclusive',
  defect(one, other) {
    if (one.kind !== 'finalisation' || equalBytes(one.block, other.block)) return undefined
    if (other.kind === 'nullification') return 'is both finalised and nullified'
    return `has a finalisation of one block and a ${other.kind} of another`
  },
}

function certificatesHaveQuorum({ isEnough }: Specification): CertificateRule {
  return {
    property: 'certificates have a quorum',
    defect(certificate, other, nodes) {
      if (certificate !== other) return undefined
      const signers = new Set(certificate.signatures.map(({ node }) => node)).size
      if (isEnough(certificate.kind, signers, nodes)) return undefined
      return `has a ${certificate.kind} that only ${signers} of ${nodes} nodes have signed`
    },
  }
}

function votesAreConsistent({ contradiction }: Specification): StatementRule {
  return {
    property: 'votes are consistent',
    defect: (earlier, later) =>
      earlier.kind === later.kind && !equalBytes(earlier.block, later.block)
        ? `signed ${later.kind} for two blocks`
        : contradiction(earlier, later),
  }
}

function replicasCatchUp(context: CheckerContext): Checker<Replica> {
  const { nodes, parameters, boundMicros = 0 } = context
  const hopMicros = (parameters.deltaMs ?? 0) * microsPerMillisecond + boundMicros
  return new ReplicasCatchUp<Replica>(context, {
    executed: ({ executed }) => executed.height,
    // An idle node cannot know that it is behind. A new object makes each of its steps count as progress.
    transferred: ({ pending, fetching }) => fetching?.missing.view ?? (pending.size > 0 ? 0 : {}),
    // It may have to ask every peer in turn.
    allowedMicros: microsPerSecond + 4 * nodes.length * hopMicros,
  })
}

/** Each node leads one view in n. */
function turnsOf(node: Replica): Turns {
  return {
    leaderAt: (turn) => node.leaderOf(node.view + turn),
    shares: node.host.nodes.map(() => 1),
  }
}

/** The checks of a declaration. The checkers common to all log protocols are added later. */
export function replicaChecks(
  specification: Specification,
): Pick<Protocol<Replica>, 'checkers' | 'invariants' | 'lemmas' | 'eventually'> {
  const { finalisedBy, timeoutDeltas, maximumFaulty } = specification
  const rules = [
    certificatesHaveQuorum(specification),
    ...specification.certificateRules,
    finalisedViewsAreExclusive,
  ]
  const consistency = votesAreConsistent(specification)
  return {
    checkers(context) {
      const { length } = context.nodes
      const { deltaMs = 0 } = context.parameters
      return [
        ...rules.map((rule) => new CertificateChecker(rule, length)),
        new StatementChecker(consistency),
        new VoteDurability(context, finalisedBy),
        new NotarisedBlocksAreSupported(finalisedBy),
        new LeaderRotation(turnsOf),
        new SnapshotsAgree((record: ReplicaRecord) => {
          if (record.kind !== 'checkpoint') return undefined
          return { after: record.checkpoint.position, content: record.checkpoint.content }
        }),
        new BoundedTimeouts<Replica>(context, {
          waitingFor: ({ timerIsSet, timedOut, view }) =>
            timerIsSet && !timedOut ? view : undefined,
          timeoutMs: ({ timeouts }) =>
            timeoutDeltas * deltaMs * (1 + Math.floor(timeouts / (maximumFaulty(length) + 1))),
        }),
        replicasCatchUp(context),
        new CheckpointsBecomeStable(context),
      ]
    },
    invariants: [
      ...rules.map(certificateInvariant),
      statementInvariant(consistency),
      leaderRotation(turnsOf),
    ],
    lemmas: [
      ...[...rules, consistency].map(({ property }) => property),
      'vote durability',
      'notarised blocks are supported',
      'leader rotation',
      'snapshots agree',
    ],
    eventually: {
      property: 'progress',
      reached: (nodes) => [...nodes.values()].every(({ lastIndex }) => lastIndex > 0),
    },
  }
}
