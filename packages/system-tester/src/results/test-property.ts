import type { PropertyResult } from '../messages/workload.ts'

export interface TestProperty extends PropertyResult {
  /** The node whose log may explain the violation. */
  readonly node?: string
  /** Set if fewer requests would change what is measured, or if each attempt would take long. */
  readonly isNotShrinkable?: true
  /** Set if chance decides whether a run has evidence for it. Of several seeds, one that has is enough. */
  readonly needsOneSeed?: true
}
