import type { Checker, CheckerContext, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { FailureDetector } from '../failure-detector.ts'
import { Suspicions } from './suspicions.ts'

/** The base class of the detector's checkers, which track suspicions and crashes. */
export abstract class SuspicionWatcher implements Checker<FailureDetector> {
  abstract readonly property: string
  abstract readonly kind: 'safety' | 'liveness'
  violation: Violation | undefined
  undecided: string | undefined
  readonly context: CheckerContext
  readonly suspicions: Suspicions

  constructor(context: CheckerContext) {
    this.context = context
    this.suspicions = new Suspicions(context.nodes)
  }

  stepped(id: NodeId, node: FailureDetector, moment: Moment): void {
    this.suspicions.stepped(id, node, moment)
  }

  crashed(id: NodeId, moment: Moment): void {
    this.suspicions.crashed(id, moment)
  }

  restarted(id: NodeId, _node: FailureDetector, moment: Moment): void {
    this.suspicions.restarted(id, moment)
  }
}
