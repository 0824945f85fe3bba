import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import { isByzantineQuorum } from '@quorate/properties/byzantine-quorum'
import { LeaderRotation, leaderRotation, type Turns } from '@quorate/properties/leader-rotation'
import { SnapshotsAgree } from '@quorate/properties/snapshots-agree'
import type { Checker, CheckerContext, Goal, Invariant, NodeId } from '@quorate/protocol-api'
import { nodesText } from '@quorate/protocol-api/text/caption-text'
import type { TendermintRecord } from '../tendermint.messages.ts'
import type { Tendermint } from '../tendermint.ts'
import { Accountability } from './accountability.ts'
import { CertificatesHaveQuorum, certificatesHaveQuorum } from './certificates-have-quorum.ts'
import { HeightAgreement } from './height-agreement.ts'
import { Validity } from './validity.ts'
import { VoteDurability } from './vote-durability.ts'

/**
 * The paper's properties (section III), for each height. Also checks that no correct validator is accused, and
 * that no counted vote is forgotten.
 */
export function tendermintCheckers(context: CheckerContext): Checker<Tendermint>[] {
  const { nodes, byzantine, parameters } = context
  return [
    new CertificatesHaveQuorum(nodes.length, parameters.heaviestWeight ?? 1),
    new HeightAgreement(),
    new Validity(),
    new Accountability(byzantine),
    new VoteDurability(),
    new LeaderRotation(turnsOf),
    new SnapshotsAgree((record: TendermintRecord) => {
      if (record.kind !== 'snapshot' && record.kind !== 'install') return undefined
      return { after: record.snapshot.height, content: record.snapshot.content }
    }),
    new BoundedTimeouts<Tendermint>(context, {
      waitingFor: proposalAwaited,
      timeoutMs: ({ round }) =>
        (parameters.timeoutProposeMs ?? 0) + round * (parameters.timeoutDeltaMs ?? 0),
    }),
  ]
}

/** Each validator proposes as often as it has votes. */
function turnsOf(validator: Tendermint): Turns {
  const { height, round, parameters, host } = validator
  return {
    leaderAt: (turn) => validator.proposer(height, round + turn),
    shares: host.nodes.map((node) => (node === 0 ? parameters.heaviestWeight : 1)),
  }
}

/** A number for each height and round in which a validator waits for a proposal. */
function proposalAwaited({ step, height, round }: Tendermint): number | undefined {
  return step === 'propose' ? height * 65_536 + round : undefined
}

type IdAt = readonly [height: number, id: Uint8Array]

/** A property that no two validators hold different ids for one height. */
function oneIdPerHeight(
  property: string,
  message: string,
  idsOf: (node: Tendermint) => IdAt[],
): Invariant<Tendermint> {
  return {
    property,
    broken(nodes) {
      const seen = new Map<number, { readonly id: string; readonly node: NodeId }>()
      for (const [node, validator] of nodes) {
        for (const [height, bytes] of idsOf(validator)) {
          const id = String(bytes)
          const first = seen.get(height)
          if (first === undefined) seen.set(height, { id, node })
          else if (first.id !== id) {
            const both = first.node === node ? [node] : [first.node, node]
            return { nodes: both, message: `${nodesText(both)} ${message} at height ${height}` }
          }
        }
      }
      return undefined
    },
  }
}

function decidedIds({ commits, discarded }: Tendermint): IdAt[] {
  return commits.flatMap(({ certificate: { id } }, i): IdAt[] =>
    id === undefined ? [] : [[discarded + i, id]],
  )
}

function precommittedIds(validator: Tendermint): IdAt[] {
  const ids = decidedIds(validator)
  const all = validator.host.nodes.length - 1 + validator.parameters.heaviestWeight
  for (const { precommits } of validator.rounds.values()) {
    for (const { id, power } of precommits.tallies) {
      if (id !== undefined && isByzantineQuorum(power, all)) ids.push([validator.height, id])
    }
  }
  return ids
}

/** The safety properties as predicates over one state, for the model checker. */
export const tendermintInvariants: readonly Invariant<Tendermint>[] = [
  certificatesHaveQuorum,
  oneIdPerHeight('agreement', 'decided different blocks', decidedIds),
  oneIdPerHeight(
    'one precommitted value per height',
    'saw 2f+1 precommits for different blocks',
    precommittedIds,
  ),
  leaderRotation(turnsOf),
]

/** Every correct validator decides the first height. */
export const tendermintProgress: Goal<Tendermint> = {
  property: 'progress',
  reached: (nodes) => [...nodes.values()].every(({ height }) => height > 0),
}
