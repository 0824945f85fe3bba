import type { AnyNode } from './machine.ts'

/**
 * Something that a node does and that a fault can wait for, as in `crash:it@snapshot-begun+1s`. A trigger marks the
 * start of a short window of time, which a randomly timed fault would rarely hit.
 */
export interface Trigger<N extends AnyNode = AnyNode> {
  /** The trigger's name, as it is written after `@`: lower-case words joined by hyphens. */
  readonly name: string
  /** One sentence that says when the trigger fires. */
  readonly what: string
  /**
   * Computes a value from a node's state. The trigger fires after every step that makes this value larger, or turns it
   * from false to true. The trigger does not fire for the value that a node starts with.
   */
  level(node: N): number | boolean
}
