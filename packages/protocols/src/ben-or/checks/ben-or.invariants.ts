import { Unanimity } from '@quorate/properties/unanimity'
import type { Checker, CheckerContext, Goal, Invariant, NodeId } from '@quorate/protocol-api'
import type { BenOr, BenOrCommand } from '../ben-or.ts'
import { DecidedValueIsLocked } from './decided-value-is-locked.ts'
import { OneValuePerRound } from './one-value-per-round.ts'

const proposalOf = (command: unknown): Uint8Array => (command as BenOrCommand).value

export function benOrCheckers(_context: CheckerContext): Checker<BenOr>[] {
  return [new OneValuePerRound(), new DecidedValueIsLocked()]
}

export function byzantineBenOrCheckers(_context: CheckerContext): Checker<BenOr>[] {
  return [new Unanimity(proposalOf), new OneValuePerRound(), new DecidedValueIsLocked()]
}

/** An invariant over every pair of nodes. `wrong` describes the violation, if any. */
function forEveryPair(
  property: string,
  wrong: (left: BenOr, right: BenOr) => string | undefined,
): Invariant<BenOr> {
  return {
    property,
    broken(nodes) {
      const living: [NodeId, BenOr][] = [...nodes]
      for (const [leftId, left] of living) {
        for (const [rightId, right] of living) {
          const message = leftId === rightId ? undefined : wrong(left, right)
          if (message !== undefined) return { nodes: [leftId, rightId], message }
        }
      }
      return undefined
    },
  }
}

const agreement = forEveryPair('agreement', (left, right) =>
  left.decided !== undefined && right.decided !== undefined && left.decided !== right.decided
    ? `node ${left.host.self} decided ${left.decided}, and node ${right.host.self} decided ${right.decided}`
    : undefined,
)

const oneValuePerRound = forEveryPair('one value per round', (left, right) =>
  left.round === right.round &&
  left.proposed !== undefined &&
  right.proposed !== undefined &&
  left.proposed !== right.proposed
    ? `in round ${left.round} node ${left.host.self} proposed ${left.proposed}, and node ${right.host.self} proposed ${right.proposed}`
    : undefined,
)

const decidedValueIsLocked = forEveryPair('decided value is locked', (decider, other) =>
  decider.decided !== undefined &&
  other.round > decider.decidedRound &&
  other.value !== decider.decided
    ? `node ${decider.host.self} decided ${decider.decided} in round ${decider.decidedRound}, and node ${other.host.self} is in round ${other.round} with ${other.value}`
    : undefined,
)

/** The safety properties as predicates over one state, for the model checker. */
export const benOrInvariants: readonly Invariant<BenOr>[] = [
  agreement,
  oneValuePerRound,
  decidedValueIsLocked,
]

/** Every node decides, with probability 1, because the coins can always fall the right way. */
export const benOrTermination: Goal<BenOr> = {
  property: 'termination',
  reached: (nodes) => [...nodes.values()].every(({ decided }) => decided !== undefined),
}
