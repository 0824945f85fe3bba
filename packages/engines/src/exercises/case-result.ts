import type { MessageDiagram } from '@quorate/core/diagram'
import type { AnyNode, NodeId } from '@quorate/core/model'
import type { Replay } from '../check/check-counterexample.ts'

/** How much was checked without a failure. */
export interface Checked {
  readonly runs: number
  readonly states: number
  /** The number of worlds whose search ended at the limit on states. */
  readonly incompleteWorlds: number
}

export interface CaseFailure {
  readonly situation: string
  /** The violated property. Undefined if the case failed for another reason. */
  readonly property?: string
  readonly message: string
  /** The nodes that are up at the end of a simulated run. */
  readonly finalNodes?: ReadonlyMap<NodeId, AnyNode>
  /** The size to which a simulated run was shrunk. It may have fewer nodes and faults than the situation says. */
  readonly shrunkTo?: string
  readonly diagram?: MessageDiagram
  /** What the lab can show. */
  readonly replay?: Replay
}

/** It is meaningless if the job was aborted. */
export type CaseResult =
  | ({ readonly kind: 'passed' } & Checked)
  | ({ readonly kind: 'failed' } & CaseFailure)

export function neverReached(condition: string): string {
  return `the stage expects that ${condition}, but that never happened`
}
