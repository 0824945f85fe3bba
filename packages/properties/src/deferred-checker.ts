import type { Violation } from '@quorate/protocol-api'

/**
 * A safety checker that detects a violation before it causes visible harm. It reports the violation only at
 * the end of the run, so that a run in which harm does follow continues and shows it.
 */
export abstract class DeferredChecker {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  private found: Violation | undefined

  finished(): void {
    this.violation = this.found
  }

  /** Keeps the first violation. */
  protected report(message: string, nodes: Violation['nodes'], event: number): void {
    this.found ??= { property: this.property, message, nodes, events: [event] }
  }
}
