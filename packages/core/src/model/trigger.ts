import type { AnyNode } from './machine.ts'

/**
 * Something that a node does and that a fault can wait for, as in `crash:it@snapshot-begun+1s`.
 * It marks the start of a short window that a fault at a random time would rarely hit.
 */
export interface Trigger<N extends AnyNode = AnyNode> {
  /** Lower-case words joined by hyphens, as written after `@`. */
  readonly name: string
  /** When it fires, in one sentence. */
  readonly what: string
  /**
   * The trigger fires after every step that makes this value larger, or turns it from false to
   * true. The value that a node has when it starts does not fire it.
   */
  level(node: N): number | boolean
}
