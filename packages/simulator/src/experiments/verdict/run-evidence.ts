import type { AnyNode, Checker, Moment, NodeId, Output } from '@quorate/protocol-api'
import {
  type Evidence,
  type SometimesCondition,
  witnesses,
} from '@quorate/protocol-api/contract/evidence'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import { InvariantChecker } from '@quorate/protocols/define-protocol/invariant-checker'
import { ConflictingMessages } from '../../simulation/conflicting-messages.ts'
import { SeenChannelFaults } from '../../simulation/network/seen-channel-faults.ts'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import type { Simulator } from '../../simulation/simulator.ts'
import type { Plan } from '../plan/plan.ts'

/** Finds out which automatic witnesses and which `sometimes` conditions a run reaches. */
export class RunEvidence {
  /** They observe the simulator like checkers, but never end a run. */
  readonly conditions: readonly ConditionWatcher[]
  /** Undefined if no node is Byzantine. */
  readonly conflicts: ConflictingMessages | undefined
  readonly channelFaults: SeenChannelFaults
  readonly #plan: Plan
  /** The highest log index or block height that a correct node has reached; 1 after a single decision. */
  #highest = 0
  #isAfterTimeout = false
  #isAfterRestart = false

  constructor(plan: Plan) {
    this.#plan = plan
    const boundMicros = hasDelayBound(plan.protocol) ? defaultDelayBound(plan.network) : 1
    this.channelFaults = new SeenChannelFaults(plan.nodes, boundMicros)
    this.conditions = (plan.protocol.sometimes ?? []).map((one) => new ConditionWatcher(one, plan))
    this.conflicts = plan.byzantine.size > 0 ? new ConflictingMessages(plan.byzantine) : undefined
  }

  /** Only the first node to make a decision counts. The others may just learn it, at any later time. */
  output(node: NodeId, output: Output, { observers }: Simulator): void {
    const position = positionOf(output)
    if (position <= this.#highest || this.#plan.byzantine.has(node)) return
    this.#highest = position
    this.#isAfterTimeout = observers.hasTimedOut
    this.#isAfterRestart = observers.hasRestarted
  }

  /** The witnesses that apply to the protocol, and then its conditions. */
  report(): Evidence[] {
    const { protocol, node } = this.#plan
    const decides = protocol.shape !== 'none'
    const mayBeByzantine = protocol.family !== 'crash' && protocol.family !== 'model'
    const automatic = [
      [witnesses.decision, decides, this.#highest > 0],
      [
        witnesses.decisionAfterTimeout,
        decides && node.schema.timers.length > 0,
        this.#isAfterTimeout,
      ],
      [
        witnesses.decisionAfterRestart,
        decides && protocol.crashes === 'recover',
        this.#isAfterRestart,
      ],
      [witnesses.conflictingMessages, mayBeByzantine, this.conflicts?.isSeen ?? false],
    ] as const
    return [
      ...automatic.flatMap(([name, applies, reached]) =>
        applies || reached ? [{ name, reached }] : [],
      ),
      ...this.conditions.map(({ property, reached }) => ({ name: property, reached })),
    ]
  }
}

/** The position of the decision that an output reports; 0 if it reports none. */
function positionOf(output: Output): number {
  if (output.kind === 'committed') return output.request ? output.index : 0
  if (output.kind === 'adopted') return output.height
  return output.kind === 'decided' ? 1 : 0
}

/** Watches for a condition by checking its negation as an invariant, so it sees the states that invariants see. */
class ConditionWatcher implements Checker {
  readonly property: string
  readonly kind = 'safety'
  readonly violation = undefined
  readonly #negation: InvariantChecker<AnyNode>

  constructor(condition: SometimesCondition, { nodes, byzantine }: Plan) {
    const { property } = condition
    this.property = property
    this.#negation = new InvariantChecker(
      {
        property,
        broken: (up) =>
          condition.holds({ nodes: up }) ? { nodes: [], message: property } : undefined,
      },
      { nodes: Array.from({ length: nodes }, (_, id) => id), byzantine: new Set(byzantine.keys()) },
    )
  }

  get reached(): boolean {
    return this.#negation.violation !== undefined
  }

  stepped(id: NodeId, node: AnyNode, moment: Moment): void {
    this.#negation.stepped(id, node, moment)
  }

  crashed(id: NodeId): void {
    this.#negation.crashed(id)
  }
}
