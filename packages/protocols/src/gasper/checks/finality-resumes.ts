import type {
  Checker,
  CheckerContext,
  Micros,
  Moment,
  NodeId,
  Violation,
} from '@quorate/protocol-api'
import type { Gasper } from '../gasper.ts'

/**
 * The epochs that finality may take to resume. A Byzantine proposer can spoil an epoch, so with Byzantine nodes
 * any bound is only very likely to hold.
 */
const recoveryEpochs = { correct: 8, byzantine: 32 }
/** The normal two epochs, and one for a run that ends just as an epoch begins. */
const maxTimelyLagEpochs = 3
/** The furthest that two clocks are apart. */
const clockDisparityMicros = 500_000

/** Some epochs after the last fault, every node has a recent finalised checkpoint. */
export class FinalityResumes implements Checker<Gasper> {
  readonly property = 'finality resumes'
  readonly kind = 'liveness'
  violation: Violation | undefined
  undecided: string | undefined
  private readonly context: CheckerContext

  constructor(context: CheckerContext) {
    this.context = context
  }

  finished(nodes: ReadonlyMap<NodeId, Gasper>, { event, timeMicros }: Moment): void {
    const recovery = recoveryEpochs[this.context.byzantine.size > 0 ? 'byzantine' : 'correct']
    for (const [id, node] of nodes) {
      const epochMicros = node.parameters.slotsPerEpoch * node.slotMicros
      const epoch = Math.floor(timeMicros / epochMicros)
      const obstacle = this.obstacleOf(node, timeMicros - recovery * epochMicros)
      const maxLag = obstacle === undefined && this.isIdeal(node) ? maxTimelyLagEpochs : recovery
      if (epoch - node.finalized.epoch <= maxLag) continue
      const message = `in epoch ${epoch}, the finalised checkpoint of node ${id} is that of epoch ${node.finalized.epoch}`
      if (obstacle) this.undecided ??= `${message}, but ${obstacle}`
      else this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
    }
  }

  /** Every block arrives in time, and an epoch's own blocks can carry two thirds of its votes. */
  private isIdeal({ parameters, slotMicros, justifiedState }: Gasper): boolean {
    const { byzantine, boundMicros = 0 } = this.context
    return (
      byzantine.size === 0 &&
      parameters.slotsPerEpoch >= 3 &&
      3 * (boundMicros + clockDisparityMicros) <= slotMicros &&
      justifiedState.validators.every(
        ({ effectiveBalance }, _, [first]) => effectiveBalance === first?.effectiveBalance,
      )
    )
  }

  /** Why finality cannot be required, if it cannot. */
  private obstacleOf(node: Gasper, calmSinceMicros: Micros): string | undefined {
    const { settledMicros, boundMicros, hasLastingFaults, byzantine } = this.context
    // Positive if the correct validators have over two thirds. A leak may have changed that since genesis.
    let margin = 0
    for (const [index, { exitEpoch, effectiveBalance }] of node.headState.validators.entries()) {
      if (exitEpoch !== undefined && exitEpoch <= node.epoch) continue
      margin += (byzantine.has(node.ownerOf(index)) ? -2 : 1) * effectiveBalance
    }
    if (hasLastingFaults) return 'a fault lasts to the end'
    if (margin <= 0) return 'correct validators do not have over two thirds of the stake'
    if (boundMicros === undefined || 3 * boundMicros > node.slotMicros)
      return 'a message may take over a third of a slot'
    if (settledMicros === undefined || settledMicros > calmSinceMicros)
      return 'the run ended too soon after the last fault'
    return undefined
  }
}
